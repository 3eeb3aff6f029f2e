//! Settings that make producers transactional.

use faultline_scenario::NotSimulated;
use faultline_scenario::scenario::Scenario;
use faultline_types::id::{ClusterId, Topic};
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::time::Span;

use super::super::Findings;
use super::Settings;
use crate::properties::source::has_placeholder;

pub(super) const ID: &str = "transactional.id";
/// Time between commits. Only Kafka Streams has a property for it; other applications decide in their code.
pub(super) const COMMIT_INTERVAL: &str = "transactions.commit_interval";
/// Settings that belong to the application and are not options of its producer.
pub(super) const READS: &[&str] = &[ID, COMMIT_INTERVAL];

/// Makes every producer transactional if there is a `transactional.id`. The file describes one instance of the
/// application, so each entry gets an id of its own; with the same id they would fence each other.
pub(super) fn enable(scenario: &mut Scenario, settings: &Settings<'_>, findings: &mut Findings) {
    let Some(id) = settings.named(ID) else { return };
    let interval = settings.get(COMMIT_INTERVAL).and_then(|given| match given.value.parse::<u32>() {
        Ok(ms) => Some(Span::from_ms(ms.max(1).into())),
        Err(_) => {
            findings.invalid(given.place, &given.written, &given.value, "a number of milliseconds");
            None
        }
    });
    for (number, entry) in (1..).zip(&mut scenario.workload.producers) {
        entry.set_transactional(&scenario.cluster.kafka, true);
        let transactions = entry.transactions.get_or_insert_default();
        let name = format!("{}-{number}", id.value);
        transactions.id = (!has_placeholder(&id.value)).then(|| TransactionalId(name.into()));
        transactions.commit_interval = interval.unwrap_or(transactions.commit_interval);
    }
}

/// Reports how the transactions are simulated, or removes them if they could not run in this scenario.
pub(super) fn check(scenario: &mut Scenario, settings: &Settings<'_>, findings: &mut Findings) {
    let Some(id) = settings.named(ID) else { return };
    let Some(interval) = scenario.workload.transactional().map(|(own, _)| own.commit_interval).next() else { return };
    let mut obstacle = scenario.workload.check_transactions(&scenario.cluster.kafka).err();
    if scenario.mirrors.iter().any(|mirror| mirror.from == ClusterId(0)) {
        obstacle = Some("mirroring transactions is not simulated".to_owned());
    }
    let Some(why) = obstacle else {
        let interval = faultline_scenario::units::show_span(interval);
        return findings.assume(id.place, format!("each producer has its own `{ID}` and commits every {interval}"));
    };
    scenario.note_if_unusable(Topic::TRANSACTION_STATE);
    scenario.workload.producers.iter_mut().for_each(|entry| entry.transactions = None);
    findings.assume(id.place, format!("producers run without transactions: {why}"));
    findings.unsimulated(id.place, NotSimulated::new(&id.written, "transactions"));
}
