//! The rules of a new study as they are typed.

use super::super::inputs::{self, keys, lines};
use crate::texts::Texts;
use shared::program::is_program_name;
use shared::sum::form::{Column, Form, Function, Options, Range, Values};
use shared::sum::{Epsilon, Rules};

/// Minimum, maximum and decimals.
#[derive(Clone)]
pub(super) struct RangeDraft(pub(super) [String; 3]);

impl Default for RangeDraft {
    fn default() -> Self {
        Self(["0", "", "0"].map(str::to_owned))
    }
}

impl RangeDraft {
    pub(super) fn set(&mut self, part: usize, text: String) {
        if let Some(part) = self.0.get_mut(part) {
            *part = text;
        }
    }

    fn range(&self, texts: &Texts, name: &str) -> Result<Range, String> {
        let [min, max, decimals] = &self.0;
        match (min.parse(), max.parse(), decimals.parse()) {
            (Ok(min), Ok(max), Ok(decimals)) if min < max => Ok(Range { min, max, decimals }),
            _ => Err(texts.say_with("study-wrong-range", [("name", name.into())])),
        }
    }
}

#[derive(Clone, Default)]
pub(super) struct ColumnDraft {
    pub(super) name: String,
    pub(super) has_choices: bool,
    pub(super) choices: String,
    pub(super) range: RangeDraft,
    pub(super) optional: bool,
}

impl ColumnDraft {
    fn column(&self, texts: &Texts) -> Result<Column, String> {
        let (name, choices) = (self.name.trim(), lines(&self.choices));
        let values = match self.has_choices {
            true if choices.is_empty() => {
                return Err(texts.say_with("study-wrong-choices", [("name", name.into())]));
            }
            true => Values::Choices(choices),
            false => Values::Numbers(self.range.range(texts, name)?),
        };
        Ok(Column {
            name: name.to_owned(),
            values,
            optional: self.optional,
        })
    }
}

#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are checkboxes")]
pub(super) struct RulesDraft {
    pub(super) name: String,
    pub(super) title: String,
    pub(super) columns: Vec<ColumnDraft>,
    pub(super) max_rows: String,
    pub(super) least: String,
    pub(super) hours: String,
    pub(super) is_open: bool,
    pub(super) wants_noise: bool,
    pub(super) epsilon: String,
    pub(super) questions: String,
    pub(super) helper: String,
    pub(super) collectors: String,
    pub(super) has_exactly_one_row: bool,
    pub(super) shares_total: bool,
    pub(super) max_bins: String,
    pub(super) group_by: String,
    pub(super) script: String,
    /// Name of the function.
    pub(super) function: String,
    pub(super) numbers: String,
    pub(super) range: RangeDraft,
    pub(super) is_function_only: bool,
}

impl RulesDraft {
    pub(super) fn new(helper: String) -> Self {
        Self {
            columns: vec![ColumnDraft::default()],
            max_rows: "1".to_owned(),
            least: "5".to_owned(),
            hours: "0".to_owned(),
            epsilon: "1".to_owned(),
            questions: "5".to_owned(),
            helper,
            ..Self::default()
        }
    }

    pub(super) const fn has_noise(&self) -> bool {
        self.is_open || self.wants_noise
    }

    pub(super) fn epsilon(&self) -> Option<Epsilon> {
        self.epsilon.parse().ok().and_then(Epsilon::from_number)
    }

    pub(super) fn may_have_exactly_one_row(&self) -> bool {
        inputs::whole(&self.max_rows) == Some(1)
    }

    pub(super) fn has_function(&self) -> bool {
        !self.script.trim().is_empty()
    }

    /// The rules, or a sentence about what is wrong. The browser has checked the whole numbers.
    pub(super) fn rules(&self, texts: &Texts) -> Result<Rules, String> {
        let whole = |text: &str| {
            inputs::whole(text)
                .ok_or_else(|| texts.say_with("study-wrong-whole", [("text", text.into())]))
        };
        if !is_program_name(self.name.trim()) {
            return Err(texts.say("study-wrong-name"));
        }
        let (mut epsilon, mut budget) = Default::default();
        if self.has_noise() {
            let typed = self.epsilon();
            epsilon = typed.ok_or_else(|| texts.say("study-wrong-epsilon"))?;
            budget = Epsilon::times(epsilon, whole(&self.questions)?);
        }
        if self.is_open && Epsilon::is_weak(epsilon) {
            let most = Epsilon::MAX_PROTECTIVE.number();
            return Err(texts.say_with("study-wrong-open-epsilon", [("most", most.into())]));
        }
        let max_bins = Some(self.max_bins.trim()).filter(|text| !text.is_empty());
        let options = Options {
            max_bins: max_bins.map(whole).transpose()?,
            group_by: Some(lines(&self.group_by)).filter(|names| !names.is_empty()),
            exactly_one_row: self.has_exactly_one_row && self.may_have_exactly_one_row(),
            share_total: self.shares_total,
        };
        let mut functions = Vec::new();
        if self.has_function() {
            let name = self.function.trim().to_owned();
            functions.push(Function {
                range: self.range.range(texts, &name)?,
                name,
                script: self.script.clone(),
                numbers: lines(&self.numbers),
            });
        }
        Ok(Rules {
            name: self.name.trim().to_owned(),
            title: self.title.trim().to_owned(),
            helper: Some(self.helper.clone()),
            is_open: self.is_open,
            min_contributors: whole(&self.least)?,
            interval_s: whole(&self.hours)?.saturating_mul(3600),
            epsilon,
            budget,
            collectors: keys(&self.collectors)
                .map_err(|word| texts.say_with("study-wrong-key", [("text", word.into())]))?,
            has_statistics: !(self.has_function() && self.is_function_only),
            form: Form {
                max_rows: whole(&self.max_rows)?,
                columns: self
                    .columns
                    .iter()
                    .map(|column| column.column(texts))
                    .collect::<Result<_, _>>()?,
                functions,
                options,
            },
        })
    }
}
