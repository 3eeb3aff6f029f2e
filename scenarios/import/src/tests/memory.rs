//! A directory in memory, for tests of the whole path from the search to the census.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::search::normal;
use crate::{Answers, Import, Sorted, Storage};

const ROOT: &str = "repo";

struct Memory(BTreeMap<PathBuf, String>);

impl Storage for Memory {
    fn is_file(&self, path: &Path) -> bool {
        self.0.contains_key(&normal(path))
    }

    fn is_dir(&self, path: &Path) -> bool {
        let path = normal(path);
        self.0.keys().any(|file| file.starts_with(&path) && *file != path)
    }

    fn list(&self, dir: &Path) -> Result<Vec<PathBuf>, String> {
        let names = self.0.keys().filter_map(|file| file.strip_prefix(normal(dir)).ok()?.iter().next());
        Ok(BTreeSet::from_iter(names).into_iter().map(|name| dir.join(name)).collect())
    }

    fn read(&self, path: &Path) -> Result<String, String> {
        self.0.get(&normal(path)).cloned().ok_or_else(|| format!("{}: no such file", path.display()))
    }

    fn read_properties(&self, path: &Path) -> Result<String, String> {
        self.read(path)
    }
}

/// Imports the directory `repo`, which has these files.
pub(crate) fn import_directory(files: &[(impl AsRef<str>, impl AsRef<str>)]) -> Result<Import, String> {
    import_paths(files, &[""])
}

/// Imports some files or subdirectories of that directory.
pub(crate) fn import_paths(files: &[(impl AsRef<str>, impl AsRef<str>)], named: &[&str]) -> Result<Import, String> {
    let path = |name: &str| normal(&Path::new(ROOT).join(name));
    let storage = Memory(files.iter().map(|(name, text)| (path(name.as_ref()), text.as_ref().to_owned())).collect());
    let named = Vec::from_iter(named.iter().map(|name| path(name)));
    let sorted = Sorted::read(&storage, &named)?.complete(&storage)?;
    sorted.import(&storage, "test", &Answers::default())?.ok_or_else(|| "no file describes servers".to_owned())
}
