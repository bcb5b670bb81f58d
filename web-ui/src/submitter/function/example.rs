//! Functions that the form offers to begin with, and data for them.

use super::FunctionLanguage;
use page_protocol::submit::{Draft, InputDraft};
use submitter_core::function::FunctionInput;

/// A function that the form offers to begin with. Its texts have no comments, because they are the
/// same in all languages of the pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Example {
    /// Counts the days with a measured value above a limit.
    Days,
    /// Adds up the amounts of each place. It does so in each task too, because those who are shown
    /// a result get the outputs of all tasks. It returns objects, which become typed columns, and
    /// rounds the totals to hide the errors of floating point.
    Totals,
    /// Finds the longest word of each line.
    LongestWord,
    /// Throws dice, which needs random numbers.
    Dice,
    /// Counts the prime numbers of a range.
    Primes,
    /// A sweep that simulates a queue under several loads.
    Queue,
    /// A sweep that solves differential equations with scipy.
    Epidemic,
}

impl Example {
    pub(crate) const ALL: [Self; 7] = [
        Self::Days,
        Self::Totals,
        Self::LongestWord,
        Self::Dice,
        Self::Primes,
        Self::Queue,
        Self::Epidemic,
    ];

    /// The examples for the language and the kind of input of a draft.
    pub(crate) fn offered(draft: &Draft) -> Vec<Self> {
        let kind = match draft.input {
            InputDraft::Files { .. } | InputDraft::Text { .. } | InputDraft::Source { .. } => {
                FunctionInput::Data
            }
            InputDraft::Range { .. } => FunctionInput::Range,
            InputDraft::Parameters => FunctionInput::Sweep,
        };
        let language = FunctionLanguage::of(draft);
        let fits = |example: &Self| example.kind() == kind && example.exists_in(language);
        Self::ALL.into_iter().filter(fits).collect()
    }

    /// If the draft's function is an example, lets it run at once: replaces it if it needs another
    /// kind of input, and fills in its data, unless the user has entered some. Files stay the kind
    /// of input only with `keeps_files`.
    pub(crate) fn fit_to_input(draft: &mut Draft, keeps_files: bool) {
        let Some(shown) = draft.own_function().and_then(Self::of) else {
            return;
        };
        if !keeps_files && matches!(draft.input, InputDraft::Files { .. }) {
            draft.switch_input(InputDraft::empty_text());
        }

        let offered = Self::offered(draft);
        let fitting = offered.iter().find(|example| **example == shown);
        let example = fitting.or(offered.first()).copied().unwrap_or(shown);
        let function = example.function(FunctionLanguage::of(draft));
        function.clone_into(&mut draft.function);
        let is_free = match &draft.input {
            InputDraft::Text { text, .. } => text.is_empty() || Self::has_input(text),
            InputDraft::Range { end, .. } => end.is_empty(),
            InputDraft::Parameters => {
                draft.sweep_file.is_none() && (!draft.has_sweep() || Self::has_input(&draft.sweep))
            }
            InputDraft::Files { .. } | InputDraft::Source { .. } => false,
        };
        if is_free {
            example.fill_input(draft);
        }
    }

    /// Removes the data of an example from a draft, because another program has no use for it.
    pub(crate) fn remove_input(draft: &mut Draft) {
        while Self::is_input_of(draft) {
            draft.discard_input();
        }
    }

    fn is_input_of(draft: &Draft) -> bool {
        match &draft.input {
            InputDraft::Text { text, .. } => Self::has_input(text),
            InputDraft::Range { start, end, .. } => {
                draft.own_function().is_some() && Self::has_input(&format!("{start}..{end}"))
            }
            InputDraft::Parameters => draft.sweep_file.is_none() && Self::has_input(&draft.sweep),
            InputDraft::Files { .. } | InputDraft::Source { .. } => false,
        }
    }

    fn fill_input(self, draft: &mut Draft) {
        let input = self.input();
        draft.column_types.clear();
        draft.input = match self.kind() {
            FunctionInput::Data => InputDraft::Text {
                text: input.to_owned(),
                split: String::new(),
            },
            FunctionInput::Range => {
                let (start, end) = input.split_once("..").unwrap_or_default();
                InputDraft::Range {
                    start: start.to_owned(),
                    end: end.to_owned(),
                    chunk: String::new(),
                }
            }
            FunctionInput::Sweep => {
                input.clone_into(&mut draft.sweep);
                InputDraft::Parameters
            }
        };
    }

    const fn kind(self) -> FunctionInput {
        match self {
            Self::Days | Self::Totals | Self::LongestWord | Self::Dice => FunctionInput::Data,
            Self::Primes => FunctionInput::Range,
            Self::Queue | Self::Epidemic => FunctionInput::Sweep,
        }
    }

    pub(super) fn exists_in(self, language: FunctionLanguage) -> bool {
        self != Self::Epidemic || language == FunctionLanguage::Python
    }

    /// The example with exactly this text.
    pub(crate) fn of(function: &str) -> Option<Self> {
        let has_text = |example: &Self| {
            let mut languages = FunctionLanguage::ALL.into_iter();
            languages.any(|language| example.function(language) == function)
        };
        Self::ALL.into_iter().find(has_text)
    }

    /// Whether a text is the input of an example.
    pub(crate) fn has_input(text: &str) -> bool {
        Self::ALL.iter().any(|example| example.input() == text)
    }

