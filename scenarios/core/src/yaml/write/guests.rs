//! Prints the guests and the expectations on their metrics.

use std::collections::BTreeMap;

use faultline_types::time::Span;

use super::{Text, inline, quoted, scalar};
use crate::expect::Severity;
use crate::guest::{Guest, MetricCheck};
use crate::scenario::Scenario;
use crate::units::show_span;
use crate::yaml::guests::{END, STANDBY};

pub(super) fn guests(out: &mut Text, scenario: &Scenario) {
    out.map("guests", |out| {
        for Guest { name, program, host, is_client, roles, start, options: own } in &scenario.guests.processes {
            let roles: Vec<String> = roles.iter().map(|role| scalar(role)).collect();
            let mut fields = vec![("host", scalar(scenario.topology.host_name(*host)))];
            fields.extend((program != name).then(|| ("program", scalar(program))));
            fields.extend(is_client.then(|| ("client", "true".to_owned())));
            fields.extend((!roles.is_empty()).then(|| ("roles", format!("[{}]", roles.join(", ")))));
            fields.extend((*start != Some(Span::ZERO)).then(|| ("start", start.map_or(STANDBY.to_owned(), show_span))));
            fields.extend((!own.is_empty()).then(|| ("options", options(own))));
            out.field(scalar(name), inline(&fields));
        }
    });
    if !scenario.guests.options.is_empty() {
        out.field("guest_options", options(&scenario.guests.options));
    }
}

fn options(options: &BTreeMap<String, String>) -> String {
    let pairs: Vec<String> = options.iter().map(|(key, value)| format!("{}: {}", scalar(key), scalar(value))).collect();
    format!("{{{}}}", pairs.join(", "))
}

pub(super) fn checks(out: &mut Text, checks: &[MetricCheck]) {
    out.map("guests", |out| {
        for check in checks {
            let mut fields = Vec::new();
            fields.extend((!check.name.is_empty()).then(|| ("name", scalar(&check.name))));
            fields.push(("metric", scalar(&check.metric)));
            fields.push((check.statistic.word(), quoted(&check.bound.text(check.statistic.unit()))));
            match check.until {
                _ if check.at_end => fields.push(("at", END.to_owned())),
                Some(until) if until == check.from => fields.push(("at", show_span(until))),
                until => {
                    fields.extend((check.from > Span::ZERO).then(|| ("from", show_span(check.from))));
                    fields.extend(until.map(|until| ("until", show_span(until))));
                }
            }
            fields.extend((check.patience > Span::ZERO).then(|| ("for", show_span(check.patience))));
            fields
                .extend((check.severity != Severity::Critical).then(|| ("severity", check.severity.word().to_owned())));
            out.line(format_args!("- {}", inline(&fields)));
        }
    });
}
