//! The step `configure` of Confluent's entry point, for commands that call it and `launch` by themselves.
//!
//! `configure` writes the variables to the server's file, and `launch` starts the server with that file. A variable
//! that is exported between them has no effect, while an edit of the file has.

use super::run::Run;
use crate::properties::brokers::is_modelled;
use crate::setup::start::Variable;
use crate::setup::{self, Origin, Text};

pub(super) const CONFIGURE: &str = "/etc/confluent/docker/configure";
pub(super) const LAUNCH: &str = "/etc/confluent/docker/launch";
const FILE: &str = "/etc/kafka/kafka.properties";

/// Returns the key and the line that `configure` writes for a variable, if the simulation depends on it.
fn property(variable: &Variable) -> Option<(String, String)> {
    let key = variable.name.strip_prefix("KAFKA_")?.to_lowercase().replace('_', ".");
    let matters = (is_modelled(&key) || setup::names_a_deciding_key(&key)) && !variable.value.contains('\n');
    matters.then(|| (format!("{key}="), format!("{key}={}", variable.value)))
}

/// Returns a script that does what `configure` does with these variables.
pub(super) fn script(environment: &[Variable], origin: &Origin) -> Text {
    let lines = environment.iter().filter_map(property).map(|(_, line)| format!(" '{}'", line.replace('\'', "'\\''")));
    Text::written(&format!("#!/bin/sh\nprintf '%s\\n' '#'{} > {FILE}", String::from_iter(lines)), origin)
}

/// Hands the variables that `configure` had over to `launch`, and leaves only the later edits in the file.
pub(super) fn settle(run: &mut Run, mut environment: Vec<Variable>) {
    if let Some((_, text)) = run.changed.iter_mut().rfind(|(path, _)| path == FILE) {
        environment.retain(|variable| {
            let Some((key, written)) = property(variable) else { return true };
            let Some(last) = text.lines.iter().rfind(|line| line.text.starts_with(&key)) else { return false };
            if last.text == written {
                text.lines.retain(|line| !line.text.starts_with(&key));
            }
            true
        });
        // An unknown script may have changed the template.
        text.doubts.extend(run.unnamed.doubts.iter().cloned());
    }
    if let Some(handover) = &mut run.handover {
        handover.environment = environment;
    }
}
