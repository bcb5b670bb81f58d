//! Random numbers from a seed: the same seed gives the same simulation.

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng as _, SeedableRng as _};
use std::f64::consts::TAU;

#[derive(Debug)]
pub(super) struct Chance(ChaCha8Rng);

impl Chance {
    pub(super) fn new(seed: u64) -> Self {
        Self(ChaCha8Rng::seed_from_u64(seed))
    }

    /// A number from 0 to below 1.
    pub(super) fn part(&mut self) -> f64 {
        f64::from(self.0.next_u32()) / (f64::from(u32::MAX) + 1.0)
    }

    /// Exponentially distributed time until an event.
    pub(super) fn wait(&mut self, mean: f64) -> f64 {
        -(1.0 - self.part()).ln() * mean
    }

    /// A lognormal value: its logarithm is spread by `spread` around that of the median.
    pub(super) fn around(&mut self, middle: f64, spread: f64) -> f64 {
        let radius = (-2.0 * (1.0 - self.part()).ln()).sqrt();
        middle * (spread * radius * (TAU * self.part()).cos()).exp()
    }

    pub(super) fn seed(&mut self) -> [u8; 32] {
        let mut seed = [0; 32];
        self.0.fill_bytes(&mut seed);
        seed
    }

    /// Puts `items` into a random order.
    pub(super) fn shuffle<T>(&mut self, items: &mut [T]) {
        for left in (1..items.len()).rev() {
            let product = u128::from(self.0.next_u64()) * (left as u128 + 1);
            let other = usize::try_from(product >> 64).expect("it is at most `left`");
            items.swap(left, other);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn means_and_middles_are_those_that_were_asked_for() {
        let mut chance = Chance::new(1);
        let count = 40_000;
        let mean = (0..count).map(|_| chance.wait(410.0)).sum::<f64>() / f64::from(count);
        assert!((400.0..420.0).contains(&mean), "{mean}");
        let below = (0..count).filter(|_| chance.around(5.0, 1.0) < 5.0).count();
        assert!((19_500..20_500).contains(&below), "{below}");
    }
}
