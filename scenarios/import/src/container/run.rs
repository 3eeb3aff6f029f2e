//! Runs a container's commands in the interpreter: those of its Dockerfile, of its init containers and its own.

use std::cell::RefCell;
use std::collections::BTreeMap;

use super::command::{is_service, runs_tool};
use super::confluent::{self, CONFIGURE, LAUNCH};
use super::files::Finder;
use super::launch::{Content, Launch, Mount, Process, Step, Word, joined};
use crate::compose::variables::{self, fill};
use crate::properties::release::Named;
use crate::remarks::findings::Hidden;
use crate::setup::start::{self, Handover, Variable};
use crate::setup::{Machines, Origin, Stored, Text, paths};
use crate::{Beside, Kind, Note, NoteKind};

/// Ends of the paths with which well-known images configure and start their servers.
const ENTRY_POINTS: &[&str] = &[
    "/etc/confluent/docker/run",
    LAUNCH,
    "/etc/kafka/docker/run",
    "start-kafka.sh",
    "start-zookeeper",
    "/entrypoint.sh",
    "docker-entrypoint.sh",
    "/run.sh",
];
/// Steps of Confluent's entry point that a command may call by itself. They count as empty scripts, since `run` repeats
/// them, unless the command goes on with `launch`.
const PREPARATIONS: &[&str] = &[CONFIGURE, "/etc/confluent/docker/ensure"];
/// The path of Bitnami's library, and equivalents of its two functions with which the chart edits the broker's file.
const BITNAMI_LIBRARY: (&str, &str) = (
    "/opt/bitnami/scripts/libkafka.sh",
    "kafka_server_conf_set() { printf '\\n%s=%s\\n' \"$1\" \"$2\" >> \"$KAFKA_CONF_FILE\"; }; \
     replace_in_file() { local dialect=-E; [ \"${4:-true}\" = true ] || dialect=-e; \
     sed -i $dialect \"s\u{1}$2\u{1}$3\u{1}g\" \"$1\"; }",
);
/// Words in the names of other programs that may start a server.
const LAUNCHERS: &[&str] = &["/", ".sh", "kafka", "zk", "zoo", "start", "run", "launch", "entry", "supervisor", "java"];
/// Parts of the names of variables that the shell, a base image or the platform may set. An id may also have been
/// forgotten by the interpreter.
const OF_SYSTEM: &[&str] =
    &["HOME", "PATH", "DIR", "USER", "JAVA", "VERSION", "LANG", "BASH", "RANDOM", "SERVICE_", "_PORT", "_ID", "UID"];
/// Programs that start the server that their arguments name.
const MANAGERS: &[&str] = &["systemctl", "service", "confluent", "kafka-run-class", "kafka-run-class.sh"];
/// Programs that only run their arguments.
const WRAPPERS: &[&str] = &["tini", "dumb-init", "__cacert_entrypoint.sh"];

/// Files by their paths.
pub(super) type Files = Vec<(String, Text)>;

/// The state in which the commands leave a container.
pub(super) struct Run {
    /// The configuration files of the servers that the commands have started.
    pub(super) started: Vec<Stored>,
    /// The files that the commands have changed, with the latest last.
    pub(super) changed: Files,
    /// All files, as the commands have left them.
    pub(super) files: Files,
    /// The doubts about the files that no command has named.
    pub(super) unnamed: Text,
    /// The variables with which the container's own command started.
    pub(super) environment: Vec<Variable>,
    pub(super) handover: Option<Handover>,
    /// Whether the commands run one of Kafka's tools, and nothing that may start a server.
    pub(super) is_tool: bool,
    pub(super) remarks: Vec<Note>,
}

/// Runs the commands of one container for each of its replicas.
pub(super) struct Runner<'a> {
    launch: &'a Launch,
    /// The line that describes the container.
    origin: Origin,
    release: Option<Named>,
    finder: Finder<'a>,
    /// The files of the image.
    image: Files,
    /// The files that the Dockerfile's commands have changed.
    built: Files,
    build_remarks: Vec<Note>,
}

