//! Addresses of this machine by getifaddrs(3), for systems without the routing tables of Linux.

use std::net::IpAddr;

/// How the names of interfaces for virtual machines and tunnels begin on macOS and BSD.
const VIRTUAL: [&str; 8] = [
    "bridge", "vmnet", "vboxnet", "utun", "tun", "tap", "ipsec", "ppp",
];

pub(super) fn own_addresses() -> Vec<IpAddr> {
    let (outward, others) = divide(listed());
    [outward, others].concat()
}

pub(super) fn outward_addresses() -> Vec<IpAddr> {
    divide(listed()).0
}

/// Each address with the name of its interface.
fn listed() -> impl Iterator<Item = (IpAddr, String)> {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    interfaces.into_iter().map(|one| (one.ip(), one.name))
}

/// The addresses by which other machines reach this one, and the others.
fn divide(listed: impl Iterator<Item = (IpAddr, String)>) -> (Vec<IpAddr>, Vec<IpAddr>) {
    let (mut outward, mut others) = (Vec::new(), Vec::new());
    for (address, name) in listed {
        let is_virtual = VIRTUAL.iter().any(|start| name.starts_with(start));
        match address {
            IpAddr::V4(own) if own.is_loopback() => {}
            IpAddr::V4(own) if is_virtual || own.is_link_local() => others.push(address),
            IpAddr::V4(_) => outward.push(address),
            IpAddr::V6(_) => {}
        }
    }
    (outward, others)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn others_reach_a_mac_by_its_wifi_and_not_by_its_tunnels() {
        let listed = [
            ("127.0.0.1", "lo0"),
            ("10.8.0.2", "utun3"),
            ("192.168.64.1", "bridge100"),
            ("2001:db8::7", "en0"),
            ("192.0.2.7", "en0"),
        ];
        let listed = listed.map(|(address, name)| (address.parse().unwrap(), name.to_owned()));
        let expected = (vec![listed[4].0], vec![listed[1].0, listed[2].0]);
        assert_eq!(divide(listed.into_iter()), expected);
    }

    #[test]
    fn getifaddrs_lists_the_addresses_of_this_machine() {
        assert!(listed().any(|(address, _)| address.is_loopback()));
        let found = own_addresses();
        assert!(found.starts_with(&outward_addresses()));
        for address in crate::own_address::own_addresses() {
            assert!(found.contains(&address), "{address}");
        }
    }
}
