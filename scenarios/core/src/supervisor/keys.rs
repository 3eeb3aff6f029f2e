//! The keys of one node's timers, which scenario files and `--set` share.

use faultline_types::time::Span;

use super::{BackOff, Check, Platform, Probe, ProbeKind, START_LIMIT, Timers, defaults, probe, probe_of};
use crate::units::{parse_span, show_span};

/// The value that removes a probe, the restarts or the start limit.
pub(crate) const NONE: &str = "none";
pub(crate) const PROBE_KEYS: &[&str] = &["check", "initial_delay", "period", "timeout", "failure_threshold"];
/// Each key with those nested in it. The platform comes first, because it selects the defaults of the others.
pub(crate) const KEYS: [(&str, &[&str]); 9] = [
    ("platform", &[]),
    ("liveness_probe", PROBE_KEYS),
    ("startup_probe", PROBE_KEYS),
    ("readiness_probe", PROBE_KEYS),
    ("grace", &[]),
    ("back_off", &[]),
    ("start_limit", &["burst", "interval"]),
    ("min_ready", &[]),
    ("pod_management", &[]),
];
pub(crate) const PLATFORMS: [(&str, Platform); 4] = [
    ("kubernetes", Platform::Kubernetes),
    ("statefulset", Platform::StatefulSet),
    ("strimzi", Platform::Strimzi),
    ("systemd", Platform::Systemd),
];
pub(crate) const CHECKS: [(&str, Check); 5] = [
    ("process", Check::Process),
    ("jvm", Check::Jvm),
    ("listener", Check::Listener),
    ("controller-listener", Check::ControllerListener),
    ("running", Check::Running),
];
pub(crate) const POLICIES: [(&str, bool); 2] = [("ordered", false), ("parallel", true)];
const MAX_TIME: Span = Span::from_secs(24 * 3_600);

/// Returns the key of a probe.
pub const fn probe_key(kind: ProbeKind) -> &'static str {
    match kind {
        ProbeKind::Startup => "startup_probe",
        ProbeKind::Liveness => "liveness_probe",
        ProbeKind::Readiness => "readiness_probe",
    }
}

/// Returns whether `key` is one of [`KEYS`], or a nested one such as `liveness_probe.period`.
pub(crate) fn exists(key: &str) -> bool {
    KEYS.iter().any(|(outer, nested)| match key.split_once('.') {
        Some((first, second)) => first == *outer && nested.contains(&second),
        None => key == *outer,
    })
}

/// Returns the value of each key.
pub(crate) fn values(timers: &Timers) -> Vec<(String, String)> {
    let mut all = Vec::new();
    let mut add = |key: &str, value: String| all.push((key.to_owned(), value));
    add("platform", word(&PLATFORMS, timers.platform));
    for kind in [ProbeKind::Startup, ProbeKind::Liveness, ProbeKind::Readiness] {
        let Some(probe) = probe_of(timers, kind) else {
            add(probe_key(kind), NONE.to_owned());
            continue;
        };
        let [delay, period, timeout] = [probe.initial_delay, probe.period, probe.timeout].map(show_span);
        let own = [word(&CHECKS, probe.check), delay, period, timeout, probe.failure_threshold.to_string()];
        for (name, value) in PROBE_KEYS.iter().zip(own) {
            add(&format!("{}.{name}", probe_key(kind)), value);
        }
    }

    add("grace", show_span(timers.grace));
    match timers.back_off {
        Some(BackOff { initial, max }) if initial == max => add("back_off", show_span(max)),
        Some(BackOff { initial, max }) => add("back_off", format!("{}..{}", show_span(initial), show_span(max))),
        None => add("back_off", NONE.to_owned()),
    }
    if let Some(limit) = timers.start_limit {
        add("start_limit.burst", limit.burst.to_string());
        add("start_limit.interval", show_span(limit.interval));
    } else {
        add("start_limit", NONE.to_owned());
    }
    add("min_ready", show_span(timers.min_ready));
    add("pod_management", word(&POLICIES, timers.is_parallel));
    all
}

