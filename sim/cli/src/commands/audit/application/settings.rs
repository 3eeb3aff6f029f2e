//! Checks the flags of an application audit, and turns them into its settings. An audit takes minutes, so everything is
//! checked before it begins.

use std::ffi::OsString;
use std::io::ErrorKind;
use std::net::Ipv4Addr;
use std::ops::RangeInclusive;
use std::path::{Component, Path, PathBuf};

use faultline_audit_core::failure::{self, without_faults};
use faultline_gateway::net::Options;
use faultline_harness::plan::{self, Case, Goal, Input, Settings};
use faultline_harness::run::RealTime;
use faultline_scenario::Scenario;
use faultline_scenario::nearest::{self, after_hint};
use faultline_scenario::units::show_span;
use faultline_types::time::Span;

use super::{ApplicationArgs, TrafficArgs};
use crate::commands::audit::capacity::LoadArgs;
use crate::commands::audit::{AuditArgs, AuditOptions};
use crate::commands::serve::security::{Credentials, SecurityArgs};
use crate::commands::serve::topics::{self, NewTopic};
use crate::options::changes::Changes;
use crate::options::invocation::Invocation;
use crate::options::{gate, repeat};
use crate::{Failure, output};

const DEFAULT_RATE: u32 = 10;
/// Clients commonly time out after 30, 45 or 60 s. A limit near one of those would make the verdict a matter of chance.
pub(crate) const DEFAULT_OUTAGE: Span = Span::from_secs(75);
/// Every run keeps all its records in memory.
const MAX_RATE: u32 = 1_000;
const MAX_STORED: u64 = 1_000_000_000;
const HOUR: Span = Span::from_secs(3_600);
/// The topic that stands for HTTP input in the ledger.
const HTTP_TOPIC: &str = "http-requests";
/// The ids of the flags that only the audit of a cluster has.
const OF_CLUSTER: [&str; 7] = ["out", "show", "survive", "plan_dir", "goal_only", "emergency", "topics"];

/// An application and its input, as the flags of `sim audit` or `sim fuzz` give them.
pub(crate) struct Subject<'a> {
    pub(crate) command: &'a [OsString],
    pub(crate) traffic: &'a TrafficArgs,
    pub(crate) changes: &'a Changes,
}

