//! Compares a build of whole Kafka with a baseline, such as a patch with its unpatched jars.
//!
//! `pair` runs each case on both builds, and [`verdict`] decides which differences are beyond `chance`.

pub(super) mod chance;
pub(super) mod pair;
pub mod verdict;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::own::{comments, with_comments};
use super::spec::Spec;

/// Start of the comment that names the baseline in a campaign's scenario, with which it reaches shards and pods.
const HEADER: &str = "# Baseline: ";

/// The build that a campaign compares with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Baseline {
    /// Its version.
    pub release: String,
    /// The SHA-256 of its jars and patches, by file name.
    pub jars: BTreeMap<String, String>,
}

impl Baseline {
    /// Returns the baseline of a campaign, if it has one.
    pub fn of(spec: &Spec) -> Option<Self> {
        serde_json::from_str(comments(spec).find_map(|line| line.strip_prefix(HEADER))?).ok()
    }

    /// Adds the baseline to a campaign's scenario.
    pub fn add_to(&self, scenario: &str) -> String {
        with_comments(scenario, &format!("{HEADER}{}\n", serde_json::json!(self)))
    }
}
