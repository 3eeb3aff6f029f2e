//! Carries out the test of a service from within a run. It is a function of the run's events, as a deployer must be.

use std::any::Any;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context as _, Result};
use faultline_jvm::{Event, IncidentKind, Io, Output, Traffic, Unit, UnitId};
use faultline_report::result::answer::Status;
use faultline_run::whole::{Control, View};
use faultline_scenario::Scenario;
use faultline_scenario::applications::Served;
use faultline_scenario::deployment::Deployment;
use faultline_types::guest::{Detail, Phase, Report};
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::observation::Observation;
use faultline_types::ports::KAFKA_PORT;
use faultline_types::time::{Instant, Span};
use serde::Deserialize;
use serde_json::{Value, json};

use super::Description;
use super::segments::Segments;
use super::stage::{Processes, Stage, java_clients};
use super::wire::Wire;
use crate::diagnosis::losses::LOST_IN_CLUSTER;
use crate::diagnosis::{self, Cluster, Writes};
use crate::ids;
use crate::outcome::{Flaw, Outcome};
use crate::plan::{Failure, Settings};
use crate::process::Signal;
use crate::run::{Run, Simulation};
use crate::world::Exit;

/// Interval at which the instances are polled and input is written. Each review costs a round trip to the JVM.
const TICK: Span = Span::from_ms(50);
/// Maximum number of characters of a quoted exception.
const MAX_QUOTED: usize = 300;

/// The causes that a dead thread may explain further.
const OF_DEAD_THREADS: [&str; 5] =
    ["consumer-stopped", "consumer-closed", "consumer-hangs", "producer-stopped", "no-steady-traffic"];

/// The end of a test.
#[derive(Clone, Debug)]
pub(super) struct Conclusion {
    pub(super) outcome: Outcome,
    /// The time from which the service worked steadily.
    pub(super) steady: Option<Instant>,
    pub(super) ended: Instant,
}

/// A line from the feed (`Feed.java`).
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    /// Kafka has acknowledged a record.
    Accepted { number: usize },
    /// The instance on a host has answered the last of some attempts with success.
    Answered { number: usize, host: String, attempts: u32 },
    /// An instance has answered with another status.
    Refused { answer: String },
    /// The output file has these further lines. If it `is_new`, it has lost the earlier ones.
    Output { lines: Vec<String>, is_new: bool },
}

/// The test of a service in one run.
#[derive(Clone, Debug)]
pub struct Test {
    description: Arc<Description>,
    run: Run,
    processes: Processes,
    /// The name and the unit of each endpoint, and then of the feed.
    units: Arc<[(String, UnitId)]>,
    /// The process of each of the run's units.
    unit_processes: Arc<[ProcessId]>,
    feed: ProcessId,
    is_feed_running: bool,
    wire: Wire,
    segments: Segments,
    /// The time at which the topics existed.
    origin: Option<Instant>,
    next_review: Instant,
    /// Whether a server may have lost data, and with it offsets or the state of a transaction.
    is_lossy: bool,
    /// The stacks of the first deadlock, or else of the first exception that ended a thread.
    trace: Option<String>,
    /// A sentence on the first thread that an exception has ended, and that exception.
    dead_thread: Option<(String, String)>,
    conclusion: Option<Arc<Conclusion>>,
}

