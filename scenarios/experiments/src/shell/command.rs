//! Dispatches each command to its handler, and unwraps `sudo`, `ssh`, `docker exec` and similar wrappers.

use faultline_shell::{Interpreter, is_name};
use faultline_types::time::Span;

use super::{Done, Refusal, Result, Shell, container, disk, iptables, kubectl, machine, nft, process, tc, tools};
use crate::netem::variable;
use crate::units::seconds;

/// Commands that identify a file as an experiment script.
pub(super) const KNOWN: &[&str] = &[
    "tc",
    "iptables",
    "ip6tables",
    "nft",
    "docker",
    "docker-compose",
    "podman",
    "kubectl",
    "systemctl",
    "pkill",
    "kill",
    "killall",
    "fallocate",
    "dd",
    "ssh",
    "sleep",
    "nsenter",
    "ip",
    "blade",
    "pumba",
    "toxiproxy-cli",
    "chaosd",
    "oc",
];

/// Assumed duration of a `sleep` whose argument is unknown.
const UNKNOWN_PAUSE: Span = Span::from_secs(60);

/// The host, container or pod in which a wrapped command runs, and the index of its first word.
struct Place {
    name: String,
    rest: usize,
}

impl Shell {
    /// Simulates one command.
    pub(super) fn command(&mut self, line: usize, words: &[String]) -> Result {
        let Some(name) = words.first() else { return Ok(Done::Aside) };
        let name = name.rsplit('/').next().unwrap_or(name);
        let rest = &words[1..];
        match name {
            "sudo" | "doas" => self.after_options(line, rest, &["-u", "-g", "-U", "-C", "-h", "-p"]),
            "nohup" | "time" | "exec" | "command" | "builtin" | "setsid" | "env" | "stdbuf" | "nice" | "ionice"
            | "chrt" | "flock" | "then" | "do" | "else" | "busybox" => {
                self.after_options(line, rest, &["-n", "-c", "-u"])
            }
            "timeout" => {
                let at = rest.iter().position(|word| seconds(word).is_some()).map_or(rest.len(), |at| at + 1);
                self.command(line, &rest[at..])
            }
            "bash" | "sh" | "zsh" | "ash" | "dash" => self.script(line, rest),
            "source" | "." => self.source_file(line, rest),
            "eval" => self.inner(line, &rest.join(" ")),
            "ssh" | "docker" | "podman" | "nerdctl" | "kubectl" | "oc" | "k" | "nsenter" | "ip" | "lxc-attach"
            | "vagrant"
                if place(name, rest).is_some() =>
            {
                let Some(place) = place(name, rest) else { return Ok(Done::Aside) };
                self.elsewhere(line, place, rest)
            }
            "sleep" => self.sleep(rest),
            "wait" => {
                self.wait_for_all();
                Ok(Done::Aside)
            }
            "read" | "mapfile" | "readarray" => Ok(self.read(name, rest)),
            "trap" => {
                let at_end = rest.iter().skip(1).any(|signal| matches!(signal.as_str(), "EXIT" | "0"));
                if let (true, Some(text)) = (at_end, rest.first().filter(|text| !text.starts_with('-'))) {
                    self.at_exit = Some((line, text.clone()));
                }
                Ok(Done::Aside)
            }
            "tc" => tc::run(self, line, rest),
            "iptables" | "ip6tables" | "iptables-legacy" | "iptables-nft" => iptables::run(self, line, name, rest),
            "nft" => nft::run(self, line, rest),
            "kill" | "pkill" | "killall" | "skill" => process::kill(self, line, name, rest),
            "systemctl" | "service" | "supervisorctl" | "rc-service" | "initctl" | "sv" => {
                process::service(self, line, name, rest)
            }
            "docker" | "podman" | "nerdctl" | "docker-compose" => container::run(self, line, name, rest),
            "kubectl" | "oc" | "k" => kubectl::run(self, line, rest),
            "fallocate" | "dd" | "rm" | "truncate" | "echo" | "printf" | "fsfreeze" | "stress" | "stress-ng"
            | "head" | "cat" | "yes" => disk::run(self, line, name, rest),
            "ip" | "ifconfig" | "ifdown" | "ifup" | "route" | "date" | "timedatectl" | "chronyc" | "ntpdate"
            | "hwclock" | "reboot" | "poweroff" | "halt" | "shutdown" | "nmcli" | "tcpkill" | "ss" => {
                machine::run(self, line, name, rest)
            }
            _ if name.contains("kafka-server-") || name.contains("zookeeper-server-") || name.contains("zkServer") => {
                process::own_script(self, line, name, rest)
            }
            _ if name.contains("zkCli") || name.contains("zookeeper-shell") => {
                process::zookeeper_shell(self, line, rest)
            }
            "blade" => tools::blade(self, line, rest),
            "pumba" => tools::pumba(self, line, rest),
            "toxiproxy-cli" => tools::toxiproxy(self, line, rest),
            "curl" => tools::curl(self, line, rest),
            "firewall-cmd" | "ufw" => Err(Refusal::unmodelled(format!(
                "`{name}` is not supported; use `iptables` or `nft`. Stopping a firewall does not partition the \
                 network"
            ))),
            _ if name.starts_with("kafka-metadata-shell") => match option(rest, &["--bootstrap-server"]) {
                Some(_) => Err("`kafka-metadata-shell` reads a file (`--snapshot`) and cannot query a server. To find the controller, use `kafka-metadata-quorum.sh --bootstrap-server HOST:9092 describe --status`".into()),
                None => Ok(Done::Aside),
            },
            _ if self.is_other_script(&words[0]) => self.other_script(line, words),
            _ => tools::unknown(self, line, name, rest),
        }
    }

