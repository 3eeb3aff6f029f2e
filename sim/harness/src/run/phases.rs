//! Decides when a run moves on: faults wait for steady traffic, and the end waits for the application to catch up.

use std::io;

use faultline_gateway::session::Session;
use faultline_types::kafka::protocol::Request;
use faultline_types::time::Span;

use super::Run;
use crate::diagnosis::{stalls, start};
use crate::injector::Injector;
use crate::plan::Failure;
use crate::progress::{Progress, Trace};
use crate::verify::Check;

/// Interval at which the phase is reviewed.
const REVIEW: Span = Span::from_ms(500);
/// Time for which traffic must flow, without a rebalance or a start, to be steady.
const STEADY: Span = Span::from_secs(4);
/// Time after its start in which an instance is expected to connect. A standby may never do so.
const CONNECT: Span = Span::from_secs(20);
/// Longest wait after a failure for the user's producer to reach every partition again. It exceeds librdkafka's
/// `socket.timeout.ms`.
const FEED_RESUMES: Span = Span::from_secs(70);
/// Longest wait for a first commit, or for a checkpoint outside Kafka. Connect has the longest common interval, of 60 s.
const FIRST_COMMIT: Span = Span::from_secs(65);
/// The same for an application without input, which may end by itself.
const FIRST_COMMIT_WITHOUT_INPUT: Span = Span::from_secs(7);
/// Number of exits after which an instance is taken to be unable to start.
const MAX_FAILED_STARTS: u64 = 3;
/// Time after a failure whose records must be processed too. It exceeds the usual `reconnect.backoff.max.ms` of 10 s,
/// so that an instance which was cut off has sent what it held.
const SETTLE: Span = Span::from_secs(12);
/// Time beyond the timeout within which an application that is catching up must process another record. It exceeds the
/// commit interval of Kafka Streams.
const PROGRESS: Span = Span::from_secs(35);
/// Longest wait for the last records, unless a check needs them.
const DRAIN: Span = Span::from_secs(6);
/// Time after a failure within which a job must exit, unless the timeout is longer.
const JOB_LIMIT: Span = Span::from_secs(600);

#[derive(Debug)]
pub(super) enum Phase {
    Starting {
        working_since: Option<Span>,
    },
    Failing,
    /// `missing` records from before `cutoff` remain. Input continues, because a batch or window may need it to close.
    CatchingUp {
        cutoff: Span,
        deadline: Span,
        missing: usize,
    },
    /// A job is running to its end.
    Finishing {
        deadline: Span,
    },
    Draining {
        deadline: Span,
    },
    Stopping,
    Verifying(Check),
    Done,
}

impl Phase {
    pub(super) fn has_input(&self) -> bool {
        matches!(self, Self::Starting { .. } | Self::Failing | Self::CatchingUp { .. })
    }
}

