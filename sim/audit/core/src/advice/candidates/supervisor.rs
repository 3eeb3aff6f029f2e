//! Changes of the supervisor's timers, in the keys of the user's own file.

use std::collections::BTreeSet;

use faultline_analysis::impact::supervisor::{Ending, Trouble};
use faultline_analysis::impact::{Cause, CauseId};
use faultline_report::result::{RunResult, troubles};
use faultline_scenario::Scenario;
use faultline_scenario::operation::DEFAULT_GRACE;
use faultline_scenario::roll::Stop;
use faultline_scenario::start::logs::{Estimate, active_segments};
use faultline_scenario::supervisor::{self, Platform, ProbeKind, Timers, own_key, setting_key};
use faultline_types::id::BrokerId;
use faultline_types::observation::StepClass;
use faultline_types::supervisor::Stage;
use faultline_types::time::Span;

use super::{Candidate, contributes_to};
use crate::advice::figure::Figure;
use crate::advice::setting::{Setting, merged};
use crate::maintenance::Timing;
use crate::maintenance::sizes::recovery;
use crate::subject::Subject;

/// Time for a restarted broker to register and to rejoin the ISRs.
const REJOIN: Span = Span::from_secs(30);
const LATE_RESTART: &str = "a start that hangs is noticed later";

/// Returns the changes that may lower a figure.
pub(super) fn of(figure: Figure, scenario: &Scenario, result: &RunResult) -> Vec<Candidate> {
    let mut all = Vec::new();
    let mut add = |cause: &Cause, settings: Vec<Setting>| {
        for setting in settings {
            all.push(Candidate { cause: (cause.cluster, cause.id), change: merged(Some(setting)) });
        }
    };

    for trouble in troubles(result) {
        let is_relevant = match figure {
            Figure::CutShutdowns => trouble.is_cut_short(),
            Figure::CrashLoops | Figure::NotRecovered => !trouble.is_cut_short(),
            // A shutdown that was cut short prolongs an outage by the log recovery that follows.
            Figure::WriteOutageNs
            | Figure::OutsideOutageNs
            | Figure::ReadOutageNs
            | Figure::UnavailablePpm
            | Figure::FailedSends => trouble.is_endless || trouble.is_cut_short(),
            _ => false,
        };
        if is_relevant && let Some(node) = Node::new(&scenario.seen_from(trouble.cause.cluster), trouble.node) {
            add(&trouble.cause, node.remedies(trouble));
        }
    }

    let is_roll = |kind| matches!(StepClass::of(kind), Some(StepClass::RollingRestart | StepClass::RollingUpgrade));
    if result.impact.steps.iter().any(|step| is_roll(&step.kind)) {
        use CauseId::{MinIsr, NoIsrCandidate, NoQuorum, NoReplica};
        let mut causes = result.impact.causes.iter().filter(|cause| contributes_to(figure, cause, result));
        if let Some(cause) = causes.find(|cause| matches!(cause.id, MinIsr | NoIsrCandidate | NoQuorum | NoReplica)) {
            add(cause, Vec::from_iter(slower_roll(&scenario.seen_from(cause.cluster))));
        }
    }
    all
}

/// Makes a StatefulSet wait until a broker has probably rejoined the ISRs, which no readiness probe shows.
fn slower_roll(scenario: &Scenario) -> Option<Setting> {
    let node = Node::new(scenario, scenario.cluster.kafka.brokers.first()?.id)?;
    let wait = (scenario.broker_restart_time().1 + REJOIN).max(node.timers.min_ready * 2);
    if node.timers.platform != Platform::StatefulSet {
        return None;
    }
    let mut setting = node.time("min_ready", wait, "a roll takes longer");
    if node.timers.is_parallel {
        setting.phrase += " (with podManagementPolicy: Parallel, this needs Kubernetes 1.34)";
    }
    Some(setting)
}

/// Returns the timers that the check before maintenance has found too short.
pub(in crate::advice) fn for_maintenance(scenario: &Scenario, cluster: &Subject, timing: &Timing) -> Vec<Setting> {
    let mut settings = Vec::new();
    if let Some(node) = timing.killed.iter().find_map(|id| Node::new(scenario, *id)) {
        let grace = node.timers.pre_stop.unwrap_or_default() + REJOIN * 3;
        settings.push(node.time("grace", grace, "a shutdown that hangs takes longer"));
    }
    // A clean shutdown leaves no log to recover.
    if timing.crash_loop.is_some() && settings.is_empty() {
        settings.extend(start_allowance(cluster));
    }
    if let Some(roll) = &timing.roll
        && let (Some(id), Some(wait)) = (roll.min_ready_node, roll.min_ready_ns)
    {
        settings.extend(Node::new(scenario, id).map(|node| node.time("min_ready", wait, "a roll takes longer")));
    }
    settings
}

