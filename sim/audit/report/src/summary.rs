//! The first screen of an audit: the verdict, the topics at risk and the fix.

use faultline_analysis::released::without_state;
use faultline_analysis::timeline::{about, many};
use faultline_audit_core::analysis::{Problem, Weakness};
use faultline_audit_core::change;
use faultline_audit_core::failure::Kind;
use faultline_audit_core::search::MAX_CANDIDATES;
use faultline_audit_core::{Goal, Outcome};
use faultline_report::result::answer::MAX_PASSING_READ_OUTAGE;
use faultline_report::result::marks::Marks;
use faultline_scenario::census::Platform;
use faultline_scenario::not_simulated::{affects_failover, first_few};
use faultline_scenario::placement::CAVEAT;

use super::capacity::Replication;
use super::mirrors::Failover;
use super::report::{CANNOT_JUDGE, Cluster, GOAL_MISSED, Report, Rows, Stage, is_excused};
use super::sections::outage;

/// The cause of a violation. The summary names it even if the failure met the goal.
const KNOWN_BUG: &str = "known-defect";
/// Causes that are mere consequences of a long outage. They appear in the table but not in the summary.
const SECONDARY: [&str; 3] = ["delivery-timeout", "not-recovered", "stale-controller"];

impl Report {
    /// Returns the verdict, and the rest of the headline.
    pub(super) fn verdict(&self) -> (&'static str, String) {
        if self.is_undecided()
            && let Some(doubt) = self.clusters.iter().find_map(Cluster::doubt)
        {
            return (CANNOT_JUDGE, doubt);
        }

        let outcomes = self.clusters.iter().flat_map(|cluster| &cluster.matrix.outcomes);
        let marks = self.marks();
        let miss = self
            .clusters
            .iter()
            .find_map(Cluster::worst_miss)
            .or_else(|| self.overload())
            .or_else(|| Some(self.missed_failover()?.effect()));
        if self.violations() > 0 {
            let violated = format!("{} of {}", self.violations(), many(outcomes.count() as u64, "failure"));
            let goal = miss.map_or_else(|| "met".to_owned(), |miss| format!("missed: {miss}"));
            return ("FAIL", format!("an invariant was violated in {violated}{marks}; the goal was {goal}"));
        }
        if miss.is_none()
            && let Some(denied) = self.denied().first()
        {
            return ("FAIL", format!("{denied}; the goal was met{marks}"));
        }
        if let Some(miss) = miss {
            return (GOAL_MISSED, miss + &marks);
        }
        ("GOAL MET", self.met_headline(&marks))
    }

    /// Returns the rest of the headline `GOAL MET`: the extent of the audit, and anything that qualifies it.
    fn met_headline(&self, marks: &str) -> String {
        let outcomes = self.clusters.iter().flat_map(|cluster| &cluster.matrix.outcomes);
        let partitions = many(self.clusters.iter().map(|cluster| cluster.subject.partitions()).sum(), "partition");
        let covered = match outcomes.filter(|outcome| outcome.meets_goal.is_some()).count() {
            1 => "the one failure that it covers".to_owned(),
            count => many(count as u64, "failure"),
        };
        let has_topics = self.clusters.iter().all(|cluster| !cluster.subject.scenario.workload.named_topics.is_empty());
        let mut text = if has_topics { format!("for all {partitions} in {covered}") } else { format!("in {covered}") };

        let has_guesses = self.has_guesses();
        let risks = self.clusters.iter().flat_map(|cluster| self.warnings(cluster)).count();
        if has_guesses {
            text += ", if the assumptions below hold";
        }
        if risks > 0 {
            text += &format!(", with {}", many(risks as u64, "warning"));
        }

        let caveats = self.caveats();
        text += &self.without_verdict();
        if !caveats.is_empty() {
            text += &format!("; {}", caveats.join("; "));
        } else if !has_guesses && risks == 0 && marks.is_empty() {
            text += "; nothing to change";
        }

        if self.is_goal_unmarked() {
            return text + &marks.replacen("; ", "; outside the goal, ", 1);
        }
        text + marks
    }

    /// Returns whether a met goal rests on assumptions.
    pub(super) fn has_guesses(&self) -> bool {
        self.clusters.iter().any(|cluster| !cluster.subject.census.guesses.is_empty()) || !self.replication.is_empty()
    }

    /// Returns the clauses that qualify a met goal.
    pub(super) fn caveats(&self) -> Vec<String> {
        let current = self.lines(|cluster| {
            let with_fix = cluster.analysis.findings.iter().filter(|weakness| weakness.fix.is_some());
            with_fix.map(|weakness| weakness.effect.clone()).collect()
        });
        let caveats = current.into_iter().chain(self.replication.iter().filter_map(Replication::caveat));
        caveats.take(1).chain(self.lines(Cluster::harm)).collect()
    }

