//! The debug information of a linked module. DWARF is removed, but the names of functions stay,
//! because crashes are reported with them. zig keeps both or neither, even with `--strip-debug`.

use shared::guest::crash::FunctionNames;
use wasmparser::{Parser, Payload};

/// Magic number and version of a module.
pub(super) const MODULE_START: &[u8] = b"\0asm\x01\0\0\0";

/// The module without its DWARF sections. `None` if it is no module.
pub(super) fn remove(module: &[u8]) -> Option<Vec<u8>> {
    take_sections(module, ".debug_").map(|(kept, _)| kept)
}

/// The module without the custom sections whose names begin with `prefix`, and their contents.
pub(super) fn take_sections<'a>(
    module: &'a [u8],
    prefix: &str,
) -> Option<(Vec<u8>, Vec<&'a [u8]>)> {
    let (mut kept, mut taken) = (MODULE_START.to_vec(), Vec::new());
    let mut start = kept.len();
    for payload in Parser::new(0).parse_all(module) {
        let payload = payload.ok()?;
        if let Some((_, range)) = payload.as_section() {
            let end = usize::try_from(range.end).ok()?;
            match payload {
                Payload::CustomSection(it) if it.name().starts_with(prefix) => {
                    taken.push(it.data());
                }
                // Copied with its header, because a length has several encodings.
                _ => kept.extend(module.get(start..end)?),
            }
            start = end;
        }
    }
    Some((kept, taken))
}

/// Functions that the module calls with the wrong types. wasm-ld replaces such a call with one of a
/// function that traps and has a special name. Its warning is easily missed in a long build.
pub fn mismatched_functions(module: &[u8]) -> Vec<&str> {
    let names = FunctionNames::read(module);
    let marked = names
        .all()
        .map(|name| name.strip_prefix("signature_mismatch:"));
    marked.flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dwarf_is_removed_and_names_are_kept() {
        let module = |custom: &str| wat::parse_str(format!("(module {custom} (func $solve))"));
        let dwarf = format!(r#"(@custom ".debug_info" "{}")"#, "x".repeat(300));
        assert_eq!(remove(&module(&dwarf).unwrap()), module("").ok());
        // One type section without types, whose length is padded.
        let padded = [MODULE_START, b"\x01\x81\x80\x80\x80\0\0"].concat();
        assert_eq!(remove(&padded), Some(padded));
        assert_eq!(remove(b"\x7fELF"), None);
    }
}
