//! ZooKeeper's sessions: their ephemeral znodes, and the brokers that register and win elections with them.

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, ProcessId, SessionId, Zxid};
use faultline_types::kafka::znode;
use faultline_types::observation::Observation;
use faultline_types::time::Span;
use faultline_types::zk::protocol::{Path, Txn, TxnBody};

use crate::whole::tap::disk::transactions::Logged;
use crate::whole::tap::seen::Seen;

/// A broker that has become the controller, and its epoch.
pub(in crate::whole::tap) type Election = (ProcessId, i32);

#[derive(Clone, Debug, Default)]
struct Session {
    timeout: Span,
    /// The running broker that has it.
    broker: Option<ProcessId>,
    /// The registration that its broker has not learnt of yet.
    registration: Option<(BrokerId, Zxid)>,
    /// The last controller epoch that it has won.
    epoch: Option<i32>,
}

#[derive(Clone, Debug, Default)]
pub(in crate::whole::tap) struct Sessions {
    sessions: BTreeMap<SessionId, Session>,
    ephemerals: BTreeMap<Path, SessionId>,
}

impl Sessions {
    /// Handles the response with which a broker gets or resumes its session.
    pub(in crate::whole::tap) fn on_connected(&mut self, broker: ProcessId, session: SessionId) {
        self.sessions.entry(session).or_default().broker = Some(broker);
    }

    pub(in crate::whole::tap) fn on_ended(&mut self, broker: ProcessId) {
        for session in self.sessions.values_mut() {
            session.broker.take_if(|own| *own == broker);
        }
    }

    /// Handles a reply that has reached a broker. Returns its new broker epoch, if the reply proves its registration.
    pub(in crate::whole::tap) fn on_reply(&mut self, session: SessionId, zxid: Zxid) -> Option<(BrokerId, i64)> {
        let (id, created) = self.sessions.get_mut(&session)?.registration.take_if(|(_, created)| *created <= zxid)?;
        Some((id, created.0.cast_signed()))
    }

    /// Returns a committed transaction's body, with the znodes that the close of a session deletes.
    pub(super) fn complete(&mut self, server: ProcessId, logged: &Logged, seen: &mut Seen) -> TxnBody {
        let session = logged.session;
        let TxnBody::CloseSession { .. } = logged.body else { return logged.body.clone() };
        if logged.is_internal {
            let timeout = self.sessions.get(&session).map_or(Span::ZERO, |it| it.timeout);
            seen.observe(server, Observation::ZkSessionExpiring { session, timeout, silent: timeout });
        }
        let owned = self.ephemerals.extract_if(.., |_, owner| *owner == session);
        TxnBody::CloseSession { ephemerals: owned.map(|(path, _)| path).collect() }
    }

    /// Handles a committed transaction. Returns the election that it is, if it is one.
    pub(super) fn on_applied(&mut self, txn: &Txn, seen: &mut Seen) -> Option<Election> {
        let bodies = if let TxnBody::Multi(bodies) = &txn.body { bodies } else { std::slice::from_ref(&txn.body) };
        let session = self.sessions.entry(txn.session).or_default();
        let mut won = None;
        let mut is_conditional = false;
        for body in bodies {
            match body {
                TxnBody::CreateSession { timeout, .. } => session.timeout = *timeout,
                TxnBody::Create { path, ephemeral: true, .. } => {
                    self.ephemerals.insert(path.clone(), txn.session);
                    session.registration =
                        znode::parse_broker_path(path).map(|id| (id, txn.zxid)).or(session.registration);
                }
                TxnBody::Delete { path } => _ = self.ephemerals.remove(path),
                TxnBody::Check { path } => is_conditional = &**path == znode::CONTROLLER_EPOCH,
                TxnBody::SetData { path, data, .. } if &**path == znode::CONTROLLER_EPOCH => won = data.parse().ok(),
                TxnBody::SetData { path, .. } if is_conditional => {
                    if let Some((broker, epoch)) = session.broker.zip(session.epoch) {
                        let path = path.clone();
                        seen.observe(broker, Observation::ControllerEffect { epoch, path, zxid: txn.zxid });
                    }
                }
                _ => {}
            }
        }
        session.epoch = won.or(session.epoch);
        session.broker.zip(won)
    }
}
