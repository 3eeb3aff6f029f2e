//! The fault schedule: a scenario's explicit faults and its randomly generated ones, as one list.

use faultline_types::id::{ClusterId, FaultId};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::choice::Choice;
use crate::fault::{Fault, ProcessSelector, Victim};
use crate::scenario::Scenario;

/// Duration of a permanent fault (`for: forever`), which is never undone.
pub const FOREVER: Span = Span::MAX;

/// Faults ordered by start time. A replay file stores this, never the profile that generated it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schedule {
    /// The faults. Removing one does not change the ids of the others.
    pub faults: Vec<Timed>,
}

/// A fault and its time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timed {
    /// Its id within the run.
    pub id: FaultId,
    /// Its name in the scenario.
    pub name: Option<String>,
    /// Start time, relative to the end of the warm-up.
    pub at: Span,
    /// Duration; [`FOREVER`] for a permanent fault.
    pub duration: Span,
    /// The fault.
    pub fault: Fault,
    /// The cluster in which the fault's broker ids, ZooKeeper ids and roles are resolved.
    #[serde(default)]
    pub cluster: ClusterId,
}

/// A fault as specified in a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Planned {
    /// Its name in the scenario.
    pub name: Option<String>,
    /// Start time, relative to the end of the warm-up.
    pub at: Span,
    /// Duration; [`FOREVER`] for a permanent fault.
    pub duration: Span,
    /// The fault. If `choice` is set, this is a placeholder: one of the faults that the seed may choose.
    pub fault: Fault,
    /// The part that the seed decides.
    pub choice: Option<Choice>,
    /// The cluster in which the fault's broker ids, ZooKeeper ids and roles are resolved.
    #[serde(default)]
    pub cluster: ClusterId,
}

impl Planned {
    /// Creates an unnamed fault without random choices.
    pub fn new(at: Span, duration: Span, fault: Fault) -> Self {
        Self { name: None, at, duration, fault, choice: None, cluster: ClusterId::default() }
    }

    /// Creates a fault that is never undone. `at` is its start time, relative to the end of the warm-up.
    pub fn permanent(at: Span, fault: Fault) -> Self {
        Self::new(at, FOREVER, fault)
    }

    /// Returns whether the fault is never undone.
    pub fn is_permanent(&self) -> bool {
        self.duration == FOREVER
    }

    /// Returns the time at which the fault ends, since the end of the warm-up; [`FOREVER`] if it is permanent.
    pub fn end(&self) -> Span {
        self.at + self.duration
    }

    /// Returns the time of the fault's last event: its end, or its beginning if it is permanent.
    pub fn last_event(&self) -> Span {
        if self.is_permanent() { self.at } else { self.end() }
    }

    /// Returns whether the fault's targets are relative to a cluster: by `broker.id`, `myid` or role.
    pub fn names_by_cluster(&self) -> bool {
        let is_own = |process: &ProcessSelector| !matches!(process, ProcessSelector::Process(_));
        let chosen = match &self.choice {
            Some(Choice::Processes { any, .. }) => any.of.iter().any(is_own),
            Some(Choice::Hosts { any, .. }) => any.of.iter().filter_map(|host| host.process()).any(|p| is_own(&p)),
            Some(Choice::From(any) | Choice::To(any)) => {
                any.of.iter().filter_map(|place| place.process()).any(|process| is_own(&process))
            }
            Some(Choice::Split { hosts, .. }) => hosts.is_empty(),
            None => false,
        };
        let is_of_all = matches!(self.fault.victim(), Victim::Cluster | Victim::Servers(_));
        chosen || is_of_all || self.fault.clone().processes_mut().into_iter().any(|process| is_own(process))
    }
}

impl Timed {
    /// Returns whether the fault is never undone.
    pub fn is_permanent(&self) -> bool {
        self.duration == FOREVER
    }

    /// Returns the time at which the fault ends, since the end of the warm-up; [`FOREVER`] if it is permanent.
    pub fn end(&self) -> Span {
        self.at + self.duration
    }

    /// Returns the time of the fault's last event: its end, or its beginning if it is permanent.
    pub fn last_event(&self) -> Span {
        if self.is_permanent() { self.at } else { self.end() }
    }

    /// Converts the fault to an unnamed scenario entry.
    pub fn planned(&self) -> Planned {
        Planned { cluster: self.cluster, ..Planned::new(self.at, self.duration, self.fault.clone()) }
    }

    /// Returns the fault's description, prefixed with its name if it has one: `wan: cut london <-> frankfurt`.
    pub fn text(&self, scenario: &Scenario) -> String {
        let text = match scenario.cluster_id == self.cluster {
            true => self.fault.text(scenario),
            false => self.fault.text(&scenario.seen_from(self.cluster)),
        };
        self.name.as_ref().map_or(text.clone(), |name| format!("{name}: {text}"))
    }
}

impl Schedule {
    /// Builds the schedule for `seed` from the scenario's explicit faults and its chaos profile.
    pub fn draw(scenario: &Scenario, seed: u64) -> Self {
        Self::generate_and_adjust(scenario, seed, |_| {})
    }

    /// Like [`Schedule::draw`]; `adjust` may change the faults of the chaos profile.
    pub(crate) fn generate_and_adjust(scenario: &Scenario, seed: u64, adjust: impl FnOnce(&mut Vec<Planned>)) -> Self {
        let own = (0..).zip(&scenario.faults);
        let mut planned: Vec<Planned> =
            own.flat_map(|(number, planned)| planned.draw(scenario, seed, number)).collect();
        if let Some(profile) = &scenario.chaos {
            let mut generated = profile.draw(scenario, seed);
            adjust(&mut generated);
            planned.extend(generated);
        }
        Self::new(planned)
    }

    /// Numbers the faults by start time, keeping the given order for ties. Random choices must already be resolved.
    pub fn new(mut planned: Vec<Planned>) -> Self {
        planned.sort_by_key(|fault| fault.at);
        let number = |(index, Planned { name, at, duration, fault, cluster, .. })| Timed {
            id: FaultId(index as u32),
            name,
            at,
            duration,
            fault,
            cluster,
        };
        Self { faults: planned.into_iter().enumerate().map(number).collect() }
    }

    /// Returns the scenario with exactly these faults and no chaos profile, so that its file lists every fault.
    #[must_use]
    pub fn written_into(&self, scenario: &Scenario) -> Scenario {
        let planned = |timed: &Timed| Planned { name: timed.name.clone(), ..timed.planned() };
        Scenario { faults: self.faults.iter().map(planned).collect(), chaos: None, ..scenario.clone() }
    }

    /// Returns the time of the last fault event, since the end of the warm-up. Only permanent faults are active after
    /// it.
    pub fn end(&self) -> Span {
        self.faults.iter().map(Timed::last_event).max().unwrap_or(Span::ZERO)
    }
}
