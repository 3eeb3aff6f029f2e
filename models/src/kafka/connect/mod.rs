//! MirrorMaker 2 on Kafka Connect: a flow from one cluster to another (KIP-382, KIP-415).
//!
//! A flow has one or more workers. They form a group on the target cluster ([`worker_group`]), whose leader assigns the
//! tasks ([`assignor`]). A task mirrors source partitions ([`source_task`]) and stores the source offsets it has
//! reached in a topic on the target ([`offsets`]). It periodically emits mappings from source to target offsets
//! ([`offset_syncs`]), which are used to translate consumer group offsets ([`checkpoint_task`], [`group_offsets`]).
//! [`mirror_maker`] is the enclosing process, which also writes [`heartbeats`].
//!
//! Not modelled: topics created after startup, exactly-once delivery.

mod assignor;
mod backing_log;
mod checkpoint_task;
mod config;
mod group_offsets;
mod heartbeats;
mod mirror_maker;
mod name_filter;
mod offset_syncs;
mod offsets;
mod reader;
mod replication_policy;
mod source_task;
mod worker_group;

pub use checkpoint_task::MOST_PARTITIONS;
pub use config::{ConnectConfig, MirrorConfig, SourceWorkerConfig};
pub use mirror_maker::{MirrorMaker, MirrorSpec, Surroundings};
pub use name_filter::NameFilter;
pub use reader::Reader;
pub use replication_policy::ReplicationPolicy;
