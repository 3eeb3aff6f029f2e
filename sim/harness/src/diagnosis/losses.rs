//! Explains the records that were not processed.

use faultline_analysis::impact::Symptom;
use faultline_analysis::timeline::{about, many};
use faultline_audit_core::advice::real_clients::ClientSetting;
use faultline_report::result::answer::Status;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::time::Span;

use super::{Diagnosis, Explanation, start};
use crate::ids::id;
use crate::ledger::Write;
use crate::ledger::logs::State;
use crate::plan::Failure;
use crate::progress::Trace;
use crate::run::Run;
use crate::supervisor::End;

/// Time after a fetch within which a process that ends may still have been working on the record. It covers a failure
/// in which the process could not write.
const IN_PROGRESS: Span = Span::from_secs(120);
/// The id of a loss that no setting of the application explains.
pub(crate) const LOST_IN_CLUSTER: &str = "lost-in-cluster";
const COMMIT_LAST: &str = "Commit an offset only after its record's result is stored or acknowledged. Automatic commits do not wait for that.";

impl Diagnosis<'_> {
    pub(super) fn missing_records(&mut self) {
        let run = self.run;
        let cutoff = run.cutoff.unwrap_or_default();
        self.outcome.records = match &run.feed {
            Some(_) => {
                // The user's command may write no ids at all.
                let counted =
                    self.progress.0.iter().filter(|trace| trace.number.is_some() || run.ledger.inputs.is_empty());
                counted.filter(|trace| trace.created <= cutoff).count() as u64
            }
            None => self.cluster.writes.acknowledged,
        };
        if start::has_no_ids(run) {
            self.outcome.tested = false;
            let why = Explanation::new("no-ids", "No result has an input record's id in its key, value or headers.");
            return self.add(
                Status::CannotJudge,
                "not tested",
                why.with_usage("Replace --output-topic with --verify."),
            );
        }
        let mut groups: Vec<(Explanation, u64, &Trace)> = Vec::new();
        for trace in self.progress.missing(cutoff, run.settings.has_output()) {
            let Some(why) = self.loss(trace, cutoff) else {
                self.outcome.unprocessed += 1;
                continue;
            };
            self.outcome.lost += 1;
            match groups.iter_mut().find(|(known, ..)| known.id == why.id) {
                Some((_, count, _)) => *count += 1,
                None => groups.push((why, 1, trace)),
            }
        }
        // The cluster may also have lost input, or records that no comparison covers.
        let in_cluster = self.lost_in_cluster();
        self.outcome.lost += in_cluster;
        let status = self.status_of_loss();
        groups.sort_by_key(|(_, count, _)| std::cmp::Reverse(*count));
        for (why, count, first) in groups {
            let example =
                first.number.map(|number| format!(", such as the one with id {}", id(number))).unwrap_or_default();
            self.add(status, format!("{} lost{}{example}", many(count, "record"), self.place(first)), why);
        }
        if in_cluster > 0 {
            self.add(status, format!("{} lost", many(in_cluster, "acknowledged record")), self.cluster_loss());
        }
        self.unprocessed_records(cutoff);
    }

    /// Names the topic that lacks a record's result, if another one has it.
    fn place(&self, trace: &Trace) -> String {
        let settings = &self.run.settings;
        let topics = || settings.input.iter().flat_map(|input| &input.joint_topics).copied();
        let lacking =
            topics().find(|it| !trace.has_result_in(*it)).filter(|_| topics().any(|it| trace.has_result_in(it)));
        lacking.map(|it| format!(" in {}", settings.cluster.scenario.workload.topic_name(it))).unwrap_or_default()
    }

    pub(super) fn status_of_loss(&self) -> Status {
        if self.outcome.lost > self.run.settings.goal.max_lost { Status::Fail } else { Status::Degraded }
    }

    fn cluster_loss(&self) -> Explanation {
        let unknown = || {
            if self.run.ledger.has_leader_acks {
                let cause = "acks=1: a leader acknowledged them alone, and its successor does not have them.";
                return Explanation::new("acks-1", cause).with_settings(self.libraries, &[ClientSetting::AcksAll]);
            }
            Explanation::new(LOST_IN_CLUSTER, "A leader acknowledged them, but its successor does not have them.")
        };
        self.cause_of(&[Symptom::LostRecords], Span::ZERO).unwrap_or_else(unknown)
    }

    /// Explains why a record will never be processed; `None` if it still may be.
    fn loss(&self, trace: &Trace, cutoff: Span) -> Option<Explanation> {
        let ledger = &self.run.ledger;
        let Trace { partition, offset, .. } = *trace;
        let is_committed = ledger.committed(partition) > Some(offset);
        let Some(delivery) = ledger.deliveries_of(partition, offset).last() else {
            let is_passed = ledger.deliveries.get(&partition)?.last()?.offsets.start > offset;
            return (is_passed || is_committed).then(|| self.skip(trace));
        };
        let is_overtaken =
            || self.progress.0.iter().any(|it| it.partition == partition && it.offset > offset && it.done.is_some());
        let is_passed = is_committed || ledger.committed.is_empty() && is_overtaken();
        if !is_passed || trace.results.iter().any(|(.., state)| *state == State::Unstable) {
            return None;
        }
        if ledger.is_skipped_by_a_group(partition, offset) {
            let cause = "Several groups committed past them, but not all had fetched them. One began to read after \
                         them, as auto.offset.reset=latest does.";
            return Some(
                Explanation::new("offset-reset", cause).with_settings(self.libraries, &[ClientSetting::Earliest]),
            );
        }
        // An abort also discards the results that had not left the producer.
        let has_aborted =
            ledger.processes.get(&delivery.incarnation).is_some_and(|process| process.last_abort >= Some(delivery.at));
        if has_aborted || trace.results.iter().any(|(topic, ..)| !trace.has_result_in(*topic)) {
            let cause = "The transaction with their results was aborted, but the group's offsets moved past them.";
            let fix = "Send the offsets within the transaction, and rewind the consumer to the committed offsets after an abort.";
            return Some(Explanation::new("aborted-results", cause).with_fix(fix));
        }
        let number = trace.number?;
        let is_missing = |write: &&Write| write.numbers.contains(&number) && !trace.has_result_in(write.topic);
        let last_write = ledger.writes.values().rev().find(is_missing);
        let is_acknowledged = last_write.is_some_and(|write| write.result == Some(ErrorCode::None));
        if self.run.settings.has_http_input() && !is_acknowledged && !matches!(self.run.case.failure, Failure::None) {
            let instance = self.run.supervisor.incarnations[delivery.incarnation].instance;
            let cause = format!(
                "Instance {instance} answered their requests with success, but Kafka never acknowledged their results."
            );
            let fix =
                "Answer a request only after its send has been acknowledged, or after its record is in an outbox.";
            return Some(self.of_process(delivery.incarnation, "answered-before-stored", cause, fix));
        }
        if last_write.is_none_or(|write| write.incarnation != delivery.incarnation)
            && let Some(why) = self.ignored_redelivery(trace, delivery.incarnation, cutoff)
        {
            return Some(why);
        }
        if last_write.is_none() && ledger.rejected.contains(&number) {
            let cause =
                "A broker rejected their results with a permanent error, but the application moved past their offsets.";
            let fix = "Check the result of each send before committing, and then retry, exit or write a dead letter. Name a \
                       dead-letter topic with another --output-topic.";
            return Some(Explanation::new("rejected-results", cause).with_fix(fix));
        }
        if let Some(write) = last_write {
            return Some(self.failed_write(write));
        }
        // It may be waiting in an intermediate topic.
        if self.progress.0.iter().any(|it| it.number.is_none() && it.done.is_none() && it.created <= cutoff) {
            return None;
        }
        let ended = self.early_end(delivery.incarnation, delivery.at);
        Some(ended.unwrap_or_else(|| self.dropped(delivery.incarnation, cutoff)))
    }

    /// Explains records that a working process got as a redelivery and passed over, while it lost no others.
    fn ignored_redelivery(&self, trace: &Trace, incarnation: usize, cutoff: Span) -> Option<Explanation> {
        let Run { ledger, supervisor, .. } = self.run;
        let first_reader = |it: &Trace| Some(ledger.deliveries_of(it.partition, it.offset).next()?.incarnation);
        let first = &supervisor.incarnations[first_reader(trace).filter(|first| *first != incarnation)?];
        let has_ended = first.ended.as_ref().is_some_and(|(at, _)| *at <= cutoff);
        let inputs = self.progress.0.iter().filter(|it| it.number.is_some() && it.created <= cutoff);
        let mut fresh = inputs.filter(|it| first_reader(it) == Some(incarnation)).peekable();
        (has_ended && fresh.peek().is_some() && fresh.all(|it| it.done.is_some())).then(|| {
            let cause = format!(
                "Instance {} fetched them and ended before their results were stored. They were delivered again, but \
                 got no result, unlike every new record: the application took them for processed.",
                first.instance
            );
            Explanation::new("redelivery-ignored", cause)
                .with_fix("Mark a record as processed only after its result is stored, or atomically with it.")
        })
    }

    fn skip(&self, trace: &Trace) -> Explanation {
        let starts = self.run.ledger.processes.values().filter_map(|process| process.starts.get(&trace.partition));
        match starts.filter(|start| start.offset > trace.offset).min_by_key(|start| start.at) {
            Some(start) if start.committed.is_none() => {
                let cause = "The consumer had no committed offset and began to read after them, as auto.offset.reset=latest does.";
                let is_first = matches!(self.run.case.failure, Failure::Backlog);
                let why =
                    Explanation::new("offset-reset", cause).with_settings(self.libraries, &[ClientSetting::Earliest]);
                if is_first { why } else { why.with_fix("Also commit offsets.") }
            }
            Some(start) if start.committed <= Some(trace.offset) => {
                let cause = "A new process began to read after them, instead of at the committed offset.";
                Explanation::new("offsets-ignored", cause)
                    .with_fix("Keep the same group.id, and do not seek to the end.")
            }
            _ => self.cause_of(&[Symptom::SkippedRecords], Span::ZERO).unwrap_or_else(|| {
                Explanation::new("skipped", "The consumer's position moved past them, and no process fetched them.")
            }),
        }
    }

    fn failed_write(&self, write: &Write) -> Explanation {
        let outcome = match write.result {
            _ if write.acks == Acks::None => {
                let cause = "acks=0: their results were sent but are in no log, and the producer could not notice.";
                return Explanation::new("acks-0", cause).with_settings(self.libraries, &[ClientSetting::AcksAll]);
            }
            Some(ErrorCode::None) => return self.cluster_loss(),
            Some(error) => format!("failed with {}", error.name()),
            None => "got no response".to_owned(),
        };
        let cause =
            format!("The last attempt to write their results {outcome}, but the application moved past their offsets.");
        Explanation::new("unacknowledged-results", cause).with_fix(format!("Retry failed sends. {COMMIT_LAST}"))
    }

    /// Explains a loss by the end of the process that fetched the record at the time `fetched`.
    pub(super) fn early_end(&self, incarnation: usize, fetched: Span) -> Option<Explanation> {
        let process = &self.run.supervisor.incarnations[incarnation];
        let is_early = |(at, _): &&(Span, End)| Some(*at) <= self.run.cutoff && *at <= fetched + IN_PROGRESS;
        let (_, end) = process.ended.as_ref().filter(is_early)?;
        let (id, how, fix) = match end {
            End::Terminated => (
                "no-flush",
                "exited on SIGTERM",
                "On shutdown, finish the fetched records and store or flush their results before the consumer commits or closes.",
            ),
            End::Killed | End::IgnoredSigterm => ("commit-before-processing", "was killed", COMMIT_LAST),
            End::Exited(..) | End::Finished => ("commit-before-processing", "exited", COMMIT_LAST),
        };
        let cause = format!(
            "Instance {} committed their offsets before their results were stored, and then {how}.",
            process.instance
        );
        Some(self.of_process(incarnation, id, cause, fix))
    }

    /// Explains a loss by a process that accepted records too early. If it also lost files, it may have stored the
    /// records there, which its traffic cannot show.
    fn of_process(&self, incarnation: usize, id: &'static str, cause: String, fix: &str) -> Explanation {
        if !self.run.supervisor.incarnations[incarnation].has_lost_files {
            return Explanation::new(id, cause).with_fix(fix);
        }
        let cause =
            format!("{cause} A power loss or a lost disk also destroyed data that it had written to its own files.");
        Explanation::new(id, cause).with_fix(format!(
            "{fix} A record in a local file or an embedded database survives a power loss only after an fsync."
        ))
    }

    fn dropped(&self, incarnation: usize, cutoff: Span) -> Explanation {
        let run = self.run;
        let instance = run.supervisor.incarnations[incarnation].instance;
        let last_write = run.ledger.processes.get(&incarnation).and_then(|process| process.last_write);
        let opening = format!("Instance {instance} fetched them and moved past their offsets");
        match last_write {
            _ if matches!(run.case.failure, Failure::None) => {
                Explanation::new("dropped", format!("{opening} without writing a result, on a healthy cluster."))
                    .with_usage(
                        "If it routes records, repeat --output-topic. If it filters or aggregates them, use --verify.",
                    )
            }
            Some(at) if at < cutoff => {
                let after = about(at.saturating_sub(self.window.began));
                Explanation::new(
                    "producer-stopped",
                    format!("{opening}, but its producer fell silent {after} after the failure began."),
                )
                .with_fix(format!(
                    "Find the error in its log. Retry or exit after it, and do not let an error handler skip the record. \
                     {COMMIT_LAST}"
                ))
            }
            Some(_) => {
                let cause = "but their results never reached a broker. They expired in the producer, or the application dropped them";
                Explanation::new("never-sent", format!("{opening}, {cause}."))
                    .with_fix(format!("Check the result of each send. {COMMIT_LAST}"))
                    .with_settings(self.libraries, &[ClientSetting::PATIENT_DELIVERY])
            }
            None => Explanation::new("dropped", format!("{opening} without storing a result.")).with_fix(COMMIT_LAST),
        }
    }
}
