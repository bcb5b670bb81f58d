//! Finds signs of typical mistakes in what the user's own function returned.

use shared::program::is_python;
use shared::submitter::reports::LikelyFault;
use std::collections::BTreeSet;

/// Texts that JavaScript makes of values that are neither text nor number.
const ODD_IN_JAVASCRIPT: &[(&str, LikelyFault)] = &[
    ("NaN", LikelyFault::NotANumber),
    ("[object Object]", LikelyFault::ObjectAsText),
    ("undefined", LikelyFault::MissingValue),
];
const ODD_IN_PYTHON: &[(&str, LikelyFault)] = &[("None", LikelyFault::MissingValue)];
/// Characters of a number that are compared. Numbers that are no joined texts are shorter.
const LONGEST_NUMBER: usize = 40;
/// Malformed numbers that are examined. Each is compared with all numbers that `map` returned.
const MOST_MALFORMED: usize = 100;

/// Texts of a trial run.
#[derive(Debug, Clone, Copy)]
pub(super) struct TrialTexts<'a> {
    /// Name of the program that runs the function.
    pub(super) program: &'a str,
    pub(super) input: &'a str,
    /// What `map` returned, as lines.
    pub(super) mapped: &'a str,
}

impl TrialTexts<'_> {
    pub(super) fn faults_of_map(&self) -> Vec<LikelyFault> {
        if self.mapped.is_empty() && !self.input.trim().is_empty() {
            return vec![LikelyFault::Nothing];
        }
        self.odd_values(self.mapped, &[self.input])
    }

    /// `reduced` is what `reduce` returned, as lines.
    pub(super) fn faults_of_reduce(&self, reduced: &str) -> Vec<LikelyFault> {
        if reduced.is_empty() && !self.mapped.is_empty() {
            return vec![LikelyFault::Nothing];
        }
        let mut faults = self.odd_values(reduced, &[self.input, self.mapped]);
        if has_joined_numbers(self.mapped, reduced) {
            faults.push(LikelyFault::JoinedNumbers);
        }
        faults
    }

    /// Odd values in what a function returned that are not in what it got.
    fn odd_values(&self, returned: &str, given: &[&str]) -> Vec<LikelyFault> {
        let odd = if is_python(self.program) {
            ODD_IN_PYTHON
        } else {
            ODD_IN_JAVASCRIPT
        };
        let is_new =
            |text: &str| returned.contains(text) && !given.iter().any(|given| given.contains(text));
        let found = odd.iter().filter(|(text, _)| is_new(text));
        found.map(|(_, fault)| *fault).collect()
    }
}

/// Whether a number in `reduced` has the digits of several numbers in `mapped`: `"1" + "2"` is
/// `"12"`.
fn has_joined_numbers(mapped: &str, reduced: &str) -> bool {
    let given: Vec<&str> = numbers(mapped).collect();
    let known: BTreeSet<&str> = given.iter().copied().collect();
    let all = given.concat();
    // Numbers that were only copied, or filled up with zeros, are no sums.
    let is_known =
        |number: &str| known.contains(number) || known.contains(number.trim_start_matches('0'));
    let new = || numbers(reduced).filter(|number| !is_known(number));
    let mut malformed = new()
        .filter(|number| is_malformed(number))
        .take(MOST_MALFORMED);
    new().any(|number| number == all) || malformed.any(|number| is_joined(number, &given))
}

/// The numbers in a text, without their signs.
fn numbers(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|char: char| !char.is_ascii_digit() && char != '.');
    let parts = parts.map(|part| part.trim_matches('.'));
    parts.filter(|part| !part.is_empty())
}

/// Whether no number is written like this: `012` or `3.51.5`.
fn is_malformed(number: &str) -> bool {
    let digits = number.strip_prefix('0');
    let has_leading_zero = digits.is_some_and(|rest| !rest.is_empty() && !rest.starts_with('.'));
    has_leading_zero || number.matches('.').count() > 1
}

