//! The JVMs that run the harness, one for each job.

use std::cell::OnceCell;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail};
use faultline_jvm::scratch::{Scratch, parent_of_logs};

use crate::harness::Harness;

/// The file in the scratch directory that gets the JVM's standard error.
const ERRORS: &str = "stderr";

/// The file in which the JVM lists each class that it loads, with its source (`jvm.options`).
const CLASSES: &str = "classes";

/// Locks a mutex even after a model has panicked, since no update of ours can be left half done.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// All JVMs of this process.
#[derive(Debug)]
pub(crate) struct Pool {
    harness: Harness,
    jobs: usize,
    abort: fn(&anyhow::Error) -> !,
    leases: Mutex<Vec<Arc<Lease>>>,
}

/// A JVM as threads hold it, so that the reference count is the number of threads that use it, plus the pool.
#[derive(Debug)]
struct Lease(Arc<Jvm>);

thread_local! {
    static LEASE: OnceCell<Arc<Lease>> = const { OnceCell::new() };
}

impl Pool {
    pub(crate) fn new(harness: Harness, jobs: usize, abort: fn(&anyhow::Error) -> !) -> Self {
        Self { harness, jobs, abort, leases: Mutex::default() }
    }

    /// Returns the JVM of the calling thread.
    pub(crate) fn jvm(&self) -> Arc<Jvm> {
        LEASE.with(|lease| Arc::clone(&lease.get_or_init(|| self.lease().unwrap_or_else(|error| self.fail(&error))).0))
    }

    fn lease(&self) -> Result<Arc<Lease>> {
        let mut leases = lock(&self.leases);
        if let Some(idlest) = leases.iter().min_by_key(|lease| Arc::strong_count(lease))
            && (Arc::strong_count(idlest) == 1 || leases.len() >= self.jobs)
        {
            return Ok(Arc::clone(idlest));
        }
        let lease = Arc::new(Lease(Jvm::start(&self.harness).context("cannot start a JVM")?));
        leases.push(Arc::clone(&lease));
        Ok(lease)
    }

    /// Returns the lines of [`CLASSES`] of all running JVMs.
    pub(crate) fn loaded_classes(&self) -> io::Result<String> {
        let mut lines = String::new();
        for lease in lock(&self.leases).iter() {
            if let Some((_, scratch)) = &*lock(&lease.0.process) {
                lines += &fs::read_to_string(scratch.path.join(CLASSES))?;
            }
        }
        Ok(lines)
    }

    /// Ends all JVMs, and removes their files.
    pub(crate) fn shut_down(&self) {
        lock(&self.leases).iter().for_each(|lease| lease.0.end());
    }

    /// Ends all JVMs and then this process.
    pub(crate) fn fail(&self, error: &anyhow::Error) -> ! {
        // The lock keeps the other jobs from reporting the end of their JVMs as the cause.
        let leases = lock(&self.leases);
        leases.iter().for_each(|lease| lease.0.end());
        (self.abort)(error)
    }
}

/// A JVM that runs `faultline.hosted.Main`.
#[derive(Debug)]
pub(crate) struct Jvm {
    pipes: Mutex<(BufWriter<ChildStdin>, BufReader<ChildStdout>)>,
    process: Mutex<Option<(Child, Scratch)>>,
    /// Counts the starts and the ends of exchanges, so it is odd while the JVM is awaited.
    progress: AtomicU64,
    has_hung: AtomicBool,
    timeout: Duration,
}

