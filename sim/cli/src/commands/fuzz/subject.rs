//! Decides what a campaign tests: generated clusters or the given one, under which load, and within which budget.

use std::path::Path;

use clap::{Arg, Args, Command};
use faultline_audit_core::sample::light_load;
use faultline_campaigns::fuzz::origin::GivenSettings;
use faultline_campaigns::fuzz::own::Options;
use faultline_campaigns::fuzz::reduced::needs_exact_pace;
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::store::read_spec;
use faultline_report::result::gates::Gates;
use faultline_scenario::budget::FaultBudget;
use faultline_scenario::census::Census;
use faultline_scenario::expect::impact::allow_stranded_leader;
use faultline_scenario::fault::Fault;
use faultline_scenario::swarm::{Configuration, Profile, WIDE_PROFILE};
use faultline_scenario::{Scenario, library};

use super::args::{FuzzArgs, StrategyArg};
use super::{check_applications, generated, goal};
use crate::options::invocation::Invocation;
use crate::{Failure, guests, output};

pub(super) const GENERATE: &str = "--generate-configuration";
pub(super) const NO_BUDGET: [&str; 2] = ["--fault-budget", "none"];

/// Flags that the released [`FuzzArgs`] has no fields for.
#[derive(Debug, Default, Args)]
pub(crate) struct SubjectArgs {
    /// Generate only failures that the cluster is meant to survive: `one-host`, `one-site`, a count such as `2-hosts`,
    /// or `one-site+one-host`. A host counts until the cluster has caught up. A named cluster gets `one-site`, or
    /// `one-host` if it is in one site. With `none`, the campaign tests only Kafka's guarantees, which permit some
    /// losses. Implies `--keep-configuration`.
    #[arg(long, value_name = "BUDGET", value_parser = budget)]
    fault_budget: Option<GivenBudget>,
    /// Replace the cluster, settings and clients with random ones. This is the default only for built-in scenarios.
    #[arg(long, conflicts_with = "fault_budget")]
    generate_configuration: bool,
    /// Also describe the sample that stands for the cluster and its load.
    #[arg(long, short)]
    pub(super) verbose: bool,
    #[command(flatten)]
    pub(super) service: super::service::ServiceArgs,
}

/// A value of `--fault-budget`.
#[derive(Clone, Copy, Debug)]
struct GivenBudget(Option<FaultBudget>);

fn budget(text: &str) -> Result<GivenBudget, String> {
    if text == NO_BUDGET[1] {
        return Ok(GivenBudget(None));
    }
    text.parse().map(|budget| GivenBudget(Some(budget))).map_err(|why| format!("{why}, or `none`"))
}

impl SubjectArgs {
    /// Returns the budget that was typed, unless it is `none`.
    pub(super) fn budget(&self) -> Option<FaultBudget> {
        self.fault_budget?.0
    }

    /// Takes the word in `sim fuzz -- FILE` for the scenario. The command of a service has several.
    pub(crate) fn find_scenario(&mut self, args: &mut FuzzArgs) {
        let is_alone = self.service.command.len() == 1 && args.scenario().is_none();
        if let Some(word) = self.service.command.pop_if(|_| is_alone) {
            args.scenario = Some(word.to_string_lossy().into_owned());
        }
    }

    pub(super) fn all() -> Vec<Arg> {
        Self::augment_args(Command::new("")).get_arguments().cloned().collect()
    }
}

/// The cluster and load of a campaign.
pub(super) struct Subject {
    pub(super) scenario: Scenario,
    pub(super) configuration: Configuration,
    pub(super) options: Options,
    pub(super) given_settings: GivenSettings,
    /// Flags that were defaults when a stored campaign began, and that repeating a seed now needs.
    pub(super) implied: Vec<&'static str>,
    /// The reason why the flags alone do not repeat a seed, if they do not.
    pub(super) notice: Option<String>,
}

