//! The names of the files that are read.

use faultline_bridge::observe::names::Partition;
use faultline_types::id::{TopicPartition, Zxid};

/// Parts of the paths of a broker's or a controller's files. The last two are in the names of removed logs.
pub(in crate::whole) const KAFKA_FILES: [&str; 5] = [".log", EPOCHS, ELECTION, "-delete", "-stray"];
/// Parts of the paths of a ZooKeeper server's files.
pub(in crate::whole) const ZOOKEEPER_FILES: [&str; 2] = ["/log.", "/snapshot."];

/// Both files are written under these names, and then renamed.
const EPOCHS: &str = "leader-epoch-checkpoint.tmp";
const ELECTION: &str = "quorum-state.tmp";
const METADATA_LOG: &str = "__cluster_metadata-0";

/// A file of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::whole::tap) enum File<'a> {
    /// A replica's file in the log directory `dir`.
    Replica { dir: &'a str, partition: TopicPartition, file: LogFile },
    /// A file of the metadata log.
    Metadata(LogFile),
    /// ZooKeeper's transaction log that begins with this transaction.
    Transactions(Zxid),
    /// ZooKeeper's snapshot up to this transaction.
    Snapshot(Zxid),
}

/// A file in the directory of one log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::whole::tap) enum LogFile {
    /// The directory itself.
    Directory,
    /// The segment with this base offset.
    Segment(u64, Stage),
    /// The leader epoch cache.
    Epochs,
    /// The state of the quorum's election.
    Election,
}

/// The stage of a segment, which the suffix of its name shows (`LogFileUtils`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::whole::tap) enum Stage {
    Live,
    /// The cleaner is writing it.
    Cleaned,
    /// It is replacing the segments that were cleaned.
    Swap,
    Deleted,
}

impl<'a> File<'a> {
    /// Returns the file with this path in a server's directory, if it is one that is read.
    pub(in crate::whole::tap) fn parse(path: &'a str) -> Option<Self> {
        let mut parts = path.split('/');
        let (dir, log, name) = (parts.next()?, parts.next()?, parts.next());
        if log == "version-2" {
            let mut words = name?.split('.');
            let (kind, zxid) = (words.next()?, Zxid(u64::from_str_radix(words.next()?, 16).ok()?));
            return Some(if kind == "log" { Self::Transactions(zxid) } else { Self::Snapshot(zxid) });
        }

        let file = name.map_or(Some(LogFile::Directory), LogFile::parse)?;
        if log == METADATA_LOG {
            return Some(Self::Metadata(file));
        }
        Some(Self::Replica { dir, partition: Partition::parse(log)?.0, file })
    }
}

impl LogFile {
    fn parse(name: &str) -> Option<Self> {
        match name {
            EPOCHS => return Some(Self::Epochs),
            ELECTION => return Some(Self::Election),
            _ => {}
        }
        let (base_offset, suffix) = name.split_once(".log")?;
        let stage = match suffix {
            "" => Stage::Live,
            ".cleaned" => Stage::Cleaned,
            ".swap" => Stage::Swap,
            ".deleted" => Stage::Deleted,
            _ => return None,
        };
        Some(Self::Segment(base_offset.parse().ok()?, stage))
    }
}

#[test]
fn a_removed_log_is_no_longer_a_replica() {
    let partition = Partition::parse("topic-1-2").unwrap().0;
    let file = LogFile::Segment(40, Stage::Swap);
    let parsed = File::parse("data0/topic-1-2/00000000000000000040.log.swap");
    assert_eq!(parsed, Some(File::Replica { dir: "data0", partition, file }));
    assert_eq!(File::parse("data0/topic-1-2.0f3a-delete/00000000000000000040.log"), None);
    assert_eq!(File::parse("data/version-2/log.100000001"), Some(File::Transactions(Zxid::new(1, 1))));
}