impl<'a> Runner<'a> {
    /// Finds the files that the commands use, and builds the image.
    pub(super) fn new(
        launch: &'a Launch,
        file: &'a str,
        line: usize,
        release: Option<Named>,
        read_file: Beside<'a>,
    ) -> Self {
        let mut finder = Finder::new(file, read_file, variables::of(&launch.main.environment));
        let mut mounts = Vec::new();
        let mut processes = Vec::from_iter(launch.init.iter().chain([&launch.main]));
        for step in &launch.build {
            match step {
                Step::Copy(mount) => mounts.push(mount),
                Step::Run(process) if may_configure(process) => processes.push(process),
                Step::Run(_) => {}
            }
        }

        for process in processes {
            finder.scan(&joined(&process.words));
            for (_, value, _) in process.environment.iter().filter(|(_, value, _)| value.contains('/')) {
                finder.scan(value);
            }
            mounts.extend(&process.mounts);
        }
        for (_, script) in &launch.given_scripts {
            finder.scan(script);
        }
        for text in launch.hook_texts() {
            finder.scan(&text);
        }
        finder.follow(&mounts);

        let origin = Origin::new(file, line);
        let image = PREPARATIONS.iter().map(|path| ((*path).to_owned(), Text::written("#!/bin/sh", &origin))).collect();
        let mut runner = Self { launch, origin, release, finder, image, built: Vec::new(), build_remarks: Vec::new() };
        runner.build();
        runner
    }

    fn build(&mut self) {
        for step in &self.launch.build {
            match step {
                Step::Copy(mount) => {
                    for (path, text) in self.finder.files(mount) {
                        self.built.retain(|(other, _)| *other != path);
                        replace(&mut self.image, path, text);
                    }
                }
                Step::Run(process) if may_configure(process) => {
                    let run = self.execute(process, &[], &self.image, None, &|_| false);
                    for (path, text) in run.changed {
                        replace(&mut self.built, path.clone(), text.clone());
                        replace(&mut self.image, path, text);
                    }
                    self.image.retain(|(path, _)| run.files.iter().any(|(own, _)| own == path));
                    self.build_remarks.extend(run.remarks);
                }
                Step::Run(_) => {}
            }
        }
    }

    /// Returns whether a command or one of its scripts mentions a property.
    pub(super) fn mentions(&self, key: &str) -> bool {
        self.finder.is_named(key)
    }

    /// Returns whether a command or one of its scripts mentions the program that starts a broker.
    pub(super) fn mentions_broker(&self) -> bool {
        self.mentions("kafka-server-start") || self.mentions("kafka-server-start.sh")
    }

    /// Runs one replica. `pod` is its name, if that is known in advance.
    pub(super) fn run(&self, pod: Option<&str>) -> Run {
        let mut volumes = Volumes::default();
        let mut remarks = Vec::new();
        let library = (BITNAMI_LIBRARY.0.to_owned(), Text::written(BITNAMI_LIBRARY.1, &self.origin));
        for process in &self.launch.init {
            let files = self.mounted(process, &volumes, vec![library.clone()]);
            let run = self.execute(process, &[], &files, pod, &|_| false);
            volumes.keep(process, run.changed);
            remarks.extend(run.remarks);
        }

        let main = &self.launch.main;
        let mut files = self.mounted(main, &volumes, self.image.clone());
        let mut first = Vec::new();
        for (name, script) in &self.launch.given_scripts {
            let origin = Origin::new(name, 1);
            if self.finder.is_named(name) {
                files.insert(0, (paths::name(name).to_owned(), Text::standing(script, &origin)));
            } else {
                first.push((script.as_str(), origin));
            }
        }

        // A mount hides what the Dockerfile has done at its path.
        let is_mounted = |path: &str| main.mounts.iter().any(|mount| mount.relative(path).is_some());
        if !files.iter().any(|(path, _)| is_mounted(path) && paths::is_configuration(path)) {
            remarks.extend(self.build_remarks.iter().cloned());
        }
        let built = self.built.iter().filter(|(path, _)| !is_mounted(path)).cloned();
        let prepared = main.mounts.iter().flat_map(|mount| volumes.files(mount));

        let mut run = self.start(&first, &files, pod);
        run.changed.splice(0..0, built.chain(prepared));
        run.remarks.splice(0..0, remarks);
        run
    }

