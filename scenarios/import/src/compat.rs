//! The released interfaces that pass remarks as plain text.
//!
//! Their types have no place for a remark's kind, so they recover it from the text. The commands use [`Remark`].

use faultline_scenario::Scenario;
use faultline_scenario::limits::LIMIT_PREFIX;

use crate::census::evidence::Evidence;
use crate::clients::configure;
use crate::remarks::findings::Hidden;
use crate::remarks::{ALSO_NOT_IMPORTED, DEFAULT_CHECKS, IGNORED, NOT_IMPORTED, UNREAD};
use crate::supervisor::UNCLEAN_STOPS;
use crate::{Answers, Assumption, File, Import, ImportError, Imported, ImportedCluster, Note, NoteKind, Remark};

/// Whether a remark does not affect the result of a run, so that a short report may omit it.
pub fn is_detail(remark: &str) -> bool {
    [IGNORED, ALSO_NOT_IMPORTED, DEFAULT_CHECKS].iter().any(|start| remark.starts_with(start))
}

/// Applies client property files, given as path and text, to the producers and consumers of `scenario.workload`.
/// Returns the remarks to print, one line each.
///
/// # Errors
/// Every value that a client rejects. The scenario may be partly changed then.
pub fn clients(scenario: &mut Scenario, files: &[(&str, &str)]) -> Result<Vec<String>, Vec<ImportError>> {
    Ok(Remark::lines(&configure(scenario, files)?.0))
}

/// Replaces the topics of a scenario's current cluster with those in `files`, each given as path and text. Faults and
/// steps then refer to the new topics. Returns the remarks to print, one line each.
///
/// # Errors
/// All errors in the files, and topics that the cluster cannot hold. The scenario may be partly changed then.
pub fn topics(scenario: &mut Scenario, files: &[File<'_>], answers: &Answers) -> Result<Vec<String>, Vec<ImportError>> {
    let mut import = Import::of(scenario.clone());
    crate::apply_topics(&mut import, files, answers)?;
    *scenario = import.scenario;
    Ok(Remark::lines(&import.remarks))
}

impl Imported {
    /// Returns one scenario with all clusters, each with its own workload, and the remarks to print, one per line.
    ///
    /// # Errors
    /// The MirrorMaker file requests a flow that cannot work, or a cluster cannot hold its topics.
    pub fn scenario(mut self, name: &str) -> Result<(Scenario, Vec<String>), Vec<ImportError>> {
        // The caller may have changed the clusters.
        self.notes = self.clusters.iter().map(|(_, cluster)| cluster.notes()).collect();
        self.evidence.iter_mut().for_each(Evidence::forget_hosts);
        let Import { scenario, remarks, .. } = crate::into_scenario(self, name)?;
        Ok((scenario, Remark::lines(&remarks)))
    }
}

impl ImportedCluster {
    /// Returns one line for each thing that the user should know: errors that would stop Kafka, likely typos,
    /// unsimulated features, differences between brokers, assumptions, and finally the details (see [`is_detail`]).
    pub fn remarks(&self) -> Vec<String> {
        Remark::lines(&self.remarks_for(&self.notes(), false))
    }

    fn notes(&self) -> Vec<Note> {
        let note = |Assumption { file, line, text }| match text.strip_prefix(NOT_IMPORTED) {
            Some(what) => Note { kind: NoteKind::NotImported, file, line, text: what.to_owned() },
            None if [LIMIT_PREFIX, "no effect", UNCLEAN_STOPS].iter().any(|start| text.starts_with(start)) => {
                Note { kind: NoteKind::Warning, file, line, text }
            }
            None => match text.strip_prefix(UNREAD) {
                Some(what) => Note { kind: NoteKind::Unread(Hidden::REST), file, line, text: what.to_owned() },
                None => Note { kind: NoteKind::Assumed, file, line, text },
            },
        };
        self.assumptions.iter().cloned().map(note).collect()
    }
}

impl Note {
    pub(crate) fn assumption(&self) -> Option<Assumption> {
        let label = match self.kind {
            kind if !kind.is_printed() => return None,
            NoteKind::NotImported => NOT_IMPORTED,
            NoteKind::Unread(_) if !self.text.starts_with(LIMIT_PREFIX) => UNREAD,
            _ => "",
        };
        Some(Assumption { file: self.file.clone(), line: self.line, text: format!("{label}{}", self.text) })
    }
}
