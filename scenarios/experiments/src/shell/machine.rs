//! Host-level commands: interfaces, routes, clock and power.

use faultline_scenario::fault::{Fault, LostRoute, Route, Unsynced};
use faultline_types::time::Span;

use super::command::operands;
use super::{Done, Refusal, Result, Shell, iptables};
use crate::step::{NO_HOST, TargetSelector};
use crate::timeline::Effect;

/// Assumed duration of a reboot.
const BOOT: Span = Span::from_secs(60);

/// Simulates a host-level command.
pub(super) fn run(shell: &mut Shell, line: usize, name: &str, words: &[String]) -> Result {
    let operands = operands(words, &[]);
    let has = |word: &str| operands.contains(&word);
    match name {
        "ip" if operands.first().is_some_and(|object| "link".starts_with(object)) && has("set") => {
            let device = operands.iter().filter(|word| !matches!(**word, "link" | "l" | "set" | "dev" | "up" | "down"));
            let device = device.copied().next().unwrap_or_default().to_owned();
            match (has("down"), has("up")) {
                (true, _) => link(shell, line, &device, true),
                (_, true) => link(shell, line, &device, false),
                _ => Ok(Done::Aside),
            }
        }
        "ip" if operands.first().is_some_and(|object| "route".starts_with(object)) => {
            route(shell, line, &operands[1..])
        }
        "ifconfig" if has("down") || has("up") => link(shell, line, operands[0], has("down")),
        "ifdown" | "ifup" => link(shell, line, operands.first().copied().unwrap_or_default(), name == "ifdown"),
        "route" if has("reject") => {
            route(shell, line, &["add", "unreachable", operands.get(2).copied().unwrap_or_default()])
        }
        "date" if words.iter().any(|word| word == "-s" || word.starts_with("--set")) => {
            clock(shell, line, &words.join(" "))
        }
        "timedatectl" if has("set-time") => clock(shell, line, &words.join(" ")),
        "ntpdate" | "hwclock" | "chronyc" => {
            reset_clock(shell, line);
            Ok(Done::Aside)
        }
        "reboot" | "poweroff" | "halt" | "shutdown" => power(shell, line, name, words),
        "ss" if words.iter().any(|word| word == "-K" || word == "--kill") => {
            let peer = operands.iter().position(|word| *word == "dst").and_then(|at| operands.get(at + 1));
            let toward = TargetSelector {
                names: peer.into_iter().map(|peer| (*peer).to_owned()).collect(),
                ..TargetSelector::default()
            };
            let fault = Fault::ResetConnections(Route { both_ways: true, ..Route::default() });
            shell.timeline.once(Effect { fault, whom: TargetSelector::named(&shell.here), toward }, Span::ZERO, line);
            Ok(Done::Taken)
        }
        _ => Ok(Done::Aside),
    }
}

fn link(shell: &mut Shell, line: usize, device: &str, down: bool) -> Result {
    if device == "lo" || device.starts_with("ifb") || device.starts_with("veth") || device.starts_with("br") {
        return Ok(Done::Aside);
    }
    let state = format!("link:{}:{device}", shell.here);
    let effect = Effect {
        fault: Fault::LinkDown { host: NO_HOST },
        whom: TargetSelector::named(&shell.here),
        toward: TargetSelector::default(),
    };
    if down {
        shell.warn(format!(
            "with {device} down you lose access to the host, unless your ssh session uses another interface"
        ));
    }
    shell.timeline.set(&state, if down { vec![effect] } else { Vec::new() }, line);
    Ok(Done::Taken)
}

