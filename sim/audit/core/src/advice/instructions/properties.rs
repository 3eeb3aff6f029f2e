//! Reads and edits property files.

use super::Kind;
use faultline_types::id::BrokerId;

use super::draft::Draft;

/// The roles of a node, or those that read a property.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Roles {
    pub(super) broker: bool,
    pub(super) controller: bool,
}

impl Roles {
    /// Parses `process.roles`. A placeholder stands for both roles, as in the import.
    pub(super) fn parse(roles: Option<&str>) -> Self {
        let roles = roles.unwrap_or("broker");
        let (broker, controller) = (roles.contains("broker"), roles.contains("controller"));
        Self { broker: broker || !controller, controller: controller || !broker }
    }

    pub(super) fn overlaps(self, other: Self) -> bool {
        self.broker && other.broker || self.controller && other.controller
    }
}

impl Draft<'_> {
    /// Returns whether it is a property file of this kind, rather than a script that writes one.
    pub(super) fn is_properties(&self, kind: Kind) -> bool {
        let is_script = self.original.starts_with("#!") || self.name.ends_with(".sh") || self.original.contains("<<");
        self.kind == Some(kind) && !is_script && !self.file.is_yaml && !self.name.contains("Dockerfile")
    }

    /// Returns the line, key and value of each property. The import has reported any syntax error.
    pub(super) fn properties(&self) -> Vec<(usize, String, String)> {
        self.input.properties(self.name, &self.text())
    }

    pub(super) fn property(&self, key: &str) -> Option<String> {
        self.properties().into_iter().rfind(|(_, name, _)| name == key).map(|(.., value)| value.trim().to_owned())
    }

    pub(super) fn set_property(&mut self, key: &str, value: &str) {
        if self.property(key).as_deref() != Some(value) {
            self.replace_property(key, format!("{key}={value}"));
        }
    }

    /// Replaces the effective line of a property, with its continuation lines, or appends `text`.
    pub(super) fn replace_property(&mut self, key: &str, text: String) {
        let Some((first, ..)) = self.properties().into_iter().rfind(|(_, name, _)| name == key) else {
            return self.append(text);
        };

        // An even number of trailing backslashes only escapes backslashes.
        let continues = |line: &str| line.bytes().rev().take_while(|byte| *byte == b'\\').count() % 2 == 1;
        let more = (first..self.numbers().end).take_while(|number| continues(self.line(*number))).count();
        for number in first..=first + more {
            self.replace(number, if number == first { &text } else { "" });
        }
    }

    pub(super) fn roles(&self) -> Roles {
        Roles::parse(self.property("process.roles").as_deref())
    }

    pub(super) fn node_id(&self) -> Option<BrokerId> {
        self.property("node.id").or_else(|| self.property("broker.id"))?.parse().ok().map(BrokerId)
    }
}

/// Splits a comma-separated value.
pub(super) fn entries(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|entry| !entry.is_empty())
}
