//! Population of a simulation: how many volunteers of each kind there are, and on how many
//! networks.

use super::kind::Kind;
use super::volunteer::Volunteer;
use crate::chance::Chance;
use coordinator::scheduler::Network;

/// Spread of the machines: one in a hundred is three times as slow as the median, and one is three
/// times as fast.
pub(super) const MACHINES: f64 = 0.5;
/// All machines are alike.
pub(super) const ALIKE: f64 = 0.0;

/// Volunteers of one kind.
#[derive(Debug, Clone, Copy)]
pub(super) struct Group {
    pub(super) kind: Kind,
    pub(super) count: u32,
    /// Number of networks that they share; `None` if each has its own.
    pub(super) networks: Option<u32>,
    /// Whether an admin trusts them.
    pub(super) are_trusted: bool,
}

impl Group {
    pub(super) const fn of(kind: Kind, count: u32) -> Self {
        Self {
            kind,
            count,
            networks: None,
            are_trusted: false,
        }
    }
}

/// Numbered volunteers whose machines differ by `spread`.
pub(super) fn people(groups: &[Group], spread: f64, seed: u64) -> Vec<Volunteer> {
    let mut chance = Chance::new(seed ^ 0x9e37_79b9_7f4a_7c15);
    let mut people = Vec::new();
    let mut first_network = 0;
    for group in groups {
        let networks = group.networks.unwrap_or(group.count).max(1);
        for member in 0..group.count {
            let number = u32::try_from(people.len()).expect("fewer than 2^32 take part");
            let network = Network(u64::from(first_network + member % networks).to_be_bytes());
            let pace = chance.around(1.0, spread);
            let mut volunteer = Volunteer::new(number, group.kind, network, pace);
            volunteer.reputation.set_trusted(group.are_trusted);
            people.push(volunteer);
        }
        first_network += networks;
    }
    people
}

/// Number of volunteers that are this share of `count`.
pub(super) fn part(count: u32, share: f64) -> u32 {
    let most = f64::from(count) * share + 0.5;
    let mut parts = (0..=count).rev();
    parts.find(|part| f64::from(*part) <= most).unwrap_or(0)
}
