//! A lab run, from starting the first process to the final read.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Write};
use std::path::Path;
use std::process::Child;
use std::sync::mpsc::Sender;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use models::id::{HostId, ProcessId};
use models::observation::FaultScope;
use replay::bridge::inventory::Inventory;
use replay::bridge::observe::history::{Clock, Entry, FORMAT, Header, Phase, RUN, Releases, Saw, Sees};
use replay::bridge::observe::record::{Record, now_us};
use replay::bridge::observe::tasks;
use replay::bridge::observe::watch::{Lead, Line, Observers, Watch};
use replay::timeline::scope;
use scenarios::Scenario;
use scenarios::deployment::{Deployment, ProcessKind};
use scenarios::fault::Fault;
use scenarios::schedule::Schedule;

use crate::faults::{self, Step, Steps};
use crate::network::Network;
use crate::processes::Processes;
use crate::servers::{Servers, java, log};
use crate::{Args, KAFKA, ZOOKEEPER, report};

/// Time limit for starting a cluster on a busy machine.
const START: Duration = Duration::from_secs(300);
/// Polling interval.
const TICK: Duration = Duration::from_millis(20);
/// Text that precedes the epoch when a broker logs its registration (`KafkaZkClient.registerBroker`).
const EPOCH: &str = "czxid (broker epoch): ";

/// A run in progress.
struct Session<'a> {
    scenario: &'a Scenario,
    schedule: &'a Schedule,
    deployment: &'a Deployment,
    servers: &'a Servers<'a>,
    inventory: Inventory,
    processes: Processes,
    watch: Watch,
    /// The resolved targets of each fault, by schedule index. They are stored because roles change.
    hit: BTreeMap<usize, FaultScope>,
}

/// Runs a scenario and writes its history.
pub(crate) fn run(scenario: &Scenario, schedule: &Schedule, out: &Path, args: &Args) -> Result<()> {
    let deployment = scenario.deployment();
    let network = Network::build(scenario, &args.work)?;
    let servers = Servers { scenario, network: &network, classes: &args.classes, work: &args.work };
    let hosts = scenario.topology.host_ids();
    let header = Header {
        history: FORMAT,
        scenario: scenario.to_yaml(),
        seed: args.seed,
        releases: Releases { kafka: KAFKA.to_owned(), zookeeper: ZOOKEEPER.to_owned() },
        hosts: hosts
            .map(|host| (scenario.topology.host_name(host).to_owned(), network.address(host).to_owned()))
            .collect(),
        // All namespaces have one clock.
        clock: Clock { began_us: now_us(), apart_us: 0 },
        sees: vec![Sees::Clients, Sees::Znodes, Sees::Roles, Sees::Brokers, Sees::Processes],
    };
    let file = File::create(out).with_context(|| out.display().to_string())?;
    let record = Record::new(file, &header, scenario, &deployment)?;
    let mut session = Session {
        watch: Watch { observers: Observers::default(), record },
        processes: Processes::new(scenario.supervisor),
        hit: BTreeMap::new(),
        inventory: network.inventory(),
        scenario,
        schedule,
        deployment: &deployment,
        servers: &servers,
    };
    session.start()?;
    session.run_faults()?;
    let began = Instant::now();
    let unmet = session.recover()?;
    if unmet.is_none() {
        report(&format!("recovery confirmed {} s after the faults", began.elapsed().as_secs()));
    }
    session.read_all()?;
    let entries = session.watch.record.finish()?;
    report(&format!("wrote {entries} entries to {}; `sim bridge judge` checks them", out.display()));
    match unmet {
        Some(wait) => bail!("the cluster did not recover: {wait}"),
        None => Ok(()),
    }
}

impl Lead for Session<'_> {
    fn watch(&mut self) -> &mut Watch {
        &mut self.watch
    }

    /// Records the observers' reports and supervises the servers.
    fn tick(&mut self) -> io::Result<()> {
        self.watch.listen(Instant::now() + TICK)?;
        self.supervise().map_err(|error| io::Error::other(format!("{error:#}")))
    }

    fn progress(&mut self, text: &str) {
        report(text);
    }
}

