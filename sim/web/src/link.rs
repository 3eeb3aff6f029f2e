//! The fragment of a shared link: `v1/BUILD/SEED/START_UP_SEED/SCENARIO`, or `audit1/CLUSTER_AND_GOAL`.
//! The page appends the cursor and the compared runs after `&` (`static/share.js`).
//!
//! The build and the scenario file are in URL-safe Base64, and the scenario is compressed with zlib first. Its checksum
//! detects a link that a chat program has cut off or changed.

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};
use faultline_scenario::encoding;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_zlib_with_limit};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::audit::Goal;
use crate::experiment::{Experiment, Opened};

const VERSION: &str = "v1";
const AUDIT_VERSION: &str = "audit1";
/// Longest fragment. Firefox accepts URLs of up to 1 MiB.
const MAX_LINK: usize = 1_000_000;
/// Longest scenario in a link, in bytes.
const MAX_SCENARIO: usize = 16_000_000;
/// Longest name of a build, which the page shows.
const MAX_BUILD: usize = 100;

const DAMAGED: &str = "link: it is incomplete or damaged; copy the whole link, or ask for the scenario file";

/// The content of a link to an audit.
#[derive(Serialize, Deserialize)]
pub(crate) struct SharedAudit {
    /// The imported cluster, which has none of the files' secrets.
    pub(crate) scenario: String,
    pub(crate) goal: Goal,
}

pub(crate) fn encode(experiment: &Experiment) -> Result<String, String> {
    let Experiment { scenario, seed, start_up_seed } = experiment;
    pack(&format!("{VERSION}/{}/{seed}/{start_up_seed}", BASE64.encode(faultline_report::VERSION)), scenario)
}

pub(crate) fn encode_audit(audit: &SharedAudit) -> Result<String, String> {
    pack(AUDIT_VERSION, &json!(audit).to_string())
}

fn pack(head: &str, text: &str) -> Result<String, String> {
    let link = format!("{head}/{}", BASE64.encode(compress_to_vec_zlib(text.as_bytes(), 9)));
    if link.len() > MAX_LINK || text.len() > MAX_SCENARIO {
        return Err("the scenario is too large for a link; download it instead".to_owned());
    }
    Ok(link)
}

/// Returns the `N` fields of a link after its version.
fn fields<'a, const N: usize>(link: &'a str, version: &str) -> Result<[&'a str; N], String> {
    if link.len() > MAX_LINK {
        return Err(format!("link: expected at most {MAX_LINK} characters"));
    }
    match link.split_once('/') {
        Some((own, _)) if own != version => Err(format!("link: this build reads only format {version}")),
        Some((_, rest)) => Vec::from_iter(rest.split('/')).try_into().map_err(|_| DAMAGED.to_owned()),
        None => Err(DAMAGED.to_owned()),
    }
}

fn unpack(packed: &str) -> Result<String, String> {
    let packed = BASE64.decode(packed).map_err(|_| DAMAGED)?;
    let bytes = decompress_to_vec_zlib_with_limit(&packed, MAX_SCENARIO).map_err(|error| match error.status {
        TINFLStatus::HasMoreOutput => format!("link: expected a scenario of at most {MAX_SCENARIO} bytes"),
        _ => DAMAGED.to_owned(),
    })?;
    encoding::decode(&bytes).map_err(|error| format!("link: {error}"))
}

pub(crate) fn decode(link: &str) -> Result<Opened, String> {
    let [build, seed, start_up_seed, packed] = fields(link, VERSION)?;
    let build = BASE64.decode(build).ok().filter(|it| it.len() <= MAX_BUILD).ok_or(DAMAGED)?;
    let experiment =
        Experiment { scenario: unpack(packed)?, seed: seed.to_owned(), start_up_seed: start_up_seed.to_owned() };
    experiment.plan().map_err(|why| format!("link: {why}"))?;
    Ok(Opened { build: Some(String::from_utf8_lossy(&build).into_owned()), ..Opened::new(experiment) })
}

pub(crate) fn decode_audit(link: &str) -> Result<SharedAudit, String> {
    let [packed] = fields(link, AUDIT_VERSION)?;
    serde_json::from_str(&unpack(packed)?).map_err(|_| DAMAGED.to_owned())
}
