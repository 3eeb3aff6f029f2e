//! Generates a start script from the forms.

use models::random::Random;

use super::forms::{COMMON_EDITS, CONTEXTS, DECOYS, HARMLESS, RARE_EDITS, STARTS, STARTS_WITH_EDIT, VALUES};

/// A deciding property of a broker.
pub(super) struct Setting {
    pub(super) key: &'static str,
    /// Kafka's default. `None` if the property is required.
    pub(super) default: Option<&'static str>,
    /// Its valid values in a cluster of three brokers, from the least favourable to the most.
    pub(super) values: &'static [&'static str],
    /// Its value in the original file.
    original: &'static str,
    /// The fact that it decides.
    pub(super) fact: &'static str,
}

pub(super) const ENSEMBLE: &str = "zookeeper.connect";
const THREE_SERVERS: &str = "zk1:2181,zk2:2181,zk3:2181";

pub(super) const SETTINGS: [Setting; 5] = [
    Setting {
        key: ENSEMBLE,
        default: None,
        values: &["zk1:2181", "zk1:2181,zk2:2181", THREE_SERVERS],
        original: THREE_SERVERS,
        fact: "quorum",
    },
    Setting {
        key: "default.replication.factor",
        default: Some("1"),
        values: &["1", "2", "3"],
        original: "3",
        fact: "replication-factor",
    },
    Setting {
        key: "offsets.topic.replication.factor",
        default: Some("3"),
        values: &["1", "2", "3"],
        original: "2",
        fact: "replication-factor",
    },
    Setting {
        key: "min.insync.replicas",
        default: Some("1"),
        values: &["3", "2", "1"],
        original: "2",
        fact: "min-isr",
    },
    Setting {
        key: "unclean.leader.election.enable",
        default: Some("false"),
        values: &["true", "false"],
        original: "false",
        fact: "unclean-election",
    },
];

/// Path of the original file, which the script copies.
pub(super) const ORIGINAL: &str = "/config/base.properties";

/// A start script with its surroundings. Its absolute paths start with `{root}`.
#[derive(Clone, Default)]
pub(super) struct Script {
    /// Content of [`ORIGINAL`].
    pub(super) original: String,
    /// The variables that the deployment sets.
    pub(super) environment: Vec<(String, String)>,
    /// Names and contents of the files in `/srv/host`, which the importer does not get.
    pub(super) host_files: Vec<(String, String)>,
    /// The commands that create the broker's file.
    head: String,
    /// The commands before the start. Each works without the others.
    pub(super) steps: Vec<String>,
    start: String,
}

impl Script {
    /// Returns the commands, with `identity` as the line that adds the broker's id to the file `$CONF`.
    pub(super) fn text(&self, root: &str, identity: &str) -> String {
        let parts = [&*self.head, identity].into_iter().chain(self.steps.iter().map(String::as_str));
        let parts = parts.chain([&*self.start]).filter(|part| !part.is_empty());
        String::from_iter(parts.flat_map(|part| [part, "\n"])).replace("{root}", root)
    }
}

/// Builds one script.
pub(super) struct Generator<'a> {
    random: &'a mut Random,
    /// Programs that are not installed.
    absent: &'a [&'a str],
    script: Script,
    path: &'static str,
    /// Number of names that have been made unique.
    names: u32,
}

