//! Derives the sites of pods from their scheduling constraints: node selectors, affinities and topology spread.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use faultline_scenario::yaml::node::Node;

use super::fields::Fields;
use crate::place::zones;
use crate::properties::source::has_placeholder;
use crate::{Findings, Place};

/// Zones that pods are spread over where no file names them: most cloud regions have three.
const ZONES: usize = 3;
/// Maximum number of zones that a constraint can imply without naming them.
const MAX_ZONES: usize = 16;
const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution";
/// Last words of node labels that name a failure domain, the widest first.
const DOMAINS: [&str; 8] = ["region", "datacenter", "datacentre", "dc", "site", "zone", "az", "rack"];
/// The well-known node label for availability zones.
pub(super) const ZONE_LABEL: &str = "topology.kubernetes.io/zone";

/// The site of a process according to its deployment, independent of `broker.rack`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Site {
    pub(crate) name: String,
    pub(crate) basis: Basis,
}

/// Certainty with which the files state a [`Site`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Basis {
    /// The process can run nowhere else.
    Pinned,
    /// The files name the site, among others in which the process may run.
    Chosen,
    /// The files imply several sites without naming them.
    Unnamed,
}

/// Sites in which the pods of one set may run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Constraints {
    /// Sites that the pods are confined to; empty for any.
    allowed: Vec<String>,
    /// Whether `allowed` names regions, inside which pods may still be spread over zones.
    are_regions: bool,
    spread: Option<Spread>,
    /// The line whose rack awareness implies `spread`, if no rule enforces it.
    unenforced: Option<(String, usize)>,
    /// File and line of the first constraint.
    origin: Option<(String, usize)>,
}

#[derive(Clone, Debug)]
struct Spread {
    /// Kind of failure domain, such as `zone`.
    domain: &'static str,
    /// Number of domains, if the constraint gives it.
    count: Option<usize>,
    /// Whether each pod needs a domain to itself.
    is_exclusive: bool,
}

/// Returns the position in [`DOMAINS`] of the failure domain that a node label names.
fn domain(label: &str) -> Option<usize> {
    let label = label.to_ascii_lowercase();
    let label = label.strip_suffix("-id").unwrap_or(&label);
    let last = label.rsplit(['/', '.', '-', '_']).next()?;
    DOMAINS.iter().position(|domain| last == *domain || domain.len() > 3 && last.ends_with(domain))
}

impl Constraints {
    /// Reads `nodeSelector`, `affinity` and `topologySpreadConstraints` of a pod specification.
    pub(crate) fn read(file: &str, pod: &Node, fields: &Fields) -> Self {
        Self::read_for(None, file, pod, fields)
    }

    /// Like [`Self::read`], for the pods of a Strimzi cluster. A term that selects another cluster does not spread them.
    pub(super) fn read_for(cluster: Option<&str>, file: &str, pod: &Node, fields: &Fields) -> Self {
        let mut constraints = Self::default();
        let selector = fields.enter(pod, &["nodeSelector"]).map_or(&[][..], Node::entries);
        let mut selector: Vec<_> = selector.iter().collect();
        selector.sort_by_key(|(label, _)| Reverse(domain(&label.name)));
        for (label, value) in selector {
            let place = Place { file, line: label.at.line };
            fields.parsed(value, &[], |site| constraints.confine(place, &label.name, &[site]).then_some(()));
        }

        let required = fields.items(pod, &["affinity", "nodeAffinity", REQUIRED, "nodeSelectorTerms"]);
        constraints.read_terms(file, &required.iter().collect::<Vec<_>>(), fields);
        let preferred = fields.items(pod, &["affinity", "nodeAffinity", PREFERRED]).iter();
        let preferred: Vec<&Node> = preferred.filter_map(|item| weighted(item, "preference", fields)).collect();
        if constraints.allowed.is_empty() {
            constraints.read_terms(file, &preferred, fields);
        }

        let apart = |when| fields.items(pod, &["affinity", "podAntiAffinity", when]).iter();
        let terms = fields.items(pod, &["topologySpreadConstraints"]).iter().map(|term| (term, false));
        let terms = terms.chain(apart(REQUIRED).map(|term| (term, true)));
        let preferred = apart(PREFERRED).filter_map(|item| weighted(item, "podAffinityTerm", fields));
        for (term, is_exclusive) in terms.chain(preferred.map(|term| (term, false))) {
            let Some(label) = term.text("topologyKey").filter(|label| !has_placeholder(label)) else { continue };
            // Pods are also spread over instance types and the like. Such a term stays unread, and is reported.
            if domain(label).is_none() && !label.ends_with("hostname") {
                continue;
            }
            if cluster.is_some_and(|cluster| selects_other_cluster(term, cluster)) {
                continue;
            }
            let count = term.text("minDomains").and_then(|count| count.parse().ok());
            constraints.add_spread(Place { file, line: term.at.line }, label, count, is_exclusive);
            fields.take(term, &[]);
        }
        constraints
    }

