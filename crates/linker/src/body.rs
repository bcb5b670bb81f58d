//! Translates the code of a function. Most instructions are copied as they are.

use crate::exceptions::Blocks;
use crate::input::all;
use crate::program::{Function, Global, Module, Numbering, Program, value_type};
use crate::{MAIN, Problem, Result, at, count};
use wasm_encoder::{BlockType, FuncType, InstructionSink, ValType};
use wasmparser::Operator;

/// CPython 3.14 raises `RecursionError` when its stack in memory is nearly full. A guest's stack
/// budget counts the locals of its functions instead (GUEST.md section 3, item 4), and using it up
/// ends the run. So each function that calls one of these checks also takes stack in memory, in
/// proportion to its share of the budget. The number is an estimate of the words for its operands,
/// and for the frames between it and the next such function.
const RECURSION_CHECKS: [(&str, u32); 3] = [
    ("_Py_CheckRecursiveCall", 44),
    ("Py_EnterRecursiveCall", 44),
    // Each rule of the parser calls it.
    ("_Py_ReachedRecursionLimitWithMargin", 14),
];
/// Where the compiler has not inlined `_Py_EnterRecursiveCall`, it has left a function this short.
const WRAPPER_BYTES: usize = 80;
/// Only a Python with this function measures its stack. Python 3.12 counts calls.
const MEASURES_STACK: &str = "PyUnstable_ThreadState_SetStackProtection";
/// `programs/python/runtime/start.c` sets the limit accordingly.
const BYTES_PER_WORD: u32 = 16;
/// Functions that have their check inlined, each with that estimate.
const INLINED_CHECKS: [(&str, u32); 2] = [("_PyEval_EvalFrameDefault", 150), ("_Py_Dealloc", 80)];

/// Translates the function `index` of the module `number`.
pub(crate) fn translate(
    program: &mut Program<'_>,
    number: usize,
    index: u32,
) -> Result<wasm_encoder::Function> {
    let has_exceptions = program.has_exceptions();
    let checks = RECURSION_CHECKS.map(|(name, words)| (program.exported(MAIN, name), words));
    let stack_pointer = program.exported(MAIN, MEASURES_STACK);
    let stack_pointer = stack_pointer.and(program.own_symbols.get("__stack_pointer").copied());
    let this = Function::Defined {
        module: number,
        index,
    };
    let is_this = |(name, _): &(&str, u32)| program.exported(MAIN, name) == Some(this);
    let inlined = INLINED_CHECKS.into_iter().find(is_this);
    let signature = program.signature(this)?;
    let (parameters, results) = (count(signature.params()), signature.results().to_vec());
    let module = at(&program.modules, number)?;
    let body = at(&module.input.bodies, index)?;

    let mut locals = Vec::new();
    for (amount, ty) in all(body.get_locals_reader()?)? {
        locals.push((amount, value_type(ty)?));
    }
    let local_count = parameters + locals.iter().map(|(amount, _)| amount).sum::<u32>();
    let mut operators = Vec::new();
    let mut reader = body.get_operators_reader()?;
    let mut rest = body.as_bytes();
    let end = body.range().end;
    while !reader.eof() {
        let (operator, start) = reader.read_with_offset()?;
        let length = |from| usize::try_from(end - from).unwrap_or(usize::MAX);
        let unread = length(reader.original_position());
        rest = rest.split_at(rest.len() - length(start)).1;
        operators.push((operator, rest.split_at(rest.len() - unread).0));
    }

    let padding = match stack_pointer {
        Some(Global::Variable(pointer)) => {
            let called = operators.iter().filter_map(|(one, _)| callee(module, one));
            let checked = called.filter_map(|one| words_of_check(program, &checks, one));
            let words = inlined.map(|(_, words)| words).or_else(|| checked.max());
            words.map(|words| (pointer, (local_count + words) * BYTES_PER_WORD))
        }
        _ => None,
    };
    let has_vector = operators.iter().any(|(one, _)| is_multiply_add(one));
    locals.extend(has_vector.then_some((1, ValType::V128)));
    let mut with_payload = 0;
    if has_exceptions {
        let results = [ValType::I32, ValType::EXNREF];
        with_payload = program.types.number(FuncType::new([], results));
    }
    let surveyed = operators.iter().map(|(operator, _)| operator);
    let surveyed = surveyed.filter(|_| has_exceptions);
    let first_free = local_count + u32::from(has_vector);
    let blocks = Blocks::new(surveyed, &module.tags, with_payload, first_free)?;
    let has_block = padding.is_some() || blocks.delegates_to_caller();
    let block = has_block.then(|| program.types.number(FuncType::new([], results)));

    let mut translation = Translation {
        module,
        functions: &mut program.functions,
        blocks,
        has_exceptions,
        vector_local: local_count,
    };
    let mut code = Vec::new();
    let mut to = InstructionSink::new(&mut code);
    move_stack(&mut to, padding, -1);
    let blocks = &mut translation.blocks;
    blocks.begin_function(&mut to, block.map(BlockType::FunctionType))?;
    for (position, (operator, bytes)) in operators.iter().enumerate() {
        let to = &mut InstructionSink::new(&mut code);
        if !translation.control(to, position, operator)? && !translation.other(to, operator)? {
            code.extend_from_slice(bytes);
        }
    }
    if has_block {
        let mut to = InstructionSink::new(&mut code);
        move_stack(&mut to, padding, 1);
        to.end();
    }
    let caught = translation.blocks.locals;
    locals.extend((caught > 0).then_some((caught, ValType::EXNREF)));
    let mut function = wasm_encoder::Function::new(locals);
    function.raw(code);
    Ok(function)
}

