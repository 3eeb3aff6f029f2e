//! Turns the input of an audit into the clusters to audit.

use faultline_analysis::timeline::grouped;
use faultline_audit_core::analysis::Analysis;
use faultline_audit_core::failure::{Failure as StandardFailure, Kind, slug, without_faults};
use faultline_audit_core::sample::Sample;
use faultline_audit_core::subject::{MAX_PARTITIONS, Subject};
use faultline_audit_core::{self as audit, Matrix};
use faultline_report::plan::{WorkloadChanges, read_back};
use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, CensusTopic, Fact};
use faultline_scenario::cluster::FIXED;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::reduce::Removal;
use faultline_scenario::workload::ClientGroup;
use faultline_types::id::ClusterId;
use faultline_types::time::Span;

use super::report::Cluster;
use super::unread::{self, Analysed};
use super::{Request, mirrors};

/// Highest outage limit that a goal may have. Every failure is simulated for longer than the limit.
const MAX_GOAL_OUTAGE: Span = Span::from_secs(3_600);
/// Partitions per broker of the topic that stands for unnamed ones.
const PARTITIONS_PER_BROKER: usize = 2;

/// Returns the scenario in which racks that probably fail together are one site. A cluster that survives the loss of
/// that site also survives that of each rack.
///
/// # Errors
/// The name of a group is not valid for a site.
pub(super) fn with_grouped_sites(all: Scenario, censuses: &[Census]) -> Result<Scenario, String> {
    censuses.iter().try_fold(all, |all, census| census.with_grouped_sites(&all))
}

/// Analyses each cluster of the input.
///
/// # Errors
/// A cluster cannot be audited, or the request does not fit it.
pub(super) fn analyse(all: &Scenario, censuses: Vec<Census>, request: &Request) -> Result<Vec<Cluster>, String> {
    if request.goal.max_outage > MAX_GOAL_OUTAGE {
        return Err("--max-outage: expected at most 1h".to_owned());
    }
    all.cluster_ids().zip(censuses).map(|(id, census)| cluster(all, id, census, request)).collect()
}

fn cluster(all: &Scenario, id: ClusterId, mut census: Census, request: &Request) -> Result<Cluster, String> {
    let name = all.name_of_cluster(id).unwrap_or_default().to_owned();
    let context = format!("{} cannot be audited", if name.is_empty() { &all.name } else { &name });
    let refuse = |why: &str| format!("{context}: {why}");
    let scenario = alone(all, id).ok_or_else(|| refuse("it does not run without the other clusters"))?;
    audit::check(&scenario).map_err(refuse)?;

    let relies_on_mirror = mirrors::covers_only_site(all, id);
    let mut goal = request.goal.clone();
    // A cluster that is no mirror's source has this fact unread only if a whole mirror was not read.
    let may_have_mirror = !all.mirrors.iter().any(|mirror| mirror.from == id);
    let is_open =
        if may_have_mirror { !relies_on_mirror && mirrors::sites(all, id).len() == 1 } else { relies_on_mirror };
    if !(is_open && mirrors::covers_sites(&goal)) {
        census.unread.retain(|unread| !unread.facts.contains(&Fact::Mirrored));
    } else if may_have_mirror {
        // That mirror may put the records into a second site.
        for unread in census.unread.iter_mut().filter(|unread| unread.facts.contains(&Fact::Mirrored)) {
            unread.facts.insert(Fact::Sites);
        }
    }
    if relies_on_mirror && !goal.survive.contains(&Kind::BrokerKilled) {
        goal.survive.push(Kind::BrokerKilled);
    }

    for (group, sites) in census.site_groups.clone().into_iter().filter(|(_, sites)| sites.len() > 1) {
        let racks = first_few(&sites);
        census.guess(format!(
            "The racks {racks} are one site, {group}; if not, pass --sites rack, or --set site.RACK=SITE for each."
        ));
    }

    let analyse = |scenario: &Scenario, census| {
        let mut subject = subject(scenario, census, &request.changes)?;
        if subject.partitions() > MAX_PARTITIONS {
            let [count, limit] = [subject.partitions(), MAX_PARTITIONS].map(grouped);
            return Err(refuse(&format!(
                "it has {count} partitions, and the limit is {limit}; audit its topics in parts"
            )));
        }

        subject.relies_on_mirror = relies_on_mirror;
        subject.is_goal_only = request.is_goal_only;
        subject.covers_hosts = request.covers_hosts;
        subject.max_read_outage = request.max_read_outage;
        let mut before_steps = None;
        if let Some(after) = subject.after_steps(scenario).map_err(|why| refuse(&why))? {
            before_steps =
                Some(Analysis::of(&subject, &goal).misses().map(|weakness| weakness.effect.clone()).collect());
            subject = Subject { is_goal_only: request.is_goal_only, covers_hosts: request.covers_hosts, ..after };
            subject.max_read_outage = request.max_read_outage;
        }
        Ok(Analysed { analysis: Analysis::of(&subject, &goal), subject, before_steps })
    };
    let (Analysed { mut subject, before_steps, analysis }, unread) =
        unread::resolve(&scenario, census, &goal, &analyse)?;

    // A project's campaign tests whole hosts with this goal, so the audit says where the two would differ.
    if goal.survive == [Kind::BrokerKilled]
        && !request.covers_hosts
        && !subject.census.is_assumed
        && unread.is_empty()
        && analysis.misses().next().is_none()
        && let Some(miss) = Analysis::of(&Subject { covers_hosts: true, ..subject.clone() }, &goal).misses().next()
    {
        subject.census.guess(format!("No whole host fails: {}; check that with --survive host-lost.", miss.effect));
    }

    if let Some(guess) = min_isr_rule(&subject) {
        subject.census.guess(guess);
    }

    let sample = Sample::of(&subject, &analysis);
    read_back(&sample.scenario, &context)?;
    Ok(Cluster {
        name,
        goal,
        subject,
        before_steps,
        unread,
        analysis,
        sample,
        matrix: Matrix::default(),
        search: Default::default(),
        fixed: None,
        instructions: Default::default(),
        side_effects: Default::default(),
        emergencies: Vec::new(),
        hosts: None,
        confirmation: None,
    })
}

