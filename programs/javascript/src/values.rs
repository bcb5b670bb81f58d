//! Calls functions on values: `mapValue(value)` or `mapBatch(values)`, and `reduceValues(values)`.
//! `values.js` writes what they return.

use crate::messages::{in_line, shortened};
use crate::prelude::Role;
use crate::stages::Run;
use rquickjs::object::Property;
use rquickjs::{Array, Atom, Function, IntoJs as _, Object, Value};
use tables::{BYTES_START, ColumnType, HeaderKey, Record, Schema, Table};

const OTHER_HEADER: &str = "this table has other columns than those whose types were decided when \
    the job was posted: post the job again";
const CHOOSE_TYPE: &str = "choose its type with --column-type NAME=TYPE";
/// An integer with so many digits may be no exact number.
const INEXACT_DIGITS: usize = 16;

/// Reads the header of a task's input, and finds the types of its columns among the `schemas`.
pub(crate) fn find_table<'a>(
    schemas: &str,
    input: &'a str,
) -> Result<(Table<'a>, Vec<Option<ColumnType>>), String> {
    let parse = |schema| Schema::parse(schema, input.len());
    let schemas: Option<Vec<Schema>> = schemas.split(' ').map(parse).collect();
    let mut schemas = schemas.ok_or("the arg values does not have the types of a table")?;
    let keys: Vec<HeaderKey> = schemas.iter().map(|schema| schema.header).collect();
    let (place, table) = HeaderKey::find(&keys, input).ok_or(OTHER_HEADER)?;
    let types = schemas.swap_remove(place).types;
    if types.len() != table.names.len() {
        return Err(OTHER_HEADER.to_owned());
    }
    Ok((table, types))
}

/// Calls the map function with the rows of a table.
pub(crate) fn map_rows<'js>(
    run: &Run<'js>,
    map: &Function<'js>,
    table: &Table<'_>,
    types: &[Option<ColumnType>],
) -> Result<String, String> {
    let names = (table.names.clone(), table.names.clone());
    let prototype = run.prelude.invoke("strictRowPrototype", names);
    let columns = Columns {
        prototype: run.explained(prototype)?,
        atoms: run.column_names(table)?,
        names: &table.names,
        types,
    };
    let rows = table.records().map(|record| {
        run.begin_row(table, &record)?;
        let row = columns.row(run, &record);
        let row = row.map_err(|problem| in_line(record.line, record.text, &problem))?;
        Ok((record.line, record.text, row))
    });
    let output = map_each(run, map, rows, table.body.rest)?;
    check_spellings(run, &output)?;
    Ok(output)
}

/// Only the rows of a table have their columns in any letter case. In a copy that reaches a later
/// function, the script's spelling would give `undefined`.
fn check_spellings(run: &Run<'_>, output: &str) -> Result<(), String> {
    let spellings: Vec<Vec<String>> = run.explained(run.prelude.invoke("spellings", ()))?;
    for pair in spellings {
        if let [spelling, name] = pair.as_slice()
            && output.contains(&format!("\"{name}\":"))
        {
            return Err(format!(
                "the function reads the column \"{name}\" as \"{spelling}\", and also returns it \
                under its own name: spell the columns as the table does"
            ));
        }
    }
    Ok(())
}

/// Calls the map function with each line, read as the arg `values` says in `form`.
pub(crate) fn map_lines<'js>(
    run: &Run<'js>,
    map: &Function<'js>,
    input: &str,
    form: &str,
) -> Result<String, String> {
    let fields = form
        .split(' ')
        .filter_map(|schema| Schema::parse(schema, 1));
    let fields: Vec<Schema> = fields.collect();
    let line_type = ColumnType::named(form);
    let read = |line: &str| match line_type {
        Some(ColumnType::Text) => run.explained(line.into_js(&run.ctx)),
        Some(wanted) => read_as(run, line, wanted),
        None => {
            let value = decode(run, line)?;
            type_fields(run, &value, &fields)?;
            Ok(value)
        }
    };

    let lines = (1..).zip(input.lines());
    let lines =
        lines.filter(|(_, line)| line_type == Some(ColumnType::Text) || !line.trim().is_empty());
    let values = lines.map(|(number, line)| {
        let value = read(line).map_err(|problem| in_line(number, line, &problem))?;
        Ok((number, line, value))
    });
    map_each(run, map, values, input)
}

pub(crate) fn reduce<'js>(
    run: &Run<'js>,
    reduce: &Function<'js>,
    input: &str,
) -> Result<String, String> {
    let values = run.explained(Array::new(run.ctx.clone()))?;
    for (at, line) in input.lines().enumerate() {
        run.explained(values.set(at, decode(run, line)?))?;
    }
    let output = run.call(reduce, Role::Reduce, values, input);
    output.map_err(|failure| failure.message)
}

/// Each of the `values` comes after the number and the text of its line. `text` is all of them.
fn map_each<'js, 'a>(
    run: &Run<'js>,
    map: &Function<'js>,
    values: impl Iterator<Item = Result<(usize, &'a str, Value<'js>), String>>,
    text: &str,
) -> Result<String, String> {
    let (mut output, mut batch) = (String::new(), Vec::new());
    for value in values {
        let (number, line, value) = value?;
        if run.script.gets_all {
            batch.push(value);
            continue;
        }
        run.warnings.line.set(Some(number));
        let mapped = run.call(map, Role::MapOne, value, line);
        output += &mapped.map_err(|failure| in_line(number, line, &failure.message))?;
    }
    run.warnings.line.set(None);
    if batch.is_empty() {
        return Ok(output);
    }
    let output = run.call(map, Role::MapAll, batch, text);
    output.map_err(|failure| failure.message)
}

