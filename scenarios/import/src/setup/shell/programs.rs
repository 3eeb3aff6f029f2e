//! One command: where its input and output go, and what the shell itself and small programs make of it.

use faultline_shell::condition;
use faultline_shell::lex::{APPENDS, Part, READS};
use faultline_shell::parse::Simple;

use super::{Leave, Shell, Status, is_word, words};
use crate::setup::{Text, paths};

/// Programs that run the command behind them, each with those of its options that have a value.
const BEFORE: &[(&str, &[&str])] = &[
    ("sudo", &["-u", "-g"]),
    ("nohup", &[]),
    ("exec", &[]),
    ("env", &[]),
    ("time", &[]),
    ("setsid", &[]),
    ("sshpass", &["-p", "-f"]),
    ("ssh", &["-i", "-p", "-o", "-l", "-F", "-J"]),
];
/// Most such programs before one command.
const MAX_BEFORE: usize = 8;

/// What follows the options at the head of some words.
pub(super) fn behind_options<'a>(mut words: &'a [String], with_value: &[&str]) -> &'a [String] {
    while let [word, rest @ ..] = words
        && (word.starts_with('-') || word.split_once('=').is_some_and(|(name, _)| !name.contains([' ', '/'])))
    {
        words = if with_value.contains(&word.as_str()) { rest.get(1..).unwrap_or_default() } else { rest };
    }
    words
}

/// Whether a word is this sign of the shell, and no text in quotes.
fn is_sign(word: &[Part], sign: &str) -> bool {
    matches!(word, [Part::Text(text, false)] if text == sign)
}

impl Shell<'_, '_> {
    pub(super) fn simple(&mut self, command: &Simple, mut input: Option<Text>, out: &mut Text) -> Status {
        let (mut words, mut target): (Vec<String>, _) = (Vec::new(), None);
        let mut rest = command.words.iter().peekable();
        let is_test = command.words.iter().any(|word| ["[", "[[", "]]", "test"].iter().any(|it| is_word(word, it)));
        while let Some(word) = rest.next() {
            let declares =
                words.first().is_none_or(|it| ["export", "local", "readonly", "declare"].contains(&it.as_str()));
            if let ([Part::Arithmetic(sum)], true) = (&word[..], words.is_empty()) {
                return self.count(sum);
            } else if is_sign(word, ">") && words.first().is_none_or(|first| first != "[[") {
                let appends = rest.next_if(|word| is_sign(word, APPENDS)).is_some();
                let path = self.text(rest.next()?);
                // Errors go elsewhere, mostly after what is printed.
                let is_file = !path.starts_with("/dev/") && path.parse::<u8>().is_err();
                target = target.or(is_file.then_some((path, appends)));
            } else if is_word(word, "<<") {
                let text = self.text(rest.next()?).replace("\\\n", "");
                input = Some(Text::standing(&self.filled(&text), &self.origin.at(command.line + 1)));
            } else if is_word(word, "<<<") {
                input = Some(Text::written(&self.text(rest.next()?), &self.origin));
            } else if is_sign(word, READS) {
                let path = self.text(rest.next()?);
                input = Some(self.read(&path));
            } else if is_test {
                words.push(self.text(word));
            } else if !(declares && self.assign(word)) {
                words.extend(self.words(word));
            }
        }
        words.iter().for_each(|word| self.machines.hear(word));
        let mut printed = Text::default();
        let status = match &words[..] {
            _ if is_test => self.test(&words),
            [not, rest @ ..] if not == "!" => self.command(rest, input, &mut printed).map(|holds| !holds),
            _ => self.command(&words, input, &mut printed),
        };
        match target {
            Some((path, appends)) => self.write(&path, printed, appends),
            None => out.append(printed),
        }
        status
    }

    /// A command, behind whatever runs it.
    fn command(&mut self, mut words: &[String], input: Option<Text>, out: &mut Text) -> Status {
        for _ in 0..MAX_BEFORE {
            let Some((first, rest)) = words.split_first() else {
                out.append(input.unwrap_or_default());
                return Some(true);
            };
            match BEFORE.iter().find(|(name, _)| *name == paths::name(first)) {
                Some(("ssh", options)) => return self.elsewhere(behind_options(rest, options), input, out),
                Some((_, options)) => words = behind_options(rest, options),
                None => return self.program(first, rest, input, out),
            }
        }
        None
    }

