//! The traffic that a fault stops, as far as its parameters decide that.

use faultline_scenario::fault::{Fault, Mode};
use faultline_scenario::netem::{Loss, Netem};
use faultline_scenario::units::Share;
use faultline_types::time::Span;

use crate::impact::STALL;

/// The lightest loss that can cut a client off. Below it, fewer than one segment in 1,000 needs the seven
/// retransmissions that take 25 s, even if the loss hits both directions.
const HEAVY_LOSS_PPM: u32 = 200_000;
/// The shortest added delay that can stall a request, which crosses a link at least twice.
const LONG_DELAY: Span = Span::from_ns(STALL.as_ns() / 2);

/// The traffic that a fault stops on the links and ports that it matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Blocks {
    /// Too little to cut a client off.
    Nothing,
    Everything,
    /// New connections only.
    NewConnections,
    /// Enough packets that a client may be cut off.
    SomePackets,
}

impl Blocks {
    pub(super) fn of(fault: &Fault) -> Self {
        match fault {
            Fault::Cut { mode, .. } | Fault::Partition { mode, .. } => match mode {
                Mode::Silent | Mode::Reset => Self::Everything,
                Mode::Refuse | Mode::NewOnly => Self::NewConnections,
            },
            Fault::LinkDown { .. } | Fault::RouteLost { .. } => Self::Everything,
            // TCP backs off for as long as the link was down, which covers an up period of that length.
            Fault::Flap { down, up, .. } if down >= up => Self::Everything,
            Fault::Flap { down, up, .. } if *down >= STALL || *down * 4 >= *up => Self::SomePackets,
            Fault::Impair { netem, .. } => Self::of_netem(netem),
            Fault::FlowLoss { flows, packets, .. } if *flows == Share::ALL => Self::of_loss(packets.ppm()),
            Fault::FlowLoss { packets, .. } if packets.ppm() >= HEAVY_LOSS_PPM => Self::SomePackets,
            Fault::MtuHole { .. } => Self::SomePackets,
            // A slow link still carries every request, so the clients behind it remain the cluster's to serve.
            _ => Self::Nothing,
        }
    }

    fn of_netem(netem: &Netem) -> Self {
        match netem.loss {
            Loss::Random(loss) => Self::of_loss(loss.effective().ppm().max(netem.corrupt.effective().ppm())),
            // A burst can be long whatever the average is.
            Loss::State { .. } | Loss::GilbertElliott { .. } => Self::SomePackets,
        }
    }

    fn of_loss(ppm: u32) -> Self {
        if ppm == Share::ALL.ppm() {
            Self::Everything
        } else if ppm >= HEAVY_LOSS_PPM {
            Self::SomePackets
        } else {
            Self::Nothing
        }
    }
}

/// Returns whether a fault can stall a client on its links, or one that it hits, without cutting it off.
pub(super) fn can_stall(fault: &Fault) -> bool {
    match fault {
        Fault::Impair { netem, .. } => {
            netem.delay + netem.jitter >= LONG_DELAY || netem.rate.is_some() || netem.slot.is_some()
        }
        Fault::FlowDelay { delay, .. } => *delay >= LONG_DELAY,
        _ => fault.route().is_none(),
    }
}
