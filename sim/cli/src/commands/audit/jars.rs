//! `sim audit --kafka-jars`: the models audit the cluster as that release, and its jars repeat the goal's failures.

use faultline_hosted::Jars;
use faultline_scenario::Scenario;
use faultline_scenario::extras::whole_kafka;
use faultline_scenario::hosted::{self, whole};
use faultline_scenario::schedule::Schedule;

use crate::Failure;
use crate::options::invocation::Invocation;

/// The clusters as they run on the jars.
pub(super) struct OnJars<'a> {
    pub(super) jars: &'a Jars,
    clusters: Scenario,
    jobs: usize,
    invocation: &'a Invocation,
}

impl<'a> OnJars<'a> {
    /// Gives a scenario the version of the jars, if there are any, and leaves it to the models.
    pub(super) fn new(scenario: &mut Scenario, jobs: usize, invocation: &'a Invocation) -> Option<Self> {
        let jars = invocation.jars.given()?;
        // An audit has its own faults.
        scenario.chaos = None;
        for note in whole::host(scenario, &jars.version, jars.hashes.clone()) {
            crate::output::print_stderr(format_args!("note: {note}"));
        }
        let clusters = scenario.clone();
        *scenario = hosted::on_models(&clusters);
        Some(Self { jars, clusters, jobs, invocation })
    }

    /// Marks a failure of the cluster with this name for the jars, and gives it the properties that the models ignore.
    pub(super) fn mark(&self, cluster: &str, failure: &mut Scenario) {
        let mut all = self.clusters.cluster_ids().map(|id| self.clusters.seen_from(id));
        let found = all.find(|one| one.others.is_empty() || one.cluster_name == cluster);
        if let Some(own) = found.as_ref().and_then(|one| whole_kafka(&one.cluster.kafka)) {
            whole::set_properties(&mut failure.cluster.kafka, own.properties.clone());
        }

        whole::host(failure, &self.jars.version, self.jars.hashes.clone());
    }

    /// Marks a failure, and prepares the JVMs. Returns why they cannot run it, if they cannot.
    pub(super) fn host(&self, cluster: &str, failure: &mut Scenario) -> Result<(), String> {
        self.mark(cluster, failure);
        match self.invocation.jars.start(failure, &Schedule::draw(failure, 0), self.jobs) {
            Ok(()) => Ok(()),
            Err(Failure::Input(why)) => Err(why),
            Err(other) => unreachable!("the jars fail to start only for bad input, not with {other:?}"),
        }
    }
}
