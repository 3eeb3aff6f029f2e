//! DNS faults: incorrect answers of a host's resolver.

use faultline_types::id::HostId;
use faultline_types::time::Span;

/// Result of resolving a host's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// The correct address.
    Right,
    /// The address of another host.
    Host(HostId),
    /// An address that belongs to no host.
    Nobody,
    /// An error, after this delay.
    Fails(Span),
}

/// The resolver of a host.
#[derive(Clone, Debug, Default)]
pub(crate) struct Resolver {
    /// Injected answers. For each name, the latest applies.
    wrong: Vec<(HostId, Answer)>,
}

impl Resolver {
    pub(crate) fn answer(&self, name: HostId) -> Answer {
        self.wrong.iter().rev().find(|(of, _)| *of == name).map_or(Answer::Right, |(_, answer)| *answer)
    }

    pub(crate) fn inject_answer(&mut self, name: HostId, answer: Answer) {
        self.wrong.push((name, answer));
    }

    /// Removes the latest matching injected answer.
    pub(crate) fn remove_answer(&mut self, name: HostId, answer: Answer) {
        if let Some(index) = self.wrong.iter().rposition(|wrong| *wrong == (name, answer)) {
            self.wrong.remove(index);
        }
    }
}

#[test]
fn the_newest_wrong_answer_holds_until_it_is_taken_away() {
    let name = HostId(1);
    let other = HostId(2);
    let mut resolver = Resolver::default();
    assert_eq!(resolver.answer(name), Answer::Right);
    resolver.inject_answer(name, Answer::Host(other));
    resolver.inject_answer(name, Answer::Nobody);
    assert_eq!((resolver.answer(name), resolver.answer(other)), (Answer::Nobody, Answer::Right));
    resolver.remove_answer(name, Answer::Nobody);
    assert_eq!(resolver.answer(name), Answer::Host(other));
    resolver.remove_answer(name, Answer::Host(other));
    assert_eq!(resolver.answer(name), Answer::Right);
}
