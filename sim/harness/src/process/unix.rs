//! Finds a command's descendants by their process group. On Linux, an inherited environment variable also finds those
//! that have left the group, as under `timeout` or `setsid`.

use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};

use rustix::io::Errno;
use rustix::process::{self as system, Pid};

use super::Signal;

/// Kills the family when `sim`'s end of a pipe closes, which happens even after SIGKILL.
const WATCHDOG: &str = include_str!("watchdog.sh");

#[derive(Debug)]
pub(super) struct Family {
    root: Pid,
    has_group: bool,
    /// The name of the environment variable that only this family has.
    mark: String,
    watchdog: Child,
}

impl Family {
    pub(super) fn spawn(command: &mut Command, keeps_terminal: bool) -> io::Result<(Child, Self)> {
        let mark = format!("FAULTLINE_TREE_{:016X}", RandomState::new().hash_one(std::process::id()));
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", WATCHDOG, "faultline-watchdog", &mark]).process_group(0);
        let watchdog = shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
        let mut watchdog =
            watchdog.map_err(|error| io::Error::other(format!("its watchdog needs /bin/sh: {error}")))?;
        if !keeps_terminal {
            command.process_group(0);
        }
        let child = match command.env(&mark, "1").spawn() {
            Ok(child) => child,
            Err(error) => return watchdog.wait().and(Err(error)),
        };
        let target = format!("{}{}\n", if keeps_terminal { "" } else { "-" }, child.id());
        let written = watchdog.stdin.iter_mut().try_for_each(|pipe| pipe.write_all(target.as_bytes()));
        let family = Self { root: Pid::from_child(&child), has_group: !keeps_terminal, mark, watchdog };
        match written {
            Ok(()) => Ok((child, family)),
            Err(error) => family.signal(Signal::Kill, true).and(Err(error)),
        }
    }

    /// Signals each process once, because many programs take a second SIGTERM as the order to exit at once.
    pub(super) fn signal(&self, signal: Signal, is_root_running: bool) -> io::Result<()> {
        let signal = match signal {
            Signal::Terminate => system::Signal::TERM,
            Signal::Kill => system::Signal::KILL,
            Signal::Pause => system::Signal::STOP,
            Signal::Resume => system::Signal::CONT,
        };
        // A process may exit at any moment. macOS answers EPERM for a group of zombies.
        let tolerate = |sent| match sent {
            Err(Errno::SRCH) => Ok(()),
            Err(Errno::PERM) if !is_root_running => Ok(()),
            sent => sent,
        };
        // Listed first, so that the commands which a signal handler starts do not get the signal too.
        let is_stray = |pid: &Pid| *pid != self.root && system::getpgid(Some(*pid)) != Ok(self.root);
        let strays: Vec<Pid> = self.marked().filter(is_stray).collect();
        if self.has_group {
            tolerate(system::kill_process_group(self.root, signal))?;
        } else if is_root_running {
            tolerate(system::kill_process(self.root, signal))?;
        }
        Ok(strays.into_iter().try_for_each(|pid| tolerate(system::kill_process(pid, signal)))?)
    }

    pub(super) fn is_gone(&self) -> bool {
        // A group still exists while it has zombies, which a container's first process may never reap.
        match cfg!(target_os = "linux") {
            true => self.marked().next().is_none(),
            false => !self.has_group || system::test_kill_process_group(self.root).is_err(),
        }
    }

    fn marked(&self) -> impl Iterator<Item = Pid> {
        std::fs::read_dir("/proc").into_iter().flatten().flatten().filter_map(|entry| {
            let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
            let environment = std::fs::read(entry.path().join("environ")).ok()?;
            String::from_utf8_lossy(&environment).contains(&self.mark).then_some(pid)
        })
    }
}

impl Drop for Family {
    fn drop(&mut self) {
        // The processes are gone, and their ids may be reused.
        let _ = self.watchdog.kill().and_then(|()| self.watchdog.wait());
    }
}
