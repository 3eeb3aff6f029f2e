//! The worker: runs tasks and answers the leader's heartbeats.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use faultline_guest as guest;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until, timeout};

use crate::api::{HEALTH_PORT, HEARTBEAT_PORT, Masters, TASK_PORT, TIMEOUT, ToMaster, ToWorker};
use crate::rpc::{self, Reply};
use crate::table::TaskId;

const TASK_TIME: Duration = Duration::from_secs(9);
/// Time without a heartbeat after which a worker assumes that it has been evicted.
const SILENCE: Duration = Duration::from_secs(60);

#[derive(Default)]
struct Worker {
    /// The end of each task that was started. A new leader sends all open tasks again, which must not restart them.
    ends: Mutex<BTreeMap<TaskId, Instant>>,
    heartbeat: Notify,
}

pub(crate) async fn run() -> guest::Result {
    let worker = Arc::new(Worker::default());
    let serve = |port| {
        let worker = Arc::clone(&worker);
        rpc::serve(port, move |request| Arc::clone(&worker).handle(request))
    };
    tokio::try_join!(serve(TASK_PORT), serve(HEARTBEAT_PORT), serve(HEALTH_PORT), worker.stay_registered())?;
    Ok(())
}

impl Worker {
    async fn handle(self: Arc<Self>, request: ToWorker) -> Reply {
        match request {
            ToWorker::Heartbeat => self.heartbeat.notify_one(),
            ToWorker::Probe => {}
            ToWorker::Start(id) => {
                self.start(id);
            }
            ToWorker::Wait(id) => sleep_until(self.start(id)).await,
        }
        Reply::ok(())
    }

    /// Starts a task if it is new, and returns the time at which it ends.
    fn start(&self, id: TaskId) -> Instant {
        *self.ends.lock().expect("no holder panics").entry(id).or_insert_with(|| Instant::now() + TASK_TIME)
    }

    async fn stay_registered(&self) -> io::Result<()> {
        loop {
            Masters::new().retry(&ToMaster::Register(guest::name()), TIMEOUT).await;
            guest::gauge("silent-workers", 0);
            while timeout(SILENCE, self.heartbeat.notified()).await.is_ok() {}
            guest::event(format_args!("no heartbeat for {SILENCE:?}"));
            guest::gauge("silent-workers", 1);
        }
    }
}
