//! Host names and IP addresses.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, SocketAddrV4, SocketAddrV6};

use crate::os;

/// The kind of addresses that hosts get.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IpVersion {
    /// `192.168.0.1` and up.
    #[default]
    V4,
    /// `fe80::1` and up.
    V6,
}

/// The names of a simulation.
#[derive(Debug, Default)]
pub struct Dns {
    version: IpVersion,
    addresses: BTreeMap<String, IpAddr>,
    /// The first name of each address.
    names: BTreeMap<IpAddr, String>,
    assigned: u32,
}

impl Dns {
    pub(crate) fn new(version: IpVersion) -> Self {
        Self { version, ..Self::default() }
    }

    /// Returns the address of a name, assigning the next one if the name is new.
    pub(crate) fn assign(&mut self, name: &str) -> IpAddr {
        self.resolve(name).unwrap_or_else(|_| {
            self.assigned += 1;
            let address = match self.version {
                IpVersion::V4 => Ipv4Addr::from_bits(0xc0a8_0000 + self.assigned).into(),
                IpVersion::V6 => Ipv6Addr::from_bits(0xfe80 << 112 | u128::from(self.assigned)).into(),
            };
            self.alias(name, address);
            address
        })
    }

    /// Adds a name for an address.
    pub(crate) fn alias(&mut self, name: &str, address: IpAddr) {
        self.addresses.entry(name.to_owned()).or_insert(address);
        self.names.entry(address).or_insert_with(|| name.to_owned());
    }

    pub(crate) fn resolve(&self, name: &str) -> io::Result<IpAddr> {
        let localhost = || match self.version {
            _ if name != "localhost" => None,
            IpVersion::V4 => Some(Ipv4Addr::LOCALHOST.into()),
            IpVersion::V6 => Some(Ipv6Addr::LOCALHOST.into()),
        };
        let found = name.parse().ok().or_else(|| self.addresses.get(name).copied()).or_else(localhost);
        found.ok_or_else(|| io::Error::new(ErrorKind::NotFound, format!("no ip address found for a hostname: {name}")))
    }

    pub(crate) fn reverse(&self, address: IpAddr) -> Option<&str> {
        self.names.get(&address).map(String::as_str)
    }
}

/// Returns the address of a host.
///
/// # Panics
/// Outside a guest.
pub fn lookup(host: impl ToIpAddr) -> IpAddr {
    os::with(|os| host.to_ip_addr(&mut os.dns))
}

/// Returns the addresses of one or more hosts.
///
/// # Panics
/// Outside a guest.
pub fn lookup_many(hosts: impl ToIpAddrs) -> Vec<IpAddr> {
    os::with(|os| hosts.to_ip_addrs(&mut os.dns))
}

/// Returns the name of the host with this address.
///
/// # Panics
/// Outside a guest.
pub fn reverse_lookup(address: IpAddr) -> Option<String> {
    os::with(|os| os.dns.reverse(address).map(str::to_owned))
}

/// A host, by name or by address. A new name gets the next free address.
pub trait ToIpAddr {
    #[doc(hidden)]
    fn to_ip_addr(&self, dns: &mut Dns) -> IpAddr;
}

/// One host, or with the feature `regex` all hosts whose names match.
pub trait ToIpAddrs {
    #[doc(hidden)]
    fn to_ip_addrs(&self, dns: &mut Dns) -> Vec<IpAddr>;
}

/// A host with a port, in the forms that `tokio::net::ToSocketAddrs` accepts.
pub trait ToSocketAddrs {
    #[doc(hidden)]
    fn to_socket_addr(&self, dns: &Dns) -> io::Result<SocketAddr>;
}

macro_rules! convert {
    ($($type:ty),* => |$host:ident, $dns:pat_param| ip $address:expr) => {$(
        impl ToIpAddr for $type {
            fn to_ip_addr(&self, $dns: &mut Dns) -> IpAddr {
                let $host = self;
                $address
            }
        }
    )*};
    ($($type:ty),* => |$host:ident, $dns:pat_param| socket $address:expr) => {$(
        impl ToSocketAddrs for $type {
            fn to_socket_addr(&self, $dns: &Dns) -> io::Result<SocketAddr> {
                let $host = self;
                $address
            }
        }
    )*};
}

convert!(&str, String => |name, dns| ip dns.assign(name));
convert!(IpAddr => |address, _| ip *address);
convert!(Ipv4Addr, Ipv6Addr => |address, _| ip (*address).into());
convert!((&str, u16), (String, u16) => |pair, dns| socket Ok((dns.resolve(pair.0.as_ref())?, pair.1).into()));
convert!(SocketAddr => |address, _| socket Ok(*address));
convert!(SocketAddrV4, SocketAddrV6 => |address, _| socket Ok((*address).into()));
convert!((IpAddr, u16), (Ipv4Addr, u16), (Ipv6Addr, u16) => |pair, _| socket Ok((*pair).into()));
convert!(str, String => |text, dns| socket parse(text, dns));

fn parse(text: &str, dns: &Dns) -> io::Result<SocketAddr> {
    text.parse().or_else(|_| {
        let invalid = |what| io::Error::new(ErrorKind::InvalidInput, what);
        let (host, port) = text.rsplit_once(':').ok_or_else(|| invalid("invalid socket address"))?;
        (host, port.parse::<u16>().map_err(|_| invalid("invalid port value"))?).to_socket_addr(dns)
    })
}

impl<T: ToSocketAddrs + ?Sized> ToSocketAddrs for &T {
    fn to_socket_addr(&self, dns: &Dns) -> io::Result<SocketAddr> {
        (**self).to_socket_addr(dns)
    }
}

impl<T: ToIpAddr> ToIpAddrs for T {
    fn to_ip_addrs(&self, dns: &mut Dns) -> Vec<IpAddr> {
        vec![self.to_ip_addr(dns)]
    }
}

#[cfg(feature = "regex")]
impl ToIpAddrs for regex::Regex {
    fn to_ip_addrs(&self, dns: &mut Dns) -> Vec<IpAddr> {
        dns.names.iter().filter(|(_, name)| self.is_match(name)).map(|(address, _)| *address).collect()
    }
}
