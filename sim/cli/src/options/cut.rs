//! `--fault` and `--cut`: faults that replace those of a scenario.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Arg, ArgAction, Args};
use faultline_scenario::fault::Fault;
use faultline_scenario::nearest::after_hint;
use faultline_scenario::standby;
use faultline_scenario::topology::{SiteId, Topology};
use faultline_scenario::units::parse_duration;
use faultline_scenario::wan::{self, SiteFailure};
use faultline_scenario::yaml::phrase;
use faultline_scenario::{Scenario, nearest};
use faultline_types::time::Span;

use super::changes::{Changes, length};
use super::invocation::Invocation;
use crate::Failure;

const HEADING: &str = "Faults";
pub(super) const FAULT: &str = "fault";

/// Flags that replace the faults of a scenario with one partition or site failure.
#[derive(Clone, Debug, Default, Args)]
#[command(arg = fault())]
pub struct CutArgs {
    /// Replace the scenario's faults with a network partition of this duration, such as `40s` or `forever`. The
    /// partition starts 10s after the warm-up. Without `--cut-site`, every site is partitioned from every other.
    #[arg(long, value_name = "SPAN", help_heading = HEADING)]
    pub cut: Option<String>,
    /// Affect only this site (data centre or availability zone); the others still reach each other.
    #[arg(long, value_name = "SITE", requires = "cut", help_heading = HEADING)]
    pub cut_site: Option<String>,
    /// Failure mode for `--cut-site`: `isolate` (the default) partitions it, `power-loss` crashes its hosts,
    /// `one-way` drops its outgoing packets, and `slow` adds 500 ms to its links in each direction.
    #[arg(long, value_name = "KIND", requires = "cut_site", value_parser = kind(), help_heading = HEADING)]
    pub cut_kind: Option<SiteFailure>,
    /// Affect only the link between `--cut-site` and this site: a partial partition.
    #[arg(long, value_name = "SITE", requires = "cut_site", help_heading = HEADING)]
    pub cut_peer: Option<String>,
}

/// Returns `--fault`, for which the released [`CutArgs`] has no field.
fn fault() -> Arg {
    let help = "Replace the scenario's faults with this fault or step, such as `pause broker3 for 20s`. Repeatable";
    let more = format!(
        "The form is {}. By default, a fault starts at 10s and lasts 60s. A network fault takes one place, which it \
         separates from all others, or `A B`, or `A to B`. A value without a name belongs to the kind's first field: \
         `delay london frankfurt 200ms`. `--fault help` lists the kinds.",
        phrase::FORM
    );
    let arg = Arg::new(FAULT).long(FAULT).value_name("PHRASE").action(ArgAction::Append).help_heading(HEADING);
    arg.help(help).long_help(format!("{help}.\n\n{more}"))
}

fn kind() -> impl TypedValueParser<Value = SiteFailure> {
    let named = |word: String| SiteFailure::WORDS.into_iter().find(|(known, _)| *known == word).map(|(_, kind)| kind);
    PossibleValuesParser::new(SiteFailure::WORDS.map(|(word, _)| word)).map(move |word| named(word).unwrap_or_default())
}

/// An import expects each cluster to end as it began. A failover without a failback abandons a cluster on purpose, so
/// only the cluster that takes over is held to that.
fn without_abandoned_expectations(imported: &Scenario) -> Scenario {
    let moves = imported
        .faults
        .iter()
        .filter(|planned| matches!(planned.fault, Fault::FailOver { .. } | Fault::FailBack { .. }));
    let last_move = moves.max_by_key(|planned| planned.at);
    let Some(failover) = last_move.filter(|planned| matches!(planned.fault, Fault::FailOver { .. })) else {
        return imported.clone();
    };

    let abandoned = standby::home(imported, failover.cluster);
    imported.in_each_cluster(|own| {
        if own.cluster_id == abandoned && own.expect.at_end == own.expect.steady_state {
            own.expect.at_end.clear();
        }
    })
}

impl CutArgs {
    /// Returns whether the command line replaces the scenario's faults.
    pub(crate) fn is_given(&self, invocation: &Invocation) -> bool {
        self.cut.is_some() || !invocation.faults.is_empty()
    }

