//! Runs a plan with observers: the scenario's clients run during the faults, and what they and the servers report is
//! written to a history.

use std::fs::File;
use std::io;
use std::time::{Duration, Instant};

use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{FaultId, HostId};
use faultline_types::time::Span;

use super::active::ActiveFaults;
use super::{Desk, Event, Trouble, check, run, session};
use crate::inventory::{Inventory, RealHost};
use crate::observe::history::{Clock, FORMAT, Header, Phase, RUN, Releases, Saw, Sees};
use crate::observe::record::{Record, now_us};
use crate::observe::tasks;
use crate::observe::watch::{Lead, Observers, Watch};
use crate::plan::{self, HostAction, Plan};

/// Timeout for creating the topics, and again for the cluster to become healthy.
const START: Duration = Duration::from_secs(300);
/// Interval between checks for Ctrl-C.
const TICK: Duration = Duration::from_millis(50);

/// The inputs of an observed run.
#[derive(Clone, Copy, Debug)]
pub struct Subject<'a> {
    /// The scenario.
    pub scenario: &'a Scenario,
    /// Its schedule.
    pub schedule: &'a Schedule,
    /// The schedule's seed.
    pub seed: u64,
    /// Its steps.
    pub plan: &'a Plan,
    /// The real hosts.
    pub inventory: &'a Inventory,
}

/// Returns whether the inventory defines any observer.
pub fn is_observed(inventory: &Inventory) -> bool {
    inventory.hosts.iter().any(|host| host.observer.is_some())
}

/// Executes a plan like [`run()`], with observers, and writes its history.
///
/// # Errors
/// Everything that went wrong. Changes may remain on a host only after [`Trouble::Left`].
pub fn run_observed(subject: &Subject<'_>, history: File, frontend: &mut dyn Desk) -> Result<(), Vec<Trouble>> {
    let deployment = subject.scenario.deployment();
    let hosts = observers(subject, &deployment).map_err(|missing| vec![Trouble::Missing(missing)])?;
    check(subject.plan, frontend).map_err(|failure| vec![failure])?;
    for warning in tasks::unobserved_sites(subject.scenario, &deployment) {
        frontend.remark(&format!("warning: {warning}"));
    }
    let mut leader =
        ObservedRun::new(subject, &deployment, &hosts, history, frontend).map_err(|error| vec![failure(&error)])?;
    leader.begin(&hosts).map_err(|error| vec![failure(&error)])?;
    let done = run(subject.plan, &mut leader);
    if let Some(error) = leader.failed.take() {
        // This error ended the run, so report it first.
        let others = done.err().into_iter().flatten().filter(|failure| *failure != Trouble::Interrupted);
        return Err([failure(&error)].into_iter().chain(others).collect());
    }
    done?;
    leader.end().map_err(|error| vec![failure(&error)])
}

/// Returns the hosts with clients, each of which needs an observer in the inventory.
fn observers<'a>(subject: &Subject<'a>, deployment: &Deployment) -> Result<Vec<(HostId, &'a RealHost)>, Vec<String>> {
    let (mut found, mut missing) = (Vec::new(), tasks::missing(subject.scenario, deployment));
    for id in tasks::hosts(deployment) {
        let name = subject.scenario.topology.host_name(id);
        match subject.inventory.host(name).filter(|host| host.observer.is_some()) {
            Some(host) => found.push((id, host)),
            None => missing.push(format!(
                "{name}: the scenario has clients on this host, but the inventory has no `observer` command to \
                 start them"
            )),
        }
    }
    if missing.is_empty() { Ok(found) } else { Err(missing) }
}

fn failure(error: &io::Error) -> Trouble {
    if error.kind() == io::ErrorKind::Interrupted { Trouble::Interrupted } else { Trouble::Failed(error.to_string()) }
}

/// Drives the run through its phases and records the bridge's own actions in the history.
struct ObservedRun<'a> {
    subject: &'a Subject<'a>,
    frontend: &'a mut dyn Desk,
    deployment: &'a Deployment,
    watch: Watch,
    /// The faults that have at least one step. A fault's index here is its number in the history.
    faults: Vec<FaultId>,
    active: ActiveFaults,
    /// When the fault phase began.
    start: Option<Instant>,
    failed: Option<io::Error>,
}

