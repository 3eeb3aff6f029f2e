//! The part of a verdict that concerns the real clients of `sim serve`.

use std::cmp::Reverse;

use faultline_analysis::impact::served::{self, FindingKind, GroupLag, Review};
use faultline_analysis::impact::{Cause, CauseId, ClientImpact, Impact, OffsetRange, RequestErrors, Symptom};
use faultline_analysis::timeline::{about, grouped, many};
use faultline_scenario::Scenario;

use crate::result::causes::label_advice;
use crate::result::{Finding, Kind};
use crate::text::details::rows;

/// Properties that requests and responses do not show.
pub const NOT_CHECKED: [&str; 3] = [
    "records that never left a client, also if its attempts to connect went unseen",
    "whether the application processed the records that it fetched, or processed them twice",
    "duplicates that were sent again after their acknowledgement, by another client, or to another partition",
];

/// Maximum number of clients to print without `--verbose`.
pub(crate) const MAX_CLIENTS: usize = 8;
/// Maximum number of errors and offset ranges to print for a client without `--verbose`.
const MAX_ITEMS: usize = 6;

/// Returns the effects that limit what a session has tested.
pub(crate) fn coverage(scenario: &Scenario) -> Vec<Finding> {
    let Some(applications) = &scenario.applications else { return Vec::new() };
    let mut effects = Vec::new();
    let mut add = |kind, text: String| effects.push(Finding::new(kind, text));
    if applications.clients.is_empty() {
        let rejected = super::rejections::effects(scenario);
        let why = rejected.first().map(|first| format!("; {}", first.text)).unwrap_or_default();
        add(Kind::NoClients, format!("no client connected, so nothing was tested{why}"));
    } else if applications.missed_faults > 0 {
        let length = about(scenario.phases.faults);
        let missed = many(applications.missed_faults.into(), "scheduled fault");
        add(Kind::MissedFaults, format!("the session ended after {length}, before {missed} had begun"));
    }
    effects
}

/// Returns whether a finding outranks stalls and failed sends. Duplicates merely follow from those.
fn leads(finding: &served::Finding) -> bool {
    finding.degrades && finding.kind != FindingKind::Duplicates
}

/// Adds the findings and the lags to effects that have yet to be sorted by status.
pub(crate) fn add_findings(review: &Review, effects: &mut Vec<Finding>) {
    let effect = |finding: &served::Finding| {
        Finding::new(Kind::named(finding.kind.word()), &finding.text).harmless_if(!finding.degrades)
    };

    effects.retain(|effect| review.findings.iter().all(|finding| finding.kind.word() != effect.kind.id()));
    let place = effects.iter().position(|effect| effect.kind == Kind::LostRecords).map_or(0, |loss| loss + 1);
    effects.splice(place..place, review.findings.iter().filter(|finding| leads(finding)).map(effect));
    effects.extend(review.findings.iter().filter(|finding| !leads(finding)).map(effect));

    let is_named = |lag: &GroupLag| {
        review
            .findings
            .iter()
            .any(|finding| (finding.group.as_ref(), finding.records) == (Some(&lag.group), Some(lag.records)))
    };
    for GroupLag { group, records, idle, .. } in review.lags.iter().filter(|lag| lag.records > 0 && !is_named(lag)) {
        let text =
            format!("group {group} ended {} behind, {} after it last advanced", many(*records, "record"), about(*idle));
        effects.push(Finding::new(Kind::FinalLag, text));
    }
}

/// Adds the causes of the findings. `effects` has the worst first.
pub(crate) fn add_causes(review: &Review, effects: &[Finding], main: &mut Vec<Cause>, minor: &mut Vec<Cause>) {
    let mut place = main.iter().take_while(|cause| cause.explains <= Symptom::LostRecords).count();
    if review.findings.iter().any(|finding| finding.kind == FindingKind::Duplicates) {
        main.retain(|cause| cause.id != CauseId::NoIdempotence);
    }

    for finding in &review.findings {
        let mut cause = finding.cause.clone();
        label_advice(&mut cause);
        // No request was in flight, so no other cause explains that stall.
        let explains_stall = finding.kind == FindingKind::FailedConnections;
        if !finding.degrades && !explains_stall {
            minor.push(cause);
        } else if explains_stall || leads(finding) || effects[0].kind.id() == finding.kind.word() {
            main.insert(place, cause);
            place += 1;
        } else {
            main.push(cause);
        }
    }
}

