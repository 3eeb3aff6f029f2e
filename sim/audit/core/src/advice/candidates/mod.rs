//! The changes that may remove a cause: the audit's repairs of the cluster, and a table of what applications and topics
//! can set. `path` adds those that no cause suggests. Only a rerun shows whether one helps.

mod mirror_maker;
mod path;
pub(crate) mod supervisor;

use std::collections::BTreeSet;

use faultline_analysis::impact::sizes::SizeLimit;
use faultline_analysis::impact::{Cause, CauseId, CauseKind, Impact, ReadStall, Relief, Symptom};
use faultline_analysis::timeline::about;
use faultline_report::result::{RunResult, open_outages, relief, size_limit};
use faultline_scenario::Scenario;
use faultline_scenario::clients::idempotent_in_flight;
use faultline_types::defect::Defect;
use faultline_types::id::{ClusterId, Topic};
use faultline_types::kafka::bootstrap::BOOTSTRAP_BROKERS;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::time::Span;

use super::figure::Figure;
use super::setting::Property::{self, Application, Consumer, Producer, Server};
use super::setting::{Change, Setting, Settings, merged};
use super::{cluster, sizes, throughput};

/// A short timeout that has been a default: of consumers' sessions, of replica lag, and of Kafka Streams' transactions.
const SHORT_TIMEOUT_MS: u64 = 10_000;
/// Kafka's default retention of 7 days.
const RETENTION_MS: u64 = 604_800_000;
const FROM_THE_START: &str =
    "a consumer without a committed offset reads all records again, which in production is the whole retention";
const FSYNC: &str = "every write waits for an fsync";
const MINUTE_MS: u64 = 60_000;
/// The default of `zookeeper.session.timeout.ms` since KIP-537.
const ZOOKEEPER_SESSION_MS: u64 = 18_000;

/// A change, with the cause that suggests it.
#[derive(Clone, Debug)]
pub(super) struct Candidate {
    pub(super) cause: (ClusterId, CauseId),
    pub(super) change: Change,
}

/// The source of a candidate, in the order of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// A cause of the figure.
    Cause,
    /// The settings on the figure's path that are safe for the data and for everyday failovers.
    Path,
    /// Those that give up durability or quick failovers.
    TradeOff,
}

/// A candidate, with a value of the same setting that has a lower price.
pub(super) struct Proposal {
    pub(super) candidate: Candidate,
    pub(super) milder: Option<Change>,
}

/// Returns the candidates of one stage for a figure, the most promising first.
pub(super) fn at(
    stage: Stage,
    figure: Figure,
    scenario: &Scenario,
    result: &RunResult,
    max_outage: Span,
) -> Vec<Proposal> {
    if stage == Stage::Cause {
        let all = of(figure, scenario, result, max_outage);
        return all.into_iter().map(|candidate| Proposal { candidate, milder: None }).collect();
    }

    let cause = result.causes.first().map_or((scenario.cluster_id, CauseId::Stuck), |it| (it.cluster, it.id));
    let values = scenario.setting_values();
    let settings = Settings { scenario: scenario.seen_from(cause.0), values: &values };
    let all = match stage {
        Stage::Path => path::safe(figure, &settings, result, max_outage),
        _ => path::trade_offs(figure, &settings, result),
    };
    let proposal = |(change, milder): path::Values| Proposal {
        candidate: Candidate { cause, change: settings.with_heartbeats(change) },
        milder: milder.map(|change| settings.with_heartbeats(change)),
    };
    all.into_iter().map(proposal).collect()
}

/// States the risk of a timer that is lowered to `ms`.
fn false_failures(timer: Property, ms: u64) -> String {
    match timer {
        Producer("metadata.max.age.ms") | Consumer("metadata.max.age.ms") => {
            format!("each client asks for metadata every {}", seconds(ms))
        }
        Producer("transaction.timeout.ms") => format!("a transaction that takes over {} is aborted", seconds(ms)),
        _ => format!("a pause of {}, as for a garbage collection, then counts as a failure", seconds(ms)),
    }
}

fn seconds(ms: u64) -> String {
    about(Span::from_ms(ms))
}

