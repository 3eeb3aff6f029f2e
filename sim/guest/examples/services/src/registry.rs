//! A service registry with leases. Each site has its own, and instances register with all of them.
//!
//! `PUT /instances/NAME` grants or renews a lease, `DELETE /instances/NAME` revokes it, and `GET /instances` lists the
//! holders. Grants and revocations take effect once they are on disk.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use faultline_guest::{self as guest, Result, store};
use hyper::body::Incoming;
use hyper::{Method, Request, StatusCode};
use tokio::time::{Instant, sleep};

use crate::http;

/// Time for which an instance stays listed without a renewal.
pub(crate) const LEASE: Duration = Duration::from_secs(5);
const EXPIRY_INTERVAL: Duration = Duration::from_millis(500);
const LEASE_FILE_PREFIX: &str = "lease-";

pub(crate) async fn run() -> Result {
    // The epoch counts starts, as a Raft term counts elections. One byte per start cannot be torn by a power loss.
    store::append("epoch", [0])?;
    store::sync().await?;
    let epoch = store::read("epoch").map_or(0, |starts| starts.len());
    guest::gauge(&format!("{}.epoch", guest::name()), epoch as u64);

    let registry = Registry::load();
    let shared = registry.clone();
    let server = http::serve(move |request| shared.clone().handle(request));
    tokio::try_join!(server, registry.expire_leases())?;
    Ok(())
}

/// The expiry time of each instance's lease.
#[derive(Clone)]
struct Registry(Arc<Mutex<BTreeMap<String, Instant>>>);

impl Registry {
    /// Gives each stored lease a full term, as etcd does, because its holder could not renew it during the downtime.
    fn load() -> Self {
        let lease = |file: &String| Some((file.strip_prefix(LEASE_FILE_PREFIX)?.to_owned(), Instant::now() + LEASE));
        Self(Arc::new(Mutex::new(store::list().iter().filter_map(lease).collect())))
    }

    fn leases(&self) -> MutexGuard<'_, BTreeMap<String, Instant>> {
        self.0.lock().expect("no task panics while it holds the lock")
    }

    async fn handle(self, request: Request<Incoming>) -> (StatusCode, String) {
        let path = request.uri().path();
        let result = match (request.method(), path.strip_prefix("/instances/")) {
            (&Method::PUT, Some(name)) => self.grant(name).await,
            (&Method::DELETE, Some(name)) => self.revoke(name).await,
            (&Method::GET, None) if path == "/instances" => {
                return (StatusCode::OK, self.leases().keys().cloned().collect::<Vec<_>>().join("\n"));
            }
            _ => return (StatusCode::NOT_FOUND, String::new()),
        };
        match result {
            Ok(()) => (StatusCode::OK, String::new()),
            Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()),
        }
    }

    async fn grant(&self, name: &str) -> io::Result<()> {
        if !self.leases().contains_key(name) {
            store::write(&lease_file(name), "")?;
            guest::count("registry.proposed");
            store::sync().await?;
            guest::count("registry.committed");
            guest::event(format!("granted a lease to {name}"));
        }
        self.leases().insert(name.to_owned(), Instant::now() + LEASE);
        Ok(())
    }

    async fn revoke(&self, name: &str) -> io::Result<()> {
        store::remove(&lease_file(name))?;
        store::sync().await?;
        self.leases().remove(name);
        guest::event(format!("revoked the lease of {name}"));
        Ok(())
    }

    async fn expire_leases(&self) -> io::Result<()> {
        let gauge = format!("{}.instances", guest::name());
        loop {
            let expired: Vec<_> = self.leases().extract_if(.., |_, expiry| *expiry <= Instant::now()).collect();
            for (name, _) in &expired {
                store::remove(&lease_file(name))?;
                guest::event(format!("the lease of {name} expired"));
            }
            if !expired.is_empty() {
                // Otherwise a power loss would bring the leases back.
                store::sync().await?;
            }
            guest::gauge(&gauge, self.leases().len() as u64);
            sleep(EXPIRY_INTERVAL).await;
        }
    }
}

fn lease_file(name: &str) -> String {
    format!("{LEASE_FILE_PREFIX}{name}")
}
