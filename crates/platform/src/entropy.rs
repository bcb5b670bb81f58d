//! Randomness from the operating system.

/// `N` unpredictable bytes. Panics if the operating system has none, because no part of this
/// program can work without them.
pub fn random_bytes<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).expect("the operating system gives random bytes");
    bytes
}
