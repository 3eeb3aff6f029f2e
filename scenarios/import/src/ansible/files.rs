//! Finds and loads the inventories and variable files of an Ansible deployment.

use std::collections::BTreeMap;

use faultline_experiments::document::without_copy_artefacts;
use faultline_scenario::census::Fact;
use faultline_scenario::limits::Limits;
use faultline_scenario::yaml::node::{self, Node, Value as Held};

use super::inventory::{self, Inventory, Variables};
use super::{jinja, tasks};
use crate::assemble::several::Files;
use crate::compose::project;
use crate::input::describe;
use crate::remarks::findings::{Hidden, holds_secrets};
use crate::setup::Origin;
use crate::{Beside, Findings, Place, is_yaml};

/// Maximum number of roles to follow, starting from the templates' roles.
const MAX_ROLES: usize = 32;

/// Whether the path marks a variables file. Such files need no extension.
pub(crate) fn is_variables(file: &str) -> bool {
    ["group_vars/", "host_vars/"].iter().any(|dir| file.contains(dir))
}

/// Whether a file of a deployment is an INI inventory.
pub(crate) fn is_ini(file: &str, text: &str) -> bool {
    !is_yaml(file) && !crate::input::detect::is_json(file) && !is_variables(file) || inventory::is_ini_content(text)
}

/// Whether a document belongs to Ansible: an inventory, a playbook or a variables file. Any map that is not recognised
/// as another format counts as variables.
pub(crate) fn is_its(node: &Node) -> bool {
    match &node.value {
        Held::Map(entries) => {
            let others = ["services", "apiVersion", "kind", "version", "scenario", "topology"];
            inventory::is_yaml(node) || !entries.iter().any(|(key, _)| others.contains(&key.name.as_str()))
        }
        Held::List(items) => items.iter().all(is_play) || items.iter().any(|item| tasks::followed(item).is_some()),
        Held::Scalar(_) => false,
    }
}

/// Whether the text is a playbook.
pub(crate) fn is_playbook(text: &str) -> bool {
    node::documents(text).is_ok_and(|documents| documents.iter().flat_map(Node::items).any(is_play))
}

/// Whether a list item is a play or imports another playbook.
pub(super) fn is_play(item: &Node) -> bool {
    item.get("hosts").is_some()
        || tasks::module(item, &["import_playbook"]).is_some()
        || item.entries().len() == 1 && item.get("include").is_some()
}

/// Hosts and variables as loaded from the files, before expansion.
#[derive(Clone, Default)]
pub(super) struct Loaded {
    pub(crate) inventory: Inventory,
    /// Variables found in Ansible's default locations, by file path.
    found: Vec<(String, Variables)>,
    /// Variables from explicitly given files, which take precedence over the others.
    named: Vec<(String, Variables)>,
    /// Files that are not valid YAML, each with the line and the error.
    unread: BTreeMap<String, (usize, String)>,
    /// Facts set by tasks, by host. They take precedence over all files.
    pub(crate) facts: BTreeMap<String, Variables>,
    /// Playbooks and task files that were given explicitly.
    pub(super) playbooks: Vec<(String, Node)>,
    /// Ansible's `playbook_dir` and `inventory_dir`.
    pub(crate) directories: Variables,
}

/// Prefix of paths on the machine that runs Ansible. It keeps them from being searched relative to a role.
pub(super) const CONTROL_NODE: &str = "/control-node/";

/// Returns the directory of a file as the value of a variable.
pub(crate) fn directory(file: &str) -> minijinja::Value {
    format!("{CONTROL_NODE}{}", project::sibling_path(file, ".")).into()
}

