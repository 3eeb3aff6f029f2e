//! RTO, RPO and failback of the disaster recovery strategies.

use models::time::Span;
use scenarios::Scenario;
use scenarios::schedule::Schedule;
use sim::dr::disaster::{Disaster, Operator};
use sim::dr::figures::{Figures, WayBack};
use sim::dr::measure;
use sim::dr::strategy::Strategy;
use sim::report::answer::Answer;
use sim::run::Run;

use crate::{parse, replaced};

/// Records per second, a fifth of the strategies' own rate.
const RATE: u64 = 10;

fn light(strategy: Strategy) -> Scenario {
    parse(&replaced(&strategy.scenario().to_yaml(), &[("records_per_second: 50", "records_per_second: 10")]))
}

fn after(strategy: Strategy, disaster: Disaster) -> Figures {
    let metrics = measure(&light(strategy), strategy, &[disaster], &Operator::default(), 1);
    metrics.unwrap_or_else(|error| panic!("{strategy:?}: {error}"))[0]
}

#[test]
fn each_strategy_has_its_expected_rto_and_rpo_after_a_site_loss() {
    let [stretch, dual, passive, backup] = Strategy::ALL.map(|strategy| after(strategy, Disaster::SiteDestroyed));
    let seconds = |metrics: &Figures| metrics.rto.map(|rto| rto.as_ms() / 1_000);
    // Clients wait `request.timeout.ms` for a response from a dead broker.
    assert_eq!((stretch.lost, stretch.rpo), (0, Span::ZERO));
    assert!(seconds(&stretch).is_some_and(|rto| (10..=40).contains(&rto)), "{stretch:?}");
    // The other cluster keeps accepting writes. Records in flight to it are lost.
    assert!(seconds(&dual) == Some(0) && dual.lost <= 10, "{dual:?}");
    // The rebuilt cluster lacks everything that the other one has.
    assert!(dual.apart > 100 * RATE && stretch.apart == 0, "{dual:?}");
    // Failover waits for an operator's decision. The number of lost records is the write rate times the mirror's
    // latency; measured: 0 to 19 records at 200 records/s.
    let operator = Operator::default();
    let [minimum, maximum] =
        [operator.detect.0 + operator.decide.0, operator.detect.1 + operator.decide.1 + operator.names.1];
    assert!(passive.rto.is_some_and(|rto| rto >= minimum && rto <= maximum + Span::from_secs(10)), "{passive:?}");
    assert!(passive.lost <= 10 && passive.skipped == 0, "{passive:?}");
    // Committed offsets are up to two minutes old, so consumers read records again; measured: 25 to 90 s of records.
    assert!((20 * RATE..=120 * RATE).contains(&passive.again), "{passive:?}");
    assert!(seconds(&backup) > seconds(&passive) && backup.rpo <= operator.backup_every, "{backup:?}");
}

#[test]
fn dr_and_run_agree_on_the_outage_of_a_failover() {
    // The scenario's own schedule: the operator acts 5 minutes after the power loss.
    let scenario = light(Strategy::ActivePassive);
    let (_, answer) = Answer::of_run(Run::new(scenario.clone(), 1, &Schedule::draw(&scenario, 1)));
    let exactly = |seconds| (Span::from_secs(seconds), Span::from_secs(seconds));
    let operator = Operator { detect: exactly(0), decide: exactly(300), returns: exactly(30), ..Operator::default() };
    let metrics = measure(&scenario, Strategy::ActivePassive, &[Disaster::SiteLost], &operator, 1).unwrap()[0];
    let outage = answer.impact.write_outage();
    assert_eq!(outage, Span::from_secs(330), "the standby producer starts 30 s after the failover");
    assert_eq!((metrics.rto, metrics.write_outage), (Some(outage), outage));
}

#[test]
fn a_short_rto_does_not_hide_the_producers_of_an_isolated_site() {
    let metrics = after(Strategy::Stretch, Disaster::Cut(Span::from_secs(120)));
    assert!(metrics.rto.is_some_and(|rto| rto < Span::from_secs(40)), "{metrics:?}");
    assert!(metrics.write_outage >= Span::from_secs(119), "{metrics:?}");
}

