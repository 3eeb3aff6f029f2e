//! Types and the macro behind the fault table.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;

use super::{DnsAnswer, Fault, HostSelector, Place, ProcessSelector, Route};
use crate::netem::{Distribution, Loss, Netem};
use crate::units::Share;
use crate::yaml::Given;

/// A fault kind, as named in scenario files.
#[derive(Clone, Copy, Debug)]
pub struct Kind {
    /// Its name.
    pub word: &'static str,
    /// Names that other tools use, which scenario files also accept.
    pub aliases: &'static [&'static str],
    /// Type of its target.
    pub hits: Hits,
    /// Whether it needs a duration.
    pub length: Length,
    /// Its fields, other than timing and target.
    pub params: &'static [Param],
    /// One-line description in Markdown.
    pub does: &'static str,
    pub(crate) read: fn(&mut Given<'_, '_>) -> Option<Fault>,
}

/// The type of a fault's target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hits {
    /// Packets on a route.
    Route,
    /// Packets between groups of places.
    Groups,
    /// A host, or each host in a list.
    Host,
    /// A process, or each process in a list.
    Process,
    /// A set of ZooKeeper servers.
    Servers,
    /// The whole cluster; no target is named.
    Cluster,
}

/// Whether a fault needs a duration (the key `for`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Length {
    /// `for` is required.
    Given,
    /// `for` is required; `restart_after` is a synonym.
    Restart,
    /// The fault is instantaneous, or other fields determine its duration.
    Free,
}

/// A field of a fault.
#[derive(Clone, Copy, Debug)]
pub struct Param {
    /// Its name.
    pub name: &'static str,
    /// Type of its value.
    pub value: Value,
}

