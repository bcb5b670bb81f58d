//! Checks whether the result of the user's own function depends on how its input is cut into tasks.
//!
//! The function runs on two small parts of the input, and then on one task that has these parts
//! several times. That also shows a function that remembers rows, even if the first ones differ.

use super::function::join_outputs;
use super::rounding::differs_beyond_rounding;
use super::{InputCut, RepeatedRows, Run, Sandbox, Trial, TrialInput};
use shared::guest::argv::Stage;
use shared::job::split::SplitSpec;
use submitter_core::sizing::{TaskSize, TaskUnits};

/// Rows of the usual probe. Records of up to six lines fit into it, such as those of FASTQ.
const PROBE_ROWS: u64 = 600;
/// Rows of the probe for heavy work.
const FEW_ROWS: u64 = 3;
/// The usual probe repeats its parts until it has so many rows. Different random numbers then
/// hardly give the same results.
const REPEATED_ROWS: u64 = 128;
/// Calls that make a generator of random numbers in Python.
const GENERATORS: [&str; 3] = ["Random(", "RandomState(", "default_rng("];

/// Whether the cuts between tasks change a job's result.
#[derive(Debug, PartialEq, Eq)]
pub enum SplitCheck {
    Passed,
    /// The same rows give another result if they are in different tasks.
    DependsOnCut,
    /// The function draws random numbers. The caller must give this search the data of all tasks.
    NeedsDistinctRows(RepeatedRows),
}

/// Two tasks, and one that has their rows `rounds` times.
#[derive(Debug)]
struct Probe {
    parts: [Vec<u8>; 2],
    joined: Vec<u8>,
    rounds: usize,
}

/// What the runs on a [`Probe`] show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Finding {
    /// The result is the same, or a run has failed. A task that fails gives no wrong result.
    Nothing,
    OutOfFuel,
    DependsOnCut,
    /// The random numbers of a row follow from that row.
    RandomByRow,
    /// They follow from all rows of its task.
    RandomByTask,
}

fn with_other_seed(args: &[Vec<u8>]) -> Vec<Vec<u8>> {
    let mut args = args.to_vec();
    for arg in args.iter_mut().filter(|arg| arg.starts_with(b"seed=")) {
        // The job's seed is empty or has 64 digits.
        *arg = b"seed=other".to_vec();
    }
    args
}

impl<S: Sandbox> Trial<'_, S> {
    /// Checks the function with this `source`, once its tasks have their `size`. A job of one task
    /// or a sweep has no cuts that could matter.
    pub async fn check_split(&self, source: &str, size: TaskSize) -> Result<SplitCheck, S::Error> {
        let input = self.input;
        let is_resized = matches!(size, TaskSize::Smaller { .. });
        if !self.has_reduce || !(is_resized || input.has_several_tasks()) {
            return Ok(SplitCheck::Passed);
        }

        if !input.has_rows() {
            // Files cannot be joined for a probe, but each would get the same random numbers.
            return Ok(if shares_generator(source) {
                SplitCheck::DependsOnCut
            } else {
                SplitCheck::Passed
            });
        }

        // A count of the user's may keep the lines of a record together.
        let may_cut = is_resized || !input.has_count();
        let mut finding = Finding::OutOfFuel;
        if !is_resized {
            finding = self.compare(input.probe(PROBE_ROWS, may_cut)).await?;
        }
        // Only the source can tell much about a slow function.
        let may_be_random =
            finding == Finding::OutOfFuel && source.to_lowercase().contains("random");
        if finding == Finding::OutOfFuel && may_cut {
            finding = self.compare(input.probe(FEW_ROWS, may_cut)).await?;
        }

        let needs_distinct_rows = match finding {
            Finding::DependsOnCut => return Ok(SplitCheck::DependsOnCut),
            Finding::OutOfFuel if shares_generator(source) => return Ok(SplitCheck::DependsOnCut),
            Finding::Nothing | Finding::OutOfFuel => may_be_random,
            Finding::RandomByTask => may_be_random || is_resized || input.begins_with_equal_tasks(),
            Finding::RandomByRow => true,
        };
        Ok(match &input.cut {
            InputCut::Split(split) if needs_distinct_rows => {
                SplitCheck::NeedsDistinctRows(RepeatedRows::new(split.clone(), is_resized))
            }
            _ => SplitCheck::Passed,
        })
    }

    async fn compare(&self, probe: Option<Probe>) -> Result<Finding, S::Error> {
        let Some(probe) = probe else {
            return Ok(Finding::Nothing);
        };
        let (joined, _) = self.map(0, &probe.joined, self.quick_fuel()).await?;
        if !joined.is_success {
            let is_slow = !joined.has_failed();
            return Ok(if is_slow {
                Finding::OutOfFuel
            } else {
                Finding::Nothing
            });
        }

        let [first, second] = &probe.parts;
        let (first, _) = self.map(0, first, self.quick_fuel()).await?;
        let (second, _) = self.map(0, second, self.quick_fuel()).await?;
        let apart = join_outputs([&first, &second].repeat(probe.rounds).into_iter());
        if !first.is_success || !second.is_success || apart == joined.output {
            return Ok(Finding::Nothing);
        }

        let is_by_row = joined.output.starts_with(&first.output);
        if is_by_row && self.is_map_random(&probe, &joined).await? {
            return Ok(Finding::RandomByRow);
        }

        let of_joined = self
            .reduce(joined.output.clone(), self.quick_fuel())
            .await?;
        let of_apart = self.reduce(apart, self.quick_fuel()).await?;
        let has_results = of_joined.is_success && of_apart.is_success;
        if !has_results || !differs_beyond_rounding(&of_joined.output, &of_apart.output) {
            return Ok(Finding::Nothing);
        }
        if !is_by_row && self.is_map_random(&probe, &joined).await? {
            return Ok(Finding::RandomByTask);
        }

        if self
            .is_random(Stage::Reduce, joined.output, &of_joined)
            .await?
        {
            return Ok(Finding::Nothing);
        }
        Ok(Finding::DependsOnCut)
    }

    async fn is_map_random(&self, probe: &Probe, joined: &Run) -> Result<bool, S::Error> {
        let input = self.input.labelled(0, &probe.joined);
        self.is_random(Stage::Map, input, joined).await
    }

    /// Whether the stage that made this `run` gives another output with another seed.
    async fn is_random(&self, stage: Stage, input: Vec<u8>, run: &Run) -> Result<bool, S::Error> {
        let args = with_other_seed(self.args);
        let again = self
            .sandbox
            .run_with_args(args, stage, input, self.quick_fuel())
            .await?;
        Ok(again.outcome.output_sha256 != run.outcome.output_sha256)
    }
}

