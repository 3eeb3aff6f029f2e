//! Evaluates one Ansible task on its hosts: its loop, its condition, its arguments, and its module's effect on
//! variables and files.

use faultline_scenario::yaml::node::Node;
use minijinja::Value;
use minijinja::value::ValueKind;

use super::inventory::{self, Variables};
use super::plays::{PlaybookRunner, Scope};
use super::{jinja, resolved};
use crate::setup::modules::{self, Arguments, EDITORS};
use crate::setup::{Origin, Text, paths, shell};
use crate::supervisor::systemd;
use crate::{Kind, setup};

/// Key of the free-form argument, such as the command of `shell` or the file of `include`.
pub(super) const FREE: &str = "";
/// Maximum number of items in a loop.
const MAX_ITEMS: usize = 256;
/// Modules that run commands.
const COMMANDS: &[&str] = &["shell", "command", "raw", "script"];
/// Other relevant modules. The last ones are reported but not evaluated.
const OTHERS: &[&str] = &[
    "set_fact",
    "include_vars",
    "template",
    "copy",
    "file",
    "unarchive",
    "get_url",
    "assemble",
    "synchronize",
    "patch",
];

/// A task, or anything else that may have a condition.
pub(super) struct Task<'a> {
    pub(super) origin: Origin,
    pub(super) node: &'a Node,
}

/// Returns which of these modules a task calls, in any collection, and its arguments.
pub(super) fn module<'a>(task: &'a Node, names: &[&'static str]) -> Option<(&'static str, &'a Node)> {
    task.entries().iter().find_map(|(key, given)| {
        let name = key.name.rsplit('.').next()?;
        Some((*names.iter().find(|known| **known == name)?, given))
    })
}

/// Returns the task's module, if it can affect a server's configuration.
pub(super) fn followed(task: &Node) -> Option<(&'static str, &Node)> {
    [EDITORS, COMMANDS, OTHERS].into_iter().find_map(|names| module(task, names))
}

impl PlaybookRunner<'_, '_> {
    /// Returns a host's variables, overridden by the task's own.
    pub(super) fn context(&self, host: &str, own: &Variables, shared: &Variables) -> Value {
        let mut all = self.deployment.variables(host, shared);
        let is_fact = |name: &String| self.loaded.facts.get(host).is_some_and(|facts| facts.contains_key(name));
        let own: Vec<(&String, &Value)> = own.iter().filter(|(name, _)| !is_fact(name)).collect();
        // Expand repeatedly, since the task's variables may refer to each other.
        for _ in 0..3 {
            let context = Value::from_pairs(all.clone());
            all.extend(
                own.iter()
                    .map(|(name, value)| ((*name).clone(), resolved(&self.deployment.environment, value, &context))),
            );
        }
        Value::from_pairs(all)
    }

    /// Evaluates a task's `when`. Returns `None` if the result is only known at run time.
    pub(super) fn holds(&self, task: &Task<'_>, context: &Value) -> Option<bool> {
        let mut conditions = Vec::new();
        if let Some(when) = task.node.get("when") {
            when.scalars(&mut conditions);
        }
        let all: Vec<Option<bool>> = conditions
            .into_iter()
            .map(|it| self.evaluate(it, context).or(holds_on_fresh_host(it).then_some(true)))
            .collect();
        if all.contains(&Some(false)) { Some(false) } else { all.into_iter().try_fold(true, |_, holds| holds) }
    }

    /// Evaluates one condition. Returns `None` if it is invalid or depends on an unknown variable.
    fn evaluate(&self, condition: &str, context: &Value) -> Option<bool> {
        let condition = self.deployment.text(condition, context);
        let expression = self.deployment.environment.compile_expression(&condition).ok()?;
        let is_unknown = |name: &String| {
            let value = context.get_attr(name).unwrap_or_default();
            // Facts and registered results exist only at run time. Other variables may be undefined on purpose.
            let may_lack = condition.contains("defined") || condition.contains("default");
            value.is_undefined() && (!may_lack || name.starts_with("ansible_"))
                || value.as_str().is_some_and(jinja::is_template)
        };
        let value = expression.eval(context.clone()).ok().filter(|value| !value.is_undefined())?;
        if expression.undeclared_variables(false).iter().any(is_unknown) {
            return None;
        }
        Some(value.is_true())
    }

