//! Agreement with real Kafka: a stretch cluster of brokers and ZooKeeper servers whose runs were measured, and the same rig
//! simulated. [`lab`] reads a run, [`rig`] builds its scenario, [`simulate`] runs it and tells what the lab would have noted, and
//! [`metrics`] takes the measures.

pub mod lab;
pub mod metrics;
pub mod rig;
pub mod simulate;
pub mod story;

mod clients;
mod store;

/// What was measured of Kafka 3.6.2 on ZooKeeper 3.8.2 and 3.8.4 (each run says which), condensed to what the metrics need; the format is that of the raw
/// measurements. Some runs come from an overloaded machine, which delays what brokers do after a heal; `ack_before_fault_ms` tells them
/// from the others, whose median is 60 to 75 ms.
pub const KAFKA_3_6_2: &str = faultline_measurements::KAFKA_3_6_2;
