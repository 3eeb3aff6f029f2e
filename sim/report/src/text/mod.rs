//! The text report of a run.
//!
//! This module formats the header, the timeline and the next steps. Its children format the rest:
//!
//! - [`summary`]: the first screen, for which `incidents` names the faults.
//! - [`details`]: all findings, causes, fixes and checks.
//! - [`numbers`], [`findings`], [`mirrors`] and `compaction`: the metrics, and remarks on them.
//! - [`invariants`]: the outcome of each invariant.
//! - [`parts`]: the result as a six-part test report.
//! - [`plain`]: single messages, timers and observations.
//! - [`mod@command`]: commands to paste into a shell.

pub mod command;
pub(crate) mod compaction;
pub mod details;
pub mod findings;
pub(crate) mod incidents;
pub mod invariants;
pub mod mirrors;
pub mod numbers;
pub mod parts;
pub mod plain;
pub mod summary;

use std::collections::BTreeMap;
use std::fmt::Write as _;

use faultline_analysis::checks::checker;
use faultline_analysis::released;
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::event::Event;
use faultline_analysis::timeline::repeats::collapse_repeats;
use faultline_analysis::timeline::{about, many};
pub use faultline_invariants::moment;
use faultline_record::record::Outcome;
use faultline_run::run::Finished;
use faultline_scenario::cluster::{Cluster, FIXED};
use faultline_scenario::extras::kafka_code;
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_scenario::topology::{Link, Topology};
use faultline_scenario::workload::{TopicSpec, Workload};
use faultline_scenario::{Scenario, Seeds};
use faultline_types::defect::Defects;
use faultline_types::kafka::dynamic_config::MIN_ISR;
use faultline_types::kafka::hosted::KafkaCode;
use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use self::command::command;
use crate::hosted;
use crate::result::effects::guests;
use crate::result::gates::is_gate;

/// Maximum length of the timeline. Longer ones are cut in the middle, since the start and the end matter most.
const MAX_LINES: usize = 400;

/// Maximum number of known bugs to name; the rest are counted.
const MAX_DEFECTS: usize = 3;

/// Maximum number of named topics to list; the rest are counted.
const MAX_TOPICS: usize = 8;

/// Formats the scenario, its clusters and the fault schedule.
pub fn header(scenario: &Scenario, seeds: Seeds, schedule: &Schedule) -> String {
    let mut out = String::new();
    let _ = writeln!(out, "scenario   {} (seed {seeds})", scenario.name);
    for line in scenario.description.lines() {
        let _ = writeln!(out, "           {line}");
    }
    out.push_str(&set_up(scenario));
    out.push_str(&phases(scenario, schedule));
    out
}

/// Formats the scenario's name and clusters.
pub fn short_header(scenario: &Scenario, seeds: Seeds, schedule: &Schedule) -> String {
    format!("scenario   {} (seed {seeds})\n{}{}", scenario.name, set_up(scenario), instant_starts(scenario, schedule))
}

/// Formats `sites london, frankfurt`. A single site is not named, since an import makes its name up.
pub fn sites(scenario: &Scenario) -> String {
    match &scenario.topology.sites[..] {
        [_] => "one site".to_owned(),
        names => format!("sites {}", names.join(", ")),
    }
}

fn set_up(scenario: &Scenario) -> String {
    let mut out = String::new();
    if !scenario.has_cluster() {
        let _ = writeln!(out, "sites      {}", scenario.topology.sites.join(", "));
    } else if scenario.cluster_name.is_empty() {
        out.push_str(&cluster(scenario, &format!(", {}", sites(scenario))));
    } else {
        let _ = writeln!(out, "sites      {}", scenario.topology.sites.join(", "));
        for id in scenario.cluster_ids() {
            out.push_str(&cluster(&scenario.seen_from(id), ""));
        }
    }
    out.push_str(&guests::header(scenario));
    out
}

fn instant_starts(scenario: &Scenario, schedule: &Schedule) -> &'static str {
    let has_restart = schedule.faults.iter().any(|timed| matches!(timed.fault, Fault::Restart { .. }));
    if has_restart && scenario.broker_restart_time().1 == Span::ZERO {
        return "start-up   servers start instantly, so restarts look cheaper than they are; set `supervisor.start_up`\n";
    }
    ""
}

