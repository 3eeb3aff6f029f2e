//! Parses a Dockerfile to find the settings that are built into an image.

use faultline_scenario::yaml::node::{self, Value};

use super::launch::{Content, Mount, Process, Step, Word, joined};
use crate::compose::project::normal;
use crate::compose::variables::{Variables, fill, unquoted};
use crate::setup::{Origin, Text, paths};

/// The shell that runs an instruction in shell form.
const SHELL: [&str; 2] = ["/bin/sh", "-c"];

/// The final stage of a Dockerfile.
#[derive(Clone, Default)]
pub(crate) struct Dockerfile {
    /// The base image.
    pub(super) base: String,
    /// `ENV` and `ARG` values, in order.
    pub(crate) variables: Vec<(String, String)>,
    /// The value of `KAFKA_VERSION`.
    pub(crate) version: Option<Word>,
    /// Source and destination of each `COPY` and `ADD`.
    pub(super) copied: Vec<(String, String)>,
    /// The `COPY`, `ADD` and `RUN` instructions.
    pub(crate) steps: Vec<Step>,
    /// The working directory; empty if it is that of the base image.
    pub(crate) dir: String,
    pub(crate) entry: Option<Vec<Word>>,
    command: Vec<Word>,
    pub(crate) stop_signal: Option<String>,
}

/// An instruction, with its continuation lines joined.
struct Instruction {
    name: String,
    arguments: String,
    /// The lines of its here-document, including the last one with the delimiter.
    document: Vec<String>,
    origin: Origin,
}

impl Dockerfile {
    /// Parses the Dockerfile `file`, whose build context is `context`. `arguments` override its `ARG` defaults.
    pub(super) fn read(file: &str, text: &str, context: &str, arguments: &Variables) -> Self {
        let mut stages: Vec<(String, Self)> = Vec::new();
        let mut last = Self::default();
        let mut known = arguments.clone();
        for instruction in instructions(file, text) {
            let rest = &instruction.arguments;
            match instruction.name.as_str() {
                "FROM" => {
                    if let Some((_, stage)) = stages.last_mut() {
                        *stage = last;
                    }
                    let mut words = rest.split_whitespace().filter(|word| !word.starts_with("--"));
                    let base = fill(words.next().unwrap_or_default(), &known);
                    let name = words.nth(1).unwrap_or_default().to_owned();
                    // A stage based on an earlier stage inherits its variables.
                    let earlier = stages.iter().rfind(|(stage, _)| *stage == base).map(|(_, stage)| stage.clone());
                    last = earlier.unwrap_or(Self { base, ..Self::default() });
                    stages.push((name, Self::default()));
                }
                "ENV" | "ARG" => {
                    for (name, value) in assignments(rest) {
                        let value = arguments.get(&name).cloned().unwrap_or_else(|| fill(&value, &known));
                        if name.eq_ignore_ascii_case("KAFKA_VERSION") {
                            last.version = Some(Word { text: value.clone(), origin: instruction.origin.clone() });
                        }
                        known.insert(name.clone(), value.clone());
                        last.variables.retain(|(earlier, _)| *earlier != name);
                        last.variables.push((name, value));
                    }
                }
                "COPY" | "ADD" => {
                    let is_configured = stages.iter().any(|(_, stage)| stage.has_property_file());
                    last.copy(&instruction, context, &known, is_configured);
                }
                "RUN" => {
                    let variables = last.variables.iter().cloned();
                    let environment = variables.map(|(name, value)| (name, value, instruction.origin.line)).collect();
                    let words = instruction.argv();
                    last.steps.push(Step::Run(Process {
                        words,
                        environment,
                        dir: last.dir.clone(),
                        ..Process::default()
                    }));
                }
                "WORKDIR" => last.dir = paths::within(&last.dir, &fill(&unquoted(rest), &known)),
                "STOPSIGNAL" => last.stop_signal = Some(fill(rest, &known)),
                "ENTRYPOINT" => last.entry = Some(instruction.argv()),
                "CMD" => last.command = instruction.argv(),
                _ => {}
            }
        }
        last
    }

