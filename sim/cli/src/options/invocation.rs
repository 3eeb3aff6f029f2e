//! The options that many commands share and that the released argument types cannot hold, parsed once into a value.

use std::collections::BTreeMap;

use clap::parser::ValueSource;
use clap::{ArgMatches, Args, Command};
use faultline_audit::policy::Policy;
use faultline_report::result::gates::Gates;
use faultline_types::time::Span;

use super::changes::length;
use super::cluster::EXCLUDE;
use super::cut::FAULT;
use super::gate::{self, ALLOW, DENY, MAX_MIRROR_LAG, MAX_OUTAGE_OUTSIDE};
use super::kafka_jars::KafkaJars;
use super::project::Places;
use crate::input::render::OFFLINE;

/// One call of the program. The default is a call without options.
#[derive(Debug, Default)]
pub(crate) struct Invocation {
    pub(crate) gates: Gates,
    /// `--allow` and `--deny`.
    pub(crate) policy: Policy,
    pub(crate) max_mirror_lag: Option<Span>,
    pub(crate) max_outage_outside: Option<Span>,
    /// The phrases of `--fault`.
    pub(crate) faults: Vec<String>,
    /// The patterns of `--exclude`.
    pub(crate) excluded: Vec<String>,
    pub(crate) is_offline: bool,
    /// The places of the settings that came from the project file.
    pub(crate) setting_places: Places,
    pub(crate) typed: Typed,
    pub(crate) jars: KafkaJars,
}

impl Invocation {
    /// Reads the options of the subcommand in `matches`.
    ///
    /// # Errors
    /// A gate does not apply to that subcommand.
    pub(crate) fn read(root: &Command, matches: &ArgMatches, setting_places: Places) -> Result<Self, clap::Error> {
        let typed = Typed::read(root, matches);
        Ok(Self {
            gates: gate::read(root, matches)?,
            policy: Policy::new(typed.values(ALLOW), typed.values(DENY)),
            max_mirror_lag: typed.values(MAX_MIRROR_LAG).last().and_then(|text| length(text)),
            max_outage_outside: typed.values(MAX_OUTAGE_OUTSIDE).last().and_then(|text| length(text)),
            faults: typed.values(FAULT),
            excluded: typed.values(EXCLUDE),
            is_offline: typed.has(OFFLINE),
            setting_places,
            typed,
            jars: KafkaJars::default(),
        })
    }

    /// Returns whether the gates change the scenario, so that they cannot apply to a recording.
    pub(crate) fn gates_change_scenario(&self) -> bool {
        self.policy.changes_scenario() || self.max_mirror_lag.is_some()
    }

    /// Returns whether a gate was given that [`Self::gates`] holds, or that can replace the gate of a recording.
    pub(crate) fn has_gate(&self) -> bool {
        self.gates.is_any() || self.max_outage_outside.is_some()
    }
}

/// The ids of the options that name an application's outputs.
const OUTPUTS: [&str; 2] = ["output_file", "output_topic"];

/// The options as the user typed them, from which reports build the commands that repeat a run.
#[derive(Debug, Default)]
pub(crate) struct Typed {
    subcommand: Command,
    /// The values of each option that was given, by its id.
    values: BTreeMap<String, Vec<String>>,
    /// Whether `--output-file` came before `--output-topic`. No other options depend on their order.
    pub(crate) is_file_first: bool,
}

impl Typed {
    fn read(root: &Command, matches: &ArgMatches) -> Self {
        let (mut command, mut matches) = (root, matches);
        // `scenarios import` is another name of `import`.
        while (std::ptr::eq(command, root) || command.get_name() == "scenarios")
            && let Some((name, inner)) = matches.subcommand()
            && let Some(subcommand) = command.find_subcommand(name)
        {
            (command, matches) = (subcommand, inner);
        }

        let mut values = BTreeMap::new();
        for id in matches.ids().map(clap::Id::as_str) {
            // The matches also list groups of options.
            let is_option = command.get_arguments().any(|option| option.get_id() == id);
            if is_option && matches.value_source(id) == Some(ValueSource::CommandLine) {
                let raw = matches.get_raw(id).into_iter().flatten();
                values.insert(id.to_owned(), raw.map(|value| value.to_string_lossy().into_owned()).collect());
            }
        }
        let has_outputs = OUTPUTS.iter().all(|id| values.contains_key(*id));
        let is_file_first = has_outputs && matches.index_of(OUTPUTS[0]) < matches.index_of(OUTPUTS[1]);
        Self { subcommand: command.clone(), values, is_file_first }
    }

    /// Returns the name of the subcommand.
    pub(crate) fn subcommand(&self) -> &str {
        self.subcommand.get_name()
    }

    /// Returns whether the option with this id was given, and does not merely have its default.
    pub(crate) fn has(&self, id: &str) -> bool {
        self.values.contains_key(id)
    }

    /// Returns the values of an option; none if it was not given.
    pub(crate) fn values(&self, id: &str) -> Vec<String> {
        self.values.get(id).cloned().unwrap_or_default()
    }

    /// Returns the words of those options of `T` that were given, except the ids in `all_but`.
    pub(crate) fn options<T: Args>(&self, all_but: &[&str]) -> Vec<String> {
        self.words(&T::augment_args(Command::new("")), all_but)
    }

    /// Returns the words of all options that were given, except the ids in `all_but`.
    pub(crate) fn all_options(&self, all_but: &[&str]) -> Vec<String> {
        self.words(&self.subcommand, all_but)
    }

    fn words(&self, command: &Command, all_but: &[&str]) -> Vec<String> {
        let mut words = Vec::new();
        let mut options = Vec::from_iter(command.get_arguments());
        options.sort_by_key(|option| !(self.is_file_first && option.get_id() == OUTPUTS[0]));
        for option in options {
            let id = option.get_id().as_str();
            let (Some(long), Some(values)) = (option.get_long(), self.values.get(id)) else { continue };
            if all_but.contains(&id) {
                continue;
            }

            if !option.get_action().takes_values() || values.is_empty() {
                words.push(format!("--{long}"));
            } else if option.is_require_equals_set() {
                words.push(format!("--{long}={}", values.join(",")));
            } else {
                words.extend(values.iter().flat_map(|value| [format!("--{long}"), value.clone()]));
            }
        }
        words
    }
}

#[test]
fn two_command_lines_of_one_process_share_nothing() {
    let read = |words: &[&str]| {
        let mut command = <super::args::Cli as clap::CommandFactory>::command();
        let matches = command.try_get_matches_from_mut(words).unwrap();
        Invocation::read(&command, &matches, Places::new()).unwrap()
    };
    let first = read(&["sim", "run", "--fault", "kill broker1", "--max-mirror-lag", "30s"]);
    let second = read(&["sim", "audit", "three-zones", "--offline"]);

    assert_eq!((first.faults.len(), first.max_mirror_lag, first.is_offline), (1, Some(Span::from_secs(30)), false));
    assert_eq!((second.faults.len(), second.max_mirror_lag, second.is_offline), (0, None, true));
    assert_eq!(second.typed.all_options(&[]), ["--offline"]);
}
