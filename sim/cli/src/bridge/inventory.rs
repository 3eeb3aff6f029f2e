//! `sim bridge inventory`.

use std::io::Write;

use clap::{Args, ValueEnum};
use faultline_bridge::inventory::{Engine, Over, draft};

use super::super::{Exit, Failure, input, output};

/// `sim bridge inventory`.
#[derive(Debug, Args)]
pub struct InventoryArgs {
    /// The name of a built-in scenario, or a scenario file.
    pub scenario: String,
    /// How the hosts are reached.
    #[arg(long, value_name = "WAY", default_value = "ssh")]
    pub over: OverArg,
}

/// See [`Over`].
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum OverArg {
    /// Your own ssh, with its configuration.
    Ssh,
    /// Containers on this machine.
    Docker,
    /// Containers on this machine.
    Podman,
    /// Network namespaces on this machine.
    Netns,
    /// Pods, by Chaos Mesh.
    Kubernetes,
}

impl From<OverArg> for Over {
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
    write!(output::stdout(), "{}", draft(&scenario, args.over.into()))?;
    Ok(Exit::Clean)
}