    /// Returns whether no failure that the goal covers has a mark.
    fn is_goal_unmarked(&self) -> bool {
        let rows = self.clusters.iter().flat_map(|cluster| cluster.matrix.outcomes.iter().zip(&cluster.matrix.more));
        let covered = rows.filter(|(outcome, _)| outcome.meets_goal.is_some()).map(|(_, more)| &more.marks);
        Marks::counted(covered, "failure").is_empty()
    }

    /// Returns the verdict on the goal in one line. A report starts with [`Self::first_line`].
    pub fn headline(&self) -> String {
        let (verdict, rest) = self.verdict();
        format!("{verdict}  {rest}")
    }

    /// Returns the clauses on lasting harm in any run, or else in any weakness.
    pub(super) fn marks(&self) -> String {
        let marks = self.clusters.iter().flat_map(|cluster| &cluster.matrix.more).map(|more| &more.marks);
        let outcomes = self.clusters.iter().flat_map(|cluster| &cluster.matrix.outcomes);
        let is_possible = self.clusters.iter().flat_map(|cluster| cluster.analysis.misses()).any(Weakness::loses_data)
            || self.failovers.iter().any(Failover::loses_data);
        let is_unseen = is_possible && outcomes.map(|outcome| outcome.lost_records).all(|lost| lost == 0);
        format!("{}{}", if is_unseen { "; DATA LOSS possible" } else { "" }, Marks::counted(marks, "failure"))
    }

    pub(super) fn lines(&self, of: impl Fn(&Cluster) -> Vec<String>) -> Vec<String> {
        self.clusters.iter().flat_map(|cluster| of(cluster).into_iter().map(|line| cluster.labelled(&line))).collect()
    }

    /// Returns the rows that need no simulation.
    pub(super) fn analysed(&self) -> Rows {
        let mut goals = vec![self.goal()];
        for cluster in self.clusters.iter().filter(|cluster| cluster.subject.relies_on_mirror) {
            goals.push(cluster.labelled("a broker killed, since it is in one site"));
        }
        goals.extend(self.smaller_goal());

        let mut assumed = self.guesses();
        let mut classes = self.clusters.iter().flat_map(|cluster| &cluster.analysis.classes);
        if classes.any(|class| class.shape.promotion.is_some()) {
            assumed.push(CAVEAT.to_owned());
        }

        let mut rows = self.host_rows();
        let leading = self.leading();
        for cluster in self.by_size() {
            let is_leading = leading.is_some_and(|leading| std::ptr::eq(leading, cluster));
            let cluster = cluster.of_hosts().filter(|it| !it.unread.is_empty()).unwrap_or(cluster);
            if !cluster.unread.is_empty() {
                rows.extend(cluster.unread_rows(is_leading && cluster.is_undecided()));
            }
        }
        rows.extend([
            ("Goal", goals),
            ("Assumed", assumed),
            ("Steps", self.lines(|cluster| Vec::from_iter(cluster.steps()))),
            (
                "Today",
                self.lines(|cluster| {
                    cluster.current().map(|weakness| self.with_id(weakness.text(), weakness.problem.id())).collect()
                }),
            ),
            ("Error", self.lines(|cluster| self.weaknesses(cluster, |weakness| weakness.misses_goal))),
            ("Capacity", self.replication.iter().map(Replication::text).collect()),
            ("Catch-up", self.replication.iter().flat_map(Replication::recoveries).collect()),
        ]);
        rows
    }

