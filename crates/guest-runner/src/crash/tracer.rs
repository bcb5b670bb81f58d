//! Makes a copy of a rewritten module that keeps its call stack in exported globals.
//!
//! The copy has the same memory, and uses the same fuel and stack budget, because the rewriter has
//! already put their amounts into the code. Each lane of the globals holds the index of an active
//! function plus 1, innermost first. A function shifts its index in when it starts, and keeps the
//! result in locals, from which it restores the globals after each call.

use crate::run::{Trace, TrapKind};
use std::ops::Range;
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

/// A function that calls no other may use so much stack without moving the stack pointer
/// (`RedZoneSize` in LLVM's `WebAssemblyFrameLowering.h`).
const RED_ZONE_BYTES: i32 = 128;
/// A first global that starts below this is no stack pointer.
const MIN_STACK_BYTES: i32 = 1024;

// Encodings of the WebAssembly specification, chapter "Binary Format".
const HEADER: &[u8] = b"\0asm\x01\0\0\0";
const GLOBAL_SECTION: u8 = 6;
const EXPORT_SECTION: u8 = 7;
const CODE_SECTION: u8 = 10;
const GLOBAL_EXPORT: u8 = 3;
const I32: u8 = 0x7f;
const V128: u8 = 0x7b;
const MUTABLE: u8 = 1;
const END: u8 = 0x0b;
const LOCAL_GET: u8 = 0x20;
const LOCAL_SET: u8 = 0x21;
const GLOBAL_GET: u8 = 0x23;
const GLOBAL_SET: u8 = 0x24;
const I32_CONST: u8 = 0x41;
const V128_CONST: [u8; 2] = [0xfd, 0x0c];
const I8X16_SHUFFLE: [u8; 2] = [0xfd, 0x0d];

#[derive(Debug)]
pub(super) struct TracedModule {
    pub(super) module: Vec<u8>,
    /// Addresses of the stack in linear memory, if the module seems to have one.
    stack: Option<Range<i32>>,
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
    /// Indices of the rewriter's globals.
    budget: u32,
    flag: u32,
    /// The program's own functions, each with the number of its parameters.
    functions: Vec<(FunctionBody<'a>, u32)>,
    stack: Option<Range<i32>>,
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
        let mut module = HEADER.to_vec();
        for payload in Parser::new(0).parse_all(rewritten) {
            let Some((id, range)) = payload?.as_section() else {
                continue;
            };
            let old = part(rewritten, range);
            let new = match id {
                GLOBAL_SECTION => with_globals(old)?,
                EXPORT_SECTION => survey.with_exports(old)?,
                CODE_SECTION => survey.code(rewritten, thrower)?,
                _ => old.to_vec(),
            };
            module.push(id);
            put_bytes(&mut module, &new);
        }
        let stack = survey.stack;
        Ok(Self { module, stack })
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
        // Memory has at most 2 GiB, so a pointer that has passed address 0 is negative.
        let is_left = |stack: &&Range<i32>| {
            number(STACK_POINTER) < stack.start.saturating_add(RED_ZONE_BYTES)
        };
        let exhausted = self.stack.as_ref().filter(is_left);
        TrapState {
            calls: calls(CALLS),
            throw: calls(THROW),
            is_budget_used_up: number(BUDGET_FLAG) != 0,
            exhausted_stack_bytes: exhausted.map(|stack| stack.end.abs_diff(stack.start)),
        }
    }
}

