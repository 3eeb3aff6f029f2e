//! Programs that are not evaluated, and the files that they may change.

use faultline_shell::Status;

use super::{Shell, words};
use crate::setup::doubts::{self, Doubt, Keys};
use crate::setup::{Text, paths, reach};

/// Programs that print nothing, change no file's contents, and are assumed to succeed.
const SILENT: &[&str] = &[
    "chmod",
    "chown",
    "chgrp",
    "touch",
    "sync",
    "ulimit",
    "umask",
    "shopt",
    "wait",
    "useradd",
    "groupadd",
    "adduser",
    "addgroup",
    "usermod",
    "logger",
    "dos2unix",
    "setfacl",
    "restorecon",
    "chcon",
    "rmdir",
    "disown",
];
/// Programs that install software, and are assumed to succeed.
const INSTALLERS: &[&str] = &["apt", "apt-get", "yum", "dnf", "microdnf", "apk", "zypper", "tar", "unzip", "wget"];
/// Programs that do not write to the files that their arguments name.
const READERS: &[&str] = &[
    "ls",
    "stat",
    "head",
    "tail",
    "wc",
    "diff",
    "cmp",
    "comm",
    "md5sum",
    "sha1sum",
    "sha256sum",
    "sha512sum",
    "cksum",
    "file",
    "less",
    "more",
    "nl",
    "tac",
    "rev",
    "od",
    "paste",
    "column",
    "base64",
    "du",
    "df",
    "jq",
    "ps",
    "pgrep",
    "pkill",
    "kill",
    "lsof",
    "which",
    "type",
    "systemctl",
    "service",
    "journalctl",
    "docker",
    "docker-compose",
    "podman",
    "kubectl",
    "helm",
    "java",
    "cub",
    "info",
    "warn",
    "error",
    "debug",
    "die",
    "printenv",
];
/// Name prefixes of programs that ship with Kafka and ZooKeeper, wait or log.
const SHIPPED: &[&str] = &["zookeeper-", "connect-", "zkCli", "zkEnv", "wait-for", "log"];
/// Words in the names of Kafka's tools, which start with `kafka-`, and of the usual companions.
const TOOLS: &str = "acls api client cluster configs console consumer delegation delete dump e2e exporter features \
    groups health jmx leader log manager metadata mirror offset perf ready reassign replica rest run-class server-stop \
    storage streams topic transactions verifiable wait";
/// Directories of the system's programs.
const SYSTEM: &[&str] = &["/bin", "/sbin", "/usr/bin", "/usr/sbin"];
/// Words in the paths of programs that are often installed elsewhere, and write no server's configuration.
const THIRD_PARTY: &[&str] =
    &["java", "JAVA", "jdk", "jre", "keytool", "openssl", "exporter", "pip", "aws", "curl", "kcat", "kafkacat", "dub"];
/// Words in the names and addresses of the agents that ship a host's metrics and logs.
const AGENTS: &str = "datadog dd-agent newrelic dynatrace oneagent appdynamics splunk zabbix nagios telegraf collectd \
    node_exporter node-exporter netdata cloudwatch awslogs ssm-agent stackdriver ops-agent monitoring-agent \
    logging-agent omsagent filebeat metricbeat elastic-agent fluent td-agent promtail grafana-agent sysdig instana";
