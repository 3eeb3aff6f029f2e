//! O-LEVEL-SUPPORTED: every broker that is registered in KRaft mode, fenced or not, supports the finalised
//! `metadata.version`.

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-584, KIP-778";

/// Checks all registrations, after the level or one of them changed.
pub(crate) fn check(views: Views<'_>, check_log: &mut CheckLog) {
    let Some(level) = views.store.metadata_version() else { return };
    for (broker, supported) in views.store.supported_versions() {
        let Some(supported) = supported.or(views.roster.config.operations.metadata_version) else { continue };
        check_log.record_checks(Invariant::LevelSupported, 1);
        if supported < level {
            check_log.record_violation(Invariant::LevelSupported, None, views.at, views.process, || {
                let what = format!("broker {broker} is registered but does not support metadata.version {level}");
                (what, format!("it supports up to {supported}"))
            });
        }
    }
}
