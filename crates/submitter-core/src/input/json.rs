//! Recognises JSON by the beginning of a file, so that it is not read as CSV or as JSON Lines.

use serde::de::IgnoredAny;
use shared::text::json::{array_items, object_fields};

/// Whether a file is one JSON object or array, or has one on each line. A title such as `[2025]`
/// above a table is neither.
pub(super) fn is_json(head: &[u8]) -> bool {
    let head = head.trim_ascii_start();
    let opens = |text: &[u8]| matches!(text, [b'{' | b'[', ..]);
    let is_object = head.starts_with(b"{") && !head.starts_with(b"{}");
    opens(head)
        && after_first_value(head).is_some_and(|rest| is_object || rest.is_empty() || opens(rest))
}

/// Lines with one JSON string or number each are valid CSV too, so only the file's name tells.
pub(super) fn is_named_json_lines(name: &str, head: &[u8]) -> bool {
    let name = name.to_ascii_lowercase();
    // The last ending may be that of a compressed file, or show that the file was converted.
    let endings = name.rsplit('.').take(name.matches('.').count().min(2));
    let mut endings = endings.take_while(|ending| !matches!(*ending, "csv" | "tsv"));
    let first_line = head.split(|byte| *byte == b'\n').next().unwrap_or_default();
    endings.any(|ending| matches!(ending, "jsonl" | "ndjson"))
        && serde_json::from_slice::<IgnoredAny>(first_line).is_ok()
}

/// Whether a file is one JSON array, of objects or on several lines. `[1,2]` may be JSON Lines.
pub(super) fn is_array(head: &[u8]) -> bool {
    let head = head.trim_ascii();
    let has_objects = |items: &[u8]| items.trim_ascii_start().starts_with(b"{");
    (head.get(1..).is_some_and(has_objects) || head.contains(&b'\n')) && is_one_array(head)
}

fn is_one_array(head: &[u8]) -> bool {
    head.starts_with(b"[")
        && after_first_value(&with_finite_numbers(head)).is_some_and(<[u8]>::is_empty)
}

/// Replaces the `NaN` and the infinities that our results and Python write. Within a string, that
/// changes nothing about the syntax.
fn with_finite_numbers(head: &[u8]) -> Vec<u8> {
    let text = String::from_utf8_lossy(head);
    // The head may end within such a word.
    let text = text.trim_end_matches(|char: char| char.is_ascii_alphabetic());
    text.replace("NaN", "0").replace("Infinity", "0").into()
}

/// Whether a file is one JSON array, on several lines or in a file named `.json`. Otherwise it may
/// be JSON Lines with one value.
pub(super) fn is_whole_array(name: &str, head: &[u8]) -> bool {
    let mut endings = name.split('.').skip(1);
    let is_named_json = endings.any(|ending| ending.eq_ignore_ascii_case("json"));
    let head = head.trim_ascii();
    (is_named_json || head.contains(&b'\n')) && is_one_array(head)
}

/// Empty if the value continues beyond `head`, and `None` if it is not JSON.
fn after_first_value(head: &[u8]) -> Option<&[u8]> {
    let mut values = serde_json::Deserializer::from_slice(head).into_iter::<IgnoredAny>();
    let len = match values.next()? {
        Ok(_) => values.byte_offset(),
        Err(error) if error.is_eof() => head.len(),
        // These also accept the `NaN` that Python writes.
        Err(_) => {
            let line = str::from_utf8(head.split(|byte| *byte == b'\n').next()?).ok()?;
            (object_fields(line).is_some() || array_items(line).is_some()).then_some(line.len())?
        }
    };
    head.get(len..).map(<[u8]>::trim_ascii_start)
}
