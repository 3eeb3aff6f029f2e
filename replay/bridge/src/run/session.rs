//! A shell session on one host, which executes one-line commands and answers each with one line.

use std::io::{self, BufRead, BufReader, Write};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::Sender;
use std::thread;

use crate::inventory::{HostAccess, Inside, RealHost};
use crate::script::quoted;

/// Marks the end of a script sent to a host. No script contains this line.
const END: &str = "# end of the script #";

/// Output from a host.
#[derive(Debug)]
pub(super) struct HostMessage {
    /// Its position in the plan.
    pub(super) host: usize,
    pub(super) what: HostOutput,
}

#[derive(Debug)]
pub(super) enum HostOutput {
    /// The response to a command.
    Answer(Answer),
    /// Any other output, such as an ssh error.
    Remark(String),
    /// The connection has ended.
    Gone,
}

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Answer {
    /// The command, such as `begin 3`.
    pub(super) order: String,
    pub(super) is_done: bool,
    /// Its output lines.
    pub(super) lines: Vec<String>,
}

/// A shell on a host. Dropping it closes its input, which makes it roll everything back and exit.
#[derive(Debug)]
pub(super) struct Session {
    child: Child,
    orders: Option<ChildStdin>,
    /// Index of the host, for the log.
    number: usize,
}

impl Session {
    /// Connects to a host, sends its script and starts reading its output.
    pub(super) fn open(number: usize, host: &RealHost, script: &str, to: &Sender<HostMessage>) -> io::Result<Self> {
        let mut child =
            apart(&mut command(host)).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
        let mut orders = child.stdin.take().ok_or_else(|| io::Error::other("cannot open the shell's stdin"))?;
        let answers = child.stdout.take().ok_or_else(|| io::Error::other("cannot open the shell's stdout"))?;
        let errors = child.stderr.take().ok_or_else(|| io::Error::other("cannot open the shell's stderr"))?;
        tracing::debug!(host = host.name, number, pid = child.id(), ssh = host.way.ssh, "started a shell");
        listen(number, errors, to.clone(), HostOutput::Remark, None);
        listen(number, answers, to.clone(), |line| answer(&line), Some(HostOutput::Gone));
        // A host that does not accept its script is reported as disconnected, with its output.
        let _ = write!(orders, "{script}\n{END}\n");
        Ok(Self { child, orders: Some(orders), number })
    }

    /// Sends a command. A closed connection is reported by [`HostOutput::Gone`].
    pub(super) fn order(&mut self, order: &str) {
        if let Some(orders) = &mut self.orders {
            tracing::debug!(number = self.number, order, "sending");
            let _ = writeln!(orders, "{order}").and_then(|()| orders.flush());
        }
    }

    /// Closes the input, so that the host rolls back any remaining faults and exits.
    pub(super) fn close(&mut self) {
        self.orders = None;
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.close();
        // Reap the shell if it has exited, but never interrupt a rollback.
        let _ = self.child.try_wait();
    }
}

/// Forwards a host's output lines until the stream ends.
fn listen(
    host: usize,
    from: impl io::Read + Send + 'static,
    to: Sender<HostMessage>,
    what: impl Fn(String) -> HostOutput + Send + 'static,
    last: Option<HostOutput>,
) {
    thread::spawn(move || {
        for line in BufReader::new(from).split(b'\n').map_while(Result::ok) {
            let line = String::from_utf8_lossy(&line).trim_end().to_owned();
            tracing::debug!(number = host, line, "received");
            if to.send(HostMessage { host, what: what(line) }).is_err() {
                return;
            }
        }
        if let Some(what) = last {
            tracing::debug!(number = host, "the shell closed its output");
            // The receiver may already be gone.
            let _ = to.send(HostMessage { host, what });
        }
    });
}

