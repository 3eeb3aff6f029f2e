//! Finds Kafka's jars and patched classes, and identifies them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use ring::digest;

/// The Kafka release whose internal interfaces the harness uses.
pub const RELEASE: &str = "4.4";

/// The places of the jars: in `libs`, in a distribution, and in a built checkout (`kafka-run-class.sh`).
const LAYOUTS: [&[&str]; 3] = [
    &["*.jar"],
    &["libs/*.jar"],
    &["*/build/libs/kafka*.jar", "*/*/build/libs/kafka*.jar", "core/build/dependant-libs*/*.jar"],
];

/// Endings of the jars that a build makes, but a server does not load.
const UNUSED: [&str; 6] =
    ["-test.jar", "-test-fixtures.jar", "-sources.jar", "-javadoc.jar", "-scaladoc.jar", "-all.jar"];

/// Beginnings of the jars that must be there, all of one release.
const REQUIRED: [&str; 5] = ["kafka_2.13-", "kafka-clients-", "kafka-raft-", "kafka-metadata-", "kafka-storage-"];

/// The classes of Kafka that the harness replaces, so that a patch to them has no effect.
const REPLACED: [&str; 2] = ["org.apache.kafka.queue.KafkaEventQueue", "org.apache.kafka.common.utils.SystemTime"];

/// A class path with Kafka's server.
#[derive(Clone, Debug, Default)]
pub struct Jars {
    /// Kafka's version, such as `4.4.0` or `4.4.1-SNAPSHOT`.
    pub version: String,
    /// The SHA-256 of Kafka's own jars and of all patches, by file name. A class's name includes its package's path.
    pub hashes: BTreeMap<String, String>,
    /// The names in `hashes` that precede the server's jars.
    pub patches: Vec<String>,
    /// The jars and directories of classes, in the order in which Java searches them.
    pub class_path: Vec<PathBuf>,
}

impl Jars {
    /// Reads the values of `--kafka-jars`, of which earlier ones take precedence.
    ///
    /// # Errors
    /// A path cannot be read or has no classes, a patch would have no effect, or the release is not supported.
    pub fn find(paths: &[PathBuf]) -> Result<Self> {
        let mut jars = Self::default();
        for path in paths {
            jars.add(path).with_context(|| format!("--kafka-jars {}", path.display()))?;
        }

        for prefix in REQUIRED.into_iter().rev() {
            let Some(version) = jars.class_path.iter().find_map(|jar| version_of(jar, prefix)) else {
                bail!(
                    "--kafka-jars lacks {prefix}{RELEASE}.*.jar; also give it the `libs` directory of Kafka {RELEASE}"
                );
            };
            jars.version = version.to_owned();
        }
        Ok(jars)
    }

    /// Returns the patches that are missing from a JVM's log of loaded classes. Inner classes are left out, since a
    /// compiler writes them all.
    pub(crate) fn unused_patches(&self, log: &str) -> Vec<&str> {
        let mut used = BTreeSet::new();
        for (class, source) in log.lines().filter_map(|line| line.split_once(" source: ")) {
            if !REPLACED.contains(&class) {
                used.insert(format!("{}.class", class.replace('.', "/")));
                used.insert(name_of(Path::new(source)).replace("%20", " "));
            }
        }
        self.patches.iter().filter(|patch| !patch.contains('$') && !used.contains(*patch)).map(String::as_str).collect()
    }

    fn add(&mut self, path: &Path) -> Result<()> {
        let path = fs::canonicalize(path).context("cannot be read")?;
        let is_server = |jar: &PathBuf| version_of(jar, REQUIRED[0]).is_some();
        let follows_server = self.class_path.iter().any(is_server);

        let classes = matching(&path, &["kafka/**/*.class", "org/apache/kafka/**/*.class"])?;
        let mut jars = Vec::new();
        if path.is_file() && name_of(&path).ends_with(".jar") {
            jars.push(path.clone());
        }
        for layout in LAYOUTS {
            if jars.is_empty() {
                jars = matching(&path, layout)?;
            }
        }
        jars.retain(|jar| !UNUSED.iter().any(|ending| name_of(jar).ends_with(ending)));
        ensure!(
            !jars.is_empty() || !classes.is_empty(),
            "has no jars or classes; expected the `libs` directory of Kafka {RELEASE}, a checkout after `./gradlew jar`, \
             or the output directory of `javac -d`, with `kafka` or `org/apache/kafka` in it"
        );
        let has_server = jars.iter().any(is_server);
        // A developer's own kafka_2.13 jar can precede a distribution, but a patch after one would be ignored.
        ensure!(
            has_server || !follows_server || !self.class_path.iter().any(|jar| version_of(jar, REQUIRED[1]).is_some()),
            "would have no effect after Kafka's jars; put it before them"
        );

        if has_server {
            self.patches = self.hashes.keys().cloned().collect();
        }
        for class in &classes {
            self.identify(class.strip_prefix(&path)?.to_string_lossy().into_owned(), class)?;
        }
        if !classes.is_empty() {
            self.class_path.push(path);
        }
        for jar in jars {
            for version in REQUIRED.iter().filter_map(|prefix| version_of(&jar, prefix)) {
                let is_supported = version.starts_with(&format!("{RELEASE}."));
                ensure!(
                    is_supported,
                    "has Kafka {version}, but only the classes of Kafka {RELEASE} can run in a simulation"
                );
            }
            if !has_server || name_of(&jar).starts_with("kafka") {
                self.identify(name_of(&jar).to_owned(), &jar)?;
            }
            self.class_path.push(jar);
        }
        Ok(())
    }