/// Returns the settings with which the StatefulSets of some nodes stop one pod at a time.
pub(in crate::advice) fn one_pod_at_a_time(scenario: &Scenario, nodes: &BTreeSet<BrokerId>) -> Vec<Setting> {
    let nodes = nodes.iter().filter_map(|id| Node::new(scenario, *id));
    let wide = nodes.filter(|node| node.timers.max_unavailable.is_some());
    merged(wide.map(|node| node.setting("max_unavailable", "1", "", "a roll takes longer"))).settings
}

/// The release with which a `Parallel` StatefulSet obeys a new `min_ready`.
pub(in crate::advice) const PARALLEL_NEEDS: &str = "Kubernetes 1.34 or later, since earlier versions do not wait with \
    podManagementPolicy: Parallel. On those, also use OrderedReady, or roll the pods yourself with updateStrategy: OnDelete.";

/// Returns the flag that confirms a new `min_ready` of an imported `Parallel` StatefulSet. No file can state that
/// Kubernetes waits for it.
pub(in crate::advice) fn parallel_wait(scenario: &Scenario, settings: &[Setting]) -> Option<String> {
    let kafka = &scenario.cluster.kafka;
    let controllers = kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|controller| controller.id);
    for node in kafka.brokers.iter().map(|broker| broker.id).chain(controllers).filter_map(|id| Node::new(scenario, id))
    {
        let key = setting_key(kafka, node.id, "min_ready");
        let Some(setting) = settings.iter().find(|setting| setting.key.ends_with(&key)) else { continue };
        if node.timers.is_parallel && !node.timers.keys.is_empty() {
            return Some(format!("--set {}", setting.argument()));
        }
    }
    None
}

/// Returns the key and value with which the probes allow for the slowest broker's log recovery, if they do not yet.
pub(crate) fn longer_start(subject: &Subject) -> Option<(&'static str, String)> {
    let setting = start_allowance(subject)?;
    let keys =
        ["supervisor.brokers.liveness_probe.initial_delay", "supervisor.brokers.startup_probe.failure_threshold"];
    Some((keys.into_iter().find(|key| setting.key.ends_with(key))?, setting.value))
}

fn start_allowance(subject: &Subject) -> Option<Setting> {
    let scenario = &subject.scenario;
    let segments = active_segments(scenario, &subject.census, Estimate::Even);
    let brokers = scenario.cluster.kafka.initial_brokers().map(|broker| broker.id);
    let (time, id) = brokers.map(|id| (recovery(scenario, &segments, id).map(|it| it.duration_ns), id)).max()?;
    let deadline = supervisor::start_deadline(&scenario.cluster.kafka, id)?;
    let needed = scenario.broker_restart_time().1
        + if deadline.includes_recovery { time.unwrap_or_default() } else { Span::ZERO };
    if needed < deadline.time {
        return None;
    }

    Some(Node::new(scenario, id)?.allow_start(deadline.probe, (needed + REJOIN) * 2))
}

/// Words a result of [`longer_start`] in the keys of the user's file; `None` for any other setting.
pub(crate) fn phrase(scenario: &Scenario, key: &str, value: &str) -> Option<String> {
    let key = key.strip_prefix("supervisor.brokers.")?;
    let node = scenario.cluster.kafka.brokers.iter().rev().find_map(|broker| Node::new(scenario, broker.id))?;
    let setting = match value.strip_suffix('s') {
        Some(seconds) => node.setting(key, seconds, "s", LATE_RESTART),
        None => node.startup_threshold(value),
    };
    Some(setting.phrase)
}

/// A node with timers, in the scenario as seen from its cluster.
struct Node<'a> {
    scenario: &'a Scenario,
    id: BrokerId,
    timers: &'a Timers,
}

impl<'a> Node<'a> {
    fn new(scenario: &'a Scenario, id: BrokerId) -> Option<Self> {
        Some(Self { scenario, id, timers: supervisor::timers(&scenario.cluster.kafka, id)? })
    }

