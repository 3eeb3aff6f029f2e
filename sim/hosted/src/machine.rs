//! One hosted server in a JVM, as a value that can be cloned like a model.
//!
//! Java objects cannot be cloned, but a machine is a pure function of its inputs and shares nothing with the others. A
//! clone therefore holds only the journal of the inputs, and replays it when it is first used.

use std::cell::RefCell;
use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use anyhow::{Context, Result, anyhow};
use faultline_cluster::guest::GuestTimer;
use faultline_cluster::messages::{Ctx, Timer};
use faultline_types::guest::{Detail, Report};
use faultline_types::id::TimerId;
use faultline_types::kafka::hosted::EXCEPTION;
use faultline_types::observation::Observation;
use faultline_types::process::Loss;
use faultline_types::random::Random;
use faultline_types::time::Instant;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::jvm::{Jvm, Mode, Pool, lock};

/// The timer at which a machine has work. The models of a server never set it.
pub(crate) const WAKE: Timer = Timer::Guest(GuestTimer::Wake);

/// Bytes of the journal that clones share as one piece.
const CHUNK_BYTES: usize = 1 << 15;

thread_local! {
    static KAFKA_LOG: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Calls `task`, and also returns what Kafka's classes logged in the runs that it advanced on this thread. Each line
/// starts with its host's monotonic clock, in seconds since the start of the warm-up. Logging does not change a run.
pub fn with_kafka_log<T>(task: impl FnOnce() -> T) -> (T, String) {
    let outer = KAFKA_LOG.replace(Some(String::new()));
    let result = task();
    (result, KAFKA_LOG.replace(outer).unwrap_or_default())
}

/// The answer to an input.
#[derive(Deserialize)]
struct Reply<E> {
    effects: Vec<E>,
    /// The next time at which the machine has work.
    wake: Option<Instant>,
    /// The stack trace of an exception that escaped Kafka's classes.
    exception: Option<String>,
    /// A failure that says nothing about Kafka.
    failure: Option<String>,
    log: Option<String>,
}

/// A machine's objects in a JVM.
struct Instance {
    jvm: Arc<Jvm>,
    id: u64,
}

impl Drop for Instance {
    fn drop(&mut self) {
        // A JVM that has died holds nothing, and its next user reports its death.
        _ = self.jvm.exchange(self.id, Mode::Discard, "");
    }
}

/// A hosted server with its disk.
pub(crate) struct Machine {
    pool: Arc<Pool>,
    /// All inputs so far, one on each line: the full chunks, and then the rest.
    journal: (Vec<Arc<str>>, String),
    instance: Mutex<Option<Instance>>,
    alarm: Option<(TimerId, Instant)>,
    is_running: bool,
}

impl Machine {
    pub(crate) fn new(pool: Arc<Pool>) -> Self {
        Self { pool, journal: Default::default(), instance: Mutex::default(), alarm: None, is_running: false }
    }

    /// Returns whether its process has started, and has not crashed or thrown since.
    pub(crate) fn is_running(&self) -> bool {
        self.is_running
    }

    /// Lets the process take inputs. The next one must start it.
    pub(crate) fn power_on(&mut self) {
        self.is_running = true;
    }

    /// Passes an input to the running process, and each of its effects to `apply`.
    pub(crate) fn step<E: DeserializeOwned>(
        &mut self,
        ctx: &mut Ctx<'_>,
        kind: &str,
        input: &impl Serialize,
        mut apply: impl FnMut(&mut Ctx<'_>, E) -> Result<()>,
    ) {
        if !self.is_running {
            return;
        }
        let input = serde_json::to_string(input).expect("inputs are plain data");
        let reply: Reply<E> = self.record(&format!("{} {} {kind} {input}", ctx.now.as_ns(), ctx.wall.as_ns()));
        for effect in reply.effects {
            apply(ctx, effect).unwrap_or_else(|error| self.pool.fail(&error));
        }

        if let Some(trace) = reply.exception {
            let report = Box::new(Report::Violation { name: EXCEPTION.into(), detail: Detail(trace.into()) });
            ctx.observe(Observation::Guest { report });
            ctx.exit("an exception in Kafka's code");
            self.is_running = false;
        } else if self.alarm.map(|(_, at)| at) != reply.wake {
            if let Some((timer, _)) = self.alarm {
                ctx.cancel(timer);
            }
            self.alarm = reply.wake.map(|at| (ctx.set_timer(at.since(ctx.now), WAKE), at));
        }
    }

    /// Records that [`WAKE`] has fired.
    pub(crate) fn on_alarm(&mut self) {
        self.alarm = None;
    }

    /// Ends the process, and damages the disk. Returns whether written data was lost.
    pub(crate) fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        (self.alarm, self.is_running) = (None, false);
        let has_run = !self.journal.0.is_empty() || !self.journal.1.is_empty();
        has_run && self.record::<bool>(&format!("0 0 crash {}", json!([loss, random.word() as i64]))).effects == [true]
    }

    /// Asks the running process about its state, which changes nothing.
    pub(crate) fn inspect<E: DeserializeOwned>(&self, question: &impl Serialize) -> Option<E> {
        if !self.is_running {
            return None;
        }
        self.call(&format!("0 0 inspect {}", json!(question))).effects.pop()
    }

    /// Ends the program, because the run needs something that cannot be hosted.
    pub(crate) fn refuse(&self, what: &str) -> ! {
        self.pool.fail(&anyhow!("{what} cannot run on Kafka's code"))
    }

    fn record<E: DeserializeOwned>(&mut self, line: &str) -> Reply<E> {
        let reply = self.call(line);
        let (chunks, rest) = &mut self.journal;
        rest.push_str(line);
        rest.push('\n');
        if rest.len() >= CHUNK_BYTES {
            chunks.push(std::mem::take(rest).into());
        }
        reply
    }

    fn call<E: DeserializeOwned>(&self, line: &str) -> Reply<E> {
        let answer = self.exchange(line).unwrap_or_else(|error| self.pool.fail(&error));
        let reply = serde_json::from_str(&answer).with_context(|| format!("the JVM answered `{:.300}`", answer.trim()));
        let reply: Reply<E> = reply.unwrap_or_else(|error| self.pool.fail(&error));
        if let Some(failure) = &reply.failure {
            self.pool.fail(&anyhow!("{failure}"));
        }
        if let Some(lines) = &reply.log {
            KAFKA_LOG.with_borrow_mut(|log| log.get_or_insert_default().push_str(lines));
        }
        reply
    }

    fn exchange(&self, line: &str) -> Result<String> {
        let mut instance = lock(&self.instance);
        let Instance { jvm, id } = match &mut *instance {
            Some(instance) => instance,
            None => instance.insert(self.restore()?),
        };
        jvm.exchange(*id, if KAFKA_LOG.with_borrow(Option::is_some) { Mode::Log } else { Mode::Answer }, line)
    }

    fn restore(&self) -> Result<Instance> {
        static NEXT_ID: AtomicU64 = AtomicU64::new(0);
        let instance = Instance { jvm: self.pool.jvm(), id: NEXT_ID.fetch_add(1, Ordering::Relaxed) };
        let (chunks, rest) = &self.journal;
        for line in chunks.iter().flat_map(|chunk| chunk.lines()).chain(rest.lines()) {
            instance.jvm.exchange(instance.id, Mode::Replay, line)?;
        }
        Ok(instance)
    }
}

impl Clone for Machine {
    fn clone(&self) -> Self {
        Self { pool: Arc::clone(&self.pool), journal: self.journal.clone(), instance: Mutex::default(), ..*self }
    }
}

impl fmt::Debug for Machine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Machine").field("is_running", &self.is_running).finish_non_exhaustive()
    }
}
