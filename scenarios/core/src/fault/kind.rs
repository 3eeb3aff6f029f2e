//! What the table of faults is made of, and what can be asked of it.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;

use super::{DnsAnswer, Fault, HostSelector, Place, ProcessSelector, Route};
use crate::netem::{Distribution, Loss, Netem};
use crate::units::Share;
use crate::yaml::Given;

/// A word for faults in scenario files.
#[derive(Clone, Copy, Debug)]
pub struct Kind {
    /// The word.
    pub word: &'static str,
    /// What other tools call it; scenario files may too.
    pub aliases: &'static [&'static str],
    /// Whom it hits.
    pub hits: Hits,
    /// Whether it needs a length.
    pub length: Length,
    /// Its fields, besides those that say when, how long and whom.
    pub params: &'static [Param],
    /// What it does, in a line of Markdown.
    pub does: &'static str,
    pub(crate) read: fn(&mut Given<'_, '_>) -> Option<Fault>,
}

/// What kind of victim a fault has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hits {
    /// Packets on a route.
    Route,
    /// Packets between groups of places.
    Groups,
    /// A host, or each of a list.
    Host,
    /// A process, or each of a list.
    Process,
    /// ZooKeeper servers together.
    Servers,
    /// A cluster as a whole: nobody is named.
    Cluster,
}

/// Whether a fault needs `for`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Length {
    /// It does.
    Given,
    /// It does, and `restart_after` means the same.
    Restart,
    /// It is over at once, or its other fields say when.
    Free,
}

/// A field of a fault.
#[derive(Clone, Copy, Debug)]
pub struct Param {
    /// Its name.
    pub name: &'static str,
    /// What it takes.
    pub value: Value,
}

