//! Live observation of a run: its phases, and the history that its observers write.

use std::io;
use std::time::{Duration, Instant};

use super::history::Phase;
pub use super::observers::{Line, Observers};
use super::record::Record;

/// Time for which the cluster must be healthy before the warm-up ends.
const STEADY: Duration = Duration::from_secs(5);
/// Upper limit on the recovery phase, in case the checker's own deadline never passes.
const RECOVERY: Duration = Duration::from_secs(1_200);
/// Interval between progress reports during a wait.
pub(crate) const PROGRESS: Duration = Duration::from_secs(10);
/// Time allowed for the clients to finish.
const FINAL_READ_TIMEOUT: Duration = Duration::from_secs(120);
/// Time allowed for mirrors to copy the last records, as in a simulated run.
const MIRROR_TIMEOUT: Duration = Duration::from_secs(20);

/// The observers of a run and the history that they write.
#[derive(Debug)]
pub struct Watch {
    /// The observers.
    pub observers: Observers,
    /// The history.
    pub record: Record,
}

impl Watch {
    /// Processes the observers' output until the given time and checks the entries that are ready. Returns whether
    /// there was any output.
    ///
    /// # Errors
    /// An observer failed, or the history cannot be written.
    pub fn listen(&mut self, until: Instant) -> io::Result<bool> {
        let received = self.observers.receive(until, Some(&mut self.record))?;
        self.observers.check_health()?;
        self.record.look()?;
        Ok(received)
    }
}

/// Drives an observed run through its phases.
pub trait Lead {
    /// Returns the run's observers and history.
    fn watch(&mut self) -> &mut Watch;

    /// Advances the run by a few tens of milliseconds.
    ///
    /// # Errors
    /// The run cannot continue.
    fn tick(&mut self) -> io::Result<()>;

    /// Reports what a long wait is for.
    fn progress(&mut self, _text: &str) {}

    /// Waits until `holds` returns true.
    ///
    /// # Errors
    /// It did not within `timeout`, or the run cannot continue.
    fn until(&mut self, what: &str, timeout: Duration, mut holds: impl FnMut(&mut Watch) -> bool) -> io::Result<()> {
        let began = Instant::now();
        let mut next_report = PROGRESS;
        while !holds(self.watch()) {
            let waited = began.elapsed();
            if waited > timeout.min(next_report) {
                let waits = self.watch().record.bench().waits();
                let why = waits.first().map_or_else(String::new, |wait| format!(": {}: {}", wait.law, wait.what));
                let text = format!("waited {} s for {what}{why}", waited.as_secs());
                if waited > timeout {
                    return Err(io::Error::other(text));
                }
                self.progress(&text);
                next_report += PROGRESS;
            }
            self.tick()?;
        }
        Ok(())
    }

    /// Waits until the scenario's `phases.warm_up` has passed and the cluster has been healthy for a while. `timeout`
    /// counts from the end of that phase.
    ///
    /// # Errors
    /// See [`Lead::until`].
    fn until_sound(&mut self, timeout: Duration) -> io::Result<()> {
        let mut since: Option<Instant> = None;
        let timeout = timeout + self.watch().record.warm_up_left();
        self.until("the end of the warm-up and a healthy cluster", timeout, |watch| {
            let is_healthy = watch.record.bench().waits().is_empty();
            since = since.filter(|_| is_healthy).or(is_healthy.then(Instant::now));
            since.is_some_and(|since| since.elapsed() >= STEADY) && watch.record.warm_up_left().is_zero()
        })
    }

    /// Runs the recovery phase: waits until the cluster has recovered or the deadline has passed. Returns the first
    /// condition that is still unmet.
    ///
    /// # Errors
    /// See [`Lead::until`].
    fn recover(&mut self) -> io::Result<Option<String>> {
        self.watch().record.enter(Phase::Quiet)?;
        self.until("the cluster to recover", RECOVERY, |watch| watch.record.bench().is_settled())?;
        let waits = self.watch().record.bench().waits();
        Ok(waits.first().map(|wait| format!("{}: {}", wait.law, wait.what)))
    }

    /// Runs the final read: stops the producers and lets the consumers read to the end.
    ///
    /// # Errors
    /// See [`Lead::until`].
    fn read_all(&mut self) -> io::Result<()> {
        self.watch().record.enter(Phase::LastRead)?;
        let hosts = self.watch().observers.hosts();
        hosts.iter().try_for_each(|host| self.watch().observers.tell(*host, "stop"))?;
        self.until("the producers to stop", FINAL_READ_TIMEOUT, |watch| {
            hosts.iter().all(|host| watch.observers.has_said(*host, "stopped"))
        })?;
        let deadline = Instant::now() + MIRROR_TIMEOUT;
        while !self.watch().record.bench().has_mirrored_all() && Instant::now() < deadline {
            self.tick()?;
        }
        hosts.iter().try_for_each(|host| self.watch().observers.tell(*host, "drain"))?;
        let deadline = Instant::now() + FINAL_READ_TIMEOUT;
        // The built-in observer stays, because it may delete the topics only after all observers have read them.
        let have_drained = |watch: &Watch| hosts.iter().all(|host| watch.observers.has_said(*host, "drained"));
        while !self.watch().observers.check_health()? && !have_drained(self.watch()) {
            if Instant::now() > deadline {
                return Err(io::Error::other("the consumers did not finish the final read in time"));
            }
            self.tick()?;
        }
        // Their output may still be in the pipes.
        while !have_drained(self.watch()) && self.watch().listen(Instant::now() + Duration::from_secs(1))? {}
        self.watch().record.enter(Phase::End)
    }
}
