//! Any bytes as code that a guest loads: no panic, and no invalid module for the engine.
#![no_main]

use libfuzzer_sys::fuzz_target;
use shared::guest::rewrite::meter_side_module;

fuzz_target!(|bytes: &[u8]| {
    if let Ok(side) = meter_side_module(bytes) {
        wasmparser::validate(&side.module).expect("a metered module is valid");
    }
});
