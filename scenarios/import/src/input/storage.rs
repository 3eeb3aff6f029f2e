//! Access to the user's files, and the choice of those in a directory that configure a cluster.

use std::path::{Path, PathBuf};

use crate::compose::project::DEFAULTS;
use crate::{FILE_MARK, Kind, is_topics, is_yaml, kind};

/// Number of bytes that are read of a file to tell its kind.
pub const HEAD: usize = 256 << 10;
/// The error for a directory without a deployment.
pub(crate) const NO_CLUSTER: &str = "no file in this directory configures a cluster";

/// A file system. Each error is a message that starts with the path.
pub trait Storage {
    /// Returns whether a regular file has this path. A device or a pipe may never reach its end.
    fn is_file(&self, path: &Path) -> bool;

    /// Returns whether a directory has this path.
    fn is_dir(&self, path: &Path) -> bool;

    /// Lists the entries of a directory.
    ///
    /// # Errors
    /// It cannot be read.
    fn list(&self, dir: &Path) -> Result<Vec<PathBuf>, String>;

    /// Reads a file in UTF-8 or UTF-16.
    ///
    /// # Errors
    /// It cannot be read or decoded.
    fn read(&self, path: &Path) -> Result<String, String>;

    /// Reads a file that may also be in ISO 8859-1, as Java's property files are.
    ///
    /// # Errors
    /// It cannot be read or decoded.
    fn read_properties(&self, path: &Path) -> Result<String, String>;

    /// Like [`Self::read_properties`], and may stop after [`HEAD`] bytes.
    ///
    /// # Errors
    /// It cannot be read or decoded.
    fn head(&self, path: &Path) -> Result<String, String> {
        self.read_properties(path)
    }

    /// Like [`Self::read_properties`], for a file that the user has not named.
    ///
    /// # Errors
    /// It cannot be read or decoded, or is too large to be a configuration.
    fn read_configuration(&self, path: &Path) -> Result<String, String> {
        self.read_properties(path)
    }

    /// Returns whether a file that begins with this text is one of Faultline's outputs, which a search skips.
    fn is_output(&self, _path: &Path, _text: &str) -> bool {
        false
    }

    /// Learns that a search has dismissed a file.
    fn note_unrelated(&self, _: &Path) {}

    /// Returns whether a path is a symbolic link.
    fn is_link(&self, _: &Path) -> bool {
        false
    }

    /// Removes the Helm charts and their values from `paths`, and returns the name and text of their manifests.
    ///
    /// # Errors
    /// A chart cannot be rendered.
    fn render_charts(&self, paths: &mut Vec<PathBuf>) -> Result<Vec<(String, String)>, String> {
        // Without `helm`, only the values of a known chart can be read.
        for path in paths.iter_mut().filter(|path| path.ends_with("Chart.yaml")) {
            path.set_file_name("values.yaml");
        }
        Ok(Vec::new())
    }

    /// Returns the name and text of a kustomization's manifests.
    ///
    /// # Errors
    /// A clause that says why they cannot be built.
    fn build_kustomization(&self, _dir: &Path) -> Result<(String, String), String> {
        Err("`kustomize` cannot run here".to_owned())
    }

    /// Returns the command that imports these paths, for messages.
    fn command(&self, paths: &[PathBuf]) -> String {
        format!("sim audit --cluster {}", Vec::from_iter(paths.iter().map(|path| path.display().to_string())).join(" "))
    }

    /// Returns the files directly in a directory that configure a cluster. A Compose project hides the others, except
    /// for topics and clients.
    ///
    /// # Errors
    /// It cannot be read, or has none.
    fn within(&self, dir: &Path) -> Result<Vec<PathBuf>, String> {
        let project = DEFAULTS.iter().map(|name| dir.join(name)).find(|path| self.is_file(path));
        let mut paths = self.list(dir)?;
        paths.retain(|path| {
            let name = path.to_string_lossy();
            if self.is_workload(path) {
                return true;
            }
            if let Some(project) = &project {
                return path == project;
            }
            let is_configuration =
                is_yaml(&name) || [".properties", ".cfg", ".tf"].iter().any(|end| name.ends_with(end));
            is_configuration && self.read_configuration(path).is_ok_and(|text| kind(&name, &text).is_some())
        });
        paths.sort();
        if paths.is_empty() {
            return Err(format!("{}: {NO_CLUSTER}", dir.display()));
        }
        Ok(paths)
    }

    /// Returns whether a file describes topics or configures a client. No deployment refers to those.
    fn is_workload(&self, path: &Path) -> bool {
        if !self.is_file(path) {
            return false;
        }

        let is_client = |text: String| kind(&path.to_string_lossy(), &text) == Some(Kind::Client);
        match path.extension().and_then(|ending| ending.to_str()).unwrap_or_default() {
            "" | "txt" | "out" | "log" | "describe" | "tsv" | "json" | "yaml" | "yml" => self.is_topics(path),
            "properties" | "conf" | "config" => self.head(path).is_ok_and(is_client),
            _ => false,
        }
    }

    /// Returns whether a file describes topics.
    fn is_topics(&self, path: &Path) -> bool {
        let name = path.to_string_lossy();
        let text = if is_yaml(&name) || !self.is_file(path) { self.read_properties(path) } else { self.head(path) };
        text.is_ok_and(|text| is_topics(&name, &text))
    }
}

/// Returns Ansible's variable files in a directory and below, in its order (`DataLoader._get_dir_vars_files`).
pub(crate) fn variable_files(storage: &dyn Storage, dir: &Path, depth: usize) -> Vec<PathBuf> {
    let mut entries = storage.list(dir).unwrap_or_default();
    entries.sort();
    let mut files = Vec::new();
    for path in entries {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name.starts_with('.') || name.ends_with('~') {
            continue;
        }
        match path.extension().and_then(|ending| ending.to_str()) {
            None if storage.is_dir(&path) && depth > 0 => files.extend(variable_files(storage, &path, depth - 1)),
            None | Some("yml" | "yaml" | "json") if storage.is_file(&path) => files.push(path),
            _ => {}
        }
    }
    files
}

/// Returns the selected files of a directory, sorted.
pub(crate) fn selected(storage: &dyn Storage, dir: &str, is_selected: &dyn Fn(&str) -> bool) -> Vec<PathBuf> {
    let mut paths = storage.list(Path::new(if dir.is_empty() { "." } else { dir })).unwrap_or_default();
    paths.retain(|path| is_selected(&path.to_string_lossy()));
    paths.sort();
    paths
}

/// Concatenates files. Each is preceded by a line with its path, and they are joined by `separator`.
pub(crate) fn concatenate(storage: &dyn Storage, paths: &[PathBuf], separator: &str) -> Option<String> {
    let marked = |path: &PathBuf| Some(format!("{FILE_MARK}{}\n{}\n", path.display(), storage.read(path).ok()?));
    let texts: Vec<String> = paths.iter().filter_map(marked).collect();
    if texts.is_empty() { None } else { Some(texts.join(separator)) }
}
