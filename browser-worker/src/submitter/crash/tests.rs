//! The errors of all three engines get their causes and their functions.

use super::*;
use wasm_encoder::{FunctionSection, Module, NameMap, NameSection};

/// A module whose functions have these names.
fn module(names: &[&str]) -> Vec<u8> {
    let (mut functions, mut map) = (FunctionSection::new(), NameMap::new());
    for (index, name) in (0..).zip(names) {
        functions.function(0);
        map.append(index, name);
    }
    let mut section = NameSection::new();
    section.module("tool");
    section.functions(&map);
    let mut module = Module::new();
    module.section(&functions).section(&section);
    module.finish()
}

/// A trap in the first of these functions.
fn trap(message: &str, calls: &[u32]) -> Trap {
    let frames = calls.iter().map(|index| format!("wasm-function[{index}]"));
    Trap {
        message: message.to_owned(),
        stack: frames.collect::<Vec<_>>().join("\n"),
        stack_budget: 30_000,
        stack_pointer: Some((8192, 4096)),
    }
}

#[test]
fn the_messages_of_all_engines_have_their_cause() {
    for (expected, messages) in [
        (
            "abort",
            "unreachable|unreachable executed|Unreachable code should not be executed",
        ),
        (
            "division",
            "divide by zero|remainder by zero|integer divide by zero|Division by zero",
        ),
        (
            "overflow",
            "divide result unrepresentable|float unrepresentable in integer range|\
             integer overflow|invalid conversion to integer|Out of bounds Trunc operation",
        ),
        (
            "call",
            "null function or function signature mismatch|table index is out of bounds|\
             indirect call to null|Out of bounds call_indirect",
        ),
        (
            "bounds",
            "memory access out of bounds|index out of bounds|Out of bounds memory access",
        ),
        ("", "something new"),
    ] {
        for message in messages.split('|') {
            assert_eq!(describe(&trap(message, &[]), None), expected, "{message}");
        }
    }
}

#[test]
fn the_frames_of_the_sandbox_are_not_those_of_the_guest() {
    for stack in [
        "RuntimeError: unreachable\n at wasm://wasm/1a:wasm-function[3]:0x5c\n \
         at wasm://wasm/1a:wasm-function[12]:0x70\n at call (http://a/b.js:1:2)\n \
         at wasm://wasm/2b:wasm-function[7]:0x99",
        "@http://a/b.js:wasm-function[3]:0x5c\n@http://a/b.js:wasm-function[12]:0x70\n\
         call@http://a/b.js:1:2\n@http://a/b.js:wasm-function[7]:0x99",
        "<?>.wasm-function[3]@[wasm code]\n<?>.wasm-function[12]@[wasm code]\n\
         call@http://a/b.js:1:2\n<?>.wasm-function[7]@[wasm code]",
    ] {
        assert_eq!(frames(stack), [3, 12], "{stack}");
    }
}

#[test]
fn an_abort_is_placed_in_the_program_and_not_in_its_libraries() {
    let original = module(&[
        "abort",
        "__assert_fail",
        "_ZN4core9panicking5panic17h0123456789abcdefE",
        "_ZN4tool4pick17h0123456789abcdefE",
        "two\nlines",
        "__main_argc_argv",
        "undefined_weak:run",
    ]);
    for (calls, expected) in [
        (&[0, 1, 4, 4, 5][..], "abort\ntwo\u{fffd}lines\nmain"),
        (&[0, 2, 3], "abort\ntool::pick"),
        (&[0], "abort\nabort"),
        (&[6], "missing\nundefined_weak:run"),
        (&[7], "exception"),
    ] {
        let described = describe(&trap("unreachable", calls), Some(&original));
        assert_eq!(described, expected);
    }
}

#[test]
fn functions_without_names_have_their_indices() {
    let original = module(&["first", "second"]);
    let torn = &original[..original.len() - 1];
    for original in [None, Some(torn)] {
        let described = describe(&trap("divide by zero", &[1]), original);
        assert_eq!(described, "division\nwasm-function[1]");
    }
}
