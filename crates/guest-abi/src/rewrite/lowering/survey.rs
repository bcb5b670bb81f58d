//! Reads a module before it is lowered: finds the functions that may throw, and refuses what cannot
//! be lowered.

use super::super::RewriteError;
use super::atomics::Operands;
use super::is_exnref;
use crate::module_check::UPLOAD_FEATURES;
use std::collections::BTreeSet;
use wasmparser::{
    BlockType, ElementItems, FuncToValidate, FuncType, FuncValidatorAllocations, FunctionBody,
    Operator, Parser, Payload, TypeRef, ValType, ValidPayload, Validator, ValidatorResources,
};

/// What must be known of a module to lower its functions.
#[derive(Default)]
pub(super) struct Survey<'a> {
    pub(super) types: Vec<FuncType>,
    /// The program's own functions, with their indices.
    pub(super) bodies: Vec<(u32, FunctionBody<'a>)>,
    /// Index of the function `_start`.
    pub(super) start: u32,
    /// Offsets of the `ref.is_null` instructions whose operand is an `exnref`.
    pub(super) null_tests: BTreeSet<u64>,
    /// Imported ones first.
    functions: Vec<Callee>,
    /// For each tag: whether it has a payload.
    payloads: Vec<bool>,
    /// Indices of the types that `try_table` instructions name, sorted.
    try_types: Vec<u32>,
    globals: u32,
}

/// A function in the call graph.
#[derive(Default)]
struct Callee {
    ty: u32,
    callers: Vec<u32>,
    may_throw: bool,
}

impl<'a> Survey<'a> {
    pub(super) fn of(module: &'a [u8]) -> Result<Self, RewriteError> {
        let mut survey = Self::default();
        let mut throwing = Vec::new();
        let mut validator = Validator::new_with_features(UPLOAD_FEATURES);
        for payload in Parser::new(0).parse_all(module) {
            let payload = payload?;
            if let ValidPayload::Func(function, body) = validator.payload(&payload)? {
                let index = function.index;
                if survey.read_body(function, &body)? {
                    throwing.push(index);
                }
                survey.bodies.push((index, body));
            }
            survey.read_section(payload)?;
        }
        while let Some(index) = throwing.pop() {
            if let Some(function) = survey.functions.get_mut(index as usize) {
                function.may_throw = true;
                throwing.append(&mut function.callers);
            }
        }
        survey.try_types.sort_unstable();
        survey.try_types.dedup();
        Ok(survey)
    }

    /// Index of the i32 global that is 1 while an exception is on its way to a handler.
    pub(super) const fn pending_global(&self) -> u32 {
        self.globals
    }

    /// Index of the i64 global with the exception that was thrown last.
    pub(super) const fn exception_global(&self) -> u32 {
        self.globals + 1
    }

    pub(super) const fn atomic_operands(&self) -> Operands {
        Operands::at(self.globals + 2)
    }

    pub(super) fn function_count(&self) -> u32 {
        u32::try_from(self.functions.len()).unwrap_or(u32::MAX)
    }

    pub(super) fn type_of(&self, function: u32) -> u32 {
        let function = self.functions.get(function as usize);
        function.map_or(0, |function| function.ty)
    }

    pub(super) fn results_of(&self, function: u32) -> &[ValType] {
        let ty = self.types.get(self.type_of(function) as usize);
        ty.map_or(&[], FuncType::results)
    }

    /// Whether an exception may begin in the function, or in any that it calls.
    pub(super) fn may_throw(&self, function: u32) -> bool {
        let function = self.functions.get(function as usize);
        function.is_some_and(|function| function.may_throw)
    }

    pub(super) fn has_payload(&self, tag: u32) -> bool {
        self.payloads.get(tag as usize) == Some(&true)
    }

    /// The types that `try_table` instructions name.
    pub(super) fn try_types(&self) -> impl Iterator<Item = &FuncType> {
        let indices = self.try_types.iter();
        indices.filter_map(|ty| self.types.get(*ty as usize))
    }

    /// A type with the parameters of a `try_table` and without results. For each of
    /// [`Self::try_types`], one follows the program's own types.
    pub(super) fn landing_type(&self, ty: BlockType) -> wasm_encoder::BlockType {
        let BlockType::FuncType(ty) = ty else {
            return wasm_encoder::BlockType::Empty;
        };
        let index = self.types.len() + self.try_types.partition_point(|other| *other < ty);
        wasm_encoder::BlockType::FunctionType(u32::try_from(index).unwrap_or(u32::MAX))
    }

