//! Scripts that a script calls or sources.

use faultline_shell::{lex, parse};

use super::{Done, Refusal, Result, Shell};

/// Name prefixes of scripts that ship with Kafka and ZooKeeper or only wait. They inject no faults.
const HARMLESS: &[&str] = &["kafka-", "zookeeper-", "connect-", "zk", "wait-for", "trogdor"];

/// Returns the base name of a path.
fn plain(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

impl Shell {
    /// Returns whether a command is one of the user's scripts, such as `./break.sh`.
    pub(super) fn is_other_script(&self, command: &str) -> bool {
        let name = plain(command);
        let is_script = name.ends_with(".sh") || name.ends_with(".bash");
        is_script && (self.scripts.contains_key(name) || !HARMLESS.iter().any(|start| name.starts_with(start)))
    }

    /// Runs a script with its arguments.
    pub(super) fn other_script(&mut self, line: usize, words: &[String]) -> Result {
        let Some((file, arguments)) = words.split_first() else { return Ok(Done::Aside) };
        let Some(text) = self.scripts.get(plain(file)).cloned() else {
            let what =
                format!("the script `{file}` was not found next to this one; copy it there, or inline its commands");
            return Err(Refusal::unmodelled(what));
        };
        let nodes = nodes(&text, line).map_err(|(at, why)| format!("line {at} of `{file}`: {why}"))?;
        self.call(&nodes, arguments);
        // `exit` ends only the called script.
        self.state.jump = None;
        Ok(Done::Aside)
    }

    /// Runs `source FILE` in the current shell.
    pub(super) fn source_file(&mut self, line: usize, words: &[String]) -> Result {
        let Some(file) = words.first() else { return Ok(Done::Aside) };
        match self.scripts.get(plain(file)).cloned() {
            Some(text) => {
                let nodes = nodes(&text, line).map_err(|(at, why)| format!("line {at} of `{file}`: {why}"))?;
                self.run_deeper(&nodes);
                Ok(Done::Aside)
            }
            None if self.is_other_script(file) => {
                let what = format!("`{file}` was not found next to this script, so its functions are unknown");
                Err(Refusal::unmodelled(what))
            }
            // Shell configuration, such as `~/.bashrc`.
            None => Ok(Done::Aside),
        }
    }
}

/// Parses another file. All its commands are attributed to `line`, where it is called.
fn nodes(text: &str, line: usize) -> std::result::Result<Vec<parse::Node>, lex::LexError> {
    let mut tokens = lex::tokens(text, 1)?;
    let parsed = parse::parse(&tokens);
    tokens.iter_mut().for_each(|token| token.line = line);
    parsed.and_then(|_| parse::parse(&tokens))
}
