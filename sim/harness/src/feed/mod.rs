//! Issues the ids of the input records, which the built-in producer or the user's command then writes.

mod built_in;
mod command;

use std::io;
use std::path::Path;

use bytes::Bytes;
use faultline_gateway::session::Session;
use faultline_scenario::Scenario;
use faultline_types::application::Socket;
use faultline_types::kafka::protocol::{ErrorCode, Response};
use faultline_types::time::Span;

use self::built_in::Producer;
pub(crate) use self::command::FeedCommand;
use crate::plan::Input;
use crate::supervisor::{Endpoint, Supervisor};

/// The name of the feed's clients.
pub(crate) const CLIENT_ID: &str = "faultline-feed";

#[derive(Debug)]
pub(crate) struct Feed<'a> {
    writer: Writer<'a>,
    rate: u32,
    next: Span,
    /// The time at which each id was issued, by its number.
    pub(crate) created: Vec<Span>,
}

#[derive(Debug)]
enum Writer<'a> {
    BuiltIn(Producer<'a>),
    Command(FeedCommand),
}

impl<'a> Feed<'a> {
    /// Starts a feed that writes from `endpoints`, the preferred first.
    pub(crate) fn start(
        input: &'a Input,
        scenario: &Scenario,
        endpoints: &[Endpoint],
        supervisor: &Supervisor,
        directory: &Path,
    ) -> io::Result<Self> {
        let origin_ms = std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
        let writer = match &input.command {
            Some(script) => Writer::Command(FeedCommand::start(script, endpoints[0], supervisor, directory)?),
            None => Writer::BuiltIn(Producer::new(input, scenario, endpoints.to_vec(), origin_ms)),
        };
        Ok(Self { writer, rate: input.rate, next: Span::ZERO, created: Vec::new() })
    }

    pub(crate) fn command(&self) -> Option<&FeedCommand> {
        if let Writer::Command(command) = &self.writer { Some(command) } else { None }
    }

    /// Issues the ids that are due, at `factor` times the usual rate.
    pub(crate) fn create(&mut self, now: Span, factor: u64) {
        while self.next <= now {
            match &mut self.writer {
                Writer::BuiltIn(producer) => producer.push(self.created.len(), now),
                Writer::Command(command) => command.push(self.created.len()),
            }
            self.created.push(now);
            self.next += Span::from_secs(1) / (u64::from(self.rate) * factor);
        }
    }

    /// Ends the input.
    pub(crate) fn close(&mut self, now: Span) {
        if let Writer::Command(command) = &mut self.writer {
            command.close(now);
        }
    }

    /// Returns whether no further record will reach the cluster, once the input has ended.
    pub(crate) fn is_flushed(&self, now: Span) -> bool {
        self.unaccepted(now).0 == 0 && self.command().is_none_or(FeedCommand::has_ended)
    }

    /// Returns the number of the built-in producer's records from before `cutoff` that are still unacknowledged, and the
    /// last error for them.
    pub(crate) fn unaccepted(&self, cutoff: Span) -> (u64, Option<ErrorCode>) {
        if let Writer::BuiltIn(producer) = &self.writer { producer.unaccepted(cutoff) } else { (0, None) }
    }

    /// Returns the frames to send now.
    pub(crate) fn poll(&mut self, session: &mut Session, now: Span) -> io::Result<Vec<(Socket, Bytes)>> {
        match &mut self.writer {
            Writer::BuiltIn(producer) => producer.frames(session, now),
            Writer::Command(command) => command.poll(now).map(|()| Vec::new()),
        }
    }

    /// Handles a response, if it is for the feed.
    pub(crate) fn on_response(&mut self, socket: Socket, response: &Response, now: Span) {
        if let Writer::BuiltIn(producer) = &mut self.writer {
            producer.on_response(socket, response, now);
        }
    }
}
