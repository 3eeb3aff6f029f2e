//! Simple commands in a setup script: wrappers, built-ins and small utilities.

use faultline_shell::lex::Part;
use faultline_shell::parse::Simple;
use faultline_shell::variables::Variables;
use faultline_shell::{
    Interpreter, Jump, Status, arithmetic, builtin, capped, command, condition, is_known, is_name, run, variables,
};

use super::redirections::{Redirected, Sink};
use super::{Failure, MAX_DEPTH, Shell, is_word, print, words};
use crate::setup::start::{Handover, Variable};
use crate::setup::{Origin, Text, paths};

/// Wrappers that run another command, each with its options that take a value.
const WRAPPERS: &[(&str, &[&str])] = &[
    ("sudo", &["-u", "-g"]),
    ("nohup", &[]),
    ("exec", &[]),
    ("env", &["-u"]),
    ("command", &[]),
    ("builtin", &[]),
    ("busybox", &[]),
    ("nice", &["-n"]),
    ("stdbuf", &[]),
    ("tini", &[]),
    ("dumb-init", &[]),
    ("time", &[]),
    ("setsid", &[]),
    ("sshpass", &["-p", "-f"]),
    ("ssh", &["-i", "-p", "-o", "-l", "-F", "-J"]),
];
/// Wrappers whose first operand is a user, a duration or a lock.
const WRAPPERS_WITH_OPERAND: &[&str] = &["gosu", "su-exec", "timeout", "flock"];
/// Maximum number of wrappers around one command.
const MAX_WRAPPERS: usize = 8;

/// Skips leading options and variable assignments.
pub(super) fn after_options<'a>(mut words: &'a [String], with_value: &[&str]) -> &'a [String] {
    while let [word, rest @ ..] = words
        && (word.starts_with('-') || word.split_once('=').is_some_and(|(name, _)| !name.contains([' ', '/'])))
    {
        words = if with_value.contains(&word.as_str()) { rest.get(1..).unwrap_or_default() } else { rest };
    }
    words
}

impl Shell<'_, '_> {
    pub(super) fn simple(&mut self, command: &Simple, input: Option<Text>, out: &mut Text) -> Status {
        let Redirected { words, input, sink } = self.redirect(command, input);
        let mut printed = Text::default();
        let status = match (&command.compound, &words[..], &sink) {
            (Some(compound), ..) => {
                let status =
                    self.with_input(input, |shell| shell.redirected(&mut printed, |shell| shell.run(compound)));
                // The only word that a compound command can have is `!`.
                status.map(|succeeded| succeeded == words.is_empty())
            }
            (None, [only], Sink::File { path, .. }) if is_word(only, "exec") => {
                self.keep_open(path);
                return Some(true);
            }
            (None, [only], _) if is_word(only, "exec") => {
                self.input = input.or(self.input.take());
                return Some(true);
            }
            (None, ..) => self.words(&words, input, &mut printed),
        };
        self.origin.line = command.line;
        self.deliver(printed, sink, out);
        status
    }

    /// Expands the words of a command, and runs it.
    fn words(&mut self, words: &[&[Part]], input: Option<Text>, out: &mut Text) -> Status {
        words.iter().for_each(|word| self.start_accumulator(word));
        let expanded = command::expand(self, words);
        if expanded.evaluated.is_none() || expanded.words.first().is_some_and(|name| condition::is_test(name)) {
            expanded.words.iter().for_each(|word| self.machines.detect_version(word));
        }

        let assigned: Vec<&str> = words.iter().map_while(|word| command::assigned_name(word)).collect();
        self.is_assumed_to_succeed = expanded.words.is_empty();
        let status = if let Some(status) = expanded.evaluated {
            self.export_declared(&expanded.words, &assigned);
            status
        } else {
            // `NAME=value command` exports the variable to that command.
            let added: Vec<&str> = assigned.iter().copied().filter(|name| !self.exported.contains_key(*name)).collect();
            self.export(assigned);
            let status = self.command(&expanded.words, input, out);
            self.exported.retain(|name, _| !added.contains(&name.as_str()));
            status
        };
        expanded.finish(self, status)
    }

