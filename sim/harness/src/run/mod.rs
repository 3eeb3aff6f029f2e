//! One case, on a cluster of its own.

mod phases;

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use faultline_gateway::evaluation::Evaluation;
use faultline_gateway::net::{Control, Server};
use faultline_gateway::session::{Recording, Session};
use faultline_gateway::tap::{Driver, Tapped};
use faultline_gateway::timeline::Line;
use faultline_report::result::answer::Status;
use faultline_scenario::applications::Served;
use faultline_scenario::topology::SiteId;
use faultline_types::application::Socket;
use faultline_types::time::Span;

use self::phases::Phase;
use crate::diagnosis::{self, Explanation};
use crate::feed::{CLIENT_ID, Feed, FeedCommand};
use crate::ids;
use crate::injector::Injector;
use crate::ledger::{Ledger, Pending};
use crate::load::Overload;
use crate::outcome::Outcome;
use crate::plan::InstanceFailure::KilledAfterCommit;
use crate::plan::{Case, Failure, Settings, broker_sites};
use crate::process::raise_file_limit;
use crate::progress::Progress;
use crate::supervisor::{Endpoint, Supervisor};
use crate::text_file::{Follower, at};
use crate::verify::Checked;

/// Interval at which processes are polled and input is written.
const TICK: Span = Span::from_ms(20);
/// Time for which input is written before the application starts, in [`Failure::Backlog`].
const BACKLOG: Span = Span::from_secs(3);

/// Held during a replay. Many at once would take the processor from the runs that are still in real time.
static REPLAY: Mutex<()> = Mutex::new(());

/// Runs one case in real time, and once more if an overloaded machine may have spoiled it.
///
/// # Errors
/// The application cannot be started, a port or file cannot be opened, or `stop` was set
/// ([`io::ErrorKind::Interrupted`]).
pub fn run(settings: &Settings, case: &Case, stop: &AtomicBool) -> io::Result<Outcome> {
    raise_file_limit();
    let directory = settings.directory.join(case.slug());
    let first = attempt(settings, case, directory.clone(), stop)?;
    // A loss is a bug at any speed, but a stall or an exit may be the machine's fault.
    let depends_on_time =
        !first.tested || first.exits > 0 || first.resume.is_none_or(|stall| stall > settings.goal.max_outage);
    if first.overload.is_none() || first.status == Status::Pass || first.lost > 0 || !depends_on_time {
        return Ok(first);
    }
    let kept = settings.directory.join(case.slug() + "-overloaded");
    std::fs::rename(&directory, &kept).map_err(at(&kept))?;
    let mut second = attempt(settings, case, directory, stop)?;
    second.notes.push(format!(
        "{} was repeated after a {} on an overloaded machine; see {}",
        case.name,
        first.status,
        kept.display()
    ));
    Ok(second)
}

fn attempt(settings: &Settings, case: &Case, directory: PathBuf, stop: &AtomicBool) -> io::Result<Outcome> {
    std::fs::create_dir(&directory).map_err(at(&directory))?;
    let (served, endpoints) = Endpoints::assign(settings, case);
    let server = Server::bind(&served, settings.options.clone())?;
    let mut run = Run::new(settings, case, &server, endpoints, directory, stop)?;
    let whole = server.run(&mut run)?;
    run.error.take().map_or(Ok(()), Err)?;
    if stop.load(Ordering::Relaxed) {
        return Err(io::ErrorKind::Interrupted.into());
    }
    let notes = std::mem::take(&mut run.notes);
    let _turn = REPLAY.lock();
    let recording = run.recording.take().unwrap_or(whole);
    let verdict =
        Evaluation::of(recording, settings.options.seed, &settings.options.limits).map_err(io::Error::other)?;
    let replay = run.directory.join("session.flt");
    faultline_record::file::write(&replay, &verdict.record).map_err(io::Error::other)?;
    diagnosis::outcome(&run, &verdict, notes, replay)
}

/// The endpoints after those of the instances, which have the instances' numbers.
#[derive(Debug)]
struct Endpoints {
    /// For each instance, the endpoint on which it restarts if its site is lost.
    refuges: Vec<Endpoint>,
    /// One for the feed and the check in each site, the failing site last.
    own: Vec<Endpoint>,
}

impl Endpoints {
    fn assign(settings: &Settings, case: &Case) -> (Served, Self) {
        let mut served = Served { sites: Vec::new(), ..settings.cluster.clone() };
        served.scenario.name = format!("{}-{}", served.scenario.name, case.slug());
        let mut sites = broker_sites(&served.scenario);
        sites.sort_by_key(|site| Some(*site) == case.failed_site());
        let mut add = |site: &SiteId| {
            served.sites.extend(settings.cluster.sites.iter().find(|(it, _)| it == site));
            served.sites.len() - 1
        };
        settings.instances.iter().for_each(|site| _ = add(site));
        let survivors = sites.iter().filter(|site| case.lost_site().is_some_and(|lost| lost != **site));
        let refuges = survivors.cycle().take(settings.instances.len()).map(&mut add).collect();
        let own = sites.iter().map(add).collect();
        (served, Self { refuges, own })
    }
}