impl<'a> Generator<'a> {
    pub(super) fn new(random: &'a mut Random, absent: &'a [&'a str]) -> Self {
        let mut original = String::from("listeners=PLAINTEXT://:9092\n");
        for setting in &SETTINGS {
            let line = format!("{}={}\n", setting.key, setting.original);
            match random.below(10) {
                0 if setting.default.is_some() => {}
                1 if setting.default.is_some() => original.extend(["#", &line]),
                _ => original += &line,
            }
        }
        original += "log.dirs=/data\nlog.retention.hours=168\n";

        let path = *random.pick(&["{root}/etc/kafka/server.properties", "{root}/opt/kafka/config/server.properties"]);
        let options = *random.pick(&["", "", "set -e\n", "set -eu\n"]);
        let creation = match random.below(4) {
            0 => format!("cat > $CONF <<EOF\n{original}EOF"),
            1 => format!("cat {{root}}{ORIGINAL} > $CONF"),
            _ => format!("cp {{root}}{ORIGINAL} $CONF"),
        };
        let script = Script {
            original,
            environment: vec![("STAGE".to_owned(), "prod".to_owned()), ("NODES".to_owned(), "3".to_owned())],
            host_files: vec![("present".to_owned(), "new\n".to_owned())],
            head: format!("{options}CONF={path}\n{creation}"),
            ..Script::default()
        };
        Self { random, absent, script, path, names: 0 }
    }

    /// Returns a script with edits of deciding settings among harmless lines.
    pub(super) fn with_edits(mut self) -> Script {
        for _ in 0..self.random.within(1, 4) {
            let forms = [COMMON_EDITS, RARE_EDITS, DECOYS][self.random.weighted(&[4, 5, 1])];
            let edit = self.edit(forms);
            let step = self.nest(edit);
            self.script.steps.push(step);
        }
        self.add_harmless(0, 3);

        self.script.start = if self.random.chance(1, 4) { self.edit(STARTS_WITH_EDIT) } else { self.form(STARTS) };
        self.script
    }

    /// Returns a script that changes no deciding setting.
    pub(super) fn harmless(mut self) -> Script {
        self.add_harmless(1, 5);
        self.script.start = self.form(STARTS);
        self.script
    }

    fn add_harmless(&mut self, min: u64, max: u64) {
        for _ in 0..self.random.within(min, max) {
            let line = self.form(HARMLESS);
            let step = self.nest(line);
            self.script.steps.push(step);
        }
        self.random.shuffle(&mut self.script.steps);
    }

    /// Picks a form whose programs are installed, and fills in its paths.
    fn form(&mut self, forms: &[&str]) -> String {
        let usable = forms.iter().filter(|form| !self.absent.iter().any(|program| form.contains(program)));
        let form = **self.random.pick(&Vec::from_iter(usable));
        let file = *self.random.pick(&["$CONF", "${CONF}", self.path]);
        form.replace("{file}", file).replace("{server}", "{root}/opt/kafka/bin/kafka-server-start.sh")
    }

    fn unique(&mut self) -> String {
        self.names += 1;
        self.names.to_string()
    }

    /// Puts commands into any number of contexts, usually none.
    fn nest(&mut self, mut body: String) -> String {
        while self.random.chance(1, 4) {
            body = self.form(CONTEXTS).replace("{n}", &self.unique()).replace("{body}", &body);
        }
        body
    }

    /// Fills one of the forms with a setting and a new value.
    fn edit(&mut self, forms: &[&str]) -> String {
        let setting = &SETTINGS[self.random.weighted(&[1, 2, 2, 3, 2])];
        let others = Vec::from_iter(setting.values.iter().filter(|value| **value != setting.original));
        let (key, literal) = (setting.key, **self.random.pick(&others));

        let mut text = self.form(forms);
        if text.contains("{value}") {
            let (preparation, value) = if self.random.chance(1, 2) { *self.random.pick(VALUES) } else { ("", literal) };
            text = format!("{preparation}\n{}", text.replace("{value}", value)).trim_start().to_owned();
        }

        let n = self.unique();
        if text.contains("GIVEN{n}") {
            self.script.environment.push((format!("GIVEN{n}"), literal.to_owned()));
        }
        let host_files = [
            ("value{n}", format!("{literal}\n")),
            ("variables{n}", format!("V{n}={literal}\n")),
            ("extra{n}.properties", format!("{key}={literal}\n")),
            ("configure{n}", format!("#!/bin/sh\necho {key}={literal} >> \"$1\"\n")),
        ];
        for (name, content) in host_files {
            if text.contains(&format!("/srv/host/{name}")) {
                self.script.host_files.push((name.replace("{n}", &n), content));
            }
        }

        let holes = [
            ("{key}", key),
            ("{pattern}", &key.replace('.', "\\.")),
            ("{variable}", &key.replace('.', "_").to_uppercase()),
            ("{shouted}", &key.to_uppercase()),
            ("{tail}", key.split_once('.').map_or(key, |(_, tail)| tail)),
            ("{literal}", literal),
            ("{old}", setting.original),
            ("{n}", &n),
        ];
        holes.into_iter().fold(text, |text, (hole, content)| text.replace(hole, content))
    }
}