impl Subject {
    pub(super) fn choose(
        (args, more): (&FuzzArgs, &SubjectArgs),
        profile: Profile,
        mut scenario: Scenario,
        censuses: &[Census],
        gates: &Gates,
        invocation: &Invocation,
    ) -> Result<Self, Failure> {
        let file = args.scenario().filter(|name| library::find(name).is_err());
        let (mut options, mut given_settings) = exported_options(file)?;
        let is_exported = options != Options::default();
        // Generated mirrors have no limit on their lag.
        let bounds_lag = invocation.max_mirror_lag.is_some();
        let keeps =
            args.keep_configuration || args.keep_schedule || bounds_lag || is_exported || more.fault_budget.is_some();
        if more.generate_configuration {
            guests::refuse(&scenario, GENERATE, "they depend on the scenario's hosts")?;
            if keeps {
                return Err(Failure::Input(format!("{GENERATE} cannot be used with a flag that keeps the cluster")));
            }
        }
        // The versions decide which applications can be generated, and which known bugs they meet.
        let is_applications = profile == Profile::Applications;
        let has_settings = if is_applications {
            args.cluster.is_given_beyond_versions(invocation)
        } else {
            args.cluster.is_given(invocation)
        };
        let mut is_kept = !more.generate_configuration && (keeps || has_settings || !scenario.guests.is_empty());

        let stored = args.outputs.out.as_deref().filter(|dir| dir.is_dir()).map(read_spec).transpose()?.flatten();
        let older = stored.as_ref().filter(|it| it.build != faultline_report::build_identity());
        let mut implied = Vec::new();
        if file.is_some() && !is_kept && !more.generate_configuration {
            let lacks_applications = is_applications && check_applications(&scenario, true).is_err();
            is_kept = !lacks_applications && !older.is_some_and(|it| it.configuration.is_generated());
            implied.extend((!is_kept).then_some(GENERATE));
        }
        if is_applications {
            check_applications(&scenario, is_kept)?;
        }
        if args.scenario().is_some() && !is_kept && !more.generate_configuration && !args.show {
            output::print_stderr(format!(
                "note: random clusters, settings and clients replace those of {}; --keep-configuration tests it as given",
                scenario.name
            ));
        }

        // These have checks of their own, or generate faults that no budget could hold.
        let takes_budget = scenario.guests.is_empty()
            && !faultline_scenario::service::is_tested(&scenario)
            && args.strategy == StrategyArg::Random
            && args.profile != WIDE_PROFILE;
        let mut has_default_budget = is_kept && takes_budget && !is_exported && more.fault_budget.is_none();
        if has_default_budget && older.is_some_and(Spec::tests_guarantees) {
            output::print_stderr("note: the stored campaign has no fault budget; a new --out tests the cluster's goal");
            has_default_budget = false;
            implied.extend(NO_BUDGET);
        }
        if has_default_budget || more.budget().is_some() {
            for census in censuses {
                scenario = census.with_grouped_sites(&scenario).map_err(Failure::Input)?;
            }
        }
        invocation.jars.host(&mut scenario)?;
        let census = censuses.first().cloned().unwrap_or_else(|| Census::of(&scenario));

        if let Some(GivenBudget(given)) = more.fault_budget {
            options.fault_budget = given;
        } else if has_default_budget {
            options.fault_budget = Some(goal::budget(&scenario)?);
        }
        let mut notice = None;
        if let Some(budget) = options.fault_budget {
            check_budget(budget, args, &scenario)?;
            options.accepted =
                Some(invocation.policy.accepted()).filter(|it| !it.is_none()).unwrap_or(options.accepted);
            options.allows_stranded_leader |= invocation.policy.allows_stranded_leader();

            let mut limited = scenario.clone();
            if !is_exported && goal::limit_outage(&mut limited, invocation)? {
                // A stored campaign resumes under other gates, but the limit is part of its scenario.
                if stored.as_ref().is_some_and(|stored| stored.base().is_ok_and(|base| !goal::limits_outage(&base))) {
                    notice = Some("the campaign began without --max-outage-outside; a new one limits it".to_owned());
                } else {
                    (scenario, options.allows_stranded_leader) = (limited, true);
                }
            }
            if options.allows_stranded_leader {
                allow_stranded_leader(&mut scenario.expect);
            }
        }

        let mut is_steady = generated(args.steady, &args.changes) == Configuration::Drawn;
        let was_steady = match is_kept {
            true => older.is_some_and(|it| !Options::of(it).light_load),
            false => stored.as_ref().is_some_and(|it| it.configuration == Configuration::Drawn),
        };
        if was_steady && !is_steady {
            is_steady = true;
            implied.push("--steady");
        }
        let configuration = match is_kept {
            _ if args.keep_schedule => Configuration::KeptSchedule,
            true => Configuration::Kept,
            false => generated(is_steady, &args.changes),
        };
        // Guests bring their own load, and an exported scenario is light already.
        let can_lighten = scenario.cluster.has_kafka() && scenario.guests.is_empty() && !options.light_load;
        let is_wide = args.profile == WIDE_PROFILE;
        let lightens =
            configuration == Configuration::Kept && can_lighten && !is_steady && args.strategy == StrategyArg::Random;
        options.light_load |= lightens;
        if lightens {
            let light = light_load(&scenario, census);
            given_settings = GivenSettings::of(&scenario, &light);
            // A sample has none of the scenario's faults, but one of them marks the profile `wide`.
            let stalls = scenario.faults.iter().filter(|it| is_wide && matches!(it.fault, Fault::StallThreads { .. }));
            let faults = light.faults.iter().chain(stalls).cloned().collect();
            scenario = Scenario { faults, ..light };
            // A stored campaign resumes under other gates, so it keeps its pace.
            options.sparse_pace = match &stored {
                Some(stored) => Options::of(stored).sparse_pace,
                None => !needs_exact_pace(gates, &scenario),
            };
        }
        let notice = notice.or_else(|| pace_notice(options, gates, &scenario));
        Ok(Self { scenario, configuration, options, given_settings, implied, notice })
    }
}