    /// Runs the container's own command up to the start of a server, or else up to the image's entry point.
    fn start(&self, first: &[(&str, Origin)], files: &Files, pod: Option<&str>) -> Run {
        let main = &self.launch.main;
        let is_of_image = |program: &str| {
            !files.iter().any(|(path, _)| is_program(path, program))
                && !main.mounts.iter().any(|mount| mount.relative(program).is_some())
        };
        let programs = RefCell::new(Vec::new());
        let run = self.execute(main, first, files, pod, &|program| {
            if is_of_image(program) {
                programs.borrow_mut().push(program.to_owned());
            }
            ENTRY_POINTS.iter().any(|end| program.ends_with(end)) && is_of_image(program)
        });
        if run.handover.as_ref().is_some_and(|handover| handover.argv.first().is_some_and(|program| program == LAUNCH))
        {
            return self.configure_and_launch(first, files, pod, run);
        }
        if run.handover.is_some() || !run.started.is_empty() {
            return run;
        }

        // A script that was not found leaves doubts, and may start anything.
        let programs = programs.into_inner();
        if run.unnamed.doubts.is_empty() && are_of_tool(&programs) {
            return Run { is_tool: true, ..run };
        }

        // Something has to start the server, and the last unknown program is the one that keeps the container running.
        match programs.into_iter().rfind(|program| may_launch(program)) {
            Some(last) => self.execute(main, first, files, pod, &|program| program == last),
            None => run,
        }
    }

    /// Repeats a run that has ended with Confluent's `launch`, with the file that `configure` writes on the way.
    fn configure_and_launch(&self, first: &[(&str, Origin)], files: &Files, pod: Option<&str>, mut run: Run) -> Run {
        let main = &self.launch.main;
        let early = self.execute(main, first, files, pod, &|program| [CONFIGURE, LAUNCH].contains(&program));
        let Some(early) = early.handover.filter(|handover| handover.argv.first().is_some_and(|it| it == CONFIGURE))
        else {
            let text = "`launch` runs without `configure`, so the variables may not reach the server".to_owned();
            let kind = NoteKind::Unread(Hidden::Edited(None));
            run.remarks.push(Note { kind, file: self.origin.file.to_string(), line: self.origin.line, text });
            return run;
        };

        let mut files = files.clone();
        replace(&mut files, CONFIGURE.to_owned(), confluent::script(&early.environment, &self.origin));
        let mut run = self.execute(main, first, &files, pod, &|program| program == LAUNCH);
        confluent::settle(&mut run, early.environment);
        run
    }

    /// Runs a hook to its end.
    pub(super) fn run_hook(&self, hook: &Process, files: &Files, pod: Option<&str>) -> Run {
        self.execute(hook, &[], files, pod, &|_| false)
    }

    /// Adds the files of a process's mounts to those of its image.
    fn mounted(&self, process: &Process, volumes: &Volumes, mut files: Files) -> Files {
        // A mount inside another one takes precedence.
        let mut mounts = Vec::from_iter(&process.mounts);
        mounts.sort_by_key(|mount| mount.target.len());
        for mount in mounts {
            // Docker fills a new volume with the image's files.
            if !matches!(mount.content, Content::Volume { .. }) {
                files.retain(|(path, _)| mount.relative(path).is_none());
            }
            for (path, text) in self.finder.files(mount).into_iter().chain(volumes.files(mount)) {
                replace(&mut files, path, text);
            }
        }
        files
    }

