//! Lists the Java sources that the program carries. `faultline-jvm` uses this script too.

use std::error::Error;
use std::fmt::Write;
use std::fs;
use std::path::PathBuf;

fn main() -> Result<(), Box<dyn Error>> {
    for root in ["java", "deployer"] {
        if fs::exists(root)? {
            list_sources(root)?;
        }
    }
    Ok(())
}

/// Writes `ROOT.rs`, which has the path and text of each source below `root`.
fn list_sources(root: &str) -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={root}");
    let mut pending = vec![PathBuf::from(root)];
    let mut files = Vec::new();
    while let Some(path) = pending.pop() {
        if path.is_dir() {
            for entry in fs::read_dir(path)? {
                pending.push(entry?.path());
            }
        } else if path.extension().is_some_and(|extension| extension == "java") {
            files.push(path);
        }
    }
    files.sort();

    let mut list = String::new();
    for file in files {
        writeln!(list, r#"({file:?}, include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/", {file:?}))),"#)?;
    }
    let out = PathBuf::from(std::env::var_os("OUT_DIR").ok_or("cargo sets OUT_DIR")?);
    Ok(fs::write(out.join(format!("{root}.rs")), format!("&[{list}]"))?)
}
