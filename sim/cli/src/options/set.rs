//! `--set KEY=VALUE`: overrides a setting of whatever scenario or cluster a command runs.
//!
//! Commands that accept `--cluster` get the flag from [`ClusterArgs`], where it also sets the variables of an imported
//! experiment. The others flatten [`SetArgs`].

use clap::Args;
use faultline_audit_core::unread;
use faultline_import::{Import, Remark};
use faultline_report::hosted::require_jars;
use faultline_scenario::Scenario;
use faultline_scenario::census::{self, Census};
use faultline_scenario::settings::{self, Difference};
use faultline_scenario::units::show_span;

use super::cluster::{Chosen, ClusterArgs, Reassignment};
use super::experiment;
use super::invocation::Invocation;
use crate::{Failure, input, output};

/// Section of `--help` for flags that change the scenario.
pub(crate) const HEADING: &str = "Changes to the scenario";

/// A key with its value.
type Pair = (String, String);

/// The names of overrides in errors and remarks. `sim compare` has flags of its own for them.
pub(crate) struct Wording<'a> {
    /// The flag that gave the Kafka version.
    pub version_flag: &'a str,
    /// The settings that came from `--vary`.
    pub varied: &'a [Pair],
    /// Label of the remark that lists the changes; `None` omits that remark.
    pub changed: Option<&'a str>,
}

impl Wording<'_> {
    pub(crate) const USUAL: Self = Self { version_flag: "--kafka-version", varied: &[], changed: Some("changed") };
}

/// The values that overrides change.
struct Subject<'a> {
    scenario: &'a mut Scenario,
    censuses: &'a mut [Census],
    remarks: &'a mut Vec<String>,
}

/// `--set` for commands that take a scenario but no cluster files.
#[derive(Clone, Debug, Default, Args)]
pub struct SetArgs {
    /// Override a setting, such as `--set min.insync.replicas=2` or `--set acks=1`. Repeatable; `sim scenarios
    /// settings` lists the keys.
    #[arg(long, value_name = "KEY=VALUE", value_parser = pair, help_heading = HEADING)]
    pub set: Vec<(String, String)>,
}

/// Parses `KEY=VALUE`. An empty value unsets an option.
pub(crate) fn pair(text: &str) -> Result<Pair, String> {
    let parts = text.split_once('=').filter(|(key, _)| !key.trim().is_empty());
    let (key, value) = parts.ok_or("expected KEY=VALUE, such as min.insync.replicas=2")?;
    Ok((key.to_owned(), value.to_owned()))
}

impl SetArgs {
    /// Applies the settings, and reports on standard error what they changed.
    ///
    /// # Errors
    /// A key or value is invalid for this scenario.
    pub(crate) fn apply(&self, scenario: Scenario, invocation: &Invocation) -> Result<Scenario, Failure> {
        self.apply_with(scenario, &mut [], invocation)
    }

    /// Like [`Self::apply`], and changes the scenario's censuses too.
    ///
    /// # Errors
    /// A key or value is invalid for this scenario.
    pub(crate) fn apply_with(
        &self,
        scenario: Scenario,
        censuses: &mut [Census],
        invocation: &Invocation,
    ) -> Result<Scenario, Failure> {
        if self.set.is_empty() {
            return Ok(scenario);
        }
        let changed = with_settings(&scenario, censuses, "--set", &self.set, invocation)?;
        output::print_stderr(describe("changed", &scenario, &changed));
        Ok(changed)
    }

    /// Returns the flags as typed, for follow-up commands.
    pub(crate) fn words(&self) -> Vec<String> {
        self.set.iter().flat_map(|(key, value)| ["--set".to_owned(), format!("{key}={value}")]).collect()
    }
}

/// Applies `pairs`, naming `flag` in an error.
///
/// # Errors
/// A key or value is invalid for this scenario.
fn with_settings(
    scenario: &Scenario,
    censuses: &mut [Census],
    flag: &str,
    pairs: &[Pair],
    invocation: &Invocation,
) -> Result<Scenario, Failure> {
    let before = censuses.to_vec();
    let changed = census::with_settings(scenario, censuses, pairs).map_err(|why| {
        // A setting may be valid only together with others, so blame the first whose removal helps. If several are
        // wrong, no removal does, and it is the one that gives the same error alone.
        let error_of = |pairs: &[Pair]| census::with_settings(scenario, &mut before.clone(), pairs).err();
        let is_only_mistake = |at: &usize| error_of(&[&pairs[..*at], &pairs[at + 1..]].concat()).is_none();
        let fails_alone = |at: &usize| error_of(&pairs[*at..=*at]).as_ref() == Some(&why);
        let culprit = (0..pairs.len()).find(is_only_mistake).or_else(|| (0..pairs.len()).find(fails_alone));
        match culprit.and_then(|at| invocation.setting_places.get(&pairs[at])) {
            Some(place) => Failure::Input(format!("{place}: set: {why}")),
            None => Failure::Input(format!("{flag} {why}")),
        }
    })?;
    require_jars(&changed).map_err(Failure::Input)?;
    Ok(changed)
}

