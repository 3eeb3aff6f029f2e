//! Derives the status, the marks, the headline and the missed gates from a run's findings and figures.

use std::cmp::Reverse;

use faultline_analysis::impact::open::OpenOutages;
use faultline_analysis::impact::served::GroupLag;
use faultline_analysis::timeline::many;
use faultline_scenario::expect::DecisiveFindings;
use faultline_scenario::units::show_span;

use super::answer::Status;
use super::gates::{FAIL_ON_SPLIT_BRAIN, Gates};
use super::limits::{FAIL_ON_DEGRADED, missed};
use super::marks::Marks;
use super::scorecard::Scorecard;
use super::{
    CRASH_LOOP, ENDLESS_READ_OUTAGE, ENDLESS_WRITE_OUTAGE, Finding, Kind, NEVER_CATCHES_UP, SLOW_CATCH_UP, decisive,
};
use crate::rerun::allowance::{self, KnownBug};

/// The inputs of a verdict.
pub(super) struct Evidence<'a> {
    pub(super) findings: &'a [Finding],
    /// The figures. Their status, headline and marks are not read.
    pub(super) figures: Scorecard,
    /// The final lag of each group of a session.
    pub(super) lags: &'a [GroupLag],
    /// The decisive findings that the scenario expects, or that concern only an abandoned cluster.
    pub(super) excused: DecisiveFindings,
    pub(super) has_records: bool,
    pub(super) has_faults: bool,
}

/// The judgement of a run.
#[derive(Clone, Debug)]
pub(super) struct Verdict {
    /// The findings, the worst first, with one for each missed gate. There is at least one.
    pub(super) findings: Vec<Finding>,
    /// The figures, with the status, the headline and the marks.
    pub(super) figures: Scorecard,
    /// The flag and the description of each missed gate, the gravest first.
    pub(super) missed: Vec<(&'static str, String)>,
}

impl Verdict {
    /// Derives a verdict. `allowed` are the known bugs that explain all its failures, and that the user has allowed.
    pub(super) fn of(evidence: &Evidence<'_>, gates: &Gates, allowed: &[KnownBug]) -> Self {
        let mut verdict =
            Self { findings: evidence.findings.to_vec(), figures: evidence.figures.clone(), missed: Vec::new() };
        verdict.figures.more.decisive = Some(decisive::among(evidence.findings) - evidence.excused);
        verdict.waive(evidence.excused | gates.waived());
        verdict.summarise(&[]);

        verdict.missed = missed_gates(evidence, &verdict.figures, gates);
        for (flag, text) in &verdict.missed {
            // `--deny degraded` leaves the verdict as it is, and a decisive finding is among the findings already.
            if *flag != FAIL_ON_DEGRADED && !DecisiveFindings::ALL.has(flag) {
                verdict.findings.push(Finding::new(Kind::Limit, text));
            }
        }
        verdict.summarise(allowed);
        verdict
    }

    /// Lowers these decisive findings to warnings.
    fn waive(&mut self, waived: DecisiveFindings) {
        let fails_to_recover = (decisive::among(&self.findings) - waived).has(Kind::NotRecovered.id());
        for finding in &mut self.findings {
            if waived.has(finding.kind.id()) {
                finding.status = finding.status.min(Status::Degraded);
            } else if fails_to_recover && matches!(finding.kind, CRASH_LOOP | NEVER_CATCHES_UP | Kind::FailedStep) {
                // It says why the cluster did not recover, so it keeps its place ahead of that finding.
                finding.status = Status::Fail;
            }
        }
    }

