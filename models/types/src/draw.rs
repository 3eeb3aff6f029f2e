//! The values that generated clusters give to configuration properties. Every row of a property table ends with one.

use crate::options::OptionError;

/// The way in which a property is generated. Kafka accepts all these values, and a healthy cluster works with them even
/// over the slowest generated link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Draw {
    /// Every cluster gets one of these values.
    Always(&'static [u64]),
    /// A few clusters get one of these values.
    OneOf(&'static [&'static str]),
    /// A few clusters get a log-uniform value from this inclusive range.
    Between(u64, u64),
    /// The value must fit other properties or the cluster's size, so `faultline_scenario::swarm` derives it from them.
    Coupled,
    /// It is not generated, for this reason.
    Never(&'static str),
}

/// A property that another one overrides or restates.
pub const SUPERSEDED: Draw = Draw::Never("another generated property has the same effect");
/// A limit on the value of another property.
pub const ONLY_VALIDATES: Draw = Draw::Never("it only decides whether another value is accepted");
/// A property whose other values harm a cluster without any fault.
pub const HARMFUL: Draw = Draw::Never("other values reject, skip or lose records by design, which would hide bugs");
/// A property that selects what the scenario is about.
pub const GIVEN: Draw = Draw::Never("it defines the deployment under test, so it comes from the base scenario");

/// A configuration type with a table of properties.
pub trait Table: Default {
    /// The name of each property, and the way in which it is generated.
    const DRAWS: &'static [(&'static str, Draw)];

    /// Sets a property.
    ///
    /// # Errors
    /// The property is unknown, or the value invalid.
    fn assign(&mut self, name: &str, value: &str) -> Result<(), OptionError>;

    /// Returns each property's name and value, in the order of [`Self::DRAWS`].
    fn current(&self) -> Vec<(&'static str, String)>;
}
