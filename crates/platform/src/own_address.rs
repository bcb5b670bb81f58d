//! The name and the addresses of this machine. Nothing is sent.

#[cfg(any(test, not(target_os = "linux")))]
mod interfaces;
#[cfg(target_os = "linux")]
mod linux;

#[cfg(not(target_os = "linux"))]
use interfaces as system;
#[cfg(target_os = "linux")]
use linux as system;
use std::net::IpAddr;

/// The name that this machine has for itself.
#[cfg_attr(
    windows,
    expect(
        clippy::disallowed_methods,
        reason = "Windows sets it, so it is no setting"
    )
)]
pub fn host_name() -> String {
    #[cfg(unix)]
    return rustix::system::uname()
        .nodename()
        .to_string_lossy()
        .into_owned();
    #[cfg(windows)]
    std::env::var("COMPUTERNAME").unwrap_or_default()
}

/// The IPv4 addresses of this machine without loopback. The likeliest for other machines is first.
pub fn own_addresses() -> Vec<IpAddr> {
    system::own_addresses()
}

/// Those of [`own_addresses`] by which other machines reach this one. Bridges, networks of
/// containers and VPNs come and go.
pub fn outward_addresses() -> Vec<IpAddr> {
    system::outward_addresses()
}
