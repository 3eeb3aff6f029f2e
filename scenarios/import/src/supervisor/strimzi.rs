//! The timers of Strimzi's Kafka pods, which have no start-up probe.

use faultline_scenario::supervisor::{self, Check, Platform, ProbeKind, Timers};

use super::kubelet::{Section, probe};

/// `ProbeUtils.DEFAULT_HEALTHCHECK_OPTIONS`, in seconds. A probe that omits these fields has the same (`StrimziProbe`).
const INITIAL_DELAY: u64 = 15;
const TIMEOUT: u64 = 5;

/// Reads the timers of a pool's nodes. `kafka` is `spec.kafka`, whose probes apply to all pools. Its pod template
/// applies if `inherits_pod` is set.
pub(crate) fn read(kafka: &Section<'_>, pool: &Section<'_>, is_broker: bool, inherits_pod: bool) -> Timers {
    let mut timers = supervisor::defaults(Platform::Strimzi);

    // In KRaft mode, `kafka_liveness.sh` looks for a Java process. In ZooKeeper mode (up to Strimzi 0.45) it requires a
    // ZooKeeper session until the broker is ready, and a listening socket afterwards. A broker opens its session before
    // it loads its logs, and exits if it cannot, so that script too passes during a log recovery or a pause.
    kafka.read_probe(&mut timers, ProbeKind::Liveness, "livenessProbe", probe(Check::Process, INITIAL_DELAY, TIMEOUT));

    // `kafka_readiness.sh` requires the state RUNNING from `KafkaAgent`, or port 9090 on a dedicated controller.
    let check = if is_broker { Check::Running } else { Check::Listener };
    kafka.read_probe(&mut timers, ProbeKind::Readiness, "readinessProbe", probe(check, INITIAL_DELAY, TIMEOUT));

    let owner = if inherits_pod { kafka } else { pool };
    owner.child("template").child("pod").read_grace(&mut timers);
    timers
}
