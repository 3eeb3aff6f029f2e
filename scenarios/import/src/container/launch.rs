//! The commands that a container runs up to the start of its server, and the files that it is given.

use crate::setup::{Origin, Text};

/// Everything that runs up to the start of a container's server.
#[derive(Clone, Default)]
pub(crate) struct Launch {
    /// The instructions of the image's Dockerfile that change its files.
    pub(crate) build: Vec<Step>,
    /// The value of `KAFKA_VERSION` in that Dockerfile.
    pub(crate) built_version: Option<Word>,
    /// The pod's init containers.
    pub(crate) init: Vec<Process>,
    pub(crate) main: Process,
    /// The commands of the hooks that run while the container starts.
    pub(crate) post_start: Vec<Vec<Word>>,
    /// Whether `main` is the whole command, so that no unknown entry point runs before it.
    pub(crate) is_whole: bool,
    /// Whether the image's own variables are known, from its Dockerfile or because it is a well-known one.
    pub(crate) has_known_image: bool,
    /// Name and text of a property file that the user has passed for the one in the image.
    pub(crate) given_file: Option<(String, String)>,
    /// Names and texts of the scripts that the user has passed for those in the image.
    pub(crate) given_scripts: Vec<(String, String)>,
}

/// An instruction of a Dockerfile.
#[derive(Clone)]
pub(crate) enum Step {
    Copy(Mount),
    Run(Process),
}

/// A program with its arguments and its surroundings.
#[derive(Clone, Default)]
pub(crate) struct Process {
    /// The program and its arguments. Empty if the image's default runs.
    pub(crate) words: Vec<Word>,
    /// Name, value and line of each variable.
    pub(crate) environment: Vec<(String, String, usize)>,
    /// Whether it has further variables, from a source that is not in the files.
    pub(crate) has_unknown_variables: bool,
    /// The variables that hold the name of the pod.
    pub(crate) pod_names: Vec<String>,
    /// Variables that the platform sets. They also replace their placeholders in the other variables.
    pub(crate) supplied: Vec<(String, String)>,
    /// The working directory; empty if only the image knows it.
    pub(crate) dir: String,
    pub(crate) mounts: Vec<Mount>,
    /// The mounted directories that are certainly empty when it starts.
    pub(crate) empty_dirs: Vec<String>,
}

/// An argument of a program. It may be a whole script.
#[derive(Clone, Debug)]
pub(crate) struct Word {
    pub(crate) text: String,
    pub(crate) origin: Origin,
}

/// A file or a directory that appears at a path in a container.
#[derive(Clone)]
pub(crate) struct Mount {
    pub(crate) target: String,
    pub(crate) content: Content,
}

#[derive(Clone)]
pub(crate) enum Content {
    /// A file or a directory, relative to the file that describes the container. It may end in a pattern.
    Project(String),
    /// One file, such as an entry of a ConfigMap.
    File(Text),
    /// A path in a volume, which holds what the pod's init containers have written there.
    Volume { name: String, path: String },
    /// Files that cannot be read, such as those of a Secret.
    Unknown,
}

impl Launch {
    /// Returns whether the image starts as its maker built it.
    pub(super) fn is_empty(&self) -> bool {
        self.build.is_empty() && self.init.is_empty() && self.main.words.is_empty() && self.given_scripts.is_empty()
    }
}

impl Mount {
    /// Returns the rest of `path` below the target, which is empty for the target itself.
    pub(super) fn relative<'a>(&self, path: &'a str) -> Option<&'a str> {
        let rest = path.strip_prefix(self.target.trim_end_matches('/'))?;
        if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
    }
}

/// Joins words for a search of programs' names.
pub(crate) fn joined(words: &[Word]) -> String {
    Vec::from_iter(words.iter().map(|word| word.text.as_str())).join(" ")
}
