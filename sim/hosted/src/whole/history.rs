//! Turns what the programs saw into observations, as for a run on real hosts.

use std::collections::BTreeMap;

use faultline_analysis::checks::partial::WHOLE_KAFKA;
use faultline_bridge::observe::history::{Clock, Entry, Phase, RUN, Saw};
use faultline_bridge::observe::translate::{Translated, Translator, protocol_translator};
use faultline_jvm::Output;
use faultline_scenario::deployment::Process;
use faultline_types::id::{ClusterId, ProcessId, TopicPartition};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::layout::Layout;

/// The entries of a run so far.
#[derive(Clone, Debug)]
pub(super) struct History {
    translator: Translator,
    partitions: BTreeMap<(ClusterId, TopicPartition), Known>,
    /// Whether the final logs are being read. A later acknowledgement would be missing from them.
    is_closed: bool,
}

/// The facts about a partition with which its final log is interpreted.
#[derive(Clone, Debug, Default)]
pub(super) struct Known {
    /// The newest leader epoch, and its leader.
    pub(super) leader: Option<(i32, ProcessId)>,
    /// The value that a client last saw at each offset.
    pub(super) values: BTreeMap<u64, u64>,
}

impl History {
    pub(super) fn new(layout: &Layout) -> Self {
        let clock = Clock { began_us: 0, apart_us: 0 };
        let translator = protocol_translator(&layout.scenario, &layout.deployment, clock, WHOLE_KAFKA);
        Self { translator, partitions: BTreeMap::new(), is_closed: false }
    }

    /// Adds an entry, and reports the observations that follow from it.
    pub(super) fn record(&mut self, process: &Process, saw: Saw, now: Instant, out: &mut Output) {
        if self.is_closed && !matches!(saw, Saw::Log { .. }) {
            return;
        }
        let translated = self.translate(&process.name, saw, now);
        translated.seen.iter().for_each(|seen| self.remember(process.cluster, seen));
        pass_on(translated, out);
    }

    /// Ignores all further entries but the final logs.
    pub(super) fn close(&mut self) {
        self.is_closed = true;
    }

    /// Removes and returns the facts about all partitions of the workloads.
    pub(super) fn take_partitions(&mut self) -> BTreeMap<(ClusterId, TopicPartition), Known> {
        std::mem::take(&mut self.partitions)
    }

    /// Reports the final logs.
    pub(super) fn finish(&mut self, now: Instant, out: &mut Output) {
        pass_on(self.translate(RUN, Saw::Phase(Phase::End), now), out);
    }

    fn translate(&mut self, of: &str, saw: Saw, now: Instant) -> Translated {
        let mut translated = Translated::default();
        self.translator.translate(&Entry { at_us: now.as_ns() / 1_000, of: of.to_owned(), saw }, &mut translated);
        translated
    }

    fn remember(&mut self, cluster: ClusterId, seen: &Observed) {
        match &seen.what {
            Observation::LeaderBegin { partition, leader_epoch, .. } if !partition.topic.is_internal() => {
                let known = self.partitions.entry((cluster, *partition)).or_default();
                if known.leader.is_none_or(|(newest, _)| *leader_epoch >= newest) {
                    known.leader = Some((*leader_epoch, seen.process));
                }
            }
            Observation::SendOk { partition, value, offset: Some(offset), .. } => {
                self.partitions.entry((cluster, *partition)).or_default().values.insert(*offset, value.0);
            }
            Observation::Poll { partition, base_offset, values, .. } => {
                let known = self.partitions.entry((cluster, *partition)).or_default();
                known.values.extend((*base_offset..).zip(values.iter().map(|value| value.0)));
            }
            _ => {}
        }
    }
}

fn pass_on(translated: Translated, out: &mut Output) {
    for seen in translated.seen.into_iter().filter(|seen| !is_observed_by_engine(&seen.what)) {
        // The translator lets a member report its group's state, and the timeline would take it for the coordinator.
        if matches!(seen.what, Observation::GroupState { .. }) {
            continue;
        }
        out.observe(seen.process, seen.what);
    }
    for retold in translated.retold {
        out.observe_for_reports(retold.process, retold.what);
    }
}

/// Returns whether the engine makes this observation itself. Faults, steps and phases are not in the history at all.
fn is_observed_by_engine(what: &Observation) -> bool {
    matches!(what, Observation::Up | Observation::Down { .. } | Observation::Pause | Observation::Resume)
}