    /// Reads node selector terms. Terms are alternatives, so the pods are confined only if every term confines them.
    fn read_terms(&mut self, file: &str, terms: &[&Node], fields: &Fields) {
        let label = |expression: &Node| expression.text("key").and_then(domain);
        let confining = |term: &'_ &Node| -> Option<usize> {
            let all = fields.items(term, &["matchExpressions"]).iter().enumerate();
            let all =
                all.filter(|(_, expression)| expression.text("operator") == Some("In") && label(expression).is_some());
            all.max_by_key(|(_, expression)| label(expression)).map(|(index, _)| index)
        };
        let expressions = terms.iter().map(|term| term.get("matchExpressions")?.items().get(confining(term)?));
        let Some(expressions) = expressions.collect::<Option<Vec<&Node>>>() else { return };

        let mut sites = Vec::new();
        for values in expressions.iter().filter_map(|expression| expression.get("values")) {
            values.scalars(&mut sites);
        }

        let Some(first) = expressions.first() else { return };
        if self.confine(Place { file, line: first.at.line }, first.text("key").unwrap_or_default(), &sites) {
            for expression in &expressions {
                fields.take(expression, &[]);
            }
        }
    }

    /// Confines the pods to nodes whose `label` is one of `sites`. Returns whether that says anything about sites.
    pub(crate) fn confine(&mut self, place: Place<'_>, label: &str, sites: &[&str]) -> bool {
        let Some(domain) = domain(label) else { return false };
        if sites.is_empty() || sites.iter().any(|site| site.is_empty() || has_placeholder(site)) {
            return false;
        }
        if self.allowed.is_empty() || self.are_regions && domain > 0 {
            self.allowed = sites.iter().map(|site| (*site).to_owned()).collect();
            self.are_regions = domain == 0;
        }
        self.origin.get_or_insert_with(|| (place.file.to_owned(), place.line));
        true
    }

    /// Spreads the pods over the values of a node label. Returns whether those are sites rather than single nodes.
    pub(crate) fn spread_over(&mut self, place: Place<'_>, label: &str, count: Option<usize>) -> bool {
        self.add_spread(place, label, count, false)
    }

    /// Whether the pods are spread over sites, or confined to one zone.
    pub(crate) fn decide_sites(&self) -> bool {
        self.spread.is_some() || self.allowed.len() == 1 && !self.are_regions
    }

    /// Like [`Self::spread_over`], for rack awareness that copies a label to `broker.rack` and does not affect scheduling.
    pub(crate) fn take_racks_from(&mut self, place: Place<'_>, label: &str) -> bool {
        let is_enforced = self.decide_sites();
        let has_sites = self.spread_over(place, label, None);
        if has_sites && !is_enforced {
            self.unenforced = Some((place.file.to_owned(), place.line));
        }
        has_sites
    }

    /// Whether the pods are only assumed to be spread over their racks.
    pub(crate) fn is_unspread(&self) -> bool {
        self.unenforced.is_some()
    }

    fn add_spread(&mut self, place: Place<'_>, label: &str, count: Option<usize>, is_exclusive: bool) -> bool {
        // Every pod is simulated on a host of its own anyway.
        if label.ends_with("hostname") {
            return false;
        }
        let domain = domain(label).map_or("site", |position| DOMAINS[position]);
        let spread = self.spread.get_or_insert(Spread { domain, count, is_exclusive });
        (spread.count, spread.is_exclusive) = (spread.count.or(count), spread.is_exclusive || is_exclusive);
        self.origin.get_or_insert_with(|| (place.file.to_owned(), place.line));
        true
    }
}

