//! Live observation of a run: one observer on each host with clients, and the history that they write.
//!
//! An observer is a process that reads [tasks](super::tasks) and then commands from standard input, one per line, and
//! writes history entries to standard output. Lines that start with `# ` are control messages, not entries.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use faultline_types::id::HostId;

use super::history::{Entry, Phase};
use super::record::{Record, now_us};

/// Time for which the cluster must be healthy before the warm-up ends.
const STEADY: Duration = Duration::from_secs(5);
/// Upper limit on the recovery phase, in case the checker's own deadline never passes.
const RECOVERY: Duration = Duration::from_secs(1_200);
/// Interval between progress reports during a wait.
const PROGRESS: Duration = Duration::from_secs(20);
/// Time allowed for the clients to finish.
const FINAL_READ_TIMEOUT: Duration = Duration::from_secs(120);
/// Time allowed for an observer to start.
const START: Duration = Duration::from_secs(60);
/// Number of clock probes per observer. The probe with the shortest round trip is used.
const CLOCK_PROBES: usize = 5;
/// Number of an observer's earlier stderr lines kept for error messages.
const MAX_STDERR_LINES: usize = 5;

/// A line received from an observer or another source.
#[derive(Debug)]
pub enum Line {
    /// An entry of the history, as an observer wrote it.
    Entry(HostId, String),
    /// An entry from another source.
    Seen(Entry),
    /// A control message from an observer, such as `ready` or `stopped`.
    Said(HostId, String),
    /// A line of an observer's standard error.
    Remark(HostId, String),
}

/// A running observer.
#[derive(Debug)]
struct Observer {
    host: HostId,
    child: Child,
    orders: ChildStdin,
    /// Offset of its clock from the local one, in microseconds.
    ahead_us: i64,
    remarks: VecDeque<String>,
}

/// All observers of a run.
#[derive(Debug)]
pub struct Observers {
    all: Vec<Observer>,
    observer_output: Vec<(HostId, String)>,
    lines: (Sender<Line>, Receiver<Line>),
}

impl Default for Observers {
    fn default() -> Self {
        Self { all: Vec::new(), observer_output: Vec::new(), lines: mpsc::channel() }
    }
}

impl Observers {
    /// Returns a sender through which other sources can add lines.
    pub fn sender(&self) -> Sender<Line> {
        self.lines.0.clone()
    }

    /// Former name of [`Self::sender`].
    #[doc(hidden)]
    pub fn ear(&self) -> Sender<Line> {
        self.sender()
    }

    /// Starts a host's observer, which idles until it receives its tasks. Its standard error is also written to `log`.
    ///
    /// # Errors
    /// The command cannot be started.
    pub fn open(&mut self, host: HostId, command: &mut Command, mut log: Option<File>) -> io::Result<()> {
        let piped = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = piped.spawn()?;
        tracing::debug!(host = host.0, pid = child.id(), "started an observer");
        let missing = || io::Error::other("an observer has no pipes");
        let orders = child.stdin.take().ok_or_else(missing)?;
        let observer_output = child.stdout.take().ok_or_else(missing)?;
        let remarks = child.stderr.take().ok_or_else(missing)?;
        self.listen(observer_output, move |line| match line.strip_prefix("# ") {
            Some(observer_output) => Line::Said(host, observer_output.to_owned()),
            None => Line::Entry(host, line),
        });
        self.listen(remarks, move |line| {
            tracing::debug!(host = host.0, line, "observer stderr");
            // If writing the log fails, drop the log and continue the run.
            log = log.take().filter(|mut log| writeln!(log, "{line}").is_ok());
            Line::Remark(host, line)
        });
        self.all.push(Observer { host, child, orders, ahead_us: 0, remarks: VecDeque::new() });
        Ok(())
    }

    fn listen(&self, from: impl Read + Send + 'static, mut line: impl FnMut(String) -> Line + Send + 'static) {
        let lines = self.sender();
        thread::spawn(move || {
            for text in BufReader::new(from).lines().map_while(Result::ok) {
                if lines.send(line(text)).is_err() {
                    break;
                }
            }
        });
    }

    /// Measures an observer's clock offset, so that its entries can be ordered with others. Returns the uncertainty in
    /// microseconds. Call before sending its tasks.
    ///
    /// # Errors
    /// The observer does not respond.
    pub fn set_clock(&mut self, host: HostId) -> io::Result<u64> {
        let mut best: Option<(u64, i64)> = None;
        for _ in 0..CLOCK_PROBES {
            let asked = now_us();
            self.tell(host, "clock")?;
            let there = self.clock(host)?;
            let round_trip = now_us().saturating_sub(asked);
            let ahead = there as i64 - (asked + round_trip / 2) as i64;
            best = best.filter(|(min_round_trip, _)| *min_round_trip <= round_trip).or(Some((round_trip, ahead)));
        }
        let (round_trip, ahead) = best.unwrap_or_default();
        if let Some(observer) = self.all.iter_mut().find(|observer| observer.host == host) {
            observer.ahead_us = ahead;
        }
        Ok(round_trip / 2)
    }