    /// Runs the scripts `first` and then a process on `files`.
    fn execute(
        &self,
        process: &Process,
        first: &[(&str, Origin)],
        files: &Files,
        pod: Option<&str>,
        is_entry_point: &dyn Fn(&str) -> bool,
    ) -> Run {
        let given = Vec::from_iter(self.launch.given_file.iter().map(|(name, text)| (name.as_str(), text.as_str())));
        let mut machines = Machines::new(&given, &|_| None);
        machines.kafka.clone_from(&self.release);
        for (name, text) in &given {
            let kind = crate::kind_of_options(name, text).unwrap_or(Kind::Broker);
            machines.install_fallback("", kind, Text::standing(text, &Origin::new(name, 1)));
        }
        machines.empty_dirs.clone_from(&process.empty_dirs);
        for (path, text) in files {
            start::place(&mut machines, path, text.clone());
        }

        let environment = self.environment(process, pod);
        let scripts = first.iter().map(|(script, origin)| start::Process::Script((*script).to_owned(), origin.clone()));
        let processes = Vec::from_iter(scripts.chain(command(process, files, &environment)));
        let is_unset = |name: &str| {
            let is_declared = |own: &Variable| own.name == name || own.value.contains(&format!("${{{name}}}"));
            self.launch.has_known_image
                && self.finder.is_plain_variable(name)
                && !OF_SYSTEM.iter().any(|part| name.contains(part))
                && !environment.iter().any(is_declared)
        };
        let launch = start::Launch {
            environment: &environment,
            has_unknown_variables: process.has_unknown_variables,
            is_unset: &is_unset,
            dir: &process.dir,
            is_entry_point,
        };
        let handover = start::run(&mut machines, &launch, &processes);

        let mut changed = start::written(&machines);
        let left = changed.clone();
        changed.retain(|file| !files.contains(file));
        let unnamed = start::unnamed(&machines);
        Run {
            started: start::started(&machines),
            changed,
            unnamed,
            files: left,
            environment,
            handover,
            is_tool: false,
            remarks: machines.remarks,
        }
    }

    /// Returns the variables of a process, with the values that the platform supplies.
    fn environment(&self, process: &Process, pod: Option<&str>) -> Vec<Variable> {
        let mut supplied = BTreeMap::from_iter(process.supplied.iter().cloned());
        if let Some(pod) = pod {
            let names = process.pod_names.iter().map(String::as_str).chain(["HOSTNAME"]);
            supplied.extend(names.map(|name| (name.to_owned(), pod.to_owned())));
        }

        let mut all = Vec::new();
        for (name, value, line) in &process.environment {
            let complete = |value: String, (name, own): (&String, &String)| value.replace(&format!("${{{name}}}"), own);
            let value = supplied.iter().fold(value.clone(), complete);
            all.push(Variable { name: name.clone(), value, origin: self.origin.at(*line) });
        }
        supplied.entry("HOSTNAME".to_owned()).or_insert_with(|| crate::setup::shell::open("HOSTNAME"));
        supplied.retain(|name, _| !all.iter().any(|variable| variable.name == *name));
        all.extend(supplied.into_iter().map(|(name, value)| Variable { name, value, origin: self.origin.clone() }));
        all
    }
}

/// The files that init containers have written, by volume and path in it.
#[derive(Default)]
struct Volumes(BTreeMap<String, Files>);

impl Volumes {
    /// Keeps the files that a process has written to its volumes.
    fn keep(&mut self, process: &Process, changed: Files) {
        for (file, text) in changed {
            let around = process.mounts.iter().filter_map(|mount| Some((mount.relative(&file)?, &mount.content)));
            if let Some((rest, Content::Volume { name, path })) = around.min_by_key(|(rest, _)| rest.len()) {
                replace(self.0.entry(name.clone()).or_default(), paths::within("/", &format!("{path}/{rest}")), text);
            }
        }
    }

    /// Returns the files that a mount shows.
    fn files(&self, mount: &Mount) -> Files {
        let Content::Volume { name, path } = &mount.content else { return Vec::new() };
        let part = Mount { target: paths::within("/", path), content: Content::Unknown };
        let files = self.0.get(name).into_iter().flatten();
        files
            .filter_map(|(file, text)| Some((paths::within(&mount.target, part.relative(file)?), text.clone())))
            .collect()
    }
}

/// Returns the number that a shell in `pod` makes of an expression such as `$((${HOSTNAME##*-} + 1))`.
pub(super) fn number_in_pod(expression: &str, pod: &str) -> Option<usize> {
    const READER: &str = "/entrypoint.sh";
    let launch = start::Launch {
        environment: &[Variable { name: "HOSTNAME".to_owned(), value: pod.to_owned(), origin: Origin::default() }],
        has_unknown_variables: true,
        is_unset: &|_| false,
        dir: "",
        is_entry_point: &|program| program == READER,
    };
    let script = start::Process::Script(format!("{READER} {expression}"), Origin::default());
    let handover = start::run(&mut Machines::new(&[], &|_| None), &launch, &[script])?;
    handover.argv.get(1)?.parse().ok()
}

