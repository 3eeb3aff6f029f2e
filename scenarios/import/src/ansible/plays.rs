//! Ansible's execution order and host selection for plays, roles, blocks and includes.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::yaml::node::{self, Node};

use super::Deployment;
use super::files::{self, Loaded, path};
use super::inventory::{self, Variables};
use super::tasks::{self, Task};
use crate::assemble::several::Files;
use crate::compose::project;
use crate::setup::{Machines, Origin, shell};

/// Maximum nesting depth of playbooks, roles, blocks and includes.
const MAX_DEPTH: usize = 12;
/// Maximum number of times that all variables are re-expanded, which is slow with thousands of them.
const MAX_RELOADS: usize = 48;

/// The context that the tasks of a play, role or block inherit.
#[derive(Clone, Default)]
pub(super) struct Scope {
    pub(super) hosts: Vec<String>,
    pub(super) playbook: String,
    /// A path in the role's `tasks` directory.
    pub(super) role: Option<String>,
    pub(super) variables: Variables,
    /// The enclosing condition that could not be evaluated, if any.
    pub(super) guess: Option<Origin>,
    depth: usize,
}

impl Scope {
    /// Creates the scope of a play on these hosts.
    pub(super) fn of(hosts: Vec<String>, playbook: &str) -> Self {
        Self { hosts, playbook: playbook.to_owned(), ..Self::default() }
    }

    /// Returns the outermost condition of a task that could not be evaluated. `holds` is the result of its own.
    pub(super) fn guess_for(&self, task: &Task<'_>, holds: Option<bool>) -> Option<Origin> {
        if self.guess.is_none() && holds.is_none() { Some(task.origin.clone()) } else { self.guess.clone() }
    }

    /// Returns the candidate paths of a file that a task in `file` refers to. `dir` is the standard directory for
    /// its kind.
    pub(super) fn places(&self, file: &str, dir: &str, name: &str) -> Vec<String> {
        if let Some(known) = name.strip_prefix(files::CONTROL_NODE) {
            return vec![project::normal(known)];
        }

        let mut places = Vec::new();
        if !name.starts_with('/') {
            if let Some(role) = &self.role {
                places.extend([path(role, &format!("../{dir}/{name}")), path(role, &format!("../{name}"))]);
            }
            for sibling in [file, &self.playbook] {
                places.extend([path(sibling, &format!("{dir}/{name}")), path(sibling, name)]);
            }
        }

        // `{{ role_path }}/templates/a.j2`, or the project's path on another machine.
        if let Some((_, file_name)) = name.rsplit_once('/') {
            places.extend(self.places(file, dir, file_name));
        }
        places
    }
}

/// Interpreter for playbooks.
pub(super) struct PlaybookRunner<'a, 'm> {
    pub(super) loaded: &'a mut Loaded,
    pub(super) machines: &'a mut Machines<'m>,
    /// The files that the user passed.
    pub(super) files: &'a Files<'a>,
    /// All variables as the current role sees them.
    pub(super) deployment: Deployment<'static>,
    /// Whether facts or files were added since the variables were last expanded.
    pub(super) is_stale: bool,
    /// The undecided conditions under which tasks have set variables.
    pub(super) guesses: BTreeSet<Origin>,
    /// Those of them that this run takes to be false.
    pub(super) declined: BTreeSet<Origin>,
    for_roles: Option<String>,
    renewals: usize,
}

impl<'a, 'm> PlaybookRunner<'a, 'm> {
    pub(super) fn new(loaded: &'a mut Loaded, machines: &'a mut Machines<'m>, files: &'a Files<'a>) -> Self {
        let deployment = Deployment::for_roles(loaded, &[]);
        let (guesses, declined) = (BTreeSet::new(), BTreeSet::new());
        Self { loaded, machines, files, deployment, is_stale: false, guesses, declined, for_roles: None, renewals: 0 }
    }

    /// Reloads the variables for the scope's role if they are stale.
    pub(super) fn reload_variables(&mut self, scope: &Scope) {
        let is_due = self.is_stale || self.for_roles != scope.role;
        if is_due && self.renewals == MAX_RELOADS {
            let origin = Origin::new(scope.role.as_deref().unwrap_or("playbook"), 1);
            let what = format_args!("variables are reloaded {MAX_RELOADS} times; later roles may see stale values");
            self.loaded.limits().reach(origin, what);
        } else if is_due {
            self.deployment =
                Deployment::for_roles(self.loaded, &scope.role.as_deref().into_iter().collect::<Vec<_>>());
            (self.is_stale, self.for_roles, self.renewals) = (false, scope.role.clone(), self.renewals + 1);
        }
    }

