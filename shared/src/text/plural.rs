//! Numbers with an English noun, for messages of the command line.

use std::fmt::Display;

/// `1 task`, `2 tasks`, `0 entries`. The plural of `noun` must be regular.
pub fn counted<N: Copy + Display + PartialEq + From<u8>>(number: N, noun: &str) -> String {
    let is_consonant = |letter: char| !"aeiou".contains(letter);
    match noun.strip_suffix('y') {
        _ if number == N::from(1) => format!("1 {noun}"),
        Some(stem) if stem.ends_with(is_consonant) => format!("{number} {stem}ies"),
        _ => format!("{number} {noun}s"),
    }
}

/// As [`counted`], for words that are more than a noun: `1 task is`, `2 tasks are`.
pub fn counted_as<N: Copy + Display + PartialEq + From<u8>>(
    number: N,
    one: &str,
    many: &str,
) -> String {
    let words = if number == N::from(1) { one } else { many };
    format!("{number} {words}")
}

#[cfg(test)]
mod tests {
    use super::{counted, counted_as};

    #[test]
    fn only_one_takes_the_singular() {
        let all = [0_u32, 1, 2, 11].map(|number| counted(number, "decided task"));
        let expected = [
            "0 decided tasks",
            "1 decided task",
            "2 decided tasks",
            "11 decided tasks",
        ];
        assert_eq!(all, expected);
    }

    #[test]
    fn a_verb_agrees_with_the_number() {
        let all = [0_u32, 1, 2].map(|number| counted_as(number, "task is", "tasks are"));
        assert_eq!(all, ["0 tasks are", "1 task is", "2 tasks are"]);
    }

    #[test]
    fn a_y_behind_a_consonant_becomes_ies() {
        assert_eq!(counted(1_u64, "entry"), "1 entry");
        assert_eq!(counted(3_u64, "entry"), "3 entries");
        assert_eq!(counted(3_usize, "key"), "3 keys");
    }
}