    /// Returns the rows on the runs. `repeats_marks` is for a headline that was printed before them.
    pub(super) fn simulated(&self, repeats_marks: bool) -> Rows {
        let violation = |outcome: &Outcome| {
            // The replicas' offsets follow the semicolon, and are in the run's own report.
            let statement = without_state(&outcome.headline, "; ");
            format!(
                "{}, seed {}: {statement} (write outage {}, {} lost)",
                outcome.failure,
                outcome.worst_seed,
                outage(outcome),
                many(outcome.lost_records, "record")
            )
        };

        let headline = self.first_line();
        let denied = self.denied().into_iter().filter(|text| repeats_marks || !headline.contains(text)).collect();
        let mut totals = Vec::new();
        if repeats_marks {
            let missed = many(self.clusters.iter().flat_map(Cluster::missed).count() as u64, "failure");
            totals.push(format!("goal missed in {missed}{}", self.marks()));
            // The opening has the weaknesses of the analysis already.
            let is_news =
                |cluster: &Cluster| cluster.of_hosts().is_some_and(|it| it.analysis.misses().next().is_none());
            totals.extend(self.lines(|cluster| Vec::from_iter(cluster.host_result().filter(|_| is_news(cluster)))));
        }

        let lags = self.failovers.iter().filter_map(|failover| Some(failover.lag()?.0 + "."));
        let idle_mirrors =
            self.remarks.iter().filter(|remark| remark.contains(faultline_import::MIRRORS_NOTHING)).cloned();
        vec![
            ("Simulated", totals),
            ("On jars", self.confirmations()),
            ("Denied", denied),
            ("Failover", self.failovers.iter().map(Failover::text).collect()),
            ("Mirror", lags.chain(idle_mirrors).collect()),
            ("Violation", self.lines(|cluster| cluster.violated().map(violation).collect())),
            (
                "Cause",
                self.lines(|cluster| {
                    [cluster.of_hosts().map(Cluster::causes).unwrap_or_default(), cluster.causes()].concat()
                }),
            ),
        ]
    }

    /// Returns the rows that follow the search.
    pub(super) fn advice(&self) -> Rows {
        if self.is_withheld() {
            return Vec::new();
        }

        let mut fixes = self.lines(Cluster::first_fixes);
        fixes.extend(self.replication.iter().flat_map(Replication::fixes));
        for failover in self.failovers.iter().filter(|failover| failover.meets_goal == Some(false)) {
            for fix in failover.fixes(&self.goal) {
                fixes.push(format!("(not simulated) {fix}"));
            }
        }

        let warnings = |cluster: &Cluster| {
            let mut lines =
                self.weaknesses(cluster, |weakness| !weakness.misses_goal && weakness.problem == Problem::Bootstrap);
            let risks = self.warnings(cluster).into_iter();
            lines.extend(risks.map(|risk| self.with_id(format!("{} {}", risk.cause, risk.fix), risk.id)));
            lines
        };
        let limits = self.scenario.not_simulated().into_iter().filter(affects_failover).map(|entry| entry.to_string());
        vec![
            ("Fix", fixes),
            ("On jars", self.confirmed_changes()),
            ("Needs", self.lines(|cluster| cluster.of_hosts().unwrap_or(cluster).instructions.needs.clone())),
            ("Price", self.lines(|cluster| cluster.of_hosts().unwrap_or(cluster).side_effects.price())),
            ("Site fix", self.lines(Cluster::site_fixes)),
            ("Warning", self.lines(warnings)),
            ("Not simulated", limits.collect()),
        ]
    }

    /// Describes the weaknesses of the design that are `wanted`. Of those that differ only in the site, the first is
    /// spelled out.
    pub(super) fn weaknesses(&self, cluster: &Cluster, wanted: fn(&Weakness) -> bool) -> Vec<String> {
        let weaknesses =
            cluster.analysis.findings.iter().filter(|weakness| !weakness.problem.is_current() && wanted(weakness));
        let mut lines: Vec<(&Weakness, Vec<String>)> = Vec::new();
        for weakness in weaknesses {
            let topics = &weakness.affected.topics;
            let is_alike = |other: &Weakness| {
                other.problem == weakness.problem
                    && !topics.is_empty()
                    && other.affected.topics.keys().eq(topics.keys())
            };
            let Some((_, others)) = lines.iter_mut().find(|(first, _)| is_alike(first)) else {
                lines.push((weakness, Vec::new()));
                continue;
            };

            let count = match weakness.affected.count(&cluster.subject) {
                _ if !weakness.affected.is_exact() => String::new(),
                1 => weakness.affected.text(&cluster.subject) + " ",
                count => many(count, "partition") + " ",
            };
            others.extend(weakness.losses.iter().map(|loss| format!("{count}without {}", loss.name(&cluster.subject))));
        }

        let line = |(first, others): (&Weakness, Vec<String>)| {
            let likewise =
                if others.is_empty() { String::new() } else { format!(" Likewise {}.", others.join(", and ")) };
            self.with_id(first.text() + &likewise, first.problem.id())
        };
        lines.into_iter().map(line).collect()
    }

    /// Returns the guesses. One that all clusters share is stated once.
    fn guesses(&self) -> Vec<String> {
        let is_shared =
            |guess: &String| self.clusters.iter().all(|cluster| cluster.subject.census.guesses.contains(guess));
        let mut own = self.lines(|cluster| {
            cluster.subject.census.guesses.iter().filter(|guess| !is_shared(guess)).cloned().collect()
        });
        for assumption in self.replication.iter().flat_map(|replication| &replication.capacity.assumptions) {
            if !own.contains(assumption) {
                own.push(assumption.clone());
            }
        }
        self.clusters[0].subject.census.guesses.iter().filter(|guess| is_shared(guess)).cloned().chain(own).collect()
    }

