//! Turns the user's arguments into the files to import, and accounts for every other file of their directories.
//!
//! `tree` classifies the files below a directory, and `deployments` groups them. A directory stands for the deployment
//! that lies directly in it, or else for the only one below it.
//!
//! `kustomization` finds the files that a kustomization refers to, and `topics` assigns `KafkaTopic` resources to
//! deployments. `mirrors` joins the deployments that a mirror connects, and `scripts` tells whose a script is and
//! which machines run it.

mod deployments;
mod kustomization;
mod mirrors;
mod scripts;
mod topics;
mod tree;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use faultline_scenario::census::{ACKS, Fact, Unread};
use faultline_scenario::not_simulated::first_few;

use self::deployments::Deployment;
use self::kustomization::Kustomization;
use self::tree::{Class, Entry, Tree};
use crate::assemble::apart::Member;
use crate::census::accounting::shell_word;
use crate::census::source_code;
use crate::census::statements::{self, Setting};
use crate::compose::project;
use crate::compose::project::DEFAULTS;
use crate::input::detect::is_application;
use crate::input::storage::NO_CLUSTER;
use crate::mirror_maker::unread;
use crate::remarks::summary;
use crate::terraform::{embedded, templates};
use crate::{Remark, Storage};

/// Most deployments that a message lists.
const MAX_LISTED: usize = 30;
const FOREIGN: &str = "this file declares a cluster in a form that is not imported";
/// Names of directories, and words in the names of files, that suggest what does not run in production.
const NOT_DEPLOYED: [&str; 11] =
    ["test", "tests", "example", "examples", "sample", "samples", "doc", "docs", "molecule", "local", "dev"];

/// The files that arguments stand for.
#[derive(Clone, Debug, Default)]
pub(crate) struct Selection {
    /// The files to import.
    pub(crate) paths: Vec<PathBuf>,
    /// Those of them that the user did not name.
    pub(crate) found: BTreeSet<PathBuf>,
    /// The files of each deployment that was found among them.
    pub(crate) members: Vec<Member>,
    /// Path and text of the other files that mention Kafka and belong to no other deployment.
    pub(crate) others: Vec<(String, String)>,
    /// The names of those whose path suggests that they do not apply to the cluster.
    pub(crate) doubtful: BTreeSet<String>,
    /// The files, directories and lines (`FILE:LINE`) that the user has excluded, in normal form.
    pub(crate) excluded: BTreeSet<PathBuf>,
    /// The line (`FILE:LINE`) at which Terraform spreads the deployment's machines over zones or subnets.
    pub(crate) spread_at: Option<String>,
    /// The text of the manifests that Terraform fills in, by their name.
    pub(crate) filled: BTreeMap<String, String>,
    pub(crate) unread: Vec<Unread>,
    pub(crate) guesses: Vec<String>,
    pub(crate) remarks: Vec<Remark>,
}

/// Removes `.` and `..` from a path.
pub(crate) fn normal(path: &Path) -> PathBuf {
    PathBuf::from(project::normal(&path.to_string_lossy()))
}

/// Returns the one of `clusters` whose brokers' `files` share the most directories with `file`, or the first of those.
pub(crate) fn nearest_cluster(file: &Path, clusters: &[usize], files: &[Vec<String>]) -> Option<usize> {
    let shared = |own: &String| deployments::shared(&normal(file), &normal(Path::new(own)));
    clusters.iter().copied().rev().max_by_key(|index| files[*index].iter().map(shared).max())
}

impl Selection {
    /// Selects files that a search has found.
    pub(crate) fn found(paths: &[PathBuf]) -> Self {
        Self { paths: paths.to_vec(), found: paths.iter().cloned().collect(), ..Self::default() }
    }

