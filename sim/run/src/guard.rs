//! Catches a run's panics as values, so that a bug in a model becomes a finding instead of ending the campaign.

use std::cell::RefCell;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

use faultline_record::record::{Checkpoint, Outcome, RecordedViolation};
use faultline_types::time::Instant;

/// Used in place of an invariant id when a run panicked.
pub const PANIC: &str = "PANIC";

/// A panic that was caught.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Panicked {
    /// The message.
    pub message: String,
    /// File, line and column.
    pub place: String,
}

impl Panicked {
    /// Returns the outcome of a run that panicked after the checkpoint `last`. It is the same on every repetition.
    pub fn outcome(&self, last: Option<Checkpoint>) -> Outcome {
        let last = last.unwrap_or(Checkpoint { at: Instant::ZERO, events: 0, fingerprint: 0 });
        let violation = RecordedViolation { law: PANIC.to_owned(), at: last.at, what: self.to_string() };
        Outcome { ended: last.at, events: last.events, fingerprint: last.fingerprint, violation: Some(violation) }
    }
}

impl std::fmt::Display for Panicked {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "panicked at {}: {}", self.place, self.message)
    }
}

thread_local! {
    /// Whether this thread's panics are being caught, and the first panic that was caught.
    static CAUGHT: RefCell<(bool, Option<Panicked>)> = const { RefCell::new((false, None)) };
}

/// Calls `task`. If it panics, the panic is returned as an error instead of being printed.
///
/// # Errors
/// The task panicked.
pub fn guard<T>(task: impl FnOnce() -> T) -> Result<T, Panicked> {
    install();
    let before = CAUGHT.with_borrow_mut(|caught| std::mem::replace(&mut caught.0, true));
    // Unwind safety: the state that the task modifies is either dropped with it or an append-only list of checkpoints.
    let result = panic::catch_unwind(AssertUnwindSafe(task));
    let caught = CAUGHT.with_borrow_mut(|caught| {
        caught.0 = before;
        caught.1.take()
    });
    result.map_err(|_| {
        caught.unwrap_or_else(|| Panicked { message: "no message".to_owned(), place: "an unknown place".to_owned() })
    })
}

/// Installs a panic hook that records panics on guarded threads and calls the previous hook on others.
fn install() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let others = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            let is_guarded = CAUGHT.with_borrow_mut(|(guarded, caught)| {
                if *guarded {
                    let payload = info.payload();
                    let text = payload.downcast_ref::<&str>().map(|text| (*text).to_owned());
                    let message = text.or_else(|| payload.downcast_ref::<String>().cloned()).unwrap_or_default();
                    let place = info.location().map(ToString::to_string).unwrap_or_default();
                    // Keep the first panic, because tokio follows that of a task with one of its own.
                    caught.get_or_insert(Panicked { message, place });
                }
                *guarded
            });
            if !is_guarded {
                others(info);
            }
        }));
    });
}

#[test]
fn a_panic_becomes_a_value_with_its_place() {
    assert_eq!(guard(|| 7), Ok(7));
    let panicked = guard(|| panic!("planted {}", 1)).unwrap_err();
    assert_eq!(panicked.message, "planted 1");
    assert!(panicked.place.starts_with(concat!(file!(), ":")), "{}", panicked.place);
    assert_eq!(guard(|| guard(|| panic!("inner")).unwrap_err().message), Ok("inner".to_owned()));
}
