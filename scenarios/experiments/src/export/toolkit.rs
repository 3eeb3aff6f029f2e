//! An experiment of the Chaos Toolkit: the shell export as one action, with rollbacks and a steady-state hypothesis.

use faultline_types::id::HostId;
use serde_json::{Value, json};

use super::resolved::ResolvedFault;
use super::steps::parts;
use super::{Writer, shell};

/// Seconds that the cluster has to recover before the toolkit checks the hypothesis again.
const SETTLE: u64 = 30;
/// Runs the script, which is passed as one argument per line: that keeps it readable, and Linux limits an argument to
/// 128 kB.
const LAUNCHER: &str = r#"DEV=$1 DATA=$2; shift 2; eval "$(printf '%s\n' "$@")""#;

/// The directory in which hosts keep their scripts.
const STATE: &str = "${FAULTLINE_DIR:-/run/faultline}";

/// Whether a command is the rollback of an export on one host.
pub(crate) fn is_rollback(command: &str) -> bool {
    command.contains(STATE) && command.ends_with(" undo")
}

/// Writes the file.
pub(super) fn write(writer: &mut Writer<'_>, resolved_faults: &[ResolvedFault]) -> String {
    let parts = parts(writer, resolved_faults);
    let script = shell::script(writer, resolved_faults, &parts);
    let mut arguments =
        vec!["-c".to_owned(), literal(LAUNCHER), "faultline".to_owned(), "${DEV}".to_owned(), "${DATA}".to_owned()];
    arguments.extend(script.lines().filter(|line| !line.is_empty()).map(literal));
    let ssh = |host: HostId, command: &str| {
        let arguments = ["-n", "-o", "BatchMode=yes", "--", &literal(&writer.host(host)), &literal(command)];
        json!({"type": "process", "path": "ssh", "timeout": 30, "arguments": arguments})
    };
    // The toolkit kills an interrupted action, so the experiment's own rollbacks also roll back each host.
    let rollbacks = parts.iter().filter(|part| part.after_reboot.is_none()).map(|part| {
        let script = format!("\"{STATE}/{}/script\"", shell::directory(part));
        let provider = ssh(part.id, &format!("[ ! -e {script} ] || sh {script} undo"));
        json!({"type": "action", "name": format!("roll back {}", shell::directory(part)), "provider": provider})
    });
    let broker = writer.scenario.cluster.kafka.brokers.first().map_or(HostId(0), |broker| broker.host);
    let description = Some(writer.scenario.description.as_str()).filter(|text| !text.is_empty());
    let reboots = parts.iter().any(|part| part.reboots);
    let experiment = json!({
        "title": writer.title(),
        "description": description.unwrap_or("Faults for a cluster that ssh reaches"),
        "tags": ["kafka"],
        "configuration": {
            "DEV": {"type": "env", "key": "DEV", "default": "eth0"},
            "DATA": {"type": "env", "key": "DATA", "default": writer.settings.data_dir},
        },
        "runtime": {"rollbacks": {"strategy": "always"}},
        "steady-state-hypothesis": {
            "title": "every partition has a leader",
            "probes": [{
                "type": "probe",
                "name": "partitions without a leader",
                "tolerance": {"type": "regex", "pattern": "^\\s*$", "target": "stdout"},
                "provider": ssh(broker, "kafka-topics.sh --bootstrap-server localhost:9092 --describe --unavailable-partitions"),
            }],
        },
        "method": [{
            "type": "action",
            "name": if reboots { "inject the faults, including HARD REBOOTS" } else { "inject the faults" },
            "pauses": {"after": SETTLE},
            "provider": {"type": "process", "path": "sh", "arguments": arguments},
        }],
        "rollbacks": rollbacks.collect::<Vec<Value>>(),
    });
    format!("{experiment:#}\n")
}

/// Protects a text from the toolkit's substitution of `$name`, which is Python's `string.Template`.
fn literal(text: &str) -> String {
    text.replace('$', "$$")
}
