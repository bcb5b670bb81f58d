//! Finds the `import` statements in Python source, by the rules of "Lexical analysis" in the
//! Python Language Reference. The source may be invalid, for example while it is being typed.

use std::iter::Peekable;

/// One imported name. `import a.b, c` and `from a import b, c` have two each.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Import {
    /// A relative one begins with dots.
    pub module: String,
    /// The name or `*` after `from MODULE import`.
    pub member: Option<String>,
}

/// An open part of a string literal. Strings can be nested inside an f-string (PEP 701).
#[derive(Debug, Clone, Copy)]
enum Literal {
    Text {
        quote: &'static str,
        has_fields: bool,
    },
    /// The expression of a replacement field.
    Field,
    /// Brackets inside such an expression.
    Brackets,
    /// The part of a field after its colon.
    FormatSpec,
}

/// All imports, including those inside functions and conditions.
pub fn imports(source: &str) -> Vec<Import> {
    let code = without_strings(source);
    let (mut tokens, mut found) = (tokens(&code).peekable(), Vec::new());
    while let Some(token) = tokens.next() {
        if token == "import" {
            let modules = name_list(&mut tokens).into_iter();
            found.extend(modules.map(|module| Import {
                module,
                member: None,
            }));
        } else if token == "from" {
            let module = dotted_name(&mut tokens);
            // `from` also follows `yield` and `raise`.
            if tokens.next_if_eq(&"import").is_some() {
                found.extend(name_list(&mut tokens).into_iter().map(|name| Import {
                    module: module.clone(),
                    member: Some(name),
                }));
            }
        }
    }
    found
}

/// Empties the strings, removes the comments, and joins lines that end with a backslash.
fn without_strings(source: &str) -> String {
    let source = source.replace("\r\n", "\n").replace('\r', "\n");
    let mut rest = source.trim_start_matches('\u{feff}');
    let (mut code, mut open) = (String::new(), Vec::new());
    while !rest.is_empty() {
        let is_code = open.is_empty();
        let piece;
        (piece, rest) = rest.split_at(advance(rest, &mut open));
        match piece {
            _ if !is_code || piece.starts_with('#') => {}
            _ if !open.is_empty() => code.push_str("''"),
            "\\\n" => code.push(' '),
            _ => code.push_str(piece),
        }
    }
    code
}

/// Returns the length of the next piece of source, and opens or closes literals for it.
fn advance(rest: &str, open: &mut Vec<Literal>) -> usize {
    let token = first_token(rest);
    match (open.last().copied(), rest.as_bytes()) {
        (Some(Literal::Text { quote, has_fields }), bytes) => match bytes {
            // Raw strings do not end at an escaped quote either.
            [b'\\', b'\\' | b'\'' | b'"' | b'\n', ..] | [b'{', b'{', ..] => return 2,
            [b'{', ..] if has_fields => open.push(Literal::Field),
            _ if rest.starts_with(quote) => {
                open.pop();
                return quote.len();
            }
            // The closing quote is missing.
            [b'\n', ..] if quote.len() == 1 => {
                open.pop();
                return 0;
            }
            _ => {}
        },
        (Some(Literal::FormatSpec), [b'{', ..]) => open.push(Literal::Field),
        (Some(_), [b'}', ..]) | (Some(Literal::Brackets), [b')' | b']', ..]) => {
            open.pop();
        }
        (Some(Literal::FormatSpec), _) => {}
        (Some(_), [b'(' | b'[' | b'{', ..]) => open.push(Literal::Brackets),
        (Some(Literal::Field), [b':', ..]) => {
            open.pop();
            open.push(Literal::FormatSpec);
        }
        (_, [b'#', ..]) => return rest.find('\n').unwrap_or(rest.len()),
        (_, [b'\\', b'\n', ..]) => return 2,
        _ => {
            let mut prefixes = ["f", "fr", "rf", "t", "tr", "rt"].into_iter();
            let has_fields = prefixes.any(|prefix| token.eq_ignore_ascii_case(prefix));
            let (prefix, after) = rest.split_at(if has_fields { token.len() } else { 0 });
            let mut quotes = ["'''", "\"\"\"", "'", "\""].into_iter();
            if let Some(quote) = quotes.find(|quote| after.starts_with(quote)) {
                open.push(Literal::Text { quote, has_fields });
                return prefix.len() + quote.len();
            }
        }
    }
    token.len()
}

