//! The gateway: it forwards each request to the first upstream in a failover list that responds.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::routing::get;
use faultline_guest as guest;
use faultline_guest::net::TcpListener;
use hyper::{Method, StatusCode};
use tokio::sync::Mutex;

use crate::service::{HOST, Service};
use crate::{http, option};

const PORT: u16 = 5000;
/// Time for which the gateway waits for one upstream before it tries the next.
const UPSTREAM_TIMEOUT: Duration = Duration::from_secs(10);

/// The failover list of one service.
struct Upstreams {
    ports: Mutex<Vec<u16>>,
    /// The planted bug: an upstream that fails is ejected, to spare later requests its timeout, and never readmitted.
    eject_failed: bool,
}

/// Returns the URL at which the gateway offers `service`.
pub(crate) fn url(service: Service) -> String {
    format!("http://gateway:{PORT}/{}", service.endpoint())
}

pub(crate) async fn run() -> guest::Result {
    let eject_failed = option("eject_failed")?;
    let app = Service::ALL.into_iter().fold(Router::new(), |app, service| {
        let upstreams = Upstreams { ports: Mutex::new(service.ports().collect()), eject_failed };
        app.route(&format!("/{}", service.endpoint()), get(forward).with_state(Arc::new(upstreams)))
    });
    Ok(axum::serve(TcpListener::bind(("0.0.0.0", PORT)).await?, app).await?)
}

async fn forward(State(upstreams): State<Arc<Upstreams>>) -> Result<Bytes, (StatusCode, String)> {
    let ports = upstreams.ports.lock().await.clone();
    let mut errors = String::from("no upstream is available\n");
    for port in ports {
        match http::request(Method::GET, &format!("http://{HOST}:{port}/"), UPSTREAM_TIMEOUT).await {
            Ok(body) => return Ok(body),
            Err(error) => errors += &format!("{HOST}:{port}: {error}\n"),
        }
        guest::count("upstream-failure");
        if upstreams.eject_failed {
            upstreams.ports.lock().await.retain(|other| *other != port);
            guest::event(format_args!("ejected {HOST}:{port}"));
        }
    }
    Err((StatusCode::SERVICE_UNAVAILABLE, errors))
}
