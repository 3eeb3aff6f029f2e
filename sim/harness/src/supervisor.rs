//! Starts the application's instances, and restarts them as an orchestrator would.

use std::io;
use std::path::{Path, PathBuf};

use faultline_types::time::Span;

use crate::outcome::Event;
use crate::process::Signal;
use crate::world::{Exit, World};

/// Time between SIGTERM and SIGKILL: the default grace period of Kubernetes.
pub(crate) const GRACE: Span = Span::from_secs(30);
/// Delay of a restart. It grows with each exit that the instance caused, up to [`MAX_BACKOFF`].
const BACKOFF: Span = Span::from_secs(1);
const MAX_BACKOFF: Span = Span::from_secs(10);

/// The index of a place for a process: a set of the gateway's ports, or a simulated process. Each instance has its own,
/// which identifies its connections whatever their `client.id`.
pub(crate) type Endpoint = usize;

/// One process of an instance, from its start to its end.
#[derive(Clone, Debug)]
pub(crate) struct Incarnation {
    pub(crate) instance: usize,
    pub(crate) endpoint: Endpoint,
    pub(crate) started: Span,
    pub(crate) ended: Option<(Span, End)>,
    /// Whether a power loss or a lost disk destroyed data in its files. Only a simulation has those faults.
    pub(crate) has_lost_files: bool,
}

/// The way in which a process ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum End {
    Killed,
    /// It exited after SIGTERM.
    Terminated,
    /// It was killed [`GRACE`] after SIGTERM.
    IgnoredSigterm,
    /// A job exited with status 0.
    Finished,
    /// It exited by itself, and this was the last message in its log.
    Exited(Exit, Option<String>),
}

#[derive(Clone, Debug)]
struct Instance {
    endpoint: Endpoint,
    state: State,
    exits: u64,
}

#[derive(Clone, Debug)]
enum State {
    StartsAt(Span),
    Running { incarnation: usize, terminated: Option<Span> },
    Stopped,
}

#[derive(Clone, Debug)]
pub(crate) struct Supervisor {
    /// The name of each endpoint's site.
    sites: Vec<String>,
    instances: Vec<Instance>,
    /// Whether an exit with status 0 is the normal end.
    may_finish: bool,
    is_stopping: bool,
    pub(crate) incarnations: Vec<Incarnation>,
    pub(crate) events: Vec<Event>,
}

/// Returns the path of an instance's log.
pub(crate) fn log_path(directory: &Path, instance: usize) -> PathBuf {
    directory.join(format!("instance-{instance}.log"))
}

impl Supervisor {
    /// Creates a supervisor that starts an instance on each of the first `count` endpoints.
    pub(crate) fn new(count: usize, sites: Vec<String>, may_finish: bool) -> Self {
        let instances =
            (0..count).map(|endpoint| Instance { endpoint, state: State::StartsAt(Span::ZERO), exits: 0 }).collect();
        let (incarnations, events) = Default::default();
        Self { sites, instances, may_finish, is_stopping: false, incarnations, events }
    }

    pub(crate) fn note(&mut self, after: Span, text: impl Into<String>) {
        self.events.push(Event { after, text: text.into() });
    }

    /// Returns the latest incarnation that has used an endpoint.
    pub(crate) fn incarnation_on(&self, endpoint: Endpoint) -> Option<usize> {
        self.incarnations.iter().rposition(|it| it.endpoint == endpoint)
    }

    /// Iterates over the running incarnations, with their indexes.
    pub(crate) fn running(&self) -> impl Iterator<Item = (usize, &Incarnation)> {
        self.incarnations.iter().enumerate().filter(|(_, it)| it.ended.is_none())
    }

    pub(crate) fn has_stopped(&self) -> bool {
        self.instances.iter().all(|instance| matches!(instance.state, State::Stopped))
    }

    /// Returns the most exits that one instance has caused.
    pub(crate) fn most_exits(&self) -> u64 {
        self.instances.iter().map(|instance| instance.exits).max().unwrap_or(0)
    }

    /// Postpones the first start.
    pub(crate) fn hold_until(&mut self, start: Span) {
        assert!(self.incarnations.is_empty(), "an instance has started");
        for instance in &mut self.instances {
            instance.state = State::StartsAt(start);
        }
    }

