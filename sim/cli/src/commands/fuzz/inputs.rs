//! The digests of a campaign's inputs. They prove that the user's files are unchanged when another build imports them
//! as another scenario.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use faultline_campaigns::fuzz::store::{read_if_present, write_atomically};
use faultline_import::PROJECT_FILES;
use faultline_record::base;
use faultline_record::writer::ledger::Input;
use ring::digest;
use serde::{Deserialize, Serialize};

use crate::Failure;
use crate::input::disk;

/// File name of the digests in the output directory.
const FILE: &str = "inputs.json";

/// The inputs of a campaign. Each has a digest of its own, since another build may read more files or fewer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Inputs {
    /// The SHA-256 of each file and stream by its name; `None` for a file that changed while it was in use.
    sha256: BTreeMap<String, Option<String>>,
    /// Whether the digests date from a resumption without proof that the files were those of the campaign. They then
    /// show later edits, but never that the files are unchanged.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_unverified: bool,
}

impl Inputs {
    /// Returns the inputs of the running command.
    pub(crate) fn current() -> Self {
        let reads = disk::reads();
        let mut sha256 = BTreeMap::new();
        for file in reads.files.iter().filter(|file| !is_project(&file.path)) {
            sha256.insert(name(&file.path), digest_as_read(file));
        }
        for (path, bytes) in &reads.streams {
            sha256.insert(name(path), Some(hash(bytes)));
        }
        Self { sha256, is_unverified: false }
    }

    /// Reads the digests from an output directory; `None` if the build that wrote it stored none.
    pub(crate) fn load(dir: &Path) -> Result<Option<Self>, Failure> {
        let path = dir.join(FILE);
        let inputs = read_if_present(&path)?.map(|text| serde_json::from_slice(&text)).transpose();
        inputs.map_err(|error| Failure::Input(format!("{}:{}: invalid digests: {error}", path.display(), error.line())))
    }

    pub(super) fn save(&self, dir: &Path) -> Result<(), Failure> {
        let text = serde_json::to_vec_pretty(self).map_err(anyhow::Error::from)?;
        Ok(write_atomically(&dir.join(FILE), &text)?)
    }

    /// Returns the names of these stored inputs that have changed or are gone.
    pub(super) fn changed_in(&self, current: &Self) -> Vec<&str> {
        let mut changed = Vec::new();
        for (name, stored) in &self.sha256 {
            let now = match current.sha256.get(name) {
                Some(now) => now.clone(),
                // This build may not need the file.
                None if Path::new(name).is_file() => disk::read(Path::new(name)).ok().map(|bytes| hash(&bytes)),
                None => None,
            };
            if stored.is_none() || now != *stored {
                changed.push(name.as_str());
            }
        }
        changed
    }

    /// Returns the path and text of each of these stored inputs that is a file here, and has not changed.
    pub(crate) fn unchanged_files(&self) -> Vec<(String, String)> {
        let mut files = Vec::new();
        for (name, stored) in self.sha256.iter().filter(|(name, _)| !self.is_unverified && Path::new(name).is_file()) {
            // A merge may run on another machine, where a file that cannot be read is as good as missing.
            let bytes = disk::read(Path::new(name)).ok().filter(|bytes| Some(hash(bytes)) == *stored);
            files.extend(bytes.and_then(|bytes| String::from_utf8(bytes).ok()).map(|text| (name.clone(), text)));
        }
        files
    }

    /// Returns the names of these inputs that `stored` lacks.
    pub(super) fn missing_from(&self, stored: &Self) -> Vec<&str> {
        self.sha256.keys().filter(|name| !stored.sha256.contains_key(*name)).map(String::as_str).collect()
    }
}

/// Returns whether a file is the project file. Its options are part of the command, and its gates may change.
pub(super) fn is_project(path: &Path) -> bool {
    let is_scenario = |bytes: Vec<u8>| base::of_scenario_file(&String::from_utf8_lossy(&bytes)).is_some();
    PROJECT_FILES.iter().any(|name| path.ends_with(name)) && !disk::head(path).is_ok_and(is_scenario)
}

/// Spells `./conf/a` and `conf/a` alike.
fn name(path: &Path) -> String {
    PathBuf::from_iter(path.components().filter(|part| *part != Component::CurDir)).display().to_string()
}

fn digest_as_read(file: &Input) -> Option<String> {
    let bytes = disk::read(&file.path).ok()?;
    file.is_as_read(bytes.len()).then(|| hash(&bytes))
}

fn hash(bytes: &[u8]) -> String {
    digest::digest(&digest::SHA256, bytes).as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
}
