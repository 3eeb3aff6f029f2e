//! The running guests of a scenario. Their panics, errors and endless loops become reports and exits.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_cluster::guest::GuestTimer;
use faultline_cluster::messages::{In, Timer};
use faultline_run::guard::guard;
use faultline_scenario::deployment::ProcessKind;
use faultline_types::guest::{CLIENTS_FINISH, Detail, NO_CLIENT_ERROR, NO_PANIC, NOT_BUSY, Phase, Report};
use faultline_types::id::ProcessId;
use faultline_types::process::{Loss, TERMINATED};

use super::backend::Setup;
use super::watchdog::Pulse;
use crate::dns::Dns;
use crate::executor::{Executor, Stop};
use crate::os::{Guest, Limits, Os, Turn};
use crate::report::printable;

/// A server that exits with an error this often after the fault phase has not recovered.
const CRASH_LOOP: u32 = 3;

pub(super) struct Live {
    pub(super) executor: Executor<'static>,
    /// The first difference from the journal, until it has been reported.
    pub(super) divergence: Option<String>,
    clients: BTreeSet<ProcessId>,
    /// Number of errors that each guest has returned after the fault phase.
    late_exits: BTreeMap<ProcessId, u32>,
    pulse: Arc<Pulse>,
}

impl Live {
    pub(super) fn new(Setup { guests, scenario, seeds }: &Setup) -> Self {
        let deployment = scenario.deployment();
        let mut os = Os::new(Dns::default(), Limits::default());
        let addresses: Vec<_> = scenario.topology.hosts.iter().map(|host| os.dns.assign(&host.name)).collect();
        let address = |host: faultline_types::id::HostId| addresses[usize::from(host.0)];
        // Guests come last in a deployment, and take precedence as a host's first process.
        let (own, models): (Vec<_>, Vec<_>) =
            deployment.processes.iter().partition(|it| matches!(it.kind, ProcessKind::Guest(_)));
        for process in own.into_iter().chain(models) {
            os.dns.alias(&process.name, address(process.host));
            os.hosts.entry(address(process.host)).or_insert(process.id);
        }
        #[cfg(feature = "kafka")]
        if scenario.cluster.has_kafka() {
            os.tcp.brokers = Some(Box::new(super::kafka::Kafka::new(scenario, &deployment, address)));
        }
        #[cfg(not(feature = "kafka"))]
        if scenario.cluster.has_kafka() {
            let brokers = scenario.cluster.kafka.brokers.iter().map(|broker| address(broker.host));
            os.tcp.brokers = Some(Box::new(super::no_kafka::NoKafka(brokers.collect())));
        }
        let mut executor = Executor::new(os);
        for (id, spec) in deployment.guests() {
            let Some(program) = guests.programs.iter().find(|it| it.name == spec.program) else { continue };
            let mut guest = Guest::new(spec.name.clone(), address(spec.host));
            (guest.program, guest.roles) = (spec.program.clone(), Some(spec.roles.clone()));
            guest.options = scenario.guests.options.clone().into_iter().chain(spec.options.clone()).collect();
            let start = Arc::clone(&program.start);
            executor.add(id, guest, Box::new(move || Some(start())));
        }
        let clients = deployment.guests().filter(|(_, guest)| guest.is_client).map(|(id, _)| id).collect();
        Self {
            executor,
            divergence: None,
            clients,
            late_exits: BTreeMap::new(),
            pulse: guests.watchdog.watch(scenario, *seeds),
        }
    }

    /// Lets a guest handle an input. The effects stay in the system.
    pub(super) fn run(&mut self, turn: Turn, input: In) {
        let me = turn.me;
        let ends = matches!(input, In::Timer { timer: Timer::Guest(GuestTimer::End), .. });
        let beat = self.pulse.begin(me, turn.now);
        let outcome = guard(|| self.executor.run(turn, input));
        let is_client = self.clients.contains(&me);
        let mut os = self.executor.os.borrow_mut();
        let is_terminating = os.me().incarnation.is_terminating;
        let exit = match outcome {
            Ok(None) => {
                if ends {
                    end(&mut os, is_client && self.executor.is_running(me));
                }
                return;
            }
            Ok(Some(Stop::Terminated)) => Some(TERMINATED),
            Ok(Some(Stop::Returned(result))) => {
                // The error's `Display` is the user's code, which may call into the system.
                drop(os);
                let error = result.err().map(|error| Detail(printable(chain(&*error))));
                os = self.executor.os.borrow_mut();
                if let Some(Detail(error)) = &error {
                    let late_exits = self.late_exits.entry(me).or_default();
                    *late_exits += u32::from(os.turn.phase >= Phase::Recovery);
                    if is_client {
                        violate(&mut os, NO_CLIENT_ERROR, format_args!("the client returned an error: {error}"));
                    } else if *late_exits == CRASH_LOOP {
                        let text = format_args!("it exited {CRASH_LOOP} times after the faults had ended: {error}");
                        violate(&mut os, NO_CLIENT_ERROR, text);
                    }
                }
                let exit = if error.is_some() { Some("error") } else { is_terminating.then_some(TERMINATED) };
                os.report(Report::Returned { error });
                exit
            }
            Ok(Some(Stop::Busy(text))) => {
                violate(&mut os, NOT_BUSY, text);
                Some("busy")
            }
            Err(panicked) if os.is_spinning() => {
                violate(&mut os, NOT_BUSY, panicked.message);
                Some("busy")
            }
            Err(panicked) => {
                // tokio's own advice would connect the guest to the real network.
                let is_real_io = panicked.message.contains("IO is disabled");
                let hint =
                    if is_real_io { " In a guest, use `faultline_guest::net` instead of `tokio::net`." } else { "" };
                violate(&mut os, NO_PANIC, format_args!("{panicked}{hint}"));
                Some("panic")
            }
        };
        drop(os);
        self.stop(|executor| executor.stop(me));
        drop(beat);
        // A program that has returned successfully stays idle, so that the supervisor does not run it again.
        exit.into_iter().for_each(|reason| self.executor.os.borrow_mut().ctx().exit(reason));
    }

    pub(super) fn crash(&mut self, guest: ProcessId, loss: Loss, seed: u64) -> bool {
        self.stop(|executor| executor.crash(guest, loss, seed)).unwrap_or(false)
    }

    /// Tears a guest down. A real process would not run its destructors, so their panics do not count.
    fn stop<R>(&mut self, stop: impl FnOnce(&mut Executor<'static>) -> R) -> Option<R> {
        guard(|| stop(&mut self.executor)).ok()
    }
}

fn end(os: &mut Os, is_running_client: bool) {
    if is_running_client {
        let text = "the client had not returned 20 s after the final phase began; it hangs, or ignores `phase()`";
        violate(os, CLIENTS_FINISH, text);
    }
    os.with_brokers(|brokers, ctx| brokers.end(ctx));
}

fn violate(os: &mut Os, invariant: &str, detail: impl std::fmt::Display) {
    os.report(Report::Violation { name: invariant.into(), detail: Detail(printable(detail)) });
}

/// Formats an error with its sources.
fn chain(error: &dyn std::error::Error) -> String {
    let sources = std::iter::successors(Some(error), |error| error.source());
    sources.take(8).map(ToString::to_string).collect::<Vec<_>>().join(": ")
}
