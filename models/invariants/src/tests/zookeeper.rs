//! Test histories for the ZooKeeper invariants.

use std::sync::Arc;

use faultline_types::id::{SessionId, Zxid};
use faultline_types::observation::{DownCause, Observation, ZkRole};
use faultline_types::time::Span;
use faultline_types::zk::protocol::{Txn, TxnBody, ZkError};

use crate::Invariant;
use crate::tests::Script;
use crate::tests::history::{History, create};

/// Proposes and commits a transaction that no server has applied yet.
fn proposed(h: &mut History) -> Arc<Txn> {
    let path = format!("/n{}", h.now());
    let txn = h.propose(101, create(&path, "", false));
    h.commit(&txn);
    txn
}

/// Servers deliver a transaction.
fn deliver(h: &mut History, servers: &[u16], txn: &Arc<Txn>) {
    servers.iter().for_each(|server| h.apply(*server, txn));
    h.settle(txn);
}

fn set(path: &str, data: &str, version: i32) -> TxnBody {
    TxnBody::SetData { path: path.into(), data: data.into(), version }
}

fn ack(h: &mut History, process: u16, zxid: Zxid) {
    h.see(process, Observation::ZkAck { zxid, history: zxid });
}

fn log(h: &mut History, process: u16, zxid: Zxid) {
    h.see(process, Observation::ZkLog { zxid, digest: 7 });
}

fn crash(h: &mut History, process: u16, cause: DownCause) {
    h.see(process, Observation::Down { lossy: cause == DownCause::HostCrash, cause });
}

fn expiring(h: &mut History, silent: u64) {
    let session = SessionId(1);
    let timeout = Span::from_secs(18);
    h.see(2, Observation::ZkSessionExpiring { session, timeout, silent: Span::from_secs(silent) });
}

fn reply(h: &mut History, process: u16, session: u64, zxid: Zxid) {
    h.see(process, Observation::ZkReply { session: SessionId(session), zxid });
}

const Z: fn(u32) -> Zxid = |counter| Zxid::new(1, counter);

