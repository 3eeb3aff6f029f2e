//! Decides whether a run that fails its command shows a weakness, a failure beyond the design, or a cut-off client.
//!
//! The evidence is the run's measured harm, the servers that failed at once, and reruns. Causes play no part.

use faultline_analysis::impact::harm::ClientStall;
use faultline_analysis::timeline::{about, many};
use faultline_report::rerun::budget::Untested;
use faultline_report::result::answer::MAX_PASSING_OUTAGE;
use faultline_report::result::class::{Class, Classification};
use faultline_report::result::{RunResult, harm};
use faultline_scenario::deployment::Deployment;
use faultline_types::time::{Instant, Span};

use super::Fix;
use super::candidates::Stage;
use super::figure::Figure;
use super::goal::Goal;
use super::tolerance::{Excess, Failures};

/// The explanation of one figure that failed, before any setting is tried.
pub(super) enum Reason {
    /// More servers failed than the cluster tolerates.
    Excess(Excess),
    /// The client with the longest stall was cut off or down.
    Client {
        evidence: String,
        /// Whether the clients that stayed connected met the limit.
        others_pass: bool,
        /// Whether `--max-outage-outside` would check the run as those clients saw it.
        has_better_gate: bool,
    },
    /// The run passes without the faults that only degrade a link, a disk or a CPU.
    Degradation,
    /// Every client is served again, and the cluster recovers without the permanent faults.
    Unrepaired,
    /// A replaced controller stayed active, but was fenced.
    FencedController,
    /// The violation disappears without the faults that made a second ZooKeeper ensemble.
    SecondEnsemble,
    /// A mirror's lag stays within its limit without the faults of its links.
    MirrorLink,
    /// Records were lost with this site, which had all the brokers of a mirror's source.
    LostSource(String),
    /// Only an operator's stop replaces a leader that kept its session while it could not serve.
    StrandedLeader,
    /// Enough servers were left.
    Tolerable,
}

impl Reason {
    /// Returns whether it clears the configuration, provided that no setting makes the run pass.
    pub(super) fn is_excuse(&self) -> bool {
        match self {
            Self::Excess(excess) => excess.domain.is_none(),
            Self::Client { .. }
            | Self::Degradation
            | Self::Unrepaired
            | Self::FencedController
            | Self::SecondEnsemble
            | Self::MirrorLink
            | Self::StrandedLeader
            | Self::LostSource(_) => true,
            Self::Tolerable => false,
        }
    }

    /// Returns the command or flag that leads further if no setting helps, as a sentence.
    pub(super) fn next_step(&self) -> Option<&'static str> {
        match self {
            Self::Excess(Excess { domain: Some(_), .. }) => {
                Some("`sim audit` searches for the changes that survive such a failure.")
            }
            Self::Unrepaired => Some("Only a repair of the failed part lets the cluster recover."),
            Self::Tolerable => Some("`sim audit` also tries several changes at once, and more servers."),
            Self::Client { has_better_gate: true, others_pass: true, .. } => {
                Some("To leave out such clients, use --max-outage-outside.")
            }
            Self::Client { has_better_gate: true, .. } => {
                Some("To search a fix for the other clients, use --max-outage-outside.")
            }
            _ => None,
        }
    }
}

/// The result of trying single settings.
#[derive(Clone, Copy, Debug)]
pub(super) enum Singles {
    /// One makes the run pass with five seeds.
    OnePasses,
    /// This many were tried without success.
    NonePasses(u64),
    Untested(Untested),
}

/// The measurements of the original run.
pub(super) struct Evidence<'a> {
    pub(super) result: &'a RunResult,
    pub(super) goal: &'a Goal,
    pub(super) deployment: Deployment,
    pub(super) failures: &'a Failures,
    /// Whether the run shows [`Reason::Unrepaired`].
    pub(super) is_unrepaired: bool,
}