    /// Returns the variables of each loop iteration, or `None` if the items are unknown.
    pub(super) fn rounds(
        &self,
        task: &Task<'_>,
        host: &str,
        scope: &Scope,
        shared: &Variables,
    ) -> Option<Vec<Variables>> {
        let mut variables = scope.variables.clone();
        variables.extend(task.node.get("vars").map(inventory::variables).unwrap_or_default());
        let is_loop = |name: &str| name == "loop" || name.starts_with("with_");
        let Some((key, given)) = task.node.entries().iter().find(|(key, _)| is_loop(&key.name)) else {
            return Some(vec![variables]);
        };
        let given =
            resolved(&self.deployment.environment, &inventory::value(given), &self.context(host, &variables, shared));
        let items = loop_items(&key.name, &given)?;
        if items.len() > MAX_ITEMS {
            let what = format_args!("only the first {MAX_ITEMS} items of a loop are followed");
            self.deployment.limits().reach(task.origin.clone(), what);
        }

        let called = |name: &str| task.node.get("loop_control").and_then(|control| control.text(name));
        let round = |(index, item): (usize, Value)| {
            let mut variables = variables.clone();
            variables.insert(called("loop_var").unwrap_or("item").to_owned(), item);
            variables.extend(called("index_var").map(|name| (name.to_owned(), Value::from(index))));
            variables
        };
        Some(items.into_iter().take(MAX_ITEMS).enumerate().map(round).collect())
    }

    /// Returns a task's module arguments, given as a map or as words such as `path=/etc/a line="b c"`.
    pub(super) fn arguments(&self, task: &Task<'_>, given: &Node, context: &Value) -> Arguments {
        let entries = given.entries().iter().chain(task.node.get("args").map(Node::entries).unwrap_or_default());
        let named = entries.filter_map(|(key, value)| Some((key.name.clone(), value.scalar()?.to_owned())));
        let all = named.chain(given.scalar().map(split).unwrap_or_default());
        Arguments(all.map(|(name, value)| (name, self.deployment.text(&value, context))).collect())
    }

    pub(super) fn task(&mut self, task: &Task<'_>, scope: &Scope) {
        let Some((module, given)) = followed(task.node) else { return };
        if EDITORS.contains(&module) || module == "template" {
            self.reload_variables(scope);
        }

        let shared = self.deployment.shared();
        for host in &scope.hosts {
            let Some(rounds) = self.rounds(task, host, scope, &shared) else {
                let arguments = self.arguments(task, given, &self.context(host, &scope.variables, &shared));
                if COMMANDS.contains(&module) {
                    // The commands run once, with a placeholder for the item.
                    let context = self.context(host, &scope.variables, &shared);
                    self.machines.guess = scope.guess_for(task, None);
                    self.command(&Call { task, scope, host, module, given, context }, &arguments);
                } else if EDITORS.contains(&module) || paths::is_configuration(arguments.path()) {
                    let doubt = arguments.doubt(&task.origin, "a loop over values that are only known at run time");
                    self.machines.not_followed(host, arguments.path(), doubt);
                }
                continue;
            };
            for variables in rounds {
                if !self.machines.count_step(&task.origin) {
                    return;
                }
                let context = self.context(host, &variables, &shared);
                let holds = self.holds(task, &context);
                if holds != Some(false) {
                    self.machines.guess = scope.guess_for(task, holds);
                    self.call(&Call { task, scope, host, module, given, context });
                }
            }
        }
    }

    fn call(&mut self, call: &Call<'_>) {
        let Call { task, scope, host, module, given, context } = call;
        let arguments = self.arguments(task, given, context);
        for value in arguments.0.values() {
            self.machines.detect_version(value);
        }

        let origin = &task.origin;
        let path = arguments.path();
        if let Some(guess) = self.machines.guess.as_ref().filter(|_| matches!(*module, "set_fact" | "include_vars")) {
            self.guesses.insert(guess.clone());
            if self.declined.contains(guess) {
                return;
            }
        }

        match *module {
            "set_fact" => {
                let value = |value: &Value| resolved(&self.deployment.environment, value, context);
                let mut facts: Variables =
                    arguments.0.iter().map(|(name, text)| (name.clone(), inventory::plain(text))).collect();
                facts.extend(inventory::variables(given).iter().map(|(name, given)| (name.clone(), value(given))));
                self.set(host, facts);
            }
            "include_vars" => {
                let places = scope.places(&origin.file, "vars", arguments.get(&["file", FREE]).unwrap_or_default());
                let documents = self.load(&places).map(|(_, documents)| documents).unwrap_or_default();
                self.set(host, documents.iter().flat_map(inventory::variables).collect());
            }
            "template" | "copy" => self.put(call, &arguments),
            "file" if arguments.removes() && paths::is_configuration(path) => self.machines.remove(host, path),
            "file" | "unarchive" => {}
            _ if COMMANDS.contains(module) => self.command(call, &arguments),
            _ if !EDITORS.contains(module) && !paths::is_configuration(path) => {}
            _ if !EDITORS.contains(module) => {
                self.machines.not_followed(host, path, arguments.doubt(origin, &format!("`{module}`")));
            }
            _ if paths::name(path).starts_with('$') => {
                self.machines.not_followed(host, path, arguments.doubt(origin, &format!("`{module}` on `{path}`")));
                if arguments.0.values().any(|argument| setup::names_a_node(argument)) {
                    let text = format!(
                        "cannot determine which file `{path}` is; skipping the changes that `{module}` makes to it"
                    );
                    self.machines.remark(origin, text);
                }
            }
            _ if paths::is_configuration(path) => {
                self.machines.kafka = self.machines.kafka.take().or_else(|| self.deployment.kafka(host));
                self.install_fallback(call);
                modules::edit(self.machines, host, module, &arguments, origin);
            }
            _ => {}
        }
    }

