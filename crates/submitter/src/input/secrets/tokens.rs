//! Recognises access tokens by their form.

/// Prefixes that services give their tokens so that scanners find them, each with the length of its
/// shortest token. The last one is ours.
const PREFIXES: [(&str, usize); 12] = [
    ("gho_", 40),
    ("ghp_", 40),
    ("ghs_", 40),
    ("github_pat_", 80),
    ("glpat-", 26),
    ("hf_", 37),
    ("sk-ant-", 80),
    ("sk-proj-", 48),
    ("sk_live_", 32),
    ("xoxb-", 50),
    ("xoxp-", 50),
    ("mh_", 75),
];
/// Words and identifiers rarely have so many letters and digits in a row.
const GENERATED_CHARS: usize = 20;

/// Whether a text has the token of a well-known service.
pub(super) fn has_known_token(text: &str) -> bool {
    let mut words = text.split(|char: char| !char.is_ascii_alphanumeric() && !"-_".contains(char));
    words.any(|word| {
        let fits = |&(prefix, len): &(&str, usize)| word.len() >= len && word.starts_with(prefix);
        PREFIXES.iter().any(fits) && runs(word).any(is_varied)
    })
}

/// Whether a value has a long run of both letters and digits.
pub(super) fn looks_generated(value: &str) -> bool {
    runs(value).any(|run| {
        run.len() >= GENERATED_CHARS
            && run.contains(|char: char| char.is_ascii_digit())
            && run.contains(|char: char| char.is_ascii_alphabetic())
    })
}

fn runs(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| !char.is_ascii_alphanumeric())
}

/// False for the `xxxx` of manuals, and for the words of an identifier such as `hf_hub_download`.
fn is_varied(run: &str) -> bool {
    let seen = run.bytes().fold(0_u128, |seen, byte| seen | (1 << byte));
    run.len() >= 16 && seen.count_ones() >= 12
}
