//! Prints a scenario as a file that parses back to the same scenario. Default values are omitted.

mod clients;
pub(crate) mod faults;
mod guests;
mod mirrors;
mod start;
pub(crate) mod steps;
mod supervisor;

use std::fmt::Write as _;

use faultline_types::defect::{Defect, Defects};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::hosted::WholeKafka;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::time::Span;
use faultline_types::zk::release::ZooKeeperRelease;

use crate::chaos::ChaosProfile;
use crate::cluster::{Cluster, Kafka};
use crate::expect::impact::{FigureBound, guest_checks};
use crate::expect::{Bound, Check, Expect, Gauge, Measure, Severity};
use crate::fault::Names;
use crate::monitoring::Monitoring;
use crate::netem::Netem;
use crate::scenario::{Demonstration, Phases, Restart, Scenario, Tcp};
use crate::topology::{Clock, Disk, Host, Topology};
use crate::units::{Share, show_signed_span, show_size, show_span};
use crate::workload::{ClientGroup, SessionConfig, Workload};
use mirrors::mirrors;

/// Prints `scenario`.
pub(crate) fn write(scenario: &Scenario) -> String {
    let mut out = Text::default();
    out.field("name", &scenario.name);
    if !scenario.description.is_empty() {
        out.field("description", quoted(&scenario.description));
    }
    out.map("not_simulated", |out| {
        for entry in &scenario.not_simulated {
            out.field(scalar(&entry.setting), scalar(&entry.feature));
        }
    });
    out.map("topology", |out| topology(out, &scenario.topology));
    if scenario.cluster_name.is_empty() && (scenario.has_cluster() || scenario.guests.is_empty()) {
        out.map("cluster", |out| cluster(out, &scenario.cluster, &scenario.topology));
        out.map("workload", |out| all_clients(out, scenario));
        start::start(&mut out, scenario);
    } else if !scenario.cluster_name.is_empty() {
        out.map("clusters", |out| {
            for one in scenario.cluster_ids().map(|id| scenario.seen_from(id)) {
                out.map(&one.cluster_name, |out| {
                    cluster(out, &one.cluster, &one.topology);
                    out.map("workload", |out| all_clients(out, &one));
                    start::start(out, &one);
                    out.map("expect", |out| expect(out, &one.expect, &[], &one.topology));
                });
            }
        });
    }
    mirrors(&mut out, scenario);
    guests::guests(&mut out, scenario);
    let restart = match scenario.supervisor {
        Restart::After(span) => show_span(span),
        Restart::Never => "never".to_owned(),
    };
    let mut supervisor = Vec::new();
    supervisor.extend((scenario.supervisor != Restart::default()).then_some(("restart", restart)));
    let range = |(low, high)| format!("{}..{}", show_span(low), show_span(high));
    supervisor.extend((scenario.start_up.1 > Span::ZERO).then(|| ("start_up", range(scenario.start_up))));
    supervisor.extend(scenario.broker_start_up.map(|times| ("broker_start_up", range(times))));
    supervisor::supervisor(&mut out, &supervisor, scenario);
    tcp(&mut out, &scenario.tcp);
    monitoring(&mut out, &scenario.monitoring, &scenario.topology);
    phases(&mut out, &scenario.phases);
    out.map("schedule", |out| schedule(out, scenario));
    let shared = if scenario.cluster_name.is_empty() { &scenario.expect } else { &Expect::default() };
    out.map("expect", |out| expect(out, shared, &FigureBound::all(scenario), &scenario.topology));
    if !scenario.rollback.restart.is_empty() {
        let deployment = scenario.deployment();
        let names = Names { scenario, deployment: &deployment };
        let words = scenario.rollback.restart.iter().map(|process| names.process(*process));
        out.field("rollback", format!("{{restart: [{}]}}", words.collect::<Vec<_>>().join(", ")));
    }
    if let Some(Demonstration { law: invariant, within }) = &scenario.demonstrates {
        out.field("demonstrates", inline(&[("law", invariant.clone()), ("within", within.to_string())]));
    }
    out.text
}

fn all_clients(out: &mut Text, scenario: &Scenario) {
    if scenario.cluster.has_kafka() {
        workload(out, &scenario.workload, &scenario.cluster.kafka, &scenario.topology);
    }
    sessions(out, &scenario.workload.sessions, &scenario.topology);
}