    fn identify(&mut self, name: String, file: &Path) -> Result<()> {
        let bytes = fs::read(file).with_context(|| format!("cannot read {name}"))?;
        // The JVM skips a jar that it cannot open, and would run the unpatched classes.
        ensure!(!name.ends_with(".jar") || is_whole_zip(&bytes), "{name} is damaged or not a jar");
        self.hashes.entry(name).or_insert_with(|| sha256(&bytes));
        Ok(())
    }
}

/// Returns whether the bytes have the record that ends a zip file. A comment of up to 64 KiB may follow it.
fn is_whole_zip(bytes: &[u8]) -> bool {
    bytes.windows(4).rev().take(66_000).any(|signature| signature == b"PK\x05\x06")
}

/// Returns a hash in hexadecimal digits.
pub(crate) fn sha256(bytes: &[u8]) -> String {
    digest::digest(&digest::SHA256, bytes).as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
}

fn matching(directory: &Path, patterns: &[&str]) -> Result<Vec<PathBuf>> {
    let base = glob::Pattern::escape(directory.to_str().context("its name is not UTF-8")?);
    let mut found = Vec::new();
    for pattern in patterns {
        for path in glob::glob(&format!("{base}/{pattern}"))? {
            found.push(path?);
        }
    }
    Ok(found)
}

fn name_of(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

fn version_of<'a>(jar: &'a Path, prefix: &str) -> Option<&'a str> {
    let rest = name_of(jar).strip_prefix(prefix)?.strip_suffix(".jar")?;
    if rest.starts_with(|first: char| first.is_ascii_digit()) { Some(rest) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn create(file: PathBuf, content: &str) {
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, content).unwrap();
    }

    fn release(root: &Path, below: &str, version: &str) -> PathBuf {
        for prefix in REQUIRED {
            create(root.join(version).join(below).join(format!("{prefix}{version}.jar")), "PK\x05\x06");
        }
        root.join(version)
    }

    fn refusal(paths: &[PathBuf]) -> String {
        format!("{:#}", Jars::find(paths).unwrap_err())
    }

    #[test]
    fn the_jars_are_found_in_libs_in_a_distribution_and_in_a_build() {
        let root = tempfile::tempdir().unwrap();
        for (below, version) in [("", "4.4.0"), ("libs", "4.4.1"), ("core/build/libs", "4.4.2-SNAPSHOT")] {
            let path = release(root.path(), below, version);
            create(path.join(below).join(format!("kafka-raft-{version}-test.jar")), "");
            let jars = Jars::find(&[path]).unwrap();
            assert_eq!((jars.version.as_str(), jars.hashes.len(), jars.patches.len()), (version, REQUIRED.len(), 0));
        }
    }

    #[test]
    fn a_patch_is_identified_by_its_content_and_must_come_first() {
        let root = tempfile::tempdir().unwrap();
        let (libs, patch) = (release(root.path(), "", "4.4.0"), root.path().join("patch [1]"));
        create(patch.join("kafka/cluster/Partition.class"), "patched");

        let jars = Jars::find(&[patch.clone(), libs.clone()]).unwrap();
        assert_eq!(jars.patches, ["kafka/cluster/Partition.class"]);
        assert_eq!(jars.hashes[&jars.patches[0]], sha256(b"patched"));
        assert!(refusal(&[libs.clone(), patch.clone()]).contains("put it before them"));
        assert!(refusal(&[patch.join("kafka/cluster"), libs]).contains("has no jars or classes"));
        assert!(refusal(&[patch]).contains("also give it the `libs` directory"));
    }

    #[test]
    fn a_patch_is_unused_unless_the_jvm_has_loaded_it() {
        let queue = "org/apache/kafka/queue/KafkaEventQueue.class";
        let patches = ["kafka/A.class", "kafka/A$1.class", "kafka/B.class", "c.jar", "d.jar", queue];
        let jars = Jars { patches: patches.map(str::to_owned).into(), ..Jars::default() };
        let log = format!("kafka.A source: file:/p/\nkafka.C source: file:/c.jar\n{} source: file:/h/", REPLACED[0]);
        assert_eq!(jars.unused_patches(&log), ["kafka/B.class", "d.jar", queue]);
    }

    #[test]
    fn another_release_and_a_damaged_jar_are_refused() {
        let root = tempfile::tempdir().unwrap();
        assert!(refusal(&[release(root.path(), "", "4.40.0")]).contains("has Kafka 4.40.0"));
        create(root.path().join("fix.jar"), "<html>");
        assert!(
            refusal(&[root.path().join("fix.jar"), release(root.path(), "", "4.4.0")]).contains("fix.jar is damaged")
        );
    }
}
