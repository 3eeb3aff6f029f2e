//! DNS-based failover and failback of clients.
//!
//! An application has a client in each cluster that it may use, and only one of these clients runs. A client whose DNS
//! name has been pointed to another cluster keeps running as long as it is up. When it would restart, its counterpart
//! in the other cluster starts instead.

use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_types::id::ProcessId;
use faultline_types::time::Span;

use super::{Hold, Injector, Step};
use crate::member::Members;
use crate::whole::{self, Order};

/// Polling interval for a client that is due to move, or a mirror that must catch up.
const POLL_INTERVAL: Span = Span::from_secs(1);

/// A client and its counterpart in the cluster that its DNS name points to.
pub(super) type Moves = (ProcessId, ProcessId);

impl Injector {
    /// Repoints the clients' DNS names as their caches expire. `within` holds the delays of the first and the last
    /// client.
    pub(super) fn redirect(&mut self, clients: &[Moves], within: (Span, Span), sim: &Simulation<Node>) {
        for (after, (client, instead)) in spread(within, clients) {
            self.steps.insert((sim.now() + after, Step::LearnsName(*client, *instead)), ());
        }
    }

    /// Makes a client's resolver return the other cluster's address from now on.
    pub(super) fn learn_name(&mut self, client: ProcessId, instead: ProcessId, sim: &mut Simulation<Node>) {
        self.restore_client(instead, sim);
        self.redirect_client(client, instead, sim);
        self.steps.insert((sim.now() + POLL_INTERVAL, Step::LooksUpName(client)), ());
    }

    /// Starts a redirected client's counterpart once the client is down and no fault keeps it down.
    pub(super) fn look_up_name(&mut self, client: ProcessId, sim: &mut Simulation<Node>) {
        let Some(instead) = self.away.get(&client).copied() else { return };
        let is_held = self.holds.contains_key(&Hold::Down(client)) || !sim.is_host_up(sim.host_of(client));
        if sim.is_up(client) || is_held {
            self.steps.insert((sim.now() + POLL_INTERVAL, Step::LooksUpName(client)), ());
        } else if sim.incarnation(client) > 0 {
            self.start(instead, sim);
        }
    }

    /// Stops the clients. Their counterparts start when everything that they wrote has been mirrored.
    pub(super) fn fail_back(&mut self, index: usize, clients: &[Moves], sim: &mut Simulation<Node>) {
        for (client, instead) in clients {
            self.redirect_client(*client, *instead, sim);
            sim.terminate(*client);
        }
        self.steps.insert((sim.now() + POLL_INTERVAL, Step::LooksForCopies(index)), ());
    }

    /// Starts a cluster's clients if their counterparts have stopped and mirrors have copied everything.
    pub(super) fn poll_mirrors(
        &mut self,
        index: usize,
        within: (Span, Span),
        clusters: &Members,
        sim: &mut Simulation<Node>,
    ) {
        let cluster = self.faults[index].cluster;
        let deployment = &clusters.of(cluster).deployment;
        let has_stopped = deployment.counterparts().iter().all(|(client, _)| !sim.is_up(*client));
        if !has_stopped || !clusters.have_mirrored_all_into(cluster) {
            self.steps.insert((sim.now() + POLL_INTERVAL, Step::LooksForCopies(index)), ());
            return;
        }
        let own: Vec<ProcessId> = deployment.clients().map(|process| process.id).collect();
        for (after, client) in spread(within, &own) {
            self.restore_client(*client, sim);
            self.steps.insert((sim.now() + after, Step::FirstStart(*client)), ());
        }
    }

    /// Starts a process, unless it is redirected or a fault holds it down.
    pub(super) fn start(&self, process: ProcessId, sim: &mut Simulation<Node>) {
        let is_held = self.holds.contains_key(&Hold::Down(process)) || self.away.contains_key(&process);
        if !is_held && !sim.is_up(process) {
            sim.start(process);
        }
    }

    fn redirect_client(&mut self, client: ProcessId, instead: ProcessId, sim: &mut Simulation<Node>) {
        self.away.insert(client, instead);
        set_redirected(client, true, sim);
        // Prevent both the supervisor and a host reboot from restarting the client.
        sim.hold_down(client);
    }

    fn restore_client(&mut self, client: ProcessId, sim: &mut Simulation<Node>) {
        if self.away.remove(&client).is_some() {
            set_redirected(client, false, sim);
            if sim.is_up(client) {
                sim.release(client);
            }
        }
    }
}

fn set_redirected(client: ProcessId, elsewhere: bool, sim: &mut Simulation<Node>) {
    if whole::status(sim, client).is_some() {
        return whole::order(sim, client, Order::Redirect(elsewhere));
    }
    match sim.process_mut(client) {
        Node::Producer(producer) => producer.set_bootstrap_redirected(elsewhere),
        Node::Consumer(consumer) => consumer.set_bootstrap_redirected(elsewhere),
        _ => {}
    }
}

/// Pairs each item with a delay, evenly spaced from `first` to `last`.
pub(super) fn spread<T>((first, last): (Span, Span), all: &[T]) -> impl Iterator<Item = (Span, &T)> {
    let steps = all.len().saturating_sub(1).max(1) as u64;
    (0..).zip(all).map(move |(place, one)| (first + last.saturating_sub(first).scaled(place, steps), one))
}
