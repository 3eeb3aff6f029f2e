//! The output directory, which persists the finished cases of a campaign.
//!
//! ```text
//! campaign.json      the specification; a different campaign is rejected
//! results.jsonl      one line per finished case, in order of completion
//! failures/17.flt    the replay file of seed 17
//! index.html         the HTML report
//! corpus.json        the state of a guided search after its last complete generation
//! corpus/17.yaml     the schedule of case 17, which reached new coverage, as a scenario file
//! ```
//!
//! Each line of `results.jsonl` is written with a single write, after its replay file is complete. A kill can leave a
//! partial last line. It is truncated when the campaign resumes, and its case is run again.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use faultline_record::file::FileError;
use faultline_record::record::Record;
use thiserror::Error;

use super::case::CaseResult;
use super::guided::Admitted;
use super::guided::corpus::Corpus;
use super::spec::Spec;

const CAMPAIGN: &str = "campaign.json";
const RESULTS: &str = "results.jsonl";
const FAILURES: &str = "failures";
const CORPUS: &str = "corpus";
const CORPUS_STATE: &str = "corpus.json";

/// An error in using an output directory.
#[derive(Debug, Error)]
pub enum StoreError {
    /// An I/O error.
    #[error("{path}: {source}")]
    Io {
        /// The file or directory.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The directory holds a different campaign.
    #[error("{path} holds another campaign ({differences}); use the same options to resume it, or a different `--out`")]
    Other {
        /// The directory.
        path: PathBuf,
        /// Description of the differences.
        differences: String,
    },
    /// Another process is writing to the directory.
    #[error("{path} is in use by another `sim fuzz`")]
    InUse {
        /// The directory.
        path: PathBuf,
    },
    /// A file in the directory is not in this build's format.
    #[error("{path}:{line}: {why}")]
    Damaged {
        /// The file.
        path: PathBuf,
        /// The line.
        line: usize,
        /// Description of the problem.
        why: String,
    },
    /// A file could not be written.
    #[error(transparent)]
    Replay(#[from] FileError),
}

/// An output directory in use.
#[derive(Debug)]
pub struct Store {
    folder: PathBuf,
    results: File,
    begun_by: String,
}

fn io_error(path: &Path) -> impl FnOnce(io::Error) -> StoreError {
    let path = path.to_owned();
    |source| StoreError::Io { path, source }
}

impl Store {
    /// Starts or resumes a campaign in `folder`, and returns the store with the existing results by seed.
    ///
    /// # Errors
    /// The directory cannot be used, or holds another campaign.
    pub fn open(folder: &Path, spec: &Spec) -> Result<(Self, BTreeMap<u64, CaseResult>), StoreError> {
        let failures = folder.join(FAILURES);
        fs::create_dir_all(&failures).map_err(io_error(&failures))?;
        let path = folder.join(RESULTS);
        let results = OpenOptions::new().create(true).read(true).append(true).open(&path).map_err(io_error(&path))?;
        match results.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(StoreError::InUse { path: folder.to_owned() }),
            Err(TryLockError::Error(source)) => return Err(StoreError::Io { path, source }),
        }
        let begun_by = check_campaign(folder, spec)?;
        let store = Self { folder: folder.to_owned(), results, begun_by };
        let finished = store.read(&path)?;
        tracing::debug!(directory = %folder.display(), finished = finished.len(), "opened a campaign");
        Ok((store, finished))
    }

    /// Reads the finished results, and truncates a partial last line.
    fn read(&self, path: &Path) -> Result<BTreeMap<u64, CaseResult>, StoreError> {
        let text = fs::read(path).map_err(io_error(path))?;
        let complete = text.iter().rposition(|byte| *byte == b'\n').map_or(0, |newline| newline + 1);
        if complete < text.len() {
            tracing::debug!(bytes = text.len() - complete, "truncating a partly written result");
            self.results.set_len(complete as u64).map_err(io_error(path))?;
        }
        let mut finished = BTreeMap::new();
        for (number, line) in (1..).zip(text[..complete].split(|byte| *byte == b'\n')) {
            if line.is_empty() {
                continue;
            }
            let result: CaseResult = serde_json::from_slice(line).map_err(|error| StoreError::Damaged {
                path: path.to_owned(),
                line: number,
                why: format!("invalid case result: {error}"),
            })?;
            finished.insert(result.seed, result);
        }
        Ok(finished)
    }

    /// Stores a result, and the recording of a failure.
    ///
    /// # Errors
    /// A file cannot be written.
    pub fn keep(&mut self, result: &mut CaseResult, record: Option<&Record>) -> Result<(), StoreError> {
        if let (Some(failure), Some(record)) = (&mut result.failure, record) {
            let name = format!("{FAILURES}/{}.flt", result.seed);
            faultline_record::file::write(&self.folder.join(&name), record)?;
            failure.replay = Some(name);
        }
        let path = self.folder.join(RESULTS);
        let mut line = serde_json::to_vec(result).map_err(io::Error::from).map_err(io_error(&path))?;
        line.push(b'\n');
        tracing::debug!(seed = result.seed, failed = result.failure.is_some(), "storing a result");
        self.results.write_all(&line).map_err(io_error(&path))
    }

    /// Loads the saved state of a guided search.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn corpus(&self) -> Result<Corpus, StoreError> {
        let path = self.folder.join(CORPUS_STATE);
        match fs::read(&path) {
            Ok(text) => serde_json::from_slice(&text).map_err(|error| StoreError::Damaged {
                path,
                line: error.line(),
                why: format!("invalid corpus: {error}"),
            }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Corpus::default()),
            Err(source) => Err(StoreError::Io { path, source }),
        }
    }