fn decode<'js>(run: &Run<'js>, line: &str) -> Result<Value<'js>, String> {
    if !line.contains(BYTES_START) && !may_have_large_integer(line) {
        match run.ctx.json_parse(line) {
            Ok(value) => return Ok(value),
            // The line may have one of the additions to JSON.
            Err(_) => drop(run.ctx.catch()),
        }
    }
    let value = run.explained(run.prelude.invoke("readValue", (line,)));
    value.map_err(|problem| format!("it is not JSON: {problem}"))
}

/// Whether lines of values have this word, other than by chance among the digits of bytes.
pub(crate) fn has_word(lines: &str, word: &str) -> bool {
    let mut parts = lines.split(BYTES_START);
    let first = parts.next();
    let after_bytes = parts.filter_map(|part| Some(part.split_once('"')?.1));
    first
        .into_iter()
        .chain(after_bytes)
        .any(|text| text.contains(word))
}

fn may_have_large_integer(line: &str) -> bool {
    let numbers = line
        .as_bytes()
        .split(|byte| !byte.is_ascii_digit() && *byte != b'.');
    let mut long = numbers.filter(|number| number.len() >= INEXACT_DIGITS);
    long.any(|number| !number.contains(&b'.'))
}

/// The columns of a table, of which it makes rows.
struct Columns<'js, 'a> {
    prototype: Object<'js>,
    atoms: Vec<Atom<'js>>,
    names: &'a [String],
    types: &'a [Option<ColumnType>],
}

impl<'js> Columns<'js, '_> {
    fn row(&self, run: &Run<'js>, record: &Record<'_>) -> Result<Value<'js>, String> {
        let row = run.explained(Object::new_proto(run.ctx.clone(), Some(&self.prototype)))?;
        let columns = self.names.iter().zip(&self.atoms).zip(self.types);
        for (at, ((name, atom), column_type)) in columns.enumerate() {
            let Some(column_type) = column_type else {
                guard(run, &row, name)?;
                continue;
            };
            let value = column_type.read_in(record, at);
            let value = value.ok_or_else(|| {
                format!("column {name}: {}", misfit(record.cell(at), *column_type))
            })?;
            // An assignment would lose a column that is called `__proto__`.
            let property = Property::from(js_value(run, value)?);
            run.explained(row.prop(
                atom.clone(),
                property.writable().enumerable().configurable(),
            ))?;
        }
        Ok(row.into_value())
    }
}

fn guard<'js>(run: &Run<'js>, row: &Object<'js>, name: &str) -> Result<(), String> {
    run.explained(run.prelude.invoke::<()>("guardColumn", (row.clone(), name)))
}

fn misfit(cell: &str, wanted: ColumnType) -> String {
    let (cell, wanted) = (shortened(cell), wanted.name());
    format!("\"{cell}\" does not fit the type {wanted}: {CHOOSE_TYPE}")
}

fn read_as<'js>(run: &Run<'js>, cell: &str, wanted: ColumnType) -> Result<Value<'js>, String> {
    js_value(run, wanted.read(cell).ok_or_else(|| misfit(cell, wanted))?)
}

/// Converts or guards the fields of a JSON object for which the submitter has decided a type.
fn type_fields<'js>(run: &Run<'js>, value: &Value<'js>, fields: &[Schema]) -> Result<(), String> {
    let has_fields = |object: &&Object<'js>| !object.is_array() && !object.is_typed_array::<u8>();
    let object = value.as_object().filter(|_| !fields.is_empty());
    let Some(object) = object.filter(has_fields) else {
        return Ok(());
    };
    let names: Vec<String> = run.explained(object.keys().collect())?;
    for name in names {
        let key = HeaderKey::of_field(&name);
        let field = fields.iter().find(|field| field.header == key);
        match field.and_then(|field| field.types.first()) {
            None | Some(Some(ColumnType::DayFirstText)) => {}
            Some(None) => guard(run, object, &name)?,
            Some(Some(wanted)) => {
                let given: Value<'js> = run.explained(object.get(&name))?;
                if let Some(text) = given.as_string() {
                    let typed = read_as(run, &run.explained(text.to_string())?, *wanted);
                    let typed = typed.map_err(|problem| format!("field {name}: {problem}"))?;
                    run.explained(object.set(&name, typed))?;
                }
            }
        }
    }
    Ok(())
}

fn js_value<'js>(run: &Run<'js>, value: tables::Value<'_>) -> Result<Value<'js>, String> {
    let ctx = run.ctx.clone();
    match value {
        tables::Value::Null => Ok(Value::new_null(ctx)),
        tables::Value::Text(text) => run.explained((&*text).into_js(&ctx)),
        tables::Value::Boolean(value) => Ok(Value::new_bool(ctx, value)),
        tables::Value::Number(number) => Ok(Value::new_float(ctx, number)),
        tables::Value::Json(text) => decode(run, &text),
        tables::Value::Integer(digits) => {
            if let Ok(small) = digits.parse::<i32>() {
                return Ok(Value::new_int(ctx, small));
            }
            let sign = if digits.starts_with('-') { "-" } else { "" };
            let digits = digits.trim_start_matches(['+', '-', '0']);
            decode(run, &[sign, digits].concat())
        }
    }
}
