//! The grammar of shell scripts, for those that are experiments and for those that set a cluster up.

pub(crate) mod condition;
pub(crate) mod lex;
pub(crate) mod parse;
pub(crate) mod placeholder;
