//! Finds a JDK that the runtime can patch.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Result, bail};

/// The Java version whose internals the runtime uses.
pub const JAVA_VERSION: u32 = 25;

/// The directories in which packages and archives put JDKs.
const SYSTEM_PLACES: [&str; 8] = [
    "usr/lib/jvm/*",
    "usr/lib64/jvm/*",
    "usr/java/*",
    "usr/local/*",
    "opt/*",
    "opt/java/*",
    "opt/conda/envs/*/lib/jvm",
    "opt/hostedtoolcache/Java_*/*/*",
];

/// The directories in which version managers, IDEs, Gradle and conda put JDKs, below the user's home.
const USER_PLACES: [&str; 9] = [
    ".sdkman/candidates/java/*",
    ".jdks/*",
    ".gradle/jdks/*",
    ".asdf/installs/java/*",
    ".local/share/mise/installs/java/*",
    ".conda/envs/*/lib/jvm",
    ".local/share/mamba/envs/*/lib/jvm",
    "m*/envs/*/lib/jvm",
    "anaconda3/envs/*/lib/jvm",
];

/// An installed JDK.
#[derive(Clone, Debug)]
pub struct Jdk {
    /// Its absolute directory.
    pub home: PathBuf,
    /// Its version, such as `25.0.3`.
    pub version: String,
}

impl Jdk {
    /// Finds a JDK of [`JAVA_VERSION`] among those installed, without starting Java. If `FAULTLINE_JDK` is set, it looks
    /// only there.
    ///
    /// # Errors
    /// There is none. The message says how to get one.
    pub fn find() -> Result<Self> {
        let variables = env::vars_os().filter_map(|(name, value)| Some((name.into_string().ok()?, value)));
        Self::search(&variables.filter(|(_, value)| !value.is_empty()).collect(), Path::new("/"))
    }

    /// Returns the path of one of its programs.
    pub fn tool(&self, name: &str) -> PathBuf {
        self.home.join("bin").join(name)
    }

    fn search(variables: &BTreeMap<String, OsString>, root: &Path) -> Result<Self> {
        let chosen = variables.get("FAULTLINE_JDK").map(PathBuf::from);
        let homes = chosen.clone().map_or_else(|| candidates(variables, root), |home| vec![home]);

        let mut unfit = BTreeSet::new();
        for jdk in homes.iter().filter_map(|home| Self::read(home)) {
            let major = jdk.version.split(|next: char| !next.is_ascii_digit()).next();
            if major != Some(&JAVA_VERSION.to_string()) {
                unfit.insert(format!("{} in {}", jdk.version, jdk.home.display()));
            } else if !jdk.tool("javac").is_file() {
                unfit.insert(format!("{} without javac in {}", jdk.version, jdk.home.display()));
            } else {
                return Ok(jdk);
            }
        }

        let found = if unfit.is_empty() { "no Java".to_owned() } else { Vec::from_iter(unfit).join(", ") };
        if let Some(home) = chosen {
            bail!("FAULTLINE_JDK={} is not a JDK {JAVA_VERSION} (found {found})", home.display());
        }
        bail!(
            "no JDK {JAVA_VERSION} is installed (found {found})\nInstall one with `apt install \
             openjdk-{JAVA_VERSION}-jdk-headless` or `conda install -c conda-forge openjdk={JAVA_VERSION}`, or unpack \
             one from https://adoptium.net and set JAVA_HOME to it."
        )
    }

    /// Reads the `release` file of a JDK or a JRE.
    fn read(home: &Path) -> Option<Self> {
        let home = fs::canonicalize(home).ok()?;
        let release = fs::read_to_string(home.join("release")).ok()?;
        let version = release.lines().find_map(|line| line.strip_prefix("JAVA_VERSION="))?;
        let jdk = Self { home, version: version.trim().trim_matches('"').to_owned() };
        jdk.tool("java").is_file().then_some(jdk)
    }
}

