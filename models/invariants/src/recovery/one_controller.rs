//! L-ONE-CONTROLLER: one process is active controller, it is the stored one, it has been elected (KAFKA-4229, KAFKA-13461: it may
//! take its id in `/controller` for an election), and it has acted since the faults ended.

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::views::Views;
use crate::words;

pub(crate) const SOURCE: &str = "KAFKA-4229, KAFKA-13461, KAFKA-13104";

/// Who holds itself for the controller.
#[derive(Clone, Debug, Default)]
pub(crate) struct OneController {
    active: Vec<ProcessId>,
    /// Who has won an election and held itself for the controller ever since.
    elected: Vec<ProcessId>,
    /// Who has acted since the faults ended; everybody counts as having acted until then.
    acted: Option<Vec<ProcessId>>,
    unmet_since: Option<Instant>,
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

    /// A process has won an election; that it is active follows.
    pub(crate) fn on_elected(&mut self, process: ProcessId, views: Views<'_>) {
        if !self.elected.contains(&process) {
            self.elected.push(process);
        }
        self.on_change(views);
    }

    /// A controller has finished its failover, or acted.
    pub(crate) fn on_acted(&mut self, process: ProcessId, views: Views<'_>) {
        if let Some(acted) = &mut self.acted
            && !acted.contains(&process)
        {
            acted.push(process);
            self.on_change(views);
        }
    }

    pub(crate) fn quiet_begins(&mut self, views: Views<'_>) {
        if views.roster.facts.controller_probe {
            self.acted = Some(Vec::new());
        }
        self.on_change(views);
    }

    /// Anything that the condition depends on has changed.
    pub(crate) fn on_change(&mut self, views: Views<'_>) {
        match self.wait(views) {
            None => self.unmet_since = None,
            Some(_) => self.unmet_since = self.unmet_since.or(Some(views.at)),
        }
    }

    /// What is waited for, since when.
    pub(crate) fn oldest(&self, views: Views<'_>) -> Option<(Instant, String)> {
        let wait = self.wait(views)?;
        let (store, node) =
            if views.roster.servers.is_empty() { ("the metadata log", "node") } else { ("/controller", "broker") };
        let stored = views.store.controller().map_or_else(|| "nobody".to_owned(), |id| format!("{node} {id}"));
        let name = |process| views.roster.process_name(process);
        let what = match wait {
            Wait::Nobody => format!("the cluster waits for an active controller; {store} names {stored}"),
            Wait::Several => {
                let active = words::list(self.active.iter().map(|process| name(*process)));
                format!("{active} all hold themselves for the controller; {store} names {stored}")
            }
            Wait::NotStored(process) => {
                format!("{} is active controller, but {store} names {stored}", name(process))
            }
            Wait::NotElected(process) => {
                let who = name(process);
                format!("{who} holds itself for the controller, as {store} says, but was not elected")
            }
            Wait::Idle(process) => format!("controller {} has not acted since the faults ended", name(process)),
        };
        Some((self.unmet_since.unwrap_or(views.at), what))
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