#[test]
fn only_a_second_cluster_survives_an_accidental_deletion() {
    let [stretch, dual] = [Strategy::Stretch, Strategy::DualWrite].map(|strategy| after(strategy, Disaster::Emptied));
    assert!(stretch.lost > 100 * RATE, "all acknowledged records are lost: {stretch:?}");
    assert_eq!(dual.lost, 0, "{dual:?}");
}

#[test]
fn an_unsuitable_scenario_is_refused_with_what_the_strategy_needs() {
    let stretch = Strategy::Stretch.scenario();
    let refused = measure(&stretch, Strategy::ActivePassive, &[Disaster::SiteLost], &Operator::default(), 0);
    assert!(refused.unwrap_err().contains("`begins: fail-over`"));
}

/// Measures the failback with an operator who acts promptly.
fn measure_failback(strategy: Strategy, disaster: Disaster) -> WayBack {
    let at_once = |seconds| (Span::from_secs(seconds), Span::from_secs(seconds));
    let operator = Operator {
        detect: at_once(5),
        decide: at_once(5),
        names: at_once(5),
        returns: at_once(30),
        ..Operator::default()
    };
    let metrics =
        measure(&light(strategy), strategy, &[disaster], &operator, 1).expect("the scenario fits its strategy");
    metrics[0].back.unwrap_or_else(|| panic!("{strategy:?} has no failback: {metrics:?}"))
}

#[test]
fn clients_fail_back_once_everything_is_mirrored() {
    let back = measure_failback(Strategy::ActivePassive, Disaster::SiteLost);
    // The clients stop, the mirror quickly copies the remaining records, and the clients start again five seconds
    // later.
    assert!(back.rto.is_some_and(|rto| (Span::from_secs(5)..Span::from_secs(20)).contains(&rto)), "{back:?}");
    // Records that only the primary cluster had may have been lost in the power failure.
    assert!(back.left <= 10 && back.copied.is_some(), "{back:?}");
    // Remote topics are never mirrored back, so a rebuilt primary does not regain its earlier records.
    let back = measure_failback(Strategy::ActivePassive, Disaster::SiteDestroyed);
    assert!(back.left > 100 * RATE && back.rto.is_some(), "{back:?}");
}

#[test]
fn two_clusters_are_reconciled_by_copying_whole_topics() {
    let back = measure_failback(Strategy::DualWrite, Disaster::Cut(Span::from_secs(150)));
    // Sends expire after two minutes, so records from the first 30 s of the cut reach only one cluster.
    assert!(back.left == 0 && back.reordered > 2 * RATE, "{back:?}");
    assert!(back.duplicates > RATE * 180, "records that both clusters had are copied too: {back:?}");
}

#[test]
fn the_last_backup_may_be_older_than_the_run() {
    let backups = |seed| {
        let scenario = Strategy::Backup.scenario();
        let operator = Operator::default();
        let metrics = measure(&scenario, Strategy::Backup, &[Disaster::SiteDestroyed], &operator, seed);
        metrics.expect("the scenario fits its strategy")[0]
    };
    let oldest = (2..6).map(backups).max_by_key(|metrics| metrics.rpo).expect("there are some");
    // The disaster starts at most 270 s into the run, so a longer RPO means that the backup predates the run.
    assert!(oldest.rpo > Span::from_secs(270) && oldest.lost > 270 * 50, "{oldest:?}");
}

#[test]
fn the_records_of_an_offline_partition_are_stranded_and_not_lost() {
    // Only the full load is too much for the narrow link.
    let disasters = [Disaster::NarrowThenDestroyed];
    let metrics =
        measure(&Strategy::Stretch.scenario(), Strategy::Stretch, &disasters, &Operator::default(), 2).unwrap()[0];
    assert!(metrics.rto.is_none() && metrics.lost == 0 && metrics.stranded > 0, "{metrics:?}");
}
