//! Renders a host's steps as a shell script, which can be reviewed and run by hand or by `sim bridge run`.
//!
//! This module generates the plan-specific first part. The rest is the same in every script: `faults.sh` applies, rolls
//! back and checks the preconditions of each action, `identity.sh` records which process a fault hits, `services.sh`
//! finds and controls units, containers and plain processes, `processes.sh` stops, starts and verifies them,
//! `restarts.sh` retries a start until the process stays up, and `host.sh` runs the steps and guarantees cleanup.

mod action;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use faultline_scenario::units::show_span;
use faultline_types::time::Span;

use super::inventory::{Engine, Find, Inside, RealHost, Service};
use super::plan::{Holder, HostAction, HostPlan, Purpose, Step};
pub use action::{Shell, shell};

/// The part common to all scripts.
pub const LIBRARY: &str = concat!(
    include_str!("faults.sh"),
    include_str!("identity.sh"),
    include_str!("services.sh"),
    include_str!("processes.sh"),
    include_str!("restarts.sh"),
    include_str!("host.sh")
);

/// A step with its commands.
pub struct Action {
    /// Start time, relative to the start of the plan.
    pub at: Span,
    /// Rollback time.
    pub until: Span,
    /// Description of the step.
    pub text: String,
    /// Precondition: all of these processes hold their roles when the fault starts.
    pub only_if: Vec<Holder>,
    /// The commands that implement the step.
    pub shell: Shell,
}

/// Renders the script for one host of a scenario.
pub fn script(scenario: &str, plan: &HostPlan) -> String {
    render(scenario, &plan.host, &plan.steps, &touched(&plan.steps))
}

/// Returns the processes that the steps signal or throttle.
fn touched(steps: &[Step]) -> BTreeSet<&str> {
    let names = steps.iter().filter_map(|step| match &step.deed {
        HostAction::Kill { process }
        | HostAction::Stop { process, .. }
        | HostAction::Pause { process }
        | HostAction::LimitDisk { process, .. } => Some(process.as_str()),
        _ => None,
    });
    names.collect()
}

/// Renders a script whose `verify` checks the processes in `must_run`.
fn render(scenario: &str, host: &RealHost, steps: &[Step], must_run: &BTreeSet<&str>) -> String {
    let action = |(number, step): (usize, &Step)| {
        let Step { at, until, text, only_if, deed: action, .. } = step.clone();
        let mut shell = shell(number, &action, Purpose::Bridge);
        let changes_network = matches!(
            action,
            HostAction::Filter { .. } | HostAction::Shape { .. } | HostAction::LoseRoutes { .. } | HostAction::Reset(_)
        );
        if changes_network && matches!(host.way.inside, Inside::Container(..)) {
            shell.act.insert_str(0, &format!("    if awaits_network {number}; then return 0; fi\n"));
        }
        Action { at, until, text, only_if, shell }
    };
    let actions: Vec<Action> = (1..).zip(steps).map(action).collect();
    let addresses: Vec<String> = host.addresses.iter().map(ToString::to_string).collect();
    let mut out = String::new();
    // Writing to a string cannot fail.
    let _ = head(&mut out, scenario, host);
    let must_run = quoted(&Vec::from_iter(must_run.iter().copied()).join(" "));
    let _ = writeln!(out, "MUST_RUN={must_run}    # the processes that are recorded first, and verified at the end\n");
    out + &definitions(host, &addresses, &actions) + "\n" + LIBRARY
}

/// Renders the functions that [`LIBRARY`] calls: how processes are found, the preconditions, the steps and their times.
pub fn definitions(host: &RealHost, addresses: &[String], actions: &[Action]) -> String {
    let mut out = String::new();
    // Writing to a string cannot fail.
    let _ = access(&mut out, host).and_then(|()| body(&mut out, addresses, actions));
    out
}

/// Returns a script without steps, whose `undo` rolls back anything that earlier scripts left on the host, and whose
/// `verify` checks all its processes.
pub fn cleanup_script(host: &RealHost) -> String {
    render("nothing", host, &[], &host.processes.iter().map(|(name, _)| host.service_name(name)).collect())
}

/// Returns the file name of a host's script.
pub fn file_name(host: &RealHost) -> String {
    format!("{}.sh", host.name)
}

/// Quotes a text as one shell word.
pub fn quoted(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./:=,@%+".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        text.to_owned()
    } else {
        format!("'{}'", text.replace('\'', "'\\''"))
    }
}

/// Replaces control characters so that the text fits in a one-line comment.
pub fn comment(text: &str) -> String {
    text.replace(char::is_control, " ")
}

fn head(out: &mut String, scenario: &str, host: &RealHost) -> std::fmt::Result {
    let RealHost { name, interface, disk, .. } = host;
    let processes: Vec<&str> = host.processes.iter().map(|(name, _)| name.as_str()).collect();
    let processes = if processes.is_empty() { String::new() } else { format!(" ({})", processes.join(", ")) };
    let file = file_name(host);
    writeln!(
        out,
        "#!/bin/sh\n\
         # Faultline: {} on {name}{}.\n\
         #\n\
         #     sh {file} check    checks the steps' preconditions without changing anything.\n\
         #     sh {file} run      runs the steps on schedule, then rolls everything back. Pass a Unix timestamp, as in\n\
         #                        `run 1798029600`, to start at that time; use the same one on all hosts.\n\
         #     sh {file} undo     rolls everything back. Safe to run at any time, and repeatedly.\n\
         #\n\
         # Run it as root{}. Everything is rolled back automatically 15 s after the controlling process dies.\n",
        comment(scenario),
        comment(&processes),
        if host.way.ssh.is_none() { " on the machine that hosts it" } else { "" },
    )?;
    writeln!(out, "HOST={}\nDEV={}\nDISK={}\n", quoted(name), quoted(interface), quoted(disk.as_deref().unwrap_or("")))
}

