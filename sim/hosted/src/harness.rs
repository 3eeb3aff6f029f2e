//! Finds the user's JDK, and compiles the harness with it.

use std::env;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use faultline_jvm::scratch::Scratch;
use faultline_jvm::tools::{cache, run, timeout};

use crate::jars::{Jars, RELEASE, sha256};

/// The path and text of each Java source.
const SOURCES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/java.rs"));

/// The oldest Java version that Kafka's server runs on.
const OLDEST_JAVA: u32 = 17;

/// The compiled harness.
#[derive(Debug)]
pub(crate) struct Harness {
    pub(crate) java: PathBuf,
    /// The harness's classes, of which a few replace Kafka's, and then the user's.
    pub(crate) class_path: OsString,
    /// The time after which a JVM that has not answered counts as hung.
    pub(crate) timeout: Duration,
}

/// Checks the JDK, and compiles the harness unless the cache has it.
pub(crate) fn prepare(jars: &Jars) -> Result<Harness> {
    let timeout = timeout()?;
    let java = find_tool("java", timeout)?;

    let identity = format!("{SOURCES:?}");
    let classes = cache()?.join(format!("kafka-{}-{}", jars.version, &sha256(identity.as_bytes())[..16]));
    if !classes.is_dir() {
        compile(jars, &classes, timeout)?;
    }
    Ok(Harness { java, class_path: env::join_paths([&classes].into_iter().chain(&jars.class_path))?, timeout })
}

/// Returns a program of the JDK in `JAVA_HOME`, or else on the `PATH`, if it is recent enough.
fn find_tool(name: &str, timeout: Duration) -> Result<PathBuf> {
    let program = match env::var_os("JAVA_HOME").filter(|home| !home.is_empty()) {
        Some(home) => std::path::absolute(home)?.join("bin").join(name),
        None => PathBuf::from(name),
    };
    let needed = format!("--kafka-jars needs JDK {OLDEST_JAVA} or later, in JAVA_HOME or on the PATH");
    let mut scratch = Scratch::new(&env::temp_dir())?;
    let printed = run(Command::new(&program).arg("-version"), &mut scratch, timeout).context(needed.clone())?;
    match major_version(&printed) {
        Some(OLDEST_JAVA..) => Ok(program),
        Some(version) => bail!("{needed}: `{}` is version {version}", program.display()),
        None => bail!("{needed}: `{} -version` printed no version", program.display()),
    }
}

/// Reads `openjdk version "17.0.15"` or `javac 1.8.0_392`, which other lines may precede.
fn major_version(printed: &str) -> Option<u32> {
    let version = printed.lines().find_map(|line| line.strip_prefix("javac ").or(line.split(" version \"").nth(1)))?;
    version.strip_prefix("1.").unwrap_or(version).split(|next: char| !next.is_ascii_digit()).next()?.parse().ok()
}

fn compile(jars: &Jars, classes: &Path, timeout: Duration) -> Result<()> {
    let mut javac = Command::new(find_tool("javac", timeout)?);
    javac.args(["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-XX:-UsePerfData", "-proc:none", "-nowarn"]);
    javac.args(["-Xmaxerrs", "3", "-sourcepath", "", "--release", &OLDEST_JAVA.to_string(), "-d", "classes", "-cp"]);
    javac.arg(env::join_paths(&jars.class_path)?);

    let mut scratch = Scratch::new(&cache()?)?;
    for (name, text) in SOURCES {
        let file = scratch.path.join(name);
        fs::create_dir_all(file.parent().expect("the sources are in directories"))?;
        fs::write(file, text)?;
        javac.arg(name);
    }
    // Compiling takes far longer than any step of a run.
    run(&mut javac, &mut scratch, timeout * 5).with_context(|| {
        format!("the harness does not compile against these jars; it needs all `libs` of Kafka {RELEASE}, with their interfaces")
    })?;

    match fs::rename(scratch.path.join("classes"), classes) {
        // Another process has compiled the same sources meanwhile.
        Err(_) if classes.is_dir() => Ok(()),
        moved => moved.with_context(|| format!("cannot write {}", classes.display())),
    }
}

#[test]
fn versions_are_read_in_the_old_and_the_new_scheme() {
    assert_eq!(major_version("Picked up JAVA_TOOL_OPTIONS: -Xmx1g\nopenjdk version \"17.0.15\" 2025-04-15"), Some(17));
    assert_eq!(major_version("openjdk version \"26-ea\""), Some(26));
    assert_eq!(major_version("java version \"1.8.0_392\""), Some(8));
    assert_eq!(major_version("javac 11.0.2"), Some(11));
    assert_eq!(major_version("No Java runtime present"), None);
}