/// Describes a campaign that keeps another pace than `gates` would give a new one.
pub(crate) fn pace_notice(options: Options, gates: &Gates, scenario: &Scenario) -> Option<String> {
    let text = match (options.sparse_pace, needs_exact_pace(gates, scenario)) {
        (true, true) => {
            "the campaign began without this gate and keeps its sparse pace, so it applies the gate to approximate \
             figures; start a new one for exact figures"
        }
        (false, false) if options.light_load => "the campaign keeps the exact pace that it began with",
        _ => return None,
    };
    Some(text.to_owned())
}

/// Returns the options of a scenario file that a campaign has exported.
fn exported_options(file: Option<&str>) -> Result<(Options, GivenSettings), Failure> {
    let Some(file) = file.filter(|file| Path::new(file).is_file()) else { return Ok(Default::default()) };
    let text = crate::input::disk::read(Path::new(file)).map_err(|error| Failure::Input(format!("{file}: {error}")))?;
    let text = String::from_utf8_lossy(&text);
    let options = Options::read(&text).map_err(|why| Failure::Input(format!("{file}:1: {why}")))?;
    Ok((options, GivenSettings::read(&text).map_err(|why| Failure::Input(format!("{file}: {why}")))?))
}

fn check_budget(budget: FaultBudget, args: &FuzzArgs, scenario: &Scenario) -> Result<(), Failure> {
    guests::refuse(scenario, "--fault-budget", "it cannot tell when they have caught up")?;
    let result = if args.strategy == StrategyArg::Guided {
        Err("mutated schedules would exceed it; use --strategy random".to_owned())
    } else {
        budget.check(scenario)
    };
    result.map_err(|why| Failure::Input(format!("--fault-budget {budget}: {why}")))
}
