//! Imports everything that the files describe: one cluster, or several with the flows between them.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use faultline_experiments::document::without_copy_artefacts;
use faultline_scenario::census::Census;
use faultline_scenario::cluster::FIXED;
use faultline_scenario::netem::Netem;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::workload::TopicSpec;
use faultline_scenario::yaml::node;
use faultline_types::kafka::dynamic_config::Properties;

use super::apart::{self, Member};
use super::import;
use super::separate::{self, Group};
use crate::ansible::{files, jinja, projects};
use crate::census::evidence::{Evidence, Import};
use crate::compose::{hosts, project, scripts};
use crate::input::describe::{self, Lines, Read};
use crate::input::detect::is_rendered_json;
use crate::input::{directories, placeholders, quoted};
use crate::kubernetes::helm::release;
use crate::kubernetes::scheduling::Basis;
use crate::mirror_maker::copies::{Copy, Replicator};
use crate::mirror_maker::{self, Flows};
use crate::properties::script;
use crate::properties::source::Source;
use crate::remarks::findings::Hidden;
use crate::search::nearest_cluster;
use crate::supervisor::{self, systemd};
use crate::terraform::{msk, show};
use crate::topics::{self, Target, Topics};
use crate::{
    Answers, Beside, Findings, ImportError, ImportedCluster, Note, NoteKind, Place, Remark, is_values_of_known_chart,
    is_yaml, setup, terraform,
};

/// Path and text of a file.
pub type File<'a> = (&'a str, &'a str);

/// The files to import, by kind.
#[derive(Clone, Copy, Debug, Default)]
pub struct Files<'a> {
    /// Broker files: one per broker, or one for all. Together with descriptions, they supply the settings that are
    /// inside an image or in a missing ConfigMap.
    pub brokers: &'a [File<'a>],
    /// `zoo.cfg` files: one per server, or one for all.
    pub ensembles: &'a [File<'a>],
    /// Descriptions of whole clusters.
    pub descriptions: &'a [File<'a>],
    /// MirrorMaker 2 property files, and the JSON of its connectors.
    pub mirror_makers: &'a [File<'a>],
    /// Ansible inventories and variable files, used to render broker and ZooKeeper templates.
    pub deployments: &'a [File<'a>],
    /// Output of `kafka-topics --describe`, which applies to the nearest cluster, and files of `KafkaTopic` resources.
    pub topics: &'a [File<'a>],
}

/// The imported clusters and the flows between them.
#[derive(Debug)]
pub struct Imported {
    /// Each cluster with its name.
    pub clusters: Vec<(String, ImportedCluster)>,
    /// The notes of each cluster.
    pub(crate) notes: Vec<Vec<Note>>,
    /// The facts for each cluster's census.
    pub(crate) evidence: Vec<Evidence>,
    /// Each cluster's `name/namespace` in its own description, by its name here.
    called: BTreeMap<String, String>,
    /// The files of each cluster's brokers.
    files: Vec<Vec<String>>,
    pub(crate) topics: Topics,
    flows: Vec<Flows>,
    copies: Vec<Copy>,
    between: Netem,
}

impl Imported {
    /// Returns the files of the mirrors.
    pub(crate) fn mirror_files(&self) -> Vec<String> {
        self.flows.iter().map(|flows| flows.file().to_owned()).collect()
    }

    /// Returns whether a service is taken for a mirror although its configuration is unknown.
    pub(crate) fn has_guessed_mirrors(&self) -> bool {
        !self.copies.is_empty()
    }

    /// Leaves those services out, since a mirror that was not read may be their configuration.
    pub(crate) fn without_guessed_mirrors(mut self) -> Self {
        for copy in &mut self.copies {
            copy.is_unread = true;
        }
        self
    }

    fn has_assumed_cluster(&self) -> bool {
        self.evidence.iter().any(|facts| facts.assumed_at.is_some())
    }
}

