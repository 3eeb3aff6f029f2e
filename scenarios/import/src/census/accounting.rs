//! Gives each deciding fact of an import its origin, and records the parts of the input that leave one unknown.
//!
//! There are two sources. The importers note what they know that they could not read. [`statements`] finds the values
//! that the files give to deciding settings, and a value that the import does not have is unread too.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use faultline_scenario::census::{ACKS, Census, CensusTopic, Fact, Origin, REPLICATION_FACTOR, Unread};
use faultline_scenario::not_simulated::PLACEMENT;
use faultline_scenario::placement;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::yaml::node;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties};
use faultline_types::options::OptionValue as _;

use super::statements::{self, Setting, Statement};
use super::{source_code, topic_lines};
use crate::input::describe;
use crate::input::detect::is_application;
use crate::kubernetes::resources;
use crate::kubernetes::strimzi::node_pools;
use crate::remarks::findings::{FILL_IN, Hidden, NoteKind};
use crate::search::normal;
use crate::{Import, Note, Remark, clients, topics};

/// A file of the input.
pub(crate) struct Text<'a> {
    pub(crate) file: &'a str,
    pub(crate) text: &'a str,
    /// Whether an importer has read it.
    pub(crate) is_read: bool,
    /// Whether its path suggests that it does not apply. Its values can then withhold a verdict, but decide none.
    pub(crate) is_doubtful: bool,
}

/// A statement with its file.
struct Stated<'a> {
    file: &'a Text<'a>,
    /// Whether the file has topic resources. It may be too large to search for each statement.
    has_topics: bool,
    statement: Statement,
}

impl Stated<'_> {
    fn place(&self) -> String {
        format!("{}:{}", self.file.file, self.statement.line)
    }

    /// Returns the instruction that settles whether the line's value applies.
    fn remedy(&self, key: &str, value: &str) -> String {
        let fill = shell_word(&format!("{key}@{}={value}", self.place()));
        format!("If it applies, pass --set {fill}; if not, {}.", self.exclusion())
    }

    /// Returns whether the line is in a property file that gives no broker an id. A start script completes such a
    /// file, and may replace any of its values.
    fn is_of_template(&self) -> bool {
        let lines = || self.file.text.lines().map(str::trim);
        let is_id = |line: &str| {
            let id = line.strip_prefix("broker.id").or(line.strip_prefix("node.id"));
            id.is_some_and(|id| id.trim_start_matches([' ', '=', ':']).parse::<u32>().is_ok())
        };
        let own = lines().nth(self.statement.line.saturating_sub(1)).unwrap_or_default();
        own.starts_with(&format!("{}=", self.statement.setting.property())) && !lines().any(is_id)
    }

    /// Returns whether the line configures a topic, and not the brokers.
    fn is_of_topic(&self) -> bool {
        match self.statement.setting {
            Setting::TopicFactor | Setting::TopicMinIsr => true,
            Setting::UncleanElection => {
                statements::is_in_topic(&Vec::from_iter(self.file.text.lines()), self.statement.line.saturating_sub(1))
            }
            _ => false,
        }
    }

    /// Returns the phrase that names the line's topic, if it has one. A fill reads it to find the topic to change.
    fn owner(&self, census: &Census) -> String {
        if !self.is_of_topic() {
            return String::new();
        }
        let declared = topic_lines::declared(self.file.text, self.statement.line, census);
        declared.map_or_else(|| " for a topic".to_owned(), |topic| format!(" for the topic {}", topic.name))
    }

    fn exclusion(&self) -> String {
        let place = if self.file.is_doubtful { self.file.file.to_owned() } else { self.place() };
        format!("--exclude {}", shell_word(&place))
    }
}

/// Quotes an argument for a shell, if it needs that.
pub(crate) fn shell_word(text: &str) -> String {
    let is_plain = text.chars().all(|c| c.is_alphanumeric() || "_-./:=@".contains(c));
    if is_plain { text.to_owned() } else { format!("'{}'", text.replace('\'', "'\\''")) }
}

