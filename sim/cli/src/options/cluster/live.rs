//! Imports a live cluster.

use faultline_import::{Import, Sorted};
use faultline_observer::describe::Description;
use faultline_observer::import;

use super::choose::under_faults_of;
use super::files::keep_properties_for_jars;
use super::{Chosen, ClusterArgs, Reassignment};
use crate::Failure;
use crate::input::Disk;
use crate::options::invocation::Invocation;
use crate::options::live::LiveArgs;

impl ClusterArgs {
    /// Returns the live cluster, with `--set` applied; `None` if no broker was named.
    ///
    /// # Errors
    /// The cluster cannot be read or simulated, or a file or an override is invalid.
    pub(crate) fn choose_live(&self, live: &LiveArgs, invocation: &Invocation) -> Result<Option<Chosen>, Failure> {
        live.describe_permitted()?
            .map(|description| self.choose_described(description, live, None, invocation))
            .transpose()
    }

    /// Like [`Self::choose_live`] for a cluster that has been read, with the faults and steps of the scenario or
    /// reassignment plan called `named`.
    ///
    /// # Errors
    /// Also if those do not fit the cluster.
    pub(crate) fn choose_described(
        &self,
        description: Description,
        live: &LiveArgs,
        named: Option<&str>,
        invocation: &Invocation,
    ) -> Result<Chosen, Failure> {
        // An import that fails for what is missing would send the user after the wrong problem.
        let blame = |error| description.failure().map_or(error, |why| live.failure(why));
        let mut import = self.import_live("imported", &[], &description, invocation).map_err(blame)?;
        drop(description);
        let plan = named.map(Reassignment::find).transpose()?.flatten();
        if let (Some(name), None) = (named, &plan) {
            under_faults_of(&mut import, name)?;
        }
        let mut chosen = self.choose_import(import, Vec::new(), invocation)?;
        if let Some(plan) = plan {
            chosen = plan.apply(chosen, self, invocation)?;
        }
        chosen.words = [Vec::from_iter(named.map(str::to_owned)), live.words(), self.words(invocation)].concat();
        Ok(chosen)
    }

    /// Like [`Self::import`], for a live cluster. The files may add clients, MirrorMaker, a `zoo.cfg`, or the timers
    /// of the nodes' supervisor.
    ///
    /// # Errors
    /// A file is invalid, describes another cluster or only settings of brokers, or a setting of the cluster cannot be simulated.
    pub(crate) fn import_live(
        &self,
        name: &str,
        more: &[String],
        live: &Description,
        invocation: &Invocation,
    ) -> Result<Import, Failure> {
        let files = self.files(more, invocation)?;
        let import = |rest: &Sorted| import::cluster(live, name, rest, self.answers(), self.sites.is_some());
        let mut import = files.supervise_live(&Disk(invocation), &self.answers(), import).map_err(Failure::Input)?;
        keep_properties_for_jars(&mut import, invocation);
        Ok(import)
    }
}
