//! The writes of one ZooKeeper client.

use anyhow::{Result, bail};
use faultline_bridge::observe::history::Saw;
use faultline_scenario::deployment::Process;
use faultline_types::id::{SessionId, Zxid};
use faultline_types::observation::Observation;
use faultline_types::time::Span;
use faultline_types::zk::protocol::ZkError;

use super::report::SessionReport;
use crate::whole::deployer::Context;

/// The state of a ZooKeeper client.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Session {
    number: u64,
    is_pending: bool,
}

impl Session {
    /// Returns the number of the last node of all incarnations, so that no path is written twice.
    pub(super) const fn number(&self) -> u64 {
        self.number
    }

    /// Returns whether a write has no result yet.
    pub(super) const fn is_pending(&self) -> bool {
        self.is_pending
    }

    pub(super) const fn on_ended(&mut self) {
        self.is_pending = false;
    }

    pub(super) fn handle(&mut self, process: &Process, report: SessionReport, context: &mut Context<'_>) -> Result<()> {
        match report {
            SessionReport::Session { state, session } => {
                context.record(process, Saw::Session { state, session: SessionId(session.cast_unsigned()) });
            }
            SessionReport::Writes { number } => *self = Self { number, is_pending: true },
            SessionReport::Wrote { took_ns, zxid, error } => {
                self.is_pending = false;
                let error = error.as_deref().map(zk_error).transpose()?;
                let took = Span::from_ns(took_ns);
                let write = Observation::ZkWrite { number: self.number, took, zxid: Zxid(zxid), error };
                context.out.observe(process.id, write);
            }
        }
        Ok(())
    }
}

fn zk_error(code: &str) -> Result<ZkError> {
    Ok(match code {
        "NONODE" => ZkError::NoNode,
        "NODEEXISTS" => ZkError::NodeExists,
        "SESSIONEXPIRED" => ZkError::SessionExpired,
        "SESSIONMOVED" => ZkError::SessionMoved,
        // The outcome is unknown after each of these.
        "CONNECTIONLOSS" | "OPERATIONTIMEOUT" | "REQUESTTIMEOUT" | "SYSTEMERROR" => ZkError::ConnectionLoss,
        _ => bail!("a write failed with {code}, which the history cannot express"),
    })
}
