//! `sim serve --fixture`: the session of one test, or of several in turn. The fixtures in `sim/fixtures` only start it,
//! call its API and report the tests' outcomes.

use std::collections::BTreeSet;
use std::io::{self, BufRead, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::mpsc;
use std::thread::JoinHandle;

use clap::Args;
use faultline_gateway::session::{Recording, Session};
use faultline_harness::fixture::{Answer, Ending, Error, Rules, Test};
use faultline_report::result::gates::Gates;
use faultline_types::id::FaultId;
use faultline_types::time::Span;
use serde_json::json;

use super::args::ServeArgs;
use crate::commands::report::{self, ReportArgs};
use crate::options::args::Format;
use crate::options::invocation::Invocation;
use crate::{Exit, Failure, output};

const HEADING: &str = "Test fixtures";
/// The newest version of the protocol in `docs/reference/gateway.md`.
const PROTOCOL: u32 = 3;
/// Maximum number of bytes of a line that are kept. The name of a parameterised test can be very long.
const MAX_LINE: u64 = 10_000;
/// Longest wait for a shared cluster's recovery between two tests. TCP may retransmit 120 s late.
const RECOVERY: Span = Span::from_secs(180);

#[derive(Debug, Default, Args)]
pub(crate) struct FixtureArgs {
    /// Serve a healthy cluster to the test with this name. The session ends with the test's outcome on standard input,
    /// or with the parent process. Lost records, stopped clients and the like then fail it, unless you give `--fail-on`.
    #[arg(long, value_name = "TEST", allow_hyphen_values = true, help_heading = HEADING)]
    #[arg(conflicts_with_all = ["command", "format"])]
    pub(super) fixture: Option<String>,
    /// The version of the protocol that the fixture needs.
    #[arg(long, value_name = "N", requires = "fixture", value_parser = protocol, help_heading = HEADING)]
    fixture_protocol: Option<u32>,
    /// The directory for the replay file and the HTML report of a failed test.
    #[arg(long, value_name = "DIR", default_value = "faultline-failures", requires = "fixture")]
    #[arg(overrides_with = "out_dir", help_heading = HEADING)]
    out_dir: PathBuf,
}

fn protocol(text: &str) -> Result<u32, String> {
    let why = || format!("this build supports up to {PROTOCOL}; install the Faultline that the fixture came with");
    text.parse().ok().filter(|version| (1..=PROTOCOL).contains(version)).ok_or_else(why)
}

impl FixtureArgs {
    /// Returns whether a test without faults gets a plain broker.
    pub(super) fn is_plain(&self) -> bool {
        self.fixture_protocol >= Some(2)
    }
}

/// The tests of a session.
pub(super) struct Fixture {
    name: String,
    rules: Rules,
    lines: mpsc::Receiver<String>,
    /// The time at which the current test began, and the session until then if it is not the first.
    began: Span,
    before: Option<Recording>,
    /// The lowest id of a fault that the current test has begun. Earlier faults outlive it.
    first_own_fault: FaultId,
    /// The faults that were active when it began.
    inherited: BTreeSet<FaultId>,
    state: State,
}

enum State {
    Testing,
    /// A test has ended. Its replay has a thread, since clients that outlive the test must still be served.
    Replaying(JoinHandle<Answer>),
    /// The next test waits for the cluster to recover.
    Recovering {
        boundary: Boundary,
        answer: Answer,
        next_check: Span,
        deadline: Span,
    },
    Ended(Box<Test>),
}

/// The point of a test at which the fixture waits for an answer.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Boundary {
    Begin,
    End,
}

impl Fixture {
    /// Begins to wait for the end of a test; `None` without `--fixture`.
    pub(super) fn start(
        own: &FixtureArgs,
        args: &ServeArgs,
        gates: &Gates,
        invocation: &Invocation,
    ) -> io::Result<Option<Self>> {
        let Some(name) = own.fixture.clone() else { return Ok(None) };
        let (sender, lines) = mpsc::sync_channel(1);
        // The system closes the pipe however the parent ends.
        std::thread::Builder::new()
            .spawn(move || while read_line().is_some_and(|line| sender.send(line).is_ok()) {})?;
        let rules = Rules {
            is_plain: own.is_plain(),
            has_own_rules: args.gate.fail_on.is_some(),
            is_verbose: args.verbose,
            seed: args.seed,
            gates: *gates,
            directory: std::path::absolute(&own.out_dir)?,
            policy: invocation.policy.clone(),
            write_page,
        };
        Ok(Some(Self {
            name,
            rules,
            lines,
            began: Span::ZERO,
            before: None,
            first_own_fault: FaultId(0),
            inherited: BTreeSet::new(),
            state: State::Testing,
        }))
    }

    /// Handles the beginning and the end of a test, and prepares the cluster for the next.
    pub(super) fn poll(&mut self, session: &mut Session) -> io::Result<()> {
        let now = session.elapsed();
        self.state = match std::mem::replace(&mut self.state, State::Testing) {
            State::Testing => match self.lines.try_recv() {
                Ok(line) => self.on_line(&line, session)?,
                Err(mpsc::TryRecvError::Empty) => State::Testing,
                Err(mpsc::TryRecvError::Disconnected) => self.on_line("", session)?,
            },
            State::Replaying(thread) if thread.is_finished() => {
                let answer = thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
                self.reply_once_recovered(Boundary::End, answer, session)?
            }
            State::Recovering { boundary, mut answer, next_check, deadline } if now >= next_check => {
                match session.check_recovery_from(self.first_own_fault) {
                    Ok(()) => self.reply(boundary, &answer, session)?,
                    Err(state) if now < deadline => {
                        State::Recovering { boundary, answer, next_check: now + state.retry_in, deadline }
                    }
                    Err(state) => {
                        answer.reject(&format!("the shared cluster did not recover for the next test: {}", state.why));
                        self.reply(boundary, &answer, session)?
                    }
                }
            }
            state => state,
        };
        Ok(())
    }

