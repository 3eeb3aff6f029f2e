//! A client that discovers the backends and calls them, with a timeout and a circuit breaker.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use faultline_guest::{self as guest, Phase, Result};
use hyper::Method;
use tokio::time::{Instant, sleep, timeout_at};

use crate::breaker::{Breaker, FAILURE_THRESHOLD};
use crate::http::Client;
use crate::option;

/// Time limit for discovery and the call together.
const TIMEOUT: Duration = Duration::from_secs(3);
const REQUEST_INTERVAL: Duration = Duration::from_millis(500);

pub(crate) async fn run() -> Result {
    let frontend = Arc::new(Frontend {
        registry: Client::new(&option::<String>("registry")?),
        backends: Mutex::default(),
        breaker: Mutex::new(Breaker::new()),
        hide_discovery_errors: option("hide_discovery_errors")?,
    });
    while guest::phase() < Phase::Final {
        // Users do not wait for each other, so requests overlap when they are slow.
        let frontend = Arc::clone(&frontend);
        tokio::spawn(async move {
            let result = guest::measure("request", frontend.request()).await;
            check_breaker_opens(result.is_err(), *frontend.breaker());
        });
        sleep(REQUEST_INTERVAL).await;
    }
    let last = frontend.request().await;
    guest::invariant("recovers", last.is_ok(), || format!("a request after the recovery phase returned {last:?}"));
    Ok(())
}

/// Checks that the breaker does not stay closed while users see errors, whatever their cause.
fn check_breaker_opens(request_failed: bool, breaker: Breaker) {
    #[derive(Default)]
    struct ConsecutiveFailures(u32);

    let is_unprotected = request_failed && matches!(breaker, Breaker::Closed { .. });
    let failures = guest::with_shared(|ConsecutiveFailures(failures)| {
        *failures = if is_unprotected { *failures + 1 } else { 0 };
        *failures
    });
    guest::invariant("breaker-opens", failures < FAILURE_THRESHOLD, || {
        format!("{failures} consecutive requests failed, and the circuit breaker is still closed")
    });
}

struct Frontend {
    registry: Client,
    backends: Mutex<BTreeMap<String, Client>>,
    breaker: Mutex<Breaker>,
    /// Enables the planted bug.
    hide_discovery_errors: bool,
}

impl Frontend {
    fn breaker(&self) -> MutexGuard<'_, Breaker> {
        self.breaker.lock().expect("no task panics while it holds the lock")
    }

    fn backend(&self, name: &str) -> Client {
        let mut backends = self.backends.lock().expect("no task panics while it holds the lock");
        backends.entry(name.to_owned()).or_insert_with(|| Client::new(name)).clone()
    }

    async fn request(&self) -> io::Result<String> {
        let Some(permit) = self.breaker().admit() else {
            guest::count("request.rejected");
            return Err(io::Error::other("503 Service Unavailable: the circuit breaker is open"));
        };
        let deadline = Instant::now() + TIMEOUT;
        let result = match get(&self.registry, "/instances", deadline).await {
            // The bug: this early return skips `record`, so the breaker does not open. If the request was the trial,
            // the breaker stays half-open permanently.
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
                get(&self.backend(instance), "/", deadline).await
            }
        };
        self.breaker().record(permit, result.is_ok());
        result
    }
}

async fn get(client: &Client, path: &str, deadline: Instant) -> io::Result<String> {
    timeout_at(deadline, client.send(Method::GET, path)).await?
}
