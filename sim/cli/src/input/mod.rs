//! Reads scenarios and other files that were named on the command line.

pub(crate) mod disk;
pub(crate) mod own_output;
pub(crate) mod render;
pub(crate) mod replay_file;
pub(crate) mod scripts;

use std::fmt::Display;
use std::path::{Path, PathBuf};

use faultline_import::{HEAD, Import, Remark, Storage};
use faultline_record::base;
use faultline_record::writer::ledger;
use faultline_report::hosted::require_jars;
use faultline_report::text::command::command;
use faultline_scenario::encoding::{self, EncodingError};
use faultline_scenario::{Scenario, ScenarioError};

use self::render::{chart, kustomize};
use super::Failure;
use crate::options::invocation::Invocation;

/// File name that means standard input.
pub(super) const STANDARD_INPUT: &str = "-";

/// Size of the largest file that is read without being named, in bytes.
const MAX_CONFIGURATION: u64 = 32 << 20;

/// Loads a built-in scenario or a scenario file; `-` is standard input.
///
/// # Errors
/// There is no such scenario, or it cannot be read.
pub(super) fn scenario(name_or_path: &str) -> Result<Scenario, Failure> {
    let looks_like_a_file = name_or_path == STANDARD_INPUT || base::is_path(name_or_path);
    if looks_like_a_file {
        let path = Path::new(name_or_path);
        let scenario = scenario_file(path)?;
        return check_jars(path, &scenario).map(|()| scenario);
    }
    let entry = faultline_scenario::library::find(name_or_path).map_err(Failure::Input)?;
    entry.scenario().map_err(|errors| list(&errors))
}

/// Like [`scenario`], for the faults and steps to apply to `cluster`. A file that is not valid by itself is read in the
/// terms of that cluster, with a remark.
///
/// # Errors
/// There is no such scenario, or it cannot be read.
pub(super) fn scenario_for(name_or_path: &str, cluster: &mut Import) -> Result<Scenario, Failure> {
    scenario(name_or_path).or_else(|failure| {
        let path = Path::new(name_or_path);
        let text = path.is_file().then(|| read(path)).transpose()?;
        let parsed = text.and_then(|text| base::parse_on(path, &text, &cluster.scenario)).ok_or(failure)?;
        cluster
            .remarks
            .push(Remark::notice(format!("{name_or_path} is read with the imported cluster as its `base`.")));
        let scenario = parsed.map_err(|errors| list(&errors))?;
        check_jars(path, &scenario).map(|()| scenario)
    })
}

/// Like [`scenario`], with the census of each cluster.
///
/// # Errors
/// There is no such scenario, or it cannot be read.
pub(super) fn with_census(name_or_path: &str) -> Result<Import, Failure> {
    if name_or_path != STANDARD_INPUT && !base::is_path(name_or_path) {
        return scenario(name_or_path).map(Import::of);
    }
    let path = Path::new(name_or_path);
    let (scenario, censuses) = base::parse_with_census(path, &read(path)?).map_err(|errors| list(&errors))?;
    check_jars(path, &scenario)?;
    check_guests(path, &scenario).map(|()| Import::new(scenario, censuses))
}

/// Loads a scenario file, which need not be runnable with this command's jars.
///
/// # Errors
/// The file is unreadable or invalid.
pub(super) fn scenario_file(path: &Path) -> Result<Scenario, Failure> {
    let text = read(path)?;
    let scenario = base::parse(path, &text).map_err(|errors| list(&errors))?;
    check_guests(path, &scenario).map(|()| scenario)
}

/// Checks that the command has jars if the scenario runs Kafka's own code.
fn check_jars(path: &Path, scenario: &Scenario) -> Result<(), Failure> {
    require_jars(scenario).map_err(|why| Failure::Input(format!("{}: {why}", path.display())))
}

/// Checks that this executable contains the programs of the scenario's guests.
pub(super) fn check_guests(path: &Path, scenario: &Scenario) -> Result<(), Failure> {
    faultline_run::guests::check(scenario).map_err(|why| Failure::Input(format!("{}: {why}", path.display())))
}

/// Loads the scenario `name_or_path`, renames it to `name`, and overrides its Kafka version.
///
/// # Errors
/// The scenario is not valid with that version.
pub(super) fn scenario_in_release(name_or_path: &str, name: &str, release: &str) -> Result<Scenario, String> {
    if name_or_path == STANDARD_INPUT {
        return Err("the version of a scenario from standard input cannot be changed".to_owned());
    }
    let path = Path::new(name_or_path);
    let base = match path.file_name().filter(|_| base::is_path(name_or_path)) {
        Some(file) => format!("./{}", file.to_string_lossy()),
        None => name_or_path.to_owned(),
    };
    let quote = |text: &str| serde_json::Value::from(text).to_string();
    let text =
        format!("name: {}\nbase: {}\ncluster: {{kafka: {{version: {}}}}}\n", quote(name), quote(&base), quote(release));
    let why = |errors: Vec<ScenarioError>| errors.into_iter().map(|error| error.message).collect::<Vec<_>>().join("; ");
    base::parse(path, &text).map_err(why)
}

/// Returns an error message if the text has no content.
pub(super) fn empty_file_error(text: &str) -> Option<&'static str> {
    let nothing = ["", "---", "...", "{}", "[]"];
    let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    let rest: Vec<&str> = lines.filter(|line| !nothing.contains(line)).collect();
    match rest.iter().all(|line| line.starts_with('#')) {
        true if rest.is_empty() => Some("the file is empty"),
        true => Some("the file is empty except for comments"),
        false => None,
    }
}

