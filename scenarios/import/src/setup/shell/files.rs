//! Programs that read, edit and copy files, and those that start servers.

use faultline_shell::Status;

use super::Shell;
use super::programs::after_options;
use crate::setup::machines::OVERRIDE;
use crate::setup::pattern::{Dialect, Pattern, Skipped};
use crate::setup::sed::Sed;
use crate::setup::{Text, paths};

/// Programs that may edit a file argument in ways that cannot be evaluated.
const EDITORS: &[&str] = &[
    "vi", "vim", "nano", "ed", "ex", "gedit", "perl", "python", "python3", "crudini", "patch", "wget", "curl", "aws",
    "gsutil", "xargs", "find",
];
/// Name prefixes of scripts that ship with Kafka and ZooKeeper or only wait.
const SHIPPED: &[&str] = &["kafka-", "zookeeper-", "connect-", "zkCli", "zkEnv", "wait-for"];

impl Shell<'_, '_> {
    pub(super) fn read(&mut self, path: &str) -> Text {
        self.machines.read(&self.host, &paths::within(&self.dir, path), &self.origin).unwrap_or_else(Text::unknown)
    }

    pub(super) fn write(&mut self, path: &str, text: Text, appends: bool) {
        let path = paths::within(&self.dir, path);
        if !appends {
            return self.machines.write(&self.host, &path, text, &self.origin);
        }
        // Most files that scripts append to are unrelated to the servers, so their old contents are not looked up.
        if paths::is_configuration(&path) || self.machines.has(&self.host, &path) {
            self.machines.change(&self.host, &path, &self.origin, true, |_, mut old| {
                old.append(text);
                Some(old)
            });
        } else {
            self.machines.write(&self.host, &path, text, &self.origin);
        }
    }

    /// Returns the concatenated files, or standard input if there are none.
    fn read_all(&mut self, files: &[&str], mut input: Option<Text>) -> Text {
        let mut all = Text::default();
        for file in if files.is_empty() { &["-"] } else { files } {
            all.append(if *file == "-" { input.take().unwrap_or_else(Text::unknown) } else { self.read(file) });
        }
        all
    }

    pub(super) fn run_file_command(
        &mut self,
        program: &str,
        arguments: &[String],
        input: Option<Text>,
        out: &mut Text,
    ) -> Status {
        let operands: Vec<&str> =
            arguments.iter().map(String::as_str).filter(|word| !word.starts_with('-') || *word == "-").collect();
        let has_flag = |flag: char| {
            arguments.iter().any(|word| word.starts_with('-') && !word.starts_with("--") && word.contains(flag))
        };
        match paths::name(program) {
            "cat" => out.append(self.read_all(&operands, input)),
            "tee" => {
                let text = input.unwrap_or_else(Text::unknown);
                let appends = has_flag('a') || arguments.iter().any(|word| word == "--append");
                operands.iter().for_each(|path| self.write(path, text.clone(), appends));
                out.append(text);
            }
            "sed" | "gsed" => self.sed(&Sed::new(arguments), input, out),
            "envsubst" => {
                let text = input.unwrap_or_else(Text::unknown);
                out.append(text.changed(&self.origin.clone(), |_, line| line.contains('$').then(|| self.filled(line))));
            }
            "grep" | "egrep" => {
                let dialect = if has_flag('E') || program == "egrep" { Dialect::Extended } else { Dialect::Basic };
                let (pattern, files) = operands.split_first()?;
                let mut text = self.read_all(files, input);
                let pattern =
                    Pattern::new(pattern, dialect).filter(|_| !"ocinlAB".chars().any(has_flag) && !text.has_gap);
                let matches = pattern.ok_or(Skipped::Unsupported).and_then(|pattern| pattern.matching_lines(&text));
                out.has_gap |= matches.is_err();
                let matches = matches.inspect_err(|why| why.report_limit(self.machines, &self.origin)).ok()?;
                let mut matches = matches.into_iter();
                text.lines.retain(|_| matches.next() != Some(has_flag('v')));
                let is_found = !text.lines.is_empty();
                out.append(if has_flag('q') { Text::default() } else { text });
                return Some(is_found);
            }
            "tr" | "cut" => {
                out.append(input.and_then(|text| self.cut(program, arguments, &text)).unwrap_or_else(Text::unknown));
            }
            name @ ("cp" | "mv" | "scp" | "rsync" | "install" | "ln") => {
                let with_value: &[&str] =
                    if name == "cp" || name == "mv" { &[] } else { &["-i", "-o", "-P", "-e", "-m", "-g"] };
                let (to, from) = after_options(arguments, with_value).split_last()?;
                from.iter().for_each(|from| self.copy(from, to, name == "mv"));
            }
            "rm" => {
                operands.iter().for_each(|path| self.machines.remove(&self.host, &paths::within(&self.dir, path)));
            }
            name if name.contains("-server-start") => self.start(operands.first()?, arguments),
            name if name.starts_with("zkServer") => {
                if let ["start" | "start-foreground", path] = operands[..] {
                    self.start(path, &[]);
                }
            }
            name if name.ends_with(".sh") && !SHIPPED.iter().any(|start| name.starts_with(start)) => {
                return self.other_script(program, Some(arguments), out);
            }
            name => {
                let edits = EDITORS.contains(&name) || name == "awk" && has_flag('i');
                for path in operands.iter().filter(|_| edits) {
                    self.machines.not_followed(&self.origin, &format!("`{name}`"), path);
                }
                out.has_gap = true;
                return None;
            }
        }
        Some(true)
    }