    /// Adds a `COPY` or `ADD`. `is_configured` says whether an earlier stage has handled a property file.
    fn copy(&mut self, instruction: &Instruction, context: &str, known: &Variables, is_configured: bool) {
        let mut sources = listed(&instruction.arguments)
            .unwrap_or_else(|| instruction.arguments.split_whitespace().map(unquoted).collect());
        sources.retain(|word| !word.starts_with("--"));
        let to = sources.pop().map(|path| fill(&path, known)).unwrap_or_default();
        let is_directory = to.ends_with(['/', '.']) || sources.len() > 1;
        let target = paths::within(&self.dir, &to) + if is_directory { "/" } else { "" };
        let target = if self.dir.is_empty() && target == "/" && !to.starts_with('/') { String::new() } else { target };

        let mut add = |content| self.steps.push(Step::Copy(Mount { target: target.clone(), content }));
        if let [lines @ .., _] = &instruction.document[..] {
            let is_quoted = instruction.arguments.contains(['"', '\'']);
            let text = if is_quoted { lines.join("\n") } else { fill(&lines.join("\n"), known) };
            add(Content::File(Text::standing(&text, &instruction.origin.at(instruction.origin.line + 1))));
        } else if !instruction.arguments.contains("--from") {
            for from in &sources {
                add(Content::Project(normal(&format!("./{context}/{}", fill(from, known).trim_end_matches('/')))));
            }
            self.copied.extend(sources.into_iter().map(|from| (from, to.clone())));
        } else if is_configured {
            // Otherwise the stage has only unpacked the distribution.
            add(Content::Unknown);
        }
    }

    fn has_property_file(&self) -> bool {
        let is_in_command = |step: &Step| matches!(step, Step::Run(run) if joined(&run.words).contains(".properties"));
        self.steps.iter().any(is_in_command) || self.copied.iter().any(|(from, _)| from.contains(".properties"))
    }

    /// Returns the program and the arguments of a container. `command` replaces `CMD`.
    pub(crate) fn argv(&self, command: Option<Vec<Word>>) -> Vec<Word> {
        let mut words = self.entry.clone().unwrap_or_default();
        // A script in shell form gets the first argument as its name, and seldom uses the others.
        if !matches!(&words[..], [shell, flag, _] if [&shell.text, &flag.text] == SHELL) {
            words.extend(command.unwrap_or_else(|| self.command.clone()));
        }
        words
    }

    /// Returns the source of the file at `path` in the image.
    pub(super) fn origin(&self, path: &str) -> Option<String> {
        let name = |path: &str| path.rsplit('/').next().unwrap_or_default().to_owned();
        let is_it = |(from, to): &&(String, String)| name(from) == name(path) || name(to) == name(path);
        self.copied.iter().rfind(is_it).map(|(from, _)| from.clone())
    }
}

impl Instruction {
    /// Returns the words of an instruction in exec form (a JSON list), or the shell with the script of one in shell
    /// form.
    fn argv(&self) -> Vec<Word> {
        let mut arguments = self.arguments.as_str();
        while let Some((_, rest)) = arguments.strip_prefix("--").and_then(|flag| flag.split_once(' ')) {
            arguments = rest.trim_start();
        }

        let words = listed(arguments).unwrap_or_else(|| {
            let script = match &self.document[..] {
                // A here-document without a command is the script.
                [lines @ .., _] if arguments.starts_with("<<") && !arguments.contains(' ') => {
                    format!("\n{}", lines.join("\n"))
                }
                lines => format!("{arguments}\n{}", lines.join("\n")),
            };
            SHELL.map(str::to_owned).into_iter().chain([script.trim_end().to_owned()]).collect()
        });
        words.into_iter().map(|text| Word { text, origin: self.origin.clone() }).collect()
    }
}

