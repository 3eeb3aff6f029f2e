//! Programs that read, edit and copy files, and those that start servers.

use faultline_shell::{Status, is_known, split_name};

use super::programs::after_options;
use super::{Access, Shell, opaque, words};
use crate::setup::doubts::{self, Doubt};
use crate::setup::machines::OVERRIDE;
use crate::setup::pattern::{Dialect, Pattern, Skipped};
use crate::setup::sed::Sed;
use crate::setup::{Text, paths, reach};

/// Number of lines whose reading counts as one command.
const LINES_PER_STEP: usize = 100;

impl Shell<'_, '_> {
    pub(super) fn read(&mut self, path: &str) -> Text {
        if path == "/dev/null" {
            return Text::default();
        }
        self.flush();
        let path = paths::within(&self.dir, path);
        let text = self.machines.read(&self.host, &path, &self.origin);
        self.accesses.push(Access { path, writes: false });
        // A loop that copies a long file must reach the limit of commands sooner than one that does not.
        for _ in 0..text.as_ref().map_or(0, |text| text.lines.len() / LINES_PER_STEP) {
            self.machines.count_step(&self.origin);
        }
        text.unwrap_or_else(Text::unknown)
    }

    pub(super) fn write(&mut self, path: &str, mut text: Text, appends: bool) {
        let path = paths::within(&self.dir, path);
        self.accesses.push(Access { path: path.clone(), writes: true });
        text.explain_gap(&self.origin);
        if paths::is_uncertain(&path) {
            let keys = if appends { &doubts::set_by(&text.plain()) | &text.open_keys() } else { doubts::any() };
            let doubt = Doubt::new(keys, &self.origin, format_args!("the output to `{path}`, which may be any file,"));
            self.machines.doubt_matching(&self.host, &path, &doubt);
        }

        // Most files that scripts append to are unrelated to the servers, so their old contents are not looked up.
        if appends && (self.is_followed(&path) || self.machines.is_in_project(&path, &self.origin)) {
            self.machines.change(&self.host, &path, &self.origin, true, |_, mut old| {
                old.concatenate(text);
                Some(old)
            });
        } else {
            self.machines.write(&self.host, &path, text, &self.origin);
        }
    }

    /// Returns whether the edits of a file are evaluated.
    pub(super) fn is_followed(&self, path: &str) -> bool {
        self.machines.has(&self.host, path) || paths::is_configuration(path) && !paths::name(path).contains('*')
    }

    /// Returns the standard input of a command: its own, or else the rest of the enclosing command's.
    fn stdin(&mut self, input: Option<Text>) -> Text {
        input.or_else(|| self.input.as_mut().map(std::mem::take)).unwrap_or_else(Text::unknown)
    }

    /// Returns the concatenated files, or standard input if there are none.
    pub(super) fn read_all(&mut self, files: &[&str], mut input: Option<Text>) -> Text {
        let mut all = Text::default();
        for file in if files.is_empty() { &["-"] } else { files } {
            let mut text = if matches!(*file, "-" | "/dev/stdin") { self.stdin(input.take()) } else { self.read(file) };
            text.explain_gap(&self.origin);
            all.concatenate(text);
        }
        all
    }

