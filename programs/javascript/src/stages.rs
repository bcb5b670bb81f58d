//! The stages. Map calls the script's `map(line)` or `mapRow(row)` for each line or row, or its
//! `mapLines(lines)` or `mapRows(rows)` once for each task. Reduce calls its `reduce(lines)` with
//! the lines of all results. [`values`] has the same for functions on values.

use crate::messages::{Warnings, in_line, shortened};
use crate::prelude::{Failure, Prelude, Role};
use crate::script::{self, Script};
use crate::steps::Steps;
use crate::{input, replay, text_check, values};
use rquickjs::object::Property;
use rquickjs::{Atom, Ctx, Function, IntoJs, Object};
use std::collections::BTreeSet;
use tables::{Record, Table};

/// Texts that JavaScript makes of values that are neither text nor number, and their usual cause.
const ODD_TEXTS: [(&str, &str); 3] = [
    ("NaN", "a value in a calculation is missing or no number"),
    ("undefined", "a field or an item does not exist"),
    ("[object ", "an object or a promise was put into a text"),
];

const NO_REDUCE: &str = "a sweep gives a table and calls no reduce: \
    move reduce to a function that gets this table as its --input";
const BLANK_LINE: &str = "empty lines are not JSON, and are left out";
const LEAVE_OUT_BLANK: &str =
    "empty lines are not JSON: leave them out in mapLines, or write map(line), which skips them";
/// `Number.MAX_SAFE_INTEGER`.
const MAX_EXACT: i64 = (1 << 53) - 1;

/// What the input of a task is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Input {
    /// Lines or rows.
    Data,
    /// The line `START END`.
    Range,
    /// A table whose only row has the parameters of a point.
    Sweep,
}

/// What a job says about its function.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Job<'a> {
    pub(crate) source: &'a str,
    /// Empty for the job's seed 0.
    pub(crate) seed: &'a str,
    /// Whether each task begins with the header of a table.
    pub(crate) is_table: bool,
    pub(crate) input: Input,
    /// The arg `values`. `None` for a function on text.
    pub(crate) values: Option<&'a str>,
    pub(crate) warnings: &'static Warnings,
    pub(crate) steps: &'static Steps,
    /// Whether a private sum adds up the results of `map`.
    pub(crate) is_summed: bool,
    /// The time at which the script's clock stands, in ms since 1970.
    pub(crate) now: f64,
    /// Whether the script runs again for a check, and so must not write files.
    pub(crate) is_replay: bool,
    pub(crate) compile: crate::jit::Mode,
    /// Whether the job allows loading code, which `WebAssembly` needs.
    pub(crate) may_load: bool,
}

/// A script whose top level has run.
pub(crate) struct Run<'js> {
    pub(crate) ctx: Ctx<'js>,
    pub(crate) prelude: Prelude<'js>,
    pub(crate) script: Script<'js>,
    pub(crate) warnings: &'static Warnings,
    gets_values: bool,
}

/// The name of the function that [`map`] would call, on a line of its own. A second word says if
/// the script may use `WebAssembly`.
pub(crate) fn entry(ctx: &Ctx<'_>, job: &Job<'static>) -> Result<String, String> {
    let run = Run::begin(ctx, job, None)?;
    let is_needed = crate::webassembly::is_needed(job.source);
    let needs = if is_needed { " WebAssembly" } else { "" };
    Ok(format!("\n{}{needs}\n", run.script.name))
}