/// Returns whether a term's selector asks for labels that Strimzi gives only to the pods of another cluster.
fn selects_other_cluster(term: &Node, cluster: &str) -> bool {
    let Some(labels) = term.get("labelSelector").and_then(|selector| selector.get("matchLabels")) else { return false };
    let literal = |label| labels.text(label).filter(|value| !has_placeholder(value) && !has_placeholder(cluster));
    literal("strimzi.io/cluster").is_some_and(|name| name != cluster)
        || literal("strimzi.io/name").is_some_and(|name| !name.starts_with(&format!("{cluster}-")))
}

/// Returns the term of a preferred affinity. Its weight only ranks it among the others.
fn weighted<'n>(item: &'n Node, term: &str, fields: &Fields) -> Option<&'n Node> {
    fields.take(item, &["weight"]);
    fields.enter(item, &[term])
}

/// A set of identical pods: a node pool, a StatefulSet or a service.
pub(crate) struct Set<'a> {
    pub(crate) name: &'a str,
    pub(crate) place: Place<'a>,
    pub(crate) pods: usize,
    pub(crate) is_broker: bool,
    /// Whether the pods are controllers or ZooKeeper servers.
    pub(crate) is_voter: bool,
    pub(crate) constraints: Constraints,
    /// Namespace, if the cluster spans several namespaces. Each namespace is then treated as a region.
    pub(crate) region: Option<&'a str>,
}

/// Returns the site of each pod of each set of one cluster; all are `None` if nothing indicates sites.
pub(crate) fn assign(sets: &[Set<'_>], findings: &mut Findings) -> Vec<Vec<Option<Site>>> {
    let used = || sets.iter().filter(|set| set.pods > 0);
    let are_pinned = used().all(|set| set.constraints.allowed.len() == 1);
    let mut seen = BTreeSet::new();
    let mut named: Vec<&String> =
        used().flat_map(|set| &set.constraints.allowed).filter(|name| seen.insert(*name)).collect();
    if let Some(first) = used().find(|set| set.region.is_some())
        && (!are_pinned || named.len() < 2)
    {
        let text = "each namespace or manifest of this cluster is a site; zones within it are not distinguished";
        findings.assume(first.place, text);
        let site = |set: &Set<'_>| set.region.map(|name| Site { name: name.to_owned(), basis: Basis::Pinned });
        return sets.iter().map(|set| vec![site(set); set.pods]).collect();
    }

    let Some((file, line)) = used().find_map(|set| set.constraints.origin.as_ref()) else {
        return sets.iter().map(|set| vec![None; set.pods]).collect();
    };
    let spread = used().find_map(|set| set.constraints.spread.as_ref());
    let in_one_region = named.len() == 1 && used().any(|set| set.constraints.are_regions);
    if in_one_region && spread.is_some_and(|spread| spread.domain != DOMAINS[0]) {
        named.clear();
    }

    let is_confined = |set: &Set<'_>| !named.is_empty() && !set.constraints.allowed.is_empty();
    let mut sites: Vec<Site> = named.iter().map(|name| Site { name: (*name).clone(), basis: Basis::Chosen }).collect();
    let place = Place { file, line: *line };
    match spread {
        Some(Spread { domain, .. }) if named.len() < 2 && !used().all(is_confined) => {
            let implied = |set: &Set<'_>| {
                let spread = set.constraints.spread.as_ref()?;
                Some(spread.count.unwrap_or(ZONES).max(if spread.is_exclusive { set.pods } else { 1 }))
            };
            let implied = used().filter_map(implied).max().unwrap_or(ZONES);
            if implied > MAX_ZONES {
                findings.limit(place, format_args!("only {MAX_ZONES} of {implied} {domain}s are imported"));
            }
            // Put the region of the named zone into the names of the other zones, so that they are recognised as one
            // region.
            let region = named.first().and_then(|zone| zones::region(zone)).filter(|region| !region.is_empty());
            let unnamed = |number| match &region {
                Some(region) if *domain == "zone" => {
                    Site { name: format!("{region}-zone-{number}"), basis: Basis::Chosen }
                }
                _ => Site { name: format!("{domain}-{number}"), basis: Basis::Unnamed },
            };
            sites.extend((sites.len() + 1..=implied.min(MAX_ZONES)).map(unnamed));
            let count = sites.len();
            if count > 1 {
                findings.assume(place, format!("pods are spread evenly over {count} {domain}s (change with --sites)"));
            }
        }
        _ if are_pinned => {}
        _ => findings.assume(place, "pods are spread evenly over the sites listed in their constraints"),
    }

    for set in used().filter(|set| sites.len() > 1 && set.pods > 1 && set.constraints.origin.is_none()) {
        let text = format!("no constraint spreads the pods of `{}`; placing them evenly over the sites", set.name);
        findings.assume(set.place, text);
        findings.evidence.has_unconstrained_voters |= set.is_voter;
    }
    let brokers: usize = used().filter(|set| set.is_broker).map(|set| set.pods).sum();
    for set in used().filter(|_| sites.len() > 1 && brokers > 1) {
        if let Some((file, line)) = &set.constraints.unenforced {
            let text = format!(
                "rack awareness does not spread the pods of `{}` evenly over the racks, and no constraint does; add \
                 `topologySpreadConstraints`",
                set.name
            );
            findings.warn(Place { file, line: *line }, text);
        }
    }
    distribute(sets, &sites, is_confined)
}