impl<'a> ObservedRun<'a> {
    /// Starts the observers, which wait for their tasks.
    fn new(
        subject: &'a Subject<'a>,
        deployment: &'a Deployment,
        hosts: &[(HostId, &RealHost)],
        history: File,
        frontend: &'a mut dyn Desk,
    ) -> io::Result<Self> {
        let began_us = now_us();
        let mut observers = Observers::default();
        for (id, host) in hosts {
            let command = host.observer.as_deref().unwrap_or_default();
            observers.open(*id, &mut session::remote_command(host, command), None)?;
        }
        let mut apart_us = 0;
        for (id, host) in hosts {
            let exact = observers.set_clock(*id);
            apart_us = apart_us.max(exact.map_err(|error| io::Error::other(format!("{}: {error}", host.name)))?);
        }
        // Drop skipped faults from the recorded scenario, so that simulations compared with this run skip them too.
        let Subject { scenario, schedule, seed, plan, inventory } = subject;
        let is_done = |fault: FaultId| !plan.refused.iter().any(|refusal| refusal.fault == fault);
        let done = schedule.faults.iter().filter(|timed| is_done(timed.id)).cloned();
        let done = Schedule { faults: done.collect() };
        let mut done_scenario = Scenario::clone(scenario);
        if !plan.refused.is_empty() {
            done_scenario.drop_schedule_expectations().inspect(|remark| frontend.remark(remark));
        }
        let done_scenario = done.written_into(&done_scenario);
        let cluster = &scenario.cluster;
        let header = Header {
            history: FORMAT,
            scenario: done_scenario.to_yaml(),
            seed: *seed,
            releases: Releases { kafka: cluster.kafka.version.clone(), zookeeper: cluster.zookeeper.version.clone() },
            hosts: inventory
                .hosts
                .iter()
                .filter_map(|host| Some((host.name.clone(), host.addresses.first()?.to_string())))
                .collect(),
            clock: Clock { began_us, apart_us },
            sees: vec![Sees::Clients, Sees::Znodes, Sees::Roles, Sees::Brokers],
        };
        let record =
            Record::new(history, &header, &done_scenario, deployment)?.with_registrations_from_store(deployment);
        Ok(Self {
            subject,
            frontend,
            deployment,
            watch: Watch { observers, record },
            faults: done.faults.iter().map(|timed| timed.id).collect(),
            active: ActiveFaults::default(),
            start: None,
            failed: None,
        })
    }

    /// Starts the clients and waits until the cluster is healthy.
    fn begin(&mut self, hosts: &[(HostId, &RealHost)]) -> io::Result<()> {
        for process in self.deployment.own() {
            self.watch.record.see(&process.name, Saw::Started)?;
        }
        // Start the observer that creates the topics first, so that the others find them.
        let admin = self.subject.scenario.workload.admin;
        let others = hosts.iter().map(|(host, _)| *host).filter(|host| *host != admin);
        for host in [admin].into_iter().chain(others) {
            let tasks = tasks::of_host(host, self.subject.scenario, self.deployment, self.subject.inventory);
            self.watch.observers.tell(host, &tasks)?;
            self.until("the clients to start", START, |watch| watch.observers.has_said(host, "ready"))?;
        }
        self.until_sound(START)
    }

    /// Runs the phases after the last step: recovery and the final read.
    fn end(&mut self) -> io::Result<()> {
        let end = self.subject.scenario.phases.faults.max(self.subject.schedule.end());
        while self.since_start().is_some_and(|now| now < end) {
            self.tick()?;
        }
        self.note_ended_faults()?;
        self.frontend.tell(&Event::Phase { phase: Phase::Quiet });
        self.recover()?;
        self.frontend.tell(&Event::Phase { phase: Phase::LastRead });
        self.read_all()?;
        // Flush the history before it is read.
        self.watch.record.look()
    }