/// Returns the distinct changes that may lower a figure. The first choices of all causes precede the alternatives.
pub(super) fn of<'a>(figure: Figure, scenario: &Scenario, result: &'a RunResult, max_outage: Span) -> Vec<Candidate> {
    let values = &scenario.setting_values();
    let impact = &result.impact;
    let explains = |cause: &&Cause| contributes_to(figure, cause, result);
    let row_of = |cause: &'a Cause| Row {
        cause,
        kind: faultline_report::result::cause_kind(cause, result),
        impact,
        has_expired_transaction: path::has_expired(result),
        relief: relief(cause, result),
        size_limit: size_limit(cause, result),
        settings: Settings { scenario: scenario.seen_from(cause.cluster), values },
    };

    let mut ranked = Vec::from_iter(supervisor::of(figure, scenario, result).into_iter().map(|it| (0, it)));
    for cause in result.causes.iter().filter(explains).filter(|cause| cause.id == CauseId::KnownDefect) {
        let row = row_of(cause);
        for change in result.bugs.iter().flat_map(|bug| row.workarounds(*bug)) {
            if !change.is_empty() {
                ranked.push((0, Candidate { cause: (cause.cluster, cause.id), change }));
            }
        }
    }

    // The result lists a kind of cause only once, even if it explains several effects.
    for cause in impact.causes.iter().filter(explains) {
        let row = row_of(cause);
        let changes = row.of_cluster(max_outage).into_iter().chain(row.changes()).filter(|change| !change.is_empty());
        for (rank, change) in changes.map(|change| row.settings.with_heartbeats(change)).enumerate() {
            ranked.push((rank, Candidate { cause: (cause.cluster, cause.id), change }));
        }
    }

    ranked.sort_by_key(|(rank, _)| *rank);
    let mut seen = BTreeSet::new();
    ranked.retain(|(_, candidate)| seen.insert(candidate.change.edits(scenario)));
    ranked.into_iter().map(|(_, candidate)| candidate).collect()
}

/// Returns whether removing a cause may lower a figure.
fn contributes_to(figure: Figure, cause: &Cause, result: &RunResult) -> bool {
    match (Figure::measuring(cause.explains), figure) {
        // Liveness fails through the stalls that do not end.
        (Some(Figure::WriteOutageNs | Figure::ReadOutageNs), Figure::NotRecovered) => true,
        (Some(Figure::WriteOutageNs), Figure::UnavailablePpm | Figure::OutsideOutageNs) => true,
        // Without a quorum, the sessions expire together when it is back, and the old controller learns that last.
        (_, Figure::SplitBrainNs) if cause.id == CauseId::NoQuorum => true,
        (Some(Figure::LostRecords), Figure::LostEverywhere | Figure::LostCopies) => true,
        // No timeout outlasts a stall without an end, and no reader gets past it.
        (Some(Figure::WriteOutageNs), Figure::FailedSends | Figure::ReadOutageNs) => open_outages(result).writes,
        _ => Figure::of_cause(cause, result).any(|measured| measured == figure),
    }
}

/// The inputs of one row of the table.
struct Row<'a> {
    cause: &'a Cause,
    kind: CauseKind,
    impact: &'a Impact,
    has_expired_transaction: bool,
    relief: Option<Relief>,
    size_limit: Option<SizeLimit>,
    settings: Settings<'a>,
}

