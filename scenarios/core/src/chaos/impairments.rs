//! Random parameters of netem and of failing disks.

use faultline_types::random::Random;
use faultline_types::time::Span;

use super::generate::log_span;
use super::targeting::Targeting;
use crate::fault::{DiskOps, Errno, Fault, HostSelector};
use crate::hosted::whole::is_whole;
use crate::netem::{Distribution, Loss, Netem, Slot};
use crate::scenario::Scenario;
use crate::units::Share;

/// Bandwidth of a limited WAN link in bits per second: from a modem to half of a good link.
const RATE: (u64, u64) = (64_000, 50_000_000);
/// Packets in the queue of such a link, if it is shorter than netem's 1,000.
const QUEUE: (u64, u64) = (10, 500);
/// Interval between transmission slots on a shared medium.
const SLOT: (Span, Span) = (Span::from_ms(1), Span::from_ms(500));

/// Picks a delay, usually with jitter.
pub(super) fn jittered(delay: (Span, Span), random: &mut Random) -> Netem {
    let mut netem = Netem::delay(log_span(delay, random));
    netem.jitter = Span::from_us((netem.delay.as_ns() / 1_000) * random.below(3) / 4);
    // The other fields only apply to jitter.
    if netem.jitter > Span::ZERO {
        netem.distribution = Distribution::Normal;
        match random.below(8) {
            0 => netem.distribution = random.pick(Distribution::WORDS).1,
            1 => netem.keep_order = true,
            2 => netem.correlation = percent(10, 90, random),
            _ => {}
        }
    }
    netem
}

pub(super) fn limited(random: &mut Random) -> Netem {
    let rate = Some(random.log_uniform(RATE.0, RATE.1) / 1_000 * 1_000);
    let limit = if random.chance(1, 4) { Some(random.log_uniform(QUEUE.0, QUEUE.1) as u32) } else { None };
    Netem { rate, limit, shared: random.chance(1, 4), ..Netem::default() }
}

/// Picks burst loss: bursts of 4 to 100 packets, nearly all of which are lost.
pub(super) fn bursts(random: &mut Random) -> Netem {
    let p = Share::from_ppm(random.within(1, 20) as u32 * 1_000);
    let r = percent(1, 25, random);
    let one_minus_h = Share::from_ppm(950_000);
    let one_minus_k = Share::NONE;
    Netem { loss: Loss::GilbertElliott { p, r, one_minus_h, one_minus_k }, ..Netem::default() }
}

pub(super) fn slot(random: &mut Random) -> Slot {
    let (a, b) = (log_span(SLOT, random), log_span(SLOT, random));
    Slot { min: a.min(b), max: a.max(b), packets: random.within(1, 64) as u32, bytes: 0 }
}

/// Fails a whole disk, some of its operations, or one of a broker's several log directories.
pub(super) fn failing_disk(scenario: &Scenario, targeting: &Targeting<'_>, random: &mut Random) -> Fault {
    let jbod =
        Vec::from_iter(scenario.cluster.kafka.initial_brokers().filter(|it| it.config.log_dirs.paths().len() > 1));
    // In whole Kafka, a host's log directories share one disk.
    if !jbod.is_empty() && !is_whole(scenario) && random.chance(3, 4) {
        let broker = random.pick(&jbod);
        let (host, dir) = (HostSelector::Host(broker.host), random.pick(broker.config.log_dirs.paths()).clone());
        return Fault::FailDisk { host, dir: Some(dir), errno: Errno::Io, ops: DiskOps::ALL, share: Share::ALL };
    }

    let errno = *random.pick(&[Errno::Io, Errno::NoSpace, Errno::ReadOnly]);
    let host = HostSelector::Of(targeting.server(random));
    let (ops, share) = if errno == Errno::Io && random.chance(1, 2) {
        (DiskOps { read: random.chance(1, 2), write: false, sync: true }, percent(5, 90, random))
    } else {
        (DiskOps::of(errno), Share::ALL)
    };
    Fault::FailDisk { host, dir: None, errno, ops, share }
}

fn percent(low: u64, high: u64, random: &mut Random) -> Share {
    Share::from_ppm(random.within(low, high) as u32 * 10_000)
}