/// Programs that write files from templates, and may then start the server.
const RENDERERS: &[&str] = &["confd", "consul-template", "gomplate", "envtpl", "tiller", "remco"];
/// Programs whose purpose is to write the files that their arguments name.
const EDITORS: &[&str] = &[
    "vi", "vim", "nano", "ed", "ex", "gedit", "emacs", "crudini", "augtool", "patch", "dd", "sponge", "truncate", "yq",
    "sd", "rpl", "replace",
];
/// Programs that write the file that an option names.
const FETCHERS: &[&str] = &["wget", "curl", "aws", "gsutil"];
/// Programs that run a script in another language.
const INTERPRETERS: &[&str] = &["python", "perl", "ruby", "node", "php", "lua"];
/// Programs that write files which they find in a directory, an archive or a template.
const TREE_WRITERS: &[&str] = &["patch", "make", "ansible-playbook", "run-parts"];
/// Parts of the paths of scripts that belong to the system or to an image, and only define variables and functions.
const LIBRARIES: &[&str] = &[
    "/etc/profile",
    "/etc/environment",
    "-release",
    "bashrc",
    "profile",
    "/init.d/",
    "/lsb/",
    "/bash-config",
    "/scripts/lib",
    "/activate",
];

/// Returns whether a program belongs to Kafka or ZooKeeper, or only waits or logs.
pub(super) fn is_shipped(name: &str) -> bool {
    let configures = ["setup", "config.", "configure", "init", "env", "properties"].iter().any(|it| name.contains(it));
    let is_tool = name.starts_with("kafka-") && TOOLS.split(' ').any(|word| name.contains(word));
    (is_tool || SHIPPED.iter().any(|start| name.starts_with(start))) && !configures
}

/// Returns whether a path or an address is that of a monitoring agent's installer, which leaves the servers' settings
/// alone. A name that also mentions a server is that of the user's own script.
fn is_agent(path: &str) -> bool {
    let path = path.to_lowercase();
    AGENTS.split(' ').any(|agent| path.contains(agent))
        && !["kafka", "broker", "zoo", "server.properties"].iter().any(|word| paths::name(&path).contains(word))
}

fn is_agent_script(word: &str) -> bool {
    word.contains("://") && is_agent(word) && (word.ends_with(".sh") || word.contains("install"))
}

/// Returns whether a program's name or path shows that it belongs to the user or writes configuration files.
pub(crate) fn is_users_program(program: &str) -> bool {
    let (dir, name) = program.rsplit_once('/').unwrap_or(("", program));
    let is_elsewhere = !dir.is_empty()
        && !SYSTEM.contains(&dir)
        && !(dir.ends_with("bin") && (THIRD_PARTY.iter().any(|word| program.contains(word)) || name.starts_with("zk")));
    let configures = ["configure", "setup", "render", "template", "-conf"].iter().any(|word| name.contains(word))
        || name.contains(['.', '_']) && name.contains("conf")
        || RENDERERS.contains(&name);
    (is_elsewhere || configures || program.starts_with('/') && dir.is_empty())
        && !LIBRARIES.iter().any(|part| program.contains(part))
        && !name.starts_with("dpkg")
        && !is_agent(program)
        && !is_shipped(name)
}

/// Returns whether a program writes files from templates.
fn renders(name: &str, arguments: &[String]) -> bool {
    let has = |options: &[&str]| arguments.iter().any(|word| options.contains(&word.trim_start_matches('-')));
    let has_template = arguments.iter().any(|word| word.trim_start_matches('-').starts_with("template"));
    RENDERERS.contains(&name) && !has(&["version"]) || name == "dockerize" && has_template
}

/// Returns whether a word has this single-letter option, alone or among others.
fn has_flag(arguments: &[String], flag: char) -> bool {
    let letters = arguments.iter().filter_map(|word| word.strip_prefix('-')).filter(|it| !it.starts_with('-'));
    letters.map(|it| it.split('.').next().unwrap_or_default()).any(|it| it.contains(flag) && !it.contains(' '))
}

/// Splits a text into the pieces that may be paths.
fn pieces(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| c.is_whitespace() || "'\"`=,;()<>|&".contains(c)).filter(|piece| !piece.is_empty())
}

