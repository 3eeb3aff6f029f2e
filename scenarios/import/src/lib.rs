//! Imports a cluster from its configuration files, such as each broker's `server.properties` and `zoo.cfg`.
//!
//! Simulated properties are applied, and an invalid value is an error as it is in the real system. All other properties
//! are listed as not simulated, so that users do not assume they had an effect.
//!
//! # The path of an import
//!
//! 1. `search` turns the user's arguments into a list of files, and `input` reads them and sorts them by [`Kind`]
//!    ([`Sorted::read`]).
//! 2. [`clusters`] passes the files to the reader of their format. Every reader produces `Source`s: a server's
//!    properties, each with the line that sets it.
//! 3. `assemble` groups the sources into clusters. It has `properties` interpret each source as Kafka or ZooKeeper
//!    would, and `place` choose the hosts and sites.
//! 4. [`into_scenario`] adds a workload, the `topics` and the flows of `mirror_maker`. Then `clients` applies the
//!    settings of producers and consumers.
//! 5. `census` records the origin of each fact that decides an audit, and the lines that may set one but were not
//!    imported.
//!
//! [`Sorted::import`] runs steps 2 to 5. Errors and assumptions are collected in `Findings` along the way, and
//! `remarks` turns the assumptions into the lines that the user reads.
//!
//! # Readers
//!
//! | Module | Input |
//! |---|---|
//! | `properties` | `server.properties` and `zoo.cfg` |
//! | `ansible` | Inventories, variables, playbooks and Jinja templates |
//! | `setup` | Shell scripts and Ansible modules that write or edit configuration files |
//! | `compose` | Docker Compose projects, and scripts that call `docker run` |
//! | `kubernetes` | Workloads, Helm values, and the resources of Strimzi and Confluent for Kubernetes |
//! | `container` | The image, variables, command and mounts of a container, for `compose` and `kubernetes` |
//! | `supervisor` | Probes, grace periods and restart policies, for `kubernetes` and from systemd units |
//! | `terraform` | Amazon MSK, in HCL or in the output of `terraform show -json` |
//!
//! `reassignment` applies a plan of `kafka-reassign-partitions` to an imported cluster. `imported` defines
//! [`ImportedCluster`] and its findings, and `compat` has the released functions that pass remarks as plain text.

mod ansible;
mod assemble;
mod census;
mod clients;
mod compat;
mod compose;
mod container;
mod imported;
mod input;
mod kubernetes;
mod mirror_maker;
mod place;
mod properties;
mod reassignment;
mod remarks;
mod search;
mod setup;
mod supervisor;
mod terraform;
mod topics;

pub use self::assemble::several::{File, Files, Imported, clusters, into_scenario, live_cluster};
pub use self::census::evidence::Import;
pub use self::census::factor::{drop_settled_factor, replaced_default_factor};
pub use self::census::statements::extreme_value;
pub use self::input::answers::{Answers, AnyKafka, Sites, Version, parse_start_up};
pub use self::input::describe::FILE_MARK;
pub use self::input::detect::{Kind, dynamic_config_file, is_setup, is_values_of_known_chart, is_yaml, kind};
use self::input::detect::{kind_as_written, kind_of_options};
pub use self::input::sorted::{Sorted, borrowed, lines, program};
pub use self::input::storage::{HEAD, Storage};
pub use self::input::variants::variants;
pub use self::kubernetes::helm::{ChartKeys, chart_keys};
use self::properties::source::Source;
pub use self::properties::unmodelled::keep_unmodelled_properties;
pub use self::remarks::escape::escape_controls;
use self::remarks::findings::{Findings, Note, NoteKind, Place};
pub use self::remarks::summary::summary;
pub use clients::{configures_consumer, configures_producer};
pub use compat::{clients, is_detail, topics};
pub use imported::{Assumption, ImportError, ImportedCluster, NotModelled, NotSimulatedAt};
pub use mirror_maker::MIRRORS_NOTHING;
pub use reassignment::{apply_reassignment, is_reassignment};
pub use remarks::{Remark, RemarkKind};
pub use terraform::is_terraform;
pub use topics::{
    DEFAULT_MAX_PARTITIONS, DescribedPartition, LIVE_TOPICS, MOST_PARTITIONS, add_live_topic, apply_topics,
    assumed_brokers, is_listing, is_topics, listing_filter,
};

/// Name of the project file. It describes a deployment, and is no part of one.
pub const PROJECT_FILE: &str = "faultline.yaml";
/// All names that the project file may have.
pub const PROJECT_FILES: [&str; 2] = [PROJECT_FILE, "faultline.yml"];

/// Parses a Java properties file into its lines, keys and values.
///
/// # Errors
/// A line has a malformed escape.
pub fn properties(file: &str, text: &str) -> Result<Vec<(usize, String, String)>, Vec<ImportError>> {
    let (properties, errors) = properties::read(file, text);
    if errors.is_empty() {
        Ok(properties.into_iter().map(|property| (property.line, property.key, property.value)).collect())
    } else {
        Err(errors)
    }
}

/// Number of ZooKeeper servers to assume if no file specifies it.
const UNKNOWN_SERVERS: usize = 3;
/// Maximum number of brokers in a cluster. A scenario cannot hold more processes.
const MAX_BROKERS: usize = 10_000;
/// Maximum number of containers or pods that one `replicas` field creates.
const MAX_REPLICAS: usize = 1_000;

/// Imports a cluster from its broker files and one `zoo.cfg`, each given as path (for messages) and text.
///
/// # Errors
/// All errors found in the files.
pub fn cluster(brokers: &[(&str, &str)], zoo: (&str, &str)) -> Result<ImportedCluster, Vec<ImportError>> {
    files(brokers, &[zoo], &Answers::default())
}

/// Imports a cluster from its broker and ZooKeeper files. There may be one ZooKeeper file for all servers, one per
/// server, or none.
///
/// # Errors
/// All errors found in the files.
pub fn files(
    brokers: &[(&str, &str)],
    ensemble: &[(&str, &str)],
    answers: &Answers,
) -> Result<ImportedCluster, Vec<ImportError>> {
    let mut findings = Findings::default();
    let mut read = |files: &[(&str, &str)]| -> Vec<Source> {
        files.iter().map(|(file, text)| properties::script::source(file, text, &mut findings)).collect()
    };
    let brokers = read(brokers);
    let ensemble = read(ensemble);
    assemble::import(brokers, &ensemble, answers, findings).map(|(cluster, ..)| cluster)
}

/// Reads a file by its path, or returns `None` if it does not exist.
///
/// A path that ends with `/` selects all YAML files of a directory, and a path that ends with `*.SUFFIX` selects all
/// files with that suffix. One that ends with `/**` selects Ansible's variable files in a directory and below. Several
/// files are returned as one text. Each may be preceded by a line with [`FILE_MARK`] and its path.
pub type Beside<'a> = &'a dyn Fn(&str) -> Option<String>;

#[cfg(test)]
mod tests;