    /// Returns the scenario with its faults replaced by those of the command line, if it has any. Expectations that
    /// depend on the replaced faults are dropped, with a remark. An operator's steps stay, unless `--fault` names one.
    ///
    /// # Errors
    /// A phrase or the duration is invalid, a site does not exist, or a cut has only one site.
    pub(crate) fn apply(
        &self,
        mut scenario: Scenario,
        remarks: &mut Vec<String>,
        invocation: &Invocation,
    ) -> Result<Scenario, Failure> {
        if !self.is_given(invocation) {
            return Ok(scenario);
        }
        remarks.extend(scenario.drop_schedule_expectations());
        let mut changed = match &self.cut {
            Some(text) => self.only_cut(&scenario, text)?,
            None => scenario.only_all(Vec::new(), Span::ZERO),
        };
        for step in scenario.faults.into_iter().filter(|planned| planned.fault.operation().is_some()) {
            changed.phases.faults = changed.phases.faults.max(step.at);
            changed.faults.push(step);
        }
        phrase::add(&mut changed, &invocation.faults)
            .map_err(|(phrase, why)| Failure::Input(format!("--fault \"{phrase}\": {why}")))?;

        let has_scenario = ["scenario", "run"].into_iter().any(|id| invocation.typed.has(id));
        if invocation.typed.has("cluster") && !has_scenario {
            changed = without_abandoned_expectations(&changed);
        }
        Ok(changed)
    }

    /// Like [`Self::apply`], but a phrase may also rely on `--topics` and `--partitions`, which are applied later.
    pub(crate) fn apply_with(
        &self,
        changes: &Changes,
        mut scenario: Scenario,
        remarks: &mut Vec<String>,
        invocation: &Invocation,
    ) -> Result<Scenario, Failure> {
        let resizes = changes.topics.is_some() || changes.partitions.is_some();
        if resizes && let Err(failure) = self.apply(scenario.clone(), &mut Vec::new(), invocation) {
            // The flags may not fit the scenario's own faults, which says nothing about the phrases.
            changes.of_workload(invocation).apply(&mut scenario).map_err(|_| failure)?;
        }
        self.apply(scenario, remarks, invocation)
    }

    fn only_cut(&self, scenario: &Scenario, text: &str) -> Result<Scenario, Failure> {
        let duration = duration(text).filter(|span| *span > Span::ZERO).ok_or_else(|| {
            Failure::Input(format!("--cut {text}: expected a number with a unit, such as 40s or 5m, or `forever`"))
        })?;
        let topology = &scenario.topology;
        let site = self.cut_site.as_deref().map(|name| site(topology, "--cut-site", name)).transpose()?;
        let peer = self.cut_peer.as_deref().map(|name| self::site(topology, "--cut-peer", name)).transpose()?;
        let cut = wan::cut(topology, site).ok_or_else(|| {
            let sites = topology.sites.join(", ");
            Failure::Input(format!(
                "--cut {text}: all hosts are in one site, {sites}, and a WAN needs two or more. \
                 `--sites 2` spreads the machines of your own files over two, here and in `sim import`"
            ))
        })?;
        let kind = self.cut_kind.unwrap_or_default();
        match site {
            Some(site) if peer == Some(site) => {
                Err(Failure::Input("--cut-peer: must differ from --cut-site".to_owned()))
            }
            Some(_) if peer.is_some() && kind == SiteFailure::PowerLoss => Err(Failure::Input(
                "--cut-peer names a link, but --cut-kind power-loss affects the whole site".to_owned(),
            )),
            Some(site) if peer.is_some() || kind != SiteFailure::Isolate => {
                Ok(scenario.only_all(kind.faults(topology, site, peer), duration))
            }
            _ => Ok(scenario.only("wan", cut, duration)),
        }
    }
}

/// Parses the duration of a cut: a span, a number of seconds, or `forever`.
pub(crate) fn duration(text: &str) -> Option<Span> {
    parse_duration(text).or_else(|| length(text))
}

/// Returns the site that `flag` names.
fn site(topology: &Topology, flag: &str, name: &str) -> Result<SiteId, Failure> {
    let site = topology.site(name).ok_or_else(|| {
        let sites = topology.sites.join(", ");
        let hint = nearest::hint(name, topology.sites.iter().map(String::as_str));
        Failure::Input(format!(
            "{flag} {name}: there is no such site{}",
            after_hint(&hint, &format!("the sites are {sites}"))
        ))
    })?;
    match topology.hosts_of(site).next() {
        Some(_) => Ok(site),
        None => Err(Failure::Input(format!("{flag} {name}: this site has no hosts"))),
    }
}