impl Loaded {
    /// Loads the given files and the variable files that belong to them.
    pub(crate) fn read(files: &Files<'_>, read_file: Beside<'_>, findings: &mut Findings) -> Self {
        let mut loaded = Self::default();
        let mut inventories = Vec::new();
        let mut of_plays = Vec::new();
        for (file, text) in files.deployments {
            if is_ini(file, text) {
                loaded.inventory.add_ini(file, text);
                inventories.push(*file);
                continue;
            }

            match node::documents(&without_copy_artefacts(text)) {
                Ok(documents) if documents.iter().any(inventory::is_yaml) => {
                    for document in &documents {
                        loaded.inventory.add_yaml(file, document);
                    }
                    inventories.push(*file);
                }
                Ok(documents) => {
                    loaded.named.extend(documents.iter().map(|document| ((*file).to_owned(), all_variables(document))));
                    let lists = documents.iter().flat_map(Node::items).filter_map(|play| play.get("vars_files"));
                    of_plays.extend(lists.flat_map(Node::items).filter_map(Node::scalar).map(|name| path(file, name)));
                    let lists = documents.into_iter().filter(|document| !document.items().is_empty());
                    loaded.playbooks.extend(lists.map(|list| ((*file).to_owned(), list)));
                }
                Err((at, message)) => findings.error(Place { file, line: at.line }, message),
            }
        }
        let templates = files.brokers.iter().chain(files.ensembles).filter(|(_, text)| jinja::is_template(text));
        let templates: Vec<&str> = templates.map(|(file, _)| *file).collect();

        let playbooks: Vec<String> = loaded.playbooks.iter().map(|(file, _)| file.clone()).collect();
        let named =
            [("inventory_dir", inventories.first().copied()), ("playbook_dir", playbooks.first().map(String::as_str))];
        loaded.directories =
            named.into_iter().filter_map(|(name, file)| Some((name.to_owned(), directory(file?)))).collect();

        inventories.extend(playbooks.iter().map(String::as_str));
        for stem in of_inventory(&loaded.inventory, &inventories) {
            // Ansible takes the first of these that exists (`DataLoader.find_vars_files`).
            let mut paths = ["/**", "/", "", ".yml", ".yaml", ".json"].into_iter().map(|end| format!("{stem}{end}"));
            if let Some(path) = paths.find(|path| read_file(path).is_some()) {
                loaded.look_at(&path, read_file);
            }
        }

        for path in of_roles(&templates, read_file, loaded.limits()).into_iter().chain(of_plays) {
            loaded.look_at(&path, read_file);
        }
        loaded
    }

    /// Returns the log of limits that this deployment has reached.
    pub(super) fn limits(&self) -> &Limits<Origin> {
        &self.inventory.limits
    }

    /// Whether the files describe a deployment.
    pub(super) fn is_deployment(&self, has_templates: bool) -> bool {
        !self.inventory.hosts.is_empty() || has_templates && !(self.found.is_empty() && self.named.is_empty())
    }

    /// Reports the files that were loaded implicitly and those that could not be parsed.
    pub(super) fn report_findings(&self, findings: &mut Findings) {
        for (file, (line, why)) in &self.unread {
            let (place, text) = (Place { file, line: *line }, format!("skipping the variables in this file: {why}"));
            if holds_secrets(file) {
                findings.assume(place, text);
            } else {
                let remedy = "Pass the output of `ansible-inventory --list --yaml` in place of the inventory.";
                findings.unread(place, Hidden::Facts(&Fact::ALL, remedy), text);
            }
        }

        let mut names: Vec<&str> =
            self.found.iter().filter(|(_, all)| !all.is_empty()).map(|(path, _)| path.as_str()).collect();
        names.dedup();
        if let Some(file) = names.first() {
            let text = format!("also reading variables from {}, as Ansible would", names.join(", "));
            findings.assume(Place { file, line: 1 }, text);
        }
    }

    /// Loads the variables of the role that `file` belongs to. Returns whether any are new.
    pub(super) fn add_role(&mut self, file: &str, read_file: Beside<'_>) -> bool {
        self.add(&of_roles(&[file], read_file, self.limits()), read_file)
    }

    /// Loads a play's `vars_files`. Returns whether any variables changed.
    pub(super) fn add_play(&mut self, file: &str, play: &Node, read_file: Beside<'_>) -> bool {
        let mut names = Vec::new();
        if let Some(list) = play.get("vars_files") {
            list.scalars(&mut names);
        }
        let names = names.into_iter().map(|name| match name.split_once("}}/") {
            Some((variable, rest)) if variable.trim_matches(['{', ' ']) == "playbook_dir" => rest,
            _ => name,
        });
        let places = names.flat_map(|name| ["", "vars/"].map(|dir| path(file, &format!("{dir}{name}"))));
        let has_moved = self.directories.insert("playbook_dir".to_owned(), directory(file)) != Some(directory(file));
        self.add(&places.collect::<Vec<_>>(), read_file) || has_moved
    }

    fn add(&mut self, paths: &[String], read_file: Beside<'_>) -> bool {
        let before = self.found.len();
        for path in paths {
            self.look_at(path, read_file);
        }
        self.found.len() > before
    }

