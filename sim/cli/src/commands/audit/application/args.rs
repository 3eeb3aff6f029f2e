//! The flags of `sim audit -- COMMAND`.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Args, value_parser};
use faultline_types::time::Span;

use crate::commands::serve::security::SecurityArgs;
use crate::options::gate;

const HEADING: &str = "Application (with `-- COMMAND`)";

#[derive(Debug, Default, Args)]
pub(crate) struct ApplicationArgs {
    /// An application to audit instead of the cluster. It gets KAFKA_BOOTSTRAP_SERVERS, FAULTLINE_INSTANCE (from 0),
    /// FAULTLINE_SITE and FAULTLINE_RUN_DIR (a new directory per failure). `--rate` (10) and `--partitions` then apply
    /// to its input, `--duration` (90s) to each failure, and `--jobs 0` runs as many failures at once as the machine
    /// can take. With --kafka-jars, `java -jar FILE` or `java -cp PATH CLASS` runs inside the simulation.
    #[arg(last = true, value_name = "COMMAND")]
    pub(crate) command: Vec<OsString>,
    #[command(flatten)]
    pub(super) traffic: TrafficArgs,
    /// A shell command that checks each run after the application has stopped. FAULTLINE_RUN_DIR has the ids of the
    /// input in `input.txt`, and the logs. It must exit with 0, and may end with a line such as
    /// `{"expected": 700, "missing": 3, "duplicated": 0}`.
    #[arg(long, value_name = "COMMAND", requires = "command", help_heading = HEADING)]
    pub(super) verify: Option<String>,
    /// Run only these failures after the baseline, such as `zone-a-lost,killed-after-commit`.
    #[arg(long, value_name = "FAILURE", value_delimiter = ',', requires = "command", help_heading = HEADING)]
    pub(super) failures: Vec<String>,
    /// Maximum number of duplicates per failure. Default for an application: those that at-least-once delivery
    /// implies, or none if the results are written in transactions.
    #[arg(long, value_name = "N", help_heading = gate::HEADING)]
    pub(super) max_duplicates: Option<u64>,
    /// Let the application run until it exits. Without an input, an exit with 0 during the baseline implies this.
    #[arg(long, requires = "command", conflicts_with_all = ["input_topic", "feed"], help_heading = HEADING)]
    pub(super) wait_for_exit: bool,
    /// A new or empty directory for logs and replay files. Default: `audit-1`, or the next free number.
    #[arg(long, value_name = "DIR", requires = "command", help_heading = HEADING)]
    pub(super) out_dir: Option<PathBuf>,
    /// Also write a JUnit XML report, with one test per failure.
    #[arg(long, value_name = "FILE", requires = "command", help_heading = HEADING)]
    pub(super) junit: Option<PathBuf>,
    #[command(flatten)]
    pub(super) security: SecurityArgs,
}

/// The flags that `sim fuzz -- COMMAND` has too.
#[derive(Debug, Default, Args)]
pub(crate) struct TrafficArgs {
    /// Write numbered records to this topic. Without it, the application must make its own traffic. With
    /// `--feed`, it is repeatable.
    #[arg(long, value_name = "TOPIC", requires = "command", help_heading = HEADING)]
    pub(super) input_topic: Vec<String>,
    /// A shell command that writes the input with your own producer and serialiser. It gets KAFKA_BOOTSTRAP_SERVERS, and
    /// on each line of its standard input an id to put into one record. Results of the same key must keep their order.
    /// With --kafka-jars, a URL instead, such as `http://localhost:8080/orders/{id}`: each record is a POST to an instance.
    #[arg(long, value_name = "COMMAND", requires = "command", help_heading = HEADING)]
    pub(super) feed: Option<String>,
    /// The value of an input record. `{id}` becomes a number of ten digits, which is also the key.
    #[arg(long, value_name = "TEXT", default_value = r#"{"id": {id}}"#, requires = "command", help_heading = HEADING)]
    pub(super) input_value: String,
    /// Expect each input record's id in the key, value or headers of a record in this topic. Repeat it for further
    /// outputs, or for a dead-letter topic. The first output is the main one, and must not stay empty.
    #[arg(long, value_name = "TOPIC", requires = "command", help_heading = HEADING)]
    pub(super) output_topic: Vec<String>,
    /// Expect each input record's id on a line of this file in FAULTLINE_RUN_DIR.
    #[arg(long, value_name = "NAME", requires = "command", help_heading = HEADING)]
    pub(super) output_file: Option<PathBuf>,
    /// Number of instances, which are spread across the sites.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = value_parser!(u8).range(1..=32), requires = "command", help_heading = HEADING)]
    pub(super) instances: u8,
    /// The sites of the instances, separated by commas. Default: those with brokers.
    #[arg(long, value_name = "SITE", value_delimiter = ',', requires = "command", help_heading = HEADING)]
    pub(super) site: Vec<String>,
    /// Time that the application gets to start, and to catch up after a failure.
    #[arg(long, value_name = "SPAN", default_value = "2m", value_parser = gate::span, requires = "command", help_heading = HEADING)]
    pub(super) timeout: Span,
}
