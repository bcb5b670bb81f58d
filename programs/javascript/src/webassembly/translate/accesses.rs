//! Loads and stores. Their addresses are checked against the package's memory, and moved into it.

use super::Translator;
use super::operands::{Origin, Place};
use crate::webassembly::convention::State;
use wasm_encoder::ValType::{self, F32, F64, I32, I64, V128};
use wasmparser::Operator as Op;

/// The temporary i32 that has the address of a store while its value is computed. An instruction that
/// uses it otherwise must forget the places of all operands.
const WAITING_ADDRESS: usize = 1;

#[derive(Debug, Clone, Copy)]
pub(super) struct Access {
    /// The distance from the address to the end of the accessed bytes.
    reach: u64,
    /// The type of the operand above the address.
    value: Option<ValType>,
}

impl Access {
    pub(super) fn of(operator: &Op<'_>) -> Option<Self> {
        let (memarg, value) = match operator {
            Op::I32Load { memarg }
            | Op::I64Load { memarg }
            | Op::F32Load { memarg }
            | Op::F64Load { memarg }
            | Op::I32Load8S { memarg }
            | Op::I32Load8U { memarg }
            | Op::I32Load16S { memarg }
            | Op::I32Load16U { memarg }
            | Op::I64Load8S { memarg }
            | Op::I64Load8U { memarg }
            | Op::I64Load16S { memarg }
            | Op::I64Load16U { memarg }
            | Op::I64Load32S { memarg }
            | Op::I64Load32U { memarg }
            | Op::V128Load { memarg }
            | Op::V128Load8x8S { memarg }
            | Op::V128Load8x8U { memarg }
            | Op::V128Load16x4S { memarg }
            | Op::V128Load16x4U { memarg }
            | Op::V128Load32x2S { memarg }
            | Op::V128Load32x2U { memarg }
            | Op::V128Load8Splat { memarg }
            | Op::V128Load16Splat { memarg }
            | Op::V128Load32Splat { memarg }
            | Op::V128Load64Splat { memarg }
            | Op::V128Load32Zero { memarg }
            | Op::V128Load64Zero { memarg } => (memarg, None),
            Op::I32Store { memarg } | Op::I32Store8 { memarg } | Op::I32Store16 { memarg } => {
                (memarg, Some(I32))
            }
            Op::I64Store { memarg }
            | Op::I64Store8 { memarg }
            | Op::I64Store16 { memarg }
            | Op::I64Store32 { memarg } => (memarg, Some(I64)),
            Op::F32Store { memarg } => (memarg, Some(F32)),
            Op::F64Store { memarg } => (memarg, Some(F64)),
            Op::V128Store { memarg }
            | Op::V128Load8Lane { memarg, .. }
            | Op::V128Load16Lane { memarg, .. }
            | Op::V128Load32Lane { memarg, .. }
            | Op::V128Load64Lane { memarg, .. }
            | Op::V128Store8Lane { memarg, .. }
            | Op::V128Store16Lane { memarg, .. }
            | Op::V128Store32Lane { memarg, .. }
            | Op::V128Store64Lane { memarg, .. } => (memarg, Some(V128)),
            _ => return None,
        };

        // The largest alignment of an instruction is the number of bytes that it accesses.
        let reach = memarg.offset + (1 << memarg.max_align);
        Some(Self { reach, value })
    }
}

impl Translator<'_> {
    /// The original instruction can follow unchanged.
    pub(super) fn prepare_access(&mut self, access: Access) {
        let Access { reach, value } = access;
        match (value, self.operands.place(1)) {
            (None, _) => self.prepare_top(self.operands.origin(0), reach),
            (Some(_), Some(place)) => self.prepare_below_value(place, reach),
            (Some(ty), None) => {
                let value = self.writer.temporary(ty, usize::from(ty == I32));
                self.writer.sink().local_set(value);
                self.prepare_top(self.operands.origin(1), reach);
                self.writer.sink().local_get(value);
            }
        }

        if value.is_some() {
            self.operands.forget_places();
        }
    }

    fn prepare_top(&mut self, address: Origin, reach: u64) {
        if !self.is_inside(address, reach) {
            let local = self.local_for(address, 0);
            self.check_address(address, local, reach);
        }
        self.add_base();
    }

    /// Adds the base before the value is computed, so that the value can stay on the stack.
    fn prepare_below_value(&mut self, place: Place, reach: u64) {
        let address = self.operands.origin(1);
        let start = self.writer.position();
        let local = if self.is_inside(address, reach) {
            None
        } else {
            Some(self.local_for(address, WAITING_ADDRESS))
        };

        self.known.has_copy[State::BASE] = place.has_base;
        self.add_base();
        self.writer.move_back(start, place.position);

        if let Some(local) = local {
            self.check_address(address, local, reach);
        }
    }

    fn add_base(&mut self) {
        self.push_copy(State::BASE);
        self.writer.sink().i32_add();
    }

    /// A local that has the address on top of the stack: its origin, or else the `nth` temporary.
    fn local_for(&mut self, address: Origin, nth: usize) -> u32 {
        if let Origin::Local { local, plus: 0 } = address {
            return local;
        }

        let copy = self.writer.temporary(I32, nth);
        self.writer.sink().local_tee(copy);
        copy
    }

    fn is_inside(&self, address: Origin, reach: u64) -> bool {
        match address {
            Origin::Constant(address) => u64::try_from(address)
                .is_ok_and(|address| address + reach <= self.module.least_bytes()),
            Origin::Local { local, plus } => u64::from(plus) + reach <= self.known.reach(local),
            Origin::Unknown => false,
        }
    }

    /// `local` has the address.
    fn check_address(&mut self, address: Origin, local: u32, reach: u64) {
        // A sum may have wrapped around, so its check says nothing about its local.
        if matches!(address, Origin::Local { plus: 0, .. }) {
            self.known.learn(local, reach);
        }
        self.writer.sink().local_get(local);

        // The short form subtracts the reach from the size, which must not wrap around.
        if reach <= self.module.least_bytes()
            && let Ok(reach) = i32::try_from(reach)
        {
            self.push_copy(State::SIZE);
            self.writer.sink().i32_const(reach).i32_sub().i32_gt_u();
        } else {
            let reach = reach.cast_signed();
            self.writer
                .sink()
                .i64_extend_i32_u()
                .i64_const(reach)
                .i64_add();
            self.push_copy(State::SIZE);
            self.writer.sink().i64_extend_i32_u().i64_gt_u();
        }
        self.writer.leave_if();
    }

    /// Pushes the memory's base or size.
    pub(super) fn push_copy(&mut self, word: usize) {
        let copy = self.writer.copy_of(word);
        if std::mem::replace(&mut self.known.has_copy[word], true) {
            self.writer.sink().local_get(copy);
        } else {
            self.writer.read_state(word);
            self.writer.sink().local_tee(copy);
        }
    }

    pub(super) fn refresh_copy(&mut self, word: usize) {
        if !self.known.has_copy[word] {
            self.push_copy(word);
            self.writer.sink().drop();
        }
    }
}
