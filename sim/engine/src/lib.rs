//! The discrete-event engine: a kernel that orders events, with a virtual network, disks and clocks.
//!
//! The engine is generic over the processes that it hosts and contains no protocol logic. Start with [`kernel`], then
//! [`net`].

pub mod clock;
pub mod disk;
pub mod kernel;
pub mod net;
