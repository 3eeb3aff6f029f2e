//! Finds the lines of any text that change ZooKeeper's quorum or its durability, and that no importer has applied.
//!
//! This is the counterpart of [`super::statements`] for ZooKeeper. No range of values bounds these settings, so such a
//! line leaves the whole quorum unread.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use faultline_scenario::census::{Fact, Unread};
use faultline_scenario::not_simulated::{OBSERVERS, decided_fact};

use super::accounting::{Text, shell_word};
use super::statements::{MAX_LINE, is_comment, names, written_value};
use crate::properties::source::has_placeholder;
use crate::search::normal;
use crate::{Import, NoteKind, Remark};

/// The effect of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    /// Groups, weights or an oracle replace the majority.
    QuorumRule,
    /// A server does not vote.
    Observer,
    /// `forceSync=no`.
    NoSync,
    /// `forceSync` is a placeholder.
    UnknownSync,
}

impl Change {
    fn of(line: &str, following: &[&str]) -> Option<Self> {
        let is_after_port = |(at, _): (usize, &str)| line[..at].ends_with(|c: char| c.is_ascii_digit() || c == '}');
        if line.match_indices(":observer").any(is_after_port) && line.matches(':').count() >= 3 {
            return Some(Self::Observer);
        }
        names(line).find_map(|(start, name)| {
            let value = written_value(name, &line[start + name.len()..], following)?;
            Self::of_setting(name, value)
        })
    }

    /// Recognises a name in any spelling, such as `group.1`, `ZOOKEEPER_GROUPS` or `-Dzookeeper.forceSync`.
    fn of_setting(name: &str, value: &str) -> Option<Self> {
        let lower = name.to_ascii_lowercase();
        let plain = lower.replace(['_', '.', '-'], "");
        let word = value.split([' ', '"', '\'', ',', '/']).next().unwrap_or_default();
        let is_unknown = has_placeholder(word) || value.starts_with("{{");
        if plain.ends_with("forcesync") {
            return if is_unknown { Some(Self::UnknownSync) } else { (word == "no").then_some(Self::NoSync) };
        }
        if plain.ends_with("oraclepath") {
            return Some(Self::QuorumRule);
        }

        // Many programs have groups and weights, so the name must be ZooKeeper's own, or mention it.
        let is_of_zookeeper = lower.contains("zoo") || lower.contains("zk");
        let is_called = |subject: &str| {
            let stem = plain.trim_end_matches(|c: char| c.is_ascii_digit());
            let is_numbered = stem.len() < plain.len() && stem.ends_with(subject);
            let is_exact = stem == subject && lower.contains('.');
            is_numbered && (is_exact || is_of_zookeeper) || is_of_zookeeper && plain.ends_with(&format!("{subject}s"))
        };
        let has_ids = value.trim_start_matches('[').starts_with(|c: char| c.is_ascii_digit());
        // A server has the weight 1 anyway.
        let has_other_weight = has_ids && word.split(';').any(|weight| weight != "1");
        (is_called("group") && has_ids || is_called("weight") && has_other_weight).then_some(Self::QuorumRule)
    }

    fn is_imported(self, import: &Import, file: &Text<'_>) -> bool {
        let scenario = &import.scenario;
        let mut listed = scenario.not_simulated.iter();
        match self {
            Self::QuorumRule => listed.any(|entry| decided_fact(entry) == Some(Fact::Quorum)),
            Self::Observer => listed.any(|entry| entry.feature == OBSERVERS && entry.setting.starts_with("server.")),
            Self::NoSync => {
                scenario.cluster_ids().any(|id| !scenario.seen_from(id).cluster.zookeeper.config.force_sync.0)
            }
            // The importer has either filled in the value, or reported it.
            Self::UnknownSync => {
                file.is_read && import.notes.iter().flatten().any(|note| note.kind == NoteKind::StatesForceSync)
            }
        }
    }

    fn unread(self, place: &str) -> Unread {
        let in_file = "Pass the servers' zoo.cfg";
        let (effect, step) = match self {
            Self::QuorumRule => ("gives ZooKeeper groups, weights or an oracle", in_file),
            Self::Observer => ("makes a ZooKeeper server an observer", in_file),
            Self::NoSync => ("sets ZooKeeper's `forceSync` to no", "If it applies, pass --set zookeeper.forceSync=no"),
            Self::UnknownSync => {
                ("sets ZooKeeper's `forceSync` to a variable", "Pass --set zookeeper.forceSync=yes|no")
            }
        };
        let remedy = format!("{step}, and leave the line out with --exclude {}.", shell_word(place));
        Unread::new(place, format!("this line {effect}, but is not imported"), remedy).hiding([Fact::Quorum])
    }
}

/// Adds such lines to the census of each cluster in ZooKeeper mode, since a line does not say which one it is about.
pub(super) fn report(import: &mut Import, files: &[Text<'_>], excluded: &BTreeSet<PathBuf>) {
    let mut clusters = Vec::new();
    for (index, id) in import.scenario.cluster_ids().enumerate() {
        if !import.censuses[index].is_assumed && !import.scenario.seen_from(id).is_kraft() {
            clusters.push(index);
        }
    }
    if clusters.is_empty() {
        return;
    }

    // The importer has decided the conditions of a template that it has rendered.
    let is_rendered = |file: &Text<'_>| file.is_read && file.file.ends_with(".j2") && file.text.contains("{% if");
    for file in files.iter().filter(|file| !is_rendered(file)) {
        let lines = Vec::from_iter(file.text.lines());
        // The lines of one hierarchy are one finding.
        let mut seen = BTreeSet::new();
        for (index, line) in lines.iter().enumerate().filter(|(_, line)| is_candidate(line)) {
            let Some(change) = Change::of(&line.replace('\\', ""), &lines[index + 1..]) else { continue };
            let place = format!("{}:{}", file.file, index + 1);
            if excluded.contains(&normal(Path::new(&place))) || !seen.insert(change) || change.is_imported(import, file)
            {
                continue;
            }

            let unread = change.unread(&place);
            import.remarks.push(Remark::unread(&unread));
            for cluster in &clusters {
                import.censuses[*cluster].add_unread(unread.clone());
            }
        }
    }
}

fn is_candidate(line: &str) -> bool {
    if line.len() > MAX_LINE || is_comment(line) {
        return false;
    }
    let line = line.to_ascii_lowercase();
    ["group", "weight", "oracle", "force", ":observer"].iter().any(|word| line.contains(word))
        && !["regexp", "grep "].iter().any(|word| line.contains(word))
}

#[test]
fn only_the_settings_of_zookeeper_are_found() {
    for (line, change) in [
        ("group.1=1:2:3", Some(Change::QuorumRule)),
        ("ZOOKEEPER_GROUPS: 1:2;3", Some(Change::QuorumRule)),
        ("zk_weights: '1;1;0'", Some(Change::QuorumRule)),
        ("- server.4=zk4:2888:3888:observer", Some(Change::Observer)),
        ("-Dzookeeper.forceSync=no -Xmx1g", Some(Change::NoSync)),
        ("zookeeper_force_sync: \"{{ sync }}\"", Some(Change::UnknownSync)),
        ("forceSync=yes", None),
        ("weight.1=1", None),
        ("group.id=1", None),
        ("group1: 5", None),
        ("zookeeper_group: 1001", None),
        ("zookeeper_groups: [wheel]", None),
        ("image: app1:observer", None),
    ] {
        assert_eq!(Change::of(line, &[]), change, "{line}");
    }
}