impl Jvm {
    fn start(harness: &Harness) -> Result<Arc<Self>> {
        let mut scratch = Scratch::new(&parent_of_logs())?;
        let mut java = Command::new(&harness.java);
        java.args(include_str!("../java/jvm.options").lines().filter(|line| line.starts_with('-')));
        java.arg("-cp").arg(&harness.class_path).arg("faultline.hosted.Main");
        java.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(File::create(scratch.path.join(ERRORS))?);
        let mut child = scratch.spawn(&mut java)?;

        let (input, output) = child.stdin.take().zip(child.stdout.take()).expect("both are pipes");
        let jvm = Arc::new(Self {
            pipes: Mutex::new((BufWriter::with_capacity(1 << 16, input), BufReader::new(output))),
            process: Mutex::new(Some((child, scratch))),
            progress: AtomicU64::new(0),
            has_hung: AtomicBool::new(false),
            timeout: harness.timeout,
        });
        let watched = Arc::downgrade(&jvm);
        std::thread::Builder::new().name("jvm-watchdog".into()).spawn(move || watch(&watched))?;
        Ok(jvm)
    }

    /// Sends a line, and returns the answer unless the mode has none. See `Main.java` for the protocol.
    ///
    /// # Errors
    /// The JVM has died or hangs.
    pub(crate) fn exchange(&self, machine: u64, mode: Mode, line: &str) -> Result<String> {
        let (input, output) = &mut *lock(&self.pipes);
        let mut answer = String::new();
        self.progress.fetch_add(1, Relaxed);
        let result = writeln!(input, "{machine} {} {line}", mode as u8 as char).and_then(|()| {
            if matches!(mode, Mode::Replay | Mode::Discard) {
                return Ok(());
            }
            input.flush()?;
            output.read_line(&mut answer)?;
            if answer.ends_with('\n') { Ok(()) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
        });
        self.progress.fetch_add(1, Relaxed);

        if result.is_err() {
            bail!("{}", self.cause_of_death()?);
        }
        Ok(answer)
    }

    fn cause_of_death(&self) -> Result<String> {
        if self.has_hung.load(Relaxed) {
            let seconds = self.timeout.as_secs();
            return Ok(format!("the JVM hung: it did not answer for {seconds} s (FAULTLINE_JVM_TIMEOUT)"));
        }
        let mut process = lock(&self.process);
        let (child, scratch) = process.as_mut().ok_or_else(|| anyhow!("the JVM has been ended"))?;
        // A process that has only closed its output would be awaited forever.
        child.kill()?;
        let status = child.wait()?;
        scratch.forget_process()?;

        let errors = fs::read(scratch.path.join(ERRORS))?;
        let errors = String::from_utf8_lossy(&errors);
        // SLF4J always warns that the harness's logger precedes the distribution's.
        let lines = Vec::from_iter(errors.lines().filter(|line| !line.starts_with("SLF4J")).take(20));
        Ok(format!("the JVM died ({status})\n{}", lines.join("\n")).trim_end().to_owned())
    }

    fn end(&self) {
        if let Some((mut child, scratch)) = lock(&self.process).take() {
            drop(scratch);
            // The janitor has killed it, unless someone killed the janitor. An error means that it is gone.
            _ = child.kill().and_then(|()| child.wait());
        }
    }
}

/// The way in which the JVM treats a line.
#[derive(Clone, Copy, Debug)]
#[repr(u8)]
pub(crate) enum Mode {
    /// Handle the input, and answer with its effects.
    Answer = b'a',
    /// Also answer with the lines that Kafka logs.
    Log = b'l',
    /// Handle the input without an answer.
    Replay = b'r',
    /// Discard the machine, without an answer.
    Discard = b'd',
}

/// Ends a JVM that takes too long to answer. It counts its own ticks, so that a suspended laptop is no hang.
fn watch(jvm: &Weak<Jvm>) {
    let (mut last, mut seconds) = (0, 0);
    while let Some(jvm) = jvm.upgrade() {
        let progress = jvm.progress.load(Relaxed);
        seconds = if progress == last && progress % 2 == 1 { seconds + 1 } else { 0 };
        last = progress;
        if seconds >= jvm.timeout.as_secs() {
            jvm.has_hung.store(true, Relaxed);
            return jvm.end();
        }
        std::thread::sleep(Duration::from_secs(1));
    }
}
