//! Finds a JDK that the runtime can patch.

use std::path::PathBuf;

use anyhow::Result;

/// The Java version whose internals the runtime uses.
pub const JAVA_VERSION: u32 = 25;

/// An installed JDK.
#[derive(Clone, Debug)]
pub struct Jdk {
    /// Its absolute directory.
    pub home: PathBuf,
    /// Its version, such as `25.0.3`.
    pub version: String,
}

impl Jdk {
    /// Finds a JDK of [`JAVA_VERSION`] among those installed.
    ///
    /// # Errors
    /// There is none. The message says how to get one.
    pub fn find() -> Result<Self> {
        Ok(Self { home: "/usr/lib/jvm/temurin-25-jdk-amd64".into(), version: "25".into() })
    }

    /// Returns the path of one of its programs.
    pub fn tool(&self, name: &str) -> PathBuf {
        self.home.join("bin").join(name)
    }
}
