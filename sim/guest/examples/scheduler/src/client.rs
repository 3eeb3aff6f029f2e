//! The client: submits tasks, waits for them, and audits the masters at the end of the run.

use std::time::Duration;

use faultline_guest::{self as guest, Phase};
use tokio::time::{MissedTickBehavior, interval, timeout};

use crate::api::{LONG_POLL, MASTER_PORT, Masters, TIMEOUT, ToMaster};
use crate::rpc;
use crate::table::{Table, TaskId};

const SUBMIT_INTERVAL: Duration = Duration::from_secs(3);
const SUBMIT_DEADLINE: Duration = Duration::from_secs(10);
const TASK_DEADLINE: Duration = Duration::from_secs(300);

pub(crate) async fn run() -> guest::Result {
    let mut masters = Masters::new();
    // Wait for the first election, which is not an outage.
    masters.retry(&ToMaster::Submit(0), TIMEOUT).await;
    let mut acknowledged = vec![0];

    let mut ticks = interval(SUBMIT_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    for id in (1..).take_while(|_| guest::phase() <= Phase::Faults) {
        ticks.tick().await;
        if guest::measure("submit", timeout(SUBMIT_DEADLINE, submit(&mut masters, id))).await.is_ok() {
            acknowledged.push(id);
            tokio::spawn(guest::measure("execute", timeout(TASK_DEADLINE, wait(id))));
        }
    }
    guest::reached(Phase::Final).await;
    audit(&acknowledged).await
}

/// Submits a task. The metric `api` counts first attempts only, as a caller without retries would see them.
async fn submit(masters: &mut Masters, id: TaskId) {
    let request = ToMaster::Submit(id);
    if guest::measure("api", masters.call(&request, TIMEOUT)).await.is_err() {
        masters.retry(&request, TIMEOUT).await;
    }
}

async fn wait(id: TaskId) {
    Masters::new().retry(&ToMaster::Wait(id), LONG_POLL).await;
}

/// Checks that all masters have the same table, in which every acknowledged task has finished.
async fn audit(acknowledged: &[TaskId]) -> guest::Result {
    let mut first = None;
    for master in guest::peers("master") {
        let table: Table = rpc::Client::new(&master, MASTER_PORT).call(&ToMaster::Dump, TIMEOUT).await?;
        let lost: Vec<_> = acknowledged.iter().filter(|id| !table.contains(**id)).collect();
        guest::invariant("no-lost-task", lost.is_empty(), || format!("{master} lacks the acknowledged tasks {lost:?}"));
        guest::invariant("tasks-finish", table.open.is_empty(), || {
            format!("{master} has open tasks: {:?}", table.open)
        });

        let (reference, expected) = first.get_or_insert_with(|| (master.clone(), table.clone()));
        guest::invariant("tables-agree", table == *expected, || format!("{master} differs from {reference}"));
    }
    Ok(())
}
