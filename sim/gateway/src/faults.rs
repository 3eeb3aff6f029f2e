//! Faults that a user requests while a session runs.

use faultline_run::run::live::OPEN_ENDED;
use faultline_scenario::Scenario;
use faultline_scenario::nearest::after_hint;
use faultline_scenario::schedule::{Planned, Schedule, Timed};
use faultline_scenario::units::{parse_span, show_span};
use faultline_scenario::workload::TopicSpec;
use faultline_scenario::{nearest, wan};
use faultline_types::id::ClusterId;
use faultline_types::time::Span;
use serde_json::{Value, json};

/// Returns a network partition of `site` from the other sites, or of all sites from each other. Without a duration, it
/// lasts until it is healed.
pub(crate) fn cut(scenario: &Scenario, site: Option<&str>, duration: Option<&str>) -> Result<Vec<Timed>, String> {
    let topology = &scenario.topology;
    let sites = scenario.topology.sites.join(", ");
    let find = |name| {
        let hint = nearest::hint(name, topology.sites.iter().map(String::as_str));
        topology
            .site(name)
            .ok_or_else(|| format!("there is no site `{name}`{}", after_hint(&hint, &format!("the sites are {sites}"))))
    };
    let fault = wan::cut(topology, site.map(find).transpose()?).ok_or("a cut needs hosts in two or more sites")?;
    let duration = duration.map_or(Ok(OPEN_ENDED), |text| {
        let span = parse_span(text).filter(|span| (Span::from_ns(1)..=OPEN_ENDED).contains(span));
        span.ok_or_else(|| format!("for={text}: expected a positive duration with a unit, such as 20s"))
    })?;
    Ok(Schedule::new(vec![Planned::new(Span::ZERO, duration, fault)]).faults)
}

/// Parses one entry of a scenario's `schedule.faults`, written in JSON. `topics` lists a cluster's topics with their
/// partition counts, in the order of their numbers. `coordinator` names the process that coordinates a group or a
/// transactional id. `seed` makes any random choice.
pub(crate) fn parse(
    scenario: &Scenario,
    topics: impl Fn(ClusterId) -> Vec<(String, u16)>,
    coordinator: &dyn Fn(&str) -> Option<String>,
    body: &[u8],
    seed: u64,
) -> Result<Vec<Timed>, String> {
    const EXAMPLE: &str = r#"expected a JSON object such as {"fault": "kill", "process": "broker1", "for": "10s"}"#;
    let mut parsed: Value = serde_json::from_slice(body).map_err(|error| format!("{error}; {EXAMPLE}"))?;
    name_coordinators(&mut parsed, coordinator)?;
    let mut fault = parsed.as_object().filter(|it| it.contains_key("fault")).cloned().ok_or(EXAMPLE)?;
    if fault.insert("at".to_owned(), json!("0s")).is_some() {
        return Err("a fault begins at once; leave out `at`".to_owned());
    }
    let mut base = Scenario { faults: Vec::new(), applications: None, ..scenario.clone() };
    base.phases = Default::default();
    let base = base.in_each_cluster(|one| {
        let replication_factor = one.workload.replication_factor;
        let spec = |(name, partitions): (String, u16)| TopicSpec {
            name,
            partitions: partitions.max(1),
            replication_factor,
            assignment: Vec::new(),
            properties: Default::default(),
        };
        let mut topics = topics(one.cluster_id);
        if topics.is_empty() {
            // A scenario file needs a topic. This one is never created.
            topics.push(("no-topics-yet".to_owned(), 1));
        }
        one.workload.set_topics(topics.into_iter().map(spec).collect());
    });
    let base = base.to_yaml();
    let parse = |fault: &serde_json::Map<String, Value>| {
        let text = json!({"base": "served", "phases": {"faults": show_span(LONGEST)}, "schedule": {"faults": [fault]}});
        let parsed = Scenario::parse_upon("request", &text.to_string(), &|_| Ok(base.clone()));
        parsed.map_err(|errors| errors.iter().map(|it| it.message.clone()).collect::<Vec<_>>().join("; "))
    };
    // A fault without `for` either is instantaneous, or lasts until it is healed.
    let (parsed, is_open_ended) = match parse(&fault) {
        Err(_) if !fault.contains_key("for") => {
            fault.insert("for".to_owned(), json!(show_span(LONGEST)));
            (parse(&fault)?, true)
        }
        parsed => (parsed?, false),
    };
    let faults = Schedule::draw(&parsed, seed).faults.into_iter();
    Ok(faults
        .map(|timed| Timed { duration: if is_open_ended { OPEN_ENDED } else { timed.duration }, ..timed })
        .collect())
}

/// Returns the words of a fault that may name a topic. `leader-of topic-0-3` names `topic-0`.
pub(crate) fn topic_candidates(body: &str) -> Vec<&str> {
    let mut names = Vec::new();
    for word in body.split(|letter: char| !letter.is_ascii_alphanumeric() && !"._-".contains(letter)) {
        names.push(word);
        if let Some((topic, _partition)) = word.rsplit_once('-') {
            names.push(topic);
        }
    }
    names
}

/// Replaces each `coordinator-of NAME`, since a scenario knows only the groups and ids of simulated clients.
fn name_coordinators(value: &mut Value, coordinator: &dyn Fn(&str) -> Option<String>) -> Result<(), String> {
    match value {
        Value::Array(values) => values.iter_mut().try_for_each(|it| name_coordinators(it, coordinator)),
        Value::Object(fields) => fields.values_mut().try_for_each(|it| name_coordinators(it, coordinator)),
        Value::String(text) => {
            let Some((before, name)) = text.split_once("coordinator-of ") else { return Ok(()) };
            let unknown = || format!("no client has found a coordinator for the group or transactional id `{name}`");
            *text = before.to_owned() + &coordinator(name.trim()).ok_or_else(unknown)?;
            Ok(())
        }
        _ => Ok(()),
    }
}

/// The longest duration that a request may state.
const LONGEST: Span = Span::from_secs(86_400);
