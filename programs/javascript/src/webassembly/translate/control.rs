//! Blocks and branches. They keep their shape, and carry [`Knowledge`] along their paths.

use super::Translator;
use super::knowledge::Knowledge;
use super::writer::{lower, lower_all};
use crate::webassembly::convention::State;
use wasm_encoder::BlockType;
use wasmparser::{BrTable, Operator, OperatorsReader, Result, ValType};

#[derive(Debug, Default)]
pub(super) struct Label {
    is_loop: bool,
    /// What holds where the condition of an `if` is false, until its `else`.
    otherwise: Option<Knowledge>,
    /// What holds on all paths to its end so far.
    at_end: Option<Knowledge>,
}

/// What a later iteration of a loop may have changed.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Loop {
    /// Locals whose indexes differ by a multiple of 128 share a bit.
    assigned: u128,
    may_grow_memory: bool,
}

impl Loop {
    const fn bit(local: u32) -> u128 {
        1 << (local % u128::BITS)
    }
}

impl Translator<'_> {
    /// A block around the body stands for the original function, so that all normal returns meet at
    /// its end.
    pub(super) fn open_function(&mut self, results: &[ValType]) {
        let ty = match *results {
            [] => BlockType::Empty,
            [result] => BlockType::Result(lower(result)),
            _ => self.multi_value_type(&[], results),
        };
        self.writer.sink().block(ty);
        self.open(Label::default());
    }

    pub(super) fn open_block(&mut self, ty: wasmparser::BlockType) {
        let ty = self.block_type(ty);
        self.writer.sink().block(ty);
        self.open(Label::default());
    }

    pub(super) fn open_loop(
        &mut self,
        ty: wasmparser::BlockType,
        body: &OperatorsReader<'_>,
    ) -> Result<()> {
        if self.loops.is_empty() {
            self.survey_loops(body.clone())?;
        }
        let changes = self
            .loops
            .pop_front()
            .expect("the survey begins with this loop");

        self.known
            .forget_locals(|local| changes.assigned & Loop::bit(local) != 0);
        if changes.may_grow_memory {
            self.known.forget_copies();
        } else {
            self.refresh_copy(State::BASE);
            self.refresh_copy(State::SIZE);
        }

        let ty = self.block_type(ty);
        self.writer.sink().loop_(ty);
        self.open(Label {
            is_loop: true,
            ..Label::default()
        });
        Ok(())
    }

    /// Reads ahead to the end of the loop that has just begun, and notes it and its inner loops.
    fn survey_loops(&mut self, mut body: OperatorsReader<'_>) -> Result<()> {
        self.loops.push_back(Loop::default());
        // For each open block, the index of the innermost loop.
        let mut blocks = vec![0];

        while let Some(&innermost) = blocks.last() {
            match body.read()? {
                Operator::Block { .. } | Operator::If { .. } => blocks.push(innermost),
                Operator::Loop { .. } => {
                    blocks.push(self.loops.len());
                    self.loops.push_back(Loop::default());
                }
                Operator::End => {
                    blocks.pop();
                    let inner = self.loops[innermost];
                    if let Some(&outer) = blocks.last() {
                        self.loops[outer].assigned |= inner.assigned;
                        self.loops[outer].may_grow_memory |= inner.may_grow_memory;
                    }
                }
                Operator::LocalSet { local_index } | Operator::LocalTee { local_index } => {
                    self.loops[innermost].assigned |= Loop::bit(self.writer.local(local_index));
                }
                Operator::Call { .. }
                | Operator::CallIndirect { .. }
                | Operator::MemoryGrow { .. } => {
                    self.loops[innermost].may_grow_memory = true;
                }
                _ => {}
            }
        }
        Ok(())
    }

    pub(super) fn open_if(&mut self, ty: wasmparser::BlockType) {
        let ty = self.block_type(ty);
        self.writer.sink().if_(ty);
        self.open(Label {
            otherwise: Some(self.known.clone()),
            ..Label::default()
        });
    }

    pub(super) fn open_else(&mut self) {
        self.add_path(0);
        let otherwise = self
            .labels
            .last_mut()
            .and_then(|label| label.otherwise.take());
        self.known = otherwise.unwrap_or_default();
        self.has_jumped = false;
        self.operands.forget_all();
        self.writer.sink().else_();
    }

    fn open(&mut self, label: Label) {
        self.labels.push(label);
        self.writer.depth += 1;
        self.operands.forget_all();
    }

    pub(super) fn close(&mut self) {
        let label = self.labels.pop().expect("the function is valid so far");
        let falling_through = if self.has_jumped {
            None
        } else {
            Some(std::mem::take(&mut self.known))
        };
        let paths = [falling_through, label.at_end, label.otherwise];
        let joined = paths.into_iter().flatten().reduce(|mut joined, path| {
            joined.join(&path);
            joined
        });

        self.known = joined.unwrap_or_default();
        self.has_jumped = false;
        self.operands.forget_all();
        self.writer.depth -= 1;
        self.writer.sink().end();
    }

    pub(super) fn jump(&mut self, depth: u32) {
        self.add_path(depth);
        self.writer.sink().br(depth);
        self.has_jumped = true;
    }

    pub(super) fn jump_by_table(&mut self, targets: &BrTable<'_>, raw: &[u8]) -> Result<()> {
        for depth in targets.targets() {
            self.add_path(depth?);
        }
        self.add_path(targets.default());
        self.writer.copy(raw);
        self.has_jumped = true;
        Ok(())
    }

    /// A loop's head needs no paths, because it assumes nothing that the loop changes.
    pub(super) fn add_path(&mut self, depth: u32) {
        let label = self.labels.iter_mut().nth_back(depth as usize);
        let Some(label) = label.filter(|label| !label.is_loop && !self.has_jumped) else {
            return;
        };

        match &mut label.at_end {
            Some(known) => known.join(&self.known),
            None => label.at_end = Some(self.known.clone()),
        }
    }

    fn block_type(&mut self, ty: wasmparser::BlockType) -> BlockType {
        match ty {
            wasmparser::BlockType::Empty => BlockType::Empty,
            wasmparser::BlockType::Type(result) => BlockType::Result(lower(result)),
            wasmparser::BlockType::FuncType(index) => {
                let ty = self.module.types[index as usize];
                self.multi_value_type(ty.params(), ty.results())
            }
        }
    }

    fn multi_value_type(&mut self, parameters: &[ValType], results: &[ValType]) -> BlockType {
        let builder = &mut *self.writer.builder;
        BlockType::FunctionType(builder.type_index(&lower_all(parameters), &lower_all(results)))
    }
}
