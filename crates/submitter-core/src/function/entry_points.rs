//! Finds out from a script's text which of its functions the program will call. Only a run can tell
//! for certain: if this is wrong, the program fails and says what to rename.

const FOR_LINES: [&str; 3] = ["map", "mapLines", "map_lines"];
const FOR_ROWS: [&str; 4] = ["mapRow", "mapRows", "map_row", "map_rows"];
const FOR_VALUES: [&str; 4] = ["mapValue", "mapBatch", "map_value", "map_batch"];

/// Whether a script has a function for rows and none for lines, which would come first.
pub(super) fn reads_rows(script: &str) -> bool {
    let lines = code_lines(script);
    lines
        .clone()
        .any(|line| has_name(line, &FOR_ROWS, |_, _| true))
        && !lines.clone().any(is_for_lines)
}

/// Whether a script has a function on values and none on text. Scripts of earlier releases may have
/// a helper that is named like the former.
pub(super) fn gets_values(script: &str) -> bool {
    let lines = script.lines().map(without_comments);
    let is_no_method =
        |before: &str, _: &str| !before.ends_with('.') || before.ends_with("exports.");
    let has_exports = script.contains("export");
    let defines = |before: &str, after: &str| {
        defines_surely(before, after) || (has_exports && is_member(before, after))
    };
    let is_for_text = |line: &str| {
        has_name(line, &FOR_LINES, defines)
            || has_name(line, &FOR_ROWS, defines)
            || is_unnamed_map(line)
    };
    lines
        .clone()
        .any(|line| has_name(line, &FOR_VALUES, is_no_method))
        && !lines.clone().any(is_for_text)
}

/// Good enough for names: it also cuts a string that has such signs after a space.
fn without_comments(line: &str) -> &str {
    let code = match line.trim_start().strip_prefix("/*") {
        Some(comment) => comment.split_once("*/").map_or("", |(_, code)| code),
        None if line.trim_start().starts_with(['#', '/', '*']) => "",
        None => line,
    };
    let ends = [" //", " #"].into_iter().filter_map(|sign| code.find(sign));
    code.split_at(ends.min().unwrap_or(code.len())).0
}

/// Like [`defines_function`], but `const map = build()` is taken for data.
fn defines_surely(before: &str, after: &str) -> bool {
    let is_function = |value: &str| {
        let is_name = value.trim_end_matches([';', ' ']).chars().all(is_letter);
        begins_function(value) || (is_name && before.ends_with("exports."))
    };
    defines_function(before, "")
        || after
            .strip_prefix('=')
            .is_some_and(|value| is_function(value.trim_start()))
}

fn begins_function(code: &str) -> bool {
    let after_word = code.trim_start_matches(is_letter);
    let (word, _) = code.split_at(code.len() - after_word.len());
    matches!(word, "function" | "async" | "lambda")
        || after_word.trim_start().starts_with("=>")
        || (code.starts_with('(') && code.contains("=>"))
}

/// Whether the name between these texts is a method or a field of an object.
fn is_member(before: &str, after: &str) -> bool {
    let begins_member =
        before.trim().is_empty() || before.ends_with(['{', ',']) || before.ends_with("async");
    begins_member && (after.starts_with(':') || (after.starts_with('(') && after.contains('{')))
}

/// Whether a line begins a function that counts as `map`: a default export or a last expression.
fn is_unnamed_map(line: &str) -> bool {
    let exported = line.strip_prefix("export default");
    let Some(value) = exported.or_else(|| line.strip_prefix("module.exports =")) else {
        let is_declaration = line.starts_with("function") || line.starts_with("async function");
        return !is_declaration && begins_function(line);
    };
    let (head, _) = value.split_at(value.find(['(', '=']).unwrap_or(value.len()));
    !value.trim_start().starts_with('{') && !has_name(head, &FOR_VALUES, |_, _| true)
}

fn code_lines(script: &str) -> impl Iterator<Item = &str> + Clone {
    let is_comment = |line: &&str| line.trim_start().starts_with(['#', '/', '*']);
    script.lines().filter(move |line| !is_comment(line))
}

/// Whether a line defines a function for lines, with a name or without.
fn is_for_lines(line: &str) -> bool {
    let after_word = line.trim_start_matches(is_letter).trim_start();
    let is_arrow = line.starts_with(is_letter) && after_word.starts_with("=>");
    let is_default = line.starts_with("export default") && line.contains("=>");
    is_arrow || is_default || line.starts_with('(') || has_name(line, &FOR_LINES, defines_function)
}

/// Whether a line has one of these words, at a place where `is_meant` accepts the text before and
/// after it.
fn has_name(line: &str, names: &[&str], is_meant: impl Fn(&str, &str) -> bool) -> bool {
    let mut places = names.iter().flat_map(|name| line.match_indices(name));
    places.any(|(at, name)| {
        let (before, rest) = line.split_at(at);
        let (_, after) = rest.split_at(name.len());
        let is_word = !before.ends_with(is_letter) && !after.starts_with(is_letter);
        is_word && is_meant(before.trim_end_matches([' ', '*']), after.trim_start())
    })
}

fn is_letter(char: char) -> bool {
    char.is_alphanumeric() || char == '_'
}

/// Whether the name between these texts is given to a function.
fn defines_function(before: &str, after: &str) -> bool {
    let value = after.strip_prefix('=').map(str::trim_start);
    ["function", "def", " as"]
        .iter()
        .any(|word| before.ends_with(word))
        || value.is_some_and(|value| {
            !value.starts_with(['{', '[', '=', '>']) && !value.starts_with("new ")
        })
}

#[cfg(test)]
mod tests {
    use super::gets_values;

    #[test]
    fn a_script_gets_values_unless_it_has_a_function_on_text() {
        for script in [
            "const mapValue = (row) => row;",
            "export function* mapBatch(rows) {\n  const map = build(rows);\n}",
            "exports.mapValue = (row) => row.items.map(String);",
            "function mapValue(n) {}\nexport default { mapValue };",
            "def map_value(n):\n    return list(map(int, n))",
            "const map = Object.fromEntries([]);\nconst mapValue = (x) => x; // was mapRow",
            "export default async function mapValue(n) {}",
        ] {
            assert!(gets_values(script), "{script}");
        }
        for script in [
            "function mapValue(x) {}\nfunction map(line) { return mapValue(line); }",
            "def map_value(x):\n    pass\ndef map_row(row):\n    pass",
            "const mapValue = (x) => x;\nline => mapValue(line)",
            "const mapValue = (x) => x;\nexport default function (line) { return mapValue(line) }",
            "const mapValue = (x) => x;\nmodule.exports = (line) => mapValue(line)",
            "const mapValue = (x) => x;\nmodule.exports = {\n  mapRow(row) { return 1 }\n}",
            "const mapValue = (x) => x;\nmodule.exports = { map: other }",
            "const mapValue = (x) => x;\n/** Main. */ function map(line) {}",
            "// mapValue\nlambda = library.mapValue",
        ] {
            assert!(!gets_values(script), "{script}");
        }
    }
}
