//! The settings on the path of a figure, in both directions.
//!
//! The causes know only the timers that expired, and not whether a shorter or a longer one would help. A timer that was
//! still running when the fault ended may be the fix too. So these settings depend only on the figure that failed.

use faultline_analysis::impact::CauseId;
use faultline_analysis::impact::harm::Condition;
use faultline_report::result::{RunResult, harm};
use faultline_scenario::census::Census;
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::time::Span;

use super::{MINUTE_MS, SHORT_TIMEOUT_MS, false_failures};
use crate::advice::figure::Figure;
use crate::advice::setting::Property::{self, Consumer, Producer, Server};
use crate::advice::setting::{Change, Setting, Settings, merged};
use crate::platform;

/// With a shorter timeout, a client takes a GC pause of a broker for a failure.
const MIN_CLIENT_TIMEOUT_MS: u64 = 4_000;
/// Half the default of `controller.quorum.fetch.timeout.ms`.
const MIN_QUORUM_TIMEOUT_MS: u64 = 1_000;
/// A timeout that outlasts the faults of a run.
const HOUR_MS: u64 = 3_600_000;
/// A timeout that outlasts most of them.
pub(super) const PATIENT_MS: u64 = 10 * MINUTE_MS;
const REPLICA_LAG: &str = "replica.lag.time.max.ms";
const QUORUM_TIMEOUT: &str = "controller.quorum.fetch.timeout.ms";

/// The value of a setting that is most likely to pass, and one with a lower price. If the first does not help, the
/// second is not tried.
pub(super) type Values = (Change, Option<Change>);

/// Returns the settings that are safe for the data and for everyday failovers, the most promising first. A failover
/// should take at most `max_outage`.
pub(super) fn safe(figure: Figure, settings: &Settings<'_>, result: &RunResult, max_outage: Span) -> Vec<Values> {
    let scenario = &settings.scenario;
    let mut all = if is_loss(figure) { only(for_durability(settings)) } else { deadlines(figure, settings, result) };

    let platform = Census::of(scenario).platform;
    let mut timers = Vec::new();
    for name in [session(settings), REPLICA_LAG, "replica.socket.timeout.ms"] {
        timers.extend(platform::lowest_ms(platform, scenario, name).map(|lowest| (Server(name), lowest)));
    }
    timers.push((Server(QUORUM_TIMEOUT), MIN_QUORUM_TIMEOUT_MS));

    let is_of_reads = matches!(figure, Figure::ReadOutageNs | Figure::SkippedRecords | Figure::RereadRecords);
    let client = if is_of_reads { Consumer } else { Producer };
    for name in ["request.timeout.ms", "metadata.max.age.ms", "socket.connection.setup.timeout.ms"] {
        timers.push((client(name), MIN_CLIENT_TIMEOUT_MS));
    }
    if is_of_reads && !scenario.workload.groups().is_empty() {
        // The coordinator rejects a session timeout below its minimum.
        let accepted = settings.numbers(Server("group.min.session.timeout.ms")).last().copied().unwrap_or(0);
        timers.push((Consumer("session.timeout.ms"), accepted.max(MIN_CLIENT_TIMEOUT_MS)));
    }
    if scenario.workload.has_transactions() && (is_of_reads || figure == Figure::LsoStallNs) && !has_expired(result) {
        timers.push((Producer("transaction.timeout.ms"), SHORT_TIMEOUT_MS));
    }

    all.extend(timers.into_iter().filter_map(|(timer, lowest)| shorter(timer, lowest, settings, max_outage)));
    all
}

/// Returns the settings that buy a pass with slower failovers or with durability. They are a poor fix, but a failure
/// that one of them survives is not beyond the cluster's design.
pub(super) fn trade_offs(figure: Figure, settings: &Settings<'_>, result: &RunResult) -> Vec<Values> {
    // Waiting for a server can be quicker than replacing it.
    let scenario = &settings.scenario;
    let platform = Census::of(scenario).platform;
    let mut timers = Vec::new();
    for name in [session(settings), REPLICA_LAG] {
        timers.extend(platform::lowest_ms(platform, scenario, name).map(|_| (Server(name), MINUTE_MS)));
    }
    timers.push((Server(QUORUM_TIMEOUT), SHORT_TIMEOUT_MS));
    if matches!(figure, Figure::ReadOutageNs | Figure::RereadRecords) && !scenario.workload.groups().is_empty() {
        timers.push((Consumer("session.timeout.ms"), MINUTE_MS));
    } else if matches!(figure, Figure::Duplicates | Figure::FailedSends) {
        timers.push((Producer("request.timeout.ms"), MINUTE_MS));
    }
    let mut all = Vec::from_iter(timers.into_iter().filter_map(|(timer, least)| longer(timer, least, settings)));
    if is_loss(figure) {
        return all;
    }

    // The test in the everyday failures states the durability that these give up.
    let has_had = |condition| harm(result).outages.iter().any(|outage| outage.condition == condition);
    let mut changes = Vec::new();
    if has_had(Condition::BelowMinIsr) {
        changes.push(for_topics(settings, MIN_ISR, MIN_ISR, |property| settings.lower(property, 1)));
    }
    if has_had(Condition::NoLeader) {
        changes.push(for_topics(settings, UNCLEAN_ELECTION, UNCLEAN_ELECTION, |it| settings.set(it, "true")));
    }
    if settings.current(Producer("acks")).any(|acks| acks == "all") {
        changes.push(merged(settings.set(Producer("acks"), "1")));
    }
    all.extend(only(changes));
    all
}

