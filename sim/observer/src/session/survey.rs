//! An observer's first look at its clusters, before anything is changed.

use std::collections::BTreeSet;
use std::time::Duration;

use faultline_bridge::observe::setup::Survey;
use faultline_scenario::deployment::ProcessKind;
use tokio::time::Instant;

use super::{Session, hazard};
use crate::cluster::{Cluster, retry};
use crate::output::report;
use crate::{Error, probes};

/// Time allowed for all brokers to be live. They may have just been started.
const BROKERS_TIMEOUT: Duration = Duration::from_secs(120);
/// Time allowed for a controller or ZooKeeper server to respond once all brokers are live.
const SERVER_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval between progress messages.
const PROGRESS: Duration = Duration::from_secs(10);

impl Session {
    /// Checks that the clusters have the scenario's brokers and that its steps are safe there, and finds out which
    /// other servers can be read.
    pub(super) async fn survey(&self) -> Result<Survey, Error> {
        let mut survey = Survey::default();
        for cluster in self.clusters() {
            let is_admin = cluster.scenario.workload.admin == self.setup.host;
            await_brokers(&cluster, is_admin).await?;
            if is_admin {
                hazard::check(&cluster, &self.schedule).await?;
            }
            for process in self.own(&cluster) {
                let endpoint = self.endpoint(process);
                let hidden = |error: Error| Some(format!("{} at {endpoint}: {error}", process.name));
                match process.kind {
                    ProcessKind::Controller { .. } if survey.hidden_controller.is_none() => {
                        match retry(SERVER_TIMEOUT, async || probes::controller::survey(&cluster, &endpoint).await)
                            .await
                        {
                            Ok(position) => survey.logs.extend(position.map(|it| (process.cluster, it))),
                            Err(error) => survey.hidden_controller = hidden(error),
                        }
                    }
                    ProcessKind::ZooKeeper { .. } if survey.hidden_zookeeper.is_none() => {
                        let status = retry(SERVER_TIMEOUT, async || probes::zookeeper::status(&endpoint).await).await;
                        survey.hidden_zookeeper = status.err().and_then(hidden);
                    }
                    _ => {}
                }
            }
        }
        Ok(survey)
    }
}

async fn await_brokers(cluster: &Cluster, reports_progress: bool) -> Result<(), Error> {
    let expected: BTreeSet<i32> = cluster.deployment.brokers().map(|(id, _)| id.0).collect();
    let began = Instant::now();
    let mut next_report = PROGRESS;
    let look = async || {
        let live: BTreeSet<i32> =
            cluster.metadata(std::iter::empty()).await?.brokers.iter().map(|it| it.node_id.0).collect();
        if !live.is_subset(&expected) {
            return Err(Error::Invalid(format!(
                "the cluster has the brokers {live:?}, but the scenario has {expected:?}; `sim import --bootstrap-server` \
                 writes a scenario with the real ones"
            )));
        }
        expected
            .difference(&live)
            .next()
            .map_or(Ok(()), |id| Err(Error::Unavailable(format!("broker {id} is not live"))))
    };
    retry(BROKERS_TIMEOUT, async || {
        let result = look().await;
        if let Err(why @ Error::Unavailable(_)) = &result
            && reports_progress
            && began.elapsed() > next_report
        {
            next_report += PROGRESS;
            report(&format!("note waited {} s for the brokers: {why}", began.elapsed().as_secs()));
        }
        result
    })
    .await
}
