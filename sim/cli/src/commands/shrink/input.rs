//! The failing run that `sim shrink` starts from.

use std::path::PathBuf;

use faultline_bridge::inventory::{Inventory, Transport, draft};
use faultline_bridge::observe::notes::Note;
use faultline_bridge::plan::fit::{Fitted, fit, leave_to_observer};
use faultline_bridge::plan::{as_applied, compile};
use faultline_record::record::{Outcome, RecordedViolation};
use faultline_record::shrink::Case;
use faultline_record::writer::ledger;
use faultline_report::diff;
use faultline_report::hosted::is_hosted;
use faultline_report::recording::ReplayFile;
use faultline_report::recording::shrinking::when;
use faultline_report::result::gates::{Gates, OUTSIDE_GATE, is_gate};
use faultline_scenario::fault::Fault;
use faultline_scenario::{Scenario, Seeds, library};

use super::files::Destination;
use super::{SHRUNK_SUFFIX, ShrinkArgs};
use crate::Failure;
use crate::commands::replay::confirm;
use crate::input::{self, replay_file};
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::options::plan::{self, Plan};

/// The failing run to shrink.
pub(super) struct ShrinkInput {
    pub case: Case,
    pub file: Option<ReplayFile>,
    /// The gates of the command line, or else that of the replay file.
    pub gates: Gates,
    /// Whether the command line has `--max-outage-outside`.
    has_outside_gate: bool,
    /// Description of the run, for messages.
    pub what: String,
    /// The changes without which the recorded scenario could not be written as a scenario file.
    pub adjustments: Vec<String>,
    /// The user's own scenario, whose servers and settings real hosts have.
    pub origin: Option<Scenario>,
    /// The changes without which real hosts could not apply the faults.
    substitutes: Vec<String>,
}

impl ShrinkInput {
    /// Returns `None` if the failure of a replay file does not recur on the jars.
    pub(super) fn read(args: &ShrinkArgs, gates: &Gates, invocation: &Invocation) -> Result<Option<Self>, Failure> {
        let jobs = crate::campaign::threads(args.jobs);
        if let Some(name) = &args.scenario {
            let mut scenario = args.set.apply(input::scenario(name)?, invocation)?;
            plan::change(&mut scenario, &args.changes, invocation)?;
            invocation.jars.host(&mut scenario)?;
            let seed = args.seed.unwrap_or_default();
            let seeds = Seeds { start_up: args.start_up_seed.unwrap_or(seed), faults: seed };
            let plan = Plan::new(scenario, seeds);
            invocation.jars.start(&plan.scenario, &plan.schedule, jobs)?;
            return Self::new(&plan, None, gates).map(Some);
        }
        let path =
            args.file.as_deref().ok_or_else(|| Failure::Input("expected a replay file or --scenario".to_owned()))?;
        let has_changes = args.changes.is_any() || invocation.gates_change_scenario() || !args.set.set.is_empty();
        let file = replay_file::refuse_changes(replay_file::open(path)?, None, has_changes)?;
        let mut file = replay_file::refuse_session(file)?;
        replay_file::bound_outage_outside(&mut file, invocation.max_outage_outside)?;
        if !confirm::replace(&mut file, jobs, invocation)? {
            return Ok(None);
        }

        let mut input = Self::new(&file.plan(), Some(file), gates)?;
        if invocation.max_outage_outside.is_some() {
            (input.gates, input.has_outside_gate) = (*gates, true);
        }
        Ok(Some(input))
    }

    pub(super) fn new(plan: &Plan, file: Option<ReplayFile>, gates: &Gates) -> Result<Self, Failure> {
        gate::check(gates, &plan.scenario)?;
        let gates = file.as_ref().filter(|_| !gates.is_any()).map_or(*gates, |file| file.gates);
        let what = format!("{} (seed {})", plan.scenario.name, plan.seeds);
        let original = Case::new(&plan.scenario, plan.seeds, &plan.schedule);
        // The result is a scenario file, so start from one. It cannot express every older recording: a Kafka version,
        // for example, now has the bugs that were discovered since.
        let scenario = plan::read_back(&original.scenario, &format!("{what} cannot be written as a scenario file"))?;
        let adjustments = diff::changes(&original.scenario, &scenario);

        let mut origin = file.as_ref().and_then(|file| file.origin.clone());
        // A built-in scenario has no real hosts, and the other kinds cannot be restored.
        let is_own = library::find(scenario.name.trim_end_matches(SHRUNK_SUFFIX)).is_err();
        if origin.is_none() && is_own && scenario.others.is_empty() && scenario.guests.is_empty() {
            origin = Some(scenario.clone());
        }
        Ok(Self {
            case: Case { scenario, ..original },
            origin,
            file,
            gates,
            has_outside_gate: false,
            what,
            adjustments,
            substitutes: Vec::new(),
        })
    }

