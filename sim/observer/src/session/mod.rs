//! One observer's part in a run. It follows the bridge's commands, and undoes its changes when its input ends.

mod hazard;
mod survey;

use std::collections::BTreeMap;
use std::io::BufRead;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use faultline_bridge::observe::history::{RUN, Saw};
use faultline_bridge::observe::record::now_us;
use faultline_bridge::observe::setup::{Setup, Survey};
use faultline_bridge::observe::tasks::observer_of;
use faultline_cluster::kafka::client::{Consumer, ConsumerSpec, Subscribed};
use faultline_cluster::messages::In;
use faultline_cluster::node::Node;
use faultline_run::external::{self, Runbook};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{ClusterId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::config::{ConsumerConfig, OffsetReset};
use faultline_types::observation::StepOutcome;
use faultline_types::time::Span;
use tokio::sync::Mutex;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::task::{JoinHandle, spawn_local};
use tokio::time::{Instant, sleep, sleep_until};

use crate::admin::AdminClient;
use crate::clients::Client;
use crate::cluster::{Cluster, RETRY_BACKOFF, retry};
use crate::output::{report, see};
use crate::{Error, probes};

/// Time allowed for the topics to appear. The bridge gives up first, and says what it was waiting for.
const TOPICS_TIMEOUT: Duration = Duration::from_secs(3_600);
/// Time allowed for the producers' last records. The bridge waits 120 s.
const STOP_TIMEOUT: Duration = Duration::from_secs(100);
/// Time allowed for the consumers to reach the end, as in a simulated run.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// Time for followers and consumers to learn the last high watermark: two fetches that wait 500 ms each.
const SETTLE: Duration = Duration::from_millis(1_100);
/// Time allowed for group members to leave.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(2);

/// Runs an observer on standard input and output; `docs/reference/histories.md` has the protocol.
///
/// # Errors
/// A command is invalid, or the cluster cannot be observed. The run's changes have been undone even then.
pub fn observe() -> Result<(), Error> {
    let (lines, mut commands) = unbounded_channel();
    let (ended, input_ended) = tokio::sync::oneshot::channel::<()>();
    std::thread::spawn(move || {
        let _closed_at_the_end = ended;
        std::io::stdin().lock().lines().map_while(Result::ok).try_for_each(|line| lines.send(line))
    });
    crate::block_on(async {
        let (failures, mut failed) = unbounded_channel();
        let mut session = None;
        let result = tokio::select! {
            biased;
            Some(error) = failed.recv() => Err(error),
            result = follow(&mut commands, &mut session, failures) => result,
            _ = input_ended => Ok(()),
        };
        if let Some(session) = session {
            session.clean_up().await;
        }
        result
    })
}

async fn follow(
    commands: &mut UnboundedReceiver<String>,
    session: &mut Option<Session>,
    failures: UnboundedSender<Error>,
) -> Result<(), Error> {
    // Only the position of an error is shown, because the line may hold secrets.
    let malformed =
        |error: serde_json::Error| Error::Invalid(format!("a command is malformed at column {}", error.column()));
    while let Some(line) = commands.recv().await {
        let (command, argument) = line.split_once(' ').unwrap_or((&line, ""));
        match (command, &mut *session) {
            ("clock", _) => report(&format!("clock {}", now_us())),
            ("setup", None) => {
                let new = session.insert(Session::new(serde_json::from_str(argument).map_err(malformed)?, &failures)?);
                report(&format!("found {}", serde_json::to_string(&new.survey().await?).map_err(malformed)?));
            }
            ("start", Some(session)) => session.start(&serde_json::from_str(argument).map_err(malformed)?).await?,
            ("faults", Some(session)) => session.begin_faults(),
            ("stop", Some(session)) => session.stop().await,
            ("drain", Some(session)) => session.drain().await,
            _ => return Err(Error::Invalid("unexpected input; `sim bridge run` starts this command".to_owned())),
        }
    }
    Ok(())
}

struct Session {
    setup: Setup,
    scenario: Scenario,
    schedule: Schedule,
    clusters: Vec<Rc<Cluster>>,
    /// The admin clients on this host, once they may have changed something.
    admins: Vec<Rc<Mutex<AdminClient>>>,
    clients: Vec<Rc<Client>>,
    /// Probes, bursts and the operator.
    tasks: Vec<JoinHandle<()>>,
}

impl Session {
    fn new(setup: Setup, failures: &UnboundedSender<Error>) -> Result<Self, Error> {
        let unreadable = |_| Error::Invalid("the scenario is from another version of sim".to_owned());
        let scenario = Scenario::parse("the scenario", &setup.scenario).map_err(unreadable)?;
        let cluster = |id: ClusterId| {
            let access = setup.access.get(usize::from(id.0)).cloned().unwrap_or_default();
            Cluster::new(&setup, &scenario, id, &access, failures.clone()).map(Rc::new)
        };
        let clusters = scenario.cluster_ids().map(cluster).collect::<Result<_, _>>()?;
        let schedule = Schedule::draw(&scenario, setup.seed);
        Ok(Self { setup, scenario, schedule, clusters, admins: Vec::new(), clients: Vec::new(), tasks: Vec::new() })
    }

    /// Returns the processes of a cluster that this observer runs or probes.
    fn own<'a>(&self, cluster: &'a Cluster) -> Vec<&'a Process> {
        let is_own = |process: &&Process| match process.kind {
            _ if process.is_server() => {
                observer_of(process.host, &cluster.scenario, &cluster.deployment) == self.setup.host
            }
            // A consumer next to the target cluster stands for the mirror.
            ProcessKind::Mirror { .. } => cluster.scenario.workload.admin == self.setup.host,
            _ => process.host == self.setup.host,
        };
        cluster.deployment.own().filter(is_own).collect()
    }

    /// Returns the clusters in which this observer has something to do.
    fn clusters(&self) -> Vec<Rc<Cluster>> {
        self.clusters.iter().filter(|cluster| !self.own(cluster).is_empty()).cloned().collect()
    }

    fn endpoint(&self, process: &Process) -> String {
        self.setup.endpoints.get(&process.name).cloned().unwrap_or_default()
    }

    async fn start(&mut self, survey: &Survey) -> Result<(), Error> {
        let reads_log = survey.reads_metadata_logs(&self.scenario);
        for cluster in self.clusters() {
            let log = survey.logs.get(&cluster.deployment.cluster).filter(|_| reads_log);
            for process in self.own(&cluster) {
                let cluster = Rc::clone(&cluster);
                let name = process.name.clone();
                let endpoint = self.endpoint(process);
                let asks_for_quorum = !reads_log && cluster.scenario.cluster.kafka.quorum.is_some();
                self.tasks.extend(match (&process.kind, log) {
                    (ProcessKind::Broker { broker }, _) => {
                        Some(spawn_local(probes::broker::watch(cluster, *broker, name, asks_for_quorum)))
                    }
                    (ProcessKind::Controller { .. }, Some(from)) => {
                        Some(spawn_local(probes::controller::watch(cluster, name, endpoint, *from)))
                    }
                    (ProcessKind::ZooKeeper { .. }, _) if survey.hidden_zookeeper.is_none() => {
                        Some(spawn_local(probes::zookeeper::watch(name, endpoint)))
                    }
                    _ => None,
                });
            }
            if cluster.scenario.workload.admin == self.setup.host {
                let admin = Rc::new(Mutex::new(AdminClient::new(Rc::clone(&cluster))));
                self.admins.push(Rc::clone(&admin));
                report("changes");
                if cluster.scenario.workload.topics > 0 {
                    admin.lock().await.create_topics().await?;
                }
            }
        }
        for cluster in self.clusters() {
            await_topics(&cluster, cluster.scenario.workload.all_topics().collect()).await?;
            for process in self.own(&cluster) {
                let Some(mut node) = external::client(&cluster.scenario, &cluster.deployment, process) else {
                    continue;
                };
                if let Node::Consumer(consumer) = &mut node {
                    *consumer = consumer.clone().closing_on_sigterm();
                }
                self.clients.push(Rc::new(Client::start(&cluster, process, node)));
            }
        }
        report("ready");
        self.read_mirrors().await
    }

    /// Starts a consumer of each mirror's remote topics, once MirrorMaker has created them.
    async fn read_mirrors(&mut self) -> Result<(), Error> {
        for (index, mirror) in self.scenario.mirrors.iter().enumerate() {
            let Some(cluster) = self.clusters.get(usize::from(mirror.to.0)) else { continue };
            let works = |it: &&Process| matches!(it.kind, ProcessKind::Mirror { mirror, .. } if mirror == index);
            let Some(worker) = self.own(cluster).into_iter().find(works) else { continue };
            let copies = self.scenario.mirrored(mirror).1;
            await_topics(cluster, copies.iter().map(|copy| copy.topic).collect()).await?;
            let consumer = Consumer::new(ConsumerSpec {
                config: Arc::new(ConsumerConfig {
                    auto_offset_reset: OffsetReset::Earliest,
                    ..ConsumerConfig::default()
                }),
                bootstrap: Arc::new(cluster.deployment.broker_addresses()),
                partitions: copies.into(),
                subscribed: Subscribed::Manually,
                start_after: Span::ZERO,
                end_offsets_every: None,
                defects: Default::default(),
            });
            self.clients.push(Rc::new(Client::start(cluster, worker, Node::Consumer(consumer))));
        }
        Ok(())
    }

    /// Starts the bursts and the operators' steps, whose times count from now.
    fn begin_faults(&mut self) {
        let start = Instant::now();
        for cluster in &self.clusters {
            let records = external::burst_records(&cluster.scenario, &cluster.deployment, &self.schedule);
            let clients: BTreeMap<ProcessId, _> = self.clients.iter().map(|it| (it.id, Rc::clone(it))).collect();
            self.tasks.push(spawn_local(async move {
                for (at, client) in records.into_iter().filter_map(|(at, id)| Some((at, clients.get(&id)?))) {
                    sleep_until(start + Duration::from_nanos(at.as_ns())).await;
                    client.burst();
                }
            }));
        }
        let (done, mut all_done) = unbounded_channel::<()>();
        for admin in &self.admins {
            let admin = Rc::clone(admin);
            let schedule = self.schedule.clone();
            let done = done.clone();
            self.tasks.push(spawn_local(async move {
                operate(&mut *admin.lock().await, &schedule, start).await;
                drop(done);
            }));
        }
        self.tasks.push(spawn_local(async move {
            all_done.recv().await;
            report("operated");
        }));
    }

    async fn stop(&mut self) {
        let is_drained = |client: &Rc<Client>| match &mut *client.node.borrow_mut() {
            Node::Producer(producer) => {
                producer.stop_sending();
                producer.is_drained()
            }
            _ => true,
        };
        let deadline = Instant::now() + STOP_TIMEOUT;
        while self.clients.iter().filter(|client| !is_drained(client)).count() > 0 && Instant::now() < deadline {
            sleep(RETRY_BACKOFF).await;
        }
        // An acknowledgement after the final read would look like a lost record.
        self.clients.iter().filter(|it| matches!(*it.node.borrow(), Node::Producer(_))).for_each(|it| it.task.abort());
        report("stopped");
    }

    async fn drain(&mut self) {
        sleep(SETTLE).await;
        let deadline = Instant::now() + DRAIN_TIMEOUT;
        for client in &self.clients {
            while Instant::now() < deadline && has_read_all(client).await != Ok(true) {
                sleep(RETRY_BACKOFF).await;
            }
        }
        for cluster in self.clusters() {
            for process in self.own(&cluster) {
                if let ProcessKind::Broker { broker } = process.kind
                    && let Err(error) = probes::broker::read_logs(&cluster, broker, &process.name).await
                {
                    report(&format!("note warning: the replicas of {} cannot be read: {error}", process.name));
                }
            }
        }
        self.tasks.iter().for_each(JoinHandle::abort);
        report("drained");
    }

    async fn clean_up(self) {
        self.tasks.iter().for_each(JoinHandle::abort);
        self.clients.iter().for_each(|client| client.deliver(In::Terminate));
        let deadline = Instant::now() + LEAVE_TIMEOUT;
        while Instant::now() < deadline && !self.clients.iter().all(|client| client.task.is_finished()) {
            sleep(RETRY_BACKOFF / 10).await;
        }
        self.clients.iter().for_each(|client| client.task.abort());
        for admin in &self.admins {
            let mut admin = admin.lock().await;
            let (remote, own): (Vec<_>, Vec<_>) = admin.cluster().topics().partition(|topic| topic.source().is_some());
            let mut left = admin.undo(own).await;
            if !remote.is_empty() {
                // MirrorMaker would create a remote topic again while its source exists.
                sleep(LEAVE_TIMEOUT * 2).await;
                left.extend(admin.undo(remote).await);
            }
            left.iter().for_each(|what| report(&format!("left {what}")));
            report("undone");
        }
    }
}

