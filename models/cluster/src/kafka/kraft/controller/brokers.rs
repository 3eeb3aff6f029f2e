//! Registration, heartbeats and fencing of brokers.

use faultline_types::defect::Defect;
use faultline_types::id::BrokerId;

use super::heartbeats::Control;
use super::{Io, QuorumController, answer};
use crate::kafka::kraft::messages::{BrokerHeartbeat, BrokerRegistration, HeartbeatAnswer};
use crate::kafka::kraft::records::Record;
use crate::kafka::protocol::{ErrorCode, Origin, Response};

impl QuorumController {
    /// `ClusterControlManager.registerBroker`. Rejects a new incarnation while the previous one has a live session.
    pub(super) fn register(
        &mut self,
        io: &mut Io<'_, '_>,
        origin: Origin,
        request: BrokerRegistration,
        is_zk_broker: bool,
    ) {
        if let Err(error) = self.check_mode(is_zk_broker) {
            return answer(io.ctx, origin, Response::BrokerRegistration(Err(error)));
        }
        let Some(active) = &mut self.active else { return };
        let BrokerRegistration { broker, incarnation, clean_since, supported } = request;
        // `processRegistrationFeature`: a binary that lacks the finalised level cannot register.
        if active.image.metadata_version() > Some(supported.0.unwrap_or(self.rules.formatted_version)) {
            return answer(io.ctx, origin, Response::BrokerRegistration(Err(ErrorCode::UnsupportedVersion)));
        }
        let known = active.image.broker(broker).copied();
        let is_new = known.is_none_or(|known| known.incarnation != incarnation);
        if is_new && known.is_some() && active.heartbeats.has_session(broker, io.ctx.now) {
            let refusal = Response::BrokerRegistration(Err(ErrorCode::DuplicateBrokerRegistration));
            return answer(io.ctx, origin, refusal);
        }
        let mut records = Vec::new();
        let (broker_epoch, fenced, shutting_down) = match known.filter(|_| !is_new) {
            Some(known) => (known.broker_epoch, known.fenced, known.shutting_down),
            None => (io.raft.next_offset() as i64, true, false),
        };
        active.heartbeats.register(broker, fenced, is_new);
        // A broker that cannot prove a clean shutdown may have lost records (KIP-966). Even after a clean shutdown, the
        // controller may not have noticed yet that the broker was gone.
        let is_unclean = known.is_none_or(|known| clean_since != Some(known.broker_epoch));
        if is_new && is_unclean && self.rules.eligible_replicas {
            if self.lists_deleted_topic(broker) {
                return self.fail(io, origin, Response::BrokerRegistration(Err(ErrorCode::UnknownServerError)));
            }
            records.extend(self.after_unclean_stop(broker));
        } else if is_new {
            records.extend(self.without(broker));
        }
        records.push(Record::RegisterBroker { broker, broker_epoch, incarnation, fenced, shutting_down });
        records.extend(is_zk_broker.then_some(Record::ZkBroker(broker)));
        records.extend(supported.0.map(|supported| Record::SupportedVersion { broker, supported }));
        self.write(io, records, Some((origin, Response::BrokerRegistration(Ok(broker_epoch)))));
        self.schedule_fencing(io.ctx);
    }

    /// `ReplicationControlManager.processBrokerHeartbeat`.
    pub(super) fn heartbeat(&mut self, io: &mut Io<'_, '_>, origin: Origin, beat: BrokerHeartbeat) {
        let broker = beat.broker;
        let known = self.image().broker(broker).copied();
        let Some(known) = known.filter(|known| known.broker_epoch == beat.broker_epoch) else {
            return answer(io.ctx, origin, Response::BrokerHeartbeat(Err(ErrorCode::StaleBrokerEpoch)));
        };
        let Some(active) = &self.active else { return };
        let broker_epoch = known.broker_epoch;
        // The broker only needs to have read up to its own registration (KAFKA-13959).
        let registered = if self.defects.has(Defect::UnfenceNeedsLogEnd) {
            self.committed_to.saturating_sub(1)
        } else {
            known.offset
        };
        let leads = || active.image.partitions().any(|(_, partition)| partition.state.leader == Some(broker));
        let (before, next) = active.heartbeats.next(&beat, registered, leads);
        let mut records = Vec::new();
        if before != next {
            match next {
                Control::Fenced | Control::ShutDownNow => records = self.fencing(broker, broker_epoch),
                Control::Unfenced => {
                    records.push(change(broker, broker_epoch, Some(false), false));
                    records.extend(self.handle_broker_unfenced(broker, &beat.offline_replicas));
                }
                Control::ShuttingDown => {
                    if !known.shutting_down {
                        records.push(change(broker, broker_epoch, None, true));
                    }
                    records.extend(self.without(broker));
                }
            }
        }

        let offline = self.after_log_dir_failure(broker, &beat.offline_replicas);
        let has_lost_directory = !offline.is_empty();
        self.extend_batch(&mut records, offline);

        let is_fenced = matches!(next, Control::Fenced | Control::ShutDownNow);
        if let Some(active) = &mut self.active {
            // A change of the registration erases the offset (`replayRegistrationChange`), so the controlled shutdowns
            // of other brokers wait for this one's next heartbeat.
            let offset = if before != next || has_lost_directory { -1 } else { beat.metadata_offset };
            active.heartbeats.touch(broker, is_fenced, offset, io.ctx.now);
        }
        let response = HeartbeatAnswer {
            is_caught_up: beat.metadata_offset >= registered as i64,
            is_fenced,
            should_shut_down: next == Control::ShutDownNow,
        };
        let last = self.write(io, records, Some((origin, Response::BrokerHeartbeat(Ok(response)))));
        if let (Control::ShuttingDown, Some(last), Some(active)) = (next, last, &mut self.active) {
            active.heartbeats.shuts_down(broker, last as i64);
        }
        self.schedule_fencing(io.ctx);
    }

    /// `maybeFenceOneStaleBroker`: fences one broker at a time, so that each change builds on the previous one. With
    /// [`Defect::ConcurrentExpirations`], fences all stale brokers at once (`fenceStaleBrokers`). Returns whether any
    /// was fenced.
    pub(super) fn fence_one(&mut self, io: &mut Io<'_, '_>) -> bool {
        let mut records = Vec::new();
        while let Some(active) = &mut self.active
            && let Some(broker) = active.heartbeats.stale(io.ctx.now, io.ctx.random)
        {
            active.heartbeats.fence(broker);
            if let Some(broker_epoch) = active.image.broker(broker).map(|known| known.broker_epoch) {
                records.extend(self.fencing(broker, broker_epoch));
            }
            if !self.defects.has(Defect::ConcurrentExpirations) {
                break;
            }
        }
        let fenced = !records.is_empty();
        self.write(io, records, None);
        fenced
    }

    /// `handleBrokerFenced`: returns the partition changes followed by the fencing record.
    fn fencing(&self, broker: BrokerId, broker_epoch: i64) -> Vec<Record> {
        let mut records = self.without(broker);
        records.push(change(broker, broker_epoch, Some(true), false));
        records
    }
}

fn change(broker: BrokerId, broker_epoch: i64, fenced: Option<bool>, shutting_down: bool) -> Record {
    Record::BrokerChange { broker, broker_epoch, fenced, shutting_down }
}
