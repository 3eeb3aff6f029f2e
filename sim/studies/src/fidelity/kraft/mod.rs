//! Agreement with real clusters in KRaft mode: controllers on three sites and brokers on two of them, measured and simulated. [`lab`] reads
//! a run, [`rig`] builds its scenario, [`simulate`] runs it; of both [`metrics`] takes the same measures.

pub mod lab;
pub mod metrics;
pub mod rig;
pub mod simulate;
#[cfg(test)]
mod tests;

/// What was measured of Apache Kafka 4.1.1, and of 3.6.2 beside it, in KRaft mode, condensed to what the metrics need; the format is that of
/// the raw measurements.
pub const KRAFT_4_1_1: &str = faultline_measurements::KRAFT_4_1_1;
