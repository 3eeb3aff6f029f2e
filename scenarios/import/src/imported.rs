//! The result of an import: a cluster, and the findings about its files.

use std::fmt;

use faultline_scenario::NotSimulated;
use faultline_scenario::cluster::Cluster;
use faultline_scenario::topology::Topology;

use crate::Answers;

/// A cluster imported from configuration files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImportedCluster {
    /// Sites from `broker.rack`, the hosts in the files, and assumed links between the sites.
    pub topology: Topology,
    /// ZooKeeper servers and brokers with their settings.
    pub cluster: Cluster,
    /// Properties that are ignored because they are not simulated.
    pub not_modelled: Vec<NotModelled>,
    /// Settings that are not simulated and could change the result of a run.
    pub not_simulated: Vec<NotSimulatedAt>,
    /// Assumptions about values that the files do not specify.
    pub assumptions: Vec<Assumption>,
    /// Problems that would stop a real broker from starting but do not affect the simulation.
    pub refusals: Vec<ImportError>,
    /// The values that the user supplied in addition to the files.
    pub answers: Answers,
}

/// A property that is not simulated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotModelled {
    /// Path of the file.
    pub file: String,
    /// Line number, from 1.
    pub line: usize,
    /// Name of the property.
    pub option: String,
    /// The simulated property of which it may be a misspelling. The real systems silently ignore misspelt properties.
    pub nearest: Option<String>,
}

/// An unsimulated setting that could change the result of a run, and the line that sets it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotSimulatedAt {
    /// Path of the file.
    pub file: String,
    /// Line number, from 1.
    pub line: usize,
    /// The setting and its feature.
    pub what: NotSimulated,
}

/// An assumption about a value that the files do not specify.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// Path of the file.
    pub file: String,
    /// Line number, from 1.
    pub line: usize,
    /// Description of the assumption.
    pub text: String,
}

/// An error in the imported files.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ImportError {
    /// Path of the file.
    pub file: String,
    /// Line number, from 1. The last line if a property is missing.
    pub line: usize,
    /// Description of the error and of the valid values.
    pub message: String,
}

impl fmt::Display for ImportError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl std::error::Error for ImportError {}

impl fmt::Display for NotModelled {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.text())
    }
}

impl NotModelled {
    pub(crate) fn text(&self) -> String {
        let hint = self.nearest.as_ref().map(|nearest| format!("; did you mean `{nearest}`?"));
        format!("`{}` is not modelled{}", self.option, hint.unwrap_or_default())
    }
}

impl fmt::Display for Assumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.text)
    }
}