impl Shell<'_, '_> {
    /// Records what a program that is not evaluated may change.
    pub(super) fn opaque(
        &mut self,
        program: &str,
        arguments: &[String],
        input: Option<Text>,
        out: &mut Text,
    ) -> Status {
        let name = paths::name(program);
        self.is_assumed_to_succeed = SILENT.contains(&name) || INSTALLERS.contains(&name);
        let is_starter = arguments.iter().any(|word| word.contains("-server-start"));
        match name {
            _ if SILENT.contains(&name) => return None,
            _ if renders(name, arguments) => self.unknown_script(&format!("`{name}`")),
            _ if READERS.contains(&name) || is_shipped(name) || is_starter => {}
            "curl" | "wget" if arguments.iter().any(|word| is_agent_script(word)) => {
                self.fetch_agent(arguments, out);
                return None;
            }
            "find" => self.find(arguments),
            "xargs" => self.xargs(arguments),
            "tar" | "unzip" => self.unpack(arguments),
            "perl" if has_flag(arguments, 'p') => return self.perl(arguments, input, out),
            "sort" if !has_flag(arguments, 'o') && !arguments.iter().any(|word| word.starts_with("--output")) => {}
            "uniq" if arguments.iter().filter(|word| !word.starts_with('-')).count() < 2 => {}
            "awk" | "gawk" | "mawk" if !arguments.iter().any(|word| word.contains("inplace")) => {
                return self.awk(arguments, input, out);
            }
            "trap" => self.trap(arguments),
            _ if name.starts_with('$') && name.ends_with('}') => self.unknown_command(program),
            _ => self.other(program, arguments, input.as_ref()),
        }
        out.has_gap = true;
        None
    }

    /// Downloads the installer of a monitoring agent, as a script that does nothing. It may be piped or saved.
    fn fetch_agent(&mut self, arguments: &[String], out: &mut Text) {
        let script = Text::written("true", &self.origin);
        for word in arguments.iter().filter(|word| word.ends_with(".sh")) {
            let path = paths::within(&self.dir, if word.contains("://") { paths::name(word) } else { word });
            self.machines.write(&self.host, &path, script.clone(), &self.origin);
        }
        out.concatenate(script);
    }

    fn doubt_about(&self, keys: Keys, name: &str) -> Doubt {
        Doubt::new(keys, &self.origin, format_args!("`{name}`"))
    }

    /// Records commands whose text is not available, and which may therefore change any configuration.
    pub(super) fn unknown_script(&mut self, what: &str) {
        self.machines.doubt_matching(&self.host, "*", &Doubt::new(doubts::any(), &self.origin, what));
    }

    /// Records a script that was not found. If `is_sourced` is set, it may also set any variable.
    pub(super) fn missing_script(&mut self, path: &str, is_sourced: bool) {
        if LIBRARIES.iter().any(|part| path.contains(part)) || is_agent(path) && !is_sourced {
            return;
        }
        let name = paths::name(path);
        self.machines.remark(&self.origin, format!("`{name}` was not found, so its variables and edits are unknown"));
        self.unknown_script(&format!("`{name}`, which was not found,"));
        if is_sourced {
            self.may_set_variables();
        }
    }

    fn unknown_command(&mut self, program: &str) {
        // `"$@"` is the server's own command, and `$JAVA` or `$DOCKER` is the program of that name.
        let lower = program.to_lowercase();
        if program == words::open("@") || ["java", "docker", "kubectl", "systemctl"].iter().any(|it| lower.contains(it))
        {
            return;
        }
        self.unknown_script("a command that only the real host knows");
        self.may_set_variables();
    }

