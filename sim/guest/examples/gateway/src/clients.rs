//! The clients: an experiment that tests the steady-state hypothesis twice, and a user who keeps sending requests.

use std::time::Duration;

use faultline_guest::{self as guest, Phase, Result};
use hyper::Method;
use serde_json::Value;
use tokio::time::sleep;

use crate::http::{self, RequestError};
use crate::service::{DATA, Service};
use crate::{gateway, option};

const PROBE_TIMEOUT: Duration = Duration::from_secs(20);
const THINK_TIME: Duration = Duration::from_secs(1);

/// Tests the hypothesis in the warm-up, and again `pause_seconds` after it. The scenario's faults are the experiment's
/// method, and its expectations on the metrics `getData` and `showData` decide whether the steady state has deviated.
pub(crate) async fn experiment() -> Result {
    let pause = Duration::from_secs(option("pause_seconds")?);
    for service in Service::ALL {
        let result = guest::measure(service.endpoint(), probe(service)).await;
        result.map_err(|error| format!("{} fails before any fault: {error}", service.endpoint()))?;
    }
    guest::event("the steady-state hypothesis is met");

    guest::reached(Phase::Faults).await;
    sleep(pause).await;
    for service in Service::ALL {
        match guest::measure(service.endpoint(), probe(service)).await {
            Ok(()) => guest::event(format_args!("{} is within its tolerance", service.endpoint())),
            Err(error) => guest::event(format_args!("{} has deviated: {error}", service.endpoint())),
        }
    }
    Ok(())
}

/// Requests `showData`, which needs both services, until the final phase. By then both must have recovered.
pub(crate) async fn user() -> Result {
    while guest::phase() < Phase::Final {
        // Requests may fail during faults. `measure` has reported the error.
        let _ = guest::measure("request", probe(Service::Show)).await;
        sleep(THINK_TIME).await;
    }
    for service in Service::ALL {
        let error = probe(service).await.err();
        guest::invariant("recovers", error.is_none(), || {
            let error = error.map(|error| error.to_string()).unwrap_or_default();
            format!("{} still fails after the recovery phase: {error}", service.endpoint())
        });
    }
    Ok(())
}

/// Requests a service through the gateway, and checks `$.data` of the response.
async fn probe(service: Service) -> std::result::Result<(), RequestError> {
    let body = http::request(Method::GET, &gateway::url(service), PROBE_TIMEOUT).await?;
    let document: Value = serde_json::from_slice(&body)?;
    if document["data"] == DATA { Ok(()) } else { Err(format!("unexpected response {document}").into()) }
}
