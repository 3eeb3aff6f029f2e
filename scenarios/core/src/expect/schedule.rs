//! Expectations that describe a scenario's own faults, and are dropped when other faults replace those.

use faultline_types::kafka::metrics::Metric;

use super::impact::FigureBound;
use super::{Bound, Check, Gauge, Level, Measure, Total, Unit};
use crate::scenario::Scenario;
use crate::units::Share;

impl Scenario {
    /// Removes the expectations that were written for the scenario's `faults`. Call this before replacing the faults.
    /// Returns a note that lists the removed expectations, or `None` if there are none.
    ///
    /// - Removed: event counts such as `sessions_expired`, all `throughout` bounds, checks with a time window, any
    ///   bound that only a disturbed cluster meets, and the accepted findings.
    /// - Kept: objectives that apply under any fault. These are `steady_state`, `permitted_losses`, `at_end` bounds
    ///   that describe a healthy cluster, limits on service levels, and checks of the whole run.
    ///
    /// A scenario without explicit faults keeps its bounds, since they cannot have been written for a particular
    /// schedule.
    pub fn drop_schedule_expectations(&mut self) -> Option<String> {
        let mut dropped = Vec::new();
        let has_faults = !self.faults.is_empty();
        *self = self.in_each_cluster(|scenario| {
            let cluster =
                if scenario.others.is_empty() { String::new() } else { format!("{}: ", scenario.cluster_name) };
            let mut own = if has_faults { scenario.drop_in_cluster() } else { Vec::new() };
            own.extend(std::mem::take(&mut scenario.expect.accept).ids().map(|id| format!("accept {id}")));
            dropped.extend(own.into_iter().map(|text| format!("{cluster}{text}")));
        });
        let name = &self.name;
        let list = dropped.join("; ");
        (!dropped.is_empty())
            .then(|| format!("not checked: expectations written for the replaced faults of `{name}`: {list}"))
    }

    /// Keeps only those bounds on the course of a run that hold under generated faults, or none unless `any` is set.
    pub(crate) fn keep_objectives(&mut self, any: bool) {
        let mut expect = std::mem::take(&mut self.expect);
        // A generated fault may be so mild that the cluster has nothing to detect, and nothing fails over.
        let is_objective =
            |what, bound| any && what != Measure::Total(Total::DetectTime) && self.is_met_when_healthy(what, bound);
        expect.throughout.retain(|&(gauge, bound)| is_objective(Measure::Gauge(gauge), bound));
        expect
            .totals
            .retain(|&(total, bound)| total.unit() != Unit::Count && is_objective(Measure::Total(total), bound));
        expect.checks.retain(|&Check { what, bound, from, until, .. }| {
            let has_window = from.as_ns() > 0 || until.is_some();
            !has_window && what != Measure::Total(Total::FailoverTime) && is_objective(what, bound)
        });
        expect.guests.retain(|check| {
            FigureBound::load(check).is_none_or(|bound| (any || bound.is_gate()) && bound.is_objective())
        });
        self.expect = expect;
    }

    fn drop_in_cluster(&mut self) -> Vec<String> {
        let mut expect = std::mem::take(&mut self.expect);
        let mut dropped = Vec::new();
        let mut keep = |is_kept: bool, what: Measure, bound: Bound, when: &str| {
            if !is_kept {
                dropped.push(format!("{} {}{when}", self.name_of(what), bound.text(what.unit())));
            }
            is_kept
        };
        expect.totals.retain(|&(total, bound)| {
            let what = Measure::Total(total);
            keep(total.unit() != Unit::Count && self.is_met_when_healthy(what, bound), what, bound, "")
        });
        expect.throughout.retain(|&(gauge, bound)| keep(false, Measure::Gauge(gauge), bound, " throughout"));
        expect.at_end.retain(|&(gauge, bound)| {
            let what = Measure::Gauge(gauge);
            keep(self.is_met_when_healthy(what, bound), what, bound, " at the end")
        });
        expect.checks.retain(|check| {
            let Check { what, bound, from, until, .. } = *check;
            let has_window = from.as_ns() > 0 || until.is_some();
            keep(!has_window && self.is_met_when_healthy(what, bound), what, bound, &check.when())
        });
        expect.guests.retain(|check| {
            let prediction = FigureBound::load(check).filter(|bound| !bound.is_objective());
            dropped.extend(prediction.as_ref().map(FigureBound::text));
            prediction.is_none()
        });
        self.expect = expect;
        dropped
    }

