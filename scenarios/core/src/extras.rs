//! Scenario data for which the released types have no field.
//!
//! [`Scenario`] and most of its parts are released with all fields public, so they cannot grow. Newer data is stored in
//! the places below, which replay files pin. All code but the YAML reader goes through the accessors.
//!
//! | data | stored in | accessors |
//! |---|---|---|
//! | A cluster's starting state | A hidden field of its first broker's configuration | [`start_state`] |
//! | `strict_isr` | A hidden field of each broker's configuration | [`strict_isr`] |
//! | `start.recovery_rate` | A hidden field of each broker's configuration | [`recovery_rate`] |
//! | `start.other_logs` | A hidden field of each broker's configuration | [`other_logs`] |
//! | `start.assignments` and `start.offsets_min_isr` | A hidden field of each broker's configuration | [`internal_topics`] |
//! | The parts that run Kafka's own code | A hidden field of each broker's configuration | [`kafka_code`] |
//! | The supervisor's timers | A hidden field of each broker's configuration | [`supervision`] |
//! | Bounds on a verdict's figures | Checks of guests' metrics, in a form that no file can state | [`FigureBound::load`], [`FigureBound::store`] |
//! | Annotations of a served session | Requests of client 65535 in its journal | [`Annotation`](faultline_types::journal::Annotation) |
//! | Notes on a run on real hosts | Lines of the description; a history file has a field for them | `faultline_bridge::observe::notes` |
//!
//! For new data, follow `strict_isr`: add a hidden field to `BrokerConfig`, which may grow, with a default that gives
//! the former behaviour. Then add its accessors and a row here.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::id::BrokerId;
use faultline_types::kafka::hosted::{KafkaCode, WholeKafka};
use faultline_types::kafka::log_size::OtherLogs;
use faultline_types::kafka::start::{InternalTopics, StartState};
use faultline_types::opaque;
use faultline_types::supervisor::Supervision;
use faultline_types::time::Span;

#[cfg(doc)]
use crate::Scenario;
use crate::cluster::Kafka;
use crate::expect::Figure;
use crate::expect::impact::{CHECKS, FigureBound};
use crate::guest::{MetricCheck, Statistic};

/// Returns the state in which a cluster starts, if the scenario states one.
pub fn start_state(kafka: &Kafka) -> Option<&StartState> {
    kafka.brokers.iter().find_map(|broker| broker.config.start.as_deref())
}

/// Replaces the state in which a cluster starts. A cluster without brokers cannot have one.
pub(crate) fn set_start_state(kafka: &mut Kafka, mut state: Option<StartState>) {
    for broker in &mut kafka.brokers {
        broker.config.start = state.take().map(Arc::new);
    }
}

/// Returns the value of a cluster's key [`strict_isr`](mod@crate::strict_isr).
pub fn strict_isr(kafka: &Kafka) -> bool {
    kafka.brokers.iter().any(|broker| broker.config.strict_isr)
}

/// Sets `strict_isr` on every broker, so that it survives when shrinking removes some of them.
pub(crate) fn set_strict_isr(kafka: &mut Kafka, is_strict: bool) {
    for broker in &mut kafka.brokers {
        broker.config.strict_isr = is_strict;
    }
}

/// Returns the value of a cluster's key `start.recovery_rate`.
pub fn recovery_rate(kafka: &Kafka) -> Option<u64> {
    kafka.brokers.iter().find_map(|broker| broker.config.recovery_rate.0)
}

/// Sets `start.recovery_rate`.
pub(crate) fn set_recovery_rate(kafka: &mut Kafka, rate: Option<u64>) {
    for broker in &mut kafka.brokers {
        broker.config.recovery_rate.0 = rate;
    }
}

/// Returns the value of a cluster's key `start.other_logs`.
pub fn other_logs(kafka: &Kafka) -> BTreeMap<BrokerId, OtherLogs> {
    kafka.brokers.iter().filter_map(|it| Some((it.id, opaque::logs(&it.config.other_logs, it.id)?))).collect()
}

/// Sets `start.other_logs`.
pub fn set_other_logs(kafka: &mut Kafka, mut logs: BTreeMap<BrokerId, OtherLogs>) {
    logs.retain(|_, own| own.count > 0 && own.size > 0);
    let stored = opaque::store_logs(logs);
    for broker in &mut kafka.brokers {
        broker.config.other_logs = stored.clone();
    }
}

/// Returns the values of a cluster's keys `start.assignments` and `start.offsets_min_isr`. After a change of the cluster,
/// only [`coordinators::assignment`](crate::start::coordinators::assignment) knows whether an assignment still applies.
pub fn internal_topics(kafka: &Kafka) -> Option<&InternalTopics> {
    kafka.brokers.iter().find_map(|broker| opaque::topics(&broker.config.internal_topics))
}

/// Sets `start.assignments` and `start.offsets_min_isr`. The default value removes them.
pub fn set_internal_topics(kafka: &mut Kafka, topics: InternalTopics) {
    let stored = opaque::store_topics(topics);
    for broker in &mut kafka.brokers {
        broker.config.internal_topics = stored.clone();
    }
}

/// Returns the parts of a cluster that run Kafka's own code, if any do.
pub fn kafka_code(kafka: &Kafka) -> Option<&KafkaCode> {
    kafka.brokers.iter().find_map(|broker| opaque::code(&broker.config.code))
}

/// Returns the details of a cluster that runs whole Kafka, if it does.
pub fn whole_kafka(kafka: &Kafka) -> Option<&WholeKafka> {
    kafka_code(kafka)?.whole.as_ref()
}

/// Chooses Kafka's own code for parts of a cluster, or with `None` the models.
pub fn set_kafka_code(kafka: &mut Kafka, code: Option<KafkaCode>) {
    let code = code.map(Arc::new);
    for broker in &mut kafka.brokers {
        broker.config.code = opaque::store_code(code.clone());
    }
}

/// Returns the timers of a cluster's supervisors, if the scenario states any.
pub fn supervision(kafka: &Kafka) -> Option<&Supervision> {
    kafka.brokers.iter().find_map(|broker| opaque::supervision(&broker.config.supervision))
}

/// Replaces the timers of a cluster's supervisors. The default value removes them.
pub fn set_supervision(kafka: &mut Kafka, supervision: Supervision) {
    let stored = (supervision != Supervision::default()).then(|| Arc::new(supervision));
    for broker in &mut kafka.brokers {
        broker.config.supervision = opaque::store_supervision(stored.clone());
    }
}

// A scenario file cannot combine `at_end` with `Statistic::Max` for a guest's metric, so that marks a stored bound.
impl FigureBound {
    /// Reads a stored bound; `None` if the check is of a guest's metric.
    pub fn load(stored: &MetricCheck) -> Option<Self> {
        if !stored.at_end || stored.statistic != Statistic::Max {
            return None;
        }
        let (section, word) = stored.metric.split_once('.')?;
        let (_, figure) = *Figure::WORDS.iter().find(|(known, _)| *known == word)?;
        let check = (section == CHECKS).then(|| stored.name.clone());
        Some(Self { figure, bound: stored.bound, severity: stored.severity, check })
    }

    /// Returns its form in [`Expect::guests`](crate::expect::Expect::guests).
    pub fn store(self) -> MetricCheck {
        MetricCheck {
            metric: format!("{}.{}", self.section(), self.figure),
            name: self.check.unwrap_or_default(),
            statistic: Statistic::Max,
            bound: self.bound,
            from: Span::ZERO,
            until: None,
            at_end: true,
            patience: Span::ZERO,
            severity: self.severity,
        }
    }
}
