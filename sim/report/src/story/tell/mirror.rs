//! The stories of a mirror: its backlog, and a failover to its target.

use std::ops::RangeInclusive;

use faultline_analysis::impact::Symptom;
use faultline_analysis::timeline::{about, many};
use faultline_types::time::{Instant, Span};

use super::Teller;
use crate::result::Kind;
use crate::story::draft::{Beat, Role};

impl Teller<'_> {
    /// Returns the committed records of the story's partition that the mirror had not copied at a moment.
    fn backlog(&self, at: Instant) -> Option<u64> {
        let source = self.partitions.first()?;
        let committed =
            source.replicas.values().filter_map(|replica| Some(replica.offsets.at(at)?.high_watermark)).max();
        Some(committed?.saturating_sub(*source.mirrored.at(at)?))
    }

    /// Returns the moment within a period at which the mirror was furthest behind.
    pub(super) fn largest_backlog(&self, period: &RangeInclusive<Instant>) -> Option<Beat> {
        let source = self.partitions.first()?;
        // The backlog grows until the mirror copies again.
        let copies = source.mirrored.changes().iter().map(|(at, _)| *at).filter(|at| period.contains(at));
        let moments = copies.map(|at| at - Span::from_ms(1)).chain([*period.end()]);
        let (records, at) = moments.filter_map(|at| Some((self.backlog(at)?, at))).max()?;
        if records == 0 {
            return None;
        }

        let clause = format!("the mirror had not copied {} of {}", many(records, "committed record"), source.name);
        Some(Beat::new(at, Role::Link, clause))
    }

    /// Returns the moment by which consumers had moved past records that they never read.
    fn skipped_records(&self) -> Option<Beat> {
        let result = &self.outline.result;
        let finding = result.findings().iter().find(|finding| finding.kind == Kind::SkippedRecords)?;
        let at = result.impact.skips.iter().map(|skip| skip.at).max()?;
        let is_harm = self.outline.symptom == Some(Symptom::SkippedRecords);
        Some(Beat { is_harm, ..Beat::new(at, Role::Outcome, finding.text.clone()) })
    }

    pub(super) fn failover(&self) -> Option<Vec<Beat>> {
        let failover = self.outline.result.failover?;
        let mirror = &self.history.scenario.mirrors[failover.mirror];
        let [source, target] = [mirror.from, mirror.to].map(|id| self.history.deployment.cluster_name(id));
        let just_before = |at: Instant| at - Span::from_ms(1);
        let mut beats = self.faults(&[], just_before(failover.at));

        let first = beats.iter().map(|beat| beat.at).min().unwrap_or(failover.disaster);
        if first < failover.disaster {
            beats.extend(self.largest_backlog(&(first..=just_before(failover.disaster))));
        }

        // The operator's action is the harm only if the standby lacked records; otherwise the disaster is.
        let symptom = self.outline.symptom;
        if symptom == Some(Symptom::LostRecords)
            && failover.unmirrored == 0
            && let Some(disaster) = beats.iter_mut().filter(|beat| beat.role == Role::Fault).max_by_key(|beat| beat.at)
        {
            disaster.is_harm = true;
        }

        let clause = match failover.unmirrored {
            0 => format!("an operator failed over to {target}, which had every acknowledged record (RPO 0)"),
            records => format!(
                "an operator failed over to {target}, which lacked the last {} of writes to {source} (the RPO): {} in all",
                about(failover.rpo),
                many(records, "acknowledged record")
            ),
        };
        let is_harm = symptom == Some(Symptom::LostRecords) && failover.unmirrored > 0;
        beats.push(Beat { is_harm, ..Beat::new(failover.at, Role::Link, clause) });
        beats.extend(self.skipped_records());

        let resumed = |since: Instant, rto: Option<Span>, cluster: &str, role| match rto {
            Some(Span::ZERO) => {
                Beat::new(self.outline.end, role, "some producer could write at all times (RTO 0)".to_owned())
            }
            Some(rto) => {
                let clause =
                    format!("applications wrote to {cluster}, {} after writes had stopped (the RTO)", about(rto));
                Beat::new(since + rto, role, clause)
            }
            None => {
                Beat::new(self.outline.end, role, format!("writes to {cluster} had not resumed when the run ended"))
            }
        };
        match failover.failback {
            None => {
                let is_harm = symptom == Some(Symptom::WriteOutage);
                beats.push(Beat { is_harm, ..resumed(failover.disaster, failover.rto, target, Role::Outcome) });
            }
            Some((at, rto)) => {
                let mut away = resumed(failover.disaster, failover.rto, target, Role::Link);
                away.at = away.at.min(just_before(at));
                beats.push(away);
                beats.push(Beat::new(at, Role::Fault, format!("an operator failed back to {source}")));
                beats.push(resumed(at, rto, source, Role::Outcome));
            }
        }
        Some(beats)
    }
}
