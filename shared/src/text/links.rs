//! Finds web addresses in plain text, so that a page can make them links.

/// A piece of a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Piece<'a> {
    Text(&'a str),
    /// An address that begins with `http://` or `https://`.
    Link(&'a str),
}

/// Cuts a text into pieces, which together are the whole text. An address has only ASCII characters,
/// so its letters cannot pass for those of another site.
pub fn pieces(text: &str) -> Vec<Piece<'_>> {
    let mut pieces = Vec::new();
    let mut plain_from = 0;
    for (start, _) in text.match_indices("http") {
        if start < plain_from {
            continue;
        }
        let Some(address) = text.get(start..).and_then(address_at_start) else {
            continue;
        };
        pieces.extend(text.get(plain_from..start).map(Piece::Text));
        pieces.push(Piece::Link(address));
        plain_from = start.saturating_add(address.len());
    }
    pieces.extend(text.get(plain_from..).map(Piece::Text));
    pieces.retain(|piece| *piece != Piece::Text(""));
    pieces
}

fn address_at_start(text: &str) -> Option<&str> {
    let ends_address = |one: char| !one.is_ascii_graphic() || "<>\"\\".contains(one);
    let mut address = text.split(ends_address).next()?;
    // Punctuation belongs to the sentence, and so does a parenthesis that was opened before.
    loop {
        address = address.trim_end_matches(['.', ',', ';', ':', '!', '?', '\'']);
        let is_unopened = address.matches(')').count() > address.matches('(').count();
        match address.strip_suffix(')').filter(|_| is_unopened) {
            Some(shorter) => address = shorter,
            None => break,
        }
    }
    let rest = address.strip_prefix("https://");
    let rest = rest.or_else(|| address.strip_prefix("http://"))?;
    let host = rest.split(['/', '?', '#']).next()?;
    // `https://bank.example@other.example` leads to the second host.
    (!host.is_empty() && !host.contains('@')).then_some(address)
}

#[cfg(test)]
mod tests {
    use super::Piece::{Link, Text};
    use super::pieces;

    #[test]
    fn an_address_ends_before_the_punctuation_of_its_sentence() {
        let map = "https://example.org/Owl_(bird)?from=http://a.example";
        assert_eq!(
            pieces(&format!("See (also {map}). 见http://b.example。")),
            [
                Text("See (also "),
                Link(map),
                Text("). 见"),
                Link("http://b.example"),
                Text("。")
            ]
        );
    }

    #[test]
    fn other_schemes_and_disguised_hosts_stay_text() {
        for text in [
            "javascript:alert(1)",
            "httpx://example.org",
            "https://",
            "https://bank.example@other.example/",
        ] {
            assert_eq!(pieces(text), [Text(text)]);
        }
    }
}
