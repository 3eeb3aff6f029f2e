//! ZooKeeper's transaction log, in the format of `FileTxnLog` and `zookeeper.jute`.

use std::sync::Arc;

use faultline_gateway::codec::reader::Reader;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{SessionId, Zxid};
use faultline_types::time::Span;
use faultline_types::zk::protocol::{TxnBody, ZkError};

/// The magic number and the version with which a file begins. The id of its database follows.
const MAGIC: &[u8; 8] = b"ZKLG\0\0\0\x02";
const FILE_HEADER: usize = 16;

/// A transaction in a log.
#[derive(Debug)]
pub(in crate::whole::tap) struct Logged {
    pub(in crate::whole::tap) zxid: Zxid,
    pub(in crate::whole::tap) session: SessionId,
    /// Whether a server has issued it without a client's request, as for an expired session.
    pub(in crate::whole::tap) is_internal: bool,
    /// The close of a session lists no ephemeral znodes.
    pub(in crate::whole::tap) body: TxnBody,
    pub(in crate::whole::tap) digest: u64,
}

/// The files of one server's log.
#[derive(Clone, Debug, Default)]
pub(in crate::whole::tap) struct TransactionLog {
    /// The transactions in order, each with its file and the position after it.
    entries: Vec<((Zxid, u64), Arc<Logged>)>,
    /// The file that is being written, and the position of `partial` in it.
    cursor: (Zxid, u64),
    /// The bytes of a transaction that has not been written whole.
    partial: Vec<u8>,
}

impl TransactionLog {
    /// Applies a write to the file with this name. Returns `None` if it has an unknown format.
    pub(in crate::whole::tap) fn write(&mut self, file: Zxid, position: u64, mut bytes: &[u8]) -> Option<()> {
        if position == 0 {
            bytes.starts_with(MAGIC).then_some(())?;
            bytes = bytes.get(FILE_HEADER..)?;
            self.cursor = (file, FILE_HEADER as u64);
            self.partial.clear();
        } else if (file, position) != (self.cursor.0, self.cursor.1 + self.partial.len() as u64) {
            // `FilePadding` extends the file with a write far ahead.
            return Some(());
        }

        self.partial.extend_from_slice(bytes);
        while let Some((record, size)) = next_record(&self.partial) {
            let logged = Arc::new(decode(record)?);
            self.partial.drain(..size);
            self.cursor.1 += size as u64;
            self.entries.truncate(self.entries.partition_point(|(_, earlier)| earlier.zxid < logged.zxid));
            self.entries.push((self.cursor, logged));
        }
        Some(())
    }

    /// Removes the transactions that end after a position in a file. With `and_later`, those of later files go too.
    pub(in crate::whole::tap) fn cut(&mut self, file: Zxid, position: u64, and_later: bool) {
        self.entries.retain(|(end, _)| *end <= (file, position) || end.0 > file && !and_later);
    }

    /// Returns the zxid of the last transaction that is not after `limit`.
    pub(in crate::whole::tap) fn last_up_to(&self, limit: Zxid) -> Zxid {
        self.entries[..self.count_up_to(limit)].last().map_or(Zxid::ZERO, |(_, logged)| logged.zxid)
    }

    /// Returns the transactions after `from`, up to and including `to`.
    pub(in crate::whole::tap) fn between(&self, from: Zxid, to: Zxid) -> Vec<Arc<Logged>> {
        let entries = self.entries.get(self.count_up_to(from)..self.count_up_to(to)).unwrap_or_default();
        entries.iter().map(|(_, logged)| Arc::clone(logged)).collect()
    }

    fn count_up_to(&self, limit: Zxid) -> usize {
        self.entries.partition_point(|(_, logged)| logged.zxid <= limit)
    }
}

/// Returns the first record, and its size with its checksum, its length and its end mark.
fn next_record(bytes: &[u8]) -> Option<(&[u8], usize)> {
    let mut rest = Reader(bytes);
    let _checksum = rest.long()?;
    let record = buffer(&mut rest)?;
    let _end = rest.take(1)?;
    Some((record, bytes.len() - rest.0.len()))
}

fn decode(record: &[u8]) -> Option<Logged> {
    let mut it = Reader(record);
    let session = SessionId(it.long()?.cast_unsigned());
    let is_internal = it.int()? == 0;
    let zxid = Zxid(it.long()?.cast_unsigned());
    let _time = it.long()?;
    let body = body(it.int()?, it)?;
    // A server may add a digest of its tree, or log the same transaction in another form.
    Some(Logged { zxid, session, is_internal, digest: Fingerprint::of(&(zxid, session, &body)), body })
}