    /// Searches the directories among the arguments.
    ///
    /// # Errors
    /// A directory cannot be searched, holds several deployments, or holds nothing and is the only argument.
    pub(crate) fn of(storage: &dyn Storage, named: &[PathBuf], excluded: &[PathBuf]) -> Result<Self, String> {
        let mut selection = Self { excluded: excluded.iter().map(|path| normal(path)).collect(), ..Self::default() };
        if !excluded.is_empty() {
            let names = Vec::from_iter(excluded.iter().map(|path| path.display().to_string()));
            selection.remarks.push(Remark::notice(format!("Excluded from the search: {}", first_few(&names))));
        }

        let mut searched = Vec::new();
        for path in named.iter().filter(|path| storage.is_dir(path)) {
            let is_named = |dir: &Path| named.iter().any(|own| normal(own).starts_with(normal(dir)));
            let mut tree = Tree::walk(storage, path, &selection.excluded, &is_named)?;
            let mut found = deployments::find(storage, path, &tree);
            // The only configuration may be that in the copy of Kafka, with or without a script that starts it.
            if !tree.skipped.is_empty() && found.iter().all(|deployment| deployment.class == Class::Script) {
                tree = Tree::walk(storage, path, &selection.excluded, &|_| true)?;
                found = deployments::find(storage, path, &tree);
            }
            selection.guesses.extend(tree.skipped.iter().map(|dir| {
                format!(
                    "The directory {} is skipped as a copy of Kafka itself; pass it too if it configures the cluster.",
                    dir.display()
                )
            }));
            searched.push((path, found, tree));
        }
        let mut searched = searched.iter();
        for path in named {
            match storage.is_dir(path).then(|| searched.next()).flatten() {
                Some((dir, found, tree)) => selection.add_directory(storage, dir, tree, found, named)?,
                None => match tree::source(storage, path) {
                    Some(_) if selection.excluded.contains(&normal(path)) => {}
                    Some(entry) => selection.add_other(storage, &entry),
                    None => selection.paths.push(path.clone()),
                },
            }
        }
        let mut seen = BTreeSet::new();
        selection.paths.retain(|path| seen.insert(normal(path)));
        selection.found.retain(|path| !named.iter().any(|own| normal(own) == normal(path)));
        Ok(selection)
    }

