//! Lowers exception handling and [`atomics`] to instructions that every engine has (GUEST.md
//! section 3, items 8 and 9). The result is an ordinary module, which is then metered.
//!
//! A throw puts the exception into a global, sets a flag and jumps to the nearest handler, or
//! returns. Each call that may throw is followed by a look at the flag.
//!
//! An exception, and so an `exnref`, is an i64. Its low half is the index of the tag plus 1, and its
//! high half is the payload. Null is 0.

mod atomics;
mod body;
mod survey;

use super::injected::mutable;
use super::{RewriteError, add_function};
use crate::custom_sections::bytes_at;
use std::convert::Infallible;
use survey::Survey;
use wasm_encoder::reencode::{self, Reencode};
use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, ExportKind, ExportSection, Function, FunctionSection,
    GlobalSection, Instruction, Module, RawSection, TypeSection, ValType,
};
use wasmparser::{
    AbstractHeapType, ExportSectionReader, ExternalKind, HeapType, Operator, Parser, Payload,
};

/// Number of added functions: the new `_start`.
pub(super) const FUNCTIONS: u32 = 1;

/// Lowers a module that has passed the checks. All indices stay as they are.
pub(super) fn lower(module: &[u8]) -> Result<Vec<u8>, RewriteError> {
    let survey = Survey::of(module)?;
    let mut lowered = Module::new();
    let mut globals = GlobalSection::new();
    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::TypeSection(_) => {
                lowered.section(&types(&survey)?);
            }
            Payload::FunctionSection(reader) => {
                let mut functions = FunctionSection::new();
                ExnAsInteger.parse_function_section(&mut functions, reader)?;
                lowered.section(functions.function(survey.type_of(survey.start)));
            }
            Payload::TagSection(_) => {}
            Payload::GlobalSection(reader) => {
                ExnAsInteger.parse_global_section(&mut globals, reader)?;
            }
            // The exports follow the globals. Every program has exports, but not all have globals.
            Payload::ExportSection(reader) => {
                add_globals(&mut globals, &survey);
                lowered.section(&globals);
                lowered.section(&exports(reader, &survey)?);
            }
            Payload::CodeSectionStart { .. } => {
                lowered.section(&code(&survey)?);
            }
            other => {
                if let Some((id, range)) = other.as_section() {
                    let data = bytes_at(module, range);
                    lowered.section(&RawSection { id, data });
                }
            }
        }
    }
    Ok(lowered.finish())
}

/// The program's types, then those of [`Survey::landing_type`].
fn types(survey: &Survey<'_>) -> Result<TypeSection, RewriteError> {
    let mut section = TypeSection::new();
    for ty in &survey.types {
        section.ty().func_type(&ExnAsInteger.func_type(ty.clone())?);
    }
    for ty in survey.try_types() {
        let ty = ExnAsInteger.func_type(ty.clone())?;
        section.ty().function(ty.params().iter().copied(), []);
    }
    Ok(section)
}

/// [`Survey`] has their indices.
fn add_globals(globals: &mut GlobalSection, survey: &Survey<'_>) {
    globals.global(mutable(ValType::I32), &ConstExpr::i32_const(0));
    globals.global(mutable(ValType::I64), &ConstExpr::i64_const(0));
    atomics::Operands::add_globals(globals);
    // `ref.func` is valid only for functions that are named outside the code, and the program's
    // `_start` loses its export.
    globals.global(
        mutable(ValType::FUNCREF),
        &ConstExpr::ref_func(survey.start),
    );
}

fn exports(
    reader: ExportSectionReader<'_>,
    survey: &Survey<'_>,
) -> Result<ExportSection, RewriteError> {
    let mut section = ExportSection::new();
    for export in reader {
        let export = export?;
        if export.name == "_start" {
            section.export(export.name, ExportKind::Func, survey.function_count());
        } else if export.kind != ExternalKind::Tag {
            ExnAsInteger.parse_export(&mut section, export)?;
        }
    }
    Ok(section)
}

/// The program's functions, then a `_start` that traps if an exception is not caught.
fn code(survey: &Survey<'_>) -> Result<CodeSection, RewriteError> {
    let mut section = CodeSection::new();
    for (function, body) in &survey.bodies {
        add_function(&mut section, &body::lower(survey, *function, body)?)?;
    }
    let mut start = Function::new([]);
    let mut to = start.instructions();
    to.call(survey.start).global_get(survey.pending_global());
    to.if_(BlockType::Empty).unreachable().end().end();
    section.function(&start);
    Ok(section)
}

fn is_exnref(ty: wasmparser::ValType) -> bool {
    matches!(ty, wasmparser::ValType::Ref(ty) if is_exn(ty.heap_type()))
}

const fn is_exn(ty: HeapType) -> bool {
    matches!(
        ty,
        HeapType::Abstract {
            ty: AbstractHeapType::Exn,
            ..
        }
    )
}

/// Replaces the type `exnref` and its null.
struct ExnAsInteger;

impl Reencode for ExnAsInteger {
    type Error = Infallible;

    fn val_type(&mut self, ty: wasmparser::ValType) -> Result<ValType, reencode::Error> {
        if is_exnref(ty) {
            return Ok(ValType::I64);
        }
        reencode::utils::val_type(self, ty)
    }

    fn instruction<'a>(
        &mut self,
        operator: Operator<'a>,
    ) -> Result<Instruction<'a>, reencode::Error> {
        match operator {
            Operator::RefNull { hty } if is_exn(hty) => Ok(Instruction::I64Const(0)),
            other => reencode::utils::instruction(self, other),
        }
    }
}
