//! Finds the fault behind a network rule, a DNS answer, a slow disk or a starved CPU.

use faultline_engine::disk::DiskFault;
use faultline_engine::net::rule::RuleId;
use faultline_types::id::{FaultId, HostId, ProcessId};
use faultline_types::time::Span;

use super::{Injector, Undo};

impl Injector {
    /// Remembers the rules that a fault has just added, because their effects can outlast them.
    pub(super) fn note_rules(&mut self, index: usize) {
        let first = self.undo.get(&index).into_iter().flatten().find_map(|undo| match undo {
            Undo::Rules(rules) => rules.first(),
            _ => None,
        });
        self.first_rules.extend(first.map(|rule| (*rule, self.faults[index].id)));
    }

    pub(crate) fn fault_of_rule(&self, rule: RuleId) -> Option<FaultId> {
        self.first_rules.range(..=rule).next_back().map(|(_, fault)| *fault)
    }

    /// Returns the active fault that gives `host` a wrong answer for `name`.
    pub(crate) fn fault_of_name(&self, host: HostId, name: HostId) -> Option<FaultId> {
        self.active(|undo| matches!(undo, Undo::Name(at, of, _) if (*at, *of) == (host, name)).then_some(()))
    }

    pub(crate) fn fault_of_disk(&self, host: HostId, fault: DiskFault) -> Option<FaultId> {
        self.active(|undo| matches!(undo, Undo::Disk(at, it) if (*at, *it) == (host, fault)).then_some(()))
    }

    /// Returns the active fault that slows a process most.
    pub(crate) fn fault_of_cpu(&self, process: ProcessId) -> Option<FaultId> {
        self.active(|undo| match undo {
            Undo::Busy(busy, takes) if *busy == process => Some(*takes),
            _ => None,
        })
    }

    /// Returns the active fault that stalls the threads of a process longest, and that time.
    pub(crate) fn fault_of_stalls(&self, process: ProcessId) -> Option<(FaultId, Span)> {
        let own = |undo: &Undo| match undo {
            Undo::Stalls(stalled, _, longest) if *stalled == process => Some(*longest),
            _ => None,
        };
        let longest = self.undo.iter().flat_map(|(_, undo)| undo).filter_map(own).max()?;
        Some((self.active(own)?, longest))
    }

    /// Returns the active fault with the highest rank, among those that have one.
    fn active<R: Ord>(&self, rank: impl Fn(&Undo) -> Option<R>) -> Option<FaultId> {
        let ranked = self.undo.iter().filter_map(|(index, undo)| Some((undo.iter().find_map(&rank)?, *index)));
        ranked.max().map(|(_, index)| self.faults[index].id)
    }
}
