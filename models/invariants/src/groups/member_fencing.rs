//! G-MEMBER-FENCING-CORRECT: a coordinator expires a member only after a full session timeout without a heartbeat.
//! It fences a static member only if another has replaced it, and a KIP-848 member neither for joining nor for one lost
//! response.
//!
//! The timeout is measured on the coordinator's clock, because sessions expire by its host's `System.nanoTime`
//! (`SystemTimer.add`), which may run fast or slow. The check allows for nothing else: it uses the observed time of the
//! last heartbeat, not the time that the coordinator stores.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::kafka::group::consumer::ConsumerHeartbeat;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::{Observation, RemovalReason};
use faultline_types::time::{Instant, Span};

use super::lost_group_records;
use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-10284, KAFKA-19233; GroupCoordinator.onExpireHeartbeat, DelayedHeartbeat";

/// `Time.hiResClockMs` truncates both timestamps to whole milliseconds.
const RESOLUTION: Span = Span::from_ms(1);

/// The time of each member's last contact with each coordinator, on the coordinator's clock.
#[derive(Clone, Debug, Default)]
pub(super) struct MemberFencing {
    last_contact: ChunkedMap<(ProcessId, Group, MemberId), Instant>,
    /// Each KIP-848 member's epoch after its last heartbeat at a coordinator, and after the one before.
    epochs: ChunkedMap<(ProcessId, MemberId), (i32, Option<i32>)>,
    /// The highest leader epoch at which each offsets partition was loaded.
    loaded: ChunkedMap<TopicPartition, i32>,
    /// That epoch when each member first got an assignment. Its id had been stored by then.
    stored_by: ChunkedMap<MemberId, i32>,
    /// The members that a coordinator has removed or replaced.
    dropped: ChunkedSet<MemberId>,
}

impl MemberFencing {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::MemberHeard { group, member, clock, .. } => {
                self.last_contact.insert((views.process, group.clone(), *member), *clock);
            }
            Observation::CoordinatorLoaded { partition, leader_epoch, .. } => {
                let loaded = self.loaded.entry(*partition).or_default();
                *loaded = (*loaded).max(*leader_epoch);
                self.epochs.retain(|(coordinator, _), _| *coordinator != views.process);
            }
            Observation::Assigned { group, member, .. } => {
                let loaded = self.loaded.get(&views.roster.config.offsets_partition(group));
                self.stored_by.entry(*member).or_insert(loaded.copied().unwrap_or(0));
            }
            Observation::Membership { group, event } => self.on_membership(group, event, views, check_log),
            Observation::MemberRemoved { group, member, reason, clock } => {
                self.dropped.insert(*member);
                let last_contact = self.last_contact.remove(&(views.process, group.clone(), *member));
                let timeout = views.roster.config.group(group).map(|group_info| group_info.min_session_timeout);
                let (RemovalReason::SessionTimeout, Some(timeout)) = (*reason, timeout) else { return };
                check_log.record_checks(Invariant::MemberFencing, 1);
                let Some(last_contact) =
                    last_contact.filter(|last_contact| *clock - *last_contact + RESOLUTION <= timeout)
                else {
                    return;
                };
                check_log.record_violation(Invariant::MemberFencing, None, views.at, views.process, || {
                    let silent = *clock - last_contact;
                    let what = format!("group {group}: member {member} was expired before its session timed out");
                    (
                        what,
                        format!("last contact {silent} earlier on the coordinator's clock; session timeout {timeout}"),
                    )
                });
            }
            _ => {}
        }
    }

    fn on_membership(&mut self, group: &Group, event: &MembershipEvent, views: Views<'_>, check_log: &mut CheckLog) {
        let (member, permit, mistake) = match event {
            MembershipEvent::Heartbeat { member, epoch, clock } => {
                self.last_contact.insert((views.process, group.clone(), *member), *clock);
                let before = self.epochs.get(&(views.process, *member)).map(|(last, _)| *last);
                self.epochs.insert((views.process, *member), (*epoch, before));
                return;
            }
            MembershipEvent::StaticJoin { replaced, .. } => return self.dropped.extend(replaced),
            // A deposed coordinator may not know the id.
            MembershipEvent::InstanceFenced { leader_epoch, member } => {
                let must_know = self.stored_by.get(member).is_some_and(|stored_by| leader_epoch >= stored_by);
                let is_wrong = must_know && !self.dropped.contains(member);
                (
                    member,
                    lost_group_records(group, views),
                    is_wrong.then_some("although no other member had replaced it"),
                )
            }
            MembershipEvent::EpochFenced { member, epoch: ConsumerHeartbeat::JOIN, .. } => {
                (member, None, Some("when it joined with epoch 0"))
            }
            MembershipEvent::EpochFenced { member, epoch, unrevoked } => {
                let known = self.epochs.get(&(views.process, *member));
                let is_wrong = unrevoked.is_empty() && known.is_some_and(|(_, before)| *before == Some(*epoch));
                (member, None, is_wrong.then_some("after one lost response"))
            }
            _ => return,
        };
        check_log.record_checks(Invariant::MemberFencing, 1);
        if let Some(mistake) = mistake {
            check_log.record_violation(Invariant::MemberFencing, permit, views.at, views.process, || {
                (format!("group {group}: member {member} was fenced {mistake}"), format!("coordinator {}", views.who()))
            });
        }
    }

    pub(super) fn forget(&mut self, process: ProcessId) {
        self.last_contact.retain(|(coordinator, ..), _| *coordinator != process);
    }
}