/// Assigns each set's pods to its allowed sites in turn, starting with the least loaded one.
fn distribute(sets: &[Set<'_>], sites: &[Site], is_confined: impl Fn(&Set<'_>) -> bool) -> Vec<Vec<Option<Site>>> {
    // Count the voters and brokers in each site across all sets, so that several small sets are spread like one large
    // set.
    let mut load = vec![(0, 0); sites.len()];
    let mut placed = Vec::with_capacity(sets.len());
    for set in sets {
        let allowed: BTreeSet<&String> = set.constraints.allowed.iter().collect();
        let is_allowed = |site: &usize| !is_confined(set) || allowed.contains(&sites[*site].name);
        let mut candidates: Vec<usize> = (0..sites.len()).filter(is_allowed).collect();
        candidates.sort_by_key(|site| {
            (usize::from(set.is_voter) * load[*site].0, usize::from(set.is_broker) * load[*site].1)
        });
        let is_pinned = is_confined(set) && candidates.len() == 1;

        let mut pods = Vec::with_capacity(set.pods);
        for site in candidates.iter().cycle().take(set.pods) {
            load[*site].0 += usize::from(set.is_voter);
            load[*site].1 += usize::from(set.is_broker);
            let Site { name, basis } = sites[*site].clone();
            pods.push(Some(Site { name, basis: if is_pinned { Basis::Pinned } else { basis } }));
        }
        placed.push(pods);
    }
    placed
}

#[test]
fn a_term_for_another_cluster_does_not_spread_the_pods() {
    for (label, is_spread) in
        [("cluster: log", true), ("name: log-kafka", true), ("cluster: old", false), ("name: old-kafka", false)]
    {
        let text = format!(
            "topologySpreadConstraints: [{{topologyKey: zone, labelSelector: {{matchLabels: {{strimzi.io/{label}}}}}}}]"
        );
        let pod = &faultline_scenario::yaml::node::documents(&text).unwrap()[0];
        assert_eq!(
            Constraints::read_for(Some("log"), "", pod, &Fields::default()).spread.is_some(),
            is_spread,
            "{label}"
        );
    }
}
