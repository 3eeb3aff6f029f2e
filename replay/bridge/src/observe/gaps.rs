//! Parts of a run that its history does not show.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::{about, many};
use faultline_types::time::{Instant, Span};

use super::history::{History, Phase, Saw};
use super::tasks;

impl History {
    /// Describes where the history stops, if it stops before the end of its run. Such a history can show a violation
    /// but cannot rule one out, because recovery and the final read are missing.
    pub fn cut_short(&self) -> Option<String> {
        let mut phases = self.entries.iter().filter_map(|entry| match entry.saw {
            Saw::Phase(phase) => Some((phase, entry.at_us)),
            _ => None,
        });
        if phases.clone().any(|(phase, _)| phase == Phase::End) {
            return None;
        }
        let (phase, began_us) = match phases.next_back() {
            None => ("the warm-up", self.header.clock.began_us),
            Some((Phase::Faults, at_us)) => ("the fault phase", at_us),
            Some((Phase::Quiet, at_us)) => ("the recovery phase", at_us),
            Some((Phase::LastRead | Phase::End, at_us)) => ("the final read", at_us),
        };
        let lasted = about(self.last_moment() - self.header.clock.instant(began_us));
        Some(format!("the history is incomplete: it stops {lasted} into {phase}, and has no `end` phase"))
    }

    /// Returns warnings about servers that the observers could not always see.
    pub fn blind_spots(&self) -> Vec<String> {
        let start = self.start();
        let mut silent_since: BTreeMap<&str, Instant> = BTreeMap::new();
        let mut periods: BTreeMap<&str, Vec<Span>> = BTreeMap::new();
        let mut end = |server, since: Instant, until: Instant| {
            if until > start {
                periods.entry(server).or_default().push(until - since.max(start));
            }
        };
        // Do not warn about a server that a fault has stopped: it is not expected to respond.
        let mut stopped = BTreeSet::new();
        for entry in &self.entries {
            let server = entry.of.as_str();
            let at = self.header.clock.instant(entry.at_us);
            match entry.saw {
                Saw::Unreachable if !stopped.contains(server) => _ = silent_since.entry(server).or_insert(at),
                Saw::Role { .. } | Saw::Quorum { .. } => {
                    silent_since.remove(server).into_iter().for_each(|since| end(server, since, at));
                }
                Saw::Killed | Saw::Exited { .. } | Saw::Paused => {
                    stopped.insert(server);
                    silent_since.remove(server);
                }
                Saw::Started | Saw::Resumed => _ = stopped.remove(server),
                _ => {}
            }
        }
        silent_since.into_iter().for_each(|(server, since)| end(server, since, self.last_moment()));
        let silences = periods.into_iter().map(|(server, periods)| {
            let total = about(periods.iter().fold(Span::ZERO, |sum, period| sum + *period));
            let count = many(periods.len() as u64, "period");
            format!("{server} did not answer its observer for {total} in {count}; its role during that time is unknown")
        });
        tasks::unobserved_sites(&self.scenario, &self.deployment).into_iter().chain(silences).collect()
    }

    fn last_moment(&self) -> Instant {
        self.entries.last().map_or(Instant::ZERO, |entry| self.header.clock.instant(entry.at_us))
    }
}
