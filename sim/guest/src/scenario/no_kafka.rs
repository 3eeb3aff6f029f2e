//! Explains why a guest cannot reach a broker when the feature `kafka` is off.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, SocketAddr};

use faultline_cluster::messages::{Ctx, In};
use faultline_types::id::{ConnId, ProcessId};
use faultline_types::ports::KAFKA_PORT;

use crate::os::tcp::Brokers;

/// The addresses of the brokers' hosts.
pub(super) struct NoKafka(pub(super) Vec<IpAddr>);

impl Brokers for NoKafka {
    fn connect(&mut self, _: &mut Ctx<'_>, to: SocketAddr) -> Option<io::Result<(ConnId, ProcessId)>> {
        let why = "connections to brokers need the feature `kafka` of faultline-guest";
        (self.0.contains(&to.ip()) && to.port() == KAFKA_PORT.0)
            .then(|| Err(io::Error::new(ErrorKind::Unsupported, why)))
    }

    fn write(&mut self, _: &mut Ctx<'_>, _: ConnId, _: &[u8]) -> Vec<In> {
        Vec::new()
    }

    fn on_input(&mut self, _: &mut Ctx<'_>, _: In) -> Vec<In> {
        Vec::new()
    }

    fn close(&mut self, _: &mut Ctx<'_>, _: ConnId) {}

    fn end(&mut self, _: &mut Ctx<'_>) {}
}
