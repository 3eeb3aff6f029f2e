//! What the disk of each ZooKeeper server holds, against what the server has vouched for.

use faultline_types::id::Zxid;

/// What one server's disk holds and what depends on it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ZkDisk {
    /// An fsync has covered everything up to here.
    pub(crate) durable: Zxid,
    /// The server has acknowledged everything up to here.
    pub(crate) acknowledged: Zxid,
    /// `currentEpoch`, and the end of the history that its leader gave for it.
    pub(crate) epoch: (u32, Zxid),
    /// The server came back with an empty disk and has not been given since what was committed.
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

    /// The disk is gone, and with it what the server owed.
    pub(crate) fn on_lost(&mut self) {
        *self = Self { forgot: true, ..Self::default() };
    }

    /// What was cut is owed no longer.
    pub(crate) fn on_truncate(&mut self, zxid: Zxid) {
        self.durable = self.durable.min(zxid);
        self.owe_no_more_than(zxid);
    }

    /// The server has started and found `zxid` at the end of its log.
    pub(crate) fn on_loaded(&mut self, zxid: Zxid, durable: Zxid) {
        self.durable = durable;
        self.owe_no_more_than(zxid);
    }

    /// What is lost has been told.
    pub(crate) fn owe_no_more_than(&mut self, zxid: Zxid) {
        self.acknowledged = self.acknowledged.min(zxid);
        self.epoch.1 = self.epoch.1.min(zxid);
    }
}