/// The type of a field's value.
#[derive(Clone, Copy, Debug)]
pub enum Value {
    /// A duration: `15ms`.
    Span,
    /// A range of durations: `30s..90s`.
    Spans,
    /// A duration that may be negative.
    SignedSpan,
    /// A percentage: `2.5%`.
    Share,
    /// A size: `10MB`.
    Size,
    /// Bits per second: `100mbit`.
    Rate,
    /// Bytes per second: `10MB/s`.
    RateOfBytes,
    /// Parts per million: `-100ppm`.
    Drift,
    /// A whole number.
    Whole,
    /// `true` or `false`.
    YesNo,
    /// A name or a path.
    Text,
    /// Configuration properties by their real names.
    Properties,
    /// A host or a keyword.
    Host,
    /// One of these keywords.
    Words(fn() -> Vec<&'static str>),
    /// One value or a list of values.
    List(&'static Value),
    /// A mapping with these fields.
    Map(&'static [Param]),
    /// Any of these.
    Either(&'static [Value]),
}

const fn share(name: &'static str) -> Param {
    Param { name, value: Value::Share }
}

impl Value {
    /// A delay distribution.
    pub const DISTRIBUTION: Self = Self::Words(|| named(Distribution::WORDS));
    /// Parameters of slotted transmission.
    pub const SLOT: &'static [Param] = &[
        Param { name: "min", value: Self::Span },
        Param { name: "max", value: Self::Span },
        Param { name: "packets", value: Self::Whole },
        Param { name: "bytes", value: Self::Whole },
    ];
    /// Parameters of the Gilbert-Elliott loss model.
    pub const GEMODEL: &'static [Param] = &[share("p"), share("r"), share("1-h"), share("1-k")];
    /// Parameters of the four-state Markov loss model.
    pub const STATE: &'static [Param] = &[share("p13"), share("p31"), share("p32"), share("p23"), share("p14")];
    /// A percentage, optionally with a correlation between consecutive packets.
    pub const CORRELATED: Self = Self::Either(&[Self::Share, Self::Map(&[share("share"), share("correlation")])]);
    /// A percentage or a loss model.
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

/// The target of a fault.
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

/// A mutable reference to a target or host that a fault refers to.
pub(crate) enum Named<'a> {
    /// The packets of a route.
    Route(&'a mut Route),
    /// Groups of places.
    Groups(&'a mut Vec<Vec<Place>>),
    /// A host selector.
    Host(&'a mut HostSelector),
    /// A specific host.
    HostId(&'a mut HostId),
    /// A DNS answer, which may name a host.
    Answer(&'a mut DnsAnswer),
    /// A process.
    Process(&'a mut ProcessSelector),
    /// ZooKeeper servers.
    Servers(&'a mut Vec<Sid>),
}

/// A value that determines a fault's severity.
pub(crate) enum Measure<'a> {
    Span(&'a mut Span),
    Share(&'a mut Share),
}

/// A type that contains severity values.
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

/// Returns the keywords of a keyword table.
pub(crate) fn named<T>(words: &[(&'static str, T)]) -> Vec<&'static str> {
    words.iter().map(|(word, _)| *word).collect()
}

impl Kind {
    /// All kinds, in the order of the table.
    pub const ALL: &'static [Self] = super::table::KINDS;

    /// Looks up a kind by name or alias.
    pub fn named(word: &str) -> Option<&'static Self> {
        Self::ALL.iter().find(|kind| kind.word == word || kind.aliases.contains(&word))
    }
}

/// Generates [`Fault`], its kinds and its accessors from the rows of the table. The first line binds the identifiers
/// that rows use for the name formatter, the scenario and the file entry being parsed.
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
                )*
            }
        )+
    ) => {
        /// A failure or operator action injected into a run.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum Fault {
            $($(#[$doc])+ $kind $({ $($(#[$field_doc])+ $field: $type,)+ })? $(($only_type))?,)+
        }

        /// The kinds of all rows.
        // Some kinds read nothing from the entry.
        #[allow(unused_variables)]
        pub(super) const KINDS: &[Kind] = &[$($(Kind {
            word: $word,
            aliases: &[$($alias),*],
            hits: Hits::$hit,
            length: Length::$length,
            params: &[$(Param { name: $param, value: $value }),*],
            does: $does,
            read: |$given| Some($read),
        },)*)+];

        // A row may use any of the fields of its fault.
        #[allow(unused_variables)]
        impl Fault {
            /// Returns the name under which the fault is written to scenario files.
            pub fn word(&self) -> &'static str {
                if let Self::Step(step) = self {
                    return step.operation.word();
                }
                match self { $(Self::$kind { .. } => [$($word,)* ""][0],)+ }
            }

            /// Returns the fault's target.
            pub fn victim(&self) -> Victim<'_> {
                match self {
                    $(Self::$kind $({ $($field),+ })? $(($only))? => Victim::$hit $(($victim))?,)+
                }
            }

            /// Returns the random fault kinds that generate this fault; empty if it can only come from a file.
            pub fn drawn_as(&self) -> &'static [ChaosKind] {
                match self { $(Self::$kind { .. } => &[$(ChaosKind::$drawn),*],)+ }
            }

            /// Returns all routes, hosts and processes that the fault refers to, starting with its target.
            pub(crate) fn named_mut(&mut self) -> Vec<Named<'_>> {
                match self {
                    $(Self::$kind $({ $($field),+ })? $(($only))? => {
                        vec![$(Named::$hit($victim),)? $(Named::$more($also)),*]
                    })+
                }
            }

            /// Returns the values that determine the fault's severity, other than its duration.
            pub(crate) fn measures_mut(&mut self) -> Vec<Measure<'_>> {
                match self {
                    $(Self::$kind $({ $($field),+ })? $(($only))? => {
                        std::iter::empty()$(.chain($round.measures()))*.collect()
                    })+
                }
            }

            pub(super) fn describe(&self, $names: &Names<'_>) -> String {
                match self { $(Self::$kind $({ $($field),+ })? $(($only))? => $says,)+ }
            }

            /// Returns the fault's fields in a scenario file, other than its target.
            pub(crate) fn written_fields(&self, $names: &Names<'_>) -> Written {
                match self { $(Self::$kind $({ $($field),+ })? $(($only))? => $writes,)+ }
            }

            /// Returns simpler faults to try in its place. `cut` and `kill` are the simplest.
            pub(crate) fn simpler_kinds(&self, $scenario: &Scenario) -> Vec<Self> {
                match self { $(Self::$kind $({ $($field),+ })? $(($only))? => $simpler,)+ }
            }

            /// Returns milder faults of the same kind. Their numeric values and target are unchanged.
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
