//! Keeps the probes' sampling from showing two active controllers where one has followed the other.
//!
//! A server that has resigned reports it only at its next sample. A new claim therefore waits until every other claimant
//! has been asked again, which takes no time.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::ProcessId;

/// A server's view of its role as a controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Claim {
    pub(super) is_active: bool,
    /// The quorum's epoch; `None` in ZooKeeper mode.
    pub(super) epoch: Option<i32>,
}

/// The claims to be the active controller of one cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Claims {
    /// The claimants that can answer. A paused one cannot have resigned.
    running: BTreeSet<ProcessId>,
    awaited: BTreeSet<ProcessId>,
    deferred: BTreeMap<ProcessId, Claim>,
}

/// The consequences of a change.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Outcome {
    /// The claims to report, in order.
    pub(super) entries: Vec<(ProcessId, Claim)>,
    /// The servers that must report their gauges now.
    pub(super) to_ask: Vec<ProcessId>,
}

impl Claims {
    /// Handles a server's report of its role.
    pub(super) fn on_report(&mut self, server: ProcessId, claim: Claim) -> Outcome {
        let mut outcome = Outcome::default();
        self.awaited.remove(&server);
        let was_deferred = self.deferred.remove(&server).is_some();
        if !claim.is_active {
            self.running.remove(&server);
            outcome.entries.push((server, claim));
        } else if self.running.insert(server) {
            outcome.to_ask.extend(self.running.iter().filter(|rival| **rival != server));
            self.awaited.extend(&outcome.to_ask);
            self.deferred.insert(server, claim);
        } else if was_deferred {
            self.deferred.insert(server, claim);
        } else {
            outcome.entries.push((server, claim));
        }
        self.release(outcome)
    }

    /// Handles a server's end or pause.
    pub(super) fn on_stopped(&mut self, server: ProcessId) -> Outcome {
        self.running.remove(&server);
        self.awaited.remove(&server);
        self.deferred.remove(&server);
        self.release(Outcome::default())
    }

    fn release(&mut self, mut outcome: Outcome) -> Outcome {
        if self.awaited.is_empty() {
            outcome.entries.extend(std::mem::take(&mut self.deferred));
        }
        outcome
    }
}

#[test]
fn a_new_claim_follows_the_answer_of_the_old_controller() {
    let [old, new] = [ProcessId(1), ProcessId(2)];
    let gauge = |is_active| Claim { is_active, epoch: None };
    for is_split_brain in [false, true] {
        let mut claims = Claims::default();
        assert_eq!(claims.on_report(old, gauge(true)).entries, [(old, gauge(true))]);
        assert_eq!(claims.on_report(new, gauge(true)), Outcome { entries: Vec::new(), to_ask: vec![old] });

        let answer = claims.on_report(old, gauge(is_split_brain));
        assert_eq!(answer.entries, [(old, gauge(is_split_brain)), (new, gauge(true))]);
    }
}
