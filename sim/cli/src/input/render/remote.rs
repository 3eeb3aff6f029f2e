//! Finds the addresses that Kustomize or Helm would fetch, and the files that Kustomize would read. Neither tool can
//! list them, or be told not to fetch.

use std::collections::BTreeSet;
use std::fmt;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use faultline_import::escape_controls;
use faultline_scenario::yaml::node::{self, Node};
use flate2::read::GzDecoder;

use crate::input::{disk, read_searched};
use crate::output;

/// Names of a kustomization's file.
const NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
// Kustomize ignores the case of field names, so these are in lower case.
/// Fields that include manifests, directories or repositories.
const RESOURCES: [&str; 3] = ["resources", "bases", "components"];
/// Fields that do the same for the configurations of plugins, which name further files.
const PLUGINS: [&str; 3] = ["generators", "transformers", "validators"];
/// Fields at any depth that name files. Kustomize's loader accepts a URL for each.
const FILES: &str = "path paths files env envs crds configurations patches patchesstrategicmerge targetfilepath";
/// Fields whose keys are the user's own.
const FREE_FORM: [&str; 4] = ["metadata", "annotations", "commonannotations", "labels"];
/// The first bytes of a gzip stream.
const GZIP: [u8; 3] = [0x1f, 0x8b, 0x08];
/// Size of the blocks of a tar archive. Each file starts at one.
const TAR_BLOCK: usize = 512;

/// An address, with the place that names it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Remote {
    place: String,
    address: String,
}

impl fmt::Display for Remote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The user and the query may hold a token, which must not reach a build's log.
        let address = self.address.split('?').next().unwrap_or_default();
        let (scheme, rest) = address.split_at(address.find("://").map_or(0, |at| at + 3));
        let host = rest.split('/').next().and_then(|authority| authority.rfind('@')).map_or(0, |at| at + 1);
        f.write_str(&escape_controls(&format!("{scheme}{} ({})", &rest[host..], self.place)))
    }
}

/// The result of a search for addresses.
#[derive(Default)]
pub(crate) struct Remotes {
    pub found: BTreeSet<Remote>,
    /// The files that a kustomization names, and the directory of one that could not be searched.
    pub local: BTreeSet<PathBuf>,
    /// The errors of the files that could not be searched.
    pub unreadable: Vec<String>,
    /// The files and directories to search, each with whether its resources configure plugins.
    pending: Vec<(PathBuf, bool)>,
}

/// Returns whether Kustomize takes a resource for a URL or a repository, even if a directory has that name
/// (`NewRepoSpecFromURL`).
fn is_repository(name: &str) -> bool {
    let name = name.to_lowercase();
    let name = name.trim_start_matches("git::");
    let has_user = name.split_once('@').is_some_and(|(user, rest)| {
        !user.is_empty() && user.chars().all(|c| c.is_ascii_alphanumeric() || c == '-') && rest.contains([':', '/'])
    });
    name.contains("://") || name.starts_with("github.com/") || name.starts_with("github.com:") || has_user
}

fn is_url(name: &str) -> bool {
    name.split_once("://").is_some_and(|(scheme, _)| ["http", "https"].contains(&scheme.to_lowercase().as_str()))
}

impl Remotes {
    /// Prints a line for each address, before `tool` runs.
    pub(crate) fn announce(&self, tool: &str) {
        for remote in &self.found {
            output::print_stderr(format_args!("note: {tool} fetches {remote}; --offline turns fetching off"));
        }
    }

    /// Searches the kustomization in `dir`, and all that it includes.
    pub(crate) fn of_kustomization(dir: &Path) -> Self {
        let mut remotes = Self { pending: vec![(dir.to_owned(), false)], ..Self::default() };
        let mut seen = BTreeSet::new();
        while let Some((path, is_plugin)) = remotes.pending.pop() {
            // Kustomize reports a path that does not exist.
            if !path.canonicalize().is_ok_and(|real| seen.insert((real, is_plugin))) {
                continue;
            }
            if path.is_dir() {
                for file in NAMES.iter().map(|name| path.join(name)).filter(|file| file.is_file()) {
                    remotes.add_file(&file, is_plugin);
                }
            } else if is_plugin && path.is_file() {
                remotes.add_file(&path, is_plugin);
            }
        }
        remotes
    }

    fn add_file(&mut self, file: &Path, is_plugin: bool) {
        match read_searched(file) {
            Ok(text) => self.add_yaml(file, &text, is_plugin),
            Err(why) => self.add_unreadable(file, why),
        }
    }

    fn add_unreadable(&mut self, file: &Path, why: String) {
        self.local.insert(file.with_file_name("."));
        self.unreadable.push(why);
    }

    fn add_yaml(&mut self, file: &Path, text: &str, is_plugin: bool) {
        match node::documents(text) {
            Ok(documents) => documents.iter().for_each(|document| self.add_node(file, "", document, is_plugin)),
            Err((at, why)) => self.add_unreadable(file, format!("{}:{}: {why}", file.display(), at.line)),
        }
    }

