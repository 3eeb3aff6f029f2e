//! The failure detector: adaptive heartbeats, and probes on three ports to confirm a failure.

use std::collections::VecDeque;
use std::time::Duration;

use faultline_guest as guest;
use tokio::time::{Instant, sleep, sleep_until};

use crate::api::{HEALTH_PORT, HEARTBEAT_PORT, TASK_PORT, TIMEOUT, ToWorker};
use crate::rpc;

const BASE_INTERVAL: Duration = Duration::from_secs(10);
/// Mean round-trip time above which the interval doubles.
const HIGH_LATENCY: Duration = Duration::from_millis(100);
/// Percentage of missed heartbeats above which the interval halves.
const HIGH_LOSS: usize = 5;
/// Number of heartbeats over which latency and loss are measured.
const WINDOW: usize = 10;
/// Number of consecutive misses that make a worker suspect.
const MISSES: usize = 2;
const PROBE_ROUNDS: usize = 3;
const PROBE_PAUSE: Duration = Duration::from_secs(1);
const PROBE_TIMEOUT: Duration = Duration::from_secs(4);

/// The round-trip times of the latest heartbeats, newest first; `None` for a miss.
#[derive(Default)]
struct History(VecDeque<Option<Duration>>);

impl History {
    fn record(&mut self, round_trip: Option<Duration>) {
        self.0.push_front(round_trip);
        self.0.truncate(WINDOW);
    }

    fn is_suspect(&self) -> bool {
        self.0.iter().take_while(|it| it.is_none()).count() >= MISSES
    }

    fn interval(&self) -> Duration {
        let answered = self.0.iter().flatten().count();
        if self.0.iter().flatten().sum::<Duration>() > HIGH_LATENCY * answered as u32 {
            BASE_INTERVAL * 2
        } else if (self.0.len() - answered) * 100 > HIGH_LOSS * self.0.len() {
            BASE_INTERVAL / 2
        } else {
            BASE_INTERVAL
        }
    }
}

/// Sends heartbeats until the worker's failure is confirmed. Returns the time since its last answer.
pub(super) async fn wait_for_failure(worker: &str, inverted_probe: bool) -> Duration {
    let mut client = rpc::Client::new(worker, HEARTBEAT_PORT);
    let mut history = History::default();
    let mut last_answer = Instant::now();
    loop {
        let sent = Instant::now();
        let result = guest::measure("heartbeat", client.call::<()>(&ToWorker::Heartbeat, TIMEOUT)).await;
        history.record(result.is_ok().then(|| sent.elapsed()));
        if result.is_ok() {
            last_answer = Instant::now();
        } else if history.is_suspect() {
            let is_healthy = passes_probes(worker).await;
            let has_failed = if inverted_probe { is_healthy } else { !is_healthy };
            if has_failed {
                return last_answer.elapsed();
            }
        }
        sleep_until(sent + history.interval()).await;
    }
}

/// Returns whether the worker answers on at least two of its three ports in any round.
async fn passes_probes(worker: &str) -> bool {
    let probe =
        |port| async move { rpc::Client::new(worker, port).call::<()>(&ToWorker::Probe, PROBE_TIMEOUT).await.is_ok() };
    for round in 0..PROBE_ROUNDS {
        if round > 0 {
            sleep(PROBE_PAUSE).await;
        }
        let answers: [bool; 3] = tokio::join!(probe(TASK_PORT), probe(HEARTBEAT_PORT), probe(HEALTH_PORT)).into();
        if answers.into_iter().filter(|answered| *answered).count() >= 2 {
            return true;
        }
    }
    false
}