impl<'a> Survey<'a> {
    fn of(module: &'a [u8]) -> Result<Self> {
        let mut survey = Self::default();
        let (mut type_params, mut types, mut bodies) = (Vec::new(), Vec::new(), Vec::new());
        let (mut stack_top, mut data_end) = (None, 0);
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
                    // wasm-ld puts `__stack_pointer` first, also in a module without names.
                    let first = reader.into_iter().next().transpose()?;
                    let first = first.filter(|global| global.ty.mutable);
                    stack_top = first.and_then(|global| constant(&global.init_expr));
                }
                Payload::ExportSection(reader) => {
                    // The last exports are fuel, cap and flag. The budget is the global after fuel.
                    let exports: Vec<_> = reader.into_iter().collect::<Result<_>>()?;
                    if let [.., fuel, _, flag] = exports.as_slice() {
                        (survey.budget, survey.flag) = (fuel.index.saturating_add(1), flag.index);
                    }
                }
                Payload::CodeSectionEntry(body) => bodies.push(body),
                Payload::DataSection(reader) => {
                    for segment in reader {
                        let segment = segment?;
                        if let DataKind::Active { offset_expr, .. } = &segment.kind {
                            let len = i32::try_from(segment.data.len()).unwrap_or(i32::MAX);
                            let end = constant(offset_expr).unwrap_or(0).saturating_add(len);
                            data_end = data_end.max(end);
                        }
                    }
                }
                _ => {}
            }
        }
        let params = |ty: u32| type_params.get(ty as usize).copied().unwrap_or(0);
        let functions = bodies.into_iter().zip(types.into_iter().map(params));
        survey.functions = functions.collect();
        // The stack grows downwards: to address 0 with `--stack-first`, otherwise into the data.
        let stack_top = stack_top.filter(|top| *top >= MIN_STACK_BYTES && top % 16 == 0);
        survey.stack = stack_top.map(|top| {
            let is_after_data = data_end <= top - MIN_STACK_BYTES;
            (if is_after_data { data_end } else { 0 })..top
        });
        Ok(survey)
    }

    /// The new exports come first, because the counters must stay the last ones.
    fn with_exports(&self, section: &[u8]) -> Result<Vec<u8>> {
        let (mut new, old) = with_higher_count(section, STACK_POINTER + 1)?;
        for number in 0..=STACK_POINTER {
            put_bytes(&mut new, export_name(number).as_bytes());
            let is_added = number < STACK_POINTER;
            let global = if is_added { self.globals + number } else { 0 };
            put(&mut new, GLOBAL_EXPORT, global);
        }
        new.extend(old);
        Ok(new)
    }

    fn code(&self, module: &[u8], thrower: Option<u32>) -> Result<Vec<u8>> {
        let mut section = Vec::new();
        put_number(&mut section, self.functions.len() as u64);
        for (index, (body, params)) in (self.imports..).zip(&self.functions) {
            let mut first_local = *params;
            for group in body.get_locals_reader()? {
                first_local = first_local.saturating_add(group?.0);
            }
            let code_start = body.get_operators_reader()?.original_position();
            let locals = part(module, body.range().start..code_start);
            let (mut function, locals) = with_higher_count(locals, 1)?;
            function.extend(locals);
            put_number(&mut function, VECTORS.into());
            function.push(V128);
            self.enter(&mut function, index, first_local);
            if thrower == Some(index) {
                self.store(&mut function, first_local, THROW);
            }
            self.copy_operators(&mut function, module, body, first_local)?;
            put_bytes(&mut section, &function);
        }
        Ok(section)
    }

    /// Shifts the call stack by one lane, and puts the function into the first.
    fn enter(&self, to: &mut Vec<u8>, function: u32, first_local: u32) {
        to.extend(V128_CONST);
        to.extend(((u128::from(function) + 1) << 96).to_le_bytes());
        for vector in 0..VECTORS {
            let global = self.globals + CALLS + vector;
            if vector > 0 {
                put(to, GLOBAL_GET, global - 1);
            }
            put(to, GLOBAL_GET, global);
            // The last lane of the first operand, and three lanes of the second.
            to.extend(I8X16_SHUFFLE);
            to.extend(12..28_u8);
            put(to, LOCAL_SET, first_local + vector);
        }
        self.store(to, first_local, CALLS);
    }

    /// Copies a function's call stack from its locals into globals.
    fn store(&self, to: &mut Vec<u8>, first_local: u32, first_global: u32) {
        for vector in 0..VECTORS {
            put(to, LOCAL_GET, first_local + vector);
            put(to, GLOBAL_SET, self.globals + first_global + vector);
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
                Operator::GlobalGet { global_index } if global_index == self.budget => {
                    is_in_check = true;
                }
                Operator::GlobalSet { global_index } if global_index == self.budget => {
                    is_in_check = false;
                }
                Operator::GlobalSet { global_index } if global_index == self.flag => {
                    is_in_check = true;
                }
                Operator::Unreachable if is_in_check => {
                    is_in_check = false;
                    to.extend([I32_CONST, 1]);
                    put(to, GLOBAL_SET, self.globals + BUDGET_FLAG);
                }
                _ => {}
            }
            to.extend(part(module, start..operators.original_position()));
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
    for _ in 0..BUDGET_FLAG {
        new.extend([V128, MUTABLE]);
        new.extend(V128_CONST);
        new.extend(0_u128.to_le_bytes());
        new.push(END);
    }
    new.extend([I32, MUTABLE, I32_CONST, 0, END]);
    Ok(new)
}

/// The count that a list has with `more` items, encoded, and the items that it has now.
fn with_higher_count(list: &[u8], more: u32) -> Result<(Vec<u8>, &[u8])> {
    let (mut reader, mut count) = (BinaryReader::new(list, 0), Vec::new());
    let total = u64::from(reader.read_var_u32()?) + u64::from(more);
    put_number(&mut count, total);
    Ok((count, reader.read_bytes(reader.bytes_remaining())?))
}

fn constant(expression: &ConstExpr<'_>) -> Option<i32> {
    match expression.get_operators_reader().read() {
        Ok(Operator::I32Const { value }) => Some(value),
        _ => None,
    }
}

fn part(module: &[u8], range: Range<u64>) -> &[u8] {
    let place = |place: u64| usize::try_from(place).unwrap_or(usize::MAX);
    let bytes = module.get(place(range.start)..place(range.end));
    bytes.unwrap_or_default()
}

fn put(to: &mut Vec<u8>, opcode: u8, index: u32) {
    to.push(opcode);
    put_number(to, index.into());
}

fn put_bytes(to: &mut Vec<u8>, bytes: &[u8]) {
    put_number(to, bytes.len() as u64);
    to.extend(bytes);
}

/// Unsigned LEB128.
fn put_number(to: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        to.push(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    to.push(number.to_le_bytes()[0]);
}