    /// Name in the code of the pages.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Days => "days",
            Self::Totals => "totals",
            Self::LongestWord => "longest-word",
            Self::Dice => "dice",
            Self::Primes => "primes",
            Self::Queue => "queue",
            Self::Epidemic => "epidemic",
        }
    }

    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|example| example.name() == name)
    }

    /// Its code. In a language that it does not exist in, that of a similar example.
    pub(crate) const fn function(self, language: FunctionLanguage) -> &'static str {
        match language {
            FunctionLanguage::JavaScript => self.in_javascript(),
            FunctionLanguage::Python => self.in_python(),
        }
    }

    const fn in_javascript(self) -> &'static str {
        match self {
            Self::Days => {
                r"function mapValue(row) {
  if (row.dust > 25) return row.day;
}

function reduceValues(days) {
  return new Set(days).size;
}
"
            }
            Self::Totals => {
                r"function mapBatch(rows) {
  return addUp(rows.map((row) => [row.place, row.rain]));
}

function reduceValues(pairs) {
  return addUp(pairs).map(([place, total]) => ({ place, total: Number(total.toFixed(6)) }));
}

function addUp(pairs) {
  const totals = new Map();
  for (const [place, rain] of pairs) {
    totals.set(place, (totals.get(place) ?? 0) + rain);
  }
  return [...totals];
}
"
            }
            Self::LongestWord => {
                r#"function mapValue(line) {
  const words = line.split(" ");
  return words.reduce((longest, word) => (word.length > longest.length ? word : longest));
}
"#
            }
            Self::Dice => {
                r"function mapValue(player) {
  let sum = 0;
  for (let thrown = 0; thrown < 1000; thrown++) {
    sum += 1 + Math.floor(6 * Math.random());
  }
  return `${player}: ${sum / 1000}`;
}
"
            }
            Self::Primes => {
                r"function mapValue(n) {
  for (let divisor = 2; divisor * divisor <= n; divisor++) {
    if (n % divisor === 0) return;
  }
  if (n > 1) return n;
}

function reduceValues(primes) {
  return primes.length;
}
"
            }
            Self::Queue | Self::Epidemic => {
                r"function mapValue({ load }) {
  const duration = (rate) => -Math.log(1 - Math.random()) / rate;
  let wait = 0;
  let total = 0;
  for (let customer = 0; customer < 2000; customer++) {
    wait = Math.max(0, wait + duration(1) - duration(load));
    total += wait;
  }
  return { mean_wait: Number((total / 2000).toFixed(2)) };
}
"
            }
        }
    }

    const fn in_python(self) -> &'static str {
        match self {
            Self::Days => {
                r#"def map_value(row):
    if row["dust"] > 25:
        yield row["day"]


def reduce_values(days):
    return len(set(days))
"#
            }
            Self::Totals => {
                r#"def map_batch(rows):
    return add_up((row["place"], row["rain"]) for row in rows)


def reduce_values(pairs):
    return [{"place": place, "total": round(total, 6)} for place, total in add_up(pairs)]


def add_up(pairs):
    totals = {}
    for place, rain in pairs:
        totals[place] = totals.get(place, 0) + rain
    return list(totals.items())
"#
            }
            Self::LongestWord => {
                r#"def map_value(line):
    return max(line.split(" "), key=len)
"#
            }
            Self::Dice => {
                r#"import random


def map_value(player):
    thrown = [random.randint(1, 6) for _ in range(1000)]
    return f"{player}: {sum(thrown) / 1000}"
"#
            }
            Self::Primes => {
                r"import math


def map_value(n):
    if n > 1 and all(n % divisor for divisor in range(2, math.isqrt(n) + 1)):
        yield n


def reduce_values(primes):
    return len(primes)
"
            }
            Self::Queue => {
                r#"from random import expovariate


def map_value(row):
    wait = total = 0
    for customer in range(2000):
        wait = max(0, wait + expovariate(1) - expovariate(row["load"]))
        total += wait
    return {"mean_wait": round(total / 2000, 2)}
"#
            }
            Self::Epidemic => {
                r#"import numpy as np
from scipy.integrate import solve_ivp


def map_value(row):
    def change(day, people):
        healthy, ill = people
        infected = row["contacts"] * healthy * ill
        return [-infected, infected - 0.1 * ill]

    course = solve_ivp(change, (0, 300), [0.999, 0.001], t_eval=np.arange(300))
    return {"peak_percent": round(100 * course.y[1].max(), 1)}
"#
            }
        }
    }

    /// Data for the function: a text, a range, or the parameters of a sweep.
    pub(crate) const fn input(self) -> &'static str {
        match self {
            Self::Days => {
                "day,hour,dust\n2026-03-01,7,31.4\n2026-03-01,8,28.0\n2026-03-02,7,12.9\n2026-03-03,7,25.5\n"
            }
            Self::Totals => "place,rain\nUlm,3.5\nRome,2\nUlm,1.5\nRome,0.5\n",
            Self::LongestWord => "Dear mother\nwe have arrived at last\n",
            Self::Dice => "Ann\nBob\nCleo\n",
            Self::Primes => "2..1000",
            Self::Queue => "load=0.1,0.3,0.5,0.7,0.9",
            Self::Epidemic => "contacts=0.15,0.2,0.3,0.4,0.5",
        }
    }
}