/// Decodes the body of a transaction with a code of `ZooDefs.OpCode`.
fn body(code: i32, mut it: Reader<'_>) -> Option<TxnBody> {
    Some(match code {
        -10 => TxnBody::CreateSession { timeout: Span::from_ms(it.int()?.try_into().ok()?), password: 0 },
        -11 => TxnBody::CloseSession { ephemerals: Vec::new() },
        -1 => TxnBody::Error { error: error(it.int()?), multi: Vec::new() },
        1 | 15 => {
            let (path, data) = (text(&mut it)?, text(&mut it)?);
            for _ in 0..it.int()? {
                let _permissions_scheme_and_id = (it.int()?, buffer(&mut it)?, buffer(&mut it)?);
            }
            TxnBody::Create { path, data, ephemeral: it.take(1)? != [0], parent_cversion: it.int()? }
        }
        2 => TxnBody::Delete { path: text(&mut it)? },
        5 => TxnBody::SetData { path: text(&mut it)?, data: text(&mut it)?, version: it.int()? },
        // A new ACL changes no data.
        7 | 13 => TxnBody::Check { path: text(&mut it)? },
        14 => {
            let bodies = (0..it.int()?).map(|_| body(it.int()?, Reader(buffer(&mut it)?)));
            let bodies: Vec<_> = bodies.collect::<Option<_>>()?;
            // The operations before a failed one look successful, or have another error once `DataTree` has seen them.
            let errors = bodies.iter().filter(|body| matches!(body, TxnBody::Error { .. }));
            let is_secondary =
                |body: &&TxnBody| matches!(body, TxnBody::Error { error: ZkError::RuntimeInconsistency, .. });
            errors.min_by_key(is_secondary).cloned().unwrap_or(TxnBody::Multi(bodies))
        }
        _ => return None,
    })
}

/// Converts a `KeeperException.Code`.
const fn error(code: i32) -> ZkError {
    match code {
        -101 => ZkError::NoNode,
        -103 => ZkError::BadVersion,
        -110 => ZkError::NodeExists,
        -111 => ZkError::NotEmpty,
        -112 => ZkError::SessionExpired,
        -118 => ZkError::SessionMoved,
        _ => ZkError::RuntimeInconsistency,
    }
}

/// Reads bytes that follow their length; null is empty.
fn buffer<'a>(it: &mut Reader<'a>) -> Option<&'a [u8]> {
    let length = it.int()?.try_into().unwrap_or(0);
    it.take(length)
}

fn text(it: &mut Reader<'_>) -> Option<Arc<str>> {
    Some(String::from_utf8_lossy(buffer(it)?).into())
}

#[test]
fn a_transaction_counts_once_its_last_byte_is_written_and_until_that_is_lost() {
    let file = Zxid::new(1, 1);
    let record = [&[0; 12][..], &file.0.to_be_bytes(), &[0; 8], &[0, 0, 0, 2, 0, 0, 0, 2], b"/a"].concat();
    let bytes = [&MAGIC[..], &[0; 16], &(record.len() as u32).to_be_bytes(), &record, b"B"].concat();
    let (first, last) = bytes.split_at(bytes.len() - 1);

    let mut log = TransactionLog::default();
    log.write(file, 0, first).unwrap();
    log.write(file, 65_535, &[0]).unwrap();
    assert_eq!(log.last_up_to(file), Zxid::ZERO);
    log.write(file, first.len() as u64, last).unwrap();
    assert_eq!(log.between(Zxid::ZERO, file)[0].body, TxnBody::Delete { path: "/a".into() });

    log.cut(file, first.len() as u64, false);
    assert_eq!(log.last_up_to(file), Zxid::ZERO);
}

#[test]
fn a_failed_multi_is_the_same_before_and_after_a_server_has_applied_it() {
    let operation =
        |code: i32, body: &[u8]| [&code.to_be_bytes()[..], &(body.len() as u32).to_be_bytes(), body].concat();
    let multi = |first: Vec<u8>| [vec![0, 0, 0, 2], first, operation(-1, &(-101_i32).to_be_bytes())].concat();
    for bytes in [multi(operation(2, b"\0\0\0\x02/a")), multi(operation(-1, &[0; 4]))] {
        assert_eq!(body(14, Reader(&bytes)), Some(TxnBody::Error { error: ZkError::NoNode, multi: Vec::new() }));
    }
}
