//! Finds the attempts to connect that a silent port ignores. The kernel drops their SYN without telling the listener,
//! but Linux lists the sockets that wait for an answer. That covers the clients in the gateway's network namespace.

use std::collections::BTreeSet;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};

/// `TCP_SYN_SENT` and `TCP_ESTABLISHED` in Linux's tables. A client that was faster than the fillers has taken their place
/// in the accept queue, where it is established and never served.
const WAITING: [&str; 2] = ["02", "01"];

/// The gateway's own connections to its silent ports, each as its local and its remote port.
#[derive(Clone, Debug, Default)]
pub(super) struct Fillers(Arc<Mutex<BTreeSet<(u16, u16)>>>);

impl Fillers {
    pub(super) fn add(&self, local: u16, remote: u16) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert((local, remote));
    }

    /// Returns the ports of this machine to which another socket is connecting or connected.
    pub(super) fn awaited_ports(&self) -> io::Result<BTreeSet<u16>> {
        let mut tables = String::new();
        for path in ["/proc/net/tcp", "/proc/net/tcp6"] {
            match std::fs::read_to_string(path) {
                Ok(table) => tables += &table,
                // Another system, or a kernel without IPv6.
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => return Err(error),
            }
        }

        let own = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let attempts = tables.lines().filter_map(attempt).filter(|ports| !own.contains(ports));
        Ok(attempts.map(|(_, remote)| remote).collect())
    }
}

/// Returns the local and the remote port of a table's row if its socket waits for this machine.
fn attempt(row: &str) -> Option<(u16, u16)> {
    let mut fields = row.split_whitespace().skip(1);
    let (local_host, local) = fields.next()?.split_once(':')?;
    let (remote_host, remote) = fields.next()?.split_once(':')?;
    if !WAITING.contains(&fields.next()?) || local_host != remote_host {
        return None;
    }
    Some((u16::from_str_radix(local, 16).ok()?, u16::from_str_radix(remote, 16).ok()?))
}

#[test]
fn only_a_socket_that_waits_for_this_machine_is_an_attempt() {
    let row =
        |remote: &str, state: &str| format!("   3: 0100007F:C350 {remote}:2384 {state} 00000001:00000000 01:0063");
    assert_eq!(attempt(&row("0100007F", "02")), Some((50_000, 9_092)));
    assert_eq!(attempt(&row("0100007F", "06")), None);
    assert_eq!(attempt(&row("010200C0", "02")), None);
    assert_eq!(attempt("  sl  local_address rem_address   st tx_queue"), None);
}
