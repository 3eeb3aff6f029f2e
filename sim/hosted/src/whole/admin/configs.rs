//! Decides when the checks learn of a change of dynamic properties.
//!
//! They do not see the stored configuration, and a request may fail or take a minute. So a change that may weaken a
//! guarantee counts from its request, and any other from its response. After a failure the values are read back.

use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::dynamic_config::{MIN_ISR, PropertyChanges, Resource, UNCLEAN_ELECTION};
use serde_json::{Value, json};

use super::commands;

/// The properties on which guarantees depend.
const GUARANTEES: [&str; 2] = [MIN_ISR, UNCLEAN_ELECTION];

/// A requested change whose outcome is not known yet.
#[derive(Clone, Debug)]
pub(super) struct ConfigChange {
    resource: Resource,
    changes: PropertyChanges,
}

impl ConfigChange {
    /// Returns the change that a request makes, if it makes one.
    pub(super) fn of(request: &AdminRequest) -> Option<Self> {
        let AdminRequest::AlterConfigs { resource, changes } = request else { return None };
        Some(Self { resource: *resource, changes: changes.clone() })
    }

    /// Returns whether the change counts from its request on.
    pub(super) fn counts_at_once(&self) -> bool {
        self.changes.iter().any(|(name, value)| match (name.as_str(), value.as_deref().map(str::trim)) {
            (MIN_ISR, value) => value.is_none_or(|value| value == "1"),
            (UNCLEAN_ELECTION, value) => value.is_none_or(|value| value.eq_ignore_ascii_case("true")),
            // Such as a throttle, which allows a recovery more time for as long as it is set.
            (_, value) => value.is_some(),
        })
    }

    /// Returns the request that the checks have yet to learn of, once the change has succeeded.
    pub(super) fn on_success(self) -> Option<AdminRequest> {
        (!self.counts_at_once())
            .then_some(AdminRequest::AlterConfigs { resource: self.resource, changes: self.changes })
    }

    /// Returns the command that reads the changed guarantees back; `None` if there are none.
    pub(super) fn read_back(&self, id: u64) -> Option<Value> {
        let names = Vec::from_iter(GUARANTEES.into_iter().filter(|name| self.changes.contains_key(*name)));
        let resource = commands::resource(self.resource);
        (!names.is_empty()).then(|| json!({ "tool": "read_configs", "id": id, "resource": resource, "names": names }))
    }

    /// Returns the request that corrects the checks' view, if the stored values differ from it.
    pub(super) fn on_read(self, stored: PropertyChanges) -> Option<AdminRequest> {
        let is_applied = stored.iter().all(|(name, value)| self.changes.get(name) == Some(value));
        match (is_applied, self.counts_at_once()) {
            (true, _) => self.on_success(),
            (false, true) => Some(AdminRequest::AlterConfigs { resource: self.resource, changes: stored }),
            (false, false) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(name: &str, value: Option<&str>) -> ConfigChange {
        ConfigChange { resource: Resource::Cluster, changes: [(name.to_owned(), value.map(str::to_owned))].into() }
    }

    #[test]
    fn a_higher_min_isr_counts_only_once_it_is_stored() {
        let change = set(MIN_ISR, Some("2"));
        assert!(!change.counts_at_once());
        assert_eq!(change.clone().on_read(set(MIN_ISR, None).changes), None);
        assert!(change.clone().on_read(change.changes).is_some());
    }

    #[test]
    fn unclean_elections_count_as_enabled_until_the_stored_value_shows_otherwise() {
        let change = set(UNCLEAN_ELECTION, Some("true"));
        assert!(change.counts_at_once());
        let changes = set(UNCLEAN_ELECTION, None).changes;
        let correction = AdminRequest::AlterConfigs { resource: Resource::Cluster, changes: changes.clone() };
        assert_eq!(change.on_read(changes), Some(correction));
    }
}