impl Run<'_> {
    pub(super) fn review(&mut self, session: &mut Session, now: Span) -> io::Result<()> {
        if now < self.next_review || self.is_complete() {
            return Ok(());
        }
        self.next_review = now + REVIEW;
        self.read_output_file(now)?;
        self.phase = match std::mem::replace(&mut self.phase, Phase::Done) {
            Phase::Verifying(mut check) => {
                self.checked = check.poll(now)?;
                if self.checked.is_some() { Phase::Done } else { Phase::Verifying(check) }
            }
            _ if self.supervisor.has_stopped() => self.conclude(session, now)?,
            phase if phase.has_input() && self.feed_command().is_some_and(|command| command.early_exit.is_some()) => {
                self.stop_application(now)?
            }
            Phase::Starting { working_since } => self.await_steady_traffic(working_since, now)?,
            Phase::Failing if self.injector.as_ref().is_some_and(|injector| injector.is_over) => self.end_failure(now),
            Phase::CatchingUp { cutoff, deadline, missing } if now >= cutoff => {
                self.catch_up(session, cutoff, deadline, missing)?
            }
            Phase::Finishing { deadline } if now >= deadline => {
                self.stuck = Some(stalls::explain(self, session, &self.progress().missing(now, false)));
                self.stop_application(now)?
            }
            Phase::Draining { deadline } if now >= deadline || self.is_drained(now) => self.stop_application(now)?,
            phase => phase,
        };
        Ok(())
    }

    fn await_steady_traffic(&mut self, working_since: Option<Span>, now: Span) -> io::Result<Phase> {
        let working_since = working_since.or_else(|| self.is_working().then_some(now));
        let is_steady = working_since.is_some_and(|since| now >= since + STEADY) && self.is_calm(now);
        let has_timed_out = now >= self.settings.timeout;
        if is_steady && (has_timed_out || working_since.is_some_and(|since| !self.awaits_first_commit(now - since))) {
            self.supervisor.note(now, "the traffic is steady");

            self.injector = Some(Injector::new(self.settings, self.case, &self.supervisor, &self.ledger, now));
            return Ok(Phase::Failing);
        }
        if has_timed_out || self.supervisor.most_exits() >= MAX_FAILED_STARTS {
            self.stuck = Some(start::explain(self));
            return self.stop_application(now);
        }
        Ok(Phase::Starting { working_since })
    }

    fn is_working(&self) -> bool {
        let ledger = &self.ledger;
        match &self.settings.input {
            Some(input) if self.settings.has_output() => {
                !ledger.lines.is_empty()
                    || input.output_topics.iter().any(|it| ledger.acknowledgements.contains_key(it))
            }
            Some(input) => ledger.deliveries.keys().any(|partition| input.topics.contains(&partition.topic)),
            None => !ledger.acknowledgements.is_empty(),
        }
    }

    /// Returns whether no instance has connected and no group has rebalanced for a while.
    fn is_calm(&self, now: Span) -> bool {
        let mut connected =
            self.supervisor.running().filter_map(|(index, _)| self.ledger.processes.get(&index)?.connected);
        self.supervisor.running().count() == self.settings.instances.len()
            && !self.awaits_connection(now)
            && connected.all(|(since, _)| now >= since + STEADY)
            && self.ledger.groups.values().all(|since| since.is_some_and(|since| now >= since + STEADY))
    }

    fn awaits_connection(&self, now: Span) -> bool {
        let mut silent = self.supervisor.running().filter(|(index, _)| !self.ledger.processes.contains_key(index));
        silent.any(|(_, process)| now < process.started + CONNECT.min(self.settings.timeout / 2))
    }

    /// A failure before the first commit would show a start-up, not a running service.
    fn awaits_first_commit(&self, worked: Span) -> bool {
        let longest = if self.feed.is_some() { FIRST_COMMIT } else { FIRST_COMMIT_WITHOUT_INPUT };
        let has_failure = !matches!(self.case.failure, Failure::None | Failure::Backlog);
        let reads = self.feed.is_some() || !self.ledger.groups.is_empty();
        has_failure && worked < longest && reads && self.ledger.committed.is_empty()
    }

    fn end_failure(&mut self, now: Span) -> Phase {
        if self.case.is_external() && self.case.lost_site().is_none() {
            self.supervisor.note(now, "the failure ends");
        }
        let cutoff = match self.case.failure {
            _ if self.settings.is_job => {
                return Phase::Finishing { deadline: now + JOB_LIMIT.max(self.settings.timeout) };
            }
            Failure::None | Failure::Backlog => now,
            _ => now + SETTLE,
        };
        Phase::CatchingUp { cutoff, deadline: now + self.settings.timeout.max(cutoff - now + STEADY), missing: 0 }
    }

    fn catch_up(&mut self, session: &Session, cutoff: Span, mut deadline: Span, before: usize) -> io::Result<Phase> {
        let now = session.elapsed();
        let progress = self.progress();
        if self.awaits_feed(&progress, now) {
            // The application's time begins once it has input.
            let cutoff = now + STEADY;
            return Ok(Phase::CatchingUp { cutoff, deadline: cutoff + self.settings.timeout, missing: before });
        }
        let missing = progress.missing(cutoff, self.settings.has_output());
        if missing.len() < before {
            deadline = deadline.max(now + PROGRESS.min(self.settings.timeout));
        }
        let is_fed = self.feed.as_ref().is_none_or(|feed| feed.unaccepted(cutoff).0 == 0);
        let has_caught_up = missing.is_empty() && is_fed && !self.has_stopped_writing();
        // A write that is still on its way may turn out to be a duplicate.
        let is_writing =
            self.ledger.unanswered().any(|it| it.since <= cutoff && matches!(it.request, Request::Produce(_)));
        if now < deadline && (!has_caught_up || is_writing || self.awaits_connection(now)) && !start::has_no_ids(self) {
            return Ok(Phase::CatchingUp { cutoff, deadline, missing: missing.len() });
        }
        self.cutoff = Some(cutoff);
        self.silent_instance = stalls::no_connection(self, session);
        if !has_caught_up {
            self.stuck = Some(stalls::explain(self, session, &missing));
            self.supervisor.note(now, "the audit stops waiting");
            return self.stop_application(now);
        }
        self.supervisor.note(now, "the application has caught up");
        Ok(Phase::Draining {
            deadline: now + if self.settings.verify.is_some() { self.settings.timeout } else { DRAIN },
        })
    }

    /// Returns whether the user's producer has yet to write to some partition after a failure of the cluster.
    fn awaits_feed(&self, progress: &Progress, now: Span) -> bool {
        let ended = self.injector.as_ref().map_or(now, |injector| injector.window.ended);
        let mut partitions = progress.0.chunk_by(|a, b| a.partition == b.partition);
        let is_idle = |traces: &[Trace]| {
            traces.iter().rfind(|trace| trace.number.is_some()).is_some_and(|last| last.created < ended)
        };
        self.feed_command().is_some()
            && self.case.is_external()
            && now < ended + FEED_RESUMES
            && partitions.any(is_idle)
    }

    /// Returns whether an application without input has written nothing since the failure ended.
    pub(crate) fn has_stopped_writing(&self) -> bool {
        let last = self.ledger.acknowledgements.values().filter_map(|times| times.last().copied()).max();
        self.feed.is_none() && last < self.injector.as_ref().map(|injector| injector.window.ended)
    }

    fn is_drained(&self, now: Span) -> bool {
        let is_done = || self.progress().missing(now, self.settings.has_output()).is_empty();
        self.feed.as_ref().is_none_or(|feed| feed.is_flushed(now) && is_done())
    }

    fn stop_application(&mut self, now: Span) -> io::Result<Phase> {
        self.supervisor.stop(now).map(|()| Phase::Stopping)
    }

    fn conclude(&mut self, session: &mut Session, now: Span) -> io::Result<Phase> {
        // A restart may have rewritten the file, and only what it holds now counts.
        self.ledger.lines.values_mut().for_each(|(_, count)| *count = 0);
        self.ledger.line_order.clear();
        self.output_file.iter_mut().for_each(|file| file.rewind());
        self.read_output_file(now)?;
        self.output_file = None;
        let Some(script) = self.settings.verify.as_ref().filter(|_| self.injector.is_some()) else {
            return Ok(Phase::Done);
        };
        self.recording = Some(session.recording());
        // The check is not under test, so it need not cope with unreachable brokers.
        session.heal();
        let mut numbers: Vec<usize> = self.progress().0.iter().filter_map(|trace| trace.number).collect();
        numbers.sort_unstable();
        numbers.dedup();
        let deadline = now + self.settings.timeout;
        Check::start(script, numbers.into_iter(), &self.directory, &self.supervisor, self.endpoints.own[0], deadline)
            .map(Phase::Verifying)
    }
}
