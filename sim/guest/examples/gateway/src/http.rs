//! The HTTP client of all programs.

use std::error::Error;
use std::time::Duration;

use axum::body::Bytes;
use faultline_guest::net::Connector;
use http_body_util::{BodyExt, Empty};
use hyper::{Method, Request};
use hyper_util::client::legacy::Client;
use hyper_util::rt::TokioExecutor;
use tokio::time::timeout;

/// A failed request. Unlike the error of a guest's program it is `Send`, which axum's handlers need.
pub(crate) type RequestError = Box<dyn Error + Send + Sync>;

/// Sends a request on a new connection, and returns the body of a successful response.
///
/// `limit` covers connecting, the response's head and its body.
pub(crate) async fn request(method: Method, url: &str, limit: Duration) -> Result<Bytes, RequestError> {
    // hyper's pool expires idle connections by the real clock, so a run that used it might not be reproducible.
    let client = Client::builder(TokioExecutor::new()).pool_max_idle_per_host(0).build(Connector);
    let request = Request::builder().method(method).uri(url).body(Empty::<Bytes>::new())?;
    let exchange = async {
        let response = client.request(request).await?;
        if !response.status().is_success() {
            return Err(format!("status {}", response.status()).into());
        }
        Ok(response.into_body().collect().await?.to_bytes())
    };
    timeout(limit, exchange).await.map_err(|_| format!("no response in {} s", limit.as_secs()))?
}
