//! The project's interface and its architectural rules.

mod own_test;
mod tidy;
mod versions;
