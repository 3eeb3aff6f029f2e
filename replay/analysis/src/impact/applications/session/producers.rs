//! Findings about real producers.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ProcessId, Topic, ValueId};
use faultline_types::time::{Instant, Span};

use super::cadence::{Cadence, WINDOW};
use super::connections::{AFTER_REFUSAL, AFTER_SILENCE};
use super::stalls::DRAIN;
use super::writes::{Flow, Gap, RETRYING, Spell};
use super::{SAMPLE, Session, hint, moment};
use crate::checks::losses::Losses;
use crate::impact::STALL;
use crate::impact::served::{Finding, FindingKind};
use crate::impact::state::State;
use crate::timeline::{about, many};

/// The default `request.timeout.ms`. An older attempt was no longer in flight.
const IN_FLIGHT: Span = Span::from_secs(30);
/// Fewer missing records than this are within the error of a rate.
const MIN_EXPIRED: u64 = 5;

impl Session {
    pub(super) fn producer_findings(&self, losses: &Losses, state: &State) -> Vec<Finding> {
        let mut findings = Vec::new();
        let writers: ChunkedSet<_> = self.writes.flows.keys().map(|(client, it)| (*client, it.topic)).collect();
        for (client, topic) in writers.into_iter().filter(|(_, it)| !state.operations.metadata.is_deleted(*it)) {
            let sends = Cadence::merged(self.writes.of(client, topic).map(|flow| &flow.sends), Instant::ZERO, self.end);
            let writer = Writer { session: self, state, client, topic, sends };
            let stop = writer.lost_host().or_else(|| writer.silence()).filter(|_| !writer.has_failed_over());
            let own = [stop, writer.expiry(), writer.bootstrap()];
            findings.extend(own.into_iter().flatten().map(|it| it.about([client], state)));
        }
        findings.extend(self.duplicates(losses, state));
        findings.extend(self.interruptions(state));
        findings
    }

    /// Returns whether a record was in flight when its producer exited, and another instance has continued. Such a
    /// send did not fail: no application was left to get its result.
    pub(in crate::impact::applications) fn is_interrupted(&self, value: ValueId) -> bool {
        let Some(&((client, partition), sent)) = self.writes.unacknowledged.get(&value) else { return false };
        let Some(exit) = self.connections.exit_after(client, sent).filter(|exit| *exit - sent < IN_FLIGHT) else {
            return false;
        };
        // A producer with a single connection also closes it when a request times out.
        let next = self.writes.of(client, partition.topic).filter_map(|flow| flow.sends.first_after(exit)).min();
        let is_new = |next| self.writes.initialisations.range((client, exit)..(client, next)).next().is_some();
        let has_ended =
            exit - sent < SAMPLE / 5 || self.connections.gone_since(client) == Some(exit) || next.is_some_and(is_new);
        has_ended && self.writes.of_topic(partition.topic).any(|(_, flow)| flow.sends.first_after(exit).is_some())
    }

    fn interruptions(&self, state: &State) -> impl Iterator<Item = Finding> {
        let mut counts: ChunkedMap<ProcessId, (Instant, u64)> = ChunkedMap::new();
        for (_, ((client, _), sent)) in self.writes.unacknowledged.iter().filter(|(it, _)| self.is_interrupted(**it)) {
            counts.entry(*client).or_insert((*sent, 0)).1 += 1;
        }
        counts.into_iter().map(|(client, (at, records))| {
            let name = state.name(client);
            let text = format!("{name} exited with {} in flight, which may not be in the log", many(records, "record"));
            let evidence = format!("{name} closed all its connections before the brokers had answered.");
            let fix = "Flush the producer before exiting, and count a record as written only once it is acknowledged.";
            let finding = Finding::new(FindingKind::InterruptedWrites, at, text, evidence, fix);
            Finding { degrades: false, records: Some(records), ..finding.about([client], state) }
        })
    }

    fn duplicates(&self, losses: &Losses, state: &State) -> Option<Finding> {
        let copies: Vec<ValueId> = losses.duplicated().collect();
        let values: ChunkedSet<_> = copies.iter().collect();
        values.first()?;
        let partitions: ChunkedSet<_> = self.writes.flows.keys().map(|(_, partition)| *partition).collect();
        let acknowledged = partitions.into_iter().flat_map(|it| losses.acknowledged_in(it));
        let acknowledged = acknowledged.filter(|it| values.contains(&it.value)).map(|it| (it.producer, it.at));
        let others = values.iter().filter_map(|it| self.writes.unacknowledged.get(it)).map(|(key, at)| (key.0, *at));
        let (clients, times): (ChunkedSet<_>, ChunkedSet<_>) = acknowledged.chain(others).unzip();
        let who = Vec::from_iter(clients.iter().map(|it| state.name(*it))).join(", ");
        let records = copies.len() as u64;
        let text = format!("{} written", many(records, "duplicate"));
        let evidence = format!(
            "{who} sent records again after an error or a timeout, although the leader had appended them. A broker \
             discards only an idempotent producer's own retries."
        );
        let fix = "Set enable.idempotence=true, and leave retries to the producer: raise delivery.timeout.ms \
                   (message.timeout.ms in librdkafka) instead of sending a failed record again.";
        let finding = Finding::new(FindingKind::Duplicates, *times.first()?, text, evidence, fix);
        Some(Finding { records: Some(records), ..finding.about(clients, state) })
    }
}

