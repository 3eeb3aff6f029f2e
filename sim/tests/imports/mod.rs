//! `sim import` on deployments: the topology that it builds, and what it reports.

mod boundaries;
mod census;
mod charts;
mod ineffective;
mod inputs;
mod json;
mod machines;
mod mirrored;
mod mutations;
mod projects;
mod reassignment;
mod releases;
mod renderers;
mod repositories;
mod samples;
mod saved;
mod settle;
mod sites;
mod terraform;
mod terraform_owners;
mod topics;
mod undecided;
mod unread;
mod unusable;
mod values;

use std::path::Path;

use models::kafka::config::BrokerConfig;
use scenarios::Scenario;

use crate::common::{assert_exit, errors, test_dir, write};

/// The output of a successful import.
struct Import {
    /// The comments at the top of the scenario.
    remarks: String,
    yaml: String,
}

impl Import {
    /// The printed sites, separated by ` | `.
    fn sites(&self) -> String {
        self.remarks.lines().filter_map(|line| line.strip_prefix("  ")).collect::<Vec<_>>().join(" | ")
    }

    fn scenario(&self) -> Scenario {
        Scenario::parse("imported.yaml", &self.yaml).unwrap_or_else(|errors| panic!("{errors:?}\n{}", self.yaml))
    }

    fn broker(&self) -> BrokerConfig {
        self.scenario().cluster.kafka.brokers.remove(0).config
    }

    /// The lines about what was not imported, without their label.
    fn unread(&self) -> Vec<&str> {
        self.remarks.lines().filter_map(|line| line.strip_prefix("not imported: ")).collect()
    }

    #[track_caller]
    fn reports(&self, text: &str) {
        assert!(self.remarks.contains(text), "no `{text}` in:\n{}", self.remarks);
    }
}

/// Runs `sim` in a directory. Returns its standard output, or its standard error if it refuses the input.
fn sim(directory: &Path, args: &[&str]) -> Result<String, String> {
    let output = crate::common::sim(directory, args);
    if output.status.code() == Some(2) { Err(errors(&output)) } else { Ok(assert_exit(&output, 0)) }
}

fn import_in(directory: &Path, args: &[&str]) -> Result<Import, String> {
    let yaml = sim(directory, &[&["import"], args].concat())?;
    let remarks: Vec<&str> = yaml.lines().map_while(|line| line.strip_prefix("# ")).collect();
    Ok(Import { remarks: remarks.join("\n"), yaml })
}

/// Writes `files` into a new directory and runs `sim import ARGS` there.
fn try_import(files: &[(&str, &str)], args: &[&str]) -> Result<Import, String> {
    let directory = test_dir();
    for (name, text) in files {
        write(directory.path(), name, text);
    }
    import_in(directory.path(), args)
}

/// Imports all of `files`.
#[track_caller]
fn import(files: &[(&str, &str)]) -> Import {
    let names: Vec<&str> = files.iter().map(|(name, _)| *name).collect();
    try_import(files, &names).unwrap_or_else(|errors| panic!("{errors}\n{files:#?}"))
}

/// Returns a Strimzi resource as four lines plus a document separator. `metadata` and `spec` are the contents of YAML
/// flow mappings.
fn strimzi(kind: &str, metadata: &str, spec: &str) -> String {
    format!("apiVersion: kafka.strimzi.io/v1beta2\nkind: {kind}\nmetadata: {{{metadata}}}\nspec: {{{spec}}}\n---\n")
}

/// Like [`strimzi`], for Confluent for Kubernetes.
fn confluent(kind: &str, metadata: &str, spec: &str) -> String {
    strimzi(kind, metadata, spec).replace("kafka.strimzi.io/v1beta2", "platform.confluent.io/v1beta1")
}
