//! The logs of a campaign's failures on whole Kafka, which their repetitions write.

use std::fs;
use std::path::{Path, PathBuf};

use faultline_campaigns::fuzz::repeats;
use faultline_jvm::scratch::Scratch;
use faultline_jvm::{Logging, with_logs};

use super::{LOGS, copy_logs, next_to, scratch, warn};
use crate::Failure;

/// A temporary directory with a directory of logs for each failed seed.
pub(crate) struct CampaignLogs(Scratch);

impl CampaignLogs {
    /// Collects the logs of the campaign of this process.
    pub(crate) fn start() -> Result<Self, Failure> {
        let scratch = scratch()?;
        let root = scratch.path.clone();
        repeats::wrap_failures(Box::new(move |seed, repeat| {
            let directory = directory_of(&root, seed);
            match fs::create_dir_all(&directory) {
                Ok(()) => with_logs(Logging { directory, levels: Vec::new(), threads_at: None }, repeat),
                Err(error) => {
                    warn(LOGS, &error.into());
                    repeat();
                }
            }
        }));
        Ok(Self(scratch))
    }

    /// Moves the logs of a seed next to its replay file. The verdict does not depend on them, so an error is a warning.
    pub(crate) fn save(&self, seed: u64, replay: &Path) {
        if let Err(error) = copy_logs(&directory_of(&self.0.path, seed), &next_to(replay)) {
            warn(LOGS, &error);
        }
        self.discard(seed);
    }

    /// Removes the logs of a seed, if it has any.
    pub(crate) fn discard(&self, seed: u64) {
        // Whatever remains is removed with the scratch directory.
        _ = fs::remove_dir_all(directory_of(&self.0.path, seed));
    }
}

fn directory_of(root: &Path, seed: u64) -> PathBuf {
    root.join(seed.to_string())
}
