//! The durable state of each ZooKeeper server, compared with what it has acknowledged.

use faultline_types::id::Zxid;

/// One server's durable and acknowledged zxids.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ZkDisk {
    /// An fsync has covered everything up to here.
    pub(crate) durable: Zxid,
    /// The server has acknowledged everything up to here.
    pub(crate) acknowledged: Zxid,
    /// `currentEpoch`, and the last zxid of that epoch's initial history.
    pub(crate) epoch: (u32, Zxid),
    /// Whether the server restarted with an empty disk and has not yet received the committed history.
    pub(crate) forgot: bool,
}

impl ZkDisk {
    pub(crate) fn on_log(&mut self, zxid: Zxid) {
        self.durable = self.durable.max(zxid);
    }

    pub(crate) fn on_ack(&mut self, history: Zxid) {
        self.acknowledged = self.acknowledged.max(history);
    }

    pub(crate) fn on_epoch(&mut self, epoch: u32, history: Zxid) {
        self.epoch = (epoch, history);
    }

    /// Resets the state after the disk was lost.
    pub(crate) fn on_lost(&mut self) {
        *self = Self { forgot: true, ..Self::default() };
    }

    /// Handles a truncation. Truncated transactions need no longer be durable.
    pub(crate) fn on_truncate(&mut self, zxid: Zxid) {
        self.durable = self.durable.min(zxid);
        self.cap_acknowledged(zxid);
    }

    /// Handles a server that started with a log ending at `zxid`.
    pub(crate) fn on_loaded(&mut self, zxid: Zxid, durable: Zxid) {
        self.durable = durable;
        self.cap_acknowledged(zxid);
    }

    /// Lowers the acknowledged zxids to `zxid`, so that a loss is reported only once.
    pub(crate) fn cap_acknowledged(&mut self, zxid: Zxid) {
        self.acknowledged = self.acknowledged.min(zxid);
        self.epoch.1 = self.epoch.1.min(zxid);
    }
}
