//! Runs and audits, by the part of Kafka that they exercise.

mod bootstrap;
mod coordinators;
mod maintenance;
mod maintenance_fixes;
mod migration;
mod mirrors;
mod observers;
mod releases;
mod rolls;
mod throughput;
