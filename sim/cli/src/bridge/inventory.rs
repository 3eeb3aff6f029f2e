//! `sim bridge inventory`.

use std::io::Write;

use clap::{Args, ValueEnum};
use faultline_bridge::inventory::{Engine, Transport, draft};

use super::super::{Exit, Failure, input, output};

/// Arguments of `sim bridge inventory`.
#[derive(Debug, Args)]
pub struct InventoryArgs {
    /// A built-in scenario or a scenario file.
    pub scenario: String,
    /// Transport used to reach the hosts.
    #[arg(long, value_name = "WAY", default_value = "ssh")]
    pub over: OverArg,
}

/// Command-line form of [`Transport`].
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum OverArg {
    /// SSH, using your own SSH configuration.
    Ssh,
    /// Docker containers on this machine.
    Docker,
    /// Podman containers on this machine.
    Podman,
    /// Network namespaces on this machine.
    Netns,
    /// Kubernetes pods, through Chaos Mesh.
    Kubernetes,
}

impl From<OverArg> for Transport {
    fn from(over: OverArg) -> Self {
        match over {
            OverArg::Ssh => Self::Ssh,
            OverArg::Docker => Self::Containers(Engine::Docker),
            OverArg::Podman => Self::Containers(Engine::Podman),
            OverArg::Netns => Self::Netns,
            OverArg::Kubernetes => Self::Kubernetes,
        }
    }
}

/// Prints an inventory.
///
/// # Errors
/// There is no such scenario, or the output cannot be written.
pub(super) fn inventory(args: &InventoryArgs) -> Result<Exit, Failure> {
    let scenario = input::scenario(&args.scenario)?;
    crate::guests::refuse(&scenario, "bridge", "they exist only in the simulation")?;
    write!(output::stdout(), "{}", draft(&scenario, args.over.into()))?;
    Ok(Exit::Clean)
}
