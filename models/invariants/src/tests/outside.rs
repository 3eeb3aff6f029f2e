//! Tests of a checker that sees only the servers' files and connections.

use super::history::{History, checker_config};
use crate::{Invariant, Outcome, Source, observe_from_outside, on_unreadable};

#[test]
fn an_unreadable_source_passes_none_of_its_invariants() {
    let outcome = |unreadable: Option<Source>, invariant: Invariant| {
        let mut h = History::started(checker_config());
        observe_from_outside(&mut h.checker);
        h.write(&[1, 2], 0, 0, &[2, 3]);
        if let Some(source) = unreadable {
            on_unreadable(&mut h.checker, source);
        }
        h.checker.finish(h.now())[invariant as usize].outcome.clone()
    };

    assert_eq!(outcome(None, Invariant::LogMatch), Outcome::Held);
    assert!(matches!(outcome(None, Invariant::WeakIsr), Outcome::NotJudged(_)));
    assert_eq!(outcome(Some(Source::Votes), Invariant::LogMatch), Outcome::Held);
    for invariant in [Invariant::LogMatch, Invariant::AckStable, Invariant::LostWrite] {
        assert_eq!(outcome(Some(Source::Replication), invariant), Outcome::NotJudged(Source::Replication.reason()));
    }
}