impl Session<'_> {
    /// Starts everything and waits until the cluster is healthy.
    fn start(&mut self) -> Result<()> {
        let began = Instant::now();
        let (zookeepers, brokers): (Vec<_>, Vec<_>) =
            self.deployment.own().filter(|process| process.is_server()).map(|process| process.id).partition(|id| {
                self.deployment.process(*id).is_some_and(|it| matches!(it.kind, ProcessKind::ZooKeeper { .. }))
            });
        zookeepers.into_iter().try_for_each(|process| self.start_server(process))?;
        // Start the observer that creates the topics first, so that no client finds them missing.
        let admin = self.scenario.workload.admin;
        self.observe(admin)?;
        self.until("ZooKeeper to serve", START, |watch| watch.record.zookeeper_serves())?;
        brokers.into_iter().try_for_each(|process| self.start_server(process))?;
        self.until("the topics", START, |watch| watch.observers.has_said(admin, "ready"))?;
        for host in tasks::hosts(self.deployment).into_iter().filter(|host| *host != admin) {
            self.observe(host)?;
        }
        self.until_sound(START)?;
        report(&format!("the warm-up ended {} s after the start", began.elapsed().as_secs()));
        Ok(())
    }

    /// Runs the fault phase.
    fn run_faults(&mut self) -> Result<()> {
        self.watch.record.enter(Phase::Faults)?;
        let start = Instant::now();
        let mut steps = Steps::new(self.schedule, start);
        let end = start + Duration::from_nanos(self.scenario.phases.faults.as_ns());
        while !steps.is_empty() || Instant::now() < end {
            while let Some(step) = steps.next() {
                self.act(step)?;
            }
            self.tick()?;
        }
        Ok(())
    }

    /// Begins or ends a fault.
    fn act(&mut self, step: Step) -> Result<()> {
        let (Step::Begin(index) | Step::End(index)) = step;
        let timed = &self.schedule.faults[index];
        let begins = step == Step::Begin(index);
        if begins {
            let (scope, text) = scope::of(&timed.fault, self.scenario, self.deployment, self.watch.record.roles());
            report(&format!("{} begins: {text}", timed.id));
            let kind = timed.fault.kind().to_owned();
            self.watch.record.see(RUN, Saw::FaultBegins { fault: timed.id.0, kind, text })?;
            self.servers.network.cut(timed.id.0, &scope.links)?;
            self.hit.insert(index, scope);
        } else {
            report(&format!("{} ends", timed.id));
            self.servers.network.heal(timed.id.0, self.hit.get(&index).map_or(&[], |scope| &scope.links))?;
        }
        match &timed.fault {
            Fault::DeleteController if begins => {
                let admin = self.scenario.workload.admin;
                self.watch.observers.tell(admin, "delete-controller")?;
            }
            Fault::Dns { host, name, answer } => {
                let host = self
                    .watch
                    .record
                    .roles()
                    .host(*host, self.deployment)
                    .context("the host of the DNS fault is unknown")?;
                let lie = |other: HostId| if other == *name { faults::resolved_host(*answer) } else { Some(other) };
                self.servers.network.resolve(host, |other| if begins { lie(other) } else { Some(other) })?;
            }
            _ => {}
        }
        for process in self.hit.get(&index).map_or_else(Vec::new, |scope| scope.processes.clone()) {
            self.apply_to_process(&timed.fault, process, begins)?;
        }
        if !begins {
            self.watch.record.see(RUN, Saw::FaultEnds { fault: timed.id.0 })?;
        }
        Ok(())
    }

    fn apply_to_process(&mut self, fault: &Fault, process: ProcessId, begins: bool) -> Result<()> {
        let seen = match (fault, begins) {
            (Fault::Kill { .. }, true) => self.processes.kill(process)?.then_some(Saw::Killed),
            (Fault::Kill { .. }, false) => return self.start_server(process),
            (Fault::Pause { .. }, true) => self.processes.pause(process, false)?.then_some(Saw::Paused),
            (Fault::Pause { .. }, false) => self.processes.pause(process, true)?.then_some(Saw::Resumed),
            _ => None,
        };
        if let Some(saw) = seen {
            self.watch.record.see(self.deployment.name(process), saw)?;
        }
        Ok(())
    }

    /// Records servers that have exited, and restarts those that are due.
    fn supervise(&mut self) -> Result<()> {
        for (process, saw) in self.processes.ended()? {
            let name = self.deployment.name(process);
            report(&format!("{name} exited; see its log for the reason"));
            self.watch.record.see(name, saw)?;
        }
        self.processes.due().into_iter().try_for_each(|process| self.start_server(process))
    }

    fn start_server(&mut self, process: ProcessId) -> Result<()> {
        let process = self.deployment.process(process).context("the process is not in the scenario")?;
        let mut child = self.servers.command(process)?.spawn().context("java")?;
        self.watch.record.see(&process.name, Saw::Started)?;
        self.listen(&mut child, &process.name)?;
        self.processes.started(process.id, child);
        Ok(())
    }

    /// Copies a server's standard error to its log, and records its registration.
    fn listen(&self, child: &mut Child, name: &str) -> Result<()> {
        let child_stderr = child.stderr.take().context("the server's standard error is not piped")?;
        let mut log = log(&self.servers.work.join(name))?;
        let name = name.to_owned();
        let lines: Sender<Line> = self.watch.observers.sender();
        thread::spawn(move || {
            for line in BufReader::new(child_stderr).lines().map_while(Result::ok) {
                if let Some(epoch) = line.split_once(EPOCH).and_then(|(_, rest)| rest.split(' ').next()?.parse().ok()) {
                    let entry = Entry { at_us: now_us(), of: name.clone(), saw: Saw::Registered { epoch } };
                    // Ignore a send error: the run may already be over.
                    let _ = lines.send(Line::Seen(entry));
                }
                if writeln!(log, "{line}").is_err() {
                    break;
                }
            }
        });
        Ok(())
    }

    /// Starts the observer of a host, and gives it its tasks.
    fn observe(&mut self, host: HostId) -> Result<()> {
        for process in self.deployment.on_host(host).filter(|process| !process.is_server()) {
            self.watch.record.see(&process.name, Saw::Started)?;
        }
        let Servers { network, classes, work, .. } = self.servers;
        let folder = work.join(format!("observer{}", host.0));
        fs::create_dir_all(&folder)?;
        let mut command = java(network, classes, host);
        command.args(["-Xmx300m", "Observer"]);
        self.watch.observers.open(host, &mut command, Some(log(&folder)?)).context("java")?;
        let tasks = tasks::of_host(host, self.scenario, self.deployment, &self.inventory);
        Ok(self.watch.observers.tell(host, &tasks)?)
    }
}
