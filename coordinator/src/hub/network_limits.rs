//! Network limits: how many nodes may connect from one network, and how much harder the Work puzzle
//! gets when many new keys come from it (TRUST.md section 5).

use scheduler::Network;
use shared::ids::UnixMs;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The puzzle gets harder once a network had this many new keys within the window.
const KEYS_PER_STEP: u32 = 16;
/// Maximum number of extra bits of the puzzle. Each doubles the work.
const MAX_EXTRA_BITS: u8 = 4;
/// Window in which new keys of a network are counted, ms.
const WINDOW_MS: u64 = 60 * 60 * 1000;
/// Number of remembered networks from which idle ones are forgotten.
const FORGET_FROM: usize = 4096;

/// Connections and new keys of all networks.
#[derive(Debug)]
pub(super) struct NetworkLimits {
    most: usize,
    networks: Mutex<HashMap<Network, NetworkUse>>,
}

#[derive(Debug, Default, Clone, Copy)]
struct NetworkUse {
    connected: usize,
    new_keys: u32,
    since: UnixMs,
}

/// One connection, counted for its network until it is dropped.
#[derive(Debug)]
pub(super) struct NetworkSlot {
    crowding: Arc<NetworkLimits>,
    network: Network,
}

impl NetworkLimits {
    /// `most` is the maximum number of connections of one network.
    pub(super) fn new(most: usize) -> Arc<Self> {
        Arc::new(Self {
            most,
            networks: Mutex::default(),
        })
    }

    /// Ignores poisoning: each change is one of plain numbers.
    fn lock(&self) -> MutexGuard<'_, HashMap<Network, NetworkUse>> {
        self.networks.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Counts one more connection; `None` when the network has reached its limit.
    pub(super) fn enter(self: &Arc<Self>, network: Network, now: UnixMs) -> Option<NetworkSlot> {
        let mut networks = self.lock();
        if networks.len() >= FORGET_FROM {
            networks.retain(|_, seen| seen.connected > 0 || now.since(seen.since) < WINDOW_MS);
        }
        let seen = networks.entry(network).or_default();
        if seen.connected >= self.most {
            return None;
        }
        seen.connected += 1;
        Some(NetworkSlot {
            crowding: self.clone(),
            network,
        })
    }
}

impl NetworkSlot {
    /// Number of extra bits of the puzzle for a new key of this network.
    pub(super) fn extra_work_bits(&self, now: UnixMs) -> u8 {
        let seen = self.crowding.lock().get(&self.network).copied();
        let seen = seen.filter(|seen| now.since(seen.since) < WINDOW_MS);
        let times = seen.map_or(0, |seen| seen.new_keys / KEYS_PER_STEP);
        let bits = times.checked_ilog2().map_or(0, |log| log + 1);
        u8::try_from(bits)
            .unwrap_or(MAX_EXTRA_BITS)
            .min(MAX_EXTRA_BITS)
    }

    /// Counts a key that has joined for the first time.
    pub(super) fn count_new_key(&self, now: UnixMs) {
        if let Some(seen) = self.crowding.lock().get_mut(&self.network) {
            if now.since(seen.since) >= WINDOW_MS {
                (seen.since, seen.new_keys) = (now, 0);
            }
            seen.new_keys = seen.new_keys.saturating_add(1);
        }
    }
}

impl Drop for NetworkSlot {
    fn drop(&mut self) {
        if let Some(seen) = self.crowding.lock().get_mut(&self.network) {
            seen.connected = seen.connected.saturating_sub(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: UnixMs = UnixMs(1_000_000_000);

    #[test]
    fn a_network_has_so_many_connections_and_others_are_not_disturbed() {
        let crowding = NetworkLimits::new(2);
        let enter = |network| crowding.enter(Network([network; 8]), NOW);
        let (first, second) = (enter(1).unwrap(), enter(1).unwrap());
        assert!(enter(1).is_none());
        assert!(enter(2).is_some());
        drop(first);
        assert!(enter(1).is_some());
        drop(second);
    }

    #[test]
    fn new_keys_cost_more_the_more_there_were_within_the_hour() {
        let crowding = NetworkLimits::new(10);
        let one = crowding.enter(Network([1; 8]), NOW).unwrap();
        let mut bits = Vec::new();
        for count in 0..=1000 {
            if [0, 15, 16, 32, 64, 1000].contains(&count) {
                bits.push(one.extra_work_bits(NOW));
            }
            one.count_new_key(NOW);
        }
        assert_eq!(bits, [0, 0, 1, 2, 3, 4]);
        let other = crowding.enter(Network([2; 8]), NOW).unwrap();
        assert_eq!(other.extra_work_bits(NOW), 0);
        assert_eq!(one.extra_work_bits(NOW.plus(WINDOW_MS)), 0);
    }
}