/// The lines that the script makes of a task's input.
pub(crate) fn map(ctx: &Ctx<'_>, job: &Job<'static>) -> Result<String, String> {
    let input = input::read()?;
    // With the split `files`, a file keeps its byte-order mark.
    let input = input.strip_prefix('\u{feff}').unwrap_or(input);
    let (table, types) = match job.values {
        _ if !job.is_table => (None, Vec::new()),
        _ if job.input == Input::Sweep => (Some(Table::with_separator(input, b',')), Vec::new()),
        Some(schemas) => {
            values::find_table(schemas, input).map(|(table, types)| (Some(table), types))?
        }
        None => (Some(Table::new(input)), Vec::new()),
    };
    let table = table.map(|table| &*Box::leak(Box::new(table)));
    let run = Run::begin(ctx, job, table)?;
    let name = script::NAME;
    let map = run.script.map.as_ref().ok_or_else(|| {
        format!("{name} has no function mapValue: write function mapValue(value) {{ return … }}")
    })?;
    run.script.check_kind(run.gets_values)?;
    run.explained(run.prelude.invoke::<()>("beforeMap", (job.is_table,)))?;
    let output = match table {
        _ if job.input == Input::Range => run.map_range(map, input)?,
        Some(table) if job.input == Input::Sweep => run.map_point(map, table)?,
        Some(table) if run.gets_values => values::map_rows(&run, map, table, &types)?,
        None if run.gets_values => {
            values::map_lines(&run, map, input, job.values.unwrap_or_default())?
        }
        Some(table) if run.script.gets_rows => run.map_rows(map, table)?,
        None if run.script.gets_rows => {
            return Err(format!(
                "{name} reads rows, so each task needs the header of the table: use the split csv:1MiB"
            ));
        }
        _ if run.script.gets_all => run.map_all_lines(map, input)?,
        Some(table) => run.map_each_line(map, table.body.rest, table.body.line)?,
        None => run.map_each_line(map, input, 1)?,
    };
    job.warnings.line.set(None);
    run.explained(run.prelude.invoke::<()>("afterMap", ()))?;
    replay::check_readings(&run, job, "map")?;
    Ok(output)
}

/// The lines that the script makes of all results of map. Without a function `reduce` these are the
/// result.
pub(crate) fn reduce(ctx: &Ctx<'_>, job: &Job<'static>) -> Result<String, String> {
    let run = Run::begin(ctx, job, None)?;
    let Some(reduce) = &run.script.reduce else {
        let is_empty = input::copy()? == 0;
        run.explained(run.prelude.invoke::<()>("beforeReduce", (is_empty,)))?;
        return Ok(String::new());
    };
    let input = input::read()?;
    run.explained(
        run.prelude
            .invoke::<()>("beforeReduce", (input.is_empty(),)),
    )?;
    let output = if run.gets_values {
        let output = values::reduce(&run, reduce, input)?;
        replay::check_readings(&run, job, "reduce")?;
        output
    } else {
        reduce_text(&run, reduce, input, job)?
    };
    run.explained(
        run.prelude
            .invoke::<()>("afterReduce", (output.is_empty(),)),
    )?;
    Ok(output)
}

/// Calls `reduce(lines)`, and fails if it takes text for values.
fn reduce_text<'js>(
    run: &Run<'js>,
    reduce: &Function<'js>,
    input: &str,
    job: &Job<'static>,
) -> Result<String, String> {
    /// Lines at the beginning of the input and of the result in which mistakes are looked for.
    const CHECKED_LINES: usize = 20;
    let output = run.call_with_lines(reduce, Role::Reduce, input);
    if output.is_ok() {
        replay::check_readings(run, job, "reduce")?;
    }
    if text_check::text_matters(run, reduce, input, job) {
        if output.is_ok() {
            return Err(text_check::PROBLEM.to_owned());
        }
        // It explains the script's own error.
        run.warnings.add(text_check::PROBLEM.to_owned());
    }
    let output = output?;
    let [given, returned] = [input, &output].map(|text| {
        let lines = text.lines().take(CHECKED_LINES);
        lines.map(shortened).collect::<Vec<_>>()
    });
    run.explained(
        run.prelude
            .invoke::<()>("findJoinedNumbers", (given, returned)),
    )?;
    Ok(output)
}

impl<'js> Run<'js> {
    /// Runs the prelude and the top level of the script.
    pub(crate) fn begin(
        ctx: &Ctx<'js>,
        job: &Job<'_>,
        table: Option<&'static Table<'static>>,
    ) -> Result<Self, String> {
        let prelude = Prelude::run(ctx, job, table);
        let prelude = prelude.map_err(|error| format!("the prelude fails: {error}"))?;
        let script = Script::run(ctx, &prelude, job.source);
        Ok(Self {
            ctx: ctx.clone(),
            script: script.map_err(|error| prelude.explain(&error).message)?,
            prelude,
            warnings: job.warnings,
            gets_values: job.values.is_some(),
        })
    }

