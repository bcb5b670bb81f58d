//! The table of weights that a policy's output becomes.

use super::{CLASSES, Class, Facts};
use crate::text::plain::plain;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// An error quotes at most this many characters of a line.
const QUOTED_CHARS: usize = 60;

/// A weight for each class of volunteers; 0 excludes the class. Cheap to clone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<u16>", into = "Vec<u16>")]
pub struct Weights(Arc<[u16]>);

/// Why the output of a policy is not a table of weights.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WeightsError {
    #[error(
        "for the volunteer {class}, the policy gave {printed:?}; a weight must be a finite number, 0 or more"
    )]
    NoWeight { class: Class, printed: String },
    #[error(
        "the policy must print one weight for each of its {CLASSES} lines of input, but it printed {0}"
    )]
    Count(usize),
    #[error("the policy gives every volunteer the weight 0, so nobody could run a task")]
    AllZero,
}

impl Weights {
    /// Reads a policy's standard output: one finite number, 0 or more, on each line. The numbers
    /// are scaled so that the largest is [`u16::MAX`] and none above 0 becomes 0.
    pub fn parse(output: &[u8]) -> Result<Self, WeightsError> {
        let text = String::from_utf8_lossy(output);
        let lines = Class::all().zip(text.lines());
        let numbers = lines.map(|(class, line)| read_weight(class, line));
        let numbers: Vec<f64> = numbers.collect::<Result<_, _>>()?;
        let count = text.lines().count();
        if count != CLASSES {
            return Err(WeightsError::Count(count));
        }
        let largest = numbers.iter().copied().fold(0.0, f64::max);
        if largest <= 0.0 {
            return Err(WeightsError::AllZero);
        }
        let scaled = numbers.iter().map(|number| scale(*number, largest));
        Ok(Self(scaled.collect()))
    }

    /// A table with exactly these weights, for tests and benchmarks.
    pub fn from_fn(weight: impl Fn(Facts) -> u16) -> Self {
        Self(Class::all().map(|class| weight(class.facts())).collect())
    }

    pub fn of(&self, class: Class) -> u16 {
        *self.0.get(class.index()).expect("every class has a weight")
    }
}

fn read_weight(class: Class, line: &str) -> Result<f64, WeightsError> {
    match line.trim().parse::<f64>() {
        Ok(number) if number.is_finite() && number >= 0.0 => Ok(number),
        _ => Err(WeightsError::NoWeight {
            class,
            printed: plain(&line.chars().take(QUOTED_CHARS).collect::<String>()),
        }),
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the rounded number is between 0 and u16::MAX"
)]
fn scale(number: f64, largest: f64) -> u16 {
    let scaled = (number / largest * f64::from(u16::MAX)).round() as u16;
    scaled.max(u16::from(number > 0.0))
}

impl TryFrom<Vec<u16>> for Weights {
    type Error = WeightsError;

    fn try_from(weights: Vec<u16>) -> Result<Self, WeightsError> {
        if weights.len() != CLASSES {
            return Err(WeightsError::Count(weights.len()));
        }
        Ok(Self(weights.into()))
    }
}

impl From<Weights> for Vec<u16> {
    fn from(weights: Weights) -> Self {
        weights.0.to_vec()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses an output that begins with these lines and goes on with zeros.
    fn parse(first: &[&str]) -> Result<Weights, WeightsError> {
        let lines = first.iter().copied().chain(std::iter::repeat("0"));
        let lines: Vec<&str> = lines.take(CLASSES).collect();
        Weights::parse(format!("{}\n", lines.join("\n")).as_bytes())
    }

    fn first_four(first: &[&str]) -> Vec<u16> {
        let weights = parse(first).unwrap();
        let classes = Class::all().take(4);
        classes.map(|class| weights.of(class)).collect()
    }

    #[test]
    fn weights_keep_their_ratios_and_only_zero_excludes() {
        assert_eq!(
            first_four(&["5", "1\r", " 0.5", "-0"]),
            [65_535, 13_107, 6554, 0]
        );
        assert_eq!(first_four(&["1e-300", "1.7e+308"]), [1, 65_535, 0, 0]);
        assert_eq!(first_four(&["5e-324"]), [65_535, 0, 0, 0]);
    }

    #[test]
    fn a_line_that_is_no_weight_is_quoted_with_its_facts() {
        for bad in ["", "-1", "NaN", "Infinity", "1e999", "undefined", "1 2"] {
            let error = parse(&["1", bad]).unwrap_err().to_string();
            let quoted = format!("\"memory_mib\":256}}, the policy gave \"{bad}\";");
            assert!(error.contains(&quoted), "{error}");
        }
        let long = format!("\u{1b}{}", "x".repeat(1000));
        let error = parse(&[long.as_str()]).unwrap_err().to_string();
        assert!(error.len() < 300 && !error.contains('\u{1b}'), "{error}");
    }

    #[test]
    fn too_few_lines_too_many_and_only_zeros_are_refused() {
        for count in [0, CLASSES - 1, CLASSES + 1] {
            let parsed = Weights::parse("1\n".repeat(count).as_bytes());
            assert_eq!(parsed, Err(WeightsError::Count(count)));
        }
        assert_eq!(parse(&[]), Err(WeightsError::AllZero));
    }

    #[test]
    fn only_a_whole_table_is_deserialised() {
        let weights = Weights::from_fn(|facts| u16::from(facts.proven));
        let json = serde_json::to_string(&weights).unwrap();
        assert_eq!(serde_json::from_str::<Weights>(&json).unwrap(), weights);
        assert!(serde_json::from_str::<Weights>("[1,2]").is_err());
    }
}