    /// Creates the file of `mktemp`, and returns its path.
    pub(super) fn temporary_file(&mut self, arguments: &[String]) -> String {
        // Each call has a place of its own in the script or in a loop, and other runs must find the same name.
        let name = |number: usize| format!("/tmp/tmp.{}.{number}", self.origin.line);
        let is_free = |path: &String| self.machines.find(&self.host, path).is_none();
        let path = (0..=self.machines.files.len()).map(name).find(is_free).unwrap_or_default();
        if arguments.iter().any(|word| word == "-d") {
            return path.replace('.', "-");
        }
        self.machines.write(&self.host, &path, Text::default(), &self.origin);
        path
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
        // A program may create files in a directory that it is given or runs in.
        let is_used = |dir: &str| self.dir.starts_with(dir) || arguments.iter().any(|word| word.contains(dir));
        self.machines.empty_dirs.retain(|dir| !is_used(dir));

        match paths::name(program) {
            "rev" if arguments.is_empty() => {
                let text = self.stdin(input);
                let is_plain = !text.has_gap && text.doubts.is_empty() && is_known(&text.plain());
                let reversed = text.changed(&self.origin, |_, line| Some(line.chars().rev().collect()));
                out.concatenate(if is_plain { reversed } else { Text::unknown() });
            }
            "cat" if operands.len() == arguments.len() => out.concatenate(self.read_all(&operands, input)),
            "cat" => out.has_gap = true,
            "tee" => {
                let text = self.stdin(input);
                let appends = flags(arguments).contains('a') || arguments.iter().any(|word| word == "--append");
                for path in operands.iter().filter(|path| !path.starts_with("/dev/")) {
                    self.write_output(path, text.clone(), appends);
                }
                out.concatenate(text);
            }
            "sed" | "gsed" => self.sed(&Sed::new(arguments), input, out),
            "envsubst" => {
                let text = self.stdin(input);
                let list = operands.first().copied();
                out.concatenate(
                    text.changed(&self.origin, |_, line| line.contains('$').then(|| self.envsubst(line, list))),
                );
            }
            name @ ("grep" | "egrep" | "fgrep") => return self.grep(name, arguments, input, out),
            name @ ("tr" | "cut") => {
                let text = self.stdin(input);
                out.concatenate(self.cut(name, arguments, &text).unwrap_or_else(Text::unknown));
            }
            name @ ("cp" | "mv" | "scp" | "rsync" | "install" | "ln") => self.copy_all(name, arguments),
            "rm" => {
                operands.iter().for_each(|path| self.machines.remove(&self.host, &paths::within(&self.dir, path)));
            }
            name if name.contains("-server-start") => self.start(operands.first()?, arguments),
            name if name.starts_with("zkServer") => {
                if let ["start" | "start-foreground", path] = operands[..] {
                    self.start(path, &[]);
                }
            }
            name if name.ends_with(".sh") || self.is_given(program) && self.is_shell_script(program) => {
                return self.run_script_file(program, arguments, input, out);
            }
            _ => return self.opaque(program, arguments, input, out),
        }
        Some(true)
    }

    /// Returns whether a program is a path, or a file that was put into a directory of `PATH`.
    pub(super) fn is_given(&self, program: &str) -> bool {
        program.contains('/') || self.machines.find(&self.host, program).is_some_and(|it| it.path.contains("bin/"))
    }

    /// Returns whether the file at `path` is available and starts like a shell script.
    fn is_shell_script(&self, path: &str) -> bool {
        let path = paths::within(&self.dir, path);
        let text = match self.machines.find(&self.host, &path) {
            Some(file) => file.text.lines.first().map(|line| line.text.clone()),
            None => self.machines.project_file(&path, &self.origin).map(|(_, text)| text),
        };
        let is_shell = |line: &str| line.starts_with("#!") && line.split_whitespace().any(|word| word.ends_with("sh"));
        text.is_some_and(|text| text.lines().next().is_some_and(is_shell))
    }

    /// Runs the shell script at `path`.
    pub(super) fn run_script_file(
        &mut self,
        path: &str,
        arguments: &[String],
        input: Option<Text>,
        out: &mut Text,
    ) -> Status {
        let name = paths::name(path);
        if name.contains("-server-start") || name.starts_with("zkServer") {
            return self.run_file_command(path, arguments, input, out);
        }
        if opaque::is_shipped(name) && !self.is_shell_script(path) {
            return self.opaque(path, arguments, input, out);
        }

        let script = self.read(path);
        if script.has_gap {
            self.missing_script(path, false);
            out.has_gap = true;
            return None;
        }
        self.with_input(input, |shell| shell.run_isolated(&script, Some(arguments), out))
    }

