//! The rows of the table that concern MirrorMaker 2. A change that does not apply is empty.

use faultline_analysis::impact::{Relief, Symptom};
use faultline_report::result::answer::MAX_PASSING_OUTAGE;
use faultline_types::kafka::connect::{followers_can_reconfigure, topic_refresh};
use faultline_types::time::Span;

use super::{Row, SHORT_TIMEOUT_MS};
use crate::advice::setting::Property::Server;
use crate::advice::setting::{Change, Setting, merged};

/// The most tasks to propose.
const MAX_TASKS: u32 = 32;

impl Row<'_> {
    /// Gives a mirror that cannot keep up a task for each partition, if some of its workers have none.
    pub(super) fn tasks_for_idle_workers(&self, relief: Relief) -> Change {
        if !matches!(relief, Relief::MirrorBuffers | Relief::MirrorTasks) {
            return Change::default();
        }

        let scenario = &self.settings.scenario;
        let mut wanted = None;
        for mirror in &scenario.mirrors {
            let tasks = u64::from(mirror.config.connect.tasks_max);
            let partitions = scenario.seen_from(mirror.from).workload.partition_count().min(MAX_TASKS);
            if tasks < mirror.workers.len() as u64 && tasks < partitions.into() {
                wanted = wanted.max(Some(partitions));
            }
        }
        merged(wanted.map(|tasks| Setting::of_mirrors(scenario, "tasks.max", &tasks.to_string())))
    }

    /// Shortens the time for which the mirrors into this cluster withhold the tasks of a departed worker.
    pub(super) fn sooner_tasks(&self) -> Change {
        const NAME: &str = "scheduled.rebalance.max.delay.ms";
        let mut mirrors = self.settings.scenario.mirrors.iter().filter(|mirror| mirror.to == self.cause.cluster);
        if !mirrors.any(|mirror| u64::from(mirror.config.connect.scheduled_rebalance_max_delay_ms) > SHORT_TIMEOUT_MS) {
            return Change::default();
        }

        let setting = Setting::of_mirrors(&self.settings.scenario, NAME, &SHORT_TIMEOUT_MS.to_string());
        merged([setting.with_risk(Some("tasks move during a short restart too".to_owned()))])
    }

    /// Makes the mirrors of this cluster find its new topics and partitions well within their limit.
    pub(super) fn sooner_topics(&self) -> Change {
        let scenario = &self.settings.scenario;
        let Some(mirror) = scenario.mirrors.iter().find(|mirror| mirror.from == self.cause.cluster) else {
            return Change::default();
        };

        let limit = mirror.lag.time.unwrap_or(MAX_PASSING_OUTAGE);
        let seconds = (limit.as_ms() / 3_000).max(1);
        let connect = &mirror.config.connect;

        let mut settings = Vec::new();
        if topic_refresh(connect).is_none_or(|interval| interval > Span::from_secs(seconds)) {
            let interval = Setting::of_mirrors(scenario, "refresh.topics.interval.seconds", &seconds.to_string());
            settings.push(interval.with_risk(Some("both clusters get more metadata requests".to_owned())));
        }
        if mirror.workers.len() > 1 && !followers_can_reconfigure(connect) {
            const NAME: &str = "dedicated.mode.enable.internal.rest";
            let phrase = format!("{NAME}=true in mm2.properties (MirrorMaker 3.5 or later)");
            settings.push(Setting { phrase, ..Setting::of_mirrors(scenario, NAME, "true") });
        }
        if !connect.refresh_topics_enabled {
            settings.push(Setting::of_mirrors(scenario, "refresh.topics.enabled", "true"));
        }
        merged(settings)
    }

    /// Makes the mirrors into this cluster retry a record indefinitely, as Connect's default does, instead of
    /// dropping it.
    pub(super) fn patient_mirrors(&self) -> Change {
        if self.cause.explains != Symptom::LostRecords {
            return Change::default();
        }
        merged([Setting::of_mirrors(&self.settings.scenario, "producer.delivery.timeout.ms", &i32::MAX.to_string())])
    }

    /// Makes the mirrors into a standby commit the groups' offsets there.
    pub(super) fn synced_offsets(&self) -> Change {
        let scenario = &self.settings.scenario;
        let mut mirrors = scenario.mirrors.iter().filter(|mirror| mirror.to == self.cause.cluster);
        let is_missing = mirrors.any(|mirror| !mirror.config.connect.sync_group_offsets_enabled);
        if !is_missing || !scenario.workload.stands_by || scenario.workload.groups().is_empty() {
            return Change::default();
        }
        merged([Setting::of_mirrors(scenario, "sync.group.offsets.enabled", "true")])
    }

    /// Gives three replicas to the topics that mirrors create in this cluster.
    pub(super) fn replicated_copies(&self) -> Change {
        let scenario = &self.settings.scenario;
        let mut mirrors = scenario.mirrors.iter().filter(|mirror| mirror.to == self.cause.cluster);
        if !mirrors.any(|mirror| mirror.config.connect.replication_factor < 3) {
            return Change::default();
        }
        let phrase =
            "replication.factor=3 in mm2.properties, and add replicas to the topics that it has created".to_owned();
        let setting = Setting { phrase, ..Setting::of_mirrors(scenario, "replication.factor", "3") };
        merged([setting.with_risk(Some("the target needs more storage and replication traffic".to_owned()))])
    }

    /// Lets the target of a mirror accept the records of its source.
    pub(super) fn larger_mirrored_messages(&self) -> Change {
        let scenario = &self.settings.scenario;
        let into = scenario.mirrors.iter().filter(|mirror| mirror.to == self.cause.cluster);
        let size = into.map(|mirror| scenario.seen_from(mirror.from).workload.record_size).max();
        merged(size.and_then(|size| self.settings.raise(Server("message.max.bytes"), u64::from(size) * 2)))
    }
}
