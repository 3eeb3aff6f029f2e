//! Importing Helm charts and other directories. A stub replaces `helm`.

#![cfg(unix)]

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Output};

/// A `helm` stub that logs its arguments and prints a `StatefulSet` with the replica count of the last values file.
const HELM: &str = r#"#!/bin/sh
echo "$@" >> asked
[ -e broken ] && { echo "Error: missing in charts/ directory: common" >&2; exit 1; }
count=$(cat own/values.yaml prod.yaml | sed -n 's/^replicas: //p' | sed -n "$(($# > 4 ? 2 : 1))p")
printf 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: kafka}\nspec:\n  replicas: %s\n' "$count"
printf '  template: {spec: {containers: [{image: "apache/kafka:3.7.0", env: [{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "$V"}]}]}}\n'
"#;

fn import(folder: &Path, path: &str, files: &[&str]) -> Output {
    let mut sim = Command::new(env!("CARGO_BIN_EXE_sim"));
    sim.current_dir(folder).env("PATH", path).arg("import").args(files).output().expect("the binary runs")
}

#[test]
fn a_chart_is_rendered_by_helm() {
    let folder = tempfile::tempdir().expect("a temporary directory can be created");
    let folder = folder.path();
    let write = |name: &str, text: &str| {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().expect("the path has a parent")).expect("a directory can be created");
        fs::write(path, text).expect("a file can be written");
    };
    write("own/Chart.yaml", "apiVersion: v2\nname: own\n");
    write("own/values.yaml", "replicas: 2\n");
    write("prod.yaml", "replicas: 4\n");
    write("own/templates/set.yaml", "apiVersion: apps/v1\nkind: StatefulSet\nspec: {{ .Values }}\n");
    write("own/templates/space.yaml", "kind: Namespace\n");
    write("bin/helm", HELM);
    fs::set_permissions(folder.join("bin/helm"), fs::Permissions::from_mode(0o755)).expect("permissions can be set");
    let path = format!("{}/bin:/usr/bin:/bin", folder.display());
    let brokers = |files: &[&str]| {
        let output = import(folder, &path, files);
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(output.status.success(), "{files:?}: {}", String::from_utf8_lossy(&output.stderr));
        text.lines().filter(|line| line.trim_start().starts_with("kafka-")).count()
    };
    for files in [&["own"][..], &["own/Chart.yaml"], &["own/values.yaml"], &["own/templates/*"]] {
        assert_eq!(brokers(files), 2, "{files:?}");
    }
    assert_eq!(brokers(&["own", "prod.yaml"]), 4);
    let asked = fs::read_to_string(folder.join("asked")).expect("helm was called");
    assert_eq!(asked.lines().last(), Some("template own own --values prod.yaml --skip-tests"));

    // One chart's values do not apply to another.
    write("other/Chart.yaml", "apiVersion: v2\nname: other\n");
    write("other/values.yaml", "replicas: 1\n");
    write("other/templates/set.yaml", "apiVersion: apps/v1\nkind: StatefulSet\nspec: {{ .Values }}\n");
    import(folder, &path, &["own/values.yaml", "other/values.yaml"]);
    let asked = fs::read_to_string(folder.join("asked")).expect("helm was called");
    assert!(asked.ends_with("template own own --skip-tests\ntemplate other other --skip-tests\n"), "{asked}");

    write("broken", "");
    let refused = String::from_utf8_lossy(&import(folder, &path, &["own"]).stderr).into_owned();
    assert!(refused.contains("own: `helm template own own` failed: Error: missing in charts/"), "{refused}");
    let missing = String::from_utf8_lossy(&import(folder, "/nowhere", &["own"]).stderr).into_owned();
    assert!(missing.contains("own: a Helm chart must be rendered first: install `helm`"), "{missing}");
    let template =
        String::from_utf8_lossy(&import(folder, "/nowhere", &["own/templates/set.yaml"]).stderr).into_owned();
    assert!(template.contains("own/templates/set.yaml:1: this is a Helm template, not YAML"), "{template}");
}

#[test]
fn a_directory_is_imported_as_the_files_in_it() {
    let folder = tempfile::tempdir().expect("a temporary directory can be created");
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("a file can be written");
    let refused = import(folder.path(), "/nowhere", &["."]);
    assert!(
        String::from_utf8_lossy(&refused.stderr).contains(".: no file in this directory configures"),
        "{refused:?}"
    );
    write("notes.txt", "broker.id=9\n");
    write("log4j.properties", "log4j.rootLogger=INFO\n");
    write("one.properties", "broker.id=1\nlisteners=PLAINTEXT://a:9092\nzookeeper.connect=zk:2181\n");
    write("two.properties", "broker.id=2\nlisteners=PLAINTEXT://b:9092\nzookeeper.connect=zk:2181\n");
    let text = |output: &Output| String::from_utf8_lossy(&output.stdout).into_owned();
    let both = text(&import(folder.path(), "/nowhere", &["."]));
    assert!(both.contains("host: a") && both.contains("host: b"), "{both}");
    write("compose.yaml", "services: {kafka: {image: 'apache/kafka:3.7.0'}}\n");
    assert!(text(&import(folder.path(), "/nowhere", &["."])).contains("host: kafka"));
    write("compose.yaml", "services: {kafka: {image: 'apache/kafka:${TAG}'}}\n");
    write("prod.env", "TAG=3.8.1\n");
    assert!(text(&import(folder.path(), "/nowhere", &[".", "prod.env"])).contains("Kafka 3.8.1 with"));
}

#[test]
fn values_of_a_vendored_chart_need_no_helm() {
    let folder = tempfile::tempdir().expect("a temporary directory can be created");
    fs::write(folder.path().join("Chart.yaml"), "apiVersion: v2\nname: all\n").expect("a file can be written");
    let values = "kafka:\n  replicaCount: 3\n  zookeeper: {replicaCount: 1}\n";
    fs::write(folder.path().join("values.yaml"), values).expect("a file can be written");
    fs::create_dir_all(folder.path().join("charts/kafka")).expect("a directory can be created");
    fs::write(folder.path().join("charts/kafka/Chart.yaml"), "name: kafka\n").expect("a file can be written");
    for files in [&["."][..], &["values.yaml", "charts/kafka"]] {
        let output = import(folder.path(), "/nowhere", files);
        assert!(String::from_utf8_lossy(&output.stdout).contains("kafka-2:"), "{output:?}");
    }
}