fn callee(module: &Module<'_>, operator: &Operator<'_>) -> Option<Function> {
    match operator {
        Operator::Call { function_index } => at(&module.functions, *function_index).ok().copied(),
        _ => None,
    }
}

/// The number from `checks`, if this function is one of them or only wraps one.
fn words_of_check(
    program: &Program<'_>,
    checks: &[(Option<Function>, u32)],
    function: Function,
) -> Option<u32> {
    let words_of = |function| {
        let found = checks.iter().find(|(check, _)| *check == Some(function));
        found.map(|(_, words)| *words)
    };
    words_of(function).or_else(|| {
        let Function::Defined { module, index } = function else {
            return None;
        };
        let module = at(&program.modules, module).ok()?;
        let body = at(&module.input.bodies, index).ok();
        let body = body.filter(|body| body.as_bytes().len() <= WRAPPER_BYTES)?;
        let operators = body.get_operators_reader().ok()?.into_iter();
        let mut operators = operators.map_while(Result::ok);
        operators.find_map(|one| words_of(callee(module, &one)?))
    })
}

/// A function that catches an exception restores the stack pointer itself.
fn move_stack(to: &mut InstructionSink<'_>, padding: Option<(u32, u32)>, direction: i32) {
    if let Some((pointer, bytes)) = padding {
        let change = direction * bytes.cast_signed();
        to.global_get(pointer).i32_const(change).i32_add();
        to.global_set(pointer);
    }
}

const fn is_multiply_add(operator: &Operator<'_>) -> bool {
    matches!(
        operator,
        Operator::F32x4RelaxedMadd
            | Operator::F32x4RelaxedNmadd
            | Operator::F64x2RelaxedMadd
            | Operator::F64x2RelaxedNmadd
    )
}

struct Translation<'p, 'a> {
    module: &'p Module<'a>,
    functions: &'p mut Numbering<Function>,
    blocks: Blocks,
    has_exceptions: bool,
    vector_local: u32,
}

impl Translation<'_, '_> {
    fn block_type(&self, ty: wasmparser::BlockType) -> Result<BlockType> {
        Ok(match ty {
            wasmparser::BlockType::Empty => BlockType::Empty,
            wasmparser::BlockType::Type(ty) => BlockType::Result(value_type(ty)?),
            wasmparser::BlockType::FuncType(ty) => {
                BlockType::FunctionType(*at(&self.module.types, ty)?)
            }
        })
    }

