//! MirrorMaker's workers, and the records that they have mirrored.
//!
//! A worker is the release's `MirrorMaker`, and reports nothing. A reader in each broker of its two clusters reports
//! the committed records instead, so a fault of a worker or of a link does not distort the lag.

mod flow;
mod log;
mod properties;
mod readers;

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, bail};
use faultline_jvm::{Event, Program, data_path};
use faultline_run::whole::Status;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::hosted::whole::mirror_start::head_start;
use faultline_scenario::mirror::Mirror;
use faultline_types::guest::Phase;
use faultline_types::id::ProcessId;
use faultline_types::time::Span;
use serde_json::json;

use self::flow::Flow;
use self::readers::{Line, Report, Side};
pub(super) use self::readers::{add_readers, is_report};
use super::deployer::{Context, Part};
use super::layout::Layout;

const MIRROR_MAKER: &str = "org.apache.kafka.connect.mirror.MirrorMaker";
const FIRST_START: &str = "faultline.deployer.mirrors.FirstStart";
const PROPERTIES: &str = "mm2.properties";
/// The exit status of a JVM after SIGTERM.
const TERMINATED: i32 = 143;

/// The exceptions of a task that no fault explains.
const SETUP_ERRORS: [&str; 5] =
    ["ConfigException", "ClassNotFoundException", "NoClassDefFoundError", "UnsatisfiedLinkError", "IllegalAccessError"];

/// The mirrors of a run.
#[derive(Clone, Debug)]
pub(super) struct Mirrors {
    /// The flows, in the order of the scenario.
    flows: Vec<Flow>,
    /// The workers that have been started.
    started: BTreeSet<ProcessId>,
}

impl Mirrors {
    pub(super) fn new(layout: &Layout) -> Self {
        let flow = |(index, mirror)| Flow::new(&layout.scenario, mirror, first_worker(layout, index));
        Self { flows: layout.scenario.mirrors.iter().enumerate().map(flow).collect(), started: BTreeSet::new() }
    }

    fn handle_report(&mut self, text: &str, context: &mut Context<'_>) -> Result<()> {
        let Line::MirrorLog { reader, report } =
            serde_json::from_str(text).with_context(|| format!("cannot read the report {text}"))?;
        match &report {
            Report::Failed(why) => bail!("cannot observe a mirror: {why}"),
            Report::Crashed(trace) => {
                if let Some(line) = trace.lines().find(|line| SETUP_ERRORS.iter().any(|error| line.contains(error))) {
                    bail!("MirrorMaker cannot run with these properties and jars: {line}");
                }
            }
            _ => {}
        }

        let (index, side) = Side::of_reader(reader);
        let flow = self.flows.get_mut(index).context("a reader reports on an unknown mirror")?;
        for what in flow.handle(side, report) {
            context.out.observe(flow.worker, what);
        }
        Ok(())
    }
}

impl Part for Mirrors {
    fn program(&self, process: &Process, layout: &Layout) -> Program {
        let ProcessKind::Mirror { mirror: index, .. } = process.kind else { unreachable!("{process:?} is no worker") };
        let mirror = &layout.scenario.mirrors[index];
        let mut command = Vec::new();
        if !self.started.contains(&process.id) {
            let is_first = process.id == self.flows[index].worker;
            command.extend([FIRST_START.to_owned(), first_start(layout, mirror, is_first)]);
        }

        let host = layout.host(process.id);
        command.extend([MIRROR_MAKER.to_owned(), data_path(host, PROPERTIES)]);
        let files = vec![(PROPERTIES.to_owned(), properties::file(layout, mirror, host))];
        Program { files, commands: vec![command], ..Program::default() }
    }

    fn handle(&mut self, process: &Process, event: Event, context: &mut Context<'_>) -> Result<()> {
        match event {
            Event::Started => _ = self.started.insert(process.id),
            Event::Line(text) => self.handle_report(&text, context)?,
            // No fault explains this, so the jars or our properties are to blame.
            Event::Ended { status: Some(status) } if context.phase == Phase::WarmUp && status != TERMINATED => {
                bail!("MirrorMaker exited with status {status} during the warm-up; see its log");
            }
            _ => {}
        }
        Ok(())
    }

    fn enter_phase(&mut self, _: Phase, _: &mut Context<'_>) {}

    fn status(&self, _: &Process) -> Status {
        Status::default()
    }
}

fn first_worker(layout: &Layout, index: usize) -> ProcessId {
    let is_worker = |it: &&Process| matches!(it.kind, ProcessKind::Mirror { mirror, .. } if mirror == index);
    layout.deployment.processes.iter().find(is_worker).expect("a mirror has a worker").id
}

/// Returns the task of `FirstStart`.
fn first_start(layout: &Layout, mirror: &Mirror, is_first: bool) -> String {
    // A standby starts long after the topics exist, and perhaps while its source is down.
    let topics = if mirror.stands_by { BTreeSet::new() } else { properties::topics(&layout.scenario, mirror) };
    let delay = if is_first { Span::ZERO } else { head_start(&layout.scenario, mirror) };
    let source = json!({ "bootstrap.servers": layout.bootstrap(mirror.from) });
    json!({ "source": source, "topics": topics, "delay_ms": delay.as_ms() }).to_string()
}
