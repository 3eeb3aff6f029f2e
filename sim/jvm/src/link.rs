//! The binary protocol between the engine and a JVM. `Link.java` is the other end.
//!
//! A request has the time of its commands, a horizon, and the commands. The reply has the time at which the threads
//! stopped, their next wake-up, a digest, and their effects. Numbers are big-endian, and bytes follow their count.

use std::sync::Arc;

use anyhow::{Context, Result, bail};
use faultline_run::whole::{Stalls, Surroundings};
use faultline_types::id::Port;
use faultline_types::process::{CloseReason, DiskError, Loss};
use faultline_types::time::Instant;

use crate::deployer::{FileChange, Incident, IncidentKind, Program, UnitId};
use crate::logs::Logging;

/// A connection's number within its unit. The JVM gives even ones to outgoing connections, and we odd ones to the others.
pub(crate) type SocketId = u32;

/// A command for one unit.
#[derive(Debug)]
pub(crate) enum Command<'a> {
    Start { seed: u64, program: &'a Program },
    Terminate,
    Crash { loss: Loss, seed: u64 },
    Surroundings(Surroundings),
    Accepted { socket: SocketId, port: Port, peer: UnitId },
    Opened(SocketId),
    Data(SocketId, &'a [u8]),
    Window(SocketId, u32),
    Fin(SocketId),
    Closed(SocketId, CloseReason),
    Synced { token: u32, error: Option<DiskError> },
    Line(&'a str),
    Stalls(&'a Stalls),
}

/// An effect of one unit.
#[derive(Clone, Debug)]
pub(crate) enum Effect {
    Listen(Port),
    Unlisten(Port),
    Connect { socket: SocketId, to: UnitId, port: Port },
    Send(SocketId, Arc<[u8]>),
    Consumed(SocketId, u32),
    Shutdown(SocketId),
    Close { socket: SocketId, has_unread: bool },
    DiskUse { written: u64, freed: u64 },
    Fsync(u32),
    Line(String),
    Exit(i32),
    LostData,
    Incident(Box<Incident>),
    File(String, FileChange),
}

/// A list of commands in their wire format.
#[derive(Clone, Debug, Default)]
pub(crate) struct Commands(Vec<u8>);

impl Commands {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the command that discards the previous run, and begins one with these units.
    pub(crate) fn reset(names: &[String], logging: Option<&Logging>) -> Self {
        let mut commands = Self::default();
        commands.head(12, UnitId(0));
        commands.texts(names);
        commands.text(&logging.map(|it| it.directory.to_string_lossy()).unwrap_or_default());
        let levels = logging.map_or(&[][..], |it| &it.levels);
        commands.count(levels.len());
        for (logger, level) in levels {
            commands.text(logger);
            commands.0.push(*level as u8);
        }
        commands.long(logging.and_then(|it| it.threads_at).map_or(u64::MAX, Instant::as_ns));
        commands
    }

    pub(crate) fn push(&mut self, unit: UnitId, command: &Command<'_>) {
        match *command {
            Command::Start { seed, program } => {
                self.head(0, unit);
                self.long(seed);
                self.program(program);
            }
            Command::Terminate => self.head(1, unit),
            Command::Crash { loss, seed } => {
                self.head(2, unit);
                self.0.push(loss_code(loss));
                self.long(seed);
            }
            Command::Surroundings(surroundings) => {
                self.head(3, unit);
                self.surroundings(surroundings);
            }
            Command::Accepted { socket, port, peer } => {
                self.socket(4, unit, socket);
                self.0.extend_from_slice(&port.0.to_be_bytes());
                self.0.extend_from_slice(&peer.0.to_be_bytes());
            }
            Command::Opened(socket) => self.socket(5, unit, socket),
            Command::Data(socket, bytes) => {
                self.socket(6, unit, socket);
                self.bytes(bytes);
            }
            Command::Window(socket, bytes) => {
                self.socket(7, unit, socket);
                self.int(bytes);
            }
            Command::Fin(socket) => self.socket(8, unit, socket),
            Command::Closed(socket, reason) => {
                self.socket(9, unit, socket);
                self.0.push(reason_code(reason));
            }
            Command::Synced { token, error } => {
                self.head(10, unit);
                self.int(token);
                self.0.push(error_code(error));
            }
            Command::Line(line) => {
                self.head(11, unit);
                self.text(line);
            }
            Command::Stalls(Stalls { id, longest, methods }) => {
                self.head(13, unit);
                self.int(*id);
                self.long(longest.as_ns());
                self.texts(methods);
            }
        }
    }

    /// Returns a request with these commands, and leaves none. Without a horizon, no thread runs.
    pub(crate) fn take_request(&mut self, now: Instant, horizon: Option<Instant>) -> Arc<[u8]> {
        let horizon = horizon.map_or(-1, |at| i64::try_from(at.as_ns()).unwrap_or(i64::MAX - 1));
        let request = [&now.as_ns().to_be_bytes()[..], &horizon.to_be_bytes(), &self.0].concat();
        self.0.clear();
        request.into()
    }

    fn program(&mut self, program: &Program) {
        self.count(program.application);
        self.pairs(&program.files);
        self.pairs(&program.properties);
        self.count(program.commands.len());
        for words in &program.commands {
            self.texts(words);
        }
        self.texts(&program.dirs);
        self.texts(&program.watched);

        self.0.push(program.service.is_some().into());
        if let Some(service) = &program.service {
            self.pairs(&service.environment);
            self.texts(&service.brokers);
            self.0.extend([service.is_durable, service.has_fresh_loader].map(u8::from));
        }
    }

    fn pairs(&mut self, pairs: &[(String, String)]) {
        self.count(pairs.len());
        for (key, value) in pairs {
            self.text(key);
            self.text(value);
        }
    }

    fn surroundings(&mut self, it: Surroundings) {
        self.long(it.clock.since.as_ns());
        self.long(it.clock.monotonic.as_ns());
        self.int(it.clock.drift_ppb.cast_unsigned());
        self.long(it.clock.wall_offset_ns.cast_unsigned());
        self.0.push(it.is_paused.into());
        self.long(it.starvation.as_ns());
        self.long(it.free_bytes);
        self.0.push(error_code(it.write_error));
        self.long(it.failing_dirs);
        // The runtime's numbers are signed, and it takes -1 for none.
        self.long(it.write_back_age.map_or(u64::MAX, |age| age.as_ns().min(i64::MAX.cast_unsigned())));
    }

    fn head(&mut self, code: u8, unit: UnitId) {
        let [high, low] = unit.0.to_be_bytes();
        self.0.extend_from_slice(&[code, high, low]);
    }

    fn socket(&mut self, code: u8, unit: UnitId, socket: SocketId) {
        self.head(code, unit);
        self.int(socket);
    }

    fn int(&mut self, value: u32) {
        self.0.extend_from_slice(&value.to_be_bytes());
    }

    fn long(&mut self, value: u64) {
        self.0.extend_from_slice(&value.to_be_bytes());
    }

    fn count(&mut self, count: usize) {
        self.int(u32::try_from(count).expect("no message has 4 GiB"));
    }

    fn bytes(&mut self, bytes: &[u8]) {
        self.count(bytes.len());
        self.0.extend_from_slice(bytes);
    }

    fn text(&mut self, text: &str) {
        self.bytes(text.as_bytes());
    }

    fn texts(&mut self, texts: &[String]) {
        self.count(texts.len());
        for text in texts {
            self.text(text);
        }
    }
}

fn loss_code(loss: Loss) -> u8 {
    match loss {
        Loss::Memory => 0,
        Loss::PageCache => 1,
        Loss::Unsynced => 2,
        Loss::Disk => 3,
    }
}

fn reason_code(reason: CloseReason) -> u8 {
    match reason {
        CloseReason::Eof => 0,
        CloseReason::Reset => 1,
        CloseReason::Refused => 2,
        CloseReason::TimedOut => 3,
        CloseReason::Unreachable => 4,
    }
}

fn error_code(error: Option<DiskError>) -> u8 {
    match error {
        None => 0,
        Some(DiskError::Full) => 1,
        Some(DiskError::Io) => 2,
    }
}

/// A JVM's reply.
#[derive(Debug)]
pub(crate) struct Reply {
    pub(crate) at: Instant,
    pub(crate) next_wake: Instant,
    pub(crate) digest: u64,
    pub(crate) effects: Vec<(UnitId, Effect)>,
}

impl Reply {
    /// # Errors
    /// The bytes are not a reply.
    pub(crate) fn decode(bytes: &[u8]) -> Result<Self> {
        let mut reader = Reader(bytes);
        let at = Instant::from_ns(reader.long()?);
        let next_wake = match reader.long()? {
            NEVER => Instant::MAX,
            at => Instant::from_ns(at),
        };
        let digest = reader.long()?;
        let mut effects = Vec::new();
        while !reader.0.is_empty() {
            let [code] = reader.array()?;
            let unit = UnitId(reader.short()?);
            effects.push((unit, reader.effect(code)?));
        }
        Ok(Self { at, next_wake, digest, effects })
    }
}

/// Java's `Long.MAX_VALUE`.
const NEVER: u64 = i64::MAX as u64;

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn effect(&mut self, code: u8) -> Result<Effect> {
        Ok(match code {
            0 => Effect::Listen(Port(self.short()?)),
            1 => Effect::Unlisten(Port(self.short()?)),
            2 => Effect::Connect { socket: self.int()?, to: UnitId(self.short()?), port: Port(self.short()?) },
            3 => Effect::Send(self.int()?, self.bytes()?.into()),
            4 => Effect::Consumed(self.int()?, self.int()?),
            5 => Effect::Shutdown(self.int()?),
            6 => Effect::Close { socket: self.int()?, has_unread: self.array()? == [1] },
            7 => Effect::DiskUse { written: self.long()?, freed: self.long()? },
            8 => Effect::Fsync(self.int()?),
            9 => Effect::Line(self.text()?),
            10 => Effect::Exit(self.int()?.cast_signed()),
            11 => Effect::LostData,
            12 => Effect::Incident(Box::new(self.incident()?)),
            13 => self.file()?,
            _ => bail!("the JVM's reply has the unknown effect {code}"),
        })
    }

    fn file(&mut self) -> Result<Effect> {
        let [kind] = self.array()?;
        let position = self.long()?;
        let path = self.text()?;
        let bytes = self.bytes()?;
        let change = match kind {
            0 => FileChange::Created,
            1 => FileChange::Written(position, bytes.into()),
            2 => FileChange::Cut(position),
            3 => FileChange::Synced,
            4 => FileChange::Renamed(String::from_utf8(bytes.to_vec())?),
            _ => bail!("the JVM's reply has the unknown change {kind} of a file"),
        };
        Ok(Effect::File(path, change))
    }

    fn incident(&mut self) -> Result<Incident> {
        let [kind, had_disk_error, is_shutting_down] = self.array()?;
        let kind = match kind {
            0 => IncidentKind::LoggedError,
            1 => IncidentKind::DeadThread,
            2 => IncidentKind::Exit,
            3 => IncidentKind::Deadlock,
            4 => IncidentKind::Stall,
            _ => bail!("the JVM's reply has the unknown incident {kind}"),
        };
        Ok(Incident {
            kind,
            had_disk_error: had_disk_error == 1,
            is_shutting_down: is_shutting_down == 1,
            thread: self.text()?,
            message: self.text()?,
            trace: self.text()?,
        })
    }

    fn text(&mut self) -> Result<String> {
        Ok(String::from_utf8(self.bytes()?.to_vec())?)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N]> {
        let (first, rest) = self.0.split_first_chunk().context("the JVM's reply is cut short")?;
        self.0 = rest;
        Ok(*first)
    }

    fn short(&mut self) -> Result<u16> {
        Ok(u16::from_be_bytes(self.array()?))
    }

    fn int(&mut self) -> Result<u32> {
        Ok(u32::from_be_bytes(self.array()?))
    }

    fn long(&mut self) -> Result<u64> {
        Ok(u64::from_be_bytes(self.array()?))
    }

    fn bytes(&mut self) -> Result<&'a [u8]> {
        let count = self.int()? as usize;
        let (first, rest) = self.0.split_at_checked(count).context("the JVM's reply is cut short")?;
        self.0 = rest;
        Ok(first)
    }
}

#[test]
fn a_reply_that_is_cut_short_anywhere_in_an_effect_is_an_error() {
    let mut bytes = [7, NEVER, 9].map(u64::to_be_bytes).concat();
    let header = bytes.len();
    bytes.extend([3, 0, 1, 0, 0, 0, 2, 0, 0, 0, 2, b'h', b'i']);

    let reply = Reply::decode(&bytes).unwrap();
    assert_eq!((reply.at, reply.next_wake, reply.digest), (Instant::from_ns(7), Instant::MAX, 9));
    assert!(matches!(&reply.effects[..], [(UnitId(1), Effect::Send(2, sent))] if **sent == *b"hi"));
    for end in (0..bytes.len()).filter(|end| *end != header) {
        assert!(Reply::decode(&bytes[..end]).is_err(), "{end}");
    }
}