impl Row<'_> {
    /// Returns the audit's repairs for the cause.
    fn of_cluster(&self, max_outage: Span) -> Vec<Change> {
        // A saturated connection needs throughput, and the producers' timeout does not concern a reader.
        let is_of_reads = Figure::measuring(self.cause.explains) == Some(Figure::ReadOutageNs);
        let is_of_client = matches!(self.cause.id, CauseId::StaleLeader | CauseId::Reconnect | CauseId::NetworkFault);
        if self.relief.is_some() || self.size_limit.is_some() || is_of_reads && is_of_client {
            return Vec::new();
        }
        cluster::changes(self.cause.id, &self.settings, max_outage)
    }

    /// Returns the settings that avoid a known bug without an upgrade.
    fn workarounds(&self, bug: Defect) -> Vec<Change> {
        match bug {
            // KIP-899.
            Defect::StaleBrokerList => {
                let [producers, consumers] =
                    [Producer, Consumer].map(|client| self.set(client("metadata.recovery.strategy"), "rebootstrap"));
                vec![producers.clone(), consumers.clone(), producers.and(consumers)]
            }
            // Both need several batches in flight.
            Defect::FirstBatchOvertaken | Defect::RetryOutsideWindow => {
                let setting = self.settings.lower(Producer("max.in.flight.requests.per.connection"), 1);
                vec![merged(
                    setting.map(|setting| setting.with_risk(Some("each connection has a lower throughput".to_owned()))),
                )]
            }
            _ => Vec::new(),
        }
    }

    /// Returns the alternatives for the cause, the most promising first. One that does not apply is empty.
    fn changes(&self) -> Vec<Change> {
        if let Some(limit) = self.size_limit {
            return sizes::changes(limit, &self.settings);
        }
        if let Some(relief) = self.relief {
            return [vec![self.tasks_for_idle_workers(relief)], throughput::changes(relief, &self.settings)].concat();
        }
        let is_of_reads = Figure::measuring(self.cause.explains) == Some(Figure::ReadOutageNs);
        let client = if is_of_reads { Consumer } else { Producer };
        match self.cause.id {
            _ if self.cause.explains == Symptom::SplitBrain => vec![self.default_session()],
            // An fsync for every record is no substitute for the replicas that the cluster could have.
            CauseId::UnflushedData if self.could_replicate() => Vec::new(),
            CauseId::UnflushedData => vec![self.flush_every_record()],
            CauseId::StaleLeader | CauseId::Reconnect | CauseId::FetchSource if is_of_reads => {
                // A producer that waits for the same broker keeps its transaction open, which holds the reader back too.
                let own = self.shorten(Consumer("request.timeout.ms"), SHORT_TIMEOUT_MS);
                vec![own.and(self.shorter_requests()), self.fresher_metadata(Consumer)]
            }
            CauseId::StaleLeader | CauseId::Reconnect => vec![self.fresher_metadata(Producer)],
            _ if self.kind == CauseKind::UndiscoveredPartition => vec![self.fresher_metadata(Consumer)],
            CauseId::ClientIsolated => vec![self.wider_bootstrap(client)],
            CauseId::ControllerUnreachable => vec![self.fresher_metadata(client)],
            _ if self.kind == CauseKind::SlowDualWrite => {
                // The cluster still counts as one without controllers.
                let setting = self.settings.raise(Server("metadata.max.idle.interval.ms"), 5_000);
                vec![merged(setting.map(|setting| Setting {
                    phrase: format!("{} on the controllers", setting.argument()),
                    ..setting
                }))]
            }
            CauseId::Overload if !is_of_reads => {
                let larger = [(Producer("linger.ms"), 100), (Producer("batch.size"), 262_144)];
                vec![merged(larger.into_iter().filter_map(|(property, value)| self.settings.raise(property, value)))]
            }
            CauseId::ClockSkew => vec![self.broker_timestamps()],
            CauseId::DeliveryTimeout => vec![self.outlast_stall(Producer("delivery.timeout.ms"))],
            CauseId::SendError => vec![
                self.larger_messages(),
                self.larger_mirrored_messages(),
                self.patient_mirrors(),
                self.more_retries(),
            ],
            CauseId::BufferFull => vec![self.larger_buffer()],
            CauseId::NoMetadata if is_of_reads || self.cause.explains == Symptom::Violation => {
                vec![self.sooner_topics()]
            }
            CauseId::NoMetadata => vec![self.set(Producer("metadata.recovery.strategy"), "none")],
            CauseId::NoIdempotence => vec![self.idempotence()],
            CauseId::Retention => vec![self.longer_retention(), self.broker_timestamps()],
            CauseId::OffsetReset => {
                // After a failover, `earliest` alone would read everything again. It is still needed for the topics that
                // producers begin to write in the standby, which have no offsets to sync.
                vec![self.synced_offsets(), self.synced_offsets().and(self.earliest())]
            }
            CauseId::StaleFollower => vec![self.fresher_metadata(Consumer), self.set(Consumer("client.rack"), "")],
            CauseId::Rebalance if self.cause.explains == Symptom::Violation => vec![self.sooner_tasks()],
            CauseId::Rebalance | CauseId::ClientDown if is_of_reads => {
                [self.faster_rebalances(), vec![self.sooner_tasks()]].concat()
            }
            CauseId::OpenTransaction | CauseId::LastStableOffset => {
                // A shorter transaction timeout ends a wait only by aborting its records.
                [vec![self.shorter_requests()], self.shorter_transactions()].concat()
            }
            CauseId::NoReplica if is_of_reads || self.cause.explains == Symptom::Violation => {
                vec![self.replicated_copies(), self.restart()]
            }
            CauseId::ReplicasLost | CauseId::DiskLost => vec![self.replicated_copies()],
            CauseId::TransactionTimeout => {
                // The stall has no end if the error stopped the application.
                let ms = if self.has_stall_ended() { self.beyond_stall_ms() } else { path::PATIENT_MS };
                vec![path::longer_transactions(&self.settings, ms)]
            }
            CauseId::TransactionError => vec![self.allowed_transaction_timeout(), self.restart()],
            CauseId::ApplicationStopped => vec![self.allow_reset(), self.restart()],
            CauseId::HangingTransaction => vec![self.set(Server("transaction.partition.verification.enable"), "true")],
            CauseId::DelayedEndTxn => {
                let level = self.settings.raise(Server("transaction.version"), 2);
                vec![merged(level).and(self.set(Application("transactions.protocol"), "2"))]
            }
            _ if self.cause.explains == Symptom::Violation => vec![self.restart()],
            _ => Vec::new(),
        }
    }

    /// Returns the topics that the cause affected.
    fn topics(&self) -> BTreeSet<Topic> {
        let Cause { id, cluster, explains, .. } = *self.cause;
        let Impact { losses, skips, read_stalls, write_stalls, .. } = self.impact;
        let scenario = &self.settings.scenario;
        let mut topics: BTreeSet<Topic> = match explains {
            _ if id == CauseId::TransactionCoordinator => [Topic::TRANSACTION_STATE].into(),
            Symptom::FailedRebalances => [Topic::CONSUMER_OFFSETS].into(),
            // A mirror's target lacks the records, but the source's retention deleted them.
            Symptom::LostRecords if id == CauseId::Retention => losses
                .iter()
                .filter(|loss| loss.causes.contains(&id))
                .map(|loss| loss.partition.topic.original())
                .collect(),
            Symptom::LostRecords => {
                let own = losses.iter().filter(|loss| loss.cluster == cluster && loss.causes.contains(&id));
                own.map(|loss| loss.partition.topic).collect()
            }
            Symptom::SkippedRecords => skips
                .iter()
                .filter(|skip| skip.cluster == cluster && skip.cause == id)
                .map(|skip| skip.partition.topic)
                .collect(),
            Symptom::ConsumerDelay => {
                let is_long = |stall: &&ReadStall| {
                    stall.cluster == cluster && (stall.until - stall.from) * 2 >= self.cause.duration
                };
                let topics: BTreeSet<Topic> =
                    read_stalls.iter().filter(is_long).map(|stall| stall.partition.topic).collect();
                // A group without a coordinator also stalls on healthy topics.
                if topics.contains(&Topic::CONSUMER_OFFSETS) { [Topic::CONSUMER_OFFSETS].into() } else { topics }
            }
            Symptom::WriteOutage => {
                let deployment = scenario.deployment();
                let is_own = |producer| deployment.process(producer).is_some_and(|process| process.cluster == cluster);
                let own = write_stalls.iter().filter(|stall| is_own(stall.producer) && stall.causes.contains(&id));
                own.map(|stall| stall.partition.topic).collect()
            }
            _ => scenario.workload.all_topics().collect(),
        };

        // `--set` cannot reach the topics that mirrors create.
        topics.retain(|topic| {
            topic.0 < scenario.workload.topics || [Topic::CONSUMER_OFFSETS, Topic::TRANSACTION_STATE].contains(topic)
        });
        topics
    }

    /// Returns whether each affected topic has one replica, although there are brokers for three.
    fn could_replicate(&self) -> bool {
        let scenario = &self.settings.scenario;
        let has_one = |topic: Topic| scenario.workload.replication_factor_of(topic) == 1;
        scenario.cluster.kafka.initial_brokers().count() >= 3 && self.topics().into_iter().all(has_one)
    }

    fn set(&self, property: Property, value: &str) -> Change {
        merged(self.settings.set(property, value))
    }

    fn highest(&self, property: Property) -> Option<u64> {
        self.settings.numbers(property).last().copied()
    }

    /// Joins the settings for all affected topics.
    fn for_topics(&self, setting: impl Fn(Topic) -> Option<Setting>) -> Change {
        merged(self.topics().into_iter().filter_map(setting))
    }

    fn set_for_topics(&self, own: &'static str, default: &'static str, value: &str) -> Change {
        self.for_topics(|topic| self.settings.set(self.settings.of_topic(topic, own, default), value))
    }

    fn flush_every_record(&self) -> Change {
        self.for_topics(|topic| {
            let property = self.settings.of_topic(topic, "flush.messages", "log.flush.interval.messages");
            Some(self.settings.set(property, "1")?.with_risk(Some(FSYNC.to_owned())))
        })
    }

    fn shorten(&self, timeout: Property, ms: u64) -> Change {
        merged(self.settings.lower(timeout, ms).map(|setting| setting.with_risk(Some(false_failures(timeout, ms)))))
    }

    /// Restores the ZooKeeper session that Kafka has since 2.5, which outlasts more of a controller's absences.
    fn default_session(&self) -> Change {
        if self.settings.scenario.is_kraft() {
            return Change::default();
        }
        merged(self.settings.raise(Server("zookeeper.session.timeout.ms"), ZOOKEEPER_SESSION_MS))
    }

    fn fresher_metadata(&self, client: fn(&'static str) -> Property) -> Change {
        merged(self.settings.lower(client("metadata.max.age.ms"), SHORT_TIMEOUT_MS))
    }

    fn wider_bootstrap(&self, client: fn(&'static str) -> Property) -> Change {
        self.set(client(BOOTSTRAP_BROKERS), "all")
    }

    fn earliest(&self) -> Change {
        let setting = self.settings.set(Consumer("auto.offset.reset"), "earliest");
        merged(setting.map(|setting| setting.with_risk(Some(FROM_THE_START.to_owned()))))
    }

    /// Makes producers give up sooner on a coordinator or leader that no longer answers.
    fn shorter_requests(&self) -> Change {
        if self.impact.transactions.waits.is_empty() {
            return Change::default();
        }
        self.shorten(Producer("request.timeout.ms"), SHORT_TIMEOUT_MS)
    }

    fn faster_rebalances(&self) -> Vec<Change> {
        if self.settings.scenario.workload.groups().is_empty() {
            return Vec::new();
        }

        // The coordinator rejects a session timeout below its minimum.
        let shortest = |bound| self.highest(Server(bound)).unwrap_or(0).max(SHORT_TIMEOUT_MS);
        let classic = shortest("group.min.session.timeout.ms");
        let mut changes = vec![
            self.shorten(Consumer("session.timeout.ms"), classic),
            self.shorten(
                Server("group.consumer.session.timeout.ms"),
                shortest("group.consumer.min.session.timeout.ms"),
            ),
        ];
        if self.cause.id == CauseId::Rebalance {
            changes.push(self.shorten(Consumer("max.poll.interval.ms"), 3 * SHORT_TIMEOUT_MS));
        }
        changes
    }

    /// Returns a time in whole minutes that outlasts the longest stall by at least one.
    fn beyond_stall_ms(&self) -> u64 {
        let stall = self.impact.write_outage().max(self.impact.transactions.longest_lso_stall());
        stall.as_ms().next_multiple_of(MINUTE_MS) + MINUTE_MS
    }

    /// Returns whether writes resumed. Otherwise, waiting beyond the end of the run would only hide their failures.
    fn has_stall_ended(&self) -> bool {
        self.impact.worst_stall().is_none_or(|stall| stall.resumed)
    }

    /// Raises a timeout beyond the longest stall.
    fn outlast_stall(&self, timeout: Property) -> Change {
        if !self.has_stall_ended() {
            return Change::default();
        }
        merged(self.settings.raise(timeout, self.beyond_stall_ms()))
    }

    fn more_retries(&self) -> Change {
        let mut producers = self.settings.scenario.workload.producers.iter();
        if !producers.any(|entry| entry.config.client == ClientProfile::Sarama) {
            return merged(self.settings.raise(Producer("retries"), i32::MAX.unsigned_abs().into()));
        }
        if !self.has_stall_ended() {
            return Change::default();
        }

        // sarama has no delivery timeout, so its retries must last for the stall and then end.
        let backoff = self.highest(Producer("retry.backoff.ms")).unwrap_or(0).max(1);
        merged(self.settings.raise(Producer("retries"), self.beyond_stall_ms() / backoff))
    }

    fn larger_messages(&self) -> Change {
        if self.impact.rejected_sends.of(ErrorCode::MessageTooLarge) == 0 {
            return Change::default();
        }

        let size = u64::from(self.settings.scenario.workload.record_size) * 2;
        let limit = |topic| self.settings.of_topic(topic, "max.message.bytes", "message.max.bytes");
        let on_brokers = self.for_topics(|topic| self.settings.raise(limit(topic), size));
        on_brokers.and(merged(self.settings.raise(Producer("max.request.size"), size)))
    }

    fn larger_buffer(&self) -> Change {
        let limits = [Producer("buffer.memory"), Producer("buffer.records")].into_iter();
        merged(limits.filter_map(|limit| self.settings.raise(limit, self.highest(limit)?.saturating_mul(10))))
    }

    /// Enables idempotence with the options that it requires.
    fn idempotence(&self) -> Change {
        let producers = self.settings.scenario.workload.producers.iter();
        let in_flight = producers.map(|entry| idempotent_in_flight(entry.config.client)).min();
        let settings = [
            self.settings.set(Producer("acks"), "all"),
            self.settings.raise(Producer("retries"), 1),
            in_flight
                .and_then(|limit| self.settings.lower(Producer("max.in.flight.requests.per.connection"), limit.into())),
            self.settings.set(Producer("enable.idempotence"), "true"),
        ];
        merged(settings.into_iter().flatten())
    }

    fn broker_timestamps(&self) -> Change {
        self.set_for_topics("message.timestamp.type", "log.message.timestamp.type", "LogAppendTime")
    }

    fn longer_retention(&self) -> Change {
        let time = |topic| self.settings.of_topic(topic, "retention.ms", "log.retention.ms");
        let by_time = self.for_topics(|topic| {
            let in_minutes = || self.settings.raise(Server("log.retention.minutes"), RETENTION_MS / MINUTE_MS);
            self.settings.raise(time(topic), RETENTION_MS).or_else(in_minutes)
        });
        by_time.and(self.set_for_topics("retention.bytes", "log.retention.bytes", "-1"))
    }

    /// Gives a reset policy to consumers that have none, and so fail on an invalid offset.
    fn allow_reset(&self) -> Change {
        let policy = Consumer("auto.offset.reset");
        if self.settings.current(policy).any(|value| value == "none") {
            self.set(policy, "earliest")
        } else {
            Change::default()
        }
    }

    /// Makes an application that stopped at a fatal producer error restart instead.
    fn restart(&self) -> Change {
        let has_stopped = self.impact.transactions.fatal_errors.iter().any(|error| error.stopped);
        if has_stopped { self.set(Application("transactions.on_fatal"), "restart") } else { Change::default() }
    }

    fn shorter_transactions(&self) -> Vec<Change> {
        if self.has_expired_transaction {
            return Vec::new();
        }

        // A transaction stays open for a whole commit interval, so the timeout must exceed that.
        let intervals = self
            .settings
            .scenario
            .workload
            .transactional()
            .map(|(transactions, _)| transactions.commit_interval.as_ms());
        let timeout = intervals.map(|interval| interval * 2).fold(SHORT_TIMEOUT_MS, u64::max);

        let mut changes = vec![self.shorten(Producer("transaction.timeout.ms"), timeout)];
        if timeout > SHORT_TIMEOUT_MS {
            changes.push(self.set(Application("transactions.commit_interval"), "1s"));
        }
        changes
    }

    /// Lowers the producers' transaction timeout to the maximum that the brokers accept.
    fn allowed_transaction_timeout(&self) -> Change {
        let most = self.highest(Server("transaction.max.timeout.ms"));
        merged(most.and_then(|most| self.settings.lower(Producer("transaction.timeout.ms"), most)))
    }
}
