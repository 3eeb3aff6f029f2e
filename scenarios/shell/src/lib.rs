//! The grammar of shell scripts, for those that are experiments and for those that set a cluster up.

pub mod condition;
pub mod lex;
pub mod parse;
pub mod placeholder;
