//! Images built from a local Dockerfile, and what the Dockerfile implies for the service.

use faultline_scenario::yaml::node::Node;

use super::dockerfile::Dockerfile;
use super::images::Image;
use super::programs;
use crate::Beside;
use crate::compose::environment;
use crate::compose::project::{normal, sibling_path};
use crate::compose::variables::{self, Variables, fill};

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
