//! `iptables` and `ip6tables`.

use faultline_scenario::units::Share;

use super::filter::{Filter, Matches, Rule, Verdict};
use super::{Done, Refusal, Result, Shell};
use crate::netem::unknown;
use crate::ports;
use crate::step::Severity;
use crate::units::fraction;

/// Targets that have no effect on delivery.
const HARMLESS: &[&str] =
    &["LOG", "NFLOG", "MARK", "CONNMARK", "RETURN", "CLASSIFY", "TCPMSS", "COUNTER", "CT", "NOTRACK"];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Operation {
    Append,
    Insert,
    Delete,
}

/// Simulates an `iptables` or `ip6tables` command.
pub(super) fn run(shell: &mut Shell, line: usize, name: &str, words: &[String]) -> Result {
    let words: Vec<String> = words.iter().take_while(|word| !matches!(word.as_str(), ">" | "<<")).cloned().collect();
    let table = super::command::option(&words, &["-t", "--table"]).unwrap_or("filter").to_owned();
    if !matches!(table.as_str(), "filter" | "raw" | "mangle") {
        return Err(Refusal::unmodelled(format!(
            "the `{table}` table rewrites addresses; only dropping packets is simulated"
        )));
    }
    let state = format!("filter:{}", shell.here);
    let mut filter = shell.filters.get(&state).cloned().unwrap_or_default();
    let action = words.iter().position(|word| {
        matches!(
            word.as_str(),
            "-A" | "--append"
                | "-I"
                | "--insert"
                | "-D"
                | "--delete"
                | "-F"
                | "--flush"
                | "-P"
                | "--policy"
                | "-X"
                | "-N"
                | "-L"
                | "-S"
                | "-Z"
                | "-C"
                | "-R"
                | "--new-chain"
                | "--delete-chain"
                | "--list"
                | "--list-rules"
                | "--check"
                | "--zero"
                | "-nL"
                | "-nvL"
                | "-vnL"
                | "-vL"
                | "-Ln"
        )
    });
    let Some(action) = action else {
        return Err("a command such as -A CHAIN or -D CHAIN is missing".into());
    };
    let chain = words.get(action + 1).filter(|word| !word.starts_with('-')).cloned();
    match words[action].as_str() {
        "-F" | "--flush" => {
            flush(shell, &mut filter, chain.as_deref());
        }
        "-P" | "--policy" => {
            let chain = chain.ok_or("`-P` needs a chain and a policy, as in `-P INPUT DROP`")?;
            filter.closed.retain(|closed| *closed != chain);
            if words.get(action + 2).is_some_and(|policy| policy == "DROP") {
                shell.warn(format!(
                    "`-P {chain} DROP` blocks all traffic that no rule accepts, including your own ssh session"
                ));
                filter.closed.push(chain);
            }
        }
        word @ ("-A" | "--append" | "-I" | "--insert" | "-D" | "--delete") => {
            let what = match word {
                "-A" | "--append" => Operation::Append,
                "-I" | "--insert" => Operation::Insert,
                _ => Operation::Delete,
            };
            let chain = chain.ok_or_else(|| format!("`{word}` needs a chain, such as INPUT"))?;
            let mut rest = words[..action].to_vec();
            rest.extend_from_slice(&words[action + 2..]);
            change(shell, &mut filter, line, what, chain, &rest)?;
        }
        _ => return Ok(Done::Aside),
    }
    if name.starts_with("ip6") {
        shell.differs("the simulated network has no IPv6, so the rule applies to all packets");
    }
    let effects = filter.effects(&shell.here, &shell.limits);
    shell.timeline.set(&state, effects, line);
    shell.filters.insert(state, filter);
    Ok(Done::Taken)
}

fn flush(shell: &mut Shell, filter: &mut Filter, chain: Option<&str>) {
    let is_own = chain.is_some_and(|chain| !matches!(chain, "INPUT" | "OUTPUT" | "FORWARD"));
    if !is_own {
        shell.warn(
            "`-F` also flushes the rules of Docker, Kubernetes and your firewall; delete the experiment's rules \
             one by one with `-D`, or put them in their own chain",
        );
    }
    filter.rules.retain(|rule| chain.is_some_and(|chain| rule.chain != chain));
}

