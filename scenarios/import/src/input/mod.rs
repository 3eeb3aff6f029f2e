//! The user's input: access to the files, their kinds, and the answers that complete them.
//!
//! - [`sorted`] is the entry point. It reads files through [`storage`], and groups them by the kind that [`detect`]
//!   finds.
//! - [`answers`] holds the values that the user gives for what the files leave open.
//! - [`describe`] passes YAML descriptions to their reader, after [`placeholders`] has made templates parseable.
//! - [`variants`] skips alternative files of one node, and [`directories`] co-locates servers whose files share a
//!   directory.

pub(crate) mod answers;
pub(crate) mod describe;
pub(crate) mod detect;
pub(crate) mod directories;
pub(crate) mod placeholders;
pub(crate) mod quoted;
pub(crate) mod sorted;
pub(crate) mod storage;
pub(crate) mod variants;