    /// Returns the alternatives, the most promising first.
    fn remedies(&self, trouble: &Trouble) -> Vec<Setting> {
        match trouble.ending {
            Ending::Grace(grace, _) if grace != Stop::of(Some(self.timers), DEFAULT_GRACE).grace => Vec::new(),
            Ending::Grace(grace, _) => {
                let hook = self.timers.pre_stop.unwrap_or_default();
                let longer = |factor| hook + (grace * factor).max(REJOIN * factor);
                [3, 12].map(|factor| self.time("grace", longer(factor), "a shutdown that hangs takes longer")).into()
            }
            // Twice the time that is known to be needed leaves room for growth.
            Ending::Probe(kind, after, Stage::Launching | Stage::Recovering, cost) => {
                let needed = (self.scenario.broker_restart_time().1 + cost.recovery + REJOIN).max(after);
                vec![self.allow_start(kind, needed * 2)]
            }
            Ending::Probe(kind, after, ..) => vec![self.allow_start(kind, (after * 4).max(Span::from_secs(600)))],
            Ending::Exit(_) if self.timers.back_off.is_none() => {
                let setting =
                    self.time("back_off", Span::from_secs(10), "a broker that keeps failing keeps restarting");
                if self.timers.platform == Platform::Systemd && self.timers.keys.contains_key("back_off") {
                    return vec![Setting { phrase: format!("Restart=on-failure and {}", setting.phrase), ..setting }];
                }
                vec![setting]
            }
            Ending::Exit(_) => {
                // Starts that are this far apart never reach the limit.
                let limit = self.timers.start_limit.filter(|_| trouble.is_limited);
                let pause = limit.map(|limit| limit.interval / u64::from(limit.burst.max(1)) + Span::from_secs(1));
                Vec::from_iter(pause.map(|pause| self.time("back_off", pause, "each restart comes later")))
            }
        }
    }

    /// Gives a start this much time before the probe that `failed` can end it.
    fn allow_start(&self, failed: ProbeKind, time: Span) -> Setting {
        let Timers { keys, startup, platform, .. } = self.timers;
        let can_add = *platform != Platform::Strimzi && (keys.is_empty() || keys.contains_key("startup_probe"));
        if failed == ProbeKind::Liveness && (startup.is_some() || !can_add) {
            return self.time("liveness_probe.initial_delay", time, LATE_RESTART);
        }

        let period = startup.map_or(Span::from_secs(10), |probe| probe.period);
        let threshold = time.as_ms().div_ceil(period.as_ms().max(1)).next_multiple_of(5).to_string();
        self.startup_threshold(&threshold)
    }

    fn startup_threshold(&self, threshold: &str) -> Setting {
        let Timers { keys, startup, .. } = self.timers;
        let mut setting = self.setting("startup_probe.failure_threshold", threshold, "", LATE_RESTART);
        if startup.is_none() {
            if let Some(switch) = keys.get("startup_probe.enabled") {
                setting.phrase = format!("{switch}=true and {}", setting.phrase);
            } else if let (Some(startup), Some(liveness)) = (keys.get("startup_probe"), keys.get("liveness_probe")) {
                // Kubernetes rejects a probe without a handler.
                setting.phrase = format!(
                    "{startup} to a copy of {liveness}, with failureThreshold={threshold} and periodSeconds=10"
                );
                return setting;
            }
            setting.phrase += ", for a start-up probe that makes the liveness probe's check every 10 s";
        }
        setting
    }

    fn time(&self, key: &str, time: Span, risk: &str) -> Setting {
        self.setting(key, &time.as_ms().div_ceil(1_000).next_multiple_of(10).to_string(), "s", risk)
    }

    fn setting(&self, key: &str, number: &str, unit: &str, risk: &str) -> Setting {
        let Scenario { cluster, cluster_name, .. } = self.scenario;
        let place = self.timers.keys.get(&format!("{}.at", key.split_once('.').map_or(key, |(outer, _)| outer)));
        let (own, mut key) = (own_key(&cluster.kafka, self.id, key), setting_key(&cluster.kafka, self.id, key));
        // Kubernetes and systemd take seconds without a unit.
        let mut phrase = format!("{own}={number}{}", if own == key { unit } else { "" });
        if let Some(place) = place.or(self.timers.keys.get("file"))
            && own != key
        {
            phrase += &format!(" in {place}");
        }
        if !cluster_name.is_empty() {
            key = format!("{cluster_name}.{key}");
            phrase += &format!(" for cluster {cluster_name}");
        }
        Setting { key, value: format!("{number}{unit}"), phrase, risk: Some(risk.to_owned()) }
    }
}
