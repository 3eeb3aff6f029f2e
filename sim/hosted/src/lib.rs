//! Runs Kafka's own code inside a simulation (`--kafka-jars`).
//!
//! [`whole`] runs the unmodified servers and clients of any release. The other modules are the *adapters*, which are
//! frozen at Kafka 4.4 and run only its controller and replication. There, each hosted server is a *machine* in a JVM: a
//! state machine like a model, which gets one input at a time with its host's clocks, and answers with effects. The
//! harness in `java` turns Kafka's classes into such machines.

mod controller;
mod harness;
mod jars;
mod jvm;
mod machine;
mod maven;
mod replicas;
pub mod whole;
pub mod wire;

use std::sync::Arc;

use anyhow::{Result, ensure};
use faultline_cluster::hosted::{HostedController, HostedReplicas};
use faultline_run::hosted::Launcher;
use faultline_types::id::BrokerId;

pub use self::jars::{Jars, Needs, RELEASE};
use self::jvm::Pool;
pub use self::machine::with_kafka_log;
pub use self::maven::Fetching;

/// The JVMs of this process. Dropping it ends them, and removes their files.
#[derive(Debug)]
pub struct Hosting(Jvms);

#[derive(Debug)]
enum Jvms {
    Adapters(Arc<Pool>),
    /// A pool for the jars, and one for their baseline if they have one.
    Whole(Vec<Arc<faultline_jvm::Pool>>),
}

/// Lets the runs of this process use the adapters with `jars`, in up to `jobs` JVMs. It compiles the harness unless the
/// user's cache has it.
///
/// A run cannot continue without its JVM, and has no verdict then. So if a JVM dies or hangs, or the harness fails, all
/// JVMs are ended and `abort` gets the reason.
///
/// # Errors
/// There is no suitable JDK, the harness does not compile against the jars, or this process already hosts Kafka.
pub fn install(jars: &Jars, jobs: usize, abort: fn(&anyhow::Error) -> !) -> Result<Hosting> {
    let pool = Arc::new(Pool::new(harness::prepare(jars)?, jobs, abort));
    let is_first = faultline_run::hosted::install(Box::new(Machines(Arc::clone(&pool))));
    ensure!(is_first, "one process can run only one set of Kafka's jars");
    Ok(Hosting(Jvms::Adapters(pool)))
}

impl Hosting {
    /// Takes charge of the JVMs that [`whole::install`] has returned.
    pub fn whole(pools: Vec<Arc<faultline_jvm::Pool>>) -> Self {
        Self(Jvms::Whole(pools))
    }

    /// Returns the patches that no run so far has loaded, and so has not tested.
    ///
    /// # Errors
    /// A JVM's list of classes cannot be read.
    pub fn unused_patches<'a>(&self, jars: &'a Jars) -> std::io::Result<Vec<&'a str>> {
        if jars.patches.is_empty() {
            return Ok(Vec::new());
        }
        let loaded = match &self.0 {
            Jvms::Adapters(pool) => pool.loaded_classes()?,
            Jvms::Whole(pools) => pools[0].loaded_classes()?,
        };
        match &self.0 {
            // No JVM has started, as in a campaign that had all its results already.
            _ if loaded.is_empty() => Ok(Vec::new()),
            Jvms::Adapters(_) => Ok(jars.unused_patches(&loaded)),
            Jvms::Whole(_) => jars.unused_rewritten_patches(&loaded),
        }
    }
}

impl Drop for Hosting {
    fn drop(&mut self) {
        match &self.0 {
            Jvms::Adapters(pool) => pool.shut_down(),
            Jvms::Whole(pools) => pools.iter().for_each(|pool| pool.shut_down()),
        }
    }
}

struct Machines(Arc<Pool>);

impl Launcher for Machines {
    fn controller(&self, id: BrokerId) -> Box<dyn HostedController> {
        Box::new(controller::Controller::new(id, Arc::clone(&self.0)))
    }

    fn replicas(&self) -> Box<dyn HostedReplicas> {
        Box::new(replicas::Replicas::new(Arc::clone(&self.0)))
    }
}