    /// Runs the command that follows the options and variable assignments of a wrapper such as `sudo`.
    fn after_options(&mut self, line: usize, words: &[String], with_value: &[&str]) -> Result {
        let mut at = 0;
        while let Some(word) = words.get(at) {
            if with_value.contains(&word.as_str()) {
                at += 2;
            } else if word.starts_with('-') || word.split_once('=').is_some_and(|(name, _)| is_name(name)) {
                at += 1;
            } else {
                break;
            }
        }
        let rest = words.get(at..).unwrap_or_default();
        if let Some(body) = rest.first().and_then(|name| self.functions.get(name)).cloned() {
            self.run_all(&body);
            return Ok(Done::Aside);
        }
        self.command(line, rest)
    }

    /// Runs `bash -c TEXT`, `bash <<END` or `bash FILE`.
    fn script(&mut self, line: usize, words: &[String]) -> Result {
        if let Some(text) = word_after(words, "<<") {
            return self.inner(line + 1, text);
        }
        let is_command = |word: &String| word.starts_with('-') && !word.starts_with("--") && word.ends_with('c');
        match words.iter().position(is_command).and_then(|at| words.get(at + 1)) {
            Some(text) => self.inner(line, text),
            None => match words.iter().find(|word| !word.starts_with('-')) {
                Some(file) => {
                    let at = words.iter().position(|word| word == file).unwrap_or_default();
                    self.other_script(line, &words[at..])
                }
                None => Ok(Done::Aside),
            },
        }
    }

    fn inner(&mut self, line: usize, text: &str) -> Result {
        self.run_text(text, line)?;
        Ok(Done::Aside)
    }

    fn elsewhere(&mut self, line: usize, place: Place, words: &[String]) -> Result {
        let before = std::mem::replace(&mut self.here, place.name);
        let rest = words.get(place.rest..).unwrap_or_default();
        let done = match word_after(rest, "<<").or_else(|| word_after(words, "<<")) {
            Some(text) => self.inner(line + 1, text),
            // A quoted command line arrives as one word.
            None if rest.len() == 1 => self.inner(line, &rest[0]),
            None => self.command(line, rest),
        };
        self.here = before;
        done
    }

    fn sleep(&mut self, words: &[String]) -> Result {
        let mut all = Span::ZERO;
        for word in words.iter().take_while(|word| !matches!(word.as_str(), ">" | "<<")) {
            // A sleep of a day or more only keeps the script alive.
            if word == "infinity" || word.ends_with('d') {
                return Ok(Done::Aside);
            }
            match seconds(word) {
                Some(span) => all += span,
                None if word.contains('$') => {
                    all += UNKNOWN_PAUSE;
                    let name = variable(word);
                    let value = if word.starts_with("$((") { "VALUE" } else { "SECONDS" };
                    self.differs(format!(
                        "the duration `{word}` is unknown; assuming 1 minute. Specify it with `--set \
                         {name}={value}`",
                    ));
                }
                None => return Err(format!("`sleep {word}`: expected seconds, or a number with s, m or h").into()),
            }
        }
        self.timeline.wait(all);
        Ok(Done::Taken)
    }
}

