//! Parser for the top level of a scenario file.

use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::base::{self, Find};
use super::faults::Targets;
use super::fields::{Fields, Item};
use super::{ScenarioError, census, cluster, clusters, guests, mirrors, name, node, start, topology};
use crate::census::Census;
use crate::expect::{Expect, Gauge};
use crate::monitoring::Monitoring;
use crate::scenario::{Demonstration, Phases, Restart, Rollback, Scenario, Tcp};
use crate::topology::Topology;
use crate::{NotSimulated, units};

/// Maximum number of processes in a scenario.
const MAX_PROCESSES: usize = 10_000;
/// Maximum length of a phase: a month of virtual time.
const MAX_PHASE: Span = Span::from_secs(31 * 24 * 3600);

pub(crate) fn parse(file_name: &str, text: &str, find: Find<'_>) -> Result<Scenario, Vec<ScenarioError>> {
    parse_with_census(file_name, text, find).map(|(scenario, _)| scenario)
}

/// Parses a scenario and its `census` section: one entry per cluster, or none if the file has no such section.
pub(super) fn parse_with_census(
    file_name: &str,
    text: &str,
    find: Find<'_>,
) -> Result<(Scenario, Vec<Census>), Vec<ScenarioError>> {
    let file = node::read_scenario(text).and_then(|file| base::completed(file, find));
    super::read_tree(file_name, file, find, |item| read(item, file_name))
}

fn read(item: &Item<'_>, file_name: &str) -> (Scenario, Vec<Census>) {
    let mut fields = item.fields();
    let name = fields.optional("name").map(|name| name::read(&name).unwrap_or_default());
    let name = name.or_else(|| name::of_file(file_name)).unwrap_or_else(|| "unnamed".to_owned());
    let description =
        fields.optional("description").and_then(|text| text.text("a text")).unwrap_or_default().to_owned();
    let topology = fields.required("topology").map_or_else(Topology::default, |item| topology::read(&item));
    let mut clusters = clusters::read(&mut fields, &topology);
    let first = clusters.remove(0);
    let monitoring =
        fields.optional("monitoring").map_or_else(Monitoring::default, |item| read_monitoring(&item, &topology));
    let (supervisor, start_up, broker_start_up) =
        fields.optional("supervisor").map_or_else(Default::default, |item| read_supervisor(&item));
    let mut scenario = Scenario {
        name,
        description,
        monitoring,
        topology,
        cluster_id: first.id,
        cluster_name: first.name,
        cluster: first.cluster,
        workload: first.workload,
        expect: first.expect,
        others: clusters,
        mirrors: Vec::new(),
        supervisor,
        start_up,
        broker_start_up,
        tcp: fields.optional("tcp").map_or_else(Tcp::default, |item| read_tcp(&item)),
        phases: fields.optional("phases").map_or_else(Phases::default, |item| read_phases(&item)),
        faults: Vec::new(),
        chaos: None,
        rollback: Rollback::default(),
        demonstrates: fields.optional("demonstrates").and_then(|item| read_demonstration(&item)),
        not_simulated: fields.optional("not_simulated").map_or_else(Vec::new, |item| read_not_simulated(&item)),
        applications: None,
        guests: Default::default(),
    };
    let expectations = scenario.others.iter().map(|other| &other.expect).chain([&scenario.expect]);
    for gauge in expectations.flat_map(Expect::gauges) {
        if let Gauge::ControllersSeenFrom(site) = gauge
            && !scenario.monitors().iter().any(|(monitored, _)| *monitored == site)
        {
            let name = scenario.topology.site_name(site);
            item.error(format!(
                "`controllers_seen_from` needs a monitor in {name}: name its host in `monitoring.hosts`"
            ));
        }
    }
    scenario.mirrors = fields.optional("mirrors").map_or_else(Vec::new, |item| mirrors::read(&item, &scenario));
    let others = scenario.others.iter().map(|other| clusters::processes(&other.cluster, &other.workload));
    let workers = scenario.mirrors.iter().map(|mirror| mirror.workers.len());
    let processes =
        clusters::processes(&scenario.cluster, &scenario.workload) + others.sum::<usize>() + workers.sum::<usize>();
    let processes = processes + item.node.get("guests").map_or(0, |guests| guests.entries().len());
    if processes > MAX_PROCESSES {
        item.error(format!("{processes} processes; the limit is {MAX_PROCESSES}"));
        return (scenario, Vec::new());
    }
    scenario.guests = guests::read(&mut fields, &scenario);
    // Rules that rest on an invalid cluster would only repeat its errors.
    for (id, section) in clusters::starts(&mut fields).into_iter().filter(|_| item.report.is_clean()) {
        let mut one = scenario.seen_from(id);
        let state = start::read(&section, &mut one);
        crate::start::set(&mut one, state);
        scenario = one.seen_from(scenario.cluster_id);
    }
    for (id, section) in clusters::workloads(&mut fields).into_iter().filter(|_| item.report.is_clean()) {
        let (workload, cluster) = match scenario.others.iter().find(|other| other.id == id) {
            Some(other) => (&other.workload, &other.cluster),
            None => (&scenario.workload, &scenario.cluster),
        };
        super::workload::check_commits(&section, workload, &cluster.kafka);
    }
    if let Some(section) = fields.optional("supervisor").filter(|_| item.report.is_clean()) {
        super::supervisor::read(&section, &mut scenario);
    }
    let targets = Targets::new(&scenario);
    let (faults, chaos) = fields.optional("schedule").map_or_else(Default::default, |item| targets.schedule(&item));
    let rollback = fields.optional("rollback").map_or_else(Rollback::default, |item| targets.rollback(&item));
    let censuses = fields.optional("census").map_or_else(Vec::new, |item| census::read(&item, &scenario));
    fields.finish();
    (scenario.faults, scenario.chaos, scenario.rollback) = (faults, chaos, rollback);
    (scenario, censuses)
}