impl TrialInput {
    fn has_rows(&self) -> bool {
        matches!(
            self.cut,
            InputCut::Range(_) | InputCut::Split(SplitSpec::Lines { .. } | SplitSpec::Csv { .. })
        )
    }

    fn has_count(&self) -> bool {
        matches!(&self.cut, InputCut::Split(split) if split.count().is_some())
    }

    pub(super) fn has_several_tasks(&self) -> bool {
        match &self.cut {
            InputCut::Range(range) => self.unit_count > range.chunk,
            InputCut::Split(_) => self.second.is_some() || self.has_unread_tasks,
        }
    }

    fn begins_with_equal_tasks(&self) -> bool {
        let second = self.second.as_ref();
        second.is_some_and(|second| second.parts().1 == self.data())
    }

    /// A probe with at most so many rows in a part. `None` if there is only one number.
    fn probe(&self, most: u64, may_cut: bool) -> Option<Probe> {
        let split = match &self.cut {
            InputCut::Split(split) => split,
            InputCut::Range(range) => {
                let numbers = TaskUnits::of_range(*range);
                let end = self.unit_count.min(most);
                let cut = (end / 3).max(1);
                return (cut < end).then(|| Probe {
                    parts: [numbers.input(0..cut), numbers.input(cut..end)],
                    joined: numbers.input(0..end),
                    rounds: 1,
                });
            }
        };

        let first = TaskUnits::of_chunk(self.data(), split, 0);
        let header = first.input(0..0);
        let mut rows = first.units().min(most);
        let mut parts = if may_cut && rows > 1 {
            // With parts of the same size, a mean of means would be right.
            let cut = (rows / 3).max(1);
            [first.input(0..cut), first.input(cut..rows)]
        } else {
            let second = self.second.as_ref().map(|task| task.parts().1);
            let second = second.filter(|data| data.starts_with(&header));
            let second = TaskUnits::of_chunk(second.unwrap_or(self.data()), split, 0);
            let more = second.units().min(most);
            let parts = [first.input(0..rows), second.input(0..more)];
            rows += more;
            parts
        };

        let mut body = Vec::new();
        for part in &mut parts {
            if !part.ends_with(b"\n") {
                part.push(b'\n');
            }
            body.extend_from_slice(part.get(header.len()..)?);
        }

        let wanted_rows = if most == FEW_ROWS { 0 } else { REPEATED_ROWS };
        let rounds = usize::try_from(wanted_rows / rows.max(1)).ok()?.max(2);
        Some(Probe {
            parts,
            joined: [header, body.repeat(rounds)].concat(),
            rounds,
        })
    }
}

/// Whether the top level of a script in Python seeds a generator that its functions use.
fn shares_generator(source: &str) -> bool {
    let (inner, outer): (Vec<&str>, Vec<&str>) = source
        .lines()
        .partition(|line| line.starts_with([' ', '\t']));
    let mut assignments = outer.iter().filter_map(|line| line.split_once('='));
    assignments.any(|(name, value)| {
        let has_seed = |call: &&str| {
            let arguments = value.split_once(call).map(|(_, rest)| rest);
            arguments.is_some_and(|rest| !rest.starts_with(')'))
        };
        let is_name = |word: &str| word == name.trim();
        let is_used = |line: &&str| {
            let mut words = line.split(|sign: char| !sign.is_alphanumeric() && sign != '_');
            words.any(is_name)
        };
        GENERATORS.iter().any(has_seed) && inner.iter().any(is_used)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generator_is_shared_if_the_top_level_seeds_it_and_a_function_uses_it() {
        for (source, is_shared) in [
            ("rng = Random(42)\ndef f(n):\n  return rng.random()", true),
            ("g=np.random.default_rng(1)\ndef f(n):\n\twalk(g)", true),
            ("rng = Random()\ndef f(n):\n  return rng.random()", false),
            ("rng = Random(1)\nx = rng.random()\ndef f(n):\n  x", false),
            ("def f(n):\n  rng = Random(n)\n  rng.random()", false),
        ] {
            assert_eq!(shares_generator(source), is_shared, "{source}");
        }
    }
}
