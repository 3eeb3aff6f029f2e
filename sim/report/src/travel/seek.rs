//! A run that can seek to any point in time, forwards and backwards.
//!
//! The first pass executes the whole run and takes a snapshot at a fixed step interval. When there are too many
//! snapshots, every second one is dropped and the interval doubles. Memory thus stays bounded, and every point is at
//! most one interval from a snapshot. A seek clones a snapshot and executes the steps after it. Snapshots are limited
//! by both count and bytes.

use std::ops::ControlFlow;

use faultline_analysis::timeline::topics::TopicNames;
use faultline_cluster::node::Node;
use faultline_engine::kernel::Observer;
use faultline_engine::kernel::trace::TraceEntry;
use faultline_record::record::Checkpoint;
use faultline_run::run::Run;
use faultline_types::observation::Observed;
use faultline_types::process::Process;
use faultline_types::time::Instant;

use super::board::Board;

/// A traced event of a [`Node`].
pub type NodeNoted = TraceEntry<<Node as Process>::Message, <Node as Process>::Timer>;

/// Initial number of steps between snapshots: a millisecond or two of work.
const FIRST_DISTANCE: u64 = 1 << 10;
/// Maximum number of snapshots. A five-minute run then has about one per second, and they share most of their memory.
pub const SNAPSHOTS: usize = 512;
/// Maximum unshared bytes of all snapshots, as estimated by [`Run::weight`]. Large deployments get fewer snapshots.
const BUDGET: u64 = 512 << 20;

/// A position in a run.
#[derive(Clone, Debug)]
pub struct Head {
    /// The run up to this position.
    pub run: Run,
    /// The cluster state derived from its observations.
    pub board: Board,
    /// Number of steps so far: events and the run's own actions.
    pub steps: u64,
}

impl Head {
    /// Creates a position at the start of a run.
    pub fn new(run: Run) -> Self {
        let board = Board::new(run.deployment().clone()).with_topics(TopicNames::of(run.scenario()));
        let board = board.of_scenario(run.scenario());
        Self { run, board, steps: 0 }
    }

    /// Runs up to `until`, or to the end if that comes first.
    pub fn advance_to(
        &mut self,
        until: Instant,
        watcher: &mut impl FnMut(&Observed),
        on_checkpoint: &mut dyn FnMut(Checkpoint),
    ) {
        let Self { run, board, steps } = self;
        let mut both = |observed: &Observed| {
            board.observe(observed);
            watcher(observed);
        };
        while run.step_until(until, &mut both, &mut |checkpoint| {
            on_checkpoint(checkpoint);
            ControlFlow::Continue(())
        }) {
            *steps += 1;
        }
    }

    /// Takes one step if it is due by `limit`, and returns whether it did. Otherwise advances time to `limit`.
    fn step(&mut self, limit: Instant, seen: &mut impl FnMut(&Observed)) -> bool {
        let Self { run, board, steps } = self;
        let mut both = |observed: &Observed| {
            board.observe(observed);
            seen(observed);
        };
        let happened = run.step_until(limit, &mut both, &mut |_| ControlFlow::Continue(()));
        *steps += u64::from(happened);
        happened
    }
}

/// A seekable run.
#[derive(Clone, Debug)]
pub struct Tape {
    snapshots: Vec<Head>,
    distance: u64,
    head: Head,
    end: Instant,
    steps: u64,
}

impl Tape {
    /// Runs to the end and passes each checkpoint to `on_checkpoint`. Keeps at most `max_count` snapshots, and no more
    /// than [`Tape::room`] allows. The returned tape is positioned at the start.
    ///
    /// # Panics
    /// If `max_count` is less than 2.
    pub fn record(run: Run, max_count: usize, on_checkpoint: &mut dyn FnMut(Checkpoint)) -> Self {
        assert!(max_count >= 2, "seeking needs at least two snapshots");
        let max_count = max_count.min(Self::room(&run));

        let mut head = Head::new(run);
        let mut snapshots = vec![head.clone()];
        let mut distance = FIRST_DISTANCE;
        loop {
            let Head { run, board, steps } = &mut head;
            let happened = run.step_until(Instant::MAX, board, &mut |checkpoint| {
                on_checkpoint(checkpoint);
                ControlFlow::Continue(())
            });
            if !happened {
                break;
            }

            *steps += 1;
            if steps.is_multiple_of(distance) {
                if snapshots.len() == max_count {
                    distance *= 2;
                    snapshots.retain(|kept| kept.steps.is_multiple_of(distance));
                }
                if head.steps.is_multiple_of(distance) {
                    snapshots.push(head.clone());
                }
            }
        }

        let end = head.run.now();
        let steps = head.steps;
        Self { head: snapshots[0].clone(), snapshots, distance, end, steps }
    }

