//! A cut of the WAN as the only thing that goes wrong, in any scenario.

use models::time::Span;

use crate::fault::{Fault, Mode, Place, Route};
use crate::scenario::Scenario;
use crate::schedule::Planned;
use crate::topology::{SiteId, Topology};

/// When the cut begins, after the warm-up.
pub const CUT_AT: Span = Span::from_secs(10);

/// Time for which the fault phase continues after a permanent fault: long enough for sessions to expire and ISRs to shrink.
pub const PERMANENT_PHASE: Span = Span::from_secs(60);

/// The silent loss of all packets between `site` and the others, or between all sites if none is given. `None` where fewer than two
/// sites have hosts.
pub fn cut(topology: &Topology, site: Option<SiteId>) -> Option<Fault> {
    let inhabited = |site: &SiteId| topology.hosts_of(*site).next().is_some();
    let sites: Vec<SiteId> = topology.site_ids().filter(inhabited).collect();
    let place = |site: &SiteId| Place::Site(*site);
    match (site, &sites[..]) {
        (_, [] | [_]) => None,
        (None, [a, b]) => Some(Fault::cut(Route::between(place(a), place(b)))),
        (None, all) => {
            Some(Fault::Partition { groups: all.iter().map(|site| vec![place(site)]).collect(), mode: Mode::Silent })
        }
        (Some(site), all) => {
            let to = all.iter().filter(|other| **other != site).map(place).collect();
            Some(Fault::cut(Route { from: vec![place(&site)], to, both_ways: true, ..Route::default() }))
        }
    }
}

impl Scenario {
    /// The same scenario with `fault` for `length`, from [`CUT_AT`] on, in place of all that its file or a seed makes go wrong. The
    /// fault phase ends with it, or [`PERMANENT_PHASE`] after it begins if `length` is [`FOREVER`](crate::schedule::FOREVER).
    #[must_use]
    pub fn only(&self, name: &str, fault: Fault, length: Span) -> Self {
        let mut scenario = self.clone();
        let planned = Planned { name: Some(name.to_owned()), ..Planned::new(CUT_AT, length, fault) };
        scenario.phases.faults = if planned.is_permanent() { CUT_AT + PERMANENT_PHASE } else { planned.end() };
        (scenario.faults, scenario.chaos) = (vec![planned], None);
        scenario
    }
}

#[test]
fn a_cut_parts_all_sites_or_one_from_the_others() {
    let mut scenario = crate::library::find("stretch-cluster").unwrap().scenario().unwrap();
    let show = |scenario: &Scenario, site| cut(&scenario.topology, site).map(|fault| fault.text(scenario));
    assert_eq!(show(&scenario, None).unwrap(), "cut london <-> frankfurt");
    assert_eq!(show(&scenario, Some(SiteId(1))).unwrap(), "cut frankfurt <-> london");
    scenario.topology.sites.push("zurich".to_owned());
    assert_eq!(show(&scenario, None).unwrap(), "cut london <-> frankfurt", "nobody lives in Zurich");
    scenario.topology.hosts[0].site = SiteId(2);
    assert_eq!(show(&scenario, None).unwrap(), "partition london | frankfurt | zurich");
    assert_eq!(show(&scenario, Some(SiteId(1))).unwrap(), "cut frankfurt <-> london+zurich");
    scenario.topology.hosts.iter_mut().for_each(|host| host.site = SiteId(0));
    assert_eq!(show(&scenario, None), None);
}
