//! `RequestChannel.sendResponse`: the one way out for what a broker answers, whichever of its parts does so.

use std::collections::VecDeque;

use faultline_types::id::ConnId;

use super::protocol::{Frame, Origin, Response};
use crate::world::{Ctx, Message};

/// What need not be waited for any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Settled {
    /// The request has its answer.
    Answered(Origin),
    /// The connection is closed instead.
    HungUp(ConnId),
}

/// The outbox of a broker. An answer leaves at once, in its place among the other effects; the broker learns afterwards which
/// requests are done with, since the next one of a connection is handled only then.
#[derive(Clone, Debug, Default, Hash)]
pub struct Answers(VecDeque<Settled>);

impl Answers {
    /// Answers a request.
    pub fn send(&mut self, ctx: &mut Ctx<'_>, origin: Origin, response: Response) {
        ctx.send(origin.conn, Message::Kafka(Frame::response(origin.correlation, response)));
        self.0.push_back(Settled::Answered(origin));
    }

    /// Closes an accepted connection in place of an answer.
    pub fn hang_up(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) {
        ctx.close(conn);
        self.0.push_back(Settled::HungUp(conn));
    }

    /// What was settled first and has not been asked for.
    pub fn next_settled(&mut self) -> Option<Settled> {
        self.0.pop_front()
    }
}
