//! IP addresses of hosts in exported scripts: given by the user, or looked up when the script starts.

use core::net::IpAddr;

use faultline_hosts::plan::address_variable;
use faultline_types::id::HostId;

use super::{Writer, quoted};

/// The source of addresses that the user did not give.
#[derive(Clone, Copy)]
pub(super) enum Lookup {
    /// The resolver of the machine that runs the script.
    Resolver,
    /// The Docker engine.
    Docker,
}

/// Returns a host's address as a literal if it is known, and otherwise as a variable that [`assignments`] sets.
pub(super) fn word(writer: &Writer<'_>, host: HostId) -> String {
    let given = given(writer, host).map(IpAddr::from);
    given
        .or_else(|| writer.host(host).parse().ok())
        .map_or_else(|| address_variable(host), |address| address.to_string())
}

fn given(writer: &Writer<'_>, host: HostId) -> Option<core::net::Ipv4Addr> {
    writer.settings.addresses.get(writer.scenario.topology.host_name(host)).copied()
}

/// Returns the hosts whose variables appear in `commands`.
pub(super) fn used(writer: &Writer<'_>, commands: &str) -> Vec<HostId> {
    writer.scenario.topology.host_ids().filter(|host| commands.contains(&address_variable(*host))).collect()
}

/// Returns the lines that set the variables, and end the script if an address is not found.
pub(super) fn assignments(writer: &Writer<'_>, hosts: &[HostId], lookup: Lookup) -> String {
    let assignment = |host: &HostId| {
        let variable = format!("ADDRESS_{}", host.0);
        if let Some(address) = given(writer, *host) {
            return format!("{variable}={address}\n");
        }
        let name = writer.host(*host);
        let command = match lookup {
            Lookup::Resolver => {
                // An ssh destination may be `user@host`.
                format!(
                    "getent ahostsv4 {} | awk 'NR == 1 {{print $1}}'",
                    quoted(name.rsplit('@').next().unwrap_or(&name))
                )
            }
            // A container in several networks has no single right address.
            Lookup::Docker => format!(
                "docker inspect -f '{{{{range .NetworkSettings.Networks}}}}{{{{.IPAddress}}}} {{{{end}}}}' {} | awk 'NF == 1 {{print $1}}'",
                quoted(&name)
            ),
        };
        let own = writer.scenario.topology.host_name(*host);
        let message = quoted(&format!("cannot determine the address of {name}: export with --address {own}=IP"));
        format!("{variable}=$({command})\n[ -n \"${variable}\" ] || {{ printf '%s\\n' {message} >&2; exit 1; }}\n")
    };
    hosts.iter().map(assignment).collect()
}
