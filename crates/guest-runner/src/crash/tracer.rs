//! Makes a copy of a rewritten module that keeps its call stack in exported globals.
//!
//! The copy has the same memory, and uses the same fuel and stack budget, because the rewriter has
//! already put their amounts into the code. Each lane of the globals holds the index of an active
//! function plus 1, innermost first. A function shifts its index in when it starts, and keeps the
//! result in locals, from which it restores the globals after each call.

use crate::run::Trace;
use shared::guest::crash::TrapKind;
use shared::guest::crash::stack::{self, BudgetGlobals, POINTER_GLOBAL};
use shared::guest::custom_sections::bytes_at;
use wasm_encoder::{
    CodeSection, Encode as _, GlobalType, InstructionSink, Module, RawSection, ValType,
};
use wasmparser::{
    BinaryReader, ConstExpr, DataKind, FunctionBody, Operator, Parser, Payload, Result,
};

/// Vectors of a call stack. A panic of Rust alone is about 12 calls deep.
const VECTORS: u32 = 6;
pub(super) const MAX_CALLS: usize = 4 * VECTORS as usize;

// The exported globals, by their number: the call stack, that of the last throw, the flag of the
// stack budget, and the program's first global. All but that one are added.
const CALLS: u32 = 0;
const THROW: u32 = VECTORS;
const BUDGET_FLAG: u32 = 2 * VECTORS;
const STACK_POINTER: u32 = BUDGET_FLAG + 1;

#[derive(Debug)]
pub(super) struct TracedModule {
    pub(super) module: Vec<u8>,
    stack_top: Option<i32>,
    data_end: i32,
}

/// What a traced module was doing when it trapped.
#[derive(Debug)]
pub(super) struct TrapState {
    /// Indices of functions, innermost first.
    pub(super) calls: Vec<u32>,
    /// The same when the last exception was thrown.
    pub(super) throw: Vec<u32>,
    pub(super) is_budget_used_up: bool,
    /// The size of the stack in linear memory, if it has overflowed.
    pub(super) exhausted_stack_bytes: Option<u32>,
}

/// What must be known of a module to trace it.
#[derive(Debug, Default)]
struct Survey<'a> {
    imports: u32,
    globals: u32,
    rewriter: BudgetGlobals,
    /// The program's own functions, each with the number of its parameters.
    functions: Vec<(FunctionBody<'a>, u32)>,
    /// Initial value of the global that may be the stack pointer.
    stack_top: Option<i32>,
    data_end: i32,
}

/// Reads the trace of an instance that has trapped. `None` unless its module is traced.
pub(crate) fn read_trace(
    trap: TrapKind,
    mut global: impl FnMut(&str) -> Option<u128>,
) -> Option<Trace> {
    let globals = (0..=STACK_POINTER).map(|number| global(&export_name(number)));
    let globals = globals.collect::<Option<_>>()?;
    Some(Trace { trap, globals })
}

fn export_name(number: u32) -> String {
    format!("manyhands_trace_{number}")
}

impl TracedModule {
    /// `thrower` is the function that throws exceptions.
    pub(super) fn new(rewritten: &[u8], thrower: Option<u32>) -> Result<Self> {
        let survey = Survey::of(rewritten)?;
        let mut module = Module::new();
        for payload in Parser::new(0).parse_all(rewritten) {
            let payload = payload?;
            let Some((id, range)) = payload.as_section() else {
                continue;
            };
            let data = bytes_at(rewritten, range);
            match payload {
                Payload::GlobalSection(_) => {
                    let data = &with_globals(data)?;
                    module.section(&RawSection { id, data })
                }
                Payload::CodeSectionStart { .. } => {
                    module.section(&survey.code(rewritten, thrower)?)
                }
                _ => module.section(&RawSection { id, data }),
            };
        }
        let added = (0..STACK_POINTER).map(|number| (export_name(number), survey.globals + number));
        let exports = added.chain([(export_name(STACK_POINTER), POINTER_GLOBAL)]);
        Ok(Self {
            module: stack::with_exports(module.as_slice(), exports)?,
            stack_top: survey.stack_top,
            data_end: survey.data_end,
        })
    }

    pub(super) fn state(&self, trace: &Trace) -> TrapState {
        let lanes = |first: u32| {
            let vectors = trace.globals.iter().skip(first as usize);
            vectors.flat_map(|bits| {
                [0, 32, 64, 96].map(|at| u32::try_from((bits >> at) & 0xffff_ffff).unwrap_or(0))
            })
        };
        let calls = |first| {
            let lanes = lanes(first).take(MAX_CALLS);
            lanes.map_while(|lane| lane.checked_sub(1)).collect()
        };
        let number = |global| lanes(global).next().unwrap_or(0).cast_signed();
        let exhausted = |top| stack::exhausted_bytes(top, number(STACK_POINTER), self.data_end);
        TrapState {
            calls: calls(CALLS),
            throw: calls(THROW),
            is_budget_used_up: number(BUDGET_FLAG) != 0,
            exhausted_stack_bytes: self.stack_top.and_then(exhausted),
        }
    }
}

