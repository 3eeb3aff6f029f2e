//! The probes and periods of a pod, as manifests, operators' resources and Helm values all write them.

use faultline_scenario::supervisor::{self, Check, Platform, Probe, ProbeKind, Timers, probe_key};
use faultline_scenario::units::show_span;
use faultline_scenario::yaml::node::Node;
use faultline_types::time::Span;

use super::checks::{self, Ports};
use super::{LONGEST, name_key};
use crate::input::describe::Lines;
use crate::kubernetes::fields::Fields;

pub(super) const GRACE: &str = "terminationGracePeriodSeconds";
/// The probes with their fields. The start-up probe is last, since an unreadable one removes the liveness probe.
pub(super) const PROBES: [(ProbeKind, &str); 3] = [
    (ProbeKind::Liveness, "livenessProbe"),
    (ProbeKind::Readiness, "readinessProbe"),
    (ProbeKind::Startup, "startupProbe"),
];

/// A map that may hold timers. It has a name even if the file omits it, because a fix may add it.
#[derive(Clone)]
pub(crate) struct Section<'a> {
    file: &'a str,
    /// The original files, if several were merged.
    lines: Option<&'a Lines>,
    /// The keys that lead to it, each followed by a dot.
    prefix: String,
    pub(super) node: Option<&'a Node>,
    pub(super) fields: &'a Fields,
}

/// Returns a probe with a platform's initial delay and timeout, in seconds.
pub(super) fn probe(check: Check, initial_delay: u64, timeout: u64) -> Probe {
    Probe {
        initial_delay: Span::from_secs(initial_delay),
        timeout: Span::from_secs(timeout),
        ..supervisor::probe(check)
    }
}

impl<'a> Section<'a> {
    /// Creates the section for `node`, which is at `path` in its document.
    pub(crate) fn new(file: &'a str, path: &str, node: &'a Node, fields: &'a Fields) -> Self {
        let prefix = if path.is_empty() { String::new() } else { format!("{path}.") };
        Self { file, lines: None, prefix, node: Some(node), fields }
    }

    pub(crate) fn merged_from(self, lines: &'a Lines) -> Self {
        Self { lines: Some(lines), ..self }
    }

    pub(crate) fn child(&self, field: &str) -> Self {
        Self { prefix: format!("{}{field}.", self.prefix), node: self.get(field), ..*self }
    }

