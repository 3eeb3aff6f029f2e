//! `sim explain`.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::Write;
use std::ops::ControlFlow;

use clap::Args;
use models::observation::Observed;
use models::time::Instant;
use replay::record::BrokenLaw;
use replay::story::apart::Story;
use replay::story::timeline::Line;
use scenarios::schedule::Schedule;

use super::args::Format;
use super::campaign::Work;
use super::plan::{self, Plan};
use super::{Exit, Failure, output, tell};
use crate::report::command::command;
use crate::report::text::{self, moment};
use crate::run::Run;
use crate::travel::cause::{self, Breach, Link};

/// More faults than this are not taken away one by one: `sim shrink` is for that.
const MOST_FAULTS: usize = 64;

/// `sim explain`.
#[derive(Debug, Args)]
pub struct ExplainArgs {
    /// The replay file of a failing run; or a scenario, by name or file.
    pub run: String,
    /// The seed, where it is a scenario.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Runs at a time; 0 is one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Settings to override.
    #[command(flatten)]
    pub set: super::set::SetArgs,
}

/// Tells what a breach takes, and how it came about.
///
/// # Errors
/// There is no such run, it broke nothing, or the output cannot be written.
pub(super) fn explain(args: &ExplainArgs) -> Result<Exit, Failure> {
    let plan = plan::named(&args.run, args.seed, &args.set)?;
    let (broken, lines) = told(&plan);
    let Some(broken) = broken else {
        let what = "every law and expectation holds: there is nothing to explain";
        return Err(Failure::Input(format!("{} (seed {}): {what}", plan.scenario.name, plan.seeds)));
    };
    let start = Instant::ZERO + plan.scenario.phases.warm_up;
    let mut out = output::report(Format::Text);
    writeln!(out, "{} (seed {})", plan.scenario.name, plan.seeds)?;
    writeln!(out, "BROKEN {} at {} s: {}", broken.law, moment(broken.at, start), broken.what)?;
    if let Some(law) = models::laws::Law::named(&broken.law) {
        writeln!(out, "  the law    {}", law.says())?;
    }
    let (needed, interrupted) = needed(&plan, &broken.law, args.jobs)?;
    write!(out, "{}", faults(&plan, &needed))?;
    let chain = chain(&plan, &broken);
    write!(out, "{}", story(&plan, &needed, &chain, &lines, &broken))?;
    writeln!(out, "\nWhat next")?;
    let seed = plan.seeds.faults.to_string();
    let words = if plan::is_replay(&args.run) { vec![&*args.run] } else { vec![&*args.run, "--seed", &seed] };
    let set = args.set.words();
    let words: Vec<&str> = words.into_iter().chain(set.iter().map(String::as_str)).collect();
    writeln!(out, "  look at it       {}", command([&["report"], &words[..]].concat()))?;
    Ok(interrupted.unwrap_or(Exit::Broken))
}

/// What led to the breach since the first fault.
fn chain(plan: &Plan, broken: &BrokenLaw) -> Vec<Link> {
    let mut run = plan.begin();
    let first = plan.schedule.faults.iter().map(|timed| run.start() + timed.at).min();
    let nobody = &mut |_: &Observed| {};
    run.advance_to(first.map_or(run.start(), |first| first.min(broken.at)), nobody, &mut |_| ControlFlow::Continue(()));
    let breach = if models::laws::Law::named(&broken.law).is_some() { Breach::Law } else { Breach::Loss };
    cause::of_breach(run, breach)
}

/// What the run broke first, and its story.
fn told(plan: &Plan) -> (Option<BrokenLaw>, Vec<Line>) {
    let run = plan.begin();
    let mut story = Story::new(run.deployment());
    let (finished, _) = tell::finish(run, &mut |seen: &Observed| story.observe(seen));
    (finished.outcome.violation, story.finish(finished.outcome.ended, &finished.mirrors))
}

/// What the faults of a schedule have to do with a breach.
struct Needed {
    /// Those without which the law holds, by their place in the schedule.
    each: BTreeSet<usize>,
    /// Whether these are enough. If not, it takes some of the others too, whichever.
    is_enough: bool,
}

