//! Custom sections: names and debug information. Volunteers need none of them.

use crate::module_check::{MANIFEST_SECTION, MAX_MODULE_BYTES};
use std::ops::Range;
use wasm_encoder::{CustomSection, Module, RawSection, Section as _};
use wasmparser::{Encoding, Parser, Payload};

/// Maximum size of a module's file, bytes. Custom sections are often larger than the rest.
pub const MAX_FILE_BYTES: usize = 2 * MAX_MODULE_BYTES;
/// The section that `program build --work-unit` adds. It has the file name of the tool's input.
pub const WORK_UNIT_SECTION: &str = "manyhands.work-unit";

pub fn has_custom_section(module: &[u8], name: &str) -> bool {
    let mut payloads = Parser::new(0).parse_all(module).map_while(Result::ok);
    payloads.any(|payload| matches!(payload, Payload::CustomSection(one) if one.name() == name))
}

/// The module without its custom sections, apart from the program manifest. Bytes that are no
/// module stay as they are.
pub fn without_custom_sections(module: Vec<u8>) -> Vec<u8> {
    other_sections(&module).unwrap_or(module)
}

/// A module that has no manifest, with this one inside.
pub fn with_manifest(module: Vec<u8>, manifest: &[u8]) -> Vec<u8> {
    with_custom_section(module, MANIFEST_SECTION, manifest)
}

/// The module with one more section at its end.
pub fn with_custom_section(mut module: Vec<u8>, name: &str, data: &[u8]) -> Vec<u8> {
    let section = CustomSection {
        name: name.into(),
        data: data.into(),
    };
    section.append_to(&mut module);
    module
}

/// The bytes of a module in a range that wasmparser reports.
pub fn bytes_at(module: &[u8], range: Range<u64>) -> &[u8] {
    let place = |place: u64| usize::try_from(place).unwrap_or(usize::MAX);
    let bytes = module.get(place(range.start)..place(range.end));
    bytes.unwrap_or_default()
}

fn other_sections(module: &[u8]) -> Option<Vec<u8>> {
    let mut rest = Module::new();
    for payload in Parser::new(0).parse_all(module) {
        let payload = payload.ok()?;
        let is_dropped = match &payload {
            Payload::Version { encoding, .. } if *encoding != Encoding::Module => return None,
            Payload::CustomSection(section) => section.name() != MANIFEST_SECTION,
            _ => false,
        };
        if let Some((id, range)) = payload.as_section().filter(|_| !is_dropped) {
            let data = bytes_at(module, range);
            rest.section(&RawSection { id, data });
        }
    }
    Some(rest.finish())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_is_kept_but_custom_sections_without_a_manifest() {
        let module = |sections: &str| {
            let text = format!(
                r#"(module {sections}
                    (memory (export "memory") 1)
                    (func (export "_start") i32.const 0 i32.const 7 i32.store)
                    (data (i32.const 8) "text"))"#
            );
            wat::parse_str(text).unwrap()
        };
        let debug = r#"(@custom ".debug_info" "a long text") (@custom "producers" "x")"#;
        let manifest = r#"(@custom "manyhands" "{}")"#;
        let lean = without_custom_sections(module(&format!("{debug} {manifest}")));
        assert_eq!(lean, module(manifest));
        assert_eq!(with_manifest(module(""), b"{}"), lean);
        assert_eq!(without_custom_sections(lean.clone()), lean);
    }

    #[test]
    fn bytes_that_are_no_module_stay() {
        let component = b"\0asm\x0d\0\x01\0\0\x02\x01x".to_vec();
        for bytes in [
            b"text".to_vec(),
            b"\0asm\x01\0\0\0\x0a\xff".to_vec(),
            component,
        ] {
            assert_eq!(without_custom_sections(bytes.clone()), bytes);
        }
    }
}
