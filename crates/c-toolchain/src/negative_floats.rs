//! Makes a negative floating-point number wrap around when it is converted to an unsigned integer.
//!
//! C leaves the result open. On x86-64, gcc converts to a signed integer and keeps the low bits,
//! but WebAssembly gives 0. HMMER relies on the former (`biased_byteify`), and without it finds
//! nothing. clang has no flag for this, so we change its intermediate code, LLVM IR.

use super::debug_info::MODULE_START;

/// `trunc_sat` from `f32` and `f64` to unsigned `i32`, for single numbers and for vectors ("Binary
/// Format, Instructions" in the specification of WebAssembly).
const INSTRUCTIONS: [&[u8]; 4] = [b"\xfc\x01", b"\xfc\x03", b"\xfd\xf9\x01", b"\xfd\xfd\x01"];

/// Most objects cannot, and are compiled only once. Other bytes may look like such an instruction.
pub(super) fn may_convert(object: &[u8]) -> bool {
    let has = |wanted: &[u8]| object.windows(wanted.len()).any(|bytes| bytes == wanted);
    object.starts_with(MODULE_START) && INSTRUCTIONS.into_iter().any(has)
}

/// Takes IR that is not yet optimised.
pub(super) fn wrap(code: &str) -> String {
    let lines = code.split('\n');
    let lines = lines.map(|line| wrap_line(line).unwrap_or_else(|| line.to_owned()));
    lines.collect::<Vec<_>>().join("\n")
}

/// Such a line is `%5 = fptoui float %4 to i8`, perhaps with metadata after a comma.
fn wrap_line(line: &str) -> Option<String> {
    let (name, rest) = line.strip_prefix("  %")?.split_once(" = fptoui ")?;
    let (value, integer) = rest.split(',').next()?.rsplit_once(" to ")?;
    matches!(integer, "i8" | "i16" | "i32").then(|| {
        format!(
            "  %wide.{name} = fptosi {value} to i64\n  %{name} = trunc i64 %wide.{name} to {integer}"
        )
    })
}
