//! The rows of the `sim outcomes` table, for any number of sites.

use faultline_types::time::Span;

use super::{LENGTHS, Variant, name, with_light_load};
use crate::fault::Fault;
use crate::scenario::Scenario;
use crate::schedule::FOREVER;
use crate::units::show_span;
use crate::wan::{self, FailedSite, SLOW_DELAY, SiteFailure};

/// One way in which the sites of a cluster fail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    /// Name for `--variant`: `plain`, `isolate-zone-a`.
    pub name: String,
    /// Description in one line.
    pub text: String,
    kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Kind {
    TwoSites(Variant),
    /// Simultaneous faults, with a label to use in the scenario's name. A site name may not be valid in a scenario
    /// name.
    Faults(String, Vec<Fault>),
}

impl Case {
    /// Returns the cases for the layout of `base`. With two sites, these are all [`Variant`]s. With more, they are each
    /// failure of each site, a cut of each link, and a cut of all links. A single site has no cases.
    pub fn all(base: &Scenario) -> Vec<Self> {
        let topology = &base.topology;
        let sites = wan::sites_with_hosts(topology);
        if sites.len() <= 2 {
            let case =
                |it: Variant| Self { name: it.word().to_owned(), text: it.text().to_owned(), kind: Kind::TwoSites(it) };
            return Variant::ALL.into_iter().filter(|_| sites.len() == 2).map(case).collect();
        }
        let mut cases = Vec::new();
        for FailedSite { failure, site, peer } in wan::site_failures(&sites) {
            let place = topology.site_name(site);
            let faults = failure.faults(topology, site, peer);
            if let Some(peer) = peer {
                let other = topology.site_name(peer);
                cases.push(Self {
                    name: format!("link-{place}-{other}"),
                    text: format!("only the link between {place} and {other} is cut"),
                    kind: Kind::Faults(format!("link-{}-{}", site.0 + 1, peer.0 + 1), faults),
                });
                continue;
            }
            let text = match failure {
                SiteFailure::Isolate => format!("{place} is partitioned from all other sites"),
                SiteFailure::PowerLoss => format!("every host in {place} loses power"),
                SiteFailure::OneWay => format!("packets from {place} are dropped; packets to it arrive"),
                SiteFailure::Slow => format!("packets to and from {place} take {} longer", show_span(SLOW_DELAY)),
            };
            let (word, _) = SiteFailure::WORDS.iter().find(|(_, it)| *it == failure).expect("every failure has a name");
            let kind = Kind::Faults(format!("{word}-site-{}", site.0 + 1), faults);
            cases.push(Self { name: format!("{word}-{place}"), text, kind });
        }
        let plain = Variant::Plain.word().to_owned();
        let text = "every site is partitioned from every other".to_owned();
        cases.push(Self {
            name: plain.clone(),
            text,
            kind: Kind::Faults(plain, wan::cut(topology, None).into_iter().collect()),
        });
        cases
    }

    /// Returns the default durations for the layout of `base`. With three or more sites they include [`FOREVER`], since
    /// such a cluster is built to survive the loss of a site.
    pub fn durations(base: &Scenario) -> Vec<Span> {
        LENGTHS.into_iter().chain((wan::sites_with_hosts(&base.topology).len() > 2).then_some(FOREVER)).collect()
    }

    /// Returns `base` with a light load and this case as its only fault; `None` if the case does not fit the cluster or
    /// the duration.
    pub fn scenario(&self, base: &Scenario, duration: Span) -> Option<Scenario> {
        match &self.kind {
            Kind::TwoSites(variant) => variant.of(base, duration),
            Kind::Faults(label, faults) => {
                let scenario = with_light_load(base).only_all(faults.clone(), duration);
                Some(Scenario { name: name(label, duration), description: self.text.clone(), ..scenario })
            }
        }
    }
}

#[test]
fn every_case_of_every_layout_is_a_valid_file() {
    for (name, count) in [("three-zones", 16), ("two-sites-witness", 16), ("dr-stretch", 16), ("stretch-cluster", 9)] {
        let base = Scenario::library(name).unwrap();
        let scenarios: Vec<_> = Case::all(&base).iter().filter_map(|case| case.scenario(&base, FOREVER)).collect();
        assert_eq!(scenarios.len(), count, "{name}");
        for scenario in scenarios {
            assert_eq!(Scenario::parse("printed.yaml", &scenario.to_yaml()), Ok(scenario));
        }
    }
}
