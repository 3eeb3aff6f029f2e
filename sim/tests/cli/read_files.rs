//! No output replaces a file that a search, an importer, Helm or Kustomize has read. The file system's access times
//! name those files, so the check does not depend on the program's own list.

use std::fs::{self, File, FileTimes};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Output;
use std::time::UNIX_EPOCH;

use clap::CommandFactory;

use crate::common::{all_output, assert_exit, assert_refused, command, skipped, test_dir, write};

const KAFKA: &str = "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: shop}\n\
                     spec: {kafka: {replicas: 3}, zookeeper: {replicas: 3}}\n";
const BROKER: &str = "broker.id=1\nlisteners=PLAINTEXT://k1:9092\nzookeeper.connect=k1:2181\n";
/// Stands in for Helm and Kustomize. It reads all files of the sample, so each must be one that the real tool reads.
const TOOL: &str =
    "#!/bin/sh\nfind -L .. -path ../bin -prune -o -type f -exec cat {} + >/dev/null\ncat ../bin/rendered\n";

/// Each command that imports a cluster and writes a file, with its arguments and its output options.
const OUTPUTS: [(&str, &str, &str); 11] = [
    ("import", "", "out"),
    ("scenarios import", "", "out"),
    ("run", "--duration 2s --rate 1", "record result"),
    ("report", "--duration 2s --rate 1", "out"),
    ("audit", "--seeds 1 --goal-only --survive broker-killed", "page out"),
    ("fuzz", "--fault-budget none --seeds 0..1", "json junit"),
    ("survey", "--seeds 0..1 --duration 2s --rate 1", "json junit"),
    ("compare", "--vary linger.ms=1,2 --seeds 0..1 --duration 2s --rate 1", "page"),
    ("outcomes", "--seeds 0..1 --cut 5s", "page"),
    ("dr", "--seeds 0..1", "page"),
    ("serve", "--no-faults", "record result addresses"),
];

/// Samples beyond those in `data`, as files next to or in the working directory `work`.
const SAMPLES: [&[(&str, &str)]; 3] = [
    &[
        ("work/server.properties", BROKER),
        ("work/create-topics.sh", "#!/bin/sh\nkafka-topics.sh --create --topic a --replication-factor 1\n"),
        ("work/notes.txt", "unrelated\n"),
        ("work/package.json", "{\"type\": \"module\"}\n"),
        ("work/reassign.json", "{\"version\":1,\"partitions\":[]}\n"),
        ("work/drill.yaml", "name: drill\nbase: stretch-cluster\n"),
        ("work/src/Main.java", "class Main {}\n"),
    ],
    &[
        ("work/Chart.yaml", "apiVersion: v2\nname: own\n"),
        ("work/values.yaml", "replicas: 3\n"),
        ("work/values.schema.json", "{}\n"),
        ("work/.helmignore", "*.bak\n"),
        ("work/templates/kafka.yaml", KAFKA),
        ("work/templates/_helpers.tpl", "{{- define \"a\" }}{{ end }}\n"),
        ("work/templates/NOTES.md", "Installed.\n"),
        ("work/files/log4j.xml", "<log4j/>\n"),
        ("work/charts/common/templates/_names.inc", "{{- define \"b\" }}{{ end }}\n"),
        ("linked/rules.csv", "a,b\n"),
    ],
    &[
        (
            "work/kustomization.yaml",
            "resources: [kafka.yaml, ../base]\nnamePrefix: a\npatches: [{path: size.patch}]\n\
             configMapGenerator: [{name: a, files: [key=jmx.xml], envs: [vars.list]}]\n",
        ),
        ("work/kafka.yaml", KAFKA),
        ("work/size.patch", "[]\n"),
        ("work/jmx.xml", "<jmx/>\n"),
        ("work/vars.list", "A=1\n"),
        ("base/kustomization.yaml", "resources: [space.manifest]\nopenapi: {path: schema.json}\n"),
        ("base/space.manifest", "kind: Namespace\n"),
        ("base/schema.json", "{}\n"),
    ],
];

/// Returns the regular files below a directory, without following links.
fn files(dir: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).unwrap().map(Result::unwrap) {
        if entry.file_type().unwrap().is_dir() {
            found.extend(files(&entry.path()));
        } else if entry.file_type().unwrap().is_file() {
            found.push(entry.path());
        }
    }
    found.sort();
    found
}

/// Returns the files below `dir` that `action` reads; none if the file system keeps no access times.
pub(super) fn read_by(dir: &Path, action: impl FnOnce()) -> Vec<PathBuf> {
    let mut all = files(dir);
    for path in &all {
        File::open(path).unwrap().set_times(FileTimes::new().set_accessed(UNIX_EPOCH)).unwrap();
    }
    action();
    all.retain(|path| path.metadata().is_ok_and(|file| file.atime() != 0));
    all
}

struct Sample(tempfile::TempDir);

impl Sample {
    fn new(contents: &[(&str, &str)]) -> Self {
        let sample = Self(test_dir());
        let root = sample.0.path();
        write(root, "bin/rendered", KAFKA);
        for tool in ["bin/helm", "bin/kustomize"] {
            write(root, tool, TOOL);
            fs::set_permissions(root.join(tool), fs::Permissions::from_mode(0o755)).unwrap();
        }
        for (name, text) in contents {
            write(root, name, text);
        }
        if root.join("linked").exists() {
            symlink("../linked", root.join("work/shared")).unwrap();
        }
        sample
    }

