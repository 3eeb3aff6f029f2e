//! Answers an inspector's questions from the models, the engine and the fault injector.

use faultline_analysis::checks::internal_facts::InternalFacts;
use faultline_cluster::node::Node;
use faultline_cluster::waits as models;
use faultline_engine::kernel::{Simulation, bulk, waits as engine};
use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::time::Span;
use faultline_types::waits::{Bottleneck, Connection, Coordinator, Delay, Dropped, Facts, Read, Replica, Request};

use crate::inject::Injector;

/// A run between two events.
pub(crate) struct RunFacts<'a> {
    pub(crate) sim: &'a Simulation<Node>,
    pub(crate) injector: &'a Injector,
    pub(crate) internal: InternalFacts,
}

impl Facts for RunFacts<'_> {
    fn writer(&self, client: ProcessId, partition: TopicPartition) -> Option<Request> {
        models::writer(self.sim.process(client), partition)
    }

    fn reader(&self, client: ProcessId, partition: TopicPartition) -> Option<Read> {
        models::reader(self.sim.process(client), partition)
    }

    fn member_id(&self, consumer: ProcessId) -> Option<MemberId> {
        models::member_id(self.sim.process(consumer))
    }

    fn replica(&self, broker: ProcessId, partition: TopicPartition) -> Replica {
        models::replica(self.sim.process(broker), partition)
    }

    fn delayed_produce(&self, broker: ProcessId, client: ProcessId) -> Option<TopicPartition> {
        models::delayed_produce(self.sim.process(broker), &|conn| self.sim.peer(broker, conn) == Some(client))
    }

    fn coordinator(&self, broker: ProcessId, group: &Group, partition: TopicPartition) -> Option<Coordinator> {
        models::coordinator(self.sim.process(broker), group, partition)
    }

    fn connection(&self, from: ProcessId, to: ProcessId) -> Connection {
        let Connection { is_open, stalled_since, blocked, lost, delay, bottleneck } =
            engine::connection(self.sim, from, to);
        let fault = |rule| self.injector.fault_of_rule(rule);
        let dropped = |Dropped { at, by, is_active }| Dropped { at, by: by.and_then(fault), is_active };
        // A wrong DNS answer does not affect established connections.
        let dns = self.injector.fault_of_name(self.sim.host_of(from), self.sim.host_of(to)).filter(|_| !is_open);
        let misdirected = dns.map(|fault| Dropped { at: self.sim.now(), by: Some(fault), is_active: true });
        Connection {
            is_open,
            stalled_since,
            blocked: misdirected.or(blocked.map(dropped)),
            lost: lost.map(dropped),
            delay: Delay { length: delay.length, by: delay.by.and_then(fault) },
            bottleneck: bottleneck.map(|Bottleneck { since, is_response, rate, round_trip, limit, by }| Bottleneck {
                since,
                is_response,
                rate,
                round_trip,
                limit,
                by: by.and_then(fault),
            }),
        }
    }

    fn cpu(&self, process: ProcessId) -> Option<Delay> {
        // A request passes dozens of places, and most stalls are far shorter than the longest.
        const LONGEST_STALLS_PER_REQUEST: u64 = 4;

        if let Some(fault) = self.injector.fault_of_cpu(process) {
            return Some(Delay { length: engine::cpu(self.sim, process), by: Some(fault) });
        }
        let (fault, longest) = self.injector.fault_of_stalls(process)?;
        Some(Delay { length: longest * LONGEST_STALLS_PER_REQUEST, by: Some(fault) })
    }

    fn copies(&self) -> &dyn std::any::Any {
        &self.internal
    }

    fn disk(&self, process: ProcessId) -> Option<Delay> {
        let Delay { length, by } = match bulk::read_rate(self.sim, process) {
            // The recovery of old data keeps the disk busy without a request.
            (_, by @ Some(_)) if crate::sizes::is_recovering(self.sim, process) => {
                Delay { length: Span::from_secs(1), by }
            }
            _ => engine::disk(self.sim, process)?,
        };
        Some(Delay { length, by: by.and_then(|fault| self.injector.fault_of_disk(self.sim.host_of(process), fault)) })
    }
}
