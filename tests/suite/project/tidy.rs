//! The rules of `ARCHITECTURE.md` that the compiler does not enforce.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use faultline_types::observation::FaultClass;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the suite is in the workspace").to_owned()
}

fn rust_files(directory: &Path, into: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(directory).expect("the workspace can be read") {
        let path = entry.expect("the workspace can be read").path();
        if path.is_dir() && !path.ends_with("target") {
            rust_files(&path, into);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            into.push(path);
        }
    }
}

fn crate_files(name: &str) -> Vec<(PathBuf, String)> {
    let mut files = Vec::new();
    rust_files(&root().join(name), &mut files);
    assert!(!files.is_empty(), "{name} has no source");
    files.into_iter().map(|path| (path.clone(), fs::read_to_string(path).expect("source is text"))).collect()
}

fn cargo_tree(flags: &[&str]) -> String {
    let mut tree = Command::new(env!("CARGO"));
    tree.current_dir(root()).args(["tree", "--offline", "--prefix=none"]).args(flags);
    let output = tree.output().expect("cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("cargo prints text")
}

/// Returns the packages that `cargo tree -p PACKAGE FLAGS` lists, without the package itself.
fn dependencies(package: &str, flags: &[&str]) -> Vec<String> {
    let lines = cargo_tree(&[&["--edges=normal", "-p", package], flags].concat());
    let names: Vec<String> = lines.lines().skip(1).filter_map(|line| line.split(' ').next()).map(Into::into).collect();
    assert!(!names.is_empty(), "cargo lists no dependency of {package}");
    names
}

#[track_caller]
fn assert_independent(package: &str, flags: &[&str], forbidden: &[&str]) {
    let mut found = dependencies(package, flags);
    found.retain(|name| forbidden.contains(&name.as_str()));
    assert!(found.is_empty(), "{package} must not depend on {found:?}");
}

/// These crates serve real hosts too, so they must work from observations alone.
#[test]
fn checkers_and_analysis_depend_on_neither_the_engine_nor_the_models() {
    for package in ["faultline-invariants", "faultline-analysis", "faultline-record", "faultline-bridge"] {
        assert_independent(package, &[], &["faultline-engine", "faultline-cluster"]);
    }
}

#[test]
fn the_engine_and_the_models_are_independent() {
    assert_independent("faultline-engine", &[], &["faultline-cluster", "faultline-scenario"]);
    assert_independent("faultline-cluster", &[], &["faultline-engine", "faultline-invariants", "faultline-scenario"]);
}

#[test]
fn the_library_without_default_features_builds_no_importer_bridge_or_template_engine() {
    let optional =
        ["faultline-import", "faultline-experiments", "faultline-bridge", "faultline-cli", "minijinja", "clap"];
    assert_independent("sim", &["--no-default-features"], &optional);
    let all = dependencies("sim", &[]);
    assert!(optional.iter().all(|name| all.iter().any(|it| it == name)), "a crate was renamed: {all:?}");
}

/// They would lengthen the first build, and `cargo install --git` does not enable tokio's unstable API.
#[test]
fn sim_builds_neither_guests_nor_their_libraries() {
    assert_independent("sim", &["--all-features"], &["faultline-guest", "axum", "tonic", "openraft", "turmoil"]);
}

/// Otherwise `cargo test` compiles again what `cargo run -p sim` has compiled, and tests a program that users do not get.
#[test]
fn the_tests_use_each_library_with_the_features_that_sim_uses() {
    let packages = |flags: &[&str]| -> BTreeSet<String> {
        let lines = cargo_tree(&[flags, &["--format={p} {f}"]].concat());
        lines.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    };
    let of_tests = packages(&["--edges=normal,build,dev"]);
    let mut changed = packages(&["--edges=normal,build", "-p", "sim"]);
    assert!(changed.len() > 100, "{changed:?}");
    changed.retain(|package| !of_tests.contains(package));
    assert!(changed.is_empty(), "a default member enables more features of {changed:#?}");
}

#[test]
fn the_deterministic_core_uses_no_logging_and_no_threads() {
    for name in ["types", "cluster", "invariants", "scenario", "analysis", "engine", "run"] {
        assert_independent(&format!("faultline-{name}"), &["--depth=1"], &["tracing", "rayon"]);
    }
}

#[test]
fn the_deterministic_core_has_no_clock_io_floating_point_or_unordered_map() {
    let banned = ["HashMap", "HashSet", "SystemTime", "std::thread", "std::time", "std::fs", "std::net", "f64", "f32"];
    let mut found = Vec::new();
    for name in
        ["models", "scenarios/core", "scenarios/hosts", "scenarios/experiments", "scenarios/import", "sim/engine"]
    {
        for (path, text) in crate_files(name) {
            for (number, line) in text.lines().enumerate() {
                let code = line.split("//").next().unwrap_or_default();
                if let Some(word) = banned.iter().find(|word| code.contains(*word)) {
                    found.push(format!("{}:{}: {word}", path.display(), number + 1));
                }
            }
        }
    }
    assert_eq!(found, Vec::<String>::new());
}

#[test]
fn no_reader_of_observations_compares_the_word_of_a_fault() {
    let mut found = Vec::new();
    for name in ["models/invariants", "replay/analysis", "sim/report"] {
        for (path, text) in crate_files(name) {
            for (number, line) in text.lines().enumerate() {
                let pieces = Vec::from_iter(line.split('"').map(str::trim));
                for literal in pieces.windows(3).step_by(2) {
                    let is_compared = ["==", "!=", "|", "&["].iter().any(|sign| literal[0].ends_with(sign))
                        || ["=>", "|"].iter().any(|sign| literal[2].starts_with(sign));
                    if is_compared && FaultClass::of(literal[1]) != FaultClass::Unknown {
                        found.push(format!("{}:{}: {}", path.display(), number + 1, literal[1]));
                    }
                }
            }
        }
    }
    assert_eq!(found, Vec::<String>::new(), "compare the fault's class instead");
}

#[test]
fn the_dist_profile_inherits_no_optimisation_for_size() {
    let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let packages = |profile: &str, levels: &[&str]| -> BTreeSet<&str> {
        let header = format!("[profile.{profile}.package]");
        let lines =
            manifest.lines().skip_while(|line| *line != header).skip(1).take_while(|line| !line.starts_with('['));
        let overrides = lines.filter_map(|line| line.split_once(".opt-level = "));
        overrides.filter(|(_, level)| levels.contains(level)).map(|(name, _)| name).collect()
    };
    let small = packages("release", &["\"s\"", "\"z\""]);
    assert!(!small.is_empty());
    assert_eq!(small, packages("dist", &["3"]));
}
