//! Chaos tools that a script calls.

use faultline_scenario::fault::{Fault, Route};
use faultline_scenario::netem::{Correlated, Loss, Netem};
use faultline_scenario::units::{parse_span, show_span};
use faultline_types::time::Span;

use super::{Done, Refusal, Result, Shell};
use crate::action::ToolAction;
use crate::step::{Remark, Severity, Step, TargetSelector, Verdict};
use crate::units::{fraction, percent, seconds};
use crate::{blade, ports, pumba, toxiproxy};

/// Prefix of the timeline key of a ChaosBlade experiment. The arguments of `blade create` follow it.
const BLADE: &str = "blade:";

/// The interface for importers of other formats that contain shell commands.
impl Shell {
    /// Advances the simulated time.
    pub(crate) fn wait(&mut self, span: Span) {
        self.timeline.wait(span);
    }

    /// Returns the time since the start of the experiment.
    pub(crate) fn now(&self) -> Span {
        self.timeline.now
    }

    /// Rewinds the time after an action that ran in the background.
    pub(crate) fn rewind_to(&mut self, now: Span) {
        self.timeline.now = now;
    }

    /// Returns the steps after the first `count`.
    pub(crate) fn steps_since(&self, count: usize) -> &[Step] {
        self.steps.get(count..).unwrap_or_default()
    }

    /// Ends all active faults.
    pub(crate) fn undo_all(&mut self, line: usize) {
        self.undo("", line);
        self.timeline.assumed = false;
        (self.devices, self.filters) = Default::default();
    }

    /// Ends the faults whose timeline key starts with `beginning`.
    pub(crate) fn undo(&mut self, beginning: &str, line: usize) {
        self.timeline.states(beginning).iter().for_each(|state| self.timeline.set(state, Vec::new(), line));
    }

    /// Runs a line of shell text.
    pub(crate) fn line(&mut self, line: usize, text: &str) {
        if let Err(text) = self.run_text(text, line) {
            let remarks = vec![Remark { severity: Severity::Error, text: text.clone() }];
            self.steps.push(Step { line, words: String::new(), verdict: Verdict::Refused(text), remarks });
        }
    }

    /// Runs a line of shell text on another host.
    pub(crate) fn at(&mut self, place: &str, line: usize, text: &str) {
        let before = std::mem::replace(&mut self.here, place.to_owned());
        self.line(line, text);
        self.here = before;
    }

    /// Records an action that is not a shell command. `state` is its timeline key.
    pub(crate) fn tool_action(&mut self, line: usize, words: &str, state: &str, tool_action: Result<ToolAction>) {
        self.timeline.words = crate::shortened(words);
        let (verdict, remarks) = match tool_action {
            Ok(tool_action) => {
                let mut differences = tool_action.differences.clone();
                let remarks = tool_action.remarks.clone();
                self.does(line, state, ToolAction { remarks: Vec::new(), differences: Vec::new(), ..tool_action });
                if std::mem::take(&mut self.timeline.assumed) {
                    differences.push(super::ASSUMED_DURATION.to_owned());
                }
                (Verdict::imported(&differences), remarks)
            }
            Err(refusal) => (Verdict::Refused(refusal.text.clone()), Vec::from_iter(refusal.remark())),
        };
        let words = std::mem::take(&mut self.timeline.words);
        self.steps.push(Step { line, words, verdict, remarks });
    }

    /// Starts a tool's faults. They last for their own duration, or else until `state` is ended.
    pub(super) fn does(&mut self, line: usize, state: &str, tool_action: ToolAction) {
        self.remarks.extend(tool_action.remarks);
        tool_action.differences.into_iter().for_each(|text| self.differs(text));
        match tool_action.length {
            Some(length) => tool_action.effects.into_iter().for_each(|effect| self.timeline.once(effect, length, line)),
            None => self.timeline.set(state, tool_action.effects, line),
        }
    }
}

