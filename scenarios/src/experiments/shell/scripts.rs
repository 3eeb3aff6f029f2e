//! Scripts that a script calls or reads in.

use super::{Done, Refusal, Result, Shell};
use crate::shell::{lex, parse};

/// Scripts that come with Kafka and ZooKeeper, or only wait: they do nothing to a cluster.
const HARMLESS: &[&str] = &["kafka-", "zookeeper-", "connect-", "zk", "wait-for", "trogdor"];

/// A path's last part.
fn plain(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

impl Shell {
    /// Whether a command is a script that somebody wrote: `./break.sh`.
    pub(super) fn is_other_script(&self, command: &str) -> bool {
        let name = plain(command);
        let is_script = name.ends_with(".sh") || name.ends_with(".bash");
        is_script && (self.scripts.contains_key(name) || !HARMLESS.iter().any(|start| name.starts_with(start)))
    }

    /// Runs a script with its arguments.
    pub(super) fn other_script(&mut self, line: usize, words: &[String]) -> Result {
        let Some((file, arguments)) = words.split_first() else { return Ok(Done::Aside) };
        let Some(text) = self.scripts.get(plain(file)).cloned() else {
            let what = format!("`{file}` is a script of its own, and is not beside this one: put in what it does");
            return Err(Refusal::unmodelled(what));
        };
        let nodes = nodes(&text, line).map_err(|(at, why)| format!("line {at} of `{file}`: {why}"))?;
        self.call(&nodes, arguments);
        // `exit` ends the other one only.
        self.state.jump = None;
        Ok(Done::Aside)
    }

    /// `source FILE`: its commands are as good as those of this script.
    pub(super) fn read_in(&mut self, line: usize, words: &[String]) -> Result {
        let Some(file) = words.first() else { return Ok(Done::Aside) };
        match self.scripts.get(plain(file)).cloned() {
            Some(text) => {
                let nodes = nodes(&text, line).map_err(|(at, why)| format!("line {at} of `{file}`: {why}"))?;
                self.run_deeper(&nodes);
                Ok(Done::Aside)
            }
            None if self.is_other_script(file) => {
                let what = format!("`{file}` is not beside this script: functions that stand there are not known");
                Err(Refusal::unmodelled(what))
            }
            // Settings of a shell, such as `~/.bashrc`.
            None => Ok(Done::Aside),
        }
    }
}

/// The commands of another file. What comes of them is told where it is called.
fn nodes(text: &str, line: usize) -> std::result::Result<Vec<parse::Node>, lex::LexError> {
    let mut tokens = lex::tokens(text, 1)?;
    let parsed = parse::parse(&tokens);
    tokens.iter_mut().for_each(|token| token.line = line);
    parsed.and_then(|_| parse::parse(&tokens))
}
