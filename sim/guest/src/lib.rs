//! Runs your own tokio programs, called guests, in Faultline's virtual network and virtual time.
//!
//! Guests use [`net`] instead of `tokio::net`, and tokio's own timers and tasks. There are two ways to run them:
//!
//! - [`Guests`] runs them on a scenario's hosts under written or generated faults, over many seeds, and shrinks a
//!   failure. They report to the verdict with [`invariant`], [`measure`], [`event`] and [`announce`].
//! - [`Builder`] and [`Sim`] are turmoil's API, so a turmoil test runs after a change in `Cargo.toml`.
//!
//! ```
//! use faultline_guest::{Guests, Result, net::{TcpListener, TcpStream}};
//!
//! async fn server() -> Result {
//!     let listener = TcpListener::bind("0.0.0.0:80").await?;
//!     loop {
//!         listener.accept().await?;
//!     }
//! }
//!
//! async fn client() -> Result {
//!     TcpStream::connect("server:80").await?;
//!     Ok(())
//! }
//!
//! Guests::new().host("server", server).client("client", client).check().seeds(0..5).assert_passes();
//! ```
//!
//! See `docs/guides/guests.md` and `docs/reference/guests.md`.

// rustdoc does not get `rustflags`, and needs only a tokio that was built with them.
#[cfg(not(any(tokio_unstable, doc, doctest)))]
compile_error!(
    "faultline-guest needs tokio's unstable API to step and seed a runtime. Add these lines to .cargo/config.toml in \
     your project:\n\n[build]\nrustflags = [\"--cfg\", \"tokio_unstable\"]\n\nIf the environment variable RUSTFLAGS \
     is set, it replaces them; add `--cfg tokio_unstable` to it."
);

mod dns;
mod executor;
pub mod net;
mod os;
mod process;
mod report;
mod runtime;
mod scenario;
pub mod store;
mod turmoil;

pub use faultline_scenario::Scenario;
pub use faultline_types::guest::Phase;

pub use self::dns::{IpVersion, ToIpAddr, ToIpAddrs, ToSocketAddrs, lookup, lookup_many, reverse_lookup};
pub use self::process::{
    elapsed, in_simulation, name, option, peers, phase, random, reached, sim_elapsed, since_epoch, terminated,
    with_shared,
};
pub use self::report::{Operation, announce, count, duration, event, gauge, invariant, measure, resign};
pub use self::scenario::{Check, CheckError, Failure, Guests};
pub use self::turmoil::{
    Builder, Sim, established_tcp_stream_count, established_tcp_stream_count_on, hold, partition, partition_oneway,
    release, repair, repair_oneway,
};

/// The result of a guest's program.
pub type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;
