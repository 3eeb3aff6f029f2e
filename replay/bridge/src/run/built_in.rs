//! The built-in observer's life on a client host: its installation, its survey of the cluster, and its clean-up.

use std::fs::File;
use std::io;
use std::path::PathBuf;
use std::process::Stdio;
use std::time::{Duration, Instant};

use faultline_types::id::HostId;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::session::remote_command;
use super::{Desk, KEEP_ALIVE_INTERVAL, LEASE, TICK, Trouble};
use crate::inventory::{Inside, Inventory, RealHost};
use crate::observe::duties::Post;
use crate::observe::requests::{Comparison, host_names};
use crate::observe::setup::{Access, Setup, Survey};
use crate::observe::watch::Observers;
use crate::script::quoted;

/// Time allowed for the survey. An observer gives up earlier, and says why.
const SURVEY_TIMEOUT: Duration = Duration::from_secs(240);
/// Time allowed for the clean-up. An observer gives up earlier, and says what is left.
const CLEAN_UP_TIMEOUT: Duration = Duration::from_secs(180);
/// Time allowed for a reply. An observer gives up earlier, and says what is left.
const REPLY_TIMEOUT: Duration = Duration::from_secs(600);
/// The id of an observer that answers single requests. Each has its own [`Observers`], so that its failure does not affect
/// the others.
pub(super) const ONLY: HostId = HostId(0);
/// The place of the copy on a host.
const COPY: &str = "${XDG_CACHE_HOME:-$HOME/.cache}/faultline/sim";

/// Options of the built-in observer.
#[derive(Clone, Debug)]
pub struct BuiltIn {
    /// The `sim` program on this machine.
    pub program: PathBuf,
    /// The output of `sim --version`. A host's `sim` is used only if it prints the same.
    pub version: String,
    /// The prefix of the run's topics and groups.
    pub prefix: String,
    /// The credentials of each cluster, in the scenario's order.
    pub access: Vec<Access>,
}

impl BuiltIn {
    /// Starts the observer on a host, and renews its lease. Copies the program there if the host lacks this version.
    pub(super) fn start(
        &self,
        observers: &mut Observers,
        id: HostId,
        host: &RealHost,
        inventory: &Inventory,
        frontend: &mut dyn Desk,
    ) -> io::Result<()> {
        let is_here = host.way.ssh.is_none() && !matches!(host.way.inside, Inside::Container(..));
        let program = if is_here { self.program.display().to_string() } else { self.install(host, frontend)? };
        observers.open(id, &mut remote_command(host, &format!("exec {} bridge observe", quoted(&program))), None)?;
        observers.keep_alive(id, KEEP_ALIVE_INTERVAL);
        observers.tell(id, &format!("names {}", serde_json::to_string(&host_names(inventory))?))
    }

    /// Returns the path of this version of `sim` on a host.
    fn install(&self, host: &RealHost, frontend: &mut dyn Desk) -> io::Result<String> {
        let find = format!(
            "for sim in sim \"{COPY}\"; do \
             [ \"$(\"$sim\" --version 2>/dev/null)\" = {} ] && {{ echo \"found $sim\"; break; }}; done; true",
            quoted(&self.version)
        );
        if let Some(path) = found(host, &find, Stdio::null())? {
            return Ok(path);
        }
        frontend.remark(&format!("{}: copying sim to ~/.cache/faultline", host.name));
        let copy = format!(
            "sim=\"{COPY}\"; mkdir -p \"${{sim%/*}}\" && cat >\"$sim.$$\" && chmod 755 \"$sim.$$\" && \
             \"$sim.$$\" --version >/dev/null && mv \"$sim.$$\" \"$sim\" && echo \"found $sim\" || \
             {{ rm -f \"$sim.$$\"; exit 1; }}"
        );
        let advice = |error| io::Error::other(format!("{error}; install {} in the PATH of that host", self.version));
        let path = found(host, &copy, File::open(&self.program)?.into()).map_err(advice)?;
        path.ok_or_else(|| advice(io::Error::other(format!("{}: the copy of sim did not arrive", host.name))))
    }
}

/// Runs a script on a host, and returns the path that it prints after `found`. Login scripts may print other lines.
fn found(host: &RealHost, script: &str, input: Stdio) -> io::Result<Option<String>> {
    let output = remote_command(host, script).stdin(input).output()?;
    if !output.status.success() {
        let why = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(format!("{}: cannot run the observer there: {}", host.name, why.trim())));
    }
    Ok(String::from_utf8_lossy(&output.stdout).lines().find_map(|line| line.strip_prefix("found ")).map(Into::into))
}

