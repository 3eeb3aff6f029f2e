//! ListGroups, DescribeGroups and DeleteGroups.

use std::sync::Arc;

use faultline_types::id::Group;
use faultline_types::kafka::tools::GroupDescription;
use faultline_types::observation::GroupState;

use super::load::Role;
use super::messages::{CoordinatorRecord, DescribedGroup};
use super::state::GroupMetadata;
use super::{GroupCoordinator, Host, Pending};
use crate::kafka::protocol::ErrorCode;

impl GroupCoordinator {
    /// Describes one group, or all groups of this coordinator. An unknown group has no entry.
    pub(super) fn describe(&self, only: Option<&Group>) -> Result<Arc<[DescribedGroup]>, ErrorCode> {
        match only {
            Some(name) => self.check(name)?,
            None if self.partitions.values().any(|role| *role == Role::Loading) => {
                return Err(ErrorCode::CoordinatorLoadInProgress);
            }
            None => {}
        }
        let describe = |(name, group): (&Group, &GroupMetadata)| DescribedGroup {
            state: group.state(),
            metadata: match &group.consumer {
                Some(group) => group.described(&self.config),
                None => group.stored(name.clone(), &group.assignments()),
            },
        };
        Ok(self.groups.iter().filter(|(name, _)| only.is_none_or(|only| only == *name)).map(describe).collect())
    }

    /// Like [`Self::describe`], with each group in the terms of its own protocol.
    pub(in crate::kafka) fn describe_by_protocol(
        &self,
        only: Option<&Group>,
    ) -> Result<Vec<GroupDescription>, ErrorCode> {
        let describe = |it: &DescribedGroup| match &self.groups[&it.metadata.group].consumer {
            Some(group) => GroupDescription::Consumer(Arc::clone(&group.state)),
            None => GroupDescription::Classic(it.clone()),
        };
        Ok(self.describe(only)?.iter().map(describe).collect())
    }

    /// Deletes an empty group with its offsets (`handleDeleteGroups`).
    pub(super) fn delete(&mut self, host: &mut Host<'_, '_>, name: &Group) -> Result<(), ErrorCode> {
        self.check(name)?;
        if self.groups.get(name).ok_or(ErrorCode::GroupIdNotFound)?.state() != GroupState::Empty {
            return Err(ErrorCode::NonEmptyGroup);
        }
        self.groups.remove(name);
        self.observe_deletion(host, name);
        let partition = self.partition_of(name);
        let record = CoordinatorRecord::GroupTombstone(name.clone());
        self.appends.append(host, &self.config, partition, [record].into(), Pending::Nothing);
        Ok(())
    }
}