/// Gives unread places their values, and returns warnings.
///
/// # Errors
/// A key or value is invalid for this scenario.
fn fill(
    scenario: &mut Scenario,
    censuses: &mut [Census],
    fills: &[Pair],
    invocation: &Invocation,
) -> Result<Vec<String>, Failure> {
    let refuse = |pair: &Pair, why: String| match invocation.setting_places.get(pair) {
        Some(place) => Failure::Input(format!("{place}: set: {why}")),
        None => Failure::Input(format!("--set {why}")),
    };
    for pair in fills {
        unread::check_fill(pair).map_err(|why| refuse(pair, why))?;
    }
    unread::fill(scenario, censuses, fills).map_err(|why| {
        let culprit = fills.iter().find(|(_, value)| why.contains(&format!("={value}")));
        refuse(culprit.unwrap_or(&fills[0]), why)
    })
}

/// Makes each override that hides a worse value the first assumption of the verdict.
fn report_hidden(Subject { scenario, censuses, remarks }: Subject<'_>, overrides: &[Pair]) {
    for (id, census) in scenario.cluster_ids().zip(censuses) {
        let cluster = scenario.seen_from(id);
        for (index, pair) in overrides.iter().enumerate() {
            let is_replaced = overrides[index + 1..].iter().any(|(key, _)| *key == pair.0);
            if let Some(sentence) = unread::hidden(&cluster, census, pair).filter(|_| !is_replaced) {
                let sentence = faultline_import::escape_controls(&sentence).into_owned();
                remarks.insert(0, format!("warning: {sentence}"));
                census.guesses.insert(0, sentence);
            }
        }
    }
}

/// Describes the effect of overrides in one line, including the values that changed as a consequence.
fn describe(label: &str, before: &Scenario, after: &Scenario) -> String {
    let mut differences = settings::differences(&[before, after]);
    if differences.iter().any(|it| it.key.ends_with("disk.bandwidth")) {
        differences.retain(|it| it.key != "layout.hosts");
    }
    let change = |Difference { key, values }: &Difference| {
        let [was, is] = [0, 1].map(|index| values[index].as_deref().unwrap_or("unset"));
        format!("{key}={is} (was {was})")
    };
    // Omit the known bugs if they follow from another change, such as that of the version, because the list is long.
    let (bugs, others): (Vec<_>, Vec<_>) = differences.iter().partition(|it| it.key.ends_with("known.bugs"));
    let mut changes: Vec<String> = if others.is_empty() { bugs } else { others }.into_iter().map(change).collect();
    let kafka = &after.cluster.kafka;
    if kafka.version != before.cluster.kafka.version {
        let listed = kafka.defects.iter().filter(|defect| !kafka.known_defects().has(*defect));
        changes.extend(listed.map(|defect| format!("the known bug {} stays enabled", defect.word())));
    }
    match changes.is_empty() {
        true if before.topology != after.topology => format!("{label}: the sites of hosts"),
        true => format!("{label}: nothing, the scenario already has these values"),
        false => format!("{label}: {}", changes.join("; ")),
    }
}

impl ClusterArgs {
    /// Returns whether any of the user's cluster files were given. Topics alone are not a cluster.
    pub(crate) fn has_files(&self, invocation: &Invocation) -> bool {
        !self.cluster.is_empty() && !self.has_only_topics(invocation)
            || !self.server_properties.is_empty()
            || self.mm2_properties.is_some()
    }

    /// Returns the scenario to run, with `--set` and the other overrides applied: the one called `named`, or else
    /// `default`. If the user passed configuration files, returns the cluster in those files, with the faults of the
    /// `named` scenario if there is one.
    ///
    /// # Errors
    /// There is no such scenario, a file cannot be read, or an override is invalid.
    pub(crate) fn choose(
        &self,
        named: Option<&str>,
        default: &str,
        invocation: &Invocation,
    ) -> Result<Chosen, Failure> {
        self.choose_as(named, default, &Wording::USUAL, invocation)
    }

