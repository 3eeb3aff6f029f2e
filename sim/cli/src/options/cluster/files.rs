//! Reads the user's files for the importers.

use std::cell::RefCell;
use std::path::PathBuf;

use faultline_import::{Import, Sorted, escape_controls};
use faultline_record::writer::ledger;
use faultline_scenario::census::Census;

use super::{ClusterArgs, expand, expand_exclusion};
use crate::input::Disk;
use crate::options::experiment;
use crate::options::invocation::Invocation;
use crate::{Failure, input};

thread_local! {
    /// The last search of this command, with its arguments. It may have read a large tree and run `helm`.
    static SEARCHED: RefCell<Option<(Vec<PathBuf>, Sorted)>> = const { RefCell::new(None) };
}

/// Makes the next command read its files again.
pub(crate) fn forget_files() {
    SEARCHED.take();
}

/// Returns the path and text of the files that this command has imported.
pub(crate) fn last_files() -> Vec<(String, String)> {
    SEARCHED.with_borrow(|last| last.as_ref().map(|(_, files)| files.editable()).unwrap_or_default())
}

impl ClusterArgs {
    pub(crate) fn files(&self, more: &[String], invocation: &Invocation) -> Result<Sorted, Failure> {
        let expand_all = |patterns: &[String]| patterns.iter().map(|it| expand(it)).collect::<Result<Vec<_>, _>>();
        let named = [expand_all(&self.cluster)?.concat(), expand_all(more)?.concat()].concat();
        let mut excluded = Vec::new();
        for pattern in &invocation.excluded {
            excluded.extend(expand_exclusion(pattern)?);
        }
        let known = SEARCHED.with_borrow(|last| Some(last.as_ref().filter(|(paths, _)| *paths == named)?.1.clone()));
        let mut files = known
            .map_or_else(|| Sorted::read_except(&Disk(invocation), &named, &excluded), Ok)
            .map_err(Failure::Input)?;
        SEARCHED.set(Some((named, files.clone())));
        for (patterns, list) in [(&self.server_properties, &mut files.brokers), (&self.zoo_cfg, &mut files.ensemble)] {
            for path in expand_all(patterns)?.concat() {
                list.push((path.display().to_string(), input::read_properties(&path)?));
            }
        }
        if let Some(path) = &self.mm2_properties {
            files.mirror_makers.push((path.display().to_string(), input::read_properties(path)?));
        }
        let files = files.complete(&Disk(invocation)).map_err(Failure::Input)?;
        ledger::check()?;
        Ok(files)
    }

    /// Imports the user's files and the extra paths in `more` as a scenario called `name`. Returns `None` if no files
    /// were given. Topics without a cluster get that of the scenario named by `--on`.
    ///
    /// # Errors
    /// A pattern matches nothing, or a file cannot be read.
    pub(crate) fn import(
        &self,
        name: &str,
        more: &[String],
        invocation: &Invocation,
    ) -> Result<Option<Import>, Failure> {
        let files = self.files(more, invocation)?;
        let mut import = match files.import(&Disk(invocation), name, &self.answers()).map_err(Failure::Input)? {
            None if files.topics.is_empty() => return Ok(None),
            None => self.topics_on_other_cluster(name, &files, invocation)?,
            Some(mut import) if self.sites.is_some() => {
                import.keep_racks();
                import
            }
            Some(import) => import,
        };
        // The import has also read the files that these refer to.
        ledger::check()?;
        import.censuses.iter_mut().for_each(escape_sentences);
        keep_properties_for_jars(&mut import, invocation);
        Ok(Some(import))
    }

    /// Loads the scenario named by `--on`.
    ///
    /// # Errors
    /// There is no such scenario, or it cannot be read.
    pub(crate) fn base(&self) -> Result<Import, Failure> {
        input::with_census(self.onto.on.as_deref().unwrap_or(experiment::DEFAULT_CLUSTER))
    }
}

/// Gives an import the user's properties that the models ignore, if it will run on whole Kafka.
pub(super) fn keep_properties_for_jars(import: &mut Import, invocation: &Invocation) {
    let settings = invocation.typed.values("set");
    let mut pairs = settings.iter().filter_map(|pair| pair.split_once('='));
    let chosen = pairs.rfind(|(key, _)| key.trim().ends_with("kafka_code")).map(|(_, code)| code.trim());
    if invocation.jars.prepare_import(chosen) {
        faultline_import::keep_unmodelled_properties(import);
    }
}

/// Keeps each sentence of a census on one line, whatever names it quotes.
fn escape_sentences(census: &mut Census) {
    let escape = |text: &str| escape_controls(text).into_owned();
    let of_unread = census.unread.iter_mut().flat_map(|it| [&mut it.place, &mut it.problem, &mut it.remedy]);
    for text in of_unread.chain(&mut census.guesses) {
        *text = escape(text);
    }
    let settled_by = std::mem::take(&mut census.settled_by);
    census.settled_by = settled_by.into_iter().map(|(guess, keys)| (escape(&guess), keys)).collect();
}
