//! Amazon MSK clusters in Terraform: `aws_msk_cluster` with its `aws_msk_configuration`.

use std::collections::BTreeSet;

use faultline_scenario::NotSimulated;
use faultline_scenario::census::{Fact, Platform};
use faultline_scenario::yaml::node::Node;
use hcl_edit::expr::Expression;
use hcl_edit::structure::Block;

use super::modules::{self, Modules, directory};
use super::owner::{Identity, Owner};
use super::show::UNKNOWN;
use super::topics::{self, Topic};
use super::{CLUSTER, CONFIGURATION, File, Instance, Module, embedded};
use crate::assemble::managed::{self, Member, Server};
use crate::assemble::separate::Group;
use crate::assemble::several;
use crate::census::statements::Setting;
use crate::kubernetes::fields::Fields;
use crate::kubernetes::resources;
use crate::kubernetes::scheduling::{Basis, Site};
use crate::place::zones;
use crate::properties::release::Named;
use crate::properties::source::{Source, has_placeholder};
use crate::properties::{self, Property};
use crate::remarks::findings::{Hidden, NoteKind};
use crate::{Answers, Beside, Findings, Place, Sites};

/// Controllers or ZooKeeper servers that AWS runs for a cluster.
const VOTERS: usize = 3;
/// Maximum number of properties in a configuration. Kafka has about 300 broker properties.
const MAX_PROPERTIES: usize = 1_000;
/// Id of the first controller.
const FIRST_CONTROLLER: usize = 10_001;
/// Maximum number of instances of clusters and of their modules, which also ends a cycle of modules.
const MAX_INSTANCES: usize = 50;
/// Advice for a cluster that only Terraform itself can evaluate.
const READ_LIVE: &str = "pass the output of `terraform show -json`, or read the running cluster with `sim import --bootstrap-server HOST:PORT`";

