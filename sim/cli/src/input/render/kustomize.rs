//! Builds kustomizations with `kustomize`, or with the copy of it in `kubectl`. Neither contacts a cluster.

use std::path::Path;

use faultline_report::text::command::quoted;

use super::Error;
use super::remote::Remotes;
use crate::input::{disk, render};

/// Returns the command line and its output.
///
/// # Errors
/// A clause that says that neither program is installed, or why it failed or was not run.
pub(crate) fn build(dir: &Path, is_offline: bool) -> Result<(String, String), String> {
    let remotes = Remotes::of_kustomization(dir);
    for path in &remotes.local {
        disk::note_read_by_tool(path);
    }
    if is_offline {
        if let Some(remote) = remotes.found.first() {
            return Err(format!("--offline forbids fetching {remote}"));
        }
        if let Some(why) = remotes.unreadable.first() {
            return Err(format!("--offline cannot rule out remote files in {why}"));
        }
    }
    remotes.announce("Kustomize");

    // Before version 5, Kustomize took many names like `host/repo` for URLs.
    let dir = if dir.starts_with(".") { dir.to_owned() } else { Path::new(".").join(dir) };
    for (program, verb) in [("kustomize", "build"), ("kubectl", "kustomize")] {
        let arguments = [verb.to_owned(), dir.display().to_string()];
        let command = format!("{program} {}", quoted(&arguments));
        return match render::run(program, &arguments, is_offline) {
            Ok(text) => {
                if !remotes.found.is_empty() || !remotes.unreadable.is_empty() {
                    disk::note_printed(&command, &text);
                }
                Ok((command, text))
            }
            Err(Error::NotInstalled) => continue,
            Err(Error::Failed(why)) => Err(format!("`{command}` failed: {}", why.lines().last().unwrap_or_default())),
            Err(Error::Stopped(why)) => Err(format!("`{command}` {why}")),
        };
    }
    Err("neither `kustomize` nor `kubectl` is installed".to_owned())
}
