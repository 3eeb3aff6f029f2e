//! The max-min fair shares of copies that compete for links, throttles, fetchers and disks.

use faultline_types::kafka::log_size::catch_up;
use faultline_types::time::Span;

/// A limit that copies share, in bytes per second.
#[derive(Clone, Copy, Debug)]
pub(super) struct Resource {
    pub(super) capacity: u64,
    /// The traffic of the replicas that are in sync, which goes first.
    pub(super) in_sync: u64,
}

/// A replica that is catching up.
#[derive(Clone, Debug)]
pub(super) struct Flow {
    /// The indices of its resources. There is at least one.
    pub(super) resources: Vec<usize>,
    /// Bytes that it lacks.
    pub(super) behind: u64,
    /// Bytes per second by which its leader's log grows.
    pub(super) writes: u64,
}

/// The result for one flow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Share {
    pub(super) rate: u64,
    /// The resource that needs the longest for its flows.
    pub(super) bottleneck: usize,
    /// The rate of all new writes through that resource.
    pub(super) load: u64,
    /// The time that it needs; `None` if the flow never catches up.
    pub(super) remaining: Option<Span>,
}

/// Returns the share of each flow.
pub(super) fn shares(resources: &[Resource], flows: &[Flow]) -> Vec<Share> {
    let mut totals = Vec::from_iter(resources.iter().map(|resource| (0u64, resource.in_sync)));
    for flow in flows {
        for &at in &flow.resources {
            totals[at] = (totals[at].0.saturating_add(flow.behind), totals[at].1 + flow.writes);
        }
    }

    let time = |at: usize| catch_up(totals[at].0, resources[at].capacity, totals[at].1);
    let severity = |at: &usize| (time(*at).unwrap_or(Span::MAX), totals[*at].1.saturating_sub(resources[*at].capacity));
    let share = |(flow, rate): (&Flow, u64)| {
        let bottleneck = flow.resources.iter().copied().max_by_key(severity).expect("a flow has a resource");
        // A quiet partition catches up with its share even of an overloaded resource.
        let remaining = time(bottleneck).or_else(|| catch_up(flow.behind, rate, flow.writes));
        Share { rate, bottleneck, load: totals[bottleneck].1, remaining }
    };
    flows.iter().zip(rates(resources, flows)).map(share).collect()
}

/// Raises all rates together, and stops each one when one of its resources is full.
fn rates(resources: &[Resource], flows: &[Flow]) -> Vec<u64> {
    let mut spare = Vec::from_iter(resources.iter().map(|it| it.capacity.saturating_sub(it.in_sync)));
    let mut users = vec![0; resources.len()];
    flows.iter().flat_map(|flow| &flow.resources).for_each(|at| users[*at] += 1);

    let mut rates = vec![None; flows.len()];
    loop {
        let levels = Vec::from_iter(spare.iter().zip(&users).map(|(spare, users)| spare.checked_div(*users)));
        let Some(lowest) = levels.iter().flatten().min().copied() else { break };
        for (flow, rate) in flows.iter().zip(&mut rates) {
            if rate.is_none() && flow.resources.iter().any(|at| levels[*at] == Some(lowest)) {
                *rate = Some(lowest);
                for &at in &flow.resources {
                    spare[at] -= lowest;
                    users[at] -= 1;
                }
            }
        }
    }
    rates.into_iter().flatten().collect()
}
