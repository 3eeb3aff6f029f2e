//! The timers of the known Helm charts, from each chart's `values.yaml` and `statefulset.yaml`, and of Confluent's operator.

use faultline_scenario::supervisor::{self, Check, Platform, Probe, ProbeKind, Timers, probe_key};
use faultline_types::time::Span;

use super::checks::Ports;
use super::kubelet::{GRACE, PROBES, Section, probe};
use super::mark_unread;
use crate::kubernetes::releases::Version;
use crate::kubernetes::releases::table::{CUSTOM_PROBE_WINS, MIN_READY, PGREP};
use crate::properties::release::{Named, is_since};
use crate::{Findings, Place};

const GIVE_VERSION: &str = "give the chart's version in a Chart.yaml next to the values";

/// Reads the values of Confluent's `cp-kafka`, whose StatefulSet sets no probes and no grace period.
pub(crate) fn confluent(values: &Section<'_>, pods: usize) -> Timers {
    let mut timers = supervisor::defaults(Platform::StatefulSet);
    values.read_strategy(&mut timers, pods);
    values.read_pod_management(&mut timers, "OrderedReady");
    timers
}

/// Reads the values of the last version of `incubator/kafka`, whose liveness probe runs `jps`.
pub(crate) fn incubator(values: &Section<'_>, pods: usize) -> Timers {
    let mut timers = Timers { grace: Span::from_secs(60), ..supervisor::defaults(Platform::Kubernetes) };
    values.read_strategy(&mut timers, pods);
    values.read_probe(&mut timers, ProbeKind::Liveness, "livenessProbe", probe(Check::Process, 30, 5));
    values.read_probe(&mut timers, ProbeKind::Readiness, "readinessProbe", probe(Check::Listener, 30, 5));
    values.read_grace(&mut timers);
    values.read_pod_management(&mut timers, "OrderedReady");
    timers
}

/// Reads the `podTemplate` of a resource of Confluent for Kubernetes, if it has a grace period. The operator's roll waits
/// until no partition is under-replicated.
pub(crate) fn confluent_operator(pod: &Section<'_>) -> Option<Timers> {
    pod.get(GRACE)?;
    let mut timers = supervisor::defaults(Platform::Kubernetes);
    pod.read_grace(&mut timers);
    Some(timers)
}

/// The facts about an installation of Bitnami's chart that decide what its probes check.
pub(crate) struct Bitnami<'a> {
    pub(crate) place: Place<'a>,
    pub(crate) values: &'a Section<'a>,
    /// The newest version that Helm may pick, if a file limits it.
    pub(crate) version: Option<Version>,
    pub(crate) release: Option<&'a Named>,
    /// The section of the StatefulSet, `controller` or `broker`; `None` before version 24.
    pub(crate) section: Option<&'a str>,
}