    fn export<'n>(&mut self, names: impl IntoIterator<Item = &'n str>) {
        self.exported.extend(names.into_iter().map(|name| (name.to_owned(), self.origin.clone())));
    }

    /// Exports the variables of a declaration or of plain assignments, as far as the shell does.
    fn export_declared(&mut self, words: &[String], assigned: &[&str]) {
        let has_flag = |flag: char| words.iter().any(|word| word.starts_with('-') && word.contains(flag));
        let declared = words.iter().skip(1).filter_map(|word| word.split('=').next()).filter(|name| is_name(name));
        match words.first().map(String::as_str) {
            Some("export") if has_flag('n') => declared.for_each(|name| _ = self.exported.remove(name)),
            Some("export") => self.export(declared),
            Some("declare" | "typeset" | "local") if has_flag('n') => self.unknown_script("this name reference"),
            Some("declare" | "typeset" | "local") if has_flag('x') => self.export(declared),
            Some(_) => {}
            None => {
                let is_exported = |name: &&str| self.exports_all || self.exported.contains_key(*name);
                self.export(assigned.iter().copied().filter(is_exported).collect::<Vec<_>>());
            }
        }
    }

    /// Makes an unset variable empty, rather than unknown, if `word` appends to it: `LIST="$LIST,a"`.
    fn start_accumulator(&mut self, word: &[Part]) {
        let Some(name) = command::assigned_name(word).filter(|name| self.state.variables.get(name).is_none()) else {
            return;
        };
        let is_itself =
            |part: &Part| matches!(part, Part::Variable { name: own, rest, .. } if own == name && rest.is_empty());
        if word.len() > 2 && word.iter().any(is_itself) {
            variables::set(self, name, String::new());
        }
    }

    /// Runs the command that `find` or `xargs` builds.
    pub(super) fn nested_command(&mut self, words: &[String]) {
        if self.depth < MAX_DEPTH && self.has_budget() {
            self.depth += 1;
            self.in_subshell(|shell| shell.command(words, None, &mut Text::default()));
            self.depth -= 1;
        } else {
            self.unknown_script("a command that is nested this deep");
        }
    }

    /// Runs a command after removing its wrappers.
    fn command(&mut self, all: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let mut words = all;
        for _ in 0..MAX_WRAPPERS {
            let Some((first, rest)) = words.split_first() else {
                // `$(< FILE)` prints the file, and `env` the variables. `sudo -i` runs its input.
                return match (all.first().map(String::as_str), input) {
                    (Some("sudo"), Some(script)) => self.run_isolated(&script, None, out),
                    (first, input) => {
                        out.concatenate(if first.is_none() { input.unwrap_or_default() } else { Text::unknown() });
                        Some(true)
                    }
                };
            };
            let name = paths::name(first);
            match WRAPPERS.iter().find(|(own, _)| *own == name) {
                Some(("ssh", options)) => return self.elsewhere(after_options(rest, options), input, out),
                Some(("command", _)) if rest.first().is_some_and(|flag| flag == "-v") => {
                    return self.opaque("which", rest, input, out);
                }
                Some((_, options)) => words = after_options(rest, options),
                None if WRAPPERS_WITH_OPERAND.contains(&name) => {
                    words = after_options(rest, &["-s", "-k", "-w"]).get(1..).unwrap_or_default();
                }
                None if words.len() == all.len() => return self.program(first, rest, input, out),
                None => return self.wrapped(&all[..all.len() - words.len()], words, input, out),
            }
        }
        self.unknown_script("a command with this many wrappers");
        None
    }

    /// Runs a program with the variables that `env` or `sudo` sets among the `wrappers`.
    fn wrapped(&mut self, wrappers: &[String], words: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let (program, arguments) = words.split_first()?;
        let assignments: Vec<_> =
            wrappers.iter().filter_map(|it| it.split_once('=')).filter(|it| is_name(it.0)).collect();
        let status = if assignments.is_empty() {
            self.program(program, arguments, input, out)
        } else {
            self.in_subshell(|shell| {
                for (name, value) in assignments {
                    variables::set(shell, name, value.to_owned());
                    shell.export([name]);
                }
                shell.program(program, arguments, input, out)
            })
        };
        if wrappers[0] == "exec" && self.machines.branch.is_none() {
            self.state.jump = Some(Jump::Exit);
        }
        status
    }

    fn program(&mut self, program: &str, arguments: &[String], input: Option<Text>, out: &mut Text) -> Status {
        if let Some((origin, body)) = self.functions.get(program).cloned() {
            // `main "$@"` passes on the script's own arguments, which are unknown.
            let known = Some(arguments.to_vec()).filter(|_| arguments != [words::open("@")]);
            return self.with_input(input, |shell| run::call(shell, known, |shell| shell.deeper(&body, &origin, out)));
        }
        if self.hands_over(program, arguments) {
            return Some(true);
        }

        let first = arguments.first().map_or("", String::as_str);
        let line = match paths::name(program) {
            "export" | "mkdir" | "sleep" => return Some(true),
            "echo" => {
                let is_ambiguous = !first.starts_with('-') && arguments.iter().any(|word| word.contains("\\n"));
                let is_posix =
                    is_ambiguous && self.departs("this `echo`, whose output depends on the shell,", arguments);
                out.concatenate(Text::printed(&print::echo(arguments, is_posix), &self.origin));
                return Some(true);
            }
            "printf" => return self.printf(arguments, out),
            "expr" => run::subshell(self, |shell| arithmetic::expansion(shell, &arguments.join(" "))),
            "seq" => builtin::seq(self, arguments).unwrap_or_else(|| words::open("seq")),
            "hostname" if !self.host.is_empty() => self.host.clone(),
            "pwd" => self.working_directory(),
            "dirname" => first.rsplit_once('/').map_or(".", |(dir, _)| dir).to_owned(),
            "basename" => {
                let name = paths::name(first);
                arguments.get(1).and_then(|suffix| name.strip_suffix(suffix.as_str())).unwrap_or(name).to_owned()
            }
            "realpath" | "readlink" => arguments.last()?.clone(),
            "mktemp" => self.temporary_file(arguments),
            name => return self.run_shell_command(program, name, arguments, input, out),
        };
        out.concatenate(Text::written(&line, &self.origin));
        Some(true)
    }

    /// Ends the run if a program is the entry point of the container's image, and returns whether it is.
    fn hands_over(&mut self, program: &str, arguments: &[String]) -> bool {
        let is_rest = program == words::open("@");
        if !self.launch.is_some_and(|launch| is_rest || (launch.is_entry_point)(program)) {
            return false;
        }
        let argv = [program.to_owned()].into_iter().chain(arguments.iter().cloned()).filter(|_| !is_rest).collect();
        let variable = |(name, origin): (&String, &Origin)| {
            let value = self.state.variables.get(name)?.to_owned();
            Some(Variable { name: name.clone(), value, origin: origin.clone() })
        };
        self.handover = Some(Handover { argv, environment: self.exported.iter().filter_map(variable).collect() });
        true
    }

    fn printf(&mut self, arguments: &[String], out: &mut Text) -> Status {
        let (variable, rest) = match arguments {
            [flag, name, rest @ ..] if flag == "-v" => (Some(name), rest),
            _ => (None, arguments),
        };
        let (format, values) = rest.strip_prefix(&["--".to_owned()]).unwrap_or(rest).split_first()?;
        let text = print::printf(format, &capped(self, values.iter().cloned(), Self::MAX_ELEMENTS));
        match (variable, text) {
            (Some(name), text) => variables::set(self, name, text.unwrap_or_else(|| words::open(name))),
            (None, text) => out.concatenate(text.map_or_else(Text::unknown, |text| Text::printed(&text, &self.origin))),
        }
        Some(true)
    }

    /// Runs a command that changes the state of the shell or runs further commands.
    fn run_shell_command(
        &mut self,
        program: &str,
        name: &str,
        arguments: &[String],
        input: Option<Text>,
        out: &mut Text,
    ) -> Status {
        let operands = after_options(arguments, &[]);
        match name {
            "cd" if arguments == ["-"] => self.dir = self.dirs.pop().unwrap_or_default(),
            "popd" => self.dir = self.dirs.pop().unwrap_or_default(),
            "cd" | "pushd" => {
                let dir = paths::within(&self.dir, operands.first().map_or("~", String::as_str));
                self.dirs.push(std::mem::replace(&mut self.dir, dir));
            }
            "set" => self.set(arguments),
            "exit" if arguments.first().is_some_and(|code| code != "0") => return self.fail(),
            "read" | "mapfile" | "readarray" => return self.read_into(name, arguments, input),
            "eval" => {
                return self.with_input(input, |shell| shell.script(&arguments.join(" "), &shell.origin.clone(), out));
            }
            "source" | "." => {
                let (path, rest) = operands.split_first()?;
                return self.source(path, rest, out);
            }
            "bash" | "sh" | "dash" | "ash" | "su" | "runuser" => return self.other_shell(name, arguments, input, out),
            "getopts" if self.state.arguments.is_none() => {
                variables::set(self, "OPTARG", words::open("OPTARG"));
                return None;
            }
            _ => {
                return builtin::run(self, name, arguments)
                    .unwrap_or_else(|| self.run_file_command(program, arguments, input, out));
            }
        }
        Some(true)
    }

    fn set(&mut self, arguments: &[String]) {
        if let Some(at) = arguments.iter().position(|word| word == "--") {
            self.state.arguments = Some(arguments[at + 1..].to_vec());
            return;
        }
        for (at, word) in arguments.iter().enumerate().filter(|(_, word)| word.starts_with(['-', '+'])) {
            if word.contains('a') || arguments.get(at + 1).is_some_and(|option| option == "allexport") {
                self.exports_all = word.starts_with('-');
            }
        }
        if arguments.first().is_some_and(|word| !word.starts_with(['-', '+'])) {
            self.state.arguments = Some(arguments.to_vec());
        }
    }

    /// Runs an `exit` with a status other than 0.
    fn fail(&mut self) -> Status {
        if self.failure == Failure::EndsSubshell {
            self.state.jump = Some(Jump::Exit);
        } else if self.decisions.has_departed {
            self.failure = Failure::Happened;
        } else if self.machines.branch.is_none() && self.departs("whether the script goes on after this `exit`", ()) {
            self.state.jump = Some(Jump::Exit);
        }
        Some(false)
    }

    /// Runs `bash -c SCRIPT NAME ARGUMENTS`, `bash FILE ARGUMENTS`, or a shell that reads its input.
    fn other_shell(&mut self, name: &str, arguments: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let is_shell = name.ends_with("sh");
        let operands = after_options(arguments, &["-o", "-eo", "-euo", "-euxo", "-exo"]);
        let is_flag = |word: &String| word.starts_with('-') && !word.starts_with("--") && word.contains('c');
        // Unlike an operand of another program, a script may look like an assignment.
        let options = arguments.iter().take_while(|word| !is_shell || word.starts_with('-') || *word == "pipefail");
        if let Some(at) = options.clone().position(is_flag) {
            let at = if is_shell { options.count() } else { at + 1 };
            let script = Text::written(arguments.get(at)?, &self.origin);
            let rest = arguments.get(at + 2..).filter(|_| is_shell);
            return self.with_input(input, |shell| shell.run_isolated(&script, rest, out));
        }
        match operands {
            [file, rest @ ..] if is_shell && !arguments.iter().any(|word| word == "-s") => {
                if self.hands_over(file, rest) {
                    return Some(true);
                }
                self.run_script_file(file, rest, input, out)
            }
            _ => self.run_isolated(&input?, Some(operands).filter(|rest| is_shell && !rest.is_empty()), out),
        }
    }

    /// Runs `ssh HOST COMMAND`.
    fn elsewhere(&mut self, words: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let (login, rest) = words.split_first()?;
        let options = rest.iter().take_while(|word| word.starts_with('-')).count();
        let command = if options == 0 { rest } else { after_options(rest, &["-o", "-i", "-p"]) }.join(" ");
        let host = login.rsplit('@').next().unwrap_or_default().to_owned();
        let outside = std::mem::replace(&mut self.host, host);
        let status = self.in_subshell(|shell| {
            "~".clone_into(&mut shell.dir);
            shell.exported.clear();
            // A shell on the other host takes its commands from the input.
            let is_shell =
                |word: &str| matches!(paths::name(word), "bash" | "sh" | "su" | "sudo") || word.starts_with('-');
            match input {
                Some(script) if command.split_whitespace().all(is_shell) => shell.run_isolated(&script, None, out),
                input => {
                    let script = Text::written(&command, &shell.origin);
                    shell.with_input(input, |shell| shell.run_isolated(&script, None, out))
                }
            }
        });
        self.host = outside;
        status
    }

    /// Runs a script in a new shell, which has only the exported variables. Its `arguments` may be unknown.
    pub(super) fn run_isolated(&mut self, script: &Text, arguments: Option<&[String]>, out: &mut Text) -> Status {
        if script.has_gap {
            self.unknown_script("a script that only the real host knows");
        }
        let first = &script.lines.first()?.origin;
        let failure = self.failure;
        self.in_subshell(|shell| {
            // A script that fails takes the set-up with it.
            shell.failure = failure;
            let outer = std::mem::take(&mut shell.state.variables);
            shell.state.variables = shell.inherited(&outer);
            let known = arguments.map(<[String]>::to_vec).filter(|known| *known != [words::open("@")]);
            run::call(shell, known, |shell| shell.script(&script.plain(), first, out))
        })
    }

    /// Returns the exported ones of these variables.
    fn inherited(&self, all: &Variables) -> Variables {
        let mut exported = Variables::default();
        for name in self.exported.keys() {
            if let Some(value) = all.get(name) {
                exported.set_external(name, value.to_owned());
            }
        }
        exported
    }

    /// Runs another script in the current shell.
    fn source(&mut self, path: &str, arguments: &[String], out: &mut Text) -> Status {
        let script = self.read(path);
        if script.has_gap {
            self.missing_script(path, true);
        }
        let first = &script.lines.first()?.origin;
        let outer = (!arguments.is_empty()).then(|| self.state.arguments.replace(arguments.to_vec()));
        let status = self.script(&script.plain(), first, out);
        self.state.arguments = outer.unwrap_or(self.state.arguments.take());
        self.state.jump.take_if(|jump| *jump == Jump::Return);
        status
    }

    /// Runs `read` or `mapfile` on the command's own input, or on the rest of the enclosing command's.
    fn read_into(&mut self, command: &str, arguments: &[String], input: Option<Text>) -> Status {
        let is_own = input.is_some();
        // One run takes the known lines of a doubtful text, and another takes none of them for granted.
        let is_doubtful = input.as_ref().or(self.input.as_ref()).is_some_and(|text| !text.open_keys().is_empty());
        let is_trusted = !is_doubtful || !self.departs("the input of this `read`", arguments);
        let mut own = input.filter(|input| is_known(&input.plain()));
        let text = if is_own { own.as_mut() } else { self.input.as_mut() };
        let Some(text) = text.filter(|text| !text.has_gap && is_trusted) else {
            builtin::read(self, command, arguments, None);
            // An answer to a prompt, or a line of an unknown file, may be there or not.
            if self.departs("the input of this `read`", arguments) {
                let names = arguments.iter().rev().take_while(|word| is_name(word));
                names.for_each(|name| variables::set(self, name, words::open(name)));
            }
            return None;
        };

        let reads_all = command != "read" || arguments.iter().any(|word| word.starts_with('-') && word.ends_with('d'));
        let count = if reads_all { text.lines.len() } else { text.lines.len().min(1) };
        let lines: Vec<String> = text.lines.drain(..count).map(|line| line.text).collect();
        // `read` fails at the end of the input, even if it gets a last line that has no newline.
        let is_at_end = lines.is_empty() || text.lines.is_empty() && text.lacks_newline;
        builtin::read(self, command, arguments, Some(&lines.join("\n")));
        Some(!is_at_end || command != "read")
    }
}
