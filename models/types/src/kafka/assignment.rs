//! A partition's replica assignment, including a reassignment in progress (KIP-455).

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::BrokerId;

/// The replicas of a partition (`ReplicaAssignment`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Assignment {
    /// All replicas, preferred leader first. During a reassignment these are the target replicas, followed by those
    /// that are being removed.
    pub replicas: Arc<[BrokerId]>,
    /// Replicas that a reassignment is adding.
    pub adding: Arc<[BrokerId]>,
    /// Replicas that a reassignment is removing.
    pub removing: Arc<[BrokerId]>,
}

impl Assignment {
    /// Creates an assignment without a reassignment in progress.
    pub fn settled(replicas: impl Into<Arc<[BrokerId]>>) -> Self {
        Self { replicas: replicas.into(), ..Self::default() }
    }

    /// Creates the assignment of a partition that moves from the replicas `from` to `target`.
    pub fn moving(from: &[BrokerId], target: &[BrokerId]) -> Self {
        let removing = except(from, target);
        Self {
            replicas: target.iter().chain(removing.iter()).copied().collect(),
            adding: except(target, from),
            removing,
        }
    }

    /// Returns whether a reassignment is in progress.
    pub fn is_moving(&self) -> bool {
        !self.adding.is_empty() || !self.removing.is_empty()
    }

    /// Returns the replicas that remain if the reassignment is cancelled.
    pub fn original(&self) -> Arc<[BrokerId]> {
        except(&self.replicas, &self.adding)
    }

    /// Returns the replicas that remain when the reassignment completes.
    pub fn target(&self) -> Arc<[BrokerId]> {
        except(&self.replicas, &self.removing)
    }
}

/// Returns the brokers of `list` that are not in `others`, in order.
pub fn except(list: &[BrokerId], others: &[BrokerId]) -> Arc<[BrokerId]> {
    list.iter().copied().filter(|broker| !others.contains(broker)).collect()
}

/// Returns whether `replicas` is a valid replica list: not empty, and without duplicates.
pub fn is_valid(replicas: &[BrokerId]) -> bool {
    !replicas.is_empty() && (1..replicas.len()).all(|at| !replicas[..at].contains(&replicas[at]))
}

#[test]
fn a_reassignment_lists_the_target_first() {
    let ids = |ids: &[i32]| ids.iter().copied().map(BrokerId).collect::<Arc<[_]>>();
    let moving = Assignment::moving(&ids(&[1, 2, 3]), &ids(&[4, 2]));
    assert_eq!(moving, Assignment { replicas: ids(&[4, 2, 1, 3]), adding: ids(&[4]), removing: ids(&[1, 3]) });
    assert_eq!((moving.original(), moving.target()), (ids(&[2, 1, 3]), ids(&[4, 2])));
    assert!(!Assignment::moving(&ids(&[1, 2]), &ids(&[2, 1])).is_moving());
    assert_eq!([&[1, 2][..], &[], &[1, 2, 1]].map(|list| is_valid(&ids(list))), [true, false, false]);
}
