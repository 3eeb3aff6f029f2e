//! The descriptions of the ids that have no table of their own.

use faultline_invariants::Family;

use super::Severity::{self, Error, Note, Warning};

/// The problems and risks that the analysis of a cluster finds.
pub(super) const CLUSTER: &[(&str, Severity, &str)] = &[
    ("offline-now", Error, "A partition has no leader today."),
    ("min-isr-now", Error, "A partition has fewer in-sync replicas today than its min ISR."),
    (
        "unusable-topic",
        Error,
        "A topic needs more brokers than there are, or before Kafka 3.7 has fewer replicas than its min ISR.",
    ),
    (
        "missing-broker",
        Warning,
        "Assignments name a broker that is down or was not described. Its replicas do not count.",
    ),
    ("stopped-server", Warning, "A voter, or a broker of unlisted topics, is stopped today. A voter does not count."),
    ("under-replicated", Warning, "Replicas are out of sync today. They do not count."),
    (
        "coordinator-load",
        Warning,
        "A partition of `__consumer_offsets` or `__transaction_state` has more than 500 MB, so a new coordinator takes \
         long to load it. It is an error if that exceeds `--max-read-outage`, or for transactions `--max-outage`.",
    ),
    ("no-replica", Error, "A loss leaves a partition no replica. Outside the goal, it is a warning."),
    (
        "min-isr",
        Error,
        "A loss leaves a partition fewer replicas than its min ISR, so `acks=all` writes stop. Outside the goal, \
         it is a warning.",
    ),
    (
        "no-quorum",
        Error,
        "A loss takes half of the voters, so no partition can fail over. Outside the goal, it is a warning.",
    ),
    (
        "zookeeper-connect",
        Error,
        "A loss takes all ZooKeeper servers that a broker knows. Outside the goal, it is a warning.",
    ),
    (
        "voter-list",
        Error,
        "A loss can elect a controller that a broker's `controller.quorum.voters` lacks. Outside the goal, it is \
         a warning.",
    ),
    (
        "weak-acks",
        Error,
        "A producer has `acks=0` or `acks=1`, so a leader's failure loses records. It is a warning if \
         `--max-lost` allows some.",
    ),
    ("bootstrap-servers", Warning, "A loss takes all bootstrap servers of a client, which then cannot restart."),
    (
        "unclean-election",
        Warning,
        "A topic allows unclean elections, in which a stale replica takes over and records are lost.",
    ),
    (
        "min-isr-1",
        Warning,
        "A replicated topic has a min ISR of 1, so `acks=all` records can exist on one broker only.",
    ),
    ("transaction-log-min-isr", Warning, "The transaction log has a min ISR of 1."),
    (
        "isr-in-one-site",
        Warning,
        "One site's replicas satisfy the min ISR, so a link failure followed by that site's loss loses records.",
    ),
    (
        "metadata-starvation",
        Note,
        "A site has several brokers, and the release has the client bug of this name. No setting avoids it.",
    ),
    (
        "transaction-log-site",
        Warning,
        "No known client uses transactions, but their log would not survive the loss of a site.",
    ),
    ("read-uncommitted", Warning, "A consumer with that isolation level reads transactions."),
    ("transaction-protocol-1", Warning, "A producer uses version 1 of the transaction protocol (KAFKA-17754)."),
    (
        "no-verification",
        Warning,
        "A producer uses version 1 of the transaction protocol, and the brokers do not verify its partitions.",
    ),
    (
        "short-transaction-timeout",
        Warning,
        "The transaction timeout is at most the commit interval plus one request timeout.",
    ),
    ("no-rewind", Warning, "A transform keeps its positions after an abort."),
    ("no-group-metadata", Warning, "A transform sends offsets without its group's metadata."),
    ("consumer-commits", Warning, "A transform commits offsets with its consumer, outside the transaction."),
    ("long-static-session", Warning, "Static members have a session timeout above 60 s."),
    ("sarama-acks", Warning, "sarama has `acks=1`."),
    ("sarama-retries", Warning, "sarama retries for less than 30 s."),
    ("unstable-offsets", Warning, "sarama does not wait for pending offsets in a transform."),
    ("librdkafka-idempotence", Warning, "librdkafka retries without idempotence."),
];