    pub(crate) fn explained<T>(&self, result: rquickjs::Result<T>) -> Result<T, String> {
        result.map_err(|error| self.prelude.explain(&error).message)
    }

    /// Calls a function with an input that is made of `text`.
    pub(crate) fn call(
        &self,
        function: &Function<'js>,
        role: Role,
        input: impl IntoJs<'js>,
        text: &str,
    ) -> Result<String, Failure> {
        let output = self.prelude.call(function, role, input, text);
        let output = output.map_err(|error| self.prelude.explain(&error))?;
        for (odd, cause) in ODD_TEXTS {
            // The script may have changed the case of a word in its input.
            let is_given = || {
                text.to_ascii_lowercase()
                    .contains(&odd.to_ascii_lowercase())
            };
            let is_new = output.contains(odd)
                && values::has_word(&output, odd)
                && !values::has_word(text, odd);
            if is_new && (odd == "NaN" || !is_given()) {
                let odd = odd.replace(' ', " …]");
                self.warnings.add(format!("the result has {odd}: {cause}"));
            }
        }
        Ok(output)
    }

    fn call_with_lines(
        &self,
        function: &Function<'js>,
        role: Role,
        text: &str,
    ) -> Result<String, String> {
        let lines: Vec<&str> = text.lines().collect();
        self.call(function, role, lines, text)
            .map_err(|failure| failure.message)
    }

    /// A second call without the empty lines would repeat what the first one has changed.
    fn map_all_lines(&self, map: &Function<'js>, text: &str) -> Result<String, String> {
        self.call_with_lines(map, Role::MapAll, text)
            .inspect_err(|message| {
                let blank = text.lines().position(|line| line.trim().is_empty());
                if let Some(line) = blank.filter(|_| message.contains("JSON")).map(|at| at + 1) {
                    self.warnings.add(format!(
                        "line {line} of this task's input: {LEAVE_OUT_BLANK}"
                    ));
                }
            })
    }

    fn map_each_line(
        &self,
        map: &Function<'js>,
        text: &str,
        first: usize,
    ) -> Result<String, String> {
        let mut output = String::new();
        for (line, number) in text.lines().zip(first..) {
            self.warnings.line.set(Some(number));
            let mapped = self.call(map, Role::MapOne, line, line);
            match mapped {
                Ok(lines) => output += &lines,
                Err(failure) if line.trim().is_empty() && failure.message.contains("JSON") => {
                    self.warnings.add(BLANK_LINE.to_owned());
                }
                Err(failure) => return Err(in_line(number, line, &failure.message)),
            }
        }
        Ok(output)
    }

    fn map_range(&self, map: &Function<'js>, input: &str) -> Result<String, String> {
        if self.script.gets_rows {
            return Err(
                "a range has no rows: write map(n), or use --sweep n=START..END".to_owned(),
            );
        }
        let mut ends = input.split_whitespace().map(str::parse::<i64>);
        let (Some(Ok(start)), Some(Ok(end))) = (ends.next(), ends.next()) else {
            return Err("the input of a range must be START END".to_owned());
        };
        if start < -MAX_EXACT || end > MAX_EXACT + 1 {
            return Err(format!(
                "numbers beyond {MAX_EXACT} are not exact: use a range from 0, and add a BigInt"
            ));
        }
        if self.script.gets_all {
            let numbers: Vec<i64> = (start..end).collect();
            return self
                .call(map, Role::MapAll, numbers, input)
                .map_err(|failure| failure.message);
        }
        let map_one = |number: i64| {
            let mapped = self.call(map, Role::MapOne, number, &number.to_string());
            mapped.map_err(|failure| format!("for the number {number}: {}", failure.message))
        };
        (start..end).map(map_one).collect()
    }

