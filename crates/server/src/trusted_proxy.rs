//! Reverse proxies that the operator trusts to name the client.

use std::net::{IpAddr, Ipv6Addr};
use std::str::FromStr;

/// Addresses of proxies: one, or a network such as `10.0.0.0/8`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrustedProxy {
    /// An IPv4 address as one of IPv6: `::ffff:10.0.0.1`.
    address: Ipv6Addr,
    /// Number of leading bits that must match.
    prefix: u32,
}

impl FromStr for TrustedProxy {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let bad = || format!("{text:?} is not an address or a network such as 10.0.0.0/8");
        let (address, prefix) = match text.split_once('/') {
            Some((address, prefix)) => (address, Some(prefix)),
            None => (text, None),
        };
        let address: IpAddr = address.parse().map_err(|_| bad())?;
        let bits: u32 = if address.is_ipv4() { 32 } else { 128 };
        let prefix = prefix.map_or(Ok(bits), |prefix| prefix.parse().map_err(|_| bad()))?;
        if prefix > bits {
            return Err(bad());
        }
        Ok(Self {
            address: to_ipv6(address),
            prefix: 128 - bits + prefix,
        })
    }
}

impl TrustedProxy {
    /// Whether a proxy at this address is trusted.
    pub fn has(&self, address: IpAddr) -> bool {
        let differ = self.address.to_bits() ^ to_ipv6(address).to_bits();
        differ.leading_zeros() >= self.prefix
    }
}

fn to_ipv6(address: IpAddr) -> Ipv6Addr {
    match address {
        IpAddr::V4(address) => address.to_ipv6_mapped(),
        IpAddr::V6(address) => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ipv4_address_is_the_same_proxy_when_it_is_mapped_into_ipv6() {
        for named in [
            "10.0.0.1",
            "10.0.0.0/8",
            "::ffff:10.0.0.1",
            "::ffff:10.0.0.0/104",
        ] {
            let proxy: TrustedProxy = named.parse().unwrap();
            for seen in ["10.0.0.1", "::ffff:10.0.0.1"] {
                assert!(proxy.has(seen.parse().unwrap()), "{named} has {seen}");
            }
            assert!(!proxy.has("192.0.2.1".parse().unwrap()), "{named}");
        }
        let all: TrustedProxy = "::/0".parse().unwrap();
        assert!(all.has("10.0.0.1".parse().unwrap()));
    }
}
