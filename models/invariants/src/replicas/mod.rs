//! Invariants on replicas' logs, high watermarks and ISRs. The checker calls them and maintains the views.

pub(super) mod ack_rule;
pub(super) mod append_only;
pub(super) mod candidate_complete;
pub(super) mod committed_read_only;
pub(super) mod compact_equal;
pub(super) mod consistent_read;
pub(super) mod epoch_cache;
pub(super) mod hw_in_log;
pub(super) mod isr_join_rule;
pub(super) mod isr_logs;
pub(super) mod isr_members;
pub(super) mod leader_complete;
pub(super) mod leader_in_isr;
pub(super) mod log_match;
pub(super) mod no_full_truncation;
pub(super) mod one_leader_per_epoch;
pub(super) mod quorum_superset;
pub(super) mod sequences;
pub(super) mod true_hw_monotonic;
pub(super) mod trunc_below_hw;
pub(super) mod unclean_exclusion;
pub(super) mod zombie_no_commit;
