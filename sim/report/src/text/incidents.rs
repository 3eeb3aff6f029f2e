//! The faults of a run, named by what they did: `broker4 was isolated for 20 s`.

use std::collections::BTreeSet;
use std::mem::discriminant;

use faultline_analysis::timeline::about;
use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::event::Event;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_scenario::fault::{Fault, HostSelector, Mode, ProcessSelector};
use faultline_scenario::schedule::Timed;
use faultline_types::id::{FaultId, HostId, Port};
use faultline_types::observation::{FaultClass, FaultScope, Observation};
use faultline_types::time::{Instant, Span};

use crate::plan::Plan;
use crate::result::effects::{MAX_NAMES, names};

/// Faults of one kind that began and ended together, such as the crashes of a site's hosts.
#[derive(Clone, Debug)]
pub(crate) struct Incident {
    pub(crate) ids: Vec<FaultId>,
    pub(crate) began: Instant,
    /// The first of the faults.
    pub(crate) timed: Timed,
    pub(crate) scope: FaultScope,
    /// A clause in the past tense, without the duration.
    pub(crate) clause: String,
}

/// Returns the incidents that began during a run, in that order. An operator's steps are not among them.
pub(crate) fn of(plan: &Plan, timeline: &[Line]) -> Vec<Incident> {
    let mut all: Vec<Incident> = Vec::new();
    for line in timeline {
        let Event::Observed { observation: Observation::FaultBegin { fault, scope, .. }, .. } = &line.event else {
            continue;
        };
        let Some(timed) = plan.schedule.faults.iter().find(|timed| timed.id == *fault) else { continue };
        if timed.fault.operation().is_some() {
            continue;
        }

        match all.iter_mut().find(|incident| incident.began == line.at && are_alike(&incident.timed, timed)) {
            Some(incident) => {
                incident.ids.push(*fault);
                incident.scope.processes.extend(&scope.processes);
                incident.scope.hosts.extend(&scope.hosts);
            }
            None => all.push(Incident {
                ids: vec![*fault],
                began: line.at,
                timed: timed.clone(),
                scope: (**scope).clone(),
                clause: String::new(),
            }),
        }
    }

    let wording = Wording { scenario: &plan.scenario, deployment: plan.scenario.deployment() };
    for incident in &mut all {
        incident.clause = wording.clause(incident);
    }
    all
}

/// Returns whether one clause with several subjects can describe two faults.
fn are_alike(one: &Timed, other: &Timed) -> bool {
    verb(&one.fault).is_some()
        && discriminant(&one.fault) == discriminant(&other.fault)
        && one.duration == other.duration
}

/// Returns what a fault does to its processes or hosts, in the singular and in the plural.
fn verb(fault: &Fault) -> Option<[&'static str; 2]> {
    Some(match fault {
        Fault::Kill { .. } => ["was killed", "were killed"],
        Fault::Stop { .. } => ["was stopped", "were stopped"],
        Fault::Restart { .. } => ["was restarted", "were restarted"],
        Fault::Start { .. } => ["was started", "were started"],
        Fault::Pause { .. } => ["was paused", "were paused"],
        Fault::Gc { .. } => ["had GC pauses"; 2],
        Fault::Cpu { .. } => ["was starved of CPU", "were starved of CPU"],
        Fault::StallThreads { .. } => ["had stalled threads"; 2],
        Fault::HostCrash { .. } => ["lost power"; 2],
        Fault::LoseDisk { .. } => ["lost its disk", "lost their disks"],
        Fault::SlowDisk { .. } | Fault::DiskRate { .. } => ["had a slow disk", "had slow disks"],
        Fault::StallDisk { .. } => ["had a stalled disk", "had stalled disks"],
        Fault::FailDisk { .. } => ["had a failing disk", "had failing disks"],
        Fault::FillDisk { .. } => ["had a full disk", "had full disks"],
        Fault::ClockJump { .. } | Fault::ClockDrift { .. } | Fault::ClockStrobe { .. } => {
            ["had a wrong clock", "had wrong clocks"]
        }
        _ => return None,
    })
}

impl Incident {
    /// Returns the clause with the duration, unless the fault is a single event such as a crash.
    pub(crate) fn text(&self) -> String {
        if self.is_event() { self.clause.clone() } else { self.with_duration() }
    }

    fn is_event(&self) -> bool {
        use Fault::{HostCrash, Kill, LoseDisk, Restart, Stop};
        matches!(self.timed.fault, Kill { .. } | Stop { .. } | Restart { .. } | HostCrash { .. } | LoseDisk { .. })
    }

    /// Returns the clause with the duration and the netem settings.
    pub(crate) fn details(&self) -> String {
        match &self.timed.fault {
            Fault::Impair { netem, .. } => format!("{} ({})", self.with_duration(), netem.text()),
            _ => self.with_duration(),
        }
    }

