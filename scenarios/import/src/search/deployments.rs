//! Finds the deployments among the files of a tree.
//!
//! The formats are tried from the outside in: a chart or a Compose project claims the files that it refers to, so that
//! those are not taken for deployments of their own.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::kustomization::Kustomization;
use super::tree::{Class, Entry, Tree, runs_brokers};
use super::{is_deployed, mirrors, normal, topics, tree};
use crate::assemble::apart::Member;
use crate::assemble::separate;
use crate::compose::hosts::Nodes;
use crate::compose::project::DEFAULTS;
use crate::container::programs;
use crate::input::detect;
use crate::properties::source::Source;
use crate::remarks::findings::NoteKind;
use crate::{Findings, Import, Kind, Sorted, Storage, is_yaml};

/// Most imports that a search tries. Beyond that, deployments are listed as their files suggest.
pub(super) const MAX_TRIALS: usize = 100;
/// Most levels above its own directory at which one of several deployments has further files.
pub(super) const MAX_DISTANCE: usize = 2;
/// Words in the names of playbooks that operate a cluster and do not install it.
const OPERATIONS: [&str; 15] = [
    "stop",
    "start",
    "uninstall",
    "remove",
    "destroy",
    "upgrade",
    "downgrade",
    "mirror",
    "monitor",
    "clean",
    "test",
    "verify",
    "rolling",
    "molecule",
    "health",
];

/// The files that one command imports.
#[derive(Clone, Debug)]
pub(super) struct Deployment {
    /// The directory of its main file.
    pub(super) home: PathBuf,
    /// The class of that file.
    pub(super) class: Class,
    /// The arguments that import it, main file first.
    pub(super) paths: Vec<PathBuf>,
    /// The other files that it refers to, in normal form.
    pub(super) refers_to: BTreeSet<PathBuf>,
    /// The main file of the deployment that it modifies, as an overlay or a file of values does.
    pub(super) base: Option<PathBuf>,
    /// The deployments that it consists of, if a mirror connects several.
    pub(super) members: Vec<Deployment>,
}

impl Deployment {
    fn new(main: &Entry) -> Self {
        let (home, paths) = (main.dir().to_owned(), vec![main.path.clone()]);
        Self { home, class: main.class, paths, refers_to: BTreeSet::new(), base: None, members: Vec::new() }
    }

    /// Returns the deployments that it consists of, or else itself.
    pub(super) fn parts(&self) -> &[Self] {
        if self.members.is_empty() { std::slice::from_ref(self) } else { &self.members }
    }

    /// Returns the files of each of its parts.
    pub(super) fn member_files(&self) -> Vec<Member> {
        let files = |part: &Self| part.paths.iter().map(|path| normal(path)).chain(part.refers_to.clone()).collect();
        self.parts().iter().map(files).collect()
    }

    /// Returns whether it imports or refers to a file.
    pub(super) fn has(&self, path: &Path) -> bool {
        let path = normal(path);
        self.refers_to.contains(&path) || self.paths.iter().any(|own| normal(own) == path)
    }

    fn with(&self, more: impl IntoIterator<Item = PathBuf>) -> Self {
        let mut changed = self.clone();
        changed.paths.extend(more.into_iter().filter(|path| !self.has(path)));
        changed
    }
}

struct Search<'a> {
    storage: &'a dyn Storage,
    root: &'a Path,
    tree: &'a Tree,
    found: Vec<Deployment>,
    /// The files of `found`, and of the variants that change nothing.
    claimed: BTreeSet<PathBuf>,
    trials: Cell<usize>,
}

/// Returns the deployments of a tree.
pub(super) fn find(storage: &dyn Storage, root: &Path, tree: &Tree) -> Vec<Deployment> {
    let mut search = Search { storage, root, tree, found: Vec::new(), claimed: BTreeSet::new(), trials: Cell::new(0) };
    search.charts();
    search.kustomizations();
    search.terraform();
    for entry in search.free(Class::TerraformShow) {
        search.add(Deployment::new(entry));
    }
    search.inventories();
    search.compose_hosts();
    search.compose();
    search.manifests();
    search.values();
    search.brokers();
    search.scripts();
    search.templates();
    search.add_topics();
    search.add_labelled_topics();
    mirrors::join(storage, tree, search.found)
}

