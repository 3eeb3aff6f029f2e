//! Chaos Mesh objects that an experiment creates and deletes, which is the usual way to combine the two tools.

use faultline_scenario::yaml::node::Node;

use super::Reading;
use crate::chaos_mesh;
use crate::step::{Hit, Verdict};

impl Reading<'_> {
    /// Creates or deletes a Chaos Mesh object, if `function` does that. Returns whether it does.
    pub(super) fn object(&mut self, arguments: Option<&Node>, function: &str, entry: &Node, name: &str) -> bool {
        let (Some(arguments), now) = (arguments, self.shell.now()) else { return false };
        if !arguments.text("group").is_some_and(|group| group.starts_with("chaos-mesh.org")) {
            return false;
        }
        match (function, arguments.get("resource")) {
            ("create_custom_object", Some(resource)) => {
                self.source.tracks_deletion = true;
                chaos_mesh::object(&mut self.source, resource);
                let called = resource.get("metadata").and_then(|metadata| metadata.text("name")).unwrap_or_default();
                for hit in std::mem::take(&mut self.source.hits) {
                    let hit = Hit { at: now + hit.at, until: hit.until.map(|until| now + until), ..hit };
                    self.objects.push((called.to_owned(), hit));
                }
            }
            ("delete_custom_object", _) => {
                let called = arguments.text("name").unwrap_or_default();
                self.objects.retain(|(other, hit)| other != called || hit.at <= now);
                for (_, hit) in self.objects.iter_mut().filter(|(other, _)| other == called) {
                    hit.until = Some(hit.until.map_or(now, |until| until.min(now)));
                }
                self.source.step(entry.at, name, Verdict::Taken);
            }
            _ => return false,
        }
        true
    }
}
