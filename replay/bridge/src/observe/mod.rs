//! Observes real hosts and checks the invariants against them.
//!
//! Observers write a [`history`]. [`translate`] converts it to the models' observations, and [`checker`] feeds those to
//! the checker along with the run's phases. [`watch`] drives a live run: observers get their [`tasks`], and their
//! entries go to the [`record`]. The built-in observer gets a [`setup`] instead of tasks.

pub mod checker;
pub mod conditions;
pub mod duties;
mod ensemble;
mod format1;
pub mod gaps;
pub mod history;
pub mod names;
pub mod notes;
mod observers;
mod protocol;
pub mod record;
pub mod requests;
pub mod setup;
pub mod state;
mod stored_header;
pub mod tasks;
pub mod translate;
pub mod watch;

#[cfg(test)]
mod tests;

#[doc(hidden)]
pub use self::checker as trial;
#[doc(hidden)]
pub use self::names as words;
