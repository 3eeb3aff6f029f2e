//! Records each term of an active KRaft controller: its state at the start, and then what each step receives, changes
//! and answers.

mod messages;
mod state;

use std::collections::BTreeMap;

use faultline_cluster::kafka::Timer as KafkaTimer;
use faultline_cluster::kafka::kraft::KraftTimer;
use faultline_cluster::kafka::kraft::image::Image;
use faultline_cluster::kafka::kraft::server::{Controller, spec_of};
use faultline_cluster::kafka::protocol::{Body, Frame};
use faultline_cluster::messages::{Message, Timer};
use faultline_cluster::node::Node;
use faultline_run::run::Run;
use faultline_scenario::fault::Fault;
use faultline_scenario::operation::Operation;
use faultline_scenario::swarm::{Case, Profile};
use faultline_types::id::{ConnId, ProcessId};
use faultline_types::observation::Observation;
use faultline_types::process::{Effect, Input};
use lockstep::{Lines, Recorder, Step};
use serde::Serialize;
use serde_json::Value;

fn main() -> anyhow::Result<()> {
    lockstep::record::<Controllers>()
}

/// The terms in progress. A deposed controller can overlap with its successor.
#[derive(Debug, Default)]
struct Controllers(BTreeMap<ProcessId, Term>);

/// The state of an active controller after its last step.
#[derive(Debug, Default)]
struct Term {
    image: Image,
    next_offset: u64,
}

#[derive(Default, Serialize)]
struct Line {
    process: u16,
    at: u64,
    now: u64,
    wall: u64,
    /// The offsets of the records that the step wrote.
    start: u64,
    end: u64,
    /// Whether the node leads the quorum after the step, and whether its controller is active.
    leads: bool,
    active: bool,
    /// The configuration, in the first line of a term.
    #[serde(skip_serializing_if = "Option::is_none")]
    activation: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    input: Option<Value>,
    /// The id under which the answer to the input will appear.
    #[serde(skip_serializing_if = "Option::is_none")]
    request: Option<String>,
    /// The delay until the next run of the periodic task that is the input.
    #[serde(skip_serializing_if = "Option::is_none")]
    repeats_ns: Option<u64>,
    /// The offset after the last record that the step committed.
    #[serde(skip_serializing_if = "Option::is_none")]
    committed: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    changes: Option<Value>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    answers: BTreeMap<String, Value>,
}

impl Recorder for Controllers {
    const PROFILES: &[Profile] = &[Profile::Everything, Profile::Operations];

    /// Turns upgrades into rolling restarts, because a JVM holds only one release.
    fn adapt(case: &mut Case) {
        for timed in &mut case.schedule.faults {
            if let Fault::Step(step) = &mut timed.fault
                && let Operation::Roll(roll) = &mut step.operation
            {
                roll.version = None;
            }
        }
    }

    fn new(_: &Run, _: &mut Lines) -> Self {
        Self::default()
    }

    fn on_step(&mut self, step: &Step<'_>, lines: &mut Lines) {
        let Node::Controller(controller) = step.process else { return };
        if matches!(step.input, Input::Start) {
            self.0.remove(&step.id);
        }
        let was_active = self.0.contains_key(&step.id);
        let active = controller.is_active_controller();
        if !was_active && !active {
            return;
        }

        let term = self.0.entry(step.id).or_default();
        let end = controller.raft().next_offset();
        let mut line = Line {
            process: step.id.0,
            at: step.at.as_ns(),
            now: step.now.as_ns(),
            wall: step.wall.as_ns(),
            start: std::mem::replace(&mut term.next_offset, end),
            end,
            leads: controller.raft().leads(),
            active,
            ..Line::default()
        };
        if was_active {
            line.read_input(step, controller);
            line.read_effects(step);
        } else {
            line.activation = Some(state::activation(controller));
        }

        if !active {
            self.0.remove(&step.id);
        } else if line.start != end || !line.leads {
            line.changes = state::changes(&term.image, controller.metadata(), spec_of(controller));
            if line.changes.is_some() {
                term.image = controller.metadata().clone();
            }
        }

        // The other steps concern only the Raft client.
        let has_output = line.committed.is_some() || line.changes.is_some() || !line.answers.is_empty();
        if was_active != active || line.input.is_some() || has_output {
            lines.push(&line);
        }
    }
}

impl Line {
    fn read_input(&mut self, step: &Step<'_>, controller: &Controller) {
        match step.input {
            Input::Message {
                conn,
                message: Message::Kafka(Frame { correlation, body: Body::Request(request), .. }),
            } => {
                // The server closes a connection that was meant for another node, before the controller sees it.
                if step.effects.iter().any(|effect| matches!(effect, Effect::Close(closed) if closed == conn)) {
                    return;
                }
                self.input = faultline_hosted::wire::requests::request(request, controller.metadata());
                self.request = self.input.as_ref().map(|_| request_id(*conn, correlation));
            }
            Input::Timer { timer, .. } => self.input = kraft_timer(timer).and_then(messages::task),
            _ => {}
        }
    }

    fn read_effects(&mut self, step: &Step<'_>) {
        for effect in step.effects {
            match effect {
                Effect::Observe(Observation::MetadataCommitted { base_offset, records, .. }) => {
                    self.committed = Some(base_offset + records.len() as u64);
                }
                Effect::Send {
                    conn,
                    message: Message::Kafka(Frame { correlation, body: Body::Response(body), .. }),
                } => {
                    if let Some(answer) = messages::response(body) {
                        self.answers.insert(request_id(*conn, correlation), answer);
                    }
                }
                Effect::SetTimer { after, timer, .. } => {
                    if let Input::Timer { timer: fired, .. } = step.input
                        && kraft_timer(fired) == kraft_timer(timer)
                    {
                        self.repeats_ns = Some(after.as_ns());
                    }
                }
                _ => {}
            }
        }
    }
}

fn kraft_timer(timer: &Timer) -> Option<KraftTimer> {
    match timer {
        Timer::Kafka(KafkaTimer::Kraft(timer)) => Some(*timer),
        _ => None,
    }
}

fn request_id(conn: ConnId, correlation: &impl std::fmt::Display) -> String {
    format!("{}.{correlation}", conn.0)
}