/// Returns the clusters in the `named` files and their local modules. The other files of their directory only provide
/// values.
pub(crate) fn read(
    named: &[several::File<'_>],
    read_file: Beside<'_>,
    answers: &Answers,
    findings: &mut Findings,
) -> Vec<Group> {
    let files: Vec<File> = named.iter().filter_map(|(name, text)| File::parse(name, text, findings)).collect();
    if files.len() != named.len() {
        return Vec::new();
    }

    let Some((first, _)) = named.first() else { return Vec::new() };
    // Named files of values apply wherever they are, and last, as with `-var-file`.
    let has_code = files.iter().any(|file| !file.name.ends_with(".tfvars"));
    let (values, files): (Vec<File>, Vec<File>) =
        files.into_iter().partition(|file| has_code && file.name.ends_with(".tfvars"));
    let modules = modules::load(&files, has_related, read_file, findings);

    // A module gets its values from its caller, even if its files are named too.
    let roots: BTreeSet<String> = files.iter().map(directory).filter(|path| !modules.contains_key(path)).collect();
    let has_topics = files.iter().chain(modules.values().flatten()).any(|file| file.has_topics);
    let mut reader = Reader {
        modules: &modules,
        read_file,
        answers,
        instances: 0,
        scopes: 0,
        has_topics,
        groups: Vec::new(),
        topics: Vec::new(),
    };
    for path in roots {
        let own: Vec<&File> = files.iter().filter(|file| directory(file) == path).collect();
        let [fixed, automatic, others] = ["terraform.tfvars", "*.auto.tfvars", "*.tf"]
            .map(|pattern| modules::matching(&format!("{path}{pattern}"), &own, read_file, findings));
        let all = fixed.iter().chain(&automatic).chain(&values).chain(own.iter().copied()).chain(&others);
        let all: Vec<&File> = all.collect();
        reader.module(&own, Module::new(all, None, read_file), BTreeSet::new(), findings);
    }
    topics::distribute(reader.topics, &mut reader.groups, findings);

    if reader.groups.is_empty() && findings.errors.is_empty() {
        let mut all = files.iter().chain(modules.values().flatten());
        if let Some((file, line)) = all.find_map(|file| Some((&file.name, embedded::strimzi_line(&file.text)?))) {
            findings.error(Place { file, line }, format!("{}; {}", embedded::PROBLEM, embedded::REMEDY));
            return Vec::new();
        }

        let message =
            format!("expected a `resource \"{CLUSTER}\"`, here or in a local module; for a remote module, {READ_LIVE}");
        findings.error(Place { file: first, line: 1 }, message);
    }
    reader.groups
}

/// Drops a number of sites that MSK's brokers already have. The voters then keep their three zones, which AWS chooses.
pub(crate) fn without_used_sites(brokers: &[Source], answers: &Answers) -> Answers {
    let of_msk = brokers.iter().filter(|broker| broker.platform == Platform::Msk);
    let zones = BTreeSet::from_iter(of_msk.filter_map(|broker| broker.value("broker.rack")));
    match answers.sites {
        Sites::Spread(count) if usize::from(count) == zones.len() => Answers { sites: Sites::Rack, ..*answers },
        _ => answers.clone(),
    }
}

fn is_related(name: &str) -> bool {
    name.contains("msk") || name.contains("kafka")
}

pub(super) fn is_topic(kind: &str) -> bool {
    is_related(kind) && kind.ends_with("_topic")
}

fn has_related(file: &File) -> bool {
    file.resources().any(|(kind, ..)| is_related(kind)) || file.modules().any(|(source, _)| is_related(source))
}

/// Returns whether an expression lists fewer than three distinct zones.
fn lists_few_zones(expression: &Expression) -> bool {
    let Expression::Array(items) = expression else { return false };
    let names: Option<BTreeSet<&str>> = items.iter().map(Expression::as_str).collect();
    let names = names.unwrap_or_default();
    items.len() > 1 && (1..3).contains(&names.len()) && names.iter().all(|name| zones::region(name).is_some())
}

/// Returns whether an expression lists fewer than three distinct zones, or takes two items of a list.
fn selects_few_zones(expression: &Expression) -> bool {
    let Some(call) = expression.as_func_call().filter(|call| call.name.name.as_str() == "slice") else {
        return lists_few_zones(expression);
    };
    let bound = |index| call.args.get(index)?.as_number()?.as_u64();
    bound(1).zip(bound(2)).is_some_and(|(start, end)| end.saturating_sub(start) == 2)
}

/// One instance of a module.
struct Scope {
    /// Start of the addresses of its clusters.
    prefix: String,
    /// The variables that its caller computes from fewer than three zones.
    with_few_zones: BTreeSet<String>,
}

impl Scope {
    /// Returns whether a value of `block` is computed from fewer than three zones. Subnets may then not be in three.
    fn has_few_zones(&self, block: &Block, value: &Expression, module: &Module<'_>) -> bool {
        let found = module.dependencies(block, value, selects_few_zones);
        let is_passed = found.names.iter().any(|(kind, name)| kind == "var" && self.with_few_zones.contains(name));
        // The part that the files lack may be the user of a list that nothing else uses.
        found.is_found || is_passed || found.is_incomplete && module.has_unused(lists_few_zones)
    }
}

/// Collects the clusters of a configuration.
struct Reader<'r> {
    modules: &'r Modules,
    read_file: Beside<'r>,
    answers: &'r Answers,
    /// Number of instances so far.
    instances: usize,
    /// Number of module instances so far.
    scopes: usize,
    has_topics: bool,
    groups: Vec<Group>,
    topics: Vec<Topic>,
}

