//! What a question computes: from a contributor's file to numbers, and from numbers to figures.

use crate::encryption::HpkeSecret;
use crate::form::{RulesError, Units, read_form, refuse, vdaf};
use crate::function::{self, FunctionRun};
use crate::one_row::OneRow;
use crate::repairs::Repairs;
use crate::statistics::Layout;
use crate::table::Table;
use crate::vdaf::{Bound, Vdaf};
use shared::ids::{Digest, StudyId};
use shared::sum::form::{Asked, Bins, Column, Form, Function, Statistics};
use shared::sum::{Epsilon, Figure, FileNote, FileProblem, Question, Statistic, Study, TableText};
use shared::text::plain::plain_lines;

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
    OneRow(OneRow),
    Function(Function),
}

/// The numbers that a contributor would send.
#[derive(Debug, Clone)]
pub struct Measurement {
    pub(crate) numbers: Vec<u128>,
    /// The same for people, with the noise that the total gets.
    pub figures: Vec<Figure>,
    /// Number of rows that the numbers are made from. It is not sent.
    pub rows: usize,
    pub notes: Vec<FileNote>,
    /// What was changed or left out, so that there is a report.
    pub repairs: Vec<String>,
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
        let plan = Self::with_form(study, form, asked)?;
        let shared = plan.shared_secret(question.study_id, question.nonce);
        if shared.is_some_and(|secret| secret.public() != question.collector_hpke_key) {
            return refuse("the rules share each total, and the question has a private key for it");
        }
        Ok(plan)
    }

    fn with_form(study: &Study, form: Form, asked: Asked) -> Result<Self, RulesError> {
        let (vdaf, program) = match &asked {
            Asked::Statistics(_) if !study.programs.contains(&Statistics::program()) => {
                return refuse(format!("{} allows only its own functions", study.name));
            }
            Asked::Statistics(statistics) => {
                let layout = Layout::new(&form, statistics)?;
                match layout.for_one_row() {
                    Some(row) if form.options.exactly_one_row => {
                        (vdaf(row.bound(), row.len())?, Program::OneRow(row))
                    }
                    _ => (
                        vdaf(layout.bound(), layout.len())?,
                        Program::Statistics(layout),
                    ),
                }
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
            Program::Statistics(_) | Program::OneRow(_) => None,
        }
    }

    /// The column that the question divides most finely, if it has more bins than `limit`.
    pub fn bins_above(&self, limit: u32) -> Option<Bins> {
        let Program::Statistics(layout) = &self.program else {
            return None;
        };
        let bins = layout.bins().map(|(_, bins)| bins);
        bins.filter(|bins| bins.count > limit)
            .max_by_key(|bins| bins.count)
    }

    /// Where the rules share totals, the key to which that of a question is encrypted. It follows
    /// from public values, so only the coordinator's check of who asks for the shares guards it.
    pub fn shared_secret(&self, study: StudyId, nonce: [u8; 16]) -> Option<HpkeSecret> {
        let seed = [b"manyhands/shtl/1".as_slice(), &study.0, &nonce].concat();
        (self.form.options.share_total).then(|| HpkeSecret::derive(&Digest::of(&seed).0))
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
            Program::OneRow(row) => &row.columns,
            Program::Function(_) => &self.form.columns,
        }
    }

    /// Reads and checks a contributor's file.
    pub fn read(&self, file: TableText) -> Result<Step, FileProblem> {
        self.read_with(file, None)
    }

    /// Like [`read`](Self::read), with the file's decimal mark if the user has named it.
    pub fn read_with(&self, file: TableText, mark: Option<char>) -> Result<Step, FileProblem> {
        let table = Table::read(file, self.columns(), &self.form, mark)?;
        self.step(table, Repairs::default())
    }

    /// Like [`read_with`](Self::read_with), but numbers are moved into their range, and bad and
    /// surplus rows are left out. It fails only if the file is no table with the needed columns.
    pub fn read_and_repair(
        &self,
        file: TableText,
        mark: Option<char>,
    ) -> Result<Step, FileProblem> {
        let mut repairs = Repairs::allowed();
        let table = Table::read_with(file, self.columns(), &self.form, mark, &mut repairs)?;
        self.step(table, repairs)
    }

    fn step(&self, mut table: Table, mut repairs: Repairs) -> Result<Step, FileProblem> {
        let rows = table.rows().len();
        if rows == 0 && !repairs.is_allowed() {
            if self.form.options.exactly_one_row {
                return Err(FileProblem::RowMissing);
            }
            table.notes.push(FileNote::EmptyTable);
        }
        let numbers = match &self.program {
            _ if rows == 0 && repairs.is_allowed() => {
                let mut measurement = self.measure_nothing("the table has no usable rows");
                measurement.repairs.splice(..0, repairs.warnings());
                return Ok(Step::Measured(measurement));
            }
            Program::Statistics(layout) => layout.numbers(&table),
            Program::OneRow(row) => row.numbers(table.rows().next()),
            Program::Function(function) if rows == 0 => {
                function::numbers(function, b"", &mut repairs)?
            }
            Program::Function(function) => {
                let run = FunctionRun::new(function, self.columns(), table, repairs);
                return Ok(Step::Run(run));
            }
        };
        let measurement = self.measurement(&numbers, rows, table.notes, repairs.warnings());
        Ok(Step::Measured(measurement))
    }

    /// Takes what the map stage of the function has written.
    pub fn measure_output(
        &self,
        mut run: FunctionRun,
        output: &[u8],
    ) -> Result<Measurement, FileProblem> {
        let function = self
            .function()
            .expect("only the plan of a function makes a run");
        let numbers = function::numbers(function, output, &mut run.repairs)?;
        Ok(self.measurement(&numbers, run.rows, run.notes, run.repairs.warnings()))
    }

    /// The numbers of a machine that must answer, and has no rows for this `cause`.
    pub fn measure_nothing(&self, cause: &str) -> Measurement {
        let no_rows = "no rows";
        let (numbers, content) = match &self.program {
            Program::Statistics(layout) => (vec![0; layout.len()], no_rows),
            Program::OneRow(row) => (row.numbers(None), "the middle of each range"),
            Program::Function(function) => (function::zeros(function), no_rows),
        };
        let repair = format!("the report has {content}, because {cause}");
        self.measurement(&numbers, 0, Vec::new(), vec![repair])
    }

    fn measurement(
        &self,
        numbers: &[i128],
        rows: usize,
        notes: Vec<FileNote>,
        repairs: Vec<String>,
    ) -> Measurement {
        let mut figures = self.total(numbers, 1);
        figures.retain(|figure| figure.statistic != Statistic::Mean);
        let numbers = numbers.iter().map(|number| number.unsigned_abs()).collect();
        Measurement {
            numbers,
            figures,
            rows,
            notes,
            repairs,
        }
    }

    /// The figures of a total of so many reports.
    pub(crate) fn total(&self, numbers: &[i128], reports: u32) -> Vec<Figure> {
        self.figures(numbers, reports, None)
    }

    /// Size of one aggregator's share of the total.
    pub fn share_bytes(&self) -> usize {
        self.vdaf.zero().len()
    }

    /// The figures of a total of no reports. They show the noise before a question is asked. That
    /// of a mean is for `reports` tables of `max_rows` rows, spread evenly over the groups.
    pub fn estimate(&self, reports: u32) -> Vec<Figure> {
        let len = match &self.program {
            Program::Statistics(layout) => layout.len(),
            Program::OneRow(row) => row.len(),
            Program::Function(function) => function.numbers.len(),
        };
        self.figures(&vec![0; len], 0, Some(reports))
    }

    fn figures(&self, numbers: &[i128], reports: u32, expected: Option<u32>) -> Vec<Figure> {
        let noise = self.vdaf.noise(self.epsilon);
        match &self.program {
            Program::Statistics(layout) => layout.figures(numbers, noise, expected),
            Program::OneRow(row) => {
                row.figures(numbers, reports, noise, expected.unwrap_or(reports))
            }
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
