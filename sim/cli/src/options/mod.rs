//! The options that several commands share, the project file that supplies them, and their help.

pub mod args;
pub mod changes;
pub mod cluster;
pub mod cut;
pub mod experiment;
pub mod gate;
pub(crate) mod help;
pub(crate) mod invocation;
pub(crate) mod kafka_jars;
pub(crate) mod live;
pub(crate) mod plan;
pub(crate) mod project;
pub(crate) mod repeat;
pub mod set;
pub(crate) mod settle;
pub(crate) mod short_help;
pub(crate) mod suggest;