impl Evidence<'_> {
    /// Explains the figures that failed. One without an excuse decides, since it needs a change in any case.
    pub(super) fn reason(&self, missed: &[Figure]) -> Reason {
        let mut reasons = Vec::from_iter(missed.iter().map(|figure| self.reason_of(*figure)));
        assert!(!reasons.is_empty(), "a figure has failed");

        let needs_change = |reason: &Reason| matches!(reason, Reason::Client { others_pass: false, .. });
        let decisive = reasons.iter().position(|reason| !reason.is_excuse());
        reasons.swap_remove(decisive.or_else(|| reasons.iter().position(needs_change)).unwrap_or(0))
    }

    fn reason_of(&self, figure: Figure) -> Reason {
        if figure == Figure::SplitBrainNs && self.result.impact.stale_controller_fenced == Some(true) {
            return Reason::FencedController;
        }
        if figure == Figure::NotRecovered && self.is_unrepaired {
            return Reason::Unrepaired;
        }
        if !is_of_stalls(figure) {
            // A moment without enough replicas can lose records, however short it is.
            let excess = self.failures.excess_within(Instant::ZERO, Instant::MAX);
            let is_of_records = matches!(figure, Figure::LostRecords | Figure::LostEverywhere | Figure::LostCopies);
            return match excess {
                Some((_, Excess { domain: Some(site), is_mirrored: true, .. })) if is_of_records => {
                    Reason::LostSource(site.clone())
                }
                Some((_, excess)) => Reason::Excess(excess.clone()),
                None => Reason::Tolerable,
            };
        }

        let stalls = self.stalls(figure);
        let longest = stalls.iter().copied().max_by_key(|stall| stall.length);
        let no_producer = if figure == Figure::ReadOutageNs { Span::ZERO } else { harm(self.result).no_producer };
        let outage = longest.map_or(Span::ZERO, |stall| stall.length).max(no_producer);

        // An outage that never ended exceeds every limit, and a count has no limit on time. Then a stall is harmless
        // if it is much shorter than the longest.
        let stated = self.goal.max_length(figure);
        let limit = stated.filter(|limit| *limit < outage).unwrap_or_else(|| MAX_PASSING_OUTAGE.min(outage / 2));

        // The stalls of connected clients are the cluster's own, so they are examined first.
        let own = stalls.iter().copied().max_by_key(|stall| self.while_present(stall));
        let own_length = own.map_or(Span::ZERO, |stall| self.while_present(stall));
        if let Some(stall) = own.filter(|_| own_length > limit)
            && let Some((length, excess)) = self.failures.excess_within(stall.from, stall.until)
            && (length >= limit || own_length.saturating_sub(length) <= limit)
        {
            return Reason::Excess(excess.clone());
        }

        if no_producer > limit && no_producer == outage {
            let evidence =
                format!("no producer was running for {}, which no cluster can make up for", about(no_producer));
            return Reason::Client { evidence, others_pass: false, has_better_gate: false };
        }
        match longest {
            // Either the client's absence alone exceeds the limit, or the rest of every stall meets it.
            Some(stall)
                if stall.length - self.while_present(stall) > limit || stall.length > limit && own_length <= limit =>
            {
                self.of_client(figure, stall, own_length)
            }
            _ => Reason::Tolerable,
        }
    }

    /// Returns the stalls that make up a figure.
    fn stalls(&self, figure: Figure) -> Vec<&ClientStall> {
        let all = &harm(self.result).stalls;
        let is_part = |stall: &&ClientStall| match figure {
            Figure::NotRecovered => true,
            Figure::ReadOutageNs => !stall.is_write(),
            Figure::OutsideOutageNs => stall.is_write() && stall.outside > Span::ZERO,
            _ => stall.is_write(),
        };
        let own = Vec::from_iter(all.iter().filter(is_part));
        // The readers of an offline partition have no stall of their own.
        if own.is_empty() && figure == Figure::ReadOutageNs { all.iter().collect() } else { own }
    }

    /// Returns the time of a stall in which its client was down or paused.
    fn downtime(&self, stall: &ClientStall) -> Span {
        let mut total = Span::ZERO;
        for period in self.result.impact.client_downtime.iter().filter(|period| period.client == stall.client) {
            let (from, until) = (period.from.max(stall.from), period.until.min(stall.until));
            if from < until {
                total += until - from;
            }
        }
        total
    }

    /// Returns the time of a stall in which its client was running and connected.
    fn while_present(&self, stall: &ClientStall) -> Span {
        stall.while_connected().min(stall.length.saturating_sub(self.downtime(stall)))
    }

    /// Describes a stall of an absent client. `others` is the longest stall of a client while it was connected.
    fn of_client(&self, figure: Figure, stall: &ClientStall, others: Span) -> Reason {
        let limit = self.goal.max_length(figure);
        let state = if self.downtime(stall) > stall.cut_off { "down or paused" } else { "cut off or reconnecting" };
        let absent = about(stall.length - self.while_present(stall));
        let mut evidence = format!(
            "{} was {state} for {absent} of its stall of {}, and ",
            self.deployment.name(stall.client),
            about(stall.length)
        );
        if others == Span::ZERO {
            evidence += "no connected client stalled";
        } else {
            evidence += &format!("connected clients stalled for up to {}", about(others));
        }
        if limit.is_some_and(|limit| others > limit) {
            evidence += ", which misses the limit too";
        }

        // A cut between two of three sites has no outside, so that gate does not always leave the client out.
        let others_pass = limit.is_some_and(|limit| others <= limit);
        let outside = harm(self.result).outside.filter(|outside| !outside.is_open && outside.length < stall.length);
        let agrees = outside.zip(limit).is_some_and(|(outside, limit)| (outside.length <= limit) == others_pass);
        Reason::Client { evidence, others_pass, has_better_gate: figure == Figure::WriteOutageNs && agrees }
    }
}

/// Returns whether a figure grows while clients wait.
pub(super) fn is_of_stalls(figure: Figure) -> bool {
    matches!(
        figure,
        Figure::NotRecovered
            | Figure::WriteOutageNs
            | Figure::OutsideOutageNs
            | Figure::ReadOutageNs
            | Figure::LsoStallNs
            | Figure::FailedSends
            | Figure::FailedTransactions
            | Figure::FatalErrors
            | Figure::LatencyP50Ns
            | Figure::LatencyP99Ns
            | Figure::UnavailablePpm
    )
}

