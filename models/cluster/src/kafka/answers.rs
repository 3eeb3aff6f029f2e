//! `RequestChannel.sendResponse`: the single path for all of a broker's responses.

use std::collections::VecDeque;

use faultline_types::id::ConnId;

use super::protocol::{Frame, Origin, Response};
use crate::messages::{Ctx, Message};

/// A request that has completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Settled {
    /// The request was answered.
    Answered(Origin),
    /// The connection was closed instead.
    HungUp(ConnId),
}

/// A broker's response sender. Responses are sent immediately, in order with the broker's other effects. Completed
/// requests are also queued here, because the broker handles a connection's next request only after the previous one
/// has completed.
#[derive(Clone, Debug, Default, Hash)]
pub struct Answers(VecDeque<Settled>);

impl Answers {
    /// Answers a request.
    pub fn send(&mut self, ctx: &mut Ctx<'_>, origin: Origin, response: Response) {
        ctx.send(origin.conn, Message::Kafka(Frame::response(origin.correlation, response)));
        self.0.push_back(Settled::Answered(origin));
    }

    /// Closes an accepted connection instead of responding.
    pub fn hang_up(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) {
        ctx.close(conn);
        self.0.push_back(Settled::HungUp(conn));
    }

    /// Takes the oldest completion.
    pub fn next_settled(&mut self) -> Option<Settled> {
        self.0.pop_front()
    }
}
