//! Formats commands that can be pasted into a shell.

use std::borrow::Cow;
use std::env;

use faultline_run::guests::is_installed;

use crate::hosted;

const SIM: &str = "sim";

/// Joins words with shell quoting.
pub fn quoted<W: AsRef<str>>(words: impl IntoIterator<Item = W>) -> String {
    let quote = |word: W| {
        // Quoting fails only for a NUL byte, which no argument contains.
        shlex::try_quote(word.as_ref()).map_or_else(|_| word.as_ref().to_owned(), Cow::into_owned)
    };
    words.into_iter().map(quote).collect::<Vec<_>>().join(" ")
}

/// Returns a command line that runs this program with the given arguments, and with the same Kafka jars.
pub fn command<W: AsRef<str>>(words: impl IntoIterator<Item = W>) -> String {
    let given = Vec::from_iter(words);
    let mut words: Vec<&str> = given.iter().map(AsRef::as_ref).collect();
    if words.first().is_some_and(|name| hosted::COMMANDS.contains(name)) && !words.contains(&hosted::FLAG) {
        words.extend(hosted::flags());
    }
    format!("{} {}", program(), quoted(words))
}

/// Returns how this program was invoked: its name or path, or `cargo run` in a checkout.
pub fn program() -> String {
    // `cargo run` sets this variable to the package that it runs.
    let package = env::var_os("CARGO_PKG_NAME").and_then(|package| package.into_string().ok());
    if let Some(package) = package.filter(|package| is_main_binary_of(package)) {
        let release = if cfg!(debug_assertions) { "" } else { " --release" };
        return format!("cargo run{release} -p {package} --");
    }
    quoted(env::args_os().next().map(|called| called.to_string_lossy().into_owned()).or_else(|| Some(SIM.to_owned())))
}

/// Returns whether `cargo run -p PACKAGE` starts this program.
fn is_main_binary_of(package: &str) -> bool {
    if is_installed() {
        env::current_exe().is_ok_and(|path| path.file_stem().is_some_and(|name| name == package))
    } else {
        package == SIM
    }
}

/// Returns the name of this program for messages that mention a command. `sim` cannot run guests, so an executable that
/// contains some names itself.
pub fn name() -> String {
    if is_installed() { program() } else { SIM.to_owned() }
}

#[test]
fn words_with_spaces_and_patterns_are_quoted_and_others_are_not() {
    assert_eq!(quoted(["run", "my cluster.yaml", "--seed", "1"]), "run 'my cluster.yaml' --seed 1");
    assert_eq!(quoted(["conf/broker-*.properties"]), "'conf/broker-*.properties'");
    assert_eq!(shlex::split(&quoted(["it's", "$HOME", ""])), Some(vec!["it's".into(), "$HOME".into(), String::new()]));
}
