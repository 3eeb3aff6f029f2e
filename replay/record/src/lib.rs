//! Records of runs: the replay file, its verification, and shrinking.
//!
//! **Guaranteed.** A record holds all inputs of a run (scenario, seed, expanded schedule) and its fingerprint at
//! checkpoints. The same build reproduces the run event by event on every platform. [`player`] verifies each checkpoint
//! and reports the first interval in which a run diverges.
//!
//! **Not guaranteed.** Another build may order events differently, since changing a model changes the run. The record
//! still opens and names its build, so that such a difference can be distinguished from a bug.
//!
//! This crate does not depend on the engine. It runs scenarios through a [`subject::Subject`].

pub mod base;
mod bug_bits;
pub mod file;
mod format3;
pub mod player;
pub mod record;
pub mod shrink;
pub mod subject;
pub mod threads;
mod upgrade;
mod value_reader;
pub mod writer;
