//! A service instance that keeps a lease in every registry, and deregisters on SIGTERM.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use faultline_guest::{self as guest, Result};
use hyper::{Method, StatusCode};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::http::{self, Client};
use crate::registry::LEASE;

const RENEWAL_INTERVAL: Duration = Duration::from_secs(1);
const REGISTRY_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) async fn run() -> Result {
    let deregistered = Arc::new(AtomicBool::new(false));
    let is_deregistered = Arc::clone(&deregistered);
    let server = http::serve(move |_| {
        if is_deregistered.load(Ordering::Relaxed) {
            guest::count("backend.calls_after_deregistration");
        }
        async { (StatusCode::OK, guest::name()) }
    });
    let lifetime = async {
        let leases: JoinSet<()> = guest::peers("registry").into_iter().map(hold_lease).collect();
        leases.join_all().await;
        deregistered.store(true, Ordering::Relaxed);
        // A registry that missed the deregistration lists this instance until its lease expires.
        sleep(LEASE).await;
    };
    tokio::select! {
        result = server => Ok(result?),
        () = lifetime => Ok(()),
    }
}

/// Renews the lease until SIGTERM, and then tries once to revoke it.
async fn hold_lease(registry: String) {
    let client = Client::new(&registry);
    let path = format!("/instances/{}", guest::name());
    let send = async |method| {
        if !matches!(timeout(REGISTRY_TIMEOUT, client.send(method, &path)).await, Ok(Ok(_))) {
            guest::count("backend.registry_errors");
        }
    };
    let renew = async {
        loop {
            send(Method::PUT).await;
            sleep(RENEWAL_INTERVAL).await;
        }
    };
    tokio::select! {
        () = renew => {}
        () = guest::terminated() => send(Method::DELETE).await,
    }
}