/// Simulates `ip route add blackhole 10.0.0.3` and `ip route del`.
fn route(shell: &mut Shell, line: usize, words: &[&str]) -> Result {
    let kind = words.iter().find_map(|word| LostRoute::WORDS.iter().find(|(name, _)| name == word));
    let verb = words.first().copied().unwrap_or_default();
    let is_kind = |word: &&str| LostRoute::WORDS.iter().any(|(name, _)| name == word);
    let behind_kind = words.iter().position(is_kind).and_then(|at| words.get(at + 1));
    let is_address = |word: &&&str| word.starts_with(|c: char| c.is_ascii_digit()) || word.contains(['.', '$']);
    let peer = behind_kind.or_else(|| words.iter().skip(1).find(is_address));
    let (Some(peer), true) = (peer, ["add", "del", "delete", "replace", "change"].contains(&verb)) else {
        return Ok(Done::Aside);
    };
    let state = format!("route:{}:{peer}", shell.here);
    let toward = TargetSelector { names: iptables::peers(peer)?, ..TargetSelector::default() };
    let effect = |kind| {
        let fault = Fault::RouteLost { route: Route::default(), kind };
        vec![Effect { fault, whom: TargetSelector::named(&shell.here), toward }]
    };
    let lost = !shell.timeline.of(&state).is_empty();
    match (verb.starts_with("del"), kind) {
        (false, Some((_, kind))) => shell.timeline.set(&state, effect(*kind), line),
        // Deleting an ordinary route makes the peer unreachable; deleting the script's own route restores it.
        (true, None) if !lost => shell.timeline.set(&state, effect(LostRoute::Unreachable), line),
        _ => shell.timeline.set(&state, Vec::new(), line),
    }
    Ok(Done::Taken)
}

/// Parses an offset such as `+5 minutes` or `2 hours ago` into nanoseconds.
fn shift(text: &str) -> Option<i64> {
    let text = text.replace(['\'', '"', '(', ')'], " ").replace('+', " +").replace('-', " -");
    let words: Vec<&str> = text.split_whitespace().collect();
    let at = words.iter().position(|word| {
        ["second", "sec", "minute", "min", "hour", "day", "week"].iter().any(|unit| word.trim_end_matches('s') == *unit)
    })?;
    let number: i64 = words.get(at.checked_sub(1)?)?.parse().ok()?;
    let unit: i64 = match words[at].trim_end_matches('s') {
        "second" | "sec" => 1,
        "minute" | "min" => 60,
        "hour" => 3_600,
        "day" => 86_400,
        _ => 604_800,
    };
    let sign = if words.get(at + 1) == Some(&"ago") { -1 } else { 1 };
    number.checked_mul(unit * sign)?.checked_mul(1_000_000_000)
}

fn clock(shell: &mut Shell, line: usize, text: &str) -> Result {
    let Some(by_ns) = shift(text) else {
        return Err(Refusal::unmodelled(
            "the size of the clock jump depends on the current time; use a relative time, as in `date -s '+5 \
             minutes'`",
        ));
    };
    shell.warn("NTP corrects the clock within minutes; stop it first and start it again at the end");
    let effect = Effect {
        fault: Fault::ClockJump { host: NO_HOST, by_ns },
        whom: TargetSelector::named(&shell.here),
        toward: TargetSelector::default(),
    };
    let state = format!("clock:{}", shell.here);
    // An equal jump in the other direction undoes the first one.
    let back = shell
        .timeline
        .of(&state)
        .iter()
        .any(|before| matches!(before.fault, Fault::ClockJump { by_ns: by, .. } if by == -by_ns));
    shell.timeline.set(&state, if back { Vec::new() } else { vec![effect] }, line);
    Ok(Done::Taken)
}

/// Ends a clock fault on the current host.
pub(super) fn reset_clock(shell: &mut Shell, line: usize) {
    shell.timeline.set(&format!("clock:{}", shell.here), Vec::new(), line);
}

fn power(shell: &mut Shell, line: usize, name: &str, words: &[String]) -> Result {
    let hard = words.iter().any(|word| word == "-f" || word == "--force");
    let restarts = name == "reboot" || words.iter().any(|word| word == "-r");
    if !hard {
        shell.differs("the host goes down at once, without a clean shutdown of its servers");
    }
    let fault = Fault::HostCrash { host: NO_HOST, unsynced: if hard { Unsynced::Torn } else { Unsynced::Keep } };
    let effect = Effect { fault, whom: TargetSelector::named(&shell.here), toward: TargetSelector::default() };
    if restarts {
        shell.differs("assuming that the host is back after 1 minute");
        shell.timeline.once(effect, BOOT, line);
    } else {
        shell.timeline.add(&format!("power:{}", shell.here), effect, line);
    }
    Ok(Done::Taken)
}

#[test]
fn relative_times_are_parsed() {
    let minute = 60_000_000_000;
    for (text, ns) in
        [("-s +5 minutes", Some(5 * minute)), ("-s $(date -d '2 hours ago')", Some(-120 * minute)), ("-s 12:00", None)]
    {
        assert_eq!(shift(text), ns, "{text}");
    }
}
