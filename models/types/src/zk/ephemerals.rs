//! Location of the ephemeral znodes that the test clients create.

/// Parent of the ephemeral znodes of all test clients.
pub const EPHEMERALS: &str = "/eph";

/// Returns whether `path` is the ephemeral znode of a test client.
pub fn is_ephemeral(path: &str) -> bool {
    path.strip_prefix(EPHEMERALS).is_some_and(|name| name.starts_with('/'))
}
