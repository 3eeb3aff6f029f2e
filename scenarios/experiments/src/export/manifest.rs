//! The list of faults at the end of an exported shell script, which `sim import` uses to import the script again.
//!
//! An exported script embeds scripts for remote hosts, which the shell importer cannot interpret, so the importer reads
//! this list instead. A checksum detects edits made after the export.

use faultline_scenario::fault::Fault;
use faultline_types::id::HostId;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::Writer;
use super::resolved::{Does, ResolvedFault, products};
use crate::step::{Experiment, Hit, Remark, Severity, Step, TargetSelector, Verdict};
use crate::timeline::MAX_HITS;
use crate::{Problem, shortened};

const FAULT: &str = "# faultline-fault ";
const CHECKSUM: &str = "# faultline-checksum ";
/// Latest time that an entry may have. The limit prevents overflow.
const LATEST: Span = Span::from_secs(10 * 365 * 86_400);

#[derive(Serialize, Deserialize)]
struct Entry {
    text: String,
    at: Span,
    until: Span,
    on: Vec<String>,
    toward: Vec<String>,
    fault: Fault,
}

/// Appends the list and the checksum to a script.
pub(super) fn append(mut script: String, writer: &Writer<'_>, resolved_faults: &[&ResolvedFault]) -> String {
    let topology = &writer.scenario.topology;
    let deployment = writer.scenario.deployment();
    let names = |hosts: &[HostId]| hosts.iter().map(|host| topology.host_name(*host).to_owned()).collect();
    script.push_str("\n# ---- The faults as data, for `sim import` ----\n");
    for resolved_fault in resolved_faults {
        let entry = |on, toward, fault| Entry {
            text: writer.comment(resolved_fault),
            at: resolved_fault.at,
            until: resolved_fault.end,
            on,
            toward,
            fault,
        };
        let entries = match &resolved_fault.does {
            Does::Packets { pairs, fault } => (products(pairs).into_iter())
                .map(|(from, to, both)| {
                    entry(names(&from), names(&to), fault.with_route(|route| route.both_ways = both))
                })
                .collect(),
            Does::Process { process, fault } => {
                vec![entry(vec![deployment.name(*process).to_owned()], Vec::new(), fault.clone())]
            }
            Does::Host { host, fault } => vec![entry(names(&[*host]), Vec::new(), fault.clone())],
            Does::Operator(fault) => vec![entry(Vec::new(), Vec::new(), fault.clone())],
        };
        for entry in entries {
            script.push_str(&format!("{FAULT}{}\n", serde_json::to_string(&entry).expect("faults have no maps")));
        }
    }
    let sum = checksum(script.lines());
    format!("{script}{CHECKSUM}{sum}\n")
}

/// Returns the FNV-1a hash of the lines. Blank lines are skipped, because the Chaos Toolkit drops empty arguments.
fn checksum<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    let lines = lines.filter(|line| !line.is_empty() && !line.starts_with(CHECKSUM));
    let bytes = lines.flat_map(|line| line.bytes().chain([b'\n']));
    let sum = bytes.fold(0xcbf2_9ce4_8422_2325_u64, |sum, byte| (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3));
    format!("{sum:016x}")
}

/// Reads the numbered lines of a script; `None` if it is not an exported one.
pub(crate) fn read(lines: &[(usize, &str)]) -> Option<Result<Experiment, Problem>> {
    let (last, sum) = lines.iter().rev().find_map(|(line, text)| Some((*line, text.strip_prefix(CHECKSUM)?)))?;
    let is_edited = sum != checksum(lines.iter().map(|(_, text)| *text));
    let mut experiment = Experiment::default();
    for (line, json) in lines.iter().filter_map(|(line, text)| Some((*line, text.strip_prefix(FAULT)?))) {
        let hit = match hit(line, json) {
            Ok(_) if experiment.hits.len() == MAX_HITS => Err(format!("more than {MAX_HITS} faults")),
            hit => hit,
        };
        let hit = match hit {
            Ok(hit) => hit,
            Err(why) => return Some(Err(Problem { line, text: format!("{why}; export the scenario again") })),
        };
        experiment.lasts = experiment.lasts.max(hit.until.unwrap_or_default());
        experiment.steps.push(Step { line, words: hit.words.clone(), verdict: Verdict::Taken, remarks: Vec::new() });
        experiment.hits.push(hit);
    }
    if is_edited {
        let text =
            "the script was edited after the export: only its `faultline-fault` lines are imported, not its commands";
        let remarks = vec![Remark { severity: Severity::Warning, text: text.to_owned() }];
        experiment.steps.push(Step { line: last, words: String::new(), verdict: Verdict::Aside, remarks });
    }
    Some(Ok(experiment.tidy()))
}

fn hit(line: usize, json: &str) -> Result<Hit, String> {
    let Entry { text, at, until, on, toward, fault } =
        serde_json::from_str(json).map_err(|error| format!("this fault cannot be read: {error}"))?;
    // Accept only faults whose target (process, host or route) the importer remaps. Other kinds carry ids that might
    // not exist in the cluster.
    let has_victim = fault.process().is_some() || fault.host().is_some() || fault.route().is_some();
    if !(has_victim || fault == Fault::DeleteController) || until < at || until > LATEST {
        return Err("this fault cannot come from an export".to_owned());
    }
    let selector = |names| TargetSelector { names, ..TargetSelector::default() };
    Ok(Hit {
        line,
        words: shortened(&text),
        at,
        until: Some(until),
        fault,
        whom: selector(on),
        toward: selector(toward),
    })
}