    fn sed(&mut self, sed: &Sed<'_>, input: Option<Text>, out: &mut Text) {
        const WHAT: &str = "this `sed` command";
        let origin = self.origin.clone();
        // The `w` command writes to a file that the script names.
        for (_, path) in sed.script().lines().filter_map(|line| line.rsplit_once("w ")) {
            self.doubt_mentioned(path, &Doubt::new(doubts::any(), &origin, WHAT), true);
        }

        if !sed.in_place {
            let mut text = self.read_all(&sed.files, input);
            match sed.apply(&text, &origin) {
                Ok((new, _)) => text = new,
                Err(why) => {
                    why.report_limit(self.machines, &origin);
                    // Only a whole configuration is still of use if some of its lines are wrong.
                    text.has_gap |= text.lines.len() < 2 || !sed.keeps_lines();
                    if text.has_gap {
                        text.lines.clear();
                    }
                    text.doubt(Doubt::new(sed.reach(Some(&text)), &origin, WHAT));
                }
            }
            return out.concatenate(text);
        }

        for file in &sed.files {
            let path = paths::within(&self.dir, file);
            self.accesses.push(Access { path: path.clone(), writes: true });
            if paths::name(&path).starts_with('$') && sed.sets_option_of_server() && !self.is_followed(&path) {
                self.machines
                    .remark(&origin, format!("the file `{path}` is unknown, so this `sed` edit is not followed"));
            }
            if !self.is_followed(&path) && !self.machines.is_in_project(&path, &origin) {
                self.edit_not_followed(file, WHAT, &|text| sed.reach(text));
                continue;
            }
            if paths::is_uncertain(&path) {
                self.machines.doubt_matching(&self.host, &path, &Doubt::new(sed.reach(None), &origin, WHAT));
            }

            let host = &self.host;
            self.machines.change(host, &path, &origin, false, |machines, old| {
                let new = sed.apply(&old, &origin).inspect_err(|why| why.report_limit(machines, &origin)).ok();
                match new {
                    None => machines.not_followed(host, &path, Doubt::new(sed.reach(Some(&old)), &origin, WHAT)),
                    Some((_, true)) => machines.report_no_match(&origin, &path, &old),
                    Some(_) => {}
                }
                new.map(|(new, _)| new)
            });
        }
    }

    /// Replaces the exported variables in a line, or those of them that `list` names. Others stay as placeholders.
    fn envsubst(&self, line: &str, list: Option<&str>) -> String {
        let mut new = String::new();
        let mut rest = line;
        while let Some((before, after)) = rest.split_once('$') {
            new.push_str(before);
            let braced = after.strip_prefix('{').and_then(|inner| inner.split_once('}'));
            let (name, next) = braced.unwrap_or_else(|| split_name(after));
            let is_listed =
                list.is_none_or(|list| list.split(|c| !faultline_shell::is_name_char(c)).any(|it| it == name));
            match self.state.variables.get(name).filter(|_| is_listed && self.exported.contains_key(name)) {
                Some(value) => new.push_str(value),
                // Only some versions of `envsubst` apply a default.
                None if name.contains(":-") && !doubts::named(doubts::key(line)).is_empty() => {
                    new.push_str(&words::open(name));
                }
                None => new.extend(["$", &after[..after.len() - next.len()]]),
            }
            rest = next;
        }
        new + rest
    }