fn phases(scenario: &Scenario, schedule: &Schedule) -> String {
    let mut out = links(&scenario.topology);
    let warm_up = about(scenario.phases.warm_up);
    let faults = about(scenario.phases.faults);
    let last = if scenario.guests.is_empty() { "a final read" } else { "the final phase" };
    let _ = writeln!(out, "phases     {warm_up} of warm-up, {faults} of faults, then recovery and {last}");

    if let (minimum, maximum) = scenario.broker_restart_time()
        && maximum > Span::ZERO
    {
        let range =
            if minimum == maximum { about(maximum) } else { format!("{} to {}", about(minimum), about(maximum)) };
        let who = if scenario.broker_start_up.is_some() { "a restarted broker" } else { "a server" };
        let _ = writeln!(out, "start-up   {who} takes {range} to start");
    }
    out.push_str(instant_starts(scenario, schedule));

    if schedule.faults.iter().all(|timed| timed.fault.operation().is_some()) {
        out.push_str("schedule   no faults\n");
    }
    for timed in &schedule.faults {
        let label = if timed.fault.operation().is_some() { "step" } else { "schedule" };
        let _ = writeln!(out, "{label:<10} {}", fault(timed, scenario));
    }
    out
}

/// Formats a fault of the schedule: `f0 at +10.000 for 40.000 s: cut london <-> frankfurt`.
pub fn fault(timed: &Timed, scenario: &Scenario) -> String {
    let at = moment(Instant::ZERO + timed.at, Instant::ZERO);
    let lasts = match timed.duration {
        Span::ZERO => String::new(),
        _ if timed.is_permanent() => ", permanent".to_owned(),
        duration => format!(" for {duration}"),
    };
    format!("{} at {at}{lasts}: {}", timed.id, timed.text(scenario))
}

/// Formats the links between sites. A symmetric link is listed once.
fn links(topology: &Topology) -> String {
    let mut out = String::new();
    let name = |site| topology.site_name(site);
    for (index, link) in topology.links.iter().enumerate() {
        let is_back = |other: &&Link| (other.from, other.to) == (link.to, link.from) && other.netem == link.netem;
        if topology.links[..index].iter().any(|other| is_back(&other)) {
            continue;
        }
        let way = if topology.links[index..].iter().any(|other| is_back(&other)) { "<->" } else { "->" };
        let _ = writeln!(out, "link       {} {way} {}: {}", name(link.from), name(link.to), link.netem.text());
    }
    out
}

/// Describes the servers of a scenario's current cluster, and its guests.
pub fn processes(scenario: &Scenario) -> String {
    let guests = many(scenario.guests.processes.len() as u64, "guest");
    match (scenario.has_cluster(), scenario.guests.is_empty()) {
        (_, true) => members(&scenario.cluster),
        (true, false) => format!("{}, {guests}", members(&scenario.cluster)),
        (false, false) => guests,
    }
}

/// Describes a cluster's servers and their versions.
pub fn members(cluster: &Cluster) -> String {
    let kafka = match cluster.kafka.brokers.len() {
        0 => "no Kafka".to_owned(),
        brokers => format!(
            "{}{} ({})",
            many(brokers as u64, "broker"),
            match brokers - cluster.kafka.initial_brokers().count() {
                0 => String::new(),
                standby => format!(" with {standby} on standby"),
            },
            match kafka_code(&cluster.kafka) {
                Some(KafkaCode { whole: Some(whole), .. }) => format!("Kafka {}", whole.release),
                Some(_) if cluster.kafka.version == FIXED => "Kafka's code and idealised models".to_owned(),
                _ => release("Kafka", &cluster.kafka.version, cluster.kafka.defects),
            }
        ),
    };

    let metadata = match cluster.kafka.kraft_quorum() {
        Some(quorum) => format!("{} (KRaft)", many(quorum.controllers.len() as u64, "controller")),
        None => {
            let servers = many(cluster.zookeeper.servers.len() as u64, "ZooKeeper server");
            format!("{servers} ({})", release("ZooKeeper", &cluster.zookeeper.version, cluster.zookeeper.defects))
        }
    };

    match &cluster.kafka.quorum {
        Some(new) if cluster.kafka.migrates() => {
            format!("{kafka}, {metadata}, {} to migrate to", many(new.controllers.len() as u64, "KRaft controller"))
        }
        _ => format!("{kafka}, {metadata}"),
    }
}

/// Formats a cluster with its workload and enabled known bugs. The text in `sites` is appended to the first line.
fn cluster(scenario: &Scenario, sites: &str) -> String {
    let mut out = String::new();
    let cluster = &scenario.cluster;
    let name = &scenario.cluster_name;
    let name = if name.is_empty() { String::new() } else { format!("{name}: ") };
    let _ = writeln!(out, "cluster    {name}{}{sites}", members(cluster));
    out.push_str(&workload(scenario));
    if let Some(state) = faultline_scenario::start::describe(scenario) {
        let _ = writeln!(out, "start      {state}");
    }

    let defects: Vec<_> = cluster.kafka.defects.union(cluster.zookeeper.defects).iter().map(|bug| bug.word()).collect();
    match defects.len() {
        0 => {}
        // The flags are those of the release, whose bugs are in its jars.
        _ if hosted::is_whole(scenario) => {}
        all if hosted::is_hosted(scenario) => {
            let _ = writeln!(out, "bugs       {}, with no effect on Kafka's own code", many(all as u64, "bug flag"));
        }
        1..=MAX_DEFECTS => {
            let _ = writeln!(out, "bugs       {}", defects.join(", "));
        }
        all => {
            let some = defects[..MAX_DEFECTS].join(", ");
            let more = all - MAX_DEFECTS;
            let _ = writeln!(out, "bugs       {some} and {more} more that these releases have: see `sim defects list`");
        }
    }
    out
}

