//! Decides whether the verdict is the same for every plausible value of what the import could not read.
//!
//! A cluster survives more failures with more replicas, a lower minimum ISR and stronger `acks`. Two analyses therefore
//! bound all others: one with the most favourable values, and one with the least.

use faultline_audit_core::Goal;
use faultline_audit_core::analysis::{Analysis, Problem, Weakness};
use faultline_audit_core::classes::Loss;
use faultline_audit_core::failure::Kind;
use faultline_audit_core::subject::Subject;
use faultline_audit_core::unread::extreme;
use faultline_scenario::Scenario;
use faultline_scenario::census::{self, ACKS, Census, Fact, Origin, REPLICATION_FACTOR, Unread};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::Properties;

/// The place of the guess of `acks`.
const PRODUCERS: &str = "the producers";

/// A cluster with its analysis.
pub(super) struct Analysed {
    pub(super) subject: Subject,
    /// If `subject` is the state after a runbook: the weaknesses that missed the goal before it.
    pub(super) before_steps: Option<Vec<String>>,
    pub(super) analysis: Analysis,
}

/// Analyses a variant of the cluster.
pub(super) type Analyse<'a> = &'a dyn Fn(&Scenario, Census) -> Result<Analysed, String>;

/// Returns the cluster to audit, and the unread parts of its input that rule out runs and advice. If there are any, the
/// analysis keeps only the weaknesses that hold whatever they say.
///
/// # Errors
/// The cluster cannot be analysed as it was imported.
pub(super) fn resolve(
    scenario: &Scenario,
    mut census: Census,
    goal: &Goal,
    analyse: Analyse<'_>,
) -> Result<(Analysed, Vec<Unread>), String> {
    if let Some(unread) = raised_factor(scenario, &census) {
        // It is the first question, since the other settings matter only for topics that accept writes.
        census.unread.insert(0, unread);
    }
    if !has_assumed_weak_acks(scenario, &census) {
        return bound(scenario, census, goal, analyse);
    }

    // The default of `acks` belongs to the client library, which the brokers' release only suggests. That is too little
    // for a missed goal, unless something else misses it too.
    let (cluster, open) = bound(scenario, census.clone(), goal, analyse)?;
    let misses = Vec::from_iter(cluster.analysis.misses().map(|weakness| weakness.problem));
    if misses.is_empty() || misses.iter().any(|problem| *problem != Problem::WeakAcks) {
        return Ok((cluster, open));
    }

    let problem = "no client file sets `acks`, which is 1 by default in Java clients before 3.0, and all in later ones";
    let mut unread = Unread::new(PRODUCERS, problem, "Pass a producer's properties, or --set acks=all|1.");
    unread.best.insert(ACKS.to_owned(), "all".to_owned());
    unread.worst.insert(ACKS.to_owned(), "1".to_owned());
    census.add_unread(unread);
    bound(scenario, census, goal, analyse)
}

/// Returns the question for the topics' replication factor, if the import has raised it to the minimum ISR. That is
/// only the lowest with which they accept writes, so it is no evidence against the real topics.
fn raised_factor(scenario: &Scenario, census: &Census) -> Option<Unread> {
    let default = faultline_import::replaced_default_factor(scenario, census)?;
    // A line that may give the factor asks the same question, and more precisely.
    if census.unread.iter().any(|unread| unread.best.contains_key(REPLICATION_FACTOR)) {
        return None;
    }

    let brokers = &scenario.cluster.kafka.brokers;
    let min_isr = brokers.iter().map(|broker| broker.config.min_insync_replicas).max()?;
    let mut problem = "the topics' replication factor is unknown".to_owned();
    if min_isr > default {
        let copies = if default == 1 { "one copy".to_owned() } else { format!("{default} copies") };
        problem += &format!(
            ". With the brokers' defaults (default.replication.factor={default}, min.insync.replicas={min_isr}), a \
             topic rejects every acks=all write before Kafka 3.7, and has {copies} from then on"
        );
    }
    let place = match census.origins.get(&Fact::MinIsr) {
        Some(Origin::Read(place)) if !place.starts_with("--") => place,
        _ => "the brokers",
    };
    let remedy = "Pass the topics' factor with --replication-factor N, or the output of `kafka-topics --describe`.";
    let mut unread = Unread::new(place, problem, remedy);

    // Two sites need the minimum ISR in each.
    let best = (2 * min_isr as usize).max(3).min(brokers.len());
    unread.best.insert(REPLICATION_FACTOR.to_owned(), best.to_string());
    unread.worst.insert(REPLICATION_FACTOR.to_owned(), scenario.workload.replication_factor.to_string());
    Some(unread)
}

/// Returns whether the producers' `acks` is a guess of the import.
pub(super) fn is_acks_assumed(census: &Census) -> bool {
    census.settled_by.values().any(|keys| keys.contains(ACKS))
}

/// Returns whether that guess is weaker than `all`.
pub(super) fn has_assumed_weak_acks(scenario: &Scenario, census: &Census) -> bool {
    is_acks_assumed(census) && scenario.workload.producers.iter().any(|entry| entry.config.acks != Acks::All)
}

/// Returns the unread settings of the input that can decide an audit, whether or not they do at present.
pub(super) fn open_settings(census: &Census) -> Vec<Unread> {
    let mut open = census.unread.clone();
    // The guess of `acks` is at no line of the input.
    open.retain(|unread| unread.place != PRODUCERS);
    for unread in &mut open {
        unread.facts.clear();
        unread.best.retain(|key, _| can_decide(key));
        unread.worst.retain(|key, _| can_decide(key));
    }
    open.retain(Unread::is_open);
    open
}

