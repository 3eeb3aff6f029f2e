//! Known defects of the real systems as switches, and the versions that had them. Off is the repaired rule.

mod table;

use std::fmt;
use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

pub use table::Defect;

use crate::release::Release;

/// Which system has a defect, and in whose `defects:` of a scenario file it is switched on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum System {
    /// Brokers, controller, and Kafka's clients.
    Kafka,
    /// ZooKeeper servers, and its Java client wherever it is embedded.
    ZooKeeper,
}

/// How many random schedules its catalogue expects to pass before one shows a defect; the easiest of its ways counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mark {
    /// Up to about 100.
    Easy,
    /// 100 to 1,000.
    Medium,
    /// 1,000 to 100,000.
    Hard,
}

impl fmt::Display for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Easy => "E",
            Self::Medium => "M",
            Self::Hard => "H",
        })
    }
}

/// What is publicly known of a defect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Facts {
    /// Its id in the catalogue; `X..` is not in the catalogue.
    pub id: &'static str,
    /// The word for it in scenario files.
    pub word: &'static str,
    /// How hard the catalogue expects it to be to find; `None` where it does not say.
    pub mark: Option<Mark>,
    /// The ticket that tells of it.
    pub ticket: &'static str,
    /// Whose it is.
    pub system: System,
    /// The laws that fall with it, the one that sees it first in front.
    pub laws: &'static [&'static str],
    /// The first release of each line with the repaired rule, as [`Release::has`] reads them; `never` where no release has it.
    pub fixed_in: &'static str,
    /// The first release of each line that has the defect; `None` if it is older than every release that scenarios can name.
    pub since: Option<&'static str>,
    /// The newest `inter.broker.protocol.version` whose rules it needs: it went with them, or is a part of them.
    pub protocol: Option<&'static str>,
    /// Defects without which it cannot come about, which it switches on as well.
    pub implies: &'static [Defect],
}

impl Defect {
    /// The word for it in scenario files.
    pub fn word(self) -> &'static str {
        self.facts().word
    }

    /// The ticket that tells of it.
    pub fn ticket(self) -> &'static str {
        self.facts().ticket
    }
}

impl fmt::Display for Defect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

/// A set of defects that are switched on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Defects(u128);

// One bit each.
const _: () = assert!(Defect::ALL.len() <= u128::BITS as usize);

impl Hash for Defects {
    /// The second word counts only if it says something: fingerprints of runs without the later defects are those of one word.
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0 as u64);
        let later = (self.0 >> u64::BITS) as u64;
        if later != 0 {
            state.write_u64(later);
        }
    }
}

impl Defects {
    /// All switched off.
    pub const NONE: Self = Self(0);

    /// Whether `defect` is switched on.
    pub const fn has(self, defect: Defect) -> bool {
        self.0 >> defect as u8 & 1 == 1
    }

    /// With `defect`, and what it implies, switched on as well.
    #[must_use]
    pub fn with(self, defect: Defect) -> Self {
        let implied = defect.facts().implies.iter().copied();
        implied.fold(Self(self.0 | 1 << defect as u8), Self::with)
    }

    /// With `defect` alone switched off: what it implied stays.
    #[must_use]
    pub const fn without(self, defect: Defect) -> Self {
        Self(self.0 & !(1 << defect as u8))
    }

    /// Everything that is on in either.
    #[must_use]
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// The known defects of a release. What they imply is on only if the release has it as well: where a switch needs another,
    /// the real defect has more ways to come about.
    pub fn of_release(system: System, release: Release) -> Self {
        let has = |defect: &Defect| {
            let Facts { system: whose, since, fixed_in, .. } = defect.facts();
            *whose == system && since.is_none_or(|since| release.has(since)) && !release.has(fixed_in)
        };
        // The switch has threads preempted at the one instruction that matters. Real ones hardly ever are: none in 9,731 expiries.
        let rare = |defect: &Defect| *defect == Defect::HungEventThread;
        let all = Defect::ALL.iter().filter(|defect| has(defect) && !rare(defect));
        Self(all.fold(0, |bits, defect| bits | 1 << *defect as u8))
    }