impl Subject<'_> {
    /// Returns the settings, and the cluster with its simulated clients. `length` is that of a failure without
    /// `--duration`.
    pub(crate) fn settings(
        &self,
        cluster: &Scenario,
        seed: u64,
        (goal, length): (Goal, Span),
        invocation: &Invocation,
    ) -> Result<(Settings, Scenario), Failure> {
        let Self { command, traffic: own, changes } = *self;
        self.check(invocation)?;
        if !cluster.others.is_empty() || !cluster.cluster.has_kafka() {
            let why = "an application audit needs exactly one Kafka cluster; `serve` takes several";
            return Err(Failure::Input(format!("{}: {why}", cluster.name)));
        }
        let mut cluster = without_faults(cluster);
        let known = Changes { known_breaches: changes.known_breaches.clone(), ..Changes::default() };
        crate::options::plan::change(&mut cluster, &known, invocation)?;

        let mut served = cluster.for_applications(seed).map_err(Failure::Input)?;
        let is_file_first = invocation.typed.is_file_first;
        let input = self.has_input().then(|| input(&mut served.scenario, changes, own, is_file_first)).transpose()?;
        let mut sites = plan::broker_sites(&cluster);
        if !own.site.is_empty() {
            let named: Vec<_> =
                served.sites.iter().map(|(site, _)| (cluster.topology.site_name(*site).to_owned(), *site)).collect();
            sites = own.site.iter().map(|name| find("--site", name, &named).copied()).collect::<Result<_, _>>()?;
        }
        let failure_length = match &changes.duration {
            Some(text) => gate::span(text).map_err(|why| Failure::Input(format!("--duration {text}: {why}")))?,
            None => length,
        };

        let settings = Settings {
            cluster: served,
            program: command[0].clone(),
            arguments: command[1..].to_vec(),
            instances: sites.into_iter().cycle().take(own.instances.into()).collect(),
            is_job: false,
            input,
            verify: None,
            failure_length: within("--duration", failure_length, Span::from_secs(1)..=HOUR)?,
            timeout: within("--timeout", own.timeout, Span::from_secs(10)..=HOUR)?,
            goal,
            directory: PathBuf::new(),
        };
        Ok((settings, cluster))
    }

    fn has_input(&self) -> bool {
        !self.traffic.input_topic.is_empty() || url(self.traffic).is_some()
    }

    fn check(&self, invocation: &Invocation) -> Result<(), Failure> {
        let Self { traffic: own, changes, .. } = *self;
        let is_simulated = invocation.jars.given().is_some();
        let needs_input =
            ["feed", "input_value", "output_topic", "output_file"].into_iter().find(|id| invocation.typed.has(id));
        let why = if url(own).is_some() && (!is_simulated || !own.input_topic.is_empty()) {
            "--feed: a URL needs --kafka-jars, and replaces --input-topic".to_owned()
        } else if url(own).is_some_and(|url| !is_local_url(url)) {
            "--feed: expected a URL of the service itself, such as http://localhost:8080/orders/{id}".to_owned()
        } else if let Some(id) = needs_input.filter(|_| !self.has_input()) {
            format!("--{}: it also needs --input-topic", id.replace('_', "-"))
        } else if is_simulated && own.feed.is_some() && url(own).is_none() {
            "--feed: a shell command cannot reach the simulation; use --input-value, or leave out --kafka-jars"
                .to_owned()
        } else if own.feed.is_some() && url(own).is_none() && invocation.typed.has("input_value") {
            "--input-value cannot be used with --feed, whose command makes the records".to_owned()
        } else if !self.has_input() && (changes.rate.is_some() || changes.partitions.is_some()) {
            "--rate and --partitions describe the input; add --input-topic".to_owned()
        } else if own.input_topic.iter().any(|input| own.output_topic.contains(input)) {
            "--output-topic: expected another topic than --input-topic".to_owned()
        } else if own.output_file.as_deref().is_some_and(|path| !is_plain(path)) {
            "--output-file: expected a name within FAULTLINE_RUN_DIR, such as processed.txt".to_owned()
        } else if own.input_topic.len() > 1 && own.feed.is_none() {
            "--input-topic: several topics need --feed, with a command that writes them".to_owned()
        } else if own.feed.as_ref().is_some_and(|script| script.trim().is_empty()) {
            "--feed: expected a shell command".to_owned()
        } else if changes.rate.is_some_and(|rate| !(1..=MAX_RATE).contains(&rate)) {
            format!("--rate: expected 1 to {MAX_RATE} records per second")
        } else {
            return Ok(());
        };
        Err(Failure::Input(why))
    }
}

fn url(traffic: &TrafficArgs) -> Option<&str> {
    traffic.feed.as_deref().filter(|feed| feed.starts_with("http://") || feed.starts_with("https://"))
}

/// Returns whether a URL names a port of the instance's own host, and needs no escapes.
fn is_local_url(url: &str) -> bool {
    let url = url.replace("{id}", "0");
    let Some(rest) = ["http://localhost", "http://127.0.0.1"].iter().find_map(|start| url.strip_prefix(start)) else {
        return false;
    };
    let (port, path) = rest.split_once('/').unwrap_or((rest, ""));
    let has_port = port.is_empty() || port.strip_prefix(':').is_some_and(|port| port.parse::<u16>().is_ok());
    has_port && path.chars().all(|letter| letter.is_ascii_alphanumeric() || "/-._~?=&,:+".contains(letter))
}

fn is_plain(path: &Path) -> bool {
    path.to_str().is_some() && path.components().all(|part| matches!(part, Component::Normal(_)))
}

