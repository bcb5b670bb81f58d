//! Finds signs of typical mistakes in what the user's own function returned.

use shared::program::is_python;
use shared::submitter::reports::LikelyFault;

/// Texts that JavaScript makes of values that are neither text nor number.
const ODD_IN_JAVASCRIPT: &[(&str, LikelyFault)] = &[
    ("NaN", LikelyFault::NotANumber),
    ("[object Object]", LikelyFault::ObjectAsText),
    ("undefined", LikelyFault::MissingValue),
];
const ODD_IN_PYTHON: &[(&str, LikelyFault)] = &[("None", LikelyFault::MissingValue)];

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
        self.odd_values(reduced, &[self.input, self.mapped])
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
