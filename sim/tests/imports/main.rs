//! `sim import` on deployments: the topology that it builds, and what it reports.

mod samples;
mod saved;
mod sites;
mod terraform;
mod topics;
mod unread;
mod values;

use std::fs;
use std::path::Path;
use std::process::Command;

use models::kafka::config::BrokerConfig;
use scenarios::Scenario;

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
    let output = Command::new(env!("CARGO_BIN_EXE_sim")).current_dir(directory).args(args).output().unwrap();
    let [out, errors] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    match output.status.code() {
        Some(0) => Ok(out),
        Some(2) => Err(errors),
        other => panic!("{args:?} exits with {other:?}:\n{out}{errors}"),
    }
}

fn import_in(directory: &Path, args: &[&str]) -> Result<Import, String> {
    let yaml = sim(directory, &[&["import"], args].concat())?;
    let remarks: Vec<&str> = yaml.lines().map_while(|line| line.strip_prefix("# ")).collect();
    Ok(Import { remarks: remarks.join("\n"), yaml })
}

/// Writes `files` into a new directory and runs `sim import ARGS` there.
fn try_import(files: &[(&str, &str)], args: &[&str]) -> Result<Import, String> {
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let path = directory.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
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
