//! The keeper: it polls each service's ports, and has an instance started only if none is left.

use std::iter::Cycle;
use std::ops::Range;
use std::time::Duration;

use faultline_guest::net::TcpStream;
use faultline_guest::{self as guest, Result};
use tokio::time::{sleep, timeout};

use crate::agent;
use crate::service::{HOST, Service};

const POLL_INTERVAL: Duration = Duration::from_secs(5);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// A service that the keeper watches.
struct Watched {
    service: Service,
    /// Ports for new instances. They wrap around, because the gateway knows no others.
    spare_ports: Cycle<Range<u16>>,
}

pub(crate) async fn run() -> Result {
    let mut services = [Watched::new(Service::Data)?, Watched::new(Service::Show)?];
    // A real keeper's polls are not aligned with an experiment, so each seed gives them a different phase.
    sleep(Duration::from_millis(guest::random() % u64::try_from(POLL_INTERVAL.as_millis())?)).await;
    loop {
        sleep(POLL_INTERVAL).await;
        for watched in &mut services {
            if !watched.has_instance().await {
                watched.start_instance().await?;
            }
        }
    }
}

impl Watched {
    fn new(service: Service) -> Result<Self> {
        let Range { start, end } = service.ports();
        let instances = u16::try_from(guest::peers(service.name()).len())?;
        Ok(Self { service, spare_ports: (start + instances..end).cycle() })
    }

    async fn has_instance(&self) -> bool {
        for port in self.service.ports() {
            let connect = timeout(CONNECT_TIMEOUT, TcpStream::connect((HOST, port)));
            match connect.await {
                Ok(Ok(_)) => return true,
                Ok(Err(_)) => {}
                Err(_) => guest::count("connect-timeout"),
            }
        }
        false
    }

    async fn start_instance(&mut self) -> Result {
        let name = self.service.name();
        let port = self.spare_ports.next().ok_or_else(|| format!("{name} has no spare port"))?;
        // The next poll retries on another port, so a failure is only logged.
        if let Err(error) = agent::request_start(self.service, port).await {
            guest::event(format_args!("could not start {name} on port {port}: {error}"));
        }
        Ok(())
    }
}