    fn summarise(&mut self, allowed: &[KnownBug]) {
        // A failed check answers what the user asked, so it leads.
        self.findings.sort_by_key(|finding| Reverse((finding.status, finding.fails_check())));
        let mut headline = self.findings[0].text.clone();
        if !allowed.is_empty() {
            headline = allowance::headline(allowed, &headline);
            for finding in &mut self.findings {
                finding.status = finding.status.min(Status::Degraded);
            }
        }

        let Scorecard { metrics, more } = &mut self.figures;
        metrics.status = self.findings[0].status;
        // A run that was cut short does not show whether the cluster would recover.
        let is_cut_short = self
            .findings
            .iter()
            .any(|finding| matches!(finding.kind, Kind::Stopped | Kind::IncompleteHistory | SLOW_CATCH_UP));
        let never_recovered = !metrics.recovered && metrics.status != Status::Pass && !is_cut_short;
        let has = |kind| self.findings.iter().any(|finding| finding.kind == kind);
        let open = OpenOutages { writes: has(ENDLESS_WRITE_OUTAGE), reads: has(ENDLESS_READ_OUTAGE) };
        more.marks = Marks::new(metrics.lost_records, never_recovered).with_open(open);
        // Every format prints the headline, so none can omit the marks.
        metrics.headline = more.marks.before(&headline);
    }
}

fn missed_gates(evidence: &Evidence<'_>, figures: &Scorecard, gates: &Gates) -> Vec<(&'static str, String)> {
    let mut metrics = figures.metrics.clone();
    // Real clients have no availability figure, but their stalls and losses are measured.
    if evidence.has_records && gates.limits.min_availability_ppm.is_none() {
        metrics.availability_ppm.get_or_insert(0);
    }
    let mut all = gates.exceeded(&metrics, &figures.more);

    // The outage of a real client that never resumed has no length.
    let has = |kinds: &[Kind]| {
        evidence.findings.iter().any(|finding| finding.status != Status::Pass && kinds.contains(&finding.kind))
    };
    let endless = [
        ("--max-outage", gates.limits.max_outage, has(&[Kind::ClientDown, Kind::SilentProducer])),
        (
            "--max-read-outage",
            gates.max_read_outage,
            has(&[Kind::ClientDown, Kind::StoppedConsumer, Kind::StalledConsumer]),
        ),
    ];
    for (flag, limit, never_resumed) in endless {
        if never_resumed && let Some(limit) = limit {
            all.extend(missed(flag, &show_span(limit), Some("a client never resumed".to_owned()), None));
        }
    }

    let unobserved = [
        (FAIL_ON_SPLIT_BRAIN, gates.fail_on_split_brain, Kind::UnobservedControllers, "the active controllers"),
        ("--max-lost", gates.limits.max_lost.is_some(), Kind::UnobservedLogs, "the replicas' logs"),
    ];
    for (flag, is_set, kind, what) in unobserved {
        if is_set && has(&[kind]) && all.iter().all(|(missed, _)| *missed != flag) {
            all.push((flag, format!("{what} were not observed, so the limit {flag} was not tested")));
        }
    }
    if let Some(maximum) = gates.max_lag {
        all.extend(missed_lag(evidence.lags, maximum));
    }

    // The user's own limits come first.
    all.sort_by_key(|(gate, _)| DecisiveFindings::ALL.has(gate));

    if all.is_empty() && !evidence.has_faults && has(&[Kind::MissedFaults]) {
        let text = "the session ended before its first fault, so the limits were not tested";
        all.extend(gates.first_limit().map(|flag| (flag, text.to_owned())));
    }

    if gates.limits.fail_on_degraded && metrics.status == Status::Degraded {
        all.push((FAIL_ON_DEGRADED, metrics.headline));
    }
    all
}

fn missed_lag(lags: &[GroupLag], maximum: u64) -> Option<(&'static str, String)> {
    let limit = maximum.to_string();
    match lags.iter().max_by_key(|lag| lag.records) {
        None => missed("--max-lag", &limit, None, Some("no group read a partition")),
        Some(GroupLag { group, records, .. }) if *records > maximum => {
            let excess = format!("group {group} ended with a lag of {}", many(*records, "record"));
            missed("--max-lag", &limit, Some(excess), None)
        }
        Some(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::time::Span;
    use serde_json::json;

    use super::*;
    use crate::result::limits::Limits;
    use crate::result::scorecard::MoreMetrics;

    /// Returns the evidence of a run that had records and faults, lost nothing and recovered.
    fn evidence(findings: &[Finding]) -> Evidence<'_> {
        let metrics = json!({
            "status": "pass", "headline": "", "write_outage_ns": 0, "lost_records": 0, "failed_sends": 0,
            "duplicates": 0, "skipped_records": 0, "split_brain_ns": 0, "recovered": true, "recovery_ns": 0,
            "availability_ppm": 1_000_000, "consumer_delay_ns": 0, "causes": [],
        });
        let more = MoreMetrics { read_outage_ns: Some(Span::ZERO), reads_measured: true, ..MoreMetrics::default() };
        let figures = Scorecard { metrics: serde_json::from_value(metrics).unwrap(), more };
        Evidence { findings, figures, lags: &[], excused: DecisiveFindings::NONE, has_records: true, has_faults: true }
    }

    fn findings<const N: usize>(kinds: [Kind; N]) -> [Finding; N] {
        kinds.map(|kind| Finding::new(kind, kind.id()))
    }

    fn first_line(evidence: &Evidence<'_>, gates: &Gates, allowed: &[KnownBug]) -> String {
        let figures = Verdict::of(evidence, gates, allowed).figures;
        format!("{} {}", figures.status, figures.headline)
    }

    fn limits(limits: Limits) -> Gates {
        limits.into()
    }

    #[test]
    fn the_first_of_the_worst_findings_is_the_headline() {
        let all = findings([Kind::NoLoss, Kind::FailedSends, Kind::SlowWrites]);
        assert_eq!(first_line(&evidence(&all), &Gates::default(), &[]), "DEGRADED failed-sends");
        assert_eq!(first_line(&evidence(&all[..1]), &Gates::default(), &[]), "PASS no-loss");
    }

    #[test]
    fn marks_precede_the_headline_once_whatever_replaces_it() {
        let all = findings([Kind::LostRecords, Kind::NotRecovered]);
        let mut run = evidence(&all);
        run.figures.metrics.lost_records = 2;
        run.figures.metrics.recovered = false;
        assert_eq!(first_line(&run, &Gates::default(), &[]), "FAIL DATA LOSS, NO RECOVERY: lost-records");

        let gates = limits(Limits { max_lost: Some(1), ..Limits::default() });
        let missed = "2 acknowledged records lost (limit: --max-lost 1)";
        assert_eq!(first_line(&run, &gates, &[]), format!("FAIL DATA LOSS, NO RECOVERY: {missed}"));

        let bug = KnownBug { name: "b".to_owned(), ticket: "T-1".to_owned(), fixed_in: None };
        let allowed = "allowed known bug b (T-1; fixed in no release)";
        assert_eq!(first_line(&run, &gates, &[bug]), format!("DEGRADED DATA LOSS, NO RECOVERY: {allowed}: {missed}"));
    }

    #[test]
    fn a_decisive_finding_counts_unless_that_very_finding_is_accepted() {
        for id in DecisiveFindings::IDS {
            let all = findings([Kind::FailedSends, Kind::named(id)]);
            let own = DecisiveFindings::only(id);
            let verdict = |excused, accepted| {
                Verdict::of(&Evidence { excused, ..evidence(&all) }, &Gates::default().accepting(accepted), &[])
            };

            let others = DecisiveFindings::ALL - own;
            let Verdict { figures, missed, .. } = verdict(others, others);
            assert!(figures.status > Status::Degraded && figures.headline == id, "{id}");
            assert_eq!(missed.iter().any(|(gate, _)| *gate == id), figures.status == Status::Fail, "{id}");
            assert_eq!(verdict(own, DecisiveFindings::NONE).figures.status, Status::Degraded, "{id}");
            assert_eq!(verdict(DecisiveFindings::NONE, own).figures.status, Status::Degraded, "{id}");

            // A campaign judges the stored figures in the same way.
            let stored = serde_json::from_value(json!(figures.more)).unwrap();
            assert_eq!(Gates::default().exceeded(&figures.metrics, &stored), missed, "{id}");
            assert_eq!(Gates::default().accepting(own).status(&figures.metrics, &stored), Status::Degraded, "{id}");
        }
    }

    #[test]
    fn a_limit_on_losses_excuses_no_other_harm() {
        let all = findings([Kind::LostRecords, Kind::NotRecovered]);
        let gates = limits(Limits { max_lost: Some(2), ..Limits::default() });
        for (count, expected) in [(1, "DEGRADED DATA LOSS: lost-records"), (2, "FAIL DATA LOSS: not-recovered")] {
            let mut run = evidence(&all[..count]);
            run.figures.metrics.lost_records = 2;
            assert_eq!(first_line(&run, &gates, &[]), expected);
        }
    }

    #[test]
    fn a_run_that_was_cut_short_says_nothing_about_recovery() {
        for cut in [Kind::Stopped, Kind::IncompleteHistory] {
            let all = findings([Kind::Invariant, cut]);
            let mut run = evidence(&all);
            run.figures.metrics.recovered = false;
            assert_eq!(first_line(&run, &Gates::default(), &[]), "FAIL invariant");
        }
    }

    #[test]
    fn an_outage_that_has_not_ended_meets_no_limit_even_after_it_was_stored() {
        let hour = Some(Span::from_secs(3_600));
        let gates = limits(Limits { max_outage: hour, min_availability_ppm: Some(1), ..Limits::default() });
        let gates = Gates { max_read_outage: hour, ..gates };
        for (kind, flags) in [
            (ENDLESS_WRITE_OUTAGE, &["--max-outage", "--min-availability"][..]),
            (ENDLESS_READ_OUTAGE, &["--max-read-outage"]),
            (Kind::WriteOutage, &[]),
        ] {
            let Verdict { missed, figures, .. } = Verdict::of(&evidence(&findings([kind])), &gates, &[]);
            assert_eq!(Vec::from_iter(missed.iter().map(|(flag, _)| *flag)), flags);
            let stored = serde_json::from_value(json!(figures.more)).unwrap();
            assert_eq!(gates.exceeded(&figures.metrics, &stored), missed);
        }
    }

    #[test]
    fn failing_on_degraded_misses_a_gate_and_keeps_the_status() {
        let all = findings([Kind::FailedSends]);
        let verdict =
            Verdict::of(&evidence(&all), &limits(Limits { fail_on_degraded: true, ..Limits::default() }), &[]);
        assert_eq!(verdict.figures.status, Status::Degraded);
        assert_eq!(verdict.missed, [(FAIL_ON_DEGRADED, "failed-sends".to_owned())]);
    }

    #[test]
    fn every_way_for_a_session_to_fail_names_the_gate_that_its_replay_file_stores() {
        let outage = limits(Limits { max_outage: Some(Span::from_secs(60)), ..Limits::default() });
        let cases = [
            (Kind::SilentProducer, outage, "--max-outage"),
            (
                Kind::StoppedConsumer,
                Gates { max_read_outage: Some(Span::ZERO), ..Gates::default() },
                "--max-read-outage",
            ),
            (Kind::NoLoss, Gates { max_lag: Some(0), ..Gates::default() }, "--max-lag"),
            (Kind::UnobservedLogs, limits(Limits { max_lost: Some(0), ..Limits::default() }), "--max-lost"),
            (Kind::UnobservedControllers, Gates { fail_on_split_brain: true, ..Gates::default() }, FAIL_ON_SPLIT_BRAIN),
            (Kind::MissedFaults, limits(Limits { max_lost: Some(0), ..Limits::default() }), "--max-lost"),
        ];
        for (kind, gates, flag) in cases {
            let all = findings([kind]);
            let verdict = Verdict::of(&Evidence { has_faults: false, ..evidence(&all) }, &gates, &[]);
            assert_eq!(verdict.figures.status, Status::Fail, "{flag}");
            assert_eq!(verdict.missed[0].0, flag);
        }
    }
}