/// Simulates `blade create ...` and `blade destroy UID`.
pub(super) fn blade(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    match words.first().map(String::as_str) {
        Some("create" | "c") => {
            let here = shell.here.clone();
            let tool_action = blade::create(&words[1..], &here)?;
            shell.does(line, &format!("{BLADE}{}", words[1..].join(" ")), tool_action);
            Ok(Done::Taken)
        }
        Some("destroy" | "d") => {
            let text = words[1..].join(" ");
            let all = shell.timeline.states(BLADE);
            let named = all.iter().filter(|state| text.contains(&state[BLADE.len()..])).cloned().collect::<Vec<_>>();
            if named.is_empty() {
                shell.differs("the experiment with this UID is unknown; ending all experiments");
            }
            let ended = if named.is_empty() { all } else { named };
            ended.iter().for_each(|state| shell.timeline.set(state, Vec::new(), line));
            Ok(Done::Taken)
        }
        Some(
            "status" | "query" | "version" | "prepare" | "revoke" | "server" | "check" | "help" | "p" | "r" | "s" | "q"
            | "v",
        )
        | None => Ok(Done::Aside),
        Some(other) => {
            let known = ["create", "destroy", "status", "prepare", "revoke", "query"];
            Err(format!("blade has no command `{other}`{}", faultline_scenario::nearest::hint(other, known)).into())
        }
    }
}

/// Number of times that an endlessly repeated action is simulated.
const ROUNDS: u64 = 3;
/// Duration from which a fault is treated as permanent.
const PERMANENT: Span = Span::from_secs(24 * 3_600);

/// Simulates a command such as `pumba netem --duration 5m delay ...`, which blocks for its duration.
pub(super) fn pumba(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let tool_action = pumba::run(&pumba_words(words))?;
    let every = match super::command::option(words, &["--interval", "-i"]) {
        Some(text) => {
            Some(seconds(text).ok_or_else(|| format!("`--interval {text}`: expected a duration such as 30s"))?)
        }
        None => None,
    };
    if let Some(every) = every {
        shell.differs(format!("simulating {ROUNDS} repetitions, one every {}", show_span(every)));
    }
    let from = shell.timeline.now;
    for round in 0..every.map_or(1, |_| ROUNDS) {
        shell.timeline.now = from + every.unwrap_or_default() * round;
        let tool_action = tool_action.clone();
        match tool_action.length {
            Some(length) if length < PERMANENT => {
                shell.does(line, "", tool_action);
                shell.timeline.wait(length);
            }
            Some(_) => {
                shell.does(
                    line,
                    &format!("pumba:{line}:{}", words.join(" ")),
                    ToolAction { length: None, ..tool_action },
                );
            }
            None => {
                // A killed or stopped container stays down until it is started, unless the action repeats.
                shell.remarks.extend(tool_action.remarks);
                tool_action
                    .effects
                    .into_iter()
                    .for_each(|effect| super::process::down(shell, line, effect, every.is_some()));
            }
        }
    }
    Ok(Done::Taken)
}

/// Replaces address lookups in the arguments with target names. A `--target` for the whole subnet is dropped.
fn pumba_words(words: &[String]) -> Vec<String> {
    let mut typed: Vec<String> = Vec::new();
    for word in words {
        if word.starts_with("$(") && word.contains("Subnet") && typed.last().is_some_and(|flag| flag == "--target") {
            typed.pop();
        } else {
            typed.push(if word.starts_with("$(") { super::process::resolve_target(word) } else { word.clone() });
        }
    }
    typed
}

/// Infers a custom proxy from its flags, as in `someproxy --upstream HOST:PORT --delay 100ms --loss-rate 0.05`.
pub(super) fn unknown(shell: &mut Shell, line: usize, name: &str, words: &[String]) -> Result {
    let (flags, _) = blade::flags(words);
    let get = |names: &[&str]| names.iter().find_map(|name| flags.get(*name)).filter(|value| !value.is_empty());
    let Some(upstream) = get(&["upstream", "target", "backend"]) else { return Ok(Done::Aside) };
    let span = |names: &[&str]| match get(names) {
        Some(text) => {
            parse_span(text).ok_or_else(|| format!("`--{} {text}`: expected a duration such as 100ms", names[0]))
        }
        None => Ok(Span::ZERO),
    };
    // Both `0.05` and `5%` are accepted.
    let share = |text: &String| {
        fraction(text).or_else(|| percent(text)).ok_or_else(|| format!("`{text}` is not a fraction or a percentage"))
    };
    let loss = get(&["loss-rate", "loss", "drop-rate"]).map(share).transpose()?.unwrap_or_default();
    let loss = Loss::Random(Correlated::independent(loss));
    let netem = Netem { delay: span(&["delay", "latency"])?, jitter: span(&["jitter"])?, loss, ..Netem::default() };
    if netem == Netem::default() {
        return Ok(Done::Aside);
    }
    let address = upstream.split("://").last().unwrap_or_default().split('/').next().unwrap_or_default();
    let (host, port) = address.split_once(':').unwrap_or((address, "9092"));
    let mut list = Vec::new();
    let different = ports::read(port, &mut list).map_err(Refusal::unmodelled)?;
    different.into_iter().for_each(|text| shell.differs(text));
    let server = if matches!(host, "localhost" | "127.0.0.1") { shell.here.clone() } else { host.to_owned() };
    let route = Route { ports: ports::both(list), both_ways: true, ..Route::default() };
    shell.differs(format!("`{name}` is not a known tool; its effect is inferred from its flags"));
    let tool_action = ToolAction::one(Fault::Impair { route, netem }, TargetSelector::named(server));
    shell.does(line, &format!("{name}:{upstream}"), tool_action);
    Ok(Done::Taken)
}

