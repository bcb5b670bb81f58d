//! Reads the names of a module's functions, and exports the globals that show an exhausted stack.
//!
//! The encodings are those of the WebAssembly specification, chapters "Binary Format" and "Name
//! Section".

use crate::run_request::{STACK_BUDGET, STACK_POINTER};
use std::collections::BTreeMap;
use wasm_encoder::{Encode as _, ExportKind, Module, RawSection};

const HEADER_BYTES: usize = 8;
const CUSTOM_SECTION: u8 = 0;
const IMPORT_SECTION: u8 = 2;
const FUNCTION_SECTION: u8 = 3;
const EXPORT_SECTION: u8 = 7;
const FUNCTION_NAMES: u8 = 1;

/// The functions of a module as its author built it. Rewriting keeps their indices.
#[derive(Debug, Default)]
pub(super) struct Functions<'a> {
    names: BTreeMap<u32, &'a str>,
    /// Number of functions, imported ones included. `None` without a module.
    count: Option<u32>,
}

impl<'a> Functions<'a> {
    /// Custom sections are not validated, so this takes the names before the first error.
    pub(super) fn read(module: &'a [u8]) -> Self {
        let (mut names, mut count) = (BTreeMap::new(), 0_u32);
        let mut sections = Reader(module.get(HEADER_BYTES..).unwrap_or_default());
        while let Some((id, mut section)) = sections.section() {
            // Programs import only functions.
            if id == IMPORT_SECTION || id == FUNCTION_SECTION {
                count = count.saturating_add(section.number().unwrap_or(0));
            } else if id == CUSTOM_SECTION && section.name() == Some("name") {
                let mut parts = std::iter::from_fn(|| section.section());
                if let Some((_, mut part)) = parts.find(|(id, _)| *id == FUNCTION_NAMES) {
                    let entries = 0..part.number().unwrap_or(0);
                    names.extend(entries.map_while(|_| Some((part.number()?, part.name()?))));
                }
            }
        }
        Self {
            names,
            count: Some(count),
        }
    }

    /// Whether a function is the program's. Those that the rewriter adds come after them.
    pub(super) fn is_own(&self, index: u32) -> bool {
        self.count.is_none_or(|count| index < count)
    }

    pub(super) fn name(&self, index: u32) -> Option<&'a str> {
        self.names.get(&index).copied()
    }
}

/// A copy of a rewritten module that also exports [`STACK_BUDGET`] and [`STACK_POINTER`]. Its code
/// is the same, and so is every outcome. `None` if the bytes are no rewritten module.
pub(in super::super) fn with_stack_exports(rewritten: &[u8]) -> Option<Vec<u8>> {
    let mut module = Module::new();
    let mut sections = Reader(rewritten.strip_prefix(module.as_slice())?);
    while !sections.0.is_empty() {
        let (id, section) = sections.section()?;
        if id == EXPORT_SECTION {
            let data = &more_exports(section)?;
            module.section(&RawSection { id, data });
        } else {
            let data = section.0;
            module.section(&RawSection { id, data });
        }
    }
    Some(module.finish())
}

/// The new exports come first, because the counters must stay the last ones.
fn more_exports(mut section: Reader<'_>) -> Option<Vec<u8>> {
    let count = section.number()?;
    let old = section.0;
    let indices = (0..count).map(|_| {
        section.name()?;
        section.byte()?;
        section.number()
    });
    // The last exports are fuel, cap and flag. The budget is the global after fuel.
    let [.., fuel, _, _] = indices.collect::<Option<Vec<u32>>>()?[..] else {
        return None;
    };
    let mut new = Vec::new();
    count.checked_add(2)?.encode(&mut new);
    // wasm-ld puts `__stack_pointer` first, also in a module without names.
    for (name, global) in [(STACK_BUDGET, fuel.checked_add(1)?), (STACK_POINTER, 0)] {
        name.encode(&mut new);
        ExportKind::Global.encode(&mut new);
        global.encode(&mut new);
    }
    new.extend_from_slice(old);
    Some(new)
}

/// The bytes that are not read yet.
struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn byte(&mut self) -> Option<u8> {
        self.0.split_off_first().copied()
    }

    /// An unsigned number in LEB128.
    fn number(&mut self) -> Option<u32> {
        let mut number = 0;
        for shift in [0, 7, 14, 21, 28] {
            let byte = self.byte()?;
            number |= u32::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Some(number);
            }
        }
        None
    }

    /// Bytes that follow their length.
    fn bytes(&mut self) -> Option<&'a [u8]> {
        let length = self.number()? as usize;
        self.0.split_off(..length)
    }

    fn name(&mut self) -> Option<&'a str> {
        std::str::from_utf8(self.bytes()?).ok()
    }

    /// The id and the content of a section, or of a part of the name section.
    fn section(&mut self) -> Option<(u8, Self)> {
        Some((self.byte()?, Self(self.bytes()?)))
    }
}
