//! Controller tests over an in-memory ZooKeeper tree: controller elections and partition state changes.

mod cluster;
mod lifecycle;
mod metrics;
mod operations;
mod partitions;
mod stopping;
mod store;

use crate::zk::protocol::Op;
use cluster::{Asked, Cluster};

impl Cluster {
    /// Returns whether broker `id`'s pending batch has a matching operation, also inside a multi.
    fn awaits(&self, id: i32, wanted: impl Fn(&Op) -> bool) -> bool {
        let inner = |op: &Op| match op {
            Op::Multi(ops) => ops.iter().any(&wanted),
            op => wanted(op),
        };
        match self.nodes[&id].zk.pending.front() {
            Some((_, Asked::Ops(ops))) => ops.iter().any(inner),
            _ => false,
        }
    }
}

fn is_claim(op: &Op) -> bool {
    matches!(op, Op::Create { path, .. } if &**path == "/controller")
}

fn is_state_write(op: &Op) -> bool {
    matches!(op, Op::SetData { path, .. } if path.ends_with("/state"))
}

fn is_first_state(op: &Op) -> bool {
    matches!(op, Op::Create { path, .. } if path.ends_with("/state"))
}