    fn program(&mut self, program: &str, arguments: &[String], input: Option<Text>, out: &mut Text) -> Status {
        if let Some((origin, body)) = self.functions.get(program).cloned() {
            // `main "$@"`, where nobody knows the script's own.
            let known = Some(arguments.to_vec()).filter(|_| arguments != [words::open("@")]);
            let outside = std::mem::replace(&mut self.arguments, known);
            let status = self.deeper(&body, &origin, out);
            self.leaves.take_if(|leaves| *leaves != Leave::Script);
            self.arguments = outside;
            return status;
        }
        let first = arguments.first().map_or("", String::as_str);
        let number = |text: &String| text.parse::<i64>().ok();
        let printed = match paths::name(program) {
            "export" | "local" | "readonly" | "declare" | "set" | "true" | ":" | "mkdir" | "sleep" => {
                return Some(true);
            }
            "false" => return Some(false),
            "echo" => {
                let flags =
                    arguments.iter().take_while(|word| matches!(word.as_str(), "-e" | "-n" | "-en" | "-ne")).count();
                let text = arguments[flags..].join(" ");
                if arguments[..flags].iter().any(|flag| flag.contains('e')) { unescaped(&text) } else { text }
            }
            "printf" => formatted(first, &self.capped(arguments.iter().skip(1).cloned(), words::MAX_ELEMENTS)),
            "expr" => self.sum(&arguments.join(" ")),
            "seq" => match arguments.iter().map(number).collect::<Option<Vec<i64>>>().as_deref() {
                Some([last]) => self.sequence(1, *last).join("\n"),
                Some([first, last] | [first, 1, last]) => self.sequence(*first, *last).join("\n"),
                _ => words::open("seq"),
            },
            "hostname" if !self.host.is_empty() => self.host.clone(),
            "pwd" => self.working_folder(),
            "dirname" => first.rsplit_once('/').map_or(".", |(folder, _)| folder).to_owned(),
            "basename" => paths::name(first).to_owned(),
            "realpath" | "readlink" => arguments.last()?.clone(),
            name => return self.of_shell(program, name, arguments, input, out),
        };
        out.append(Text::written(&printed, &self.origin));
        Some(true)
    }

    /// What changes the shell itself, or runs further commands.
    fn of_shell(
        &mut self,
        program: &str,
        name: &str,
        arguments: &[String],
        input: Option<Text>,
        out: &mut Text,
    ) -> Status {
        let operands = behind_options(arguments, &[]);
        match name {
            "cd" | "pushd" => self.folder = paths::within(&self.folder, operands.first().map_or("~", String::as_str)),
            "let" => return self.count(&arguments.join(" ")),
            "shift" => self.arguments.iter_mut().filter(|all| !all.is_empty()).for_each(|all| drop(all.remove(0))),
            // All is taken to go well.
            "exit" if arguments.first().is_some_and(|code| code != "0") => return Some(false),
            "exit" => self.leaves = Some(Leave::Script),
            "return" => {
                self.leaves = Some(Leave::Function);
                return Some(arguments.first().is_none_or(|code| code == "0"));
            }
            "break" => self.leaves = Some(Leave::Loop),
            "continue" => self.leaves = Some(Leave::Round),
            "read" => return self.read_into(arguments, input),
            "eval" => return self.script(&arguments.join(" "), &self.origin.clone(), out),
            "source" | "." => return self.other_script(operands.first()?, None, out),
            "bash" | "sh" | "su" | "runuser" => {
                let is_flag = |word: &String| word.starts_with('-') && word.ends_with('c');
                return match (arguments.iter().position(is_flag), operands, input) {
                    (Some(at), ..) => self.apart(&Text::written(arguments.get(at + 1)?, &self.origin), out),
                    (None, [file, rest @ ..], _) if name.ends_with("sh") => self.of_files(file, rest, None, out),
                    (None, _, input) => self.apart(&input?, out),
                };
            }
            _ => return self.of_files(program, arguments, input, out),
        }
        Some(true)
    }

    /// `ssh HOST COMMAND`.
    fn elsewhere(&mut self, words: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let (login, rest) = words.split_first()?;
        let command = behind_options(rest, &["-o", "-i", "-p"]).join(" ");
        let host = login.rsplit('@').next().unwrap_or_default().to_owned();
        let outside = (std::mem::replace(&mut self.host, host), std::mem::replace(&mut self.folder, "~".to_owned()));
        let script = match input {
            Some(input) if command.contains(['>', '/']) && !command.contains("bash") => {
                Text::written(&format!("{command} <<END_OF_INPUT\n{}\nEND_OF_INPUT", input.plain()), &self.origin)
            }
            Some(input) => input,
            None => Text::written(&command, &self.origin),
        };
        let status = self.apart(&script, out);
        (self.host, self.folder) = outside;
        status
    }

