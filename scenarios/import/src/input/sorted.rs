//! Sorts the user's files by kind, and imports them together.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::path::{Path, PathBuf};

use faultline_scenario::census::{Fact, Origin};
use faultline_scenario::extras;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::yaml::node;

use super::describe;
use super::detect::{PIPED_YAML, is_rendered_json};
use super::storage::{HEAD, Storage, concatenate, selected, variable_files};
use crate::assemble::apart::Member;
use crate::assemble::several::{self, Nodes, clusters_with_units};
use crate::census::accounting::{self, Text};
use crate::mirror_maker::{connectors, unread};
use crate::remarks::findings::Hidden;
use crate::search::{Selection, normal};
use crate::supervisor::{live, systemd};
use crate::{Answers, Files, Findings, Import, Imported, Kind, NoteKind, Remark, clients};

/// Most levels of directories below `group_vars/NAME`.
const MAX_VARIABLE_DEPTH: usize = 16;
/// Most files of mirrors that are imported on trial.
const MAX_MIRROR_TRIALS: usize = 10;
/// The error for a file of no known kind.
const EXPECTED: &str = "expected a server.properties, a zoo.cfg, a docker-compose file, Kubernetes manifests, a \
     Terraform file, the output of `kafka-topics --describe`, or a chaos experiment that `sim import` supports";

/// Returns advice if the file is program source code, which cannot be imported.
pub fn program(name: &str) -> Option<&'static str> {
    let endings = ["py", "go", "java", "kt", "scala", "js", "ts", "rb", "pl", "rs", "c", "cpp", "cs", "ps1"];
    let ending = Path::new(name).extension().and_then(|ending| ending.to_str())?;
    endings.contains(&ending).then_some(
        "programs cannot be imported; write the commands that it runs into a shell script, with `sleep` between \
         them, and pass that",
    )
}

/// The effect of a further file of a mirror on an import.
enum Trial {
    AddsMirror,
    AddsNothing,
    /// Its addresses match none of the clusters.
    Unmatched,
}

/// Path and text of each file, grouped by [`Kind`]. Errors are messages for the user, one per line.
#[derive(Clone, Debug, Default)]
pub struct Sorted {
    /// [`Kind::Broker`].
    pub brokers: Vec<(String, String)>,
    /// [`Kind::Ensemble`].
    pub ensemble: Vec<(String, String)>,
    /// [`Kind::Description`].
    pub descriptions: Vec<(String, String)>,
    /// [`Kind::Client`].
    pub clients: Vec<(String, String)>,
    /// [`Kind::MirrorMaker`].
    pub mirror_makers: Vec<(String, String)>,
    /// [`Kind::Deployment`].
    pub deployments: Vec<(String, String)>,
    /// [`Kind::Topics`].
    pub topics: Vec<(String, String)>,
    /// systemd units and their drop-ins.
    units: Vec<(String, String)>,
    /// Concatenated contents of the files for `docker compose --env-file`.
    variables: Option<String>,
    /// Path and text of the arguments of no known kind. Kafka ships a dozen next to `server.properties`.
    others: Vec<(String, String)>,
    /// Skipped files of a directory, each paired with the file that is used instead for the same node.
    variants: Vec<(String, String)>,
    /// The reason why the first of `others` cannot be read, if so.
    refusal: Option<String>,
    /// The result of the search.
    selection: Selection,
}

impl Sorted {
    /// Reads the files that the user has named, and the deployment in each named directory.
    ///
    /// # Errors
    /// A file cannot be read, or a directory holds no deployment or several.
    pub fn read(storage: &dyn Storage, named: &[PathBuf]) -> Result<Self, String> {
        Self::read_except(storage, named, &[])
    }

    /// Like [`Self::read`], and leaves files, directories and lines (`FILE:LINE`) out of the search.
    ///
    /// # Errors
    /// See [`Self::read`].
    pub fn read_except(storage: &dyn Storage, named: &[PathBuf], excluded: &[PathBuf]) -> Result<Self, String> {
        Self::of(storage, Selection::of(storage, named, excluded)?)
    }

