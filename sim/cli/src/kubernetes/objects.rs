//! The fields of Kubernetes objects that a campaign reads.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::manifest::CONTAINER;

#[derive(Debug, Deserialize)]
pub(super) struct List<T> {
    pub(super) items: Vec<T>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Metadata {
    pub(super) name: String,
    pub(super) namespace: String,
    pub(super) uid: String,
    pub(super) annotations: BTreeMap<String, String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Condition {
    #[serde(rename = "type")]
    kind: String,
    status: String,
    pub(super) message: String,
}

fn condition<'a>(conditions: &'a [Condition], kind: &str, status: &str) -> Option<&'a Condition> {
    conditions.iter().find(|condition| condition.kind == kind && condition.status == status)
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Job {
    pub(super) metadata: Metadata,
    pub(super) spec: JobSpec,
    status: JobStatus,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct JobSpec {
    pub(super) parallelism: u64,
    pub(super) suspend: bool,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct JobStatus {
    conditions: Vec<Condition>,
}

impl Job {
    /// Returns whether every index has succeeded.
    pub(super) fn is_complete(&self) -> bool {
        condition(&self.status.conditions, "Complete", "True").is_some()
    }

    /// Returns the condition that explains why the Job has failed, if it has.
    pub(super) fn failure(&self) -> Option<&Condition> {
        condition(&self.status.conditions, "Failed", "True")
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Pod {
    pub(super) metadata: Metadata,
    pub(super) status: PodStatus,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct PodStatus {
    pub(super) phase: Phase,
    /// Reason of a failure outside the containers, such as the kubelet's refusal to admit the pod.
    pub(super) reason: String,
    pub(super) message: String,
    conditions: Vec<Condition>,
    container_statuses: Vec<ContainerStatus>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
pub(super) enum Phase {
    #[default]
    Pending,
    Running,
    Succeeded,
    Failed,
    #[serde(other)]
    Unknown,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct ContainerStatus {
    name: String,
    state: ContainerState,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct ContainerState {
    waiting: Option<Detail>,
    terminated: Option<Detail>,
}

/// Details of a waiting or terminated container.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Detail {
    pub(super) reason: String,
    pub(super) message: String,
    pub(super) exit_code: i32,
}

impl Pod {
    /// Returns the pod's completion index.
    pub(super) fn index(&self) -> Option<&str> {
        self.metadata.annotations.get("batch.kubernetes.io/job-completion-index").map(String::as_str)
    }

    /// Returns the condition that explains why no node takes the pod.
    pub(super) fn unschedulable(&self) -> Option<&Condition> {
        condition(&self.status.conditions, "PodScheduled", "False")
    }

    /// Returns the condition that explains why the pod was evicted or preempted.
    pub(super) fn disruption(&self) -> Option<&Condition> {
        condition(&self.status.conditions, "DisruptionTarget", "True")
    }

    pub(super) fn waiting(&self) -> Option<&Detail> {
        self.state()?.waiting.as_ref()
    }

    pub(super) fn terminated(&self) -> Option<&Detail> {
        self.state()?.terminated.as_ref()
    }

    fn state(&self) -> Option<&ContainerState> {
        self.status.container_statuses.iter().find(|status| status.name == CONTAINER).map(|status| &status.state)
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Event {
    pub(super) reason: String,
    pub(super) message: String,
}
