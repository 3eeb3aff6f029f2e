//! Reads the run whose faults go to real hosts: a replay file, or a scenario with a seed.

use faultline_bridge::inventory::Inventory;
use faultline_record::record::Record;
use faultline_record::shrink::Case;
use faultline_report::recording::ReplayFile;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds, start};
use faultline_validation::bridge::own_cluster::{Misfit, OwnCluster, Sought};

use crate::commands::defects;
use crate::input::replay_file;
use crate::options::invocation::Invocation;
use crate::options::set::SetArgs;
use crate::{Failure, input, output};

/// A run for real hosts.
pub(crate) struct Source {
    pub(crate) scenario: Scenario,
    pub(crate) schedule: Schedule,
    pub(crate) seed: u64,
    /// Both seeds of a replay file, and the id of its failure.
    pub(crate) recorded: Option<(Seeds, Option<String>)>,
}

impl From<Misfit> for Failure {
    fn from(Misfit(why): Misfit) -> Self {
        Self::Input(why)
    }
}

impl Source {
    /// Reads a run. The default seed of a scenario is the first that reproduces its known bug.
    ///
    /// # Errors
    /// The input cannot be read, or a flag would change a replay file's run.
    pub(crate) fn read(
        what: &str,
        seed: Option<u64>,
        set: &SetArgs,
        hosts: Option<&Inventory>,
        invocation: &Invocation,
    ) -> Result<Self, Failure> {
        if let Some(file) = replay_file::named(what, seed, !set.set.is_empty())? {
            return Self::of_replay(file, hosts);
        }
        let mut scenario = set.apply(input::scenario(what)?, invocation)?;
        let has_topics = faultline_scenario::extras::internal_topics(&scenario.cluster.kafka).is_some();
        if start::is_stated(&scenario) || start::has_sizes(&scenario) || has_topics {
            output::print_stderr("warning: the scenario's `start` is left out; real hosts begin as they are");
            scenario = scenario.in_each_cluster(|one| {
                start::clear(one);
                start::coordinators::clear(one);
                faultline_scenario::extras::set_other_logs(&mut one.cluster.kafka, Default::default());
            });
        }
        let seed = seed.unwrap_or_else(|| defects::first_schedule(&scenario));
        Ok(Self { schedule: Schedule::draw(&scenario, seed), scenario, seed, recorded: None })
    }

    /// Returns the run of a replay file on the user's own cluster, unless `hosts` describes the reduced one.
    fn of_replay(file: ReplayFile, hosts: Option<&Inventory>) -> Result<Self, Failure> {
        let own = match &file.origin {
            Some(origin) if !hosts.is_some_and(|hosts| is_reduced(hosts, &file.record.scenario, origin)) => {
                OwnCluster::of(&Case::from(&file.record), origin)?
            }
            _ => None,
        };
        let Record { mut scenario, mut schedule, mut seeds, outcome, .. } = file.record;
        let failure = outcome.violation.map(|violation| violation.law);

        if let Some(own) = own {
            output::print_stderr(format_args!("note: the run moves to your own cluster: {}", own.changes().join(", ")));
            if let Some(id) = &failure {
                let sought = Sought { id, gates: file.gates, is_over: &|| false };
                match own.failing_seeds(&sought) {
                    Some(found) => seeds = found,
                    None => output::print_stderr(format_args!("warning: {}", own.why_not(&sought))),
                }
            }
            schedule = Schedule::new(own.scenario.faults.clone());
            scenario = own.scenario;
        }
        if let Some(hosts) = hosts {
            warn_of_unknown_servers(hosts, &scenario, &file.path);
        }
        Ok(Self { scenario, schedule, seed: seeds.faults, recorded: Some((seeds, failure)) })
    }
}

/// Returns whether an inventory has none of the servers that a reduction has removed, if it has removed any.
fn is_reduced(inventory: &Inventory, reduced: &Scenario, origin: &Scenario) -> bool {
    let kept = reduced.deployment();
    let mut removed = origin.deployment().processes;
    removed.retain(|process| process.is_server() && kept.named(&process.name).is_none());
    let mut listed = inventory.hosts.iter().flat_map(|host| &host.processes);
    let is_listed = listed.any(|(name, _)| removed.iter().any(|process| process.name == *name));
    inventory.pods.is_empty() && !removed.is_empty() && !is_listed
}

/// Warns of real servers that a cut from "all other hosts" would miss. Older replay files lack their origin.
fn warn_of_unknown_servers(inventory: &Inventory, scenario: &Scenario, file: &str) {
    let deployment = scenario.deployment();
    let listed = inventory.hosts.iter().flat_map(|host| &host.processes).map(|(name, _)| name.as_str());
    let unknown = Vec::from_iter(listed.filter(|name| deployment.named(name).is_none()));
    if !unknown.is_empty() {
        output::print_stderr(format_args!(
            "warning: {file} lacks {} of the inventory, so no fault involves them; fuzz the whole cluster with this build",
            faultline_scenario::not_simulated::first_few(&unknown)
        ));
    }
}
