//! Which brokers hold the partitions of a new topic (`StripedReplicaPlacer`).

use faultline_types::id::BrokerId;
use faultline_types::random::Random;

/// Brokers of a rack that are alike: those that can lead, or those that are fenced. Each partition begins with another one.
#[derive(Default)]
struct Stripe {
    brokers: Vec<BrokerId>,
    offset: usize,
    /// How many the partition at hand has taken.
    taken: usize,
}

impl Stripe {
    fn next(&mut self) -> Option<BrokerId> {
        let broker =
            *self.brokers.get(self.taken).map(|_| &self.brokers[(self.offset + self.taken) % self.brokers.len()])?;
        self.taken += 1;
        Some(broker)
    }

    fn next_partition(&mut self) {
        (self.offset, self.taken) = (self.offset + 1, 0);
    }
}

#[derive(Default)]
struct Rack {
    active: Stripe,
    fenced: Stripe,
}

impl Rack {
    fn stripes(&mut self) -> [&mut Stripe; 2] {
        [&mut self.active, &mut self.fenced]
    }
}

/// Deals replicas out to the racks in turn, and within a rack to its brokers in turn.
pub(super) struct Placer {
    racks: Vec<Rack>,
    /// Brokers that can lead.
    active: usize,
    /// The rack whose turn it is to lead.
    first: usize,
    placed: usize,
}

impl Placer {
    /// For racks of brokers, each with whether it can lead. At least one can.
    pub(super) fn new(racks: impl IntoIterator<Item = Vec<(BrokerId, bool)>>, random: &mut Random) -> Self {
        let rack = |members: Vec<(BrokerId, bool)>| {
            let mut rack = Rack::default();
            for (broker, active) in members {
                let stripe = if active { &mut rack.active } else { &mut rack.fenced };
                stripe.brokers.push(broker);
            }
            rack
        };
        let mut racks: Vec<Rack> = racks.into_iter().map(rack).collect();
        for stripe in racks.iter_mut().flat_map(Rack::stripes).filter(|stripe| !stripe.brokers.is_empty()) {
            stripe.offset = random.below(stripe.brokers.len() as u64) as usize;
        }
        let active = racks.iter().map(|rack| rack.active.brokers.len()).sum();
        let first = random.below(racks.len() as u64) as usize;
        Self { racks, active, first, placed: 0 }
    }

    /// The replicas of the next partition, its first leader in front. There are as many brokers as `factor` asks for.
    pub(super) fn place(&mut self, factor: usize, random: &mut Random) -> Vec<BrokerId> {
        if self.placed == self.active && self.active > 1 {
            random.shuffle(&mut self.racks);
            self.racks.iter_mut().flat_map(Rack::stripes).for_each(|stripe| random.shuffle(&mut stripe.brokers));
            self.placed = 0;
        }
        self.racks.iter_mut().flat_map(Rack::stripes).for_each(Stripe::next_partition);
        let count = self.racks.len();
        let from = |start: usize| (0..count).map(move |step| (start + step) % count);
        let mut leads =
            from(self.first).find(|rack| self.racks[*rack].active.taken < self.racks[*rack].active.brokers.len());
        let leader = leads.and_then(|rack| self.racks[rack].active.next());
        let mut replicas = Vec::with_capacity(factor);
        replicas.extend(leader);
        // The rack that has the leader is passed over once.
        for rack in from(self.first).cycle().take(count * (factor + 1)) {
            if replicas.len() == factor {
                break;
            }
            if leads.take_if(|leads| *leads == rack).is_none() {
                let Rack { active, fenced } = &mut self.racks[rack];
                replicas.extend(active.next().or_else(|| fenced.next()));
            }
        }
        self.first = (self.first + 1) % count;
        self.placed += 1;
        replicas
    }
}

#[test]
fn replicas_are_spread_over_racks_and_brokers_and_led_by_who_can() {
    use std::collections::{BTreeMap, BTreeSet};

    let mut random = Random::new(1, faultline_types::random::Purpose::Process, 0);
    let rack = |ids: &[i32], active| ids.iter().map(|id| (BrokerId(*id), active)).collect::<Vec<_>>();
    let mut one = Placer::new([rack(&[1, 2, 3, 4], true)], &mut random);
    let mut leads = BTreeMap::new();
    for _ in 0..8 {
        let replicas = one.place(3, &mut random);
        assert_eq!(replicas.iter().collect::<BTreeSet<_>>().len(), 3);
        *leads.entry(replicas[0]).or_insert(0) += 1;
    }
    assert!(leads.len() == 4 && leads.values().all(|count| *count == 2), "{leads:?}");
    let mut sites = Placer::new([rack(&[1, 2], true), rack(&[3, 4], true)], &mut random);
    for _ in 0..8 {
        let replicas = sites.place(2, &mut random);
        assert_ne!(replicas[0].0 <= 2, replicas[1].0 <= 2, "one replica a site");
    }
    let mut half = Placer::new([rack(&[1, 2], false), rack(&[3, 4], true)], &mut random);
    for _ in 0..8 {
        let replicas = half.place(4, &mut random);
        assert!(replicas[0].0 >= 3 && replicas.iter().collect::<BTreeSet<_>>().len() == 4, "{replicas:?}");
    }
}
