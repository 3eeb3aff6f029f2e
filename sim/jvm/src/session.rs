//! Makes the state of a JVM a value that a run can clone.
//!
//! Threads cannot be copied, but they are a function of their requests. The value is therefore a journal of those. A JVM
//! holds one run at a time, as a cache. Any other run gets it by repeating its journal, which checks every digest.

use std::sync::Arc;

use anyhow::Result;
use faultline_types::shared_log::SharedLog;
use faultline_types::time::Instant;

use crate::link::{Commands, Reply};
use crate::logs::{self, Logging};
use crate::pool::{Claim, Jvm, Pool};

/// The requests of one run.
#[derive(Debug)]
pub(crate) struct Session {
    pub(crate) pool: Arc<Pool>,
    names: Arc<[String]>,
    logging: Option<Logging>,
    /// Each request, with the digest of its reply.
    journal: SharedLog<(Arc<[u8]>, u64)>,
    claim: Claim,
}

impl Session {
    pub(crate) fn new(pool: Arc<Pool>, names: Vec<String>) -> Self {
        let logging = logs::requested();
        Self { pool, names: names.into(), logging, journal: SharedLog::default(), claim: Claim::default() }
    }

    /// Returns a copy, which keeps no logs.
    pub(crate) fn fork(&self) -> Self {
        Self {
            pool: Arc::clone(&self.pool),
            names: Arc::clone(&self.names),
            logging: None,
            journal: self.journal.clone(),
            // A JVM that writes the original's logs must not continue them with the copy.
            claim: if self.logging.is_none() { self.claim.fork() } else { Claim::default() },
        }
    }

    /// Sends a request, and returns its reply.
    ///
    /// # Errors
    /// The JVM has died or hangs, or it has not repeated the earlier requests exactly.
    pub(crate) fn exchange(&mut self, request: Arc<[u8]>) -> Result<Reply> {
        let Self { pool, names, logging, journal, claim } = self;
        let reply = pool.with_jvm(claim, |jvm: &mut Jvm, is_current| {
            if !is_current {
                jvm.exchange(&Commands::reset(names, logging.as_ref()).take_request(Instant::ZERO, None))?;
                for (earlier, digest) in journal.iter() {
                    jvm.repeat(&earlier, digest)?;
                }
            }
            Reply::decode(jvm.exchange(&request)?)
        })?;
        journal.push((request, reply.digest));
        Ok(reply)
    }
}
