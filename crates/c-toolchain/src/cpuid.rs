//! Replaces the x86 instruction `cpuid` in inline assembly. Tools that use SSE often ask for it this
//! way. The answer names what the runtime translates: SSE up to 4.2.

const KEYWORDS: [&str; 3] = ["__asm__", "__asm", "asm"];
/// Values of the registers, by their constraints. Leaf 0 has the highest leaf, and leaf 1 the
/// features (Intel's Software Developer's Manual, volume 2A, CPUID). All else is 0.
const ANSWERS: [(char, &str); 3] = [
    ('a', "__leaf == 0"),
    ('c', "__leaf == 1 ? 0x180201 : 0"),
    ('d', "__leaf == 1 ? 0x6000000 : 0"),
];

/// The files that the compiler's messages name, if it has refused inline assembly.
pub(super) fn suspects(messages: &str) -> Vec<&str> {
    // With `-fopenmp`, clang may leave the assembly to LLVM, which refuses it in other words.
    let is_refused = messages.contains(" in asm") || messages.contains(" for constraint '");
    let lines = messages.lines().filter(|_| is_refused);
    let places = lines.filter_map(|line| {
        let parts = line.split_once(": error: ");
        parts.or_else(|| line.split_once(": note: "))
    });
    // A place is FILE:LINE:COLUMN.
    let mut files: Vec<_> = places
        .filter_map(|(place, _)| place.rsplitn(3, ':').nth(2))
        .collect();
    files.sort_unstable();
    files.dedup();
    files
}

/// The source with plain C for each `cpuid`, and the same line numbers. `None` if it has none.
pub(super) fn replace(source: &str) -> Option<String> {
    let (mut replaced, mut copied) = (String::new(), 0);
    for (start, _) in source.match_indices(['_', 'a']) {
        let (before, text) = source.split_at_checked(start)?;
        if start < copied || before.ends_with(|last: char| last == '_' || last.is_alphanumeric()) {
            continue;
        }
        let Some((code, rest)) = statement(text) else {
            continue;
        };
        let old = text.strip_suffix(rest)?;
        // Within a macro, lines end with a backslash.
        let line_end = if old.contains("\\\n") { "\\\n" } else { "\n" };
        replaced.extend([before.get(copied..)?, &code]);
        replaced.push_str(&line_end.repeat(old.matches('\n').count()));
        copied = start + old.len();
    }
    (copied > 0).then_some(replaced + source.get(copied..)?)
}

/// If the text begins with assembly that runs `cpuid`, returns its replacement and the rest.
fn statement(text: &str) -> Option<(String, &str)> {
    let text = KEYWORDS.iter().find_map(|word| text.strip_prefix(word))?;
    let (qualifier, text) = text.split_once('(')?;
    let qualifier = qualifier.trim().trim_matches('_');
    let (inside, rest) =
        split_at_top(text, ')').filter(|_| matches!(qualifier, "" | "volatile"))?;
    let inside = inside.replace("\\\n", " ").replace('\n', " ");
    let (template, lists) = split_at_top(&inside, ':')?;
    // Other instructions may only save and restore ebx.
    let template = template.replace("\\n", ";").replace("\\t", " ");
    let instructions = template.split([';', '"']).map(str::trim);
    let mut others = instructions.filter(|one| !one.is_empty() && *one != "cpuid");
    if !template.contains("cpuid") || !others.all(|one| one.contains("bx")) {
        return None;
    }
    let (outputs, lists) = split_at_top(lists, ':').unwrap_or((lists, ""));
    let inputs = split_at_top(lists, ':').map_or(lists, |(inputs, _)| inputs);
    let (outputs, inputs) = (operands(outputs)?, operands(inputs)?);
    let is_leaf = |(constraint, _): &&(&str, &str)| matches!(*constraint, "a" | "+a" | "0");
    let (_, leaf) = inputs.iter().chain(&outputs).find(is_leaf)?;
    let assignments = outputs.iter().map(|(constraint, place)| {
        let answer = ANSWERS.iter().find(|(name, _)| constraint.ends_with(*name));
        let answer = answer.map_or("0", |(_, answer)| answer);
        ["(", place, ") = ", answer, "; "].concat()
    });
    let assignments: String = assignments.collect();
    let code = format!("do {{ unsigned __leaf = ({leaf}); {assignments}}} while (0)");
    Some((code, rest))
}

/// Reads `"=a" (x), "=b" (y)` as constraints and expressions.
fn operands(mut list: &str) -> Option<Vec<(&str, &str)>> {
    let mut operands = Vec::new();
    while let Some((_, rest)) = list.split_once('"') {
        let (constraint, rest) = rest.split_once('"')?;
        let (expression, rest) = split_at_top(rest.split_once('(')?.1, ')')?;
        operands.push((constraint, expression));
        list = rest;
    }
    Some(operands)
}

/// Splits at the first `separator` outside parentheses and strings.
fn split_at_top(text: &str, separator: char) -> Option<(&str, &str)> {
    let (mut depth, mut is_quoted) = (0_i32, false);
    for (index, letter) in text.char_indices() {
        match letter {
            '"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            _ if letter == separator && depth == 0 => {
                return Some((text.get(..index)?, text.get(index + 1..)?));
            }
            '(' => depth += 1,
            ')' => depth -= 1,
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpuid_becomes_assignments_and_the_lines_keep_their_numbers() {
        let source = "#define ID(n, r) asm volatile (\"xchg %%ebx, %1\\n\\t\" \"cpuid\" \\\n\
            : \"=a\" (r[0]), \"=r\" (*(r + 1)), \"=d\" (r[3]) : \"0\" (n) : \"ecx\")\nint wasm();";
        let expected = "#define ID(n, r) do { unsigned __leaf = (n); (r[0]) = __leaf == 0; \
            (*(r + 1)) = 0; (r[3]) = __leaf == 1 ? 0x6000000 : 0; } while (0)\\\n\nint wasm();";
        assert_eq!(replace(source).as_deref(), Some(expected));
    }

    #[test]
    fn other_assembly_stays() {
        for source in [
            r#"int f(void) __asm__("cpuid");"#,
            r#"asm("rdtsc" : "=a" (low), "=d" (high));"#,
            r#"asm("cpuid; rdtsc" : "=a" (low), "=d" (high) : "a" (0));"#,
            r#"wasm("cpuid" : "+a" (leaf));"#,
        ] {
            assert_eq!(replace(source), None, "{source}");
        }
    }

    #[test]
    fn the_file_of_a_macro_is_a_suspect_too() {
        let messages = "a.c:3:5: error: invalid output constraint '=a' in asm\n\
            ./b c.h:1:9: note: expanded from macro 'ID'\n1 error generated.";
        assert_eq!(suspects(messages), ["./b c.h", "a.c"]);
        let late = "a.c:2:38: error: couldn't allocate output register for constraint 'a'";
        assert_eq!(suspects(late), ["a.c"]);
        assert!(suspects("a.c:3:5: error: expected ';'").is_empty());
    }
}
