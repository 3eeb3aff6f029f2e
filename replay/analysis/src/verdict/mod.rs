//! What observations come to: laws held or broken, expectations met, records lost, how long recovery took. Nothing here knows where
//! the observations come from.

mod answers;
mod checks;
pub mod expectations;
pub mod judge;
pub mod losses;
pub mod mirrors;
mod permanent;
pub mod recovery;
pub mod sends;
pub mod together;