    /// Translates blocks, branches and exceptions. Returns false for other instructions.
    fn control(
        &mut self,
        to: &mut InstructionSink<'_>,
        position: usize,
        operator: &Operator<'_>,
    ) -> Result<bool> {
        match *operator {
            Operator::Try { blockty } if self.has_exceptions => {
                if let wasmparser::BlockType::FuncType(ty) = blockty
                    && !at(&self.module.input.types, ty)?.params().is_empty()
                {
                    return Err(Problem::Unsupported("a try with parameters"));
                }
                let ty = self.block_type(blockty)?;
                self.blocks.begin_try(to, position, ty)?;
            }
            Operator::Block { blockty }
            | Operator::Try { blockty }
            | Operator::Loop { blockty }
            | Operator::If { blockty } => {
                let ty = self.block_type(blockty)?;
                match operator {
                    Operator::Loop { .. } => to.loop_(ty),
                    Operator::If { .. } => to.if_(ty),
                    _ => to.block(ty),
                };
                self.blocks.begin_block();
            }
            Operator::Catch { .. } | Operator::CatchAll if self.has_exceptions => {
                self.blocks.begin_handler(to);
            }
            Operator::Catch { .. } | Operator::CatchAll => _ = to.br(0),
            Operator::End | Operator::Delegate { .. } => self.blocks.end(to),
            Operator::Throw { tag_index } if self.has_exceptions => {
                to.throw(*at(&self.module.tags, tag_index)?);
            }
            Operator::Throw { .. } => _ = to.unreachable(),
            Operator::Rethrow { relative_depth } => self.blocks.rethrow(to, relative_depth),
            Operator::Br { relative_depth } => _ = to.br(self.blocks.label(relative_depth)),
            Operator::BrIf { relative_depth } => _ = to.br_if(self.blocks.label(relative_depth)),
            Operator::BrTable { ref targets } => {
                let labels = all(targets.targets())?.into_iter();
                let labels = labels.map(|label| self.blocks.label(label));
                to.br_table(labels, self.blocks.label(targets.default()));
            }
            Operator::Return => self.blocks.leave_function(to),
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Translates the rest. Returns false for an instruction that stays as it is.
    fn other(&mut self, to: &mut InstructionSink<'_>, operator: &Operator<'_>) -> Result<bool> {
        let (module, vector) = (self.module, self.vector_local);
        let is_of_js = |table| at(&module.input.tables, table).is_ok_and(|is_of_js| *is_of_js);
        match *operator {
            Operator::Call { function_index } => {
                let function = *at(&module.functions, function_index)?;
                to.call(self.functions.number(function))
            }
            Operator::CallIndirect { type_index, .. } => {
                to.call_indirect(0, *at(&module.types, type_index)?)
            }
            Operator::GlobalGet { global_index } => match *at(&module.globals, global_index)? {
                Global::Constant(value) => to.i32_const(value.cast_signed()),
                Global::Variable(index) => to.global_get(index),
            },
            Operator::GlobalSet { global_index } => match *at(&module.globals, global_index)? {
                Global::Constant(_) => return Err(Problem::Unsupported("a symbol that moves")),
                Global::Variable(index) => to.global_set(index),
            },
            // Tables of JavaScript values stay empty.
            Operator::RefNull {
                hty: wasmparser::HeapType::EXTERN,
            } => to.i32_const(0),
            Operator::RefIsNull => to.i32_eqz(),
            Operator::TypedSelect { ty } => to.typed_select(value_type(ty)?),
            Operator::TableSize { table } if is_of_js(table) => to.i32_const(0),
            Operator::TableGet { table } if is_of_js(table) => to.drop().i32_const(0),
            Operator::TableSet { table } if is_of_js(table) => to.drop().drop(),
            Operator::TableGrow { table } if is_of_js(table) => to.drop().drop().i32_const(0),
            // Relaxed SIMD may round once or twice. Volunteers must agree, so it is twice.
            Operator::F32x4RelaxedMadd => {
                let product = to.local_set(vector).f32x4_mul();
                product.local_get(vector).f32x4_add()
            }
            Operator::F32x4RelaxedNmadd => {
                let product = to.local_set(vector).f32x4_mul().f32x4_neg();
                product.local_get(vector).f32x4_add()
            }
            Operator::F64x2RelaxedMadd => {
                let product = to.local_set(vector).f64x2_mul();
                product.local_get(vector).f64x2_add()
            }
            Operator::F64x2RelaxedNmadd => {
                let product = to.local_set(vector).f64x2_mul().f64x2_neg();
                product.local_get(vector).f64x2_add()
            }
            _ => return refusal(operator).map_or(Ok(false), |it| Err(Problem::Unsupported(it))),
        };
        Ok(true)
    }
}

/// Names what an instruction belongs to, if it is valid but cannot be linked.
const fn refusal(operator: &Operator<'_>) -> Option<&'static str> {
    Some(match operator {
        Operator::RefNull { .. } | Operator::RefFunc { .. } => "a reference as a value",
        Operator::TryTable { .. } | Operator::ThrowRef => "the new encoding of exceptions",
        Operator::MemoryInit { .. } | Operator::DataDrop { .. } => "code that uses a data segment",
        Operator::TableSize { .. }
        | Operator::TableGet { .. }
        | Operator::TableSet { .. }
        | Operator::TableGrow { .. }
        | Operator::TableFill { .. }
        | Operator::TableCopy { .. }
        | Operator::TableInit { .. }
        | Operator::ElemDrop { .. } => "code that reads or changes a table",
        Operator::I8x16RelaxedSwizzle
        | Operator::I32x4RelaxedTruncF32x4S
        | Operator::I32x4RelaxedTruncF32x4U
        | Operator::I32x4RelaxedTruncF64x2SZero
        | Operator::I32x4RelaxedTruncF64x2UZero
        | Operator::I8x16RelaxedLaneselect
        | Operator::I16x8RelaxedLaneselect
        | Operator::I32x4RelaxedLaneselect
        | Operator::I64x2RelaxedLaneselect
        | Operator::F32x4RelaxedMin
        | Operator::F32x4RelaxedMax
        | Operator::F64x2RelaxedMin
        | Operator::F64x2RelaxedMax
        | Operator::I16x8RelaxedQ15mulrS
        | Operator::I16x8RelaxedDotI8x16I7x16S
        | Operator::I32x4RelaxedDotI8x16I7x16AddS => "relaxed SIMD other than multiply-add",
        _ => return None,
    })
}
