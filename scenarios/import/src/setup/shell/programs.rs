//! Simple commands in a setup script: redirections, wrappers, built-ins and small utilities.

use faultline_shell::lex::{APPENDS, Part, READS};
use faultline_shell::parse::Simple;
use faultline_shell::{
    Interpreter, Jump, Status, arithmetic, builtin, capped, command, condition, expand, is_known, run, variables,
};

use super::{Shell, is_word, words};
use crate::setup::start::{Handover, Variable};
use crate::setup::{Text, paths};

/// Wrappers that run another command, each with its options that take a value.
const WRAPPERS: &[(&str, &[&str])] = &[
    ("sudo", &["-u", "-g"]),
    ("nohup", &[]),
    ("exec", &[]),
    ("env", &[]),
    ("time", &[]),
    ("setsid", &[]),
    ("sshpass", &["-p", "-f"]),
    ("ssh", &["-i", "-p", "-o", "-l", "-F", "-J"]),
];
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

/// Returns whether a word is this operator, unquoted.
fn is_sign(word: &[Part], sign: &str) -> bool {
    matches!(word, [Part::Text(text, false)] if text == sign)
}

impl Shell<'_, '_> {
    pub(super) fn simple(&mut self, command: &Simple, mut input: Option<Text>, out: &mut Text) -> Status {
        let mut words: Vec<&[Part]> = Vec::new();
        let mut target = None;
        let mut rest = command.words.iter().peekable();
        while let Some(word) = rest.next() {
            if words.iter().take(2).any(|word| is_sign(word, "[["))
                && !words.last().is_some_and(|word| is_sign(word, "]]"))
            {
                // `<` and `>` are comparisons here.
                words.push(word);
            } else if is_sign(word, ">") {
                let appends = rest.next_if(|word| is_sign(word, APPENDS)).is_some();
                let path = expand::text(self, rest.next()?);
                // The first file is standard output; a later one is usually standard error.
                let is_file = !path.starts_with("/dev/") && path.parse::<u8>().is_err();
                target = target.or(is_file.then_some((path, appends)));
            } else if is_word(word, "<<") {
                let text = expand::text(self, rest.next()?).replace("\\\n", "");
                input = Some(Text::standing(&self.filled(&text), &self.origin.at(command.line + 1)));
            } else if is_word(word, "<<<") {
                input = Some(Text::written(&expand::text(self, rest.next()?), &self.origin));
            } else if is_sign(word, READS) {
                let path = expand::text(self, rest.next()?);
                input = Some(self.read(&path));
            } else {
                self.start_accumulator(word);
                words.push(word);
            }
        }
        let expanded = command::expand(self, &words);
        if expanded.evaluated.is_none() || expanded.words.first().is_some_and(|name| condition::is_test(name)) {
            expanded.words.iter().for_each(|word| self.machines.detect_version(word));
        }
        if expanded.words.first().is_some_and(|name| name == "export") {
            let names = expanded.words[1..].iter().filter_map(|word| word.split('=').next());
            self.exported.extend(names.map(|name| (name.to_owned(), self.origin.clone())));
        }
        let mut printed = Text::default();
        let status = expanded.evaluated.unwrap_or_else(|| self.command(&expanded.words, input, &mut printed));
        let status = expanded.finish(self, status);
        match target {
            Some((path, appends)) => self.write(&path, printed, appends),
            None => out.append(printed),
        }
        status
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

    /// Runs a command after removing its wrappers.
    fn command(&mut self, mut words: &[String], input: Option<Text>, out: &mut Text) -> Status {
        for _ in 0..MAX_WRAPPERS {
            let Some((first, rest)) = words.split_first() else {
                out.append(input.unwrap_or_default());
                return Some(true);
            };
            match WRAPPERS.iter().find(|(name, _)| *name == paths::name(first)) {
                Some(("ssh", options)) => return self.elsewhere(after_options(rest, options), input, out),
                Some((_, options)) => words = after_options(rest, options),
                None => return self.program(first, rest, input, out),
            }
        }
        None
    }

    fn program(&mut self, program: &str, arguments: &[String], input: Option<Text>, out: &mut Text) -> Status {
        if let Some((origin, body)) = self.functions.get(program).cloned() {
            // `main "$@"` passes on the script's own arguments, which are unknown.
            let known = Some(arguments.to_vec()).filter(|_| arguments != [words::open("@")]);
            return run::call(self, known, |shell| shell.deeper(&body, &origin, out));
        }
        let is_rest = program == words::open("@");
        if self.launch.is_some_and(|launch| is_rest || (launch.is_entry_point)(program)) {
            let argv = [program.to_owned()].into_iter().chain(arguments.iter().cloned()).filter(|_| !is_rest).collect();
            let variable = |(name, origin): (&String, &crate::setup::Origin)| {
                let value = self.state.variables.get(name)?.to_owned();
                Some(Variable { name: name.clone(), value, origin: origin.clone() })
            };
            self.handover = Some(Handover { argv, environment: self.exported.iter().filter_map(variable).collect() });
            return Some(true);
        }
        let first = arguments.first().map_or("", String::as_str);
        let printed = match paths::name(program) {
            "export" | "set" | "mkdir" | "sleep" => return Some(true),
            "echo" => {
                let flags =
                    arguments.iter().take_while(|word| matches!(word.as_str(), "-e" | "-n" | "-en" | "-ne")).count();
                let text = arguments[flags..].join(" ");
                if arguments[..flags].iter().any(|flag| flag.contains('e')) { unescaped(&text) } else { text }
            }
            "printf" => formatted(first, &capped(self, arguments.iter().skip(1).cloned(), Self::MAX_ELEMENTS)),
            "expr" => run::subshell(self, |shell| arithmetic::expansion(shell, &arguments.join(" "))),
            "seq" => builtin::seq(self, arguments).unwrap_or_else(|| words::open("seq")),
            "hostname" if !self.host.is_empty() => self.host.clone(),
            "pwd" => self.working_directory(),
            "dirname" => first.rsplit_once('/').map_or(".", |(dir, _)| dir).to_owned(),
            "basename" => paths::name(first).to_owned(),
            "realpath" | "readlink" => arguments.last()?.clone(),
            name => return self.run_shell_command(program, name, arguments, input, out),
        };
        out.append(Text::written(&printed, &self.origin));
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
            "cd" | "pushd" => self.dir = paths::within(&self.dir, operands.first().map_or("~", String::as_str)),
            // The script is assumed to succeed, so a failing `exit` does not end it.
            "exit" if arguments.first().is_some_and(|code| code != "0") => return Some(false),
            "read" | "mapfile" | "readarray" => return self.read_into(name, arguments, input),
            "eval" => return self.script(&arguments.join(" "), &self.origin.clone(), out),
            "source" | "." => return self.other_script(operands.first()?, None, out),
            "bash" | "sh" | "su" | "runuser" => {
                let is_flag = |word: &String| word.starts_with('-') && word.ends_with('c');
                return match (arguments.iter().position(is_flag), operands, input) {
                    (Some(at), ..) => self.run_isolated(&Text::written(arguments.get(at + 1)?, &self.origin), out),
                    (None, [file, rest @ ..], _) if name.ends_with("sh") => {
                        self.run_file_command(file, rest, None, out)
                    }
                    (None, _, input) => self.run_isolated(&input?, out),
                };
            }
            _ => {
                return builtin::run(self, name, arguments)
                    .unwrap_or_else(|| self.run_file_command(program, arguments, input, out));
            }
        }
        Some(true)
    }

