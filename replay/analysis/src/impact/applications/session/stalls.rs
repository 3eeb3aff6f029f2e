//! Write stalls of real producers.
//!
//! A request in flight proves a wait. A producer that cannot connect sends nothing, however, so that time counts if it
//! could not have written and there is evidence that it wanted to: an unacknowledged record, a steady rate until then,
//! or the timestamps of its next records. Timestamps alone prove nothing, because they may be event times.

use faultline_types::application::Backlog;
use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use super::cadence::{Cadence, Rate, WINDOW};
use super::connections::{AFTER_REFUSAL, Outage, Visit};
use super::writes::{Condition, Flow, Gap, Key, RETRYING, Spell};
use super::{SAMPLE, Session};
use crate::impact::diagnosis::Chain;
use crate::impact::stall::Samples;
use crate::impact::{STALL, WriteStall};

/// A producer that writes this soon after it could has been waiting all along.
pub(super) const PROMPT: Span = Span::from_secs(5);
/// Time in which a producer sends the records that it had queued.
pub(super) const DRAIN: Span = Span::from_secs(2);

impl Flow {
    /// Returns the backlog of the records that were sent at `at`, if their timestamps were old.
    pub(super) fn backlog_at(&self, at: Instant) -> Option<Backlog> {
        // The gateway's clock is a few events behind that of the requests.
        self.backlogs.iter().copied().find(|it| it.from <= at && at <= it.until + Span::from_ms(1))
    }

    /// Returns the backlog that ended a gap if its timestamps are the times of `send()`: they were current before the
    /// gap, and are again right after it.
    pub(super) fn queue(&self, gap: &Gap) -> Option<Backlog> {
        let was_current = self.backlog_at(self.sends.last_until(gap.from)? - Span::from_ms(10)).is_none();
        self.backlog_at(gap.resumed?).filter(|it| was_current && it.until <= gap.until + DRAIN)
    }

    /// Returns the longest pause around a gap that the producer made of its own accord.
    pub(super) fn usual_pause(&self, gap: &Gap) -> Span {
        let is_forced = |(from, until): &(Instant, Instant)| {
            let next = self.gaps.get(self.gaps.partition_point(|it| it.until - SAMPLE <= *from));
            next.is_some_and(|it| it.from + SAMPLE < *until)
        };
        let pauses = self.sends.pauses(gap.from - WINDOW, gap.until + WINDOW).filter(|pause| !is_forced(pause));
        pauses.map(|(from, until)| until - from).max().unwrap_or_default()
    }

    /// Returns the producer's rate if it wrote steadily until it was blocked, and the gap is unlike its own pauses.
    pub(super) fn interrupted_rate(&self, gap: &Gap) -> Option<Rate> {
        let limit = self.usual_pause(gap) * 2 + STALL;
        let is_interrupted = gap.spells.first()?.from - gap.from <= limit && gap.until - gap.from > limit;
        self.sends.rate(gap.from).filter(|_| is_interrupted)
    }
}

impl Session {
    /// Returns the write stalls without their causes, each with its samples.
    pub(in crate::impact::applications) fn write_stalls(&self) -> Vec<(WriteStall, Samples)> {
        let mut stalls = Vec::new();
        for (&key, flow) in &self.writes.flows {
            let moved = |gap: &Gap| self.failovers.of_producer(key.0, key.1.topic, gap.from);
            let mut periods = Vec::new();
            for gap in &flow.gaps {
                let limit = moved(gap).unwrap_or(Instant::MAX);
                let waits = self.waits(key, flow, gap).into_iter().filter(|(from, _)| *from < limit);
                periods.extend(waits.map(|(from, until)| (from, until.min(limit))));
            }
            periods.extend(self.bootstrap_waits(key.0, flow).map(|(_, from, until)| (from, until)));
            periods.extend(self.locked_out_writes(key.0, flow));
            for (from, until) in joined(periods, |until, next| next < until) {
                if until - from >= STALL {
                    let resumed =
                        flow.gaps.last().is_none_or(|gap| gap.resumed.or(moved(gap)).is_some() || until <= gap.from);
                    let stall = WriteStall { producer: key.0, partition: key.1, from, until, resumed, causes: vec![] };
                    stalls.push((stall, samples(key, flow, from, until)));
                }
            }
        }
        stalls
    }

