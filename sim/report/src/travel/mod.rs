//! Time travel: [`tape`] seeks to any time in a run, [`odds`] forks it to estimate a failure's probability, [`doctor`]
//! compares two runs, and [`cause`] traces a violation back to its causes.

pub mod cause;
pub mod doctor;
pub mod odds;
pub mod post;
pub mod tape;
pub mod words;
