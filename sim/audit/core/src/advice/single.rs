//! The single settings that are tried before a run counts as one that no setting helps.
//!
//! [`candidates`](super::candidates) follows the causes, and so knows only the timers that expired. A timer that was
//! still running when the fault ended may be the fix too. So these settings depend only on the figure that failed.

use faultline_analysis::impact::harm::Condition;
use faultline_report::result::{RunResult, harm};
use faultline_scenario::census::Census;
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::time::Span;

use super::figure::Figure;
use super::setting::Property::{self, Consumer, Producer, Server};
use super::setting::{Change, Setting, Settings, merged};
use crate::platform;

/// With a shorter timeout, a client takes a GC pause of a broker for a failure.
const MIN_CLIENT_TIMEOUT_MS: u64 = 4_000;
/// Half the default of `controller.quorum.fetch.timeout.ms`.
const QUORUM_TIMEOUT_MS: u64 = 1_000;
/// A timeout that outlasts the faults of a run.
const HOUR_MS: u64 = 3_600_000;
const FALSE_FAILURES: &str = "shorter pauses count as failures";
const DURABILITY: &str = "durability: another failure can then lose acknowledged records";

/// One setting with its values.
pub(super) struct Single {
    /// The value that is most likely to pass. If it does not help, no other is tried.
    pub(super) utmost: Change,
    /// A value with a lower price; empty if there is none.
    pub(super) moderate: Change,
}

/// Returns the timers on the path of a figure, or the settings of durability for a loss. A failover should take at most
/// `max_outage`.
pub(super) fn on_path(figure: Figure, settings: &Settings<'_>, max_outage: Span) -> Vec<Single> {
    if is_loss(figure) {
        return only(for_durability(settings));
    }

    let scenario = &settings.scenario;
    let platform = Census::of(scenario).platform;
    let mut timers = Vec::new();
    for name in [session(settings), "replica.lag.time.max.ms", "replica.socket.timeout.ms"] {
        if let Some(lowest) = platform::lowest_ms(platform, scenario, name) {
            timers.push((Server(name), lowest));
        }
    }
    timers.push((Server("controller.quorum.fetch.timeout.ms"), QUORUM_TIMEOUT_MS));

    let client = if figure == Figure::ReadOutageNs { Consumer } else { Producer };
    for name in ["request.timeout.ms", "metadata.max.age.ms", "socket.connection.setup.timeout.ms"] {
        timers.push((client(name), MIN_CLIENT_TIMEOUT_MS));
    }
    if figure == Figure::ReadOutageNs && !scenario.workload.groups().is_empty() {
        // The coordinator rejects a session timeout below its minimum.
        let accepted = settings.numbers(Server("group.min.session.timeout.ms")).last().copied().unwrap_or(0);
        timers.push((Consumer("session.timeout.ms"), accepted.max(MIN_CLIENT_TIMEOUT_MS)));
    }

    let mut all =
        Vec::from_iter(timers.into_iter().filter_map(|(timer, lowest)| shorter(timer, lowest, settings, max_outage)));
    if figure == Figure::FailedSends {
        all.extend(only(vec![merged(settings.raise(Producer("delivery.timeout.ms"), HOUR_MS))]));
    }
    all
}

/// Returns the settings that buy availability with durability or with slower failovers. They are a poor first fix, but
/// a failure that one of them survives is not beyond the cluster's design.
pub(super) fn trade_offs(figure: Figure, settings: &Settings<'_>, result: &RunResult) -> Vec<Single> {
    if is_loss(figure) {
        return Vec::new();
    }

    let risky = |setting: Option<Setting>| setting.map(|setting| setting.with_risk(Some(DURABILITY.to_owned())));
    let has_had = |condition| harm(result).outages.iter().any(|outage| outage.condition == condition);
    let mut changes = Vec::new();
    if has_had(Condition::BelowMinIsr) {
        changes.push(for_topics(settings, MIN_ISR, MIN_ISR, |property| risky(settings.lower(property, 1))));
    }
    if has_had(Condition::NoLeader) {
        let enable = |property| risky(settings.set(property, "true"));
        changes.push(for_topics(settings, UNCLEAN_ELECTION, UNCLEAN_ELECTION, enable));
    }
    if settings.current(Producer("acks")).any(|acks| acks == "all") {
        changes.push(merged(risky(settings.set(Producer("acks"), "1"))));
    }

    // Waiting for a broker can be quicker than replacing it.
    let session = Server(session(settings));
    let longer = settings.numbers(session).last().and_then(|now| settings.raise(session, now * 4));
    changes.push(merged(longer.map(|setting| setting.with_risk(Some("slower failovers".to_owned())))));
    only(changes)
}

fn is_loss(figure: Figure) -> bool {
    matches!(figure, Figure::LostRecords | Figure::LostCopies | Figure::LostEverywhere | Figure::SkippedRecords)
}

fn session(settings: &Settings<'_>) -> &'static str {
    if settings.scenario.is_kraft() { "broker.session.timeout.ms" } else { "zookeeper.session.timeout.ms" }
}

/// Returns a timer at its lowest value, and at half of both its value and `max_outage`. `None` if it is at its lowest.
fn shorter(timer: Property, lowest: u64, settings: &Settings<'_>, max_outage: Span) -> Option<Single> {
    let lower = |ms| settings.lower(timer, ms).map(|setting| setting.with_risk(Some(FALSE_FAILURES.to_owned())));
    let half = max_outage.as_ms().min(*settings.numbers(timer).last()?) / 2;
    Some(Single { utmost: merged([lower(lowest)?]), moderate: merged(lower(half).filter(|_| half > lowest)) })
}

fn for_durability(settings: &Settings<'_>) -> Vec<Change> {
    let priced = |setting: Option<Setting>, risk: &str| setting.map(|setting| setting.with_risk(Some(risk.to_owned())));
    let min_isr = |count| {
        let risk = "availability: writes stop when fewer replicas are in sync";
        for_topics(settings, MIN_ISR, MIN_ISR, |property| priced(settings.raise(property, count), risk))
    };
    let fsync = |property| priced(settings.set(property, "1"), "throughput: every write waits for an fsync");
    vec![
        merged(settings.set(Producer("acks"), "all")),
        for_topics(settings, UNCLEAN_ELECTION, UNCLEAN_ELECTION, |property| settings.set(property, "false")),
        min_isr(2),
        for_topics(settings, "flush.messages", "log.flush.interval.messages", fsync),
        min_isr(3),
    ]
}

/// Changes a setting of all topics: `own` on those that override it, and otherwise the brokers' `default`.
fn for_topics(
    settings: &Settings<'_>,
    own: &'static str,
    default: &'static str,
    change: impl Fn(Property) -> Option<Setting>,
) -> Change {
    let topics = settings.scenario.workload.all_topics();
    merged(topics.filter_map(|topic| change(settings.of_topic(topic, own, default))))
}

/// Returns the changes that apply, as settings with one value.
fn only(changes: Vec<Change>) -> Vec<Single> {
    let applicable = changes.into_iter().filter(|change| !change.is_empty());
    applicable.map(|utmost| Single { utmost, moderate: Change::default() }).collect()
}