    /// Commands in a shell of their own.
    fn apart(&mut self, script: &Text, out: &mut Text) -> Status {
        let folder = self.folder.clone();
        let status = self.script(&script.plain(), &script.lines.first()?.origin, out);
        (self.folder, self.leaves) = (folder, None);
        status
    }

    /// A script that is called with arguments, or else read in.
    pub(super) fn other_script(&mut self, path: &str, arguments: Option<&[String]>, out: &mut Text) -> Status {
        let script = self.read(path);
        if script.has_gap {
            out.has_gap = true;
            if !path.contains("/etc/") && !paths::name(path).starts_with('.') {
                let text = format!("`{}` is not here: what it sets or changes is not known", paths::name(path));
                self.machines.remark(&self.origin, text);
            }
            return None;
        }
        let Some(arguments) = arguments else {
            let status = self.script(&script.plain(), &script.lines.first()?.origin, out);
            self.leaves.take_if(|leaves| *leaves == Leave::Function);
            return status;
        };
        let outside = (self.arguments.replace(arguments.to_vec()), self.variables.clone());
        let status = self.apart(&script, out);
        (self.arguments, self.variables) = outside;
        status
    }

    /// `read NAME...` and `read -a NAME`, of the first line that comes in.
    fn read_into(&mut self, arguments: &[String], input: Option<Text>) -> Status {
        let names = behind_options(arguments, &["-p", "-d", "-t", "-n", "-rp"]);
        let line = match (input, &mut self.lines) {
            (None, Some(lines)) if lines.is_empty() => return Some(false),
            (None, Some(lines)) => lines.pop(),
            (input, _) => {
                input.filter(|input| !input.has_gap).map(|input| input.plain()).filter(|line| !line.contains('$'))
            }
        };
        let signs =
            self.variables.remove("IFS").and_then(|mut list| list.pop()).map_or(" \t".to_owned(), |(_, signs)| signs);
        let Some(line) = line else {
            names.iter().for_each(|name| drop(self.variables.remove(name)));
            return None;
        };
        let mut values = line.split(|c| signs.contains(c)).filter(|value| !value.is_empty()).map(str::to_owned);
        if arguments.iter().any(|word| word.starts_with('-') && word.contains('a')) {
            self.set_list(names.first()?, values);
        } else {
            names.iter().for_each(|name| self.set(name, values.next().unwrap_or_default()));
        }
        Some(true)
    }

    /// `((i++))`, `let i+=2`, `((i < 3))`.
    fn count(&mut self, text: &str) -> Status {
        let text = text.replace(' ', "").replace("++", "+=1").replace("--", "-=1");
        let Some((left, right)) =
            text.split_once('=').filter(|(left, right)| !left.ends_with(['<', '>', '!']) && !right.starts_with('='))
        else {
            return self.sum(&text).parse::<i64>().ok().map(|value| value != 0);
        };
        let name = left.trim_end_matches(['+', '-', '*']);
        let value = if name == left { self.sum(right) } else { self.sum(&format!("{left}({right})")) };
        self.set(name, value);
        Some(true)
    }

    fn test(&self, words: &[String]) -> Status {
        let words: Vec<&str> =
            words.iter().map(String::as_str).filter(|it| !["[", "[[", "]", "]]", "test"].contains(it)).collect();
        let negations = words.iter().take_while(|word| **word == "!").count();
        let holds = match words[negations..] {
            ["-f" | "-e" | "-s", path] if self.machines.has(&self.host, &paths::within(&self.folder, path)) => true,
            [text] if !text.contains('$') => !text.is_empty(),
            [text, sign @ ("==" | "!="), pattern] if !text.contains('$') && pattern.contains('*') => {
                words::fits(pattern, text) == (sign == "==")
            }
            // A text with more than a placeholder in it is not empty.
            [sign @ ("-z" | "-n"), text] if text.contains('$') && !(text.starts_with('$') && text.ends_with('}')) => {
                sign == "-n"
            }
            ref rest if rest.len() <= 16 => {
                condition::holds(&rest.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>())?
            }
            _ => return None,
        };
        Some(holds == negations.is_multiple_of(2))
    }
}

fn unescaped(text: &str) -> String {
    text.replace("\\n", "\n").replace("\\t", "\t").replace("\\r", "")
}

/// What `printf` prints: the format again and again, while there are values.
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