/// Indented lines.
#[derive(Default)]
struct Text {
    text: String,
    depth: usize,
}

impl Text {
    fn line(&mut self, line: impl std::fmt::Display) {
        // Writing to a string cannot fail.
        let _ = writeln!(self.text, "{:width$}{line}", "", width = 2 * self.depth);
    }

    fn field(&mut self, name: impl std::fmt::Display, value: impl std::fmt::Display) {
        self.line(format_args!("{name}: {value}"));
    }

    /// A nested map, left out if it would be empty.
    fn map(&mut self, name: impl std::fmt::Display, body: impl FnOnce(&mut Self)) {
        let start = self.text.len();
        self.line(format_args!("{name}:"));
        let head = self.text.len();
        self.depth += 1;
        body(self);
        self.depth -= 1;
        if self.text.len() == head {
            self.text.truncate(start);
        }
    }
}

/// A scalar in double quotes.
fn quoted(text: &str) -> String {
    let mut out = String::from("\"");
    for c in text.chars() {
        match c {
            '"' | '\\' => out.extend(['\\', c]),
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            // Characters that YAML treats as non-printable or as line breaks.
            c if c.is_control() || matches!(c, '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}') => {
                let _ = write!(out, "\\U{:08x}", u32::from(c));
            }
            c => out.push(c),
        }
    }
    out.push('"');
    out
}

/// Formats a YAML scalar, quoting it if necessary.
pub fn scalar(text: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    let simple = text.starts_with(|c: char| c.is_ascii_alphanumeric()) && text.chars().all(plain) && text != "null";
    if simple { text.to_owned() } else { quoted(text) }
}

/// `{a: x, b: y}`.
fn inline(fields: &[(&str, String)]) -> String {
    let fields: Vec<String> = fields.iter().map(|(name, value)| format!("{name}: {value}")).collect();
    format!("{{{}}}", fields.join(", "))
}

fn topology(out: &mut Text, topology: &Topology) {
    let sites: Vec<String> = topology.sites.iter().map(|site| scalar(site)).collect();
    out.field("sites", format!("[{}]", sites.join(", ")));
    out.map("hosts", |out| {
        for host in &topology.hosts {
            let mut fields = vec![("site", scalar(topology.site_name(host.site)))];
            fields.extend((host.disk != Disk::default()).then(|| ("disk", disk(&host.disk))));
            fields.extend((host.clock != Clock::default()).then(|| {
                let drift = format!("{}ppm", host.clock.drift_ppm);
                (
                    "clock",
                    inline(&[
                        ("offset", show_signed_span(host.clock.offset_ns)),
                        ("drift", drift),
                        ("uptime", show_span(host.clock.uptime)),
                    ]),
                )
            }));
            if host.thread_delay != Host::THREAD_DELAY {
                fields.push(("thread_delay", show_span(host.thread_delay)));
            }
            fields.extend(host.tcp.as_ref().map(|tcp| ("tcp", inline(&tcp_fields(tcp)))));
            out.field(scalar(&host.name), inline(&fields));
        }
    });
    if topology.lan != Netem::delay(Topology::LAN_DELAY) {
        out.field("lan", inline(&faults::netem(&topology.lan)));
    }
    if topology.loopback != Netem::delay(Topology::LOOPBACK_DELAY) {
        out.field("loopback", inline(&faults::netem(&topology.loopback)));
    }
    out.map("links", |out| {
        for link in &topology.links {
            let name = |site| scalar(topology.site_name(site));
            let mut fields = vec![("from", name(link.from)), ("to", name(link.to))];
            fields.extend(faults::netem(&link.netem));
            out.line(format_args!("- {}", inline(&fields)));
        }
    });
}

fn disk(disk: &Disk) -> String {
    let mut fields = vec![
        ("fsync", show_span(disk.fsync)),
        ("fsync_jitter", show_span(disk.fsync_jitter)),
        ("read", show_span(disk.read)),
        ("bandwidth", show_size(disk.bandwidth)),
        ("capacity", show_size(disk.capacity)),
    ];
    fields.extend((disk.block != Disk::default().block).then(|| ("block", show_size(disk.block))));
    if disk.write_back != Disk::default().write_back {
        fields.push(("write_back", disk.write_back.map_or_else(|| "never".to_owned(), show_span)));
    }
    inline(&fields)
}