/// Reads a text file in UTF-8 or UTF-16.
///
/// # Errors
/// The file cannot be read or decoded.
pub(super) fn read(path: &Path) -> Result<String, Failure> {
    ledger::add_input(path)?;
    text(path, encoding::decode).map_err(Failure::Input)
}

/// Reads a `.properties` file, which may also be in ISO 8859-1.
///
/// # Errors
/// The file cannot be read or decoded.
pub(super) fn read_properties(path: &Path) -> Result<String, Failure> {
    ledger::add_input(path)?;
    text(path, encoding::decode_properties).map_err(Failure::Input)
}

/// The machine's files.
pub(super) struct Disk<'a>(pub(super) &'a Invocation);

impl Storage for Disk<'_> {
    fn is_file(&self, path: &Path) -> bool {
        path.is_file()
    }

    fn is_dir(&self, path: &Path) -> bool {
        path.is_dir()
    }

    fn list(&self, dir: &Path) -> Result<Vec<PathBuf>, String> {
        disk::list(dir).map_err(|error| format!("{}: {error}", dir.display()))
    }

    fn read(&self, path: &Path) -> Result<String, String> {
        read_imported(path)
    }

    fn read_properties(&self, path: &Path) -> Result<String, String> {
        text(path, encoding::decode_properties)
    }

    fn head(&self, path: &Path) -> Result<String, String> {
        head(path)
    }

    fn read_configuration(&self, path: &Path) -> Result<String, String> {
        read_searched(path)
    }

    fn is_output(&self, path: &Path, text: &str) -> bool {
        own_output::is_filled_output(path, text)
    }

    fn note_unrelated(&self, path: &Path) {
        disk::note_unrelated(path);
    }

    fn is_link(&self, path: &Path) -> bool {
        path.is_symlink()
    }

    fn render_charts(&self, paths: &mut Vec<PathBuf>) -> Result<Vec<(String, String)>, String> {
        chart::manifests(paths, self.0.is_offline)
    }

    fn build_kustomization(&self, dir: &Path) -> Result<(String, String), String> {
        kustomize::build(dir, self.0.is_offline)
    }

    fn command(&self, paths: &[PathBuf]) -> String {
        // Another command may need arguments that only the user can repeat.
        let typed = &self.0.typed;
        let mut words = vec!["audit".to_owned()];
        if ["audit", "run", "fuzz", "import"].contains(&typed.subcommand()) {
            words = vec![typed.subcommand().to_owned()];
            words.extend(typed.all_options(&["cluster"]));
        }
        words.push("--cluster".to_owned());
        command(words.into_iter().chain(paths.iter().map(|path| path.display().to_string())))
    }
}

/// Reads a file that an import uses.
pub(super) fn read_imported(path: &Path) -> Result<String, String> {
    text(path, encoding::decode)
}

/// Reads a file that a search has come across.
pub(super) fn read_searched(path: &Path) -> Result<String, String> {
    if path.metadata().is_ok_and(|metadata| metadata.len() > MAX_CONFIGURATION) {
        return Err(format!("{}: a search reads no file above {} MB", path.display(), MAX_CONFIGURATION >> 20));
    }
    text(path, encoding::decode_properties)
}

fn head(path: &Path) -> Result<String, String> {
    let bad = |why: &dyn Display| format!("{}: {why}", path.display());
    let bytes = disk::head(path).map_err(|error| bad(&error))?;
    if bytes.len() < HEAD {
        return decoded(path, &bytes, encoding::decode_properties);
    }
    // The cut may split a character. UTF-16 has an even length.
    let mut cuts = (0..4).map(|cut| encoding::decode(&bytes[..HEAD - cut]));
    cuts.find_map(Result::ok).map_or_else(|| decoded(path, &bytes, encoding::decode_properties), Ok)
}

fn text(path: &Path, decode: impl Fn(&[u8]) -> Result<String, EncodingError>) -> Result<String, String> {
    let bad = |why: &dyn Display| format!("{}: {why}", path.display());
    let bytes = disk::read(path).map_err(|error| bad(&error))?;
    tracing::debug!(path = %path.display(), bytes = bytes.len(), "read a file");
    decoded(path, &bytes, decode)
}

fn decoded(
    path: &Path,
    bytes: &[u8],
    decode: impl Fn(&[u8]) -> Result<String, EncodingError>,
) -> Result<String, String> {
    let bad = |why: &dyn Display| format!("{}: {why}", path.display());
    if faultline_record::file::is_replay(bytes) {
        return Err(bad(&format!(
            "this is a replay file; run it with `{}`",
            command(["replay", &path.to_string_lossy()])
        )));
    }
    decode(bytes).map_err(|error| bad(&error))
}

/// Joins errors into one failure, one per line.
pub(super) fn list(errors: &[impl Display]) -> Failure {
    Failure::Input(faultline_import::lines(errors))
}

/// Returns a sentence for each cluster that only a mirror names.
pub(crate) fn assumed_clusters(censuses: &[faultline_scenario::census::Census]) -> Vec<String> {
    censuses.iter().filter(|census| census.is_assumed).flat_map(|census| census.guesses.clone()).collect()
}