fn replace(files: &mut Files, path: String, text: Text) {
    files.retain(|(other, _)| *other != path);
    files.push((path, text));
}

/// Returns whether a `RUN` instruction names a configuration file or a script. The others install packages.
fn may_configure(process: &Process) -> bool {
    let text = fill(&joined(&process.words), &variables::of(&process.environment));
    [".properties", ".cfg", "conf", ".sh"].iter().any(|word| text.contains(word))
}

/// Returns whether a program may start a server, unlike Kafka's tools and the system's utilities.
fn may_launch(program: &str) -> bool {
    let name = paths::name(program);
    let is_tool = ["kafka-", "wait-for"].iter().any(|start| name.starts_with(start)) && !name.contains("start");
    let is_of_system = ["/bin/", "/usr/bin/"].iter().any(|dir| program.strip_prefix(dir) == Some(name));
    let program = if is_of_system { name } else { program };
    !is_tool && name != "truncate" && LAUNCHERS.iter().any(|word| program.contains(word))
}

/// Returns whether one of Kafka's tools keeps the container running, and no other program may start a server.
fn are_of_tool(programs: &[String]) -> bool {
    let is_tool = |program: &String| runs_tool(paths::name(program));
    let may_start = |program: &String| may_launch(program) || MANAGERS.contains(&paths::name(program));
    (programs.last().is_some_and(is_tool) || programs.iter().any(|program| is_service(paths::name(program))))
        && programs.iter().all(|program| is_tool(program) || !may_start(program))
}

/// Returns whether `program` names the file at `path`, directly or through `PATH`.
fn is_program(path: &str, program: &str) -> bool {
    let is_absolute = program.starts_with('/') && path.starts_with('/');
    if is_absolute { path == program } else { paths::name(path) == paths::name(program) }
}

/// Returns a process's command for the interpreter, or `None` if the image's default runs.
fn command(process: &Process, files: &Files, environment: &[Variable]) -> Option<start::Process> {
    let mut words = &process.words[..];
    if WRAPPERS.contains(&paths::name(&words.first()?.text)) {
        let options = words[1..].iter().take_while(|word| word.text.starts_with('-')).count();
        words = &words[1 + options..];
    }

    let is_option = |text: &str| text.starts_with('-') && !text.starts_with("--");
    if let [shell, options @ .., script] = words
        && matches!(paths::name(&shell.text), "sh" | "bash" | "ash" | "dash")
        && options.iter().any(|word| is_option(&word.text) && word.text.contains('c'))
        && options.iter().all(|word| word.text.starts_with('-') || word.text == "pipefail")
    {
        return Some(start::Process::Script(script.text.clone(), script.origin.clone()));
    }

    // Findings point at the longest word, which is the script if there is one.
    let origin = words.iter().max_by_key(|word| word.text.len())?.origin.clone();
    // Kubernetes has put the placeholders of `$(POD_NAME)` and the like into the words, and no shell fills them in.
    let is_supplied = |variable: &&Variable| {
        process.pod_names.contains(&variable.name) || process.supplied.iter().any(|(name, _)| *name == variable.name)
    };
    let complete = |text: String, own: &Variable| text.replace(&format!("${{{}}}", own.name), &own.value);
    let filled = |word: &Word| environment.iter().filter(is_supplied).fold(word.text.clone(), complete);
    let mut argv = Vec::from_iter(words.iter().map(filled));
    if let Some((path, _)) = files.iter().rfind(|(path, _)| !argv[0].contains('/') && is_program(path, &argv[0])) {
        argv[0].clone_from(path);
    }

    // These are the arguments of an entry point that only the image knows.
    if argv[0].starts_with('-') {
        argv.insert(0, "/entrypoint.sh".to_owned());
    } else if argv[0].contains(".properties") {
        argv.insert(0, "kafka-server-start.sh".to_owned());
    }
    Some(start::Process::Argv(argv, origin))
}