    /// Like [`Self::choose`], with another wording of errors and remarks.
    pub(super) fn choose_as(
        &self,
        named: Option<&str>,
        default: &str,
        wording: &Wording<'_>,
        invocation: &Invocation,
    ) -> Result<Chosen, Failure> {
        if let Some(plan) = named.map(Reassignment::find).transpose()?.flatten() {
            return plan.choose(self, wording, invocation);
        }
        let is_experiment = named.map(experiment::File::find).transpose()?.flatten().is_some();
        let mut rest = self.without_flags(invocation);
        let flags = self.flags(invocation);
        let set = SetArgs { set: if is_experiment { Vec::new() } else { std::mem::take(&mut rest.onto.set) } };
        let mut chosen = rest.choose_as_written(named, default, invocation)?;
        chosen.words.extend(flags.iter().flat_map(|(flag, (_, value))| [(*flag).to_owned(), value.clone()]));
        chosen.words.extend(set.words());
        if self.has_files(invocation) {
            super::kafka_jars::revise_assumptions(&mut chosen.scenario, &mut chosen.remarks, invocation);
        }
        let mut before = chosen.scenario.clone();
        let source = named.unwrap_or(default);
        let has_source = !is_experiment
            && !self.has_files(invocation)
            && before.others.is_empty()
            && source != input::STANDARD_INPUT;
        // Unlike `--set kafka.version`, `--kafka-version` also applies that version's defaults. To do so, the scenario
        // must be parsed again from its source text.
        if let Some(release) = self.kafka_version.filter(|_| has_source && before.cluster.has_kafka()) {
            let scenario = input::scenario_in_release(source, &before.name, &release.to_string())
                .map_err(|why| Failure::Input(format!("{} {release}: {why}", wording.version_flag)))?;
            chosen.scenario = Scenario { description: before.description.clone(), ..scenario };
        }
        if self.has_only_topics(invocation) {
            before = self.with_topics(Import::of(before), invocation)?.scenario;
            chosen.adopt(self.with_topics(Import::new(chosen.scenario.clone(), chosen.censuses.clone()), invocation)?);
            chosen.words.extend(self.words_of_topics(invocation));
        }
        let Chosen { scenario, censuses, remarks, .. } = &mut chosen;
        self.apply_overrides(
            &before,
            Subject { scenario, censuses, remarks },
            &flags,
            is_experiment,
            wording,
            invocation,
        )?;
        Ok(chosen)
    }

    /// Applies `--set` to an imported scenario, and adds what changed to `remarks`.
    ///
    /// # Errors
    /// A key or value is invalid for this scenario.
    pub(crate) fn apply_set(
        &self,
        mut scenario: Scenario,
        censuses: &mut [Census],
        is_experiment: bool,
        remarks: &mut Vec<String>,
        invocation: &Invocation,
    ) -> Result<Scenario, Failure> {
        let before = scenario.clone();
        let subject = Subject { scenario: &mut scenario, censuses, remarks };
        self.apply_overrides(&before, subject, &[], is_experiment, &Wording::USUAL, invocation)?;
        if !censuses.is_empty() {
            faultline_import::drop_settled_factor(remarks, &*censuses);
        }
        Ok(scenario)
    }

    /// Applies the overrides to a command's own default scenario, and reports on standard error what they changed.
    ///
    /// # Errors
    /// An override is invalid, or a flag needs cluster files.
    pub(crate) fn apply_to_default(&self, scenario: Scenario, invocation: &Invocation) -> Result<Scenario, Failure> {
        if self.has_only_topics(invocation) {
            let what = "the files describe only topics; also pass your cluster's files, or name a scenario";
            return Err(Failure::Input(format!("--cluster: {what}")));
        }
        let mut rest = self.without_flags(invocation);
        rest.onto.set.clear();
        if rest.is_given(invocation) {
            // Called only for its error, which names the flag that needs cluster files.
            rest.choose_as_written(None, &scenario.name, invocation)?;
        }
        let mut remarks = Vec::new();
        let mut changed = scenario.clone();
        let subject = Subject { scenario: &mut changed, censuses: &mut [], remarks: &mut remarks };
        self.apply_overrides(&scenario, subject, &self.flags(invocation), false, &Wording::USUAL, invocation)?;
        remarks.iter().for_each(output::print_stderr);
        Ok(changed)
    }

