//! The first line of a history file. It has a field for the notes, which the released [`Header`] lacks.

use std::collections::BTreeMap;

use faultline_scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::history::{Clock, Header, Releases, Sees};
use super::notes::{self, Note};

/// The first format with that field. Earlier ones have the notes in their scenario's description.
const WITH_NOTES: u32 = 4;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "struct Header")]
pub(super) struct StoredHeader {
    history: u32,
    scenario: String,
    seed: u64,
    releases: Releases,
    hosts: BTreeMap<String, String>,
    clock: Clock,
    sees: Vec<Sees>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    notes: Vec<StoredNote>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredNote {
    kind: Note,
    text: String,
}

impl From<Header> for StoredHeader {
    fn from(Header { history, mut scenario, seed, releases, hosts, clock, sees }: Header) -> Self {
        let mut notes = Vec::new();
        if history >= WITH_NOTES {
            edit(&mut scenario, |parsed| notes = notes::take(parsed));
        }
        let notes = notes.into_iter().map(|(kind, text)| StoredNote { kind, text }).collect();
        Self { history, scenario, seed, releases, hosts, clock, sees, notes }
    }
}

impl From<StoredHeader> for Header {
    fn from(StoredHeader { history, mut scenario, seed, releases, hosts, clock, sees, notes }: StoredHeader) -> Self {
        edit(&mut scenario, |parsed| {
            if history >= WITH_NOTES {
                notes::escape(parsed);
            } else {
                notes::escape_malformed(parsed);
            }
            if !notes.is_empty() {
                notes::append(parsed, notes.iter().map(|note| note.kind.line(&note.text)));
            }
        });
        Self { history, scenario, seed, releases, hosts, clock, sees }
    }
}

/// Changes the description in a scenario's text. An invalid scenario stays as it is, for `History::read` to report.
fn edit(text: &mut String, change: impl FnOnce(&mut Scenario)) {
    let Ok(mut scenario) = Scenario::parse("the scenario", text) else { return };
    let before = scenario.description.clone();
    change(&mut scenario);
    if scenario.description != before {
        *text = scenario.to_yaml();
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn header(format: u32, description: &str, notes: &Value) -> Header {
        let line = json!({
            "history": format, "scenario": format!("base: three-zones\ndescription: {description:?}"), "seed": 0,
            "releases": {"kafka": "", "zookeeper": ""}, "hosts": {}, "clock": {"began_us": 0, "apart_us": 0},
            "sees": [], "notes": notes,
        });
        serde_json::from_value(line).unwrap()
    }

    fn kinds(header: &Header) -> Vec<Note> {
        notes::take(&mut Scenario::parse("", &header.scenario).unwrap()).into_iter().map(|(kind, _)| kind).collect()
    }

    #[test]
    fn notes_come_only_from_their_field() {
        let notes = json!([{"kind": "skipped", "text": "kill broker1"}]);
        let header = header(4, "no effect: `cut a b` stopped no packet", &notes);
        assert_eq!(kinds(&header), [Note::Skipped]);
        assert_eq!(json!(header)["notes"], notes);
        assert_eq!(serde_json::from_value::<Header>(json!(header)).unwrap(), header);
    }

    #[test]
    fn an_older_format_keeps_the_notes_that_a_run_could_have_written() {
        let of = |description| kinds(&header(3, description, &json!([])));
        assert_eq!(
            of("no effect: `cut a b` stopped no packet\nrecorded failure: --max-lost 0"),
            [Note::NoEffect, Note::Failure]
        );
        assert_eq!(of("no effect: clients should not notice\nrecorded failure: INC-4711"), []);
    }
}