    fn of(storage: &dyn Storage, mut selection: Selection) -> Result<Self, String> {
        let mut sorted = Self { descriptions: selection.build_kustomizations(storage), ..Self::default() };
        sorted.descriptions.extend(storage.render_charts(&mut selection.paths)?);

        // Of several files for one node in a directory, only one is in use.
        let found = selection.paths.iter().filter(|path| {
            selection.found.contains(*path) && path.extension().is_some_and(|extension| extension == "properties")
        });
        let texts = found.map(|path| Ok((path.display().to_string(), storage.read_properties(path)?)));
        let texts = texts.collect::<Result<Vec<_>, String>>()?;

        let mut by_dir: BTreeMap<Option<&Path>, Vec<(&str, &str)>> = BTreeMap::new();
        for (name, text) in &texts {
            by_dir.entry(Path::new(name).parent()).or_default().push((name, text));
        }

        sorted.variants = by_dir.values().flat_map(|files| crate::variants(files)).collect();
        let is_skipped = |name: &str| sorted.variants.iter().any(|(skipped, _)| skipped == name);
        selection.paths.retain(|path| !is_skipped(&path.display().to_string()));
        selection.others.extend(texts.iter().filter(|(name, _)| is_skipped(name)).cloned());

        for path in &selection.paths {
            sorted.add_file(storage, path)?;
        }
        for (name, text) in &mut sorted.descriptions {
            if let Some(filled) = selection.filled.get(name) {
                text.clone_from(filled);
            }
        }
        Ok(Self { selection, ..sorted })
    }

    /// Imports files without a search. Also returns the paths of the files that they refer to.
    pub(crate) fn try_import(storage: &dyn Storage, paths: &[PathBuf]) -> (Option<Import>, Vec<String>) {
        Self::try_import_apart(storage, paths, Vec::new())
    }

    /// Like [`Self::try_import`], for the files of several deployments.
    pub(crate) fn try_import_apart(
        storage: &dyn Storage,
        paths: &[PathBuf],
        members: Vec<Member>,
    ) -> (Option<Import>, Vec<String>) {
        let Ok(sorted) = Self::of(storage, Selection { members, ..Selection::found(paths) }) else {
            return (None, Vec::new());
        };
        let (imported, referred) = sorted.read_clusters(storage, &Answers::default());
        let import = match imported {
            Ok(imported) if sorted.has_servers() => crate::into_scenario(imported, "trial").ok(),
            _ => None,
        };
        (import, referred.into_keys().collect())
    }

    /// Returns the processes and mirrors in these files, as far as they can be read.
    pub(crate) fn try_nodes(storage: &dyn Storage, paths: &[PathBuf]) -> Nodes {
        let Ok(sorted) = Self::of(storage, Selection::found(paths)) else { return Nodes::default() };
        sorted.with_files(|files| several::nodes(files, &|path| sorted.read_referred(storage, path)))
    }

    /// Returns the path and text of the files that were imported as they are, which a recommendation may edit.
    pub fn editable(&self) -> Vec<(String, String)> {
        let is_file = |(name, text): &&(String, String)| {
            !is_rendered_json(text)
                && !super::detect::is_json(name)
                && !connectors::is_its(text)
                && !self.selection.filled.contains_key(name)
                && !name.starts_with("helm ")
                && !name.contains("kustomize ")
        };
        let mut files: Vec<(String, String)> = self.imported().filter(is_file).cloned().collect();
        files.sort_by_key(|(name, _)| self.selection.paths.iter().position(|path| path == Path::new(name)));
        files
    }

    fn imported(&self) -> impl Iterator<Item = &(String, String)> {
        let Self { brokers, ensemble, descriptions, clients, mirror_makers, deployments, topics, .. } = self;
        [brokers, ensemble, descriptions, clients, mirror_makers, deployments, topics].into_iter().flatten()
    }