    /// Returns the number of snapshots of `run` that fit in 512 MiB, at least 2.
    pub fn room(run: &Run) -> usize {
        usize::try_from(BUDGET / run.weight()).map_or(usize::MAX, |room| room.max(2))
    }

    /// Returns the current position.
    pub fn head(&self) -> &Head {
        &self.head
    }

    /// Returns the end time of the run.
    pub fn end(&self) -> Instant {
        self.end
    }

    /// Returns the number of steps in the whole run.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// Returns the number of snapshots, and the steps between two of them.
    pub fn density(&self) -> (usize, u64) {
        (self.snapshots.len(), self.distance)
    }

    /// Seeks to just after all events up to `at`.
    pub fn wind_to(&mut self, at: Instant) {
        let nearest = self.snapshots.partition_point(|kept| kept.run.now() <= at).saturating_sub(1);
        let is_ahead = self.head.run.now() <= at && self.head.steps >= self.snapshots[nearest].steps;
        if !is_ahead {
            self.head = self.snapshots[nearest].clone();
        }
        while self.head.step(at, &mut |_| {}) {}
    }

    /// Seeks to just after the given number of steps, or to the end.
    pub fn wind_to_step(&mut self, steps: u64) {
        let nearest = self.snapshot_before(steps);
        if self.head.steps > steps || self.head.steps < self.snapshots[nearest].steps {
            self.head = self.snapshots[nearest].clone();
        }
        while self.head.steps < steps && self.head.step(Instant::MAX, &mut |_| {}) {}
    }

    /// Returns the index of the last snapshot at or before `steps`.
    fn snapshot_before(&self, steps: u64) -> usize {
        self.snapshots.partition_point(|kept| kept.steps <= steps).saturating_sub(1)
    }

    /// Advances to the next step with an event that matches `wanted`, and returns that step's events; `None` if the run
    /// ends first.
    pub fn forward(&mut self, wanted: impl Fn(&NodeNoted) -> bool) -> Option<Vec<NodeNoted>> {
        self.head.run.simulation_mut().start_trace();
        let mut found = None;
        while found.is_none() && self.head.step(Instant::MAX, &mut |_| {}) {
            let happened = self.head.run.simulation_mut().take_trace();
            if happened.iter().any(&wanted) {
                found = Some(happened);
            }
        }
        self.head.run.simulation_mut().end_trace();
        found
    }

    /// Seeks back to just after the last earlier step with an event that matches `wanted`, and returns that step's
    /// events. Returns `None` without moving if there is none.
    pub fn back(&mut self, wanted: impl Fn(&NodeNoted) -> bool) -> Option<Vec<NodeNoted>> {
        let mut last = self.head.steps.saturating_sub(1);
        while last > 0 {
            let mut head = self.snapshots[self.snapshot_before(last - 1)].clone();
            let begins = head.steps;
            head.run.simulation_mut().start_trace();
            let mut found = None;
            while head.steps < last && head.step(Instant::MAX, &mut |_| {}) {
                let happened = head.run.simulation_mut().take_trace();
                if happened.iter().any(&wanted) {
                    found = Some((head.steps, happened));
                }
            }

            if let Some((steps, happened)) = found {
                self.wind_to_step(steps);
                return Some(happened);
            }
            last = begins;
        }
        None
    }

    /// Returns up to `max_count` upcoming events that match `wanted`, without moving.
    pub fn ahead(&self, max_count: usize, wanted: impl Fn(&NodeNoted) -> bool) -> Vec<NodeNoted> {
        let mut head = self.head.clone();
        head.run.simulation_mut().start_trace();
        let mut found = Vec::new();
        while found.len() < max_count && head.step(Instant::MAX, &mut |_| {}) {
            found.extend(head.run.simulation_mut().take_trace().into_iter().filter(&wanted));
        }
        found.truncate(max_count);
        found
    }
}
