//! UpdateFeatures (KIP-584, KIP-778). Only `metadata.version` can change; other features accept their current level.

use faultline_types::kafka::tools::Change;
use kafka_protocol::ResponseError::InvalidUpdateVersion;
use kafka_protocol::messages::update_features_request::FeatureUpdateKey;
use kafka_protocol::messages::update_features_response::UpdatableFeatureResult;
use kafka_protocol::messages::{UpdateFeaturesRequest, UpdateFeaturesResponse};

use super::change;
use crate::codec::api::topics::result;
use crate::codec::api::{Refusal, admin_code};
use crate::codec::features::{METADATA_VERSION, metadata_version};
use crate::codec::names::shortened;
use crate::codec::{Call, Codec, Header};

/// `FeatureUpdate.UpgradeType.UPGRADE`. The higher types are downgrades.
const UPGRADE: i8 = 1;

/// Applies all updates or none, as Kafka does since 4.0.
pub(in crate::codec::api) fn update(codec: &mut Codec, header: &Header, request: UpdateFeaturesRequest) -> Call {
    let plan = request.feature_updates.iter().try_fold(None, |planned, it| Ok(plan(codec, it)?.or(planned)));
    let sent = match &plan {
        Ok(Some(planned)) => change(planned.clone(), request.validate_only),
        _ => codec.admin.probe(),
    };
    let has_results = header.version < 2;
    header.call(vec![sent], move |_, mut responses| {
        let (error, message) = result(plan, |_| admin_code(responses.pop()));
        let results = request.feature_updates.into_iter().filter(|_| has_results).map(|it| {
            UpdatableFeatureResult::default()
                .with_feature(it.feature)
                .with_error_code(error)
                .with_error_message(message.clone())
        });
        UpdateFeaturesResponse::default()
            .with_results(results.collect())
            .with_error_code(error)
            .with_error_message(message)
    })
}

/// Returns the change that an update needs, if any.
fn plan(codec: &mut Codec, update: &FeatureUpdateKey) -> Result<Option<Change>, Refusal> {
    let name = shortened(&update.feature);
    if codec.admin.quorum.is_none() {
        return Err((kafka_protocol::ResponseError::InvalidRequest, format!("ZooKeeper mode has no feature {name}")));
    }
    let level = update.max_version_level;
    let may_downgrade = update.allow_downgrade || update.upgrade_type > UPGRADE;
    if let (METADATA_VERSION, Some(level)) = (name, metadata_version(level)) {
        return Ok(Some(Change::UpdateMetadataVersion { level, may_downgrade }));
    }
    let feature = codec.versions.features.all.iter().find(|it| it.name == name);
    let (supported, finalized) = feature.map_or((0..=0, 0), |it| (it.supported.clone(), it.finalized));
    let message = if level == finalized {
        return Ok(None);
    } else if !supported.contains(&level) {
        format!("the controller supports only levels {} to {} of {name}", supported.start(), supported.end())
    } else if level < finalized && !may_downgrade {
        format!("level {level} of {name} would be a downgrade, which the request does not allow")
    } else {
        codec.refuse(&format!("a change of {name} to level {level}"))
    };
    Err((InvalidUpdateVersion, message))
}
