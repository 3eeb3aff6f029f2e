//! The corrections that may change a status between releases.
//!
//! List one only if the earlier status was wrong, and make its condition as narrow as the correction. Anything else
//! that changes a status is a break, and must be undone.

use faultline_scenario::expect::DecisiveFindings;
use serde_json::Value;

use super::{Change, Reply};
use crate::properties::answers::gates::Gate;
use crate::properties::answers::question::list;

pub(super) struct Correction {
    /// The first version with the corrected result.
    version: Version,
    /// Words from the entry that announces it, in that version's section of the changelog.
    pub(super) entry: &'static str,
    pub(super) explains: fn(&Change<'_>) -> bool,
}

/// The major, minor and patch number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Version([u32; 3]);

const CORRECTIONS: &[Correction] = &[
    Correction {
        version: Version([0, 2, 0]),
        entry: "Lost data and a cluster that does not recover fail every command",
        explains: |change| {
            change.new.status.exit == Some(1) && DecisiveFindings::ALL.ids().any(|id| has_effect(&change.new, id))
        },
    },
    Correction {
        version: Version([0, 2, 0]),
        entry: "`CANNOT JUDGE` exits with 2",
        explains: |change| change.new.status.exit == Some(2) && change.new.status.verdict.starts_with("cannot"),
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "A controller that restarts on a full disk",
        explains: |change| has_effect(&change.new, "lost-metadata") && !has_effect(&change.old, "lost-metadata"),
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "A Java consumer that follows a leader hint refreshes no metadata",
        explains: |change| {
            // The default `request.timeout.ms`.
            let timeout = Some(30_000_000_000);
            let outage = |reply: &Reply| reply.line("summary")["read_outage_ns"].as_u64();
            outage(&change.old) < timeout && outage(&change.new) >= timeout
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "Records are not lost with their leader's disk",
        explains: |change| {
            change.question.faults.iter().any(|fault| fault.text.starts_with("lose-disk"))
                && has_effect(&change.old, "lost-records")
                && !has_effect(&change.new, "lost-records")
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "Closing a socket does not extend its retransmissions",
        explains: |change| {
            let is_stale = |law: &Value| law["law"] == "L-METADATA-CONVERGES" && law["outcome"] == "broken";
            change.old.of_type("law").any(is_stale) && !change.new.of_type("law").any(is_stale)
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "A broker that lists only stopped servers",
        explains: |change| {
            let mut stops = change.new.of_type("maintenance").flat_map(|check| list(&check["stops"]));
            change.new.status.exit == Some(1) && stops.any(|stop| !list(&stop["stranded"]).is_empty())
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "a cluster that had lost its quorum",
        explains: |change| {
            let is_at_end = |line: &&Value| line["expectation"].as_str().is_some_and(|name| name.contains("at_end."));
            let was_checked = change.old.of_type("expectation").any(|line| is_at_end(&line));
            let is_missed = change.new.of_type("expectation").filter(is_at_end).any(|line| line["met"] == false);
            !was_checked && is_missed && change.new.status.verdict == "fail"
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "lost records of which another cluster had a copy",
        explains: |change| {
            let has_limit = change.question.gates.iter().any(|gate| matches!(gate, Gate::Lost));
            has_limit && has_effect(&change.new, "lost-copies") && change.new.status.verdict == "fail"
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "left out the extra copies in",
        explains: |change| {
            let has_limit = change.question.gates.iter().any(|gate| matches!(gate, Gate::Duplicates));
            let has_mirrored_twice = change.new.of_type("mirror").any(|line| line["duplicates"].as_u64() > Some(0));
            has_limit && has_mirrored_twice && change.new.status.verdict == "fail"
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "is `DEGRADED` because it tested nothing",
        explains: |change| change.old.status.verdict == "pass" && has_effect(&change.new, "untested-faults"),
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "A roll whose own simulation takes a partition offline or below min ISR",
        explains: |change| {
            let headline = change.new.line("maintenance")["headline"].as_str().unwrap_or_default();
            change.new.status.exit == Some(1) && headline.contains("the restarts left")
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "stops a broker before the last has caught up",
        explains: |change| {
            let check = change.new.line("maintenance");
            let is_of_pace = |doubt: &Value| doubt.as_str().is_some_and(|doubt| doubt.starts_with("the roll "));
            let is_too_fast =
                !check["simulation"]["roll_harm"].is_null() || list(&check["unread"]).iter().any(is_of_pace);
            is_too_fast && change.new.status.exit == Some(1)
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "counts as out of sync until it has copied the writes that it missed",
        explains: |change| {
            let check = change.new.line("maintenance");
            let is_of_gap = |doubt: &Value| doubt.as_str().is_some_and(|it| it.starts_with("the schedule may stop "));
            let harm = check["simulation"]["roll_harm"].as_str().unwrap_or_default();
            let is_too_soon = harm.starts_with("The schedule stops ") || list(&check["unread"]).iter().any(is_of_gap);
            is_too_soon && change.new.status.exit == Some(1)
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "relies on `minReadySeconds` in a `Parallel` StatefulSet",
        explains: |change| {
            let is_of_version = |doubt: &Value| doubt.as_str().is_some_and(|doubt| doubt.contains("before 1.34"));
            change.new.status.exit == Some(1)
                && list(&change.new.line("maintenance")["unread"]).iter().any(is_of_version)
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "counts as down until its old session has expired",
        explains: |change| {
            let most_down = |reply: &Reply| {
                list(&reply.line("maintenance")["stops"]).iter().map(|stop| list(&stop["nodes"]).len()).max()
            };
            let is_kill = |text: &str| text.starts_with("kill ") || text.starts_with("host-crash ");
            change.question.faults.iter().any(|fault| is_kill(&fault.text))
                && most_down(&change.old).is_some_and(|old| Some(old) < most_down(&change.new))
                && change.new.status.exit == Some(1)
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "A small backlog obeys the copy rate",
        explains: |change| {
            let is_new = |id| !has_effect(&change.old, id) && has_effect(&change.new, id);
            change.question.options.iter().any(|option| option.contains("start.copy_rate"))
                && ["never-catches-up", "slow-catch-up"].into_iter().any(is_new)
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "apply to a planned stop too",
        explains: |change| {
            let had_no_run = change.old.line("summary").is_null() && !change.old.line("maintenance").is_null();
            had_no_run && !change.new.line("summary").is_null() && change.old.status.exit <= change.new.status.exit
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "`unsafe-stop` and `slow-reads` follow from measurements",
        explains: |change| {
            let is_new = |id| !has_effect(&change.old, id) && has_effect(&change.new, id);
            change.old.status.verdict == "pass" && ["unsafe-stop", "slow-reads"].into_iter().any(is_new)
        },
    },
    Correction {
        version: Version([0, 1, 6]),
        entry: "as skipped by a consumer that has stopped",
        explains: |change| {
            let skipped = |reply: &Reply| reply.line("summary")["skipped_records"].as_u64();
            let was_truncated = change.old.of_type("cause").any(|cause| cause["id"] == "truncation");
            was_truncated && skipped(&change.new) < skipped(&change.old)
        },
    },
    Correction {
        version: Version([0, 1, 5]),
        entry: "misses limits on outages, availability and failed sends",
        explains: |change| {
            !list(&change.new.line("summary")["open_outages"]).is_empty() && change.new.status.verdict == "fail"
        },
    },
    Correction {
        version: Version([0, 1, 5]),
        entry: "with the finding `unsafe-stop`",
        explains: |change| change.old.status.verdict == "pass" && has_effect(&change.new, "unsafe-stop"),
    },
    Correction {
        version: Version([0, 1, 5]),
        entry: "MirrorMaker workers and start-up times",
        explains: |change| {
            let restarts_worker = |text: &str| text.starts_with("stop mirror-") || text.starts_with("kill mirror-");
            change.question.faults.iter().any(|fault| restarts_worker(&fault.text))
                && change.old.status.verdict == "pass"
                && has_effect(&change.new, "mirror-lag")
        },
    },
];

/// Returns the corrections that a version does not have yet.
pub(super) fn since(version: Version) -> Vec<&'static Correction> {
    CORRECTIONS.iter().filter(|correction| correction.version > version).collect()
}

impl Version {
    pub(super) fn parse(text: &str) -> Self {
        let numbers: Option<Vec<u32>> = text.split('.').map(|number| number.parse().ok()).collect();
        let numbers = numbers.and_then(|numbers| numbers.try_into().ok());
        Self(numbers.unwrap_or_else(|| panic!("the version is `{text}`; expected one such as 0.1.5")))
    }
}

fn has_effect(reply: &Reply, id: &str) -> bool {
    list(&reply.line("summary")["effects"]).iter().any(|effect| effect["id"] == id)
}

#[test]
fn the_changelog_announces_each_correction() {
    let changelog = include_str!("../../../../../CHANGELOG.md");
    for Correction { version, entry, .. } in CORRECTIONS {
        let mut sections = changelog.split("\n## ").skip(1);
        let section = sections.find(|section| Version::parse(section.split(' ').next().unwrap()) == *version);
        let words = Vec::from_iter(section.unwrap_or_default().split_whitespace());
        assert!(words.join(" ").contains(entry), "the section of {version:?} does not say \"{entry}\"");
    }
}
