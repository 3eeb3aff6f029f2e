//! The history as it grows: every entry goes into the file, and a moment later before a jury, which tells how the cluster is.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use faultline_analysis::story::roles::Roles;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::kafka::znode::BROKER_IDS;
use faultline_types::observation::ZkRole;

use super::history::{Entry, Header, Phase, RUN, Saw};
use super::trial::{Bench, Trial};

/// Entries of several observers are put in order before they are looked at. None comes later than this.
const LATE_US: u64 = 1_000_000;

/// A history that is being written, and judged as it grows.
#[derive(Debug)]
pub struct Record {
    file: BufWriter<File>,
    trial: Trial,
    roles: Roles,
    /// What the jury has not seen, by time and then as it came.
    pending: BTreeMap<(u64, u64), Entry>,
    count: u64,
    /// End of the scenario's `phases.warm_up`, in microseconds since the epoch.
    warm_up_end_us: u64,
    zookeeper_serves: bool,
    /// The names of the brokers, if what is stored of them is taken for what they know.
    registered: BTreeMap<String, String>,
}

impl Record {
    /// Begins it in an empty file. `scenario` and `deployment` are those of the header.
    ///
    /// # Errors
    /// The file takes nothing.
    pub fn new(file: File, header: &Header, scenario: &Scenario, deployment: &Deployment) -> io::Result<Self> {
        let mut file = BufWriter::new(file);
        writeln!(file, "{}", serde_json::to_string(header)?)?;
        let trial = Trial::new(header, scenario, deployment, faultline_types::time::Instant::ZERO);
        Ok(Self {
            file,
            trial,
            roles: Roles::default(),
            pending: BTreeMap::new(),
            count: 0,
            warm_up_end_us: header.clock.began_us.saturating_add(scenario.phases.warm_up.as_ns() / 1_000),
            zookeeper_serves: false,
            registered: BTreeMap::new(),
        })
    }

    /// Nobody reads the brokers' logs: whose registration is in ZooKeeper is taken to know of it. One that does not is not found.
    #[must_use]
    pub fn with_registrations_from_store(mut self, deployment: &Deployment) -> Self {
        let path = |(id, process)| (format!("{BROKER_IDS}/{id}"), deployment.name(process).to_owned());
        self.registered = deployment.brokers().map(path).collect();
        self
    }

    /// Something was seen of a process just now.
    ///
    /// # Errors
    /// The file takes nothing.
    pub fn see(&mut self, of: &str, saw: Saw) -> io::Result<()> {
        self.take(Entry { at_us: now_us(), of: of.to_owned(), saw })
    }

    /// A phase of the run begins.
    ///
    /// # Errors
    /// The file takes nothing.
    pub fn enter(&mut self, phase: Phase) -> io::Result<()> {
        self.see(RUN, Saw::Phase(phase))
    }

    /// Takes what an observer wrote.
    ///
    /// # Errors
    /// The file takes nothing.
    pub fn take(&mut self, entry: Entry) -> io::Result<()> {
        writeln!(self.file, "{}", serde_json::to_string(&entry)?)?;
        self.count += 1;
        self.zookeeper_serves |= matches!(entry.saw, Saw::Role { role: ZkRole::Leading | ZkRole::Following, .. });
        let registered = match &entry.saw {
            Saw::Znode { path, created, data: Some(_), .. } => {
                let saw = Saw::Registered { epoch: created.0 as i64 };
                self.registered.get(path).map(|broker| Entry { at_us: entry.at_us, of: broker.clone(), saw })
            }
            _ => None,
        };
        self.pending.insert((entry.at_us, self.count), entry);
        registered.map_or(Ok(()), |entry| self.take(entry))
    }

    /// Shows the jury all that is complete.
    ///
    /// # Errors
    /// The file takes nothing.
    pub fn look(&mut self) -> io::Result<()> {
        let until = now_us() - LATE_US;
        let rest = self.pending.split_off(&(until, 0));
        for entry in std::mem::replace(&mut self.pending, rest).into_values() {
            self.trial.take(&entry, &mut |observed, _| self.roles.observe(observed));
        }
        self.trial.wait_until_us(until);
        // What was seen outlives whoever writes it.
        self.file.flush()
    }

    /// The jury, a second behind.
    pub fn bench(&mut self) -> &mut Bench {
        self.trial.bench()
    }

    /// Whether a ZooKeeper server has been seen to serve.
    pub fn zookeeper_serves(&self) -> bool {
        self.zookeeper_serves
    }

    /// Returns the rest of the scenario's `phases.warm_up`, which counts from the beginning of the history.
    pub(super) fn warm_up_left(&self) -> Duration {
        Duration::from_micros(self.warm_up_end_us.saturating_sub(now_us()))
    }

    /// Who fills which role.
    pub fn roles(&self) -> &Roles {
        &self.roles
    }

    /// Ends it, and says how many entries it has.
    ///
    /// # Errors
    /// The file takes nothing.
    pub fn finish(mut self) -> io::Result<u64> {
        self.file.flush()?;
        Ok(self.count)
    }
}

/// The wall clock, in microseconds since the epoch.
pub fn now_us() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_micros() as u64)
}
