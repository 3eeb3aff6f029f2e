//! An HTTP/1 client and server with text bodies.

use std::io;

use faultline_guest as guest;
use faultline_guest::net::{Connector, TcpListener};
use http_body_util::{BodyExt, Empty};
use hyper::body::{Bytes, Incoming};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::client::legacy;
use hyper_util::rt::{TokioExecutor, TokioIo};

/// A client with a connection pool and no timeout.
#[derive(Clone)]
pub(crate) struct Client(legacy::Client<Connector, Empty<Bytes>>);

impl Client {
    pub(crate) fn new() -> Self {
        // Idle connections would expire on the real clock or, with a `pool_timer`, in the order of a `HashMap`.
        Self(legacy::Client::builder(TokioExecutor::new()).pool_idle_timeout(None).build(Connector))
    }

    /// Returns the body of the response. Any status but 2xx is an error.
    pub(crate) async fn send(&self, method: Method, url: &str) -> io::Result<String> {
        let request = Request::builder().method(method).uri(url).body(Empty::new()).map_err(io::Error::other)?;
        let response = self.0.request(request).await.map_err(|error| io::Error::other(format!("{url}: {error}")))?;
        if !response.status().is_success() {
            return Err(io::Error::other(format!("{url}: {}", response.status())));
        }
        let body = response.collect().await.map_err(io::Error::other)?;
        String::from_utf8(body.to_bytes().into()).map_err(io::Error::other)
    }
}

/// Serves port 80 until the listener fails.
pub(crate) async fn serve<F>(handle: impl Fn(Request<Incoming>) -> F + Clone + Send + 'static) -> io::Result<()>
where
    F: Future<Output = (StatusCode, String)> + Send + 'static,
{
    let listener = TcpListener::bind("0.0.0.0:80").await?;
    loop {
        let (stream, _) = listener.accept().await?;
        let handle = handle.clone();
        let service = service_fn(move |request| {
            let response = handle(request);
            async {
                let (status, body) = response.await;
                Response::builder().status(status).body(body)
            }
        });
        tokio::spawn(async move {
            if http1::Builder::new().serve_connection(TokioIo::new(stream), service).await.is_err() {
                guest::count("http.aborted_connections");
            }
        });
    }
}
