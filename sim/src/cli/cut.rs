//! `--cut`: what becomes of a cluster when its WAN is cut and nothing else goes wrong.

use clap::Args;
use models::time::Span;
use scenarios::units::parse_duration;
use scenarios::{Scenario, nearest, wan};

use super::Failure;
use super::changes::length;

/// A cut of the WAN.
#[derive(Clone, Debug, Default, Args)]
pub struct CutArgs {
    /// Partition the network between all sites for this long, e.g. `40s` or `forever`, starting 10 s after the warm-up.
    /// Replaces the scenario's own faults.
    #[arg(long, value_name = "SPAN")]
    pub cut: Option<String>,
    /// Cut only this site off; the others still reach one another.
    #[arg(long, value_name = "SITE", requires = "cut")]
    pub cut_site: Option<String>,
}

impl CutArgs {
    /// The scenario with the cut in place of its own faults; as it is if no cut was asked for.
    ///
    /// # Errors
    /// The length is none, there is no such site, or there is nothing between sites to be cut.
    pub(super) fn apply(&self, scenario: Scenario) -> Result<Scenario, Failure> {
        let Some(text) = &self.cut else { return Ok(scenario) };
        let length =
            parse_duration(text).or_else(|| length(text)).filter(|span| *span > Span::ZERO).ok_or_else(|| {
                Failure::Input(format!("--cut {text}: expected a number with a unit, such as 40s or 5m, or `forever`"))
            })?;
        let topology = &scenario.topology;
        let site = self.cut_site.as_ref().map(|name| {
            topology.site(name).ok_or_else(|| {
                let sites = topology.sites.join(", ");
                let hint = nearest::hint(name, topology.sites.iter().map(String::as_str));
                Failure::Input(format!("--cut-site {name}: there is no such site{hint}; the sites are {sites}"))
            })
        });
        let fault = wan::cut(topology, site.transpose()?).ok_or_else(|| {
            let sites = topology.sites.join(", ");
            Failure::Input(format!(
                "--cut {text}: all hosts stand in one site, {sites}; a WAN lies between two or more. \
                 `--sites 2` spreads the machines of your own files over two, here and in `sim import`"
            ))
        })?;
        Ok(scenario.only("wan", fault, length))
    }
}
