use std::hash::Hash;

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::ProcessId;
use faultline_types::process::{Input, Loss, Process};
use faultline_types::random::Random;

use super::*;
use crate::messages::{In, KAFKA_PORT};
use crate::testing::Harness;

/// Test process that keeps one channel connected, and records when it connects and disconnects.
#[derive(Clone, Debug, Hash)]
struct Connector {
    channel: Option<Channel>,
    connected: Vec<Instant>,
    lost: Vec<Instant>,
    /// For the listener: whether it answers ApiVersions.
    answers: bool,
}

impl Process for Connector {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        let Some(channel) = &mut self.channel else {
            return match input {
                Input::Start => ctx.listen(KAFKA_PORT),
                Input::Message { conn, message: Message::Kafka(frame) } if self.answers => {
                    ctx.send(conn, Message::Kafka(Frame::response(frame.correlation, Response::ApiVersions)));
                }
                _ => {}
            };
        };
        let event = match input {
            Input::Message { conn, message: Message::Kafka(frame) } => channel.on_frame(ctx, conn, frame),
            Input::Opened { conn } => channel.on_opened(ctx, conn),
            Input::Closed { conn, reason } => channel.on_closed(ctx, conn, reason),
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => channel.on_timer(ctx, timer.kind),
            _ => ChannelEvent::Nothing,
        };
        match event {
            ChannelEvent::Connected => self.connected.push(ctx.now),
            ChannelEvent::Disconnected { .. } => self.lost.push(ctx.now),
            _ => {}
        }
        channel.ready(ctx);
    }

    fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
        false
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}

/// Creates a connecting process (0) and a listener (1).
fn stage(limits: ChannelLimits) -> Harness<Connector> {
    stage_of(channel(limits))
}

fn channel(limits: ChannelLimits) -> Channel {
    Channel::new(ChannelId::ToController(0), None, Address { process: ProcessId(1), port: KAFKA_PORT }, limits)
}

fn stage_of(channel: Channel) -> Harness<Connector> {
    let idle = Connector { channel: None, connected: Vec::new(), lost: Vec::new(), answers: false };
    Harness::new(vec![Connector { channel: Some(channel), ..idle.clone() }, idle])
}

/// Blocks the link for `seconds`, and returns the duration of each connection attempt in seconds.
fn attempts(stage: &mut Harness<Connector>, seconds: u64) -> Vec<u64> {
    let since = stage.now();
    stage.hold(0, 1);
    stage.run_for(Span::from_secs(seconds));
    let lost = std::mem::take(&mut stage.process_mut(0).lost);
    let ends = std::iter::once(since).chain(lost).collect::<Vec<_>>();
    ends.windows(2).map(|pair| (pair[1] - pair[0]).as_ms() / 1_000).collect()
}

fn of_client() -> ChannelLimits {
    ChannelLimits {
        setup_timeout: Span::from_secs(10),
        setup_timeout_max: Span::from_secs(30),
        backoff: Span::from_ms(50),
        backoff_max: Span::from_ms(50),
        max_in_flight: 1,
        blocking: None,
    }
}

#[test]
fn a_blocking_thread_looks_at_the_set_up_timeout_when_select_wakes_it() {
    let wait = |setup, request, socket| {
        let secs = Span::from_secs;
        AwaitReady { socket_timeout: secs(socket), request_timeout: secs(request) }.wakes_after(secs(setup))
    };
    assert_eq!(wait(10, 30, 30), Span::from_secs(30));
    assert_eq!(wait(10, 30, 12), Span::from_secs(12));
    assert_eq!(wait(10, 4, 30), Span::from_secs(12));

    let config = BrokerConfig::default();
    let limits = ChannelLimits::of_blocking_thread(&config, Span::from_secs(30), Span::ZERO);
    assert_eq!(attempts(&mut stage(limits), 100), [30, 30, 30]);
}

#[test]
fn only_failed_attempts_lengthen_the_next_one() {
    let mut stage = stage(of_client());
    stage.run_for(Span::from_secs(1));
    assert_eq!(stage.process(0).connected.len(), 1);
    stage.hold(0, 1);
    let channel = stage.process(0).channel.as_ref().and_then(Channel::conn).expect("it is connected");
    stage.input(0, Input::Closed { conn: channel, reason: CloseReason::Reset });
    stage.process_mut(0).lost.clear();
    let attempts = attempts(&mut stage, 100);
    let doubled = [8..=12, 16..=24, 24..=36];
    assert!(
        attempts.len() >= 3 && doubled.iter().zip(&attempts).all(|(range, secs)| range.contains(secs)),
        "{attempts:?}"
    );
}

#[test]
fn a_client_sends_nothing_until_api_versions_is_answered() {
    let limits = ChannelLimits { backoff: Span::from_secs(1), backoff_max: Span::from_secs(100), ..of_client() };
    let mut stage = stage_of(channel(limits).discovering_versions(Span::from_secs(30)));
    stage.run_for(Span::from_secs(130));
    assert_eq!(stage.process(0).connected, []);
    // Each attempt lasts for the request timeout, not the setup timeout. The backoff grows because no attempt succeeds.
    let lost: Vec<u64> = stage.process(0).lost.iter().map(|at| at.as_ms() / 100).collect();
    let expected = [300..=300, 608..=612, 924..=936, 1_256..=1_284];
    assert!(lost.len() == 4 && expected.iter().zip(&lost).all(|(range, at)| range.contains(at)), "{lost:?}");

    stage.process_mut(1).answers = true;
    stage.run_for(Span::from_secs(100));
    assert_eq!((stage.process(0).connected.len(), stage.process(0).lost.len()), (1, 4));
}
