//! Laws of the catalogue that are not judged, and what they would need.

/// Names of the catalogue, with what is missing. Of the laws on the metadata quorum (K) those on snapshots and on single steps are left
/// out as a whole.
pub const NOT_JUDGED: &[(&str, &str)] = &[
    ("J-PRECOMMITTED-READ", "transactions"),
    ("J-CYCLE", "transactions"),
    ("J-INT-POLL-SKIP", "operations of several polls: here each poll is one, and J-POLL-SKIP compares them"),
    ("J-INT-NONMONOTONIC-POLL", "operations of several polls, as above"),
    ("J-INT-NONMONOTONIC-SEND", "operations of several sends: here each is one, and J-NONMONOTONIC-SEND compares them"),
    ("J-INT-SEND-SKIP", "operations of several sends, as above; never a breach"),
    ("M-NO-REWIND-ACTIVE", "nothing: a coordinator refuses it, and the model's does"),
    ("M-GAP-REPORTED", "what a worker logs"),
    ("R-HW-MIN-ISR", "KIP-966"),
    (
        "C-METADATA-LOG-MATCH",
        "nothing of its own: K-COMMITTED-STABLE compares the voters' logs, L-METADATA-CONVERGES what brokers serve",
    ),
    ("T-ATOMICITY", "transactions"),
    ("T-OUTCOME", "transactions"),
    ("T-ONE-MARKER", "transactions"),
    ("T-FENCE", "transactions"),
    ("T-NO-ORPHAN", "transactions"),
    ("T-LSO-PROGRESS", "transactions"),
    ("T-READ-BELOW-LSO", "transactions"),
    ("L-REASSIGNMENT-DONE", "an observation of reassignments"),
    ("L-TXN-RESOLVED", "transactions"),
    ("L-KRAFT-LEADER", "nothing of its own: L-ONE-CONTROLLER waits for the leader of the metadata quorum"),
    ("L-NOT-STUCK-PROSPECTIVE", "an observation of votes that are asked for in advance (KIP-996)"),
    ("L-NO-DEADLOCK", "a view into the queues of processes; a stuck controller or broker shows in the other L- laws"),
    ("S-COST-OF-RETRY", "a count of requests, which are not observed"),
    ("S-MIRROR-LAG", "a figure of its own: the lag of each second is part of a run's output"),
    ("S-RPO-RECORDS", "a figure of its own: `sim dr` measures it"),
    ("S-RPO-TIME", "a figure of its own, as above"),
    ("S-RPO-GROUP", "a figure of its own, as above"),
    ("S-RTO", "a figure of its own, as above"),
    ("S-FAILBACK", "a figure of its own, as above"),
];

#[test]
fn nothing_is_both_judged_and_not() {
    use super::Law;
    for (name, needs) in NOT_JUDGED {
        assert!(Law::ALL.iter().all(|law| law.name() != *name) && !needs.is_empty(), "{name}");
    }
}
