//! Z-LEADERSHIP: each epoch has at most one ZooKeeper leader, whether synchronising or established.

use faultline_types::id::ProcessId;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZooKeeper's TLA+ specification, Leadership1 and Leadership2; ZOOKEEPER-335";

/// The leader of each epoch.
#[derive(Clone, Debug, Default)]
pub(crate) struct Leadership {
    /// By epoch.
    leaders: Vec<(u32, ProcessId)>,
}

impl Leadership {
    /// Whether a server other than `process` has led in `epoch`.
    pub(crate) fn led_by_another(&self, epoch: u32, process: ProcessId) -> bool {
        self.leaders.iter().any(|(led, leader)| *led == epoch && *leader != process)
    }

    /// Checks a server that leads in `epoch`, from the synchronisation phase on.
    pub(crate) fn on_leading(&mut self, epoch: u32, views: Views<'_>, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::Leadership, 1);
        match self.leaders.binary_search_by_key(&epoch, |(e, _)| *e) {
            Err(index) => self.leaders.insert(index, (epoch, views.process)),
            Ok(index) => {
                let leader = self.leaders[index].1;
                if leader != views.process {
                    check_log.record_violation(Invariant::Leadership, None, views.at, views.process, || {
                        let leader = views.roster.process_name(leader);
                        let what = format!("both {} and {leader} led in epoch {epoch}", views.who());
                        (what, views.history.summary())
                    });
                }
            }
        }
    }
}