/// A case in progress, and afterwards the evidence for its diagnosis.
pub(crate) struct Run<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) case: &'a Case,
    pub(crate) directory: PathBuf,
    pub(crate) supervisor: Supervisor<'a>,
    pub(crate) ledger: Ledger,
    pub(crate) feed: Option<Feed<'a>>,
    /// `None` until the traffic is steady.
    pub(crate) injector: Option<Injector<'a>>,
    /// The records that were created until this time must be processed. `None` if the application ended before.
    pub(crate) cutoff: Option<Span>,
    /// The state of an application that did not start or catch up, from before it was stopped.
    pub(crate) stuck: Option<Explanation>,
    /// The state of an instance that had sent no request since its last start.
    pub(crate) silent_instance: Option<Explanation>,
    pub(crate) checked: Option<Checked>,
    pub(crate) overload: Overload,
    /// The notes of the live timeline.
    notes: Vec<String>,
    endpoints: Endpoints,
    phase: Phase,
    output_file: Option<Follower>,
    /// The incarnation that opened each connection.
    owners: BTreeMap<Socket, usize>,
    /// The session without the check's traffic.
    recording: Option<Recording>,
    inspected_commit: Option<Span>,
    next_tick: Span,
    next_review: Span,
    stop: &'a AtomicBool,
    error: Option<io::Error>,
}

impl<'a> Run<'a> {
    fn new(
        settings: &'a Settings,
        case: &'a Case,
        server: &Server,
        endpoints: Endpoints,
        directory: PathBuf,
        stop: &'a AtomicBool,
    ) -> io::Result<Self> {
        let scenario = &settings.cluster.scenario;
        let input = settings.input.as_ref();
        let may_finish = settings.is_job || input.is_none() && matches!(case.failure, Failure::None);
        let instances = 0..settings.instances.len();
        let supervisor =
            Supervisor::new(settings, server.addresses().clone(), directory.clone(), instances, may_finish);
        let feed =
            input.map(|input| Feed::start(input, scenario, &endpoints.own, &supervisor, &directory)).transpose()?;
        Ok(Self {
            settings,
            case,
            supervisor,
            ledger: Ledger::default(),
            feed,
            injector: None,
            cutoff: None,
            stuck: None,
            silent_instance: None,
            checked: None,
            overload: Overload::default(),
            notes: Vec::new(),
            endpoints,
            phase: Phase::Starting { working_since: None },
            output_file: input.and_then(|input| Some(Follower::new(directory.join(input.output_file.as_ref()?)))),
            directory,
            owners: BTreeMap::new(),
            recording: None,
            inspected_commit: None,
            next_tick: Span::ZERO,
            next_review: Span::ZERO,
            stop,
            error: None,
        })
    }

    /// Returns whether the run went through all its phases. The API or a limit can end a session earlier.
    pub(crate) fn is_complete(&self) -> bool {
        matches!(self.phase, Phase::Done)
    }

    fn created(&self) -> &[Span] {
        self.feed.as_ref().map_or(&[], |feed| &feed.created)
    }

    pub(crate) fn progress(&self) -> Progress {
        // One case tests where the application begins to read, so that the finding does not repeat in every row.
        let injector = self.injector.as_ref().filter(|_| !matches!(self.case.failure, Failure::Backlog));
        let free_start = injector.map_or(Span::ZERO, |injector| injector.window.began);
        // The time that the user's producer takes is not the application's.
        let created = if self.feed_command().is_some() { &[] } else { self.created() };
        Progress::measure(self.settings, &self.ledger, &self.supervisor.incarnations, created, free_start)
    }

    pub(crate) fn feed_command(&self) -> Option<&FeedCommand> {
        self.feed.as_ref()?.command()
    }

    /// Returns whether an input topic has a record.
    pub(crate) fn has_input(&self) -> bool {
        let topics = self.settings.input.iter().flat_map(|input| &input.topics);
        topics.flat_map(|topic| self.ledger.logs.partitions(*topic)).any(|id| !self.ledger.logs.read(id).is_empty())
    }

    /// Hands a frame to the session.
    fn submit(&mut self, session: &mut Session, socket: Socket, frame: Bytes) {
        session.on_frame(socket, frame);
        self.follow(session);
    }

