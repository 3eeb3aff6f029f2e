//! Turns a built-in scenario or the user's files, with their corrections, into a cluster or an experiment.

use std::path::{Path, PathBuf};

use faultline_audit_core::sample::light_load;
use faultline_audit_core::unread;
use faultline_import::{Answers, AnyKafka, Import, Remark, Sites, Sorted, Storage, Version, lines, parse_start_up};
use faultline_record::{base, file};
use faultline_report::hosted::require_jars;
use faultline_report::plan::first_seed;
use faultline_scenario::census::{self, Census};
use faultline_scenario::expect::Expect;
use faultline_scenario::mirror::LagBound;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::units::parse_span;
use faultline_scenario::{Scenario, library};
use faultline_types::time::Span;
use faultline_types::zk::release::ZooKeeperRelease;
use serde::Deserialize;

use crate::catalogue::{LAYOUTS, QUESTIONS};
use crate::experiment::{Experiment, Opened};
use crate::files::Files;

/// The fault phase of an experiment that starts without faults. A later fault extends it.
const FAULT_PHASE: Span = Span::from_secs(90);

/// A cluster as the user has chosen it.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Source {
    /// A built-in scenario, instead of files.
    library: Option<String>,
    /// The name of a question of the start page, instead of either.
    question: Option<String>,
    files: Files,
    corrections: Corrections,
}

/// Replacements for the importers' guesses, as typed. An empty one keeps the guess.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Corrections {
    sites: String,
    wan: String,
    brokers: String,
    broker_start_up: String,
    kafka_version: String,
    zookeeper_version: String,
    /// One `KEY=VALUE` per line.
    settings: String,
}

