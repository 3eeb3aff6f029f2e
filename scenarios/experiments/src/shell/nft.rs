//! `nft` commands and rule files.

use faultline_scenario::units::Share;

use super::filter::{Filter, Matches, Rule, Verdict};
use super::{Done, Refusal, Result, Shell, iptables};
use crate::ports;
use crate::step::Severity;

/// Maximum nesting depth of blocks.
const MAX_DEPTH: usize = 8;

/// Simulates an `nft` command.
pub(super) fn run(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    if let Some(text) = super::command::word_after(words, "<<") {
        return table(shell, line + 1, text);
    }
    let words: Vec<&str> = words.iter().map(String::as_str).take_while(|word| *word != ">").collect();
    let options = words.iter().take_while(|word| word.starts_with('-')).count();
    if words[..options].contains(&"-f") {
        return Err(Refusal::unmodelled("the rules are in a separate file; import that file too"));
    }
    // The command may be one quoted word or several words.
    let text = words[options..].join(" ");
    if text.starts_with("list") || text.is_empty() {
        return Ok(Done::Aside);
    }
    for command in text.split(" ; ") {
        one(shell, line, command)?;
    }
    apply(shell, line);
    Ok(Done::Taken)
}

/// Keywords after which braces enclose values rather than statements.
const SETS: &[&str] = &["saddr", "daddr", "dport", "sport", "state", "=", "vmap", "map", "mark", "protocol"];

/// Reads a rule file: commands, or `table inet x { chain y { type filter hook input priority 0; ... } }`.
pub(super) fn table(shell: &mut Shell, line: usize, text: &str) -> Result {
    let mut heads: Vec<String> = Vec::new();
    let mut now = String::new();
    let mut line = line;
    let mut in_set = false;
    for c in text.chars() {
        let is_comment = now.contains('#');
        match c {
            '\n' => {
                let end = now.find('#').unwrap_or(now.len());
                now.truncate(end);
                if !in_set {
                    statement(shell, line, &heads, std::mem::take(&mut now).trim())?;
                }
                line += 1;
            }
            _ if is_comment => {}
            '{' if now.split_whitespace().last().is_some_and(|word| SETS.contains(&word)) => {
                in_set = true;
                now.push(c);
            }
            '}' if in_set => {
                in_set = false;
                now.push(c);
            }
            _ if in_set => now.push(c),
            '{' => {
                heads.push(std::mem::take(&mut now).trim().to_owned());
                if heads.len() > MAX_DEPTH {
                    return Err(format!("blocks are nested more than {MAX_DEPTH} deep").into());
                }
            }
            '}' | ';' => {
                statement(shell, line, &heads, std::mem::take(&mut now).trim())?;
                if c == '}' {
                    heads.pop();
                }
            }
            c => now.push(c),
        }
    }
    statement(shell, line, &heads, now.trim())?;
    apply(shell, line);
    Ok(Done::Taken)
}

fn statement(shell: &mut Shell, line: usize, heads: &[String], text: &str) -> Result<()> {
    if text.is_empty() {
        return Ok(());
    }
    let Some(chain) = heads.iter().rev().find_map(|head| head.strip_prefix("chain ")) else {
        return one(shell, line, text);
    };
    if let Some(hook) = hook(text) {
        filter(shell).rules.push(jump(hook, chain, line));
        if text.contains("policy drop") {
            filter(shell).closed.push(hook.to_owned());
        }
        return Ok(());
    }
    if text.starts_with("policy") {
        return Ok(());
    }
    add(shell, line, chain, text)
}

fn filter(shell: &mut Shell) -> &mut Filter {
    shell.filters.entry(format!("filter:{}", shell.here)).or_default()
}

fn apply(shell: &mut Shell, line: usize) {
    let here = shell.here.clone();
    let state = format!("filter:{here}");
    let effects = shell.filters.entry(state.clone()).or_default().effects(&here, &shell.limits);
    shell.timeline.set(&state, effects, line);
}

/// Returns the rule that attaches a base chain to its hook.
fn jump(hook: &str, chain: &str, line: usize) -> Rule {
    let (chain, verdict) = (hook.to_owned(), Verdict::Jump(chain.to_owned()));
    Rule { chain, text: String::new(), matches: Matches::default(), verdict, line }
}

fn hook(text: &str) -> Option<&'static str> {
    let mut words = text.split_whitespace().skip_while(|word| *word != "hook").skip(1);
    match words.next()? {
        "input" | "ingress" | "prerouting" => Some("INPUT"),
        "output" | "egress" | "postrouting" => Some("OUTPUT"),
        "forward" => Some("FORWARD"),
        _ => None,
    }
}

