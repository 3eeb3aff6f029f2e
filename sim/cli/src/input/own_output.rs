//! Recognises the files that Faultline writes, which a search neither imports nor protects. Any other file is the
//! user's, so a missing rule refuses an output and destroys nothing. `sim/tests/cli/read_files.rs` tries every output.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use faultline_record::writer::ledger::is_same_file;
use faultline_record::{base, file};

/// The files in a campaign's directory that hold its state and its report.
pub(crate) const CAMPAIGN_FILES: [&str; 8] = [
    "campaign.json",
    "cluster.txt",
    "command.json",
    "corpus.json",
    "index.html",
    "inputs.json",
    "results.jsonl",
    "resumed-by.txt",
];
/// Marks a directory of generated credentials, whose files may be replaced. Any other might hold a real `client.key`.
pub(crate) const CREDENTIALS_MARKER: &str = ".faultline";
/// The generated credentials that a search reads.
const CREDENTIALS: [&str; 2] = ["client.properties", "librdkafka.properties"];
/// Number of characters that identify a report.
const OPENING: usize = 400;
/// The start of each kind of report, and a later part of its opening, both without white space.
const REPORTS: [(&str, &str); 8] = [
    ("<!doctypehtml>", "<title>Faultline"),
    ("<?xml", "<testsuitesname=\"faultline"),
    // A campaign's summary, and `--format json`.
    ("{\"type\":\"", "\"build\":\"faultline"),
    // A campaign's summary before it starts, and the `--result` of `sim serve`.
    ("{\"type\":\"", "\"headline\":\"Thecampaigndidnotstart"),
    ("{\"status\":\"", "\",\"headline\":\""),
    // The `--result` of `sim run`.
    ("{\"scenario\":[\"", "(seed"),
    // `--addresses`.
    ("{\"api\":\"http", "\"bootstrap_servers\":"),
    // `--journal`.
    ("{\"chaoslib-version\":", "\"platform\":\"Faultline"),
];

static PLAN_DIRECTORY: Mutex<Option<PathBuf>> = Mutex::new(None);

/// Declares the `--plan-dir`. Plans are in Kafka's formats, so only their place tells them from the user's own.
pub(crate) fn set_plan_directory(directory: Option<&Path>) {
    *PLAN_DIRECTORY.lock().unwrap_or_else(PoisonError::into_inner) = directory.and_then(|it| it.canonicalize().ok());
}

/// Returns whether a file that begins with `text` is an output of this command or of an earlier one. An empty file
/// counts as one, since the shell or `mktemp` may have created it for that.
pub(super) fn is_output(path: &Path, text: &str) -> bool {
    let opening: String = text.chars().filter(|c| !c.is_whitespace()).take(OPENING).collect();
    opening.is_empty() || is_written_by_faultline(path, text, &opening)
}

/// Like [`is_output`], but not for an empty file, whose mere presence may matter to an importer.
pub(super) fn is_filled_output(path: &Path, text: &str) -> bool {
    !text.trim().is_empty() && is_output(path, text)
}

fn is_written_by_faultline(path: &Path, text: &str, opening: &str) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_text_result = text.starts_with("scenario  ") && text.contains("\nexpected  ");
    REPORTS.iter().any(|(start, part)| opening.starts_with(start) && opening.contains(part))
        || is_text_result
        || is_generated_scenario(text)
        || file::is_replay(text.as_bytes())
        || name.ends_with(".kafka.log")
        || is_state_of_campaign(path, &name)
        || is_plan(path, &name)
        || CREDENTIALS.contains(&&*name) && path.with_file_name(CREDENTIALS_MARKER).is_file()
        || ["/dev/stdout", "/dev/stderr"].iter().any(|stream| is_same_file(path, Path::new(stream)))
}

/// The writer of scenarios uses no `base`, and spells out the phases.
fn is_generated_scenario(text: &str) -> bool {
    let is_import = text.starts_with("# topology: ") && text.contains("\ntopology:\n");
    let has_all_phases = text.contains("\nphases:\n  warm_up: ") && text.contains("\n  quiet_hold: ");
    is_import || has_all_phases && base::of_scenario_file(text).is_some_and(|base| base.is_empty())
}

fn is_state_of_campaign(path: &Path, name: &str) -> bool {
    let is_campaign = |dir: &Path| dir.join("campaign.json").is_file() && dir.join("results.jsonl").is_file();
    let Some(dir) = path.parent() else { return false };
    if dir.ends_with("reruns") {
        return dir.parent().is_some_and(is_campaign);
    }
    CAMPAIGN_FILES.contains(&name) && is_campaign(dir)
}

fn is_plan(path: &Path, name: &str) -> bool {
    let Some(stem) = name.strip_suffix(".json") else { return false };
    let kind = stem.trim_end_matches(|c: char| c.is_ascii_digit());
    if !["reassign", "rollback", "placement-", "rollback-placement-"].contains(&kind) {
        return false;
    }
    let plans = PLAN_DIRECTORY.lock().unwrap_or_else(PoisonError::into_inner);
    plans.as_ref().is_some_and(|plans| path.canonicalize().is_ok_and(|path| path.starts_with(plans)))
}
