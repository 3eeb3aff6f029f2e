//! ZooKeeper versions and their defaults.

use std::fmt;

use super::config::ZooKeeperConfig;
use crate::defect::{Defects, System};
use crate::release::{ChangedDefault, Gap, Release};

/// Every release from 3.4 to 3.9, oldest first.
const RELEASES: &[&str] = &[
    "3.4.0", "3.4.1", "3.4.2", "3.4.3", "3.4.4", "3.4.5", "3.4.6", "3.4.7", "3.4.8", "3.4.9", "3.4.10", "3.4.11",
    "3.4.12", "3.4.13", "3.4.14", "3.5.0", "3.5.1", "3.5.2", "3.5.3", "3.5.4", "3.5.5", "3.5.6", "3.5.7", "3.5.8",
    "3.5.9", "3.5.10", "3.6.0", "3.6.1", "3.6.2", "3.6.3", "3.6.4", "3.7.0", "3.7.1", "3.7.2", "3.8.0", "3.8.1",
    "3.8.2", "3.8.3", "3.8.4", "3.8.5", "3.8.6", "3.9.0", "3.9.1", "3.9.2", "3.9.3", "3.9.4", "3.9.5",
];

/// `Learner.connectToLeader`: the delay used to be a constant. No other modelled property has changed its default since
/// 3.4.
const SERVER: &[ChangedDefault] = &[("3.6.0", "leaderConnectDelayDuringRetryMs", "1000")];

/// Known differences between some versions and the model.
const GAPS: &[Gap] = &[
    Gap::Before(
        "3.5.9, 3.6.3, 3.7.0",
        "a learner logs outstanding proposals only once it serves; the model logs them before it acknowledges \
         NEWLEADER (ZOOKEEPER-3911)",
    ),
    Gap::Before(
        "3.6.0",
        "a learner waits `syncLimit` for each connection attempt; the model waits `initLimit` in total",
    ),
];

/// A release of ZooKeeper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ZooKeeperRelease(Release);

impl ZooKeeperRelease {
    /// Parses a version; a release line such as `3.8` means its latest version.
    ///
    /// # Errors
    /// Returns a description of the valid values.
    pub fn parse(text: &str) -> Result<Self, String> {
        Release::find(RELEASES, text)
            .map(Self)
            .ok_or_else(|| "a release of ZooKeeper from 3.4 to 3.9, such as 3.8 or 3.8.2".to_owned())
    }

    /// Returns its known bugs.
    pub fn defects(self) -> Defects {
        Defects::of_release(System::ZooKeeper, self.0)
    }

    /// Returns its known differences from the model.
    pub fn gaps(self) -> impl Iterator<Item = &'static str> {
        GAPS.iter().filter_map(move |gap| gap.of(self.0))
    }

    /// Returns the server defaults of this version.
    pub fn server(self) -> ZooKeeperConfig {
        let mut config = ZooKeeperConfig::default();
        self.0.restore(SERVER, |name, value| config.set(name, value));
        config
    }
}

impl fmt::Display for ZooKeeperRelease {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[test]
fn each_release_is_found_and_has_defaults_of_its_time() {
    for name in RELEASES {
        assert_eq!(ZooKeeperRelease::parse(name).map(|release| release.to_string()).as_deref(), Ok(*name));
    }
    let pause = |name| ZooKeeperRelease::parse(name).expect("listed").server().leader_connect_delay_during_retry_ms;
    assert_eq!([pause("3.4"), pause("3.5"), pause("3.6.0")], [1_000, 1_000, 100]);
    assert_eq!(ZooKeeperRelease::parse("3.8").expect("listed").server(), ZooKeeperConfig::default());
}