    fn goal(&self) -> String {
        let Goal { survive, max_outage, max_lost } = &self.goal;
        let covers_hosts = self.clusters.iter().any(|cluster| cluster.subject.covers_hosts);
        let name =
            |kind: &Kind| if covers_hosts && *kind == Kind::BrokerKilled { "any host lost" } else { noun(*kind) };
        let kinds: Vec<&str> = survive.iter().map(name).collect();
        let lost = if *max_lost == 0 {
            "no acknowledged record".to_owned()
        } else {
            format!("at most {}", many(*max_lost, "acknowledged record"))
        };
        format!("{}: {lost} lost, writes resume within {}", kinds.join(", "), about(*max_outage))
    }
}

impl Cluster {
    /// Returns the headline of a missed goal. A weakness takes precedence over a run.
    pub(super) fn worst_miss(&self) -> Option<String> {
        let text = self.analysed_miss().or_else(|| self.simulated_miss())?;
        Some(self.labelled(&if self.before_steps.is_some() { format!("after the steps, {text}") } else { text }))
    }

    fn analysed_miss(&self) -> Option<String> {
        let is_acks_assumed = crate::unread::is_acks_assumed(&self.subject.census);
        // A certain miss makes a better headline than one that rests on a guess.
        let weakness =
            self.analysis.misses().min_by_key(|miss| is_acks_assumed && miss.problem == Problem::WeakAcks)?;
        if is_acks_assumed && weakness.problem == Problem::WeakAcks {
            return Some(format!("if the producers have this release's default, {}", weakness.effect));
        }
        Some(self.effect(weakness))
    }

    /// Returns a weakness's effect, with the guess about the racks on which it rests.
    pub(super) fn effect(&self, weakness: &Weakness) -> String {
        let groups = &self.subject.census.site_groups;
        if let Some(racks) = weakness.losses.iter().find_map(|loss| groups.get(loss.name(&self.subject)))
            && racks.len() > 1
        {
            return format!("if the racks {} are one site, {}", first_few(racks), weakness.effect);
        }
        weakness.effect.clone()
    }

    fn simulated_miss(&self) -> Option<String> {
        let first = self.missed().next()?;
        // A run's own headline may be about a longer read outage, which the goal does not limit.
        let is_only_late = first.lost_records == 0 && first.recovery_ns.is_some() && !first.is_violated;
        if is_only_late && first.covered_outage_ns > self.goal.max_outage {
            return Some(format!("{}: writes stall for {}", first.failure, about(first.covered_outage_ns)));
        }
        Some(format!("{}: {}", first.failure, first.headline))
    }

    /// Describes the harm that the runs measured and that the goal does not limit.
    fn harm(&self) -> Vec<String> {
        // Clients in an isolated site are exempt, and the figures do not tell them from the others.
        let rows = self.matrix.outcomes.iter().zip(&self.matrix.more);
        let covered = rows.filter(|(outcome, _)| {
            outcome.meets_goal.is_some() && !matches!(outcome.kind, Kind::SiteIsolated | Kind::OneWayCut)
        });
        let mut harm = Vec::new();

        let read_outage = covered.clone().filter_map(|(_, more)| more.read_outage()).max().unwrap_or_default();
        // A group that loses its coordinator and a member waits for both in turn.
        if read_outage > self.goal.max_outage + MAX_PASSING_READ_OUTAGE {
            harm.push(format!("consumers stall for up to {}", about(read_outage)));
        }
        let failing = covered.filter(|(outcome, _)| outcome.failed_sends > 0).count();
        if failing > 0 {
            harm.push(format!("sends fail in {}", many(failing as u64, "failure")));
        }
        if let Some(outcome) = self.violated().find(|outcome| is_excused(outcome)) {
            harm.push(format!("a known bug violates an invariant outside the goal ({})", outcome.failure));
        }
        harm
    }

    pub(super) fn current(&self) -> impl Iterator<Item = &Weakness> {
        self.analysis.findings.iter().filter(|weakness| weakness.problem.is_current())
    }

    fn steps(&self) -> Option<String> {
        let before = self.before_steps.as_ref()?.first().map_or("no finding misses the goal", String::as_str);
        Some(format!(
            "The audit is of the state after the scenario's steps; `sim run` rehearses them. Before them, {before}."
        ))
    }

