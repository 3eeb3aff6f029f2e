//! Schema of an entry of `schedule.faults` or `schedule.steps`, with one form per kind.

use serde_json::{Value as Json, json};

use super::values::{choice, fields, list, object, span, text, whole, yes_or_no};
use crate::choice::Shape;
use crate::fault::{Hits, Kind, Length, named};
use crate::operation::table::StepKind;
use crate::units::PERMANENT;

/// All forms of an entry.
pub(super) fn entry() -> Json {
    json!({"type": "object", "required": ["fault"], "anyOf": Kind::ALL.iter().map(form).collect::<Vec<_>>()})
}

/// All forms of an operator's step.
pub(super) fn step() -> Json {
    json!({"type": "object", "required": ["step"], "anyOf": StepKind::ALL.iter().map(step_form).collect::<Vec<_>>()})
}

fn step_form(kind: &'static StepKind) -> Json {
    let common = [
        ("step", choice([kind.word])),
        ("at", span()),
        ("after", after()),
        ("id", text("A name, for the schedule")),
        ("cluster", text("The target cluster, if there are several")),
        ("continue_on_error", yes_or_no()),
    ];
    let mut form = object(common.into_iter().chain(fields(kind.params)));
    form["title"] = json!(kind.word);
    form["description"] = json!(kind.does);
    form
}

fn after() -> Json {
    let id = || text("The `id` of an earlier fault");
    json!({"anyOf": [id(), object([("fault", id()), ("plus", span())])]})
}

fn form(kind: &'static Kind) -> Json {
    let mut all = vec![
        ("fault", choice([kind.word].into_iter().chain(kind.aliases.iter().copied()))),
        ("at", span()),
        ("after", after()),
        ("for", if kind.length == Length::Free { span() } else { json!({"anyOf": [span(), choice([PERMANENT])]}) }),
        ("id", text("A name, for the schedule and for `after`")),
        ("cluster", text("The target cluster, if there are several")),
    ];
    if kind.length == Length::Restart {
        all.extend([("restart_after", span()), ("restart-after", span())]);
    }
    all.extend(victim(kind.hits));
    all.extend(fields(kind.params));
    let mut form = object(all);
    form["title"] = json!(kind.word);
    form["description"] = json!(kind.does);
    form["type"] = json!("object");
    form["required"] = json!(required(kind));
    form["anyOf"] = json!([{"required": ["at"]}, {"required": ["after"]}]);
    form
}

fn required(kind: &Kind) -> Vec<&'static str> {
    let mut required = vec!["fault"];
    required.extend((kind.length == Length::Given).then_some("for"));
    required.extend(match kind.hits {
        Hits::Host => Some("host"),
        Hits::Process => Some("process"),
        _ => None,
    });
    required
}

/// Accepts one value, a list, or `{any: 2, of: [a, b, c]}`.
fn some_of(what: &str) -> Json {
    json!({"anyOf": [text(what), {"type": "array", "items": text(what)}, object([("any", whole()), ("of", list(text(what)))])]})
}

fn victim(hits: Hits) -> Vec<(&'static str, Json)> {
    let place = "A site, a host, `host-of` a process, `brokers` or `zookeepers`";
    match hits {
        Hits::Route => {
            let port = || list(text("9092, 2181, 2888, 3888, or their names"));
            let ports = json!({"anyOf": [port(), object([("src", port()), ("dst", port())])]});
            vec![
                ("between", json!({"type": "array", "items": list(text(place)), "minItems": 2, "maxItems": 2})),
                ("from", some_of(place)),
                ("to", some_of(place)),
                ("direction", choice(["to", "from", "both", "one-way"])),
                ("ports", ports),
            ]
        }
        Hits::Groups => vec![
            ("groups", json!({"type": "array", "items": list(text(place)), "minItems": 2})),
            ("shape", choice(named(Shape::WORDS))),
            ("hosts", list(text("A host"))),
        ],
        Hits::Host => vec![("host", some_of("A host, `host-of` a process, or a site")), ("every", span())],
        Hits::Process => {
            let process = "A process such as `broker1`, or a role: `controller`, `zk-leader`, `leader-of topic-0-0`";
            vec![("process", some_of(process)), ("every", span())]
        }
        Hits::Servers | Hits::Cluster => vec![],
    }
}

#[test]
fn a_form_gives_the_format_of_its_values() {
    let schema = super::schema();
    let forms = schema["$defs"]["fault"]["anyOf"].as_array().unwrap();
    let gc = forms.iter().find(|form| form["title"] == "gc").unwrap();
    assert_eq!(gc["properties"]["pause"], span());
    assert_eq!(gc["required"], json!(["fault", "for", "process"]));
}