/// Sends a request to the [`ONLY`] observer, and returns its reply.
pub(super) fn ask<T: DeserializeOwned>(
    observer: &mut Observers,
    command: &str,
    request: &impl Serialize,
    frontend: &mut dyn Desk,
) -> io::Result<T> {
    observer.tell(ONLY, &format!("{command} {}", serde_json::to_string(request)?))?;
    let deadline = Instant::now() + REPLY_TIMEOUT;
    while !frontend.is_over() && Instant::now() < deadline && !observer.poll(TICK)? {
        relay_notes(observer, frontend);
        if let Some((_, reply)) = observer.take_output("reply") {
            return Ok(serde_json::from_str(&reply)?);
        }
    }
    Err(io::Error::other("the observer did not reply"))
}

/// Sends each observer its setup, and returns what they found. Fails if the cluster is not the scenario's.
pub(super) fn survey(
    observers: &mut Observers,
    posts: &[Post<'_>],
    setup: &Setup,
    frontend: &mut dyn Desk,
) -> io::Result<(Survey, Comparison)> {
    for Post { id, duties, .. } in posts {
        let own = (Setup { host: *id, ..setup.clone() }, duties);
        observers.tell(*id, &format!("setup {}", serde_json::to_string(&own)?))?;
    }
    let mut all = Survey::default();
    let mut compared = Comparison::default();
    let mut waiting = posts.len();
    let deadline = Instant::now() + SURVEY_TIMEOUT;
    while waiting > 0 {
        if frontend.is_over() {
            return Err(io::ErrorKind::Interrupted.into());
        }
        if observers.poll(TICK)? || Instant::now() > deadline {
            return Err(io::Error::other("an observer did not report on the cluster"));
        }
        relay_notes(observers, frontend);
        if let Some((_, found)) = observers.take_output("found") {
            let (survey, comparison) = serde_json::from_str(&found)?;
            all.merge(survey);
            compared.merge(comparison);
            waiting -= 1;
        }
    }
    let differences = compared.differences();
    if !differences.is_empty() && !frontend.allows_mismatch() {
        return Err(io::Error::other(format!(
            "the cluster differs from the scenario, and a run does not reconfigure it:\n  {}\nNothing was changed. \
             Reconfigure the servers, or pass --allow-mismatch. Otherwise give the scenario their values (`sim import \
             --bootstrap-server`, or --set), and make a replay file anew from that scenario",
            differences.join("\n  ")
        )));
    }
    compared.caveats().iter().for_each(|caveat| frontend.remark(&format!("warning: {caveat}")));
    Ok((all, compared))
}

/// Prints the observers' progress messages, and confirms that to those that wait before a change.
pub(super) fn relay_notes(observers: &mut Observers, frontend: &mut dyn Desk) {
    while let Some((_, note)) = observers.take_output("note") {
        frontend.remark(&note);
    }
    while let Some((host, _)) = observers.take_output("confirm") {
        // An observer that has exited or is rolling back no longer waits.
        let _ = observers.tell(host, "confirmed");
    }
}

/// Lets the observers delete the run's topics and restore the properties that steps changed.
pub(super) fn clean_up(observers: &mut Observers, prefix: &str, frontend: &mut dyn Desk) -> Result<(), Trouble> {
    observers.close();
    let deadline = Instant::now() + CLEAN_UP_TIMEOUT;
    loop {
        let is_last = !observers.are_running() || Instant::now() > deadline;
        // An observer that has failed was reported before. The others still have to finish.
        let _ = observers.poll(TICK);
        relay_notes(observers, frontend);
        if is_last {
            break;
        }
    }
    let mut left = Vec::from_iter(std::iter::from_fn(|| observers.take_output("left")).map(|(_, what)| what));
    let count = |observers: &mut Observers, word| std::iter::from_fn(|| observers.take_output(word)).count();
    if count(observers, "changes") > count(observers, "undone") {
        left.push(format!(
            "an observer did not confirm its rollback. If it is still running, it starts that after {} s without a \
             heartbeat. These changes may remain:\n  topics whose names contain `{prefix}`",
            LEASE.as_secs()
        ));
        let old = std::iter::from_fn(|| observers.take_output("old"));
        left.extend(old.map(|(_, property)| format!("  a property; old value of {property}")));
    }
    if left.is_empty() {
        return Ok(());
    }
    left.push("run `sim bridge clean` to finish and verify the rollback".to_owned());
    Err(Trouble::Left(left))
}