/// Returns the settings of an audit in real time.
pub(super) fn real_time(seed: u64, credentials: &Credentials) -> RealTime {
    let options = Options {
        seed,
        bind: Ipv4Addr::LOCALHOST.into(),
        advertise: Ipv4Addr::LOCALHOST.to_string(),
        first_port: None,
        api_port: 0,
        max_stored: MAX_STORED,
        limits: Default::default(),
        security: credentials.server.clone(),
    };
    RealTime { options, environment: credentials.variables.clone() }
}

/// Returns the settings and the cases after the baseline.
pub(super) fn prepare(
    cluster: &Scenario,
    args: &AuditArgs,
    options: &AuditOptions,
    invocation: &Invocation,
) -> Result<(Settings, Vec<Case>), Failure> {
    let own = &options.application;
    check_flags(args, own, invocation)?;
    let enforces_outage = invocation.typed.has("max_outage");
    let goal = Goal {
        max_outage: if enforces_outage { args.max_outage } else { DEFAULT_OUTAGE },
        enforces_outage,
        max_lost: args.max_lost,
        max_duplicates: own.max_duplicates,
    };
    let length = match args.changes.duration {
        Some(_) => Span::ZERO,
        None => failure::length(within("--max-outage", args.max_outage, Span::ZERO..=HOUR / 2)?),
    };
    let subject = Subject { command: &own.command, traffic: &own.traffic, changes: &args.changes };
    let (mut settings, cluster) = subject.settings(cluster, args.seeds.0, (goal, length), invocation)?;
    (settings.is_job, settings.verify) = (own.wait_for_exit, own.verify.clone());

    let mut cases = plan::cases(&cluster, &settings);
    let names: Vec<_> = [Case::baseline()].iter().chain(&cases).map(|case| (case.slug(), ())).collect();
    let needs_input = ["writes-stalled", "writes-rejected", "backlog-at-start", "killed-before-commit"];
    let is_absent = |name: &&String| needs_input.contains(&name.as_str()) && names.iter().all(|(own, ())| own != *name);
    if let Some(name) = own.failures.iter().find(is_absent) {
        let needs = if name == "writes-rejected" { "--output-topic or --verify" } else { "--input-topic" };
        return Err(Failure::Input(format!("--failures {name}: this failure needs {needs}")));
    }
    own.failures.iter().try_for_each(|name| find("--failures", name, &names).copied())?;
    cases.retain(|case| own.failures.is_empty() || own.failures.contains(&case.slug()));
    let is_inside = |path: &&PathBuf| own.out_dir.is_some() && path.parent() == own.out_dir.as_deref();
    [&args.page, &own.junit]
        .into_iter()
        .flatten()
        .filter(|it| !is_inside(it))
        .try_for_each(|it| output::check_path(it))?;
    Ok((settings, cases))
}

fn check_flags(args: &AuditArgs, own: &ApplicationArgs, invocation: &Invocation) -> Result<(), Failure> {
    let of_cluster = OF_CLUSTER.map(str::to_owned).into_iter().chain(repeat::ids::<LoadArgs>());
    let mut real_time = repeat::ids::<SecurityArgs>().into_iter().chain(["verify".to_owned()]);
    let why = if let Some(id) = of_cluster.into_iter().find(|id| invocation.typed.has(id)) {
        let hint = "with a command, --failures selects failures and --output-topic names the output";
        format!("--{} applies only to the audit of a cluster; {hint}", id.replace('_', "-"))
    } else if invocation.typed.has("seeds") && args.seeds.1 - args.seeds.0 > 1 {
        "--seeds: an application meets each failure once; give one seed, such as 7..8".to_owned()
    } else if own.verify.as_ref().is_some_and(|script| script.trim().is_empty()) {
        "--verify: expected a shell command".to_owned()
    } else if let Some(id) = real_time.find(|id| invocation.jars.given().is_some() && invocation.typed.has(id)) {
        format!("--{} needs an audit in real time; leave out --kafka-jars", id.replace('_', "-"))
    } else {
        return Ok(());
    };
    Err(Failure::Input(why))
}

