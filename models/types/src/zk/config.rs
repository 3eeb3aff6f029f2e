//! The `zoo.cfg` settings and system properties that matter during a network partition.

use crate::draw::Draw::{Always, Between, Coupled};
use crate::draw::{HARMFUL, SUPERSEDED};
use crate::options::{OptionValue, options};
use crate::random::Random;
use crate::time::Span;

options! {
    /// The properties of a ZooKeeper server. Times are in milliseconds and limits in ticks. The defaults come from
    /// `zoo_sample.cfg` where the code has none (`initLimit`, `syncLimit`) or a different one (`tickTime` is 3000 in
    /// `QuorumPeerConfig`, but 2000 in the sample file that most deployments start from).
    pub struct ZooKeeperConfig {
        /// Length of a tick, which is the unit of `initLimit`, `syncLimit` and session expiry.
        tick_time: u32 = 2000, "tickTime" in 1..=3_600_000 => Always(&[2_000, 2_000, 1_000, 3_000]);
        /// Ticks a follower may take to connect and synchronise.
        init_limit: u32 = 10, "initLimit" in 1..=1_000_000 => Coupled;
        /// Ticks without a packet after which leader and follower disconnect.
        sync_limit: u32 = 5, "syncLimit" in 1..=1_000_000 => Coupled;
        /// Lower bound of session timeouts; default 2 ticks.
        min_session_timeout: Option<u32> = None, "minSessionTimeout" => SUPERSEDED;
        /// Upper bound of session timeouts; default 20 ticks.
        max_session_timeout: Option<u32> = None, "maxSessionTimeout" => SUPERSEDED;
        /// Connect timeout of election connections.
        cnx_timeout: u32 = 5000, "cnxTimeout" in 1..=3_600_000 => Between(1_500, 10_000);
        /// Committed requests kept in memory for DIFF.
        commit_log_count: u32 = 500, "commitLogCount" in 1..=1_000_000 => Always(&[500, 500, 20]);
        /// Ticks for connecting to a leader; 0 means `initLimit`.
        connect_to_learner_master_limit: u32 = 0, "connectToLearnerMasterLimit" in 0..=1_000_000 => Between(2, 10);
        /// Transactions between snapshots.
        snap_count: u32 = 100_000, "snapCount" in 2..=2_000_000_000 => Always(&[100_000, 100_000, 200]);
        /// Whether the log is fsynced before it is acknowledged.
        force_sync: YesNo = YesNo(true), "forceSync" => HARMFUL;
        /// Initial interval before an election notification is resent.
        min_notification_interval: u32 = 200, "zookeeper.fastleader.minNotificationInterval" in 1..=3_600_000
            => Between(100, 1_000);
        /// Longest interval between re-sends.
        max_notification_interval: u32 = 60_000, "zookeeper.fastleader.maxNotificationInterval" in 1..=3_600_000
            => Between(2_000, 60_000);
        /// Pause between attempts to connect to the leader.
        leader_connect_delay_during_retry_ms: u32 = 100, "leaderConnectDelayDuringRetryMs" in 0..=3_600_000
            => Between(100, 1_000);
        /// Outstanding requests above which a server stops reading from clients.
        global_outstanding_limit: u32 = 1000, "globalOutstandingLimit" in 1..=1_000_000_000 => Between(10, 200);
    }
}

/// `yes` or `no`, as `forceSync` is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct YesNo(pub bool);

impl crate::options::OptionValue for YesNo {
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim() {
            "yes" => Ok(Self(true)),
            "no" => Ok(Self(false)),
            _ => Err("yes or no".to_owned()),
        }
    }

    fn show(&self) -> String {
        if self.0 { "yes" } else { "no" }.to_owned()
    }
}

impl ZooKeeperConfig {
    /// `tickTime`.
    pub fn tick(&self) -> Span {
        Span::from_ms(u64::from(self.tick_time))
    }

    /// `initLimit` ticks.
    pub fn init_limit_span(&self) -> Span {
        self.tick() * u64::from(self.init_limit)
    }

    /// `syncLimit` ticks.
    pub fn sync_limit_span(&self) -> Span {
        self.tick() * u64::from(self.sync_limit)
    }

    /// Returns the actual timeout of a socket read whose `SO_TIMEOUT` is `limit`. Java waits in `poll`, and Linux lets
    /// that timer fire up to 0.1 % late, at most 100 ms (`select_estimate_accuracy`), unless the CPU core wakes
    /// earlier. In a measurement on a busy machine, 40 waits of 10 s each ended 6.5 to 10.2 ms late.
    pub fn read_timeout(limit: Span, random: &mut Random) -> Span {
        let slack = (limit / 1_000).min(Span::from_ms(100)).as_ns() / 2;
        limit + Span::from_ns(slack + random.below(slack.max(1)))
    }

    /// Returns the session timeout granted for a requested one (`ZooKeeperServer.processConnectRequest`).
    pub fn negotiate(&self, requested: Span) -> Span {
        let low = self.min_session_timeout.map_or(self.tick() * 2, |ms| Span::from_ms(ms.into()));
        let high = self.max_session_timeout.map_or(self.tick() * 20, |ms| Span::from_ms(ms.into()));
        requested.max(low).min(high.max(low))
    }
}

/// `zookeeper.clientCnxnSocket`. The two differ in what is sent before the session is confirmed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum ClientCnxnSocket {
    /// `ClientCnxnSocketNIO`: nothing follows the ConnectRequest until it is answered, and closing takes 100 ms.
    #[default]
    Nio,
    /// `ClientCnxnSocketNetty`, which TLS needs: queued requests follow the ConnectRequest without waiting for its
    /// response. A request may therefore take effect in a session that the client never learns of (KAFKA-14845).
    Netty,
}

impl OptionValue for ClientCnxnSocket {
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim().trim_start_matches("org.apache.zookeeper.") {
            "ClientCnxnSocketNIO" => Ok(Self::Nio),
            "ClientCnxnSocketNetty" => Ok(Self::Netty),
            _ => {
                Err("org.apache.zookeeper.ClientCnxnSocketNIO or org.apache.zookeeper.ClientCnxnSocketNetty".to_owned())
            }
        }
    }

    fn show(&self) -> String {
        match self {
            Self::Nio => "org.apache.zookeeper.ClientCnxnSocketNIO",
            Self::Netty => "org.apache.zookeeper.ClientCnxnSocketNetty",
        }
        .to_owned()
    }
}