    /// Whether an include at `depth` would exceed the limit. Records the limit if so.
    fn is_too_deep(&self, depth: usize, origin: &Origin) -> bool {
        if depth >= MAX_DEPTH {
            let what = format_args!("includes nested more than {MAX_DEPTH} deep are not followed");
            self.loaded.limits().reach(origin.clone(), what);
        }
        depth >= MAX_DEPTH
    }

    /// Loads the first of these files that exists.
    pub(super) fn load(&mut self, places: &[String]) -> Option<(String, Vec<Node>)> {
        let (file, text) = places.iter().find_map(|place| self.machines.project_file(place, &Origin::default()))?;
        let documents = node::documents(&text).unwrap_or_else(|(at, why)| {
            self.machines.remark(&Origin::new(&file, at.line), format!("skipping this file: {why}"));
            Vec::new()
        });
        Some((file, documents))
    }

    /// Runs a file's plays or, for a task file, its tasks on the broker hosts.
    pub(super) fn playbook(&mut self, file: &str, document: &Node, depth: usize) {
        if !document.items().iter().all(files::is_play) {
            let role = if file.contains("tasks/") { Some(file.to_owned()) } else { None };
            self.is_stale |= role.as_ref().is_some_and(|role| self.loaded.add_role(role, self.machines.read_file));
            let scope = Scope { role, ..Scope::of(self.deployment.nodes(), file) };
            self.reload_variables(&scope);
            return self.tasks(file, document, &scope);
        }

        for play in document.items() {
            let origin = Origin::new(file, play.at.line);
            if !self.machines.count_step(&origin) {
                return;
            }
            match tasks::module(play, &["import_playbook", "include"]).and_then(|(_, name)| name.scalar()) {
                Some(_) if self.is_too_deep(depth, &origin) => {}
                Some(name) => match self.load(&[path(file, name)]) {
                    Some((file, documents)) => {
                        for imported in &documents {
                            self.playbook(&file, imported, depth + 1);
                        }
                    }
                    None => self.missing(&origin, name),
                },
                None => self.play(file, play, depth),
            }
        }
    }

    /// Reports a missing file or role, if its name suggests that it configures the cluster.
    fn missing(&mut self, origin: &Origin, name: &str) {
        let lower = name.to_lowercase();
        if ["kafka", "zoo", "zk", "broker", "config"].iter().any(|word| lower.contains(word)) {
            self.machines.remark(origin, format!("`{name}` was not found; skipping its tasks"));
        }
    }

    fn play(&mut self, file: &str, play: &Node, depth: usize) {
        let mut scope = Scope { playbook: file.to_owned(), depth, ..Scope::default() };
        let roles = play.get("roles").map(Node::items).unwrap_or_default();
        for role in roles.iter().filter_map(|role| self.find_role(role_name(role)?, &scope)).collect::<Vec<_>>() {
            self.is_stale |= self.loaded.add_role(&role, self.machines.read_file);
        }
        self.is_stale |= self.loaded.add_play(file, play, self.machines.read_file);
        self.reload_variables(&scope);

        let mut patterns = Vec::new();
        if let Some(hosts) = play.get("hosts") {
            hosts.scalars(&mut patterns);
        }
        scope.hosts = self.hosts(&patterns.join(","));
        scope.variables = play.get("vars").map(inventory::variables).unwrap_or_default();
        if !self.loaded.inventory.hosts.is_empty() {
            for name in ["ansible_play_hosts", "ansible_play_batch", "ansible_play_hosts_all", "play_hosts"] {
                scope.variables.insert(name.to_owned(), scope.hosts.iter().cloned().collect());
            }
        }

        if let Some(tasks) = play.get("pre_tasks") {
            self.tasks(file, tasks, &scope);
        }
        for role in roles {
            self.listed_role(file, role, &scope);
        }
        for tasks in ["tasks", "post_tasks"].iter().filter_map(|part| play.get(part)) {
            self.tasks(file, tasks, &scope);
        }
    }

