//! Liveness checks. After the last fault, each condition must be met by the deadline.

use faultline_types::kafka::config::Acks;
use faultline_types::time::{Instant, Span};

use crate::facts::ProcessKind;
use crate::judge::{Judge, OBSERVER};
use crate::ledger::{Law, Ledger, Unmet};
use crate::metadata::isr_changes;
use crate::recovery::one_acting_leader;
use crate::words;

impl Judge {
    /// Marks the time at which the producers stop and the final read begins.
    pub fn producers_stop(&mut self, now: Instant) {
        self.produce.producers_stop(now);
        self.service.producers_stop(now);
    }

    /// Marks the end of the last fault and the start of the recovery phase.
    pub fn quiet_begins(&mut self, now: Instant) {
        self.deadline.quiet_begins(now);
        self.assess_survivors(now);
        self.count.quiet_begins(now);
        self.groups.quiet_begins(now);
        let views = self.seen.views(now, OBSERVER);
        self.zk_quorum.quiet_begins(views);
        self.one_controller.quiet_begins(views);
    }

    /// Returns the time at which unmet liveness conditions become violations: `Tq + B`. `None` before the recovery
    /// phase.
    pub fn deadline(&self) -> Option<Instant> {
        self.deadline.deadline(&self.seen.roster.facts)
    }

    /// Returns the unmet liveness conditions, at most one per invariant, except those with known violations. Also
    /// records how long each has been unmet.
    pub fn unmet(&mut self, now: Instant) -> Vec<Unmet> {
        let unmet = unmet(self.waits(now));
        for wait in &unmet {
            if let Some(quiet) = self.deadline.quiet() {
                self.ledger.waited(wait.law, now - wait.since.max(quiet));
            }
        }
        let views = self.seen.views(now, OBSERVER);
        self.no_offline.look(views);
        self.fully_replicated.look(views);
        let known = &self.seen.roster.facts.known_breaches;
        let counts = |wait: &Unmet| !known.contains(&wait.law) && !self.ledger.is_blind(wait.law);
        unmet.into_iter().filter(counts).collect()
    }

    pub(super) fn finish_liveness(&self, now: Instant, is_early: bool, ledger: &mut Ledger) {
        let waits = self.waits(now);
        let Some(quiet) = self.deadline.quiet() else {
            waits.iter().for_each(|(law, _)| ledger.not_judged(*law, "the run had no recovery phase"));
            return;
        };
        let is_overdue = self.deadline().is_some_and(|deadline| now > deadline);
        if is_overdue {
            ledger.judged(Law::NoChurn, 1);
            ledger.judged(Law::NoSpuriousFencing, 1);
        }
        for (law, _) in &waits {
            ledger.judged(*law, 1);
            ledger.waited(*law, Span::ZERO);
        }
        if self.has_kafka() && self.seen.roster.facts.acks == Acks::None {
            ledger.not_judged(Law::Produce, "writes with acks=0 are not acknowledged");
        } else if self.has_kafka() && self.seen.roster.facts.produce_interval.is_none() {
            ledger.not_judged(Law::Produce, "the scenario has no producers");
        } else if self.seen.roster.are_all_lost(ProcessKind::Producer) {
            ledger.not_judged(Law::Produce, "no producer survived the permanent faults");
        }
        for Unmet { law, what, since } in unmet(waits) {
            ledger.waited(law, now - since.max(quiet));
            if is_early && !is_overdue {
                ledger.not_judged(law, "the run ended before the recovery deadline");
                continue;
            }
            let moment = |at| words::moment(at, self.seen.roster.facts.start);
            let state = || format!("unmet since {}, last fault ended at {}", moment(since), moment(quiet));
            ledger.breach(law, None, now, OBSERVER, || (what, state()));
        }
    }

    /// Returns whether there are brokers. A ZooKeeper-only deployment needs no controller.
    fn has_kafka(&self) -> bool {
        !self.seen.roster.brokers.is_empty()
    }

    /// Returns each applicable liveness invariant with its oldest unmet condition.
    fn waits(&self, now: Instant) -> Vec<(Law, Option<Wait>)> {
        let views = self.seen.views(now, OBSERVER);
        let has_ensemble = !self.seen.roster.servers.is_empty() || !self.has_kafka();
        let ensemble = has_ensemble.then(|| (Law::ZkQuorum, self.zk_quorum.oldest(views)));
        if !self.has_kafka() {
            return ensemble.into_iter().collect();
        }
        let produce = (self.seen.roster.facts.acks != Acks::None).then(|| self.produce.oldest(views)).flatten();
        let mut waits = vec![
            (Law::OneController, self.one_controller.oldest(views)),
            (Law::AllRegistered, self.all_registered.oldest(views)),
            (Law::IsrFull, self.isr_full.oldest(views)),
            (Law::MetadataConverges, self.converges.oldest(views)),
            (Law::OneActingLeader, one_acting_leader::oldest(views)),
            (Law::NoOffline, self.no_offline.oldest(views)),
            (Law::IsrChangeResolved, isr_changes::oldest(self.deadline.quiet(), views)),
            (Law::FullyReplicated, self.fully_replicated.oldest(&self.records, views)),
            (Law::Produce, produce),
        ];
        waits.extend(ensemble);
        if !self.seen.roster.facts.groups.is_empty() {
            waits.extend(self.groups.oldest(views));
        }
        waits
    }
}

/// An unmet condition: when it began, and its description.
type Wait = (Instant, String);

fn unmet(waits: Vec<(Law, Option<Wait>)>) -> Vec<Unmet> {
    let unmet = waits.into_iter().filter_map(|(law, wait)| wait.map(|(since, what)| Unmet { law, what, since }));
    unmet.collect()
}