fn whole_kafka(out: &mut Text, whole: &WholeKafka) {
    if !whole.release.is_empty() {
        out.field(crate::hosted::whole::RELEASE_KEY, scalar(&whole.release));
    }
    if !whole.other_releases.is_empty() {
        let releases = Vec::from_iter(whole.other_releases.iter().map(|release| scalar(release)));
        out.field(crate::hosted::whole::OTHER_RELEASES_KEY, format_args!("[{}]", releases.join(", ")));
    }
    if let Some(release) = &whole.client_release {
        out.field(crate::hosted::whole::CLIENT_RELEASE_KEY, scalar(release));
    }
    if !whole.verifiers.is_empty() {
        let words = Vec::from_iter(whole.verifiers.iter().map(|verifier| verifier.word()));
        out.field(crate::hosted::whole::VERIFIERS_KEY, format_args!("[{}]", words.join(", ")));
    }
    out.map(crate::hosted::whole::PROPERTIES_KEY, |out| {
        for (process, own) in &whole.properties {
            out.map(scalar(process), |out| own.iter().for_each(|(name, value)| out.field(scalar(name), scalar(value))));
        }
    });
}

fn cluster(out: &mut Text, cluster: &Cluster, topology: &Topology) {
    let host = |host| scalar(topology.host_name(host));
    let quorum = cluster.kafka.kraft_quorum();
    out.map("zookeeper", |out| {
        if quorum.is_some() {
            return;
        }
        let zookeeper = &cluster.zookeeper;
        let of_release = zookeeper.release().map(ZooKeeperRelease::defects).unwrap_or_default();
        version(out, &zookeeper.version, zookeeper.defects, of_release);
        options(out, changed(&zookeeper.config.values(), &zookeeper.server_defaults().values()));
        out.map("servers", |out| {
            for server in &zookeeper.servers {
                let mut fields = vec![("host", host(server.host))];
                fields.extend((server.start > Span::ZERO).then(|| ("start", show_span(server.start))));
                out.field(server.sid, inline(&fields));
            }
        });
    });
    if !cluster.has_kafka() {
        return;
    }
    out.map("kafka", |out| {
        let kafka = &cluster.kafka;
        if quorum.is_some() {
            out.field("mode", "kraft");
        }
        version(out, &kafka.version, kafka.defects, kafka.known_defects());
        if crate::extras::strict_isr(kafka) {
            out.field(crate::strict_isr::KEY, "true");
        }
        if let Some(code) = crate::extras::kafka_code(kafka) {
            out.field(crate::hosted::KEY, crate::hosted::parts_word(code));
            out.map(crate::hosted::JARS_KEY, |out| {
                code.jars.iter().for_each(|(name, hash)| out.field(scalar(name), scalar(hash)));
            });
        }
        if let Some(whole) = crate::extras::whole_kafka(kafka) {
            whole_kafka(out, whole);
        }
        let defaults = kafka.broker_defaults().values();
        let own = |config: &BrokerConfig| {
            let mut values = changed(&config.values(), &defaults);
            values.retain(|(name, _)| *name != "broker.id");
            values
        };
        // Options common to all brokers are written once.
        let mut common = kafka.brokers.first().map(|broker| own(&broker.config)).unwrap_or_default();
        for broker in &kafka.brokers {
            let values = own(&broker.config);
            common.retain(|value| values.contains(value));
        }
        let of_quorum = quorum.map(|quorum| changed(&quorum.of_brokers().values(), &QuorumConfig::default().values()));
        let mut of_all: Vec<_> = common.iter().cloned().chain(of_quorum.into_iter().flatten()).collect();
        let of_controllers = controller_options(kafka, &mut of_all);
        options(out, of_all);
        out.map(super::cluster::CONTROLLER_OPTIONS, |out| {
            of_controllers.iter().for_each(|(name, value)| out.field(name, scalar(value)));
        });
        out.map("controllers", |out| {
            for controller in quorum.iter().flat_map(|quorum| &quorum.controllers) {
                out.field(controller.id, inline(&[("host", host(controller.host))]));
            }
        });
        let initial = quorum.and_then(|quorum| quorum.initial.as_ref());
        let bootstrap = quorum.and_then(|quorum| quorum.bootstrap.as_ref());
        for (name, nodes) in [("initial_controllers", initial), ("bootstrap_controllers", bootstrap)] {
            if let Some(nodes) = nodes {
                let ids: Vec<String> = nodes.iter().map(ToString::to_string).collect();
                out.field(name, format!("[{}]", ids.join(", ")));
            }
        }
        if let Some(quorum) = kafka.quorum.as_ref().filter(|_| kafka.migrates()) {
            out.map("migration", |out| {
                options(out, changed(&quorum.config.values(), &QuorumConfig::default().values()));
                out.map("controllers", |out| {
                    quorum.controllers.iter().for_each(|it| out.field(it.id, inline(&[("host", host(it.host))])));
                });
            });
        }
        let all: Vec<_> = cluster.zookeeper.servers.iter().map(|server| server.sid).collect();
        out.map("brokers", |out| {
            for broker in &kafka.brokers {
                out.map(broker.id, |out| {
                    out.field("host", host(broker.host));
                    if broker.stands_by {
                        out.field("begins", "by-hand");
                    }
                    if let Some(spare) = broker.replacement {
                        out.field("replacement", host(spare));
                    }
                    if broker.zookeeper_connect != all {
                        let sids: Vec<String> = broker.zookeeper_connect.iter().map(ToString::to_string).collect();
                        out.field("zookeeper.connect", format!("[{}]", sids.join(", ")));
                    }
                    options(out, own(&broker.config).into_iter().filter(|value| !common.contains(value)).collect());
                });
            }
        });
    });
}