/// Whether a number consists of some of the `given` ones, in their order. A sum that began with 0
/// has that before them.
fn is_joined(number: &str, given: &[&str]) -> bool {
    let beginning = number.get(..LONGEST_NUMBER).unwrap_or(number);
    let is_cut = beginning.len() < number.len();
    // What is left of the number after some of the given ones.
    let mut rests = BTreeSet::from([beginning, beginning.strip_prefix('0').unwrap_or(beginning)]);
    for next in given {
        let shorter = rests.iter().filter_map(|rest| rest.strip_prefix(*next));
        let shorter: Vec<&str> = shorter.collect();
        let is_end = |rest: &&str| rest.is_empty() || (is_cut && next.starts_with(*rest));
        if shorter.iter().any(is_end) || (is_cut && rests.iter().any(is_end)) {
            return true;
        }
        rests.extend(shorter);
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::program::JAVASCRIPT;

    fn faults_of_reduce(mapped: &str, reduced: &str) -> Vec<LikelyFault> {
        let texts = TrialTexts {
            program: JAVASCRIPT,
            input: "",
            mapped,
        };
        texts.faults_of_reduce(reduced)
    }

    #[test]
    fn numbers_that_were_joined_as_texts_are_found() {
        let joined = [LikelyFault::JoinedNumbers];
        for (mapped, reduced) in [
            ("1\n2\n", "12\n"),
            ("1\n2\n", "012\n"),
            ("31.4\n28\n", "31.428\n"),
            ("0\n0\n", "000\n"),
            ("Ulm,3.5\nRome,2\nUlm,1.5\n", "Ulm: 03.51.5\nRome: 02\n"),
            (
                "Ulm,3\nRome,2\nUlm,5\n",
                "{\"Ulm\":\"035\",\"Rome\":\"02\"}\n",
            ),
        ] {
            assert_eq!(faults_of_reduce(mapped, reduced), joined, "{reduced}");
        }
        let many = "12\n".repeat(10_000);
        let one = format!("0{}\n", "12".repeat(10_000));
        assert_eq!(faults_of_reduce(&many, &one), joined);
    }

    #[test]
    fn sums_dates_and_copies_are_no_joined_numbers() {
        for (mapped, reduced) in [
            ("1\n2\n", "3\n"),
            ("0.1\n0.2\n", "0.30000000000000004\n"),
            ("1\n0\n0\n", "33.3 %\n"),
            ("12\n7\n", "12\n7\n"),
            ("2026-03-01\n2026-03-02\n", "2026-03-01\n"),
            ("2026-03-01\n2026-03-02\n", "01.03.2026\n"),
            ("7 5\n3 1\n", "07:05\n"),
            ("10.0.0.1\n10.0.0.2\n", "10.0.0.2\n"),
            ("a\nb\n", "2\n"),
        ] {
            assert_eq!(faults_of_reduce(mapped, reduced), [], "{reduced}");
        }
    }

    #[test]
    fn odd_values_count_unless_they_were_given() {
        let texts = TrialTexts {
            program: JAVASCRIPT,
            input: "undefined behaviour\n",
            mapped: "undefined behaviour\n[object Object]\n",
        };
        let reduced = "undefined [object Object] NaN None\n";
        assert_eq!(texts.faults_of_map(), [LikelyFault::ObjectAsText]);
        assert_eq!(texts.faults_of_reduce(reduced), [LikelyFault::NotANumber]);
        let python = TrialTexts {
            program: shared::program::PYTHON,
            ..texts
        };
        assert_eq!(python.faults_of_map(), []);
        assert_eq!(
            python.faults_of_reduce(reduced),
            [LikelyFault::MissingValue]
        );
    }

    #[test]
    fn a_function_that_returns_nothing_is_noticed_unless_it_got_nothing() {
        let texts = TrialTexts {
            program: JAVASCRIPT,
            input: "a line\n",
            mapped: "",
        };
        assert_eq!(texts.faults_of_map(), [LikelyFault::Nothing]);
        assert_eq!(texts.faults_of_reduce(""), []);
        let blank = TrialTexts {
            input: "\n",
            ..texts
        };
        assert_eq!(blank.faults_of_map(), []);
        assert_eq!(faults_of_reduce("1\n", ""), [LikelyFault::Nothing]);
    }
}