    /// Returns the periods within a gap in which the producer waited.
    fn waits(&self, (client, partition): Key, flow: &Flow, gap: &Gap) -> Vec<(Instant, Instant)> {
        // The producer's other partitions show more precisely whether it had stopped before it was blocked.
        let blocked = gap.spells.first().map_or(gap.from, |spell| spell.from);
        let sends = || self.writes.of(client, partition.topic).map(|it| &it.sends);
        let rate = flow
            .interrupted_rate(gap)
            .filter(|_| Cadence::merged(sends(), blocked - WINDOW, blocked).is_active(blocked));
        let resumes_by = gap.spells.iter().map(Spell::resumes_by).max().unwrap_or_default();
        // The output of a processor also pauses while its input does, and then catches up.
        let is_source = !self.readers.is_consumer(client);
        let queue = flow.queue(gap).filter(|_| is_source);
        let backlog = queue.or_else(|| flow.backlog_at(gap.resumed.filter(|sent| *sent <= resumes_by)?));
        let exit = self.connections.exit_after(client, gap.from);
        let left = if gap.resumed.is_some() { exit } else { self.connections.gone_since(client) };
        let left = left.unwrap_or(gap.until);
        let demands = [
            gap.pending.map(|since| (since, left)),
            rate.map(|_| (gap.from, left)),
            backlog.map(|it| (it.from.max(gap.from), gap.until)),
        ];

        let mut periods = Vec::from_iter(gap.resumed.map(|sent| (sent.max(gap.from), gap.until)));
        for spell in &gap.spells {
            // A condition began at some time since the sample before, and one at the end of the gap lasted until then.
            let until = if gap.until - spell.until <= SAMPLE { gap.until } else { spell.until };
            match spell.condition {
                Condition::Trying => {
                    let sent = gap.pending.filter(|since| spell.from - *since <= STALL);
                    periods.push((sent.unwrap_or(spell.from), until));
                }
                Condition::Blocked(_) => {
                    let wanted =
                        demands.iter().flatten().map(|it| (it.0.max(spell.from - SAMPLE / 2), it.1.min(until)));
                    periods.extend(wanted.filter(|(from, until)| from < until));
                }
            }
        }

        let has_caught_up = rate.zip(gap.resumed).is_some_and(|(rate, sent)| {
            let burst = flow.sends.count(sent - SAMPLE, gap.until + DRAIN);
            is_source && burst > rate.over(DRAIN) + rate.over(gap.until - gap.from) / 2
        });
        joined(periods, |until, next| {
            let is_silent =
                || self.writes.of(client, partition.topic).all(|it| it.sends.count(until, next - DRAIN) == 0);
            let is_reconnecting = rate.is_some() && next <= resumes_by && is_source && is_silent();
            let is_running = exit.is_none_or(|exit| exit >= next);
            next <= until + if rate.is_some() || backlog.is_some() { PROMPT } else { RETRYING }
                || queue.is_some_and(|it| it.from <= until)
                || is_running && (has_caught_up || is_reconnecting)
        })
    }

    /// Iterates over the periods in which a starting producer held records until its first broker was back.
    pub(super) fn bootstrap_waits(
        &self,
        client: ProcessId,
        flow: &Flow,
    ) -> impl Iterator<Item = (Visit, Instant, Instant)> {
        let visits = self.connections.visits(client);
        visits.iter().enumerate().filter_map(move |(index, visit)| {
            let outage = visit.bootstrap_outage.filter(|outage| visit.from - outage.until <= AFTER_REFUSAL)?;
            let Outage { from: down, until: back, .. } = outage;
            let sent = flow.sends.first_after(visit.from).filter(|sent| *sent - visit.from <= DRAIN)?;
            let backlog = flow.backlog_at(sent).filter(|it| it.until <= sent + DRAIN)?;
            // Records from before the previous exit show that the same producer has merely reconnected.
            let previous = visits[..index].last().and_then(|it| it.until).unwrap_or_default();
            let has_waited = backlog.from + STALL >= down.max(previous) && backlog.from + RETRYING <= back;
            has_waited.then_some((*visit, backlog.from, sent))
        })
    }
}

/// Sorts periods, and joins two if `connects` holds for the end of one and the start of the next.
fn joined(
    mut periods: Vec<(Instant, Instant)>,
    connects: impl Fn(Instant, Instant) -> bool,
) -> Vec<(Instant, Instant)> {
    periods.sort_unstable();
    periods.dedup_by(|next, kept| {
        let is_joined = connects(kept.1, next.0);
        if is_joined {
            kept.1 = kept.1.max(next.1);
        }
        is_joined
    });
    periods
}

fn samples((client, partition): Key, flow: &Flow, from: Instant, until: Instant) -> Samples {
    let mut spells = flow.gaps.iter().skip_while(|gap| gap.until <= from).flat_map(|gap| &gap.spells).peekable();
    let mut samples = Samples::default();
    for at in (1..).map(|index| from + SAMPLE * index).take_while(|at| *at <= until) {
        while spells.next_if(|spell| spell.until + SAMPLE <= at).is_some() {}
        match spells.peek().filter(|spell| spell.from <= at + SAMPLE / 2) {
            Some(spell) => samples.add(spell.chains.iter().cloned(), at),
            None => samples.add([Chain::without_request(client, partition)], at),
        }
    }
    samples
}
