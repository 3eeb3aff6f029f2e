//! Records each broker's group coordinator: its inputs, its answers and its groups. See README.md.

mod answers;
mod inputs;
mod members;

use std::sync::{LazyLock, Mutex, MutexGuard};

use faultline_cluster::kafka::group::trace;
use faultline_cluster::node::Node;
use faultline_run::run::Run;
use faultline_scenario::swarm::{Case, Profile};
use faultline_types::id::ProcessId;
use faultline_types::process::{Effect, Input};
use faultline_types::time::Instant;
use lockstep::{Lines, Recorder, Step};
use serde::Serialize;
use serde_json::Value;

use self::inputs::{Entry, Journal};

/// Returns the journal, which the coordinators' listener fills during a step.
fn journal() -> MutexGuard<'static, Journal> {
    static JOURNAL: LazyLock<Mutex<Journal>> = LazyLock::new(Mutex::default);
    JOURNAL.lock().expect("a panic ends the program")
}

/// A broker's step in which its coordinator had inputs.
#[derive(Serialize)]
struct Line {
    at: Instant,
    now: Instant,
    wall: Instant,
    broker: ProcessId,
    input: Vec<Entry>,
    answers: Vec<Value>,
    /// Whether the step ends the process, as a failed write to its only disk does.
    exits: bool,
}

#[derive(Debug)]
struct Groups;

impl Recorder for Groups {
    const PROFILES: &[Profile] = &[Profile::Applications, Profile::Operations];

    fn adapt(case: &mut Case) {
        members::adapt(case);
    }

    fn new(run: &Run, _: &mut Lines) -> Self {
        *journal() = Journal::new(run.scenario().workload.groups().into_iter().collect());
        Self
    }

    fn on_step(&mut self, step: &Step<'_>, lines: &mut Lines) {
        if !matches!(step.process, Node::Broker(_)) {
            return;
        }
        let mut journal = journal();
        if matches!(step.input, Input::Start) {
            journal.restart(step.id);
        }

        let input = journal.take();
        let answers = answers::of(step.effects);
        if !input.is_empty() || !answers.is_empty() {
            let exits = step.effects.iter().any(|effect| matches!(effect, Effect::Exit { .. }));
            lines.push(&Line { at: step.at, now: step.now, wall: step.wall, broker: step.id, input, answers, exits });
        }
    }
}

fn main() -> anyhow::Result<()> {
    trace::listen(|event, view| journal().record(event, view));
    lockstep::record::<Groups>()
}