/// Lists the directories that may hold a JDK. Those that the user has chosen come first.
fn candidates(variables: &BTreeMap<String, OsString>, root: &Path) -> Vec<PathBuf> {
    let mut homes = Vec::from_iter(variables.get("JAVA_HOME").map(PathBuf::from));
    for directory in variables.get("PATH").into_iter().flat_map(env::split_paths) {
        // The programs on the PATH are usually links into a JDK.
        if let Ok(javac) = fs::canonicalize(directory.join("javac")) {
            homes.extend(javac.ancestors().nth(2).map(Path::to_owned));
        }
    }

    // GitHub's runners set JAVA_HOME_25_X64 and the like.
    let prefix = format!("JAVA_HOME_{JAVA_VERSION}_");
    homes.extend(variables.iter().filter(|(name, _)| name.starts_with(&prefix)).map(|(_, home)| home.into()));
    homes.extend(variables.get("CONDA_PREFIX").map(|prefix| Path::new(prefix).join("lib/jvm")));

    homes.extend(matching(root, &SYSTEM_PLACES));
    if let Some(user) = variables.get("HOME") {
        homes.extend(matching(Path::new(user), &USER_PLACES));
    }
    homes
}

fn matching(directory: &Path, patterns: &[&str]) -> Vec<PathBuf> {
    let base = glob::Pattern::escape(directory.to_string_lossy().trim_end_matches('/'));
    let searches = patterns.iter().filter_map(|pattern| glob::glob(&format!("{base}/{pattern}")).ok());
    // A directory that cannot be read holds no JDK for this user.
    searches.flatten().filter_map(Result::ok).collect()
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn install(root: &Path, below: &str, version: &str, tools: &[&str]) -> PathBuf {
        let home = root.join(below);
        fs::create_dir_all(home.join("bin")).unwrap();
        fs::write(home.join("release"), format!("JAVA_VERSION_DATE=\"2025\"\nJAVA_VERSION=\"{version}\"\n")).unwrap();
        for tool in tools {
            fs::write(home.join("bin").join(tool), "").unwrap();
        }
        fs::canonicalize(home).unwrap()
    }

    fn search(root: &Path, variables: &[(&str, &Path)]) -> Result<Jdk> {
        Jdk::search(&variables.iter().map(|(name, value)| ((*name).to_owned(), value.into())).collect(), root)
    }

    #[test]
    fn an_older_java_home_does_not_hide_an_installed_jdk() {
        let root = tempfile::tempdir().unwrap();
        let old = install(root.path(), "usr/lib/jvm/17", "17.0.15", &["java", "javac"]);
        let new = install(root.path(), "usr/lib/jvm/new", "25.0.3", &["java", "javac"]);

        let jdk = search(root.path(), &[("JAVA_HOME", &old)]).unwrap();
        assert_eq!((jdk.home, jdk.version.as_str()), (new, "25.0.3"));
    }

    #[test]
    fn the_variables_precede_the_usual_places() {
        let root = tempfile::tempdir().unwrap();
        install(root.path(), "opt/jdk", "25", &["java", "javac"]);
        let own = install(root.path(), "own/lib/jvm", "25.0.1", &["java", "javac"]);
        let (links, conda) = (root.path().join("links"), root.path().join("own"));
        fs::create_dir(&links).unwrap();
        std::os::unix::fs::symlink(own.join("bin/javac"), links.join("javac")).unwrap();

        for (name, value) in
            [("JAVA_HOME", &own), ("PATH", &links), ("JAVA_HOME_25_X64", &own), ("CONDA_PREFIX", &conda)]
        {
            assert_eq!(search(root.path(), &[(name, value)]).unwrap().home, own, "{name}");
        }
    }

    #[test]
    fn a_jdk_of_a_version_manager_is_found() {
        let root = tempfile::tempdir().unwrap();
        let home = install(root.path(), "me [1]/.sdkman/candidates/java/25-tem", "25", &["java", "javac"]);
        assert_eq!(search(root.path(), &[("HOME", &root.path().join("me [1]"))]).unwrap().home, home);
    }

    #[test]
    fn the_error_names_what_was_found_and_how_to_get_a_jdk() {
        let root = tempfile::tempdir().unwrap();
        install(root.path(), "opt/jre", "25.0.3", &["java"]);
        install(root.path(), "opt/future", "250", &["java", "javac"]);

        let error = search(root.path(), &[]).unwrap_err().to_string();
        for part in ["25.0.3 without javac in ", "250 in ", "apt install openjdk-25-jdk-headless"] {
            assert!(error.contains(part), "{error}");
        }
    }

    #[test]
    fn a_chosen_jdk_is_not_replaced_by_another() {
        let root = tempfile::tempdir().unwrap();
        install(root.path(), "opt/new", "25", &["java", "javac"]);
        let old = install(root.path(), "opt/old", "21.0.2", &["java", "javac"]);

        let error = search(root.path(), &[("FAULTLINE_JDK", &old)]).unwrap_err().to_string();
        assert!(error.contains("is not a JDK 25 (found 21.0.2 in "), "{error}");
    }
}