impl Test {
    /// Creates the test of a scenario whose processes have these units.
    pub fn new(description: Description, scenario: &Scenario, deployment: &Deployment, units: &[Unit]) -> Self {
        let guests = Vec::from_iter(deployment.guests());
        let ((feed, _), endpoints) = guests.split_last().expect("the description was checked");
        let site = |host: faultline_types::id::HostId| scenario.topology.hosts[usize::from(host.0)].site;
        let unit = |process| {
            let index = units.iter().position(|unit| unit.process == process).expect("a guest has a unit");
            (units[index].name.clone(), UnitId(index as u16))
        };

        let mut own = scenario.clone();
        own.workload.set_topics(description.topics.clone());
        let settings = Settings {
            cluster: Served { scenario: own, schedule: Default::default(), sites: Vec::new(), remarks: Vec::new() },
            program: Default::default(),
            arguments: Vec::new(),
            instances: endpoints[..description.instances].iter().map(|(_, guest)| site(guest.host)).collect(),
            is_job: description.is_job,
            input: description.input.clone(),
            verify: None,
            failure_length: description.failure_length,
            timeout: description.timeout,
            goal: description.goal,
            directory: PathBuf::new(),
        };
        let sites = endpoints.iter().map(|(_, guest)| settings.site_name(site(guest.host)).to_owned()).collect();
        let refuges = (description.instances..endpoints.len()).collect();
        let mut run = Run::new(Arc::new(settings), description.case.clone(), sites, refuges);
        run.simulation = Some(Simulation::default());

        Self {
            run,
            processes: Processes {
                endpoints: endpoints.iter().map(|(id, _)| *id).collect(),
                brokers: deployment.brokers().collect(),
                ..Processes::default()
            },
            units: guests.iter().map(|(id, _)| unit(*id)).collect(),
            unit_processes: units.iter().map(|unit| unit.process).collect(),
            feed: *feed,
            is_feed_running: false,
            wire: Wire::new(description.topics.iter().map(|topic| topic.name.clone()).collect()),
            segments: Segments::default(),
            description: Arc::new(description),
            origin: None,
            next_review: Instant::ZERO + TICK,
            is_lossy: false,
            trace: None,
            dead_thread: None,
            conclusion: None,
        }
    }

    /// Returns its description.
    pub fn description(&self) -> &Description {
        &self.description
    }

    /// Returns the number of the instance that a process runs; `None` for any other process.
    pub fn instance(&self, process: ProcessId) -> Option<usize> {
        let endpoint = self.processes.endpoints.iter().position(|own| *own == process)?;
        Some(endpoint % self.description.instances)
    }

    /// Returns the task of the feed, apart from the brokers' addresses.
    pub fn feed_task(&self) -> Value {
        let Some(input) = &self.description.input else { return json!({}) };
        json!({
            "topic": self.wire.topics.name(input.topics[0]),
            "partitions": self.description.topics[usize::from(input.topics[0].0)].partitions,
            "url": input.url,
            "hosts": Vec::from_iter(self.units[..self.processes.endpoints.len()].iter().map(|(name, _)| name)),
            "value": input.value,
            "first_id": ids::id(0),
            "output_file": input.output_file,
        })
    }

    /// Lets the service start, unless it has.
    pub fn begin(&mut self, now: Instant) {
        self.origin.get_or_insert(now);
    }

    fn elapsed(&self, now: Instant) -> Span {
        self.origin.map_or(Span::ZERO, |origin| now - origin)
    }

    /// Handles the start of a phase of the run.
    pub fn enter_phase(&mut self, phase: Phase, now: Instant) {
        self.run.simulation = Some(Simulation { has_begun_faults: true, has_settled: phase == Phase::Final });
        // A cluster that has not even created the topics must not leave the service untested and the run green.
        if phase == Phase::Final {
            self.begin(now);
        }
    }

    /// Handles an event of any process.
    ///
    /// # Errors
    /// Traffic, a file or a line cannot be read.
    pub fn handle(&mut self, process: ProcessId, event: &Event, now: Instant, out: &mut Output) -> Result<()> {
        let now = self.elapsed(now);
        if self.conclusion.is_some() {
            return Ok(());
        }
        if let Some(endpoint) = self.processes.endpoints.iter().position(|own| *own == process) {
            return self.on_instance(endpoint, event, now, out);
        }
        match event {
            Event::Line(line) if process == self.feed => self.on_feed(line, now)?,
            Event::Ended { status } if process == self.feed => {
                anyhow::ensure!(status.is_none(), "the feed has failed; see its log");
                // Its queue is gone. Records that never reached a log need no result.
                self.is_feed_running = false;
                self.run.feed.iter_mut().for_each(|feed| feed.unacknowledged.clear());
            }
            Event::Io(Io::File { path, change }) => {
                self.segments.on_file((process, path, change), &mut self.wire.topics, &mut self.run, now)?;
            }
            Event::Erased | Event::LostData if process != self.feed => self.is_lossy = true,
            _ => {}
        }
        Ok(())
    }

