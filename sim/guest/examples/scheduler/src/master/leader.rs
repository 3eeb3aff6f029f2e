//! The leader's work: monitoring the workers and running the assigned tasks on them.

use std::collections::{BTreeMap, BTreeSet};

use faultline_guest::{self as guest, Operation};
use tokio::sync::watch::error::RecvError;
use tokio::task::JoinSet;

use super::{Master, detector};
use crate::api::{LONG_POLL, TASK_PORT, TIMEOUT, ToWorker};
use crate::rpc;
use crate::table::{Command, Table, TaskId};

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Job {
    Monitor { worker: String },
    Run { id: TaskId, worker: String, retries: u64 },
}

/// Keeps exactly those jobs running that the table calls for. Dropping the future cancels them all.
pub(super) async fn lead(master: &Master) -> Result<(), RecvError> {
    let mut table = master.table.clone();
    let mut tasks = JoinSet::new();
    let mut running = BTreeMap::new();
    loop {
        report(&table.borrow());
        let wanted = jobs(&table.borrow_and_update());
        for job in &wanted {
            running.entry(job.clone()).or_insert_with(|| tasks.spawn(job.clone().run(master.clone())));
        }
        running.iter().filter(|(job, _)| !wanted.contains(job)).for_each(|(_, task)| task.abort());
        running.retain(|job, _| wanted.contains(job));
        // Frees the ended tasks. The simulator reports a panic by itself.
        while tasks.try_join_next().is_some() {}
        table.changed().await?;
    }
}

/// Reports the table's gauges. They are summed over the masters, so a former leader resets them.
pub(super) fn report(table: &Table) {
    guest::gauge("workers", table.workers.len() as u64);
    guest::gauge("utilisation", table.utilisation() as u64);
    guest::gauge("retries", table.open.values().map(|task| task.retries).max().unwrap_or(0));
}

fn jobs(table: &Table) -> BTreeSet<Job> {
    let monitors = table.workers.iter().map(|worker| Job::Monitor { worker: worker.clone() });
    let runs = (table.open.iter())
        .filter_map(|(&id, task)| Some(Job::Run { id, worker: task.worker.clone()?, retries: task.retries }));
    monitors.chain(runs).collect()
}

impl Job {
    async fn run(self, master: Master) {
        match self {
            // The loop covers a worker that registers again before `lead` sees its eviction.
            Self::Monitor { worker } => loop {
                let silence = detector::wait_for_failure(&worker, master.inverted_probe).await;
                guest::duration("detection", silence);
                guest::event(format_args!("evicts {worker}"));
                master.commit(Command::Evict(worker.clone())).await;
            },
            Self::Run { id, worker, retries } => {
                let mut client = rpc::Client::new(&worker, TASK_PORT);
                // The operation fails if the job is cancelled before the worker has the task.
                let operation = Operation::begin(if retries == 0 { "schedule" } else { "reschedule" });
                client.retry(&ToWorker::Start(id), TIMEOUT).await;
                operation.succeed();
                client.retry(&ToWorker::Wait(id), LONG_POLL).await;
                master.commit(Command::Finish(id)).await;
            }
        }
    }
}
