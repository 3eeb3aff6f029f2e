//! The rules for a property that depend on other properties, or on its current value.

use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::tools::PropertyEdit;
use kafka_protocol::ResponseError::{InvalidConfig, InvalidRequest};

use super::alter_configs::Edits;
use crate::codec::Codec;
use crate::codec::api::Refusal;
use crate::codec::names::shortened;

/// The sizes that one change can at most halve or double (`DynamicThreadPool`, `DataPlaneAcceptor`).
const THREAD_POOLS: [&str; 5] = [
    "background.threads",
    "num.io.threads",
    "num.network.threads",
    "num.recovery.threads.per.data.dir",
    "num.replica.fetchers",
];

impl Codec {
    /// Validates edits against the configuration that `broker` has. With `deletes_others`, they replace the resource's.
    pub(in crate::codec::api) fn check_together(
        &self,
        broker: BrokerId,
        resource: Resource,
        edits: &Edits,
        deletes_others: bool,
    ) -> Result<(), Refusal> {
        let (file, dynamic) = self.brokers.get(&broker).cloned().unwrap_or_default();
        let value = |name: &str| match edits.get(name) {
            Some(PropertyEdit::Set(value)) => Some(value.trim()),
            None if !deletes_others => dynamic.get(resource, name),
            _ => None,
        };
        if let Resource::Topic(_) = resource {
            return check_topic(&value, self.admin.has_tiered_storage);
        }
        if let Some(name) =
            edits.keys().find(|name| resource == Resource::Cluster && value(name).is_some() && is_per_broker(name))
        {
            return Err((InvalidRequest, format!("{} cannot have a cluster default; name a broker", shortened(name))));
        }

        let in_file = file.values();
        for name in THREAD_POOLS {
            let (own, shared) = (dynamic.get(Resource::Broker(broker), name), dynamic.get(Resource::Cluster, name));
            let stated = in_file.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str());
            let fixed = stated.or_else(|| self.versions.properties.get(resource, name)?.default);
            let new = if resource == Resource::Cluster { own.or(value(name)) } else { value(name).or(shared) };
            if let (Some(old), Some(new)) = (number(own.or(shared).or(fixed)), number(new.or(fixed)))
                && !(old / 2..=old.saturating_mul(2)).contains(&new)
            {
                return Err((
                    InvalidRequest,
                    format!("{name}={new}: expected from half to double the current value {old}"),
                ));
            }
        }
        Ok(())
    }
}

/// `LogConfig.validateValues` and `validateRemoteStorageOnlyIfSystemEnabled`.
fn check_topic<'a>(value: &dyn Fn(&str) -> Option<&'a str>, has_tiered_storage: bool) -> Result<(), Refusal> {
    let lags = number(value("min.compaction.lag.ms")).zip(number(value("max.compaction.lag.ms")));
    if lags.is_some_and(|(min, max)| min > max) {
        return Err((InvalidConfig, "min.compaction.lag.ms exceeds max.compaction.lag.ms".to_owned()));
    }
    if !has_tiered_storage && value("remote.storage.enable").is_some_and(|value| value.eq_ignore_ascii_case("true")) {
        return Err((InvalidConfig, "remote.storage.enable needs tiered storage on the brokers".to_owned()));
    }
    Ok(())
}

/// `DynamicBrokerConfig.perBrokerConfigs`.
fn is_per_broker(name: &str) -> bool {
    let is_limit = [".max.connections", ".max.connection.creation.rate", ".num.network.threads"]
        .iter()
        .any(|end| name.ends_with(end));
    let prefixes = ["listener", "advertised.listeners", "ssl.", "sasl.", "principal.builder.class"];
    !is_limit && prefixes.iter().any(|prefix| name.starts_with(prefix))
}

fn number(text: Option<&str>) -> Option<i64> {
    text?.trim().parse().ok()
}
