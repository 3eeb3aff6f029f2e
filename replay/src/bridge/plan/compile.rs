//! The compiler: whom each fault hits, and what that means on each host.

use std::collections::BTreeMap;

use models::id::{HostId, ProcessId};
use models::time::Span;
use scenarios::Scenario;
use scenarios::deployment::Deployment;
use scenarios::fault::Fault;
use scenarios::nearest::hint;
use scenarios::schedule::{Schedule, Timed};

use super::cast::casts;
use super::line::{self, Impairment};
use super::{Deed, Holder, HostPlan, Plan, Refusal, Step, cut, server};
use crate::bridge::inventory::{Inventory, RealHost};
use crate::story::scope;

/// A fault that comes and goes does so at most this often.
const MOST_CYCLES: u64 = 200;

/// Where deeds are found a place.
pub(super) struct Stage<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) deployment: &'a Deployment,
    /// By [`HostId`].
    hosts: Vec<Option<&'a RealHost>>,
}

impl<'a> Stage<'a> {
    /// The real host; `None` if it is to be left alone.
    pub(super) fn host(&self, host: HostId) -> Option<&'a RealHost> {
        self.hosts.get(usize::from(host.0)).copied().flatten()
    }

    /// A process and its host.
    pub(super) fn process(&self, id: ProcessId) -> Result<(HostId, &'a RealHost, &'a str), String> {
        let process = self.deployment.process(id).ok_or("there is no such process")?;
        let name = &process.name;
        let host = self.host(process.host).ok_or_else(|| format!("the host of {name} is not in the inventory"))?;
        if host.service(name).is_none() {
            return Err(format!("the inventory does not say how {name} is found: `processes` of `{}`", host.name));
        }
        Ok((process.host, host, name))
    }
}

/// What a fault does.
pub(super) enum Act {
    /// Something by itself.
    Deed(Deed),
    /// Something that goes together with others of its kind.
    Impair(Impairment),
}

/// An act with its place, and its time from the beginning of the fault where that is not the whole fault.
pub(super) struct Move {
    pub(super) host: HostId,
    pub(super) act: Act,
    pub(super) time: Option<(Span, Span)>,
}

impl Move {
    pub(super) fn new(host: HostId, deed: Deed) -> Self {
        Self { host, act: Act::Deed(deed), time: None }
    }
}

/// The steps of every host.
///
/// # Errors
/// Servers of the scenario whose hosts are not in the inventory, each with the nearest name that is.
pub fn compile(scenario: &Scenario, schedule: &Schedule, inventory: &Inventory) -> Result<Plan, Vec<String>> {
    let deployment = scenario.deployment();
    let hosts: Vec<Option<&RealHost>> = scenario.topology.hosts.iter().map(|host| inventory.host(&host.name)).collect();
    let names: Vec<&str> = inventory.hosts.iter().map(|host| host.name.as_str()).collect();
    check_hosts(scenario, &deployment, &names)?;
    let mut plan = Plan {
        scenario: scenario.name.clone(),
        hosts: Vec::new(),
        refused: Vec::new(),
        remarks: Vec::new(),
        end: Span::ZERO,
    };
    let mut steps: BTreeMap<HostId, Vec<Step>> = BTreeMap::new();
    let mut impairments: Vec<(HostId, Vec<Holder>, Impairment)> = Vec::new();
    for timed in &schedule.faults {
        let seen = scenario.seen_from(timed.cluster);
        let deployment = deployment.seen_from(timed.cluster);
        let stage = Stage { scenario: &seen, deployment: &deployment, hosts: hosts.clone() };
        match moves(timed, &stage, &mut plan.remarks) {
            Ok(moves) => {
                for (holders, text, Move { host, act, time }) in moves {
                    let (at, until) =
                        time.map_or((timed.at, timed.end()), |(from, to)| (timed.at + from, timed.at + to));
                    match act {
                        Act::Deed(deed) => {
                            let faults = vec![timed.id];
                            let step = Step { at, until, faults, text, only_if: holders, deed };
                            steps.entry(host).or_default().push(step);
                        }
                        Act::Impair(impairment) => impairments.push((host, holders, impairment)),
                    }
                }
            }
            Err(reason) => plan.refused.push(Refusal { fault: timed.id, text: timed.text(scenario), reason }),
        }
    }
    let (shaped, refused) = line::steps(impairments, schedule, scenario);
    shaped.into_iter().for_each(|(host, step)| steps.entry(host).or_default().push(step));
    plan.refused.extend(refused);
    plan.refused.sort_by_key(|refusal| refusal.fault);
    for (host, mut steps) in steps {
        steps.sort_by_key(|step| (step.at, step.until));
        plan.end = plan.end.max(steps.iter().map(|step| step.until).max().unwrap_or(Span::ZERO));
        plan.hosts.extend(hosts[usize::from(host.0)].map(|host| HostPlan { host: host.clone(), steps }));
    }
    let mut seen = Vec::new();
    plan.remarks.retain(|remark| {
        !seen.contains(remark) && {
            seen.push(remark.clone());
            true
        }
    });
    Ok(plan)
}

