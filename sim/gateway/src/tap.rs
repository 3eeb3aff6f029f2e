//! Access to a session's traffic, for an owner that reacts to it while the session runs.

use bytes::Bytes;
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use faultline_types::kafka::protocol::{Request, Response};
use faultline_types::observation::{Family, Observed};

use crate::codec::Payload;
use crate::session::Session;

/// Acts on a session between its events.
pub trait Driver {
    /// Receives a real client's frame, which reaches the session only through [`Session::on_frame`].
    fn on_frame(&mut self, session: &mut Session, socket: Socket, frame: Bytes);
    /// Runs after each batch of events, before the clients get its responses.
    fn drive(&mut self, session: &mut Session);
}

/// An event of a session. Produce and Fetch come in their plain forms, without keys and the gaps of compaction.
#[derive(Debug)]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum Tapped {
    /// A `request` on a `socket` was sent to a `broker`.
    Request { socket: Socket, broker: BrokerId, request: Request },
    /// The next request on a `socket` has this `payload`.
    Payload { socket: Socket, payload: Payload },
    /// The oldest unanswered request on a `socket` got its `response`.
    Response { socket: Socket, response: Response },
    /// A connection has ended.
    Closed(Socket),
    /// An observation of a log, a group or a transaction.
    Observed(Observed),
}

/// Collects events once they have been asked for.
#[derive(Debug, Default)]
pub(crate) struct Tap(Option<Vec<Tapped>>);

impl Tap {
    pub(crate) fn push(&mut self, event: impl FnOnce() -> Tapped) {
        if let Some(events) = &mut self.0 {
            events.push(event());
        }
    }

    pub(crate) fn observe(&mut self, seen: &Observed) {
        if matches!(seen.what.family(), Family::Replica | Family::Group | Family::Transaction | Family::Operations) {
            self.push(|| Tapped::Observed(seen.clone()));
        }
    }

    pub(crate) fn take(&mut self) -> Vec<Tapped> {
        std::mem::take(self.0.get_or_insert_default())
    }
}
