//! The globals of a rewritten module that show an exhausted stack: the rewriter's budget for calls,
//! and the program's pointer to its stack in linear memory.

use crate::custom_sections::bytes_at;
use wasm_encoder::{ExportKind, ExportSection, Module, RawSection};
use wasmparser::{Parser, Payload, Result};

/// wasm-ld puts `__stack_pointer` first, also in a module without names.
pub const POINTER_GLOBAL: u32 = 0;
/// A function that calls no other may use so much stack without moving the stack pointer
/// (`RedZoneSize` in LLVM's `WebAssemblyFrameLowering.h`).
const RED_ZONE_BYTES: i32 = 128;
/// A first global that starts below this is no stack pointer.
const MIN_STACK_BYTES: i32 = 1024;

/// Indices of the rewriter's globals.
#[derive(Debug, Clone, Copy, Default)]
pub struct BudgetGlobals {
    pub budget: u32,
    pub flag: u32,
}

impl BudgetGlobals {
    /// `None` if the bytes are no rewritten module.
    pub fn of(rewritten: &[u8]) -> Option<Self> {
        let mut payloads = Parser::new(0).parse_all(rewritten);
        let exports: Vec<_> = payloads.find_map(|payload| match payload {
            Ok(Payload::ExportSection(exports)) => exports.into_iter().collect::<Result<_>>().ok(),
            _ => None,
        })?;
        // The last exports are fuel, cap and flag. The budget is the global after fuel.
        let [fuel, _, flag] = exports.last_chunk::<3>()?;
        Some(Self {
            budget: fuel.index.checked_add(1)?,
            flag: flag.index,
        })
    }
}

/// The size of the stack in linear memory, if it has overflowed. The pointer has moved from `top`
/// to `now`, and the module's data ends at `data_end`.
pub fn exhausted_bytes(top: i32, now: i32, data_end: i32) -> Option<u32> {
    if top < MIN_STACK_BYTES || top % 16 != 0 {
        return None;
    }
    // The stack grows downwards: to address 0 with `--stack-first`, otherwise into the data.
    let is_after_data = data_end <= top - MIN_STACK_BYTES;
    let bottom = if is_after_data { data_end } else { 0 };
    // Memory has at most 2 GiB, so a pointer that has passed address 0 is negative.
    (now < bottom + RED_ZONE_BYTES).then_some(top.abs_diff(bottom))
}

/// A copy of a rewritten module that also exports these globals. Its outcomes are the same.
pub fn with_exports(
    rewritten: &[u8],
    globals: impl IntoIterator<Item = (impl AsRef<str>, u32)>,
) -> Result<Vec<u8>> {
    let (mut module, mut exports) = (Module::new(), ExportSection::new());
    // The new exports come first, because the counters must stay the last ones.
    for (name, global) in globals {
        exports.export(name.as_ref(), ExportKind::Global, global);
    }
    for payload in Parser::new(0).parse_all(rewritten) {
        let payload = payload?;
        if let Payload::ExportSection(old) = payload {
            for export in old {
                let export = export?;
                exports.export(export.name, export.kind.into(), export.index);
            }
            module.section(&exports);
        } else if let Some((id, range)) = payload.as_section() {
            let data = bytes_at(rewritten, range);
            module.section(&RawSection { id, data });
        }
    }
    Ok(module.finish())
}
