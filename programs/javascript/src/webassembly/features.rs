//! The features of WebAssembly that a script can use, and the names of the others.

use wasmparser::{Error, WasmFeatures};

/// All of WebAssembly 2.0, and arithmetic in constant expressions.
pub(super) const SUPPORTED: WasmFeatures = WasmFeatures::WASM2.union(WasmFeatures::EXTENDED_CONST);

const NAMES: [(WasmFeatures, &str); 10] = [
    (WasmFeatures::THREADS, "threads"),
    (WasmFeatures::EXCEPTIONS, "exception handling"),
    (WasmFeatures::LEGACY_EXCEPTIONS, "exception handling"),
    (WasmFeatures::TAIL_CALL, "tail calls"),
    (WasmFeatures::RELAXED_SIMD, "relaxed SIMD"),
    (WasmFeatures::MEMORY64, "64-bit memories and tables"),
    (WasmFeatures::MULTI_MEMORY, "multiple memories"),
    (WasmFeatures::GC, "garbage collection"),
    (
        WasmFeatures::FUNCTION_REFERENCES,
        "typed function references",
    ),
    (WasmFeatures::WIDE_ARITHMETIC, "wide arithmetic"),
];

/// The message of the `CompileError` for a module that is not valid.
pub(super) fn explain(error: &Error) -> String {
    let missing = error
        .missing_wasm_feature()
        .unwrap_or(WasmFeatures::empty());
    match NAMES
        .iter()
        .find(|(feature, _)| missing.intersects(*feature))
    {
        Some((_, name)) => format!(
            "the WebAssembly module needs {name}, which Manyhands does not support: \
             use a build of the package without this feature"
        ),
        None => format!("the WebAssembly module is not valid: {error}"),
    }
}
