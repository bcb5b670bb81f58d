//! Finds signs of typical mistakes in what the user's own function returned.

use shared::program::is_python;
use submitter_core::reports::LikelyFault;

/// Texts that JavaScript makes of values that are neither text nor number.
const ODD_IN_JAVASCRIPT: &[(&str, LikelyFault)] = &[
    ("NaN", LikelyFault::NotANumber),
    ("[object Object]", LikelyFault::ObjectAsText),
    ("undefined", LikelyFault::MissingValue),
];
const ODD_IN_PYTHON: &[(&str, LikelyFault)] = &[("None", LikelyFault::MissingValue)];
/// Numbers of the input that are sought in the output.
const NUMBERS_TRIED: usize = 20;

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
        let mut faults = self.odd_values(self.mapped, &[self.input]);
        if self.repeats_a_number() {
            faults.push(LikelyFault::RepeatedNumber);
        }
        faults
    }

    /// Looks only at numbers with a point, because two of those never make a number.
    fn repeats_a_number(&self) -> bool {
        let words = self
            .input
            .split(|sign: char| !sign.is_ascii_digit() && sign != '.');
        let numbers = words.filter(|word| word.contains('.') && word.parse::<f64>().is_ok());
        numbers.take(NUMBERS_TRIED).any(|number| {
            let twice = number.repeat(2);
            self.mapped.contains(&twice) && !self.input.contains(&twice)
        })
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
    fn a_number_that_was_multiplied_as_text_is_noticed() {
        let faults = |mapped| {
            let (program, input) = (shared::program::PYTHON, "city,rain\na,3.5\nb,2\n");
            TrialTexts {
                program,
                input,
                mapped,
            }
            .faults_of_map()
        };
        assert_eq!(faults("3.53.5\n22\n"), [LikelyFault::RepeatedNumber]);
        assert_eq!(faults("7.0\n22\n3.5\n3.5\n"), []);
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