    /// Returns the hosts that match a pattern such as `kafka:!kafka[0]`. Without an inventory, returns one unnamed
    /// host.
    fn hosts(&self, patterns: &str) -> Vec<String> {
        let inventory = &self.loaded.inventory;
        let Some(first) = inventory.hosts.first() else { return vec![String::new()] };
        let patterns = self.deployment.text(patterns, &self.deployment.context(&first.name, &self.deployment.shared()));
        let mut hosts: Vec<&str> = Vec::new();
        for pattern in patterns.split([',', ':']).map(str::trim) {
            let name = pattern.trim_start_matches(['!', '&']);
            let (name, index) = name.split_once('[').unwrap_or((name, ""));
            let groups = inventory.groups.iter().map(|group| group.name.as_str()).chain(["all"]);
            let mut meant: Vec<&str> =
                groups.filter(|group| shell::fits(name, group)).flat_map(|group| inventory.members(group)).collect();
            meant.extend(inventory.members("all").into_iter().filter(|host| shell::fits(name, host)));
            if let Ok(index) = index.trim_end_matches(']').parse::<usize>() {
                meant = meant.get(index).copied().into_iter().collect();
            }
            match pattern.chars().next() {
                Some(sign @ ('!' | '&')) => hosts.retain(|host| meant.contains(host) == (sign == '&')),
                _ => hosts.extend(meant),
            }
        }
        let mut seen = BTreeSet::new();
        hosts.into_iter().filter(|host| seen.insert(*host)).map(str::to_owned).collect()
    }

    /// Returns the path of a role's main task file, if the role exists locally.
    fn find_role(&self, name: &str, scope: &Scope) -> Option<String> {
        let name = name.trim_end_matches('/');
        let plain = name.rsplit(['/', '.']).next().unwrap_or(name);
        let dirs = [name, plain].into_iter().flat_map(|name| {
            let next_to_role = scope.role.iter().map(move |role| path(role, &format!("../../{name}")));
            ["roles/", "", "../roles/", "../"]
                .map(|dir| path(&scope.playbook, &format!("{dir}{name}")))
                .into_iter()
                .chain(next_to_role)
        });

        // A single role's playbook may be inside the role, and refer to it by a former directory name.
        let is_own = scope.role.is_none() && ["kafka", "zookeeper"].iter().any(|word| plain.contains(word));
        let around: &[&str] = if is_own { &["tasks/main.yml", "../tasks/main.yml"] } else { &[] };
        let around = around.iter().map(|main| path(&scope.playbook, main));
        let mut files = dirs.flat_map(|dir| ["yml", "yaml"].map(|end| format!("{dir}/tasks/main.{end}"))).chain(around);

        // A role may consist only of variables.
        files.find(|file| {
            [file.clone(), file.replace("/tasks/main.", "/defaults/main.")]
                .iter()
                .any(|candidate| (self.machines.read_file)(candidate).is_some())
        })
    }

    /// Runs an entry of `roles` or `dependencies`, with its variables and its condition.
    fn listed_role(&mut self, file: &str, entry: &Node, scope: &Scope) {
        let task = Task { origin: Origin::new(file, entry.at.line), node: entry };
        let mut inner = self.narrowed(&task, scope);
        inner.variables.extend(inventory::variables(entry).into_iter().filter(|(name, _)| name != "name"));
        if let Some(name) = role_name(entry) {
            self.role(name, None, &task.origin, &inner);
        }
    }

    fn role(&mut self, name: &str, from: Option<&str>, origin: &Origin, scope: &Scope) {
        match self.find_role(name, scope) {
            Some(main) => self.role_at(&main, from, scope),
            None => self.missing(origin, name),
        }
    }