    /// Saves the state of a guided search, and writes each newly `admitted` schedule as a file.
    ///
    /// # Errors
    /// A file cannot be written.
    pub fn keep_corpus(&self, corpus: &Corpus, admitted: &[Admitted]) -> Result<(), StoreError> {
        let folder = self.folder.join(CORPUS);
        fs::create_dir_all(&folder).map_err(io_error(&folder))?;
        for (number, text) in admitted {
            write_atomically(&folder.join(format!("{number}.yaml")), text.as_bytes())?;
        }
        let path = self.folder.join(CORPUS_STATE);
        let text = serde_json::to_vec(corpus).map_err(io::Error::from).map_err(io_error(&path))?;
        write_atomically(&path, &text)
    }

    /// Returns the build that started the campaign. Results from that build are kept unchanged.
    pub fn begun_by(&self) -> &str {
        &self.begun_by
    }

    /// Returns the directory.
    pub fn folder(&self) -> &Path {
        &self.folder
    }
}

/// Checks that the directory belongs to this campaign or is new. Returns the build that started it.
fn check_campaign(folder: &Path, spec: &Spec) -> Result<String, StoreError> {
    let path = folder.join(CAMPAIGN);
    match fs::read(&path) {
        Ok(text) => {
            let known: Spec = serde_json::from_slice(&text).map_err(|error| StoreError::Damaged {
                path: path.clone(),
                line: error.line(),
                why: format!("invalid campaign description: {error}"),
            })?;
            let differences = known.differences(spec);
            if differences.is_empty() {
                return Ok(known.build);
            }
            Err(StoreError::Other { path: folder.to_owned(), differences: differences.join("; ") })
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let text = serde_json::to_vec_pretty(spec).map_err(io::Error::from).map_err(io_error(&path))?;
            write_atomically(&path, &text)?;
            Ok(spec.build.clone())
        }
        Err(source) => Err(StoreError::Io { path, source }),
    }
}

/// Writes a file that appears under its name only when it is complete.
///
/// # Errors
/// The file cannot be written.
pub fn write_atomically(path: &Path, bytes: &[u8]) -> Result<(), StoreError> {
    Ok(faultline_record::file::write_whole(path, bytes)?)
}
