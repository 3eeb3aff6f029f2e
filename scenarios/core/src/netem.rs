//! Link behaviour in one direction, in netem's terms.

use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::units::{Share, say_span, show_rate};

/// Impairments of one direction of a path. The default is a perfect link.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Netem {
    /// Delay added to each packet.
    pub delay: Span,
    /// Half the range of a uniform distribution, or the standard deviation of the others.
    pub jitter: Span,
    /// Correlation between the delays of consecutive packets.
    pub correlation: Share,
    /// The shape of the jitter.
    pub distribution: Distribution,
    /// Packets that never arrive.
    pub loss: Loss,
    /// Packets that arrive twice.
    pub duplicate: Correlated,
    /// Packets with a flipped bit, which fail their checksum and are dropped.
    pub corrupt: Correlated,
    /// Packets that overtake others; requires a delay.
    pub reorder: Correlated,
    /// Only every `gap`th packet may be reordered; 0 and 1 mean every packet.
    pub gap: u32,
    /// Bits per second; `None` is unlimited.
    pub rate: Option<u64>,
    /// Link-layer overhead per packet in bytes; may be negative.
    pub overhead: i32,
    /// Link-layer cell size in bytes. Packets are padded to whole cells; 0 disables this.
    pub cell: u32,
    /// Packets held before new ones are dropped; `None` is unlimited.
    pub limit: Option<u32>,
    /// Whether packets stay in order despite jitter.
    pub keep_order: bool,
    /// Packets leave only in slots.
    pub slot: Option<Slot>,
    /// Whether all sending hosts share one link, as between sites. Otherwise the settings apply to each host's
    /// interface separately.
    #[serde(default)]
    pub shared: bool,
}

/// Transmission slots, as on a time-shared medium.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slot {
    /// Minimum interval between slots.
    pub min: Span,
    /// Maximum interval between slots.
    pub max: Span,
    /// Maximum packets per slot; 0 is unlimited.
    pub packets: u32,
    /// Maximum bytes per slot; 0 is unlimited.
    pub bytes: u32,
}

/// The shape of jitter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Distribution {
    /// Uniform in `delay - jitter .. delay + jitter`, like netem without a table.
    #[default]
    Uniform,
    /// The table `normal`.
    Normal,
    /// The table `pareto`.
    Pareto,
    /// The table `paretonormal`.
    ParetoNormal,
}

impl Distribution {
    /// Names in scenario files.
    pub const WORDS: &[(&str, Self)] = &[
        ("uniform", Self::Uniform),
        ("normal", Self::Normal),
        ("pareto", Self::Pareto),
        ("paretonormal", Self::ParetoNormal),
    ];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        Self::WORDS.iter().find(|(_, distribution)| *distribution == self).map_or("", |(word, _)| word)
    }
}

/// A share of packets, with correlation between consecutive samples. Correlation changes the effective share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Correlated {
    /// The nominal share.
    pub share: Share,
    /// Weight of the previous sample.
    pub correlation: Share,
}

impl Correlated {
    /// Returns a share without correlation.
    pub const fn independent(share: Share) -> Self {
        Self { share, correlation: Share::NONE }
    }

    /// Estimates the effective share to about 0.01%. Each sample is a weighted average of a fresh random value and the
    /// previous sample (`get_crandom`), so samples cluster around the middle and rarely cross a threshold far from 50%.
    pub fn effective(self) -> Share {
        const DRAWS: u64 = 1 << 18;
        if self.correlation == Share::NONE {
            return self.share;
        }
        let part = |share: Share| (u64::from(share.ppm()) << 32) / 1_000_000;
        let threshold = part(self.share);
        let rho = part(self.correlation);
        let mut random = Random::new(0, Purpose::Link, 0);
        let mut last = 0;
        let hits = (0..DRAWS).filter(|_| {
            let fresh = u128::from(random.word() >> 32);
            last = ((fresh * u128::from((1 << 32) - rho) + u128::from(last) * u128::from(rho)) >> 32) as u64;
            last < threshold
        });
        Share::from_ppm((hits.count() as u64 * 1_000_000 / DRAWS) as u32)
    }

    /// `10%`, or `10% (with correlation 25%: 1.8% in effect)`.
    fn text(self) -> String {
        if self.correlation == Share::NONE {
            return self.share.to_string();
        }
        let effective = Share::from_ppm((self.effective().ppm() + 500) / 1_000 * 1_000);
        format!("{} (with correlation {}: {effective} in effect)", self.share, self.correlation)
    }
}