/// The processes and mirrors that files describe, before they are matched to each other.
#[derive(Default)]
pub(crate) struct Nodes {
    pub(crate) groups: Vec<Group>,
    pub(crate) replicators: Vec<Replicator>,
    pub(super) lines: Vec<Lines>,
    /// Path and text of each description, as it was parsed.
    pub(super) descriptions: Vec<(String, String)>,
    /// The findings about each deployment that was read on its own, by its index.
    pub(super) findings: BTreeMap<usize, Findings>,
}

/// Imports all clusters that the files describe.
///
/// # Errors
/// All errors found in the files and in those they refer to.
pub fn clusters(files: &Files<'_>, read_file: Beside<'_>, answers: &Answers) -> Result<Imported, Vec<ImportError>> {
    clusters_with_units(files, &[], &[], read_file, answers)
}

/// Like [`clusters`], with the systemd units that start the nodes. `members` are the deployments among the files, as
/// far as the search has found them.
pub(crate) fn clusters_with_units(
    files: &Files<'_>,
    units: &[File<'_>],
    members: &[Member],
    read_file: Beside<'_>,
    answers: &Answers,
) -> Result<Imported, Vec<ImportError>> {
    let together = read_together(files, units, read_file, answers);
    // The readers of properties and playbooks tell clusters apart themselves.
    if files.descriptions.is_empty() && together.as_ref().is_ok_and(|imported| !imported.has_assumed_cluster()) {
        return together;
    }

    let mut findings = Findings::default();
    let mirrors = Nodes { replicators: mirror_maker::read(files.mirror_makers, &mut findings), ..Nodes::default() };
    let read_part =
        |part: &Files<'_>, findings: &mut Findings| read_nodes(part, read_file, answers, true, true, findings);
    match apart::read(files, members, mirrors, &read_part, &mut findings) {
        Some(nodes) => complete(nodes, files, units, read_file, answers, findings).or_else(|errors| match together {
            // An error in the mirror is no reason to make up a cluster whose files are there.
            Ok(imported) if !imported.has_assumed_cluster() => Ok(imported),
            _ => Err(errors),
        }),
        None => together,
    }
}

/// Returns the processes and mirrors that the files describe, as far as they can be read.
pub(crate) fn nodes(files: &Files<'_>, read_file: Beside<'_>) -> Nodes {
    let findings = &mut Findings::default();
    let mut nodes = read_nodes(files, read_file, &Answers::default(), true, true, findings);
    nodes.groups.retain(|group| !group.brokers.is_empty());
    nodes.replicators.extend(mirror_maker::read(files.mirror_makers, findings));
    nodes
}

/// Imports the files as those of one deployment.
fn read_together(
    files: &Files<'_>,
    units: &[File<'_>],
    read_file: Beside<'_>,
    answers: &Answers,
) -> Result<Imported, Vec<ImportError>> {
    let errors = match read(files, units, read_file, answers, true) {
        Ok(imported) => return Ok(imported),
        Err(errors) => errors,
    };
    for error in &errors {
        tracing::debug!(file = error.file, line = error.line, "the first attempt failed");
    }

    // Interpreting scripts and tasks involves guesses. If that yields no valid cluster, fall back to the properties
    // that the files contain literally.
    let has_steps = !files.deployments.is_empty()
        || files.brokers.iter().chain(files.ensembles).any(|file| setup::is_script(file) || jinja::is_template(file.1));
    if !has_steps {
        return Err(errors);
    }

    let Ok(mut imported) = read(files, units, read_file, answers, false) else {
        return Err(errors);
    };
    if let (Some((_, cluster)), Some(ImportError { file, line, message })) =
        (imported.clusters.first_mut(), errors.into_iter().next())
    {
        let text =
            format!("skipping the changes of scripts and tasks, since they do not yield a valid cluster: {message}");
        let note = Note { kind: NoteKind::Unread(Hidden::Edited(None)), file, line, text };
        cluster.assumptions.splice(0..0, note.assumption());
        imported.notes[0].insert(0, note);
    }
    Ok(imported)
}

/// Like [`clusters`], for the settings that running brokers have reported. No other broker is assumed.
///
/// # Errors
/// All errors found in the settings and in the other files.
pub fn live_cluster(files: &Files<'_>, answers: &Answers) -> Result<Imported, Vec<ImportError>> {
    let mut findings = Findings::default();
    let live = |source| Source { is_live: true, is_counted: true, ..source };
    let brokers: Vec<Source> = sources(files.brokers, &mut findings).into_iter().map(live).collect();
    let ensemble = sources(files.ensembles, &mut findings);
    let replicators = mirror_maker::read(files.mirror_makers, &mut findings);
    let groups = vec![Group { brokers, ensemble, ..Group::default() }];
    let imported = assemble(groups, replicators, true, answers, findings, BTreeMap::new())?;
    let mut topics = Topics::read(files.topics, &[])?;
    topics.is_live = true;
    Ok(Imported { topics, ..imported })
}

/// Like `clusters`. Scripts and tasks are interpreted only if `follows` is set.
fn read(
    files: &Files<'_>,
    units: &[File<'_>],
    read_file: Beside<'_>,
    answers: &Answers,
    follows: bool,
) -> Result<Imported, Vec<ImportError>> {
    tracing::debug!(
        brokers = files.brokers.len(),
        ensembles = files.ensembles.len(),
        descriptions = files.descriptions.len(),
        deployments = files.deployments.len(),
        runs_scripts = follows,
        "importing files"
    );

    let mut findings = Findings::default();
    let mirrors = mirror_maker::read(files.mirror_makers, &mut findings);
    let mut nodes = read_nodes(files, read_file, answers, follows, !mirrors.is_empty(), &mut findings);
    nodes.replicators.splice(0..0, mirrors);
    complete(nodes, files, units, read_file, answers, findings)
}

/// Passes the files of one deployment to the reader of their format. `are_several` is set if a mirror shows that there
/// are several clusters.
fn read_nodes(
    files: &Files<'_>,
    read_file: Beside<'_>,
    answers: &Answers,
    follows: bool,
    are_several: bool,
    findings: &mut Findings,
) -> Nodes {
    let chart_version = files.descriptions.iter().find_map(|(_, text)| release::version(text));
    // Text copied from a Markdown page may still have its code fence.
    let descriptions: Vec<(&str, Cow<'_, str>)> =
        files.descriptions.iter().map(|(file, text)| (*file, as_description(file, text, findings))).collect();
    let descriptions: Vec<File<'_>> = descriptions.iter().map(|(file, text)| (*file, &**text)).collect();
    let files = &Files { descriptions: &descriptions, ..*files };

    let first = files.descriptions.first().map_or("", |(file, _)| file);
    let of_first = |name: &str| read_file(&project::sibling_path(first, name));

    let mut replicators = Vec::new();
    let mut deployed = projects::read(files, read_file, follows, are_several, &mut replicators, findings);
    let has_scripts = follows && files.descriptions.is_empty();
    if deployed.is_none()
        && has_scripts
        && let Some((brokers, ensemble)) = setup::read(files, read_file, findings)
    {
        deployed = Some(separate::clusters(brokers, ensemble, are_several, findings));
    }

    let has_only_inventory =
        deployed.is_none() && files.brokers.is_empty() && files.descriptions.is_empty() && !are_several;
    if let Some((file, _)) = files.deployments.first()
        && has_only_inventory
    {
        let is_playbook = files.deployments.iter().any(|(_, text)| files::is_playbook(text));
        let what = "no task in these files writes a `server.properties`: also pass the inventory and the templates";
        findings.error(Place { file, line: 1 }, if is_playbook { what } else { describe::EXPECTED });
        return Nodes::default();
    }

    let Read { groups, replicators, lines } = if let Some(groups) = deployed {
        for (file, text) in files.descriptions {
            let other = || (1, "the cluster comes from the inventory or the templates".to_owned());
            let (line, why) = node::documents(text).err().map_or_else(other, |(at, why)| (at.line, why));
            findings.assume(Place { file, line }, format!("skipping this file: {why}"));
        }
        Read { groups, replicators, ..Read::default() }
    } else if files.descriptions.is_empty() {
        Read { groups: read_property_files(files, are_several, findings), ..Read::default() }
    } else if files.descriptions.iter().any(is_of_terraform) {
        Read { groups: read_terraform(files, read_file, answers, findings), ..Read::default() }
    } else if files.brokers.is_empty()
        && files.ensembles.is_empty()
        && let Some(group) = hosts::read(files.descriptions, read_file, findings)
    {
        Read { groups: vec![group], ..Read::default() }
    } else {
        let own = [files.brokers, files.ensembles].concat();
        // A small override file cannot be recognised as Helm values on its own.
        let has_values = files.descriptions.iter().any(|(_, text)| is_values_of_known_chart(text));
        let changes = files.deployments.iter().filter(|(file, _)| has_values && is_yaml(file));
        let descriptions: Vec<File<'_>> = files.descriptions.iter().chain(changes).copied().collect();
        describe::read(&descriptions, &own, are_several, chart_version.as_deref(), &of_first, findings)
    };

    let descriptions = descriptions.iter().map(|(file, text)| ((*file).to_owned(), (*text).to_owned())).collect();
    Nodes { groups, replicators, lines: vec![lines], descriptions, findings: BTreeMap::new() }
}

/// Builds the clusters of `nodes`, and reads their topics.
fn complete(
    nodes: Nodes,
    files: &Files<'_>,
    units: &[File<'_>],
    read_file: Beside<'_>,
    answers: &Answers,
    mut findings: Findings,
) -> Result<Imported, Vec<ImportError>> {
    let Nodes { mut groups, replicators, lines, descriptions, findings: of_deployments } = nodes;
    systemd::supervise(&mut groups, units, read_file, &mut findings);

    // The reader has said what these files lack.
    let lacks_servers = !files.descriptions.is_empty() || groups.is_empty() && !findings.errors.is_empty();
    let is_empty_import =
        lacks_servers && replicators.is_empty() && groups.iter().all(|group| group.brokers.is_empty());
    let mut imported = if is_empty_import {
        Err(findings.errors)
    } else {
        assemble(groups, replicators, files.descriptions.is_empty(), answers, findings, of_deployments)
    };
    if let Ok(imported) = &mut imported {
        imported.topics = Topics::read(files.topics, &crate::borrowed(&descriptions))?;
    }
    for lines in &lines {
        restore_places(&mut imported, lines);
    }
    imported
}

/// Maps positions in concatenated files back to the original files.
fn restore_places(imported: &mut Result<Imported, Vec<ImportError>>, lines: &Lines) {
    match imported {
        Ok(Imported { clusters, notes, evidence, .. }) => {
            for (file, line) in evidence.iter_mut().flat_map(|facts| facts.places.values_mut()) {
                lines.place(file, line);
            }
            for ((_, cluster), notes) in clusters.iter_mut().zip(notes) {
                for note in notes.iter_mut() {
                    lines.place(&mut note.file, &mut note.line);
                }
                cluster.assumptions = notes.iter().filter_map(Note::assumption).collect();
                supervisor::restore_places(&mut cluster.cluster.kafka, lines);
                for refusal in &mut cluster.refusals {
                    lines.place(&mut refusal.file, &mut refusal.line);
                }
                for found in &mut cluster.not_modelled {
                    lines.place(&mut found.file, &mut found.line);
                }
                for found in &mut cluster.not_simulated {
                    lines.place(&mut found.file, &mut found.line);
                }
            }
        }
        Err(errors) => {
            for error in errors {
                lines.place(&mut error.file, &mut error.line);
            }
        }
    }
}

/// Reads the Terraform files, and reports the other files that they do not refer to.
fn read_terraform(files: &Files<'_>, read_file: Beside<'_>, answers: &Answers, findings: &mut Findings) -> Vec<Group> {
    let all = [files.descriptions, files.brokers, files.ensembles, files.deployments].concat();
    let (own, others): (Vec<File<'_>>, Vec<_>) = all.into_iter().partition(is_of_terraform);
    let groups = msk::read(&own, read_file, answers, findings);

    let is_read = |file: &str| {
        let mut nodes = groups.iter().flat_map(|group| &group.brokers);
        nodes.any(|node| node.elsewhere.values().any(|read| *read == project::normal(file)))
    };
    for (file, _) in others.iter().filter(|(file, _)| !is_read(file)) {
        findings.not_imported(Place { file, line: 1 }, "this file: the cluster comes from the Terraform files");
    }
    groups
}

/// Reads plain broker and ZooKeeper files, and groups them by cluster.
fn read_property_files(files: &Files<'_>, are_several: bool, findings: &mut Findings) -> Vec<Group> {
    let mut brokers = sources(files.brokers, findings);
    let mut ensemble = sources(files.ensembles, findings);
    if let ([(file, text)], [broker], []) = (files.brokers, &mut brokers[..], files.ensembles)
        && script::is_script(file, text)
        && broker.option("dataDir").is_some()
    {
        // One script writes both files.
        let own = broker.properties.extract_if(.., |property| script::is_zookeeper_property(&property.key)).collect();
        ensemble.push(Source::new(&broker.file, broker.end, own));
    }
    directories::join(&brokers, &mut ensemble, findings);

    // A MirrorMaker file alone is enough to describe its clusters.
    let has_none = brokers.is_empty() && are_several;
    if has_none { Vec::new() } else { separate::clusters(brokers, ensemble, are_several, findings) }
}

fn is_of_terraform((file, text): &File<'_>) -> bool {
    terraform::is_terraform(file) || show::is_its(text)
}

/// Returns the text without a Markdown code fence or, for a script, the description of what it starts.
fn as_description<'a>(file: &str, text: &'a str, findings: &mut Findings) -> Cow<'a, str> {
    if terraform::is_terraform(file) || is_rendered_json(text) {
        return Cow::Borrowed(text);
    }
    let started = if is_yaml(file) { None } else { scripts::as_description(text) };
    let started = started.or_else(|| release::values(file, text, findings));
    let text = started.map_or_else(|| without_copy_artefacts(text), Cow::Owned);
    let text = quoted::indented(&text).map_or(text, Cow::Owned);
    placeholders::with_placeholders(file, &text, findings).map_or(text, Cow::Owned)
}

/// Prefixes each unnamed zone with its cluster's name, since nothing indicates that the clusters share zones.
fn separate_zones(cluster: &str, group: &mut Group) {
    for source in group.brokers.iter_mut().chain(&mut group.ensemble) {
        let is_rack = source.site.as_ref().is_some_and(|site| source.value("broker.rack") == Some(&site.name));
        let sites = source.site.iter_mut().chain(source.server_sites.iter_mut().map(|(_, site)| site));
        for site in sites.filter(|site| site.basis == Basis::Unnamed) {
            site.name = format!("{cluster}-{}", site.name);
        }
        if is_rack {
            source.set_rack_to_site();
        }
    }
}

fn sources(files: &[File<'_>], findings: &mut Findings) -> Vec<Source> {
    files.iter().map(|(file, text)| script::source(file, text, findings)).collect()
}

/// Builds a cluster from each group and resolves the flows between them.
fn assemble(
    groups: Vec<Group>,
    replicators: Vec<Replicator>,
    has_own_files: bool,
    answers: &Answers,
    mut findings: Findings,
    mut of_deployments: BTreeMap<usize, Findings>,
) -> Result<Imported, Vec<ImportError>> {
    let names = separate::names(&groups);
    let mut own: Vec<(String, Group)> = names.into_iter().zip(groups).collect();
    let mut parts: Vec<(String, Group)> = Vec::new();
    let mut flows = Vec::new();
    let mut others = Vec::new();
    for replicator in replicators {
        let (source, is_explicit) = match replicator {
            Replicator::Specified(source) => (source, true),
            Replicator::Found(source) => (source, false),
            Replicator::Other(other) => {
                others.push(other);
                continue;
            }
        };

        // Kafka ships an example file in its `config` directory.
        let is_shipped = source.file.ends_with("connect-mirror-maker.properties") && own.len() == 1;
        // A pattern such as `*` also matches the connectors of other deployments.
        let is_optional = has_own_files && is_shipped || mirror_maker::connectors::is_flow(&source) && !own.is_empty();
        if is_optional && parts.is_empty() && !mirror_maker::refers_to_any(&source, &own) {
            let place = source.place("clusters");
            if source.value("A.bootstrap.servers").is_some_and(|servers| servers.contains("A_host")) {
                findings.assume(place, "skipping this file: it is the example that Kafka ships");
            } else {
                findings.unread(
                    place,
                    Hidden::UNMATCHED_MIRROR,
                    "no address of this mirror matches an imported broker",
                );
            }
            continue;
        }

        let mut found = Findings::default();
        let placed = mirror_maker::placed(source, is_explicit, &mut parts, &mut own, &mut found);
        if found.errors.is_empty() {
            flows.push(placed);
        } else if is_explicit {
            return Err(found.errors);
        }
        findings.merge_optional(found);
    }

    // A cluster that no mirror has may be one of those that had to be assumed, under a name that only DNS knows.
    let unmatched = flows.iter().find_map(|flows| flows.unmatched(&parts));
    let first_unmirrored = parts.len();
    if has_own_files && unmatched.is_none() && flows.iter().any(|flows| flows.is_explicit) {
        // Every broker file that was passed must belong to one of the clusters.
        for broker in own.iter().flat_map(|(_, group)| &group.brokers) {
            let what =
                "no cluster's `bootstrap.servers` refers to this broker, or to one with the same `zookeeper.connect`";
            findings.error(broker.place("listeners"), what);
        }
    }

    for (mut name, group) in own {
        while parts.iter().any(|(taken, _)| *taken == name) {
            name += "-2";
        }
        parts.push((name, group));
    }
    if parts.len() > 1 {
        for (name, group) in &mut parts {
            separate_zones(name, group);
        }
    }
    let copies = others.into_iter().filter_map(|other| other.between(&parts, &mut findings)).collect();
    let called = parts.iter().filter_map(|(name, group)| Some((name.clone(), group.called.clone()?))).collect();

    let mut clusters = Vec::new();
    let mut errors = Vec::new();
    let mut notes = Vec::new();
    let mut evidence = Vec::new();
    let files = parts.iter().map(|(_, group)| group.brokers.iter().map(|it| it.file.clone()).collect()).collect();

    // The findings so far are reported with the first cluster that has files.
    let first = parts.iter().position(|(_, group)| group.assumed_at.is_none()).unwrap_or(0);
    let mut so_far = Some(findings);
    for (index, (name, group)) in parts.into_iter().enumerate() {
        let mut findings = so_far.take_if(|_| index == first).unwrap_or_default();
        if let Some(own) = group.deployment.and_then(|deployment| of_deployments.remove(&deployment)) {
            findings.merge(own);
        }
        if let Some(own) = group.findings {
            findings.merge(own);
        }
        if let Some((place, problem)) = unmatched.as_ref().filter(|_| index >= first_unmirrored) {
            findings.unread(*place, Hidden::UNMATCHED_MIRROR, problem);
        }
        match import(group.brokers, &group.ensemble, answers, findings) {
            Ok((cluster, own, mut facts)) => {
                facts.assumed_at = group.assumed_at;
                evidence.push(facts);
                clusters.push((name, cluster));
                notes.push(own);
            }
            Err(more) => errors.extend(more),
        }
    }

    errors.extend(so_far.map(|findings| findings.errors).unwrap_or_default());
    // A cluster that lacks every file only follows from the error of another.
    if errors.iter().any(|error| !error.file.is_empty()) {
        errors.retain(|error| !error.file.is_empty());
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    let between = Netem::delay(answers.wan_delay.unwrap_or(mirror_maker::CROSS_CLUSTER_DELAY));
    Ok(Imported { clusters, notes, evidence, called, files, topics: Topics::default(), flows, copies, between })
}

/// Like [`Imported::scenario`], with typed remarks and the censuses.
///
/// # Errors
/// The MirrorMaker file requests a flow that cannot work, or a cluster cannot hold its topics.
pub fn into_scenario(imported: Imported, name: &str) -> Result<Import, Vec<ImportError>> {
    let Imported { clusters, notes: mut all_notes, mut evidence, called, files, mut topics, flows, copies, between } =
        imported;
    evidence.resize_with(clusters.len(), Evidence::default);
    topics.msk_clusters = evidence.iter().filter_map(|facts| Some(facts.msk.as_ref()?.identity.clone())).collect();
    let listeners = evidence.iter().map(|facts| facts.listeners.clone()).collect();
    let mut unmodelled = Vec::from_iter(evidence.iter().map(|facts| facts.unmodelled.clone()));
    let mut censuses = Vec::new();
    let mut findings = Findings::default();
    let mut parts = Vec::new();
    let mut remarks = Vec::new();
    for (((cluster_name, cluster), notes), evidence) in clusters.iter().zip(&all_notes).zip(&evidence) {
        let mut part = cluster.scenario(name);
        // A listing names no cluster, and resources in different directories may name theirs alike.
        let is_nearest = |file: &str, is_by_name: bool| {
            let is_rival = |index: &usize| !is_by_name || called.get(&clusters[*index].0) == called.get(cluster_name);
            let rivals = Vec::from_iter((0..clusters.len()).filter(is_rival));
            nearest_cluster(Path::new(file), &rivals, &files) == Some(parts.len())
        };
        let called = called.get(cluster_name).map(String::as_str);
        let label = if clusters.len() == 1 { "topics".to_owned() } else { format!("topics of {cluster_name}") };
        let answers = &cluster.answers;
        evidence.align_racks(&mut part, answers);
        topics::adopt_default_factors(&mut part, answers);

        let mut census =
            Census { platform: evidence.platform, migration: evidence.migration.clone(), ..Census::default() };
        census.has_ephemeral_storage = evidence.has_ephemeral_storage;
        let kafka = &part.cluster.kafka;
        census.migration.lacks_version = answers.kafka.is_none() && kafka.version == FIXED && !kafka.is_kraft();
        for found in &cluster.not_simulated {
            census.places.entry(found.what.setting.clone()).or_insert_with(|| format!("{}:{}", found.file, found.line));
        }

        let target = Target { scenario: &mut part, census: &mut census, answers, evidence: Some(evidence) };
        let of_topics = topics.apply(target, &label, called, &is_nearest)?;
        evidence.add_guesses(&part, answers, &mut census);
        if let Some(place) = &evidence.assumed_at {
            mark_assumed(&mut census, cluster_name, place, &part);
        }
        census.is_confluent_server =
            evidence.is_confluent_server || topics::is_confluent_server(&part, &census, &cluster.not_modelled);

        let of_cluster = cluster.remarks_for(notes, !part.workload.named_topics.is_empty());
        if clusters.len() == 1 {
            census.complete(&part);
            let remarks = [of_topics, topics.finish(), of_cluster].concat();
            return Ok(Import {
                scenario: part,
                censuses: vec![census],
                remarks,
                listeners,
                notes: all_notes,
                unmodelled,
            });
        }

        evidence.add_origins_of_settings(&mut census);
        censuses.push(census);
        remarks.extend(of_topics.into_iter().chain(of_cluster));
        // A cluster in one place gets a site of its own, unless its rack is also another cluster's.
        let has_rack = part.cluster.kafka.brokers.iter().any(|broker| broker.config.rack.is_some());
        let tenants =
            clusters.iter().filter(|(_, other)| other.topology.sites.contains(&part.topology.sites[0])).count();
        if part.topology.sites.len() == 1 && !(has_rack && tenants > 1) && part.topology.host(cluster_name).is_none() {
            part.topology.sites[0].clone_from(cluster_name);
        }
        parts.push((cluster_name.clone(), part));
    }

    let mut scenario = Scenario::joined(parts, &between);
    for flows in &flows {
        let known = findings.assumptions.len();
        for mirror in flows.mirrors(&mut scenario, &mut findings) {
            let ignored = findings.not_modelled.iter().map(|found| (&found.file, &found.option));
            let unsimulated = findings.not_simulated.iter().map(|found| (&found.file, &found.what.setting));
            for (_, key) in ignored.chain(unsimulated).filter(|(file, _)| *file == flows.file()) {
                unmodelled[usize::from(mirror.to.0)].add_of_mirror(key.clone());
            }
            let unread = findings.assumptions[known..].iter().filter(|note| matches!(note.kind, NoteKind::Unread(_)));
            all_notes[usize::from(mirror.from.0)].extend(unread.cloned());
            if let Some(key) = flows.exactly_once_key(mirror.to) {
                unmodelled[usize::from(mirror.to.0)].add_exactly_once(key);
            }
            flows.add(mirror, &mut scenario, &mut findings);
        }
    }

    for copy in &copies {
        let mirror = copy.mirror(&mut scenario, &mut findings);
        scenario.mirrors.extend(mirror);
    }
    if !findings.errors.is_empty() {
        return Err(findings.errors);
    }

    remarks.extend(topics.finish());
    remarks.extend(share_topics(&mut scenario));
    let names: Vec<&str> = clusters.iter().map(|(name, _)| name.as_str()).collect();
    let copied = if scenario.mirrors.is_empty() { "; no mirror between them was imported" } else { "" };
    let summary = format!("the files describe {} clusters: {}{copied}", names.len(), names.join(", "));
    remarks.insert(0, Remark::notice(summary));
    remarks.extend(findings.remarks());
    scenario.add_not_simulated(findings.not_simulated.into_iter().map(|found| found.what));

    // Remarks that apply to several clusters are printed once.
    let mut once = BTreeSet::new();
    remarks.retain(|remark| once.insert(remark.clone()));
    for (census, id) in censuses.iter_mut().zip(scenario.cluster_ids()) {
        census.complete(&scenario.seen_from(id));
    }
    Ok(Import { scenario, censuses, remarks, listeners, notes: all_notes, unmodelled })
}

/// Marks the census of a cluster that only a mirror names, at `place`. One guess then covers all the others.
fn mark_assumed(census: &mut Census, name: &str, place: &str, cluster: &Scenario) {
    census.is_assumed = true;
    census.settled_by.clear();
    census.guesses = vec![format!(
        "The cluster {name} is assumed to have {} brokers with default settings, since only {place} names it; pass \
         its files too.",
        cluster.cluster.kafka.brokers.len()
    )];
}

/// Lists the named topics of each flow that keeps their names in both of its clusters, in the same order, as such a
/// flow needs. Returns a remark for each cluster that gets topics.
fn share_topics(scenario: &mut Scenario) -> Vec<Remark> {
    let flows: Vec<_> =
        scenario.mirrors.iter().filter(|mirror| mirror.keeps_names()).map(|mirror| (mirror.from, mirror.to)).collect();
    let mut remarks = Vec::new();
    for (from, to) in flows.iter().flat_map(|(from, to)| [(*from, *to), (*to, *from)]) {
        let (source, mut target) = (scenario.seen_from(from), scenario.seen_from(to));
        let mut own = std::mem::take(&mut target.workload.named_topics);
        let known = own.len();
        let mut topics = Vec::new();
        for topic in &source.workload.named_topics {
            let same = own.iter().position(|other| other.name == topic.name).map(|at| own.remove(at));
            let mut spec = same.unwrap_or_else(|| TopicSpec {
                replication_factor: target.workload.replication_factor,
                assignment: Vec::new(),
                properties: Properties::new(),
                ..topic.clone()
            });
            // MirrorMaker adds the partitions that a remote topic lacks.
            spec.set_partitions(spec.partitions.max(topic.partitions));
            topics.push(spec);
        }

        if topics.is_empty() {
            continue;
        }

        topics.append(&mut own);
        if topics.len() > known {
            let (target, source) = (&target.cluster_name, &source.cluster_name);
            remarks.push(Remark::assumed(format!(
                "{target} also has the topics of {source}, since the mirror keeps their names"
            )));
        }
        target.workload.set_topics(topics);
        *scenario = target.seen_from(scenario.cluster_id);
    }
    remarks
}
