//! Images built from a local Dockerfile, and what the Dockerfile implies for the service.

use faultline_scenario::yaml::node::Node;

use super::dockerfile::Dockerfile;
use super::images::Image;
use super::launch::{Content, Step, joined};
use super::programs;
use crate::Beside;
use crate::compose::environment;
use crate::compose::project::{normal, sibling_path};
use crate::compose::variables::{self, Variables, fill};
use crate::setup::paths;

/// A Dockerfile and its build context directory.
pub(crate) struct Built {
    dir: String,
    pub(crate) file: Dockerfile,
}

impl Built {
    /// Finds a service's Dockerfile through `build`. For a custom image, it may also be next to the Compose file.
    pub(crate) fn find(
        compose_file: &str,
        layers: &[&Node],
        image: &Image,
        variables: &Variables,
        read_file: Beside<'_>,
    ) -> Option<Self> {
        let build = layers.iter().find_map(|node| node.get("build"));
        let text = |field: &str| build.and_then(|build| build.text(field)).map(|text| fill(text, variables));
        let is_own = || image.is_own() && programs::is_broker(image.program());
        let dir = match build {
            Some(build) => build.scalar().map(|path| fill(path, variables)).or_else(|| text("context"))?,
            None if is_own() => ".".to_owned(),
            None => return None,
        };

        let name = text("dockerfile").unwrap_or_else(|| "Dockerfile".to_owned());
        let arguments = build.and_then(|build| build.get("args")).map(|node| environment(node, variables));
        let path = normal(&format!("{dir}/{name}"));
        let text = read_file(&path)?;
        let arguments = variables::of(&arguments.unwrap_or_default());
        let file = Dockerfile::read(&normal(&sibling_path(compose_file, &path)), &text, &dir, &arguments);
        // Ignore a neighbouring Dockerfile that builds something unrelated.
        (build.is_some() || text.to_lowercase().contains("kafka")).then_some(Self { dir, file })
    }

    /// Finds the Dockerfile of a pod's custom image next to its manifest. Nothing links the two, so the Dockerfile has to
    /// install Kafka itself and start a broker.
    pub(crate) fn next_to(manifest: &str, image: &Image, read_file: Beside<'_>) -> Option<Self> {
        let name = image.program();
        if !image.is_own() || image.is_zookeeper() || !name.contains("kafka") || programs::is_kafka_companion(name) {
            return None;
        }

        let path = normal(&sibling_path(manifest, "Dockerfile"));
        let mut file = Dockerfile::read(&path, &read_file("Dockerfile")?, ".", &Variables::new());
        // The build context may be a directory further up, from which the sources lead back here.
        for step in &mut file.steps {
            if let Step::Copy(mount) = step
                && let Content::Project(source) = &mut mount.content
                && [".sh", ".properties"].iter().any(|end| source.ends_with(end))
                && let Some((_, name)) = source.rsplit_once('/')
                && read_file(source).is_none()
            {
                *source = name.to_owned();
            }
        }

        let command = joined(&file.argv(None));
        let starts_broker = |text: &str| text.contains("kafka-server-start");
        let is_start_script = |step: &Step| {
            let Step::Copy(mount) = step else { return false };
            let Content::Project(source) = &mount.content else { return false };
            source.ends_with(".sh")
                && command.contains(paths::name(source))
                && read_file(source).is_some_and(|script| starts_broker(&script))
        };
        let is_of_broker = starts_broker(&command) || file.steps.iter().any(is_start_script);
        let built = Self { dir: ".".to_owned(), file };
        (is_of_broker && built.base().is_none() && !built.has_own_base()).then_some(built)
    }

    /// Returns the base image, if it is a Kafka or ZooKeeper image.
    pub(crate) fn base(&self) -> Option<Image> {
        let base = Image::new(self.file.base.clone());
        (base.is_kafka() || base.is_apache_kafka() || base.is_zookeeper()).then_some(base)
    }

    /// Returns whether the base is a custom image of Kafka, whose entry point is unknown.
    pub(crate) fn has_own_base(&self) -> bool {
        let base = Image::new(self.file.base.clone());
        base.is_own() && programs::is_broker(base.program())
    }

    /// Returns the local name and the contents of the file at `path` in the image.
    pub(crate) fn inside(&self, path: &str, read_file: Beside<'_>) -> Option<(String, String)> {
        let name = normal(&format!("{}/{}", self.dir, self.file.origin(path)?));
        let text = read_file(&name)?;
        Some((name, text))
    }
}
