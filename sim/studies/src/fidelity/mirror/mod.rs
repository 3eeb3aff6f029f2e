//! Agreement with real MirrorMaker 2: a cluster of one broker on each of two sites and a mirror between them, measured and simulated.
//! [`lab`] reads a run, [`rig`] builds its scenario, [`simulate`] runs it and takes the same [`metrics`].

pub mod lab;
pub mod metrics;
pub mod rig;
pub mod simulate;

/// What was measured of MirrorMaker 2 of Kafka 3.6.2, condensed to what the metrics need; the format is that of the raw measurements.
pub const MIRROR_MAKER_3_6_2: &str = faultline_measurements::MIRROR_MAKER_3_6_2;