    fn add_directory(
        &mut self,
        storage: &dyn Storage,
        dir: &Path,
        tree: &Tree,
        found: &[Deployment],
        named: &[PathBuf],
    ) -> Result<(), String> {
        let chosen = choose(dir, found, named);
        let describe = |deployment: &Deployment| {
            crate::escape_controls(&storage.command(&arguments(deployment, found, tree, dir))).into_owned()
        };
        let mut deployed = tree.entries.iter().filter(|entry| is_deployed(&entry.path, dir));
        let foreign = deployed
            .find_map(|entry| Some((format!("{}:{}", entry.path.display(), entry.foreign_cluster()?), entry.class)));
        if let Some((place, class)) = foreign.as_ref().filter(|_| found.is_empty() && named.len() == 1) {
            if *class == Class::Terraform {
                return Err(format!("{place}: {}; {}", embedded::PROBLEM, embedded::REMEDY));
            }
            return Err(format!("{place}: {FOREIGN}; pass its manifests, or read it with --bootstrap-server"));
        }
        let mut paths = match chosen {
            Some(deployment) => deployment.paths.clone(),
            None if found.is_empty() => parts(storage, dir, tree, named)?,
            None => {
                let mut commands = Vec::from_iter(found.iter().take(MAX_LISTED).map(describe));
                commands.extend((found.len() > MAX_LISTED).then(|| format!("and {} more", found.len() - MAX_LISTED)));
                return Err(format!(
                    "{}: this directory holds {} deployments; choose one:\n  {}",
                    dir.display(),
                    found.len(),
                    commands.join("\n  ")
                ));
            }
        };
        self.members.extend(chosen.into_iter().flat_map(Deployment::member_files));
        let parts = chosen.into_iter().flat_map(|chosen| chosen.parts().iter().chain([chosen]));
        let is_beside = |entry: &&Entry| entry.dir() == dir || parts.clone().any(|part| entry.dir() == part.home);
        let is_unclaimed = |entry: &&Entry| !found.iter().any(|deployment| deployment.has(&entry.path));
        paths.extend(tree.of(Class::Client).filter(is_beside).filter(is_unclaimed).map(|entry| entry.path.clone()));

        let is_named = |path: &PathBuf| named.iter().any(|own| normal(own) == normal(path));
        let others: Vec<&Deployment> = found
            .iter()
            .filter(|other| {
                !paths.contains(&other.paths[0])
                    || other.base.is_some() && chosen.is_some_and(|chosen| chosen.paths != other.paths)
            })
            .collect();
        if let Some(chosen) = chosen {
            let (variants, apart): (Vec<&Deployment>, Vec<_>) =
                others.iter().partition(|other| other.base.as_ref() == Some(&chosen.paths[0]));
            if let Some(first) =
                variants.first().filter(|_| chosen.base.is_none() && !chosen.paths.iter().any(is_named))
            {
                let overlay = first.paths.iter().find(|path| !chosen.has(path)).unwrap_or(&first.paths[0]);
                let commands = Vec::from_iter(
                    variants.iter().take(MAX_LISTED).chain([&chosen]).map(|it| format!("`{}`", describe(it))),
                );
                let problem = "this file changes the cluster, but the command does not say whether it applies";
                let unread = Unread::new(
                    overlay.display().to_string(),
                    problem,
                    format!("Choose one: {}.", commands.join(", ")),
                );
                self.unread.push(unread.hiding(Fact::ALL));
            }
            let main = chosen.paths[0].display();
            // Next to such a declaration, the files that can be read are often those for a developer's machine.
            if let Some((place, _)) = foreign.filter(|_| !chosen.paths.iter().any(is_named)) {
                let own = storage.command(&chosen.paths);
                let remedy = format!("Read it with --bootstrap-server; for the cluster in {main}, use `{own}`.");
                self.unread.push(Unread::new(place, FOREIGN, remedy).hiding(Fact::ALL));
            }
            // So is a Compose project next to a cluster in the cloud.
            let managed = Vec::from_iter(apart.iter().copied().filter(|other| other.class == Class::Terraform));
            if chosen.class == Class::Compose && !managed.is_empty() && !chosen.paths.iter().any(is_named) {
                let commands = managed.iter().take(MAX_LISTED).map(|other| describe(other));
                let commands = commands.chain([storage.command(&chosen.paths)]).map(|command| format!("`{command}`"));
                let problem = format!("this file declares another cluster than {main}");
                let remedy = format!("Choose one: {}.", Vec::from_iter(commands).join(", "));
                self.unread
                    .push(Unread::new(managed[0].paths[0].display().to_string(), problem, remedy).hiding(Fact::ALL));
            }
            let apart =
                Vec::from_iter(apart.into_iter().filter(|other| !other.paths.iter().any(is_named)).map(describe));
            if !apart.is_empty() {
                self.guesses.push(format!(
                    "The deployment is that of {main}; for the others in this directory, use {}.",
                    first_few(&apart)
                ));
            } else if chosen.home != dir {
                self.remarks.push(Remark::notice(format!(
                    "The only deployment in {} is in {}.",
                    dir.display(),
                    chosen.home.display()
                )));
            }
        }

        let homes = Vec::from_iter(found.iter().map(|deployment| deployment.home.clone()));
        // Other kinds of deployment install their own units, or have none.
        let units = tree.of(Class::Unit).filter(is_unclaimed).filter(|entry| is_deployed(&entry.path, dir));
        match chosen {
            Some(own) if own.class == Class::Broker => paths.extend(deployments::nearest(units, &own.home, &homes)),
            Some(_) => {}
            None => paths.extend(units.map(|entry| entry.path.clone())),
        }

        for entry in tree.entries.iter().filter(|entry| !paths.contains(&entry.path)) {
            if chosen.is_some_and(|own| own.has(&entry.path) || others.iter().any(|it| is_of_other(entry, it, own))) {
                continue;
            }
            // A path never hides a file. It only decides whether the file's values are applied or left to the user.
            let is_near =
                chosen.is_none_or(|own| !deployments::nearest([entry].into_iter(), &own.home, &homes).is_empty());
            if !is_named(&entry.path) && (!is_deployed(&entry.path, dir) || !is_near || entry.class == Class::Listing) {
                self.doubtful.insert(entry.path.display().to_string());
            }
            self.add_other(storage, entry);
        }
        if tree.unrelated > 0 {
            let count = summary::counted("other file", tree.unrelated);
            self.remarks
                .push(Remark::detail(format!("Not configuration, or not about Kafka: {count} in {}", dir.display())));
        }
        self.spread_at = self.spread_at.take().or_else(|| scripts::spread_at(tree, dir, chosen?, found.len() == 1));
        self.fill_templates(tree, &paths);
        self.found.extend(paths.iter().cloned());
        self.paths.extend(paths);
        Ok(())
    }

