//! Fixed experiments: validation against real clusters, and the comparison of disaster recovery strategies.

pub mod dr;
pub mod fidelity;