/// Returns the number of leading components that two paths share.
pub(super) fn shared(one: &Path, other: &Path) -> usize {
    one.components().zip(other.components()).take_while(|(a, b)| a == b).count()
}

/// Returns the files that belong to the deployment in `home`: they are at least as near to it as to any of `homes`, and
/// are no examples or tests of it.
pub(super) fn nearest<'a>(files: impl Iterator<Item = &'a Entry>, home: &Path, homes: &[PathBuf]) -> Vec<PathBuf> {
    let is_nearest = |file: &&Entry| {
        let depth = shared(file.dir(), home);
        let is_near = homes.iter().all(|other| other == home) || depth + MAX_DISTANCE >= home.components().count();
        let ancestor: PathBuf = home.components().take(depth).collect();
        is_near
            && homes.iter().all(|other| shared(file.dir(), other) <= depth)
            && (file.dir() == home || is_deployed(&file.path, &ancestor))
    };
    files.filter(is_nearest).map(|file| file.path.clone()).collect()
}

impl<'a> Search<'a> {
    /// Returns the files of a class that no deployment has claimed.
    fn free(&self, class: Class) -> Vec<&'a Entry> {
        self.tree.of(class).filter(|entry| !self.claimed.contains(&normal(&entry.path))).collect()
    }

    /// Like [`Self::free`], by directory.
    fn free_by_dir(&self, class: Class) -> BTreeMap<&'a Path, Vec<&'a Entry>> {
        let mut all: BTreeMap<&Path, Vec<&Entry>> = BTreeMap::new();
        for entry in self.free(class) {
            all.entry(entry.dir()).or_default().push(entry);
        }
        all
    }

    fn add(&mut self, deployment: Deployment) {
        self.claimed
            .extend(deployment.paths.iter().map(|path| normal(path)).chain(deployment.refers_to.iter().cloned()));
        self.found.push(deployment);
    }

    /// Imports a deployment, and records the files that it refers to. Returns `None` if that fails.
    fn try_import(&self, deployment: &mut Deployment) -> Option<Import> {
        if self.trials.replace(self.trials.get() + 1) >= MAX_TRIALS {
            return None;
        }
        let (import, read) = Sorted::try_import(self.storage, &deployment.paths);
        deployment.refers_to.extend(read.iter().map(|path| normal(Path::new(path))));
        import
    }

    /// Adds a deployment, and a variant of it for each of `overlays` that changes the cluster.
    fn add_with_variants(&mut self, mut base: Deployment, overlays: Vec<&Entry>) {
        let plain = if overlays.is_empty() { None } else { self.try_import(&mut base) };
        let mut variants = Vec::new();
        for overlay in overlays {
            let mut variant = Deployment { base: Some(base.paths[0].clone()), ..base.with([overlay.path.clone()]) };
            let import = self.try_import(&mut variant);
            let is_same = |(one, other): (&Import, &Import)| {
                (&one.scenario.cluster, &one.scenario.topology) == (&other.scenario.cluster, &other.scenario.topology)
                    && one.scenario.workload == other.scenario.workload
            };
            // Such a file stays unclaimed, so its statements are still compared with the import.
            if !plain.as_ref().zip(import.as_ref()).is_some_and(is_same) {
                variants.push(variant);
            }
        }
        self.add(base);
        variants.into_iter().for_each(|variant| self.add(variant));
    }

    fn charts(&mut self) {
        let tree = self.tree;
        // A chart precedes its subcharts, since `Chart.yaml` sorts before `charts`.
        for chart in tree.of(Class::Chart) {
            if self.claimed.contains(&normal(&chart.path)) {
                continue;
            }
            let is_part = |entry: &&Entry| {
                ["templates", "charts", "values.yaml", "Chart.yaml"]
                    .iter()
                    .any(|part| entry.path.starts_with(chart.dir().join(part)))
            };
            let parts: Vec<&Entry> = tree.entries.iter().filter(is_part).collect();
            let is_inside =
                |entry: &&Entry| entry.path.starts_with(chart.dir()) && is_yaml(entry.name()) && !is_part(entry);
            let is_overlay = |entry: &&Entry| {
                entry.class == Class::Values
                    || entry.class == Class::Other && entry.path.to_string_lossy().contains("values")
            };
            let overlays: Vec<&Entry> = tree.entries.iter().filter(is_inside).filter(is_overlay).collect();
            let has_brokers = |entry: &&Entry| {
                entry.class == Class::Servers
                    || entry.text.contains("kind: StatefulSet") && entry.path.to_string_lossy().contains("kafka")
            };
            let wraps_kafka = chart.text.lines().any(|line| {
                ["name: kafka", "name: cp-kafka"]
                    .contains(&line.trim_start_matches([' ', '-']).replace('"', "").trim_end())
            });
            let has_values = parts.iter().chain(&overlays).any(|entry| entry.class == Class::Values);
            let refers_to = parts.iter().map(|entry| normal(&entry.path)).collect();
            if parts.iter().any(has_brokers) || has_values && (wraps_kafka || chart.dir() == self.root) {
                self.add_with_variants(Deployment { refers_to, ..Deployment::new(chart) }, overlays);
            } else {
                self.claimed.extend(refers_to);
            }
        }
    }

    fn kustomizations(&mut self) {
        let servers: BTreeSet<PathBuf> = self.tree.of(Class::Servers).map(|entry| normal(&entry.path)).collect();
        let mut all = Vec::new();
        for entry in self.free(Class::Kustomization).into_iter().filter(|entry| !entry.text.contains("kind: Component"))
        {
            let Kustomization { resources, files, remote, transforms, .. } =
                Kustomization::read(self.storage, &entry.path);
            // A base outside the tree has not been classified.
            let is_outside = |path: &&PathBuf| !normal(path).starts_with(normal(self.root)) || path.starts_with("..");
            let has_outside = resources.iter().filter(is_outside).any(|path| tree::has_servers(self.storage, path));
            let patches_remote =
                !remote.is_empty() && (entry.text.contains("kind: Kafka\n") || !files.is_disjoint(&servers));
            if resources.iter().any(|path| servers.contains(path)) || has_outside || patches_remote {
                all.push((Deployment { refers_to: files, ..Deployment::new(entry) }, transforms));
            }
        }
        for (deployment, transforms) in &all {
            let includes =
                |outer: &Deployment, inner: &Deployment| outer.home != inner.home && outer.has(&inner.paths[0]);
            let is_included = all.iter().any(|(other, _)| includes(other, deployment));
            // The user has pointed at this base, so it is a deployment although others build on it.
            if !is_included || deployment.home == self.root {
                let base =
                    all.iter().find(|(other, _)| *transforms && other.home == self.root && includes(deployment, other));
                self.add(Deployment { base: base.map(|(base, _)| base.paths[0].clone()), ..deployment.clone() });
            }
        }
    }

    fn terraform(&mut self) {
        let dirs = self.free_by_dir(Class::Terraform);
        let sources = |files: &[&'a Entry]| -> Vec<(&'a Path, &'a str)> {
            let lines = files.iter().flat_map(|file| file.text.lines().map(|line| (file.dir(), line.trim_start())));
            lines.filter_map(|(dir, line)| Some((dir, line.strip_prefix("source")?.split('"').nth(1)?))).collect()
        };
        let calls = |files: &[&'a Entry]| -> Vec<PathBuf> {
            let local = sources(files).into_iter().filter(|(_, source)| source.starts_with('.'));
            local.map(|(dir, source)| normal(&dir.join(source))).collect()
        };
        let mut leading = BTreeSet::new();
        for (dir, files) in &dirs {
            let has_remote =
                sources(files).iter().any(|(_, source)| !source.starts_with('.') && source.contains("msk"));
            if has_remote || files.iter().any(|file| file.text.contains("resource \"aws_msk_cluster\"")) {
                leading.insert(normal(dir));
            }
        }
        let leads = |files: &[&'a Entry], leading: &BTreeSet<PathBuf>| {
            calls(files).iter().any(|called| leading.contains(called))
        };
        while !leading.is_empty()
            && let Some((dir, _)) =
                dirs.iter().find(|(dir, files)| !leading.contains(&normal(dir)) && leads(files, &leading))
        {
            leading.insert(normal(dir));
        }

        let called: BTreeSet<PathBuf> = dirs.values().flat_map(|files| calls(files)).collect();
        let is_values = |file: &&Entry| file.name().ends_with(".tfvars");
        for (dir, files) in dirs.iter().filter(|(dir, _)| leading.contains(&normal(dir))) {
            if called.contains(&normal(dir)) && *dir != self.root {
                continue;
            }
            let code: Vec<&Entry> = files.iter().copied().filter(|file| !is_values(file)).collect();
            let Some(first) = code.first() else { continue };
            let mut deployment = Deployment::new(first).with(code.iter().map(|file| file.path.clone()));
            self.try_import(&mut deployment);
            let below = dirs
                .iter()
                .filter(|(other, files)| other == &dir || other.starts_with(dir) && files.iter().all(is_values));
            let values = below.flat_map(|(_, files)| files.iter().copied()).filter(is_values);
            let overlays = values.filter(|file| !deployment.has(&file.path)).collect();
            self.add_with_variants(deployment, overlays);
        }
    }

    fn inventories(&mut self) {
        let root = self.root;
        let is_for_tests = |entry: &&Entry| {
            entry
                .path
                .strip_prefix(root)
                .is_ok_and(|path| path.iter().any(|part| part == "molecule" || part == "tests"))
        };
        let inventories: Vec<&Entry> =
            self.free(Class::Inventory).into_iter().filter(|entry| !is_for_tests(entry)).collect();
        let installs = |entry: &&Entry| {
            !OPERATIONS.iter().any(|word| entry.name().to_lowercase().contains(word)) && !is_for_tests(entry)
        };
        for inventory in inventories {
            let alone = Deployment::new(inventory);
            let near = |files: Vec<&Entry>| {
                let most = files.iter().map(|file| shared(file.dir(), inventory.dir())).max();
                let near = files.into_iter().filter(|file| Some(shared(file.dir(), inventory.dir())) == most);
                Vec::from_iter(near.map(|file| file.path.clone()))
            };
            let mut playbooks = near(self.tree.of(Class::Playbook).filter(installs).collect());
            playbooks.sort_by_key(|path| !path.ends_with("site.yml"));
            let templates = near(self.tree.of(Class::Template).collect());
            let mut choices = Vec::from_iter(
                playbooks.first().filter(|path| path.ends_with("site.yml")).map(|path| vec![path.clone()]),
            );
            choices.extend([playbooks, templates].into_iter().filter(|paths| !paths.is_empty()));
            // The inventory of cp-ansible has all settings, and its roles are known.
            if inventory.text.contains("kafka_broker:") {
                choices.clear();
            }
            let is_inferred =
                |import: Import| import.notes.iter().flatten().any(|note| note.kind == NoteKind::InferredBrokers);
            let mut chosen = choices.into_iter().find_map(|paths| {
                let mut deployment = alone.with(paths);
                self.try_import(&mut deployment).filter(|import| !is_inferred(import.clone())).map(|_| deployment)
            });
            let text = inventory.text.to_lowercase();
            let names_brokers = |line: &str| {
                let is_name = line.starts_with('[') || line.ends_with(':') && !line.contains("_properties");
                is_name && (line.contains("kafka") || line.contains("broker")) && !programs::is_kafka_companion(line)
            };
            if chosen.is_none() && text.lines().map(str::trim).any(names_brokers) {
                self.try_import(chosen.insert(alone));
            }
            if let Some(deployment) = chosen {
                self.add(deployment);
            }
        }
    }

    /// Groups the Compose projects that share a quorum and have different ids, such as one for each site.
    fn compose_hosts(&mut self) {
        let files = self.free(Class::Compose);
        if files.len() < 2 {
            return;
        }
        let storage = self.storage;
        let read_file =
            |path: &str| storage.is_file(Path::new(path)).then(|| storage.read_configuration(Path::new(path)).ok())?;
        let mut groups: Vec<(Deployment, Vec<Nodes>)> = Vec::new();
        for file in files {
            let name = file.path.to_string_lossy();
            let Some(nodes) = Nodes::read((&name, &file.text), &read_file, &mut Findings::default()) else { continue };
            // Files are sorted, so the last group is the nearest.
            match groups.iter_mut().rev().find(|(_, others)| nodes.joins(others)) {
                Some((deployment, others)) => {
                    deployment.home = deployment.home.components().take(shared(&deployment.home, file.dir())).collect();
                    deployment.paths.push(file.path.clone());
                    others.push(nodes);
                }
                None => groups.push((Deployment::new(file), vec![nodes])),
            }
        }

        for (mut deployment, nodes) in groups {
            // A file next to the default one adds optional services to it.
            let is_default = |path: &PathBuf| DEFAULTS.iter().any(|name| *path == deployment.home.join(name));
            if nodes.len() > 1 && nodes.iter().any(Nodes::has_brokers) && !deployment.paths.iter().any(is_default) {
                self.try_import(&mut deployment);
                self.add(deployment);
            }
        }
    }

    fn compose(&mut self) {
        let mut projects = Vec::new();
        let mut others = Vec::new();
        for file in self.free(Class::Compose) {
            let text = file.text.to_lowercase();
            if !["kafka", "broker", "include:"].iter().any(|word| text.contains(word)) {
                continue;
            }
            let mut project = Deployment::new(file);
            let is_default = DEFAULTS.contains(&file.name());
            // An override has settings for brokers, but no images to run them.
            let has_images = ["image:", "build:", "extends:"].iter().any(|key| text.contains(key));
            let is_valid = self.try_import(&mut project).is_some();
            if (is_default || has_images) && (is_valid || self.has_brokers(file, &project))
                || is_valid && text.contains("include:")
            {
                projects.push(project);
            } else if !mirrors::only_mirrors(self.storage, file) {
                others.push(file);
            }
        }
        for project in &projects {
            if projects.iter().any(|other| other.paths != project.paths && other.has(&project.paths[0])) {
                continue;
            }
            let is_default = DEFAULTS.iter().any(|name| project.paths[0].ends_with(name));
            let is_alone = projects.iter().filter(|other| other.home == project.home).count() == 1;
            let overlays = others
                .iter()
                .copied()
                .filter(|file| (is_default || is_alone) && file.dir() == project.home && !project.has(&file.path));
            self.add_with_variants(project.clone(), overlays.collect());
        }
    }

    /// Returns whether a Compose project that fails to import has brokers. It is a deployment then, so that its errors
    /// are reported and its property files do not take its place.
    fn has_brokers(&self, file: &Entry, project: &Deployment) -> bool {
        let is_used = |own: &Entry| {
            let Ok(path) = own.path.strip_prefix(file.dir()) else { return project.has(&own.path) };
            let mount = format!("./{}:", path.display());
            let mut lines = file.text.lines().filter(|line| !line.trim_start().starts_with('#'));
            project.has(&own.path) || lines.any(|line| line.contains(&mount))
        };
        runs_brokers(&file.text) || self.tree.of(Class::Broker).any(is_used)
    }

    fn manifests(&mut self) {
        let dirs = self.free_by_dir(Class::Servers);
        let homes: Vec<PathBuf> = dirs.keys().map(|dir| dir.to_path_buf()).collect();
        let support = self.free(Class::Support);
        let paths = |files: &[&Entry]| Vec::from_iter(files.iter().map(|file| file.path.clone()));
        let complete =
            |deployment: &Deployment| deployment.with(nearest(support.iter().copied(), &deployment.home, &homes));

        let mut siblings: BTreeMap<&Path, Vec<&Entry>> = BTreeMap::new();
        for (dir, files) in &dirs {
            siblings.entry(dir.parent().filter(|_| *dir != self.root).unwrap_or(dir)).or_default().extend(files);
        }
        for (parent, files) in siblings {
            // The regions of one cluster may have a directory each.
            let mut whole = Deployment { home: parent.to_owned(), ..Deployment::new(files[0]) }.with(paths(&files));
            whole =
                whole.with(support.iter().filter(|file| file.path.starts_with(parent)).map(|file| file.path.clone()));
            let is_spread = files.iter().any(|file| file.dir() != files[0].dir());
            if is_spread && self.try_import(&mut whole).is_some_and(|import| import.censuses.len() == 1) {
                self.add(whole);
                continue;
            }
            for dir in BTreeSet::from_iter(files.iter().map(|file| file.dir())) {
                let own = Deployment::new(dirs[dir][0]).with(paths(&dirs[dir]));
                let local = own.with(support.iter().filter(|file| file.dir() == dir).map(|file| file.path.clone()));
                // A custom image has its settings in the files that it is built from.
                let beside = |class| {
                    Vec::from_iter(
                        self.free(class).into_iter().filter(|file| file.dir() == dir).map(|file| file.path.clone()),
                    )
                };
                let built = complete(&own).with(beside(Class::Broker).into_iter().chain(beside(Class::Ensemble)));
                let started =
                    built.with(beside(Class::Script).into_iter().filter(|_| !beside(Class::Broker).is_empty()));
                let mut choices = vec![started, built, complete(&own), local.clone()];
                choices.dedup_by(|one, other| one.paths == other.paths);
                let valid = choices.into_iter().find_map(|mut it| self.try_import(&mut it).map(|_| it));
                match valid {
                    Some(deployment) => self.add(deployment),
                    // They may be alternatives with the same name.
                    None if own.paths.len() > 1 => dirs[dir].iter().for_each(|file| self.add(Deployment::new(file))),
                    None => self.add(local),
                }
            }
        }
    }

    fn values(&mut self) {
        for (dir, files) in self.free_by_dir(Class::Values) {
            let Some(base) = files.iter().find(|file| ["values.yaml", "values.yml"].contains(&file.name())) else {
                files.iter().for_each(|file| self.add(Deployment::new(file)));
                continue;
            };
            let small =
                self.free(Class::Other).into_iter().filter(|file| file.dir() == dir && file.name().contains("values"));
            let overlays = files.iter().copied().filter(|file| file.path != base.path).chain(small).collect();
            self.add_with_variants(Deployment::new(base), overlays);
        }
    }

    /// Groups the directories of brokers that share a quorum and have different ids, such as one directory per host.
    fn brokers(&mut self) {
        let mut groups: Vec<(Deployment, Vec<Source>)> = Vec::new();
        for files in self.free_by_dir(Class::Broker).into_values() {
            let nodes: Vec<Source> =
                files.iter().map(|file| Source::read("", &file.text, &mut Findings::default())).collect();
            let paths = files.iter().map(|file| file.path.clone());
            let is_alike = |deployment: &Deployment| {
                deployment.paths[0].components().count() == files[0].path.components().count()
            };
            // The templates of an image may name the same quorum as the hosts' files. The last group is the nearest.
            let mut candidates = groups.iter_mut().rev();
            match candidates.find(|(deployment, others)| is_alike(deployment) && separate::can_join(others, &nodes)) {
                Some((deployment, others)) => {
                    deployment.home =
                        deployment.home.components().take(shared(&deployment.home, files[0].dir())).collect();
                    deployment.paths.extend(paths);
                    others.extend(nodes);
                }
                None => groups.push((Deployment::new(files[0]).with(paths), nodes)),
            }
        }
        let homes: Vec<PathBuf> = groups.iter().map(|(deployment, _)| deployment.home.clone()).collect();
        let ensembles = self.free(Class::Ensemble);
        for (deployment, _) in groups {
            // Files next to the brokers' own make those elsewhere unlikely to belong to them.
            let is_beside = |file: &&Entry| deployment.paths.iter().any(|path| path.parent() == Some(file.dir()));
            let beside: Vec<PathBuf> =
                ensembles.iter().copied().filter(is_beside).map(|file| file.path.clone()).collect();
            let servers =
                if beside.is_empty() { nearest(ensembles.iter().copied(), &deployment.home, &homes) } else { beside };
            self.add(deployment.with(servers));
        }
    }

    /// Takes the set-up scripts for a deployment if there is no other, or adds them to the only property files if
    /// those are incomplete without them.
    fn scripts(&mut self) {
        let edited = match &self.found[..] {
            [] => Vec::new(),
            [only] if only.class == Class::Broker && self.try_import(&mut only.clone()).is_none() => only.paths.clone(),
            _ => return,
        };
        let is_setup = |file: &&Entry| crate::is_setup(&file.path.to_string_lossy(), &file.text);
        let scripts: Vec<&Entry> = self.free(Class::Script).into_iter().take(MAX_TRIALS).filter(is_setup).collect();
        let Some(first) = scripts.first() else { return };
        let mut deployment = Deployment::new(first).with(scripts.iter().map(|file| file.path.clone()).chain(edited));
        if self.try_import(&mut deployment).is_some() {
            self.found.clear();
            self.add(deployment);
        }
    }

    /// Takes files such as `server.properties.template` for deployments if there is no other. Usually a deployment
    /// fills them in, and is found instead.
    fn templates(&mut self) {
        if !self.found.is_empty() {
            return;
        }
        for file in self.free(Class::Other).into_iter().filter(|file| file.name().contains(".properties.")) {
            let mut deployment = Deployment::new(file);
            let is_of_broker = detect::kind_of_options(file.name(), &file.text) == Some(Kind::Broker);
            if is_of_broker && self.try_import(&mut deployment).is_some() {
                self.add(deployment);
            }
        }
    }

    /// Gives each deployment the topics that name its cluster, wherever they are.
    fn add_labelled_topics(&mut self) {
        let (files, overlays) = (self.free(Class::Topics), self.free(Class::Kustomization));
        let labelled = topics::labelled(self.storage, self.tree, &self.found, &files, &overlays);
        for (index, paths) in labelled.into_iter().enumerate().filter(|(_, paths)| !paths.is_empty()) {
            let mut complete = self.found[index].with(paths);
            // Topics that the cluster cannot hold stay unclaimed, so their statements are compared with the import.
            if self.try_import(&mut complete).is_some() {
                self.found[index] = complete;
            }
        }
    }

    /// Gives each deployment the topics that are nearest to it.
    fn add_topics(&mut self) {
        let homes: Vec<PathBuf> = self.found.iter().map(|deployment| deployment.home.clone()).collect();
        let (listings, resources) = (self.free(Class::Listing), self.free(Class::Topics));
        for deployment in &mut self.found {
            let mut listings = nearest(listings.iter().copied(), &deployment.home, &homes);
            // Deeper ones may be older copies.
            let depth = listings.iter().map(|path| path.components().count()).min();
            listings.retain(|path| Some(path.components().count()) == depth);
            let is_kubernetes = matches!(deployment.class, Class::Servers | Class::Kustomization | Class::Chart);
            let resources = resources.iter().copied().filter(|file| is_kubernetes || file.dir() == deployment.home);
            *deployment = deployment.with(nearest(resources, &deployment.home, &homes).into_iter().chain(listings));
        }
    }
}