fn release(of: &str, version: &str, defects: Defects) -> String {
    match (version, defects.iter().count()) {
        (FIXED, 0) => format!("{of} without known bugs"),
        (FIXED, count) => format!("{of} with {} enabled", many(count as u64, "known bug")),
        _ => format!("{of} {version}"),
    }
}

/// Counts a workload's topics and partitions: `2 topics x 3 partitions` if topics are alike, and
/// otherwise `2 topics with 5 partitions in total`.
fn topics(workload: &Workload) -> String {
    let topics = many(workload.topics.into(), "topic");
    if workload.all_topics().all(|topic| workload.partitions_of(topic) == workload.partitions) {
        format!("{topics} x {}", many(workload.partitions.into(), "partition"))
    } else {
        format!("{topics} with {} in total", many(workload.partition_count().into(), "partition"))
    }
}

/// Describes a named topic with its effective min ISR.
fn topic(spec: &TopicSpec, cluster: &Cluster) -> String {
    let kafka = &cluster.kafka;
    let factor = u32::from(spec.replication_factor);
    let own = spec.properties.get(MIN_ISR).and_then(|value| value.trim().parse::<u32>().ok());
    let min_isr = match own {
        Some(own) if kafka.has_strict_min_isr() => own.min(factor),
        Some(own) => own,
        None => kafka.min_isr(factor),
    };
    format!("{}: {}, RF {factor}, min ISR {min_isr}", spec.name, many(spec.partitions.into(), "partition"))
}

/// Returns the command in the description of a service's test.
fn service_command(description: &str) -> Option<String> {
    let description: serde_json::Value = serde_json::from_str(description).ok()?;
    Some(Vec::from_iter(description["command"].as_array()?.iter().filter_map(|word| word.as_str())).join(" "))
}

fn workload(scenario: &Scenario) -> String {
    let mut out = String::new();
    let workload = &scenario.workload;
    if let Some(applications) = &scenario.applications {
        let _ = writeln!(out, "workload   {} of `sim serve`", many(applications.clients.len() as u64, "real client"));
    } else if let Some(command) = faultline_scenario::service::description(scenario).and_then(service_command) {
        let _ = writeln!(out, "workload   the service `{}`", command.escape_debug());
    } else if scenario.has_real_clients() {
        let _ = writeln!(out, "workload   {}, written and read by the guests", topics(workload));
    } else if scenario.cluster.has_kafka() {
        let replication = if workload.named_topics.is_empty() {
            format!(", RF {}, min ISR {}", workload.replication_factor, checker::min_isr(scenario))
        } else {
            String::new()
        };
        let _ = writeln!(
            out,
            "workload   {}{replication}, acks {}, {}/s of {} bytes",
            topics(workload),
            checker::acks_word(scenario),
            many(workload.records_per_second.into(), "record"),
            workload.record_size,
        );
        for spec in workload.named_topics.iter().take(MAX_TOPICS) {
            let _ = writeln!(out, "topic      {}", topic(spec, &scenario.cluster));
        }
        if workload.named_topics.len() > MAX_TOPICS {
            let _ = writeln!(out, "topic      and {} more", workload.named_topics.len() - MAX_TOPICS);
        }
    }

    if let Some(bursts) = workload.bursts {
        let _ = writeln!(
            out,
            "workload   {} more per second from {} before to {} after the start and end of each fault",
            many(bursts.records_per_second.into(), "record"),
            about(bursts.before),
            about(bursts.after),
        );
    }

    for group in &workload.sessions {
        let config = &group.config;
        let _ = writeln!(
            out,
            "workload   {} of {} at {} over {}, a write every {}",
            many(group.count.into(), "ZooKeeper session"),
            about(config.session_timeout),
            scenario.topology.host_name(group.host),
            many(config.servers.len() as u64, "server"),
            about(config.pause),
        );
    }
    out
}

