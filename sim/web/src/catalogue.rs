//! The questions, layouts and bugs that the start page offers.

use faultline_import::lines;
use faultline_scenario::library;
use serde_json::{Value, json};

/// A question that one run answers.
pub(crate) struct Question {
    pub(crate) name: &'static str,
    topic: &'static str,
    text: &'static str,
    /// The id of the story that answers it.
    pub(crate) story: &'static str,
    pub(crate) scenario: &'static str,
}

pub(crate) const QUESTIONS: [Question; 4] = [
    Question {
        name: "split-brain",
        topic: "Split brain",
        text: "Can two controllers be active at once?",
        story: "split-brain",
        scenario: include_str!("questions/split-brain.yaml"),
    },
    Question {
        name: "lost-site",
        topic: "Losing a site",
        text: "Does a cluster in two data centres survive the loss of one?",
        story: "write-outage",
        scenario: include_str!("questions/lost-site.yaml"),
    },
    Question {
        name: "acks-1",
        topic: "Data loss",
        text: "How does `acks=1` lose acknowledged records?",
        story: "data-loss",
        scenario: include_str!("questions/acks-1.yaml"),
    },
    Question {
        name: "lagging-mirror",
        topic: "A lagging mirror",
        text: "What is missing after a failover to a mirror?",
        story: "failover",
        scenario: include_str!("questions/lagging-mirror.yaml"),
    },
];

/// The library scenario, title and summary of each layout.
pub(crate) const LAYOUTS: [(&str, &str, &str); 5] = [
    ("stretch-cluster", "Stretch cluster", "Four brokers and four ZooKeeper servers over London and Frankfurt."),
    ("two-sites-witness", "Witness", "Brokers in two data centres, and a third KRaft controller."),
    ("three-zones", "Three zones", "A broker and a KRaft controller in each of three availability zones."),
    ("dr-active-passive", "Mirror", "MirrorMaker 2 copies a cluster in London to a standby in Frankfurt."),
    ("zookeeper-to-kraft", "Migration", "The stretch cluster migrates from ZooKeeper to KRaft across a WAN cut."),
];

/// The bugs that `docs/findings/kafka-defects.md` lists as serious, in its order.
pub(crate) const BUGS: [&str; 11] = [
    "forgotten-isr-expansion",
    "stale-follower-offset",
    "markers-before-commit",
    "stale-offsets-after-abort",
    "divergence-below-log-start",
    "stale-elr-index",
    "retry-outside-window",
    "cancel-deletes-in-sync",
    "marker-skipped-at-start",
    "controller-vacancy-missed",
    "observer-ahead-of-quorum",
];

pub(crate) fn list() -> Result<Value, String> {
    let layout = |(name, title, summary): (&str, &str, &str)| {
        let scenario = library::find(name)?.scenario().map_err(|errors| lines(&errors))?;
        let (topology, deployment) = (&scenario.topology, scenario.deployment());
        let servers = |site: &String| {
            deployment.processes.iter().filter(|it| it.is_server() && topology.site_name_of(it.host) == site).count()
        };
        let sites: Vec<_> = topology.sites.iter().map(|site| json!({"name": site, "servers": servers(site)})).collect();
        Ok(json!({"name": name, "title": title, "summary": summary, "sites": sites}))
    };
    let bug = |name: &str| {
        let description =
            library::find(name)?.scenario().map_err(|errors| lines(&errors))?.description.replace('\n', " ");
        Ok(json!({"name": name, "summary": description.split_inclusive(". ").next().map(str::trim)}))
    };
    Ok(json!({
        "build": faultline_report::VERSION,
        "questions": QUESTIONS.map(|it| json!({"name": it.name, "topic": it.topic, "text": it.text, "story": it.story})),
        "layouts": LAYOUTS.into_iter().map(layout).collect::<Result<Vec<_>, String>>()?,
        "bugs": BUGS.into_iter().map(bug).collect::<Result<Vec<_>, String>>()?,
    }))
}
