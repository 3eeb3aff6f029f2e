//! The rules by which a member gives up its partitions when it cannot reach the coordinator. The Java client has none,
//! and neither does any client with `group.protocol=consumer`: they read on until a coordinator rejects them.

use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::time::{Instant, Span};

use super::KafkaConsumer;
use super::member::{Member, Stage};
use crate::messages::Ctx;

/// Failed heartbeats that end a sarama session: the first, and `Metadata.Retry.Max` more (`heartbeatLoop`).
const SARAMA_ATTEMPTS: u32 = 4;

impl KafkaConsumer {
    /// Returns the time at which the member gives up its partitions unless the coordinator responds.
    pub(super) fn gives_up_at(&self, member: &Member) -> Option<Instant> {
        let is_parked = matches!(member.stage, Stage::Joining(_));
        if member.assigned.is_empty() || member.rebalancing == Rebalancing::Consumer || is_parked {
            return None;
        }
        let config = &self.spec.config;
        let ms = |ms: u32| Span::from_ms(ms.into());
        let patience = match config.client {
            ClientProfile::Java => return None,
            // `rd_kafka_cgrp_session_timeout_check`.
            ClientProfile::Librdkafka => ms(config.session_timeout_ms),
            // The next heartbeat is retried for the session timeout, and its last attempt runs to its end.
            ClientProfile::FranzGo => {
                ms(config.heartbeat_interval_ms) + ms(config.session_timeout_ms) + ms(config.request_timeout_ms)
            }
            ClientProfile::Sarama if member.failures >= SARAMA_ATTEMPTS => Span::ZERO,
            // An attempt that gets no response fails after the request timeout.
            ClientProfile::Sarama => {
                ms(config.heartbeat_interval_ms) + ms(config.request_timeout_ms) * SARAMA_ATTEMPTS.into()
            }
        };
        Some(member.confirmed + patience)
    }

    /// Gives up all partitions as lost. Only librdkafka also drops its member id.
    pub(super) fn give_up(&mut self, ctx: &mut Ctx<'_>, member: &mut Member) {
        member.forget_generation(self.spec.config.client != ClientProfile::Librdkafka);
        self.revoke(ctx, member);
    }
}