    /// Returns whether a run without faults would meet the bound; `true` if the measurement's value in such a run is
    /// unknown.
    fn is_met_when_healthy(&self, what: Measure, bound: Bound) -> bool {
        let servers = self.cluster.zookeeper.servers.len() as u64;
        let healthy = match what {
            Measure::Gauge(gauge) => match gauge {
                Gauge::Controllers | Gauge::ControllersSeenFrom(_) | Gauge::Metric(Metric::ActiveControllerCount) => {
                    u64::from(self.cluster.has_kafka())
                }
                Gauge::Brokers => self.cluster.kafka.initial_brokers().count() as u64,
                Gauge::ZooKeeperLeaders => servers.min(1),
                Gauge::ZooKeeperServing => servers,
                Gauge::UnderReplicated
                | Gauge::Offline
                | Gauge::Metric(
                    Metric::OfflinePartitionsCount
                    | Metric::OfflineReplicaCount
                    | Metric::UnderReplicatedPartitions
                    | Metric::UnderMinIsrPartitionCount
                    | Metric::FailedPartitionsCount,
                ) => 0,
                Gauge::Metric(_) => return true,
            },
            Measure::Total(Total::Acknowledged) | Measure::Level(Level::Availability) => Share::ALL.ppm().into(),
            Measure::Total(_) | Measure::Level(_) => 0,
        };
        bound.holds(healthy)
    }

    fn name_of(&self, what: Measure) -> String {
        match what {
            Measure::Gauge(Gauge::ControllersSeenFrom(site)) => {
                format!("{}.{}", what.word(), self.topology.site_name(site))
            }
            Measure::Gauge(Gauge::Metric(metric)) => format!("{}.{}", what.word(), metric.word()),
            _ => what.word().to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::Scenario;

    const FAULTS: &str = "schedule: {faults: [{at: 20s, for: 60s, fault: cut, between: [london, frankfurt]}]}";
    const OBJECTIVES: &str = r#"permitted_losses: 0, longest_outage: "<= 30s", acknowledged: ">= 99%""#;
    const CHECKS: &str = r#"{availability: ">= 99.9%"}, {controllers: 0..1}, {truncations: 0}"#;

    fn scenario(schedule: &str, expect: &str) -> Scenario {
        Scenario::parse("mine.yaml", &format!("name: mine\nbase: stretch-cluster\n{schedule}\nexpect: {{{expect}}}"))
            .unwrap()
    }

    #[test]
    fn predictions_are_dropped_and_objectives_remain() {
        let expect = format!(
            "{OBJECTIVES}, sessions_expired: 0, recovery: 5s..20s, throughout: {{controllers: 1}}, at_end: {{controllers: 0}}, \
             checks: [{CHECKS}, {{offline: 0, at: 45s}}, {{leader_elections: \">= 1\"}}]"
        );
        let mut mine = scenario(FAULTS, &expect);
        assert_eq!(
            mine.drop_schedule_expectations().unwrap(),
            "not checked: expectations written for the replaced faults of `mine`: sessions_expired 0; recovery 5s..20s; \
             controllers 1 throughout; controllers 0 at the end; offline 0 at 45s; leader_elections >= 1"
        );
        let kept = scenario(FAULTS, &format!("{OBJECTIVES}, at_end: {{controllers: }}, checks: [{CHECKS}]"));
        assert_eq!(mine, kept);
        assert_eq!(mine.drop_schedule_expectations(), None);
    }

    #[test]
    fn a_scenario_without_fixed_faults_keeps_everything() {
        let mut mine = scenario("", "sessions_expired: 0, throughout: {controllers: 1}");
        let before = mine.clone();
        assert_eq!((mine.drop_schedule_expectations(), mine), (None, before));
    }

    #[test]
    fn no_built_in_scenario_keeps_a_prediction_under_other_faults() {
        let donor = Scenario::library("stretch-cluster").unwrap();
        for entry in crate::library::list().iter().chain(crate::library::defects()) {
            let scenario = entry.scenario().unwrap();
            // This limit is an objective, which is meant to be kept.
            if scenario.demonstrates.as_ref().is_some_and(|it| it.law == crate::scenario::Demonstration::STALE_READ) {
                continue;
            }
            let cut = scenario.only_all(Vec::new(), crate::wan::CUT_AT);
            for replaced in [cut, scenario.under_faults_of(&donor).unwrap().0] {
                for expect in replaced.cluster_ids().map(|id| replaced.seen_from(id).expect) {
                    assert!(expect.totals.is_empty() && expect.throughout.is_empty(), "{}: {expect:?}", scenario.name);
                }
            }
        }
    }
}