    fn grep(&mut self, name: &str, arguments: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let flags = flags(arguments);
        let operands: Vec<&str> = arguments.iter().map(String::as_str).filter(|word| !word.starts_with('-')).collect();
        let (written, files) = operands.split_first()?;
        let text = self.read_all(files, input);

        let is_supported = flags.chars().all(|flag| "qsvEe".contains(flag))
            && flags.matches('e').count() < 2
            && arguments.iter().all(|word| !word.starts_with("--") || word == "--" || word == "--quiet")
            && name != "fgrep"
            && (files.len() < 2 || flags.contains('q'))
            && !written.contains("${");
        let dialect = if flags.contains('E') || name == "egrep" { Dialect::Extended } else { Dialect::Basic };
        let pattern = Pattern::posix(written, dialect).filter(|_| is_supported && !text.has_gap);
        let matches = pattern.ok_or(Skipped::Unsupported).and_then(|pattern| pattern.matching_lines(&text));
        let is_quiet = flags.contains('q') || arguments.iter().any(|word| word == "--quiet");
        out.has_gap |= matches.is_err() && !is_quiet;
        let matches = matches.inspect_err(|why| why.report_limit(self.machines, &self.origin)).ok()?;

        let selected = text.lines.iter().zip(matches).filter(|(_, matches)| *matches != flags.contains('v'));
        let lines: Vec<_> = selected.map(|(line, _)| line.clone()).collect();
        let is_found = !lines.is_empty();
        if !is_quiet {
            let mut printed = Text { lacks_newline: false, ..text.with_lines(lines) };
            // The lines behind a placeholder may match, although the placeholder does not.
            if text.has_unknown_lines() && !printed.has_unknown_lines() {
                printed.doubt(Doubt::new(doubts::any(), &self.origin, "this search in lines that are not known"));
            }
            out.concatenate(printed);
        }

        // The real file may have other lines than the known ones.
        let sought = reach::matched(written, None);
        let has_unknown_value =
            |key: &&str| text.lines.iter().any(|it| doubts::key(&it.text) == *key && !is_known(&it.text));
        let is_doubtful = !sought.is_disjoint(&text.open_keys())
            || sought.is_empty() && !text.doubts.is_empty()
            || !is_found && sought.iter().any(has_unknown_value);
        Some(is_found != (is_doubtful && self.departs("this search in a file that is not wholly known", arguments)))
    }