    fn apply_overrides(
        &self,
        before: &Scenario,
        Subject { scenario, censuses, remarks }: Subject<'_>,
        flags: &[(&str, Pair)],
        is_experiment: bool,
        wording: &Wording<'_>,
        invocation: &Invocation,
    ) -> Result<(), Failure> {
        let mut pairs: Vec<Pair> = flags.iter().map(|(_, pair)| pair.clone()).collect();
        let (fills, overrides): (Vec<Pair>, Vec<Pair>) =
            self.onto.set.iter().cloned().partition(|(key, _)| key.contains('@'));
        for (key, value) in &overrides {
            // An experiment may have a variable with the name of a setting, such as `rate` or `retries`. The variable
            // takes precedence.
            match (is_experiment, scenario.is_setting(key)) {
                (true, false) => {}
                (true, true) if !key.contains('.') => remarks.push(format!(
                    "--set {key} sets a variable of the experiment; to change the setting, use a key with a dot, such as \
                     `producer.acks` or `workload.topics`"
                )),
                _ => pairs.push((key.clone(), value.clone())),
            }
        }
        if pairs.is_empty() && fills.is_empty() {
            return Ok(());
        }
        let fixed: Vec<Pair> = pairs.iter().filter(|pair| !wording.varied.contains(pair)).cloned().collect();
        let flag = match flags {
            [_] if pairs.len() == 1 && self.kafka_version.is_some() => format!("{}:", wording.version_flag),
            [(flag, _)] if pairs.len() == 1 => format!("{flag}:"),
            // A varied value is to blame for an error if the other settings are valid without it.
            _ if fixed.len() < pairs.len() && scenario.with_settings(&fixed).is_ok() => "--vary".to_owned(),
            _ => "--set".to_owned(),
        };
        let original = censuses.to_vec();
        if !fills.is_empty() {
            remarks.extend(
                fill(scenario, censuses, &fills, invocation)?.iter().map(|warning| format!("warning: {warning}")),
            );
        }
        if self.has_files(invocation) {
            report_hidden(Subject { scenario, censuses, remarks }, &fixed);
        }
        *scenario = with_settings(scenario, censuses, &flag, &pairs, invocation)?;
        if self.has_files(invocation) {
            scenario.note_unusable_offsets(censuses);
        }
        for (was, is) in original.iter().zip(&*censuses) {
            for settled in was.unread.iter().filter(|old| !is.unread.iter().any(|open| open.place == old.place)) {
                remarks.retain(|remark| !remark.ends_with(&settled.to_string()));
            }
            for settled in was.guesses.iter().filter(|guess| !is.guesses.contains(guess)) {
                let assumption = Remark::of_guess(settled).to_string();
                remarks.retain(|remark| *remark != assumption);
            }
        }
        let has_other_topics = original.iter().zip(&*censuses).any(|(was, is)| was.topics != is.topics);
        remarks.extend(wording.changed.map(|label| match has_other_topics && before == scenario {
            true => format!("{label}: only topics outside the workload, which `sim audit` checks"),
            false => describe(label, before, scenario),
        }));
        Ok(())
    }

    /// Returns a copy of these arguments without the flags that [`Self::flags`] lists, and without topics that come
    /// without a cluster.
    fn without_flags(&self, invocation: &Invocation) -> Self {
        if self.has_files(invocation) {
            return self.clone();
        }
        Self {
            kafka_version: None,
            zookeeper_version: None,
            replication_factor: None,
            wan: None,
            broker_start_up: None,
            ..if self.has_only_topics(invocation) { self.without_topics() } else { self.clone() }
        }
    }

    /// Returns the flags that are shorthand for `--set` on a scenario. If cluster files are given, the importer handles
    /// these flags instead.
    fn flags(&self, invocation: &Invocation) -> Vec<(&'static str, Pair)> {
        let flags = [
            ("--kafka-version", "kafka.version", self.kafka_version.map(|version| version.to_string())),
            ("--zookeeper-version", "zookeeper.version", self.zookeeper_version.map(|version| version.to_string())),
            ("--replication-factor", "replication.factor", self.replication_factor.map(|factor| factor.to_string())),
            ("--wan", "wan", self.wan.map(show_span)),
            (
                "--broker-start-up",
                "supervisor.broker_start_up",
                self.broker_start_up.map(|(low, high)| format!("{}..{}", show_span(low), show_span(high))),
            ),
        ];
        let given = flags.into_iter().filter_map(|(flag, key, value)| Some((flag, (key.to_owned(), value?))));
        if self.has_files(invocation) { Vec::new() } else { given.collect() }
    }
}
