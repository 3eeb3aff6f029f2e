//! The user's input, as far as instructions need it. The importers, which this crate must not use, supply it.

use faultline_scenario::census::Census;
use faultline_scenario::yaml::node::Node;
use faultline_types::id::ClusterId;

use crate::advice::recheck::Recheck;

/// The input from which a scenario was made. `faultline_audit::Files` is the one for imported files.
pub trait Origin: Sync {
    /// Returns the census of a cluster; `None` if the scenario has all its topics.
    fn census(&self, cluster: ClusterId) -> Option<&Census>;

    /// Returns the files that were read.
    fn files(&self) -> &[InputFile];

    /// Returns the keys of the command's `--set` arguments, which override the files.
    fn overrides(&self) -> &[String];

    /// Parses a property file into the line, key and value of each property.
    fn properties(&self, file: &str, text: &str) -> Vec<(usize, String, String)>;

    /// Returns the values that set a broker property; `None` if the document is not for a Kafka chart.
    fn chart_keys(&self, file: &str, document: &Node, property: &str) -> Option<ChartKeys>;

    /// Returns the check before maintenance, if the command has one next to its run.
    fn check(&self) -> Option<&dyn Recheck> {
        None
    }
}

/// The origin of a scenario without files: a built-in one, or one that a program has made.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoFiles;

impl Origin for NoFiles {
    fn census(&self, _: ClusterId) -> Option<&Census> {
        None
    }

    fn files(&self) -> &[InputFile] {
        &[]
    }

    fn overrides(&self) -> &[String] {
        &[]
    }

    fn properties(&self, _: &str, _: &str) -> Vec<(usize, String, String)> {
        Vec::new()
    }

    fn chart_keys(&self, _: &str, _: &Node, _: &str) -> Option<ChartKeys> {
        None
    }
}

/// A file of the input.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent findings of the importers")]
pub struct InputFile {
    /// Its path, as the user gave it.
    pub name: String,
    /// Its content.
    pub text: String,
    /// Its kind; `None` if no instruction concerns it.
    pub kind: Option<Kind>,
    /// Whether it is YAML.
    pub is_yaml: bool,
    /// Whether it is Terraform.
    pub is_terraform: bool,
    /// Whether it configures producers.
    pub is_producer: bool,
    /// Whether it configures consumers.
    pub is_consumer: bool,
}

/// The subject of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A broker or a KRaft controller.
    Broker,
    /// A ZooKeeper ensemble.
    Ensemble,
    /// A producer or a consumer.
    Client,
    /// MirrorMaker 2.
    MirrorMaker,
    /// Topics.
    Topics,
    /// A whole cluster, as in a Compose file, a manifest or a scenario.
    Description,
    /// A deployment by a tool such as Ansible.
    Deployment,
}

/// The values with which a chart sets a broker property.
#[derive(Clone, Copy, Debug)]
pub struct ChartKeys {
    /// The key of the chart's values within those of a parent chart.
    pub root: Option<&'static str>,
    /// The property's own value, if this version of the chart has one.
    pub named: Option<&'static str>,
    /// The value that takes any property.
    pub extra: &'static str,
}