    /// Records the files that a program may write, judging by its arguments and its input.
    fn other(&mut self, program: &str, arguments: &[String], input: Option<&Text>) {
        let name = paths::name(program);
        let is_interpreter = INTERPRETERS.contains(&name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.'));
        let is_editor = EDITORS.contains(&name) || name.ends_with("awk") || is_interpreter && has_flag(arguments, 'i');
        let code = input.filter(|_| is_interpreter || is_editor).map(Text::plain).unwrap_or_default();
        let all = format!("{}\n{code}", arguments.join(" "));

        let keys = match (name, arguments) {
            // The file and the section come before the key.
            ("crudini", [verb, rest @ ..]) if verb == "--set" || verb == "--del" => rest
                .iter()
                .filter(|word| !word.starts_with('-'))
                .nth(2)
                .map_or_else(doubts::any, |key| doubts::set_by(key)),
            _ => doubts::any(),
        };
        let doubt = self.doubt_about(keys, name);
        let is_edit = is_editor || is_interpreter || FETCHERS.contains(&name);
        let mut is_named = self.doubt_mentioned(&all, &doubt, is_edit);
        if is_editor {
            let operands = arguments.iter().map(|word| word.strip_prefix("of=").unwrap_or(word));
            for path in operands.filter(|word| pieces(word).eq([*word]) && !word.starts_with('-') && !is_named) {
                self.machines.doubt(&self.host, &paths::within(&self.dir, path), doubt.clone(), true);
            }
            is_named |=
                name != "patch" && arguments.iter().any(|word| word.contains('/') && pieces(word).eq([&**word]));
        }
        if is_named {
            return;
        }

        let is_inline = input.is_some() || ['c', 'e', 'm', 'V'].iter().any(|flag| has_flag(arguments, *flag));
        let runs_file = is_interpreter && !is_inline && arguments.iter().any(|word| !word.starts_with('-'));
        let computes_path = ["${", "environ", "ENV", "getenv", "glob", "join(", "+"].iter().any(|it| all.contains(it));
        let writes = ["open", "write", "system", "subprocess"].iter().any(|it| all.contains(it));
        let is_unknown_code = input.is_some_and(|input| input.has_gap) && arguments.iter().all(|word| word == "-");
        let module = arguments.windows(2).find(|pair| is_interpreter && pair[0] == "-m").map(|pair| &*pair[1]);
        let runs_module =
            module.is_some_and(|it| !["pip", "venv", "ensurepip", "http.server", "json.tool"].contains(&it));
        let is_stored = self.is_given(program) && self.machines.has(&self.host, program);
        if runs_file
            || runs_module
            || is_interpreter && (computes_path && writes || is_unknown_code)
            || TREE_WRITERS.contains(&name) && arguments.iter().all(|word| word != "--version")
            || !is_interpreter && (is_stored || is_users_program(program))
        {
            return self.machines.doubt_matching(&self.host, "*", &doubt);
        }

        // `set_property min.insync.replicas 2`, from a library that is not available.
        let keys = doubts::named(&all);
        if !keys.is_empty() && !FETCHERS.contains(&name) {
            self.machines.doubt_matching(&self.host, "*", &Doubt { keys, ..doubt });
        } else if name == "git"
            && arguments.iter().any(|it| ["checkout", "pull", "apply", "reset"].contains(&it.as_str()))
        {
            self.machines.doubt_stored(&self.host, &paths::within(&self.dir, "*"), &doubt);
        }
    }

    /// Doubts the known files that `text` names, also by their directory, and returns whether there are any.
    pub(super) fn doubt_mentioned(&mut self, text: &str, doubt: &Doubt, is_edit: bool) -> bool {
        let mut is_named = false;
        for piece in pieces(text) {
            let is_url = piece.contains("://");
            let path = paths::within(&self.dir, if is_url { paths::name(piece) } else { piece });
            let is_tracked = self.machines.find(&self.host, &path).is_some();
            if is_url && self.machines.user_file(&path, &self.origin).is_some() {
                // The script downloads a file of its own project.
                continue;
            }

            if paths::is_configuration(&path) || is_tracked || piece.contains('*') && piece.ends_with(".properties") {
                is_named |= !is_tracked || !path.ends_with(".py");
                if is_edit {
                    self.machines.not_followed(&self.host, &path, doubt.clone());
                } else {
                    self.machines.doubt(&self.host, &path, doubt.clone(), false);
                }
            } else if self.machines.below(&self.host, &path).iter().any(|(name, _)| !name.contains('/')) {
                self.machines.doubt_stored(&self.host, &format!("{path}/*"), doubt);
            }
        }
        is_named
    }

    /// Handles `perl -p`, which prints or rewrites its input line by line.
    fn perl(&mut self, arguments: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let mut scripts = Vec::new();
        let mut files = Vec::new();
        let mut is_linewise = true;
        let mut rest = arguments.iter().map(String::as_str);
        while let Some(word) = rest.next() {
            let Some(flags) = word.strip_prefix('-') else {
                files.push(word);
                continue;
            };
            // The text after `i` is the backup suffix.
            let flags = flags.split('i').next().unwrap_or_default();
            is_linewise &= flags.chars().all(|flag| "pleEw".contains(flag));
            if flags.ends_with(['e', 'E']) {
                scripts.extend(rest.next());
            }
        }

        let script = scripts.join(";");
        let keys = |text: Option<&Text>| {
            if is_linewise && !scripts.is_empty() { reach::of_perl(&script, text) } else { doubts::any() }
        };
        if has_flag(arguments, 'i') {
            for file in files {
                self.edit_not_followed(file, "`perl`", &keys);
            }
        } else {
            let mut text = self.read_all(&files, input);
            // Only a whole configuration is still of use if some of its lines are wrong.
            if text.lines.len() < 2 {
                text = Text::unknown();
            }
            text.doubt(self.doubt_about(keys(Some(&text)), "perl"));
            out.concatenate(text);
        }
        self.is_assumed_to_succeed = true;
        None
    }

    /// Records an edit in place whose keys are bounded by `keys`, given the file if it is known.
    pub(super) fn edit_not_followed(&mut self, file: &str, what: &str, keys: &dyn Fn(Option<&Text>) -> Keys) {
        let path = paths::within(&self.dir, file);
        let is_known = !paths::is_uncertain(&path) && self.is_followed(&path);
        let text = is_known.then(|| self.machines.locate(&self.host, &path, &self.origin)).flatten();
        let doubt = Doubt::new(keys(text.as_ref().map(|(_, text)| text)), &self.origin, what);
        self.machines.not_followed(&self.host, &path, doubt);
    }

    /// Handles `awk`, which writes files only with a redirection or a command in its program.
    fn awk(&mut self, arguments: &[String], input: Option<Text>, out: &mut Text) -> Status {
        let redirects = |word: &String| {
            word.contains("system(") || word.split("print").skip(1).any(|rest| rest.contains(['>', '|']))
        };
        if arguments.iter().any(redirects) {
            self.doubt_mentioned(&arguments.join(" "), &self.doubt_about(doubts::any(), "awk"), true);
        }

        let mut printed = Text::unknown();
        let mut operands = arguments;
        while let [option, rest @ ..] = operands
            && option.starts_with('-')
        {
            operands = rest.get(usize::from(option == "-v" || option == "-F")..).unwrap_or_default();
        }
        if let [program, files @ ..] = operands
            && !arguments.iter().any(|word| word.contains("RS="))
        {
            let files: Vec<&str> = files.iter().map(String::as_str).collect();
            // The files are only looked up for a program whose effect can be bounded.
            if reach::of_awk(program, &Text::default()).is_some() {
                let mut text = self.read_all(&files, input);
                if let Some(keys) = reach::of_awk(program, &text).filter(|_| text.lines.len() > 1) {
                    text.doubt(self.doubt_about(keys, "awk"));
                    printed = text;
                }
            }
        }
        out.concatenate(printed);
        self.is_assumed_to_succeed = true;
        None
    }

    /// Handles `trap`, whose commands run at a time that is not known.
    fn trap(&mut self, arguments: &[String]) {
        let Some(commands) = arguments.first() else { return };
        if self.departs("this `trap`", commands) {
            self.traps.push((commands.clone(), self.origin.clone()));
        }
    }

    /// Runs the command of `find -exec` on a pattern that covers the files that it may find.
    fn find(&mut self, arguments: &[String]) {
        let value =
            |options: &[&str]| arguments.iter().position(|word| options.contains(&word.as_str())).map(|at| at + 1);
        let Some(start) = value(&["-exec", "-execdir", "-ok"]) else { return };
        let is_narrowed = value(&["-o", "-or", "!", "-not"]).is_none();
        let name = value(&["-name"]).and_then(|at| arguments.get(at)).filter(|_| is_narrowed);
        for dir in arguments.iter().take_while(|word| !word.starts_with(['-', '(', '!'])) {
            let pattern = match name {
                _ if paths::is_configuration(dir) => format!("{dir}*"),
                Some(name) => format!("{dir}/*{name}"),
                None => format!("{dir}/*"),
            };
            let command = arguments[start..].iter().take_while(|word| !matches!(word.as_str(), ";" | "+"));
            let command: Vec<String> = command.map(|word| word.replace("{}", &pattern)).collect();
            self.nested_command(&command);
        }
    }

    /// Runs the command of `xargs` with a placeholder for its input.
    fn xargs(&mut self, arguments: &[String]) {
        let mut mark = None;
        let mut rest = arguments;
        while let [option, after @ ..] = rest
            && option.starts_with('-')
        {
            let has_value = ["-I", "-n", "-P", "-d", "-L", "-a"].contains(&option.as_str());
            match option.as_str() {
                "-I" => mark = after.first().map(String::as_str),
                "-i" => mark = Some("{}"),
                _ => mark = option.strip_prefix("-I").or(mark),
            }
            rest = after.get(usize::from(has_value)..).unwrap_or_default();
        }

        let item = words::open("xargs");
        let command: Vec<String> = match mark {
            Some(mark) => rest.iter().map(|word| word.replace(mark, &item)).collect(),
            None => rest.iter().cloned().chain([item]).collect(),
        };
        // The command does not run if there is no input.
        if !rest.is_empty() && !self.departs("the input of `xargs`", arguments) {
            self.nested_command(&command);
        }
    }

    /// Handles `tar` and `unzip`, which may replace the files in a directory.
    fn unpack(&mut self, arguments: &[String]) {
        let creates =
            arguments.first().is_some_and(|it| it == "--create" || it.trim_start_matches('-').starts_with('c'));
        if creates {
            return;
        }
        let dir = arguments.windows(2).find(|pair| ["-C", "-d", "--directory"].contains(&pair[0].as_str()));
        let dir = paths::within(&self.dir, dir.map_or(".", |pair| &pair[1]));
        let doubt = Doubt::new(doubts::any(), &self.origin, "the contents of this archive");
        if arguments.iter().any(|word| ["kafka_", "kafka-", "kafka.t", "confluent-"].iter().any(|it| word.contains(it)))
        {
            // The files of a fresh installation have not been edited.
            self.machines.pending.retain(|(host, _, doubt)| *host != self.host || !doubt.is_blind);
        }
        self.doubt_directory(&dir, "*", &doubt);
    }

    /// Doubts the configuration that unknown files named like `name` may replace when they are put into `dir`.
    pub(super) fn doubt_directory(&mut self, dir: &str, name: &str, doubt: &Doubt) {
        let is_for_settings = matches!(paths::name(dir), "config" | "conf" | "kraft") || dir.ends_with("/etc/kafka");
        let pattern = format!("{dir}/{name}");
        // If the user gives a file, it is the one that is copied.
        if is_for_settings && self.machines.named.is_empty() {
            self.machines.doubt_matching(&self.host, &pattern, doubt);
        } else if self.machines.below(&self.host, dir).iter().any(|(own, _)| !own.contains('/')) {
            self.machines.doubt_stored(&self.host, &pattern, doubt);
        }
    }
}
