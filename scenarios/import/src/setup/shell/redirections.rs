//! The standard input and output of a command.

use faultline_shell::expand;
use faultline_shell::lex::{Part, Redirection};
use faultline_shell::parse::Simple;

use super::Shell;
use crate::setup::doubts::{self, Doubt};
use crate::setup::{Text, paths};

/// The destination of standard output.
pub(super) enum Sink {
    /// The pipe, or the output of the enclosing command.
    Inherited,
    /// Standard error or `/dev/null`.
    Discarded,
    /// A descriptor that another command has opened.
    Unknown,
    File {
        path: String,
        appends: bool,
    },
}

/// The words of a command, apart from its redirections, and the effect of those.
pub(super) struct Redirected<'c> {
    pub(super) words: Vec<&'c [Part]>,
    pub(super) input: Option<Text>,
    pub(super) sink: Sink,
}

/// Returns whether a command has an output redirection.
pub(super) fn has_output(command: &Simple) -> bool {
    let is_output = |(descriptor, _)| descriptor > 0;
    command.words.iter().any(|word| Redirection::of(word).is_some_and(is_output))
}

/// Returns whether a command sends its standard output to a file that is not a device.
pub(super) fn writes_file(command: &Simple) -> bool {
    command.words.windows(2).any(|pair| {
        matches!(Redirection::of(&pair[0]), Some((1, Redirection::Write | Redirection::Append)))
            && !matches!(pair[1].first(), Some(Part::Text(path, _)) if path.starts_with("/dev/"))
    })
}

impl Shell<'_, '_> {
    /// Opens the redirections of a command.
    pub(super) fn redirect<'c>(&mut self, command: &'c Simple, input: Option<Text>) -> Redirected<'c> {
        let mut all = Redirected { words: Vec::new(), input, sink: Sink::Inherited };
        let mut rest = command.words.iter();
        while let Some(word) = rest.next() {
            let Some((descriptor, operator)) = Redirection::of(word) else {
                all.words.push(word);
                continue;
            };
            let operand = rest.next().map(|word| expand::text(self, word)).unwrap_or_default();
            let first = self.origin.at(command.line + 1);
            match (descriptor, operator) {
                (0, Redirection::Read) => all.input = Some(self.read(&operand)),
                (0, Redirection::Document) => all.input = Some(Text::standing(&self.filled(&operand), &first)),
                (0, Redirection::Literal) => all.input = Some(Text::standing(&operand, &first)),
                (0, Redirection::Word) => all.input = Some(Text::written(&(operand + "\n"), &self.origin)),
                (0, Redirection::Duplicate) => all.input = Some(Text::unknown()),
                (1, Redirection::Write | Redirection::Append | Redirection::Duplicate) => {
                    let sink = match operand.as_str() {
                        "1" | "/dev/stdout" | "/dev/fd/1" => continue,
                        "2" | "-" => Sink::Discarded,
                        _ if operator == Redirection::Duplicate || operand.starts_with("/dev/fd/") => Sink::Unknown,
                        _ if operand.starts_with("/dev/") => Sink::Discarded,
                        _ => Sink::File { path: operand, appends: operator == Redirection::Append },
                    };
                    // An earlier file is opened too, and receives nothing.
                    if let Sink::File { path, appends } = std::mem::replace(&mut all.sink, sink) {
                        self.write(&path, Text::default(), appends);
                    }
                }
                (_, Redirection::Write | Redirection::Append | Redirection::Update) => self.keep_open(&operand),
                _ => {}
            }
        }
        all
    }

    /// Delivers the output of a command.
    pub(super) fn deliver(&mut self, mut printed: Text, sink: Sink, out: &mut Text) {
        printed.explain_gap(&self.origin);
        match sink {
            Sink::Inherited => out.concatenate(printed),
            Sink::Discarded => {}
            Sink::Unknown => out.has_gap = true,
            Sink::File { path, appends } => self.write_output(&path, printed, appends),
        }
    }

    /// Writes to a file that was opened, and perhaps emptied, when the current pipeline started.
    pub(super) fn write_output(&mut self, path: &str, mut text: Text, appends: bool) {
        let whole = paths::within(&self.dir, path);
        if self.accesses[self.first_access..].iter().any(|access| access.path == whole && (access.writes || !appends)) {
            text.doubt(Doubt::new(
                doubts::any(),
                &self.origin,
                "this redirection to a file that the command also uses",
            ));
        }
        self.write(path, text, appends);
    }

    /// Records that a descriptor stays open on a file, so that any later command may write to it.
    pub(super) fn keep_open(&mut self, path: &str) {
        if path.starts_with("/dev/") {
            return;
        }
        let path = paths::within(&self.dir, path);
        let doubt = Doubt::new(doubts::any(), &self.origin, "the output to this file descriptor");
        if !paths::is_configuration(&path) && !paths::is_uncertain(&path) && !self.machines.has(&self.host, &path) {
            self.machines.write(&self.host, &path, Text::unknown(), &self.origin);
        }
        self.machines.not_followed(&self.host, &path, doubt.clone());
        if !self.open_files.iter().any(|(host, own, _)| (host, own) == (&self.host, &path)) {
            self.open_files.push((self.host.clone(), path, doubt));
        }
    }

    /// Doubts the files with an open descriptor again, since a line that seemed to settle a key may not be the last.
    pub(super) fn flush(&mut self) {
        for (host, path, doubt) in &self.open_files {
            self.machines.doubt(host, path, doubt.clone(), true);
        }
    }

    /// Expands the variables and commands in a here-document. A malformed line stays as written.
    pub(super) fn filled(&mut self, text: &str) -> String {
        let whole = expand::string(self, text);
        if whole != text {
            return whole;
        }
        text.split('\n').map(|line| expand::string(self, line)).collect::<Vec<_>>().join("\n")
    }
}
