//! Liveness checks. After the last fault, each condition must be met by the deadline.

use faultline_types::kafka::config::Acks;
use faultline_types::time::{Instant, Span};

use crate::check_log::{CheckLog, Invariant, Unmet};
use crate::checker::{InvariantChecker, OBSERVER};
use crate::config::ProcessKind;
use crate::format;
use crate::metadata::isr_changes;
use crate::recovery::one_acting_leader;

impl InvariantChecker {
    /// Marks the time at which the producers stop and the final read begins.
    pub fn producers_stop(&mut self, now: Instant) {
        self.produce.producers_stop(now);
        self.service.producers_stop(now);
        self.operations.final_read_begins();
    }

    /// Marks the end of the last fault and the start of the recovery phase.
    pub fn recovery_begins(&mut self, now: Instant) {
        self.deadline.recovery_begins(now);
        self.assess_survivors(now);
        self.extend_deadline(now);
        self.count.recovery_begins(now);
        self.groups.recovery_begins(now);
        let views = self.seen.views(now, OBSERVER);
        self.zk_quorum.recovery_begins(views);
        self.one_controller.recovery_begins(views);
    }

    /// Former name of [`Self::recovery_begins`].
    #[doc(hidden)]
    pub fn quiet_begins(&mut self, now: Instant) {
        self.recovery_begins(now);
    }

    /// Returns the time at which unmet liveness conditions become violations: the start of the recovery phase plus the
    /// recovery bound (`Tq + B`). `None` before the recovery phase.
    pub fn deadline(&self) -> Option<Instant> {
        self.deadline.deadline(&self.seen.roster.config)
    }

    /// Returns the unmet liveness conditions, at most one per invariant. Omits invariants that the scenario lists as
    /// known violations. Also records how long each condition has been unmet.
    pub fn unmet(&mut self, now: Instant) -> Vec<Unmet> {
        let unmet = unmet(self.waits(now));
        for wait in &unmet {
            if let Some(quiet) = self.deadline.quiet() {
                self.check_log.waited(wait.law, now - wait.since.max(quiet));
            }
        }
        let views = self.seen.views(now, OBSERVER);
        self.no_offline.look(views);
        self.fully_replicated.look(views);
        let known = &self.seen.roster.config.known_breaches;
        let counts = |wait: &Unmet| !known.contains(&wait.law) && !self.check_log.is_unobservable(wait.law);
        unmet.into_iter().filter(counts).collect()
    }

    pub(super) fn finish_liveness(&self, now: Instant, is_early: bool, check_log: &mut CheckLog) {
        let waits = self.waits(now);
        let Some(quiet) = self.deadline.quiet() else {
            waits.iter().for_each(|(invariant, _)| check_log.not_checked(*invariant, "the run had no recovery phase"));
            return;
        };
        let is_overdue = self.deadline().is_some_and(|deadline| now > deadline);
        if is_overdue {
            check_log.record_checks(Invariant::NoChurn, 1);
            check_log.record_checks(Invariant::NoSpuriousFencing, 1);
        }
        for (invariant, _) in &waits {
            check_log.record_checks(*invariant, 1);
            check_log.waited(*invariant, Span::ZERO);
        }
        if self.has_kafka() && self.seen.roster.config.acks == Acks::None {
            check_log.not_checked(Invariant::Produce, "writes with acks=0 are not acknowledged");
        } else if self.has_kafka() && self.seen.roster.config.produce_interval.is_none() {
            check_log.not_checked(Invariant::Produce, "the scenario has no producers");
        } else if self.seen.roster.are_all_lost(ProcessKind::Producer) {
            check_log.not_checked(Invariant::Produce, "no producer survived the permanent faults");
        }
        for Unmet { law: invariant, what, since } in unmet(waits) {
            check_log.waited(invariant, now - since.max(quiet));
            if !is_overdue && (is_early || self.operations.follows_late_change(since)) {
                check_log.not_checked(invariant, "the run ended before the recovery deadline");
                continue;
            }
            let moment = |at| format::moment(at, self.seen.roster.config.start);
            let state = || format!("unmet since {}, last fault ended at {}", moment(since), moment(quiet));
            let views = self.seen.views(now, OBSERVER);
            // A lost marker leaves its transaction hanging, which stops `read_committed` consumers. A coordinator that
            // has lost its newest epoch sends markers that partitions reject, which stops the producer.
            let may_hang = matches!(invariant, Invariant::TxnResolved | Invariant::Consume | Invariant::Produce)
                && self.transactions.oldest(Some(quiet), views).is_some();
            let permit = self.excuse(invariant, views).or_else(|| self.transactions.excuse(views).filter(|_| may_hang));
            check_log.record_violation(invariant, permit, now, OBSERVER, || (what, state()));
        }
    }

    /// Returns whether there are brokers. A ZooKeeper-only deployment needs no controller.
    fn has_kafka(&self) -> bool {
        !self.seen.roster.brokers.is_empty()
    }

    /// Returns each applicable liveness invariant with its oldest unmet condition.
    fn waits(&self, now: Instant) -> Vec<(Invariant, Option<Wait>)> {
        let views = self.seen.views(now, OBSERVER);
        let has_ensemble = !self.seen.roster.servers.is_empty() || !self.has_kafka();
        let ensemble = has_ensemble.then(|| (Invariant::ZkQuorum, self.zk_quorum.oldest(views)));
        if !self.has_kafka() {
            return ensemble.into_iter().collect();
        }
        let produce = (self.seen.roster.config.acks != Acks::None).then(|| self.produce.oldest(views)).flatten();
        let mut waits = vec![
            (Invariant::OneController, self.one_controller.oldest(views)),
            (Invariant::AllRegistered, self.all_registered.oldest(views)),
            (Invariant::IsrFull, self.isr_full.oldest(views)),
            (Invariant::MetadataConverges, self.converges.oldest(views)),
            (Invariant::OneActingLeader, one_acting_leader::oldest(&self.operations.no_stray, views)),
            (Invariant::NoOffline, self.no_offline.oldest(views)),
            (
                Invariant::IsrChangeResolved,
                isr_changes::oldest(self.deadline.quiet(), &self.operations.no_stray, views),
            ),
            (Invariant::FullyReplicated, self.fully_replicated.oldest(&self.records, views)),
            (Invariant::Produce, produce),
        ];
        waits.extend(ensemble);
        if !self.seen.roster.config.groups.is_empty() {
            waits.extend(self.groups.oldest(views));
        }
        if self.seen.roster.config.transactions.is_some() {
            waits.push((Invariant::TxnResolved, self.transactions.oldest(self.deadline.quiet(), views)));
        }
        waits.extend(self.operation_waits(views));
        waits
    }
}

/// An unmet condition: when it began, and its description.
pub(super) type Wait = (Instant, String);

fn unmet(waits: Vec<(Invariant, Option<Wait>)>) -> Vec<Unmet> {
    let unmet = waits
        .into_iter()
        .filter_map(|(invariant, wait)| wait.map(|(since, what)| Unmet { law: invariant, what, since }));
    unmet.collect()
}
