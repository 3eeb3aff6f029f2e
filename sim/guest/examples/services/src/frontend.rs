//! A client that discovers the backends and calls them, with a timeout and a circuit breaker.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use faultline_guest::{self as guest, Phase, Result};
use hyper::Method;
use tokio::time::{Instant, sleep, timeout_at};

use crate::breaker::Breaker;
use crate::http::Client;
use crate::option;

/// Time limit for discovery and the call together.
const TIMEOUT: Duration = Duration::from_secs(3);
const REQUEST_INTERVAL: Duration = Duration::from_millis(500);

pub(crate) async fn run() -> Result {
    let frontend = Arc::new(Frontend {
        client: Client::new(),
        breaker: Mutex::new(Breaker::new()),
        instances_url: format!("http://{}/instances", option::<String>("registry")?),
        hide_discovery_errors: option("hide_discovery_errors")?,
    });
    while guest::phase() < Phase::Final {
        // Users do not wait for each other, so requests overlap when they are slow.
        let frontend = Arc::clone(&frontend);
        tokio::spawn(async move { guest::measure("request", frontend.request()).await });
        sleep(REQUEST_INTERVAL).await;
    }
    let last = frontend.request().await;
    guest::invariant("recovers", last.is_ok(), || format!("a request after the recovery phase returned {last:?}"));
    Ok(())
}

struct Frontend {
    client: Client,
    breaker: Mutex<Breaker>,
    instances_url: String,
    /// Enables the planted bug.
    hide_discovery_errors: bool,
}

impl Frontend {
    fn breaker(&self) -> MutexGuard<'_, Breaker> {
        self.breaker.lock().expect("no task panics while it holds the lock")
    }

    async fn request(&self) -> io::Result<String> {
        let Some(permit) = self.breaker().admit() else {
            guest::count("request.rejected");
            return Err(io::Error::other("503 Service Unavailable: the circuit breaker is open"));
        };
        let deadline = Instant::now() + TIMEOUT;
        let result = match self.get(&self.instances_url, deadline).await {
            // The bug: this early return skips `record`. If the request was the trial, the breaker stays half-open.
            Err(error) if self.hide_discovery_errors => return Err(error),
            Err(error) => Err(error),
            Ok(instances) if instances.is_empty() => {
                self.breaker().record(permit, false);
                guest::count("request.fallback");
                return Ok("fallback".to_owned());
            }
            Ok(instances) => {
                let instances: Vec<&str> = instances.lines().collect();
                let instance = instances[(guest::random() % instances.len() as u64) as usize];
                self.get(&format!("http://{instance}/"), deadline).await
            }
        };
        self.breaker().record(permit, result.is_ok());
        result
    }

    async fn get(&self, url: &str, deadline: Instant) -> io::Result<String> {
        let timed_out = |_| io::Error::new(io::ErrorKind::TimedOut, format!("{url}: timed out"));
        timeout_at(deadline, self.client.send(Method::GET, url)).await.map_err(timed_out)?
    }
}