/// Formats the timeline, with repeated events merged. Of the warm-up, only the elected leaders are shown.
pub fn timeline(lines: &[Line], start: Instant) -> String {
    let mut out = String::from("\nTimeline (in seconds from the end of the warm-up)\n");
    let (starting, timeline_lines) = lines.split_at(lines.partition_point(|line| line.at < start));
    for line in warm_up_leaders(starting) {
        write_line(&mut out, line, start);
    }

    let timeline_lines = collapse_repeats(timeline_lines);
    let (first, last) = match timeline_lines.len() {
        0..=MAX_LINES => (&timeline_lines[..], &[][..]),
        all => (&timeline_lines[..MAX_LINES / 2], &timeline_lines[all - MAX_LINES / 2..]),
    };
    for line in first {
        write_line(&mut out, line, start);
    }
    if !last.is_empty() {
        let _ = writeln!(out, "  ... {} lines left out (see --format json) ...", timeline_lines.len() - MAX_LINES);
    }
    for line in last {
        write_line(&mut out, line, start);
    }
    if timeline_lines.is_empty() {
        let _ = writeln!(out, "  {:>10}  no events", "");
    }
    out
}

/// Returns the last ZooKeeper leader and controller of the warm-up, in each cluster.
fn warm_up_leaders(starting: &[Line]) -> Vec<&Line> {
    let mut newest = BTreeMap::new();
    for line in starting {
        // Accept an election too: on real hosts, observers see a controller's election but not the end of its takeover.
        if let Event::Observed {
            observation:
                Observation::ZkRole { .. } | Observation::ControllerBegin { .. } | Observation::ControllerReady { .. },
            ..
        }
        | Event::Controllers { elected: Some(_), .. } = line.event
        {
            newest.insert((released::cluster_of(line), line.topic), line);
        }
    }

    let mut lines: Vec<&Line> = newest.into_values().collect();
    lines.sort_by_key(|line| line.at);
    lines
}

#[test]
fn the_warm_up_shows_the_last_leader_of_each_cluster() {
    use faultline_types::id::{ProcessId, Zxid};
    let names = faultline_analysis::timeline::names::Names::new(["a.zk1", "b.zk3", "a.zk2"].map(str::to_owned));
    let line = |(process, epoch)| {
        let observation =
            Observation::ZkRole { role: faultline_types::observation::ZkRole::Leading, epoch, last_zxid: Zxid::ZERO };
        Line::new(Instant::ZERO, Event::Observed { process: ProcessId(process), observation }, &names)
    };
    let lines = [(0, 1), (1, 1), (2, 2)].map(line);
    let shown: Vec<&str> = warm_up_leaders(&lines).iter().map(|line| &*line.text).collect();
    assert_eq!(shown, ["a.zk2 leads the ensemble, epoch 2", "b.zk3 leads the ensemble, epoch 1"]);
}

fn write_line(out: &mut String, line: &Line, start: Instant) {
    let lasted = line.until - line.at;
    let lasted = if lasted >= Span::from_ms(50) { format!(" (within {})", about(lasted)) } else { String::new() };
    let _ = writeln!(out, "  {:>10}  {:<10} {}{lasted}", moment(line.at, start), line.topic, line.text);
}

/// Formats the last lines: the fingerprint and the commands to run next. `again` is the command line that repeats the
/// run, `page` is the one that writes its HTML report, and `replay` is the replay file of a failed run.
pub fn next(finished: &Finished, again: &str, page: &str, replay: Option<&str>) -> String {
    next_with_gates(finished, again, page, replay, &[])
}

/// Like [`next`], for a run that missed `gates`. A replay file stores only the first failure, so the commands that
/// report on it repeat the gates if that failure is another.
pub fn next_with_gates(finished: &Finished, again: &str, page: &str, replay: Option<&str>, gates: &[String]) -> String {
    let mut out = String::new();
    let Outcome { fingerprint, events, ended, .. } = &finished.outcome;
    let lasted = about(*ended - Instant::ZERO);
    let _ = writeln!(out, "\nfingerprint {fingerprint:016x} over {}, {lasted} of virtual time", many(*events, "event"));

    out.push_str("\nWhat next\n");
    let mut row = |what: &str, command: &str| out.push_str(&next_step(what, command));
    let Some(violation) = &finished.outcome.violation else {
        row("HTML report", page);
        return out;
    };
    if let Some(file) = replay {
        let gates = if is_gate(&violation.law) { &[] } else { gates };
        let words = || gates.iter().flat_map(|gate| gate.split(' '));
        row("HTML report", &command(["report", file].into_iter().chain(words())));
        row("trace the cause", &command(["explain", file].into_iter().chain(words())));
        row("shrink it", &command(["shrink", file]));
        row("step through it", &command(["replay", file, "--step"]));
        if !is_gate(&violation.law) && hosted::flags().is_empty() {
            row("probability", &command(["odds", file]));
        }
    }
    row("run it again", again);
    out
}

/// Formats one row of the "What next" section.
pub fn next_step(what: &str, command: &str) -> String {
    format!("  {what:<16} {command}\n")
}
