//! L-ONE-CONTROLLER: exactly one controller is active. It must be the controller that the stored metadata names, have
//! won an election, and have acted since the faults ended. The election is checked separately because a broker may
//! mistake its own id in `/controller` for a win (KAFKA-4229, KAFKA-13461).

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::format;
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-4229, KAFKA-13461, KAFKA-13104";

/// The processes that consider themselves the active controller.
#[derive(Clone, Debug, Default)]
pub(crate) struct OneController {
    active: Vec<ProcessId>,
    /// Processes that won an election and have stayed active since.
    elected: Vec<ProcessId>,
    /// Processes that have acted since the faults ended. `None` means that no action is required yet.
    acted: Option<Vec<ProcessId>>,
    unmet_since: Option<Instant>,
    /// The time at which ZooKeeper lost all its data, which only an operator can restore.
    erased: Option<Instant>,
}

impl OneController {
    pub(crate) fn new() -> Self {
        Self { unmet_since: Some(Instant::ZERO), ..Self::default() }
    }

    pub(crate) fn on_active(&mut self, process: ProcessId, active: bool, views: Views<'_>) {
        self.active.retain(|other| *other != process);
        if active {
            self.active.push(process);
        } else {
            self.elected.retain(|other| *other != process);
        }
        self.on_change(views);
    }

    /// Records an election win, which precedes the process becoming active.
    pub(crate) fn on_elected(&mut self, process: ProcessId, views: Views<'_>) {
        if !self.elected.contains(&process) {
            self.elected.push(process);
        }
        self.on_change(views);
    }

    /// Records that a controller completed its failover or acted.
    pub(crate) fn on_acted(&mut self, process: ProcessId, views: Views<'_>) {
        if let Some(acted) = &mut self.acted
            && !acted.contains(&process)
        {
            acted.push(process);
            self.on_change(views);
        }
    }

    pub(crate) fn recovery_begins(&mut self, views: Views<'_>) {
        if views.roster.config.controller_probe {
            self.acted = Some(Vec::new());
        }
        self.on_change(views);
    }

    /// Re-evaluates the condition after any of its inputs changed.
    pub(crate) fn on_change(&mut self, views: Views<'_>) {
        match self.wait(views) {
            None => self.unmet_since = None,
            Some(_) => self.unmet_since = self.unmet_since.or(Some(views.at)),
        }
    }

    /// Records that ZooKeeper has started again without any of its data.
    pub(crate) fn on_metadata_erased(&mut self, at: Instant) {
        self.erased.get_or_insert(at);
    }

    /// Reports the condition if it is unmet.
    pub(crate) fn unmet(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        if let Some(since) = self.erased {
            let what = "ZooKeeper has lost all metadata, including the topics and the brokers' registrations";
            return unmet.add(since, Subject::Quorum, || what.to_owned());
        }
        let Some(wait) = self.wait(views) else { return };
        let is_node = views.store.controller().is_some_and(|id| views.roster.broker_number(id).is_none());
        let (store, node) = if views.roster.servers.is_empty() {
            ("the metadata log", "node")
        } else if is_node {
            ("the stored metadata", "node")
        } else {
            ("/controller", "broker")
        };
        let stored = views.store.controller().map_or_else(|| "no controller".to_owned(), |id| format!("{node} {id}"));
        let name = |process| views.roster.process_name(process);
        let what = match wait {
            Wait::Nobody => format!("there is no active controller; {store} names {stored}"),
            Wait::Several => {
                let active = format::list(self.active.iter().map(|process| name(*process)));
                format!("{active} all claim to be the active controller; {store} names {stored}")
            }
            Wait::NotStored(process) => {
                format!("{} is the active controller, but {store} names {stored}", name(process))
            }
            Wait::NotElected(process) => {
                let who = name(process);
                format!("{who} claims to be the controller and {store} agrees, but it was never elected")
            }
            Wait::Idle(process) => format!("controller {} has not acted since the faults ended", name(process)),
        };
        unmet.add(self.unmet_since.unwrap_or(views.at), Subject::Quorum, || what);
    }

    /// Returns the active controllers that no permanent fault has removed.
    pub(crate) fn surviving(&self, views: Views<'_>) -> Vec<ProcessId> {
        self.active.iter().copied().filter(|process| !views.roster.is_lost(*process)).collect()
    }

    fn wait(&self, views: Views<'_>) -> Option<Wait> {
        match self.surviving(views)[..] {
            [] => Some(Wait::Nobody),
            [process] => {
                let id = views.roster.node(process);
                if id.is_none() || views.store.controller() != id {
                    return Some(Wait::NotStored(process));
                }
                if !self.elected.contains(&process) {
                    return Some(Wait::NotElected(process));
                }
                let idle = self.acted.as_ref().is_some_and(|acted| !acted.contains(&process));
                idle.then_some(Wait::Idle(process))
            }
            _ => Some(Wait::Several),
        }
    }
}

enum Wait {
    Nobody,
    Several,
    NotStored(ProcessId),
    NotElected(ProcessId),
    Idle(ProcessId),
}