fn change(
    shell: &mut Shell,
    filter: &mut Filter,
    line: usize,
    what: Operation,
    chain: String,
    words: &[String],
) -> Result<()> {
    if what == Operation::Delete
        && let [number] = words
        && let Ok(number) = number.parse::<usize>()
    {
        let place =
            filter.rules.iter().enumerate().filter(|(_, rule)| rule.chain == chain).nth(number.saturating_sub(1));
        match place.map(|(index, _)| index) {
            Some(index) => drop(filter.rules.remove(index)),
            None => {
                shell.warn(format!("the script added no rule {number} to {chain}, so this deletes an unrelated rule"));
            }
        }
        return Ok(());
    }
    let words = if what == Operation::Insert && words.first().is_some_and(|word| word.parse::<u32>().is_ok()) {
        &words[1..]
    } else {
        words
    };
    let (matches, verdict) = read(shell, words)?;
    let text = normal(words);
    if what == Operation::Delete {
        match filter.find(&chain, &text) {
            Some(index) => drop(filter.rules.remove(index)),
            None => {
                let like = filter.rules.iter().find(|rule| rule.chain == chain && rule.matches == matches);
                let hint = like.map(|rule| {
                    format!(
                        "; the rule on line {} is written differently, and `-D` needs the same arguments",
                        rule.line
                    )
                });
                shell.remark_on_state(
                    Severity::Warning,
                    format!("there is nothing to delete: {chain} has no such rule{}", hint.unwrap_or_default()),
                );
            }
        }
        return Ok(());
    }
    warn_about_rule(shell, filter, what, &chain, &matches, &verdict);
    if filter.find(&chain, &text).is_some() && verdict != Verdict::Pass {
        shell.remark_on_state(Severity::Warning, "the same rule already exists, and each `-D` removes only one copy");
    }
    let rule = Rule { chain, text, matches, verdict, line };
    if what == Operation::Insert {
        filter.rules.insert(0, rule);
    } else {
        filter.rules.push(rule);
    }
    Ok(())
}

/// Warns about common mistakes in a new rule.
fn warn_about_rule(
    shell: &mut Shell,
    filter: &Filter,
    what: Operation,
    chain: &str,
    matches: &Matches,
    verdict: &Verdict,
) {
    if !matches!(verdict, Verdict::Drop | Verdict::Reject | Verdict::Reset) {
        return;
    }
    let all = Matches { share: None, ..matches.clone() } == Matches::default();
    if all && matches.share.is_none() && matches!(chain, "INPUT" | "OUTPUT") {
        shell.remark(
            Severity::Warning,
            format!(
                "this rule drops everything in {chain}, including your own ssh session, so you cannot undo it \
                 remotely. Specify the peers (`-s`, `-d`) or exempt port 22"
            ),
        );
    }
    let accepting = filter.rules.iter().find(|rule| {
        rule.chain == chain
            && rule.verdict == Verdict::Accept
            && (rule.matches == *matches || rule.matches == Matches::default())
    });
    if let (Operation::Append, Some(rule)) = (what, accepting) {
        shell.warn(format!("this rule has no effect because it follows the ACCEPT on line {}; use `-I`", rule.line));
    }
}

/// Normalises the text of a rule, so that `-D` can find it.
fn normal(words: &[String]) -> String {
    let long = [
        ("--source", "-s"),
        ("--src", "-s"),
        ("--destination", "-d"),
        ("--dst", "-d"),
        ("--protocol", "-p"),
        ("--jump", "-j"),
        ("--match", "-m"),
        ("--destination-port", "--dport"),
        ("--source-port", "--sport"),
        ("--in-interface", "-i"),
        ("--out-interface", "-o"),
    ];
    let words = words.iter().filter(|word| !matches!(word.as_str(), "-w" | "--wait" | "-v" | "-n"));
    let short = |word: &String| {
        let word = long.iter().find(|(long, _)| long == word).map_or(word.as_str(), |(_, short)| short);
        word.strip_suffix("/32").unwrap_or(word).to_owned()
    };
    words.map(short).collect::<Vec<_>>().join(" ")
}

