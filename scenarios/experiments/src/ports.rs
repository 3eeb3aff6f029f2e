//! Maps the ports in experiments to those of the simulated servers.

use faultline_scenario::fault::Ports;
use faultline_types::id::Port;
use faultline_types::ports::{KAFKA_PORT, ZK_CLIENT_PORT, ZK_ELECTION_PORT, ZK_QUORUM_PORT};

/// Returns the simulated port for a real one, and whether the numbers are equal. `None` for ports of other systems.
pub(super) fn known(port: u16) -> Option<(Port, bool)> {
    let same = [KAFKA_PORT, ZK_CLIENT_PORT, ZK_QUORUM_PORT, ZK_ELECTION_PORT].into_iter().find(|known| known.0 == port);
    let like = |port| match port {
        // Additional listeners: internal and external, with and without TLS.
        9091..=9099 | 19092..=19099 | 29092..=29099 | 39092..=39099 | 49092..=49099 => Some(KAFKA_PORT),
        2182..=2189 | 12181 | 22181 | 32181 => Some(ZK_CLIENT_PORT),
        _ => None,
    };
    same.map(|port| (port, true)).or_else(|| like(port).map(|port| (port, false)))
}

/// Parses `9092`, `9092,9093` or `9000:9100` into `list`. Returns a note if a port was mapped to another.
///
/// # Errors
/// None of the ports belongs to the cluster.
pub(super) fn read(text: &str, list: &mut Vec<Port>) -> Result<Option<String>, String> {
    parse(text, list).map_err(|(Error::Malformed(text) | Error::Unused(text))| text)
}

/// The reason why a list of ports is rejected, with its message.
pub(super) enum Error {
    /// An entry is not a port number.
    Malformed(String),
    /// No simulated server listens on any of the ports.
    Unused(String),
}

/// Like [`read`], with a typed error.
pub(super) fn parse(text: &str, list: &mut Vec<Port>) -> Result<Option<String>, Error> {
    let mut different = None;
    let mut any = false;
    for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
        let (first, last) = part.split_once([':', '-']).unwrap_or((part, part));
        let number = |text: &str| match text.trim() {
            "" => Some(0),
            "kafka" => Some(KAFKA_PORT.0),
            text => text.parse::<u16>().ok(),
        };
        let (Some(first), Some(last)) = (number(first), number(if last.is_empty() { "65535" } else { last })) else {
            return Err(Error::Malformed(format!("`{part}` is not a valid port; expected a number up to 65535")));
        };
        if first == last {
            let Some((port, same)) = known(first) else { continue };
            if !same {
                different = Some(format!("port {first} is mapped to port {} of the simulated servers", port.0));
            }
            any = true;
            list.push(port);
            continue;
        }
        let inside = [KAFKA_PORT, ZK_CLIENT_PORT, ZK_QUORUM_PORT, ZK_ELECTION_PORT];
        let inside = inside.into_iter().filter(|port| (first..=last).contains(&port.0));
        let before = list.len();
        list.extend(inside);
        any |= list.len() > before;
    }
    list.sort_unstable();
    list.dedup();
    if any {
        Ok(different)
    } else {
        Err(Error::Unused(format!("no process in a Kafka cluster listens on port {text}")))
    }
}

/// Returns a filter for these listening ports in both directions.
pub(super) fn both(list: Vec<Port>) -> Ports {
    Ports { src: list.clone(), dst: list }
}
