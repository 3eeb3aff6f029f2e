//! Parser for the `expect:` section.

use faultline_invariants::Invariant;
use faultline_types::kafka::metrics::Metric;
use faultline_types::time::Span;

use super::fields::{Fields, Item, unknown};
use super::guests::metric_check;
use crate::expect::impact::FigureBound;
use crate::expect::{Bound, Check, DecisiveFindings, Expect, Figure, Gauge, Level, Measure, Severity, Total, Unit};
use crate::topology::Topology;
use crate::units;

pub(super) fn read(item: &Item<'_>, topology: &Topology) -> Expect {
    let mut fields = item.fields();
    let mut expect = Expect {
        permitted_losses: fields.optional("permitted_losses").and_then(|losses| losses.integer(0..=u64::MAX)),
        accept: fields.optional("accept").map(|item| findings(&item)).unwrap_or_default(),
        known_breaches: fields.optional("known_violations").map(|item| invariants(&item)).unwrap_or_default(),
        steady_state: gauges(&mut fields, "steady_state", topology),
        throughout: gauges(&mut fields, "throughout", topology),
        at_end: gauges(&mut fields, "at_end", topology),
        totals: Vec::new(),
        checks: Vec::new(),
        guests: fields.optional("guests").iter().flat_map(Item::list).filter_map(|it| metric_check(&it)).collect(),
    };
    for (word, total) in Total::WORDS {
        let bound = fields.optional(word).and_then(|item| read_bound(&item, total.unit()));
        expect.totals.extend(bound.map(|bound| (*total, bound)));
    }
    for &(word, figure) in Figure::WORDS {
        if let Some(bound) = fields.optional(word).and_then(|item| read_bound(&item, figure.unit())) {
            expect.guests.push(FigureBound { figure, bound, severity: Severity::Critical, check: None }.store());
        }
    }
    for item in fields.optional("checks").iter().flat_map(Item::list) {
        add_check(&item, topology, &mut expect);
    }
    fields.finish();
    expect
}

fn findings(item: &Item<'_>) -> DecisiveFindings {
    let words = DecisiveFindings::IDS.map(|id| (id, id));
    let listed = Vec::from_iter(item.list().iter().filter_map(|item| item.choice(&words)));
    DecisiveFindings::of(|id| listed.contains(&id))
}

/// Returns every name by which a file can refer to an invariant. A renamed invariant has two: its current name
/// (`label`) and its original, stable id (`name`).
pub(crate) fn invariant_text() -> Vec<(&'static str, Invariant)> {
    let mut words: Vec<_> = Invariant::ALL
        .iter()
        .flat_map(|invariant| [(invariant.label(), *invariant), (invariant.name(), *invariant)])
        .collect();
    words.dedup();
    words
}

/// Reads a list of invariants, rejecting duplicates.
fn invariants(item: &Item<'_>) -> Vec<Invariant> {
    let words = invariant_text();
    let mut invariants: Vec<Invariant> = Vec::new();
    for item in item.list() {
        match item.choice(&words) {
            Some(invariant) if invariants.contains(&invariant) => item.error(format!("{invariant} is listed twice")),
            invariant => invariants.extend(invariant),
        }
    }
    invariants
}