    fn on_instance(&mut self, endpoint: usize, event: &Event, now: Span, out: &mut Output) -> Result<()> {
        let Self { run, wire, processes, .. } = self;
        let (unit, number) = (self.units[endpoint].1, endpoint % self.description.instances);
        let process = processes.endpoints[endpoint];
        let instance = processes.instances.get_mut(&number).filter(|instance| instance.process == process);
        match (event, instance) {
            (Event::Io(Io::Socket { socket, traffic }), _) => match traffic {
                Traffic::Connects(KAFKA_PORT, peer) => {
                    let peer = self.unit_processes[usize::from(peer.0)];
                    let broker = processes.brokers.iter().find(|(_, own)| **own == peer);
                    if let Some(((broker, _), incarnation)) = broker.zip(run.supervisor.incarnation_on(endpoint)) {
                        wire.open(unit, *socket, incarnation, *broker);
                    }
                }
                Traffic::Sent(bytes) => wire.on_sent((unit, *socket), bytes, run, now, out)?,
                Traffic::Received(bytes) => wire.on_received((unit, *socket), bytes, &mut self.segments, run, now)?,
                Traffic::Closed => wire.close(unit, Some(*socket), run, now),
                Traffic::Connects(..) | Traffic::Accepted(..) => {}
            },
            (Event::Ended { status }, instance) => {
                wire.close(unit, None, run, now);
                match (status, instance) {
                    (Some(status), Some(instance)) => instance.exit = Some(Exit::Simulated(*status)),
                    (None, Some(_)) => {
                        processes.instances.remove(&number);
                        run.supervisor.on_signal(number, Signal::Kill, now);
                    }
                    (_, None) => {}
                }
            }
            (Event::LostData | Event::Erased, _) => run.supervisor.on_lost_files(endpoint),
            (Event::Terminating, Some(_)) => run.supervisor.on_signal(number, Signal::Terminate, now),
            (Event::Incident(incident), Some(instance)) if incident.kind == IncidentKind::DeadThread => {
                // The innermost cause says most.
                let cause = incident.trace.rsplit("\nCaused by: ").next().and_then(|cause| cause.lines().next());
                instance.last_exception = cause.map(|line| line.chars().take(MAX_QUOTED).collect());
                let thread = &incident.thread;
                if let Some(exception) = &instance.last_exception {
                    let sentence = format!("Instance {number} lost its thread {} to", thread.escape_debug());
                    self.dead_thread.get_or_insert((sentence, exception.clone()));
                }
                self.trace
                    .get_or_insert_with(|| format!("Instance {number} lost its thread {thread}:\n{}", incident.trace));
            }
            (Event::Incident(incident), _) if incident.kind == IncidentKind::Deadlock => {
                self.trace = Some(format!("Instance {number} had a deadlock:\n{}", incident.trace));
                run.supervisor
                    .note(now, format!("instance {number} has a deadlock of the threads {}", incident.message));
            }
            _ => {}
        }
        Ok(())
    }

    fn on_feed(&mut self, line: &str, now: Span) -> Result<()> {
        let Run { feed, ledger, supervisor, settings, .. } = &mut self.run;
        let (feed, input) = feed.as_mut().zip(settings.input.as_ref()).context("the feed has no task")?;
        match serde_json::from_str(line).with_context(|| format!("unexpected report: {line}"))? {
            Line::Accepted { number } => _ = feed.unacknowledged.remove(&number),
            Line::Answered { number, host, attempts } => {
                feed.unacknowledged.remove(&number);
                let endpoint = self.units.iter().position(|(name, _)| *name == host);
                let incarnation =
                    endpoint.and_then(|it| supervisor.incarnation_on(it)).context("no instance has answered")?;
                let instance = supervisor.incarnations[incarnation].instance;
                let partition = TopicPartition { topic: input.topics[0], partition: instance as u16 };
                // Each attempt may have had a result, as each copy of an input record does.
                for _ in 0..attempts {
                    ledger.on_answered(partition, number, incarnation, now);
                }
            }
            Line::Refused { answer } => feed.refusal = Some(answer.replace(char::is_control, " ")),
            Line::Output { lines, is_new } => {
                if is_new {
                    (self.processes.output, self.processes.read_lines) = (Vec::new(), 0);
                }
                self.processes.output.extend(lines);
            }
        }
        Ok(())
    }

