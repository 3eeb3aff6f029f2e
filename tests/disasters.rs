//! What disasters cost, measured on simulated clusters.

use models::time::Span;
use scenarios::schedule::Schedule;
use sim::dr::disaster::{Disaster, Operator};
use sim::dr::figures::{Figures, WayBack};
use sim::dr::measure;
use sim::dr::strategy::Strategy;
use sim::report::answer::Answer;
use sim::run::Run;

fn after(strategy: Strategy, disaster: Disaster) -> Figures {
    let figures = measure(&strategy.scenario(), strategy, &[disaster], &Operator::default(), 1);
    figures.unwrap_or_else(|error| panic!("{strategy:?}: {error}"))[0]
}

#[test]
fn a_lost_site_costs_what_its_strategy_is_known_for() {
    let [stretch, dual, passive, backup] = Strategy::ALL.map(|strategy| after(strategy, Disaster::SiteDestroyed));
    let seconds = |figures: &Figures| figures.rto.map(|rto| rto.as_ms() / 1_000);
    // Clients wait for the answer of a broker that is gone: `request.timeout.ms`.
    assert_eq!((stretch.lost, stretch.rpo), (0, Span::ZERO));
    assert!(seconds(&stretch).is_some_and(|rto| (10..=40).contains(&rto)), "{stretch:?}");
    // The other cluster goes on. What was on its way there is lost.
    assert!(seconds(&dual) == Some(0) && dual.lost <= 10, "{dual:?}");
    // A cluster that begins anew gets everything from the other one.
    assert!(dual.apart > 5_000 && stretch.apart == 0, "{dual:?}");
    // Somebody has to decide. The rate times the latency of the mirror is lost; measured: 0 to 19 records of 200 a second.
    let operator = Operator::default();
    let [least, most] =
        [operator.detect.0 + operator.decide.0, operator.detect.1 + operator.decide.1 + operator.names.1];
    assert!(passive.rto.is_some_and(|rto| rto >= least && rto <= most + Span::from_secs(10)), "{passive:?}");
    assert!(passive.lost <= 10 && passive.skipped == 0, "{passive:?}");
    // Positions are up to two minutes old: measured 25 to 90 s of records.
    assert!((20 * 50..=120 * 50).contains(&passive.again), "{passive:?}");
    assert!(seconds(&backup) > seconds(&passive) && backup.rpo <= operator.backup_every, "{backup:?}");
}

#[test]
fn dr_and_run_agree_on_the_outage_of_a_failover() {
    // The scenario's own schedule: the operator acts 5 minutes after the power loss.
    let scenario = Strategy::ActivePassive.scenario();
    let (_, answer) = Answer::of_run(Run::new(scenario.clone(), 1, &Schedule::draw(&scenario, 1)));
    let exactly = |seconds| (Span::from_secs(seconds), Span::from_secs(seconds));
    let operator = Operator { detect: exactly(0), decide: exactly(300), returns: exactly(30), ..Operator::default() };
    let figures = measure(&scenario, Strategy::ActivePassive, &[Disaster::SiteLost], &operator, 1).unwrap()[0];
    let outage = answer.impact.write_outage();
    assert_eq!(outage, Span::from_secs(330), "the standby producer starts 30 s after the failover");
    assert_eq!((figures.rto, figures.write_outage), (Some(outage), outage));
}

#[test]
fn a_short_rto_does_not_hide_the_producers_of_an_isolated_site() {
    let figures = after(Strategy::Stretch, Disaster::Cut(Span::from_secs(120)));
    assert!(figures.rto.is_some_and(|rto| rto < Span::from_secs(40)), "{figures:?}");
    assert!(figures.write_outage >= Span::from_secs(119), "{figures:?}");
}

#[test]
fn what_is_emptied_by_mistake_is_kept_by_copies_alone() {
    let [stretch, dual] = [Strategy::Stretch, Strategy::DualWrite].map(|strategy| after(strategy, Disaster::Emptied));
    assert!(stretch.lost > 5_000, "all that was acknowledged: {stretch:?}");
    assert_eq!(dual.lost, 0, "{dual:?}");
}

#[test]
fn a_scenario_says_what_it_would_need_for_a_strategy() {
    let stretch = Strategy::Stretch.scenario();
    let refused = measure(&stretch, Strategy::ActivePassive, &[Disaster::SiteLost], &Operator::default(), 0);
    assert!(refused.unwrap_err().contains("`begins: fail-over`"));
}

/// What the way back takes where nobody hesitates.
fn way_back(strategy: Strategy, disaster: Disaster) -> WayBack {
    let at_once = |seconds| (Span::from_secs(seconds), Span::from_secs(seconds));
    let operator = Operator {
        detect: at_once(5),
        decide: at_once(5),
        names: at_once(5),
        returns: at_once(30),
        ..Operator::default()
    };
    let figures = measure(&strategy.scenario(), strategy, &[disaster], &operator, 1).expect("it is of its strategy");
    figures[0].back.unwrap_or_else(|| panic!("{strategy:?} has no way back: {figures:?}"))
}

#[test]
fn clients_go_home_when_all_is_copied() {
    let back = way_back(Strategy::ActivePassive, Disaster::SiteLost);
    // They stop, the mirror has the rest in a moment, and five seconds later they begin.
    assert!(back.rto.is_some_and(|rto| (Span::from_secs(5)..Span::from_secs(20)).contains(&rto)), "{back:?}");
    // What had been acknowledged at home alone may have been lost with the power.
    assert!(back.left <= 10 && back.copied.is_some(), "{back:?}");
    // Copies are never copied home, so that the disks that are lost stay empty of what was before.
    let back = way_back(Strategy::ActivePassive, Disaster::SiteDestroyed);
    assert!(back.left > 5_000 && back.rto.is_some(), "{back:?}");
}

#[test]
fn two_clusters_are_put_together_by_copying_whole_topics() {
    let back = way_back(Strategy::DualWrite, Disaster::Cut(Span::from_secs(150)));
    // Producers gave up after two minutes: the first half a minute of the cut is in one cluster only.
    assert!(back.left == 0 && back.reordered > 100, "{back:?}");
    assert!(back.duplicates > 50 * 180, "what both had is copied as well: {back:?}");
}

#[test]
fn what_a_backup_lacks_may_be_older_than_the_run() {
    let backups = |seed| {
        let (scenario, operator) = (Strategy::Backup.scenario(), Operator::default());
        let figures = measure(&scenario, Strategy::Backup, &[Disaster::SiteDestroyed], &operator, seed);
        figures.expect("it is of its strategy")[0]
    };
    let oldest = (2..6).map(backups).max_by_key(|figures| figures.rpo).expect("there are some");
    // The disaster comes four and a half minutes after the start at most.
    assert!(oldest.rpo > Span::from_secs(270) && oldest.lost > 270 * 50, "{oldest:?}");
}
