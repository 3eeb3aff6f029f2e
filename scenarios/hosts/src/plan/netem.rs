//! Builds netem arguments that have exactly the intended effect.
//!
//! tc silently accepts many arguments that do something unexpected: bare numbers are microseconds or nanoseconds, the
//! default queue of 1,000 packets drops delayed packets, a correlation on duplicates alone is ignored, and `gap` needs
//! `reorder`. This module avoids these cases and refuses anything that has no safe form.

use faultline_scenario::netem::{Correlated, Distribution, Loss, Netem, Slot};
use faultline_scenario::units::Share;
use faultline_types::time::Span;

/// Queue limit in packets: more than any link sends during the longest delay. netem's default of 1,000 would drop
/// packets.
const QUEUE: u32 = 1_000_000;
/// tc before 6.9 stores delays as a 32-bit count of 64 ns ticks.
const MAX_DELAY: Span = Span::from_secs(274);
/// The kernel silently clamps jitter to this value.
const MAX_JITTER: Span = Span::from_ms(2_147);
/// A rate faster than any link. Its only effect is to preserve packet order.
const IN_ORDER: &str = "rate 100gbit";

/// Returns the arguments that follow `netem`.
pub(super) fn arguments(netem: &Netem) -> Result<String, String> {
    if netem.delay > MAX_DELAY {
        return Err("tc supports delays of at most 274s".to_owned());
    }
    if netem.jitter > MAX_JITTER {
        return Err("the kernel supports jitter of at most 2.147s".to_owned());
    }
    if netem.distribution != Distribution::Uniform && netem.delay == Span::ZERO {
        return Err("tc accepts a `distribution` only with a `delay`".to_owned());
    }
    let mut words = vec![format!("limit {}", netem.limit.unwrap_or(QUEUE))];
    if (netem.delay, netem.jitter) != (Span::ZERO, Span::ZERO) {
        let mut delay = format!("delay {}", time(netem.delay));
        if netem.jitter != Span::ZERO {
            delay = format!("{delay} {}{}", time(netem.jitter), after(netem.correlation));
        }
        words.push(delay);
        if netem.distribution != Distribution::Uniform {
            words.push(format!("distribution {}", netem.distribution.word()));
        }
    }
    words.extend(loss(netem.loss));
    // tc ignores the correlation of duplicates unless another correlation is set.
    let shares = [("duplicate", netem.duplicates()), ("corrupt", netem.corrupt), ("reorder", netem.reorder)];
    for (name, value) in shares.into_iter().filter(|(_, value)| value.share != Share::NONE) {
        words.push(format!("{name} {}{}", value.share, after(value.correlation)));
    }
    if netem.gap > 1 {
        words.push(format!("gap {}", netem.gap));
    }
    match netem.rate {
        Some(rate) if (netem.overhead, netem.cell) == (0, 0) => words.push(format!("rate {rate}bit")),
        Some(rate) => words.push(format!("rate {rate}bit {} {}", netem.overhead, netem.cell)),
        None if netem.keep_order => words.push(IN_ORDER.to_owned()),
        None => {}
    }
    if let Some(Slot { min, max, packets, bytes }) = netem.slot {
        words.push(format!("slot {} {}", time(min), time(max)));
        words.extend((packets > 0).then(|| format!("packets {packets}")));
        words.extend((bytes > 0).then(|| format!("bytes {bytes}")));
    }
    Ok(words.join(" "))
}

/// Formats a duration with an explicit unit.
fn time(span: Span) -> String {
    let ns = span.as_ns();
    if ns.is_multiple_of(1_000) { format!("{}us", ns / 1_000) } else { format!("{ns}ns") }
}

fn after(correlation: Share) -> String {
    if correlation == Share::NONE { String::new() } else { format!(" {correlation}") }
}

fn loss(loss: Loss) -> Option<String> {
    match loss {
        Loss::Random(Correlated { share: Share::NONE, .. }) => None,
        Loss::Random(Correlated { share, correlation }) => Some(format!("loss random {share}{}", after(correlation))),
        Loss::State { p13, p31, p32, p23, p14 } => Some(format!("loss state {p13} {p31} {p32} {p23} {p14}")),
        Loss::GilbertElliott { p, r, one_minus_h, one_minus_k } => {
            Some(format!("loss gemodel {p} {r} {one_minus_h} {one_minus_k}"))
        }
    }
}