    /// Starts the instances that are due, and notices those that have exited.
    pub(crate) fn poll(&mut self, world: &mut dyn World) -> io::Result<()> {
        let now = world.elapsed();
        for index in 0..self.instances.len() {
            let end = match self.instances[index].state {
                State::StartsAt(due) if due <= now => self.start(index, world).map(|()| None)?,
                State::StartsAt(_) | State::Stopped => None,
                State::Running { terminated: Some(since), .. } => match world.exit(index, true)? {
                    Some(_) => Some(End::Terminated),
                    None => (now >= since + GRACE).then_some(End::IgnoredSigterm),
                },
                State::Running { .. } => match world.exit(index, false)? {
                    Some(status) if status.success() && self.may_finish => Some(End::Finished),
                    Some(status) => Some(End::Exited(status, world.last_message(index)?)),
                    None => None,
                },
            };
            if let Some(end) = end {
                world.remove(index);
                self.end(index, end, now);
            }
        }
        Ok(())
    }

    fn start(&mut self, instance: usize, world: &mut dyn World) -> io::Result<()> {
        let (endpoint, now) = (self.instances[instance].endpoint, world.elapsed());
        if world.start(instance, endpoint)? {
            self.instances[instance].state = State::Running { incarnation: self.incarnations.len(), terminated: None };
            self.incarnations.push(Incarnation {
                instance,
                endpoint,
                started: now,
                ended: None,
                has_lost_files: false,
            });
            self.note(now, format!("instance {instance} starts in {}", self.sites[endpoint]));
        }
        Ok(())
    }

    /// Ends an instance's incarnation.
    fn end(&mut self, index: usize, end: End, now: Span) {
        let instance = &mut self.instances[index];
        let State::Running { incarnation, .. } = instance.state else { return };
        instance.exits += u64::from(matches!(end, End::Exited(..)));
        instance.state = match self.is_stopping || end == End::Finished {
            true => State::Stopped,
            false => State::StartsAt(now + (BACKOFF * instance.exits).clamp(BACKOFF, MAX_BACKOFF)),
        };
        let what = match &end {
            End::Killed => "is killed".to_owned(),
            End::Terminated => "has stopped".to_owned(),
            End::IgnoredSigterm => "is killed at the end of its grace period".to_owned(),
            End::Finished => "has finished".to_owned(),
            End::Exited(status, _) => format!("exits ({status})"),
        };
        self.note(now, format!("instance {index} {what}"));
        self.incarnations[incarnation].ended = Some((now, end));
    }

    /// Signals an instance, if it is running.
    pub(crate) fn signal(&mut self, index: usize, signal: Signal, world: &mut dyn World) -> io::Result<()> {
        if matches!(self.instances[index].state, State::Running { .. }) {
            world.signal(index, signal)?;
            if signal == Signal::Kill {
                world.remove(index);
            }
            self.on_signal(index, signal, world.elapsed());
        }
        Ok(())
    }

    /// Records a signal to an instance. In a simulation, a fault may have sent it.
    pub(crate) fn on_signal(&mut self, index: usize, signal: Signal, now: Span) {
        let State::Running { terminated, .. } = &mut self.instances[index].state else { return };
        match signal {
            Signal::Kill => self.end(index, End::Killed, now),
            Signal::Terminate if terminated.is_some() => {}
            Signal::Terminate => {
                *terminated = Some(now);
                self.note(now, format!("instance {index} gets SIGTERM"));
            }
            Signal::Pause => self.note(now, format!("instance {index} is paused")),
            Signal::Resume => self.note(now, format!("instance {index} continues")),
        }
    }

    /// Records that a fault has destroyed data in the files of an endpoint's last process.
    pub(crate) fn on_lost_files(&mut self, endpoint: Endpoint) {
        if let Some(last) = self.incarnations.iter_mut().rfind(|it| it.endpoint == endpoint) {
            last.has_lost_files = true;
        }
    }

    /// Kills an instance, and restarts it on another endpoint; without one, it stays down.
    pub(crate) fn relocate(&mut self, index: usize, to: Option<Endpoint>, world: &mut dyn World) -> io::Result<()> {
        self.signal(index, Signal::Kill, world)?;
        match to {
            Some(endpoint) => self.instances[index].endpoint = endpoint,
            None => self.instances[index].state = State::Stopped,
        }
        Ok(())
    }

    /// Sends SIGTERM to all instances, and restarts none.
    pub(crate) fn stop(&mut self, world: &mut dyn World) -> io::Result<()> {
        self.is_stopping = true;
        for index in 0..self.instances.len() {
            match self.instances[index].state {
                State::Running { .. } => self.signal(index, Signal::Terminate, world)?,
                _ => self.instances[index].state = State::Stopped,
            }
        }
        Ok(())
    }
}