    /// Records the session's new events.
    fn follow(&mut self, session: &mut Session) {
        let now = session.elapsed();
        for event in session.take_tapped() {
            match event {
                Tapped::Payload { socket, payload } => {
                    if self.recording.is_none() {
                        let (is_fed, count) = (!self.owners.contains_key(&socket), self.created().len());
                        self.ledger.on_payload(&payload, is_fed, self.settings.input.as_ref(), count);
                    }
                }
                Tapped::Request { socket, broker, request } => {
                    if let Some(&incarnation) = self.owners.get(&socket) {
                        self.ledger.on_request(socket, Pending { incarnation, broker, since: now, request });
                    }
                }
                Tapped::Response { socket, response } => {
                    self.feed.iter_mut().for_each(|feed| feed.on_response(socket, &response, now));
                    self.ledger.on_response(socket, &response, now);
                }
                Tapped::Closed(socket) => {
                    self.owners.remove(&socket);
                    self.ledger.on_closed(socket);
                }
                Tapped::Observed(seen) => self.ledger.observe(&seen.what, now),
            }
        }
    }

    fn read_output_file(&mut self, now: Span) -> io::Result<()> {
        let count = self.created().len();
        let Some(file) = &mut self.output_file else { return Ok(()) };
        file.read(|line| {
            for number in ids::find(&[line], count) {
                self.ledger.lines.entry(number).or_insert((now, 0)).1 += 1;
                self.ledger.line_order.push(number);
            }
        })
    }

    /// Tells the injector whether every record below a new commit has a result on its way.
    fn inspect_commit(&mut self, now: Span) -> io::Result<()> {
        let is_armed =
            matches!((&self.phase, &self.case.failure), (Phase::Failing, Failure::Instance(KilledAfterCommit)));
        let processes = || self.ledger.processes.values();
        let latest = processes().filter_map(|process| process.last_commit).max();
        // After a transaction the kill looks for offsets outside it, which the outputs do not show.
        let uses_transactions = processes().any(|process| process.uses_transactions);
        if !is_armed || !self.settings.has_output() || uses_transactions || latest == self.inspected_commit {
            return Ok(());
        }
        self.inspected_commit = latest;
        self.read_output_file(now)?;

        let ledger = &self.ledger;
        let joint = self.settings.input.as_ref().map_or(&[][..], |input| &input.joint_topics);
        let is_safe = self.progress().missing(now, true).into_iter().all(|trace| {
            let sent = ledger
                .writes
                .values()
                .filter(|write| trace.number.is_some_and(|number| write.numbers.contains(&number)));
            ledger.committed(trace.partition) <= Some(trace.offset) || sent.count() >= joint.len().max(1)
        });
        if let Some(injector) = &mut self.injector {
            injector.is_commit_safe = is_safe;
        }
        Ok(())
    }

    fn step(&mut self, session: &mut Session) -> io::Result<()> {
        let now = session.elapsed();
        self.follow(session);
        self.inspect_commit(now)?;
        let mut frames = Vec::new();
        if let (Phase::Failing, Some(injector)) = (&self.phase, &mut self.injector) {
            frames = injector.advance(session, &mut self.supervisor, &self.ledger, &self.endpoints.refuges)?;
        }
        if now >= self.next_tick {
            self.overload.on_tick(now, now - self.next_tick);
            self.next_tick = now + TICK;
            if self.supervisor.incarnations.is_empty() && self.phase.has_input() {
                session.name_clients(self.endpoints.own[0], CLIENT_ID);
                if matches!(self.case.failure, Failure::Backlog) && !self.has_input() {
                    self.supervisor.hold_until(now + BACKLOG);
                }
            }
            self.supervisor.poll(now)?;
            let incarnations = self.supervisor.incarnations.iter().enumerate();
            self.ledger.latest = incarnations.map(|(index, it)| (it.instance, index)).collect();
            if let Some(feed) = self.feed.as_mut().filter(|_| self.recording.is_none()) {
                if self.phase.has_input() {
                    feed.create(now, self.injector.as_ref().map_or(1, |injector| injector.load(now)));
                } else {
                    feed.close(now);
                }
                frames.extend(feed.poll(session, now)?);
            }
        }
        frames.into_iter().for_each(|(socket, frame)| self.submit(session, socket, frame));
        self.review(session, now)
    }
}

impl Driver for Run<'_> {
    fn on_frame(&mut self, session: &mut Session, socket: Socket, frame: Bytes) {
        let latest = session.site_of(socket).and_then(|endpoint| self.supervisor.incarnation_on(endpoint));
        let owner = latest.map(|latest| *self.owners.entry(socket).or_insert(latest));
        let admitted = match (owner, &mut self.injector) {
            (Some(owner), Some(injector)) => injector.admit(owner, socket, frame, session.elapsed()),
            _ => Some(frame),
        };
        if let Some(frame) = admitted {
            self.submit(session, socket, frame);
        }
    }

    fn drive(&mut self, session: &mut Session) {
        if self.error.is_none() {
            self.error = self.step(session).err();
        }
    }
}

impl Control for Run<'_> {
    fn show(&mut self, line: &Line) {
        self.notes.extend((line.topic == "note").then(|| line.text.clone()));
    }

    fn should_stop(&mut self) -> bool {
        self.is_complete() || self.error.is_some() || self.stop.load(Ordering::Relaxed)
    }

    fn driver(&mut self) -> Option<&mut dyn Driver> {
        Some(self)
    }
}