/// Sets a key that [`exists`]. The error describes the values that it takes.
pub(crate) fn set(timers: &mut Timers, key: &str, text: &str) -> Result<(), String> {
    // A start-up probe protects a start only if it waits for what the liveness probe demands.
    let protected = timers.liveness.map_or(Check::Listener, |liveness| liveness.check);
    match key.split_once('.').unwrap_or((key, "")) {
        ("platform", _) => set_platform(timers, choice(&PLATFORMS, text)?),
        ("startup_probe", name) => set_probe(&mut timers.startup, protected, name, text)?,
        ("liveness_probe", name) => set_probe(&mut timers.liveness, Check::Listener, name, text)?,
        ("readiness_probe", name) => set_probe(&mut timers.readiness, Check::Listener, name, text)?,
        ("grace", _) => timers.grace = time(text, Span::ZERO)?,
        ("min_ready", _) => timers.min_ready = time(text, Span::ZERO)?,
        ("pod_management", _) => timers.is_parallel = choice(&POLICIES, text)?,
        ("back_off", _) if text == NONE => timers.back_off = None,
        ("back_off", _) => {
            let (initial, max) = text.split_once("..").unwrap_or((text, text));
            let range = time(initial, Span::ZERO).and_then(|initial| Ok(BackOff { initial, max: time(max, initial)? }));
            timers.back_off = Some(range.map_err(|_| "`none`, a delay, or a range such as 10s..5m; at most 24h")?);
        }
        ("start_limit", "burst") => timers.start_limit.get_or_insert(START_LIMIT).burst = count(text)?,
        ("start_limit", "interval") => timers.start_limit.get_or_insert(START_LIMIT).interval = time(text, Span::ZERO)?,
        ("start_limit", _) if text == NONE => timers.start_limit = None,
        ("start_limit", _) => return Err("`none`, or the keys `burst` and `interval`".to_owned()),
        _ => unreachable!("{key} is not a key of the timers"),
    }
    Ok(())
}

/// Changes the platform, and with it the values that are still its defaults.
fn set_platform(timers: &mut Timers, platform: Platform) {
    let (old, new) = (defaults(timers.platform), defaults(platform));
    timers.platform = platform;
    if timers.grace == old.grace {
        timers.grace = new.grace;
    }
    if timers.back_off == old.back_off {
        timers.back_off = new.back_off;
    }
    if timers.start_limit == old.start_limit {
        timers.start_limit = new.start_limit;
    }
}

fn set_probe(place: &mut Option<Probe>, default: Check, name: &str, text: &str) -> Result<(), String> {
    if name.is_empty() && text == NONE {
        *place = None;
        return Ok(());
    }

    let probe = place.get_or_insert(probe(default));
    match name {
        "initial_delay" => probe.initial_delay = time(text, Span::ZERO)?,
        "period" => probe.period = time(text, Span::from_secs(1))?,
        "timeout" => probe.timeout = time(text, Span::ZERO)?,
        "failure_threshold" => probe.failure_threshold = count(text)?,
        _ => probe.check = choice(&CHECKS, text)?,
    }
    Ok(())
}

fn time(text: &str, min: Span) -> Result<Span, String> {
    let time = parse_span(text.trim()).filter(|time| (min..=MAX_TIME).contains(time));
    time.ok_or_else(|| format!("a duration from {} to 24h", show_span(min)))
}

fn count(text: &str) -> Result<u32, String> {
    text.parse().ok().filter(|count| *count > 0).ok_or_else(|| "a whole number from 1".to_owned())
}

fn choice<T: Copy>(words: &[(&str, T)], text: &str) -> Result<T, String> {
    let found = words.iter().find(|(word, _)| *word == text).map(|(_, value)| *value);
    found.ok_or_else(|| format!("one of {}", Vec::from_iter(words.iter().map(|(word, _)| *word)).join(", ")))
}

fn word<T: Copy + PartialEq>(words: &[(&str, T)], value: T) -> String {
    words.iter().find(|(_, known)| *known == value).expect("every value has a word").0.to_owned()
}