    /// Fills the manifests among `paths` that Terraform renders.
    fn fill_templates(&mut self, tree: &Tree, paths: &[PathBuf]) {
        let code = Vec::from_iter(tree.of(Class::Terraform).filter_map(|it| Some((it.path.to_str()?, &*it.text))));
        for entry in tree.of(Class::Servers).chain(tree.of(Class::Support)).filter(|it| paths.contains(&it.path)) {
            let name = entry.path.display().to_string();
            let Some(templates::Filled { text, place }) = templates::fill(&name, &entry.text, &code) else { continue };
            self.guesses.push(format!(
                "The placeholders of {name} have the values that {place} passes, without any -var; otherwise pass the \
                 rendered file."
            ));
            self.filled.insert(name, text);
        }
    }

    fn add_other(&mut self, storage: &dyn Storage, entry: &Entry) {
        let name = entry.path.display().to_string();
        match entry.class {
            Class::Unreadable => {
                let problem = entry.text.strip_prefix(&format!("{name}: ")).unwrap_or(&entry.text);
                let remedy = format!("Repair or remove it, or pass --exclude {}.", shell_word(&name));
                self.unread.push(Unread::new(&name, problem, remedy).hiding(Fact::ALL));
            }
            // Only running the program would tell whether the line is in use.
            Class::Source => {
                if !source_code::topic_factors(&entry.text).is_empty() {
                    self.others.push((name.clone(), entry.text.clone()));
                }
                let Some(line) = source_code::weak_acks(&entry.text) else { return };
                let (fill, file) = (shell_word(&format!("acks@{name}:{line}=1")), shell_word(&name));
                let remedy = format!("If producers use it, pass --set {fill}; if not, --exclude {file}.");
                let mut unread =
                    Unread::new(format!("{name}:{line}"), "this program seems to use a weak `acks`", remedy);
                unread.worst.insert(ACKS.to_owned(), "1".to_owned());
                self.unread.push(unread);
            }
            Class::Listing => {
                self.guesses
                    .push(format!("The topics in {name} do not belong to the cluster; pass that file if they do."));
                self.others.push((name, storage.read_configuration(&entry.path).unwrap_or_default()));
            }
            _ => self.others.push((name, entry.text.clone())),
        }
    }

    /// Replaces each kustomization with its manifests, and drops the files that it includes. Returns the name and text
    /// of those that had to be built.
    pub(crate) fn build_kustomizations(&mut self, storage: &dyn Storage) -> Vec<(String, String)> {
        let files = self.paths.iter().filter(|path| kustomization::is_file(path));
        let all: Vec<(PathBuf, Kustomization)> =
            files.map(|path| (path.clone(), Kustomization::read(storage, path))).collect();
        let mut built = Vec::new();
        for (file, own) in &all {
            let is_included = all.iter().any(|(path, other)| path != file && other.files.contains(&normal(file)));
            if is_included || own.resources.is_empty() && own.remote.is_empty() {
                continue;
            }
            self.paths.retain(|path| !own.files.contains(&normal(path)));
            self.others.retain(|(path, _)| !own.files.contains(&normal(Path::new(path))));
            let dir = file.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
            let has_servers = own.resources.iter().any(|path| tree::has_servers(storage, path));
            // Without patches the manifests are read as they are, so that findings have their files and lines.
            if own.transforms || !has_servers && !own.remote.is_empty() {
                match storage.build_kustomization(dir) {
                    Ok(manifests) => {
                        built.push(manifests);
                        continue;
                    }
                    Err(why) => {
                        let remedy = format!(
                            "Pass the built manifests: `kustomize build {} | {}`.",
                            dir.display(),
                            storage.command(&[PathBuf::from("-")])
                        );
                        let unread = Unread::new(
                            file.display().to_string(),
                            format!("its changes are not applied, since {why}"),
                            remedy,
                        );
                        self.unread.push(unread.hiding(Fact::ALL));
                    }
                }
            } else if !own.remote.is_empty() {
                self.guesses.push(format!(
                    "The resources {} of {} do not change the cluster; otherwise pass the output of `kustomize build`.",
                    first_few(&own.remote),
                    file.display()
                ));
            }
            self.found.extend(own.resources.iter().cloned());
            self.paths.splice(0..0, own.resources.iter().filter(|path| tree::concerns_kafka(storage, path)).cloned());
        }
        built
    }
}

