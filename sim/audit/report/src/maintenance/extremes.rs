//! The verdict on a maintenance whose timers could not all be read. It stands only if it is the same at both extremes.

use faultline_audit_core::maintenance::{Extreme, UnreadTimer, at_extremes};
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_scenario::cluster::Kafka;
use faultline_scenario::not_simulated::first_few;
use serde::Serialize;

use super::{Report, Source};

/// The verdicts at both extremes of the unread timers.
#[derive(Debug, Serialize)]
pub(super) struct Extremes {
    /// The place of each timer, and why it is unread.
    unread: Vec<String>,
    best: &'static str,
    worst: &'static str,
    /// The headline if the answers differ.
    #[serde(skip)]
    pub(super) headline: Option<String>,
}

impl Report {
    /// Checks the schedule of a scenario against the state in its census.
    ///
    /// # Errors
    /// A step cannot succeed.
    pub fn new(scenario: &Scenario, census: Census, source: Source, gates: &Gates) -> Result<Self, String> {
        let kafka = &scenario.cluster.kafka;
        let unread = UnreadTimer::all(scenario);
        let mut report = if unread.is_empty() || census.assumes_unread {
            let mut report = Self::as_stated(scenario, census, source, gates)?;
            let accepted =
                unread.iter().map(|timer| format!("The import's values are right, although {}.", timer.reason));
            report.assumed.extend(accepted);
            report
        } else {
            let check = |scenario: &Scenario| Self::as_stated(scenario, census.clone(), source, gates);
            let mut report = Self::at_both_extremes(scenario, &unread, &check)?;
            for timer in unread.iter().filter(|timer| !timer.is_bounded(kafka)) {
                report.doubts.push(format!("{}. {}", timer.reason, remedy(&[timer], kafka)));
            }
            // Without runs, the extremes say nothing about the timers that will decide once there are some.
            let may_decide = !report.can_simulate || report.extremes.as_ref().is_some_and(|it| it.headline.is_some());
            for timer in unread.iter().filter(|timer| may_decide || !timer.is_bounded(kafka)) {
                report.settlement.add_timer(timer, kafka);
            }
            report
        };
        report.add_unknowns_of_roll(scenario);
        Ok(report)
    }

    fn at_both_extremes(
        scenario: &Scenario,
        unread: &[UnreadTimer],
        check: &dyn Fn(&Scenario) -> Result<Self, String>,
    ) -> Result<Self, String> {
        let best = check(&at_extremes(scenario, unread, |_| Extreme::Best))?;
        let worst = check(&at_extremes(scenario, unread, |_| Extreme::Worst))?;
        let mut extremes =
            Extremes { unread: reasons(unread), best: best.verdict(), worst: worst.verdict(), headline: None };

        if best.agrees_with(&worst) {
            // A harm at the best extreme is certain, and so is a margin at the worst.
            let mut report = if best.is_unsafe() { best } else { worst };
            let sentence = |reason| format!("{reason}. The verdict is the same at both of its extremes.");
            report.bounded = extremes.unread.iter().map(sentence).collect();
            return Ok(Self { extremes: Some(extremes), ..report });
        }

        // Name the timers that change the answer by themselves. If none does, they all do together.
        let mut deciding = Vec::new();
        if unread.len() > 1 {
            for timer in unread {
                let choose = |other: &UnreadTimer| if other == timer { Extreme::Worst } else { Extreme::Best };
                if !check(&at_extremes(scenario, unread, choose))?.agrees_with(&best) {
                    deciding.push(timer);
                }
            }
        }
        if deciding.is_empty() {
            deciding.extend(unread);
        }

        let places = reasons(deciding.iter().copied());
        let lines = if places.len() == 1 { "a line" } else { "lines" };
        extremes.headline = Some(format!("The answer depends on {lines} that cannot be read: {}.", places.join("; ")));
        let doubts = [
            format!("{}.", places.join("; ")),
            outcome(&worst, &best, &deciding, Extreme::Worst),
            outcome(&best, &worst, &deciding, Extreme::Best),
            remedy(&deciding, &scenario.cluster.kafka),
        ];

        // The other rows must state neither the harm nor the figures of one extreme.
        let mut report = if best.is_unsafe() { worst } else { best };
        report.doubts.splice(0..0, doubts);
        Ok(Self { extremes: Some(extremes), timing: None, ..report })
    }

    /// Returns whether two checks give the same answer. A further doubt makes it another, since it needs settling too.
    fn agrees_with(&self, other: &Self) -> bool {
        self.verdict() == other.verdict() && (self.is_unsafe() || self.doubts == other.doubts)
    }
}

fn reasons<'a>(unread: impl IntoIterator<Item = &'a UnreadTimer>) -> Vec<String> {
    distinct(unread.into_iter().map(|timer| timer.reason.clone()))
}

fn distinct<T: PartialEq>(all: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut distinct = Vec::new();
    for item in all {
        if !distinct.contains(&item) {
            distinct.push(item);
        }
    }
    distinct
}

/// Describes the answer at one extreme, as far as it differs from the `other`.
fn outcome(report: &Report, other: &Report, unread: &[&UnreadTimer], extreme: Extreme) -> String {
    let condition = distinct(unread.iter().map(|timer| timer.clause(extreme))).join(" and ");
    let why = if report.is_unsafe() {
        format!(". {}", report.headline())
    } else if let Some(doubt) = report.doubts.iter().find(|doubt| !other.doubts.contains(doubt)) {
        format!(", since {doubt}")
    } else {
        ".".to_owned()
    };
    format!("If {condition}: {}{why}", report.verdict())
}

/// Returns the instruction that settles some timers.
fn remedy(unread: &[&UnreadTimer], kafka: &Kafka) -> String {
    let flags_of = |timers: &[&UnreadTimer]| distinct(timers.iter().flat_map(|timer| timer.flags(kafka)));
    let (of_version, others): (Vec<_>, Vec<_>) = unread.iter().copied().partition(|timer| timer.depends_on_version());

    let mut sentences = Vec::new();
    if !others.is_empty() {
        let flags = first_few(&flags_of(&others));
        sentences.push(match others.iter().find_map(|timer| timer.flag_for_full_isrs(kafka)) {
            Some(flag) => {
                format!("State the real behaviour with {flags}, or with {flag} if the probe waits for the ISRs.")
            }
            None => format!("State the real behaviour with {flags}."),
        });
    }
    if !of_version.is_empty() {
        let flags = flags_of(&of_version).join(" ");
        sentences.push(format!(
            "If `kubectl version` shows a server of 1.34 or later, confirm the wait with {flags}. On an older one, \
             the real wait is 0s."
        ));
    }
    sentences.join(" ")
}

/// Returns a warning for each unread timer that a run of the current cluster uses with its imported value.
pub fn unread_timers(scenario: &Scenario) -> Vec<String> {
    let warning = |timer: &UnreadTimer| {
        let remedy = remedy(&[timer], &scenario.cluster.kafka);
        format!("the result rests on a guess for {}. {remedy}", timer.reason)
    };
    UnreadTimer::all(scenario).iter().map(warning).collect()
}
