//! The clusters and faults with which a known bug is searched. Schedules are always random.

use faultline_scenario::chaos::{ChaosKind, ChaosProfile};
use faultline_scenario::expect::Expect;
use faultline_scenario::swarm::{Configuration, Profile};
use faultline_scenario::{Scenario, library};
use faultline_types::defect::Defect;
use faultline_types::time::Span;

use crate::changes::Changes;
use crate::{Failure, fuzz, input, plan};

/// Shortest fault phase on the cluster of a bug's scenario. Faults must be able to outlast sessions and requests.
const FAULT_PHASE: Span = Span::from_secs(90);

/// The help that a search gets, from least to most. Results are counted separately for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    /// Generated clusters and a standard profile, as in `sim fuzz`.
    Generated,
    /// The cluster, settings and clients of the bug's scenario, and a standard profile.
    Scenario,
    /// That cluster, and only some kinds of fault.
    Narrowed,
}

impl Scope {
    pub(super) const fn word(self) -> &'static str {
        match self {
            Self::Generated => "generated",
            Self::Scenario => "scenario",
            Self::Narrowed => "narrowed",
        }
    }
}

/// The conditions of one bug's search.
#[derive(Clone, Copy, Debug)]
pub(super) struct Setup {
    /// Whether clusters are generated, instead of taken from the bug's scenario.
    pub(super) is_generated: bool,
    pub(super) profile: Profile,
    /// Preconditions of the bug, as for `--set`.
    pub(super) settings: &'static [(&'static str, &'static str)],
    /// The only kinds of fault to generate; empty for all of the profile's.
    pub(super) kinds: &'static [ChaosKind],
}

impl Setup {
    pub(super) const fn generated(profile: Profile) -> Self {
        Self { is_generated: true, profile, settings: &[], kinds: &[] }
    }

    pub(super) const fn on_scenario(profile: Profile) -> Self {
        Self { is_generated: false, ..Self::generated(profile) }
    }

    pub(super) const fn narrowed(profile: Profile, kinds: &'static [ChaosKind]) -> Self {
        Self { kinds, ..Self::on_scenario(profile) }
    }

    pub(super) const fn with(self, settings: &'static [(&'static str, &'static str)]) -> Self {
        Self { settings, ..self }
    }

    pub(super) const fn scope(self) -> Scope {
        match (self.is_generated, self.kinds) {
            (true, _) => Scope::Generated,
            (false, []) => Scope::Scenario,
            (false, _) => Scope::Narrowed,
        }
    }

    pub(super) fn configuration(self, steady: bool, changes: &Changes) -> Configuration {
        match self.scope() {
            Scope::Generated => fuzz::generated(steady, changes),
            Scope::Scenario => Configuration::Kept,
            Scope::Narrowed => Configuration::AsWritten,
        }
    }

    /// Returns the base scenario of the campaign, with the bug enabled.
    pub(super) fn scenario(self, defect: Defect, changes: &Changes) -> Result<Scenario, Failure> {
        if self.is_generated {
            let base = self.configure(&built_in(template(defect))?.repaired())?;
            return fuzz::small(base, &[defect.word().to_owned()], changes);
        }
        let mut scenario = self.configure(&without_script(built_in(defect.word())?))?;
        scenario.phases.faults = scenario.phases.faults.max(FAULT_PHASE);
        plan::change(&mut scenario, changes)?;
        let phase = scenario.phases.faults;
        scenario.chaos = (!self.kinds.is_empty()).then(|| ChaosProfile {
            faults: (2, 8),
            lengths: (Span::from_ms(500).min(phase), phase),
            delay: (Span::from_ms(100), Span::from_secs(3)),
            stretch: Some((Span::from_secs(5).min(phase), phase)),
            weights: self.kinds.iter().map(|kind| (*kind, 1)).collect(),
            operations: if self.profile == Profile::Operations { (2, 5) } else { (0, 0) },
            ..ChaosProfile::default()
        });
        Ok(scenario)
    }

    fn configure(self, scenario: &Scenario) -> Result<Scenario, Failure> {
        scenario.with_settings(self.settings).map_err(Failure::Input)
    }
}

/// Returns the scenario from which the clusters of a pool are generated, with no other bugs than those.
pub(super) fn pooled(pool: &[Defect], name: Option<&str>, changes: &Changes) -> Result<Scenario, Failure> {
    let base = input::scenario(name.unwrap_or_else(|| template(pool[0])))?.repaired();
    let words: Vec<String> = pool.iter().map(|bug| bug.word().to_owned()).collect();
    fuzz::small(base, &words, changes)
}

fn built_in(name: &str) -> Result<Scenario, Failure> {
    library::find(name).map_err(Failure::Input)?.scenario().map_err(|errors| input::list(&errors))
}

/// Returns the built-in scenario from which clusters are generated. It has the same kind of deployment as the bug's.
fn template(defect: Defect) -> &'static str {
    match built_in(defect.word()) {
        Ok(shown) if !shown.mirrors.is_empty() => "mirror-wan-cut",
        Ok(shown) if shown.cluster.kafka.migrates() => fuzz::MIGRATION_SCENARIO,
        Ok(shown) if shown.is_kraft() => "kraft-stretch-cluster",
        _ => fuzz::DEFAULT_SCENARIO,
    }
}

/// Removes the faults, steps, scripted calls and expectations of a bug's scenario.
fn without_script(mut scenario: Scenario) -> Scenario {
    scenario.faults.clear();
    scenario.demonstrates = None;
    // A deadline that suits the scenario's own faults may be too short for others.
    scenario.phases.quiet_limit = None;
    scenario.phases.random_timers = true;
    scenario.in_each_cluster(|scenario| {
        scenario.expect = Expect::default();
        for transactions in scenario.workload.producers.iter_mut().filter_map(|it| it.transactions.as_mut()) {
            transactions.calls.clear();
        }
    })
}

#[test]
fn each_bug_is_hunted_in_a_deployment_that_can_have_it() {
    let templates = [Defect::NoMinIsr, Defect::CommitPreviousEpoch, Defect::CommitBeforeFlush].map(template);
    assert_eq!(templates, ["stretch-cluster", "kraft-stretch-cluster", "mirror-wan-cut"]);
}

#[test]
fn every_special_setup_is_valid_and_keeps_nothing_of_the_script() {
    for defect in Defect::ALL.iter().copied() {
        let setup = super::setups::of(defect);
        if setup.is_generated && setup.settings.is_empty() {
            continue;
        }
        let scenario =
            setup.scenario(defect, &Changes::default()).unwrap_or_else(|error| panic!("{defect}: {error:?}"));
        assert!(scenario.defects().has(defect), "{defect}");
        assert!(setup.is_generated || scenario.faults.is_empty(), "{defect}");
        let mut transactions = scenario.workload.producers.iter().filter_map(|it| it.transactions.as_ref());
        assert!(transactions.all(|it| it.calls.is_empty()), "{defect}");
    }
}