    /// Runs the role whose main task file is `main`, starting from the file `from` if that is given.
    pub(super) fn role_at(&mut self, main: &str, from: Option<&str>, scope: &Scope) {
        let origin = Origin::new(main, 1);
        if scope.hosts.is_empty() || self.is_too_deep(scope.depth, &origin) || !self.machines.count_step(&origin) {
            return;
        }

        let inner = Scope { role: Some(main.to_owned()), depth: scope.depth + 1, ..scope.clone() };
        self.is_stale |= self.loaded.add_role(main, self.machines.read_file);
        if let Some((file, documents)) = self.load(&[path(main, "../meta/main.yml")]) {
            let needed = documents.iter().filter_map(|document| document.get("dependencies")).flat_map(Node::items);
            for entry in needed {
                self.listed_role(&file, entry, &inner);
            }
        }

        self.reload_variables(&inner);
        let places = ["", ".yml", ".yaml"].map(|end| path(main, &format!("{}{end}", from.unwrap_or("main"))));
        if let Some((file, documents)) = self.load(&places) {
            for tasks in &documents {
                self.tasks(&file, tasks, &inner);
            }
        }
    }

    fn tasks(&mut self, file: &str, list: &Node, scope: &Scope) {
        for node in list.items() {
            let task = Task { origin: Origin::new(file, node.at.line), node };
            let mut tags = Vec::new();
            if let Some(node) = node.get("tags") {
                node.scalars(&mut tags);
            }
            if scope.hosts.is_empty() || tags.contains(&"never") || !self.machines.count_step(&task.origin) {
                continue;
            }

            if node.get("block").is_some() {
                let inner = self.narrowed(&task, scope);
                for tasks in ["block", "always"].iter().filter_map(|part| node.get(part)) {
                    self.tasks(file, tasks, &inner);
                }
            } else if let Some((module, given)) =
                tasks::module(node, &["include", "include_tasks", "import_tasks", "include_role", "import_role"])
            {
                self.include(&task, module, given, scope);
            } else {
                self.task(&task, scope);
            }
        }
    }

    /// Runs an included file or role once per item. Hosts that include the same one run it together.
    fn include(&mut self, task: &Task<'_>, module: &str, given: &Node, scope: &Scope) {
        let mut runs: BTreeMap<(usize, String, Option<String>), Scope> = BTreeMap::new();
        let shared = self.deployment.shared();
        for host in &scope.hosts {
            let rounds = self.rounds(task, host, scope, &shared).unwrap_or_else(|| vec![scope.variables.clone()]);
            for (index, mut variables) in rounds.into_iter().enumerate() {
                let context = self.context(host, &variables, &shared);
                let holds = self.holds(task, &context);
                if holds == Some(false) {
                    continue;
                }
                let arguments = self.arguments(task, given, &context);
                let name = arguments.get(&["file", "name", tasks::FREE]).unwrap_or_default().to_owned();
                if module == "include" {
                    variables.extend(arguments.0.iter().map(|(name, value)| (name.clone(), value.into())));
                }

                let guess = scope.guess_for(task, holds);
                let run = Scope { hosts: Vec::new(), variables, guess, depth: scope.depth + 1, ..scope.clone() };
                let from = arguments.get(&["tasks_from"]).map(str::to_owned);
                runs.entry((index, name, from)).or_insert(run).hosts.push(host.clone());
            }
        }
        if runs.is_empty() || self.is_too_deep(scope.depth, &task.origin) {
            return;
        }

        for ((_, name, from), inner) in runs {
            if module.ends_with("role") {
                self.role(&name, from.as_deref(), &task.origin, &inner);
                self.reload_variables(scope);
            } else if let Some((file, documents)) = self.load(&scope.places(&task.origin.file, "tasks", &name)) {
                for tasks in &documents {
                    self.tasks(&file, tasks, &inner);
                }
            } else {
                self.missing(&task.origin, &name);
            }
        }
    }

    /// Returns the scope inside a block or role: its variables, and the hosts on which its condition may hold.
    fn narrowed(&self, task: &Task<'_>, scope: &Scope) -> Scope {
        let mut inner = scope.clone();
        inner.variables.extend(task.node.get("vars").map(inventory::variables).unwrap_or_default());
        if task.node.get("when").is_some() {
            let shared = self.deployment.shared();
            inner.hosts.retain(|host| {
                let holds = self.holds(task, &self.context(host, &inner.variables, &shared));
                if holds.is_none() && inner.guess.is_none() {
                    inner.guess = Some(task.origin.clone());
                }
                holds != Some(false)
            });
        }
        inner
    }
}

fn role_name(entry: &Node) -> Option<&str> {
    entry.get("role").or(entry.get("name")).unwrap_or(entry).scalar()
}
