//! The debug information of a linked module. DWARF is removed, but the names of functions stay,
//! because crashes are reported with them. zig keeps both or neither, even with `--strip-debug`.

/// Magic number and version of a module.
pub(super) const MODULE_START: &[u8] = b"\0asm\x01\0\0\0";
const CUSTOM_SECTION: u8 = 0;

/// The module without its DWARF sections. `None` if it is no module.
pub(super) fn remove(module: &[u8]) -> Option<Vec<u8>> {
    take_sections(module, ".debug_").map(|(kept, _)| kept)
}

/// The module without the custom sections whose names begin with `prefix`, and their contents.
pub(super) fn take_sections<'a>(
    module: &'a [u8],
    prefix: &str,
) -> Option<(Vec<u8>, Vec<&'a [u8]>)> {
    let mut rest = module.strip_prefix(MODULE_START)?;
    let (mut kept, mut taken) = (MODULE_START.to_vec(), Vec::new());
    while let Some((id, sized)) = rest.split_first() {
        let (content, after) = split_sized(sized)?;
        if *id == CUSTOM_SECTION && split_sized(content)?.0.starts_with(prefix.as_bytes()) {
            taken.push(split_sized(content)?.1);
        } else {
            kept.extend(rest.get(..rest.len() - after.len())?);
        }
        rest = after;
    }
    Some((kept, taken))
}

/// Functions that the module calls with the wrong types. wasm-ld replaces such a call with one of a
/// function that traps and has a special name. Its warning is easily missed in a long build.
pub(super) fn mismatched_functions(module: &[u8]) -> Vec<String> {
    const MARK: &[u8] = b"signature_mismatch:";
    // A name follows its length, which is one byte for all but very long names.
    let name_at = |start: usize| {
        module.get(start + 1..)?.starts_with(MARK).then_some(())?;
        let name = split_sized(module.get(start..)?)?.0.strip_prefix(MARK)?;
        Some(String::from_utf8_lossy(name).into_owned())
    };
    (0..module.len()).filter_map(name_at).collect()
}

/// Reads a length in LEB128. Returns that many bytes, and the bytes after them.
fn split_sized(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let last = bytes.iter().take(5).position(|byte| *byte < 0x80)?;
    let (digits, rest) = bytes.split_at(last + 1);
    let digits = digits.iter().rev().map(|digit| usize::from(digit & 0x7f));
    rest.split_at_checked(digits.fold(0, |length, digit| length << 7 | digit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dwarf_is_removed_and_names_are_kept() {
        let module = |custom: &str| wat::parse_str(format!("(module {custom} (func $solve))"));
        let dwarf = format!(r#"(@custom ".debug_info" "{}")"#, "x".repeat(300));
        assert_eq!(remove(&module(&dwarf).unwrap()), module("").ok());
        assert_eq!(remove(b"\x7fELF"), None);
    }
}
