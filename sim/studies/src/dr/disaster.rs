//! What may come over a service, and how long people and the systems around Kafka take then.

use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;

/// A disaster. The site that is hit is the one with most of the brokers that are written to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Disaster {
    /// The site is cut off from all others for so long.
    Cut(Span),
    /// The site is gone, and will come back with its disks.
    SiteLost,
    /// The site is gone with its disks.
    SiteDestroyed,
    /// The line to the site is too narrow for ten minutes; then the site is gone with its disks.
    NarrowThenDestroyed,
    /// Somebody empties the topics of a cluster by mistake.
    Emptied,
}

impl Disaster {
    /// All of them, in the order of the table.
    pub const ALL: [Self; 7] = [
        Self::Cut(Span::from_secs(60)),
        Self::Cut(Span::from_secs(600)),
        Self::Cut(Span::from_secs(3_600)),
        Self::SiteLost,
        Self::SiteDestroyed,
        Self::NarrowThenDestroyed,
        Self::Emptied,
    ];

    /// The word for it.
    pub fn word(self) -> String {
        match self {
            Self::Cut(length) => format!("cut-{}", faultline_scenario::units::show_span(length)),
            Self::SiteLost => "site-lost".to_owned(),
            Self::SiteDestroyed => "site-destroyed".to_owned(),
            Self::NarrowThenDestroyed => "narrow-line-then-destroyed".to_owned(),
            Self::Emptied => "topics-emptied".to_owned(),
        }
    }

    /// Whether the site does not come back while anybody waits for it.
    pub(super) fn takes_the_site(self) -> bool {
        matches!(self, Self::SiteLost | Self::SiteDestroyed | Self::NarrowThenDestroyed)
    }
}

/// How long everything takes that people and systems around Kafka do: the least and the greatest, drawn evenly for each seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operator {
    /// Until somebody is alarmed.
    pub detect: (Span, Span),
    /// Until it is decided to fail over.
    pub decide: (Span, Span),
    /// Until clients have the new address and have started.
    pub names: (Span, Span),
    /// Until a new cluster stands, where records have to be restored.
    pub provision: (Span, Span),
    /// From one upload to the object store to the next.
    pub backup_every: Span,
    /// From the fail-over, or from the disaster where there is none, until the site that was lost is back.
    pub returns: (Span, Span),
}

impl Default for Operator {
    /// A monitor that asks twice, somebody on call, records of a name server with a minute to live, a cluster as code.
    fn default() -> Self {
        let range = |low, high| (Span::from_secs(low), Span::from_secs(high));
        Self {
            detect: range(30, 120),
            decide: range(120, 600),
            names: range(30, 90),
            provision: range(1_200, 3_600),
            backup_every: Span::from_secs(600),
            returns: range(300, 900),
        }
    }
}

impl Operator {
    /// How long one of the steps takes with this seed; `step` numbers it.
    pub(super) fn draw(seed: u64, step: u64, (low, high): (Span, Span)) -> Span {
        if low >= high { low } else { Random::new(seed, Purpose::Operator, step).span(low, high) }
    }

    /// From a disaster until an operator acts.
    pub(super) fn reacts_after(&self, seed: u64) -> Span {
        Self::draw(seed, 0, self.detect) + Self::draw(seed, 1, self.decide)
    }
}