/// The findings of an application's audit. It also reports those of a run and their causes. A count or a duration can
/// raise or lower the severity.
pub(super) const APPLICATION: &[(&str, Severity, &str)] = &[
    ("commit-before-processing", Error, "Offsets were committed before the records' results were stored."),
    ("no-flush", Error, "The application shut down without storing the results of fetched records."),
    ("unacknowledged-results", Error, "Offsets were committed although the results had not been acknowledged."),
    (
        "aborted-results",
        Error,
        "Results were aborted with their transaction, and their inputs were not processed again.",
    ),
    (
        "answered-before-stored",
        Error,
        "Requests were answered with success before Kafka had acknowledged their results.",
    ),
    ("never-sent", Error, "The results of fetched records never reached a broker."),
    ("rejected-results", Error, "A broker rejected results permanently, and the application continued without them."),
    ("reordered", Error, "The results of one key are in another order than their inputs."),
    ("aborted-input", Error, "Input records of aborted transactions got results."),
    ("feed", Error, "The command of `--feed` exited, or its records did not arrive."),
    ("dropped", Error, "Records were fetched, and got no result."),
    ("redelivery-ignored", Error, "Records that were delivered again got no result."),
    ("skipped", Error, "A consumer's position moved past records that no process fetched."),
    ("offset-reset", Error, "A consumer without a committed offset began after the first records."),
    ("offsets-ignored", Error, "A consumer did not resume at its committed offsets."),
    ("acks-0", Error, "Results that were sent with `acks=0` are in no log."),
    ("lost-in-cluster", Error, "A leader acknowledged results that its successor lacks."),
    ("empty-output", Error, "The main output got no result, or none after the failure."),
    ("no-ids", Error, "No result has an input record's id."),
    ("verify", Error, "The command of `--verify` failed, and the traffic does not show why."),
    ("requests-failed", Error, "No instance accepted the requests of an HTTP feed."),
    ("producer-stopped", Error, "The producer fell silent during the failure."),
    ("consumer-closed", Error, "A consumer left its group, and did not join again."),
    ("consumer-hangs", Error, "A consumer fetched records, and did not finish or commit them."),
    ("consumer-paused", Error, "A consumer stayed in its group, and stopped fetching."),
    ("consumer-stopped", Error, "A consumer kept running without heartbeats or fetches."),
    ("group-stopped", Error, "No member of a group was reading."),
    ("not-running", Error, "An instance was not running."),
    ("crash-loop", Error, "An instance exited again and again."),
    ("no-exit", Error, "A job did not finish."),
    ("no-connection", Error, "An instance did not connect to any broker."),
    ("bootstrap", Error, "An instance depended on a bootstrap server that was down."),
    ("no-site-left", Error, "The lost site had all brokers."),
    ("cluster-unavailable", Error, "The cluster did not accept the input."),
    ("waiting-for-kafka", Error, "The application was still waiting for the cluster."),
    ("no-steady-traffic", Error, "The application never reached steady traffic."),
    ("ended-early", Error, "The session or the application ended before the failure."),
    ("processed-twice", Warning, "A result was stored twice, although its input was fetched once."),
    ("committed-twice", Warning, "Committed transactions hold several results of one record."),
    ("offsets-outside-transaction", Warning, "A transaction committed results without their offsets."),
    ("never-commits", Warning, "A group commits no offsets, so a restart processes everything again."),
    ("several-readers", Warning, "Every record is processed repeatedly on a healthy cluster."),
    ("several-results", Warning, "Every record has several results on a healthy cluster."),
    ("resend", Warning, "A producer sent results again that a broker had stored."),
    ("exit", Warning, "An instance exited during the failure. It is an error if the results are not checked."),
    ("slow-shutdown", Warning, "An instance ignored SIGTERM."),
    ("open-transaction", Warning, "A restarted instance waited for its predecessor's transaction."),
    ("session-timeout", Warning, "A group waited for a silent member's session to expire."),
    ("paused", Warning, "An instance was paused."),
    ("writes-stalled", Warning, "An instance got no response to its writes."),
    ("cut-off", Warning, "An instance could not reach a broker."),
    ("unknown", Warning, "The traffic does not show what the application waited for."),
    ("redelivery", Note, "Records were processed and then delivered again, as at-least-once delivery allows."),
];

/// Returns what the violation of an invariant means for an operator.
pub(super) fn meaning(family: Family) -> &'static str {
    match family {
        Family::Clients => "An application lost, duplicated or misread records that Kafka guaranteed to keep.",
        Family::Idempotence => "Retries left a gap or a duplicate in the log, although the producer is idempotent.",
        Family::Replicas => "Replicas of a partition may diverge, or a leader may lack acknowledged records.",
        Family::Controller => {
            "Brokers may act on requests from a stale controller, or on state that was never persisted."
        }
        Family::Groups => "Committed offsets or the assignment of partitions to members cannot be relied on.",
        Family::Transactions => {
            "A transaction may be torn or hang, or a pipeline may process an input twice or not at all."
        }
        Family::ZooKeeper => "Servers may hold divergent histories, and Kafka's metadata may be lost.",
        Family::Quorum => "Controllers may follow divergent histories, and cluster metadata may be lost.",
        Family::Mirrors => {
            "Clients that fail over to the other cluster miss records, or read more duplicates than expected."
        }
        Family::Operations => {
            "A reassignment, deletion, configuration change or upgrade loses data or leaves brokers with the wrong state."
        }
        Family::Recovery => {
            "The cluster does not recover by itself after the faults end: an operator has to restart something."
        }
    }
}
