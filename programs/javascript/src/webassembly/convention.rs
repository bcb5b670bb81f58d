//! What translated code and the rest of the program agree on.
//!
//! A translated function has the parameters of the original, then the address of its instance's
//! [`State`]. It leaves its results in the [cells](cell). So it has no results of its own, and one
//! `br_if` can leave it from anywhere. That is how traps and exceptions unwind: only a normal return
//! clears the flag [`FAILED`], and each caller leaves too if the flag is still set.

use crate::side_module::{address_of, narrow};
use std::cell::Cell;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64};

pub(super) const PAGE_BYTES: usize = 1 << 16;

/// Set at all times, except between a normal return and the caller's test.
pub(super) static FAILED: AtomicBool = AtomicBool::new(true);
/// The number of a [`Stop`]. Code that leaves without setting it has failed a check of an address.
pub(super) static STOP: AtomicU8 = AtomicU8::new(Stop::MemoryBounds as u8);

/// A function has at most 1,000 parameters and results (JS API, "Implementation-defined Limits").
static CELLS: [[AtomicU64; 2]; 1000] = [const { [const { AtomicU64::new(0) }; 2] }; 1000];

/// The place of a result, or of an argument on its way to or from Rust. It has room for a vector.
pub(super) fn cell(index: usize) -> &'static AtomicU64 {
    &CELLS[index][0]
}

/// Why a function has not returned normally.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stop {
    MemoryBounds,
    TableBounds,
    Signature,
    Unreachable,
    DivisionByZero,
    DivisionOverflow,
    Conversion,
    /// The engine has a pending exception.
    Thrown,
}

impl Stop {
    const ALL: [Self; 8] = [
        Self::MemoryBounds,
        Self::TableBounds,
        Self::Signature,
        Self::Unreachable,
        Self::DivisionByZero,
        Self::DivisionOverflow,
        Self::Conversion,
        Self::Thrown,
    ];

    /// How the call that has just ended has failed, if it has. Prepares both flags for the next one.
    pub(super) fn take() -> Option<Self> {
        let number = STOP.swap(Self::MemoryBounds as u8, Relaxed);
        let has_failed = FAILED.swap(true, Relaxed);
        has_failed.then(|| Self::ALL[usize::from(number)])
    }

    pub(super) fn record(self) {
        STOP.store(self as u8, Relaxed);
    }

    /// The words are those of V8, which people search for.
    pub(super) const fn message(self) -> Option<&'static str> {
        Some(match self {
            Self::MemoryBounds => "memory access out of bounds",
            Self::TableBounds => "table index is out of bounds",
            Self::Signature => "null function or function signature mismatch",
            Self::Unreachable => "unreachable",
            Self::DivisionByZero => "divide by zero",
            Self::DivisionOverflow => "divide result unrepresentable",
            Self::Conversion => "float unrepresentable in integer range",
            Self::Thrown => return None,
        })
    }
}

/// An instruction that Rust carries out. Its operands and results are in the cells.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u32)]
pub(super) enum Operation {
    CallImport,
    MemoryGrow,
    MemoryInit,
    DataDrop,
    TableGet,
    TableSet,
    TableGrow,
    TableFill,
    TableCopy,
    TableInit,
    ElemDrop,
    RefFunc,
    SetReferenceGlobal,
}

/// What `call_indirect` needs of a function. It is all zero for null.
#[derive(Debug, Clone, Copy, Default)]
#[repr(C)]
pub(super) struct Callee {
    /// The address of its type, of which the program keeps only one copy.
    pub(super) type_address: u32,
    pub(super) slot: u32,
    pub(super) state: u32,
}

/// Where the callees of a table are now.
#[derive(Debug, Default)]
#[repr(C)]
pub(super) struct TableView {
    pub(super) callees: Cell<u32>,
    pub(super) length: Cell<u32>,
}

/// All addresses from the heap that the code of an instance needs. They are not in the code, so all
/// instances and tasks share it.
#[derive(Debug, Clone)]
pub(super) struct State(pub(super) Rc<[Cell<u32>]>);

impl State {
    /// Indexes of words: the address and the bytes of the memory, and the address of the instance.
    pub(super) const BASE: usize = 0;
    pub(super) const SIZE: usize = 1;
    pub(super) const INSTANCE: usize = 2;
    /// The addresses of all types follow, then those of the tables' views and the globals' values.
    pub(super) const ADDRESSES: usize = 3;

    pub(super) fn new(addresses: impl Iterator<Item = u32>) -> Self {
        let words = [0; Self::ADDRESSES].into_iter().chain(addresses);
        Self(words.map(Cell::new).collect())
    }

    pub(super) fn address(&self) -> u32 {
        address_of(self.0.as_ptr())
    }

    pub(super) const fn offset(word: usize) -> u32 {
        narrow(word * size_of::<u32>())
    }
}