    /// Records the effect of an event in the history.
    fn note(&mut self, event: &Event) -> io::Result<()> {
        match event {
            Event::Started { .. } => {
                self.start = Some(Instant::now());
                self.watch.record.enter(Phase::Faults)
            }
            Event::Step { host, step, faults, is_begin, text, .. } => {
                for fault in faults {
                    let Some(timed) = self.subject.schedule.faults.iter().find(|timed| timed.id == *fault) else {
                        continue;
                    };
                    if !is_begin {
                        self.active.step_ends(*fault);
                    } else if self.active.step_begins(*fault, timed.end()) {
                        let (kind, text) = (timed.fault.kind().to_owned(), text.clone());
                        let fault = self.number(*fault);
                        self.watch.record.see(RUN, Saw::FaultBegins { fault, kind, text })?;
                    }
                }
                let plan = self.subject.plan.hosts.iter().find(|plan| plan.host.name == *host);
                let deed = plan.and_then(|plan| plan.steps.get(step.checked_sub(1)?)).map(|step| &step.deed);
                let seen = match (deed, is_begin) {
                    (Some(HostAction::Kill { process }), true) => Some((process, Saw::Killed)),
                    (Some(HostAction::Stop { process, .. }), true) => {
                        Some((process, Saw::Exited { why: "it was told to end".to_owned() }))
                    }
                    (Some(HostAction::Kill { process } | HostAction::Stop { process, .. }), false) => {
                        Some((process, Saw::Started))
                    }
                    (Some(HostAction::Pause { process }), true) => Some((process, Saw::Paused)),
                    (Some(HostAction::Pause { process }), false) => Some((process, Saw::Resumed)),
                    _ => None,
                };
                seen.map_or(Ok(()), |(process, saw)| self.watch.record.see(process, saw))?;
                self.note_ended_faults()
            }
            _ => Ok(()),
        }
    }

    /// Returns the time since the beginning of the fault phase; `None` before it.
    fn since_start(&self) -> Option<Span> {
        self.start.map(|start| Span::from_us(start.elapsed().as_micros() as u64))
    }

    fn note_ended_faults(&mut self) -> io::Result<()> {
        let Some(now) = self.since_start() else { return Ok(()) };
        for fault in self.active.ended(now) {
            let fault = self.number(fault);
            self.watch.record.see(RUN, Saw::FaultEnds { fault })?;
        }
        Ok(())
    }

    /// The number of a fault in the history.
    fn number(&self, fault: FaultId) -> u32 {
        self.faults.iter().position(|other| *other == fault).unwrap_or_default() as u32
    }
}

impl Lead for ObservedRun<'_> {
    fn watch(&mut self) -> &mut Watch {
        &mut self.watch
    }

    fn tick(&mut self) -> io::Result<()> {
        if self.frontend.is_over() {
            return Err(io::ErrorKind::Interrupted.into());
        }
        self.watch.listen(Instant::now() + TICK)?;
        self.note_ended_faults()
    }

    fn progress(&mut self, text: &str) {
        self.frontend.remark(text);
    }
}

impl Desk for ObservedRun<'_> {
    /// Asks the frontend first, which knows holders that the user named or that can be queried. Falls back to the
    /// observed holder of the role.
    fn who_is(&mut self, role: &str) -> Option<String> {
        let seen = || {
            let process = self.watch.record.roles().resolve(plan::role(role)?, self.deployment)?;
            Some(self.deployment.name(process).to_owned())
        };
        self.frontend.who_is(role).or_else(seen)
    }

    fn tell(&mut self, event: &Event) {
        if let Event::Started { .. } = event {
            self.frontend.tell(&Event::Phase { phase: Phase::Faults });
        }
        let noted = self.note(event);
        self.failed = self.failed.take().or(noted.err());
        self.frontend.tell(event);
    }

    /// Also processes the observers' output, since this method is called repeatedly while steps execute.
    fn is_over(&mut self) -> bool {
        let listen_result = self.watch.listen(Instant::now()).and_then(|_| self.note_ended_faults());
        self.failed = self.failed.take().or(listen_result.err());
        self.failed.is_some() || self.frontend.is_over()
    }
}
