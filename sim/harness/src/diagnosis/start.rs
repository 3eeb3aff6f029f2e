//! Explains a run that tested nothing.

use faultline_analysis::timeline::about;
use faultline_report::result::answer::Status;

use super::{Diagnosis, Explanation, last_words};
use crate::plan::Failure;
use crate::progress::Trace;
use crate::run::Run;
use crate::supervisor::End;

/// Returns whether the application writes results in which no input record can be recognised.
pub(crate) fn has_no_ids(run: &Run) -> bool {
    let ledger = &run.ledger;
    run.settings.has_output() && ledger.lines.is_empty() && ledger.writes.values().all(|write| write.numbers.is_empty())
}

/// Explains why the traffic has not become steady.
pub(crate) fn explain(run: &Run) -> Explanation {
    let (cause, fix) = obstacle(run);
    let fix = match run.case.failure {
        Failure::None => fix,
        _ => {
            "The baseline did start. If runs share a port, a directory or a database, use --jobs 1 or FAULTLINE_RUN_DIR."
        }
    };
    Explanation::new("no-steady-traffic", cause).with_usage(fix)
}

fn obstacle(run: &Run) -> (String, &'static str) {
    let Run { settings, supervisor, ledger, .. } = run;
    let timeout = about(settings.timeout);
    for incarnation in supervisor.incarnations.iter().rev() {
        if let Some((at, End::Exited(status, message))) = &incarnation.ended {
            let lived = about(*at - incarnation.started);
            let cause = format!("Instance {} exited ({status}) {lived} after its start.", incarnation.instance);
            let fix = if status.success() {
                "It must keep running in the foreground, although its standard input is empty. Give a job that ends by \
                 itself no input."
            } else if !ledger.deliveries.is_empty() {
                "Read its log. If it cannot parse the input, set --input-value or --feed."
            } else if run.simulation.is_some() {
                "Read its log. If the same command starts outside the simulation, audit it without --kafka-jars."
            } else {
                "Read its log. The command must stay in the foreground, and its instances must not share a port."
            };
            return (cause + &last_words(message), fix);
        }
    }
    if let Some((_, silent)) = supervisor.running().next()
        && ledger.processes.is_empty()
        && !settings.has_http_input()
    {
        let cause = format!("Instance {} sent no request within {timeout}.", silent.instance);
        return (cause, "Take bootstrap.servers from the variable KAFKA_BOOTSTRAP_SERVERS.");
    }
    if let Some((group, _)) = ledger.groups.iter().find(|(_, stable_since)| stable_since.is_none()) {
        let cause = format!("Group {} was still rebalancing after {timeout}.", group.0.escape_debug());
        return (cause, "Read the application's log, or raise --timeout.");
    }
    let Some(input) = &settings.input else {
        return (
            format!("The application did not write steadily within {timeout}."),
            "If it waits for input, add --input-topic.",
        );
    };
    if let Some(url) = input.url.as_ref().filter(|_| ledger.deliveries.is_empty()) {
        let cause = format!("No POST to {url} was answered with a status of 2xx within {timeout}.");
        let Some(answer) = run.feed.as_ref().and_then(|feed| feed.refusal.as_ref()) else {
            return (cause, "Check the port in --feed, and read the instance's log.");
        };
        let fix = "Check --feed and --input-value. A request has no credentials, and its Content-Type is application/json \
                   or text/plain.";
        return (format!("{cause} The last answer was: {answer}"), fix);
    }
    let topic = settings.topic_names(&input.topics).join(" or ");
    if let Some((_, Some(error))) = run.feed.as_ref().map(|feed| feed.unaccepted(settings.timeout)) {
        return (
            format!("The brokers rejected the input for {topic} with {}.", error.name()),
            "Check the topic's settings.",
        );
    }
    if ledger.deliveries.keys().all(|partition| !input.topics.contains(&partition.topic)) {
        return (format!("The application fetched no record of {topic} within {timeout}."), "Check --input-topic.");
    }
    if has_no_ids(run) {
        let cause = format!("The application fetched records of {topic}, but no result arrived within {timeout}.");
        return (cause, "Check the output's name, and that the application accepts --input-value.");
    }
    (format!("The application kept starting or rebalancing for {timeout}."), "Read its log, or raise --timeout.")
}

impl Diagnosis<'_> {
    /// Explains a run for which the command of `--feed` did not supply the input.
    pub(super) fn feed_failure(&self) -> Option<Explanation> {
        let run = self.run;
        let command = run.feed_command()?;
        let inputs = &run.settings.input.as_ref()?.topics;
        let is_recent = |trace: &Trace| inputs.contains(&trace.partition.topic) && trace.created >= self.window.ended;
        let has_failure = run.cutoff.is_some() && !matches!(run.case.failure, Failure::None | Failure::Backlog);
        let problem = if let Some((status, message)) = &command.early_exit {
            format!("exited ({status}) before the end of its input.{}", last_words(message))
        } else if run.supervisor.most_exits() > 0 && run.injector.is_none() {
            return None;
        } else if !run.has_input() {
            "wrote no record to an input topic.".to_owned()
        } else if run.settings.has_output() && run.ledger.inputs.is_empty() {
            "wrote no record with an id from its standard input.".to_owned()
        } else if has_failure && !self.progress.0.iter().any(is_recent) {
            let cluster = if self.cluster.has_recovered { "" } else { ", from which the cluster did not recover" };
            format!("got no record accepted after the failure{cluster}.")
        } else {
            return None;
        };
        let log = command.log.display();
        let fix =
            format!("Read {log}. It must send each line's id in a record at once, and keep running through errors.");
        Some(Explanation::new("feed", format!("The command of --feed {problem}")).with_usage(fix))
    }

    pub(super) fn untested(&mut self) {
        let run = self.run;
        let why = match &run.stuck {
            Some(why) => self.refusal().unwrap_or_else(|| why.clone()),
            None if !run.is_complete() => Explanation::new("ended-early", "POST /stop or a limit ended the session."),
            None if self.outcome.has_finished => {
                let missed = if run.injector.is_some() { "the failure began" } else { "its traffic was steady" };
                Explanation::new("ended-early", format!("The application finished before {missed}."))
                    .with_usage("Let it run for longer, or choose other --failures.")
            }
            None if matches!(run.case.failure, Failure::WritesRejected) && run.injector.is_some() => {
                Explanation::new("no-steady-traffic", "The application sent no further write that could be rejected.")
            }
            None => explain(run),
        };
        self.add(Status::CannotJudge, "not tested", why);
    }
}
