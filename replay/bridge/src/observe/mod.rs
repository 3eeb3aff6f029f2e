//! What was seen of real hosts, as the laws read it.
//!
//! Observers write a [`history`]; [`translate`] makes the models' observations of it, and [`trial`] puts these before the jury with
//! the phases of the run. [`watch`] leads a run that is seen as it goes on: observers get their [`tasks`], and the [`record`] grows.

mod ensemble;
mod format1;
mod gaps;
pub mod history;
pub mod record;
pub mod tasks;
pub mod translate;
pub mod trial;
pub mod watch;
pub(super) mod words;

#[cfg(test)]
mod tests;
