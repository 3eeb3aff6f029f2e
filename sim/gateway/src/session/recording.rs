//! The record of a session, from which its verdict is made.

use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use faultline_audit_core::advice::real_clients::{Library, RealClients};
use faultline_run::run::live;
use faultline_types::journal::Annotation;
use faultline_types::time::Instant;

use super::Session;

/// A session as a run, with what only the gateway knows about its clients.
#[derive(Clone, Debug)]
pub struct Recording {
    /// The run, which is all that a replay file keeps.
    pub run: live::Recording,
    /// The libraries of the user's clients.
    pub clients: RealClients,
}

impl Deref for Recording {
    type Target = live::Recording;

    fn deref(&self) -> &live::Recording {
        &self.run
    }
}

impl DerefMut for Recording {
    fn deref_mut(&mut self) -> &mut live::Recording {
        &mut self.run
    }
}

impl Session {
    /// Returns the session as if it ended now.
    pub fn recording(&self) -> Recording {
        let backlogs = self.watchers.all.iter().flat_map(|it| it.codec.backlogs()).collect();
        let mut run = self.live.recording(self.watchers.added_topics(), self.watchers.notes(), backlogs);
        if let Some(applications) = run.scenario.applications.as_mut().map(Arc::make_mut) {
            applications.lockouts = self.lockouts();
            let rejections = self.rejections.clone().into_all().into_iter().map(Annotation::Rejection);
            applications.journal.splice(..0, rejections.map(|it| (Instant::ZERO, it.into_action())));
        }
        Recording { run, clients: self.real_clients() }
    }

    /// Returns the libraries of the clients so far, without those of an audit's own feed and check.
    pub fn real_clients(&self) -> RealClients {
        let own = self.clients.iter().filter(|((site, _), _)| self.sites[*site].client_name.is_none());
        own.map(|((_, client_id), index)| {
            let named = self.watchers.all.iter().find_map(|cluster| cluster.codec.libraries.get(index).copied());
            named.or_else(|| Library::named(client_id))
        })
        .collect()
    }
}
