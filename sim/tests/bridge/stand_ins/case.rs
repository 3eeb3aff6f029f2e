//! A plan for one server, with the disturbances that happen during it.

use std::fmt::Write as _;
use std::path::Path;

use models::random::{Purpose, Random, named};

/// The server's entry in the inventory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LookUp {
    CommandLine,
    PidFile,
    Systemd,
}

/// The behaviour of the server's start command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Start {
    Foreground,
    /// Stays in the foreground, and takes a while until the server exists.
    Slow,
    Daemon,
    /// Starts a daemon without its own environment, as `su` and supervisors do.
    Detached,
    /// Starts a detached script, which writes the pid file and only later becomes the server.
    Wrapper,
}

impl Start {
    pub(super) fn script(self) -> &'static str {
        match self {
            Self::Foreground => "exec sh ./server",
            Self::Slow => "sleep 0.4; exec sh ./server",
            Self::Daemon => "setsid sh ./server &",
            Self::Detached => r#"env -i "PATH=$PATH" setsid sh ./server &"#,
            Self::Wrapper => r#"env -i "PATH=$PATH" setsid sh ./wrapper 0.6 &"#,
        }
    }
}

/// A change to the host that the bridge does not expect. `host.sh` applies it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disturbance {
    /// A shell loop around `pgrep -f`.
    Watcher,
    /// The server's program, with other arguments that match too.
    SameProgram,
    /// Another process with exactly the server's command line.
    Twin,
    RemovePidFile,
    EmptyPidFile,
    /// The id of a new process of another program is written to the pid file.
    OtherInPidFile,
    /// The same with the server's program, and other arguments.
    SameProgramInPidFile,
    /// A supervisor replaces the killed server, through a script that outlasts the fault.
    Supervisor,
    /// An unrelated process gets the id of the first server, if that has exited.
    ReusePid,
    /// Something else kills the first server.
    Crash,
    BreakStart,
    BreakSystemd,
    Interrupt,
    /// `sim` and its shell on the host are killed.
    LoseControl,
}

