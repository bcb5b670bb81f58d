//! Addresses of this machine, as the Linux kernel lists them.

use std::fs;
use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;

/// Those on the network that leads to the internet come first, because other machines are there,
/// and not on a network of containers.
pub(super) fn own_addresses() -> Vec<IpAddr> {
    let (fib_trie, routes) = read_kernel_tables();
    let addresses = addresses(&fib_trie, &read_routes(&routes));
    addresses.into_iter().map(IpAddr::V4).collect()
}

/// Those of network cards, and those on the network that leads to the internet.
pub(super) fn outward_addresses() -> Vec<IpAddr> {
    let (fib_trie, routes) = read_kernel_tables();
    let has_card = |interface: &str| {
        let interface = Path::new("/sys/class/net").join(interface);
        interface.join("device").exists()
    };
    let addresses = outward(&fib_trie, &read_routes(&routes), has_card);
    addresses.into_iter().map(IpAddr::V4).collect()
}

/// The addresses and the routes. Both are empty without `/proc`.
fn read_kernel_tables() -> (String, String) {
    let read = |file| fs::read_to_string(file).unwrap_or_default();
    (read("/proc/net/fib_trie"), read("/proc/net/route"))
}

/// Finds the addresses in `fib_trie`, which has each of them twice.
fn addresses(fib_trie: &str, routes: &[Route]) -> Vec<Ipv4Addr> {
    let mut found = Vec::new();
    let mut last: Option<Ipv4Addr> = None;
    for line in fib_trie.lines().map(str::trim) {
        if let Some(address) = line.strip_prefix("|-- ") {
            last = address.parse().ok();
        } else if line == "/32 host LOCAL" {
            found.extend(last.filter(|address| !address.is_loopback()));
        }
    }
    found.sort_by_key(|address| (!is_near(*address, routes), *address));
    found.dedup();
    found
}

fn outward(fib_trie: &str, routes: &[Route], has_card: impl Fn(&str) -> bool) -> Vec<Ipv4Addr> {
    let mut found = addresses(fib_trie, routes);
    let is_on_card = |address| interface_of(address, routes).is_some_and(&has_card);
    found.retain(|address| is_near(*address, routes) || is_on_card(*address));
    found
}

/// A line of the routing table. The kernel writes the bytes of an address as a number of this
/// machine.
#[derive(Debug)]
struct Route {
    interface: String,
    network: u32,
    /// 0 for the route to the internet.
    mask: u32,
}

fn read_routes(routes: &str) -> Vec<Route> {
    let route = |line: &str| {
        let mut columns = line.split_whitespace();
        Some(Route {
            interface: columns.next()?.to_owned(),
            network: u32::from_str_radix(columns.next()?, 16).ok()?,
            mask: u32::from_str_radix(columns.nth(5)?, 16).ok()?,
        })
    };
    routes.lines().filter_map(route).collect()
}

/// The interface on whose network an address is.
fn interface_of(address: Ipv4Addr, routes: &[Route]) -> Option<&str> {
    let bits = u32::from_ne_bytes(address.octets());
    let networks = routes.iter().filter(|route| route.mask != 0);
    let around = networks.filter(|route| bits & route.mask == route.network);
    // A route to a larger network may have the smaller one inside.
    let nearest = around.max_by_key(|route| route.mask.count_ones());
    nearest.map(|route| route.interface.as_str())
}

/// Whether the interface of an address has the route to the internet.
fn is_near(address: Ipv4Addr, routes: &[Route]) -> bool {
    let mut outward = routes.iter().filter(|route| route.mask == 0);
    let interface = interface_of(address, routes);
    outward.any(|route| Some(route.interface.as_str()) == interface)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIB_TRIE: &str = "\
Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /0 universe UNICAST
     +-- 127.0.0.0/8 2 0 2
           |-- 127.0.0.0
              /8 host LOCAL
           |-- 127.0.0.1
              /32 host LOCAL
     +-- 172.17.0.0/16 2 0 2
           |-- 172.17.0.0
              /16 link UNICAST
           |-- 172.17.0.1
              /32 host LOCAL
           |-- 172.17.255.255
              /32 link BROADCAST
     +-- 192.0.2.0/24 2 0 2
           |-- 192.0.2.2
              /32 host LOCAL
";

    /// Interface, network, gateway and mask.
    type Line<'a> = (&'a str, [u8; 4], [u8; 4], [u8; 4]);

    /// Routes as the kernel of this machine would write them.
    fn routes(routes: &[Line<'_>]) -> Vec<Route> {
        let head = "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU".to_owned();
        let lines = routes.iter().map(|(interface, network, gateway, mask)| {
            let [network, gateway, mask] =
                [network, gateway, mask].map(|bytes| format!("{:08X}", u32::from_ne_bytes(*bytes)));
            format!("{interface}\t{network}\t{gateway}\t0003\t0\t0\t0\t{mask}\t0")
        });
        let lines: Vec<_> = std::iter::once(head).chain(lines).collect();
        read_routes(&lines.join("\n"))
    }

    #[test]
    fn the_address_on_the_way_to_the_internet_comes_first_and_loopback_is_left_out() {
        let twice = FIB_TRIE.repeat(2);
        let (containers, house) = (Ipv4Addr::new(172, 17, 0, 1), Ipv4Addr::new(192, 0, 2, 2));
        assert_eq!(addresses(&twice, &[]), [containers, house]);
        let routes = routes(&[
            ("eth0", [0; 4], [192, 0, 2, 1], [0; 4]),
            ("docker0", [172, 17, 0, 0], [0; 4], [255, 255, 0, 0]),
            ("eth0", [192, 0, 2, 0], [0; 4], [255, 255, 255, 0]),
        ]);
        assert_eq!(addresses(&twice, &routes), [house, containers]);
    }

    #[test]
    fn others_reach_network_cards_and_the_way_to_the_internet_and_no_bridge() {
        let house = Ipv4Addr::new(192, 0, 2, 2);
        let docker = ("docker0", [172, 17, 0, 0], [0; 4], [255, 255, 0, 0]);
        let wide = ("eth0", [172, 16, 0, 0], [192, 0, 2, 1], [255, 240, 0, 0]);
        let near = ("eth0", [192, 0, 2, 0], [0; 4], [255, 255, 255, 0]);
        let way = ("eth0", [0; 4], [192, 0, 2, 1], [0; 4]);
        // In a room without internet.
        let offline = routes(&[docker, wide, near]);
        assert_eq!(outward(FIB_TRIE, &offline, |card| card == "eth0"), [house]);
        // In a container or behind a bridge of its own.
        let online = routes(&[way, docker, wide, near]);
        assert_eq!(outward(FIB_TRIE, &online, |_| false), [house]);
    }

    #[test]
    fn a_system_without_these_files_has_no_known_address() {
        assert!(addresses("", &[]).is_empty());
    }
}
