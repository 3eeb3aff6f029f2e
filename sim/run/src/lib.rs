//! One simulated run: deploys a scenario on the engine, injects its faults and checks its invariants. Start with
//! [`run`].

mod bursts;
mod deploy;
pub mod external;
mod facts;
mod feeder;
pub mod guard;
pub mod guests;
pub mod hosted;
mod inject;
mod lead_in;
mod member;
mod meter;
mod monitor;
pub mod run;
mod sizes;
mod supervisor;
pub mod transfer;
pub mod whole;
