//! Each use that the README shows, from its first command to its result. `bridge` has the way to real hosts.
#![cfg(unix)]

mod application;
mod audit;
mod first_run;
mod known_bug;
mod maintenance;
mod one_fault;
mod project;
mod split_brain;
mod terminal;
