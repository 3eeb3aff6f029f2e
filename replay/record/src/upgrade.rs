//! Corrects values that a replay file gets only because it predates their field.

use crate::record::Record;

/// Turns on `closes` for clients outside consumer groups. It does not affect them, and a scenario file cannot turn it
/// off for them, so the recorded scenario would differ from every scenario file.
pub(crate) fn record(mut record: Record) -> Record {
    let others = record.scenario.others.iter_mut().map(|other| &mut other.workload);
    for workload in others.chain([&mut record.scenario.workload]) {
        workload.producers.iter_mut().for_each(|entry| entry.closes = true);
        workload.sessions.iter_mut().for_each(|entry| entry.closes = true);
        workload.consumers.iter_mut().for_each(|entry| entry.closes |= entry.group.is_none());
    }
    record
}