/// Which faults it takes; nothing where nobody asked.
fn needed(plan: &Plan, law: &str, jobs: usize) -> Result<(Option<Needed>, Option<Exit>), Failure> {
    let faults = &plan.schedule.faults;
    if faults.len() > MOST_FAULTS {
        return Ok((None, None));
    }
    let work = Work::new(faults.len() as u64, jobs)?;
    let tried = work.map(0..faults.len() as u64, |without| {
        let mut schedule = plan.schedule.clone();
        schedule.faults.remove(without as usize);
        breaks(plan, &schedule, law)
    });
    let interrupted = work.end();
    if interrupted.is_some() {
        return Ok((None, interrupted));
    }
    let each: BTreeSet<_> = tried.into_iter().filter(|(_, breaks)| !breaks).map(|(fault, _)| fault as usize).collect();
    let mut alone = plan.schedule.clone();
    let mut places = 0..;
    alone.faults.retain(|_| places.next().is_some_and(|place| each.contains(&place)));
    // With all faults it breaks, and with one less than all it was tried.
    let is_enough = faults.len() <= each.len() + 1 || breaks(plan, &alone, law);
    Ok((Some(Needed { each, is_enough }), None))
}

fn breaks(plan: &Plan, schedule: &Schedule, law: &str) -> bool {
    let run = Run::new(plan.scenario.clone(), plan.seeds, schedule);
    let finished = run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
    finished.outcome.violation.is_some_and(|broken| broken.law == law)
}

fn faults(plan: &Plan, needed: &Option<Needed>) -> String {
    let mut out = String::from("\nWhat it takes\n");
    let Some(needed) = needed else {
        let _ = writeln!(out, "  {} faults; `sim shrink` finds the fewest", plan.schedule.faults.len());
        return out;
    };
    if plan.schedule.faults.is_empty() {
        out.push_str("  no fault at all\n");
    }
    let other = if needed.is_enough { "not needed" } else { "one of these" };
    for (place, timed) in plan.schedule.faults.iter().enumerate() {
        let part = if needed.each.contains(&place) { "needed" } else { other };
        let _ = writeln!(out, "  {part:<12} {}", text::fault(timed, &plan.scenario));
    }
    out
}

/// The chain from the first fault that counts, with what the story says of the same moments.
fn story(plan: &Plan, needed: &Option<Needed>, chain: &[Link], lines: &[Line], broken: &BrokenLaw) -> String {
    let start = Instant::ZERO + plan.scenario.phases.warm_up;
    let counts = |place: &usize| needed.as_ref().is_none_or(|needed| !needed.is_enough || needed.each.contains(place));
    let faults = || plan.schedule.faults.iter().enumerate().filter(|(place, _)| counts(place)).map(|(_, timed)| timed);
    let since = faults().map(|timed| start + timed.at).min().unwrap_or(start);
    let chain: Vec<&Link> = chain.iter().filter(|link| link.at >= since).collect();
    let mut out = String::from("\nHow it came about (in seconds from the end of start-up)\n");
    let deployment = plan.scenario.deployment();
    let mut told: Vec<(Instant, u8, String)> = Vec::new();
    for link in &chain {
        let from = link.from.map_or_else(String::new, |from| format!("{}: ", deployment.name(from)));
        told.push((link.at, 1, format!("{:<10} <- {from}{}", deployment.name(link.process), link.what)));
    }
    let names: Vec<String> = faults().map(|timed| timed.id.to_string()).collect();
    for line in lines.iter().filter(|line| line.at >= since && line.at <= broken.at) {
        // `f0 begins: ...`, `f0, f3 end`.
        let mut said = line.text.split([' ', ',']).take_while(|word| !word.starts_with("begin"));
        let is_fault = line.topic == "fault" && said.any(|word| names.iter().any(|name| name == word));
        let is_loss = line.topic == "LOSS";
        let is_on_the_way = chain.iter().any(|link| line.at == link.at) && line.topic != "monitor";
        // Where no chain leads to the breach, the whole story is the answer.
        if is_fault || is_loss || is_on_the_way || chain.is_empty() && line.topic != "monitor" {
            told.push((line.at, if is_fault { 0 } else { 2 }, format!("{:<10} {}", line.topic, line.text)));
        }
    }
    told.sort_by_key(|(at, rank, _)| (*at, *rank));
    for (at, _, text) in told {
        let _ = writeln!(out, "  {:>10}  {text}", moment(at, start));
    }
    let _ = writeln!(out, "  {:>10}  {:<10} {}", moment(broken.at, start), "BROKEN", broken.law);
    out
}

#[test]
fn of_faults_that_can_stand_in_for_one_another_none_is_called_needless() {
    let scenario = scenarios::Scenario::library("kill-everything").unwrap();
    let plan = Plan::new(scenario, scenarios::Seeds::from(0));
    let told = |is_enough| faults(&plan, &Some(Needed { each: BTreeSet::from([0]), is_enough }));
    let parts =
        |text: &str| ["needed       f0 ", "not needed   f1 ", "one of these f1 "].map(|part| text.contains(part));
    assert_eq!([parts(&told(true)), parts(&told(false))], [[true, true, false], [true, false, true]]);
}