    fn sed(&mut self, sed: &Sed<'_>, input: Option<Text>, out: &mut Text) {
        let origin = self.origin.clone();
        if !sed.in_place {
            let old = self.read_all(&sed.files, input);
            let new = sed.apply(&old, &origin).inspect_err(|why| why.report_limit(self.machines, &origin));
            return out.append(new.map_or_else(|_| Text::unknown(), |(new, _)| new));
        }
        for path in sed.files.iter().map(|path| paths::within(&self.dir, path)) {
            if paths::name(&path).starts_with('$') && sed.sets_option_of_server() {
                self.machines
                    .remark(&origin, format!("the file `{path}` is unknown, so this `sed` edit is not followed"));
            } else if paths::is_configuration(&path) || self.machines.has(&self.host, &path) {
                self.machines.change(&self.host, &path, &origin, false, |machines, old| {
                    let new = sed.apply(&old, &origin).inspect_err(|why| why.report_limit(machines, &origin)).ok();
                    match new {
                        None => machines.not_followed(&origin, "this `sed` command", &path),
                        Some((_, true)) => machines.report_no_match(&origin, &path, &old),
                        Some(_) => {}
                    }
                    new.map(|(new, _)| new)
                });
            }
        }
    }

    /// Evaluates `tr A B` and `tr -d A` with single characters, and `cut -d: -f1`.
    fn cut(&self, program: &str, arguments: &[String], text: &Text) -> Option<Text> {
        let plain = Some(text.plain()).filter(|it| !text.has_gap && !it.contains('$'))?;
        let all = arguments.concat();
        let new = if program == "tr" {
            let signs: Vec<char> = all.strip_prefix("-d").unwrap_or(&all).replace("\\n", "\n").chars().collect();
            match signs[..] {
                [from] => plain.replace(from, ""),
                [from, to] if !all.starts_with("-d") => plain.replace(from, &to.to_string()),
                _ => return None,
            }
        } else {
            let (sign, field) = all.strip_prefix("-d")?.split_once("-f")?;
            let field = field.parse::<usize>().ok()?.checked_sub(1)?;
            plain.lines().map(|line| line.split(sign).nth(field).unwrap_or_default()).collect::<Vec<_>>().join("\n")
        };
        Some(Text::written(&new, &self.origin))
    }

    /// Resolves `user@host:path`, or a local path, into a host and a path.
    fn place(&self, word: &str) -> (String, String) {
        match word.split_once(':').filter(|(login, _)| !login.contains('/')) {
            Some((login, path)) => (login.rsplit('@').next().unwrap_or_default().to_owned(), paths::within("~", path)),
            None => (self.host.clone(), paths::within(&self.dir, word)),
        }
    }

    fn copy(&mut self, from: &str, to: &str, moves: bool) {
        let (host, path) = self.place(from.trim_end_matches('*'));
        let (other, target) = self.place(to);
        let mut files = self.machines.below(&host, &path);
        let is_wanted = [&path, &target].iter().any(|path| paths::is_configuration(path));
        if files.is_empty() && (is_wanted || self.machines.has(&host, &path)) {
            let text = self.machines.read(&host, &path, &self.origin).unwrap_or_else(Text::unknown);
            let name = paths::name(&target);
            let is_directory = to.ends_with(['/', '.', ':']) || !name.contains('.') || name.contains("kafka_2.");
            files.push((if is_directory { paths::name(&path).to_owned() } else { String::new() }, text));
        }
        for (name, text) in files {
            if moves {
                let own = if self.machines.has(&host, &path) { path.clone() } else { paths::within(&path, &name) };
                self.machines.remove(&host, &own);
            }
            self.machines.write(&other, &paths::within(&target, &name), text, &self.origin);
        }
    }

    /// Records the server that `kafka-server-start.sh FILE --override NAME=VALUE ...` starts.
    fn start(&mut self, path: &str, arguments: &[String]) {
        let mut text = self.read(path);
        if text.has_gap {
            let text =
                format!("`{}` was not found, so the server that starts with it is not imported", paths::name(path));
            return self.machines.remark(&self.origin, text);
        }
        for pair in arguments.windows(2).filter(|pair| pair[0] == "--override") {
            text.append(Text::written(&format!("{OVERRIDE}{}", pair[1]), &self.origin));
        }
        self.machines.start(&self.host, &paths::within(&self.dir, path), text);
    }
}
