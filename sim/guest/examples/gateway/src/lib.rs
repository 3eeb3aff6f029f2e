//! Two HTTP services behind a gateway with a failover list, and a keeper that replaces a service's last instance.
//!
//! The scenarios kill one instance of each service and test a steady-state hypothesis before and after.

mod agent;
mod clients;
mod gateway;
mod http;
mod keeper;
mod service;

use std::fmt::Display;
use std::str::FromStr;

use faultline_guest::{self as guest, Guests, Result};

use self::service::Service;

/// Returns the programs that the scenarios refer to.
pub fn guests() -> Guests {
    Guests::new()
        .host(Service::Data.name(), || Service::Data.run())
        .host(Service::Show.name(), || Service::Show.run())
        .host("gateway", gateway::run)
        .host("keeper", keeper::run)
        .host("agent", agent::run)
        .client("experiment", clients::experiment)
        .client("user", clients::user)
}

/// Parses an option that the scenario must set.
fn option<T: FromStr<Err: Display>>(name: &str) -> Result<T> {
    let text = guest::option(name).ok_or_else(|| format!("the option `{name}` is missing"))?;
    Ok(text.parse().map_err(|error| format!("invalid option `{name}: {text}`: {error}"))?)
}