    /// Returns the known bugs, and the causes of the misses that no weakness explains.
    fn causes(&self) -> Vec<String> {
        let mut texts: Vec<String> = Vec::new();
        for cause in self.matrix.outcomes.iter().flat_map(|outcome| &outcome.causes) {
            if cause.id == KNOWN_BUG && !texts.contains(&cause.text) {
                texts.push(cause.text.clone());
            }
        }

        let is_explained =
            |loss| self.analysis.misses().any(|weakness| weakness.losses.is_empty() || weakness.losses.contains(&loss));
        let rows = self.matrix.outcomes.iter().zip(&self.matrix.losses);
        let unexplained =
            rows.filter(|(outcome, loss)| outcome.meets_goal == Some(false) && !loss.is_some_and(is_explained));
        let causes = distinct_causes(unexplained.map(|(outcome, _)| outcome)).into_iter();
        let main = causes.filter(|(id, ..)| !SECONDARY.contains(id) && *id != KNOWN_BUG);
        texts.extend(main.map(|(_, failure, text)| format!("{failure}: {text}")));
        texts
    }

    /// Returns the fixes for the failure with which the report starts.
    fn first_fixes(&self) -> Vec<String> {
        let Some(hosts) = &self.hosts else { return self.fixes() };
        let mut fixes = if hosts.stage == Stage::Complete { hosts.clusters[0].fixes() } else { Vec::new() };
        for fix in self.analysis.findings.iter().filter_map(|weakness| weakness.fix.as_ref()) {
            if !fixes.contains(fix) {
                fixes.push(fix.clone());
            }
        }
        fixes
    }

    /// Returns the other fixes: those for the loss of the only site. The recommendation has their details.
    fn site_fixes(&self) -> Vec<String> {
        if self.hosts.is_none() {
            return Vec::new();
        }
        if self.search.recommendation.is_some() {
            return vec!["To meet the goal, the cluster needs more sites; see the recommendation below.".to_owned()];
        }
        let first = self.first_fixes();
        self.fixes().into_iter().filter(|fix| !first.contains(fix)).collect()
    }

    pub(super) fn fixes(&self) -> Vec<String> {
        let mut fixes = Vec::from_iter(self.current().filter_map(|weakness| weakness.fix.clone()));
        fixes.dedup();
        fixes.extend(self.changes());

        if self.before_steps.as_ref().is_some_and(Vec::is_empty) && self.analysis.misses().next().is_some() {
            fixes.insert(
                0,
                "Do not run the steps as they are. Correct them, or apply the following after them.".to_owned(),
            );
        }
        for fix in self.analysis.findings.iter().filter_map(|weakness| weakness.fix.as_ref()) {
            if !fixes.contains(fix) {
                fixes.push(fix.clone());
            }
        }

        if self.fixed.is_none() && !self.analysis.is_incomplete() && !self.meets_goal() {
            let limit =
                if self.search.hit_limit { format!("; the search stops at {MAX_CANDIDATES}") } else { String::new() };
            let is_managed = self.subject.census.platform != Platform::SelfManaged;
            let limit = if is_managed { limit + "; the platform limits the timeouts" } else { limit };
            let tried = many(self.search.tried as u64, "variant");
            let opening = if fixes.is_empty() { "None found:" } else { "Then audit again. As the cluster is now," };
            fixes.push(format!(
                "{opening} no change of settings, voters or brokers met the goal ({tried} simulated{limit})."
            ));
        }
        fixes
    }

    /// Describes the recommended changes.
    pub(super) fn changes(&self) -> Vec<String> {
        self.search
            .recommendation
            .iter()
            .flat_map(|found| change::texts(&found.changes, &self.subject.scenario))
            .collect()
    }
}

/// Returns the id, failure and text of the first cause of each kind.
pub(super) fn distinct_causes<'a>(outcomes: impl Iterator<Item = &'a Outcome>) -> Vec<(&'a str, &'a str, &'a str)> {
    let mut all: Vec<(&str, &str, &str)> = Vec::new();
    for outcome in outcomes {
        for cause in &outcome.causes {
            if all.iter().all(|(id, ..)| *id != cause.id) {
                all.push((&cause.id, &outcome.failure, &cause.text));
            }
        }
    }
    all
}

fn noun(kind: Kind) -> &'static str {
    match kind {
        Kind::SiteLost => "any one site lost",
        Kind::SiteIsolated => "any one site isolated",
        Kind::LinkCut => "any one link cut",
        Kind::OneWayCut => "a one-way cut",
        Kind::SlowSite => "a slow site",
        Kind::ControllerKilled => "the controller killed",
        Kind::BrokerKilled => "a broker killed",
        Kind::RollingRestart => "a rolling restart",
    }
}
