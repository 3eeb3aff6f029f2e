//! The admin client of each cluster.

use anyhow::Result;
use faultline_jvm::{Event, Program};
use faultline_run::whole::Status;
use faultline_scenario::deployment::Process;
use faultline_types::guest::Phase;

use super::deployer::{Context, Part};
use super::layout::Layout;

#[derive(Clone, Debug)]
pub(super) struct Admins;

impl Admins {
    pub(super) fn new(_: &Layout) -> Self {
        Self
    }
}

impl Part for Admins {
    fn program(&self, _: &Process, _: &Layout) -> Program {
        Program { commands: vec![vec!["faultline.deployer.Idle".to_owned()]], ..Program::default() }
    }

    fn handle(&mut self, _: &Process, _: Event, _: &mut Context<'_>) -> Result<()> {
        Ok(())
    }

    fn enter_phase(&mut self, _: Phase, _: &mut Context<'_>) {}

    fn status(&self, _: &Process) -> Status {
        Status::default()
    }
}