/// Returns whether the headline is about a transaction that outlasted its timeout. A shorter one would abort more.
pub(super) fn has_expired(result: &RunResult) -> bool {
    result.causes.first().is_some_and(|cause| cause.id == CauseId::TransactionTimeout)
}

/// Returns the longer deadlines with which a producer outlasts a stall.
fn deadlines(figure: Figure, settings: &Settings<'_>, result: &RunResult) -> Vec<Values> {
    let mut all = Vec::new();
    let raise = |name, ms| settings.raise(Producer(name), ms).map(|setting| merged([setting]));
    if has_expired(result) || matches!(figure, Figure::FailedTransactions | Figure::FatalErrors) {
        all.extend(only(vec![longer_transactions(settings, PATIENT_MS)]));
    }
    if matches!(figure, Figure::FailedSends | Figure::FailedTransactions | Figure::FatalErrors) {
        all.extend(raise("delivery.timeout.ms", HOUR_MS).map(|hour| (hour, raise("delivery.timeout.ms", PATIENT_MS))));
    }
    all
}

/// Raises the producers' transaction timeout, as far as the brokers accept.
pub(super) fn longer_transactions(settings: &Settings<'_>, ms: u64) -> Change {
    const RISK: &str = "a producer that dies blocks read_committed consumers for longer";
    let accepted = settings.numbers(Server("transaction.max.timeout.ms")).first().copied().unwrap_or(ms);
    let setting = settings.raise(Producer("transaction.timeout.ms"), ms.min(accepted));
    merged(setting.map(|setting| setting.with_risk(Some(RISK.to_owned()))))
}

fn is_loss(figure: Figure) -> bool {
    matches!(figure, Figure::LostRecords | Figure::LostCopies | Figure::LostEverywhere | Figure::SkippedRecords)
}

fn session(settings: &Settings<'_>) -> &'static str {
    if settings.scenario.is_kraft() { "broker.session.timeout.ms" } else { "zookeeper.session.timeout.ms" }
}

/// Returns a timer at its lowest value, and at half of both its value and `max_outage`. `None` if it is at its lowest.
fn shorter(timer: Property, lowest: u64, settings: &Settings<'_>, max_outage: Span) -> Option<Values> {
    let lower = |ms| Some(merged([settings.lower(timer, ms)?.with_risk(Some(false_failures(timer, ms)))]));
    let half = max_outage.as_ms().min(*settings.numbers(timer).last()?) / 2;
    Some((lower(lowest)?, lower(half).filter(|_| half > lowest)))
}

/// Returns a timer at four times its value but no less than `least`, and at twice its value.
fn longer(timer: Property, least: u64, settings: &Settings<'_>) -> Option<Values> {
    let now = *settings.numbers(timer).last()?;
    let raise = |ms| {
        let risk = format!("a failure then takes up to {} to be noticed", super::seconds(ms));
        Some(merged([settings.raise(timer, ms)?.with_risk(Some(risk))]))
    };
    Some((raise(now.saturating_mul(4).max(least))?, raise(now.saturating_mul(2))))
}

fn for_durability(settings: &Settings<'_>) -> Vec<Change> {
    let priced = |setting: Option<Setting>, risk: &str| setting.map(|setting| setting.with_risk(Some(risk.to_owned())));
    let min_isr = |count| {
        let risk = format!("writes with acks=all stop while fewer than {count} replicas are in sync");
        for_topics(settings, MIN_ISR, MIN_ISR, |property| priced(settings.raise(property, count), &risk))
    };
    let fsync = |property| priced(settings.set(property, "1"), super::FSYNC);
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
fn only(changes: Vec<Change>) -> Vec<Values> {
    changes.into_iter().filter(|change| !change.is_empty()).map(|change| (change, None)).collect()
}