/// Returns whether the user must give a setting's value. An unclean election loses records only after a second failure.
fn can_decide(key: &str) -> bool {
    Fact::of_setting(key) != Some(Fact::UncleanElection)
}

/// Analyses the cluster at both bounds of its unread parts.
fn bound(
    scenario: &Scenario,
    census: Census,
    goal: &Goal,
    analyse: Analyse<'_>,
) -> Result<(Analysed, Vec<Unread>), String> {
    let mut open = census.all_unread(scenario);
    let mut imported = analyse(scenario, census.clone())?;

    // The other failures that such a topic meets keep its pod, or already miss the goal.
    if let Some(topic) = census.erased_by_restart()
        && goal.survive.contains(&Kind::RollingRestart)
        && imported.analysis.misses().next().is_none()
    {
        let problem = "a replaced pod erases its only replica, and ephemeral storage is not simulated";
        let remedy = "Give the brokers persistent storage, or the topic more replicas.";
        open.push(Unread::new(&topic.name, problem, remedy).hiding([Fact::ReplicationFactor]));
    }

    if census.assumes_unread {
        for unread in open {
            imported.subject.census.guess(format!("The import's values are right, although {unread}."));
        }
        return Ok((imported, Vec::new()));
    }

    let ignores_sites =
        |kind: &Kind| matches!(kind, Kind::BrokerKilled | Kind::ControllerKilled | Kind::RollingRestart);
    if goal.survive.iter().all(ignores_sites) {
        for unread in &mut open {
            unread.facts.remove(&Fact::Sites);
        }
    }
    open.retain(Unread::is_open);
    if open.is_empty() {
        return Ok((imported, open));
    }

    // Values that Kafka would refuse together, such as a minimum ISR above the replication factor, give no result.
    let with = |values: &Properties| {
        let mut censuses = [census.clone()];
        let changed = census::with_settings(scenario, &mut censuses, &Vec::from_iter(values.clone())).ok()?;
        let [census] = censuses;
        analyse(&changed, census).ok()
    };
    let meets = |values: &Properties| with(values).is_some_and(|cluster| cluster.analysis.misses().next().is_none());
    let best = extreme(open.iter().map(|unread| &unread.best), 1);
    let worst = extreme(open.iter().map(|unread| &unread.worst), -1);
    let (unbounded, mut bounded): (Vec<Unread>, Vec<Unread>) =
        open.into_iter().partition(|unread| !unread.facts.is_empty());

    if let Some(mut favoured) = with(&best) {
        let mut certain = std::mem::take(&mut favoured.analysis.findings);
        let misses_site = |it: &Weakness| it.misses_goal && is_of_only_site(it, &favoured.analysis);
        let had_site_miss = certain.iter().any(misses_site);
        certain.retain(|weakness| is_certain(weakness, &favoured.analysis, &unbounded));
        // However many sites there are, one of them has a partition's only replica.
        if had_site_miss && !certain.iter().any(misses_site) {
            for weakness in certain.iter_mut().filter(|it| is_of_only_replica(it, &favoured.analysis)) {
                weakness.misses_goal = true;
            }
        }
        favoured.analysis.findings = certain;

        if favoured.analysis.misses().next().is_some() {
            for unread in bounded.iter().filter(|unread| !unread.best.is_empty()) {
                let values = Vec::from_iter(unread.best.keys().map(|key| format!("{key}={}", best[key]))).join(", ");
                favoured.subject.census.guess(format!("The goal is missed even with {values} ({unread})."));
            }
            favoured.subject.census.unread.clone_from(&census.unread);
            return Ok((favoured, unbounded));
        }
    }
    if unbounded.is_empty() && meets(&worst) {
        return Ok((imported, Vec::new()));
    }

    // Name only the parts that can change the verdict by themselves, if there are such.
    let decides = |unread: &Unread| {
        let mut values = best.clone();
        values.retain(|key, _| !unread.best.contains_key(key));
        values.extend(unread.worst.clone());
        !meets(&values)
    };

    for unread in &mut bounded {
        unread.worst.retain(|key, _| can_decide(key));
    }

    let mut deciding = unbounded;
    deciding.extend(bounded.iter().take(MAX_TESTED).filter(|unread| decides(unread)).cloned());
    imported.analysis.findings.clear();
    Ok((imported, if deciding.is_empty() { bounded } else { deciding }))
}

/// Most unread parts that get an analysis of their own.
const MAX_TESTED: usize = 20;

/// Returns whether a weakness holds whatever the facts are that `unbounded` hides.
fn is_certain(weakness: &Weakness, analysis: &Analysis, unbounded: &[Unread]) -> bool {
    let mut hidden = unbounded.iter().flat_map(|unread| &unread.facts);
    if is_of_only_site(weakness, analysis) {
        return hidden.all(|fact| *fact != Fact::Sites);
    }
    let ignores_sites = is_of_only_replica(weakness, analysis);
    hidden.all(|fact| ignores_sites && *fact == Fact::Sites || !weakness.problem.depends_on(*fact))
}

fn is_of_only_site(weakness: &Weakness, analysis: &Analysis) -> bool {
    weakness.problem == Problem::Offline && analysis.layout.sites.len() == 1 && weakness.loses_data()
}

/// Returns whether one broker takes partitions offline, in a cluster with one site, whose weaknesses name no site.
fn is_of_only_replica(weakness: &Weakness, analysis: &Analysis) -> bool {
    weakness.problem == Problem::Offline && analysis.layout.sites.len() == 1 && weakness.losses.contains(&Loss::Broker)
}