    /// Replaces the faults with those that `sim bridge run` would apply with a complete inventory.
    pub(super) fn fit_real_hosts(&mut self) -> Result<(), Failure> {
        let Case { scenario, seeds } = &self.case;
        crate::guests::refuse(scenario, "--real-hosts", "they exist only in the simulation")?;
        let inventory = Inventory::parse("the template", &draft(scenario, Transport::Ssh));
        let inventory = inventory.map_err(|errors| input::list(&errors))?;
        let Fitted { schedule, inventory, mut notes, .. } = fit(scenario, &super::schedule(&self.case), &inventory);
        let mut plan = compile(scenario, &schedule, &inventory).map_err(|errors| input::list(&errors))?;
        leave_to_observer(&mut plan, &schedule, &inventory);
        notes.extend(plan.refused.iter().map(|it| Note::Skipped.line(&format!("{}: {}", it.text, it.reason))));
        let applied = as_applied(&schedule, &plan);
        if applied.faults.iter().any(|it| matches!(it.fault, Fault::HostCrash { .. }) && !schedule.faults.contains(it))
        {
            notes.push(Note::Substitute.line("a host crash keeps the unflushed data"));
        }

        self.case = Case::new(scenario, *seeds, &applied);
        self.substitutes = notes;
        Ok(())
    }

    /// Formats the adjustments and the substitutes as paragraphs; empty if there are none.
    pub(super) fn adjustment_notice(&self) -> String {
        let paragraph = |heading: &str, lines: &[String]| {
            if lines.is_empty() { String::new() } else { format!("{heading}\n  {}\n\n", lines.join("\n  ")) }
        };
        let heading = "A scenario file cannot express the recorded scenario, so shrinking starts with these changes:";
        paragraph(heading, &self.adjustments) + &paragraph("Real hosts need these changes:", &self.substitutes)
    }

    /// Returns the files to write.
    pub(super) fn out(&self, args: &ShrinkArgs) -> Result<Destination, Failure> {
        // A run on Kafka's code has a file of its own, and must not replace the model's result.
        let hosted =
            self.file.as_ref().filter(|file| is_hosted(&file.record.scenario)).map(|file| PathBuf::from(&file.path));
        let mut sibling = match hosted.as_ref().or(args.file.as_ref()) {
            Some(file) => file.with_extension("").into_os_string(),
            None => format!("{}-{}", self.case.scenario.name, self.case.seeds.faults).into(),
        };
        sibling.push(".min.flt");
        let out = args.out.clone().unwrap_or_else(|| PathBuf::from(sibling));
        if out.extension().is_some_and(|extension| extension == "yaml") {
            let what = "expected the name of a replay file, such as small.flt; the scenario file is written next to it";
            return Err(Failure::Input(format!("--out {}: {what}", out.display())));
        }
        if args.out.is_none() {
            ledger::add_output("the result", &out)?;
        }
        let out = Destination::new(&out, args.out.as_ref().and(args.file.as_deref()))?;
        ledger::add_output("the shrunk scenario", &out.scenario)?;
        out.check_replaceable()?;
        Ok(out)
    }

    /// Returns the violation to preserve, or the reason why `outcome` lacks it.
    pub(super) fn violation<'a>(&self, outcome: &'a Outcome) -> Result<&'a RecordedViolation, String> {
        let recorded = self.file.as_ref().and_then(|file| file.record.outcome.violation.as_ref());
        let recorded =
            recorded.filter(|violation| !is_gate(&violation.law) || gate::named(&violation.law) == Ok(self.gates));
        // The command line may have replaced the limit that the recorded run missed.
        let recorded = recorded.filter(|it| it.law != OUTSIDE_GATE || !self.has_outside_gate);
        let has_gate = self.gates.is_any() || self.has_outside_gate;
        let found = match &outcome.violation {
            Some(violation) if recorded.is_none_or(|recorded| recorded.law == violation.law) => return Ok(violation),
            Some(violation) => format!("it violates {}", when(violation, &self.case.scenario)),
            None if has_gate => "no invariant, expectation or gate failed".to_owned(),
            None => "no invariant or expectation failed".to_owned(),
        };
        Err(match recorded {
            _ if !self.substitutes.is_empty() => {
                format!("{}: nothing to shrink: with these changes, {found}", self.what)
            }
            Some(recorded) => {
                format!("{}: the recorded run violated {}, but with this build {found}", self.what, recorded.law)
            }
            None if has_gate => format!("{}: nothing to shrink: {found}", self.what),
            None => format!(
                "{}: nothing to shrink: {found}\nTo shrink its impact, pass a gate such as --deny split-brain or \
                 --max-outage 30s.",
                self.what
            ),
        })
    }
}
