//! Tests of the runtime with small programs, which are in `programs`. Each is skipped if there is no JDK to run it.

mod clocks;
mod files;
mod incidents;
mod processes;
mod sockets;
mod stalls;
mod threads;
mod world;