fn read_demonstration(item: &Item<'_>) -> Option<Demonstration> {
    let mut fields = item.fields();
    let invariant = fields.required("law").and_then(|invariant| invariant.choice(&Demonstration::choices()));
    let within = fields.optional("within").and_then(|seeds| seeds.integer(1..=10_000)).unwrap_or(1);
    fields.finish();
    Some(Demonstration { law: invariant?.to_owned(), within })
}

fn read_not_simulated(item: &Item<'_>) -> Vec<NotSimulated> {
    let entries =
        item.entries("settings and their features, such as `remote.storage.enable: tiered storage`").into_iter();
    let read = |feature: &Item<'_>| feature.text("the name of a feature, such as `tiered storage`").map(str::to_owned);
    entries.filter_map(|(key, feature)| Some(NotSimulated::new(&key.name, read(&feature)?))).collect()
}

/// Shortest and longest start-up time.
type StartUp = (Span, Span);

/// Reads the restart policy, the start-up time of all processes, and that of restarted brokers.
fn read_supervisor(item: &Item<'_>) -> (Restart, StartUp, Option<StartUp>) {
    let mut fields = item.fields();
    let restart = fields.optional("restart").and_then(|restart| {
        restart.parsed(&format!("`never` or {}", units::SPAN), |text| match text {
            "never" => Some(Restart::Never),
            _ => units::parse_span(text).map(Restart::After),
        })
    });
    let mut start_up = |name| {
        let item = fields.optional(name)?;
        let range = item.range("times, such as 1s..3s", units::parse_span)?;
        if range.1 > MAX_PHASE {
            item.error(format!("`{name}` is longer than {}", units::show_span(MAX_PHASE)));
        }
        Some(range)
    };
    let all = start_up("start_up");
    let brokers = start_up("broker_start_up");
    // The timers are read once the clusters are complete.
    for name in super::supervisor::FIELDS {
        fields.optional(name);
    }
    fields.finish();
    (restart.unwrap_or_default(), all.unwrap_or_default(), brokers)
}

fn read_monitoring(item: &Item<'_>, topology: &Topology) -> Monitoring {
    let default = Monitoring::default();
    let mut fields = item.fields();
    let interval = fields.optional("interval").and_then(|item| item.interval()).unwrap_or(default.interval);
    let timeout = fields.optional("timeout").and_then(|item| item.positive_span());
    let timeout = timeout.unwrap_or(default.timeout.min(interval));
    if timeout > interval {
        item.error("`timeout` is longer than `interval`");
    }
    let hosts = fields.optional("hosts").map(|hosts| {
        let hosts: Vec<_> = hosts.list().iter().filter_map(|host| cluster::host_of(host, topology)).collect();
        let site = |host: &HostId| topology.hosts[usize::from(host.0)].site;
        if hosts.iter().enumerate().any(|(index, host)| hosts[..index].iter().any(|other| site(other) == site(host))) {
            item.error("a site can have only one monitor");
        }
        hosts
    });
    fields.finish();
    Monitoring { interval, timeout, hosts }
}

pub(super) fn read_tcp(item: &Item<'_>) -> Tcp {
    let default = Tcp::default();
    let mut fields = item.fields();
    let positive = |fields: &mut Fields<'_>, name, default| {
        fields.optional(name).and_then(|item: Item<'_>| item.positive_span()).unwrap_or(default)
    };
    let tcp = Tcp {
        rto_min: positive(&mut fields, "rto_min", default.rto_min),
        rto_max: positive(&mut fields, "rto_max", default.rto_max),
        rto_initial: positive(&mut fields, "rto_initial", default.rto_initial),
        retries2: fields.optional("retries2").and_then(|item| item.integer(0..=255)).unwrap_or(default.retries2),
        syn_retries: fields
            .optional("syn_retries")
            .and_then(|item| item.integer(1..=127))
            .unwrap_or(default.syn_retries),
        syn_linear_timeouts: fields
            .optional("syn_linear_timeouts")
            .and_then(|item| item.integer(0..=127))
            .unwrap_or(default.syn_linear_timeouts),
    };
    if tcp.rto_min > tcp.rto_max {
        item.error("`rto_min` is greater than `rto_max`");
    }
    fields.finish();
    tcp
}

fn read_phases(item: &Item<'_>) -> Phases {
    let default = Phases::default();
    let mut fields = item.fields();
    let phases = Phases {
        warm_up: fields.span("warm_up", default.warm_up),
        faults: fields.span("faults", default.faults),
        quiet_hold: fields.span("quiet_hold", default.quiet_hold),
        quiet_limit: fields.optional("quiet_limit").and_then(|limit| limit.span()),
        random_timers: (fields.optional("random_timers"))
            .and_then(|item| item.choice(&[("true", true), ("false", false)]))
            .unwrap_or(default.random_timers),
    };
    for (name, span) in [("warm_up", phases.warm_up), ("faults", phases.faults), ("quiet_hold", phases.quiet_hold)] {
        if span > MAX_PHASE {
            item.error(format!("`{name}` is longer than {}", units::show_span(MAX_PHASE)));
        }
    }
    if phases.quiet_limit.is_some_and(|limit| limit < phases.quiet_hold || limit > MAX_PHASE) {
        item.error(format!("`quiet_limit` must be between `quiet_hold` and {}", units::show_span(MAX_PHASE)));
    }
    fields.finish();
    phases
}