/// Returns the class that a tested change of the configuration proves: it passes, or meets one of the `missed` limits.
pub(super) fn by_fix(found: &[Fix], missed: &[Figure]) -> Option<Classification> {
    let mut changes = found.iter().filter(|fix| fix.stage == Stage::Cause && fix.change.is_of_configuration());
    if let Some(fix) = changes.clone().filter(|fix| fix.unmet.is_empty()).min_by_key(|fix| fix.shortfall) {
        let seeds = if fix.is_marginal || fix.other_seeds == 0 {
            "this seed".to_owned()
        } else {
            many(fix.other_seeds + 1, "seed")
        };
        let evidence = match fix.shortfall {
            None => format!("a tested change makes the same faults pass with {seeds}"),
            Some(check) => format!("a tested change meets the run's limits with {seeds}, but misses {}", check.text()),
        };
        return Some(Classification::new(Class::Weakness, evidence));
    }

    let gain =
        changes.find_map(|fix| fix.gains.iter().find(|gain| missed.contains(&gain.figure) && gain.meets_limit()))?;
    Some(Classification::new(Class::Weakness, format!("a tested change meets one of the limits ({})", gain.text())))
}

/// Returns the class that follows from the measured reason and the test of single settings.
pub(super) fn by_reason(reason: &Reason, singles: Singles) -> Classification {
    const ONE_PASSES: &str = "one setting makes the same faults pass with 5 seeds";
    const ONLY_IF_NEEDED: &str = "Pay its price only if the cluster must survive such a failure";

    let (class, evidence) = match reason {
        Reason::Excess(excess) => match &excess.domain {
            Some(domain) => (Class::Weakness, format!("through the failure of {domain} alone, {}", excess.text())),
            None => (Class::BeyondDesign, excess.text()),
        },
        Reason::Client { evidence, .. } => (Class::ClientCutOff, evidence.clone()),
        Reason::Degradation => {
            let evidence = "the run passes without the faults that only degrade a link, a disk or a CPU, from which \
                            Kafka does not fail over";
            (Class::BeyondDesign, evidence.to_owned())
        }
        Reason::Unrepaired => {
            let evidence = "every client is served at the end, and the cluster recovers without its permanent faults";
            (Class::BeyondDesign, evidence.to_owned())
        }
        Reason::FencedController => {
            let evidence = "Kafka lets a replaced controller stay active and fences it, as it did here";
            (Class::BeyondDesign, evidence.to_owned())
        }
        Reason::SecondEnsemble => {
            let evidence = "the violation disappears without the second ZooKeeper ensemble, and Kafka relies on there \
                            being only one";
            (Class::BeyondDesign, evidence.to_owned())
        }
        Reason::MirrorLink => {
            let evidence =
                "the mirror keeps within its limit without the faults of its link, and has no other way to copy";
            (Class::BeyondDesign, evidence.to_owned())
        }
        Reason::StrandedLeader => {
            let evidence = "Kafka does not replace a leader that cannot serve as long as it keeps its session";
            (Class::BeyondDesign, evidence.to_owned())
        }
        Reason::LostSource(site) => (
            Class::BeyondDesign,
            format!("{site} had every replica, and a mirror copies a record only after it has been acknowledged"),
        ),
        Reason::Tolerable => (
            Class::Weakness,
            "the cluster had enough voters and replicas for these faults, and no client was cut off".to_owned(),
        ),
    };

    let tried = match singles {
        Singles::OnePasses if class == Class::BeyondDesign => {
            return Classification::new(Class::Weakness, format!("{evidence}, but {ONE_PASSES}. {ONLY_IF_NEEDED}"));
        }
        Singles::OnePasses if matches!(reason, Reason::Excess(_)) => {
            return Classification::new(Class::Weakness, format!("{evidence}, but {ONE_PASSES}"));
        }
        Singles::OnePasses => return Classification::new(Class::Weakness, ONE_PASSES),
        _ if !reason.is_excuse() => return Classification::new(class, evidence),
        Singles::Untested(why) => {
            let reason = format!("{evidence}, but a setting may help and is untested, as {}", why.text());
            return Classification::not_established(reason);
        }
        Singles::NonePasses(count) => none_passes(count, reason.next_step()),
    };

    let no_change = match reason {
        Reason::Excess(_) => {
            Some(format!("Nothing needs changing, unless the cluster must survive such a failure. {tried}"))
        }
        Reason::Client { others_pass: true, .. } | Reason::FencedController => {
            Some(format!("Nothing needs changing in the cluster. {tried}"))
        }
        // The degraded part needs a repair, and so do the connected clients that miss the limit.
        _ => None,
    };
    Classification { class: Some(class), evidence, no_change }
}

/// States that single settings were tried without success.
pub(super) fn none_passes(count: u64, next_step: Option<&str>) -> String {
    let text = format!("No single setting makes this run pass ({count} tested).");
    match next_step {
        Some(next_step) => format!("{text} {next_step}"),
        None => text,
    }
}
