//! The names of builds, as replay files and campaign directories store them.

const FIRST_RELEASE: &str = "35fe9e5";
const SECOND_RELEASE: &str = "6c528cb";
const THIRD_RELEASE: &str = "83fc46e";

/// Returns the commit of a build such as `faultline 0.1.0 (83fc46e)`.
fn commit(build: &str) -> Option<&str> {
    let (_, named) = build.split_once('(')?;
    match named.split([',', ')']).next()? {
        // The first release stored its profile instead of its commit.
        "with assertions" | "without assertions" => Some(FIRST_RELEASE),
        commit => (commit.len() >= 7 && commit.chars().all(|c| c.is_ascii_hexdigit())).then_some(commit),
    }
}

/// Returns the name of a build, with its commit if that is known.
pub fn name(build: &str) -> String {
    match commit(build).filter(|commit| !build.contains(commit)) {
        Some(commit) => format!("{build}, commit {commit}"),
        None => build.to_owned(),
    }
}

/// Returns the commit that gives this build; `None` if it is unknown or the build had uncommitted changes.
pub(super) fn exact_commit(build: &str) -> Option<&str> {
    commit(build).filter(|_| !build.ends_with(", changed)"))
}

/// Returns whether a build is the release that had gates, but none on reads and duplicates.
pub fn has_only_first_gates(build: &str) -> bool {
    commit(build).is_some_and(|commit| commit.starts_with(THIRD_RELEASE))
}

/// Returns whether a build gives a campaign no fault budget by default, and so lacks `--fault-budget none`.
pub fn lacks_default_budget(build: &str) -> bool {
    build.starts_with("faultline 0.1.")
}

/// Returns whether this is one of the first two releases. They have no `--set` for scenarios, no `--steady` and no CI
/// gates, and their campaigns do not store their command.
pub fn is_early_release(build: &str) -> bool {
    matches!(commit(build), Some(FIRST_RELEASE | SECOND_RELEASE))
}

#[test]
fn only_a_build_of_committed_sources_can_be_checked_out() {
    assert_eq!(exact_commit("faultline 0.1.0 (83fc46e)"), Some("83fc46e"));
    assert_eq!(exact_commit("faultline 0.1.0 (with assertions)"), Some("35fe9e5"));
    assert_eq!(exact_commit("faultline 0.1.0 (83fc46e, changed)"), None);
    assert_eq!(exact_commit("faultline 0.1.0"), None);
}