    fn add_file(&mut self, storage: &dyn Storage, path: &Path) -> Result<(), String> {
        let mut name = path.display().to_string();
        // Java reads property files as ISO 8859-1; YAML and HCL are Unicode.
        let is_unicode = crate::is_yaml(&name) || crate::is_terraform(&name);
        let is_configuration = is_unicode || [".properties", ".cfg", ".env"].iter().any(|end| name.ends_with(end));
        if !is_configuration && storage.is_file(path) {
            // A pattern such as `*` also matches pictures and logs.
            let head = storage.head(path);
            if !head.as_ref().is_ok_and(|head| {
                head.len() < HEAD / 4 || crate::kind(&name, head).is_some() || head.trim_start().starts_with('{')
            }) {
                self.others.push((name, String::new()));
                self.refusal = self.refusal.take().or(head.err());
                return Ok(());
            }
        }

        let mut text = if is_unicode { storage.read(path)? } else { storage.read_properties(path)? };
        if super::detect::is_json(&name)
            && let std::borrow::Cow::Owned(plain) = faultline_experiments::document::without_copy_artefacts(&text)
        {
            text = plain;
        }
        if name.ends_with(".env") && !name.ends_with("java.env") {
            self.variables.get_or_insert_default().extend([&text, "\n"]);
            return Ok(());
        }
        if !is_rendered_json(&text) && crate::is_reassignment(&text) {
            let what = "this is a reassignment plan; name one plan before all options, as in `sim audit plan.json --cluster FILES`";
            return Err(format!("{name}: {what}"));
        }

        if !storage.is_file(path) {
            if name == "-" {
                name = "standard input".to_owned();
            }
            // A pipe has no extension, so YAML is recognised by its structure.
            let is_nested = |node: &node::Node| node.entries().iter().any(|(_, child)| !child.entries().is_empty());
            if node::documents(&text).is_ok_and(|documents| documents.iter().any(is_nested))
                || text.contains("\nkind: ")
            {
                name += PIPED_YAML;
            }
        }

        if systemd::is_unit(&text) || systemd::unit_of_drop_in(&name).is_some() {
            self.units.push((name, text));
            return Ok(());
        }

        let kind = if connectors::is_its(&text) { Some(Kind::MirrorMaker) } else { crate::kind(&name, &text) };
        tracing::debug!(file = name, ?kind, "classified an input file");
        let list = match kind {
            Some(Kind::Broker) => &mut self.brokers,
            Some(Kind::Ensemble) => &mut self.ensemble,
            Some(Kind::Description) => &mut self.descriptions,
            Some(Kind::Client) => &mut self.clients,
            Some(Kind::MirrorMaker) => &mut self.mirror_makers,
            Some(Kind::Deployment) => &mut self.deployments,
            Some(Kind::Topics) => &mut self.topics,
            // It may have been meant to hold a broker, or the topics.
            None if text.trim().is_empty() => return Err(format!("{name}: the file is empty")),
            None => &mut self.others,
        };
        list.push((name, text));
        Ok(())
    }

    /// Adds ZooKeeper's dynamic configuration files, which are looked up next to the file that refers to them.
    ///
    /// # Errors
    /// One cannot be read, or all files are unrelated to a cluster.
    pub fn complete(mut self, storage: &dyn Storage) -> Result<Self, String> {
        let named = |(path, text): &(String, String)| {
            let dynamic = crate::dynamic_config_file(text)?;
            let sibling = Path::new(path).with_file_name(Path::new(&dynamic).file_name()?);
            Some(sibling).filter(|path| storage.is_file(path))
        };
        for path in self.ensemble.iter().filter_map(named).collect::<Vec<_>>() {
            self.ensemble.push((path.display().to_string(), storage.read_properties(&path)?));
        }

        match self.others.first() {
            Some((name, _)) if self.imported().next().is_none() && self.units.is_empty() => {
                Err(self.refusal.clone().unwrap_or_else(|| format!("{name}: {}", program(name).unwrap_or(EXPECTED))))
            }
            _ => Ok(self),
        }
    }

    /// Returns whether any file describes servers.
    pub fn has_servers(&self) -> bool {
        let Self { brokers, ensemble, descriptions, mirror_makers, deployments, .. } = self;
        [brokers, ensemble, descriptions, mirror_makers, deployments].iter().any(|files| !files.is_empty())
    }

