//! Moving through the time of a run: [`tape`] winds it to any moment, [`odds`] asks what could have come instead, [`doctor`]
//! compares two runs, [`cause`] follows a breach back to what led to it.

pub mod cause;
pub mod doctor;
pub mod odds;
pub mod post;
pub mod tape;
pub mod words;
