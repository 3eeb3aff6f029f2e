//! Deploys a scenario as Kafka's own servers, tools and clients, which `faultline-jvm` runs.
//!
//! This module and the Java programs in `deployer` know Kafka's main classes, properties, gauges, public clients, files
//! and wire protocol, and none of its internals.

mod admin;
mod clients;
mod deployer;
mod history;
mod incidents;
mod layout;
mod mirrors;
mod servers;
mod tap;

use std::sync::Arc;

use anyhow::{Result, ensure};
use faultline_jvm::jdk::Jdk;
use faultline_jvm::{Application, Pool, Tuning};

use self::deployer::KafkaDeployer;
use crate::Jars;

/// The path and text of each Java source.
const SOURCES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/deployer.rs"));

/// The reason for which a run ends if Kafka does not accept the scenario's settings. The user can correct those.
#[derive(Debug, thiserror::Error)]
#[error("Kafka {release} rejects {subject}: {message}")]
pub struct Rejected {
    release: String,
    /// Such as "the configuration".
    subject: String,
    /// Kafka's own message.
    message: String,
}

/// Lets the runs of this process use whole Kafka from `jars`. See [`Pool::new`] for the other arguments.
///
/// # Errors
/// The classes cannot be prepared, or this process already runs Kafka.
pub fn install(
    jars: &Jars,
    jdk: &Jdk,
    jobs: usize,
    tuning: Tuning,
    progress: fn(&str),
    abort: fn(&anyhow::Error) -> !,
) -> Result<Arc<Pool>> {
    let name = format!("Kafka {}", jars.version);
    let application = Application { name: &name, class_path: &jars.class_path, sources: SOURCES };
    let pool = Pool::new(jdk, &application, jobs, tuning, progress, abort)?;

    let shared = Arc::clone(&pool);
    let is_first = faultline_run::whole::install(Box::new(move |scenario, deployment| {
        faultline_jvm::launch(&shared, Box::new(KafkaDeployer::new(scenario, deployment)))
    }));
    ensure!(is_first, "one process can run only one set of Kafka's jars");
    Ok(pool)
}
