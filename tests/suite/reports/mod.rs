//! The reports match what happened in a run.

mod disasters;
mod metrics;
mod page;
pub(crate) mod reported;
mod runbooks;
mod transactions;
mod unmet;
