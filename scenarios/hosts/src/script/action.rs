//! Renders host actions as shell commands.

use super::super::plan::{HostAction, Purpose};
use super::quoted;

/// Shell commands that apply an action, roll it back and check its preconditions.
pub struct Shell {
    /// Commands that apply the action.
    pub act: String,
    pub(crate) undo: String,
    pub(crate) needs: Vec<String>,
}

impl Shell {
    /// Chains the commands with `&&`.
    pub fn new(act: &[String], undo: &[String], needs: Vec<String>) -> Self {
        let lines = |commands: &[String]| match commands {
            [] => "    :\n".to_owned(),
            commands => format!("    {}\n", commands.join(" &&\n    ")),
        };
        Self { act: lines(act), undo: lines(undo), needs }
    }
}

/// Renders the commands of step `number`.
pub fn shell(number: usize, host_action: &HostAction, purpose: Purpose) -> Shell {
    // An export's rules and filters contain shell variables, which must be expanded. That is safe, since they contain
    // no user-supplied text.
    let expands = purpose == Purpose::Export;
    let directory_word = |directory: &str| if expands { "\"$DISK\"".to_owned() } else { quoted(directory) };
    let need = |words: &str| vec![words.to_owned()];
    match host_action {
        HostAction::Filter { rules, silences } => {
            let chain = format!("inet faultline step_{number}");
            let rules: String = rules.iter().map(|rule| format!("add rule {chain} {rule}\n")).collect();
            let end = if expands { "RULES" } else { "'RULES'" };
            let act = format!(
                "    net nft -f - <<{end}\nadd table inet faultline\nadd chain {chain} {{ type filter hook input priority \
                 -300; }}\n{rules}RULES\n"
            );
            let mut needs = vec!["need_tools nft".to_owned(), "need_nft".to_owned()];
            needs.extend(control_address_check(silences));
            Shell { act, undo: format!("    uncut step_{number}\n"), needs }
        }
        HostAction::Shape { netem, matches } => {
            let mut act = vec![format!("shape {number:x} {netem}")];
            act.extend(matches.iter().map(|(protocol, words)| format!("match {number:x} {protocol} {words}")));
            let needs = vec!["need_tools tc".to_owned(), "need_netem".to_owned()];
            Shell::new(&act, &[format!("unshape {number:x}")], needs)
        }
        HostAction::LoseRoutes { kind, to } => {
            let each = |verb: &str| to.iter().map(|to| format!("{verb} {number} {kind} {to}")).collect::<Vec<_>>();
            let addresses: Vec<String> = to.iter().map(|prefix| address(prefix)).collect();
            let mut needs = vec!["need_tools ip".to_owned()];
            needs.extend(control_address_check(&addresses));
            Shell::new(&each("lose_route"), &each("find_route"), needs)
        }
        HostAction::Reset(filters) => {
            let word = |filter: &str| if expands { format!("\"{filter}\"") } else { quoted(filter) };
            let act: Vec<String> = filters.iter().map(|filter| format!("reset {}", word(filter))).collect();
            Shell::new(&act, &[], need("need_reset"))
        }
        HostAction::Kill { process } => {
            let name = quoted(process);
            Shell::new(
                &[format!("down {number} {name} KILL")],
                &[format!("up {number} {name}")],
                need(&format!("need_process {name}")),
            )
        }
        HostAction::Stop { process, grace, again } => {
            let name = quoted(process);
            let mut act = vec![format!("stop_within {number} {name} {grace}")];
            act.extend(again.map(|delay| format!("start_when_ended {number} {name} {delay}")));
            Shell::new(&act, &[format!("up {number} {name}")], need(&format!("need_process {name}")))
        }
        HostAction::Pause { process } => {
            let name = quoted(process);
            Shell::new(
                &[format!("still {number} {name}")],
                &[format!("go_on {number} {name}")],
                need(&format!("need_process {name}")),
            )
        }
        HostAction::Fill { directory, leave } => {
            let place = directory_word(directory);
            let needs = vec!["need_tools stat fallocate".to_owned(), format!("need_own_disk {place}")];
            Shell::new(
                &[format!("fill {number} {place} {leave}")],
                &[format!("rm -f {place}/.faultline-{number}")],
                needs,
            )
        }
        HostAction::LimitDisk { process, directory, bounds } => {
            let name = quoted(process);
            let place = directory_word(directory);
            let act = format!("limit_disk {number} {name} {place} '{bounds}'");
            let needs = vec!["need_tools findmnt".to_owned(), format!("need_io_max {name} {place}")];
            Shell::new(&[act], &[format!("free_disk {number} {name}")], needs)
        }
        HostAction::MoveClock { by_ns } => {
            let seconds = |sign: &str| {
                let ns = by_ns.unsigned_abs();
                format!("{sign}{}.{:09}", ns / 1_000_000_000, ns % 1_000_000_000)
            };
            let (there, back) = if *by_ns < 0 { ("-", "+") } else { ("+", "-") };
            let undo = format!("move_clock_back {number} {}", seconds(back));
            Shell::new(&[format!("move_clock {number} {}", seconds(there))], &[undo], need("need_free_clock"))
        }
    }
}

fn control_address_check(addresses: &[String]) -> Option<String> {
    (!addresses.is_empty()).then(|| format!("need_far_control {}", addresses.join(" ")))
}

/// Strips the prefix length from an address.
fn address(prefix: &str) -> String {
    prefix.split('/').next().unwrap_or_default().to_owned()
}