impl Disturbance {
    fn word(self) -> &'static str {
        match self {
            Self::Watcher => "watcher",
            Self::SameProgram => "same-program",
            Self::Twin => "twin",
            Self::RemovePidFile => "remove-pid-file",
            Self::EmptyPidFile => "empty-pid-file",
            Self::OtherInPidFile => "other-in-pid-file",
            Self::SameProgramInPidFile => "same-program-in-pid-file",
            Self::Supervisor => "supervisor",
            Self::ReusePid => "reuse-pid",
            Self::Crash => "crash",
            Self::BreakStart => "break-start",
            Self::BreakSystemd => "break-systemd",
            Self::Interrupt => "interrupt",
            Self::LoseControl => "lose-control",
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Case {
    #[expect(dead_code, reason = "a violation prints it")]
    pub(super) seed: Option<u64>,
    pub(super) look_up: LookUp,
    pub(super) start: Start,
    pub(super) uses_busybox: bool,
    /// The fields of each fault, without its target.
    pub(super) faults: Vec<String>,
    /// Each disturbance, after the number of steps that have begun or ended before it.
    pub(super) disturbances: Vec<(u64, Disturbance)>,
}

impl Case {
    /// Returns a case with one fault, and one disturbance just after its beginning.
    pub(super) fn during(fault: &str, look_up: LookUp, disturbance: Disturbance) -> Self {
        Self {
            seed: None,
            look_up,
            start: Start::Daemon,
            uses_busybox: false,
            faults: vec![format!("at: 0s, for: 2s, fault: {fault}")],
            disturbances: vec![(1, disturbance)],
        }
    }

    pub(super) fn generate(seed: u64) -> Self {
        use Disturbance::*;
        const FAULTS: [&str; 7] = [
            "pause",
            "pause",
            "kill",
            "kill",
            "stop, grace: 1s",
            "restart, grace: 300ms, delay: 300ms",
            "gc, pause: 300ms, period: 700ms",
        ];
        let mut random = Random::new(seed, Purpose::Schedule, named("stand-ins"));
        let look_up = [LookUp::CommandLine, LookUp::PidFile, LookUp::Systemd][random.weighted(&[4, 5, 1])];
        let start = *random.pick(&[Start::Foreground, Start::Slow, Start::Daemon, Start::Detached]);

        let mut faults = Vec::new();
        for _ in 0..random.within(1, 3) {
            let (at, length) = (random.below(20) * 100, random.within(10, 20) * 100);
            faults.push(format!("at: {at}ms, for: {length}ms, fault: {}", random.pick(&FAULTS)));
        }

        let steps = 2 * faults.len() as u64;
        let confusions: &[Disturbance] = match look_up {
            LookUp::CommandLine => &[Watcher, Watcher, SameProgram, Twin],
            LookUp::PidFile => &[RemovePidFile, EmptyPidFile, ReusePid, OtherInPidFile, SameProgramInPidFile],
            LookUp::Systemd => &[BreakSystemd, Watcher],
        };
        let mut disturbances = Vec::new();
        for _ in 0..random.within(1, 2) {
            disturbances.push((random.below(steps), *random.pick(confusions)));
        }
        if random.chance(1, 2) {
            disturbances.push((random.below(steps), *random.pick(&[Crash, BreakStart, Interrupt, LoseControl])));
        }

        let mut case =
            Self { seed: Some(seed), look_up, start, uses_busybox: random.chance(1, 3), faults, disturbances };
        // Nothing distinguishes a twin from a server that something other than the start command has started.
        if case.has(Twin) && (case.has(Crash) || case.has(BreakStart) || start == Start::Detached) {
            case.disturbances.retain(|(_, disturbance)| !matches!(disturbance, Crash | BreakStart));
            case.start = Start::Daemon;
        }
        // Only its pid file identifies a wrapper, so this one gets no other disturbance of that file.
        let hides_wrapper = [RemovePidFile, EmptyPidFile, SameProgramInPidFile].into_iter().any(|it| case.has(it));
        if look_up == LookUp::PidFile && !hides_wrapper && random.chance(1, 2) {
            case.start = Start::Wrapper;
        }
        case
    }

    pub(super) fn has(&self, disturbance: Disturbance) -> bool {
        self.disturbances.iter().any(|(_, own)| *own == disturbance)
    }

    /// Returns whether the bridge has all that it needs to restore the server by itself.
    pub(super) fn must_succeed(&self) -> bool {
        use Disturbance::*;
        let obstacles = [Twin, OtherInPidFile, SameProgramInPidFile, Crash, BreakStart, BreakSystemd, LoseControl];
        !obstacles.into_iter().any(|it| self.has(it))
    }

    pub(super) fn scenario(&self) -> String {
        let faults = Vec::from_iter(self.faults.iter().map(|fault| format!("{{{fault}, process: zk1}}")));
        format!(
            "name: stand-in\ntopology: {{sites: [one], hosts: {{k1: {{site: one}}}}}}\n\
             cluster: {{zookeeper: {{version: fixed, servers: {{1: {{host: k1}}}}}}}}\n\
             workload: {{sessions: [{{host: k1, servers: all, session_timeout: 10s, pause: 1s}}]}}\n\
             schedule: {{faults: [{}]}}\n",
            faults.join(", ")
        )
    }

    pub(super) fn inventory(&self, dir: &Path) -> String {
        // The bars must survive in the advice.
        let start = "start: 'sh ./start || exit'";
        let entry = match self.look_up {
            LookUp::CommandLine => format!("command_line: '0.4711', {start}"),
            LookUp::PidFile => format!("pid_file: {}/pid, {start}", dir.display()),
            LookUp::Systemd => "systemd: stand-in".to_owned(),
        };
        format!("hosts: {{k1: {{ssh: stub, address: 198.18.0.1, interface: lo, processes: {{zk1: {{{entry}}}}}}}}}\n")
    }

    pub(super) fn disturbance_lines(&self) -> String {
        let mut lines = String::new();
        for (steps, disturbance) in &self.disturbances {
            let _ = writeln!(lines, "{steps} {}", disturbance.word());
        }
        lines
    }
}
