//! Finds the patches that no run has loaded.

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, io};

use super::{Jars, name_of};

/// The classes of Kafka that the adapters replace, so that a patch to them has no effect.
pub(super) const REPLACED: [&str; 2] =
    ["org.apache.kafka.queue.KafkaEventQueue", "org.apache.kafka.common.utils.SystemTime"];

impl Jars {
    /// Returns the patches that are missing from the adapters' log of loaded classes. Inner classes are left out, since a
    /// compiler writes them all.
    pub(crate) fn unused_patches(&self, log: &str) -> Vec<&str> {
        let mut used = BTreeSet::new();
        for (class, source) in log.lines().filter_map(|line| line.split_once(" source: ")) {
            if !REPLACED.contains(&class) {
                used.insert(file_of(class));
                used.insert(name_of(Path::new(source)).replace("%20", " "));
            }
        }
        self.patches.iter().filter(|patch| !patch.contains('$') && !used.contains(*patch)).map(String::as_str).collect()
    }

    /// Returns the patches that are missing from whole Kafka's log of loaded classes, again without inner classes.
    ///
    /// # Errors
    /// A patched jar cannot be read.
    pub(crate) fn unused_rewritten_patches(&self, log: &str) -> io::Result<Vec<&str>> {
        let loaded = log.lines().filter_map(|line| line.split_once(" source: "));
        let loaded = BTreeSet::from_iter(loaded.map(|(class, _)| file_of(class)));

        let mut unused = Vec::new();
        for patch in self.patches.iter().filter(|patch| !patch.contains('$')) {
            // All rewritten classes are in one jar, so the log does not name the jar that a class came from.
            let is_used = match self.class_path.iter().find(|entry| entry.is_file() && name_of(entry) == patch) {
                Some(jar) => entry_names(&fs::read(jar)?).any(|name| loaded.contains(name)),
                None => loaded.contains(patch),
            };
            if !is_used {
                unused.push(patch.as_str());
            }
        }
        Ok(unused)
    }
}

fn file_of(class: &str) -> String {
    format!("{}.class", class.replace('.', "/"))
}

/// Returns the names in the central directory of a zip file.
fn entry_names(zip: &[u8]) -> impl Iterator<Item = &str> {
    let headers = (0..zip.len()).map(|start| &zip[start..]).filter(|rest| rest.starts_with(b"PK\x01\x02"));
    headers.filter_map(|header| {
        let length = usize::from(u16::from_le_bytes([*header.get(28)?, *header.get(29)?]));
        str::from_utf8(header.get(46..46 + length)?).ok()
    })
}
