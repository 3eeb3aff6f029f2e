//! The two services: `data` returns a JSON document, and `show` fetches it through the gateway.

use std::io;
use std::ops::Range;
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::routing::get;
use faultline_guest::Result;
use faultline_guest::net::TcpListener;
use hyper::{Method, StatusCode};
use serde_json::json;

use crate::{gateway, http, option};

/// The host of all instances.
pub(crate) const HOST: &str = "app";
/// The `data` field of every successful response.
pub(crate) const DATA: &str = "hello";
/// Time for which `show` waits for the gateway.
const FETCH_TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Clone, Copy, Debug)]
pub(crate) enum Service {
    Data,
    Show,
}

impl Service {
    pub(crate) const ALL: [Self; 2] = [Self::Data, Self::Show];

    /// Returns the name of the service and of its program.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Data => "data",
            Self::Show => "show",
        }
    }

    /// Returns the service's path on the gateway, without the leading slash.
    pub(crate) fn endpoint(self) -> &'static str {
        match self {
            Self::Data => "getData",
            Self::Show => "showData",
        }
    }

    /// Returns the ports on which instances may listen. A scenario's instances take the first ones.
    pub(crate) fn ports(self) -> Range<u16> {
        match self {
            Self::Data => 8080..8084,
            Self::Show => 8090..8094,
        }
    }

    /// Runs an instance as a guest, on the port in its option `port`.
    pub(crate) async fn run(self) -> Result {
        let port: u16 = option("port")?;
        Ok(self.serve(TcpListener::bind(("0.0.0.0", port)).await?).await?)
    }

    pub(crate) async fn serve(self, listener: TcpListener) -> io::Result<()> {
        let handler = match self {
            Self::Data => get(data),
            Self::Show => get(show),
        };
        axum::serve(listener, Router::new().route("/", handler)).await
    }
}

async fn data() -> String {
    json!({"data": DATA}).to_string()
}

async fn show() -> std::result::Result<Bytes, (StatusCode, String)> {
    let response = http::request(Method::GET, &gateway::url(Service::Data), FETCH_TIMEOUT).await;
    response.map_err(|error| (StatusCode::BAD_GATEWAY, error.to_string()))
}