impl<'a> Survey<'a> {
    fn of(module: &'a [u8]) -> Result<Self> {
        let mut survey = Self {
            rewriter: BudgetGlobals::of(module).unwrap_or_default(),
            ..Self::default()
        };
        let (mut type_params, mut types, mut bodies) = (Vec::new(), Vec::new(), Vec::new());
        for payload in Parser::new(0).parse_all(module) {
            match payload? {
                Payload::TypeSection(reader) => {
                    for ty in reader.into_iter_err_on_gc_types() {
                        type_params.push(u32::try_from(ty?.params().len()).unwrap_or(0));
                    }
                }
                Payload::ImportSection(reader) => survey.imports = reader.count(),
                Payload::FunctionSection(reader) => {
                    types = reader.into_iter().collect::<Result<_>>()?;
                }
                Payload::GlobalSection(reader) => {
                    survey.globals = reader.count();
                    let first = reader.into_iter().next().transpose()?;
                    let first = first.filter(|global| global.ty.mutable);
                    survey.stack_top = first.and_then(|global| constant(&global.init_expr));
                }
                Payload::CodeSectionEntry(body) => bodies.push(body),
                Payload::DataSection(reader) => {
                    for segment in reader {
                        let segment = segment?;
                        if let DataKind::Active { offset_expr, .. } = &segment.kind {
                            let len = i32::try_from(segment.data.len()).unwrap_or(i32::MAX);
                            let end = constant(offset_expr).unwrap_or(0).saturating_add(len);
                            survey.data_end = survey.data_end.max(end);
                        }
                    }
                }
                _ => {}
            }
        }
        let params = |ty: u32| type_params.get(ty as usize).copied().unwrap_or(0);
        let functions = bodies.into_iter().zip(types.into_iter().map(params));
        survey.functions = functions.collect();
        Ok(survey)
    }

    fn code(&self, module: &[u8], thrower: Option<u32>) -> Result<CodeSection> {
        let mut section = CodeSection::new();
        for (index, (body, params)) in (self.imports..).zip(&self.functions) {
            let mut first_local = *params;
            for group in body.get_locals_reader()? {
                first_local = first_local.saturating_add(group?.0);
            }
            let code_start = body.get_operators_reader()?.original_position();
            let locals = bytes_at(module, body.range().start..code_start);
            let (mut function, locals) = with_higher_count(locals, 1)?;
            function.extend(locals);
            VECTORS.encode(&mut function);
            ValType::V128.encode(&mut function);
            self.enter(&mut function, index, first_local);
            if thrower == Some(index) {
                self.store(&mut function, first_local, THROW);
            }
            self.copy_operators(&mut function, module, body, first_local)?;
            section.raw(&function);
        }
        Ok(section)
    }

    /// Shifts the call stack by one lane, and puts the function into the first.
    fn enter(&self, to: &mut Vec<u8>, function: u32, first_local: u32) {
        let mut code = InstructionSink::new(to);
        code.v128_const((i128::from(function) + 1) << 96);
        for vector in 0..VECTORS {
            let global = self.globals + CALLS + vector;
            if vector > 0 {
                code.global_get(global - 1);
            }
            code.global_get(global);
            // The last lane of the first operand, and three lanes of the second.
            code.i8x16_shuffle([
                12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27,
            ]);
            code.local_set(first_local + vector);
        }
        self.store(to, first_local, CALLS);
    }

    /// Copies a function's call stack from its locals into globals.
    fn store(&self, to: &mut Vec<u8>, first_local: u32, first_global: u32) {
        for vector in 0..VECTORS {
            InstructionSink::new(to)
                .local_get(first_local + vector)
                .global_set(self.globals + first_global + vector);
        }
    }

    fn copy_operators(
        &self,
        to: &mut Vec<u8>,
        module: &[u8],
        body: &FunctionBody<'_>,
        first_local: u32,
    ) -> Result<()> {
        // The program's own code cannot reach the rewriter's globals. The check of the budget is
        // the `unreachable` after reading it, and in version 1 the one after setting the flag.
        let mut is_in_check = false;
        let mut operators = body.get_operators_reader()?;
        while !operators.eof() {
            let (operator, start) = operators.read_with_offset()?;
            match operator {
                Operator::GlobalGet { global_index } if global_index == self.rewriter.budget => {
                    is_in_check = true;
                }
                Operator::GlobalSet { global_index } if global_index == self.rewriter.budget => {
                    is_in_check = false;
                }
                Operator::GlobalSet { global_index } if global_index == self.rewriter.flag => {
                    is_in_check = true;
                }
                Operator::Unreachable if is_in_check => {
                    is_in_check = false;
                    InstructionSink::new(to)
                        .i32_const(1)
                        .global_set(self.globals + BUDGET_FLAG);
                }
                _ => {}
            }
            to.extend(bytes_at(module, start..operators.original_position()));
            if let Operator::Call { .. } | Operator::CallIndirect { .. } = operator {
                self.store(to, first_local, CALLS);
            }
        }
        Ok(())
    }
}

fn with_globals(section: &[u8]) -> Result<Vec<u8>> {
    let (mut new, old) = with_higher_count(section, BUDGET_FLAG + 1)?;
    new.extend(old);
    let mutable = |val_type| GlobalType {
        val_type,
        mutable: true,
        shared: false,
    };
    for _ in 0..BUDGET_FLAG {
        mutable(ValType::V128).encode(&mut new);
        InstructionSink::new(&mut new).v128_const(0).end();
    }
    mutable(ValType::I32).encode(&mut new);
    InstructionSink::new(&mut new).i32_const(0).end();
    Ok(new)
}

/// The count that a list has with `more` items, encoded, and the items that it has now.
fn with_higher_count(list: &[u8], more: u32) -> Result<(Vec<u8>, &[u8])> {
    let (mut reader, mut count) = (BinaryReader::new(list, 0), Vec::new());
    let total = u64::from(reader.read_var_u32()?) + u64::from(more);
    total.encode(&mut count);
    Ok((count, reader.read_bytes(reader.bytes_remaining())?))
}

fn constant(expression: &ConstExpr<'_>) -> Option<i32> {
    match expression.get_operators_reader().read() {
        Ok(Operator::I32Const { value }) => Some(value),
        _ => None,
    }
}
