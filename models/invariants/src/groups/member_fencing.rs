//! G-MEMBER-FENCING-CORRECT: a coordinator expires a member only after a full session timeout without a heartbeat.
//! Static members are not modelled.
//!
//! The timeout is measured on the coordinator's clock, because sessions expire by its host's `System.nanoTime`
//! (`SystemTimer.add`), which may run fast or slow. The check allows for nothing else: it uses the observed time of the
//! last heartbeat, not the time that the coordinator stores.

use std::collections::BTreeMap;

use faultline_types::id::{Group, MemberId, ProcessId};
use faultline_types::observation::{Observation, RemovalReason};
use faultline_types::time::{Instant, Span};

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-10284; GroupCoordinator.onExpireHeartbeat, DelayedHeartbeat";

/// `Time.hiResClockMs` truncates both timestamps to whole milliseconds.
const RESOLUTION: Span = Span::from_ms(1);

/// The time of each member's last contact with each coordinator, on the coordinator's clock.
#[derive(Clone, Debug, Default)]
pub(super) struct MemberFencing {
    last_contact: BTreeMap<(ProcessId, Group, MemberId), Instant>,
}

impl MemberFencing {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::MemberHeard { group, member, clock, .. } => {
                self.last_contact.insert((views.process, group.clone(), *member), *clock);
            }
            Observation::MemberRemoved { group, member, reason, clock } => {
                let last_contact = self.last_contact.remove(&(views.process, group.clone(), *member));
                let timeout = views.roster.facts.group(group).map(|facts| facts.session_timeout);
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

    pub(super) fn forget(&mut self, process: ProcessId) {
        self.last_contact.retain(|(coordinator, ..), _| *coordinator != process);
    }
}