    fn read_section(&mut self, payload: Payload<'_>) -> Result<(), RewriteError> {
        match payload {
            Payload::TypeSection(reader) => {
                let types = reader.into_iter_err_on_gc_types();
                self.types = types.collect::<Result<_, _>>()?;
            }
            Payload::ImportSection(reader) => {
                for import in reader.into_imports() {
                    if let TypeRef::Func(ty) = import?.ty {
                        self.add_function(ty);
                    }
                }
            }
            Payload::FunctionSection(reader) => {
                for function in reader.into_iter_with_offsets() {
                    let (offset, ty) = function?;
                    self.check_signature(ty, offset)?;
                    self.add_function(ty);
                }
            }
            Payload::TableSection(reader) => {
                for table in reader.into_iter_with_offsets() {
                    let (offset, table) = table?;
                    if is_exnref(table.ty.element_type.into()) {
                        return Err(refusal("a table of exnref", offset));
                    }
                }
            }
            Payload::ElementSection(reader) => {
                for segment in reader {
                    let segment = segment?;
                    if matches!(segment.items, ElementItems::Expressions(ty, _) if is_exnref(ty.into()))
                    {
                        return Err(refusal("a segment of exnref", segment.range.start));
                    }
                }
            }
            Payload::TagSection(reader) => {
                for tag in reader.into_iter_with_offsets() {
                    let (offset, tag) = tag?;
                    let ty = self.types.get(tag.func_type_idx as usize);
                    self.payloads.push(match ty.map(FuncType::params) {
                        Some([]) => false,
                        Some([ValType::I32]) => true,
                        _ => return Err(refusal("a tag whose payload is not one i32", offset)),
                    });
                }
            }
            Payload::GlobalSection(reader) => self.globals = reader.count(),
            Payload::ExportSection(reader) => {
                for export in reader {
                    let export = export?;
                    if export.name == "_start" {
                        self.start = export.index;
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn add_function(&mut self, ty: u32) {
        self.functions.push(Callee {
            ty,
            ..Callee::default()
        });
    }

    /// Once an `exnref` is an i64, `call_indirect` could not tell such a signature from another.
    fn check_signature(&self, ty: u32, offset: u64) -> Result<(), RewriteError> {
        let has_exnref = |types: &[ValType]| types.iter().copied().any(is_exnref);
        let ty = self.types.get(ty as usize);
        if ty.is_some_and(|ty| has_exnref(ty.params()) || has_exnref(ty.results())) {
            return Err(refusal("a function that takes or returns exnref", offset));
        }
        Ok(())
    }

    /// Returns whether the function itself has a throw, or an indirect call in a module with tags.
    fn read_body(
        &mut self,
        function: FuncToValidate<ValidatorResources>,
        body: &FunctionBody<'_>,
    ) -> Result<bool, RewriteError> {
        let (mut throws, mut has_null_test) = (false, false);
        let mut operators = body.get_operators_reader()?;
        while !operators.eof() {
            let (operator, offset) = operators.read_with_offset()?;
            match operator {
                Operator::Throw { .. } | Operator::ThrowRef => throws = true,
                Operator::CallIndirect { type_index, .. } => {
                    self.check_signature(type_index, offset)?;
                    throws |= !self.payloads.is_empty();
                }
                Operator::Call { function_index } => {
                    if let Some(callee) = self.functions.get_mut(function_index as usize)
                        && callee.callers.last() != Some(&function.index)
                    {
                        callee.callers.push(function.index);
                    }
                }
                Operator::TryTable { try_table } => {
                    if let BlockType::FuncType(ty) = try_table.ty {
                        self.try_types.push(ty);
                    }
                }
                Operator::RefIsNull => has_null_test = true,
                _ => {}
            }
        }
        if has_null_test {
            self.find_null_tests(function, body)?;
        }
        Ok(throws)
    }

    /// `ref.is_null` does not name the type of its operand, so this asks the validator.
    fn find_null_tests(
        &mut self,
        function: FuncToValidate<ValidatorResources>,
        body: &FunctionBody<'_>,
    ) -> Result<(), RewriteError> {
        let mut validator = function.into_validator(FuncValidatorAllocations::default());
        validator.read_locals(&mut body.get_binary_reader())?;
        let mut operators = body.get_operators_reader()?;
        while !operators.eof() {
            let (operator, offset) = operators.read_with_offset()?;
            let top = validator.get_operand_type(0).flatten();
            if matches!(operator, Operator::RefIsNull) && top.is_some_and(is_exnref) {
                self.null_tests.insert(offset);
            }
            validator.op(offset, &operator)?;
        }
        Ok(())
    }
}

const fn refusal(what: &'static str, offset: u64) -> RewriteError {
    RewriteError::NotLowered { what, offset }
}
