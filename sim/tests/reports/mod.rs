//! A run's verdict, causes and fixes, in each output format.

mod answer;
mod applied_fixes;
mod blame;
mod chains;
mod classes;
mod first_block;
mod first_screen;
mod fixes;
mod flaps;
mod harm;
mod incidents;
mod instructions;
mod pages;
pub(crate) mod questions;
mod read_outages;
mod recomputed_summary;
mod reruns;
mod stories;
mod supervisor;
mod unread_timers;
