//! The probes and periods of a pod, as manifests, operators' resources and Helm values all write them.

use faultline_scenario::supervisor::{self, Check, Platform, Probe, ProbeKind, Timers, probe_key};
use faultline_scenario::units::show_span;
use faultline_scenario::yaml::node::Node;
use faultline_types::time::Span;

use super::checks::{self, Ports};
use super::stops::{self, Hook, Shutdown};
use super::{LONGEST, mark_unread, name_key};
use crate::Place;
use crate::compose::words;
use crate::input::describe::Lines;
use crate::kubernetes::fields::Fields;

pub(super) const GRACE: &str = "terminationGracePeriodSeconds";
/// The probes with their fields. The start-up probe is last, since an unreadable one depends on the liveness probe.
pub(super) const PROBES: [(ProbeKind, &str); 3] = [
    (ProbeKind::Liveness, "livenessProbe"),
    (ProbeKind::Readiness, "readinessProbe"),
    (ProbeKind::Startup, "startupProbe"),
];

/// The numbers of a probe, each with its scenario key.
const TIMING: [(&str, &str); 4] = [
    ("initialDelaySeconds", "initial_delay"),
    ("periodSeconds", "period"),
    ("timeoutSeconds", "timeout"),
    ("failureThreshold", "failure_threshold"),
];
/// The stand-in for an unreadable number of a probe that restarts its node. A guess must not cause a crash loop.
const LENIENT: u32 = 60;
const NOT_A_NUMBER: &str = "it is not a whole number";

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

    /// Records that `field` decides the scenario key `key` and cannot be read. `instead` says what runs use.
    pub(super) fn unread(&self, timers: &mut Timers, key: &str, field: &str, why: &str, instead: &str) {
        let Some(node) = self.get(field) else { return };
        mark_unread(timers, key, self.place(field), field, why);
        self.fields.skip(node, format!("{why}; {instead}"));
    }

    /// Returns the place of a field's key, or else that of the section.
    pub(super) fn place(&self, field: &str) -> Place<'a> {
        let entry = self.node.and_then(|node| node.entries().iter().find(|(key, _)| key.name == field));
        let line = entry.map(|(key, _)| key.at.line).or(self.node.map(|node| node.at.line));
        Place { file: self.file, line: line.unwrap_or(1) }
    }

    /// Returns whether the section is a text or a list, such as a placeholder for the whole map.
    fn is_opaque(&self) -> bool {
        self.node.is_some_and(|node| node.scalar().is_some() || !node.items().is_empty())
    }

    /// Returns a field's number, if it is set and readable.
    fn number(&self, field: &str) -> Option<u32> {
        self.fields.parsed(self.get(field)?, &[], |text| text.trim().parse().ok())
    }

    fn period(&self, timers: &mut Timers, key: &str, field: &str, default: Span) -> Span {
        self.name(timers, key, field);
        let number = self.number(field);
        if number.is_none() {
            self.unread(timers, key, field, NOT_A_NUMBER, &format!("runs use {}", show_span(default)));
        }
        number.map_or(default, seconds)
    }

    pub(super) fn read_grace(&self, timers: &mut Timers) {
        // The kubelet's `minimumGracePeriodInSeconds`.
        timers.grace = self.period(timers, "grace", GRACE, timers.grace).max(Span::from_secs(2));
    }

    /// Reads `minReadySeconds`. The update strategy and the pod management policy must have been read.
    pub(super) fn read_min_ready(&self, timers: &mut Timers) {
        const FIELD: &str = "minReadySeconds";
        timers.min_ready = self.period(timers, "min_ready", FIELD, timers.min_ready);

        // Until kubernetes/kubernetes#130909, only `OrderedReady` made `updateStatefulSet` wait for an available pod.
        if timers.platform == Platform::StatefulSet && timers.is_parallel && timers.min_ready > Span::ZERO {
            let why = "Kubernetes before 1.34 ignores it in a `Parallel` roll, and the files do not show the version";
            mark_unread(timers, "min_ready", self.place(FIELD), FIELD, why);
        }
    }

    pub(super) fn read_pod_management(&self, timers: &mut Timers, default: &str) {
        const FIELD: &str = "podManagementPolicy";
        let policy = self.get(FIELD).map_or(Some(default), |node| self.fields.text(node, &[]));
        timers.is_parallel = policy != Some("OrderedReady");
        if timers.is_parallel && policy != Some("Parallel") {
            self.unread(timers, "pod_management", FIELD, "it is not a known policy", "runs use `Parallel`");
        }
    }

    /// Reads the `updateStrategy` of a StatefulSet with this many pods. With `OnDelete`, the roll is left to the user.
    pub(super) fn read_strategy(&self, timers: &mut Timers, pods: usize) {
        const FIELD: &str = "updateStrategy";
        let strategy = self.child(FIELD);
        // Older charts take only the type.
        let (owner, field) = if strategy.is_opaque() { (self, FIELD) } else { (&strategy, "type") };
        match owner.get(field).map(|node| self.fields.text(node, &[])) {
            None => {}
            Some(Some("OnDelete")) => timers.platform = Platform::Kubernetes,
            Some(Some("RollingUpdate")) => timers.platform = Platform::StatefulSet,
            Some(_) => {
                timers.platform = Platform::StatefulSet;
                owner.unread(timers, "platform", field, "it is not a known strategy", "runs roll all pods");
                // It may stop all pods at once, as `Recreate` does.
                return owner.unread_max_unavailable(timers, field, pods);
            }
        }
        if timers.platform != Platform::StatefulSet {
            return;
        }

        let update = strategy.child("rollingUpdate");
        if update.is_opaque() {
            strategy.unread_max_unavailable(timers, "rollingUpdate", pods);
        }
        update.read_max_unavailable(timers, pods);
        // The user rolls the pods below the partition by lowering it, with or without a check after each.
        if update.number("partition") != Some(0) {
            let why = "the pods below it are restarted as fast as it is lowered";
            update.unread(timers, "platform", "partition", why, "runs lower it to 0 at once");
        }
    }

    /// Reads the `strategy` of a Deployment with this many pods. Any but `RollingUpdate` may stop them all at once.
    pub(super) fn read_deployment_strategy(&self, timers: &mut Timers, pods: usize) {
        let strategy = self.child("strategy");
        let (owner, field) = if strategy.is_opaque() { (self, "strategy") } else { (&strategy, "type") };
        if owner.get(field).is_some_and(|node| node.scalar() != Some("RollingUpdate")) {
            timers.platform = Platform::StatefulSet;
            owner.unread(timers, "platform", field, "its roll is not simulated", "runs roll all pods");
            owner.unread_max_unavailable(timers, field, pods);
        }
    }

    fn read_max_unavailable(&self, timers: &mut Timers, pods: usize) {
        const FIELD: &str = "maxUnavailable";
        let Some(node) = self.get(FIELD) else { return };
        // Kubernetes' reference rounds a percentage up, and its controller rounds it down.
        let count = self.fields.parsed(node, &[], |text| match text.trim().strip_suffix('%') {
            Some(percent) => Some((pods * usize::from(percent.parse::<u8>().ok()?)).div_ceil(100)),
            None => text.trim().parse().ok(),
        });
        let Some(count) = count else { return self.unread_max_unavailable(timers, FIELD, pods) };
        if count.min(pods) > 1 {
            timers.max_unavailable = Some(count.min(pods) as u32);
            self.name(timers, "max_unavailable", FIELD);
            let why = "it applies only with the feature gate MaxUnavailableStatefulSet";
            mark_unread(timers, "max_unavailable", self.place(FIELD), FIELD, why);
        }
    }

    fn unread_max_unavailable(&self, timers: &mut Timers, field: &str, pods: usize) {
        if pods > 1 {
            timers.max_unavailable = Some(pods as u32);
            let why = "it does not show how many pods stop together";
            self.unread(timers, "max_unavailable", field, why, "runs stop all");
        }
    }

    /// Reads the `preStop` hook and the `stopSignal` in a container's `lifecycle`, which has the name `field`. The
    /// grace period must have been read.
    pub(super) fn read_lifecycle(&self, timers: &mut Timers, field: &str) {
        let lifecycle = self.child(field);
        let (owner, name) = if lifecycle.is_opaque() { (self, field) } else { (&lifecycle, "preStop") };
        if let Some(node) = owner.get(name) {
            self.fields.take(node, &[]);
            match hook(node) {
                Some(Hook { shutdown: Some(Shutdown::Unclean), .. }) => stops::make_unclean(timers),
                Some(Hook { delay: Span::ZERO, .. }) => {}
                Some(Hook { delay, .. }) => {
                    timers.pre_stop = Some(delay);
                    owner.name(timers, "pre_stop", name);
                }
                None => {
                    timers.pre_stop = Some(timers.grace / 2);
                    owner.name(timers, "pre_stop", name);
                    owner.unread(
                        timers,
                        "pre_stop",
                        name,
                        "its length is unknown",
                        "runs give it half the grace period",
                    );
                }
            }
        }

        let Some(signal) = lifecycle.get("stopSignal") else { return };
        match self.fields.parsed(signal, &[], stops::of_signal) {
            Some(Shutdown::Clean) => {}
            Some(Shutdown::Unclean) => stops::make_unclean(timers),
            None => {
                lifecycle.unread(timers, "grace", "stopSignal", "its effect on Kafka is unknown", "runs use SIGTERM");
            }
        }
    }

    /// Reads a probe of which the platform supplies the check and the defaults.
    pub(super) fn read_probe(&self, timers: &mut Timers, kind: ProbeKind, field: &str, default: Probe) {
        let probe = self.timing(timers, kind, field, default);
        self.store(timers, kind, field, probe);
    }

    /// Reads a probe that states its own check, if there is one.
    pub(super) fn read_custom_probe(&self, timers: &mut Timers, kind: ProbeKind, field: &str, ports: &Ports) {
        let Some(node) = self.get(field) else { return self.name(timers, probe_key(kind), field) };
        let check = checks::of_probe(node, ports, self.fields);
        // An unknown check passes at once. A roll then hurries most, and no run blames it for a crash loop.
        let mut probe = self.timing(timers, kind, field, supervisor::probe(*check.as_ref().unwrap_or(&Check::Process)));

        if let Err(why) = check {
            let mut instead = "in runs it passes at once";
            // It exists to protect the start, so a liveness probe must not end that earlier than it allows.
            if let Some(liveness) = timers.liveness
                && kind == ProbeKind::Startup
                && liveness.check != Check::Process
                && supervisor::allowance(liveness) <= supervisor::allowance(probe)
            {
                probe.check = liveness.check;
                instead = "in runs it waits for what the liveness probe demands";
            }
            self.unread(timers, probe_key(kind), field, &why, instead);
        }
        self.store(timers, kind, field, probe);
    }

    /// Applies the numbers in `field` to a probe.
    fn timing(&self, timers: &mut Timers, kind: ProbeKind, field: &str, mut probe: Probe) -> Probe {
        let own = self.child(field);
        let [delay, period, timeout, failures] = TIMING.map(|(name, key)| {
            let (owner, name) = if own.is_opaque() { (self, field) } else { (&own, name) };
            owner.get(name)?;
            if let Some(number) = own.number(name) {
                return Some(number);
            }
            let why = if own.is_opaque() { "it is not a map" } else { NOT_A_NUMBER };
            let instead = if kind == ProbeKind::Readiness { 0 } else { LENIENT };
            let used = if instead == 0 { "Kubernetes' default".to_owned() } else { instead.to_string() };
            owner.unread(timers, &format!("{}.{key}", probe_key(kind)), name, why, &format!("runs use {used}"));
            Some(instead)
        });
        if let Some(delay) = delay {
            probe.initial_delay = seconds(delay);
        }

        // The API server replaces a zero with its own default (`SetDefaults_Probe`), not with that of a chart.
        let unset = supervisor::probe(probe.check);
        if let Some(period) = period {
            probe.period = if period == 0 { unset.period } else { seconds(period) };
        }
        if let Some(timeout) = timeout {
            probe.timeout = if timeout == 0 { unset.timeout } else { seconds(timeout) };
        }
        if let Some(failures) = failures {
            probe.failure_threshold = if failures == 0 { unset.failure_threshold } else { failures };
        }

        if let Some(node) = own.get("successThreshold")
            && own.number("successThreshold").is_none_or(|successes| successes > 1)
        {
            self.fields.skip(node, "in runs, one success is enough");
        }
        probe
    }

    fn store(&self, timers: &mut Timers, kind: ProbeKind, field: &str, probe: Probe) {
        self.name(timers, probe_key(kind), field);
        match kind {
            ProbeKind::Startup => timers.startup = Some(probe),
            ProbeKind::Liveness => timers.liveness = Some(probe),
            ProbeKind::Readiness => timers.readiness = Some(probe),
        }
    }
}

/// Returns the effect of a `preStop` hook, if it is known.
pub(super) fn hook(node: &Node) -> Option<Hook> {
    if let Some(sleep) = node.get("sleep") {
        return Some(Hook { delay: seconds(sleep.text("seconds")?.trim().parse().ok()?), shutdown: None });
    }
    stops::of_command(&words(node.get("exec")?, "command"))
}

fn seconds(number: u32) -> Span {
    Span::from_secs(number.into()).min(LONGEST)
}
