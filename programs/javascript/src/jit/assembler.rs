//! Writes the compiler's side modules: their functions, their locals and their calls of the engine.

use super::engine;
use super::value::{Place, Type, Value};
use crate::side_module::{Builder, address_of, narrow};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use wasm_encoder::ValType::{F64, I32, I64};
use wasm_encoder::{InstructionSink, ValType};

/// The parameters of every compiled function.
pub(super) const ACTIVATION: u32 = 0;
pub(super) const ENTRY: u32 = 1;
const PARAMETERS: u32 = 2;

/// Addresses of objects differ from task to task. Code reads them from these cells, so that tasks
/// make the same modules, which the host compiles only once.
static CELLS: [AtomicU64; 8192] = [const { AtomicU64::new(0) }; 8192];

/// Functions of the engine, in the order of `jit_helpers`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Helper {
    CallFunction,
    CallConstructor,
    Interpret,
    Operate,
    MakeClosure,
    FreeValue,
    NewObject,
    NewArray,
    GrowObject,
    AppendElement,
    PeekField,
    PeekElement,
    StringLength,
    CharacterCode,
    IsTruthy,
    IsStrictlyEqual,
    TypeName,
    Remainder,
    Power,
}

pub(super) const HELPERS: usize = Helper::Power as usize + 1;

/// Parameters and results.
pub(super) type Signature = (&'static [ValType], &'static [ValType]);

impl Helper {
    const fn signature(self) -> Signature {
        match self {
            Self::CallFunction | Self::CallConstructor => (&[I32; 5], &[I64]),
            Self::Interpret | Self::Operate | Self::MakeClosure => (&[I32; 3], &[I32]),
            Self::FreeValue => (&[I64], &[]),
            Self::NewObject | Self::NewArray => (&[I32], &[I32]),
            Self::GrowObject => (&[I32, I32], &[I32]),
            Self::AppendElement => (&[I32, I64], &[I32]),
            Self::PeekField => (&[I64, I32], &[I64]),
            Self::PeekElement => (&[I64, I64], &[I64]),
            Self::StringLength | Self::IsTruthy => (&[I64], &[I32]),
            Self::CharacterCode | Self::IsStrictlyEqual => (&[I64, I64], &[I32]),
            Self::TypeName => (&[I64], &[I64]),
            Self::Remainder | Self::Power => (&[F64, F64], &[F64]),
        }
    }
}

/// The cells that an engine uses. Those of a replay follow them, and are free again after it.
#[derive(Debug, Default)]
pub(super) struct Cells {
    first: usize,
    numbers: BTreeMap<u64, usize>,
}

impl Cells {
    pub(super) fn after(earlier: &Self) -> Self {
        Self {
            first: earlier.first + earlier.numbers.len(),
            numbers: BTreeMap::new(),
        }
    }

    /// The address of a cell with these bits. `None` if all cells are taken.
    pub(super) fn address(&mut self, bits: u64) -> Option<u32> {
        let next = self.first + self.numbers.len();
        let number = self.numbers.get(&bits).copied().unwrap_or(next);
        let cell = CELLS.get(number)?;

        self.numbers.insert(bits, number);
        cell.store(bits, Ordering::Relaxed);
        Some(address_of(cell))
    }
}

#[derive(Debug)]
pub(super) struct Module(Builder);

impl Module {
    pub(super) fn new() -> Self {
        Self(Builder::default())
    }

    /// Calls the function at this place of the table.
    pub(super) fn call(&mut self, sink: &mut InstructionSink<'_>, code: u32, signature: Signature) {
        let (parameters, results) = signature;
        self.0.call_slot(sink, code, parameters, results);
    }

    pub(super) fn call_helper(&mut self, sink: &mut InstructionSink<'_>, helper: Helper) {
        self.call(
            sink,
            engine::helper_code(helper as usize),
            helper.signature(),
        );
    }

    pub(super) fn add(&mut self, locals: &Locals, body: &[u8]) {
        self.0.add(&[I32, I32], &[I64], &locals.types, body);
    }

    /// Its functions go into the table, from the place `first` on.
    pub(super) fn finish(mut self, first: u32) -> Vec<u8> {
        let functions: Vec<u32> = (0..self.0.count()).collect();
        self.0.place(&functions, first);
        self.0.finish()
    }
}

/// The locals of one function. A slot has a home for where paths meet. Otherwise it shares the
/// temporary local of its value, which is not written again while anything refers to it.
#[derive(Debug, Default)]
pub(super) struct Locals {
    types: Vec<ValType>,
    homes: BTreeMap<(usize, ValType), u32>,
    temporaries: Vec<u32>,
    /// By index, including the parameters.
    is_busy: Vec<bool>,
}

impl Locals {
    pub(super) fn count(&self) -> u32 {
        PARAMETERS + narrow(self.types.len())
    }

    pub(super) fn home(&mut self, slot: usize, ty: Type) -> Place {
        let key = (slot, ty.representation());
        if let Some(local) = self.homes.get(&key) {
            return Place::Local(*local);
        }

        let local = self.add(key.1);
        self.homes.insert(key, local);
        Place::Local(local)
    }

    /// Frees all temporary locals but those of these values.
    pub(super) fn keep_only<'a>(&mut self, values: impl Iterator<Item = &'a Value>) {
        self.is_busy.fill(false);
        for value in values {
            if let Place::Local(local) = value.place {
                self.is_busy[local as usize] = true;
            }
        }
    }

    /// A local for a few instructions in a row, which is then free again.
    pub(super) fn scratch(&mut self, ty: ValType) -> u32 {
        let local = self.temporary(ty);
        self.is_busy[local as usize] = false;
        local
    }

    pub(super) fn temporary(&mut self, ty: ValType) -> u32 {
        let is_free = |local: &u32| {
            !self.is_busy[*local as usize] && self.types[(local - PARAMETERS) as usize] == ty
        };
        let local = self
            .temporaries
            .iter()
            .copied()
            .find(is_free)
            .unwrap_or_else(|| {
                let local = self.add(ty);
                self.temporaries.push(local);
                local
            });

        self.is_busy[local as usize] = true;
        local
    }

    fn add(&mut self, ty: ValType) -> u32 {
        self.types.push(ty);
        self.is_busy.resize(self.count() as usize, false);
        self.count() - 1
    }
}