    /// Returns whether the file with this name is of no known kind.
    pub fn has_skipped(&self, name: &str) -> bool {
        self.others.iter().any(|(other, _)| other == name)
    }

    /// Returns a remark that lists the files of no known kind.
    pub fn left_out(&self) -> Option<Remark> {
        let names: Vec<&str> = self.others.iter().map(|(name, _)| name.as_str()).collect();
        let what = "Skipped (not a broker, ZooKeeper or client configuration)";
        if names.is_empty() { None } else { Some(Remark::notice(format!("{what}: {}", names.join(", ")))) }
    }

    /// Imports the files as a scenario called `name`. Returns `None` if they describe only topics, or nothing.
    ///
    /// # Errors
    /// A file is invalid, or clients or units come without servers.
    pub fn import(&self, storage: &dyn Storage, name: &str, answers: &Answers) -> Result<Option<Import>, String> {
        if !self.has_servers() {
            if let Some((name, _)) = self.units.first() {
                return Err(format!("{name}: this is a systemd unit; pass the brokers' files too"));
            }
            let what = "this is a client configuration; pass the brokers' files too";
            return self.clients.first().map_or(Ok(None), |(name, _)| Err(format!("{name}: {what}")));
        }
        let (imported, referred) = self.read_clusters(storage, answers);
        let imported = imported?;
        let mirror_files = imported.mirror_files();
        let has_guessed_mirrors = imported.has_guessed_mirrors();
        let mut import = self.finish(imported, name, &referred)?;
        let lacks_mirror = self.report_other_mirrors(storage, answers, &referred, &mirror_files, &mut import);
        if lacks_mirror && has_guessed_mirrors {
            // A guessed flow would yield an RPO and an RTO in place of the mirror that was not read.
            import = self.finish(self.read_clusters(storage, answers).0?.without_guessed_mirrors(), name, &referred)?;
            self.report_other_mirrors(storage, answers, &referred, &mirror_files, &mut import);
        }
        Ok(Some(import))
    }

    /// Reports the mirrors in the files, apart from those in `mirror_files`, which were imported. Returns whether
    /// any is unread or excluded.
    fn report_other_mirrors(
        &self,
        storage: &dyn Storage,
        answers: &Answers,
        referred: &BTreeMap<String, String>,
        mirror_files: &[String],
        import: &mut Import,
    ) -> bool {
        // The readers of these files have reported the mirrors that they skip.
        let has_resource =
            |(_, text): &&(String, String)| connectors::has_resource(text) || text.contains("KafkaMirrorMaker2");
        let read = self.mirror_makers.iter().chain(self.descriptions.iter().filter(has_resource));
        let mut seen =
            BTreeSet::from_iter(read.map(|(file, _)| file).chain(mirror_files).map(|file| normal(Path::new(file))));

        let Selection { others, doubtful, excluded, .. } = &self.selection;
        let files = self.imported().chain(&self.others).chain(others).map(|(file, text)| (file, text)).chain(referred);
        let (mut trials, mut lacks_mirror) = (0, false);
        for (file, text) in files.filter(|(file, _)| !doubtful.contains(*file)) {
            let Some(line) = unread::declared_at(text) else { continue };
            let path = normal(Path::new(file));
            let file = &path.display().to_string();
            let place = format!("{file}:{line}");
            let is_excluded = excluded.contains(&path) || excluded.contains(&normal(Path::new(&place)));
            if !seen.insert(path) || is_excluded {
                lacks_mirror |= is_excluded;
                continue;
            }
            let is_rendered = unread::is_template(text) && referred.values().any(|other| other == text);
            if is_rendered || !unread::is_configuration(file, text) {
                let step = "Save its properties as mm2.properties, or its connector as a .json file, and pass that too";
                unread::report(import, &place, step);
                lacks_mirror = true;
                continue;
            }

            trials += 1;
            if trials <= MAX_MIRROR_TRIALS {
                match self.try_mirror(storage, answers, file, import) {
                    Ok(Trial::AddsMirror) => {}
                    Ok(Trial::AddsNothing) => continue,
                    Ok(Trial::Unmatched) => {
                        unread::report_unmatched(import, &place);
                        lacks_mirror = true;
                        continue;
                    }
                    Err(why) => {
                        let why = why.lines().next().unwrap_or_default();
                        import.remarks.push(Remark::assumed(format!("skipping a mirror: {why}")));
                        continue;
                    }
                }
            }
            unread::report(import, &place, "Pass that file too");
            lacks_mirror = true;
        }
        lacks_mirror
    }

