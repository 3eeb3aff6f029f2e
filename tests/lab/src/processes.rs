//! Server processes: started, killed, paused, and restarted by a supervisor after they exit.

use std::collections::BTreeMap;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use models::id::ProcessId;
use replay::bridge::observe::history::Saw;
use scenarios::scenario::Restart;

/// The servers of the scenario.
#[derive(Debug)]
pub(crate) struct Processes {
    running: BTreeMap<ProcessId, Child>,
    supervisor: Option<Duration>,
    /// Restart time of each process that has exited on its own.
    due: BTreeMap<ProcessId, Instant>,
}

impl Processes {
    pub(crate) fn new(supervisor: Restart) -> Self {
        let supervisor = match supervisor {
            Restart::After(span) => Some(Duration::from_nanos(span.as_ns())),
            Restart::Never => None,
        };
        Self { running: BTreeMap::new(), supervisor, due: BTreeMap::new() }
    }

    pub(crate) fn started(&mut self, process: ProcessId, child: Child) {
        self.due.remove(&process);
        self.running.insert(process, child);
    }

    /// Sends SIGKILL. The supervisor does not restart the process; the end of the fault does.
    pub(crate) fn kill(&mut self, process: ProcessId) -> Result<bool> {
        self.due.remove(&process);
        let Some(mut child) = self.running.remove(&process) else { return Ok(false) };
        child.kill()?;
        child.wait()?;
        Ok(true)
    }

    /// Sends SIGSTOP, or SIGCONT to resume. Returns false if the process is not running.
    pub(crate) fn pause(&self, process: ProcessId, resume: bool) -> Result<bool> {
        let Some(child) = self.running.get(&process) else { return Ok(false) };
        let signal = if resume { "-CONT" } else { "-STOP" };
        let done = Command::new("kill").args([signal, &child.id().to_string()]).status().context("kill")?;
        if !done.success() {
            bail!("kill {signal} {}: {done}", child.id());
        }
        Ok(true)
    }

    /// Returns the processes that have exited since the last call, and schedules their restart.
    pub(crate) fn ended(&mut self) -> Result<Vec<(ProcessId, Saw)>> {
        let mut ended = Vec::new();
        for (process, child) in &mut self.running {
            if let Some(status) = child.try_wait()? {
                ended.push((*process, Saw::Exited { why: status.to_string() }));
            }
        }
        for (process, _) in &ended {
            self.running.remove(process);
            self.due.extend(self.supervisor.map(|after| (*process, Instant::now() + after)));
        }
        Ok(ended)
    }

    /// Returns the processes that are due to be restarted.
    pub(crate) fn due(&self) -> Vec<ProcessId> {
        self.due.iter().filter(|(_, at)| **at <= Instant::now()).map(|(process, _)| *process).collect()
    }
}
