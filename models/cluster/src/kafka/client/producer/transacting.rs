//! A producing application that writes in transactions: at its regular rate, or as a script of calls prescribes.

use std::sync::Arc;

use faultline_types::kafka::transaction::workload::{Action, ScriptedCall, Transactions};
use faultline_types::time::Instant;

use super::KafkaProducer;
use super::application::Producer;
use super::driver::Driver;
use super::transactional::TxnClientSpec;
use crate::messages::Ctx;

/// The state that transactions add to a producing application.
#[derive(Clone, Debug, Hash)]
pub(super) struct Transacting {
    spec: TxnClientSpec,
    pub(super) driver: Driver,
    /// Regular records that became due while the application was blocked in a call; at most one for each partition.
    pub(super) backlog: usize,
    /// The time from which the script counts, once it has come. Like `next_call`, it survives a crash.
    pub(super) origin: Option<Instant>,
    next_call: usize,
}

impl Transacting {
    pub(super) fn new(spec: TxnClientSpec, settings: Arc<Transactions>, client: &mut KafkaProducer) -> Self {
        client.make_transactional(spec.clone());
        Self { spec, driver: Driver::new(settings, client), backlog: 0, origin: None, next_call: 0 }
    }

    /// Returns the state of the next incarnation, whose producer is `client`.
    pub(super) fn restarted(&self, client: &mut KafkaProducer) -> Self {
        let fresh = Self::new(self.spec.clone(), Arc::clone(&self.driver.settings), client);
        Self { origin: self.origin, next_call: self.next_call, ..fresh }
    }

    /// Returns the next call of the script.
    pub(super) fn upcoming(&self) -> Option<ScriptedCall> {
        self.driver.settings.calls.get(self.next_call).copied()
    }
}

impl Producer {
    /// Runs the application's thread until it blocks or has nothing to do.
    pub(super) fn transact(&mut self, ctx: &mut Ctx<'_>, txn: &mut Transacting) {
        loop {
            txn.driver.run(ctx, &mut self.client);
            let has_acted = match txn.upcoming().filter(|_| !self.stopped) {
                Some(call) => self.follow_script(ctx, txn, call),
                None => self.follow_rate(ctx, txn),
            };
            if !has_acted {
                return;
            }
        }
    }

    /// Makes the next regular call, if one is due. Returns whether it made one.
    fn follow_rate(&mut self, ctx: &mut Ctx<'_>, txn: &mut Transacting) -> bool {
        let driver = &mut txn.driver;
        if driver.is_uninitialized() && txn.backlog > 0 {
            driver.init(ctx, &mut self.client);
        } else if !driver.is_free(&self.client) {
            return false;
        } else if driver.is_due(ctx, &self.client) || self.stopped && driver.is_open() {
            let outcome = driver.choose_outcome(ctx);
            driver.end(ctx, &mut self.client, outcome, None);
        } else if txn.backlog > 0 && !self.stopped {
            txn.backlog -= 1;
            if let Some(partition) = self.choose_partition(ctx) {
                driver.begin(ctx, &self.client);
                self.send_to(ctx, partition);
            }
        } else {
            return false;
        }
        true
    }

    /// Makes the script's next call, if it is due. Returns whether it made one.
    fn follow_script(&mut self, ctx: &mut Ctx<'_>, txn: &mut Transacting, call: ScriptedCall) -> bool {
        let driver = &mut txn.driver;
        if driver.is_uninitialized() && call.action != Action::Init {
            driver.init(ctx, &mut self.client);
            return true;
        }
        let Some(due) = txn.origin.map(|origin| origin + call.at) else { return false };
        if ctx.now < due {
            driver.alarm.at(ctx, due);
            return false;
        }
        if !driver.is_free(&self.client) && !driver.is_uninitialized() {
            return false;
        }
        match call.action {
            // The open transaction is abandoned with its producer, once its records have results.
            Action::Init if !self.client.is_drained() => return false,
            Action::Init => driver.init(ctx, &mut self.client),
            Action::Send(partition) => {
                if let Some(index) = self.client.network.metadata.index(partition) {
                    driver.begin(ctx, &self.client);
                    self.send_to(ctx, index);
                }
            }
            Action::End(outcome) if driver.is_open() => driver.end(ctx, &mut self.client, outcome, None),
            Action::End(_) => {}
        }
        txn.next_call += 1;
        true
    }
}