    /// Imports a further file of a mirror on trial.
    ///
    /// # Errors
    /// That mirror cannot work.
    fn try_mirror(
        &self,
        storage: &dyn Storage,
        answers: &Answers,
        file: &str,
        import: &Import,
    ) -> Result<Trial, String> {
        let mut more = self.clone();
        more.add_file(storage, Path::new(file))?;
        let trial =
            crate::into_scenario(more.read_clusters(storage, answers).0?, "trial").map_err(|errors| lines(&errors))?;
        let unmatched = |import: &Import| {
            import.notes.iter().flatten().filter(|note| note.kind == NoteKind::Unread(Hidden::UNMATCHED_MIRROR)).count()
        };
        if unmatched(&trial) > unmatched(import) {
            return Ok(Trial::Unmatched);
        }

        let has_more = trial.scenario.mirrors.len() > import.scenario.mirrors.len();
        let mut news = trial.remarks.iter().filter(|remark| !import.remarks.contains(remark)).map(Remark::to_string);
        if !has_more && let Some(why) = news.find(|text| text.contains(crate::mirror_maker::DEFAULT_FACTOR)) {
            return Err(why.trim_start_matches("warning: ").to_owned());
        }
        Ok(if has_more { Trial::AddsMirror } else { Trial::AddsNothing })
    }

    /// Imports a running cluster with `import_live`, and gives its nodes the timers in these files. `import_live` gets
    /// the other files, or all if none has timers.
    ///
    /// # Errors
    /// A file is invalid or describes another cluster, or `import_live` fails.
    pub fn supervise_live(
        &self,
        storage: &dyn Storage,
        answers: &Answers,
        import_live: impl FnOnce(&Self) -> Result<Import, String>,
    ) -> Result<Import, String> {
        let rest = Self {
            ensemble: self.ensemble.clone(),
            clients: self.clients.clone(),
            mirror_makers: self.mirror_makers.clone(),
            others: self.others.clone(),
            ..Self::default()
        };
        let first = self.descriptions.iter().chain(&self.brokers).chain(&self.deployments).next();
        let (mut live, timers) = match first {
            None if self.units.is_empty() => return import_live(self),
            None => {
                let mut live = import_live(&rest)?;
                let read_file = |path: &str| self.read_referred(storage, path);
                // The report of the check names the lines that matter, as far as they cannot be read.
                let findings = &mut Findings::default();
                let units = systemd::read(&borrowed(&self.units), &read_file, findings);
                let timers = live::from_units(&units, &live.scenario.cluster.kafka, findings);
                if timers.is_empty() {
                    return Err(format!("{}: this unit starts no node of the running cluster", self.units[0].0));
                }
                live.remarks.extend(self.only_timers(&self.units[0].0));
                (live, timers)
            }
            Some((file, _)) => {
                let servers =
                    Self { clients: Vec::new(), mirror_makers: Vec::new(), topics: Vec::new(), ..self.clone() };
                let described = servers.import(storage, "imported", answers)?;
                let Some(described) = described.filter(has_timers) else { return import_live(self) };
                let mut live = import_live(&rest)?;
                let timers = live::from_cluster(&described, &mut live).map_err(|why| format!("{file}: {why}"))?;
                live.remarks.extend(self.only_timers(file));
                (live, timers)
            }
        };
        live::store(&mut live.scenario.cluster, timers);
        Ok(live)
    }

    /// Returns the remarks on files, beginning with `first`, of which a running cluster takes only the timers.
    fn only_timers(&self, first: &str) -> Vec<Remark> {
        let skipped = self.topics.iter().map(|(name, _)| format!("Skipped {name}: the running cluster has the topics"));
        let used = format!("Only the probes, and how nodes are stopped and rolled, are taken from {first}");
        [used].into_iter().chain(skipped).map(Remark::notice).collect()
    }