/// Waits until all partitions of these topics have a leader.
async fn await_topics(cluster: &Cluster, topics: Vec<Topic>) -> Result<(), Error> {
    retry(TOPICS_TIMEOUT, async || {
        let response = cluster.metadata(std::collections::BTreeSet::from_iter(&topics).into_iter().copied()).await?;
        response.topics.iter().try_for_each(|topic| {
            crate::error::check(topic.error_code, None)?;
            topic.partitions.iter().try_for_each(|partition| crate::error::check(partition.error_code, None))
        })
    })
    .await
}

/// Returns whether a client is no consumer, or has reached the end offsets that the leaders report.
async fn has_read_all(client: &Client) -> Result<bool, Error> {
    let positions: Vec<(TopicPartition, u64)> = match &*client.node.borrow() {
        Node::Consumer(it) => it.readable_partitions().map(|id| (id, it.position(id).unwrap_or(0))).collect(),
        _ => return Ok(true),
    };
    let ends = probes::broker::end_offsets(&client.cluster).await?;
    Ok(positions.iter().all(|(partition, position)| ends.get(partition).is_some_and(|end| position >= end)))
}

/// Runs the steps of the admin client's cluster in order.
async fn operate(admin: &mut AdminClient, schedule: &Schedule, start: Instant) {
    let cluster = admin.cluster();
    let mut runbook = Runbook::default();
    let mut has_stopped = false;
    for timed in schedule.faults.iter().filter(|timed| timed.cluster == cluster.deployment.cluster) {
        let Fault::Step(step) = &timed.fault else { continue };
        let fault = timed.id.0;
        let text = timed.text(&cluster.scenario);
        if has_stopped {
            let outcome = StepOutcome::Skipped;
            let detail = "an earlier step did not succeed".to_owned();
            see(RUN, Saw::StepEnds { fault, outcome, detail });
            continue;
        }
        sleep_until(start + Duration::from_nanos(timed.at.as_ns())).await;
        see(RUN, Saw::FaultBegins { fault, kind: timed.fault.kind().to_owned(), text: text.clone() });
        let (outcome, detail) = runbook.run(&step.operation, &cluster.scenario, admin).await;
        let result = if outcome == StepOutcome::Done { "done" } else { "failed" };
        let reason = if detail.is_empty() { String::new() } else { format!(": {detail}") };
        report(&format!("note   {:>8.3}  {text} {result}{reason}", start.elapsed().as_secs_f64()));
        see(RUN, Saw::StepEnds { fault, outcome, detail });
        see(RUN, Saw::FaultEnds { fault });
        has_stopped = outcome != StepOutcome::Done && !step.continue_on_error;
    }
}
