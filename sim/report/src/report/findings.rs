//! Secondary findings of a run, the worst first. Outages and losses are part of the verdict instead.

use std::fmt;

use faultline_analysis::story::figures::{Balance, Summary};
use faultline_analysis::story::phases::{Phase, PhaseSummary};
use faultline_analysis::story::{about, many};
use faultline_analysis::verdict::judge::Judgement;
use faultline_types::time::Span;

/// How much of the usual latency comes on top, in percent.
const SLOWER: u64 = 50;
/// One record in so many has to meet with a fault before it counts.
const FEW: u64 = 50;
/// Nobody minds a latency below this.
const PROMPT: Span = Span::from_ms(50);
/// Until the cluster is whole again.
const LONG: Span = Span::from_secs(120);
/// Changes of a partition's leader on average.
const RESTLESS: u64 = 3;
/// How many more partitions the busiest broker leads than before, in percent.
const BUSIER: u64 = 50;

/// How soon somebody should look.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Weight {
    /// Clients were hurt.
    High,
    /// It took longer than it should.
    Medium,
}

/// Something to look into.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// How soon.
    pub weight: Weight,
    /// Its class, such as `slowdown`.
    pub class: &'static str,
    /// What was measured, and what decides it.
    pub text: String,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let weight = if self.weight == Weight::High { "high" } else { "medium" };
        write!(f, "{:<16} {weight}: {}", self.class, self.text)
    }
}

/// The findings of a run, the worst first.
pub fn findings(summary: &Summary, judgement: &Judgement, in_quorum: bool) -> Vec<Finding> {
    let mut all = Vec::new();
    let mut found = |weight, class, text| all.push(Finding { weight, class, text });
    let phase = |phase| summary.phases.iter().find(|one: &&PhaseSummary| one.phase == phase);
    if let Some(before) = phase(Phase::Before) {
        for (then, when) in [(Phase::During, "under faults"), (Phase::After, "after the last fault")] {
            let Some(then) = phase(then).filter(|then| then.sent * FEW >= summary.counts.sent) else { continue };
            let [now, usual] = [then, before].map(|one| one.latency_p50_ns);
            // Where some leaders are near and others far, the median jumps between the two though nothing is slower.
            if now > PROMPT.max(before.latency_p99_ns) && now.as_ns() / (100 + SLOWER) > usual.as_ns() / 100 {
                let text = format!("half of the writes took {} or more {when}, {} before", about(now), about(usual));
                found(Weight::High, "slowdown", text);
            }
        }
    }
    if judgement.sessions_expired > 0 && summary.phases.iter().all(|one| one.phase == Phase::Before) {
        let sessions = many(judgement.sessions_expired, if in_quorum { "broker" } else { "session" });
        found(Weight::Medium, "false alarm", format!("{sessions} fenced or expired without any fault"));
    }
    let each = summary.counts.leader_changes / judgement.service.partitions.max(1);
    if each >= RESTLESS {
        found(Weight::Medium, "leader churn", format!("a partition changed its leader {each} times on average"));
    }
    if let Some(took) = judgement.recovery.filter(|took| *took > LONG) {
        let last = judgement.recovered.back.first().map(|(law, _)| format!("; last to be restored: {}", law.says()));
        let text = format!("{} after the last fault{}", about(took), last.unwrap_or_default());
        found(Weight::Medium, "slow recovery", text);
    }
    let Balance { partitions, most_led_before: before, most_led_after: after } = summary.balance;
    // One partition more is the least that a lost leader can cost.
    if after > before + 1 && after * 100 > before * (100 + BUSIER) {
        let text = format!(
            "one broker leads {after} of {partitions} partitions in the end, none more than {before} before; \
             `auto.leader.rebalance.enable` and `leader.imbalance.check.interval.seconds` decide when leaders move back"
        );
        found(Weight::Medium, "imbalance", text);
    }
    all.sort_by_key(|finding| finding.weight);
    all
}
