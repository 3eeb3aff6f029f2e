//! `CheckedEphemeral`: creation of a broker's ephemeral znode, including the case that it already exists.

use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{SessionId, Zxid};

use super::{ZkBatch, ZkReply, ZkUser};
use crate::zk::protocol::{ANY_VERSION, CreateMode, Data, Op, OpResult, Path, Stat, ZkError};

/// A registration in progress.
#[derive(Clone, Debug, Hash)]
pub(super) struct Registration {
    /// Batch id under which the result is reported.
    pub(super) batch: ZkBatch,
    pub(super) user: ZkUser,
    step: Step,
    path: Path,
    data: Data,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Step {
    Create,
    Read,
    Delete,
    /// Waiting for another session of this broker to expire.
    Pause,
}

/// Next action of a registration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// Send these operations.
    Ask(Vec<Op>),
    /// Wait, then retry with [`Registration::create`].
    Wait,
    /// The session has expired, which ends the registration. The next session starts its own.
    Expired,
    /// Finished, with the znode's czxid or the reason for the failure.
    Done(Result<Zxid, Arc<str>>),
}

/// Client state that the outcome depends on, besides the replies.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sessions {
    /// The session of the last successful registration of this process, 0 if there was none.
    pub(super) remembered: SessionId,
    /// The session of the handle.
    pub(super) current: SessionId,
    pub(super) defects: Defects,
}

impl Registration {
    pub(super) fn new(batch: ZkBatch, user: ZkUser, path: Path, data: Data) -> Self {
        Self { batch, user, step: Step::Create, path, data }
    }

    /// Returns the first step, also used for retries: a transaction that creates the znode and sets its content.
    pub(super) fn create(&mut self) -> Vec<Op> {
        self.step = Step::Create;
        let create = Op::Create { path: self.path.clone(), data: "".into(), mode: CreateMode::Ephemeral };
        let set = Op::SetData { path: self.path.clone(), data: self.data.clone(), version: 0 };
        vec![Op::Multi(vec![create, set])]
    }

    /// Returns whether it is waiting for another session to expire.
    pub(super) fn is_pausing(&self) -> bool {
        self.step == Step::Pause
    }

    /// Handles the reply to the last step.
    pub(super) fn on_reply(&mut self, reply: &ZkReply, sessions: Sessions) -> Next {
        match self.step {
            Step::Create => match created(reply) {
                Ok(czxid) => Next::Done(Ok(czxid)),
                Err(ZkError::NodeExists) => {
                    self.step = Step::Read;
                    Next::Ask(vec![Op::GetData { path: self.path.clone(), watch: false }])
                }
                Err(error) => fatal(error),
            },
            Step::Read => match &reply.result {
                Ok(OpResult::Data { stat, .. }) => self.on_existing(stat, sessions),
                Ok(_) => fatal(ZkError::RuntimeInconsistency),
                // With this bug, Kafka reads the znode's owner before it checks the result code, and the stat of a
                // missing znode is null.
                Err(ZkError::NoNode) if sessions.defects.has(Defect::RegistrationNullPointer) => {
                    Next::Done(Err("NullPointerException in CheckedEphemeral.getAfterNodeExists".into()))
                }
                Err(ZkError::NoNode) => Next::Ask(self.create()),
                Err(error) => fatal(*error),
            },
            Step::Delete => match reply.result {
                Ok(_) | Err(ZkError::NoNode) => Next::Ask(self.create()),
                Err(error) => fatal(error),
            },
            Step::Pause => unreachable!("a paused registration has no request in flight"),
        }
    }

    /// `getAfterNodeExists`, with the owner known.
    fn on_existing(&mut self, stat: &Stat, sessions: Sessions) -> Next {
        // KAFKA-1387 (`createEphemeralPathExpectConflictHandleZKBug`): the znode has this broker's host and port, so it
        // is assumed to belong to an earlier session, and the broker waits for it to expire regardless of the owner.
        if sessions.defects.has(Defect::WaitForOwnEphemeral) {
            self.step = Step::Pause;
            return Next::Wait;
        }
        let owner = stat.ephemeral_owner;
        if owner == sessions.current {
            // This session owns it: the reply to an earlier attempt was lost.
            return Next::Done(Ok(stat.czxid));
        }
        // Before KAFKA-7165 any other owner was an error, including the broker's own earlier sessions.
        if sessions.defects.has(Defect::RegistrationGivesUp) {
            return fatal(ZkError::NodeExists);
        }
        if owner == sessions.remembered {
            // KAFKA-7165: the node has outlived its session (ZOOKEEPER-2985).
            self.step = Step::Delete;
            return Next::Ask(vec![Op::Delete { path: self.path.clone(), version: ANY_VERSION }]);
        }
        // KAFKA-14845, with Faultline's own fix. A process that registered before knows that the broker id is its own,
        // so the znode's owner must be one of its sessions whose ConnectResponse was lost. Nothing keeps that session
        // alive, so wait for it to expire. A new process cannot know this, and exits so that its supervisor restarts
        // it.
        if sessions.remembered != SessionId(0) && !sessions.defects.has(Defect::LostRegistration) {
            self.step = Step::Pause;
            return Next::Wait;
        }
        fatal(ZkError::NodeExists)
    }
}

fn fatal(error: ZkError) -> Next {
    match error {
        ZkError::SessionExpired => Next::Expired,
        ZkError::NodeExists => Next::Done(Err("KeeperException.NodeExistsException".into())),
        other => Next::Done(Err(format!("KeeperException: {other}").into())),
    }
}

/// Returns the czxid of the znode that the multi created, or the error of the operation that failed.
fn created(reply: &ZkReply) -> Result<Zxid, ZkError> {
    match &reply.result {
        Ok(OpResult::Multi(results)) => {
            let failure = results.iter().find_map(|result| match result {
                Err(ZkError::RolledBack | ZkError::RuntimeInconsistency) | Ok(_) => None,
                Err(error) => Some(*error),
            });
            match (failure, results.last()) {
                (Some(error), _) => Err(error),
                (None, Some(Ok(OpResult::Stat(stat)))) => Ok(stat.czxid),
                (None, _) => Err(ZkError::RuntimeInconsistency),
            }
        }
        Ok(_) => Err(ZkError::RuntimeInconsistency),
        Err(error) => Err(*error),
    }
}
