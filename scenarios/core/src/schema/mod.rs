//! The JSON Schema of scenario files, for completion and validation in editors.
//!
//! Faults come from [`Kind::ALL`]. Steps, options, invariants, known bugs and expectations come from the parser's
//! tables. Only the remaining sections are defined here. The schema checks the form of values; `sim scenarios check`
//! checks their meaning, such as whether a host exists or a phase is long enough.

mod clients;
mod faults;
mod supervisor;
mod values;

use faultline_types::defect::{Defect, System};
use faultline_types::id::Topic;
use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::connect::MirrorConfig;
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::kafka::metrics::Metric;
use faultline_types::options::OptionInfo;
use faultline_types::zk::config::ZooKeeperConfig;
use serde_json::{Map, Value as Json, json};

use crate::chaos::ChaosKind;
use crate::expect::{Figure, Gauge, Level, Severity, Total};
use crate::fault::{Kind, Value};
use crate::guest::Statistic;
use crate::library;
use clients::{call, client_options, profile, transactions, transform};
use values::{bound, choice, each, list, object, property, range, span, text, whole, yes_or_no};

/// Returns the schema (draft 2020-12).
pub fn schema() -> Json {
    let mut schema = object([
        ("name", text("One word of lower-case letters, digits and `-`")),
        ("description", text("Human-readable description")),
        ("base", base()),
        ("topology", topology()),
        ("cluster", object([("zookeeper", definition("zookeeper")), ("kafka", definition("kafka"))])),
        ("clusters", each(one_of_several())),
        ("workload", definition("workload")),
        ("start", definition("start")),
        ("guests", each(guest())),
        ("guest_options", guest_options()),
        ("expect", definition("expect")),
        ("mirrors", list(mirror())),
        ("monitoring", object([("interval", span()), ("timeout", span()), ("hosts", list(text("A host")))])),
        ("supervisor", supervisor::section()),
        ("tcp", definition("tcp")),
        (
            "phases",
            object([
                ("warm_up", span()),
                ("faults", span()),
                ("quiet_hold", span()),
                ("quiet_limit", span()),
                ("random_timers", yes_or_no()),
            ]),
        ),
        ("schedule", object([("faults", entries()), ("steps", entries()), ("chaos", chaos())])),
        ("rollback", object([("restart", list(text("A process")))])),
        ("census", list(census())),
        ("not_simulated", each(text("The feature that this setting enables in the real system"))),
        (
            "demonstrates",
            object([
                ("law", choice(crate::scenario::Demonstration::choices().into_iter().map(|(word, _)| word))),
                ("within", whole()),
            ]),
        ),
    ]);
    schema["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
    schema["title"] = json!("Faultline scenario");
    schema["type"] = json!("object");
    schema["anyOf"] = json!([{"required": ["topology"]}, {"required": ["base"]}]);
    schema["$defs"] = json!({
        "fault": faults::entry(),
        "step": faults::step(),
        "zookeeper": zookeeper(),
        "kafka": kafka(),
        "workload": workload(),
        "start": start(),
        "timers": supervisor::timers(),
        "expect": expect(),
        "metrics": object(Metric::WORDS.iter().map(|(word, metric)| (*word, bound(Gauge::Metric(*metric).unit())))),
        "netem": object(netem()),
        "tcp": object([
            ("rto_min", span()), ("rto_max", span()), ("rto_initial", span()),
            ("retries2", whole()), ("syn_retries", whole()), ("syn_linear_timeouts", whole()),
        ]),
    });
    schema
}

fn definition(name: &str) -> Json {
    json!({"$ref": format!("#/$defs/{name}")})
}

/// Accepts faults and steps. Either list may hold both.
fn entries() -> Json {
    list(json!({"anyOf": [definition("fault"), definition("step")]}))
}

fn base() -> Json {
    let names: Vec<&str> = library::list().iter().chain(library::defects()).map(|entry| entry.name).collect();
    json!({"description": "A built-in scenario or file to inherit from; specify only the differences", "anyOf": [{"enum": names}, {"type": "string"}]})
}

/// Returns the fields of a link: those of `impair`, except the fault-only `shared`.
fn netem() -> Vec<(&'static str, Json)> {
    let params = Kind::named("impair").map_or(&[][..], |kind| kind.params);
    params.iter().filter(|param| param.name != "shared").map(|param| (param.name, param.value.schema())).collect()
}

fn topology() -> Json {
    let disk = object([
        ("capacity", Value::Size.schema()),
        ("bandwidth", Value::Size.schema()),
        ("fsync", span()),
        ("fsync_jitter", span()),
        ("read", span()),
        ("block", Value::Size.schema()),
        ("write_back", text("The age at which the kernel has written unflushed data to the disk, or `never`")),
    ]);
    let host = object([
        ("site", text("One of `sites`")),
        ("disk", json!({"anyOf": [Value::Size.schema(), disk]})),
        (
            "clock",
            object([("offset", Value::SignedSpan.schema()), ("drift", Value::Drift.schema()), ("uptime", span())]),
        ),
        ("thread_delay", span()),
        ("tcp", definition("tcp")),
    ]);
    let ends = [("between", list(text("Two sites"))), ("from", text("A site")), ("to", text("A site"))];
    object([
        ("sites", list(text("A name"))),
        ("hosts", each(host)),
        ("links", list(object(ends.into_iter().chain(netem())))),
        ("lan", definition("netem")),
        ("loopback", definition("netem")),
    ])
}

fn one_of_several() -> Json {
    object(["zookeeper", "kafka", "workload", "start", "expect"].map(|name| (name, definition(name))))
}

/// Accepts either a mapping with `host: NAME` or just the name.
fn on_host<const N: usize>(more: [(&'static str, Json); N]) -> Json {
    let fields = [("host", text("A host"))].into_iter().chain(more);
    json!({"anyOf": [text("A host"), object(fields)]})
}

fn zookeeper() -> Json {
    object([
        ("version", text("`fixed`, or a release from 3.4 to 3.9")),
        ("defects", defects(System::ZooKeeper)),
        ("options", options(ZooKeeperConfig::table())),
        ("servers", each(on_host([("start", span())]))),
    ])
}

fn kafka() -> Json {
    let broker = || options(BrokerConfig::table().into_iter().filter(|option| option.name != "broker.id"));
    let node = || {
        options(
            BrokerConfig::table().into_iter().filter(|option| option.name != "broker.id").chain(QuorumConfig::table()),
        )
    };
    object([
        ("mode", choice(["zookeeper", "kraft", "ZooKeeper", "KRaft"])),
        ("version", text("`fixed`, or a release from 0.11.0 to 3.9; in KRaft mode from 3.6 to 4.4")),
        ("defects", defects(System::Kafka)),
        (crate::strict_isr::KEY, yes_or_no()),
        (crate::hosted::KEY, choice(crate::hosted::WORDS)),
        (crate::hosted::whole::RELEASE_KEY, text("The release of the jars that ran; `--kafka-jars` replaces it")),
        (crate::hosted::whole::OTHER_RELEASES_KEY, list(text("A further release that upgrades or clients use"))),
        (crate::hosted::whole::CLIENT_RELEASE_KEY, text("The release of the producers and consumers")),
        (
            crate::hosted::whole::VERIFIERS_KEY,
            list(choice(faultline_types::kafka::hosted::Verifier::NAMES.map(|(word, _)| word))),
        ),
        (crate::hosted::whole::PROPERTIES_KEY, each(each(json!({"type": ["string", "number", "boolean"]})))),
        (crate::hosted::JARS_KEY, each(text("The SHA-256 of a jar that ran; `--kafka-jars` replaces it"))),
        ("options", node()),
        ("controller_options", node()),
        ("controllers", each(on_host([]))),
        ("initial_controllers", list(whole())),
        ("bootstrap_controllers", list(whole())),
        ("migration", object([("controllers", each(on_host([]))), ("options", options(QuorumConfig::table()))])),
        (
            "brokers",
            each(on_host([
                ("begins", choice(["at-once", "by-hand"])),
                ("replacement", text("The host on which a `replace-broker` step starts this id again")),
                ("options", broker()),
                ("zookeeper.connect", list(whole())),
            ])),
        ),
    ])
}

fn defects(system: System) -> Json {
    list(choice(Defect::ALL.iter().filter(|defect| defect.facts().system == system).map(|defect| defect.word())))
}

/// Returns the schema of options under their real names, with each default as the description.
fn options(table: impl IntoIterator<Item = OptionInfo>) -> Json {
    named_options(table.into_iter().map(|option| (option.name.to_owned(), option.default)))
}

fn named_options(table: impl IntoIterator<Item = (String, String)>) -> Json {
    let option = |(name, default): (String, String)| {
        let default = if default.is_empty() { "not set".to_owned() } else { format!("`{default}`") };
        (name, json!({"type": ["string", "number", "boolean", "null"], "description": format!("Default: {default}")}))
    };
    let properties: Map<String, Json> = table.into_iter().map(option).collect();
    json!({"type": ["object", "null"], "properties": properties, "additionalProperties": false})
}

fn workload() -> Json {
    let client = |more: Vec<(&'static str, Json)>| {
        object([("host", text("A host")), ("count", whole())].into_iter().chain(more))
    };
    let servers = json!({"anyOf": [choice(["all", "local"]), list(whole())]});
    let sessions = vec![("servers", servers), ("shuffle", yes_or_no()), ("session_timeout", span()), ("pause", span())];
    object([
        ("topics", json!({"anyOf": [whole(), list(topic())]})),
        ("partitions", whole()),
        ("replication_factor", whole()),
        ("records_per_second", whole()),
        ("bursts", object([("records_per_second", whole()), ("before", span()), ("after", span())])),
        ("record_size", Value::Size.schema()),
        ("end_offsets_every", span()),
        ("skew", Value::Share.schema()),
        ("topic_creation", choice(["admin", "auto"])),
        ("begins", choice(["at-once", "fail-over"])),
        ("admin", text("A host")),
        (
            "producers",
            list(client(vec![
                ("topics", list(text("A topic to write to; by default all"))),
                ("keys", yes_or_no()),
                ("client", profile()),
                ("options", client_options(ProducerConfig::table())),
                ("transactions", transactions([("calls", list(call()))])),
            ])),
        ),
        (
            "consumers",
            list(client(vec![
                ("topics", list(text("A topic to read; by default all"))),
                ("group", text("The name of a consumer group")),
                ("on_sigterm", choice(["close", "exit"])),
                ("client", profile()),
                ("options", client_options(ConsumerConfig::table())),
                ("transform", transform()),
            ])),
        ),
        ("sessions", list(client(sessions))),
    ])
}

fn topic_options() -> Json {
    let simulated = Resource::Topic(Topic(0)).properties().into_iter().map(|name| (name, property()));
    let ignored = crate::yaml::UNSIMULATED_PROPERTIES.iter().map(|name| {
        let mut value = property();
        value["description"] = json!("Accepted, but not simulated");
        (*name, value)
    });
    object(simulated.chain(ignored))
}

fn topic() -> Json {
    let mut topic = object([
        ("name", text("The name of the topic")),
        ("partitions", whole()),
        ("replication_factor", whole()),
        ("assignment", list(list(whole()))),
        ("options", topic_options()),
    ]);
    topic["required"] = json!(["name"]);
    topic
}

fn start() -> Json {
    let partition = object([
        ("leader", json!({"anyOf": [whole(), choice(["none"])]})),
        ("isr", list(whole())),
        ("eligible", list(whole())),
        ("moving_to", list(whole())),
        ("size", Value::Size.schema()),
        ("lag", each(Value::Size.schema())),
    ]);
    let logs = || text("A number of logs and the size of each, such as 800x1GB");
    object([
        ("stopped", list(text("A broker, controller or ZooKeeper server"))),
        ("copy_rate", Value::RateOfBytes.schema()),
        ("recovery_rate", Value::RateOfBytes.schema()),
        ("other_logs", json!({"anyOf": [logs(), each(logs())]})),
        ("assignments", each(list(list(whole())))),
        ("offsets_min_isr", whole()),
        ("groups", each(object([("lag", whole()), ("stopped", yes_or_no())]))),
        ("partitions", each(partition)),
    ])
}

fn census() -> Json {
    let settings = || each(json!({"type": ["string", "number", "boolean"]}));
    let unread = object([
        ("place", text("The file and line that could not be read")),
        ("problem", text("The reason")),
        ("remedy", text("The flag or command that settles it")),
        ("facts", list(choice(crate::census::Fact::WORDS.map(|(word, _)| word)))),
        ("best", settings()),
        ("worst", settings()),
    ]);
    let guess = object([("text", text("A sentence")), ("settled_by", list(text("The key of a setting")))]);
    let topic = object([
        ("name", text("The name of the topic")),
        ("partitions", whole()),
        ("replication_factor", whole()),
        ("options", topic_options()),
        ("workload_digest", text("Written by the import; the entry is ignored once the workload's topic changes")),
        ("placement", text("The replicas of each partition, such as `1,2 2,(3) offline:3,(1)`")),
    ]);
    let migration = object([
        ("generated_ids", yes_or_no()),
        ("no_node_pools", yes_or_no()),
        ("small_brokers", yes_or_no()),
        ("confluent_operator", yes_or_no()),
        ("no_version", yes_or_no()),
        ("message_format", text("Strimzi's `log.message.format.version`")),
        ("metadata_version", text("Strimzi's `metadataVersion`")),
    ]);
    object([
        ("cluster", text("One of `clusters`; by default the first")),
        ("platform", choice(crate::yaml::census::PLATFORMS.map(|(word, _)| word))),
        ("unread", list(unread)),
        ("assume_unread", yes_or_no()),
        ("assumed", yes_or_no()),
        ("ephemeral_storage", yes_or_no()),
        ("confluent_server", yes_or_no()),
        ("controller", whole()),
        ("migration", migration),
        ("site_groups", list(object([("name", text("A name for the group")), ("sites", list(text("A site")))]))),
        ("voter_lists", list(object([("broker", whole()), ("voters", list(whole()))]))),
        ("guesses", list(guess)),
        ("bootstrap", list(object([("file", text("A client's file")), ("brokers", list(whole()))]))),
        ("topics", list(topic)),
    ])
}

fn guest() -> Json {
    object([
        ("host", text("A host; by default the one with the guest's name")),
        ("program", text("The name under which its code is registered; by default the guest's name")),
        ("client", yes_or_no()),
        ("roles", list(text("A role that it may announce"))),
        ("start", json!({"anyOf": [choice(["standby"]), span()]})),
        ("options", guest_options()),
    ])
}

fn guest_options() -> Json {
    each(json!({"type": ["string", "number", "boolean", "null"]}))
}

/// Returns the schema of an expectation on a metric of the guests.
fn metric_check() -> Json {
    let statistics = Statistic::WORDS.iter().map(|(word, statistic)| (*word, bound(statistic.unit())));
    let own = [
        ("name", text("The name of the expectation")),
        ("metric", text("A metric or a role that guests report")),
        ("at", json!({"anyOf": [choice(["end"]), span()]})),
        ("severity", choice(Severity::WORDS.iter().map(|(word, _)| *word))),
    ];
    let mut check = object(own.into_iter().chain(statistics).chain(["from", "until", "for"].map(|it| (it, span()))));
    check["required"] = json!(["metric"]);
    check["oneOf"] = Statistic::WORDS.iter().map(|(word, _)| json!({"required": [word]})).collect();
    // `null` would match every alternative of `oneOf`. It removes the inherited expectations.
    json!({"anyOf": [check, {"type": "null"}]})
}

fn mirror() -> Json {
    object([
        ("from", text("A cluster")),
        ("to", text("A cluster")),
        ("hosts", list(text("The host of a worker"))),
        ("client_version", text("The release of its clients, from 3.6 to 4.4; by default that of the target cluster")),
        ("options", named_options(MirrorConfig::table())),
        ("lag", object([("records", whole()), ("time", span())])),
        ("begins", choice(["at-once", "by-hand"])),
    ])
}

fn invariants() -> impl Iterator<Item = &'static str> {
    crate::yaml::invariant_text().into_iter().map(|(word, _)| word)
}

fn expect() -> Json {
    let words = Gauge::WORDS.iter().map(|(word, gauge)| (*word, bound(gauge.unit())));
    let maps = [("controllers_seen_from", each(bound(Gauge::Controllers.unit()))), ("metrics", definition("metrics"))];
    let gauges: Vec<(&str, Json)> = words.chain(maps).collect();
    let totals: Vec<(&str, Json)> = Total::WORDS.iter().map(|(word, total)| (*word, bound(total.unit()))).collect();
    let levels = Level::WORDS.iter().map(|(word, level)| (*word, bound(level.unit())));
    let when = ["at", "from", "until", "over", "for"].map(|word| (word, span()));
    let severities = choice(Severity::WORDS.iter().map(|(word, _)| *word));
    let own = [("name", text("The name of the check")), ("severity", severities)];
    let figure = |figure: Figure| (figure.word(), bound(figure.unit()));
    let measures = gauges.iter().cloned().chain(levels).chain(totals.iter().cloned());
    let check = object(measures.chain(Figure::of_checks().map(figure)).chain(when).chain(own));
    let moments = ["steady_state", "throughout", "at_end"].map(|moment| (moment, object(gauges.iter().cloned())));
    let mut former = list(choice(invariants()));
    former["deprecated"] = json!(true);
    let others = [
        ("permitted_losses", whole()),
        ("accept", list(choice(crate::expect::DecisiveFindings::IDS))),
        ("known_violations", list(choice(invariants()))),
        ("known_breaches", former),
        ("checks", list(check)),
        ("guests", list(metric_check())),
    ];
    object(moments.into_iter().chain(totals).chain(Figure::WORDS.iter().map(|(_, it)| figure(*it))).chain(others))
}

fn chaos() -> Json {
    let weights = ChaosKind::ALL.iter().map(|kind| (kind.word(), whole()));
    let profile = object([
        ("faults", range(Value::Whole)),
        ("lengths", range(Value::Span)),
        ("loss", range(Value::Share)),
        ("delay", range(Value::Span)),
        ("disk_latency", range(Value::Span)),
        ("stretch", range(Value::Span)),
        ("victims", range(Value::Whole)),
        ("operations", range(Value::Whole)),
        ("weights", object(weights)),
    ]);
    json!({"anyOf": [choice(["default"]), profile]})
}
