//! The agent: it starts instances on its host when the keeper asks.
//!
//! A guest cannot start a process, so these instances are tasks of the agent and end with it.

use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::routing::post;
use faultline_guest as guest;
use faultline_guest::net::TcpListener;
use hyper::{Method, StatusCode};

use crate::http::{self, RequestError};
use crate::service::{HOST, Service};

const PORT: u16 = 7000;
const START_TIMEOUT: Duration = Duration::from_secs(1);

/// Asks the agent to start an instance of `service`, and returns once the instance listens.
pub(crate) async fn request_start(service: Service, port: u16) -> Result<(), RequestError> {
    let url = format!("http://{HOST}:{PORT}/{}/{port}", service.name());
    http::request(Method::POST, &url, START_TIMEOUT).await.map(drop)
}

pub(crate) async fn run() -> guest::Result {
    let app = Service::ALL.into_iter().fold(Router::new(), |app, service| {
        app.route(&format!("/{}/{{port}}", service.name()), post(start).with_state(service))
    });
    Ok(axum::serve(TcpListener::bind(("0.0.0.0", PORT)).await?, app).await?)
}

async fn start(State(service): State<Service>, Path(port): Path<u16>) -> Result<(), (StatusCode, String)> {
    let listener = TcpListener::bind(("0.0.0.0", port)).await;
    let listener = listener.map_err(|error| (StatusCode::CONFLICT, error.to_string()))?;
    guest::event(format_args!("started {} on port {port}", service.name()));
    guest::count("instance-started");
    tokio::spawn(async move {
        if let Err(error) = service.serve(listener).await {
            guest::event(format_args!("{} on port {port} failed: {error}", service.name()));
        }
    });
    Ok(())
}
