//! The user's files, as the origin of the instructions that make a change.

#[cfg(test)]
mod tests;
#[cfg(test)]
mod unplannable_tests;

use std::collections::BTreeSet;
use std::path::Path;

use faultline_audit_core::advice::Origin;
use faultline_audit_core::advice::instructions::{ChartKeys, InputFile, Kind};
use faultline_import as import;
use faultline_scenario::census::Census;
use faultline_scenario::yaml::node::Node;
use faultline_types::id::ClusterId;

/// The files and censuses of an import.
#[derive(Clone, Debug, Default)]
pub struct Files {
    inputs: Vec<InputFile>,
    censuses: Vec<Census>,
    overrides: Vec<String>,
}

impl Files {
    /// Takes the path and content of each file, and the census of each cluster in the order of their ids.
    pub fn new(files: &[(String, String)], censuses: &[Census]) -> Self {
        let mut seen = BTreeSet::new();
        let distinct = files.iter().filter(|(name, _)| seen.insert(name));
        let inputs = distinct.map(|(name, text)| input_file(name, text)).collect();
        Self { inputs, censuses: censuses.to_vec(), overrides: Vec::new() }
    }

    /// Adds the keys of the command's `--set` arguments.
    #[must_use]
    pub fn with_overrides(self, keys: impl IntoIterator<Item = String>) -> Self {
        Self { overrides: keys.into_iter().collect(), ..self }
    }
}

fn input_file(name: &str, text: &str) -> InputFile {
    let kind = import::kind(name, text).map(kind);
    let is_client = kind == Some(Kind::Client);
    InputFile {
        name: name.to_owned(),
        text: text.to_owned(),
        kind,
        is_yaml: import::is_yaml(name),
        is_terraform: import::is_terraform(name),
        is_producer: is_client && import::configures_producer(name, text),
        is_consumer: is_client && import::configures_consumer(name, text),
    }
}

fn kind(imported: import::Kind) -> Kind {
    match imported {
        import::Kind::Broker => Kind::Broker,
        import::Kind::Ensemble => Kind::Ensemble,
        import::Kind::Client => Kind::Client,
        import::Kind::MirrorMaker => Kind::MirrorMaker,
        import::Kind::Topics => Kind::Topics,
        import::Kind::Description => Kind::Description,
        import::Kind::Deployment => Kind::Deployment,
    }
}

impl Origin for Files {
    fn census(&self, cluster: ClusterId) -> Option<&Census> {
        self.censuses.get(usize::from(cluster.0))
    }

    fn files(&self) -> &[InputFile] {
        &self.inputs
    }

    fn overrides(&self) -> &[String] {
        &self.overrides
    }

    /// The import has reported any syntax error.
    fn properties(&self, file: &str, text: &str) -> Vec<(usize, String, String)> {
        import::properties(file, text).unwrap_or_default()
    }

    fn chart_keys(&self, file: &str, document: &Node, property: &str) -> Option<ChartKeys> {
        let beside = |name: &str| std::fs::read_to_string(Path::new(file).with_file_name(name)).ok();
        let import::ChartKeys { root, named, extra } = import::chart_keys(file, document, property, &beside)?;
        Some(ChartKeys { root, named, extra })
    }
}
