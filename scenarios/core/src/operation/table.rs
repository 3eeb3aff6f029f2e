//! The steps of scenario files: names, fields and descriptions. The manual's table of steps and the JSON Schema are
//! generated from it.

use super::migration::{Goal, MigrationStep, Mistake};
use super::{Condition, Operation};
use crate::fault::{Param, Value, named};
use crate::yaml::StepFields;

/// A kind of step, as named in scenario files.
#[derive(Clone, Copy, Debug)]
pub struct StepKind {
    /// Its name.
    pub word: &'static str,
    /// Its fields, other than `id`, the timing and `continue_on_error`.
    pub params: &'static [Param],
    /// One-line description in Markdown.
    pub does: &'static str,
    pub(crate) read: fn(&mut StepFields<'_, '_>) -> Option<Operation>,
}

const fn param(name: &'static str, value: Value) -> Param {
    Param { name, value }
}

const TOPIC: Param = param("topic", Value::Text);
const BROKER: Param = param("broker", Value::Whole);
const NUMBERS: Value = Value::List(&Value::Whole);
const PARTITIONS: Param = param("partitions", NUMBERS);
const THROTTLE: Param = param("throttle", Value::RateOfBytes);
const TIMEOUT: Param = param("timeout", Value::Span);
const UNTIL: Param = param("until", Value::Words(|| named(Condition::WORDS)));
const OPTIONS: Param = param("options", Value::Properties);
const NODES: Param = param("nodes", NUMBERS);
const GRACE: Param = param("grace", Value::Span);
const VERSION: Param = param("version", Value::Text);
/// The file that `kafka-reassign-partitions --reassignment-json-file` takes.
const PLAN: Value = Value::Map(&[
    param("version", Value::Whole),
    param(
        "partitions",
        Value::List(&Value::Map(&[
            TOPIC,
            param("partition", Value::Whole),
            param("replicas", NUMBERS),
            param("log_dirs", Value::List(&Value::Text)),
        ])),
    ),
]);