    pub(crate) fn with_duration(&self) -> String {
        match self.timed.duration {
            Span::ZERO => self.clause.clone(),
            // The duration of a restart is mostly its grace period, which a server rarely needs.
            _ if matches!(self.timed.fault, Fault::Restart { delay: Span::ZERO, .. }) => self.clause.clone(),
            _ if self.timed.is_permanent() => format!("{} permanently", self.clause),
            duration => format!("{} for {}", self.clause, about(duration)),
        }
    }

    /// Returns the moment at which it ended.
    pub(crate) fn ended(&self) -> Instant {
        if self.timed.is_permanent() { Instant::MAX } else { self.began + self.timed.duration }
    }
}

struct Wording<'a> {
    scenario: &'a Scenario,
    deployment: Deployment,
}

impl Wording<'_> {
    fn clause(&self, incident: &Incident) -> String {
        let Incident { timed, scope, .. } = incident;
        let quoted = || format!("the fault \"{}\"", timed.text(self.scenario));
        let cluster = self.deployment.cluster_name(timed.cluster);
        match timed.fault {
            Fault::FailOver { .. } => return format!("an operator failed over to {cluster}"),
            Fault::Redirect { .. } => return format!("the clients' DNS name was pointed at {cluster}"),
            Fault::DeleteController if cluster.is_empty() => return "an operator deleted /controller".to_owned(),
            Fault::FailBack { .. } => return format!("an operator failed back to {cluster}"),
            _ => {}
        }

        if scope.processes.is_empty() && scope.hosts.is_empty() && scope.links.is_empty() {
            return format!("{} found no target", quoted());
        }
        let clause = match verb(&timed.fault) {
            Some(verb) => Some(self.of_victims(incident, verb)),
            None => self.of_network(&timed.fault, &scope.links),
        };
        clause.unwrap_or_else(|| format!("{} applied", quoted()))
    }

    fn of_victims(&self, incident: &Incident, [singular, plural]: [&str; 2]) -> String {
        let scope = &incident.scope;
        let mut victims = self.places(&scope.hosts.iter().copied().collect());
        for process in &scope.processes {
            // The two halves of a combined KRaft node are one process to its operator.
            let is_half = self.deployment.combined().any(|(_, second)| second == *process) && scope.processes.len() > 1;
            if !is_half {
                victims.push(self.deployment.name(*process).to_owned());
            }
        }

        let fault = &incident.timed.fault;
        let selector = match fault.host() {
            Some(HostSelector::Of(process)) => Some(process),
            _ => fault.process(),
        };
        match (&victims[..], selector) {
            ([only], Some(ProcessSelector::Controller)) => format!("the controller ({only}) {singular}"),
            ([only], Some(ProcessSelector::ZooKeeperLeader)) => format!("the ZooKeeper leader ({only}) {singular}"),
            ([only], _) => format!("{only} {singular}"),
            _ => format!("{} {plural}", names(victims, if scope.hosts.is_empty() { "server" } else { "host" })),
        }
    }

    fn of_network(&self, fault: &Fault, links: &[(HostId, HostId)]) -> Option<String> {
        let Some((from, to, is_mutual)) = sides(links) else {
            return match fault {
                Fault::Partition { .. } => Some("the network was partitioned".to_owned()),
                _ => None,
            };
        };

        let [one, other] = [&from, &to].map(|side| self.places(side));
        let first = self.group(&from, &to).unwrap_or_else(|| names(one.clone(), "host"));
        let second = self.group(&to, &from).unwrap_or_else(|| names(other.clone(), "host"));
        let covers_all = from.len() + to.len() == self.scenario.topology.hosts.len();
        let is_single = one.len() == 1 && other.len() == 1;
        // Next to everything else, only the smaller side needs a name.
        let (alone, count) = if from.len() <= to.len() { (&first, one.len()) } else { (&second, other.len()) };
        let is_isolation = covers_all && is_mutual && !is_single;
        let link = if is_isolation {
            format!("the network of {alone}")
        } else if !is_mutual {
            format!("the link from {first} to {second}")
        } else if is_single {
            format!("the link between {first} and {second}")
        } else {
            format!("the link of {first} to {second}")
        };

        let were = |count| if count == 1 { "was" } else { "were" };
        let mut ports = BTreeSet::new();
        if let Some(route) = fault.route() {
            ports.extend(route.ports.src.iter().chain(&route.ports.dst));
        }
        let ports = Vec::from_iter(ports.into_iter().map(|port: &Port| format!("port {port}")));

        Some(match fault {
            Fault::Cut { .. } if !ports.is_empty() => format!("{link} blocked {}", names(ports, "port")),
            Fault::Cut { mode: Mode::Refuse | Mode::NewOnly, .. }
            | Fault::Partition { mode: Mode::Refuse | Mode::NewOnly, .. } => format!("{link} blocked new connections"),
            Fault::Cut { .. } | Fault::Partition { .. } | Fault::LinkDown { .. } | Fault::RouteLost { .. } => {
                if is_isolation {
                    format!("{alone} {} isolated", were(count))
                } else if !is_mutual {
                    format!("{first} could not send to {second}")
                } else if one.len() > other.len() {
                    format!("{second} {} cut off from {first}", were(other.len()))
                } else {
                    format!("{first} {} cut off from {second}", were(one.len()))
                }
            }
            Fault::Flap { .. } => format!("{link} flapped"),
            Fault::MtuHole { .. } => format!("{link} dropped large packets"),
            Fault::FlowDelay { .. } => format!("{link} delayed some connections"),
            Fault::FlowLoss { .. } => format!("{link} lost packets"),
            Fault::Impair { .. } => match FaultClass::of(fault.kind()) {
                FaultClass::LossyLink => format!("{link} lost packets"),
                FaultClass::SlowLink => format!("{link} was slow"),
                _ => format!("{link} was impaired"),
            },
            _ => return None,
        })
    }

    /// Names one side of a cut by what its hosts run, if they are too many to list and have that in common.
    fn group(&self, side: &BTreeSet<HostId>, other: &BTreeSet<HostId>) -> Option<String> {
        if self.places(side).len() <= MAX_NAMES {
            return None;
        }

        let is_all = |is_member: &dyn Fn(&Process) -> bool| {
            let members = self.deployment.processes.iter().filter(|process| is_member(process));
            *side == members.map(|process| process.host).filter(|host| !other.contains(host)).collect()
        };
        if is_all(&|process| matches!(process.kind, ProcessKind::ZooKeeper { .. })) {
            Some("the ZooKeeper servers".to_owned())
        } else if is_all(&Process::is_server) {
            Some("the other servers".to_owned())
        } else if is_all(&|process| matches!(process.kind, ProcessKind::Broker { .. })) {
            Some("the brokers".to_owned())
        } else {
            None
        }
    }

    /// Names hosts: a whole site by its name, and a host with one server or client by that process.
    fn places(&self, hosts: &BTreeSet<HostId>) -> Vec<String> {
        let topology = &self.scenario.topology;
        let mut all = Vec::new();
        for site in topology.site_ids() {
            let own = Vec::from_iter(topology.hosts_of(site).filter(|host| hosts.contains(host)));
            if own.len() > 1 && own.len() == topology.hosts_of(site).count() {
                all.push(topology.site_name(site).to_owned());
            } else {
                all.extend(own.into_iter().map(|host| self.host(host).to_owned()));
            }
        }
        all
    }

    fn host(&self, host: HostId) -> &str {
        let servers = Vec::from_iter(self.deployment.on_host(host).filter(|process| process.is_server()));
        match servers[..] {
            [only] => self.deployment.name(only.id),
            _ => self.scenario.topology.host_name(host),
        }
    }
}

