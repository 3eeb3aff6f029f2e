//! A task scheduler whose masters replicate their task table with openraft. See `README.md`.

mod api;
mod client;
mod master;
mod raft;
mod rpc;
mod table;
mod worker;

use faultline_guest::Guests;

/// Returns the programs that the scenarios run.
pub fn guests() -> Guests {
    Guests::new().host("master", master::run).host("worker", worker::run).client("client", client::run)
}