fn read(shell: &mut Shell, words: &[String]) -> Result<(Matches, Verdict)> {
    let mut matches = Matches::default();
    let mut verdict = Verdict::Pass;
    let mut every = None;
    let mut protocol = String::new();
    let mut rest = words.iter().map(String::as_str);
    while let Some(word) = rest.next() {
        let mut value = || rest.next().ok_or_else(|| Refusal::from(format!("`{word}` needs a value")));
        match word {
            "-s" | "--source" | "--src" => matches.source.extend(peers(value()?)?),
            "-d" | "--destination" | "--dst" => matches.destination.extend(peers(value()?)?),
            "-p" | "--protocol" => value()?.clone_into(&mut protocol),
            "--dport" | "--destination-port" | "--dports" | "--destination-ports" => {
                port(shell, value()?, &mut matches.ports.dst)?;
            }
            "--sport" | "--source-port" | "--sports" | "--source-ports" => {
                port(shell, value()?, &mut matches.ports.src)?;
            }
            "--ports" => {
                let text = value()?;
                port(shell, text, &mut matches.ports.dst)?;
                matches.ports.src.clone_from(&matches.ports.dst);
            }
            "--probability" => {
                let text = value()?;
                unknown(text)?;
                let share =
                    fraction(text).ok_or_else(|| format!("`--probability {text}`: expected 0 to 1, such as 0.3"))?;
                matches.share = Some(share);
            }
            "--every" => every = value()?.parse::<u32>().ok(),
            "--ctstate" | "--state" => {
                let states = value()?;
                matches.new_only = states.contains("NEW") && !states.contains("ESTABLISHED");
                matches.established = states.contains("ESTABLISHED");
            }
            "--length" => {
                let text = value()?;
                matches.above =
                    text.split(':').next().and_then(|text| text.parse::<u32>().ok()).map(|n| n.saturating_sub(1));
            }
            "--tcp-flags" => {
                let (_, flags) = (value()?, value()?);
                if flags != "SYN" {
                    return Err(Refusal::unmodelled(format!(
                        "the simulated TCP cannot drop only packets with the flags {flags}; a full partition \
                         also delays failure detection"
                    )));
                }
                matches.new_only = true;
            }
            "--syn" => matches.new_only = true,
            "-i" | "-o" | "--in-interface" | "--out-interface" => {
                let device = value()?;
                if device == "lo" {
                    return Err(Refusal::unmodelled("the rule applies only to the loopback interface"));
                }
            }
            "-j" | "--jump" | "-g" | "--goto" => verdict = target(value()?)?,
            "--reject-with" => {
                let answer = value()?;
                if answer == "tcp-reset" && protocol != "tcp" {
                    return Err("`--reject-with tcp-reset` needs `-p tcp`".into());
                }
                if answer == "tcp-reset" {
                    verdict = Verdict::Reset;
                }
            }
            "-m" | "--match" | "--mode" | "--packet" | "--comment" | "-t" | "--table" | "--log-prefix"
            | "--log-level" | "--limit" | "--limit-burst" | "--set-mark" | "--mark" | "--uid-owner"
            | "--mac-source" => {
                let text = value()?;
                if matches!(word, "--limit" | "--uid-owner" | "--mac-source") {
                    shell.differs(format!("`{word} {text}` is ignored"));
                }
            }
            "!" => return Err(Refusal::unmodelled("negated rules (`!`) are not supported")),
            "-w" | "--wait" | "-v" | "-n" | "--verbose" | "--numeric" | "--random" => {}
            other if other.starts_with('-') => {
                let known = [
                    "--source",
                    "--destination",
                    "--dport",
                    "--sport",
                    "--probability",
                    "--ctstate",
                    "--jump",
                    "--protocol",
                ];
                let hint = faultline_scenario::nearest::hint(other, known);
                return Err(format!("iptables has no option `{other}`{hint}").into());
            }
            _ => {}
        }
    }
    if let Some(every) = every.filter(|every| *every > 0) {
        matches.share = Some(Share::from_ppm(1_000_000 / every));
        shell.differs(format!("matching one packet in every {every} is simulated as a probability of 1 in {every}"));
    }
    match protocol.as_str() {
        "icmp" | "icmpv6" | "ipv6-icmp" => {
            Err(Refusal::unmodelled("the rule affects only ICMP, such as ping, which the servers do not use"))
        }
        "udp" => Err(Refusal::unmodelled("the rule affects only UDP; Kafka and ZooKeeper use TCP")),
        _ => Ok((matches, verdict)),
    }
}

fn target(name: &str) -> Result<Verdict> {
    Ok(match name {
        "DROP" => Verdict::Drop,
        "REJECT" => Verdict::Reject,
        "ACCEPT" => Verdict::Accept,
        "DELAY" => {
            return Err(
                "iptables has no DELAY target; use tc, as in `tc qdisc add dev eth0 root netem delay 200ms`".into()
            );
        }
        name if HARMLESS.contains(&name) => Verdict::Pass,
        name => Verdict::Jump(name.to_owned()),
    })
}

/// Parses a comma-separated list of addresses or host names. An empty result means all peers.
pub(super) fn peers(text: &str) -> Result<Vec<String>> {
    if let Some(inner) = text.strip_prefix("$(").and_then(|text| text.strip_suffix(')')) {
        // The subnet of a container network represents all peers.
        if inner.contains("Subnet") {
            return Ok(Vec::new());
        }
        let of = super::process::owner(text).or_else(|| inner.split_whitespace().last().map(str::to_owned));
        return Ok(of.into_iter().collect());
    }
    unknown(text)?;
    Ok(text
        .split(',')
        .map(|peer| peer.strip_suffix("/32").unwrap_or(peer).to_owned())
        .filter(|peer| !peer.is_empty() && peer != "0.0.0.0/0")
        .collect())
}

fn port(shell: &mut Shell, text: &str, list: &mut Vec<faultline_types::id::Port>) -> Result<()> {
    unknown(text)?;
    match ports::parse(text, list) {
        Ok(different) => {
            different.into_iter().for_each(|text| shell.differs(text));
            Ok(())
        }
        Err(ports::Error::Malformed(text)) => Err(text.into()),
        Err(ports::Error::Unused(text)) => Err(Refusal::unmodelled(text)),
    }
}
