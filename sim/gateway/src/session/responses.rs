//! Passes the simulated brokers' responses to the real connections, in order.

use faultline_run::run::live;
use faultline_types::application::{ClientOutput, Socket};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::cleanup::messages::split_details;
use faultline_types::kafka::protocol::{ErrorCode, Response};
use faultline_types::process::CloseReason;

use super::{Connection, Outgoing, Session};
use crate::codec::admin_code;
use crate::tap::Tapped;

impl Session {
    /// Encodes the responses that have arrived.
    pub(super) fn deliver(&mut self) {
        for socket in std::mem::take(&mut self.delayed) {
            self.answer(socket);
        }
        for output in self.live.take_output() {
            match output {
                ClientOutput::Response(socket, response) => {
                    let Some(connection) = self.connections.get_mut(&socket) else { continue };
                    self.watchers.tap.push(|| Tapped::Response { socket, response: split_details(response.clone()).0 });
                    connection.responses.push(response);
                    self.on_contact(socket);
                    self.answer(socket);
                }
                ClientOutput::Closed(socket, reason) => {
                    self.on_disconnection(socket, true);
                    self.remove(socket);
                    self.outgoing
                        .push((socket, if reason == CloseReason::Eof { Outgoing::Close } else { Outgoing::Reset }));
                }
            }
        }
    }

    /// Answers the oldest calls of a connection, as far as they are complete.
    fn answer(&mut self, socket: Socket) {
        while self.complete_oldest_call(socket)
            && let Some(Connection { site, authenticator, calls, responses, .. }) = self.connections.get_mut(&socket)
            && let Some((call, wanted)) = calls.pop_front()
        {
            let failure = if calls.is_empty() { authenticator.failure().map(str::to_owned) } else { None };
            match self.watchers.of(self.sites[*site].cluster).codec.respond(call, responses.drain(..wanted).collect()) {
                Ok(frame) => self.outgoing.push((socket, Outgoing::Response(frame))),
                Err(error) => self.reject(socket, &format!("its response cannot be encoded: {error}")),
            }
            if let Some(why) = failure {
                self.reject(socket, &why);
            }
        }
    }

    /// Returns whether the oldest call has all its responses, and its changes have reached the broker or timed out.
    fn complete_oldest_call(&mut self, socket: Socket) -> bool {
        let Some(Connection { site, broker, calls, responses, .. }) = self.connections.get_mut(&socket) else {
            return false;
        };
        let Some((call, _)) = calls.front().filter(|(_, wanted)| responses.len() >= *wanted) else { return false };
        for awaited in &call.awaited {
            let response = &mut responses[awaited.request];
            let leaders = live::known_leaders(&self.live, self.sites[*site].cluster, *broker, awaited.topic);
            let has_arrived = match awaited.partitions {
                0 => leaders.is_empty(),
                count => leaders.len() >= count && !leaders.contains(&false),
            };
            if has_arrived || admin_code(Some(response.clone())) != 0 {
                continue;
            }
            if self.live.run().now() < awaited.deadline {
                self.delayed.insert(socket);
                return false;
            }
            *response = Response::Admin(AdminResponse::Failed(ErrorCode::RequestTimedOut).into());
        }
        true
    }
}
