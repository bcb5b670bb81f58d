//! Divides English and Chinese text into the terms of the search.
//!
//! Chinese has no spaces. The index takes each character for a word, and a query looks for each
//! pair of neighbouring characters as a phrase, because most Chinese words have two.

/// An invisible character that FTS5 takes for a space.
pub(super) const WORD_BREAK: char = '\u{200b}';

/// Words of a question that say nothing about its subject.
const FILLERS: &str = "a an are can do does how i is it my of should the to what why";
const CHINESE_FILLERS: [&str; 7] = ["为什么", "什么", "怎么", "怎样", "如何", "可以", "吗"];

pub(super) fn is_chinese(sign: char) -> bool {
    ('\u{4e00}'..='\u{9fff}').contains(&sign)
}

/// The text as the index needs it.
pub(super) fn with_word_breaks(text: &str) -> String {
    let mut broken = String::new();
    for sign in text.chars() {
        if is_chinese(sign) {
            broken.extend([WORD_BREAK, sign, WORD_BREAK]);
        } else {
            broken.push(sign);
        }
    }
    broken
}

/// The terms of a query, each quoted so that none is an operator of FTS5.
pub(super) fn terms(query: &str) -> Vec<String> {
    let mut query = query.to_lowercase();
    for filler in CHINESE_FILLERS {
        query = query.replace(filler, " ");
    }

    let is_filler = |word: &str| FILLERS.split(' ').any(|filler| filler == word);
    let words = query
        .split(|sign: char| !sign.is_alphanumeric() || is_chinese(sign))
        .filter(|word| !word.is_empty() && !is_filler(word))
        .map(|word| format!("\"{word}\""));
    let phrases = query.split(|sign| !is_chinese(sign)).flat_map(pairs);
    words.chain(phrases).collect()
}

/// The phrases for a run of Chinese characters.
fn pairs(run: &str) -> Vec<String> {
    let signs: Vec<char> = run.chars().collect();
    if let [only] = signs.as_slice() {
        return vec![format!("\"{only}\"")];
    }
    let pairs = signs.array_windows();
    pairs
        .map(|[first, second]| format!("\"{first} {second}\""))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::terms;

    #[test]
    fn chinese_is_searched_in_pairs_of_characters_beside_other_words() {
        let terms = terms("如何在Windows上保存密钥？");
        assert_eq!(
            terms.join(","),
            r#""windows","在","上 保","保 存","存 密","密 钥""#
        );
    }
}
