//! The sizes of the replicas, from the output of `kafka-log-dirs --describe`.

use std::collections::BTreeMap;

use faultline_scenario::not_simulated::first_few;
use serde_json::Value;

use super::Topics;
use crate::Place;
use crate::assemble::several::File;

const EXPECTED: &str = "expected the output of `kafka-log-dirs --describe`";

/// The size of the largest replica, by the name of its partition.
type Sizes = BTreeMap<String, u64>;

/// Returns the number of lines that the tool prints before its JSON, and the JSON.
fn document(text: &str) -> Option<(usize, &str)> {
    let (before, json) = text.split_at(text.find('{')?);
    if !before.rsplit('\n').next()?.trim_start_matches('\u{feff}').trim().is_empty() {
        return None;
    }
    let has = |key| json.contains(key);
    if has("\"logDirs\"") && has("\"offsetLag\"") { Some((before.matches('\n').count(), json)) } else { None }
}

pub(super) fn is_log_dirs(text: &str) -> bool {
    document(text).is_some()
}

/// Gives the listed partitions their sizes.
pub(super) fn read(files: &[File<'_>], topics: &mut Topics) {
    let mut sizes = Sizes::new();
    for &(file, text) in files {
        let Some((skipped, json)) = document(text) else { continue };
        let (line, problem) = match serde_json::from_str(json) {
            Ok(value) if add(&value, &mut sizes).is_some() => continue,
            Ok(_) => (1, "a replica lacks its name or size"),
            Err(error) => (error.line(), "the JSON is invalid or cut off"),
        };
        topics.findings.error(Place { file, line: skipped + line }, format!("{problem}; {EXPECTED}"));
    }
    let Some((file, _)) = files.first() else { return };

    let place = Place { file, line: 1 };
    if topics.declared.iter().all(|topic| topic.placement.is_empty()) {
        let message = "log sizes need the topics' replicas: also pass the output of `kafka-topics --describe`";
        return topics.findings.error(place, message);
    }

    let mut missing = Vec::new();
    for topic in &mut topics.declared {
        for (number, partition) in topic.placement.iter_mut().enumerate() {
            let name = format!("{}-{number}", topic.name);
            match sizes.remove(&name) {
                Some(size) => partition.size = size,
                None => missing.push(name),
            }
        }
    }
    if !missing.is_empty() {
        topics.findings.warn(place, format!("no size is given for {}; assuming empty logs", first_few(&missing)));
    }
    if !sizes.is_empty() {
        let names = first_few(&Vec::from_iter(sizes.keys()));
        topics
            .findings
            .warn(place, format!("the listing of topics lacks {names}, so log recovery takes too little time"));
    }
}

fn add(document: &Value, sizes: &mut Sizes) -> Option<()> {
    for broker in document["brokers"].as_array()? {
        for dir in broker["logDirs"].as_array()? {
            for replica in dir["partitions"].as_array()? {
                let size = sizes.entry(replica["partition"].as_str()?.to_owned()).or_default();
                *size = replica["size"].as_u64()?.max(*size);
            }
        }
    }
    Some(())
}
