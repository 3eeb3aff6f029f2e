//! `sim replay FILE` with `--at`, `--until` or `--step`.

use std::io::{self, BufRead, IsTerminal, Write};

use faultline_analysis::timeline::per_cluster::RunTimeline;
use faultline_engine::kernel::trace::What;
use faultline_record::record::Checkpoint;
use faultline_report::recording::{ReplayFile, divergence};
use faultline_report::text;
use faultline_report::travel::board::moment;
use faultline_report::travel::event_text;
use faultline_report::travel::seek::{Head, NodeNoted, SNAPSHOTS, Tape};
use faultline_run::run::{Phase, Run};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

use super::ReplayArgs;
use crate::options::changes::length;
use crate::options::invocation::Invocation;
use crate::{Exit, Failure};

/// Number of upcoming events to show.
const LOOKAHEAD: usize = 8;

/// Parses a time relative to the end of the warm-up; a minus sign means before it.
///
/// # Errors
/// The text is not a time.
pub(super) fn parse_moment(text: &str, start: Instant) -> Result<Instant, String> {
    let (back, rest) = match text.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    };
    let span = length(rest).ok_or_else(|| {
        format!("{text}: expected a time relative to the end of the warm-up, such as 95.5s, 2m or -3s")
    })?;
    Ok(if back { Instant::ZERO + (start - Instant::ZERO).saturating_sub(span) } else { start + span })
}

/// Compares the checkpoints of a replay with the recorded ones.
struct Check<'a> {
    file: &'a ReplayFile,
    passed: usize,
    /// Time of the last checkpoint before the first difference.
    agreed_until: Instant,
    has_diverged: bool,
}

impl<'a> Check<'a> {
    fn new(file: &'a ReplayFile) -> Self {
        Self { file, passed: 0, agreed_until: Instant::ZERO, has_diverged: false }
    }

    fn pass(&mut self, found: Checkpoint) {
        self.has_diverged |= self.file.record.checkpoints.get(self.passed).is_some_and(|recorded| *recorded != found);
        if !self.has_diverged {
            self.agreed_until = found.at;
        }
        self.passed += 1;
    }

    /// Returns the exit status, and prints a warning if the run diverged from the recording.
    fn verdict(&self, out: &mut impl Write, invocation: &Invocation) -> io::Result<Exit> {
        if !self.has_diverged {
            return Ok(Exit::Clean);
        }
        let mut rows =
            vec![("Events", format!("The fingerprints differ after {}.", self.file.moment(self.agreed_until)))];
        rows.extend(divergence::advice(self.file, &invocation.typed.options::<ReplayArgs>(&[])));
        write!(out, "{}", divergence::notice(self.file, rows))?;
        // Only the build that recorded a run must repeat it.
        Ok(if self.file.is_of_this_build() { Exit::Internal } else { Exit::Clean })
    }
}

/// Jumps to each of `moments` and prints the state there.
///
/// # Errors
/// A time is invalid, or the output cannot be written.
pub(super) fn at(
    file: &ReplayFile,
    moments: &[String],
    out: &mut impl Write,
    invocation: &Invocation,
) -> Result<Exit, Failure> {
    let run = file.plan().begin();
    let start = run.start();
    let moments: Vec<_> =
        moments.iter().map(|text| parse_moment(text, start)).collect::<Result<_, _>>().map_err(flag("--at"))?;
    let mut check = Check::new(file);
    // Limit the number of snapshots: a few jumps do not justify the cost of many.
    let snapshots = (8 * moments.len()).clamp(2, SNAPSHOTS);
    let mut recording = Tape::record(run, snapshots, &mut |checkpoint| check.pass(checkpoint));
    let exit = check.verdict(out, invocation)?;
    for at in moments {
        if at > recording.end() {
            let end = moment(recording.end(), start);
            return Err(Failure::Input(format!("--at {}: the run ends at {end}", moment(at, start))));
        }
        recording.wind_to(at);
        place(&recording, out)?;
        state(recording.head(), out)?;
        ahead(&recording, out)?;
    }
    Ok(exit)
}

/// Prints the timeline up to a time, and the state at that point.
///
/// # Errors
/// The time is invalid, or the output cannot be written.
pub(super) fn until(
    file: &ReplayFile,
    until: &str,
    out: &mut impl Write,
    invocation: &Invocation,
) -> Result<Exit, Failure> {
    let run = file.plan().begin();
    let start = run.start();
    let until = parse_moment(until, start).map_err(flag("--until"))?;
    let mut run_timeline = RunTimeline::of(run.scenario());
    let mut head = Head::new(run);
    let mut check = Check::new(file);
    head.advance_to(until, &mut |seen: &Observed| run_timeline.observe(seen), &mut |checkpoint| check.pass(checkpoint));
    let exit = check.verdict(out, invocation)?;
    let now = head.run.now();
    write!(out, "{}", text::timeline(&run_timeline.finish(now, &[]), start))?;
    writeln!(out, "\nAt {} ({})", moment(now, start), phase(&head.run))?;
    state(&head, out)?;
    Ok(exit)
}

fn flag(name: &'static str) -> impl Fn(String) -> Failure {
    move |what| Failure::Input(format!("{name} {what}"))
}

fn phase(run: &Run) -> &'static str {
    match run.phase() {
        Phase::StartUp => "warm-up",
        Phase::Faults => "fault phase",
        Phase::Quiet => "recovery phase",
        Phase::LastRead { .. } if run.scenario().guests.is_empty() => "final read",
        Phase::LastRead { .. } => "final phase",
        Phase::Over { .. } => "the run is over",
    }
}

