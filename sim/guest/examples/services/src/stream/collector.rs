//! The server end of the stream, including the glue that `tonic-build` would generate.

use std::convert::Infallible;
use std::future::{Ready, ready};
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use faultline_guest::net::{TcpListener, TcpStream};
use faultline_guest::{self as guest, Result};
use tokio_stream::{Stream, StreamExt};
use tonic::body::Body;
use tonic::codegen::{BoxFuture, BoxStream, Service, http};
use tonic::server::{Grpc, StreamingService};
use tonic::transport::Server;
use tonic::{Request, Response, Status, Streaming};
use tonic_prost::ProstCodec;

use super::{Ack, KEEPALIVE_TIMEOUT, PUSH_PATH, Sample};

const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(120);

pub(crate) async fn run() -> Result {
    let incoming = Incoming(TcpListener::bind("0.0.0.0:50051").await?);
    let server = Server::builder()
        .http2_keepalive_interval(Some(KEEPALIVE_INTERVAL))
        .http2_keepalive_timeout(Some(KEEPALIVE_TIMEOUT));
    Ok(server.serve_with_incoming(Collector, incoming).await?)
}

#[derive(Clone)]
struct Collector;

impl StreamingService<Sample> for Collector {
    type Response = Ack;
    type ResponseStream = BoxStream<Ack>;
    type Future = Ready<std::result::Result<Response<BoxStream<Ack>>, Status>>;

    fn call(&mut self, request: Request<Streaming<Sample>>) -> Self::Future {
        let open = OpenStream::new();
        let acks = request.into_inner().map(move |sample| sample.map(|sample| open.process(&sample)));
        ready(Ok(Response::new(Box::pin(acks))))
    }
}

/// A stream that the collector considers open, until tonic drops it.
struct OpenStream;

impl OpenStream {
    fn new() -> Self {
        guest::event("stream: open");
        guest::count("collector.opened");
        Self
    }

    fn process(&self, sample: &Sample) -> Ack {
        guest::count("collector.received");
        Ack { sequence: sample.sequence }
    }
}

impl Drop for OpenStream {
    fn drop(&mut self) {
        guest::event("stream: closed");
        guest::count("collector.closed");
    }
}

impl Service<http::Request<Body>> for Collector {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<Self::Response, Infallible>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<std::result::Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        Box::pin(async {
            Ok(match request.uri().path() {
                PUSH_PATH => Grpc::new(ProstCodec::default()).streaming(Self, request).await,
                path => Status::unimplemented(path).into_http(),
            })
        })
    }
}

struct Incoming(TcpListener);

impl Stream for Incoming {
    type Item = io::Result<TcpStream>;

    fn poll_next(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.poll_accept(cx).map_ok(|(stream, _)| stream).map(Some)
    }
}