    /// Installs the given templates, so that edits to a file that no task has created apply to them.
    fn install_fallback(&mut self, Call { host, context, .. }: &Call<'_>) {
        let of_broker = self.deployment.template(host, self.files.brokers);
        for (kind, template) in [(Kind::Broker, of_broker), (Kind::Ensemble, self.files.ensembles.first())] {
            if let Some(template) = template {
                self.machines.install_fallback(host, kind, self.deployment.rendered(template, context));
            }
        }
    }

    fn set(&mut self, host: &str, facts: Variables) {
        self.deployment.known.entry(host.to_owned()).or_default().extend(facts.clone());
        self.loaded.facts.entry(host.to_owned()).or_default().extend(facts);
        self.is_stale = true;
    }

    /// Evaluates `template` and `copy`.
    fn put(&mut self, call: &Call<'_>, arguments: &Arguments) {
        let Call { task: Task { origin, .. }, scope, host, module, context, .. } = call;
        let (from, to) = (arguments.get(&["src"]).unwrap_or_default(), arguments.path());
        let is_directory = to.ends_with('/') || !paths::name(to).contains(['.', '$']);
        let to =
            if is_directory { format!("{}/{}", to.trim_end_matches('/'), paths::name(from)) } else { to.to_owned() };
        // A unit's path often depends on the host's distribution, and only its name matters.
        let unit = paths::name(from).trim_end_matches(".j2");
        let to =
            if to.contains('$') && !systemd::is_path(&to) && systemd::is_path(unit) { unit.to_owned() } else { to };
        let is_of_mirror = to.ends_with(".properties") && ["mm2", "mirror"].iter().any(|word| to.contains(word));
        if !paths::is_configuration(&to) && !to.ends_with(".sh") && !systemd::is_path(&to) && !is_of_mirror {
            return;
        }

        let text = if let Some(content) = arguments.get(&["content"]) {
            Some(Text::written(content, origin))
        } else if arguments.is_on("remote_src") {
            self.machines.read(host, from, origin)
        } else {
            let dir = if *module == "copy" { "files" } else { "templates" };
            self.machines.taken_from(&scope.places(&origin.file, dir, from), paths::is_configuration(&to)).map(
                |(file, text)| match *module {
                    "copy" => Text::standing(&text, &Origin::new(&file, 1)),
                    _ => self
                        .deployment
                        .rendered(&jinja::with_includes(&[(&file, &text)], self.machines.read_file)[0], context),
                },
            )
        };
        self.machines.write(host, &to, text.unwrap_or_else(Text::unknown), origin);
    }

