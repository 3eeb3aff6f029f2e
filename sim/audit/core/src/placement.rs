//! Rack-aware reassignments that move as few replicas as possible.

use std::collections::BTreeMap;

use faultline_scenario::census::CensusPartition;
use faultline_scenario::{placement, start};
use faultline_types::id::BrokerId;
use faultline_types::kafka::constraints::Constraints;

use super::layout::Layout;
use super::subject::Subject;

/// Chooses brokers for new replicas.
pub(super) struct Placer {
    layout: Layout,
    /// Number of replicas on each known broker.
    load: BTreeMap<BrokerId, usize>,
    /// The brokers of each rack.
    racks: BTreeMap<String, Vec<BrokerId>>,
}

impl Placer {
    pub(super) fn new(subject: &Subject) -> Self {
        let layout = Layout::of(&subject.scenario);
        let mut load: BTreeMap<BrokerId, usize> = layout.brokers.keys().map(|id| (*id, 0)).collect();
        for id in
            subject.census.topics.iter().flat_map(|topic| &topic.placement).flat_map(|partition| &partition.replicas)
        {
            load.entry(*id).and_modify(|count| *count += 1);
        }

        let mut racks: BTreeMap<String, Vec<BrokerId>> = BTreeMap::new();
        for (id, rack) in placement::racks(&subject.scenario.cluster.kafka) {
            racks.entry(rack.unwrap_or_default().to_owned()).or_default().push(id);
        }
        Self { layout, load, racks }
    }

    /// Moves the replicas on unknown brokers to known ones. Observers and followers keep their positions.
    pub(super) fn replace_unknown(&mut self, partition: &mut CensusPartition) {
        let mut placed = partition.replicas.clone();
        self.place(&mut placed, partition.replicas.len(), partition.replicas.len());
        if partition.observers > 0 && placed.len() == partition.replicas.len() {
            let mut new = placed.iter().filter(|id| !partition.replicas.contains(id));
            let kept =
                partition.replicas.iter().filter_map(|id| if placed.contains(id) { Some(id) } else { new.next() });
            placed = kept.copied().collect();
        }

        partition.observers = partition.observers.min(placed.len().saturating_sub(1));
        partition.replicas = placed;
    }

    /// Returns replicas that meet constraints, with as many of the `present` ones as possible and the same leader if
    /// it can stay. Returns `None` if an entry names no rack, or one with too few brokers.
    pub(super) fn constrain(&mut self, present: &[BrokerId], constraints: &Constraints) -> Option<Vec<BrokerId>> {
        let mut replicas: Vec<BrokerId> = Vec::new();
        for wanted in constraints.replicas.iter().chain(&constraints.observers) {
            for _ in 0..wanted.count {
                let free = self.racks.get(wanted.rack.as_ref()?)?.iter().filter(|id| !replicas.contains(id));
                let rank =
                    |id: &&BrokerId| (present.iter().position(|own| own == *id).unwrap_or(usize::MAX), self.load[*id]);
                let id = *free.min_by_key(rank)?;
                *self.load.entry(id).or_default() += usize::from(!present.contains(&id));
                replicas.push(id);
            }
        }
        replicas[..constraints.synchronous_count()].sort_by_key(|id| present.first() != Some(id));
        Some(replicas)
    }

    /// Gives a partition `factor` replicas on known brokers, and moves those beyond the first `per_site` of a site. The
    /// preferred leader stays. A new replica goes to the partition's emptiest site, and there to the emptiest broker.
    pub(super) fn place(&mut self, replicas: &mut Vec<BrokerId>, factor: usize, per_site: usize) {
        let mut counts = BTreeMap::new();
        replicas.retain(|id| {
            let Some(site) = self.layout.brokers.get(id) else { return false };
            let count = counts.entry(*site).or_insert(0);
            let stays = *count < per_site;
            if stays {
                *count += 1;
            } else {
                self.load.entry(*id).and_modify(|load| *load -= 1);
            }
            stays
        });

        while replicas.len() < factor {
            if self.add(replicas, |_| true).is_none() {
                return;
            }
        }
    }

    /// Adds a replica on the emptiest allowed broker of the partition's emptiest site; `None` if no broker is left.
    pub(super) fn add(&mut self, replicas: &mut Vec<BrokerId>, is_allowed: impl Fn(BrokerId) -> bool) -> Option<()> {
        let in_site = |site| replicas.iter().filter(|id| self.layout.brokers.get(id) == Some(site)).count();
        let brokers = self.layout.brokers.iter().zip(self.load.values());
        let free = brokers.filter(|((id, _), _)| !replicas.contains(id) && is_allowed(**id));
        let ((&id, _), _) = free.min_by_key(|((_, site), load)| (in_site(*site), **load))?;
        replicas.push(id);
        *self.load.entry(id).or_default() += 1;
        Some(())
    }
}

impl Subject {
    /// Returns the cluster after its current problems are over: all servers run, all replicas are in sync and on known
    /// brokers, each broker knows all voters, and the coordinators' partitions are compacted.
    #[must_use]
    pub fn healed(&self) -> Self {
        let mut placer = Placer::new(self);
        let mut healed = self.clone();
        healed.census.voter_lists.clear();
        start::clear(&mut healed.scenario);
        for partition in healed.census.topics.iter_mut().flat_map(|topic| &mut topic.placement) {
            placer.replace_unknown(partition);
            *partition = partition.reassigned(partition.replicas.clone());
        }
        for topic in healed.census.topics.iter_mut().filter(|topic| start::coordinators::is_their_topic(&topic.name)) {
            for partition in &mut topic.placement {
                partition.size = partition.size.min(start::coordinators::COMPACTED_SIZE);
            }
        }
        healed
    }
}