    /// Evaluates `tr A B` and `tr -d A` with single characters, and `cut -d: -f1`.
    fn cut(&self, program: &str, arguments: &[String], text: &Text) -> Option<Text> {
        let plain = Some(text.plain()).filter(|it| !text.has_gap && text.open_keys().is_empty() && is_known(it))?;
        let all = arguments.concat();
        let new = if program == "tr" {
            let whole = if text.lacks_newline || text.lines.is_empty() { plain } else { plain + "\n" };
            let signs = all.strip_prefix("-d").unwrap_or(&all).replace("\\n", "\n").replace("\\r", "\r");
            match signs.chars().collect::<Vec<_>>()[..] {
                [from] if all.starts_with("-d") => whole.replace(from, ""),
                [from, to] if !all.starts_with("-d") && arguments.len() == 2 => whole.replace(from, &to.to_string()),
                _ => return None,
            }
        } else {
            let (sign, field) = all.strip_prefix("-d")?.split_once("-f")?;
            let field = field.parse::<usize>().ok()?.checked_sub(1)?;
            let own = |line: &'_ str| {
                if line.contains(sign) { line.split(sign).nth(field).unwrap_or_default() } else { line }.to_owned()
            };
            plain.lines().map(|line| own(line) + "\n").collect()
        };
        Some(Text::printed(&new, &self.origin))
    }

    /// Resolves `user@host:path`, or a local path, into a host and a path.
    fn place(&self, word: &str) -> (String, String) {
        match word.split_once(':').filter(|(login, _)| !login.contains('/')) {
            Some((login, path)) => (login.rsplit('@').next().unwrap_or_default().to_owned(), paths::within("~", path)),
            None => (self.host.clone(), paths::within(&self.dir, word)),
        }
    }

    /// Runs `cp`, `mv` or a similar program.
    fn copy_all(&mut self, name: &str, arguments: &[String]) {
        let is_local = matches!(name, "cp" | "mv" | "ln");
        let with_value: &[&str] = if is_local { &["-t"] } else { &["-i", "-o", "-P", "-e", "-m", "-g", "-t"] };
        let mut operands = Vec::new();
        let mut rest = after_options(arguments, with_value);
        while let Some((operand, after)) = rest.split_first() {
            operands.push(operand.clone());
            rest = after_options(after, with_value);
        }
        let dir = arguments.windows(2).find(|pair| pair[0] == "-t" && name != "rsync");
        operands.extend(dir.map(|pair| format!("{}/", pair[1])));

        let may_skip = is_local && name != "ln" && flags(arguments).contains(['n', 'u'])
            || arguments.iter().any(|word| ["--no-clobber", "--update", "--ignore-existing"].contains(&word.as_str()));
        if may_skip && self.departs("whether this command replaces the file", arguments) {
            return;
        }
        if let Some((to, sources)) = operands.split_last() {
            sources.iter().for_each(|from| self.copy(from, to, name));
        }
    }

    fn copy(&mut self, from: &str, to: &str, program: &str) {
        let (host, path) = self.place(from.trim_end_matches('*'));
        let (other, target) = self.place(to);
        let name = paths::name(&target);
        let is_file = self.machines.has(&host, &path) || from == "/dev/null";
        let is_onto_file = self.machines.find(&other, &target).is_some_and(|file| file.path == target);
        let is_directory =
            to.ends_with(['/', '.', ':']) || !is_onto_file && (!name.contains('.') || name.contains("kafka_2."));

        let mut files = if is_file { Vec::new() } else { self.machines.below(&host, &path) };
        let is_wanted = [&path, &target].iter().any(|path| paths::is_configuration(path)) || is_onto_file;
        if files.is_empty() && (is_wanted || is_file) && !(is_directory && from.contains('*')) {
            let text =
                if host == self.host { Some(self.read(from)) } else { self.machines.read(&host, &path, &self.origin) };
            let text = text.unwrap_or_else(Text::unknown);
            // A name without an extension may also be that of a temporary file.
            let may_be_file = !to.ends_with(['/', '.', ':']) && self.machines.below(&other, &target).is_empty();
            if is_directory && may_be_file && other == self.host && !paths::is_in_installation(&format!("{name}/")) {
                self.write(to, text.clone(), false);
                if program == "ln" {
                    self.machines.links.push((other.clone(), [path.clone(), target.clone()]));
                }
            }
            files.push((if is_directory { paths::name(&path).to_owned() } else { String::new() }, text));
        } else if files.is_empty() && other == self.host && (from.contains('*') || !paths::name(&path).contains('.')) {
            let doubt = Doubt::new(doubts::any(), &self.origin, format_args!("the copy of `{from}`"));
            let is_all = from.ends_with(['/', '.']) || matches!(paths::name(from), "config" | "conf");
            self.doubt_directory(&target, if is_all { "*" } else { paths::name(from) }, &doubt);
        }

        for (name, text) in files {
            let own = if self.machines.has(&host, &path) { path.clone() } else { paths::within(&path, &name) };
            let new = paths::within(&target, &name);
            if program == "mv" {
                self.machines.remove(&host, &own);
            }
            self.machines.write(&other, &new, text, &self.origin);
            if program == "ln" {
                self.machines.links.push((other.clone(), [own, new]));
            }
        }
    }

    /// Records the server that `kafka-server-start.sh FILE --override NAME=VALUE ...` starts.
    fn start(&mut self, path: &str, arguments: &[String]) {
        let mut text = self.read(path);
        // A file that a set-up script has filled with unknown output is not missing.
        let is_written = self.launch.is_none() && self.machines.has(&self.host, &paths::within(&self.dir, path));
        if text.has_gap && text.lines.is_empty() && !is_written {
            let text =
                format!("`{}` was not found, so the server that starts with it is not imported", paths::name(path));
            return self.machines.remark(&self.origin, text);
        }
        text.explain_gap(&self.origin);

        let mut rest = arguments.iter().skip_while(|word| *word != path).skip(1);
        while let Some(word) = rest.next() {
            let option =
                if word == "--override" { rest.next().map(String::as_str) } else { word.strip_prefix("--override=") };
            if let Some(option) = option {
                text.append(Text::written(&format!("{OVERRIDE}{option}"), &self.origin));
            } else if words::is_placeholder(word) && !words::is_argument(word) {
                text.doubt(Doubt::new(doubts::settings(), &self.origin, format_args!("the argument `{word}`")));
            }
        }
        self.machines.start(&self.host, &paths::within(&self.dir, path), text);
    }
}

/// Returns the letters of the short options.
fn flags(arguments: &[String]) -> String {
    arguments.iter().filter_map(|word| word.strip_prefix('-')).filter(|letters| !letters.starts_with('-')).collect()
}