/// Returns notes on surprising effects of these settings.
pub(super) fn remarks(netem: &Netem) -> Vec<String> {
    let mut remarks = Vec::new();
    let loss = if let Loss::Random(loss) = netem.loss { loss } else { Correlated::default() };
    for (name, value) in [("loss", loss), ("corrupt", netem.corrupt), ("reorder", netem.reorder)] {
        if value.share != Share::NONE && value.correlation != Share::NONE {
            let effective = value.effective();
            remarks.push(format!(
                "{name} {} with correlation {} affects {effective} of packets, both simulated and real, because correlated \
                 random values cluster around the middle",
                value.share, value.correlation
            ));
        }
    }
    if netem.jitter != Span::ZERO && !netem.keep_order && netem.rate.is_none() {
        remarks.push("jitter reorders packets; set `keep_order: true` to prevent it".to_owned());
    }
    if netem.loss != Loss::default() || netem.corrupt.share != Share::NONE {
        remarks.push(
            "loss applies before segmentation, to up to 64 kB of a stream at once; run `ethtool -K eth0 tso off gso off` \
             to drop single packets"
                .to_owned(),
        );
    }
    remarks
}

/// Combines two impairments of one path: delays add up, losses are independent, and the lower rate applies. Other
/// combinations are refused.
pub(super) fn both(a: &Netem, b: &Netem) -> Result<Netem, String> {
    let no_sum = |what: &str| {
        Err(format!("cannot be combined with another fault on the same path that has {what} at the same time"))
    };
    let plain = |netem: &Netem| Netem { delay: Span::ZERO, loss: Loss::default(), rate: None, ..netem.clone() };
    let rest = match (plain(a) == Netem::default(), plain(b) == Netem::default()) {
        (_, true) => a,
        (true, false) => b,
        (false, false) => return no_sum("jitter, duplication or a similar setting"),
    };
    let loss = match (a.loss, b.loss) {
        (loss, none) | (none, loss) if none == Loss::default() => loss,
        (Loss::Random(a), Loss::Random(b)) if (a.correlation, b.correlation) == (Share::NONE, Share::NONE) => {
            let arrives = |loss: Correlated| 1_000_000 - u64::from(loss.share.ppm());
            let lost = 1_000_000 - arrives(a) * arrives(b) / 1_000_000;
            Loss::Random(Correlated::independent(Share::from_ppm(lost as u32)))
        }
        _ => return no_sum("burst loss"),
    };
    let rate = match (a.rate, b.rate) {
        (Some(a), Some(b)) => Some(a.min(b)),
        (a, b) => a.or(b),
    };
    Ok(Netem { delay: a.delay + b.delay, loss, rate, ..rest.clone() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn share(percent: u32) -> Share {
        Share::from_ppm(percent * 10_000)
    }

    #[test]
    fn every_clause_has_its_unit_and_a_queue_that_holds_it() {
        let correlated = Correlated { share: share(10), correlation: share(25) };
        let table = [
            (Netem::delay(Span::from_ms(80)), "limit 1000000 delay 80000us"),
            (
                Netem { jitter: Span::from_ms(5), keep_order: true, ..Netem::delay(Span::from_ns(1_500)) },
                "limit 1000000 delay 1500ns 5000us rate 100gbit",
            ),
            (Netem::loss(share(5)), "limit 1000000 loss random 5%"),
            (Netem { duplicate: correlated, ..Netem::default() }, "limit 1000000 duplicate 10%"),
            (
                Netem { duplicate: correlated, corrupt: correlated, ..Netem::default() },
                "limit 1000000 duplicate 10% 25% corrupt 10% 25%",
            ),
            (Netem { rate: Some(8_000), limit: Some(7), ..Netem::default() }, "limit 7 rate 8000bit"),
        ];
        for (netem, expected) in table {
            assert_eq!(arguments(&netem).as_deref(), Ok(expected));
        }
        for refused in [Netem::delay(Span::from_secs(275)), Netem { jitter: Span::from_secs(3), ..Netem::default() }] {
            assert!(arguments(&refused).is_err(), "{refused:?}");
        }
    }

    #[test]
    fn concurrent_impairments_combine_as_in_the_simulator() {
        let slow =
            Netem { jitter: Span::from_ms(1), loss: Netem::loss(share(50)).loss, ..Netem::delay(Span::from_ms(10)) };
        let lossy = Netem { rate: Some(1_000), loss: Netem::loss(share(20)).loss, ..Netem::delay(Span::from_ms(5)) };
        let sum = both(&slow, &lossy).expect("they add up");
        assert_eq!((sum.delay, sum.jitter, sum.rate), (Span::from_ms(15), Span::from_ms(1), Some(1_000)));
        assert_eq!(sum.loss, Netem::loss(share(60)).loss);
        assert_eq!(both(&lossy, &slow), Ok(sum));
        assert!(both(&slow, &slow).is_err(), "two jitters do not add up to a uniform one");
    }
}