/// Completes the censuses of an import from these files.
pub(crate) fn apply(import: &mut Import, files: &[Text<'_>], excluded: &BTreeSet<PathBuf>) {
    let mut stated = Vec::new();
    for file in files {
        let is_program = !file.is_read && source_code::is_program(file.file);
        let own = if is_program { source_code::topic_factors(file.text) } else { statements::scan(file.text) };
        let has_topics = topics::has_resource(file.text);
        stated.extend(own.into_iter().map(|statement| Stated { file, has_topics, statement }));
    }
    stated.retain(|found| !excluded.contains(&normal(Path::new(&found.place()))));
    for note in import.notes.iter().flatten() {
        if let NoteKind::Apart { last_line } = note.kind {
            let is_apart = |found: &Stated<'_>| (note.line..=last_line).contains(&found.statement.line);
            stated.retain(|found| {
                !is_apart(found) || normal(Path::new(found.file.file)) != normal(Path::new(&note.file))
            });
        }
    }
    apply_acks(import, &stated);
    super::evidence::guess_shared_sites(import);
    super::ensemble::report(import, files, excluded);

    let clusters: Vec<Scenario> = import.scenario.cluster_ids().map(|id| import.scenario.seen_from(id)).collect();
    let mut explicit = explicit_places(&stated, &clusters);
    // A command may set a value without spelling it out, as `sed` does with a group.
    for note in import.notes.iter().flatten() {
        if let NoteKind::Final(setting) = note.kind {
            explicit.entry(setting).or_insert_with(|| format!("{}:{}", note.file, note.line));
        }
    }
    for ((cluster, census), notes) in clusters.iter().zip(&mut import.censuses).zip(&import.notes) {
        for note in notes {
            if is_of_release(note) && excluded.contains(&normal(Path::new(&format!("{}:{}", note.file, note.line)))) {
                continue;
            }
            add_note(note, &stated, cluster, census);
        }
        set_origins(&explicit, census);
    }

    // A statement does not say which of several clusters it is about.
    let first = import.first_described();
    let is_described = |(index, _): &(usize, Scenario)| *index == first || !import.censuses[*index].is_assumed;
    let clusters = Vec::from_iter(clusters.into_iter().enumerate().filter(is_described).map(|(_, cluster)| cluster));
    let (cluster, census) = (&clusters[0], &mut import.censuses[first]);
    let mut reported = BTreeSet::new();
    // A value is also compared with the better ones that other lines offer, so those come first.
    let rank = |statement: &Statement| {
        Some(-Fact::of_setting(statement.setting.property())?.rank(statement.value.as_deref()?))
    };
    stated.sort_by_key(|found| rank(&found.statement));
    for found in &stated {
        let is_overridden = found.statement.is_assignment && explicit.contains_key(&found.statement.setting);
        let is_at_line = |note: &&Note| (&*note.file, note.line) == (found.file.file, found.statement.line);
        let mut notes = import.notes.iter().flatten().filter(is_at_line);
        let is_ineffective = notes.clone().any(|note| note.kind == NoteKind::Warning);
        // The importer has read such a line, and has said when it applies.
        let is_explained = notes.any(|note| note.kind == NoteKind::Misplaced || is_of_release(note));
        if found.file.is_read && (is_overridden || is_explained) && !is_ineffective {
            continue;
        }

        let Some(mut unread) = unapplied(found, &clusters, census) else { continue };
        // A line that probably has no effect cannot rescue a cluster, but is no reason to trust it either.
        if is_ineffective || found.file.is_doubtful {
            unread.best = Properties::new();
        }

        // Each variable has a value of its own, whereas one remedy covers the lines that repeat a literal
        // for the same declared topic, or for undeclared ones.
        let value = found.statement.value.as_ref().ok_or(found.statement.line);
        if unread.is_open() && reported.insert((found.file.file, found.statement.setting, value, found.owner(census))) {
            import.remarks.push(Remark::unread(&unread));
            census.add_unread(unread);
        }
    }

    let unknown = if stated.iter().any(|found| found.statement.setting == Setting::TopicFactor) {
        None
    } else {
        topics_made_by_hand(files, cluster, census)
    };
    for unread in replaced_topics(files, cluster, census).into_iter().chain(unknown) {
        import.remarks.push(Remark::unread(&unread));
        census.add_unread(unread);
    }
    debug_assert!(census.origins.len() == Fact::ALL.len(), "{} lacks the origin of a fact", cluster.name);
}

/// Returns the line that sets each broker setting: one with an imported value, or else one with a placeholder.
fn explicit_places(stated: &[Stated<'_>], clusters: &[Scenario]) -> BTreeMap<Setting, String> {
    let mut explicit = BTreeMap::new();
    for setting in Setting::OF_BROKERS {
        let values = imported(clusters, setting);
        let mut own = stated.iter().filter(|found| found.statement.setting == setting && found.file.is_read);
        let literal =
            own.clone().find(|found| found.statement.value.as_ref().is_some_and(|value| values.contains(value)));
        if let Some(found) = literal.or_else(|| own.find(|found| found.statement.value.is_none())) {
            explicit.insert(setting, found.place());
        }
    }
    explicit
}

/// Describes the topics of a cluster that creates none by itself, if the input has none either. Whoever creates them
/// names a factor, so Kafka's default of 1 is no evidence against them.
fn topics_made_by_hand(files: &[Text<'_>], cluster: &Scenario, census: &Census) -> Option<Unread> {
    let brokers = &cluster.cluster.kafka.brokers;
    let is_unknown = brokers.len() > 1
        && cluster.workload.named_topics.is_empty()
        && census.origins.get(&Fact::ReplicationFactor) == Some(&Origin::Default)
        && brokers
            .iter()
            .all(|broker| !broker.config.auto_create_topics_enable && broker.config.default_replication_factor == 1);
    if !is_unknown {
        return None;
    }

    let is_setting = |line: &str| {
        !statements::is_comment(line) && line.to_ascii_lowercase().replace(['_', '.'], "").contains("autocreatetopics")
    };
    let mut read = files.iter().filter(|file| file.is_read);
    let place = read.find_map(|file| Some(format!("{}:{}", file.file, file.text.lines().position(is_setting)? + 1)))?;

    let problem = "topics are not created automatically, and no file gives their replication factor";
    let remedy = "Pass the output of `kafka-topics --describe`, or --replication-factor N.";
    let mut unread = Unread::new(place, problem, remedy);
    open(&mut unread, REPLICATION_FACTOR, cluster);
    Some(unread)
}

/// Describes the definitions of topics that a better one has replaced, since only the order of the files chose that.
fn replaced_topics(files: &[Text<'_>], cluster: &Scenario, census: &Census) -> Vec<Unread> {
    let files = Vec::from_iter(files.iter().filter(|file| file.is_read && topics::has_resource(file.text)));
    let topics = census.topics.iter().filter(|topic| topic.placement.is_empty());
    let topics = BTreeMap::from_iter(topics.map(|topic| (topic.name.as_str(), topic)));
    let declared: usize = files.iter().map(|file| file.text.matches("KafkaTopic").count()).sum();
    if files.len() < 2 || declared <= topics.len() {
        return Vec::new();
    }

    let mut definitions: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for file in files {
        let objects = node::documents(file.text).unwrap_or_default().into_iter().flat_map(describe::objects);
        for resource in objects.filter(topics::is_resource) {
            let Some(spec) = resource.get("spec") else { continue };
            let name = spec.text("topicName").or(resources::name(&resource));
            let identity = [name, node_pools::cluster_of(&resource), Some(resources::namespace(&resource))];
            let identity = identity.map(|part| part.unwrap_or_default().to_owned());
            definitions.entry(identity).or_default().push((file.file, spec.clone()));
        }
    }

    let default = imported(std::slice::from_ref(cluster), Setting::MinIsr).pop_first().unwrap_or_default();
    let mut all = Vec::new();
    for ([name, ..], specs) in definitions.into_iter().filter(|(_, specs)| specs.len() > 1) {
        let Some(topic) = topics.get(name.as_str()) else { continue };
        let (factor, min_isr) =
            (topic.replication_factor.to_string(), topic.properties.get(MIN_ISR).unwrap_or(&default));
        for (file, spec) in specs {
            let problem = format!("another file defines the topic {name} too, and only that one is imported");
            let remedy = "Leave out the file that does not apply; in a directory, --exclude does that.";
            let mut unread = Unread::new(format!("{file}:{}", spec.at.line), problem, remedy);
            for (fact, key, own, used) in [
                (Fact::ReplicationFactor, REPLICATION_FACTOR, spec.text("replicas"), &factor),
                (Fact::MinIsr, MIN_ISR, spec.get("config").and_then(|config| config.text(MIN_ISR)), min_isr),
            ] {
                if let Some(own) = own.filter(|own| fact.rank(own) < fact.rank(used)) {
                    unread.worst.insert(format!("topic.{name}.{key}"), own.parse::<u16>().unwrap_or(1).to_string());
                }
            }
            all.push(unread);
        }
    }
    all.retain(Unread::is_open);
    all
}

/// Returns the values that a setting has on the brokers. The factor of topics is the highest that any has.
fn imported(clusters: &[Scenario], setting: Setting) -> BTreeSet<String> {
    let mut values = BTreeSet::new();
    for cluster in clusters {
        if setting == Setting::TopicFactor {
            let workload = &cluster.workload;
            let highest = workload.all_topics().map(|topic| workload.replication_factor_of(topic)).max();
            values.insert(highest.unwrap_or(workload.replication_factor).to_string());
        }
        for config in cluster.cluster.kafka.brokers.iter().map(|broker| &broker.config) {
            values.extend(
                config.values().into_iter().filter(|(key, _)| *key == setting.property()).map(|(_, value)| value),
            );
        }
    }
    values
}

/// Gives the producers the weakest `acks` that any application's file states.
fn apply_acks(import: &mut Import, stated: &[Stated<'_>]) {
    // Scripts run load tests and console producers. Neither they nor a mirror stand for the applications.
    let is_of_application = |file: &Text<'_>| {
        let name = file.file.rsplit('/').next().unwrap_or(file.file).to_lowercase();
        let is_of_tool =
            name.ends_with(".sh") || ["mirror", "mm2", "replicator"].iter().any(|word| name.contains(word));
        !is_of_tool || is_application(file.text)
    };

    let all = stated.iter().filter(|found| found.statement.setting == Setting::Acks && is_of_application(found.file));
    let known = all.clone().filter_map(|found| Some((Acks::parse(found.statement.value.as_deref()?).ok()?, found)));
    let weakest = known.filter(|(_, found)| !found.file.is_doubtful).min_by_key(|(acks, _)| *acks);
    let mut unread = import.censuses.iter().flat_map(|census| &census.unread);
    let of_program = unread.find(|unread| unread.worst.contains_key(ACKS)).map(|unread| unread.place.clone());
    let mut weak = all.clone().filter(|found| matches!(found.statement.value.as_deref(), Some("0" | "1")));
    let doubted = of_program.or_else(|| weak.next().map(Stated::place));
    clients::settle_acks(import, weakest.map(|(acks, found)| (acks, found.place())), doubted.as_deref());

    let is_weak = import.scenario.workload.producers.iter().any(|entry| entry.config.acks != Acks::All);
    if is_weak && weakest.is_some() {
        return;
    }

    for found in all {
        let value = found.statement.value.as_deref();
        let mut unread = match value {
            None => Unread::new(found.place(), "`acks` is a placeholder", ""),
            Some("all") => continue,
            Some(value) => {
                let problem = format!("this line sets `acks` to {value}, but is not imported");
                Unread::new(found.place(), problem, found.remedy(ACKS, value))
            }
        };
        if !found.file.is_doubtful {
            unread.best.insert(ACKS.to_owned(), "all".to_owned());
        }
        unread.worst.insert(ACKS.to_owned(), value.unwrap_or("1").to_owned());
        let first = import.first_described();
        import.censuses[first].add_unread(unread);
    }
}

/// Returns the key with which `--set` changes a setting, or `None` if no topic of the cluster has that setting.
fn key(setting: Setting, cluster: &Scenario, census: &Census) -> Option<&'static str> {
    let is_listed = |name: &str| census.topics.iter().any(|topic| topic.name == name && !topic.placement.is_empty());
    let has_listing = census.topics.iter().any(|topic| !topic.placement.is_empty());
    let default = cluster.cluster.kafka.brokers.first().map(|broker| broker.config.default_replication_factor);
    let may_inherit =
        |topic: &CensusTopic| topic.placement.is_empty() && Some(topic.replication_factor.into()) == default;
    match setting {
        Setting::DefaultFactor
            if !cluster.workload.named_topics.is_empty() && !census.topics.iter().any(may_inherit) =>
        {
            None
        }
        Setting::DefaultFactor | Setting::TopicFactor if is_given(census) => None,
        Setting::TopicFactor | Setting::TopicMinIsr | Setting::Constraints | Setting::Assignment if has_listing => None,
        Setting::OffsetsFactor if is_listed("__consumer_offsets") => None,
        Setting::DefaultFactor | Setting::TopicFactor => Some(REPLICATION_FACTOR),
        Setting::TopicMinIsr => Some("topic.min.insync.replicas"),
        // Without the prefix, the value would also replace those of the topics.
        Setting::MinIsr if !cluster.workload.named_topics.is_empty() => Some("broker.min.insync.replicas"),
        _ => Some(setting.property()),
    }
}

/// Returns whether `--replication-factor` was given.
fn is_given(census: &Census) -> bool {
    matches!(census.origins.get(&Fact::ReplicationFactor), Some(Origin::Read(place)) if place.starts_with("--"))
}

/// Lets a setting take any plausible value.
pub(crate) fn open(unread: &mut Unread, key: &str, cluster: &Scenario) {
    let brokers = &cluster.cluster.kafka.brokers;
    let min_isr = brokers.iter().map(|broker| broker.config.min_insync_replicas as usize).max().unwrap_or(1);
    let (best, worst) = match Fact::of_setting(key) {
        // Two sites need the minimum ISR in each.
        Some(Fact::ReplicationFactor) => ((2 * min_isr).max(3).min(brokers.len()).to_string(), "1".to_owned()),
        Some(Fact::MinIsr) => ("1".to_owned(), brokers.len().to_string()),
        _ => ("false".to_owned(), "true".to_owned()),
    };
    unread.best.insert(key.to_owned(), best);
    unread.worst.insert(key.to_owned(), worst);
}

/// Returns whether a note is about a value that only some Kafka versions apply.
fn is_of_release(note: &Note) -> bool {
    matches!(note.kind, NoteKind::Unread(Hidden::BrokersMinIsr { .. }))
}

/// Adds the question whether the brokers' `min.insync.replicas` applies, once for all brokers with that value.
fn add_brokers_min_isr(mut unread: Unread, value: u32, has_version: bool, cluster: &Scenario, census: &mut Census) {
    let Some(key) = key(Setting::MinIsr, cluster, census) else { return };
    let Some(imported) = cluster.cluster.kafka.brokers.first().map(|it| it.config.min_insync_replicas) else { return };
    if census.unread.iter().any(|known| known.problem == unread.problem) {
        return;
    }

    unread.remedy = if has_version {
        format!("If that was before 4.1, pass --set {key}={value}; if not, --set {key}={imported}.")
    } else {
        format!(
            "Pass the Kafka version, as in --kafka-version 3.9.1. If the cluster was created with 4.1 or later, also \
             pass --set {key}={imported}."
        )
    };

    // With the version known, the brokers' value probably has no effect, so it cannot rescue the cluster.
    if value > imported {
        unread.worst.insert(key.to_owned(), value.to_string());
    } else if !has_version {
        unread.best.insert(key.to_owned(), value.to_string());
    }
    census.add_unread(unread);
}

/// Adds what an importer could not read.
fn add_note(note: &Note, stated: &[Stated<'_>], cluster: &Scenario, census: &mut Census) {
    let NoteKind::Unread(hidden) = note.kind else { return };
    let mut unread = Unread::new(format!("{}:{}", note.file, note.line), &note.text, "");
    let settings = match hidden {
        Hidden::Facts(facts, remedy) => {
            remedy.clone_into(&mut unread.remedy);
            return census.add_unread(unread.hiding(facts.iter().copied()));
        }
        Hidden::OfTransactions(fact) => {
            // The default that stands in may be the reason why the import has left the transactions out.
            let is_left_out = cluster.unusable_topics().iter().any(|topic| topic.setting.starts_with("transaction."));
            if cluster.workload.has_transactions() || is_left_out {
                FILL_IN.clone_into(&mut unread.remedy);
                census.add_unread(unread.hiding([fact]));
            }
            return;
        }
        Hidden::BrokersMinIsr { value, has_version } => {
            return add_brokers_min_isr(unread, value, has_version, cluster, census);
        }
        Hidden::One(setting) | Hidden::Edited(Some(setting)) => vec![setting],
        Hidden::Settings | Hidden::Defaults | Hidden::Edited(None) => Setting::OF_BROKERS.to_vec(),
    };
    for setting in settings {
        let Some(key) = key(setting, cluster, census) else { continue };
        open(&mut unread, key, cluster);

        // No value here can make up for the worst one if another broker or a topic states that.
        let rank = |value: &String| Fact::of_setting(key).map(|fact| fact.rank(value));
        let worst = imported(std::slice::from_ref(cluster), setting).into_iter().min_by_key(rank);
        let has_several_nodes = hidden == Hidden::One(setting) && crate::is_yaml(&note.file);
        let is_elsewhere = |found: &Stated<'_>| match found.statement.setting {
            Setting::TopicFactor => setting == Setting::DefaultFactor && found.has_topics,
            _ if !note.file.ends_with(".properties") && found.is_of_template() => false,
            // The line may be the one that a script replaces, or one in a branch that it does not take.
            _ if matches!(hidden, Hidden::Edited(_)) || note.file.ends_with(".sh") => false,
            own if found.file.file == note.file => own == setting && has_several_nodes && found.statement.is_assignment,
            // In other formats, the line may be a default that this one overrides.
            own => own == setting && found.file.file.ends_with(".properties"),
        };
        if stated.iter().any(|found| found.file.is_read && found.statement.value == worst && is_elsewhere(found)) {
            unread.best.remove(key);
        }
    }

    // One line may hide several settings.
    match census.unread.iter_mut().find(|known| (&known.place, &known.problem) == (&unread.place, &unread.problem)) {
        Some(known) => {
            known.best.extend(unread.best);
            known.worst.extend(unread.worst);
        }
        None => census.add_unread(unread),
    }
}

/// Describes a statement whose value the import lacks; `None` if it has the value, or the statement cannot matter.
fn unapplied(found: &Stated<'_>, clusters: &[Scenario], census: &Census) -> Option<Unread> {
    let Statement { setting, value, .. } = &found.statement;
    let cluster = &clusters[0];
    let is_of_topic = matches!(setting, Setting::TopicFactor | Setting::TopicMinIsr);
    // The importer of Strimzi's topics accounts for each of their fields.
    let is_imported_topic = is_of_topic && found.file.is_read && found.has_topics;
    if *setting == Setting::Acks || is_imported_topic {
        return None;
    }

    let key = key(*setting, cluster, census)?;
    let property = setting.property();
    let listing =
        format!("Pass the output of `kafka-topics --describe`, or {} if it does not apply", found.exclusion());
    if *setting == Setting::Constraints {
        let is_imported = found.file.is_read && placement::is_mentioned(cluster);
        let is_known = is_imported || cluster.not_simulated.iter().any(|entry| entry.feature == PLACEMENT);
        if is_known {
            return None;
        }
        let problem = "this line sets placement constraints, but is not imported";
        return Some(Unread::new(found.place(), problem, format!("{listing}.")).hiding([Fact::Placement]));
    }

    if *setting == Setting::Assignment {
        let problem = "this line assigns replicas to brokers, but is not imported";
        return Some(Unread::new(found.place(), problem, format!("{listing}.")).hiding([Fact::Placement]));
    }

    let owner = found.owner(census);
    // Another topic's better value does nothing for those that have the imported one.
    let can_improve = owner.is_empty() || *setting == Setting::TopicFactor && cluster.workload.named_topics.is_empty();
    let Some(value) = value else {
        // An importer that has read the file reports the brokers' placeholders itself.
        if found.file.is_read && !is_of_topic {
            return None;
        }
        let problem = format!("this line sets `{property}`{owner} to a variable");
        let mut unread = Unread::new(found.place(), problem, "");
        open(&mut unread, key, cluster);
        if !can_improve {
            unread.best.clear();
        }
        return Some(unread);
    };

    // The importer of topics has given this value to the topic that declares it.
    let has_value = |topic: &CensusTopic| topic.properties.get(property) == Some(value);
    let is_topics_election = *setting == Setting::UncleanElection && !owner.is_empty();
    if is_topics_election && found.file.is_read && found.has_topics && census.topics.iter().any(has_value) {
        return None;
    }

    let values = imported(clusters, *setting);
    let fact = Fact::of_setting(key)?;
    let ranks = || values.iter().map(|value| fact.rank(value));
    let problem = format!(
        "this line sets `{property}` to {value}{owner}, but is in a form that is not imported, so it may not apply"
    );
    let mut unread = Unread::new(found.place(), problem, found.remedy(key, value));

    let fits = fact != Fact::ReplicationFactor
        || value.parse().is_ok_and(|factor: usize| factor <= cluster.cluster.kafka.brokers.len());
    let mut offered = census.unread.iter().filter_map(|other| other.best.get(key));
    let is_below_offer = is_of_topic && offered.any(|best| fact.rank(value) < fact.rank(best));
    if is_below_offer || ranks().all(|rank| fact.rank(value) < rank) {
        unread.worst.insert(key.to_owned(), value.clone());
    }

    if can_improve && fits && ranks().all(|rank| fact.rank(value) > rank) {
        unread.best.insert(key.to_owned(), value.clone());
    }
    Some(unread)
}

/// Sets the origins of the facts that the importers of servers and topics have left open.
fn set_origins(explicit: &BTreeMap<Setting, String>, census: &mut Census) {
    for (fact, setting) in Setting::OF_FACTS {
        let origin = explicit.get(&setting).map_or(Origin::Default, |place| Origin::Read(place.clone()));
        census.origins.entry(fact).or_insert(origin);
    }
    // Kafka places the replicas of a topic without an assignment.
    census.origins.entry(Fact::Placement).or_insert(Origin::Default);
}
