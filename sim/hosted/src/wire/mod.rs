//! The JSON in which the Java adapters take and give the models' messages. The lockstep check shares the public part.

pub(crate) mod answers;
pub mod metadata;
pub(crate) mod replication;
pub mod requests;

use faultline_types::kafka::protocol::ErrorCode;
use serde::de::IntoDeserializer;
use serde::de::value::{Error, StrDeserializer};
use serde::{Deserialize, Deserializer};

/// Converts the name of one of Kafka's errors. Like an older client, the models take one that they do not know as
/// UNKNOWN_SERVER_ERROR.
pub(crate) fn error_code(name: &str) -> ErrorCode {
    if name == "NONE" {
        return ErrorCode::None;
    }
    let mut camel_case = String::new();
    for word in name.split('_') {
        let mut letters = word.chars();
        camel_case.extend(letters.next());
        camel_case.push_str(&letters.as_str().to_ascii_lowercase());
    }
    let variant: StrDeserializer<'_, Error> = camel_case.as_str().into_deserializer();
    ErrorCode::deserialize(variant).unwrap_or(ErrorCode::UnknownServerError)
}

/// Reads a field with the name of one of Kafka's errors.
pub(crate) fn error<'de, D: Deserializer<'de>>(from: D) -> Result<ErrorCode, D::Error> {
    Ok(error_code(&String::deserialize(from)?))
}

#[test]
fn kafkas_error_names_become_the_models_codes() {
    for code in [ErrorCode::None, ErrorCode::NotLeaderOrFollower, ErrorCode::InvalidTopicException] {
        assert_eq!(error_code(&code.name()), code);
    }
    assert_eq!(error_code("SASL_AUTHENTICATION_FAILED"), ErrorCode::UnknownServerError);
}
