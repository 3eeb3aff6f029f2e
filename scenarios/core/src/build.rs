//! Scenarios built in Rust: one of the library or a file, and what is to happen to it.
//!
//! ```
//! use scenarios::Scenario;
//! use scenarios::build::{at, cut, kill, lasting};
//!
//! # fn main() -> Result<(), scenarios::build::BuildError> {
//! let scenario = Scenario::library("stretch-cluster")?
//!     .fault(at(10), lasting(60), cut("london", "frankfurt"))?
//!     .fault(at(30), lasting(20), kill("controller"))?;
//! assert_eq!(scenario.faults.len(), 2);
//! # Ok(())
//! # }
//! ```

use std::fmt;

use faultline_types::time::Span;
use thiserror::Error;

use crate::scenario::Scenario;
pub use crate::schedule::FOREVER;
use crate::units::{show_duration, show_span};
use crate::yaml::{self, ScenarioError, scalar};

/// Why a scenario could not be built.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum BuildError {
    /// The library has none of that name. The message names the nearest one.
    #[error("{0}")]
    Unknown(String),
    /// Everything that is wrong with it, in the order of the lines.
    #[error("{}", lines(.0, ToString::to_string))]
    Invalid(Vec<ScenarioError>),
    /// Everything that is wrong with a fault. Lines and columns mean nothing here.
    #[error("{}", lines(.0, |error| format!("{}: {}", error.field, error.message)))]
    Fault(Vec<ScenarioError>),
}

fn lines(errors: &[ScenarioError], line: impl Fn(&ScenarioError) -> String) -> String {
    errors.iter().map(line).collect::<Vec<_>>().join("\n")
}

impl From<Vec<ScenarioError>> for BuildError {
    fn from(errors: Vec<ScenarioError>) -> Self {
        Self::Invalid(errors)
    }
}

/// What goes wrong, in the words of scenario files; `docs/scenarios.md` has the table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct What {
    kind: String,
    fields: Vec<(String, String)>,
}

impl What {
    /// A field of the fault, such as `("mode", "reset")`. The value is written as in a scenario file: `[a, b]` is a list.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl fmt::Display) -> Self {
        self.fields.push((name.to_owned(), value.to_string()));
        self
    }
}

/// A fault of any kind, by its word: `fault("delay").with("between", "[london, frankfurt]").with("delay", "200ms")`.
pub fn fault(kind: &str) -> What {
    What { kind: kind.to_owned(), fields: Vec::new() }
}

/// All packets between two places are lost, and nobody is told. A place is a site or a host.
pub fn cut(one: &str, other: &str) -> What {
    fault("cut").with("between", format_args!("[{}, {}]", scalar(one), scalar(other)))
}

/// `kill -9`, and started again when the fault ends. A process is `broker1`, `zk3`, or a role: `controller`, `leader-of topic-0-0`.
pub fn kill(process: &str) -> What {
    fault("kill").with("process", scalar(process))
}

/// SIGSTOP, as a long garbage collection or a migrating virtual machine does it.
pub fn pause(process: &str) -> What {
    fault("pause").with("process", scalar(process))
}

/// A host loses power, and with it what was not fsynced.
pub fn power_loss(host: &str) -> What {
    fault("host-crash").with("host", scalar(host))
}

/// So many seconds after the end of the start-up. For other units there is [`Span`].
pub fn at(seconds: u64) -> Span {
    Span::from_secs(seconds)
}

/// For so many seconds.
pub fn lasting(seconds: u64) -> Span {
    Span::from_secs(seconds)
}

impl Scenario {
    /// A scenario of the library; `sim scenarios list` prints them.
    ///
    /// # Errors
    /// There is none of that name.
    pub fn library(name: &str) -> Result<Self, BuildError> {
        let entry = crate::library::find(name).map_err(BuildError::Unknown)?;
        Ok(entry.scenario()?)
    }

    /// The scenario with one more fault, `at` so long after the end of the start-up. What the seed would draw besides falls away: from
    /// now on only that happens which is said here. A fault `lasting` [`FOREVER`] is permanent.
    ///
    /// # Errors
    /// Nothing is called so, or the kind of fault needs other fields.
    pub fn fault(mut self, at: Span, lasting: Span, what: What) -> Result<Self, BuildError> {
        self.chaos = None;
        self.phases.faults = self.phases.faults.max(if lasting == FOREVER { at } else { at + lasting });
        let mut entry = format!("{{at: {}, fault: {}", show_span(at), scalar(&what.kind));
        if lasting > Span::ZERO {
            entry += &format!(", for: {}", show_duration(lasting));
        }
        for (name, value) in &what.fields {
            entry += &format!(", {}: {value}", scalar(name));
        }
        let planned = yaml::read_fault(&self, &(entry + "}")).map_err(BuildError::Fault)?;
        self.faults.extend(planned);
        Ok(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_in_rust_is_that_of_a_file() {
        let built = Scenario::library("wan-cut-one-controller").unwrap();
        let wanted = built.faults.last().unwrap().clone();
        let mut bare = built;
        bare.faults.clear();
        let built = bare.fault(wanted.at, wanted.duration, cut("london", "frankfurt")).unwrap();
        assert_eq!(built.faults, [wanted]);
        assert_eq!(Scenario::parse("", &built.to_yaml()).unwrap(), built);
    }

    #[test]
    fn what_is_wrong_is_told_with_what_would_be_valid() {
        let base = || Scenario::library("stretch-cluster").unwrap();
        let error = |what: What| base().fault(at(400), lasting(5), what).unwrap_err().to_string();
        assert!(error(cut("lodnon", "frankfurt")).contains("did you mean `london`?"));
        assert!(error(kill("broker9")).contains("broker9"));
        assert!(error(fault("ctu")).contains("did you mean `cut`?"));
        assert!(error(cut("a, b], mode: [", "frankfurt")).contains("a, b], mode: ["), "text stays text");
        assert!(Scenario::library("strech-cluster").unwrap_err().to_string().contains("`stretch-cluster`"));
    }
}