/// Returns the options in which the controllers differ from `of_all`. Misplaced options are written for the nodes that
/// originally set them, so that the written file gives the same warnings.
fn controller_options(kafka: &Kafka, of_all: &mut Vec<(&'static str, String)>) -> Vec<(&'static str, String)> {
    let (Some(quorum), Some(broker)) = (kafka.kraft_quorum(), kafka.brokers.first()) else { return Vec::new() };
    let mut own = changed(&quorum.config.values(), &quorum.of_brokers().values());
    for (name, effective) in [broker.config.values(), quorum.config.values()].concat() {
        let Some(misplaced) = quorum.misplaced.iter().find(|it| it.option == name) else { continue };
        if misplaced.is_on_broker {
            of_all.retain(|(other, _)| *other != name);
            of_all.push((name, misplaced.value.clone()));
        }
        own.push((name, if misplaced.is_on_broker { effective } else { misplaced.value.clone() }));
    }
    own
}

fn version(out: &mut Text, version: &str, defects: Defects, of_release: Defects) {
    out.field("version", scalar(version));
    let extra: Vec<&str> = defects.iter().filter(|defect| !of_release.has(*defect)).map(Defect::word).collect();
    if !extra.is_empty() {
        out.field("defects", format!("[{}]", extra.join(", ")));
    }
}

/// Returns the options that differ from their defaults.
fn changed(values: &[(&'static str, String)], defaults: &[(&'static str, String)]) -> Vec<(&'static str, String)> {
    values.iter().filter(|value| !defaults.contains(value)).cloned().collect()
}

fn options(out: &mut Text, values: Vec<(&'static str, String)>) {
    out.map("options", |out| {
        for (name, value) in values {
            out.field(name, scalar(&value));
        }
    });
}

fn workload(out: &mut Text, workload: &Workload, kafka: &Kafka, topology: &Topology) {
    if workload.named_topics.is_empty() {
        out.field("topics", workload.topics);
        out.field("partitions", workload.partitions);
        out.field("replication_factor", workload.replication_factor);
    }
    out.map("topics", |out| workload.named_topics.iter().for_each(|it| out.line(format!("- {}", steps::topic(it)))));
    out.field("records_per_second", workload.records_per_second);
    if let Some(bursts) = workload.bursts {
        out.map("bursts", |out| {
            out.field("records_per_second", bursts.records_per_second);
            out.field("before", show_span(bursts.before));
            out.field("after", show_span(bursts.after));
        });
    }
    out.field("record_size", show_size(workload.record_size.into()));
    if let Some(interval) = workload.end_offsets_every {
        out.field("end_offsets_every", show_span(interval));
    }
    if workload.auto_create_topics {
        out.field("topic_creation", "auto");
    }
    if workload.stands_by {
        out.field("begins", "fail-over");
    }
    if workload.skew != Share::NONE {
        out.field("skew", workload.skew);
    }
    out.field("admin", scalar(topology.host_name(workload.admin)));
    clients::clients(out, workload, kafka, topology);
}

fn sessions(out: &mut Text, groups: &[ClientGroup<SessionConfig>], topology: &Topology) {
    out.map("sessions", |out| {
        for ClientGroup { host, count, config, .. } in groups {
            let sids: Vec<String> = config.servers.iter().map(ToString::to_string).collect();
            let mut fields = vec![
                ("host", scalar(topology.host_name(*host))),
                ("count", count.to_string()),
                ("servers", format!("[{}]", sids.join(", "))),
            ];
            fields.extend((!config.shuffle).then(|| ("shuffle", "false".to_owned())));
            fields.push(("session_timeout", show_span(config.session_timeout)));
            fields.push(("pause", show_span(config.pause)));
            out.line(format_args!("- {}", inline(&fields)));
        }
    });
}

fn tcp(out: &mut Text, tcp: &Tcp) {
    if *tcp != Tcp::default() {
        out.map("tcp", |out| {
            for (name, value) in tcp_fields(tcp) {
                out.field(name, value);
            }
        });
    }
}

fn tcp_fields(tcp: &Tcp) -> [(&'static str, String); 6] {
    [
        ("rto_min", show_span(tcp.rto_min)),
        ("rto_max", show_span(tcp.rto_max)),
        ("rto_initial", show_span(tcp.rto_initial)),
        ("retries2", tcp.retries2.to_string()),
        ("syn_retries", tcp.syn_retries.to_string()),
        ("syn_linear_timeouts", tcp.syn_linear_timeouts.to_string()),
    ]
}

fn monitoring(out: &mut Text, monitoring: &Monitoring, topology: &Topology) {
    if *monitoring != Monitoring::default() {
        out.map("monitoring", |out| {
            out.field("interval", show_span(monitoring.interval));
            out.field("timeout", show_span(monitoring.timeout));
            if let Some(hosts) = &monitoring.hosts {
                let hosts: Vec<_> = hosts.iter().map(|host| scalar(topology.host_name(*host))).collect();
                out.field("hosts", format!("[{}]", hosts.join(", ")));
            }
        });
    }
}

fn phases(out: &mut Text, phases: &Phases) {
    out.map("phases", |out| {
        out.field("warm_up", show_span(phases.warm_up));
        out.field("faults", show_span(phases.faults));
        out.field("quiet_hold", show_span(phases.quiet_hold));
        if let Some(limit) = phases.quiet_limit {
            out.field("quiet_limit", show_span(limit));
        }
        if !phases.random_timers {
            out.field("random_timers", "false");
        }
    });
}

fn schedule(out: &mut Text, scenario: &Scenario) {
    let deployment = scenario.deployment();
    let views: Vec<Scenario> = scenario.cluster_ids().map(|id| scenario.seen_from(id)).collect();
    // The reader appends `steps` to `faults`. A step that precedes a fault stays in `faults`, to keep the order.
    let last_fault = scenario.faults.iter().rposition(|planned| planned.fault.operation().is_none());
    let (faults, steps) = scenario.faults.split_at(last_fault.map_or(0, |at| at + 1));
    for (name, list) in [("faults", faults), ("steps", steps)] {
        out.map(name, |out| {
            for planned in list {
                let scenario = views.get(usize::from(planned.cluster.0)).unwrap_or(scenario);
                let names = Names { scenario, deployment: &deployment };
                out.line(format_args!("- {}", inline(&faults::planned(planned, &names))));
            }
        });
    }
    if let Some(profile) = &scenario.chaos {
        out.map("chaos", |out| chaos(out, profile));
    }
}

fn chaos(out: &mut Text, profile: &ChaosProfile) {
    let spans = |(low, high)| format!("{}..{}", show_span(low), show_span(high));
    out.field("faults", format!("{}..{}", profile.faults.0, profile.faults.1));
    out.field("lengths", spans(profile.lengths));
    out.field("loss", format!("{}..{}", profile.loss.0, profile.loss.1));
    out.field("delay", spans(profile.delay));
    out.field("disk_latency", spans(profile.disk_latency));
    if let Some(stretch) = profile.stretch {
        out.field("stretch", spans(stretch));
    }
    if let Some((fewest, most)) = profile.victims {
        out.field("victims", format!("{fewest}..{most}"));
    }
    if let (fewest, most @ 1..) = profile.operations {
        out.field("operations", format!("{fewest}..{most}"));
    }
    let weights: Vec<(&str, String)> =
        profile.weights.iter().map(|(kind, weight)| (kind.word(), weight.to_string())).collect();
    out.field("weights", inline(&weights));
}

fn expect(out: &mut Text, expect: &Expect, figures: &[FigureBound], topology: &Topology) {
    if let Some(losses) = expect.permitted_losses {
        out.field("permitted_losses", losses);
    }
    if !expect.accept.is_empty() {
        out.field("accept", format!("[{}]", expect.accept.join(", ")));
    }
    if !expect.known_breaches.is_empty() {
        let invariants: Vec<&str> = expect.known_breaches.iter().map(|invariant| invariant.label()).collect();
        out.field("known_violations", format!("[{}]", invariants.join(", ")));
    }
    let bound = |bound: Bound, unit| {
        let text = bound.text(unit);
        if text.starts_with(['<', '>']) { quoted(&text) } else { text }
    };
    let gauges = |out: &mut Text, name: &str, gauges: &[(Gauge, Bound)]| {
        out.map(name, |out| {
            let mut sites = Vec::new();
            let mut metrics = Vec::new();
            for (gauge, value) in gauges {
                let bound = bound(*value, gauge.unit());
                match gauge {
                    Gauge::ControllersSeenFrom(site) => {
                        sites.push(format!("{}: {bound}", scalar(topology.site_name(*site))));
                    }
                    Gauge::Metric(metric) => metrics.push(format!("{}: {bound}", metric.word())),
                    _ => out.field(gauge, bound),
                }
            }
            for (word, fields) in [("controllers_seen_from", sites), ("metrics", metrics)] {
                if !fields.is_empty() {
                    out.field(word, format!("{{{}}}", fields.join(", ")));
                }
            }
        });
    };
    gauges(out, "steady_state", &expect.steady_state);
    gauges(out, "throughout", &expect.throughout);
    gauges(out, "at_end", &expect.at_end);
    for (total, value) in &expect.totals {
        out.field(total, bound(*value, total.unit()));
    }
    for total in figures.iter().filter(|it| it.check.is_none()) {
        out.field(total.figure, bound(total.bound, total.figure.unit()));
    }
    guests::checks(out, &guest_checks(expect));
    out.map("checks", |out| {
        for check in &expect.checks {
            out.line(format_args!("- {}", inline(&fields_of(check, bound(check.bound, check.what.unit()), topology))));
        }
        for check in figures.iter().filter(|it| it.check.is_some()) {
            let mut fields = Vec::from_iter(check.name().map(|name| ("name", quoted(name))));
            fields.push((check.figure.word(), bound(check.bound, check.figure.unit())));
            fields.extend(
                (check.severity != Severity::default()).then(|| ("severity", check.severity.word().to_owned())),
            );
            out.line(format_args!("- {}", inline(&fields)));
        }
    });
}

/// Returns the fields of a check, given its formatted bound.
fn fields_of(check: &Check, bound: String, topology: &Topology) -> Vec<(&'static str, String)> {
    let mut fields = Vec::new();
    fields.extend((!check.name.is_empty()).then(|| ("name", quoted(&check.name))));
    fields.push(match check.what {
        Measure::Gauge(Gauge::ControllersSeenFrom(site)) => {
            ("controllers_seen_from", format!("{{{}: {bound}}}", scalar(topology.site_name(site))))
        }
        Measure::Gauge(Gauge::Metric(metric)) => ("metrics", format!("{{{}: {bound}}}", metric.word())),
        what => (what.word(), bound),
    });
    if check.until == Some(check.from) {
        fields.push(("at", show_span(check.from)));
    } else {
        fields.extend((check.from > Span::ZERO).then(|| ("from", show_span(check.from))));
        fields.extend(check.until.map(|until| ("until", show_span(until))));
    }
    fields.extend((check.over != Check::OVER).then(|| ("over", show_span(check.over))));
    fields.extend((check.patience > Span::ZERO).then(|| ("for", show_span(check.patience))));
    fields.extend((check.severity != Severity::default()).then(|| ("severity", check.severity.word().to_owned())));
    fields
}
