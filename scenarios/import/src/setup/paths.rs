//! Heuristics for paths on a host. A file may have several paths, because of symbolic links and unknown variables.

use faultline_shell::glob;

use super::doubts;

/// Words in the names of variables that hold the path of something other than a server's configuration.
const OTHER_FILES: &[&str] = &["log", "pid", "lock", "jaas", "service", "unit", "profile", "myid", "hosts"];
/// Words in file names that mark a backup or a template.
const SPARE: &[&str] =
    &["bak", "backup", "orig", "original", "old", "tmp", "template", "tpl", "j2", "sample", "example", "default"];

/// Returns the base name of a path.
pub(crate) fn name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Returns whether a file is in the directory in which Kafka ships its KRaft configuration.
pub(super) fn is_kraft_config(path: &str) -> bool {
    path.rsplit('/').nth(1) == Some("kraft")
}

/// Returns whether a file is named like the configuration of a broker or ZooKeeper server.
pub(crate) fn is_configuration(path: &str) -> bool {
    let name = name(path);
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    has(&[".properties", ".cfg"])
        && has(&["server", "broker", "controller", "kafka", "kraft", "node", "zoo", "zk"])
        && !has(&["log4j", "client", "rest", "connect", "ksql", "exporter", "producer", "consumer", "meta."])
}

/// Returns whether a file is a backup or a template.
pub(super) fn is_backup_or_template(path: &str) -> bool {
    name(path).split(|c: char| !c.is_ascii_alphanumeric()).any(|word| SPARE.contains(&word))
}

/// Resolves a path against a directory, and removes `.` and `..`.
pub(crate) fn within(dir: &str, path: &str) -> String {
    let whole =
        if path.starts_with(['/', '~', '$']) || dir.is_empty() { path.to_owned() } else { format!("{dir}/{path}") };
    let mut parts: Vec<&str> = Vec::new();
    for part in whole.split('/').filter(|part| !matches!(*part, "" | ".")) {
        if parts.pop_if(|last| part == ".." && *last != "..").is_none() {
            parts.push(part);
        }
    }
    format!("{}{}", if whole.starts_with('/') { "/" } else { "" }, parts.join("/"))
}

/// Returns the number of trailing components that two paths share, if they may refer to the same file.
pub(super) fn common_suffix_len(a: &str, b: &str) -> Option<usize> {
    let pairs = || a.rsplit('/').zip(b.rsplit('/'));
    let is_as_deep = a.split('/').count() == b.split('/').count();
    // `kafka` may be a link to `kafka_2.13-3.6.1`, but `node1` is not `node2`.
    let is_plain = |part: &str| !part.contains(['$', '{', '.', '~', '*']);
    let letters = |part: &str| part.replace(|c: char| c.is_ascii_digit(), "");
    let is_other = |(a, b): (&str, &str)| a != b && is_plain(a) && is_plain(b) && letters(a) == letters(b);
    let differing: Vec<(&str, &str)> = pairs().filter(|(a, b)| a != b).collect();
    let is_sibling = is_as_deep && matches!(differing[..], [(a, b)] if is_plain(a) && is_plain(b));
    let may_be =
        name(a) == name(b) && is_kraft_config(a) == is_kraft_config(b) && !is_sibling && !pairs().any(is_other);
    may_be.then(|| pairs().take_while(|(a, b)| a == b).count())
}

/// Returns whether a file's name is a pattern or has a part that only the real host knows.
pub(super) fn is_uncertain(path: &str) -> bool {
    let name = name(path).to_lowercase();
    name.contains(['$', '*', '?', '[']) && !OTHER_FILES.iter().any(|word| name.contains(word))
}

/// Returns whether a path with wildcards or placeholders may refer to the file at `path`.
pub(super) fn may_be(pattern: &str, path: &str) -> bool {
    let pattern = doubts::as_glob(pattern);
    let beside = format!("{}{}", pattern.strip_suffix(name(&pattern)).unwrap_or_default(), name(path));
    let is_in_directory = !pattern.starts_with('/')
        || !path.starts_with('/')
        || glob::matches(&pattern, path)
        || common_suffix_len(&beside, path).is_some_and(|shared| shared > 1);
    is_in_directory && glob::matches(name(&pattern), name(path))
}

/// Returns whether a file is in a directory in which Kafka or ZooKeeper may have been installed with it.
pub(super) fn is_in_installation(path: &str) -> bool {
    let dir = path.rsplit('/').nth(1).unwrap_or("config");
    ["conf", "kraft", "kafka", "zookeeper", "etc", "$"].iter().any(|word| dir.contains(word))
}

/// Returns whether two paths with the same name are written out in full and differ in more than a link to the
/// installation would explain.
pub(super) fn are_far_apart(a: &str, b: &str) -> bool {
    let is_whole = |path: &str| path.starts_with('/') && !path.contains(['$', '*']);
    let is_in_config = |path: &str| path.rsplit('/').skip(1).take(2).any(|dir| matches!(dir, "config" | "conf"));
    a != b && is_whole(a) && is_whole(b) && !(is_in_config(a) && common_suffix_len(a, b).is_some_and(|it| it > 1))
}

#[test]
fn one_file_may_have_several_paths() {
    assert_eq!(within("/opt/kafka/bin", "../config/./a"), "/opt/kafka/config/a");
    for (a, b, expected) in [
        ("/opt/kafka/config/a", "/opt/kafka_2.13-3.6.1/config/a", Some(2)),
        ("${HOME}/config/a", "/opt/kafka/config/a", Some(2)),
        ("/srv/east/config/a", "/srv/west/config/a", None),
        ("node1/config/a", "/srv/node2/config/a", None),
        ("config/kraft/a", "/opt/config/a", None),
    ] {
        assert_eq!(common_suffix_len(a, b), expected, "{a} {b}");
    }
}