    fn on_line(&mut self, line: &str, session: &mut Session) -> io::Result<State> {
        let (word, name) = line.split_once(' ').map_or((line, None), |(word, name)| (word, Some(name)));
        if word == "begin" {
            self.first_own_fault = session.next_fault_id();
            return self.reply_once_recovered(Boundary::Begin, Answer::default(), session);
        }

        let ending = Ending::parse(word);
        // The end of a shared cluster is not a test, so it needs no client.
        let is_test = matches!(ending, Ending::Passed | Ending::Failed) && (name.is_some() || self.before.is_none());
        let test = Test {
            name: name.unwrap_or(&self.name).to_owned(),
            ending,
            has_faults: !self.inherited.is_empty() || session.has_faults_since(self.began),
            lacks_client: is_test && !session.has_clients_since(self.began),
            groups: session.groups_active_since(self.began),
            began: self.began,
            before: self.before.take(),
        };
        if name.is_none() || !self.rules.is_plain {
            return Ok(State::Ended(Box::new(test)));
        }
        if let Some(answer) = self.rules.without_replay(&test) {
            return self.reply(Boundary::End, &answer, session);
        }

        let (rules, recording) = (self.rules.clone(), session.recording());
        session.heal_from(self.first_own_fault);
        Ok(State::Replaying(std::thread::Builder::new().spawn(move || rules.check(test, recording, |_| {}))?))
    }

    /// Replies at once, unless a fault has ended whose effects the next test should not meet.
    fn reply_once_recovered(&mut self, boundary: Boundary, answer: Answer, session: &Session) -> io::Result<State> {
        let had_own_faults = session.next_fault_id() > self.first_own_fault && session.has_faults_since(self.began);
        if had_own_faults || !self.inherited.is_subset(&session.active_faults()) {
            let now = session.elapsed();
            return Ok(State::Recovering { boundary, answer, next_check: now, deadline: now + RECOVERY });
        }
        self.reply(boundary, &answer, session)
    }

    fn reply(&mut self, boundary: Boundary, answer: &Answer, session: &Session) -> io::Result<State> {
        // A verdict covers the time since the previous one, so that a loss during a test's set-up is not missed.
        if boundary == Boundary::End {
            (self.began, self.before) = (session.elapsed(), Some(session.recording()));
        }
        self.inherited = session.active_faults();

        let mut out = output::stdout();
        writeln!(out, "{}", output::typed("test", json!({"passed": answer.has_passed(), "text": answer.full_text()})))?;
        out.flush().map(|()| State::Testing)
    }

    pub(super) fn has_ended(&self) -> bool {
        matches!(self.state, State::Ended(_))
    }

    /// Prints the last verdict.
    pub(super) fn finish(self, args: &ServeArgs, recording: Recording) -> Result<Exit, Failure> {
        let test = match self.state {
            State::Ended(test) => *test,
            // A signal, a limit or the API has ended the session.
            _ => Test { name: self.name, has_faults: !recording.schedule.faults.is_empty(), ..Test::default() },
        };
        let mut written = Vec::new();
        let answer = self.rules.check(test, recording, |session| {
            written.extend(args.result.iter().map(|path| super::write_json(path, &session.json())));
            let record = |path: &PathBuf| faultline_record::file::write(path, &session.record);
            written
                .extend(args.record.iter().map(|path| record(path).map_err(|error| Failure::Input(error.to_string()))));
        });

        let mut out = output::report(Format::Text);
        write!(out, "{}", answer.text)?;
        out.flush()?;
        let exit = if answer.is_rejected { Exit::Broken } else { Exit::Clean };
        Ok(exit.with_output_errors(written.into_iter().filter_map(Result::err).chain(answer.error.map(Failure::from))))
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        match error {
            Error::Input(why) => Self::Input(why),
            Error::Internal(why) => Self::Internal(anyhow::anyhow!(why)),
        }
    }
}

/// Writes the HTML report of a replay file, as `sim report` does.
fn write_page(replay: String, page: &Path, gates: &Gates) -> Result<(), Error> {
    let args = ReportArgs {
        run: Some(replay),
        cluster: Default::default(),
        seed: None,
        start_up_seed: None,
        keep_going: true,
        kind: report::Kind::Page,
        out: Some(page.to_owned()),
        exit_zero: true,
        cut: Default::default(),
        changes: Default::default(),
    };
    match report::write(&args, gates, &mut io::sink(), &Invocation::default()) {
        Ok(_) => Ok(()),
        Err(Failure::Input(why)) => Err(Error::Input(why)),
        Err(Failure::Internal(error)) => Err(Error::Internal(format!("{error:#}"))),
    }
}

/// Reads a line of standard input; `None` at its end, or if it cannot be read.
fn read_line() -> Option<String> {
    let (mut input, mut line) = (io::stdin().lock(), Vec::new());
    input.by_ref().take(MAX_LINE).read_until(b'\n', &mut line).ok()?;
    if *line.last()? != b'\n' {
        input.skip_until(b'\n').ok()?;
    }
    Some(String::from_utf8_lossy(&line).trim_end_matches(['\r', '\n']).to_owned())
}
