//! Metering since version 2 (GUEST.md section 3, items 3 and 4). Fuel is charged for the most
//! expensive path through the code that follows, up to the next charge. `flow` reads a function
//! from its beginning, `charges` prices it from its end, and `emit` writes it.

mod charges;
mod emit;
mod flow;
mod small;
mod stores;

#[cfg(test)]
mod tests;

pub(super) use emit::function;
pub(super) use flow::Flow;
pub(super) use small::SmallFunctions;

use super::reading::Shape;
use charges::Prices;
use flow::Calls;

// The settings of version 2. Once it is released, other values need a new version.

/// Fuel for a call, beyond that for the instruction itself. Calling costs an interpreter about as
/// much. It includes the first instructions of the function, so that small functions need no charge
/// of their own.
const CALL_FUEL: u64 = 12;
/// Maximum fuel that is charged ahead for code that may not run. In loops it is less, because
/// interpreters of other languages spend their time in one loop that branches widely.
const MOST_AHEAD: u64 = 96;
const MOST_AHEAD_IN_LOOPS: u64 = 32;
/// Maximum fuel that a path through a function takes without a look at the counter. Otherwise
/// functions without loops and calls could do billions of instructions between two looks.
const MOST_UNCHECKED: u64 = 1_000;
/// A function with more calls looks at the counter before each of them, because each may take
/// [`MOST_UNCHECKED`].
const MOST_UNCHECKED_CALLS: u64 = 1_000;
/// Functions need no stack budget if they take at most so many words with all that they call.
const FREE_WORDS: u32 = 128;
/// Stack words for a call of the host, which goes through an added function.
const HOST_WORDS: u32 = 40;

/// Changes to one function.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) shape: Shape,
    prices: Prices,
    calls: Calls,
    /// Whether an operator is charged by the size on top of the stack.
    has_bulk: bool,
    /// Number of `memory.grow` instructions.
    pub(super) grows: u64,
}

impl Plan {
    /// Number of loops that are charged at each iteration.
    pub(super) fn loops(&self) -> usize {
        let loops = self.prices.charges.iter();
        loops.filter(|charge| charge.is_loop).count()
    }
}
