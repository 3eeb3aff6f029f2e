//! The current rates of paths and disks, for data that a run accounts for without simulating it.

use faultline_types::id::{Port, ProcessId};
use faultline_types::process::Process;

use super::Simulation;
use crate::disk::{DiskFault, Op};
use crate::net::bulk::BulkPath;
use crate::net::rule::{FULL_PACKET, Header};
use crate::net::{Lane, Path};

/// Nominal size of a request's packet.
const REQUEST_BYTES: u32 = 200;

/// Returns the path of the responses from a server's port to a client; `None` while it is blocked.
pub fn path<P: Process>(sim: &Simulation<P>, server: ProcessId, port: Port, client: ProcessId) -> Option<BulkPath> {
    let way = |from, to, bytes, src, dst| {
        let path = Path { from: sim.host_of(from), to: sim.host_of(to), lane: Lane::Common };
        (path, Header { bytes, src, dst, flow: 0, processes: (client, server), opens: false, is_spared: false })
    };
    let responses = way(server, client, FULL_PACKET, Some(port), None);
    sim.network.bulk_path(&[responses, way(client, server, REQUEST_BYTES, None, Some(port))])
}

/// Returns the bytes per second that a process can read from its disk, with the fault that limits them.
pub fn read_rate<P: Process>(sim: &Simulation<P>, process: ProcessId) -> (u64, Option<DiskFault>) {
    sim.hosts[usize::from(sim.host_of(process).0)].disk.rate(Op::Read)
}

/// Like [`read_rate`], for writes.
pub fn write_rate<P: Process>(sim: &Simulation<P>, process: ProcessId) -> (u64, Option<DiskFault>) {
    sim.hosts[usize::from(sim.host_of(process).0)].disk.rate(Op::Sync)
}