/// A packet loss model.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Loss {
    /// `loss random`.
    Random(Correlated),
    /// `loss state`: the 4-state Markov chain.
    State {
        /// Probability of moving from normal delivery to a burst of losses.
        p13: Share,
        /// Probability of moving from a burst back to normal delivery.
        p31: Share,
        /// Probability of moving from loss to delivery within a burst.
        p32: Share,
        /// Probability of moving from delivery to loss within a burst.
        p23: Share,
        /// Probability of moving from normal delivery to an isolated loss.
        p14: Share,
    },
    /// `loss gemodel`: Gilbert-Elliott.
    GilbertElliott {
        /// Probability of moving from the good state to the bad state.
        p: Share,
        /// Probability of moving from the bad state to the good state.
        r: Share,
        /// Loss in the bad state.
        one_minus_h: Share,
        /// Loss in the good state.
        one_minus_k: Share,
    },
}

impl Default for Loss {
    fn default() -> Self {
        Self::Random(Correlated::default())
    }
}

impl Netem {
    /// Returns a link with this one-way delay.
    pub fn delay(delay: Span) -> Self {
        Self { delay, ..Self::default() }
    }

    /// Returns a link with this share of independent packet loss.
    pub fn loss(share: Share) -> Self {
        Self { loss: Loss::Random(Correlated::independent(share)), ..Self::default() }
    }

    /// Returns the effective duplication setting. As in tc, the correlation of duplicates is ignored unless another
    /// setting is also correlated.
    pub fn duplicates(&self) -> Correlated {
        let loss = if let Loss::Random(loss) = self.loss { loss.correlation } else { Share::NONE };
        let others = [self.correlation, loss, self.corrupt.correlation, self.reorder.correlation];
        let sent = others.iter().any(|correlation| *correlation != Share::NONE);
        if sent { self.duplicate } else { Correlated::independent(self.duplicate.share) }
    }

    /// Returns a description such as `loss 5%, delay +80ms`.
    pub fn text(&self) -> String {
        let mut parts = Vec::new();
        if self.delay != Span::ZERO || self.jitter != Span::ZERO {
            let jitter =
                if self.jitter == Span::ZERO { String::new() } else { format!(" jitter {}", say_span(self.jitter)) };
            let order = if self.keep_order { " in order" } else { "" };
            parts.push(format!("delay +{}{jitter}{order}", say_span(self.delay)));
        }
        match self.loss {
            Loss::Random(Correlated { share: Share::NONE, .. }) => {}
            Loss::Random(loss) => parts.push(format!("loss {}", loss.text())),
            Loss::State { .. } => parts.push("loss in bursts (4 states)".to_owned()),
            Loss::GilbertElliott { .. } => parts.push("loss in bursts (Gilbert-Elliott)".to_owned()),
        }
        for (name, value) in [("duplicate", self.duplicates()), ("corrupt", self.corrupt), ("reorder", self.reorder)] {
            if value.share != Share::NONE {
                parts.push(format!("{name} {}", value.text()));
            }
        }
        parts.extend(self.rate.map(|rate| format!("rate {}", show_rate(rate))));
        parts.extend(self.limit.map(|limit| format!("limit {limit} packets")));
        parts.extend(self.shared.then(|| "shared by all hosts".to_owned()));
        if let Some(Slot { min, max, .. }) = self.slot {
            let max = if max == min { String::new() } else { format!("..{}", say_span(max)) };
            parts.push(format!("slots every {}{max}", say_span(min)));
        }
        if parts.is_empty() { "nothing".to_owned() } else { parts.join(", ") }
    }
}

#[test]
fn a_correlated_share_reports_its_effective_rate() {
    let of = |share, correlation| {
        let ppm = |percent: u32| Share::from_ppm(percent * 10_000);
        Correlated { share: ppm(share), correlation: ppm(correlation) }.effective().ppm()
    };
    // Expected ranges come from a model of the kernel's arithmetic and from a real kernel.
    for (share, correlation, expected) in
        [(10, 0, 100_000..=100_000), (10, 25, 16_500..=19_000), (30, 25, 230_000..=237_000), (1, 25, 0..=50)]
    {
        let found = of(share, correlation);
        assert!(expected.contains(&found), "{share}% {correlation}%: {found}");
    }
    let loss = Correlated { share: Share::from_ppm(100_000), correlation: Share::from_ppm(250_000) };
    let text = Netem { loss: Loss::Random(loss), ..Netem::default() }.text();
    assert!(text.starts_with("loss 10% (with correlation 25%: 1.") && text.ends_with("% in effect)"), "{text}");
}