/// Returns the deployment that a directory stands for.
fn choose<'a>(dir: &Path, found: &'a [Deployment], named: &[PathBuf]) -> Option<&'a Deployment> {
    let is_named = |path: &PathBuf| named.iter().any(|own| normal(own) == normal(path));
    if let Some(variant) = found.iter().find(|it| {
        it.base.is_some()
            && it
                .paths
                .iter()
                .any(|path| is_named(path) && !found.iter().any(|base| base.base.is_none() && base.has(path)))
    }) {
        return Some(variant);
    }
    let bases = found.iter().filter(|deployment| deployment.base.is_none());
    let own: Vec<&Deployment> = bases.clone().filter(|deployment| deployment.home == dir).collect();
    // The tools themselves pick these files when they are given a directory.
    let is_default = |deployment: &&&Deployment| match deployment.class {
        _ if !deployment.members.is_empty() && deployment.members[0].home != dir => false,
        Class::Compose => DEFAULTS.iter().any(|name| deployment.paths[0].ends_with(name)),
        class => matches!(class, Class::Chart | Class::Kustomization | Class::Terraform),
    };
    let is_whole_directory = |only: &Deployment| only.paths[0].parent() == Some(dir) && only.class != Class::Compose;
    match (own.iter().find(is_default), &own[..], found) {
        (Some(only), ..) => Some(only),
        (None, _, [only]) => Some(only),
        (None, [only], _) if is_whole_directory(only) => Some(only),
        // The main file chooses among several deployments, and the rest of the directory is still searched.
        _ => bases.clone().find(|deployment| deployment.parts().iter().any(|part| is_named(&part.paths[0]))),
    }
}

/// Returns whether a file belongs to the deployment `other`, and so says nothing about `own`.
fn is_of_other(entry: &Entry, other: &Deployment, own: &Deployment) -> bool {
    let is_apart = |home: &Path| !own.parts().iter().any(|part| part.home.starts_with(home));
    let is_inside = other.parts().iter().any(|part| entry.path.starts_with(&part.home) && is_apart(&part.home));
    // An application often has a Compose project for its developers, and uses the real cluster in production.
    let is_shared = || {
        let is_of_application = entry.class == Class::Source || is_application(&entry.text);
        other.class == Class::Compose && own.class != Class::Compose && is_of_application
    };
    other.has(&entry.path) || is_inside && !is_shared() || scripts::is_of_other(entry, other, own)
}

/// Returns whether a file says anything about topics, producers or mirrors that could decide a goal.
fn concerns_workload(entry: &Entry) -> bool {
    entry.class == Class::Source
        || unread::declared_at(&entry.text).is_some() && !unread::is_configuration(entry.name(), &entry.text)
        || statements::scan(&entry.text)
            .iter()
            .any(|it| !Setting::OF_BROKERS.contains(&it.setting) && it.value.as_deref() != Some("all"))
}

