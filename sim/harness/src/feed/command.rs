//! The command of `--feed`, which gets an id on each line of its standard input.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use std::sync::mpsc;

use faultline_types::time::Span;

use crate::ids::id;
use crate::process::ProcessTree;
use crate::supervisor::{Endpoint, Supervisor};
use crate::text_file::last_message;

/// Time after the end of its input in which the command may flush and exit.
const FLUSH: Span = Span::from_secs(3);

#[derive(Debug)]
pub(crate) struct FeedCommand {
    /// `None` once it has ended.
    tree: Option<ProcessTree>,
    /// `None` after the end of the input.
    ids: Option<mpsc::Sender<u64>>,
    deadline: Option<Span>,
    pub(crate) log: PathBuf,
    /// Its status and its last message, if it exited before the end of its input.
    pub(crate) early_exit: Option<(ExitStatus, Option<String>)>,
}

impl FeedCommand {
    pub(super) fn start(
        script: &str,
        endpoint: Endpoint,
        supervisor: &Supervisor,
        directory: &Path,
    ) -> io::Result<Self> {
        let (input, mut pipe) = io::pipe()?;
        let log = directory.join("feed.log");
        let tree = supervisor.spawn(Command::new("sh").args(["-c", script]), input.into(), endpoint, &log)?;
        let (ids, queued) = mpsc::channel();
        // A command that stops reading must not block the run. The thread ends with the command or with the input.
        std::thread::Builder::new()
            .spawn(move || queued.iter().try_for_each(|id| pipe.write_all(format!("{id}\n").as_bytes())))?;
        Ok(Self { tree: Some(tree), ids: Some(ids), deadline: None, log, early_exit: None })
    }

    pub(super) fn push(&mut self, number: usize) {
        // A command may close its input, and make its own records.
        self.ids.take_if(|ids| ids.send(id(number)).is_err());
    }

    pub(super) fn close(&mut self, now: Span) {
        self.ids = None;
        self.deadline.get_or_insert(now + FLUSH);
    }

    pub(super) fn has_ended(&self) -> bool {
        self.tree.is_none()
    }

    pub(super) fn poll(&mut self, now: Span) -> io::Result<()> {
        let Some(tree) = &mut self.tree else { return Ok(()) };
        let status = tree.status()?;
        if let (Some(status), None) = (status, self.deadline) {
            self.early_exit = Some((status, last_message(&self.log)?));
        }
        if status.is_some() || self.deadline.is_some_and(|deadline| now >= deadline) {
            self.tree = None;
        }
        Ok(())
    }
}