    /// Runs `ssh HOST COMMAND`.
    fn elsewhere(&mut self, words: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let (login, rest) = words.split_first()?;
        let command = after_options(rest, &["-o", "-i", "-p"]).join(" ");
        let host = login.rsplit('@').next().unwrap_or_default().to_owned();
        let outside = (std::mem::replace(&mut self.host, host), std::mem::replace(&mut self.dir, "~".to_owned()));
        let script = match input {
            Some(input) if command.contains(['>', '/']) && !command.contains("bash") => {
                Text::written(&format!("{command} <<END_OF_INPUT\n{}\nEND_OF_INPUT", input.plain()), &self.origin)
            }
            Some(input) => input,
            None => Text::written(&command, &self.origin),
        };
        let status = self.run_isolated(&script, out);
        (self.host, self.dir) = outside;
        status
    }

    /// Runs a script whose `cd` and `exit` do not affect the caller.
    fn run_isolated(&mut self, script: &Text, out: &mut Text) -> Status {
        let dir = self.dir.clone();
        let status = self.script(&script.plain(), &script.lines.first()?.origin, out);
        (self.dir, self.state.jump) = (dir, None);
        status
    }

    /// Runs another script with `arguments`, or sources it if `arguments` is `None`.
    pub(super) fn other_script(&mut self, path: &str, arguments: Option<&[String]>, out: &mut Text) -> Status {
        let script = self.read(path);
        if script.has_gap {
            out.has_gap = true;
            if !path.contains("/etc/") && !paths::name(path).starts_with('.') {
                let text = format!("`{}` was not found, so its variables and edits are unknown", paths::name(path));
                self.machines.remark(&self.origin, text);
            }
            return None;
        }
        let Some(arguments) = arguments else {
            let status = self.script(&script.plain(), &script.lines.first()?.origin, out);
            self.state.jump.take_if(|jump| *jump == Jump::Return);
            return status;
        };
        run::subshell(self, |shell| {
            run::call(shell, Some(arguments.to_vec()), |shell| shell.run_isolated(&script, out))
        })
    }

    /// Runs `read` or `mapfile` on standard input, or on the next line of the enclosing loop's input.
    fn read_into(&mut self, command: &str, arguments: &[String], input: Option<Text>) -> Status {
        let line = match (input, &mut self.lines) {
            (None, Some(lines)) if lines.is_empty() => {
                builtin::read(self, command, arguments, Some(""));
                return Some(false);
            }
            (None, Some(lines)) => lines.pop(),
            (input, _) => input.filter(|input| !input.has_gap).map(|input| input.plain()).filter(|line| is_known(line)),
        };
        builtin::read(self, command, arguments, line.as_deref());
        line.map(|_| true)
    }
}

fn unescaped(text: &str) -> String {
    text.replace("\\n", "\n").replace("\\t", "\t").replace("\\r", "")
}

/// Returns the output of `printf`, which reuses the format until the values are consumed.
fn formatted(format: &str, values: &[String]) -> String {
    let format = unescaped(format).replace("%d", "%s");
    let pieces: Vec<&str> = format.split("%s").collect();
    if pieces.len() == 1 || values.is_empty() {
        return pieces.concat();
    }
    let once = |values: &[String]| -> String {
        let values = values.iter().map(String::as_str).chain(std::iter::repeat(""));
        pieces.iter().zip(values).flat_map(|(piece, value)| [*piece, value]).collect()
    };
    values.chunks(pieces.len() - 1).map(once).collect()
}
