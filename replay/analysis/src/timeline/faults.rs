//! The faults that are active at a moment.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::FaultId;

/// A value for each active fault.
///
/// For an instantaneous fault, such as a failover by an operator, `FaultEnd` is observed before `FaultBegin`. Such a
/// fault is never active.
#[derive(Clone, Debug)]
pub(crate) struct ActiveFaults<T> {
    active: ChunkedMap<FaultId, T>,
    ended: ChunkedSet<FaultId>,
}

impl<T> Default for ActiveFaults<T> {
    fn default() -> Self {
        Self { active: ChunkedMap::new(), ended: ChunkedSet::new() }
    }
}

impl<T> ActiveFaults<T> {
    pub(crate) fn begin(&mut self, fault: FaultId, value: T) {
        if !self.ended.remove(&fault) {
            self.active.insert(fault, value);
        }
    }

    /// Returns whether the fault was active.
    pub(crate) fn end(&mut self, fault: FaultId) -> bool {
        let was_active = self.active.remove(&fault).is_some();
        self.ended.extend((!was_active).then_some(fault));
        was_active
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &T> {
        self.active.values()
    }
}

#[test]
fn a_fault_without_duration_is_never_active() {
    let mut faults = ActiveFaults::default();
    assert!(!faults.end(FaultId(0)));
    faults.begin(FaultId(0), "instant");
    faults.begin(FaultId(1), "lasting");
    assert_eq!(faults.values().collect::<Vec<_>>(), [&"lasting"]);
    assert!(faults.end(FaultId(1)));
}
