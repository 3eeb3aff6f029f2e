//! Support for processes whose threads run outside the kernel, and so need their host's state between two inputs.

use faultline_types::id::ProcessId;
use faultline_types::process::{DiskError, Process};
use faultline_types::time::Span;

use super::Simulation;
use crate::clock::ClockFormula;

/// The most free space that [`Surroundings`] reports, in bytes. On a disk with more, writes do not change the report.
pub const AMPLE_SPACE: u64 = 1 << 32;

/// The state of a host that affects one of its processes without an input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Surroundings {
    /// The host's clocks.
    pub clock: ClockFormula,
    /// Whether the process is paused.
    pub is_paused: bool,
    /// The time for which the process waits for a processor while it is starved; otherwise zero.
    pub starvation: Span,
    /// The free space of the disk in bytes, up to [`AMPLE_SPACE`].
    pub free_bytes: u64,
    /// The error of every write, if writes fail.
    pub write_error: Option<DiskError>,
    /// A bit for each of the process's first 64 directories that fails with EIO.
    pub failing_dirs: u64,
    /// The age from which dirty pages are on the disk, if the kernel writes any back. Faults of the disk raise it.
    pub write_back_age: Option<Span>,
}

/// Returns the current surroundings of a process.
pub fn surroundings<P: Process>(sim: &Simulation<P>, id: ProcessId) -> Surroundings {
    let slot = sim.slot(id);
    let host = &sim.hosts[usize::from(slot.host.0)];
    let disk = &host.disk.state;
    Surroundings {
        clock: host.clock.formula(),
        is_paused: sim.is_paused(id),
        starvation: slot.input_takes,
        free_bytes: disk.capacity.saturating_sub(disk.used).min(AMPLE_SPACE),
        write_error: disk.failing,
        failing_dirs: host.disk.failing_dirs(id),
        write_back_age: host.disk.write_back_age(sim.now),
    }
}

/// Adds a digest of what happened outside the kernel to the run's fingerprint.
pub fn fold<P: Process>(sim: &mut Simulation<P>, digest: u64) {
    sim.fingerprint.fold(digest);
}