    /// Imports the clusters. Also returns the text of each file that they refer to, by its path.
    fn read_clusters(
        &self,
        storage: &dyn Storage,
        answers: &Answers,
    ) -> (Result<Imported, String>, BTreeMap<String, String>) {
        let referred = RefCell::new(BTreeMap::new());
        let read_file = |path: &str| {
            let text = self.read_referred(storage, path);
            tracing::debug!(path, found = text.is_some(), "looked up a referenced file");
            // The manifests next to a file are searched for one resource, and the others do not apply.
            if let Some(text) = text.as_ref()
                && !path.ends_with("./")
            {
                referred.borrow_mut().extend(describe::split(path, text));
            }
            text
        };

        let (units, members) = (borrowed(&self.units), &self.selection.members);
        let imported = self.with_files(|files| clusters_with_units(files, &units, members, &read_file, answers));
        (imported.map_err(|errors| lines(&errors)), referred.take())
    }

    fn with_files<T>(&self, read: impl FnOnce(&Files<'_>) -> T) -> T {
        read(&Files {
            brokers: &borrowed(&self.brokers),
            ensembles: &borrowed(&self.ensemble),
            descriptions: &borrowed(&self.descriptions),
            mirror_makers: &borrowed(&self.mirror_makers),
            deployments: &borrowed(&self.deployments),
            topics: &borrowed(&self.topics),
        })
    }

    /// Reads a file or a pattern that another file refers to, as [`crate::Beside`] specifies.
    fn read_referred(&self, storage: &dyn Storage, path: &str) -> Option<String> {
        match (path.strip_suffix("/**"), path.strip_suffix('/'), path.rsplit_once("*.")) {
            (Some(dir), ..) => concatenate(storage, &variable_files(storage, Path::new(dir), MAX_VARIABLE_DEPTH), ""),
            (_, Some(dir), _) => concatenate(storage, &selected(storage, dir, &crate::is_yaml), "---\n"),
            (.., Some((dir, suffix))) => {
                concatenate(storage, &selected(storage, dir, &|name| name.ends_with(&format!(".{suffix}"))), "")
            }
            _ if Path::new(path).ends_with(".env") && self.variables.is_some() => self.variables.clone(),
            _ if storage.is_file(Path::new(path)) => storage.read_properties(Path::new(path)).ok(),
            _ => None,
        }
    }

    /// Imports topics and clients with the brokers that the topics name; `None` if any file describes servers.
    ///
    /// # Errors
    /// A file is invalid.
    pub fn on_assumed_brokers(&mut self, storage: &dyn Storage, answers: &Answers) -> Result<Option<Import>, String> {
        if self.topics.is_empty() || self.has_servers() {
            return Ok(None);
        }
        self.brokers = crate::assumed_brokers(&borrowed(&self.topics), answers).map_err(|errors| lines(&errors))?;
        let Some(mut import) = self.import(storage, "imported", answers)? else { return Ok(None) };

        let generated: Vec<String> = self.brokers.drain(..).map(|(name, _)| name).collect();
        for remark in &mut import.remarks {
            remark.omit_line_in(&generated);
        }

        let sentence = "The brokers' zones and settings, and the voters, are assumed, since the files describe only \
                        topics; pass the brokers' files, or --bootstrap-server.";
        import.censuses[0].guesses.insert(0, sentence.to_owned());
        import.censuses[0].origins.extend([Fact::Nodes, Fact::Sites, Fact::Quorum].map(|fact| (fact, Origin::Assumed)));
        Ok(Some(import))
    }

    /// Turns clusters into a scenario whose clients have the settings in these files.
    ///
    /// # Errors
    /// The clusters do not form a scenario, or a client's file is invalid.
    pub fn with_clients(&self, imported: Imported, name: &str) -> Result<Import, String> {
        self.finish(imported, name, &BTreeMap::new())
    }

    /// Like [`Self::with_clients`]. `referred` has the other files that the import has read.
    fn finish(&self, imported: Imported, name: &str, referred: &BTreeMap<String, String>) -> Result<Import, String> {
        let mut import = crate::into_scenario(imported, name).map_err(|errors| lines(&errors))?;
        let remarks = &mut import.remarks;
        remarks.splice(0..0, crate::summary(&import.scenario).into_iter().map(Remark::notice));
        remarks.extend(self.left_out());
        let of_same = |(name, other): &(String, String)| format!("Skipped {name}: {other} configures the same node");
        remarks.extend(self.variants.iter().map(of_same).map(Remark::notice));
        clients::apply_clients(&mut import, &borrowed(&self.clients)).map_err(|errors| lines(&errors))?;
        import.scenario.note_unusable_offsets(&import.censuses);
        self.account(&mut import, referred);
        Ok(import)
    }

    /// Adds the results of the search, and compares the import with the statements of all files.
    fn account(&self, import: &mut Import, referred: &BTreeMap<String, String>) {
        let Selection { others, doubtful, excluded, unread, guesses, remarks, .. } = &self.selection;
        import.remarks.extend(remarks.iter().cloned().chain(guesses.iter().map(|guess| Remark::of_guess(guess))));
        import.remarks.extend(unread.iter().map(Remark::unread));
        let first = import.first_described();
        for guess in guesses {
            import.censuses[first].guess(guess.clone());
        }
        for unread in unread {
            import.censuses[first].add_unread(unread.clone());
        }

        // Listings have a row for each topic, and nothing that their importer skips.
        let is_scanned = |file: &&(String, String)| crate::is_yaml(&file.0) || !self.topics.contains(file);
        let read = self.imported().filter(is_scanned).map(|(file, text)| (file, text)).chain(referred);
        let mut texts = Vec::from_iter(read.map(|(file, text)| Text { file, text, is_read: true, is_doubtful: false }));
        // Only the timers of a unit are read, and its command may override properties.
        texts.extend(self.others.iter().chain(&self.units).chain(others).map(|(file, text)| Text {
            file,
            text,
            is_read: false,
            is_doubtful: doubtful.contains(file),
        }));

        let listings = self.topics.iter().filter(|file| !is_scanned(file));
        let mut seen = BTreeSet::from_iter(listings.map(|(file, _)| normal(Path::new(file))));
        texts.retain(|text| seen.insert(normal(Path::new(text.file))));
        accounting::apply(import, &texts, excluded);

        let mut scripts = [borrowed(&self.brokers), borrowed(&self.ensemble)].concat();
        scripts.retain(crate::setup::is_script);
        let sites = self.selection.spread_at.as_ref().and_then(|place| crate::place::unread::sites(import, place));
        for unread in sites.into_iter().chain(crate::place::unread::quorum(import, &scripts, &texts)) {
            import.remarks.push(Remark::unread(&unread));
            import.censuses[first].add_unread(unread);
        }

        let is_unused = |text: &&Text<'_>| {
            !text.is_read
                && !self.others.iter().chain(&self.units).chain(&self.variants).any(|(name, _)| name == text.file)
        };
        let unused = Vec::from_iter(texts.iter().filter(is_unused).map(|text| text.file));
        if !unused.is_empty() {
            import.remarks.push(Remark::notice(format!("Searched only for deciding settings: {}", first_few(&unused))));
        }

        for (group, sites) in import.censuses.iter().flat_map(|census| &census.site_groups) {
            let sites = first_few(sites);
            import.remarks.push(Remark::assumed(format!(
                "`sim audit` and fault budgets take the racks {sites} for one site, {group} (change with --sites rack)"
            )));
        }
    }
}

fn has_timers(Import { scenario, .. }: &Import) -> bool {
    scenario.cluster_ids().any(|id| extras::supervision(&scenario.seen_from(id).cluster.kafka).is_some())
}

/// Borrows pairs of path and text.
pub fn borrowed(files: &[(String, String)]) -> Vec<(&str, &str)> {
    files.iter().map(|(path, text)| (path.as_str(), text.as_str())).collect()
}

/// Joins errors, one per line.
pub fn lines(errors: &[impl Display]) -> String {
    Vec::from_iter(errors.iter().map(|error| crate::escape_controls(&error.to_string()).into_owned())).join("\n")
}