/// Each invariant, with a violating history and a similar legal one.
pub(super) const CASES: &[(Invariant, Script, Script)] = &[
    (
        Invariant::Leadership,
        |h| h.role(1, ZkRole::Synchronizing, 1, Z(9)),
        // A leader reports its old epoch until a quorum has accepted a new one.
        |h| {
            h.role(1, ZkRole::Electing, 1, Z(9));
            h.role(1, ZkRole::Synchronizing, 2, Z(9));
            h.role(1, ZkRole::Leading, 2, Z(9));
        },
    ),
    (
        Invariant::Integrity,
        |h| {
            let txn = proposed(h);
            let changed = Txn { session: SessionId(102), ..(*txn).clone() };
            h.apply(1, &Arc::new(changed));
        },
        |h| {
            let txn = proposed(h);
            let copy = Arc::new((*txn).clone());
            deliver(h, &[1, 2], &copy);
        },
    ),
    (
        Invariant::Integrity,
        |h| {
            let txn = proposed(h);
            deliver(h, &[1, 2, 3], &txn);
            let next = Txn { zxid: txn.zxid.next(), ..(*txn).clone() };
            h.apply(1, &Arc::new(next));
        },
        |h| drop(proposed(h)),
    ),
    (
        // Server 1 delivered the last transaction of epoch 1. Server 2 skips it, and is the first to deliver a
        // transaction of epoch 2.
        Invariant::Agreement,
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 3], &last);
            h.zk_leader(3, 2, last.zxid);
            let txn = proposed(h);
            deliver(h, &[2], &txn);
        },
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2, 3], &last);
            h.zk_leader(3, 2, last.zxid);
            let txn = proposed(h);
            deliver(h, &[2], &txn);
        },
    ),
    (
        // As above, but another server has delivered both transactions.
        Invariant::TotalOrder,
        |h| {
            let last = proposed(h);
            deliver(h, &[3], &last);
            h.zk_leader(3, 2, last.zxid);
            let txn = proposed(h);
            deliver(h, &[3, 2], &txn);
        },
        // Transactions in a snapshot are not skipped.
        |h| {
            let last = proposed(h);
            deliver(h, &[3], &last);
            h.zk_leader(3, 2, last.zxid);
            let txn = proposed(h);
            h.reset(2, last.zxid);
            deliver(h, &[3, 2], &txn);
        },
    ),
    (
        // Server 1 delivered a transaction that the next leader lacks, and continues.
        Invariant::TotalOrder,
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2, 3], &last);
            let dead = h.propose(101, create("/dead", "", false));
            h.zk_leader(3, 2, last.zxid);
            h.apply(1, &dead);
            let txn = proposed(h);
            deliver(h, &[3, 1], &txn);
        },
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2, 3], &last);
            let dead = h.propose(101, create("/dead", "", false));
            h.zk_leader(3, 2, last.zxid);
            h.apply(1, &dead);
            h.reset(1, last.zxid);
            let txn = proposed(h);
            deliver(h, &[3, 1], &txn);
        },
    ),
    (
        Invariant::LocalPrimaryOrder,
        |h| {
            let (first, second) = (proposed(h), proposed(h));
            deliver(h, &[3], &first);
            deliver(h, &[3, 2], &second);
        },
        |h| {
            let (first, second) = (proposed(h), proposed(h));
            deliver(h, &[3, 2], &first);
            deliver(h, &[3, 2], &second);
        },
    ),
    (
        Invariant::LocalPrimaryOrder,
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2, 3], &last);
            h.zk_leader(3, 2, last.zxid);
            let (_, second) = (proposed(h), proposed(h));
            deliver(h, &[3], &second);
        },
        // An epoch may end anywhere.
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2, 3], &last);
            drop(h.propose(101, create("/dead", "", false)));
            h.zk_leader(3, 2, last.zxid);
            let first = proposed(h);
            deliver(h, &[3], &first);
        },
    ),
    (
        Invariant::GlobalPrimaryOrder,
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2, 3], &last);
            let dead = h.propose(101, create("/dead", "", false));
            h.zk_leader(3, 2, last.zxid);
            let first = proposed(h);
            deliver(h, &[1, 2, 3], &first);
            h.apply(1, &dead);
        },
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2, 3], &last);
            h.zk_leader(3, 4, last.zxid);
            let first = proposed(h);
            deliver(h, &[1, 2, 3], &first);
        },
    ),
    (
        // The new leader's log holds the last transaction, but its tree does not.
        Invariant::PrimaryIntegrity,
        |h| {
            let last = proposed(h);
            deliver(h, &[2, 3], &last);
            h.role(1, ZkRole::Leading, 2, last.zxid);
        },
        // Legal: no other server has delivered the transaction yet.
        |h| {
            let last = proposed(h);
            h.role(1, ZkRole::Leading, 2, last.zxid);
        },
    ),
    (
        Invariant::AckDurable,
        |h| {
            log(h, 0, Z(8));
            ack(h, 0, Z(9));
            crash(h, 0, DownCause::HostCrash);
        },
        |h| {
            log(h, 0, Z(9));
            ack(h, 0, Z(9));
            crash(h, 0, DownCause::HostCrash);
            h.see(0, Observation::ZkLoaded { zxid: Z(9), durable: Z(9) });
        },
    ),
    (
        // Only the process died: written transactions survive, queued ones do not.
        Invariant::AckDurable,
        |h| {
            ack(h, 0, Z(9));
            crash(h, 0, DownCause::Killed);
            h.see(0, Observation::ZkLoaded { zxid: Z(8), durable: Z(0) });
        },
        |h| {
            ack(h, 0, Z(9));
            crash(h, 0, DownCause::Killed);
            h.see(0, Observation::ZkLoaded { zxid: Z(9), durable: Z(0) });
        },
    ),
    (
        Invariant::EpochAfterHistory,
        |h| {
            log(h, 0, Z(8));
            h.see(0, Observation::ZkEpochEntered { epoch: 2, history: Z(9) });
            crash(h, 0, DownCause::HostCrash);
        },
        // Transactions truncated at the leader's request are not part of the history.
        |h| {
            log(h, 0, Z(9));
            h.see(0, Observation::ZkEpochEntered { epoch: 1, history: Z(99) });
            h.see(0, Observation::ZkTruncate { epoch: 1, from: Z(99), zxid: Z(98) });
            log(h, 0, Z(98));
            crash(h, 0, DownCause::HostCrash);
        },
    ),
    (
        Invariant::CommittedMonotonic,
        |h| {
            let (first, second) = (proposed(h), proposed(h));
            deliver(h, &[1, 2], &first);
            deliver(h, &[1, 2], &second);
            h.see(2, Observation::ZkTruncate { epoch: 2, from: second.zxid, zxid: first.zxid });
        },
        |h| {
            let last = proposed(h);
            deliver(h, &[1, 2], &last);
            let tail = h.propose(101, create("/tail", "", false));
            h.see(2, Observation::ZkTruncate { epoch: 2, from: tail.zxid, zxid: last.zxid });
        },
    ),
    (
        // A leader makes a server truncate a transaction of the leader's own epoch, after that server has seen the
        // commit.
        Invariant::CommittedMonotonic,
        |h| {
            let (first, second) = (proposed(h), proposed(h));
            deliver(h, &[1, 2], &first);
            deliver(h, &[1, 2], &second);
            h.see(1, Observation::ZkTruncate { epoch: 1, from: second.zxid, zxid: first.zxid });
        },
        // If the server has not seen the commit, the leader may have committed the transaction after the TRUNC and will
        // resend it.
        |h| {
            let (first, second) = (proposed(h), proposed(h));
            deliver(h, &[1, 2, 3], &first);
            deliver(h, &[1, 2], &second);
            h.see(2, Observation::ZkTruncate { epoch: 1, from: second.zxid, zxid: first.zxid });
        },
    ),
    (
        Invariant::CommittedMonotonic,
        |h| {
            let first = h.propose(101, create("/a", "", false));
            let second = h.propose(101, create("/b", "", false));
            [&second, &first].into_iter().for_each(|txn| h.commit(txn));
        },
        // A new leader commits its whole history again.
        |h| {
            let first = proposed(h);
            deliver(h, &[1, 2, 3], &first);
            h.see(0, Observation::ZkCommit { zxid: first.zxid, epoch: 2 });
        },
    ),
    (
        Invariant::HonestZxid,
        |h| h.see(0, Observation::ZkElection { vote: Z(8), applied: Z(8), logged: Z(9) }),
        |h| h.see(0, Observation::ZkElection { vote: Zxid::new(2, 0), applied: Z(9), logged: Z(9) }),
    ),
    (
        Invariant::HonestZxid,
        |h| h.see(0, Observation::ZkElection { vote: Z(9), applied: Z(8), logged: Z(8) }),
        |h| h.see(0, Observation::ZkElection { vote: Z(9), applied: Z(9), logged: Z(9) }),
    ),
    (
        Invariant::LegalMessage,
        |h| h.see(0, Observation::ZkIllegalMessage { what: "COMMIT of (1,3) while nothing is pending".into() }),
        |h| h.role(1, ZkRole::Following, 1, Z(9)),
    ),
    (
        Invariant::ReplicasEqual,
        |h| {
            let txn = proposed(h);
            h.apply(3, &txn);
            h.see(0, Observation::ZkApply { txn: Arc::clone(&txn), digest: 3, tree: Some(9) });
        },
        // Trees at different transactions differ.
        |h| {
            let (first, second) = (proposed(h), proposed(h));
            deliver(h, &[3, 2], &first);
            deliver(h, &[3], &second);
        },
    ),
    (
        // Version 1 has the data "x", but a server applies a transaction that gave it "y" and that the next leader
        // lacked.
        Invariant::VersionAgreement,
        |h| {
            let last = h.transact(101, create("/a", "", false));
            let dead = h.propose(101, set("/a", "y", 1));
            h.zk_leader(3, 2, last);
            h.transact(101, set("/a", "x", 1));
            h.reset(1, last);
            h.apply(1, &dead);
        },
        // A recreated znode starts again at version 0.
        |h| {
            h.transact(101, create("/a", "", false));
            h.transact(101, set("/a", "x", 1));
            h.transact(101, TxnBody::Delete { path: "/a".into() });
            h.transact(101, create("/a", "z", false));
            h.transact(101, set("/a", "y", 1));
        },
    ),
    (Invariant::SessionSafety, |h| expiring(h, 17), |h| expiring(h, 18)),
    (
        Invariant::SessionSafety,
        |h| {
            h.expire(3);
            h.transact(3, create("/x", "", false));
        },
        // Legal: the ended session's requests are rejected, or the session is closed again.
        |h| {
            h.expire(3);
            h.transact(3, TxnBody::Error { error: ZkError::SessionExpired, multi: Vec::new() });
            h.transact(3, TxnBody::CloseSession { ephemerals: Vec::new() });
        },
    ),
    (
        Invariant::Cas,
        |h| {
            h.transact(101, create("/a", "", false));
            h.transact(101, set("/a", "x", 2));
        },
        |h| {
            h.transact(101, create("/a", "", false));
            h.transact(101, set("/a", "x", 1));
            h.transact(102, set("/a", "x", 2));
        },
    ),
    (
        Invariant::Cas,
        |h| {
            h.transact(101, create("/a", "", false));
            h.transact(102, create("/a", "", false));
        },
        |h| {
            h.transact(101, create("/a", "", false));
            h.transact(102, TxnBody::Delete { path: "/a".into() });
            h.transact(102, create("/a", "", false));
        },
    ),
    (
        Invariant::ReadSessionOrder,
        |h| {
            reply(h, 3, 1, Z(5));
            reply(h, 3, 1, Z(4));
        },
        // Another session may read stale data.
        |h| {
            reply(h, 3, 1, Z(5));
            reply(h, 4, 2, Z(4));
            reply(h, 3, 1, Z(5));
        },
    ),
];