/// Returns the files of a directory without a deployment, which may complete that of another argument.
fn parts(storage: &dyn Storage, dir: &Path, tree: &Tree, named: &[PathBuf]) -> Result<Vec<PathBuf>, String> {
    let is_part = |entry: &&Entry| {
        matches!(entry.class, Class::Ensemble | Class::Support | Class::Topics | Class::Listing)
            && is_deployed(&entry.path, dir)
    };
    // Any YAML file could be a description, but one that never mentions Kafka is the wrong one to complain about.
    let is_related = |path: &PathBuf| tree.entries.iter().any(|entry| entry.path == *path);
    let within = storage.within(dir).and_then(|paths| {
        if paths.iter().any(is_related) {
            return Ok(paths);
        }
        Err(format!("{}: {NO_CLUSTER}; for a custom chart, pass the output of `helm template`", dir.display()))
    });
    let mut paths = match within {
        Ok(paths) if named.len() == 1 => return Ok(paths),
        Err(why) if named.len() == 1 && !tree.entries.iter().any(|entry| is_part(&entry)) => return Err(why),
        Ok(paths) => paths,
        Err(_) => Vec::new(),
    };
    paths.retain(|path| tree.entries.iter().any(|entry| entry.path == *path && entry.class != Class::Kustomization));
    paths.extend(tree.entries.iter().filter(is_part).map(|entry| entry.path.clone()));
    Ok(paths)
}

/// Returns whether a file below `root` may be in use in production.
fn is_deployed(path: &Path, root: &Path) -> bool {
    let below = path.strip_prefix(root).unwrap_or(path).to_string_lossy().to_lowercase();
    // Project generators put real applications into these Java packages.
    let below = below.replace("/com/example/", "/").replace("/org/example/", "/");
    !tree::is_hidden(path, root) && !below.split(['/', '\\', '-', '_', '.']).any(|word| NOT_DEPLOYED.contains(&word))
}

/// Returns few arguments that import a deployment, with the applications' files that state `acks`.
fn arguments(deployment: &Deployment, found: &[Deployment], tree: &Tree, root: &Path) -> Vec<PathBuf> {
    let home = &deployment.home;
    let is_variant = |other: &Deployment| other.base.as_ref() == Some(&deployment.paths[0]);
    let is_home_enough =
        choose(home, &Vec::from_iter(found.iter().filter(|other| other.home.starts_with(home)).cloned()), &[])
            .is_some_and(|chosen| chosen.paths == deployment.paths)
            && !found.iter().any(is_variant)
            && deployment.class != Class::Inventory;
    let mut paths = deployment.paths.clone();
    if is_home_enough {
        paths.retain(|path| !path.starts_with(home));
        paths.insert(0, home.clone());
    } else if deployment.class == Class::Terraform {
        // Terraform reads the other files of the directory anyway.
        let is_of_cluster = |path: &PathBuf| {
            tree.entries
                .iter()
                .any(|entry| entry.path == *path && ["kafka", "msk"].iter().any(|word| entry.text.contains(word)))
        };
        paths.retain(|path| path.extension().is_none_or(|end| end != "tf") || is_of_cluster(path));
    }
    let is_application = |entry: &&Entry| {
        let is_configuration = entry.class == Class::Other && is_application(&entry.text);
        (entry.class == Class::Source || is_configuration && entry.text.contains("acks"))
            && is_deployed(&entry.path, root)
            && !paths.iter().any(|path| entry.path.starts_with(path))
    };
    let homes: Vec<PathBuf> = found.iter().map(|other| other.home.clone()).collect();
    let applications = deployments::nearest(tree.entries.iter().filter(is_application), home, &homes);
    paths.extend(applications);

    // A command that left such a file out would get a verdict that the whole directory does not support.
    let is_left_out = |entry: &Entry| {
        !paths.iter().any(|path| entry.path.starts_with(path))
            && !found.iter().any(|other| is_of_other(entry, other, deployment))
            && concerns_workload(entry)
    };
    let choosing = if deployment.base.is_some() { &deployment.paths[..] } else { &deployment.paths[..1] };
    if choose(root, found, choosing).is_some_and(|chosen| chosen.paths == deployment.paths)
        // Only the search knows which files belong to which of the mirror's deployments.
        && (tree.entries.iter().any(is_left_out) || !is_home_enough && !deployment.members.is_empty())
    {
        return [&[root.to_owned()], choosing].concat();
    }
    paths
}