/// Returns the two groups of hosts that the links join completely, and whether they do so in both directions.
fn sides(links: &[(HostId, HostId)]) -> Option<(BTreeSet<HostId>, BTreeSet<HostId>, bool)> {
    let links = BTreeSet::from_iter(links.iter().copied());
    let &(sender, receiver) = links.first()?;
    let from: BTreeSet<HostId> = links.iter().filter(|(_, to)| *to == receiver).map(|(from, _)| *from).collect();
    let to: BTreeSet<HostId> = links.iter().filter(|(from, _)| *from == sender).map(|(_, to)| *to).collect();
    let is_mutual = links.contains(&(receiver, sender));

    let mut expected = BTreeSet::new();
    for (a, b) in from.iter().flat_map(|a| to.iter().map(move |b| (*a, *b))) {
        expected.insert((a, b));
        if is_mutual {
            expected.insert((b, a));
        }
    }
    (expected == links).then_some((from, to, is_mutual))
}

#[test]
fn only_links_that_join_two_groups_have_sides() {
    let sides = |links: &[(u16, u16)]| {
        let links = Vec::from_iter(links.iter().map(|&(from, to)| (HostId(from), HostId(to))));
        sides(&links).map(|(from, to, is_mutual)| (from.len(), to.len(), is_mutual))
    };
    assert_eq!(sides(&[(0, 1), (0, 2)]), Some((1, 2, false)));
    assert_eq!(sides(&[(0, 2), (1, 2), (2, 0), (2, 1)]), Some((2, 1, true)));
    assert_eq!(sides(&[(0, 1), (1, 0), (0, 2), (2, 0), (1, 2), (2, 1)]), None);
    assert_eq!(sides(&[]), None);
}