impl Reader<'_> {
    /// Imports the resources and module calls in `files`. See [`Scope::with_few_zones`].
    fn module<'a>(
        &mut self,
        files: &[&'a File],
        mut module: Module<'a>,
        with_few_zones: BTreeSet<String>,
        findings: &mut Findings,
    ) {
        self.scopes += 1;
        let scope = &Scope { prefix: format!("{}.", self.scopes), with_few_zones };
        let mentioned = module.mentioned();
        for file in files {
            for (kind, label, block) in file.resources().filter(|(kind, ..)| is_related(kind)) {
                let (place, address) = (file.place(block), format!("`{kind}.{label}`"));
                if kind == CLUSTER {
                    self.clusters(file, label, block, &mut module, scope, findings);
                } else if is_topic(kind) {
                    resources::report_topic(place, kind, &address, &module.block(file, block), findings);
                    self.topics.push(Topic::read(file, block, &address, &scope.prefix, &mut module));
                } else if kind != CONFIGURATION {
                    findings.not_imported(place, address);
                } else if !mentioned.contains(&(kind.to_owned(), label.to_owned())) {
                    findings.not_imported(place, format_args!("{address}: nothing refers to it"));
                    findings.note(NoteKind::Apart { last_line: *file.lines_of(block).end() }, place, String::new());
                }
            }
            for (source, block) in file.modules() {
                self.call(file, source, block, &mut module, scope, findings);
            }
        }
        module.finish(findings);
    }

    /// Imports each instance of a local module, with the arguments of its call.
    fn call<'a>(
        &mut self,
        file: &'a File,
        source: &str,
        block: &'a Block,
        caller: &mut Module<'a>,
        scope: &Scope,
        findings: &mut Findings,
    ) {
        let Some(path) = modules::called(file, source) else {
            if is_related(source) {
                findings.not_imported(file.place(block), format_args!("the remote module `{source}`; {READ_LIVE}"));
            }
            return;
        };
        let Some(files) = self.modules.get(&path) else { return };
        let files: Vec<&File> = files.iter().collect();
        let has_clusters =
            |file: &&File| file.resources().any(|(kind, ..)| kind == CLUSTER) || file.modules().next().is_some();
        let instances = if files.iter().any(has_clusters) {
            let address = format!("module.{}", block.labels.first().map_or("", |label| label.as_str()));
            self.instances(file, &address, block, caller, findings)
        } else {
            // Other resources are only reported, and a module may have an instance for each of many topics.
            vec![Instance::default()]
        };

        let arguments = block.body.attributes().filter(|argument| scope.has_few_zones(block, &argument.value, caller));
        let with_few_zones = BTreeSet::from_iter(arguments.map(|argument| argument.key.as_str().to_owned()));
        for instance in instances {
            let call = caller.within(instance, |caller| caller.block(file, block));
            let module = Module::new(files.clone(), Some(call), self.read_file);
            self.module(&files, module, with_few_zones.clone(), findings);
        }
    }

    /// Imports each instance of an `aws_msk_cluster`.
    fn clusters<'a>(
        &mut self,
        file: &'a File,
        label: &str,
        block: &'a Block,
        module: &mut Module<'a>,
        scope: &Scope,
        findings: &mut Findings,
    ) {
        let group = block.body.get_blocks("broker_node_group_info").next();
        let subnets = group.and_then(|group| group.body.get_attribute("client_subnets"));
        let has_few_zones = subnets.is_some_and(|subnets| scope.has_few_zones(block, &subnets.value, module));

        let address = format!("{CLUSTER}.{label}");
        let instances = self.instances(file, &address, block, module, findings);
        let are_several = instances.len() > 1;
        for instance in instances {
            let evaluated = file.clusters.get(label).cloned();
            let own_address = topics::address(&scope.prefix, label, instance.key.as_deref());
            let label = match &instance.key {
                Some(key) if are_several => format!("{label}-{key}"),
                _ => label.to_owned(),
            };
            module.within(instance, |module| {
                let (node, fields) = (&module.block(file, block), &Fields::default());
                fields.take(node, &["count"]);
                fields.take(node, &["for_each"]);
                let name = fields.text(node, &["cluster_name"]).filter(|name| !has_placeholder(name));
                let identity = evaluated.unwrap_or_else(|| Identity {
                    address: own_address,
                    name: name.map(str::to_owned),
                    arn: None,
                });
                let name = self.unique(name.unwrap_or(&label));
                let (place, answers, has_topics) = (file.place(block), self.answers, self.has_topics);
                let cluster = Cluster { place, node, fields, answers, has_few_zones, has_topics };

                // What is unknown about one cluster says nothing about another.
                let mut own = Findings::default();
                own.evidence.msk = Some(Owner { identity, topics: Vec::new() });
                let group = cluster.read(&name, module, &mut own);
                findings.errors.append(&mut own.errors);
                self.groups.extend(group.map(|group| Group { findings: Some(own), ..group }));
                fields.report(&file.name, node, &address, findings);
            });
        }
    }

    /// Returns the instances of a block, or a single one if they are unknown, which is reported.
    fn instances<'a>(
        &mut self,
        file: &'a File,
        address: &str,
        block: &'a Block,
        module: &mut Module<'a>,
        findings: &mut Findings,
    ) -> Vec<Instance> {
        let instances = module.instances(file, block).unwrap_or_else(|| {
            for attribute in ["count", "for_each"].into_iter().filter_map(|key| block.body.get_attribute(key)) {
                let key = attribute.key.as_str();
                let what = format!("`{address}.{key}`: it is computed, so one instance is assumed; or {READ_LIVE}");
                findings.not_imported(file.place(attribute), what);
            }
            vec![Instance::default()]
        });
        if instances.is_empty() {
            findings.not_imported(file.place(block), format_args!("`{address}`: it has no instance"));
        }

        self.instances += instances.len();
        if self.instances <= MAX_INSTANCES {
            return instances;
        }

        let message = format!("more than {MAX_INSTANCES} instances of clusters and their modules; {READ_LIVE}");
        findings.error(file.place(block), message);
        Vec::new()
    }

    /// Returns a prefix for host names that no earlier cluster has.
    fn unique(&self, name: &str) -> String {
        let mut name = name.to_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "-");
        while self.groups.iter().any(|group| group.called == Some(format!("{name}/"))) {
            name = format!("{name}-{}", self.groups.len() + 1);
        }
        name
    }
}

