//! Saves the log of Kafka's own code next to a replay file.

use std::path::Path;

use faultline_record::file::write_whole;

use crate::output;

/// Writes `log` unless it is empty, and returns its file. The user has not named that file, so an error is a warning.
pub(crate) fn save(replay: &Path, log: &str) -> Option<String> {
    // The replay file may be a pipe.
    if log.is_empty() || !replay.is_file() {
        return None;
    }

    let path = replay.with_extension("kafka.log");
    if let Err(error) = write_whole(&path, log.as_bytes()) {
        output::print_stderr(format_args!("warning: Kafka's log was not saved: {error}"));
        return None;
    }
    Some(path.display().to_string())
}