/// Returns the word that follows `word`.
pub(super) fn word_after<'a>(words: &'a [String], word: &str) -> Option<&'a str> {
    let at = words.iter().position(|other| other == word)?;
    words.get(at + 1).map(String::as_str)
}

/// Returns the value of an option written as `--name VALUE` or `--name=VALUE`.
pub(super) fn option<'a>(words: &'a [String], names: &[&str]) -> Option<&'a str> {
    words.iter().enumerate().find_map(|(at, word)| {
        if names.contains(&word.as_str()) {
            return words.get(at + 1).map(String::as_str);
        }
        let (name, value) = word.split_once('=')?;
        names.contains(&name).then_some(value)
    })
}

/// Returns the words that are neither options nor values of the options in `with_value`.
pub(super) fn operands<'a>(words: &'a [String], with_value: &[&str]) -> Vec<&'a str> {
    let mut operands = Vec::new();
    let mut words = words.iter().take_while(|word| !matches!(word.as_str(), ">" | "<<"));
    while let Some(word) = words.next() {
        if with_value.contains(&word.as_str()) {
            words.next();
        } else if !word.starts_with('-') {
            operands.push(word.as_str());
        }
    }
    operands
}

/// Returns the host, container or pod in which a wrapper runs its command.
fn place(name: &str, words: &[String]) -> Option<Place> {
    let from = |start: usize, with_value: &[&str]| -> Option<usize> {
        let mut at = start;
        while let Some(word) = words.get(at) {
            if with_value.contains(&word.as_str()) {
                at += 2;
            } else if word.starts_with('-') && word.len() > 1 {
                at += 1;
            } else {
                return Some(at);
            }
        }
        None
    };
    let first = words.first().map(String::as_str);
    match name {
        "ssh" => {
            let at =
                from(0, &["-i", "-p", "-o", "-l", "-F", "-J", "-L", "-R", "-D", "-b", "-c", "-E", "-m", "-S", "-W"])?;
            let host = process::resolve_target(words[at].rsplit('@').next().unwrap_or_default());
            let is_command = words.len() > at + 1;
            let rest = from(at + 1, &[]).unwrap_or(words.len());
            is_command.then_some(Place { name: host, rest })
        }
        "vagrant" if first == Some("ssh") => {
            let at = words.iter().position(|word| word == "-c")?;
            Some(Place { name: words.get(1)?.clone(), rest: at + 1 })
        }
        "docker" | "podman" | "nerdctl" => {
            let start = match first {
                Some("exec") => 1,
                Some("compose" | "container") if words.get(1).is_some_and(|word| word == "exec") => 2,
                _ => return None,
            };
            let at = from(start, &["-u", "--user", "-e", "--env", "-w", "--workdir"])?;
            Some(Place { name: process::resolve_target(&words[at]), rest: at + 1 })
        }
        "kubectl" | "oc" | "k" => {
            let at = from(0, &["-n", "--namespace", "--context", "--kubeconfig"])?;
            if words[at] != "exec" {
                return None;
            }
            let at = from(at + 1, &["-n", "--namespace", "-c", "--container"])?;
            let rest = match words.iter().position(|word| word == "--") {
                Some(dashes) => dashes + 1,
                None => from(at + 1, &["-n", "--namespace", "-c", "--container"])?,
            };
            Some(Place { name: kubectl::pod(&words[at]), rest })
        }
        "nsenter" => {
            let target = option(words, &["-t", "--target"]);
            let net = words.iter().find_map(|word| word.strip_prefix("--net=").or_else(|| word.strip_prefix("-n/")));
            let at = from(0, &["-t", "--target", "-S", "-G"])?;
            let named = target.or(net).unwrap_or_default();
            Some(Place { name: process::owner(named).unwrap_or_else(|| named.to_owned()), rest: at })
        }
        "ip" if first == Some("netns") && words.get(1).is_some_and(|word| word == "exec") => {
            Some(Place { name: words.get(2)?.clone(), rest: 3 })
        }
        "lxc-attach" => {
            let host = option(words, &["-n", "--name"])?.to_owned();
            let rest = words.iter().position(|word| word == "--").map_or(words.len(), |at| at + 1);
            Some(Place { name: host, rest })
        }
        _ => None,
    }
}
