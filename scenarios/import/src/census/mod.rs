//! The facts that decide an audit, each with the line that states it or the reason why it could not be read.
//!
//! - [`evidence`] collects facts and guesses about the servers while a cluster is assembled.
//! - [`statements`] scans any text for deciding settings, and [`source_code`] does so for programs.
//!   `outputs` recognises the lines of a script that only parse a command's output, and `topic_lines` the topic
//!   that a command names.
//! - `ensemble` scans for the settings that decide ZooKeeper's quorum or durability.
//! - [`factor`] has the guess about the replication factor of topics that no file describes.
//! - [`accounting`] compares those statements with the import, and records the values that the import lacks.

pub(crate) mod accounting;
mod ensemble;
pub(crate) mod evidence;
pub(crate) mod factor;
mod outputs;
pub(crate) mod source_code;
pub(crate) mod statements;
#[cfg(test)]
mod tests;
mod topic_lines;
