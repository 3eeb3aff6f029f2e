//! KRaft's messages, metadata records, snapshots and configuration.

pub mod config;
pub mod image;
pub mod messages;
pub mod metadata_version;
pub mod readers;
pub mod records;
pub mod rules;
pub mod snapshot;
pub mod voters;
