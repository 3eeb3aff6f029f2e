//! A network partition between sites, or the failure of one site, as the only fault of a scenario.

use faultline_types::time::Span;

use crate::fault::{Fault, HostSelector, Mode, Place, Route, Unsynced};
use crate::netem::Netem;
use crate::scenario::Scenario;
use crate::schedule::{FOREVER, Planned};
use crate::topology::{SiteId, Topology};

/// Start of the partition, relative to the end of the warm-up.
pub const CUT_AT: Span = Span::from_secs(10);

/// Time for which the fault phase continues after a permanent fault: long enough for sessions to expire and ISRs to
/// shrink.
pub const PERMANENT_PHASE: Span = Span::from_secs(60);

/// One-way delay that [`SiteFailure::Slow`] adds.
pub const SLOW_DELAY: Span = Span::from_ms(500);

/// Way in which one site fails.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SiteFailure {
    /// All packets to and from the site are dropped.
    #[default]
    Isolate,
    /// Packets from the site are dropped; packets to it arrive.
    OneWay,
    /// Packets to and from the site are delayed by [`SLOW_DELAY`].
    Slow,
    /// Every host of the site loses power.
    PowerLoss,
}

impl SiteFailure {
    /// All kinds, each with its name on the command line.
    pub const WORDS: [(&str, Self); 4] =
        [("isolate", Self::Isolate), ("power-loss", Self::PowerLoss), ("one-way", Self::OneWay), ("slow", Self::Slow)];

    /// Returns the faults by which `site` fails. Network faults affect its links to `peer`, or to all other sites.
    pub fn faults(self, topology: &Topology, site: SiteId, peer: Option<SiteId>) -> Vec<Fault> {
        let others =
            sites_with_hosts(topology).into_iter().filter(|other| *other != site && peer.is_none_or(|it| it == *other));
        self.towards(topology, site, others.map(Place::Site).collect(), SLOW_DELAY)
    }

    /// Like [`Self::faults`], on the links to `others`, with `delay` for a slow site. No `others` means every other host.
    #[doc(hidden)]
    pub fn towards(self, topology: &Topology, site: SiteId, others: Vec<Place>, delay: Span) -> Vec<Fault> {
        let route = Route::mutual(vec![Place::Site(site)], others);
        match self {
            Self::Isolate => vec![Fault::cut(route)],
            Self::OneWay => vec![Fault::cut(Route { both_ways: false, ..route })],
            Self::Slow => vec![Fault::Impair { route, netem: Netem::delay(delay) }],
            Self::PowerLoss => {
                let crash = |host| Fault::HostCrash { host: HostSelector::Host(host), unsynced: Unsynced::default() };
                topology.hosts_of(site).map(crash).collect()
            }
        }
    }
}

/// The failure of one site, or of its link to one other site.
#[derive(Clone, Copy, Debug)]
pub struct FailedSite {
    /// The way in which it fails.
    pub failure: SiteFailure,
    /// The site.
    pub site: SiteId,
    /// The other end of the link, if only that link fails.
    pub peer: Option<SiteId>,
}

/// Lists each failure of each site, and then the cut of each link, for `sim audit` and `sim outcomes`.
pub fn site_failures(sites: &[SiteId]) -> Vec<FailedSite> {
    let mut all = Vec::new();
    for (_, failure) in SiteFailure::WORDS {
        if sites.len() > 1 || failure == SiteFailure::PowerLoss {
            all.extend(sites.iter().map(|&site| FailedSite { failure, site, peer: None }));
        }
    }
    // With only two sites, cutting the link is the same as isolating a site.
    for (index, &site) in sites.iter().enumerate().filter(|_| sites.len() > 2) {
        let cut = |&peer| FailedSite { failure: SiteFailure::Isolate, site, peer: Some(peer) };
        all.extend(sites[index + 1..].iter().map(cut));
    }
    all
}

/// Returns the sites that have hosts.
pub fn sites_with_hosts(topology: &Topology) -> Vec<SiteId> {
    topology.site_ids().filter(|site| topology.hosts_of(*site).next().is_some()).collect()
}

/// Returns a silent partition between `site` and the other sites, or between all sites if `site` is `None`. Returns
/// `None` if fewer than two sites have hosts.
pub fn cut(topology: &Topology, site: Option<SiteId>) -> Option<Fault> {
    let sites = sites_with_hosts(topology);
    let place = |site: &SiteId| Place::Site(*site);
    match (site, &sites[..]) {
        (_, [] | [_]) => None,
        (None, [a, b]) => Some(Fault::cut(Route::between(place(a), place(b)))),
        (None, all) => {
            Some(Fault::Partition { groups: all.iter().map(|site| vec![place(site)]).collect(), mode: Mode::Silent })
        }
        (Some(site), _) => SiteFailure::Isolate.faults(topology, site, None).pop(),
    }
}

impl Scenario {
    /// Replaces the scenario's explicit and random faults with `fault`, which starts at [`CUT_AT`] and has the duration
    /// `length`. The fault phase ends when the fault ends. If `length` is [`FOREVER`], the phase ends
    /// [`PERMANENT_PHASE`] after the fault starts. Expectations that belong to the replaced faults are
    /// [dropped](Scenario::drop_schedule_expectations).
    #[must_use]
    pub fn only(&self, name: &str, fault: Fault, length: Span) -> Self {
        let mut scenario = self.only_all(vec![fault], length);
        scenario.faults[0].name = Some(name.to_owned());
        scenario
    }

    /// Like [`Scenario::only`], for several simultaneous faults without names.
    #[must_use]
    pub fn only_all(&self, faults: Vec<Fault>, length: Span) -> Self {
        let mut scenario = self.clone();
        scenario.drop_schedule_expectations();
        scenario.phases.faults = CUT_AT + if length == FOREVER { PERMANENT_PHASE } else { length };
        scenario.faults = faults.into_iter().map(|fault| Planned::new(CUT_AT, length, fault)).collect();
        scenario.chaos = None;
        scenario
    }
}

#[test]
fn a_cut_separates_all_sites_or_one_from_the_others() {
    let mut scenario = crate::library::find("stretch-cluster").unwrap().scenario().unwrap();
    let show = |scenario: &Scenario, site| cut(&scenario.topology, site).map(|fault| fault.text(scenario));
    assert_eq!(show(&scenario, None).unwrap(), "cut london <-> frankfurt");
    assert_eq!(show(&scenario, Some(SiteId(1))).unwrap(), "cut frankfurt <-> london");
    scenario.topology.sites.push("zurich".to_owned());
    assert_eq!(show(&scenario, None).unwrap(), "cut london <-> frankfurt", "Zurich has no hosts");
    scenario.topology.hosts[0].site = SiteId(2);
    assert_eq!(show(&scenario, None).unwrap(), "partition london | frankfurt | zurich");
    assert_eq!(show(&scenario, Some(SiteId(1))).unwrap(), "cut frankfurt <-> london+zurich");
    scenario.topology.hosts.iter_mut().for_each(|host| host.site = SiteId(0));
    assert_eq!(show(&scenario, None), None);
}