/// Parses a response such as `begin 3 0 LINE|LINE`: the command, its exit status and its output. A bar within a line
/// arrives as a unit separator.
fn answer(line: &str) -> HostOutput {
    let mut words = line.splitn(4, ' ');
    let (Some(verb), Some(step), Some(Ok(status))) = (words.next(), words.next(), words.next().map(str::parse::<u8>))
    else {
        return HostOutput::Remark(line.to_owned());
    };
    let order = if step == "-" { verb.to_owned() } else { format!("{verb} {step}") };
    let lines = words.next().unwrap_or_default().split('|').filter(|line| !line.is_empty());
    let lines = lines.map(|line| line.replace('\x1f', "|"));
    HostOutput::Answer(Answer { order, is_done: status == 0, lines: lines.collect() })
}

/// Puts a command in its own process group, so that it survives Ctrl-C and can roll back.
pub fn apart(command: &mut Command) -> &mut Command {
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(command, 0);
    command
}

/// Returns the command that reads a script and then commands from its standard input.
fn command(host: &RealHost) -> Command {
    // `read` consumes only one line, which leaves the commands for the script. The end of an earlier run removes the
    // directory if it is empty, so the file may need a second attempt.
    let serve = format!(
        "umask 077; d=/run/faultline/{name}; {{ mkdir -p $d && true >$d/sent.$$; }} 2>/dev/null; \
         mkdir -p $d || exit 1; \
         while IFS= read -r l && [ \"$l\" != {end} ]; do printf '%s\\n' \"$l\"; done >$d/sent.$$; \
         [ \"$l\" = {end} ] || {{ rm $d/sent.$$; rmdir $d; exit 1; }}; exec sh $d/sent.$$ serve",
        name = quoted(&host.name),
        end = quoted(END)
    );
    let HostAccess { ssh: Some(destination), .. } = &host.way else {
        let mut here = Command::new("sh");
        here.args(["-c", &serve]);
        return here;
    };
    // Run as root, or through passwordless sudo, which drops `SSH_CONNECTION`.
    let by_sudo = quoted(&format!("CONTROL=$1; export CONTROL; {serve}"));
    let as_root =
        format!("if [ \"$(id -u)\" = 0 ]; then {serve}; else exec sudo -n sh -c {by_sudo} sh \"$SSH_CONNECTION\"; fi");
    let mut there = ssh(destination);
    there.arg(format!("exec sh -c {}", quoted(&as_root)));
    there
}

/// Returns a command that runs the user's `command` on the host.
pub(super) fn remote_command(host: &RealHost, command: &str) -> Command {
    let root = "s=; [ \"$(id -u)\" = 0 ] || s='sudo -n'; exec $s";
    let inside = match &host.way.inside {
        Inside::Machine => command.to_owned(),
        Inside::Netns(name) => format!("{root} ip netns exec {} sh -c {}", quoted(name), quoted(command)),
        Inside::Container(engine, name) => {
            format!("{root} {} exec -i {} sh -c {}", engine.command(), quoted(name), quoted(command))
        }
    };
    let mut there = match &host.way.ssh {
        None => Command::new("sh"),
        Some(destination) => ssh(destination),
    };
    match host.way.ssh {
        None => there.args(["-c", &inside]),
        Some(_) => there.arg(format!("exec sh -c {}", quoted(&inside))),
    };
    apart(&mut there);
    there
}

/// Returns the system's ssh command, set to never prompt for a password and to detect dead connections.
fn ssh(destination: &str) -> Command {
    let mut ssh = Command::new("ssh");
    ssh.args(["-o", "BatchMode=yes", "-o", "ServerAliveInterval=3", "-o", "ServerAliveCountMax=3", "--", destination]);
    ssh
}

#[test]
fn responses_are_distinguished_from_other_output() {
    let answered = |order: &str, is_done, lines: &[&str]| Answer {
        order: order.to_owned(),
        is_done,
        lines: lines.iter().map(|line| (*line).to_owned()).collect(),
    };
    let table = [
        ("begin 3 0 ", answered("begin 3", true, &[])),
        ("verify - 1 run `a \x1f b`", answered("verify", false, &["run `a | b`"])),
        ("check - 1 no nft|no tc", answered("check", false, &["no nft", "no tc"])),
    ];
    for (line, expected) in table {
        assert!(matches!(answer(line), HostOutput::Answer(found) if found == expected), "{line}");
    }
    assert!(matches!(answer("Welcome to Debian 12"), HostOutput::Remark(_)));
}
