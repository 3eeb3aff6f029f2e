//! Limits that an importer reached. Importers bound their work on any input, and must report where they stopped.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::rc::Rc;

/// Start of every message about a limit.
pub const LIMIT_PREFIX: &str = "limit reached: ";

/// Returns the message for a limit. `what` names the limit and what was left out.
pub fn reached(what: impl Display) -> String {
    format!("{LIMIT_PREFIX}{what}")
}

/// Log of the limits that were reached, each with the location `P` at which that first happened. Clones share the log,
/// so that code with only a shared reference can report a limit.
#[derive(Clone, Debug, Default)]
pub struct Limits<P>(Rc<RefCell<BTreeMap<String, P>>>);

impl<P> Limits<P> {
    /// Records a limit, unless the same message is recorded already.
    pub fn reach(&self, place: P, what: impl Display) {
        self.0.borrow_mut().entry(reached(what)).or_insert(place);
    }

    /// Removes and returns the messages with their places.
    pub fn take(&self) -> impl Iterator<Item = (String, P)> + use<P> {
        self.0.take().into_iter()
    }
}
