//! Carries out the fixes of releases up to 0.1.6, which print only a sentence such as "Set K=V on the brokers".

use std::env;

use serde_json::Value;

use super::deployment::{Deployment, has_role, set_property};
use super::operator::Obstacle;
use crate::properties::answers::question::{list, word};

/// Returns whether a fix is from another build, and has no instructions.
pub(super) fn is_needed(fix: &Value) -> bool {
    env::var_os("ANSWERS_PROGRAM").is_some() && fix.get("edits").is_none()
}

pub(super) fn apply(deployment: &mut Deployment, fix: &Value) -> Result<(), Obstacle> {
    let instruction = word(&fix["text"]).split(". Rerun").next().unwrap_or_default();
    let prose = || Obstacle::Prose(instruction.to_owned());
    if list(&fix["set"]).is_empty() {
        let is_action = instruction.starts_with("Do not run ") || instruction.starts_with("Stop ");
        return if is_action && !instruction.contains(". Set ") { Ok(()) } else { Err(prose()) };
    }

    let phrases = instruction.strip_prefix("Set ").ok_or_else(prose)?.replace("brokers and controllers", "nodes");
    for phrase in phrases.split(" and ") {
        let (phrase, cluster) = phrase.split_once(" of ").unwrap_or((phrase, ""));
        let (setting, place) = phrase.split_once(' ').unwrap_or((phrase, "in mm2.properties"));
        let (key, value) = setting.split_once('=').ok_or_else(prose)?;

        if let Some(name) = place.strip_prefix("on topic ") {
            let topic = deployment.clusters[0].topics.get_mut(name).ok_or(Obstacle::NoListing)?;
            topic.overrides.insert(key.to_owned(), value.to_owned());
            continue;
        }
        // The clients have one file, whichever cluster they use after a failover.
        let (roles, directory): (&[&str], _) = match place {
            "on the brokers" => (&["broker"], cluster),
            "on the controllers" => (&["controller"], cluster),
            "on the nodes" => (&["broker", "controller"], cluster),
            "in the producers" => (&["producer"], ""),
            "in the consumers" => (&["consumer"], ""),
            "in mm2.properties" => (&["mm2"], ""),
            _ => return Err(prose()),
        };
        for (path, text) in deployment.files.iter_mut().filter(|(path, _)| path.starts_with(directory)) {
            if roles.iter().any(|role| has_role(path, text, role)) {
                set_property(text, key, value);
            }
        }

        // The sentence does not say how, so the operator is assumed to know where the cluster stores a default.
        for cluster in deployment.clusters.iter_mut().filter(|cluster| cluster.directory.starts_with(directory)) {
            if let Some(stored) = cluster.defaults.get_mut(key) {
                value.clone_into(stored);
            }
        }
    }
    Ok(())
}
