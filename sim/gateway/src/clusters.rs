//! The codec and the live timeline of each cluster of a session.

use faultline_scenario::Scenario;
use faultline_scenario::applications::qualified;
use faultline_types::id::{ClusterId, Group, Topic};
use faultline_types::kafka::group::offsets_partition;
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

use crate::codec::{Codec, Endpoints};
use crate::recovery::Health;
use crate::tap::Tap;
use crate::timeline::{Line, Timeline};

#[derive(Debug)]
pub(crate) struct Clusters {
    /// By [`ClusterId`].
    pub(crate) all: Vec<Cluster>,
    /// The cluster of each process. Faults count as process 0, so the first cluster reports them.
    of_process: Vec<ClusterId>,
    pub(crate) tap: Tap,
    pub(crate) health: Health,
}

#[derive(Debug)]
pub(crate) struct Cluster {
    /// Empty if it is the only one.
    pub(crate) name: String,
    pub(crate) codec: Codec,
    pub(crate) timeline: Timeline,
    reported_notes: usize,
}

impl Clusters {
    pub(crate) fn new(scenario: &Scenario, endpoints: &Endpoints, max_stored: u64) -> Self {
        let cluster = |scenario: Scenario| Cluster {
            codec: Codec::new(&scenario, endpoints.clone(), max_stored),
            timeline: Timeline::new(scenario.deployment(), Instant::ZERO + scenario.phases.warm_up),
            name: if scenario.others.is_empty() { String::new() } else { scenario.cluster_name },
            reported_notes: 0,
        };
        let processes = scenario.deployment().processes;
        Self {
            all: scenario.cluster_ids().map(|id| cluster(scenario.seen_from(id))).collect(),
            of_process: processes.iter().map(|process| process.cluster).collect(),
            tap: Tap::default(),
            health: Health::new(processes.iter().filter(|it| it.is_server()).map(|it| (it.id, it.cluster)).collect()),
        }
    }

    pub(crate) fn of(&mut self, cluster: ClusterId) -> &mut Cluster {
        &mut self.all[usize::from(cluster.0)]
    }

    /// Registers the process of a new client.
    pub(crate) fn add_client(&mut self, cluster: ClusterId) {
        self.of_process.push(cluster);
    }

    pub(crate) fn observer(&mut self) -> impl FnMut(&Observed) {
        |seen| {
            let cluster = self.of_process.get(usize::from(seen.process.0)).copied().unwrap_or_default();
            let Cluster { codec, timeline, .. } = self.of(cluster);
            codec.observe(seen);
            timeline.observe(seen);
            self.tap.observe(seen);
            self.health.observe(seen);
        }
    }

    /// Gives the other clusters the payloads that mirrors may bring them from `source`.
    pub(crate) fn share_mirrored(&mut self, source: ClusterId) {
        let exports = self.of(source).codec.take_exports();
        (0..).zip(&mut self.all).filter(|(id, _)| *id != source.0).for_each(|(_, it)| it.codec.import(&exports));
    }

    /// Removes and returns the new lines of the timelines.
    pub(crate) fn take_lines(&mut self, now: Instant) -> Vec<Line> {
        let mut lines: Vec<Line> = self.all.iter_mut().flat_map(|cluster| cluster.take_lines(now)).collect();
        lines.sort_by_key(|line| line.after);
        lines
    }

    /// Returns the topic names that the scenario lacks.
    pub(crate) fn added_topics(&self) -> Vec<String> {
        let all = self.all.iter();
        all.flat_map(|it| it.codec.added_topics().iter().map(|topic| qualified(&it.name, topic))).collect()
    }

    /// Returns the distinct notes.
    pub(crate) fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        for note in self.all.iter().flat_map(|cluster| cluster.codec.notes()) {
            notes.extend((!notes.contains(note)).then(|| note.clone()));
        }
        notes
    }
}

impl Cluster {
    fn take_lines(&mut self, now: Instant) -> Vec<Line> {
        for note in &self.codec.notes()[self.reported_notes..] {
            self.timeline.add(now, "note", &format!("not simulated: {note}"));
        }
        self.reported_notes = self.codec.notes().len();
        let mut lines = self.timeline.take(now);
        // The other lines name a process, and thereby its cluster.
        for line in lines.iter_mut().filter(|line| !self.name.is_empty() && matches!(line.topic, "isr" | "group")) {
            line.text = format!("{}: {}", self.name, line.text);
        }
        lines
    }

    /// Returns the process that coordinates a real client's group or transactional id. `scenario` is this cluster's.
    pub(crate) fn coordinator(&self, scenario: &Scenario, name: &str) -> Option<&str> {
        let topic = self.codec.topic_of_coordinator(name)?;
        let count = scenario.partitions_of(topic).into();
        let partition = match topic {
            Topic::CONSUMER_OFFSETS => offsets_partition(&Group(name.into()), count),
            _ => TransactionalId(name.into()).partition(count),
        };
        self.timeline.leaders().find(|(led, _)| *led == partition).map(|(_, leader)| leader)
    }

    /// Lists the first `initial` topics and those that clients added, each with its number of partitions.
    pub(crate) fn topics(&self, initial: usize) -> Vec<(String, u16)> {
        let count = (initial + self.codec.added_topics().len()) as u16;
        let mut topics: Vec<_> = (0..count).map(|topic| (self.codec.topic_name(Topic(topic)), 0)).collect();
        for (id, _) in self.timeline.leaders() {
            if let Some((_, partitions)) = topics.get_mut(usize::from(id.topic.0)) {
                *partitions = id.partition + 1;
            }
        }
        topics
    }
}