/// Reads a check: one measure, its bound and its timing.
fn add_check(item: &Item<'_>, topology: &Topology, expect: &mut Expect) {
    let mut fields = item.fields();
    let name = fields.optional("name").and_then(|item| item.text("a text")).unwrap_or_default().to_owned();
    let gauges = gauges_of(&mut fields, topology).into_iter().map(|(gauge, bound)| (Measure::Gauge(gauge), bound));
    let mut found: Vec<(Measure, Bound)> = gauges.collect();
    let levels = Level::WORDS.iter().map(|(word, level)| (*word, Measure::Level(*level)));
    for (word, what) in levels.chain(Total::WORDS.iter().map(|(word, total)| (*word, Measure::Total(*total)))) {
        let bound = fields.optional(word).and_then(|item| read_bound(&item, what.unit()));
        found.extend(bound.map(|bound| (what, bound)));
    }
    let read_figure = |figure: Figure| Some((figure, read_bound(&fields.optional(figure.word())?, figure.unit())?));
    let figures: Vec<_> = Figure::of_checks().filter_map(read_figure).collect();
    let span = |fields: &mut Fields<'_>, name| fields.optional(name).and_then(|item| item.span());
    let at = span(&mut fields, "at");
    let from = span(&mut fields, "from");
    let until = span(&mut fields, "until");
    let over = span(&mut fields, "over");
    let patience = span(&mut fields, "for");
    let severity = fields.optional("severity").and_then(|item| item.choice(Severity::WORDS)).unwrap_or_default();
    fields.finish();
    let refuse_timing = |word: &str| {
        if [at, from, until, over, patience].iter().any(Option::is_some) {
            item.error(format!(
                "`{word}` is one value for the whole run; remove `at`, `from`, `until`, `over` and `for`"
            ));
        }
    };
    let (what, bound) = match (&found[..], &figures[..]) {
        (&[measure], []) => measure,
        ([], &[(figure, bound)]) => {
            refuse_timing(figure.word());
            expect.guests.push(FigureBound { figure, bound, severity, check: Some(name) }.store());
            return;
        }
        _ => {
            item.error(format!(
                "a check needs exactly one measure, such as `availability: \">= 99.9%\"`; found {}",
                found.len() + figures.len()
            ));
            return;
        }
    };
    if matches!(what, Measure::Total(_)) {
        refuse_timing(what.word());
    }
    if over.is_some() && !matches!(what, Measure::Level(_)) {
        let levels: Vec<&str> = Level::WORDS.iter().map(|(word, _)| *word).collect();
        item.error(format!("`over` applies only to {}", levels.join(", ")));
    }
    if over.is_some_and(|over| over < Span::from_secs(1)) {
        item.error("`over` must be 1s or longer");
    }
    if at.is_some() && from.or(until).is_some() {
        item.error("`at` cannot be combined with `from` or `until`");
    }
    let from = at.or(from).unwrap_or_default();
    if until.is_some_and(|until| until < from) {
        item.error("`until` comes before `from`");
    }
    expect.checks.push(Check {
        name,
        from,
        until: at.or(until),
        over: over.unwrap_or(Check::OVER),
        patience: patience.unwrap_or_default(),
        severity,
        ..Check::new(what, bound)
    });
}

fn gauges(fields: &mut Fields<'_>, name: &'static str, topology: &Topology) -> Vec<(Gauge, Bound)> {
    let Some(item) = fields.optional(name) else { return Vec::new() };
    let mut fields = item.fields();
    let bounds = gauges_of(&mut fields, topology);
    fields.finish();
    bounds
}

fn gauges_of(fields: &mut Fields<'_>, topology: &Topology) -> Vec<(Gauge, Bound)> {
    let mut read = |word, gauge: Gauge| fields.optional(word).and_then(|item| read_bound(&item, gauge.unit()));
    let mut bounds: Vec<_> =
        Gauge::WORDS.iter().filter_map(|(word, gauge)| Some((*gauge, read(word, *gauge)?))).collect();
    if let Some(item) = fields.optional("controllers_seen_from") {
        let sites: Vec<_> =
            topology.site_ids().map(|id| (topology.site_name(id), Gauge::ControllersSeenFrom(id))).collect();
        read_each(&item, "sites", "site", &sites, &mut bounds);
    }
    if let Some(item) = fields.optional("metrics") {
        let metrics: Vec<_> = Metric::WORDS.iter().map(|(word, metric)| (*word, Gauge::Metric(*metric))).collect();
        read_each(&item, "metrics", "metric", &metrics, &mut bounds);
    }
    bounds
}

/// Reads a map from keywords to bounds.
fn read_each(item: &Item<'_>, of: &str, what: &str, words: &[(&str, Gauge)], into: &mut Vec<(Gauge, Bound)>) {
    for (key, item) in item.entries(of) {
        match words.iter().find(|(word, _)| *word == key.name) {
            Some((_, gauge)) => into.extend(read_bound(&item, gauge.unit()).map(|bound| (*gauge, bound))),
            None => item.error(unknown(what, &key.name, &words.iter().map(|(word, _)| *word).collect::<Vec<_>>())),
        }
    }
}

/// Reads a bound: `3`, `<= 3`, `>= 3` or `1..3`.
pub(super) fn read_bound(item: &Item<'_>, unit: Unit) -> Option<Bound> {
    let values = match unit {
        Unit::Count => "whole numbers",
        Unit::Span => "durations with units",
        Unit::Share => "percentages, including the % sign",
    };
    let value = |text: &str| match unit {
        Unit::Count => text.trim().parse().ok(),
        Unit::Span => units::parse_span(text.trim()).map(|span| span.as_ns()),
        Unit::Share => units::parse_share(text.trim()).map(|share| share.ppm().into()),
    };
    item.parsed(&format!("a bound `X`, `<= X`, `>= X` or `X..Y` with {values}"), |text| {
        if let Some(upper_bound) = text.strip_prefix("<=") {
            Some(Bound { min: 0, max: value(upper_bound)? })
        } else if let Some(lower_bound) = text.strip_prefix(">=") {
            Some(Bound { min: value(lower_bound)?, max: u64::MAX })
        } else if let Some((low, high)) = text.split_once("..") {
            Some(Bound { min: value(low)?, max: value(high)? }).filter(|bound| bound.min <= bound.max)
        } else {
            value(text).map(Bound::exactly)
        }
    })
}
