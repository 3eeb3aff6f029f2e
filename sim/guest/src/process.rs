//! A guest's identity, options, clocks and signals.

use std::any::TypeId;
use std::cell::RefCell;
use std::future::poll_fn;
use std::rc::Rc;
use std::task::Poll;
use std::time::Duration;

use faultline_types::fingerprint::Fingerprint;
use faultline_types::guest::Phase;

use crate::os::{self, Incarnation, Os};

/// Returns whether the caller runs in a guest.
pub fn in_simulation() -> bool {
    os::try_with(|_| ()).is_some()
}

/// Returns the guest's name.
///
/// # Panics
/// Outside a guest, like all functions of this crate that return no `Option` for that case.
pub fn name() -> String {
    os::with(|os| os.me().name.clone())
}

/// Returns the names of the guests that run `program`, in the order of the scenario.
pub fn peers(program: &str) -> Vec<String> {
    os::with(|os| os.guests.values().filter(|it| it.program == program).map(|it| it.name.clone()).collect())
}

/// Returns the value of an option from the scenario's `guest_options` or the guest's own `options`.
pub fn option(name: &str) -> Option<String> {
    os::with(|os| os.me().options.get(name).cloned())
}

/// Returns the time since the host was added, on its monotonic clock.
pub fn elapsed() -> Duration {
    os::with(|os| Duration::from_nanos((os.turn.now - os.me().since).as_ns()))
}

/// Returns the host's monotonic clock, which starts with the run and may drift; `None` outside a guest.
pub fn sim_elapsed() -> Option<Duration> {
    os::try_with(|os| Duration::from_nanos(os.turn.now.as_ns()))
}

/// Returns the host's wall clock as the time since 1970; `None` outside a guest. Use it instead of `SystemTime::now`.
/// Clock faults make it jump.
pub fn since_epoch() -> Option<Duration> {
    let read = |os: &mut Os| match os.epoch {
        Some(epoch) => epoch + Duration::from_nanos(os.turn.now.as_ns()),
        None => Duration::from_nanos(os.turn.wall.as_ns()),
    };
    os::try_with(read)
}

/// Returns a random number that follows from the run's seed. Use it to seed your own generators.
pub fn random() -> u64 {
    os::with(|os| {
        os.turn.seed = os.turn.seed.wrapping_add(1);
        Fingerprint::of(&os.turn.seed)
    })
}

/// Calls `call` with a value that all guests of the run share, one per type. It survives their restarts, so it can hold
/// the history that an [`invariant`](crate::invariant) across guests needs. Unlike a static, it belongs to one run.
///
/// # Panics
/// If `call` uses the value of the same type again.
pub fn with_shared<T: Default + 'static, R>(call: impl FnOnce(&mut T) -> R) -> R {
    let id = TypeId::of::<T>();
    // `T::default` and `call` may use this crate, so the system must not be borrowed while they run.
    let shared = os::with(|os| os.shared.get(&id).cloned()).unwrap_or_else(|| {
        let value = Rc::new(RefCell::new(T::default()));
        os::with(|os| os.shared.insert(id, value.clone()));
        value
    });
    call(&mut shared.downcast_ref::<RefCell<T>>().expect("values are stored by their type").borrow_mut())
}

/// Returns the phase of the scenario. Under [`Sim`](crate::Sim) it is always [`Phase::WarmUp`].
pub fn phase() -> Phase {
    os::with(|os| os.turn.phase)
}

/// Waits until the scenario is in `phase` or a later one. A client must return within 20 s of [`Phase::Final`], or the
/// run fails with `guest.unfinished`.
pub async fn reached(phase: Phase) {
    wait(|incarnation| incarnation.phase >= phase).await;
}

/// Waits for SIGTERM, which `stop` and `restart` faults send. A guest that has never awaited this exits at once on the
/// signal. One that has exits when its program returns, or is killed after the fault's grace period.
pub async fn terminated() {
    wait(|incarnation| {
        incarnation.handles_sigterm = true;
        incarnation.is_terminating
    })
    .await;
}

async fn wait(is_over: impl Fn(&mut Incarnation) -> bool) {
    poll_fn(|cx| {
        os::with(|os| {
            let incarnation = &mut os.me().incarnation;
            if is_over(incarnation) {
                return Poll::Ready(());
            }
            incarnation.signalled.add(cx);
            Poll::Pending
        })
    })
    .await;
}