    fn clock(&mut self, host: HostId) -> io::Result<u64> {
        let until = Instant::now() + START;
        loop {
            match self.lines.1.recv_timeout(until.saturating_duration_since(Instant::now())) {
                Ok(Line::Said(by, observer_output)) if by == host => {
                    if let Some(Ok(time)) = observer_output.strip_prefix("clock ").map(str::parse) {
                        return Ok(time);
                    }
                }
                Ok(Line::Remark(by, line)) => self.keep(by, line),
                Ok(_) => {}
                Err(_) => {
                    return Err(io::Error::other(format!("an observer did not respond{}", self.stderr_tail(host))));
                }
            }
            self.check_health()?;
        }
    }

    /// Sends a command or tasks to an observer.
    ///
    /// # Errors
    /// The observer has exited.
    pub fn tell(&mut self, host: HostId, what: &str) -> io::Result<()> {
        let Some(observer) = self.all.iter_mut().find(|observer| observer.host == host) else {
            return Err(io::Error::other("that host has no observer"));
        };
        tracing::trace!(host = host.0, what, "sending to an observer");
        let written = writeln!(observer.orders, "{what}").and_then(|()| observer.orders.flush());
        written.map_err(|_| io::Error::other(format!("an observer exited early{}", self.stderr_tail(host))))
    }

    /// Returns whether an observer has sent this control message.
    pub fn has_said(&self, host: HostId, what: &str) -> bool {
        self.observer_output.iter().any(|(by, observer_output)| *by == host && observer_output == what)
    }

    /// Processes incoming lines until the given time. Returns whether there were any.
    fn receive(&mut self, until: Instant, record: &mut Record) -> io::Result<bool> {
        for count in 0_u64.. {
            match self.lines.1.recv_timeout(until.saturating_duration_since(Instant::now())) {
                Ok(Line::Entry(host, text)) => {
                    let mut entry: Entry = serde_json::from_str(&text)
                        .map_err(|error| io::Error::other(format!("an observer wrote `{text}`: {error}")))?;
                    let observer = self.all.iter().find(|observer| observer.host == host);
                    let ahead = observer.map_or(0, |observer| observer.ahead_us);
                    entry.at_us = entry.at_us.saturating_add_signed(-ahead);
                    record.take(entry)?;
                }
                Ok(Line::Seen(entry)) => record.take(entry)?,
                Ok(Line::Said(host, what)) => self.observer_output.push((host, what)),
                Ok(Line::Remark(host, line)) => self.keep(host, line),
                Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => return Ok(count > 0),
            }
        }
        Ok(true)
    }

    fn keep(&mut self, host: HostId, line: String) {
        if let Some(observer) = self.all.iter_mut().find(|observer| observer.host == host) {
            observer.remarks.truncate(MAX_STDERR_LINES);
            observer.remarks.push_front(line);
        }
    }

    /// Collects stderr lines that may still be in the pipe after an exit.
    fn drain_stderr(&mut self) {
        while let Ok(line) = self.lines.1.recv_timeout(Duration::from_millis(200)) {
            if let Line::Remark(host, line) = line {
                self.keep(host, line);
            }
        }
    }

    fn stderr_tail(&self, host: HostId) -> String {
        let observer = self.all.iter().find(|observer| observer.host == host);
        let lines: Vec<&str> =
            observer.iter().flat_map(|observer| observer.remarks.iter().rev()).map(String::as_str).collect();
        if lines.is_empty() { String::new() } else { format!(": {}", lines.join("; ")) }
    }

    /// Returns whether all observers have exited.
    ///
    /// # Errors
    /// One of them failed.
    fn check_health(&mut self) -> io::Result<bool> {
        let mut running = false;
        for index in 0..self.all.len() {
            match self.all[index].child.try_wait()? {
                Some(status) if !status.success() => {
                    self.drain_stderr();
                    let words = self.stderr_tail(self.all[index].host);
                    return Err(io::Error::other(format!("an observer failed, {status}{words}")));
                }
                status => running |= status.is_none(),
            }
        }
        Ok(!running)
    }
}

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
        let received = self.observers.receive(until, &mut self.record)?;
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
        let (began, mut next_report) = (Instant::now(), PROGRESS);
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
        let hosts: Vec<HostId> = self.watch().observers.all.iter().map(|observer| observer.host).collect();
        hosts.iter().try_for_each(|host| self.watch().observers.tell(*host, "stop"))?;
        self.until("the producers to stop", FINAL_READ_TIMEOUT, |watch| {
            hosts.iter().all(|host| watch.observers.has_said(*host, "stopped"))
        })?;
        hosts.iter().try_for_each(|host| self.watch().observers.tell(*host, "drain"))?;
        let deadline = Instant::now() + FINAL_READ_TIMEOUT;
        while !self.watch().observers.check_health()? {
            if Instant::now() > deadline {
                return Err(io::Error::other("the consumers did not finish the final read in time"));
            }
            self.tick()?;
        }
        // Their output may still be in the pipes.
        while self.watch().listen(Instant::now() + Duration::from_secs(1))? {}
        self.watch().record.enter(Phase::End)
    }
}