    /// Returns the time of the next review; `None` once the test has ended.
    pub fn next_review(&self) -> Option<Instant> {
        self.conclusion.is_none().then_some(self.next_review)
    }

    /// Takes the steps that are due.
    ///
    /// # Errors
    /// A request that was held up cannot be read.
    pub fn review(&mut self, now: Instant, view: &dyn View, out: &mut Output) -> Result<()> {
        self.next_review = now + TICK;
        if self.origin.is_none() {
            for process in self.processes.endpoints.iter().chain([&self.feed]) {
                out.control(*process, Control::TakeOver);
            }
            return Ok(());
        }

        let elapsed = self.elapsed(now);
        self.segments.age(&mut self.run.ledger, elapsed);
        let mut stage = Stage { elapsed, processes: &mut self.processes, wire: &mut self.wire, view, out };
        let released = self.run.advance_failure(&mut stage)?;
        let issued = self.run.tick(&mut stage)?;
        self.run.review(&mut stage)?;
        for (socket, frame) in released {
            self.wire.submit(socket, &frame, &mut self.run, elapsed, out)?;
        }

        if self.run.is_complete() {
            self.conclude(now, out);
        } else if !self.is_feed_running {
            // Input that is due meanwhile is never written.
            self.run.feed.iter_mut().for_each(|feed| feed.unacknowledged.clear());
            if self.run.feed.is_some() && view.can_launch(self.feed) {
                self.is_feed_running = true;
                out.control(self.feed, Control::Launch);
            }
        } else if !issued.is_empty() {
            out.send(self.units[self.processes.endpoints.len()].1, format!("{} {}", issued.start, issued.end));
        }
        Ok(())
    }

    fn conclude(&mut self, now: Instant, out: &mut Output) {
        let lost = self.segments.lost_writes;
        let writes = Writes { lost, ..self.wire.writes };
        let cluster = Cluster { result: None, libraries: &java_clients(), has_recovered: true, writes, lost };
        let mut outcome = diagnosis::outcome(&self.run, &cluster);
        if let Some((sentence, exception)) = &self.dead_thread {
            for finding in outcome.findings.iter_mut().filter(|finding| OF_DEAD_THREADS.contains(&finding.id)) {
                if !finding.cause.contains(exception) {
                    finding.cause += &format!(" {sentence} {exception}");
                }
            }
        }

        let guest = |report| Observation::Guest { report: Box::new(report) };
        if let Some((id, mut detail)) = outcome.violation(|finding| self.is_to_blame(finding)) {
            detail.extend(self.trace.iter().flat_map(|trace| ["\n", trace]));
            out.observe(self.feed, guest(Report::Violation { name: id.into(), detail: Detail(detail.into()) }));
        } else if let Some(finding) = outcome.findings.first().filter(|_| outcome.status > Status::Degraded) {
            let text =
                format!("does not hold it against the service, since the cluster failed too: {}", finding.effect);
            out.observe_for_reports(self.feed, guest(Report::Event { text: text.into() }));
        }
        out.observe(self.feed, guest(Report::Returned { error: None }));
        out.control(self.feed, Control::Kill);

        let steady = self.origin.zip(self.run.injector.as_ref()).map(|(origin, it)| origin + it.window.began);
        self.conclusion = Some(Arc::new(Conclusion { outcome, steady, ended: now }));
    }

    /// Returns whether a finding fails the run. Generated faults can exceed what the cluster is meant to survive.
    fn is_to_blame(&self, finding: &Flaw) -> bool {
        if !matches!(self.run.case.failure, Failure::Generated) {
            return true;
        }
        let needs_coordinators =
            ["offset-reset", "offsets-ignored", "committed-twice", "aborted-results", "open-transaction"];
        let is_clusters = [LOST_IN_CLUSTER, "cluster-unavailable"].contains(&finding.id);
        !(is_clusters || self.segments.has_lost_committed || self.is_lossy && needs_coordinators.contains(&finding.id))
    }

    /// Returns the result, for the [`Simulator`](super::Simulator), once the test has ended.
    pub fn conclusion(&self) -> Option<Arc<dyn Any + Send + Sync>> {
        Some(self.conclusion.clone()?)
    }
}