/// Returns the assumed effect of a min ISR above a topic's replication factor, if there is such a topic and the Kafka
/// version is unknown. Such a topic cannot spare a broker with either rule.
fn min_isr_rule(subject: &Subject) -> Option<String> {
    let kafka = &subject.scenario.cluster.kafka;
    let exceeds_factor = |topic: &CensusTopic| subject.min_isr(topic) > topic.replication_factor.into();
    if kafka.version != FIXED || !subject.census.topics.iter().any(exceeds_factor) {
        return None;
    }

    let rule = if kafka.has_strict_min_isr() { "is capped at it, as since" } else { "blocks all writes, as before" };
    Some(format!("A min ISR above the replication factor {rule} Kafka 3.7; pass --kafka-version."))
}

/// Returns one cluster with running clients.
pub(super) fn alone(all: &Scenario, id: ClusterId) -> Option<Scenario> {
    if all.others.is_empty() {
        return Some(all.clone());
    }

    let clusters = all.cluster_ids().filter(|other| *other != id).collect();
    let mut scenario = all.without(&Removal { clusters, ..Removal::default() })?;
    // A removal lowers settings that no longer fit, but this cluster has lost nothing.
    for (broker, real) in scenario.cluster.kafka.brokers.iter_mut().zip(all.seen_from(id).cluster.kafka.brokers) {
        broker.config = real.config;
    }
    scenario.cluster_name.clear();

    let workload = &mut scenario.workload;
    (workload.stands_by, workload.records_per_second) = (false, workload.records_per_second.max(1));
    if workload.producers.is_empty() {
        workload.producers.push(ClientGroup::new(workload.admin, 1, scenario.cluster.kafka.producer_defaults()));
    }
    Some(scenario)
}

/// Applies the flags that change the workload.
fn subject(scenario: &Scenario, mut census: Census, changes: &WorkloadChanges) -> Result<Subject, String> {
    let has_steps = scenario.faults.iter().any(|planned| planned.fault.operation().is_some());
    let mut scenario = without_faults(scenario);
    let mut changes = changes.clone();
    let is_generic = scenario.workload.named_topics.is_empty();
    if is_generic && !has_steps {
        let enough = scenario.cluster.kafka.initial_brokers().count() * PARTITIONS_PER_BROKER;
        changes.partitions.get_or_insert(u16::try_from(enough).unwrap_or(u16::MAX));
        changes.topics.get_or_insert(scenario.workload.transform_topics().last().map_or(1, |topic| topic.0 + 1));
    } else if !is_generic && changes.topics.is_some() {
        return Err("--topics: this cluster names its topics, and all of them are audited".to_owned());
    } else if !is_generic && changes.partitions.take() == Some(0) {
        return Err("--partitions 0: expected at least 1".to_owned());
    }
    changes.apply(&mut scenario)?;

    if is_generic {
        census.topics.retain(|topic| CensusTopic::is_internal(&topic.name));
        census.topics.splice(0..0, Census::of(&scenario).topics);
    }
    let mut subject = Subject { rate: changes.rate, ..Subject::new(&scenario, census) };
    subject.scenario.expect = scenario.expect;
    Ok(subject)
}

impl Cluster {
    /// Checks that the goal covers a failure of this cluster.
    pub(super) fn check_goal(&self) -> Result<(), String> {
        if self.failures().iter().any(|failure| self.goal.survive.contains(&failure.kind)) {
            return Ok(());
        }
        Err("--survive: this cluster has too few sites for such a failure; --sites 3 spreads it".to_owned())
    }

    pub(super) fn failures(&self) -> Vec<StandardFailure> {
        self.sample.failures(&self.subject, &self.goal)
    }

    /// Returns the value of `--show` for one of its failures.
    pub(super) fn slug(&self, failure: &str) -> String {
        slug(&format!("{} {failure}", self.name))
    }
}