    fn add_node(&mut self, file: &Path, field: &str, node: &Node, is_plugin: bool) {
        if FREE_FORM.contains(&field) {
            return;
        }
        for (key, value) in node.entries() {
            self.add_node(file, &key.name.to_lowercase(), value, is_plugin);
        }
        for item in node.items() {
            self.add_node(file, field, item, is_plugin);
        }

        let Some(name) = node.scalar() else { return };
        // Any field counts, so that one which a later Kustomize adds is covered. A generator's file may be `KEY=PATH`.
        let keyed = name.split_once('=').filter(|_| field == "files").map_or(name, |(_, path)| path);
        self.local.extend([name, keyed].map(|name| file.with_file_name(name)).into_iter().filter(|it| it.is_file()));

        let remote =
            |address: &str| Remote { place: format!("{}:{}", file.display(), node.at.line), address: address.into() };
        let names_plugin = PLUGINS.contains(&field);
        if names_plugin && name.contains(['\n', '{']) {
            // An inline configuration. The padding keeps its line numbers.
            self.add_yaml(file, &("\n".repeat(node.at.line.saturating_sub(1)) + name), true);
        } else if names_plugin || RESOURCES.contains(&field) {
            if is_repository(name) {
                self.found.insert(remote(name));
            } else {
                self.pending.push((file.with_file_name(name), is_plugin || names_plugin));
            }
        } else if FILES.split(' ').any(|it| it == field) {
            self.found.extend([name, keyed].into_iter().find(|path| is_url(path)).map(remote));
        }
    }

    /// Searches a chart and its subcharts. `helm template` fetches only what the schemas of their values refer to.
    pub(crate) fn of_chart(chart: &Path) -> Self {
        let mut remotes = Self { pending: vec![(chart.to_owned(), false)], ..Self::default() };
        let mut seen = BTreeSet::new();
        while let Some((path, _)) = remotes.pending.pop() {
            if path.canonicalize().is_ok_and(|real| seen.insert(real))
                && let Err(error) = remotes.add_chart(&path)
            {
                remotes.unreadable.push(format!("{}: {error}", path.display()));
            }
        }
        remotes
    }

    fn add_chart(&mut self, chart: &Path) -> io::Result<()> {
        if chart.is_file() && chart.extension().is_some_and(|it| it == "tgz") {
            return self.add_archive(chart, &disk::read(chart)?);
        }
        let schema = chart.join("values.schema.json");
        if schema.is_file() {
            self.add_schema(&schema, &serde_json::from_slice(&disk::read(&schema)?)?, None);
        }
        let subcharts = chart.join("charts");
        if subcharts.is_dir() {
            for entry in subcharts.read_dir()? {
                self.pending.push((entry?.path(), false));
            }
        }
        Ok(())
    }

    /// Searches the JSON files and the archives within an archive.
    fn add_archive(&mut self, file: &Path, packed: &[u8]) -> io::Result<()> {
        let mut budget = super::MAX_OUTPUT;
        let mut pending = vec![unpack(packed, &mut budget)?];
        while let Some(tar) = pending.pop() {
            for start in (0..tar.len()).step_by(TAR_BLOCK) {
                let rest = &tar[start..];
                if rest.starts_with(&GZIP) {
                    pending.push(unpack(rest, &mut budget)?);
                } else if let Some(Ok(schema)) = serde_json::Deserializer::from_slice(rest).into_iter().next() {
                    self.add_schema(file, &schema, None);
                }
            }
        }
        Ok(())
    }

    /// Searches a JSON Schema. `base` is the URL against which its relative references resolve.
    fn add_schema(&mut self, file: &Path, schema: &serde_json::Value, base: Option<&str>) {
        let base = schema["$id"].as_str().filter(|id| is_url(id)).or(base);
        let reference = schema["$ref"].as_str().and_then(|it| it.split('#').next()).filter(|it| !it.is_empty());
        // Helm has the standard meta-schemas built in.
        let meta = schema["$schema"].as_str().filter(|url| !url.contains("://json-schema.org/"));
        for name in reference.into_iter().chain(meta) {
            let address = match base.and_then(|base| base.rsplit_once('/')) {
                _ if is_url(name) => name.to_owned(),
                Some((dir, _)) => format!("{dir}/{name}"),
                None => continue,
            };
            self.found.insert(Remote { place: file.display().to_string(), address });
        }

        let fields = schema.as_object().into_iter().flat_map(|fields| fields.values());
        for child in fields.chain(schema.as_array().into_iter().flatten()) {
            self.add_schema(file, child, base);
        }
    }
}

fn unpack(packed: &[u8], budget: &mut u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    *budget -= GzDecoder::new(packed).take(*budget).read_to_end(&mut bytes)? as u64;
    if *budget == 0 {
        return Err(io::Error::other("the archive is too large to search"));
    }
    Ok(bytes)
}