/// Hosts of servers have to be there. Others may be left out: they are left alone.
pub(super) fn check_hosts(scenario: &Scenario, deployment: &Deployment, names: &[&str]) -> Result<(), Vec<String>> {
    let mut missing = Vec::new();
    for (id, host) in scenario.topology.host_ids().zip(&scenario.topology.hosts) {
        let server = deployment.on_host(id).find(|process| process.is_server());
        if let Some(server) = server.filter(|_| !names.contains(&host.name.as_str())) {
            let free = names.iter().copied().filter(|name| scenario.topology.host(name).is_none());
            let hint = hint(&host.name, free);
            missing.push(format!("`{}`, the host of {}, is not in the inventory{hint}", host.name, server.name));
        }
    }
    if missing.is_empty() { Ok(()) } else { Err(missing) }
}

/// What a fault comes to, for every cast of its roles.
fn moves(
    timed: &Timed,
    stage: &Stage<'_>,
    remarks: &mut Vec<String>,
) -> Result<Vec<(Vec<Holder>, String, Move)>, String> {
    if timed.is_permanent() {
        return Err("a fault on real hosts is always rolled back: replace `for: forever` with a duration".to_owned());
    }
    let mut all = Vec::new();
    for cast in casts(&timed.fault, stage.deployment)? {
        let (scope, text) = scope::of(&timed.fault, stage.scenario, stage.deployment, &cast.roles);
        let text = timed.name.as_ref().map_or(text.clone(), |name| format!("{name}: {text}"));
        let moves = match &timed.fault {
            Fault::Impair { netem, route } => {
                remarks.extend(super::netem::remarks(netem));
                line::impair(timed, netem, &route.ports, &scope.links, stage)?
            }
            Fault::Cut { .. }
            | Fault::Partition { .. }
            | Fault::MtuHole { .. }
            | Fault::FlowLoss { .. }
            | Fault::Flap { .. }
            | Fault::RouteLost { .. }
            | Fault::LinkDown { .. }
            | Fault::ResetConnections(_) => cut::moves(timed, &scope.links, stage, remarks)?,
            _ => server::moves(timed, &scope, stage, remarks)?,
        };
        if moves.is_empty() {
            return Err("none of the hosts that it would change is in the inventory".to_owned());
        }
        all.extend(moves.into_iter().map(|one| (cast.holders.clone(), text.clone(), one)));
    }
    Ok(all)
}

/// The times of a fault that comes and goes, from its beginning.
pub(super) fn cycles(duration: Span, on: Span, off: Span) -> Result<Vec<(Span, Span)>, String> {
    let period = on + off;
    if period == Span::ZERO || duration.as_ns() / period.as_ns() >= MOST_CYCLES || on < Span::from_ms(100) {
        return Err(format!("it comes and goes too fast: at most {MOST_CYCLES} times, and for 100ms or longer"));
    }
    let starts = (0..).map(|cycle| period * cycle).take_while(|start| *start < duration);
    Ok(starts.map(|start| (start, (start + on).min(duration))).collect())
}
