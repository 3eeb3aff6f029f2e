//! Trait implementations that let axum, hyper and tonic use the simulated sockets.

#[cfg(feature = "hyper")]
pub use self::client::Connector;

#[cfg(feature = "axum")]
impl axum::serve::Listener for super::TcpListener {
    type Io = super::TcpStream;
    type Addr = std::net::SocketAddr;

    async fn accept(&mut self) -> (Self::Io, Self::Addr) {
        Self::accept(self).await.expect("a listener is served by the guest that bound it")
    }

    fn local_addr(&self) -> std::io::Result<Self::Addr> {
        Self::local_addr(self)
    }
}

#[cfg(feature = "tonic")]
impl tonic::transport::server::Connected for super::TcpStream {
    type ConnectInfo = tonic::transport::server::TcpConnectInfo;

    fn connect_info(&self) -> Self::ConnectInfo {
        Self::ConnectInfo { local_addr: self.local_addr().ok(), remote_addr: self.peer_addr().ok() }
    }
}

#[cfg(feature = "hyper")]
mod client {
    use std::io::{self, ErrorKind};
    use std::pin::Pin;
    use std::task::{Context, Poll};

    use hyper::Uri;
    use hyper_util::client::legacy::connect::{Connected, Connection};
    use hyper_util::rt::TokioIo;

    use crate::net::TcpStream;

    /// Opens simulated connections for `hyper_util::client::legacy::Client` and for tonic's `connect_with_connector`.
    /// It has no timeout and no TLS.
    #[derive(Clone, Copy, Debug, Default)]
    pub struct Connector;

    impl tower_service::Service<Uri> for Connector {
        type Response = TokioIo<TcpStream>;
        type Error = io::Error;
        type Future = Pin<Box<dyn Future<Output = io::Result<Self::Response>> + Send>>;

        fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
            Poll::Ready(Ok(()))
        }

        fn call(&mut self, uri: Uri) -> Self::Future {
            Box::pin(async move {
                let invalid =
                    || io::Error::new(ErrorKind::InvalidInput, format!("expected http://HOST/..., found {uri}"));
                let host = uri.host().filter(|_| uri.scheme_str() != Some("https")).ok_or_else(invalid)?;
                let address = (host.trim_matches(['[', ']']), uri.port_u16().unwrap_or(80));
                TcpStream::connect(address).await.map(TokioIo::new)
            })
        }
    }

    impl Connection for TcpStream {
        fn connected(&self) -> Connected {
            Connected::new()
        }
    }
}