    /// Evaluates `shell` and similar modules.
    fn command(&mut self, call: &Call<'_>, arguments: &Arguments) {
        let Call { task: Task { origin, .. }, scope, host, module, given, context } = call;
        let whole = given.scalar().map(|text| self.deployment.text(text, context));
        let command = whole.as_deref().or(arguments.get(&["cmd"])).unwrap_or_default();
        let is_own =
            |word: &&str| !["chdir=", "creates=", "executable=", "warn="].iter().any(|name| word.starts_with(name));

        let mut script: String = command.split_inclusive([' ', '\n']).filter(is_own).collect();
        if *module == "script" {
            let name = script.split_whitespace().next().unwrap_or_default().to_owned();
            if let Some((file, text)) = self.machines.taken_from(&scope.places(&origin.file, "files", &name), false) {
                self.machines.write(host, &name, Text::standing(&text, &Origin::new(&file, 1)), origin);
            }
        }

        if let Some(dir) = arguments.get(&["chdir"]) {
            script = format!("cd \"{dir}\"; {script}");
        }
        let is_relevant =
            [".properties", ".cfg", ".sh", ".py", "sed ", "perl "].iter().any(|part| script.contains(part));
        let mut programs = script.split([';', '&', '|', '\n']).filter_map(|command| {
            command.split_whitespace().find(|word| *word != "sudo" && !word.contains('=') && !word.starts_with('-'))
        });
        let is_users = programs.any(|it| shell::is_users_program(it) || it == "dockerize" || it.contains("python"));
        if is_relevant || is_users || *module == "script" || setup::names_a_deciding_key(&script) {
            self.install_fallback(call);
            shell::follow(self.machines, host, &script, origin);
        }
    }
}

/// Returns whether a condition only keeps a task from running twice.
fn holds_on_fresh_host(condition: &str) -> bool {
    let words: Vec<&str> = condition.split([' ', '|']).filter(|word| !word.is_empty()).collect();
    match words[..] {
        ["not", result] | [result, "==", "false" | "False"] => result.ends_with(".stat.exists"),
        [result] => result.ends_with(".changed"),
        [result, "changed"] | [result, "is", "changed"] => result != "not",
        _ => false,
    }
}

/// Returns the items of a loop such as `with_items`, or `None` if they cannot be evaluated.
fn loop_items(keyword: &str, given: &Value) -> Option<Vec<Value>> {
    let items = match keyword {
        "loop" | "with_list" => list(given)?,
        "with_items" => list(given)?.into_iter().flat_map(|item| list(&item).unwrap_or_else(|| vec![item])).collect(),
        "with_indexed_items" => {
            list(given)?.into_iter().enumerate().map(|(at, item)| Value::from(vec![at.into(), item])).collect()
        }
        "with_dict" if given.kind() == ValueKind::Map => {
            let entry =
                |key: Value| Value::from_pairs([("value", given.get_item(&key).unwrap_or_default()), ("key", key)]);
            given.try_iter().ok()?.map(entry).collect()
        }
        "with_sequence" => {
            let given = split(given.as_str()?);
            let number = |name: &str| given.iter().find(|(own, _)| own == name)?.1.parse::<u16>().ok().map(usize::from);
            let start = number("start").unwrap_or(1);
            let end = number("end").map(|end| end + 1).or(number("count").map(|count| start + count))?;
            (start..end).map(Value::from).collect()
        }
        _ => return None,
    };
    Some(items)
}

/// Returns the items of a list. A long one is cut off one item past the limit, so that the caller can report it.
fn list(value: &Value) -> Option<Vec<Value>> {
    if !matches!(value.kind(), ValueKind::Seq | ValueKind::Iterable) {
        return None;
    }
    Some(value.try_iter().ok()?.take(MAX_ITEMS + 1).collect())
}

/// One iteration of a task on one host.
struct Call<'a> {
    task: &'a Task<'a>,
    scope: &'a Scope,
    host: &'a str,
    module: &'static str,
    given: &'a Node,
    context: Value,
}

/// Parses `a=1 b="2 3" c={{ d }}` into names and values. The first unnamed word gets the key [`FREE`].
fn split(text: &str) -> Vec<(String, String)> {
    let mut words = vec![String::new()];
    let mut quote = None;
    let mut depth = 0_usize;
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        let Some(word) = words.last_mut() else { break };
        match c {
            '{' | '}' => {
                depth = if c == '{' { depth + 1 } else { depth.saturating_sub(1) };
                word.push(c);
            }
            _ if depth > 0 => word.push(c),
            '\\' => word.push(chars.next_if(|c| "\\\"'n".contains(*c)).map_or(c, |c| if c == 'n' { '\n' } else { c })),
            _ if quote == Some(c) => quote = None,
            '"' | '\'' if quote.is_none() => quote = Some(c),
            _ if c.is_whitespace() && quote.is_none() => words.push(String::new()),
            _ => word.push(c),
        }
    }

    let pair = |word: &String| {
        let (name, value) = word.split_once('=').filter(|(name, _)| !name.contains('{')).unwrap_or((FREE, word));
        (name.to_owned(), value.to_owned())
    };
    words.iter().rev().filter(|word| !word.is_empty()).map(pair).collect()
}