    /// Returns a field, unless it is null.
    pub(super) fn get(&self, field: &str) -> Option<&'a Node> {
        self.fields.enter(self.node?, &[field]).filter(|node| node.scalar() != Some(""))
    }

    pub(super) fn path(&self, field: &str) -> String {
        format!("{}{field}", self.prefix)
    }

    /// Records that `field` sets the scenario key `key`.
    pub(super) fn name(&self, timers: &mut Timers, key: &str, field: &str) {
        let entry = self.node.and_then(|node| node.entries().iter().find(|(key, _)| key.name == field));
        let place = entry.map(|(key, _)| {
            let (mut file, mut line) = (self.file.to_owned(), key.at.line);
            if let Some(lines) = self.lines {
                lines.place(&mut file, &mut line);
            }
            format!("{file}:{line}")
        });
        name_key(timers, key, self.path(field), place);
    }

    /// Returns a field's number, or `None` if it is not set. The error is the reason why it cannot be read.
    fn number(&self, field: &str) -> Result<Option<u32>, String> {
        let Some(node) = self.get(field) else { return Ok(None) };
        let number = self.fields.parsed(node, &[], |text| text.trim().parse().ok());
        number.map(Some).ok_or_else(|| format!("`{field}` is not a whole number"))
    }

    fn period(&self, field: &str, default: Span) -> Span {
        let Some(node) = self.get(field) else { return default };
        if let Ok(Some(number)) = self.number(field) {
            return seconds(number);
        }
        self.fields.skip(node, format!("it is not a whole number; runs use {}", show_span(default)));
        default
    }

    pub(super) fn read_grace(&self, timers: &mut Timers) {
        // The kubelet's `minimumGracePeriodInSeconds`.
        timers.grace = self.period(GRACE, timers.grace).max(Span::from_secs(2));
        self.name(timers, "grace", GRACE);
    }

    pub(super) fn read_min_ready(&self, timers: &mut Timers) {
        timers.min_ready = self.period("minReadySeconds", timers.min_ready);
        self.name(timers, "min_ready", "minReadySeconds");
    }

    pub(super) fn read_pod_management(&self, timers: &mut Timers, default: &str) {
        let policy = self.node.and_then(|node| self.fields.text(node, &["podManagementPolicy"]));
        timers.is_parallel = policy.unwrap_or(default) == "Parallel";
    }

    /// Returns the platform that `updateStrategy` selects. With `OnDelete`, Kubernetes leaves the roll to the user.
    pub(super) fn platform(&self, default: Platform) -> Platform {
        let Some(strategy) = self.get("updateStrategy") else { return default };
        let path: &[&str] = if strategy.scalar().is_some() { &[] } else { &["type"] };
        let parse = |name| match name {
            "RollingUpdate" => Some(Platform::StatefulSet),
            "OnDelete" => Some(Platform::Kubernetes),
            _ => None,
        };
        self.fields.parsed(strategy, path, parse).unwrap_or(default)
    }

    /// Reads a probe of which the platform supplies the check and the defaults.
    pub(super) fn read_probe(&self, timers: &mut Timers, kind: ProbeKind, field: &str, default: Probe) {
        self.store(timers, kind, field, self.child(field).timing(default));
    }

    /// Reads a probe that states its own check, if there is one.
    pub(super) fn read_custom_probe(&self, timers: &mut Timers, kind: ProbeKind, field: &str, ports: &Ports) {
        let Some(node) = self.get(field) else { return self.name(timers, probe_key(kind), field) };
        let check = checks::of_probe(node, ports, self.fields);
        self.store(timers, kind, field, check.and_then(|check| self.child(field).timing(supervisor::probe(check))));
    }

    /// Applies this section's fields to a probe.
    fn timing(&self, mut probe: Probe) -> Result<Probe, String> {
        if self.node.is_some_and(|node| node.scalar().is_some() || !node.items().is_empty()) {
            return Err("it is not a map".to_owned());
        }
        if let Some(delay) = self.number("initialDelaySeconds")? {
            probe.initial_delay = seconds(delay);
        }

        // The API server replaces a zero with its own default (`SetDefaults_Probe`), not with that of a chart.
        let unset = supervisor::probe(probe.check);
        if let Some(period) = self.number("periodSeconds")? {
            probe.period = if period == 0 { unset.period } else { seconds(period) };
        }
        if let Some(timeout) = self.number("timeoutSeconds")? {
            probe.timeout = if timeout == 0 { unset.timeout } else { seconds(timeout) };
        }
        if let Some(failures) = self.number("failureThreshold")? {
            probe.failure_threshold = if failures == 0 { unset.failure_threshold } else { failures };
        }

        if let Some(node) = self.get("successThreshold")
            && self.number("successThreshold")? > Some(1)
        {
            self.fields.skip(node, "in runs, one success is enough");
        }
        Ok(probe)
    }

    /// Stores a probe, or marks its field as not imported.
    fn store(&self, timers: &mut Timers, kind: ProbeKind, field: &str, probe: Result<Probe, String>) {
        self.name(timers, probe_key(kind), field);
        let mut why = match (probe, kind) {
            (Ok(probe), ProbeKind::Startup) => return timers.startup = Some(probe),
            (Ok(probe), ProbeKind::Liveness) => return timers.liveness = Some(probe),
            (Ok(probe), ProbeKind::Readiness) => return timers.readiness = Some(probe),
            (Err(why), _) => why,
        };

        // Without its protective probes, the simulated pod would fail where the real one does not.
        if kind == ProbeKind::Startup && timers.liveness.take().is_some() {
            why += "; the liveness probe waits for it, and is left out too";
        }
        if kind != ProbeKind::Liveness && timers.platform == Platform::StatefulSet {
            timers.platform = Platform::Kubernetes;
            why += "; a rolling restart waits for the replicas to be in sync instead";
        }
        if let Some(node) = self.get(field) {
            self.fields.skip(node, why);
        }
    }
}

fn seconds(number: u32) -> Span {
    Span::from_secs(number.into()).min(LONGEST)
}
