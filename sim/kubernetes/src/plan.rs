//! Resolves the flags to the settings of a Job, and refuses campaigns that a Job cannot run.

use std::time::Duration;

use faultline_analysis::timeline::grouped;
use faultline_campaigns::fuzz::baseline::Baseline;
use faultline_campaigns::fuzz::spec::{Spec, Strategy};
use faultline_campaigns::fuzz::task::Task;
use faultline_campaigns::fuzz::{memory, shards};
use faultline_report::hosted::is_hosted;
use faultline_report::result::gates::Gates;
use faultline_report::text::command::quoted;
use faultline_scenario::Scenario;
use faultline_types::fingerprint::Fingerprint;

use super::error::Error;
use super::log::MAX_SEEDS;
use super::options::Options;
use super::shard_list::MAX_SHARDS;

/// Seeds per shard if `--shards` is not given.
const DEFAULT_SEEDS_PER_SHARD: u64 = 1_000;
/// The same on Kafka's own code, where a seed takes seconds and a pod first prepares its JVM for a minute or two.
const HOSTED_SEEDS_PER_SHARD: u64 = 100;
/// Memory of the JVMs that one thread needs for one build of Kafka.
const JVM_MEBIBYTES: u64 = 4_096;
/// The API server's limit on the data of a ConfigMap.
const MAX_CONFIG_MAP_BYTES: usize = 1 << 20;
/// Memory of a pod in addition to that of its runs.
const BASE_MEBIBYTES: u64 = 256;
/// Memory of a run in addition to its estimate, which covers only the records and partitions of the base scenario.
/// The largest of 30,000 generated runs of `kraft-stretch-cluster` took 480 MiB.
const RUN_MEBIBYTES: u64 = 640;

/// A campaign as a Job.
#[derive(Debug)]
pub struct JobPlan {
    pub(crate) options: Options,
    /// Name of the Job and its ConfigMap. It follows from the campaign, so the same command finds the Job again.
    pub(crate) name: String,
    pub(crate) task: Task,
    /// The task as JSON.
    pub(crate) task_text: String,
    /// Parallel runs in a pod.
    pub(crate) threads: u64,
    /// Memory of a pod.
    pub(crate) mebibytes: u64,
    /// The flags with which a pod finds Kafka's jars; empty for the models.
    pub(crate) jars: Vec<String>,
}

impl JobPlan {
    /// Plans the Job. Cases are generated from `base`.
    ///
    /// # Errors
    /// The campaign cannot be divided as the flags ask, or exceeds a size limit.
    pub fn new(
        options: Options,
        spec: &Spec,
        base: &Scenario,
        diagnoses: bool,
        gates: &Gates,
        time: Option<Duration>,
    ) -> Result<Self, Error> {
        let (Some(to), None) = (spec.to, time) else {
            let why = "a retried shard must run the same seeds; give a range with --seeds instead";
            return Err(Error::Input(format!("--for cannot be used with --kubernetes: {why}")));
        };
        if spec.strategy != Strategy::Random {
            let why = "guided search learns from all of its cases, so it cannot be divided into shards";
            return Err(Error::Input(format!("--strategy guided cannot be used with --kubernetes: {why}")));
        }

        let per_shard = if is_hosted(base) { HOSTED_SEEDS_PER_SHARD } else { DEFAULT_SEEDS_PER_SHARD };
        let task = Task {
            spec: spec.clone(),
            diagnoses,
            gates: *gates,
            shards: shard_count(options.shards, spec, (to - spec.from).div_ceil(per_shard))?,
        };
        let task_text = serde_json::to_string(&task).map_err(anyhow::Error::from)?;
        if task_text.len() > MAX_CONFIG_MAP_BYTES {
            return Err(Error::Input(format!(
                "--kubernetes: the scenario takes {} bytes, but a ConfigMap holds only {}; use --shard and `sim merge`",
                grouped(task_text.len() as u64),
                grouped(MAX_CONFIG_MAP_BYTES as u64)
            )));
        }

        let identity = serde_json::to_string(&(spec, diagnoses, gates)).map_err(anyhow::Error::from)?;
        let name = format!("{}-{:016x}", options.job_prefix, Fingerprint::of(&identity));

        let threads = options.cpu.div_ceil(1000);
        let builds = u64::from(is_hosted(base)) + u64::from(Baseline::of(spec).is_some());
        let per_run = RUN_MEBIBYTES + builds * JVM_MEBIBYTES + 2 * (memory::estimate(base) >> 20);
        let mebibytes =
            options.memory.unwrap_or_else(|| per_run.saturating_mul(threads).saturating_add(BASE_MEBIBYTES));
        Ok(Self { options, name, task, task_text, threads, mebibytes, jars: Vec::new() })
    }

    /// Gives the pods the flags that name Kafka's jars.
    #[must_use]
    pub fn with_jars(self, jars: Vec<String>) -> Self {
        Self { jars, ..self }
    }

    /// Formats the flags that cannot change while the Job exists.
    pub(crate) fn fixed_flags(&self) -> String {
        let mut flags = vec![
            ("--image", self.options.image.clone()),
            ("--shards", self.task.shards.to_string()),
            ("--cpu", format!("{}m", self.options.cpu)),
            ("--memory", format!("{}Mi", self.mebibytes)),
        ];
        flags.extend(
            self.options.node_selector.iter().map(|(key, value)| ("--node-selector", format!("{key}={value}"))),
        );
        flags.extend(self.options.image_pull_secret.clone().map(|secret| ("--image-pull-secret", secret)));
        quoted(flags.iter().flat_map(|(flag, value)| [flag, value.as_str()]))
    }
}

/// Returns the number of shards for a campaign, near `usual` unless it is given. Each shard has a seed, and its results fit in a log.
fn shard_count(given: Option<u64>, spec: &Spec, usual: u64) -> Result<u64, Error> {
    let most = shards::most(spec);
    let fewest = most.div_ceil(MAX_SEEDS / spec.configuration.seeds_per_world());
    let count = given.unwrap_or_else(|| usual.min(most).min(MAX_SHARDS));

    let range = spec.seeds();
    let limit = grouped(MAX_SEEDS);
    let why = if fewest > MAX_SHARDS {
        format!("--seeds {range}: a Job has at most {} shards of {limit} seeds; split the range", grouped(MAX_SHARDS))
    } else if count < fewest {
        format!(
            "--shards {count}: a pod reports its results in its log, which limits a shard to {limit} seeds; the seeds \
             {range} need at least --shards {fewest}"
        )
    } else if count > most {
        format!(
            "--shards {count}: the seeds {range} allow at most --shards {most}. {}",
            shards::seeds_needed(spec, count)
        )
    } else {
        return Ok(count);
    };
    Err(Error::Input(why))
}
