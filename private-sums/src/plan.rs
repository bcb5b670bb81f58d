//! What a question computes: from a contributor's file to numbers, and from numbers to figures.

use crate::form::{RulesError, Units, read_form, refuse, vdaf};
use crate::function::{self, FunctionRun};
use crate::statistics::Layout;
use crate::table::Table;
use crate::vdaf::{Bound, Vdaf};
use shared::ids::Digest;
use shared::sum::form::{Asked, Column, Form, Function, Statistics};
use shared::sum::{Epsilon, Figure, FileNote, FileProblem, Question, Statistic, Study};
use shared::text::plain::plain_lines;
use std::io::Read;

#[derive(Debug, Clone)]
pub struct Plan {
    form: Form,
    asked: Asked,
    program: Program,
    epsilon: Epsilon,
    pub(crate) vdaf: Vdaf,
}

#[derive(Debug, Clone)]
enum Program {
    Statistics(Layout),
    Function(Function),
}

/// The numbers that a contributor would send.
#[derive(Debug, Clone)]
pub struct Measurement {
    pub(crate) numbers: Vec<u128>,
    /// The same for people.
    pub figures: Vec<Figure>,
    /// Number of rows that the file has. It is not sent.
    pub rows: usize,
    pub notes: Vec<FileNote>,
}

/// What follows the reading of a file.
#[derive(Debug)]
pub enum Step {
    Measured(Measurement),
    /// Run this, and give its output to [`Plan::measure_output`].
    Run(FunctionRun),
}

impl Plan {
    /// The plan of a question that is still to be asked.
    pub fn new(study: &Study, asked: Asked) -> Result<Self, RulesError> {
        Self::with_form(study, read_form(study)?, asked)
    }

    /// The plan of a question, if the study allows its collector and its program.
    pub fn of_question(study: &Study, question: &Question) -> Result<Self, RulesError> {
        let form = read_form(study)?;
        if !study.may_ask(question.collector_key) {
            return refuse(format!(
                "the key {} may not ask {}",
                question.collector_key, study.name
            ));
        }
        if plain_lines(&question.purpose) != question.purpose {
            return refuse("the purpose has hidden characters");
        }
        let asked = match form
            .functions
            .iter()
            .find(|function| function.program() == question.program)
        {
            _ if question.program == Statistics::program() => {
                let args = serde_json::from_slice(&question.args);
                Asked::Statistics(
                    args.or_else(|error| refuse(format!("the args cannot be read: {error}")))?,
                )
            }
            Some(function) if question.args.is_empty() => Asked::Function(function.name.clone()),
            Some(_) => return refuse("a function takes no args"),
            None => {
                return refuse(format!(
                    "{} does not allow the program {}",
                    study.name, question.program
                ));
            }
        };
        Self::with_form(study, form, asked)
    }

    fn with_form(study: &Study, form: Form, asked: Asked) -> Result<Self, RulesError> {
        let (vdaf, program) = match &asked {
            Asked::Statistics(_) if !study.programs.contains(&Statistics::program()) => {
                return refuse(format!("{} allows only its own functions", study.name));
            }
            Asked::Statistics(statistics) => {
                let layout = Layout::new(&form, statistics)?;
                (
                    vdaf(layout.bound(), layout.len())?,
                    Program::Statistics(layout),
                )
            }
            Asked::Function(name) => {
                let Some(function) = form
                    .functions
                    .iter()
                    .find(|function| function.name == *name)
                else {
                    return refuse(format!("{} has no function {name:?}", study.name));
                };
                let bound = Bound::Each(Units::of(function.range).span().unsigned_abs());
                (
                    vdaf(bound, function.numbers.len())?,
                    Program::Function(function.clone()),
                )
            }
        };
        Ok(Self {
            form,
            asked,
            program,
            epsilon: study.epsilon,
            vdaf,
        })
    }

    pub const fn asked(&self) -> &Asked {
        &self.asked
    }

    pub const fn function(&self) -> Option<&Function> {
        match &self.program {
            Program::Function(function) => Some(function),
            Program::Statistics(_) => None,
        }
    }

    /// The fields `program` and `args` of a Question.
    pub fn program_and_args(&self) -> (Digest, Vec<u8>) {
        match &self.asked {
            Asked::Statistics(asked) => (
                Statistics::program(),
                serde_json::to_vec(asked).expect("it is JSON"),
            ),
            Asked::Function(_) => (
                self.function().map_or(Digest::NONE, Function::program),
                Vec::new(),
            ),
        }
    }

    /// The columns that a file must have.
    pub fn columns(&self) -> &[Column] {
        match &self.program {
            Program::Statistics(layout) => &layout.columns,
            Program::Function(_) => &self.form.columns,
        }
    }

    /// Reads and checks a contributor's file.
    pub fn read(&self, file: impl Read) -> Result<Step, FileProblem> {
        self.read_with(file, None)
    }

    /// Like [`read`](Self::read), with the file's decimal mark if the user has named it.
    pub fn read_with(&self, file: impl Read, mark: Option<char>) -> Result<Step, FileProblem> {
        let table = Table::read(file, self.columns(), &self.form, mark)?;
        Ok(match &self.program {
            Program::Statistics(layout) => {
                let rows = table.rows().len();
                Step::Measured(self.measurement(&layout.numbers(&table), rows, table.notes))
            }
            Program::Function(function) => {
                Step::Run(FunctionRun::new(function, self.columns(), table))
            }
        })
    }

    /// Takes what the map stage of the function has written.
    pub fn measure_output(
        &self,
        run: FunctionRun,
        output: &[u8],
    ) -> Result<Measurement, FileProblem> {
        let function = self
            .function()
            .expect("only the plan of a function makes a run");
        Ok(self.measurement(&function::numbers(function, output)?, run.rows, run.notes))
    }

    fn measurement(&self, numbers: &[i128], rows: usize, notes: Vec<FileNote>) -> Measurement {
        let mut figures = self.figures(numbers, 1, 0.0);
        figures.retain(|figure| figure.statistic != Statistic::Mean);
        let numbers = numbers.iter().map(|number| number.unsigned_abs()).collect();
        Measurement {
            numbers,
            figures,
            rows,
            notes,
        }
    }

    /// The figures of a total of so many reports.
    pub(crate) fn total(&self, numbers: &[i128], reports: u32) -> Vec<Figure> {
        self.figures(numbers, reports, self.vdaf.noise(self.epsilon))
    }

    /// Size of one aggregator's share of the total.
    pub fn share_bytes(&self) -> usize {
        self.vdaf.zero().len()
    }

    /// The figures of a total of no reports. They show the noise before a question is asked.
    pub fn blank(&self) -> Vec<Figure> {
        let len = match &self.program {
            Program::Statistics(layout) => layout.len(),
            Program::Function(function) => function.numbers.len(),
        };
        self.total(&vec![0; len], 0)
    }

    fn figures(&self, numbers: &[i128], reports: u32, noise: f64) -> Vec<Figure> {
        match &self.program {
            Program::Statistics(layout) => layout.figures(numbers, noise),
            Program::Function(function) => function::figures(function, numbers, reports, noise),
        }
    }

    /// For a function, the input of its reduce stage: one object with the numbers of the total.
    pub fn reduce_input(&self, total: &[Figure]) -> Option<Vec<u8>> {
        self.function()?;
        let fields = total.iter().map(|figure| {
            format!(
                "{}:{}",
                serde_json::Value::from(figure.column.as_str()),
                figure.value
            )
        });
        Some(format!("{{{}}}\n", fields.collect::<Vec<_>>().join(",")).into_bytes())
    }
}
