//! Invariants of a ZooKeeper ensemble.

pub(super) mod ack_durable;
pub(super) mod agreement;
pub(super) mod cas;
pub(super) mod committed_monotonic;
pub(super) mod ephemeral_gone;
pub(super) mod epoch_after_history;
pub(super) mod global_primary_order;
pub(super) mod honest_zxid;
pub(super) mod integrity;
pub(super) mod leader_completeness;
pub(super) mod leadership;
pub(super) mod legal_message;
pub(super) mod local_primary_order;
pub(super) mod prefix;
pub(super) mod primary_integrity;
pub(super) mod read_session_order;
pub(super) mod replicas_equal;
pub(super) mod session_safety;
pub(super) mod total_order;
pub(super) mod version_agreement;
