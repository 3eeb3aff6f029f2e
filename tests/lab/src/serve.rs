//! `--serve`: starts the servers and writes an inventory of them for `sim bridge`.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};
use replay::bridge::inventory::Inside;
use replay::bridge::observe::tasks;
use scenarios::Scenario;
use scenarios::yaml::scalar;

use crate::Args;
use crate::network::Network;
use crate::servers::{Servers, java};

/// Starts the servers as detached processes, and writes the inventory once all have been started.
pub(crate) fn serve(scenario: &Scenario, inventory: &Path, args: &Args) -> Result<()> {
    let deployment = scenario.deployment();
    let network = Network::build(scenario, &args.work)?;
    let servers = Servers { scenario, network: &network, classes: &args.classes, work: &args.work };
    let observers = tasks::hosts(&deployment);
    let mut out = "hosts:\n".to_owned();
    for (id, host) in scenario.topology.host_ids().zip(network.inventory().hosts) {
        let Inside::Netns(namespace) = &host.way.inside else { bail!("{} is not a network namespace", host.name) };
        writeln!(out, "  {}:\n    netns: {namespace}\n    address: {}", scalar(&host.name), network.address(id))?;
        if observers.contains(&id) {
            let mut observer = java(&network, &args.classes, id);
            observer.args(["-Xmx300m", "Observer"]);
            writeln!(out, "    observer: {}", scalar(&inside(&observer)?))?;
        }
        let own: Vec<_> = deployment.on_host(id).filter(|process| process.is_server()).collect();
        if !own.is_empty() {
            writeln!(out, "    processes:")?;
        }
        for process in own {
            let server = inside(&servers.command(process)?)?;
            let folder = args.work.join(&process.name);
            let (start, pid) = (folder.join("start"), folder.join("pid"));
            fs::write(&start, script(&server, &folder)?)?;
            let started =
                network.command(id, "setsid").arg("--fork").arg("sh").arg(&start).stdin(Stdio::null()).status();
            if !started.context("setsid")?.success() {
                bail!("{} cannot be started", process.name);
            }
            let start = scalar(&format!("sh {}", start.display()));
            writeln!(
                out,
                "      {}: {{pid_file: {}, start: {start}}}",
                process.name,
                scalar(&pid.display().to_string())
            )?;
        }
    }
    // Write atomically, because another process polls for the file.
    let whole = inventory.with_extension("new");
    fs::write(&whole, out)?;
    fs::rename(&whole, inventory).with_context(|| inventory.display().to_string())
}

/// Returns the `java` command line without its `ip netns exec` prefix.
fn inside(command: &Command) -> Result<String> {
    let words = command.get_args().skip_while(|word| *word != "java").map(|word| word.to_string_lossy());
    Ok(shlex::try_join(words.collect::<Vec<_>>().iter().map(AsRef::as_ref))?)
}

/// Returns a script that starts a server and restarts it when it exits, unless SIGKILL or SIGTERM ended it.
fn script(server: &str, folder: &Path) -> Result<String> {
    let folder = folder.display().to_string();
    Ok(format!(
        "cd {} || exit 1\nexec >>log 2>&1\nwhile :; do\n    {server} &\n    echo $! >pid\n    wait $!\n    case $? in 137 | 143) exit ;; \
         esac\n    sleep 5\ndone\n",
        shlex::try_quote(&folder)?
    ))
}