    fn copy_of(dir: &Path) -> Self {
        let sample = Self::new(&[]);
        for path in files(dir) {
            let name = Path::new("work").join(path.strip_prefix(dir).unwrap());
            write(sample.0.path(), name.to_str().unwrap(), fs::read(&path).unwrap());
        }
        sample
    }

    fn sim(&self, name: &str, arguments: &str) -> Output {
        let root = self.0.path();
        let mut sim = command(&root.join("work"));
        sim.env("PATH", format!("{}/bin:/usr/bin:/bin", root.display()));
        let application = if name == "serve" { "-- true" } else { "" };
        sim.args(format!("{name} --cluster . {arguments} {application}").split_whitespace()).output().unwrap()
    }
}

fn outputs() -> Vec<(&'static str, String)> {
    let mut all = Vec::new();
    for (name, arguments, options) in OUTPUTS {
        all.extend(options.split(' ').map(|option| (name, format!("{arguments} --{option}"))));
    }
    all
}

#[test]
fn the_table_has_every_command_that_imports_a_cluster() {
    for command in sim::cli::args::Cli::command().get_subcommands() {
        let name = command.get_name();
        let imports = command.get_arguments().any(|option| option.get_id() == "server_properties");
        // `sim explain` writes no file.
        assert_eq!(imports && name != "explain", OUTPUTS.iter().any(|row| row.0 == name), "{name}");
    }
}

#[test]
fn no_output_replaces_a_file_that_an_import_has_read() {
    let mut samples = Vec::from(SAMPLES.map(Sample::new));
    for group in ["imports", "repositories"] {
        let group = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data").join(group);
        let mut dirs = Vec::from_iter(fs::read_dir(group).unwrap().map(|entry| entry.unwrap().path()));
        dirs.sort();
        samples.extend(dirs.iter().filter(|dir| dir.is_dir()).map(|dir| Sample::copy_of(dir)));
    }

    // Outside the sweeps, the files take turns with the outputs and the kinds of link.
    let outputs = outputs();
    let mut turns = outputs.iter().cycle().enumerate();
    for (number, sample) in samples.iter().enumerate() {
        let root = sample.0.path();
        let mut imports = false;
        let mut read = read_by(root, || imports = sample.sim("import", "").status.success());
        read.retain(|path| !path.starts_with(root.join("bin")));
        if number == 0 && read.is_empty() {
            return skipped("the file system keeps no access times");
        }
        assert!(SAMPLES.get(number).is_none_or(|files| imports && read.len() == files.len()), "{read:?}");

        for path in read {
            let before = fs::read(&path).unwrap();
            for (turn, (name, arguments)) in turns.by_ref().take(sweeps::either(1, outputs.len())) {
                let link = root.join(format!("bin/link-{turn}"));
                let spelling = match turn % 3 {
                    0 => symlink(&path, &link).map(|()| &link).unwrap(),
                    1 => fs::hard_link(&path, &link).map(|()| &link).unwrap(),
                    _ => &path,
                };
                let output = sample.sim(name, &format!("{arguments} {}", spelling.display()));
                let case = format!("{name} {arguments} {}: {}", path.display(), all_output(&output));
                assert!(fs::read(spelling).unwrap() == before, "{case}");
                if imports {
                    assert!(output.status.code() == Some(2) && case.contains("would overwrite the"), "{case}");
                }
            }
        }
    }
}

#[test]
fn every_output_in_a_searched_directory_can_be_replaced_and_is_not_imported() {
    let sample = Sample::new(&[("work/server.properties", BROKER), ("work/empty.json", "")]);
    // The comments count the unrelated files.
    let import = || assert_exit(&sample.sim("import", ""), 0).split_once("\nname: ").unwrap().1.to_owned();
    let imported = import();
    assert_exit(&sample.sim("import", "--out empty.json"), 0);

    // These two need more than one site, and write the same kind of page as `sim compare`.
    let outputs = outputs().into_iter().filter(|(name, _)| !["outcomes", "dr"].contains(name));
    let others = [("run", "--duration 2s --rate 1 --result".to_owned())];
    for (number, (name, arguments)) in others.into_iter().chain(outputs).enumerate() {
        // A search reads files with both extensions, and the first result is text.
        let file = format!("out-{number}.{}", if number == 0 { "txt" } else { "json" });
        let output = sample.sim(name, &format!("{arguments} {file}"));
        assert!(sample.0.path().join("work").join(&file).is_file(), "{name} {arguments}: {}", all_output(&output));
        assert_eq!(import(), imported, "{name} {arguments}");
        assert_exit(&sample.sim("import", &format!("--out {file}")), 0);
    }

    for _ in 0..2 {
        let output = sample.sim("serve", "--no-faults --sasl plain --credentials secrets");
        assert!(!all_output(&output).contains("would overwrite"), "{}", all_output(&output));
    }
    write(sample.0.path(), "work/mine.json", "{\"status\": \"mine\"}");
    assert_refused(&sample.sim("import", "--out mine.json"), "would overwrite the input file");
}
