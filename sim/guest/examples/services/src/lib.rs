//! Microservices on hyper and tonic: service discovery with leases, a circuit breaker, a gRPC stream and a UDP client.

mod backend;
mod breaker;
mod frontend;
mod http;
mod probe;
mod registry;
mod stream;

use std::fmt::Display;
use std::str::FromStr;

use faultline_guest::{self as guest, Guests, Result};

/// Returns the programs that the scenarios run.
pub fn guests() -> Guests {
    Guests::new()
        .host("registry", registry::run)
        .host("backend", backend::run)
        .client("frontend", frontend::run)
        .host("collector", stream::collector::run)
        .client("sender", stream::sender::run)
        .host("responder", probe::responder)
        .client("prober", probe::prober)
}

/// Parses a required option of the guest.
fn option<T: FromStr<Err: Display>>(name: &str) -> Result<T> {
    let text = guest::option(name).ok_or_else(|| format!("the option `{name}` is missing"))?;
    Ok(text.parse().map_err(|error| format!("the option `{name}` is invalid: {error}"))?)
}
