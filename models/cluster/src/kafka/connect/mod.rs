//! MirrorMaker 2 on Kafka Connect: a flow from one cluster to another (KIP-382, KIP-415).
//!
//! A flow has one worker or more. They form a group on the target cluster ([`worker_group`]), whose leader divides the tasks
//! ([`assignor`]). A task copies partitions of the source ([`source_task`]) and keeps the positions that it has reached in a topic of
//! the target ([`offsets`]). Now and then it notes which record of the source stands where at the target ([`offset_syncs`]); from these
//! points positions of consumer groups are translated ([`checkpoint_task`], [`group_offsets`]). [`mirror_maker`] is the process around
//! them, and writes [`heartbeats`].
//!
//! Not modelled: topics that come about later, exactly-once delivery.

mod assignor;
mod backing_log;
mod checkpoint_task;
mod group_offsets;
mod heartbeats;
mod mirror_maker;
mod offset_syncs;
mod offsets;
mod source_task;
mod worker_group;

pub use faultline_types::kafka::connect::{
    ConnectConfig, MOST_PARTITIONS, MirrorConfig, NameFilter, Reader, ReplicationPolicy, SourceWorkerConfig,
    Surroundings,
};
pub use mirror_maker::{MirrorMaker, MirrorSpec};
