//! The command and the mounts of a Compose service.

use faultline_scenario::yaml::node::{Node, Value};

use super::variables::fill;
use super::{Reader, text_of};
use crate::container::built::Built;
use crate::container::launch::{Content, Launch, Mount, Process, Word};
use crate::remarks::findings::Hidden;
use crate::setup::{Origin, Text, shell};

/// Prefix of the variables that stand for those of the Docker host, which Compose fills in before any shell runs.
const OF_HOST: &str = "DOCKER_HOST_VARIABLE_";

impl Reader<'_, '_> {
    pub(super) fn launch(
        &self,
        layers: &[&Node],
        built: Option<&Built>,
        environment: &[(String, String, usize)],
    ) -> Launch {
        let mut supplied = Vec::new();
        let mut own = |field: &str| Some(self.argv(layers.iter().find_map(|node| node.get(field))?, &mut supplied));
        let (entry, command) = (own("entrypoint"), own("command"));
        let is_whole =
            entry.is_some() || built.is_some_and(|built| built.file.entry.is_some() || !built.has_own_base());

        // A service's own entry point discards both `ENTRYPOINT` and `CMD` of its image.
        let words = match (entry, built) {
            (None, Some(built)) => built.file.argv(command),
            (entry, _) => [entry, command].into_iter().flatten().flatten().collect(),
        };
        let text = |field: &str| text_of(layers, field).map(|text| fill(text, &self.variables));
        supplied.extend(text("hostname").map(|name| ("HOSTNAME".to_owned(), name)));

        let mut mounts = self.configs(layers);
        for (from, target, _) in self.volumes(layers) {
            let is_path = from.starts_with(['~', '$']) || from.contains(['.', '/']);
            let content =
                if is_path { Content::Project(from) } else { Content::Volume { name: from, path: String::new() } };
            mounts.push(Mount { target, content });
        }

        let hooks = layers.iter().find_map(|node| node.get("post_start")).map(Node::items).unwrap_or_default();
        let commands = hooks.iter().filter_map(|hook| hook.get("command"));
        let post_start = commands.map(|command| self.argv(command, &mut supplied)).collect();

        let main = Process {
            words,
            environment: environment.to_vec(),
            has_unknown_variables: self.unread.iter().any(|(_, hidden, _)| *hidden == Hidden::Defaults),
            pod_names: Vec::new(),
            supplied,
            dir: text("working_dir").or_else(|| Some(built?.file.dir.clone())).unwrap_or_default(),
            mounts,
            empty_dirs: Vec::new(),
        };
        let build = built.map(|built| built.file.steps.clone()).unwrap_or_default();
        let has_known_image = built.is_some_and(|built| !built.has_own_base());
        let built_version = built.and_then(|built| built.file.version.clone());
        Launch { build, built_version, main, post_start, is_whole, has_known_image, ..Launch::default() }
    }

    /// Returns the words of `command` or `entrypoint`. Adds the host's variables in them to `supplied`.
    fn argv(&self, field: &Node, supplied: &mut Vec<(String, String)>) -> Vec<Word> {
        let origin = |node: &Node| Origin::new(self.project.name(), node.at.line);
        let mut filled = |node: &Node| self.interpolated(node.scalar().unwrap_or_default(), supplied);
        match &field.value {
            Value::List(items) => items.iter().map(|item| Word { text: filled(item), origin: origin(item) }).collect(),
            _ => split(&filled(field), &origin(field)),
        }
    }

    /// Fills in the project's variables. The others are renamed, or the shell would take them for the container's.
    fn interpolated(&self, text: &str, supplied: &mut Vec<(String, String)>) -> String {
        let filled = fill(&text.replace("$$", "\0"), &self.variables);
        for rest in filled.split("${").skip(1) {
            let (name, _) = faultline_shell::split_name(rest);
            supplied.push((format!("{OF_HOST}{name}"), shell::open(&format!("host_{name}"))));
        }
        filled.replace("${", &format!("${{{OF_HOST}")).replace('\0', "$")
    }

    /// Returns the mounts of a service's `configs`.
    fn configs(&self, layers: &[&Node]) -> Vec<Mount> {
        let mount = |config: &Node| {
            let name = config.scalar().or(config.text("source"))?;
            let target = config.text("target").map_or_else(|| format!("/{name}"), str::to_owned);
            let defined = self.project.parts.iter().rev().find_map(|part| part.node.get("configs")?.get(name));
            let content = match defined.map(|defined| (defined.text("file"), defined.get("content"))) {
                Some((Some(file), _)) => Content::Project(fill(file, &self.variables)),
                Some((None, Some(inline))) => {
                    let text = fill(inline.scalar()?, &self.variables);
                    Content::File(Text::standing(&text, &Origin::new(self.project.name(), inline.at.line)))
                }
                _ => Content::Unknown,
            };
            Some(Mount { target, content })
        };
        layers.iter().filter_map(|node| node.get("configs")).flat_map(Node::items).filter_map(mount).collect()
    }
}

/// Splits a command into words as Compose does: at white space, with quotes and backslashes but without a shell.
fn split(text: &str, first: &Origin) -> Vec<Word> {
    let mut words = Vec::new();
    let mut word: Option<Word> = None;
    let mut line = first.line;
    let mut quote = None;
    let mut is_escaped = false;
    for c in text.chars() {
        if c.is_whitespace() && quote.is_none() && !is_escaped {
            words.extend(word.take());
        } else {
            let text = &mut word.get_or_insert_with(|| Word { text: String::new(), origin: first.at(line) }).text;
            match (c, quote) {
                // An escaped line break continues the line.
                ('\n', _) if is_escaped => is_escaped = false,
                _ if is_escaped => {
                    text.push(c);
                    is_escaped = false;
                }
                ('\\', None | Some('"')) => is_escaped = true,
                ('"' | '\'', None) => quote = Some(c),
                _ if quote == Some(c) => quote = None,
                _ => text.push(c),
            }
        }
        line += usize::from(c == '\n');
    }
    words.extend(word);
    words
}

#[test]
fn a_command_is_split_without_a_shell() {
    let words = split("bash  -c\n\"echo \\\"a b\\\" && 'c'\" '\\n' ''", &Origin::new("compose.yaml", 3));
    let words = Vec::from_iter(words.iter().map(|word| (word.text.as_str(), word.origin.line)));
    assert_eq!(words, [("bash", 3), ("-c", 3), ("echo \"a b\" && 'c'", 4), ("\\n", 4), ("", 4)]);
}