/// Simulates a single command, such as `add rule inet TABLE CHAIN ...`.
fn one(shell: &mut Shell, line: usize, text: &str) -> Result<()> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let families = ["ip", "ip6", "inet", "netdev", "arp", "bridge"];
    let names = |from: usize| -> Vec<&str> {
        words.get(from..).unwrap_or_default().iter().copied().skip_while(|word| families.contains(word)).collect()
    };
    match &words[..] {
        ["flush", "ruleset", ..] => {
            shell
                .warn("`flush ruleset` also removes the rules of Docker and your firewall; delete only your own table");
            *filter(shell) = Filter::default();
        }
        ["delete" | "destroy" | "flush", "table", ..] => {
            // All rules of a script are assumed to be in one table.
            *filter(shell) = Filter::default();
        }
        ["flush" | "delete", "chain", ..] => {
            let chain = names(2).get(1).map(|chain| (*chain).to_owned());
            filter(shell).rules.retain(|rule| Some(&rule.chain) != chain.as_ref());
        }
        ["add" | "create", "chain", ..] | ["chain", ..] => {
            let names = names(if words[0] == "chain" { 1 } else { 2 });
            if let (Some(hook), Some(chain)) = (hook(text), names.get(1)) {
                filter(shell).rules.push(jump(hook, chain, line));
            }
        }
        ["add" | "insert", "rule", ..] => {
            let names = names(2);
            let [_, chain, rest @ ..] = &names[..] else {
                return Err("`add rule` needs a table, a chain and a rule".into());
            };
            // A distribution's default chains exist without being created.
            let known = filter(shell).rules.iter().any(|rule| rule.verdict == Verdict::Jump((*chain).to_owned()));
            if !known && let Some(hook) = hook(&format!("hook {}", chain.to_lowercase())) {
                filter(shell).rules.push(jump(hook, chain, line));
            }
            add(shell, line, chain, &rest.join(" "))?;
        }
        ["delete", "rule", ..] => {
            let chain = names(2).get(1).map(|chain| (*chain).to_owned());
            shell.differs("rule handles are only known on the host; deleting the newest rule of the chain");
            let rules = &mut filter(shell).rules;
            if let Some(at) = rules.iter().rposition(|rule| Some(&rule.chain) == chain.as_ref()) {
                rules.remove(at);
            }
        }
        _ => {}
    }
    Ok(())
}

fn add(shell: &mut Shell, line: usize, chain: &str, text: &str) -> Result<()> {
    let (matches, verdict) = read(shell, text)?;
    let chain = chain.to_owned();
    let text = text.to_owned();
    if matches == Matches::default() && matches!(verdict, Verdict::Drop | Verdict::Reject | Verdict::Reset) {
        shell.remark(
            Severity::Warning,
            "this rule drops everything, including your own ssh session; specify the peers with `ip saddr`",
        );
    }
    filter(shell).rules.push(Rule { chain, text, matches, verdict, line });
    Ok(())
}

/// Parses a rule such as `ip saddr { a, b } tcp dport 9092 drop`.
fn read(shell: &mut Shell, text: &str) -> Result<(Matches, Verdict)> {
    let text = text.replace('{', " { ").replace('}', " } ").replace(',', " , ");
    let mut words = text.split_whitespace().peekable();
    let mut matches = Matches::default();
    let mut verdict = Verdict::Pass;
    while let Some(word) = words.next() {
        // One value, or several in braces.
        let mut values = || -> Vec<String> {
            match words.next() {
                Some("{") => words
                    .by_ref()
                    .take_while(|word| *word != "}")
                    .filter(|word| *word != ",")
                    .map(str::to_owned)
                    .collect(),
                value => value.into_iter().map(str::to_owned).collect(),
            }
        };
        match word {
            "saddr" | "daddr" => {
                let values = values();
                if values.first().is_some_and(|value| value == "!=") {
                    return Err(Refusal::unmodelled("negated rules (`!=`) are not supported"));
                }
                let list = if word == "saddr" { &mut matches.source } else { &mut matches.destination };
                for value in &values {
                    list.extend(iptables::peers(value)?);
                }
            }
            "dport" | "sport" => {
                let list = if word == "dport" { &mut matches.ports.dst } else { &mut matches.ports.src };
                let different = ports::read(&values().join(","), list).map_err(Refusal::unmodelled)?;
                different.into_iter().for_each(|text| shell.differs(text));
            }
            "state" => {
                let states = values().join(",");
                matches.new_only = states.contains("new") && !states.contains("established");
                matches.established = states.contains("established");
            }
            "length" if words.next_if_eq(&">").is_some() => {
                matches.above = words.next().and_then(|word| word.parse().ok());
            }
            // `numgen random mod 100 < 30`
            "mod" => {
                let of: u64 = words.next().and_then(|word| word.parse().ok()).unwrap_or(100);
                words.next_if_eq(&"<");
                let part: u64 = words.next().and_then(|word| word.parse().ok()).unwrap_or_default();
                matches.share = Some(Share::from_ppm((part.saturating_mul(1_000_000) / of.max(1)) as u32));
            }
            "drop" => verdict = Verdict::Drop,
            "accept" => verdict = Verdict::Accept,
            "reject" => verdict = Verdict::Reject,
            "reset" if verdict == Verdict::Reject => verdict = Verdict::Reset,
            "jump" | "goto" => verdict = Verdict::Jump(words.next().unwrap_or_default().to_owned()),
            "udp" | "icmp" | "icmpv6" => {
                return Err(Refusal::unmodelled("the rule affects only UDP or ICMP; Kafka and ZooKeeper use TCP"));
            }
            _ => {}
        }
    }
    Ok((matches, verdict))
}