/// Simulates a command such as `toxiproxy-cli toxic add ...`.
pub(super) fn toxiproxy(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    match toxiproxy::command(words)? {
        toxiproxy::Command::Begin(state, tool_action) => shell.does(line, &state, tool_action),
        toxiproxy::Command::End(state) => {
            if shell.timeline.of(&state).is_empty() {
                shell.warn(
                    "no toxic with this name was added; Toxiproxy names toxics TYPE_downstream unless you pass `-n`",
                );
            }
            shell.timeline.set(&state, Vec::new(), line);
        }
        toxiproxy::Command::Toggle(proxy) => {
            let state = format!("proxy:{proxy}");
            let is_down = !shell.timeline.of(&state).is_empty();
            let tool_action = if is_down { ToolAction::default() } else { toxiproxy::down(&proxy) };
            shell.does(line, &state, tool_action);
        }
        toxiproxy::Command::Aside => return Ok(Done::Aside),
    }
    Ok(Done::Taken)
}

/// Simulates calls to Toxiproxy's HTTP API, such as `curl -X POST .../proxies/NAME/toxics -d '{...}'`.
pub(super) fn curl(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let data = super::command::option(words, &["-d", "--data", "--data-raw", "--data-binary"]).unwrap_or_default();
    let Some(path) = words.iter().find_map(|word| word.split_once("/proxies/").map(|(_, path)| path)) else {
        // `POST /proxies` creates a proxy and gives its upstream.
        for proxy in crate::document::documents(data).unwrap_or_default() {
            if let (Some(name), Some(upstream)) = (proxy.text("name"), proxy.text("upstream")) {
                shell.proxies.insert(name.to_owned(), toxiproxy::server(name, upstream));
            }
        }
        return Ok(Done::Aside);
    };
    let mut parts = path.split('/');
    let name = parts.next().unwrap_or_default();
    let proxy = shell.proxies.get(name).cloned().unwrap_or_else(|| name.to_owned());
    let proxy = proxy.as_str();
    let method = super::command::option(words, &["-X", "--request"]).unwrap_or("POST");
    let body = crate::document::documents(data).map_err(|problem| problem.text)?;
    let body = body.first();
    let text = |name: &str| body.and_then(|body| body.text(name)).unwrap_or_default();
    match (parts.next(), parts.next(), method) {
        (Some("toxics"), Some(name), "DELETE") => {
            shell.timeline.set(&format!("toxic:{proxy}:{name}"), Vec::new(), line);
        }
        (Some("toxics"), None, "POST") => {
            let kind = text("type");
            let upstream = text("stream") == "upstream";
            let attribute = |name: &str| body?.get("attributes")?.text(name)?.parse().ok();
            let tool_action = toxiproxy::toxic(kind, upstream, proxy, attribute)?;
            let way = if upstream { "upstream" } else { "downstream" };
            let name = if text("name").is_empty() { format!("{kind}_{way}") } else { text("name").to_owned() };
            shell.does(line, &format!("toxic:{proxy}:{name}"), tool_action);
        }
        (None, ..) if text("enabled") == "false" => shell.does(line, &format!("proxy:{proxy}"), toxiproxy::down(proxy)),
        (None, ..) if text("enabled") == "true" => shell.timeline.set(&format!("proxy:{proxy}"), Vec::new(), line),
        _ => return Ok(Done::Aside),
    }
    Ok(Done::Taken)
}