/// Writes the functions that reach the host's network and processes.
fn access(out: &mut String, host: &RealHost) -> std::fmt::Result {
    let (net, gone, pids) = match &host.way.inside {
        Inside::Machine => ("\"$@\"".to_owned(), "false".to_owned(), "ls /proc | grep '^[0-9]'".to_owned()),
        Inside::Netns(name) => {
            let name = quoted(name);
            let net = format!("ip netns exec {name} \"$@\"");
            (net, format!("[ ! -e /run/netns/{name} ]"), format!("ip netns pids {name}"))
        }
        Inside::Container(engine, name) => {
            let engine = engine.command();
            let name = quoted(name);
            let pid = format!("container {engine} {name} pid");
            (
                format!("nsenter --net=\"/proc/$({pid})/ns/net\" \"$@\""),
                format!("container {engine} {name} alive; [ $? = 1 ]"),
                pid,
            )
        }
    };
    writeln!(
        out,
        "net() {{ {net}; }}        # runs a command in this host's network namespace\n\
         gone() {{ {gone}; }}        # whether that namespace, and its rules, no longer exist\n\
         pids() {{ {pids}; }}\n"
    )?;
    writeln!(out, "service() {{ # NAME VERB: how each process is found\n    name=$1; shift\n    case $name in")?;
    for (name, service) in &host.processes {
        writeln!(out, "        {}) {} \"$@\" ;;", quoted(name), service_command(service, &host.way.inside))?;
    }
    writeln!(out, "        *) fail \"the inventory does not specify how to find $name\"; return 2 ;;\n    esac\n}}\n")
}

/// Returns the shell command that controls a process.
fn service_command(service: &Service, inside: &Inside) -> String {
    match service {
        Service::Systemd(unit) => {
            let unit = if unit.contains('.') { unit.clone() } else { format!("{unit}.service") };
            format!("unit {}", quoted(&unit))
        }
        Service::Container => match inside {
            Inside::Container(engine, name) => format!("container {} {}", Engine::command(*engine), quoted(name)),
            _ => "false".to_owned(),
        },
        Service::Process { find, start } => {
            let find = match find {
                Find::PidFile(file) => format!("by_pid_file {}", quoted(file)),
                Find::CommandLine(text) => format!("by_command_line {}", quoted(text)),
            };
            format!("process {find} {}", quoted(start.as_deref().unwrap_or("")))
        }
    }
}

fn body(out: &mut String, addresses: &[String], steps: &[Action]) -> std::fmt::Result {
    writeln!(out, "needs() {{")?;
    let mut needs = vec![format!("need_address {}", addresses.join(" "))];
    for need in steps.iter().flat_map(|step| &step.shell.needs) {
        if !needs.contains(need) {
            needs.push(need.clone());
        }
    }
    needs.iter().try_for_each(|need| writeln!(out, "    {need}"))?;
    writeln!(out, "}}\n")?;
    for (number, step) in (1..).zip(steps) {
        write!(out, "# {} to {}: {}", show_span(step.at), show_span(step.until), comment(&step.text))?;
        for holder in &step.only_if {
            write!(out, "; only if {} is the {}", comment(&holder.process), comment(&holder.role))?;
        }
        writeln!(out, "\nbegin_{number}() {{\n{}}}\nundo_{number}() {{\n{}}}\n", step.shell.act, step.shell.undo)?;
    }
    writeln!(
        out,
        "events() {{ # centiseconds since the start, action, step, required role holders\n    cat <<'EVENTS'"
    )?;
    for (at, is_begin, number) in in_order(&steps.iter().map(|step| (step.at, step.until)).collect::<Vec<_>>()) {
        let only: Vec<String> = match is_begin {
            true => steps[number - 1].only_if.iter().map(|holder| format!(" {holder}")).collect(),
            false => Vec::new(),
        };
        let verb = if is_begin { "begin" } else { "end" };
        writeln!(out, "{} {verb} {number}{}", at.as_ms() / 10, only.concat())?;
    }
    writeln!(out, "EVENTS\n}}")
}

/// Returns the start and end events of the steps in order, as (time, is start, step number). At equal times, ends come
/// before starts, except for zero-length steps.
pub fn events(steps: &[Step]) -> Vec<(Span, bool, usize)> {
    in_order(&steps.iter().map(|step| (step.at, step.until)).collect::<Vec<_>>())
}

fn in_order(times: &[(Span, Span)]) -> Vec<(Span, bool, usize)> {
    let mut events = Vec::new();
    for (number, (at, until)) in (1..).zip(times) {
        events.push((*at, true, number));
        events.push((*until, false, number));
    }
    events.sort_by_key(|(at, is_begin, number)| {
        let has_length = times[*number - 1].0 != times[*number - 1].1;
        (*at, *is_begin || !has_length, *number, !*is_begin)
    });
    events
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::cleanup_script as sweeper;
