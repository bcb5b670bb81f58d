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

#[cfg(test)]
mod tests {
    use super::counted;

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
    fn a_y_behind_a_consonant_becomes_ies() {
        assert_eq!(counted(1_u64, "entry"), "1 entry");
        assert_eq!(counted(3_u64, "entry"), "3 entries");
        assert_eq!(counted(3_usize, "key"), "3 keys");
    }
}
