//! The times at which a real client tried to connect in vain. Only its other requests show whether it waited to write
//! or to read.

use faultline_types::application::Lockout;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::time::Instant;

use super::stalls::PROMPT;
use super::writes::Flow;
use super::{Session, moment};
use crate::impact::served::{Finding, FindingKind};
use crate::impact::state::State;
use crate::impact::{CauseId, ReadStall, Reader, Symptom};
use crate::timeline::about;

impl Session {
    fn lockouts(&self) -> impl Iterator<Item = (Option<ProcessId>, &Lockout)> {
        let own = self.journal.session.lockouts.iter().filter(|lockout| lockout.cluster == self.cluster);
        own.map(|lockout| (lockout.client.and_then(|client| self.journal.process(client)), lockout))
    }

    /// Returns the first write to a partition after a lockout, unless the client exited before.
    fn next_write(&self, client: ProcessId, flow: &Flow, lockout: &Lockout) -> Option<Instant> {
        // librdkafka closes its bootstrap connection before it opens the next, which looks like an exit.
        let exit = self.connections.exit_after(client, lockout.until + PROMPT).unwrap_or(Instant::MAX);
        flow.sends.first_after(lockout.from).filter(|sent| lockout.has_connected && *sent <= exit)
    }

    /// Returns the periods in which lockouts kept a producer from writing to a partition.
    pub(super) fn locked_out_writes(&self, client: ProcessId, flow: &Flow) -> Vec<(Instant, Instant)> {
        let mut periods = Vec::new();
        for (_, lockout) in self.lockouts().filter(|(process, _)| *process == Some(client)) {
            // Records that expire meanwhile leave no trace, so a producer that has written counts without a next write.
            let last = flow.sends.last_until(lockout.from).filter(|_| lockout.is_reconnecting);
            let is_running = |last| self.connections.exit_after(client, last).is_none_or(|exit| exit > lockout.from);
            match self.next_write(client, flow, lockout) {
                Some(sent) if sent.since(lockout.until) <= PROMPT => {
                    periods.push((lockout.from, sent.max(lockout.until)));
                }
                Some(_) => periods.push((lockout.from, lockout.until)),
                None if last.is_some_and(is_running) => periods.push((lockout.from, lockout.until)),
                None => {}
            }
        }
        periods
    }

    /// Returns the partitions that a client has fetched after a lockout.
    fn read_after(&self, client: ProcessId, lockout: &Lockout) -> Vec<TopicPartition> {
        let progress = self.readers.all.get(&Reader::Consumer(client)).filter(|_| lockout.has_connected);
        let positions = progress.iter().flat_map(|progress| &progress.positions);
        positions.filter(|(_, position)| position.asked >= lockout.until).map(|(partition, _)| *partition).collect()
    }

    /// Returns the read stalls of consumers that were starting. They have no position yet, so their whole wait counts.
    /// That of a running consumer is measured from the records that wait for it.
    pub(super) fn locked_out_reads(&self) -> Vec<ReadStall> {
        let mut stalls = Vec::new();
        for (client, lockout) in self.lockouts().filter(|(_, lockout)| !lockout.is_reconnecting) {
            let Some(consumer) = client else { continue };
            let Lockout { cluster, from, until, .. } = *lockout;
            for partition in self.read_after(consumer, lockout) {
                let group = self.readers.owners.get(&(consumer, partition)).and_then(|groups| groups.first());
                let reader = group.cloned().map_or(Reader::Consumer(consumer), Reader::Group);
                stalls.push(ReadStall { cluster, reader, consumer, partition, from, until, delay: until - from });
            }
        }
        stalls
    }

    /// Returns whether the client's later requests show what it waited for in a lockout.
    fn is_measured(&self, client: Option<ProcessId>, lockout: &Lockout) -> bool {
        let Some(client) = client.filter(|_| lockout.has_connected) else { return false };
        let mut flows = self.writes.flows.iter().filter(|((writer, _), _)| *writer == client);
        let mut readers = self.readers.all.values().filter(|progress| progress.clients.contains(&client));
        flows.any(|(_, flow)| self.next_write(client, flow, lockout).is_some())
            || readers.any(|progress| progress.active >= lockout.until)
            || self.connections.has_administered_since(client, lockout.until)
    }

    /// Returns one finding of each kind for each client, about its latest lockout, which a shared cluster's current test
    /// may have caused.
    pub(super) fn lockout_findings(&self, state: &State) -> Vec<Finding> {
        let mut lockouts = Vec::from_iter(self.lockouts());
        lockouts.sort_by_key(|(_, lockout)| std::cmp::Reverse(lockout.from));

        let mut findings: Vec<Finding> = Vec::new();
        for (client, lockout) in lockouts {
            let kind = if !lockout.is_reconnecting && !self.is_measured(client, lockout) {
                FindingKind::UnmeasuredClient
            } else if lockout.only_broker.is_some() && !(lockout.is_reconnecting && lockout.has_connected) {
                FindingKind::SingleBootstrap
            } else if !lockout.is_reconnecting {
                FindingKind::FailedConnections
            } else {
                continue;
            };
            if findings.iter().all(|known| (known.kind, &known.clients[0]) != (kind, &lockout.name)) {
                let mut finding = describe(kind, lockout, state);
                let has_read = client.is_some_and(|client| !self.read_after(client, lockout).is_empty());
                if kind == FindingKind::FailedConnections && has_read {
                    finding.cause.explains = Symptom::ConsumerDelay;
                    finding.cause.fix = None;
                }
                findings.push(finding);
            }
        }
        findings
    }
}

fn describe(kind: FindingKind, lockout: &Lockout, state: &State) -> Finding {
    let Lockout { name, from, until, has_connected, only_broker, .. } = lockout;
    let (began, length) = (moment(*from, state), about(*until - *from));
    let mut text = match (has_connected, only_broker) {
        (true, Some(broker)) => format!("{name} did not connect for {length}, until broker {broker} was back"),
        (true, None) => format!("{name} could not connect for {length}"),
        (false, _) => format!("{name} tried to connect from {began} on, and never reached a broker"),
    };
    let (mut evidence, fix) = match only_broker {
        Some(broker) => (
            format!("From {began} on, {name} tried only broker {broker}, which was out of reach. Others were not."),
            "List brokers of several sites in bootstrap.servers.",
        ),
        None => (
            format!("From {began} on, no broker answered the attempts of {name} to connect."),
            "Set delivery.timeout.ms (message.timeout.ms in librdkafka) above the longest outage.",
        ),
    };
    if kind == FindingKind::UnmeasuredClient {
        if *has_connected {
            text += ", and then neither wrote nor read";
        }
        text += ", so its outage and the records that it dropped were not measured";
        evidence +=
            " Keep the client and the session running until the fault has ended and the client has written or read.";
    }

    let mut finding = Finding::new(kind, *from, text, evidence, fix);
    if only_broker.is_none() {
        // More bootstrap servers would not have helped.
        finding.cause.id = CauseId::Reconnect;
    }
    // The stall decides whether a measured wait degrades the session.
    Finding { degrades: kind != FindingKind::FailedConnections, clients: vec![name.clone()], ..finding }
}
