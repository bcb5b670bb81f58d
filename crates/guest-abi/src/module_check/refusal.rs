//! Reasons to refuse a module. Each message says what is wrong, where, and what to do.

use super::LOWERED;
use crate::wasi::{ValueType, WasiFunction};
use wasmparser::WasmFeatures;

/// Why a module is refused. Offsets are in bytes from the beginning of the module.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ModuleRefusal {
    #[error(
        "this is not a WebAssembly module: it must begin with the bytes 00 61 73 6d (text must be compiled first)"
    )]
    NotWasm,
    #[error(
        "this is a WebAssembly component: build a module instead, for WASI preview 1 (Rust target wasm32-wasip1)"
    )]
    Component,
    #[error("{message} (at offset {offset:#x}){advice}")]
    Invalid {
        message: String,
        offset: u64,
        advice: &'static str,
    },
    #[error(
        "it has a start function (at offset {offset:#x}): export `_start` instead, as a WASI command does"
    )]
    StartFunction { offset: u64 },
    #[error("it has {count} memories (at offset {offset:#x}): a program has exactly one")]
    Memories { count: u32, offset: u64 },
    #[error(
        "it imports {name} from {module} (at offset {offset:#x}): only functions of {} can be imported; build it for WASI \
         preview 1 (Rust: target wasm32-wasip1, C and C++: wasi-sdk, Go: GOOS=wasip1)",
        WasiFunction::MODULE
    )]
    Import {
        module: String,
        name: String,
        offset: u64,
    },
    #[error(
        "it imports the function {name} (at offset {offset:#x}), which WASI preview 1 does not have: build it for preview 1"
    )]
    UnknownFunction { name: String, offset: u64 },
    #[error(
        "it imports the function {name} (at offset {offset:#x}) as {found}, but WASI preview 1 has it as {}",
        signature(*.function)
    )]
    Signature {
        name: &'static str,
        function: WasiFunction,
        found: String,
        offset: u64,
    },
    #[error("it does not export {what}: build it as a WASI command (a binary, not a library)")]
    Export { what: &'static str },
    #[error("{what} are {found}, at most {limit} are allowed (at offset {offset:#x})")]
    Limit {
        what: &'static str,
        found: u64,
        limit: u64,
        offset: u64,
    },
    #[error(
        "it uses table.grow (at offset {offset:#x}), which programs may not: tables keep their size"
    )]
    TableGrow { offset: u64 },
    #[error(
        "it uses {name} (at offset {offset:#x}), which only programs of version 3 of the rewriter or later may use"
    )]
    NeedsLowering {
        feature: WasmFeatures,
        name: &'static str,
        offset: u64,
    },
    #[error(
        "its memory is shared (at offset {offset:#x}): a program has one thread, build it without threads"
    )]
    SharedMemory { offset: u64 },
    #[error(
        "it uses the legacy encoding of exceptions (at offset {offset:#x}): build it and its libraries with \
         `-mllvm -wasm-use-legacy-eh=false`, or convert it with `wasm-opt --translate-to-exnref`"
    )]
    LegacyExceptions { offset: u64 },
    #[error("it imports manyhands.load to load side modules, but {0}")]
    Loader(&'static str),
    #[error("it is no side module: {0}")]
    Side(&'static str),
}

impl ModuleRefusal {
    pub(super) const fn limit(what: &'static str, found: u64, limit: u64, offset: u64) -> Self {
        Self::Limit {
            what,
            found,
            limit,
            offset,
        }
    }
}

impl From<wasmparser::Error> for ModuleRefusal {
    fn from(error: wasmparser::Error) -> Self {
        let offset = error.offset();
        let missing = error.missing_wasm_feature();
        if let Some(&(feature, name)) = LOWERED.iter().find(|(known, _)| missing == Some(*known)) {
            return Self::NeedsLowering {
                feature,
                name,
                offset,
            };
        }
        let advice = match missing {
            Some(WasmFeatures::LEGACY_EXCEPTIONS) => return Self::LegacyExceptions { offset },
            Some(_) => {
                ": programs may use only MVP, mutable-global, sign-extension, saturating float-to-int, bulk-memory, \
                 multi-value, reference-types (funcref), exception-handling, atomics and simd128; build it without other features"
            }
            None => "",
        };
        Self::Invalid {
            message: clip(error.message()),
            offset,
            advice,
        }
    }
}

/// A text from the module, shortened and escaped.
pub(super) fn quoted(text: &str) -> String {
    format!("{:?}", clip(text))
}

fn clip(text: &str) -> String {
    const MOST: usize = 200;
    if text.chars().nth(MOST).is_none() {
        return text.to_owned();
    }
    text.chars().take(MOST).chain(['…']).collect()
}

fn signature(function: WasiFunction) -> String {
    let words = |types: &[ValueType]| {
        let names: Vec<_> = types
            .iter()
            .map(|value| match value {
                ValueType::I32 => "i32",
                ValueType::I64 => "i64",
            })
            .collect();
        names.join(", ")
    };
    format!(
        "({}) -> ({})",
        words(function.params()),
        words(function.results())
    )
}
