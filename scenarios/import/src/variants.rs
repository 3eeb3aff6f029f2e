//! Alternative configurations of the same node in one directory, such as `server.sasl.properties` next to
//! `server.properties`.

use super::kraft::{is_kraft, roles};
use super::several::File;
use super::source::Source;
use super::{Findings, Kind, kind};

/// Returns the files to skip, each with the file that is used instead: the one with the shortest name.
pub fn variants(files: &[File<'_>]) -> Vec<(String, String)> {
    let brokers = files.iter().filter(|(name, text)| kind(name, text) == Some(Kind::Broker));
    let mut nodes: Vec<Source> =
        brokers.map(|(name, text)| Source::read(name, text, &mut Findings::default())).collect();
    nodes.sort_by_key(|node| node.file.len());
    let mut runs: Vec<Source> = Vec::new();
    let mut left_out: Vec<(String, String)> = Vec::new();
    for node in nodes {
        match runs.iter().find(|other| id(other).is_some() && id(other) == id(&node)) {
            Some(other) => left_out.push((node.file, other.file.clone())),
            None => runs.push(node),
        }
    }
    // Kafka ships one file for a combined node and two for dedicated nodes. If the combined node's file is used, skip
    // the other two.
    let is_alone = |node: &&Source| is_kraft(node) && roles(node) != (true, true);
    let both = runs.iter().find(|node| left_out.iter().any(|(_, other)| *other == node.file) && !is_alone(node));
    if let Some(both) = both.filter(|both| is_kraft(both)) {
        left_out.extend(runs.iter().filter(is_alone).map(|node| (node.file.clone(), both.file.clone())));
    }
    left_out
}

fn id(node: &Source) -> Option<&str> {
    node.value("node.id").or(node.value("broker.id"))
}

#[test]
fn one_file_of_each_node_counts() {
    let plain = ("c/server-1.properties", "broker.id=1\nzookeeper.connect=a");
    let sasl = ("c/server-1.sasl.properties", "broker.id=1\nzookeeper.connect=a");
    let other = ("c/server-2.properties", "broker.id=2\nzookeeper.connect=a");
    let names = |(name, other): (&str, &str)| (name.to_owned(), other.to_owned());
    assert_eq!(variants(&[sasl, plain, other]), [names((sasl.0, plain.0))]);
    let shipped = [
        ("c/broker.properties", "process.roles=broker\nnode.id=2"),
        ("c/controller.properties", "process.roles=controller\nnode.id=1"),
        ("c/server.properties", "process.roles=broker,controller\nnode.id=1"),
    ];
    let left_out = ["c/controller.properties", "c/broker.properties"].map(|name| names((name, shipped[2].0)));
    assert_eq!(variants(&shipped), left_out);
    assert_eq!(variants(&shipped[..2]), []);
}
