//! Commands that run many seeds: fuzzing, bug searches and comparisons.

mod bug_search;
mod comparisons;
mod fixes;
mod fuzz;
mod own_cluster;
mod resumption;
mod shards;
mod unfinished;