    fn look_at(&mut self, path: &str, read_file: Beside<'_>) {
        for (path, text) in describe::split(path, &read_file(path).unwrap_or_default()) {
            if self.named.iter().chain(&self.found).any(|(known, _)| project::normal(known) == project::normal(&path)) {
                continue;
            }
            if text.starts_with("$ANSIBLE_VAULT") {
                self.unread.insert(path, (1, "it is encrypted".to_owned()));
                continue;
            }
            match node::documents(&text) {
                Ok(all) => self.found.extend(all.iter().map(|document| (path.clone(), all_variables(document)))),
                Err((at, why)) => _ = self.unread.insert(path, (at.line, why)),
            }
        }
    }

    /// Returns the variables visible to `templates`, in increasing precedence. If two roles define the same name, each
    /// sees its own value.
    pub(super) fn variables_for(&self, templates: &[&str]) -> Vec<(String, Variables)> {
        let dirs = |file: &&str| ["../defaults/", "../vars/"].map(|dir| path(file, dir));
        let own: Vec<String> = templates.iter().flat_map(dirs).collect();
        let mut files = [self.found.clone(), self.named.clone()];
        for files in &mut files {
            files.sort_by_key(|(file, _)| own.iter().any(|dir| project::normal(file).starts_with(dir)));
        }
        files.concat()
    }
}

/// Resolves `name` relative to the file `of`.
pub(crate) fn path(of: &str, name: &str) -> String {
    project::normal(&project::sibling_path(of, name))
}

/// Parses a YAML file. Returns no documents if it is missing or is not YAML (encrypted by Ansible Vault, for example).
fn documents(path: &str, read_file: Beside<'_>) -> Vec<Node> {
    read_file(path).and_then(|text| node::documents(&text).ok()).unwrap_or_default()
}

/// Returns the candidate paths of group and host variables, without their extensions.
fn of_inventory(inventory: &Inventory, files: &[&str]) -> Vec<String> {
    let mut paths = Vec::new();
    for of in files {
        let groups = inventory.groups.iter().map(|group| ("group_vars", group.name.as_str()));
        let hosts = inventory.hosts.iter().map(|host| ("host_vars", host.name.as_str()));
        for (dir, name) in [("group_vars", "all")].into_iter().chain(groups).chain(hosts) {
            paths.extend(["", "../"].map(|up| path(of, &format!("{up}{dir}/{name}"))));
        }
    }
    paths
}

/// Returns the candidate paths of the variables of the templates' roles, and of the roles they depend on or include.
fn of_roles(templates: &[&str], read_file: Beside<'_>, limits: &Limits<Origin>) -> Vec<String> {
    // A role is identified by a file in one of its directories.
    let mut roles: Vec<String> = templates.iter().map(|of| path(of, "../meta/main")).collect();
    let mut paths = Vec::new();
    for index in 0..MAX_ROLES {
        let Some(role) = roles.get(index).cloned() else { break };
        let main = |dir: &str| [".yml", ".yaml", "/"].map(|end| path(&role, &format!("../{dir}/main{end}")));
        let read = |dir| main(dir).iter().flat_map(|path| documents(path, read_file)).collect::<Vec<_>>();
        let meta = read("meta");
        let tasks = read("tasks");

        let needed = meta.iter().filter_map(|document| document.get("dependencies")).flat_map(Node::items);
        let steps = tasks.iter().flat_map(Node::items).flat_map(Node::entries);
        let included = steps.filter(|(key, _)| key.name.ends_with("include_role") || key.name.ends_with("import_role"));
        for other in needed.chain(included.map(|(_, role)| role)) {
            let name = other.get("role").or(other.get("name")).unwrap_or(other).scalar();
            let other = name.map(|name| path(&role, &format!("../../{name}/meta/main")));
            if let Some(other) = other
                && !roles.contains(&other)
            {
                roles.push(other);
            }
        }
        paths.extend(main("defaults").into_iter().chain(main("vars")));
    }

    if let Some(file) = templates.first()
        && roles.len() > MAX_ROLES
    {
        limits.reach(Origin::new(file, 1), format_args!("only the variables of the first {MAX_ROLES} roles are read"));
    }
    paths
}

/// Returns the variables in a variables file, or in the plays of a playbook.
fn all_variables(node: &Node) -> Variables {
    let Held::List(plays) = &node.value else { return inventory::variables(node) };
    plays.iter().filter_map(|play| play.get("vars")).flat_map(inventory::variables).collect()
}