/// An evaluated `aws_msk_cluster`.
struct Cluster<'a> {
    place: Place<'a>,
    node: &'a Node,
    fields: &'a Fields,
    answers: &'a Answers,
    /// Whether its subnets are computed from fewer than three zones.
    has_few_zones: bool,
    /// Whether the files declare topics.
    has_topics: bool,
}

impl Cluster<'_> {
    fn read(&self, name: &str, module: &mut Module<'_>, findings: &mut Findings) -> Option<Group> {
        let Self { place, node, fields, .. } = *self;
        let (count, zones) = self.layout(module, findings)?;
        // `3.6.0`, `2.4.1.1`, `3.7.x`, `2.8.2.tiered`, `3.9.x.kraft`.
        let release = fields.parsed(node, &["kafka_version"], |version| {
            let numbers = version.split('.').take(3).take_while(|part| part.parse::<u8>().is_ok());
            Named::parse(&numbers.collect::<Vec<_>>().join("."))
        });
        if node.text("kafka_version") == Some(UNKNOWN) && self.answers.kafka.is_none() {
            // The version decides between ZooKeeper and KRaft, and which bugs the runs have.
            let hidden = Hidden::Facts(&[Fact::Quorum], "Give the version with --kafka-version.");
            findings.unread(place, hidden, "`kafka_version` is known only after the plan is applied");
        }
        let is_kraft = node.text("kafka_version").is_some_and(|version| version.ends_with(".kraft"))
            || release.as_ref().is_some_and(|named| named.release.with_zookeeper().is_none());

        let settings = self.settings(count, zones.len(), module, findings);
        let instance_type = fields.text(node, &["broker_node_group_info", "instance_type"]);
        let member = |id: usize, role: &str, number: usize, site: &Site| {
            let machine = format!("{name}-{role}-{number}");
            let mut source = managed::node(place, machine, Some(site.clone()), release.clone(), Vec::new());
            (source.properties, source.elsewhere) = (settings.properties.clone(), settings.elsewhere.clone());
            source.platform = Platform::Msk;
            source.migration.has_small_brokers = instance_type == Some("kafka.t3.small");
            if role == "broker" {
                source.set_rack_to_site();
            }
            Member { id, is_broker: role == "broker", is_controller: role != "broker", source }
        };
        let brokers = (1..=count).zip(zones.iter().cycle()).map(|(id, site)| member(id, "broker", id, site));
        let mut members: Vec<Member> = brokers.collect();

        let voters = if is_kraft { "controllers" } else { "ZooKeeper servers" };
        findings.assume(place, format!("AWS runs {VOTERS} {voters} for the cluster, each in a different zone"));
        // Put the region into the third zone's name, so that it is recognised as a zone of the same region.
        let region = zones::region(&zones[0].name).filter(|region| !region.is_empty());
        let third = region
            .map_or_else(|| unnamed_zone(2), |region| Site { name: format!("{region}-zone-3"), basis: Basis::Chosen });
        let sites = zones.iter().cloned().chain([third]);
        let voters = (1..=VOTERS).zip(sites);

        let group = if is_kraft {
            members.extend(
                voters.map(|(number, site)| member(FIRST_CONTROLLER + number - 1, "controller", number, &site)),
            );
            managed::kraft(members, false)
        } else {
            let server = |(id, site)| Server { id, machine: format!("{name}-zookeeper-{id}"), site: Some(site) };
            let zookeeper = release.and_then(|named| named.release.with_zookeeper()).map(|release| release.zookeeper());
            let ensemble = Source { zookeeper, ..Source::new(place.file, place.line, Vec::new()) };
            managed::with_zookeeper(members, voters.map(server).collect(), ensemble, [10, 5])
        };
        Some(Group { called: Some(format!("{name}/")), ..group })
    }

    /// Returns the number of brokers and their zones, one for each client subnet.
    fn layout(&self, module: &mut Module<'_>, findings: &mut Findings) -> Option<(usize, Vec<Site>)> {
        const COUNT: &str = "number_of_broker_nodes";
        let Self { place, node, fields, .. } = *self;
        let at = |node: &Node| Place { line: node.at.line, ..place };
        let subnets = fields.take(node, &["broker_node_group_info", "client_subnets"]);
        let (Some(given), Some(subnets)) = (fields.take(node, &[COUNT]), subnets) else {
            findings.error(place, format!("`{CLUSTER}` needs `{COUNT}` and `broker_node_group_info.client_subnets`"));
            return None;
        };
        fields.take(node, &["broker_node_group_info", "az_distribution"]);
        let text = given.scalar().unwrap_or(given.kind());
        let count = text.trim().parse::<usize>().ok().filter(|count| *count > 0);
        if count.is_none() && !has_placeholder(text) && !text.starts_with("${") {
            findings.invalid(at(given), COUNT, text, "a positive whole number");
            return None;
        }

        let zones = if subnets.scalar().is_some_and(has_placeholder) {
            let zones = match self.answers.sites {
                Sites::Spread(zones @ 2..=3) => zones.into(),
                // MSK needs the number of brokers to be a multiple of the number of zones.
                _ if count.is_some_and(|count| count % 3 != 0 && count % 2 == 0) => 2,
                _ => 3,
            };
            findings.assume(at(subnets), format!("`client_subnets` is not a literal list; using {zones} zones"));
            findings.evidence.has_assumed_subnets = self.answers.sites == Sites::Rack;
            zones
        } else {
            subnets.items().len()
        };
        if !(2..=3).contains(&zones) {
            findings.error(at(subnets), format!("`client_subnets` has a length of {zones}; MSK needs 2 or 3 subnets"));
            return None;
        }

        let count = count.unwrap_or_else(|| {
            findings.evidence.has_assumed_brokers = self.answers.brokers.is_none();
            if given.scalar() == Some(UNKNOWN) && self.answers.brokers.is_none() {
                let hidden = Hidden::Facts(&[Fact::Nodes], "Give the number of brokers with --brokers N.");
                findings.unread(at(given), hidden, format!("`{COUNT}` is known only after the plan is applied"));
                // The stand-in must be able to hold topics with three replicas.
                return 3_usize.next_multiple_of(zones);
            }
            let text = format!("`{COUNT}` is not a literal value; using {zones}, one per zone (change with --brokers)");
            findings.assume(at(given), text);
            zones
        });
        if count % zones != 0 {
            findings
                .error(at(given), format!("`{COUNT}` is {count}; MSK needs a multiple of the {zones} client subnets"));
            return None;
        }

        let named: Option<Vec<Site>> = subnets.items().iter().map(|subnet| zone_of(subnet, module)).collect();
        let sites = named.filter(|sites| sites.len() == zones);
        if let Some(sites) = &sites
            && let Some(index) = (1..zones).find(|index| sites[..*index].contains(&sites[*index]))
        {
            let message = format!("two `client_subnets` are in {}; MSK needs each in its own zone", sites[index].name);
            findings.error(at(subnets), message);
            return None;
        }
        Some((findings.replicas(at(given), count), sites.unwrap_or_else(|| (0..zones).map(unnamed_zone).collect())))
    }

    /// Returns the properties of all nodes: the custom configuration over the defaults of MSK's developer guide.
    fn settings(&self, brokers: usize, zones: usize, module: &mut Module<'_>, findings: &mut Findings) -> Source {
        let Self { place, node, fields, .. } = *self;
        let mut source = self.configuration(module, findings).unwrap_or_else(|| Source::new("", 1, Vec::new()));
        source.elsewhere =
            source.properties.iter().map(|property| (property.key.clone(), source.file.clone())).collect();
        source.end = place.line;

        let instance = fields.text(node, &["broker_node_group_info", "instance_type"]).unwrap_or_default();
        let is_express = instance.starts_with("express.");
        let is_tiered =
            fields.parsed(node, &["storage_mode"], |mode| (!has_placeholder(mode)).then_some(mode)) == Some("TIERED");
        if is_tiered {
            findings.unsimulated(place, NotSimulated::new("storage_mode", "tiered storage"));
        }

        if is_express {
            findings.unsimulated(place, NotSimulated::new("instance_type", "storage of MSK Express brokers"));
        }
        // The other storage fields only set sizes.
        fields.enter(node, &["broker_node_group_info", "storage_info"]);

        // Both decide the default of unclean leader election.
        let is_open = instance == UNKNOWN || node.text("storage_mode") == Some(UNKNOWN);
        if is_open && !is_tiered && !is_express && source.option("unclean.leader.election.enable").is_none() {
            let problem = "`instance_type` or `storage_mode` is known only after the plan is applied";
            findings.unread(place, Hidden::One(Setting::UncleanElection), problem);
        }

        let defaults = [
            ("default.replication.factor", zones.to_string()),
            ("min.insync.replicas", (zones - 1).to_string()),
            ("unclean.leader.election.enable", (!is_tiered && !is_express).to_string()),
            ("auto.create.topics.enable", "false".to_owned()),
            ("num.replica.fetchers", "2".to_owned()),
        ];

        // MSK's defaults, and a minimum ISR of 1, give the same result with two zones as with three.
        let is_tuned =
            ["default.replication.factor", "min.insync.replicas"].iter().any(|key| source.option(key).is_some());
        // MSK needs a multiple of the number of zones, so most numbers of brokers allow only one.
        let fits_both = brokers.is_multiple_of(6) || findings.evidence.has_assumed_brokers;
        let is_open = fits_both && (self.has_topics || is_tuned && source.value("min.insync.replicas") != Some("1"));
        let is_contradicted = zones == 3 && self.has_few_zones;
        if findings.evidence.has_assumed_subnets && (is_open || is_contradicted) {
            let line = node
                .get("broker_node_group_info")
                .and_then(|info| info.get("client_subnets"))
                .map_or(place.line, |subnets| subnets.at.line);
            let hidden = Hidden::Facts(&[Fact::Sites], "Give their number with --sites 2 or --sites 3.");
            findings.unread(Place { line, ..place }, hidden, "the zones of `client_subnets` are computed");
        }

        let mut applied = Vec::new();
        for (key, value) in defaults {
            if source.value(key).is_none() {
                applied.push(format!("{key}={value}"));
                if source.option(key).is_some() {
                    findings.filled_in(source.place(key), key);
                }
                source.set(key, value);
            }
        }

        if !applied.is_empty() {
            findings.assume(place, format!("MSK's defaults apply: {}", applied.join(", ")));
        }

        let usual = [
            ("offsets.topic.replication.factor", brokers.min(3).to_string()),
            ("replica.lag.time.max.ms", "30000".to_owned()),
        ];
        let usual = usual.map(|(key, value)| Property { line: place.line, key: key.to_owned(), value });
        source.properties.splice(0..0, usual);
        source
    }

    /// Reads `server_properties` of the cluster's configuration. Reports why it cannot.
    fn configuration(&self, module: &mut Module<'_>, findings: &mut Findings) -> Option<Source> {
        let generated = self.fields.take(self.node, &["dynamic configuration_info"]);
        let info = self.fields.take(self.node, &["configuration_info"]).or(generated)?;
        let mut skip = |why: &str| {
            let place = Place { line: info.at.line, ..self.place };
            findings.unread(place, Hidden::Settings, format!("`configuration_info` cannot be read: {why}"));
        };
        // A restated plan gives the reason.
        if let Some(why) = info.text("unread").or(generated.map(|_| "it is a `dynamic` block")) {
            skip(why);
            return None;
        }
        let Some((file, block)) = info.text("arn").and_then(|arn| module.referenced(CONFIGURATION, arn)) else {
            skip(&format!("its `arn` is not that of an `{CONFIGURATION}` in these files"));
            return None;
        };

        let instance = module.selected(file, block, info.text("arn")?).unwrap_or_default();
        let text =
            module.within(instance, |module| module.text(file, &block.body.get_attribute("server_properties")?.value));
        let is_unknown = |text: &str| text.starts_with("${") && !text.contains('\n');
        let Some(text) = text.filter(|text| !is_unknown(&text.text)) else {
            let Place { file, line } = file.place(block);
            skip(&format!("`server_properties` at {file}:{line} is not a literal value or a readable file"));
            return None;
        };

        if let Some(revision) = info.get("revision") {
            self.check_revision(revision, block, module, findings);
        }

        let (mut properties, errors) = properties::read(&text.file, &text.text);
        if let Some(excess) = properties.get(MAX_PROPERTIES) {
            let message = format!("`server_properties` may have at most {MAX_PROPERTIES} properties");
            findings.error(Place { file: &text.file, line: text.line(excess.line) }, message);
            return None;
        }

        for error in errors {
            findings.error(Place { file: &text.file, line: text.line(error.line) }, error.message);
        }

        for property in &mut properties {
            property.line = text.line(property.line);
        }

        for computed in properties.extract_if(.., |property| property.key.contains("${")) {
            let place = Place { file: &text.file, line: computed.line };
            findings.unread(place, Hidden::Settings, "this line of `server_properties` is computed");
        }
        Some(Source::new(&text.file, 1, properties))
    }

    /// Reports a `revision` that may not be the latest one of `configuration`, which is the only one that files show.
    fn check_revision(&self, revision: &Node, configuration: &Block, module: &Module<'_>, findings: &mut Findings) {
        let place = Place { line: revision.at.line, ..self.place };
        let value = revision.scalar().unwrap_or_default().trim();
        let is_of_other =
            module.referenced(CONFIGURATION, value).is_some_and(|(_, block)| !std::ptr::eq(block, configuration));
        if value.ends_with(".latest_revision}") && !is_of_other {
            return;
        }

        // A configuration starts at revision 1, and most are never edited. Any other number proves an edit, and that
        // someone chooses the cluster's revision by hand.
        if value == "1" {
            findings.assume(place, "revision 1 has the current `server_properties` (a plan shows the real ones)");
            findings.evidence.guesses.push(format!(
                "The MSK configuration is unchanged since its revision 1, which {}:{} selects; if not, pass the output \
                 of `terraform show -json`.",
                place.file, place.line
            ));
        } else {
            let problem = "this `revision` may have other `server_properties` than the latest one (a plan shows that)";
            findings.unread(place, Hidden::Edited(None), problem);
        }
    }
}

/// Returns the zone of the `aws_subnet` that `subnet` refers to, if that is a literal.
fn zone_of(subnet: &Node, module: &mut Module<'_>) -> Option<Site> {
    let (file, block) = module.referenced("aws_subnet", subnet.scalar()?)?;
    let subnet = module.within(Instance::default(), |module| module.block(file, block));
    let name = subnet.text("availability_zone").or(subnet.text("availability_zone_id"))?;
    if has_placeholder(name) { None } else { Some(Site { name: name.to_owned(), basis: Basis::Chosen }) }
}

fn unnamed_zone(index: usize) -> Site {
    Site { name: format!("zone-{}", index + 1), basis: Basis::Unnamed }
}
