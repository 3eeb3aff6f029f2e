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
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};

/// A client for one host, with a connection pool and no timeout.
///
/// hyper-util keeps the connections to several hosts in a `HashMap`, and would close them in a random order.
#[derive(Clone)]
pub(crate) struct Client {
    host: String,
    pool: legacy::Client<Connector, Empty<Bytes>>,
}

impl Client {
    pub(crate) fn new(host: &str) -> Self {
        // Without a timer, the pool measures idle time on the real clock.
        let pool = legacy::Client::builder(TokioExecutor::new()).pool_timer(TokioTimer::new()).build(Connector);
        Self { host: host.to_owned(), pool }
    }

    /// Returns the body of the response. Any status but 2xx is an error.
    pub(crate) async fn send(&self, method: Method, path: &str) -> io::Result<String> {
        let url = format!("http://{}{path}", self.host);
        let request = Request::builder().method(method).uri(&url).body(Empty::new()).map_err(io::Error::other)?;
        let response = self.pool.request(request).await.map_err(|error| io::Error::other(format!("{url}: {error}")))?;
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