/// Formats one entry per real client. Returns nothing for a run without real clients.
pub(crate) fn text(impact: &Impact, verbose: bool) -> String {
    let mut out = String::new();
    let clients = entries(impact, verbose);
    let shown = if verbose { clients.len() } else { MAX_CLIENTS.min(clients.len()) };
    let hidden = (clients.len() - shown) as u64;

    for lines in clients.into_iter().take(shown) {
        rows(&mut out, "Client", lines);
    }
    if hidden > 0 {
        rows(&mut out, "", [format!("--verbose lists {}.", many(hidden, "more client"))]);
    }
    rows(&mut out, "Not checked", not_checked(impact));
    out
}

/// Returns the lines about each real client, the most affected client first.
pub(crate) fn entries(impact: &Impact, verbose: bool) -> Vec<Vec<String>> {
    let mut clients: Vec<&ClientImpact> = impact.applications.iter().collect();
    clients.sort_by_key(|client| {
        let stall = client.write_stall.max(client.read_stall);
        Reverse((
            client.lost,
            client.committed_unread,
            client.unacknowledged,
            stall,
            client.acknowledged + client.fetched,
        ))
    });

    let lines = |client: &ClientImpact| {
        let lost = list("lost: ", client.lost_offsets.iter().map(offsets), verbose);
        let errors = list("failed requests: ", client.errors.iter().map(errors), verbose);
        [summary(client)].into_iter().chain(lost).chain(errors).collect()
    };
    clients.into_iter().map(lines).collect()
}

/// Returns [`NOT_CHECKED`] if the run has real clients.
pub(crate) fn not_checked(impact: &Impact) -> impl Iterator<Item = String> {
    let properties: &[&str] = if impact.applications.is_empty() { &[] } else { &NOT_CHECKED };
    properties.iter().copied().map(str::to_owned)
}

fn summary(client: &ClientImpact) -> String {
    let with_acks = client.acknowledged - client.without_acks;
    let figures = [
        (with_acks, format!("{} acknowledged", many(with_acks, "record"))),
        (client.without_acks, format!("{} sent with acks=0", many(client.without_acks, "record"))),
        (client.lost, format!("{} of them lost", grouped(client.lost))),
        (client.unacknowledged, format!("{} never acknowledged", many(client.unacknowledged, "record"))),
        (client.duplicates, format!("at least {} written", many(client.duplicates, "duplicate"))),
        (client.write_stall.as_ns(), format!("writes stalled for up to {}", about(client.write_stall))),
        (client.fetched, format!("{} fetched", many(client.fetched, "record"))),
        (client.read_stall.as_ns(), format!("reads stalled for up to {}", about(client.read_stall))),
        (client.rebalances, many(client.rebalances, "rebalance")),
        (client.commits, many(client.commits, "commit")),
        (client.committed_unread, format!("{} committed", many(client.committed_unread, "unread record"))),
    ];

    let parts: Vec<String> = figures.into_iter().filter(|(value, _)| *value > 0).map(|(_, text)| text).collect();
    let parts = if parts.is_empty() { "no records written or read".to_owned() } else { parts.join(", ") };
    format!("{}@{}: {parts}", client.client_id, client.site)
}

fn offsets(OffsetRange { topic, partition, first, last }: &OffsetRange) -> String {
    if first == last {
        format!("{topic}-{partition} offset {first}")
    } else {
        format!("{topic}-{partition} offsets {first} to {last}")
    }
}

fn errors(RequestErrors { api, error, requests }: &RequestErrors) -> String {
    format!("{} {api} ({})", grouped(*requests), error.as_deref().unwrap_or("no response"))
}

fn list(label: &str, items: impl ExactSizeIterator<Item = String>, verbose: bool) -> Option<String> {
    let all = items.len();
    if all == 0 {
        return None;
    }

    let shown = if verbose { usize::MAX } else { MAX_ITEMS };
    let more = if all > shown { format!(", and {} more (--verbose)", all - shown) } else { String::new() };
    Some(format!("{label}{}{more}", items.take(shown).collect::<Vec<_>>().join(", ")))
}