fn within(flag: &str, span: Span, valid: RangeInclusive<Span>) -> Result<Span, Failure> {
    let error =
        || Failure::Input(format!("{flag}: expected {} to {}", show_span(*valid.start()), show_span(*valid.end())));
    valid.contains(&span).then_some(span).ok_or_else(error)
}

fn find<'a, T>(flag: &str, wanted: &str, all: &'a [(String, T)]) -> Result<&'a T, Failure> {
    all.iter().find(|(name, _)| name == wanted).map(|(_, found)| found).ok_or_else(|| {
        let names: Vec<&str> = all.iter().map(|(name, _)| name.as_str()).collect();
        let hint = after_hint(&nearest::hint(wanted, names.iter().copied()), "expected one of");
        Failure::Input(format!("{flag} {wanted}: unknown name{hint} {}", names.join(", ")))
    })
}

/// Adds the input and output topics that the scenario lacks. By default each broker leads one of their partitions, and
/// each instance can get one.
fn input(scenario: &mut Scenario, changes: &Changes, own: &TrafficArgs, is_file_first: bool) -> Result<Input, Failure> {
    let brokers = scenario.cluster.kafka.initial_brokers().count() as u16;
    let partitions = Some(changes.partitions.unwrap_or(brokers.max(own.instances.into())));
    let mut added: Vec<NewTopic> = Vec::new();
    let inputs = if url(own).is_some() { vec![HTTP_TOPIC.to_owned()] } else { own.input_topic.clone() };
    for name in inputs.iter().chain(&own.output_topic) {
        let is_defined = scenario.workload.named_topics.iter().any(|topic| topic.name == *name);
        if is_defined && changes.partitions.is_some() {
            return Err(Failure::Input(format!(
                "--partitions: the scenario defines the topic {name}; change it there"
            )));
        }
        if !is_defined && added.iter().all(|topic| topic.name != *name) {
            added.push(NewTopic { name: name.clone(), partitions, ..NewTopic::default() });
        }
    }
    topics::add(scenario, &added, "the input and output topics are invalid")?;
    let workload = &scenario.workload;
    let named = |names: &[String]| -> Vec<_> {
        let mut topics =
            Vec::from_iter(workload.all_topics().filter(|topic| names.contains(&workload.topic_name(*topic))));
        topics.sort_by_key(|topic| names.iter().position(|name| *name == workload.topic_name(*topic)));
        topics
    };
    Ok(Input {
        topics: named(&inputs),
        command: own.feed.clone().filter(|_| url(own).is_none()),
        url: url(own).map(str::to_owned),
        rate: changes.rate.unwrap_or(DEFAULT_RATE),
        value: own.input_value.clone(),
        output_topics: named(&own.output_topic),
        joint_topics: Vec::new(),
        output_file: own.output_file.clone(),
        is_file_first,
    })
}

/// Creates the directory. It never holds the files of another audit, which an application would take for its state.
pub(super) fn directory(wanted: Option<&Path>) -> Result<PathBuf, Failure> {
    let error =
        |path: &Path, why: &dyn std::fmt::Display| Failure::Input(format!("--out-dir {}: {why}", path.display()));
    if let Some(path) = wanted {
        let mut entries =
            std::fs::create_dir_all(path).and_then(|()| path.read_dir()).map_err(|why| error(path, &why))?;
        return entries.next().map_or(Ok(path.to_owned()), |_| Err(error(path, &"expected a new or empty directory")));
    }
    let mut number = 1;
    loop {
        let path = PathBuf::from(format!("audit-{number}"));
        match std::fs::create_dir(&path) {
            Ok(()) => return Ok(path),
            Err(why) if why.kind() == ErrorKind::AlreadyExists => number += 1,
            Err(why) => return Err(error(&path, &why)),
        }
    }
}