impl StepKind {
    /// All kinds.
    pub const ALL: &'static [Self] = &[
        Self {
            word: "set-config",
            params: &[TOPIC, BROKER, OPTIONS, param("unset", Value::List(&Value::Text))],
            does: "Changes dynamic properties of a `topic`, of a `broker`, or without either the cluster default \
                   (`kafka-configs --alter`)",
            read: |step| step.set_config(),
        },
        Self {
            word: "elect-leaders",
            params: &[param("type", Value::Words(|| vec!["preferred", "unclean"])), TOPIC, PARTITIONS],
            does: "Runs a `preferred` or `unclean` election, by default for all partitions (`kafka-leader-election`)",
            read: |step| step.elect_leaders(),
        },
        Self {
            word: "reassign",
            params: &[
                TOPIC,
                PARTITIONS,
                param("replicas", NUMBERS),
                param("plan", Value::Either(&[Value::Text, PLAN])),
                THROTTLE,
                param("additional", Value::YesNo),
                param("admin_api", Value::YesNo),
            ],
            does: "Starts moving partitions to `replicas`, or as in `plan`: the JSON of `kafka-reassign-partitions`, \
                   or the path of its file. It does not wait, and a `throttle` stays in place. Like the tool, it \
                   fails if a target is not live or, without `additional: true`, during another reassignment. \
                   `admin_api: true` skips both checks, as does a scenario with `demonstrates`",
            read: |step| step.reassign(),
        },
        Self {
            word: "cancel-reassignment",
            params: &[TOPIC, PARTITIONS],
            does: "Cancels reassignments, by default all, and removes the throttles (`--cancel`)",
            read: |step| Some(Operation::CancelReassignment { partitions: step.partitions()? }),
        },
        Self {
            word: "verify-reassignment",
            params: &[TIMEOUT],
            does: "Waits until no reassignment is in progress, then removes the throttles (`--verify`)",
            read: |step| Some(Operation::VerifyReassignment { timeout: step.timeout() }),
        },
        Self {
            word: "add-broker",
            params: &[BROKER, TIMEOUT],
            does: "Starts a broker that has `begins: by-hand`, and waits until it is live",
            read: |step| Some(Operation::AddBroker { timeout: step.timeout(), broker: step.standby_broker()? }),
        },
        Self {
            word: "decommission-broker",
            params: &[BROKER, THROTTLE, TIMEOUT],
            does: "Reassigns the broker's replicas to other live brokers, preferably in its rack, waits for that, and \
                   then does `remove-broker`",
            read: |step| {
                let throttle = step.throttle();
                let timeout = step.timeout();
                Some(Operation::DecommissionBroker { broker: step.dedicated_broker()?, throttle, timeout })
            },
        },
        Self {
            word: "remove-broker",
            params: &[BROKER],
            does: "Stops the broker permanently and, in KRaft mode, unregisters it. Its replicas stay assigned to it",
            read: |step| Some(Operation::RemoveBroker { broker: step.dedicated_broker()? }),
        },
        Self {
            word: "replace-broker",
            params: &[BROKER, param("keep_old", Value::YesNo), TIMEOUT],
            does: "Kills the broker and starts its id with an empty disk, on its `replacement` host if it has one, \
                   and waits until it serves. \
                   `keep_old: true` leaves the old process running",
            read: |step| step.replace_broker(),
        },
        Self {
            word: "add-partitions",
            params: &[TOPIC, param("count", Value::Whole)],
            does: "Raises the topic's number of partitions to `count`",
            read: |step| step.add_partitions(),
        },
        Self {
            word: "delete-records",
            params: &[TOPIC, PARTITIONS, param("offset", Value::Whole)],
            does: "Deletes the records below `offset`, by default below the high watermark (`kafka-delete-records`)",
            read: |step| step.delete_records(),
        },
        Self {
            word: "delete-topic",
            params: &[TOPIC],
            does: "Deletes the topic",
            read: |step| Some(Operation::DeleteTopic { topic: step.own_topic()? }),
        },
        Self {
            word: "create-topic",
            params: &[TOPIC],
            does: "Creates a deleted topic again, as the workload defines it and with a new topic id",
            read: |step| Some(Operation::CreateTopic { topic: step.own_topic()? }),
        },
        Self {
            word: "rolling-restart",
            params: &[NODES, OPTIONS, UNTIL, TIMEOUT, GRACE],
            does: "Restarts `nodes` (default: controllers, then brokers) one at a time, with `options` added to \
                   `server.properties`. After each broker it waits `until` a condition (default: \
                   `no-under-replicated`)",
            read: |step| Some(Operation::Roll(step.roll(None))),
        },
        Self {
            word: "rolling-upgrade",
            params: &[VERSION, NODES, OPTIONS, UNTIL, TIMEOUT, GRACE],
            does: "A `rolling-restart` that installs `version`. `metadata.version` and \
                   `inter.broker.protocol.version` stay as they are",
            read: |step| {
                let version = step.version(true);
                Some(Operation::Roll(step.roll(version)))
            },
        },
        Self {
            word: "finalize-upgrade",
            params: &[VERSION, TIMEOUT],
            does: "Raises `metadata.version` (KRaft), or rolls the brokers with a new \
                   `inter.broker.protocol.version` (ZooKeeper), by default to the last upgrade's version",
            read: |step| Some(Operation::FinalizeUpgrade { version: step.version(false), timeout: step.timeout() }),
        },
        Self {
            word: MigrationStep::MIGRATE,
            params: &[
                param("to", Value::Words(|| named(Goal::FORWARD))),
                NODES,
                param("mistakes", Value::List(&Value::Words(|| named(Mistake::FORWARD)))),
                TIMEOUT,
                GRACE,
            ],
            does: "Migrates from ZooKeeper to KRaft, through every phase up `to` `quorum`, `dual-write`, `kraft-brokers` \
                   or `finalized` (the default). `nodes` limits the last rolling restart",
            read: |step| step.migration(Goal::FORWARD, Mistake::FORWARD),
        },
        Self {
            word: MigrationStep::ROLL_BACK,
            params: &[
                param("to", Value::Words(|| named(Goal::BACKWARD))),
                NODES,
                param("mistakes", Value::List(&Value::Words(|| named(Mistake::BACKWARD)))),
                TIMEOUT,
                GRACE,
            ],
            does: "Rolls a migration back `to` `dual-write`, `zookeeper-controller` or `zookeeper` (the default)",
            read: |step| step.migration(Goal::BACKWARD, Mistake::BACKWARD),
        },
        Self {
            word: "wait",
            params: &[UNTIL, TIMEOUT],
            does: "Polls the cluster `until` a condition is true: `no-under-replicated`, `no-offline`, \
                   `no-reassignments` or `reachable`",
            read: |step| Some(Operation::Wait { timeout: step.timeout(), until: step.until()? }),
        },
    ];

    /// Looks up a kind by name.
    pub fn named(word: &str) -> Option<&'static Self> {
        Self::ALL.iter().find(|kind| kind.word == word)
    }
}
