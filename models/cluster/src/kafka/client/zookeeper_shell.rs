//! Manual operations with `zookeeper-shell`, each in its own session.

use faultline_types::id::Address;
use faultline_types::process::Input;
use faultline_types::time::Span;

use crate::kafka::znode;
use crate::messages::{Ctx, In, Message, Timer};
use crate::zk::client::{ClientCnxnSocket, ZkClientEvent, ZkClientSpec, ZooKeeper};
use crate::zk::protocol::{ANY_VERSION, CreateMode, Op, OpResult, ZkError};

/// `-timeout` of `ZooKeeperMain`.
const SESSION_TIMEOUT: Span = Span::from_secs(30);

/// A command of an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ShellCommand {
    /// Deletes a znode, if it exists.
    Delete(&'static str),
    /// Creates a znode without data, unless it exists.
    CreateEmpty(&'static str),
    /// Reads `/controller_epoch`, and sets it to this value if it is lower.
    RaiseControllerEpoch(i32),
}

impl ShellCommand {
    fn first_request(self) -> Op {
        match self {
            Self::Delete(path) => Op::Delete { path: path.into(), version: ANY_VERSION },
            Self::CreateEmpty(path) => Op::Create { path: path.into(), data: "".into(), mode: CreateMode::Persistent },
            Self::RaiseControllerEpoch(_) => Op::GetData { path: znode::CONTROLLER_EPOCH.into(), watch: false },
        }
    }

    fn next_request(self, result: &Result<OpResult, ZkError>) -> Option<Op> {
        let (Self::RaiseControllerEpoch(epoch), Ok(OpResult::Data { data, stat })) = (self, result) else {
            return None;
        };
        let write =
            Op::SetData { path: znode::CONTROLLER_EPOCH.into(), data: epoch.to_string().into(), version: stat.version };
        data.trim().parse().is_ok_and(|stored: i32| stored < epoch).then_some(write)
    }
}

/// A ZooKeeper shell. It has a session only while a command is running.
#[derive(Clone, Debug, Hash)]
pub(super) struct ZooKeeperShell {
    servers: std::sync::Arc<[Address]>,
    /// Id of the last ZooKeeper handle.
    handles: u32,
    zk: Option<ZooKeeper>,
    command: ShellCommand,
    /// Whether the last command has had its effect.
    pub(super) has_succeeded: bool,
}

impl ZooKeeperShell {
    pub(super) fn new(servers: std::sync::Arc<[Address]>) -> Self {
        Self { servers, handles: 0, zk: None, command: ShellCommand::Delete(znode::CONTROLLER), has_succeeded: false }
    }

    /// Runs `delete /controller`, which operators use to force a controller election. Ignored while a command is
    /// running.
    pub(super) fn delete_controller(&mut self, ctx: &mut Ctx<'_>) {
        if !self.zk.as_ref().is_some_and(ZooKeeper::is_alive) {
            self.run(ctx, ShellCommand::Delete(znode::CONTROLLER));
        }
    }

    /// Runs a command, in place of any that is running.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>, command: ShellCommand) {
        if self.servers.is_empty() {
            return;
        }
        if let Some(mut abandoned) = self.zk.take().filter(ZooKeeper::is_alive) {
            abandoned.abandon(ctx, &mut Vec::new());
        }
        (self.command, self.has_succeeded) = (command, false);
        self.handles += 1;
        let spec = ZkClientSpec {
            servers: self.servers.clone(),
            session_timeout: SESSION_TIMEOUT,
            socket: ClientCnxnSocket::Nio,
            gives_up: false,
            thread_delay: Span::ZERO,
        };
        let mut zk = ZooKeeper::new(self.handles, spec);
        zk.start(ctx);
        let mut out = Vec::new();
        zk.submit(ctx, command.first_request(), &mut out);
        self.zk = Some(zk);
        self.act(ctx, out);
    }

    /// Handles an input of the shell's session, and returns any other input.
    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) -> Option<In> {
        let Some(zk) = &mut self.zk else { return Some(input) };
        let mut out = Vec::new();
        match input {
            Input::Opened { conn } if zk.owns(conn) => zk.on_opened(ctx, conn),
            Input::Message { conn, message: Message::Zk(message) } => zk.on_message(ctx, conn, *message, &mut out),
            Input::Closed { conn, .. } if zk.owns(conn) => zk.on_closed(ctx, conn, &mut out),
            Input::Timer { timer: Timer::ZkClient(timer), .. } => zk.on_timer(ctx, timer, &mut out),
            input => return Some(input),
        }
        self.act(ctx, out);
        None
    }

    fn act(&mut self, ctx: &mut Ctx<'_>, mut events: Vec<ZkClientEvent>) {
        let Some(zk) = &mut self.zk else { return };
        while !events.is_empty() {
            for event in std::mem::take(&mut events) {
                match event {
                    // The outcome is unknown, so retry. At worst the retry finds no znode, or deletes the next
                    // controller's znode.
                    ZkClientEvent::Reply { result: Err(ZkError::ConnectionLoss), .. } => {
                        zk.submit(ctx, self.command.first_request(), &mut events);
                    }
                    ZkClientEvent::Reply { result, .. } => match self.command.next_request(&result) {
                        Some(request) => _ = zk.submit(ctx, request, &mut events),
                        None => {
                            self.has_succeeded |= matches!(result, Ok(_) | Err(ZkError::NoNode | ZkError::NodeExists));
                            zk.close(ctx, &mut events);
                        }
                    },
                    ZkClientEvent::Connected
                    | ZkClientEvent::Disconnected
                    | ZkClientEvent::Expired
                    | ZkClientEvent::Watch { .. } => {}
                }
            }
        }
    }
}
