//! The files and censuses from which the instructions of a fix are written.

use std::path::Path;

use faultline_audit::Files;
use faultline_scenario::census::Census;

use super::ClusterArgs;
use crate::options::invocation::Invocation;
use crate::{Failure, input};

impl ClusterArgs {
    /// Returns the path and text of each file that a fix may edit. `named` is the command's scenario, which may be one.
    ///
    /// # Errors
    /// A pattern matches nothing, or a file cannot be read.
    pub(crate) fn editable(
        &self,
        named: Option<&str>,
        invocation: &Invocation,
    ) -> Result<Vec<(String, String)>, Failure> {
        let mut files = self.files(&[], invocation)?.editable();
        if let Some(name) = named.filter(|name| Path::new(name).is_file()) {
            files.push((name.to_owned(), input::read_properties(Path::new(name))?));
        }
        Ok(files)
    }

    /// Returns the origin of a scenario that was chosen with these `censuses`.
    ///
    /// # Errors
    /// See [`Self::editable`].
    pub(crate) fn origin(
        &self,
        named: Option<&str>,
        censuses: &[Census],
        invocation: &Invocation,
    ) -> Result<Files, Failure> {
        // With the user's own cluster, a scenario supplies only the faults.
        let named = named.filter(|name| !self.has_files(invocation) || !faultline_import::is_yaml(name));
        let overrides = self.onto.set.iter().map(|(key, _)| key.trim().to_owned());
        Ok(Files::new(&self.editable(named, invocation)?, censuses).with_overrides(overrides))
    }
}