/// Parses the value of a flag, unless it is empty.
pub(crate) fn flag<T>(
    name: &str,
    text: &str,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<Option<T>, String> {
    let text = text.trim();
    (!text.is_empty()).then(|| parse(text).map_err(|why| format!("{name} {text}: {why}"))).transpose()
}

pub(crate) fn span(text: &str) -> Result<Span, String> {
    parse_span(text).ok_or_else(|| "expected a number with a unit, such as 15ms or 60s".to_owned())
}

/// Parses one `KEY=VALUE` per line.
pub(crate) fn settings(text: &str) -> Result<Vec<(String, String)>, String> {
    let pair = |line: &str| match line.split_once('=') {
        Some((key, value)) if !key.trim().is_empty() => Ok((key.trim().to_owned(), value.trim().to_owned())),
        _ => Err(format!("--set {line}: expected KEY=VALUE, such as min.insync.replicas=2")),
    };
    text.lines().filter(|line| !line.trim().is_empty()).map(pair).collect()
}

impl Corrections {
    fn answers(&self) -> Result<Answers, String> {
        let count = |text: &str| text.parse().map_err(|_| "expected a whole number".to_owned());
        Ok(Answers {
            brokers: flag("--brokers", &self.brokers, count)?,
            kafka: flag("--kafka-version", &self.kafka_version, |text| Version::parse(text, AnyKafka::parse))?,
            zookeeper: flag("--zookeeper-version", &self.zookeeper_version, |text| {
                Version::parse(text, ZooKeeperRelease::parse)
            })?,
            sites: flag("--sites", &self.sites, Sites::parse)?.unwrap_or_default(),
            wan_delay: flag("--wan", &self.wan, span)?,
            broker_start_up: flag("--broker-start-up", &self.broker_start_up, parse_start_up)?,
            ..Answers::default()
        })
    }

    /// Returns the corrections of a scenario, which needs no importer, as settings.
    fn as_settings(&self) -> Result<Vec<(String, String)>, String> {
        for (name, value) in [("--sites", &self.sites), ("--brokers", &self.brokers)] {
            flag(name, value, |_| Err::<(), _>("applies only to a cluster's own files, not to a scenario".to_owned()))?;
        }
        let all = [
            ("wan", &self.wan),
            ("supervisor.broker_start_up", &self.broker_start_up),
            ("kafka.version", &self.kafka_version),
            ("zookeeper.version", &self.zookeeper_version),
        ];
        let given = all.into_iter().filter(|(_, value)| !value.trim().is_empty());
        Ok(given.map(|(key, value)| (key.to_owned(), value.trim().to_owned())).collect())
    }
}

impl Source {
    pub(crate) fn title(&self) -> String {
        let roots = || Vec::from_iter(self.files.roots().iter().map(|path| path.display().to_string()));
        self.library.clone().unwrap_or_else(|| first_few(&roots()))
    }

    /// Returns the path and text of the files that a recommendation may edit.
    pub(crate) fn texts(&self) -> Vec<(String, String)> {
        if self.is_scenario() {
            let text = |path: PathBuf| Some((path.display().to_string(), self.files.read(&path).ok()?));
            return self.files.roots().into_iter().filter_map(text).collect();
        }
        Sorted::read(&self.files, &self.files.roots()).map(|files| files.editable()).unwrap_or_default()
    }

    /// Returns the files and censuses from which the instructions of a fix are written.
    pub(crate) fn origin(&self) -> Result<faultline_audit::Files, String> {
        if self.files.roots().is_empty() || self.replay_file().is_some() {
            return Ok(faultline_audit::Files::default());
        }
        Ok(faultline_audit::Files::new(&self.texts(), &self.import()?.censuses))
    }

    /// Returns whether the source is a scenario, and not files for the importers.
    pub(crate) fn is_scenario(&self) -> bool {
        self.library.is_some() || !self.scenario_files().is_empty()
    }

    /// Returns whether it describes a run and not just a cluster: a replay file, or a scenario with explicit faults.
    pub(crate) fn is_run(&self) -> bool {
        self.replay_file().is_some()
            || self.is_scenario() && self.import().is_ok_and(|it| !it.scenario.faults.is_empty())
    }

    fn replay_file(&self) -> Option<(&Path, &[u8])> {
        let is_dropped_itself = |path: &Path| path.iter().count() == 1;
        self.files.iter().find(|(path, bytes)| is_dropped_itself(path) && file::is_replay(bytes))
    }

    /// Returns the dropped scenario files that are not the base of another.
    fn scenario_files(&self) -> Vec<PathBuf> {
        let read = |path: PathBuf| Some((base::of_scenario_file(&self.files.read(&path).ok()?)?, path));
        let all: Vec<_> = self.files.roots().into_iter().filter_map(read).collect();
        let is_base =
            |path: &Path| all.iter().any(|(base, it)| it != path && Path::new(base).file_name() == path.file_name());
        all.iter().map(|(_, path)| path.clone()).filter(|path| !is_base(path)).collect()
    }

    /// Returns the cluster with the corrections applied.
    pub(crate) fn import(&self) -> Result<Import, String> {
        let (mut import, mut pairs) = match (&self.library, &self.scenario_files()[..]) {
            (Some(name), _) => {
                let scenario = library::find(name)?.scenario().map_err(|errors| lines(&errors))?;
                (Import::of(scenario), self.corrections.as_settings()?)
            }
            (None, []) => (self.import_files()?, Vec::new()),
            (None, [path]) => (self.read_scenario(path)?, self.corrections.as_settings()?),
            (None, [_, path, ..]) => return Err(format!("{}: expected one scenario at a time", path.display())),
        };
        pairs.extend(settings(&self.corrections.settings)?);
        // The audit lists the guesses that the settings leave open.
        let guesses = import.censuses.iter().flat_map(|census| &census.guesses);
        let guesses: Vec<String> = guesses.map(|guess| Remark::of_guess(guess).to_string()).collect();
        import.remarks.retain(|remark| !guesses.contains(&remark.to_string()));
        let fills = Vec::from_iter(pairs.extract_if(.., |(key, _)| key.contains('@')));
        if !fills.is_empty() {
            let checked = fills.iter().try_for_each(unread::check_fill);
            let warnings = checked.and_then(|()| unread::fill(&mut import.scenario, &mut import.censuses, &fills));
            import.remarks.extend(warnings.map_err(|why| format!("--set {why}"))?.into_iter().map(Remark::notice));
        }
        if !pairs.is_empty() {
            let changed = census::with_settings(&import.scenario, &mut import.censuses, &pairs);
            import.scenario = changed.map_err(|why| format!("--set {why}"))?;
        }
        require_jars(&import.scenario)?;
        Ok(import)
    }

    fn import_files(&self) -> Result<Import, String> {
        let (files, answers) = (&self.files, self.corrections.answers()?);
        let mut sorted = Sorted::read(files, &files.roots())?.complete(files)?;
        let import = match sorted.on_assumed_brokers(files, &answers)? {
            None => sorted.import(files, "imported", &answers)?,
            assumed => assumed,
        };
        let mut import = import.ok_or("expected the files of a cluster, a scenario or a replay file")?;
        if !self.corrections.sites.trim().is_empty() {
            import.keep_racks();
        }
        Ok(import)
    }

    fn read_scenario(&self, path: &Path) -> Result<Import, String> {
        let files = &self.files;
        let mut others = files
            .roots()
            .into_iter()
            .filter(|it| files.read(it).ok().and_then(|it| base::of_scenario_file(&it)).is_none());
        if let Some(other) = others.next() {
            let what = "has a cluster of its own; drop either the scenario or the cluster's files";
            return Err(format!("{}: {} {what}", other.display(), path.display()));
        }
        let find = |name: &str| match base::is_path(name) {
            true => files.read(Path::new(name)),
            false => library::find(name).map(|entry| entry.text.to_owned()),
        };
        let parsed = census::parse(&path.display().to_string(), &files.read(path)?, &find);
        parsed.map(|(scenario, censuses)| Import::new(scenario, censuses)).map_err(|errors| lines(&errors))
    }

    /// Returns the experiment to start from: a replay file's run, a scenario as written, or a healthy sample of a cluster.
    pub(crate) fn open(&self) -> Result<Opened, String> {
        if let Some((path, bytes)) = self.replay_file() {
            return Opened::of_record(&file::from_bytes(path, bytes).map_err(|error| error.to_string())?);
        }
        if let Some(name) = &self.question {
            return question(name);
        }
        let Import { mut scenario, censuses, .. } = self.import()?;
        if LAYOUTS.iter().any(|(name, ..)| self.library.as_deref() == Some(name)) {
            scenario = small(&scenario)?;
        } else if self.library.is_none() && scenario.faults.is_empty() && scenario.cluster.has_kafka() {
            scenario = crate::audit::sample(scenario, censuses)?;
            scenario.phases.faults = FAULT_PHASE;
        }
        Experiment::check(&scenario)?;
        Ok(Opened::new(Experiment::of(&scenario, first_seed(&scenario).into())))
    }
}

fn question(name: &str) -> Result<Opened, String> {
    let question = QUESTIONS.iter().find(|it| it.name == name).ok_or_else(|| format!("there is no question {name}"))?;
    let scenario = Scenario::parse(name, question.scenario).map_err(|errors| lines(&errors))?;
    let scenario = without_limits(scenario.with_setting("offsets.topic.num.partitions", "3")?);
    Ok(Opened::new(Experiment::of(&scenario, first_seed(&scenario).into())))
}

/// Removes the expectations and the limits on mirror lag. The visitor has not written them, and is about to add faults
/// that they do not foresee.
fn without_limits(scenario: Scenario) -> Scenario {
    let mut scenario = scenario.in_each_cluster(|one| one.expect = Expect::default());
    for mirror in &mut scenario.mirrors {
        mirror.lag = LagBound::default();
    }
    scenario
}

/// Returns a layout that runs within a second, with few partitions and a light load. It has no faults, unless they
/// belong to an operator's steps.
fn small(layout: &Scenario) -> Result<Scenario, String> {
    let few = layout.with_setting("offsets.topic.num.partitions", "3")?.in_each_cluster(|it| it.limit_topics(1, 4));
    let light = Scenario { faults: layout.faults.clone(), chaos: None, ..light_load(&few, Census::of(&few)) };
    let mut scenario = without_limits(light);
    if scenario.faults.iter().all(|planned| planned.fault.operation().is_none()) {
        (scenario.faults, scenario.description) = Default::default();
        scenario.phases.faults = FAULT_PHASE;
    }
    Ok(scenario)
}