    /// The defects that are on.
    pub fn iter(self) -> impl Iterator<Item = Defect> {
        Defect::ALL.iter().copied().filter(move |defect| self.has(*defect))
    }
}

impl FromIterator<Defect> for Defects {
    fn from_iter<I: IntoIterator<Item = Defect>>(defects: I) -> Self {
        defects.into_iter().fold(Self::NONE, Self::with)
    }
}

#[test]
fn ids_and_words_are_unique() {
    let mut seen = std::collections::BTreeSet::new();
    for defect in Defect::ALL {
        assert!(seen.insert(defect.facts().id), "{defect}: {}", defect.facts().id);
        assert!(seen.insert(defect.word()), "{defect}");
        // That a client does not know the time of its session's end breaks no promise: it costs availability.
        let breaks_none = *defect == Defect::ClientNeverGivesUp;
        assert_eq!(defect.facts().laws.is_empty(), breaks_none, "{defect} breaks no law");
    }
}

#[test]
fn the_first_word_is_written_and_folded_as_ever() {
    use crate::fingerprint::Fingerprint;
    let (first, last) = (Defects(1 << 63 | 5), Defects(1 << 64 | 5));
    assert_eq!(Fingerprint::of(&first), Fingerprint::of(&(1u64 << 63 | 5)));
    assert_ne!(Fingerprint::of(&last), Fingerprint::of(&5u64));
    assert_eq!(serde_json::to_string(&first).unwrap(), (1u64 << 63 | 5).to_string());
    assert_eq!(serde_json::from_str::<Defects>("18446744073709551621").unwrap(), last);
}

#[test]
fn a_switch_brings_what_it_implies() {
    let on = Defects::NONE.with(Defect::SoftFailureLateIsrWrite);
    assert!(on.has(Defect::UnfencedControllerWrites));
    assert_eq!(on.iter().count(), 2);
}

#[test]
fn a_release_has_the_defects_of_its_time() {
    let on = |system, release| {
        let defects = Defects::of_release(system, Release::parse(release).expect("a release"));
        defects.iter().map(Defect::word).collect::<Vec<_>>()
    };
    let kafka = |release| on(System::Kafka, release);
    assert_eq!(
        kafka("3.6.2"),
        [
            "inert-controller",
            "lost-registration",
            "registration-null-pointer",
            "poisoned-request-batch",
            "own-write-taken-for-conflict",
            "late-update-metadata",
            "controller-vacancy-missed",
            "misrouted-connection",
            "validation-by-end-alone",
            "unnoticed-restart",
            "forgotten-fetched-epoch",
            "initial-state-reply-lost",
            "restart-forgets-translation",
            "first-batch-overtaken",
            "expired-under-way",
            "leader-found-in-vain",
            "stale-fetch-answer",
        ]
    );
    for (defect, with, without) in [
        (Defect::CachedZkVersion, "1.0.2", "1.1.0"),
        (Defect::SessionCallbackBlocksSession, "1.1.0", "1.1.1"),
        (Defect::StaleHwAfterFullTruncation, "2.4.0", "2.3.1"),
        (Defect::TruncateAfterRoleChange, "2.8.0", "2.7.2"),
        (Defect::ForgottenFetchedEpoch, "3.5.1", "3.5.0"),
        (Defect::StaleFetchAnswer, "3.9.0", "3.9.1"),
        (Defect::StaleFetchAnswer, "4.0.0", "4.0.1"),
    ] {
        assert!(kafka(with).contains(&defect.word()) && !kafka(without).contains(&defect.word()), "{defect}");
    }
    let zookeeper = |release| on(System::ZooKeeper, release);
    assert_eq!(zookeeper("3.8.0"), zookeeper("3.8.4"));
    assert_eq!(zookeeper("3.8.4").len() - zookeeper("3.8.5").len(), 2);
    let refuses = |release| zookeeper(release).contains(&Defect::EpochFileMismatchRefusesStart.word());
    assert_eq!([refuses("3.4.5"), refuses("3.4.6"), refuses("3.5.0")], [true, false, true]);
}