fn place(recording: &Tape, out: &mut impl Write) -> io::Result<()> {
    let Head { run, steps, .. } = recording.head();
    writeln!(out, "At {} ({}), step {steps} of {}", moment(run.now(), run.start()), phase(run), recording.steps())
}

fn state(head: &Head, out: &mut impl Write) -> io::Result<()> {
    write!(out, "{}", head.board.text(head.run.simulation(), head.run.start()))?;
    if head.run.is_broken() {
        writeln!(out, "  invariant    one has already been violated")?;
    }
    Ok(())
}

fn ahead(recording: &Tape, out: &mut impl Write) -> io::Result<()> {
    let next = recording.ahead(LOOKAHEAD, |noted| !matches!(noted.what, What::Effect(_)));
    writeln!(out, "{}", if next.is_empty() { "no more events" } else { "next" })?;
    print_position(recording.head(), &next, out)
}

fn print_position(head: &Head, happened: &[NodeNoted], out: &mut impl Write) -> io::Result<()> {
    let run = &head.run;
    for noted in happened {
        writeln!(out, "  {:>14}  {}", moment(noted.at, run.start()), event_text::noted(noted, run))?;
    }
    Ok(())
}

const HELP: &str = "\
n [COUNT]   next input to a process                           b [COUNT]   previous input
o [COUNT]   next observation                                  p [COUNT]   previous observation
+100ms      forward by a duration                             -5s         back by a duration
@95.5s      go to a time after the end of the warm-up         s           print the state
/TEXT       next observation that contains TEXT               ?TEXT       previous one
a           list the upcoming events                          q           quit
";

/// Steps through the run, reading commands from standard input.
///
/// # Errors
/// The input cannot be read, or the output cannot be written.
pub(super) fn step(file: &ReplayFile, out: &mut impl Write, invocation: &Invocation) -> Result<Exit, Failure> {
    let run = file.plan().begin();
    let start = run.start();
    let mut check = Check::new(file);
    let mut recording = Tape::record(run, SNAPSHOTS, &mut |checkpoint| check.pass(checkpoint));
    let exit = check.verdict(out, invocation)?;
    recording.wind_to(start);
    let input = io::stdin().lock();
    let prompt = if io::stdin().is_terminal() { "> " } else { "" };
    write!(out, "{HELP}")?;
    place(&recording, out)?;
    write!(out, "{prompt}")?;
    out.flush()?;
    for line in input.lines() {
        let line = line?;
        match line.trim() {
            "" => {}
            "q" | "quit" => break,
            "s" | "state" => {
                place(&recording, out)?;
                state(recording.head(), out)?;
            }
            "a" => ahead(&recording, out)?,
            "h" | "help" => write!(out, "{HELP}")?,
            command => {
                if let Err(what) = go(&mut recording, command, out)? {
                    writeln!(out, "{what}")?;
                }
            }
        }
        write!(out, "{prompt}")?;
        out.flush()?;
    }
    Ok(exit)
}

/// Executes a movement command. The inner result is an error message if the command is invalid.
fn go(recording: &mut Tape, command: &str, out: &mut impl Write) -> io::Result<Result<(), String>> {
    let is_input = |noted: &NodeNoted| matches!(noted.what, What::Input(_));
    let is_observed = |noted: &NodeNoted| matches!(noted.what, What::Observed(_));
    let run = recording.head().run.clone();
    let mentions = |text: &str, noted: &NodeNoted| is_observed(noted) && event_text::noted(noted, &run).contains(text);
    let (word, rest) = command.split_at(command.chars().next().map_or(0, char::len_utf8));
    let rest = rest.trim();
    match word {
        "n" | "b" | "o" | "p" => {
            let Ok(count) = (if rest.is_empty() { Ok(1u64) } else { rest.parse() }) else {
                return Ok(Err(format!("{command}: expected a number after `{word}`")));
            };
            let wanted =
                |noted: &NodeNoted| if matches!(word, "n" | "b") { is_input(noted) } else { is_observed(noted) };
            for _ in 0..count {
                let found = if matches!(word, "n" | "o") { recording.forward(wanted) } else { recording.back(wanted) };
                if !arrived(recording, found, out)? {
                    break;
                }
            }
        }
        "/" if !rest.is_empty() => {
            let found = recording.forward(|noted| mentions(rest, noted));
            arrived(recording, found, out)?;
        }
        "?" if !rest.is_empty() => {
            let found = recording.back(|noted| mentions(rest, noted));
            arrived(recording, found, out)?;
        }
        "+" | "-" | "@" => {
            let now = recording.head().run.now();
            let start = recording.head().run.start();
            let to = match (word, length(rest)) {
                ("+", Some(span)) => now + span,
                ("-", Some(span)) => Instant::ZERO + (now - Instant::ZERO).saturating_sub(span),
                ("@", _) => match parse_moment(rest, start) {
                    Ok(at) => at,
                    Err(what) => return Ok(Err(what)),
                },
                _ => return Ok(Err(format!("{command}: expected a duration, such as {word}100ms or {word}5s"))),
            };
            recording.wind_to(to);
            place(recording, out)?;
        }
        _ => return Ok(Err(format!("{command}: no such command\n{HELP}"))),
    }
    Ok(Ok(()))
}

fn arrived(recording: &Tape, found: Option<Vec<NodeNoted>>, out: &mut impl Write) -> io::Result<bool> {
    match &found {
        Some(happened) => print_position(recording.head(), happened, out)?,
        None => writeln!(out, "not found")?,
    }
    place(recording, out)?;
    Ok(found.is_some())
}