    fn map_point(&self, map: &Function<'js>, table: &Table<'_>) -> Result<String, String> {
        if self.script.reduce.is_some() {
            return Err(NO_REDUCE.to_owned());
        }
        let mut records = table.records();
        let record = records.next().ok_or("the point has no values")?;
        let marks = records.next();
        let marks: Vec<&str> = marks.iter().flat_map(Record::texts).collect();
        let cells: Vec<&str> = record.texts().collect();
        let quoted: Vec<bool> = record.cells.iter().map(|cell| cell.is_quoted).collect();
        let pairs = table.names.iter().zip(&cells);
        let pairs: Vec<_> = pairs.map(|(name, cell)| format!("{name}={cell}")).collect();
        let row: Object<'js> = self.explained(
            self.prelude
                .invoke("point", (table.names.clone(), cells, quoted, marks)),
        )?;
        let mapped = if self.script.gets_all {
            self.call(map, Role::MapAll, vec![row], record.text)
        } else {
            self.call(map, Role::MapOne, row, record.text)
        };
        mapped.map_err(|failure| format!("for {}: {}", pairs.join(", "), failure.message))
    }

    pub(crate) fn column_names(&self, table: &Table<'_>) -> Result<Vec<Atom<'js>>, String> {
        let atom = |name: &String| Atom::from_str(self.ctx.clone(), name);
        self.explained(table.names.iter().map(atom).collect())
    }

    /// Checks the shape of a row.
    pub(crate) fn begin_row(&self, table: &Table<'_>, record: &Record<'_>) -> Result<(), String> {
        self.warnings.line.set(Some(record.line));
        let checked = table.check(record);
        checked.map_err(|problem| in_line(record.line, record.text, &problem))
    }

    fn map_rows(&self, map: &Function<'js>, table: &Table<'_>) -> Result<String, String> {
        let prototype = self.prelude.invoke("rowPrototype", (table.names.clone(),));
        let prototype: Object<'js> = self.explained(prototype)?;
        let names = self.column_names(table)?;
        let row_of = |record: &Record<'_>| {
            let row = Object::new_proto(self.ctx.clone(), Some(&prototype))?;
            for (at, name) in names.iter().enumerate() {
                let cell = record.cell(at);
                // An assignment would lose a column that is called `__proto__`.
                row.prop(
                    name.clone(),
                    Property::from(cell).writable().enumerable().configurable(),
                )?;
            }
            Ok(row)
        };
        let (mut output, mut rows) = (String::new(), Vec::new());
        for record in table.records() {
            let (line, text) = (record.line, record.text);
            self.begin_row(table, &record)?;
            let row = self.explained(row_of(&record))?;
            if self.script.gets_all {
                rows.push(row);
                continue;
            }
            output += &self.call(map, Role::MapOne, row, text).map_err(|failure| {
                let in_cell = in_cell(&failure, table, [record].into_iter());
                in_cell.unwrap_or_else(|| in_line(line, text, &failure.message))
            })?;
        }
        self.warnings.line.set(None);
        if rows.is_empty() {
            return Ok(output);
        }
        self.call(map, Role::MapAll, rows, table.body.rest)
            .map_err(|failure| in_cell(&failure, table, table.records()).unwrap_or(failure.message))
    }
}

/// The error with the first line and the columns that have the text which `number` could not read.
fn in_cell<'a>(
    failure: &Failure,
    table: &Table<'_>,
    records: impl Iterator<Item = Record<'a>>,
) -> Option<String> {
    let wanted = failure.cell.as_deref()?;
    let (mut first, mut columns) = (None, BTreeSet::new());
    for record in records {
        for (at, name) in table.names.iter().enumerate() {
            if record.cell(at) == wanted {
                first.get_or_insert((record.line, record.text));
                columns.insert(name.as_str());
            }
        }
    }
    let (line, text) = first?;
    let columns = shortened(&Vec::from_iter(columns).join(" or "));
    Some(in_line(
        line,
        text,
        &format!("column {columns}: {}", failure.message),
    ))
}
