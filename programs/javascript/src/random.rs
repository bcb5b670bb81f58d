//! Random numbers of a script. They depend on the job's seed and the text that a function is called
//! with, so the split does not change them. If a task has a text several times, each further one
//! gets numbers of its own.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

/// The generator SplitMix64.
#[derive(Debug)]
pub(crate) struct Random {
    /// 0 for the empty seed.
    seed: u64,
    state: Cell<u64>,
    /// Bytes have their own sequence. A package may draw some when it starts, which is in the first
    /// call of a task, and that must not change the call's numbers.
    byte_state: Cell<u64>,
    /// Whether the present sequence is counted once it gives a number.
    is_uncounted: Cell<bool>,
    /// How often each first state has been used.
    uses: RefCell<BTreeMap<u64, u64>>,
}

impl Random {
    pub(crate) fn new(seed: &str) -> Rc<Self> {
        let seed = hash(0, seed);
        Rc::new(Self {
            seed,
            state: Cell::new(seed),
            byte_state: Cell::new(!seed),
            is_uncounted: Cell::new(false),
            uses: RefCell::default(),
        })
    }

    /// Begins the first sequence of numbers that belongs to this text.
    pub(crate) fn begin(&self, text: &str) {
        self.begin_at(hash(self.seed, text));
        self.is_uncounted.set(false);
    }

    fn begin_at(&self, state: u64) {
        self.state.set(state);
        self.byte_state.set(!state);
    }

    /// Begins the first of its sequences that is still unused.
    pub(crate) fn begin_unused(&self, text: &str) {
        self.begin(text);
        self.is_uncounted.set(true);
    }

    #[cold]
    #[inline(never)]
    fn count_use(&self) {
        let mut uses = self.uses.borrow_mut();
        let earlier = uses.entry(self.state.get()).or_default();
        if *earlier > 0 {
            self.begin_at(mix(self.state.get() ^ mix(*earlier)));
        }
        *earlier += 1;
    }

    fn next(&self, state: &Cell<u64>) -> u64 {
        if self.is_uncounted.take() {
            self.count_use();
        }
        state.update(|state| state.wrapping_add(0x9e37_79b9_7f4a_7c15));
        mix(state.get())
    }

    /// The next byte for `crypto`.
    pub(crate) fn byte(&self) -> u8 {
        let [highest, ..] = self.next(&self.byte_state).to_be_bytes();
        highest
    }

    /// The next number, at least 0 and below 1.
    pub(crate) fn number(&self) -> f64 {
        // The highest 52 bits as the fraction of a number from 1 to 2.
        f64::from_bits(1_f64.to_bits() | (self.next(&self.state) >> 12)) - 1.0
    }
}

fn hash(seed: u64, text: &str) -> u64 {
    let (words, rest) = text.as_bytes().as_chunks::<8>();
    let mut last = [0; 8];
    for (to, from) in last.iter_mut().zip(rest) {
        *to = *from;
    }
    let words = words.iter().chain([&last]);
    words.fold(seed ^ text.len() as u64, |hash, word| {
        mix(hash ^ u64::from_le_bytes(*word))
    })
}

const fn mix(word: u64) -> u64 {
    let word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}