impl Bitnami<'_> {
    /// Reads the timers of the StatefulSet, which has this many pods.
    pub(crate) fn read(&self, pods: usize, findings: &mut Findings) -> Timers {
        let section = self.section.map_or_else(|| self.values.clone(), |name| self.values.child(name));
        let mut timers = Timers { set: self.section.map(str::to_owned), ..supervisor::defaults(Platform::StatefulSet) };
        section.read_strategy(&mut timers, pods);
        section.read_grace(&mut timers);
        // The template's `if` drops a zero.
        if section.get(GRACE).and_then(|node| node.scalar()) == Some("0") {
            timers.grace = supervisor::defaults(timers.platform).grace;
        }
        section.read_lifecycle(&mut timers, "lifecycleHooks");
        section.read_pod_management(&mut timers, "Parallel");
        if self.section.is_some() && !self.is_before(MIN_READY.since) {
            section.read_min_ready(&mut timers);
        }

        // The pods of `controller` are probed on the controller's port, even if they are brokers too.
        let port = if self.section == Some("controller") { Check::ControllerListener } else { Check::Listener };
        for (kind, field) in PROBES {
            let (custom, mut default) = match kind {
                ProbeKind::Liveness => ("customLivenessProbe", probe(port, 10, 5)),
                ProbeKind::Readiness => ("customReadinessProbe", Probe { failure_threshold: 6, ..probe(port, 5, 5) }),
                ProbeKind::Startup => ("customStartupProbe", Probe { failure_threshold: 15, ..probe(port, 30, 1) }),
            };
            let node = section.get(field);
            let is_custom =
                section.get(custom).is_some_and(|node| node.scalar().is_some() || !node.entries().is_empty());
            let is_enabled = node.and_then(|node| section.fields.flag(node, &["enabled"]));
            let is_enabled = is_enabled.unwrap_or(kind != ProbeKind::Startup);
            let is_custom = is_custom && !(is_enabled && self.is_before(CUSTOM_PROBE_WINS.since));
            if let Some(node) = node
                && (is_custom || !is_enabled)
            {
                section.fields.take(node, &[]);
            }

            if is_custom {
                section.read_custom_probe(&mut timers, kind, custom, &self.ports());
                continue;
            }
            // The chart's own start-up probe would succeed too early for a liveness probe that demands more.
            let demands_more = timers.liveness.is_some_and(|it| ![port, Check::Process].contains(&it.check));
            if !is_enabled && kind == ProbeKind::Startup && demands_more {
                section.name(&mut timers, probe_key(kind), custom);
                continue;
            }
            if !is_enabled {
                let key = probe_key(kind);
                section.name(&mut timers, key, field);
                timers.keys.insert(format!("{key}.enabled"), section.path(&format!("{field}.enabled")));
                continue;
            }

            if kind == ProbeKind::Liveness {
                if self.is_before([9, 0, 0]) {
                    default.failure_threshold = 2;
                }
                match self.runs_pgrep(findings) {
                    Some(true) => default.check = Check::Process,
                    Some(false) => {}
                    None => {
                        section.read_probe(&mut timers, kind, field, Probe { check: Check::Process, ..default });
                        self.report_unknown_liveness(&mut timers, &section, field, findings);
                        continue;
                    }
                }
            }
            section.read_probe(&mut timers, kind, field, default);
        }
        timers
    }

    fn is_before(&self, first: Version) -> bool {
        self.version.is_some_and(|version| version < first)
    }

    /// Returns whether the liveness probe only looks for the process, or `None` if nothing dates the chart.
    fn runs_pgrep(&self, findings: &mut Findings) -> Option<bool> {
        if let Some(version) = self.version {
            return Some(version >= PGREP.since);
        }
        if self.section.is_none() {
            return Some(false);
        }

        // The change came while the chart ran Kafka 3.7, so that series gets the probe that can fail.
        let is_later = is_since(self.release?.release, "3.8.0");
        let check = if is_later {
            "only looks for the process, as since version 28.2.6 of the chart"
        } else {
            "connects to a port, as before version 28.2.6 of the chart; later ones only look for the process"
        };
        findings.assume(self.place, format!("the liveness probe {check} ({GIVE_VERSION})"));
        Some(is_later)
    }

    fn report_unknown_liveness(
        &self,
        timers: &mut Timers,
        section: &Section<'_>,
        field: &str,
        findings: &mut Findings,
    ) {
        let why = format!("its check changed in version 28.2.6 ({GIVE_VERSION})");
        let key = probe_key(ProbeKind::Liveness);
        if section.get(field).is_some() {
            return section.unread(timers, key, field, &why, "in runs it only looks for the process");
        }
        mark_unread(timers, key, self.place, field, &why);
        findings.assume(self.place, format!("the chart's liveness probe only looks for the process, although {why}"));
    }

    /// Returns the ports that a custom probe may name.
    fn ports(&self) -> Ports {
        let listeners: &[_] = match self.section {
            Some(_) => &[("client", "9092"), ("controller", "9093"), ("interbroker", "9094")],
            None => &[("kafka-client", "9092")],
        };
        let mut ports = Ports::new();
        for (name, default) in listeners {
            let check = if *name == "controller" { Check::ControllerListener } else { Check::Listener };
            let number = self.values.node.and_then(|values| values.get("listeners")?.get(name)?.text("containerPort"));
            ports.extend([*name, number.unwrap_or(default)].map(|port| (port.to_owned(), check)));
        }
        ports
    }
}
