//! Invariants on what producers and consumers observe.

pub(super) mod aborted_read;
pub(super) mod ack_stable;
pub(super) mod consume_count;
pub(super) mod duplicate;
pub(super) mod inconsistent_offsets;
pub(super) mod lost_write;
pub(super) mod offset_regress;
pub(super) mod phantom;
pub(super) mod poll_order;
pub(super) mod realtime;
pub(super) mod send_order;
pub(super) mod unseen;