/// The writes of one client to one topic.
struct Writer<'a> {
    session: &'a Session,
    state: &'a State,
    client: ProcessId,
    topic: Topic,
    sends: Cadence,
}

impl Writer<'_> {
    fn name(&self) -> &str {
        self.state.name(self.client)
    }

    fn gaps(&self) -> impl Iterator<Item = (&Flow, &Gap)> {
        self.session.writes.of(self.client, self.topic).flat_map(|flow| flow.gaps.iter().map(move |gap| (flow, gap)))
    }

    /// Iterates over the other clients' flows into the topic that continue after `at`.
    fn others_after(&self, at: Instant) -> impl Iterator<Item = &Flow> {
        let others = self.session.writes.of_topic(self.topic).filter(|(client, _)| *client != self.client);
        others.map(|(_, flow)| flow).filter(move |flow| flow.sends.first_after(at + DRAIN).is_some())
    }

    /// Returns whether the producer continued in another cluster after its last acknowledgement in this one.
    fn has_failed_over(&self) -> bool {
        let last = self.gaps().filter(|(_, gap)| gap.resumed.is_none()).map(|(_, gap)| gap.from).max();
        let last = last.or_else(|| self.sends.last_until(Instant::MAX));
        last.is_some_and(|last| self.session.failovers.of_producer(self.client, self.topic, last).is_some())
    }

    fn stopped(&self, last: Instant) -> String {
        let topic = self.state.topics.topic(self.topic);
        let (at, silence) = (moment(last, self.state), about(self.session.end - last));
        format!("{} stopped writing to {topic} at {at}, and sent no record in the remaining {silence}", self.name())
    }

    fn blame(&self, text: String, gap: &Gap) -> String {
        let chains = gap.spells.iter().flat_map(|spell| &spell.chains);
        self.state.faults.blame(text, chains.flat_map(|chain| &chain.faults).copied()).text()
    }

    fn lost_host(&self) -> Option<Finding> {
        let down = *self.session.down.get(&self.client)?;
        let last = self.sends.last_until(Instant::MAX)?;
        let pause = self.sends.pauses(last - WINDOW, last).map(|(from, until)| until - from).max()?;
        let was_writing = self.sends.rate(last).is_some()
            && self.sends.is_active(down)
            && self.session.connections.gone_since(self.client) == Some(down);
        let is_missed = self.session.end - down > pause * 2 + DRAIN && self.others_after(down).next().is_none();
        (was_writing && is_missed).then(|| Finding::of_lost_host(self.client, down, self.stopped(last), self.state))
    }

    /// Finds a producer that a fault interrupted, and that sent no record once it could again.
    fn silence(&self) -> Option<Finding> {
        let Self { session, state, client, .. } = *self;
        let last = self.sends.last_until(Instant::MAX)?;
        let has_failed = |gap: &Gap| gap.resumed.is_none() && gap.pending.is_some();
        let is_final = |(flow, gap): &(&Flow, &Gap)| {
            let is_steady =
                flow.interrupted_rate(gap).is_some() || gap.pending.and(self.sends.rate(gap.from)).is_some();
            is_steady
                && gap.spells.first().is_some_and(|spell| self.sends.is_active(spell.from))
                && gap.spells.last().is_some_and(|spell| last <= spell.until + DRAIN)
        };
        let (_, gap) = self.gaps().filter(is_final).max_by_key(|(_, gap)| (has_failed(gap), gap.resumed.is_none()))?;
        let spells = || self.gaps().filter(is_final).flat_map(|(_, gap)| &gap.spells);
        let free = spells().map(|spell| spell.until).max()?;
        let resumes_by = spells().map(Spell::resumes_by).max()?.max(last + AFTER_REFUSAL);
        let exit = session.connections.gone_since(client).filter(|exit| *exit < resumes_by);
        let has_moved = exit.is_some() || session.readers.has_rebalanced(gap.from, session.end);
        let is_replaced = self.others_after(last).any(|flow| has_moved || flow.sends.last_until(gap.from).is_none());
        if session.end < resumes_by || is_replaced || state.last_fault.is_none() {
            return None;
        }

        let name = self.name();
        let then = match exit {
            Some(exit) => format!("It closed its connections at {}, and no producer took over", moment(exit, state)),
            None => format!("It sent nothing more, although it could have written from {}", moment(free, state)),
        };
        let mut evidence = format!(
            "{name} wrote steadily until its writes were blocked at {}{}. {then}.",
            moment(gap.spells.first()?.from, state),
            if has_failed(gap) { ", and gave up on its last records" } else { "" },
        );
        let mut fix = "Keep sending after a failed send, and replace the producer after a fatal error.".to_owned();
        if let Some(broker) = session.unreachable.get(&client) {
            let broker = state.name(*broker);
            evidence += &format!(" {broker} stayed out of reach, so a new producer that knows only it cannot connect.");
            fix = format!("List brokers of several sites in bootstrap.servers. {fix}");
        }
        let finding =
            Finding::new(FindingKind::SilentProducer, last, self.stopped(last), self.blame(evidence, gap), &fix);
        // Only a record without an acknowledgement proves that the producer had not finished.
        let has_given_up = session.writes.unacknowledged.values().any(|(key, at)| key.0 == client && *at >= gap.from);
        Some(if has_given_up { finding } else { hint(finding, "it may have had nothing to send") })
    }

    /// Finds records that are missing from a steady stream.
    fn expiry(&self) -> Option<Finding> {
        // A record that expires in a transaction makes the commit fail, so it cannot go missing unnoticed.
        let gaps = self.gaps().filter(|(flow, _)| !flow.is_transactional);
        let holes: Vec<_> = gaps.filter_map(|(flow, gap)| Some((self.hole(flow, gap)?, gap))).collect();
        let records = holes.iter().map(|(hole, _)| hole.records).sum();
        let (hole, gap) = holes.into_iter().max_by_key(|(hole, _)| hole.records)?;
        let (name, topic) = (self.name(), self.state.topics.topic(self.topic));
        let text = format!("about {} of {name} never reached {topic}, judging by its rate", many(records, "record"));
        let evidence = format!(
            "{name} wrote steadily until it was blocked. It resumed with a queue that held only the last {}, and sent \
             no record from the {} before. That is the pattern of records that expire inside the producer.",
            about(hole.queued),
            about(hole.length)
        );
        let fix = "Set delivery.timeout.ms (message.timeout.ms in librdkafka) above the longest stall, and check the \
                   result of every send.";
        let finding = Finding::new(FindingKind::ExpiredRecords, gap.from, text, self.blame(evidence, gap), fix);
        Some(Finding { records: Some(records), ..hint(finding, "the rate may have changed") })
    }

    /// Finds the records that a producer's queue lacked after a gap. An application that blocks in `send()` leaves no
    /// such hole: its oldest record dates from the start of the gap, or is the only one.
    fn hole(&self, flow: &Flow, gap: &Gap) -> Option<Hole> {
        let (rate, queue, resumed) = (flow.interrupted_rate(gap)?, flow.queue(gap)?, gap.resumed?);
        let last = flow.sends.last_until(queue.from)?;
        let (length, queued) = (queue.from - last, resumed - queue.from);
        let records = rate.over(length);
        let is_hole = records >= MIN_EXPIRED && length > flow.usual_pause(gap) * 2 + STALL;
        let is_queue = flow.sends.count(queue.from, queue.until + Span::from_ms(1)) >= (rate.over(queued) / 2).max(3);
        // The records may have gone to other partitions, or have been sent later.
        let (all, end) = (self.sends.rate(gap.from)?, self.sends.last_until(Instant::MAX)?);
        let is_missing = [DRAIN, AFTER_SILENCE].into_iter().all(|later| {
            let until = (gap.until + later).min(end);
            self.sends.count(gap.from, until) + records / 2 <= all.over(until.since(gap.from))
        });
        let has_restarted = self.session.connections.exit_after(self.client, gap.from).is_some_and(|it| it < resumed);
        let lacked_input = self.session.readers.has_rebalanced(gap.from, gap.until + AFTER_SILENCE);
        (is_hole && is_queue && is_missing && !has_restarted && !lacked_input).then_some(Hole {
            length,
            queued,
            records,
        })
    }

    fn bootstrap(&self) -> Option<Finding> {
        let flows = self.session.writes.of(self.client, self.topic);
        let waits = flows.flat_map(|flow| self.session.bootstrap_waits(self.client, flow));
        let waits = waits.filter(|(visit, ..)| visit.bootstrap_outage.is_some_and(|outage| outage.choice >= RETRYING));
        let (visit, from, until) = waits.max_by_key(|(_, from, until)| *until - *from)?;
        let (name, broker) = (self.name(), self.state.name(visit.bootstrap));
        let text = format!("{name} did not connect for {}, until {broker} was back", about(until - from));
        let evidence = format!(
            "{name} held records from {} on, and connected to none of the brokers within its reach. Its first \
             connection went to {broker} at {}, just after that broker's outage.",
            moment(from, self.state),
            moment(visit.from, self.state)
        );
        let fix = "List brokers of several sites in bootstrap.servers. If they are listed, lower \
                   socket.connection.setup.timeout.ms.";
        Some(Finding::new(FindingKind::SingleBootstrap, from, text, evidence, fix))
    }
}

/// A period from which a producer sent no record.
struct Hole {
    length: Span,
    /// The age of the oldest record after it.
    queued: Span,
    /// The number of records that were due in it.
    records: u64,
}
