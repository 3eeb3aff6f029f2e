//! The commands and the mounts of a pod's containers.

use faultline_scenario::yaml::node::Node;

use super::config_maps::{ConfigMaps, items};
use super::{environment, expand_references};
use crate::compose::variables;
use crate::container::built::Built;
use crate::container::images::Image;
use crate::container::launch::{Content, Launch, Mount, Process, Word};
use crate::setup::{Origin, paths};
use crate::{Beside, Findings, Place};

/// A pod, with the file and the namespace of its workload.
pub(super) struct Pod<'a> {
    pub(super) spec: &'a Node,
    pub(super) file: &'a str,
    pub(super) namespace: &'a str,
    pub(super) maps: &'a ConfigMaps,
}

impl Pod<'_> {
    pub(super) fn launch(
        &self,
        container: &Node,
        image: &Image,
        read_file: Beside<'_>,
        findings: &mut Findings,
    ) -> Launch {
        let Some(built) = Built::next_to(self.file, image, read_file) else { return self.declared(container) };
        let text = format!("the image `{}` is built from the Dockerfile next to this file", image.program());
        findings.assume(Place { file: self.file, line: container.at.line }, text);
        self.with_dockerfile(container, &built)
    }

    /// Returns the commands that the manifest itself declares.
    fn declared(&self, container: &Node) -> Launch {
        let all = items(self.spec, "initContainers");
        let process =
            |(index, init)| Process { empty_dirs: self.empty_dirs(init, &all[..index]), ..self.process(init) };
        let mut init = Vec::from_iter(all.iter().enumerate().map(process));
        // An init container leaves nothing behind but the files in its volumes.
        init.retain(|process| process.mounts.iter().any(|mount| matches!(mount.content, Content::Volume { .. })));

        let hook = container.get("lifecycle").and_then(|hooks| hooks.get("postStart")?.get("exec"));
        let word =
            |node: &Node| Some(Word { text: node.scalar()?.to_owned(), origin: Origin::new(self.file, node.at.line) });
        Launch {
            init,
            post_start: Vec::from_iter(hook.map(|hook| items(hook, "command").iter().filter_map(word).collect())),
            main: self.process(container),
            is_whole: container.get("command").is_some(),
            ..Launch::default()
        }
    }

    /// Like [`Self::declared`], for a container whose image has this Dockerfile.
    fn with_dockerfile(&self, container: &Node, built: &Built) -> Launch {
        let mut launch = self.declared(container);
        let main = &mut launch.main;
        if container.get("command").is_none() {
            let arguments = std::mem::take(&mut main.words);
            main.words = built.file.argv(Some(arguments).filter(|words| !words.is_empty()));
        }
        if main.dir.is_empty() {
            main.dir.clone_from(&built.file.dir);
        }

        let own = variables::of(&main.environment);
        let inherited = built.file.variables.iter().filter(|(name, _)| !own.contains_key(name));
        main.environment.splice(0..0, inherited.map(|(name, value)| (name.clone(), value.clone(), container.at.line)));
        Launch {
            build: built.file.steps.clone(),
            built_version: built.file.version.clone(),
            is_whole: true,
            has_known_image: true,
            ..launch
        }
    }

    /// Returns the paths of a container's `emptyDir` volumes that none of the `earlier` containers has mounted.
    fn empty_dirs(&self, container: &Node, earlier: &[Node]) -> Vec<String> {
        let is_empty = |mount: &&Node| {
            let is_same = |other: &Node| other.text("name") == mount.text("name");
            items(self.spec, "volumes").iter().any(|volume| is_same(volume) && volume.get("emptyDir").is_some())
                && !earlier.iter().flat_map(|other| items(other, "volumeMounts")).any(is_same)
        };
        let mounts = items(container, "volumeMounts").iter().filter(is_empty);
        mounts.filter_map(|mount| Some(paths::within("/", mount.text("mountPath")?))).collect()
    }

    fn process(&self, container: &Node) -> Process {
        let environment = environment(container, self.maps);
        let known = variables::of(&environment);
        let word = |node: &Node| {
            let text = expand_references(node.scalar()?, &known);
            Some(Word { text, origin: Origin::new(self.file, node.at.line) })
        };
        let words = ["command", "args"].iter().flat_map(|field| items(container, field)).filter_map(word).collect();

        let of_field = |path: &'static str| {
            let is_it = move |variable: &&Node| {
                variable.get("valueFrom").and_then(|from| from.get("fieldRef")?.text("fieldPath")) == Some(path)
            };
            items(container, "env").iter().filter(is_it).filter_map(|variable| Some(variable.text("name")?.to_owned()))
        };
        let namespace = if self.namespace.is_empty() { "default" } else { self.namespace };
        let is_unknown = |from: &Node| {
            from.get("configMapRef")
                .and_then(|map| map.text("name"))
                .is_none_or(|name| self.maps.entries(name).is_empty())
        };
        Process {
            words,
            environment,
            has_unknown_variables: items(container, "envFrom").iter().any(is_unknown),
            pod_names: of_field("metadata.name").collect(),
            supplied: of_field("metadata.namespace").map(|name| (name, namespace.to_owned())).collect(),
            dir: container.text("workingDir").unwrap_or_default().to_owned(),
            mounts: items(container, "volumeMounts").iter().flat_map(|mount| self.mounts(mount)).collect(),
            empty_dirs: Vec::new(),
        }
    }

    /// Returns the directory of an entry of `volumeMounts`, and the files of its ConfigMaps.
    fn mounts(&self, mount: &Node) -> Vec<Mount> {
        let (Some(name), Some(target)) = (mount.text("name"), mount.text("mountPath")) else { return Vec::new() };
        let (target, part) = (paths::within("/", target), mount.text("subPath").unwrap_or_default());
        let volume = items(self.spec, "volumes").iter().find(|volume| volume.text("name") == Some(name));
        let Some(volume) =
            volume.filter(|it| ["configMap", "projected", "secret"].iter().any(|kind| it.get(kind).is_some()))
        else {
            return vec![Mount { target, content: Content::Volume { name: name.to_owned(), path: part.to_owned() } }];
        };

        let mut mounts = vec![Mount { target: target.clone(), content: Content::Unknown }];
        let projected = volume.get("projected").map_or(&[][..], |projected| items(projected, "sources"));
        for map in projected.iter().chain([volume]).filter_map(|source| source.get("configMap")) {
            for (path, text) in self.maps.files(map) {
                let rest = match path.strip_prefix(part) {
                    Some(rest) if part.is_empty() || rest.is_empty() || rest.starts_with('/') => rest,
                    _ => continue,
                };
                let target = paths::within(&target, rest.trim_start_matches('/'));
                mounts.push(Mount { target, content: Content::File(text) });
            }
        }
        mounts
    }
}
