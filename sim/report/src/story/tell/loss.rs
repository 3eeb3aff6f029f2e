//! The story of lost records: who acknowledged them, and who became leader without them.

use faultline_analysis::impact::{CauseId, RecordLoss};
use faultline_analysis::timeline::{grouped, many};
use faultline_types::kafka::config::Acks;
use faultline_types::options::OptionValue as _;
use faultline_types::time::{Instant, Span};

use super::Teller;
use crate::story::draft::{Beat, Role};
use crate::story::logs::Exposure;
use crate::story::partition::{Change, PartitionHistory, Shortening};
use crate::story::track::whole_ms;
use crate::text::incidents::Incident;

/// Time after a fault in which a follower may still wait for its connection or its fetch backoff.
const AFTERMATH: Span = Span::from_secs(5);

impl Teller<'_> {
    /// Returns `None` if no change of leader lost the records, as when a marker hides them.
    pub(super) fn loss(&self, loss: &RecordLoss) -> Option<Vec<Beat>> {
        let partition = *self.partitions.first()?;
        let lost = *partition
            .exposures
            .last()?
            .iter()
            .filter(|exposure| exposure.is_lost)
            .max_by_key(|exposure| exposure.records)?;
        let (first, end) = lost.offsets;
        let branch = &partition.logs.branches[lost.branch];
        let acknowledged = Vec::from_iter(branch.acknowledged(first, end).iter().map(|(_, at)| *at));
        let noticed = since_lost(partition, &lost)?;

        let (elected, leader, epoch, leo) = partition.events.iter().rev().find_map(|(at, change)| match *change {
            Change::Elected { leader, epoch, leo, .. } if whole_ms(*at) <= noticed => Some((*at, leader, epoch, leo)),
            _ => None,
        })?;

        let (name, old, new) = (&partition.name, self.name(branch.leader), self.name(leader));
        let with_acks =
            |at| partition.acks.at(at).map(|acks| format!("with acks={}, ", acks.show())).unwrap_or_default();
        let (early, late): (Vec<Instant>, Vec<Instant>) = acknowledged.iter().partition(|at| **at <= elected);
        let began = *acknowledged.iter().min()?;
        let mut beats = Vec::new();

        // The new leader may have had the records, and have lost them in a crash or a truncation.
        let shortened = partition.events.iter().rfind(|(at, change)| {
            (began..=elected).contains(at)
                && matches!(*change, Change::Shortened { replica, from, to, .. } if replica == leader && from > first && to < end)
        });
        if let Some((at, change)) = shortened {
            beats.push(Beat::new(*at, Role::Link, self.change(partition, *at, change)));
        }

        // The ISR matters until the records were acknowledged or, if the new leader had them, until it dropped them.
        let decisive = shortened.map_or(early.iter().max().copied().unwrap_or(began), |(at, _)| *at);
        let is_short = partition.standings(decisive).any(|(_, standing)| !standing.is_in_sync);
        let is_shrink =
            |(at, change): &&(Instant, Change)| *at <= decisive && matches!(change, Change::IsrShrunk { .. });
        let shrunk = if is_short { partition.events.iter().rfind(is_shrink) } else { None };
        if let Some((at, change)) = shrunk {
            beats.push(Beat::new(*at, Role::Link, self.change(partition, *at, change)));
        }

        if let Some(&last) = early.iter().max() {
            let records = many(early.len() as u64, "record");
            let lacking = match shortened {
                None => format!(" that {new} did not have"),
                Some((_, Change::Shortened { how: Shortening::Unflushed, .. })) => {
                    format!(" that {new} had not flushed")
                }
                Some(_) => String::new(),
            };
            let clause = format!("{}{old} had acknowledged {records} of {name}{lacking}", with_acks(last));
            beats.push(Beat::new(last, Role::Link, clause));
        }

        let how = if loss.causes.contains(&CauseId::UncleanElection) {
            ", although it was not in the ISR (unclean.leader.election.enable=true)"
        } else if loss.causes.contains(&CauseId::ManualElection) {
            ", although it was not in the ISR"
        } else if shortened.is_some() {
            ", although its log had shrunk"
        } else {
            ""
        };

        // A clean election of a follower without which acks=all succeeded shows that the controller had it in the ISR.
        if let Some(dropped) = partition.expansions.dropped_at(began)
            && how.is_empty()
            && partition.acks.at(began) == Some(&Acks::All)
            && dropped.leader == branch.leader
            && self.brokers(&[dropped.follower]) == new
        {
            beats.extend(self.forgotten(partition, dropped));
        }

        let how = if how.is_empty() { self.removal(branch.leader, &(began..=elected)) } else { how.to_owned() };
        let without = if early.is_empty() { format!("at offset {leo}") } else { "without those records".to_owned() };
        beats.push(Beat::new(elected, Role::Link, format!("{new} became leader in epoch {epoch} {without}{how}")));

        if let Some(&last) = late.iter().max() {
            let records = many(late.len() as u64, if early.is_empty() { "record" } else { "more record" });
            let clause = format!(
                "{}{old} had acknowledged {records} of {name}, since it still acted as the leader of epoch {}",
                with_acks(last),
                branch.epoch
            );
            beats.push(Beat::new(last, Role::Link, clause));
        }

        beats.push(self.last_copy(partition, &lost, elected.max(*acknowledged.iter().max()?)));

        let causes = self.subject.causes.iter().filter(|cause| loss.causes.contains(&cause.id));
        let mut faults = self.faults(&Vec::from_iter(causes), elected);
        // A cause blames the faults of the election. Those that kept a follower behind are as necessary.
        let since = shrunk.map_or(began, |(at, _)| *at);
        let is_recent = |incident: &&Incident| incident.began <= since && since.since(incident.ended()) <= AFTERMATH;
        faults.extend(self.outline.incidents.iter().filter(is_recent).map(|incident| self.fault(incident)));
        beats.extend(faults);
        beats.extend(self.stopping_steps(&(since.min(elected)..=elected)));
        Some(beats)
    }

    /// Returns the outcome: the last replica that had the records drops them, if one does after `since`.
    fn last_copy(&self, partition: &PartitionHistory, lost: &Exposure, since: Instant) -> Beat {
        let had_them = |at: Instant, replica| {
            let before = at - Span::from_ms(1);
            partition
                .standings(before)
                .any(|(id, standing)| id == replica && standing.parts.iter().any(|part| part.1 == lost.branch))
        };
        let drop = partition.events.iter().rfind(|(at, change)| match *change {
            _ if *at < since => false,
            Change::Shortened { replica, from, to, .. } => {
                from > lost.offsets.0 && to < lost.offsets.1 && had_them(*at, replica)
            }
            Change::Deleted { replica, leo } => leo > lost.offsets.0 && had_them(*at, replica),
            _ => false,
        });

        let total = self.outline.result.impact.lost_records();
        let in_all =
            if total > lost.records { format!(" ({} in the whole run)", grouped(total)) } else { String::new() };
        let verb = if lost.records == 1 { "was" } else { "were" };
        let outcome = format!("{} {verb} lost{in_all}", many(lost.records, "acknowledged record"));
        match drop {
            Some((at, change)) => {
                Beat::new(*at, Role::Outcome, format!("{}, and {outcome}", self.change(partition, *at, change)))
            }
            None => Beat::new(self.outline.end, Role::Outcome, format!("no later leader had them, so {outcome}")),
        }
    }
}

/// Returns the moment since which the newest leader has lacked records of the branch.
fn since_lost(partition: &PartitionHistory, lost: &Exposure) -> Option<Instant> {
    let is_lost = |(_, all): &&(Instant, Vec<Exposure>)| {
        all.iter().any(|exposure| exposure.is_lost && exposure.branch == lost.branch)
    };
    partition.exposures.changes().iter().rev().take_while(is_lost).last().map(|(at, _)| *at)
}