/// What a field takes.
#[derive(Clone, Copy, Debug)]
pub enum Value {
    /// A length of time: `15ms`.
    Span,
    /// Two of them: `30s..90s`.
    Spans,
    /// A length of time that may be negative.
    SignedSpan,
    /// A share: `2.5%`.
    Share,
    /// A size: `10MB`.
    Size,
    /// Bits a second: `100mbit`.
    Rate,
    /// Bytes a second: `10MB/s`.
    RateOfBytes,
    /// Parts per million: `-100ppm`.
    Drift,
    /// A whole number.
    Whole,
    /// `true` or `false`.
    YesNo,
    /// A name or a path.
    Text,
    /// A host, or a word.
    Host,
    /// One of these words.
    Words(fn() -> Vec<&'static str>),
    /// One of them or several.
    List(&'static Value),
    /// Fields of its own.
    Map(&'static [Param]),
    /// Any of these.
    Either(&'static [Value]),
}

const fn share(name: &'static str) -> Param {
    Param { name, value: Value::Share }
}

impl Value {
    /// How a delay is spread.
    pub const DISTRIBUTION: Self = Self::Words(|| named(Distribution::WORDS));
    /// When packets leave in slots.
    pub const SLOT: &'static [Param] = &[
        Param { name: "min", value: Self::Span },
        Param { name: "max", value: Self::Span },
        Param { name: "packets", value: Self::Whole },
        Param { name: "bytes", value: Self::Whole },
    ];
    /// Losses by the model of Gilbert and Elliott.
    pub const GEMODEL: &'static [Param] = &[share("p"), share("r"), share("1-h"), share("1-k")];
    /// Losses by a chain of four states.
    pub const STATE: &'static [Param] = &[share("p13"), share("p31"), share("p32"), share("p23"), share("p14")];
    /// A share, and how much a packet's fate follows that of the one before.
    pub const CORRELATED: Self = Self::Either(&[Self::Share, Self::Map(&[share("share"), share("correlation")])]);
    /// A share, or a model of losses.
    pub const LOSS: Self = Self::Either(&[
        Self::Share,
        Self::Map(&[
            share("share"),
            share("correlation"),
            Param { name: "gemodel", value: Self::Map(Self::GEMODEL) },
            Param { name: "state", value: Self::Map(Self::STATE) },
        ]),
    ]);
}

/// Whom a fault hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Victim<'a> {
    /// Packets on a route.
    Route(&'a Route),
    /// Packets between groups of places.
    Groups(&'a [Vec<Place>]),
    /// A host.
    Host(&'a HostSelector),
    /// A process.
    Process(&'a ProcessSelector),
    /// ZooKeeper servers.
    Servers(&'a [Sid]),
    /// A cluster as a whole.
    Cluster,
}

/// What a fault names, to be changed in place. Whom it hits comes first.
pub(crate) enum Named<'a> {
    /// The packets of a route.
    Route(&'a mut Route),
    /// Groups of places.
    Groups(&'a mut Vec<Vec<Place>>),
    /// A host by itself or by what runs on it.
    Host(&'a mut HostSelector),
    /// A host by itself.
    HostId(&'a mut HostId),
    /// What a resolver says, which may be a host.
    Answer(&'a mut DnsAnswer),
    /// A process.
    Process(&'a mut ProcessSelector),
    /// ZooKeeper servers.
    Servers(&'a mut Vec<Sid>),
}

/// A value that says how bad a fault is.
pub(crate) enum Measure<'a> {
    Span(&'a mut Span),
    Share(&'a mut Share),
}

/// What has such values.
pub(crate) trait Measured {
    fn measures(&mut self) -> Vec<Measure<'_>>;
}

impl Measured for Span {
    fn measures(&mut self) -> Vec<Measure<'_>> {
        vec![Measure::Span(self)]
    }
}

impl Measured for Share {
    fn measures(&mut self) -> Vec<Measure<'_>> {
        vec![Measure::Share(self)]
    }
}

impl Measured for Netem {
    fn measures(&mut self) -> Vec<Measure<'_>> {
        let mut measures = vec![Measure::Span(&mut self.delay), Measure::Span(&mut self.jitter)];
        if let Loss::Random(loss) = &mut self.loss {
            measures.push(Measure::Share(&mut loss.share));
        }
        measures
    }
}

/// The words of a table of words.
pub(crate) fn named<T>(words: &[(&'static str, T)]) -> Vec<&'static str> {
    words.iter().map(|(word, _)| *word).collect()
}

impl Kind {
    /// All kinds, in the order of the table.
    pub const ALL: &'static [Self] = super::table::KINDS;

    /// The kind of that word.
    pub fn named(word: &str) -> Option<&'static Self> {
        Self::ALL.iter().find(|kind| kind.word == word || kind.aliases.contains(&word))
    }
}

/// Makes [`Fault`], its words and everything that is asked of a fault from the rows of the table. The first line gives the names by
/// which rows speak of what they are handed: the names of a scenario, the scenario, and the entry of a file that is read.
macro_rules! faults {
    (
        ($names:ident, $scenario:ident, $given:ident)
        $(
            $(#[$doc:meta])+
            $kind:ident $({ $($(#[$field_doc:meta])+ $field:ident: $type:ty,)+ })? $(($only:ident: $only_type:ty))?
            hits $hit:ident $(($victim:ident))? $(, $more:ident($also:ident))* {
                says: $says:expr,
                writes: $writes:expr,
                simpler: $simpler:expr,
                $(milder: $milder:expr,)?
                rounds: [$($round:ident),*],
                drawn: [$($drawn:ident),*],
                $(
                    $word:literal $(or $alias:literal)* ($($param:literal: $value:expr),*) $length:ident
                    $does:literal => $read:expr;
                )+
            }
        )+
    ) => {
        /// Something that goes wrong for a while.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum Fault {
            $($(#[$doc])+ $kind $({ $($(#[$field_doc])+ $field: $type,)+ })? $(($only_type))?,)+
        }

        /// The words of all rows.
        // Some need nothing of an entry.
        #[allow(unused_variables)]
        pub(super) const KINDS: &[Kind] = &[$($(Kind {
            word: $word,
            aliases: &[$($alias),*],
            hits: Hits::$hit,
            length: Length::$length,
            params: &[$(Param { name: $param, value: $value }),*],
            does: $does,
            read: |$given| Some($read),
        },)+)+];

        // A row may use any of the fields of its fault.
        #[allow(unused_variables)]
        impl Fault {
            /// Its word in scenario files, as it is written.
            pub fn word(&self) -> &'static str {
                match self { $(Self::$kind { .. } => [$($word),+][0],)+ }
            }

            /// Whom it hits.
            pub fn victim(&self) -> Victim<'_> {
                match self {
                    $(Self::$kind $({ $($field),+ })? $(($only))? => Victim::$hit $(($victim))?,)+
                }
            }

            /// The kinds by which seeds draw it; none for what only a file says.
            pub fn drawn_as(&self) -> &'static [ChaosKind] {
                match self { $(Self::$kind { .. } => &[$(ChaosKind::$drawn),*],)+ }
            }

            /// Everything that it names, whom it hits first.
            pub(crate) fn named_mut(&mut self) -> Vec<Named<'_>> {
                match self {
                    $(Self::$kind $({ $($field),+ })? $(($only))? => {
                        vec![$(Named::$hit($victim),)? $(Named::$more($also)),*]
                    })+
                }
            }

            /// The values that say how bad it is, its duration aside.
            pub(crate) fn measures_mut(&mut self) -> Vec<Measure<'_>> {
                match self {
                    $(Self::$kind $({ $($field),+ })? $(($only))? => {
                        std::iter::empty()$(.chain($round.measures()))*.collect()
                    })+
                }
            }

            pub(super) fn said(&self, $names: &Names<'_>) -> String {
                match self { $(Self::$kind $({ $($field),+ })? $(($only))? => $says,)+ }
            }

            /// Its fields in a scenario file, without whom it hits.
            pub(crate) fn particulars(&self, $names: &Names<'_>) -> Written {
                match self { $(Self::$kind $({ $($field),+ })? $(($only))? => $writes,)+ }
            }

            /// Other kinds, which have less to be told of. `cut` and `kill` are the simplest.
            pub(crate) fn simpler_kinds(&self, $scenario: &Scenario) -> Vec<Self> {
                match self { $(Self::$kind $({ $($field),+ })? $(($only))? => $simpler,)+ }
            }

            /// Milder forms of the same kind, its numbers and whom it hits aside.
            pub(crate) fn milder(&self) -> Vec<Self> {
                let mut forms: Vec<Self> = match self {
                    $(Self::$kind $({ $($field),+ })? $(($only))? => std::iter::empty()$(.chain($milder))?.collect(),)+
                };
                forms.retain(|form| form != self);
                forms
            }
        }
    };
}

pub(crate) use faults;