/// Words and single characters, including line feeds.
fn tokens(mut code: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        code = code.trim_start_matches([' ', '\t', '\x0c']);
        let token = first_token(code);
        code = code.strip_prefix(token)?;
        (!token.is_empty()).then_some(token)
    })
}

fn first_token(text: &str) -> &str {
    let end = text.find(|char| !is_in_word(char));
    text.split_at(end.map_or(text.len(), |end| end.max(1))).0
}

/// Outside strings and comments, only names can have characters beyond ASCII.
fn is_in_word(char: char) -> bool {
    char.is_ascii_alphanumeric() || char == '_' || !char.is_ascii()
}

fn is_name(token: &str) -> bool {
    token.starts_with(is_in_word) && !["from", "import"].contains(&token)
}

/// Reads the names after `import`, without their aliases.
fn name_list<'a>(tokens: &mut Peekable<impl Iterator<Item = &'a str>>) -> Vec<String> {
    if let Some(all) = tokens.next_if_eq(&"*") {
        return vec![all.to_owned()];
    }
    let in_brackets = tokens.next_if_eq(&"(").is_some();
    let mut names = Vec::new();
    loop {
        while in_brackets && tokens.next_if_eq(&"\n").is_some() {}
        names.extend(Some(dotted_name(tokens)).filter(|name| !name.is_empty()));
        let is_in_alias = |token: &&str| is_name(token) || (in_brackets && *token == "\n");
        while tokens.next_if(is_in_alias).is_some() {}
        if tokens.next_if_eq(&",").is_none() {
            return names;
        }
    }
}

fn dotted_name<'a>(tokens: &mut Peekable<impl Iterator<Item = &'a str>>) -> String {
    let mut name = String::new();
    while let Some(token) =
        tokens.next_if(|token| *token == "." || (is_name(token) && !name.ends_with(is_in_word)))
    {
        name.push_str(token);
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(source: &str) -> String {
        let names = imports(source).into_iter().map(|one| match one.member {
            Some(member) => format!("{}:{member}", one.module),
            None => one.module,
        });
        names.collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn strings_and_comments_import_nothing_and_hide_no_import() {
        for line in [
            r#""""To do: import settings from a file.""""#,
            "'''\nimport settings\n\\'''\nfrom settings import key'''",
            "'a\\\r\nimport settings'",
            r"r'\'; import settings', '\\', b'{', '#'",
            "# it's: import settings \\",
            r#"f"{a["; import settings"]:'>{b["}"]}} {{ import settings""#,
            r"Rt'\{'import settings'} {a:#x} { {1: '}'}[1] } \N{DIGIT ONE}'",
            "f'''{a # import settings }'''\n}'''",
            "a if'{'else b",
            "'never closed; import settings",
        ] {
            assert_eq!(found(&format!("{line}\nimport real")), "real", "{line}");
        }
    }

    #[test]
    fn an_import_is_found_however_it_is_laid_out() {
        for (source, expected) in [
            ("import math, \\\n    model", "math model"),
            ("from a \\\r\n import b\rimport c", "a:b c"),
            ("\u{feff}import\ta . b as c,模型", "a.b 模型"),
            ("from a import(\n b\n as c, # d\n e,\n)\nf, g", "a:b a:e"),
            ("from.import a;from ...b import*", ".:a ...b:*"),
            ("if a == '#': import b; reimport, c", "b"),
            ("raise a from b\nimport c", "c"),
        ] {
            assert_eq!(found(source), expected, "{source}");
        }
    }
}