/// Returns the instructions, joining lines that end in `\`.
fn instructions(file: &str, text: &str) -> Vec<Instruction> {
    let mut all = Vec::new();
    let mut logical = String::new();
    let mut first = None;
    let mut lines = text.lines().zip(1..);
    while let Some((line, number)) = lines.next() {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let origin = Origin::new(file, *first.get_or_insert(number));
        if let Some(line) = line.strip_suffix('\\') {
            logical.extend([line, " "]);
            continue;
        }

        logical.push_str(line);
        let (name, arguments) = logical.split_once(char::is_whitespace).unwrap_or((&logical, ""));
        let (name, arguments) = (name.to_uppercase(), arguments.trim().to_owned());
        let delimiter = arguments.split_once("<<").map(|(_, rest)| rest.trim_start_matches(['-', '"', '\'']));
        let delimiter = delimiter.map(|rest| faultline_shell::split_name(rest).0).filter(|word| !word.is_empty());
        let mut document = Vec::new();
        if let Some(length) = delimiter.and_then(|word| lines.clone().position(|(line, _)| line.trim() == word)) {
            document.extend(lines.by_ref().take(length + 1).map(|(line, _)| line.to_owned()));
        }
        all.push(Instruction { name, arguments, document, origin });
        (logical, first) = (String::new(), None);
    }
    all
}

/// Parses `A=1 B="two words"` or `A two words`.
fn assignments(text: &str) -> Vec<(String, String)> {
    let first = text.split_whitespace().next().unwrap_or_default();
    if !first.contains('=') {
        let (name, value) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        return vec![(name.to_owned(), unquoted(value.trim()))];
    }

    let mut all = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    for c in text.chars().chain([' ']) {
        match quote {
            Some(mark) if c == mark => quote = None,
            None if c == '"' || c == '\'' => quote = Some(c),
            None if c.is_whitespace() => {
                all.extend(word.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned())));
                word.clear();
            }
            _ => word.push(c),
        }
    }
    all
}

/// Parses arguments in exec form, which is a JSON list.
fn listed(text: &str) -> Option<Vec<String>> {
    let documents = node::documents(Some(text).filter(|text| text.starts_with('['))?).ok()?;
    match &documents.first()?.value {
        // `[ -f x ]` is a test in shell form.
        Value::List(items) if items.is_empty() || text[1..].trim_start().starts_with(['"', '\'']) => {
            Some(items.iter().filter_map(|item| item.scalar().map(str::to_owned)).collect())
        }
        _ => None,
    }
}

#[test]
fn the_last_image_is_read() {
    let text = "ARG TAG=2.8\nFROM alpine AS first\nENV A=1\nFROM own/kafka:${TAG} AS second\nENV B=\"two words\" \\\n  # why\n  C=3\n\
                ENV D four five\nCOPY --chown=1 conf/server.properties start.sh /opt/kafka/\nFROM second\nENTRYPOINT [\"/opt/kafka/start.sh\", \
                \"now\"]\nCMD run it\n";
    let file = Dockerfile::read("Dockerfile", text, ".", &Variables::new());
    assert_eq!(file.base, "own/kafka:2.8");
    assert_eq!(joined(&file.argv(None)), "/opt/kafka/start.sh now /bin/sh -c run it");
    let variables: Vec<(&str, &str)> =
        file.variables.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    assert_eq!(variables, [("B", "two words"), ("C", "3"), ("D", "four five")]);
    assert_eq!(file.origin("/etc/server.properties").as_deref(), Some("conf/server.properties"));
    assert_eq!(file.origin("/opt/other.sh"), None);
    let other = [("TAG".to_owned(), "3.1".to_owned())].into();
    assert_eq!(Dockerfile::read("Dockerfile", text, ".", &other).base, "own/kafka:3.1");
}
