//! Plain text: finds and replaces characters in text from others that are invisible or reorder the
//! text around them.

/// First and last character of each range that is not plain: control characters, characters that
/// reorder the text around them (embeddings, overrides and isolates of UAX #9), and characters
/// without width.
const HIDDEN: [(char, char); 7] = [
    ('\0', '\u{1F}'),
    ('\u{7F}', '\u{9F}'),
    ('\u{180E}', '\u{180E}'),
    ('\u{200B}', '\u{200B}'),
    ('\u{2028}', '\u{202E}'),
    ('\u{2060}', '\u{2069}'),
    ('\u{FEFF}', '\u{FEFF}'),
];

/// Whether a character is allowed in titles, reasons and names, and may be sent to a terminal.
///
/// Joiners (U+200C, U+200D) and the marks U+200E and U+200F are allowed, because Persian, Indic
/// scripts, Hebrew and emoji need them.
pub fn is_plain(character: char) -> bool {
    !HIDDEN
        .iter()
        .any(|(first, last)| (*first..=*last).contains(&character))
}

/// Regular expression (ECMA 262) for plain text. With `needs_words`, the text must not be blank.
pub fn pattern(needs_words: bool) -> String {
    let ranges = HIDDEN.iter().map(|(first, last)| {
        let escaped = |character: &char| format!("\\u{:04x}", u32::from(*character));
        if first == last {
            escaped(first)
        } else {
            format!("{}-{}", escaped(first), escaped(last))
        }
    });
    let hidden: String = ranges.collect();
    if needs_words {
        format!("^[^{hidden}]*[^\\s{hidden}][^{hidden}]*$")
    } else {
        format!("^[^{hidden}]*$")
    }
}

/// Finds the first character that is not [plain](is_plain) and returns it in the form `U+202E`.
pub fn hidden_in(text: &str) -> Option<String> {
    let hidden = text.chars().find(|character| !is_plain(*character));
    hidden.map(|character| format!("U+{:04X}", u32::from(character)))
}

/// Like [`hidden_in`], but allows line feeds and tabs.
pub fn hidden_in_lines(text: &str) -> Option<String> {
    text.split(['\n', '\t']).find_map(hidden_in)
}

/// Replaces every character that is not [plain](is_plain) with U+FFFD.
pub fn plain(text: &str) -> String {
    replace_hidden(text, &[])
}

/// Like [`plain`], but keeps line feeds and tabs.
pub fn plain_lines(text: &str) -> String {
    replace_hidden(text, &['\n', '\t'])
}

fn replace_hidden(text: &str, kept: &[char]) -> String {
    let keep = |character: &char| is_plain(*character) || kept.contains(character);
    let shown = text.chars().map(|character| {
        if keep(&character) {
            character
        } else {
            char::REPLACEMENT_CHARACTER
        }
    });
    shown.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_hides_or_reorders_text_is_not_plain() {
        for hidden in [
            '\u{1b}', '\n', '\u{7f}', '\u{9b}', '\u{200b}', '\u{202a}', '\u{202e}', '\u{2066}',
            '\u{2069}', '\u{2060}', '\u{feff}',
        ] {
            assert!(!is_plain(hidden), "{hidden:?}");
        }
        assert_eq!(hidden_in("gnp.\u{202e}exe"), Some("U+202E".to_owned()));
    }

    #[test]
    fn lines_may_have_line_feeds_and_tabs_and_no_other_hidden_character() {
        assert_eq!(hidden_in_lines("a\n\n\tb"), None);
        assert_eq!(hidden_in_lines("a\nb\rc"), Some("U+000D".to_owned()));
    }

    #[test]
    fn a_pattern_excludes_what_is_not_plain() {
        let hidden = r"\u0000-\u001f\u007f-\u009f\u180e\u200b\u2028-\u202e\u2060-\u2069\ufeff";
        assert_eq!(pattern(false), format!("^[^{hidden}]*$"));
        let words = format!(r"^[^{hidden}]*[^\s{hidden}][^{hidden}]*$");
        assert_eq!(pattern(true), words);
        let mut all = char::MIN..=char::MAX;
        assert!(all.all(|character| !character.is_control() || !is_plain(character)));
    }

    #[test]
    fn what_scripts_and_emoji_need_is_plain() {
        for text in [
            "naïve",
            "می\u{200c}خواهم",
            "👩\u{200d}💻",
            "שלום\u{200f}!",
            "众手",
            "e\u{301}",
        ] {
            assert_eq!(hidden_in(text), None, "{text}");
            assert_eq!(plain(text), text);
        }
    }

    #[test]
    fn text_from_elsewhere_cannot_command_the_terminal() {
        assert_eq!(plain("a\x1b[31mb\nc"), "a\u{fffd}[31mb\u{fffd}c");
        assert_eq!(plain_lines("a\n\tb\r\x07"), "a\n\tb\u{fffd}\u{fffd}");
        assert_eq!(plain("a\u{202e}b"), "a\u{fffd}b");
    }
}
