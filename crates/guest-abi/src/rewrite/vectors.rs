//! Decides where the NaNs of vectors are made canonical, since version 3. A sum that a loop builds
//! up in a local becomes canonical once, after the loop.
//!
//! Compilers use one v128 local for floats, integers and loaded bits in turn, so a rule for each
//! local, as in [`super::floats`], would rarely apply. This follows each value along the jumps of
//! the function instead, as SSA form does.

mod graph;

pub(super) use graph::Places;

use super::RewriteError;
use super::canonical::{ignored_nan_lane, result};
use super::floats::Position;
use graph::{Graph, Node};
use wasmparser::{FuncValidator, Operator, ValType, WasmModuleResources};

/// Each block and jump takes a step for each vector local. A function may take so many steps for
/// each of its bytes, which keeps the time linear. Past that, version 2's rule holds for it.
const STEPS_PER_BYTE: usize = 8;
/// Maximum steps for a function, which bounds the memory.
const MAX_STEPS: usize = 1 << 20;

/// A parameter or local of type v128.
#[derive(Debug)]
struct Local {
    index: u32,
    value: Node,
    /// Number of the last operator that has set it.
    set_at: usize,
}

/// A block, loop or `if` that has not ended yet. The lists have a value for each [`Local`].
#[derive(Debug)]
struct Label {
    /// Values after a jump to it.
    merges: Vec<Node>,
    /// In the first branch of an `if`: the values before it. Otherwise empty.
    skipped: Vec<Node>,
    /// For a loop: the number of its operator.
    loop_at: Option<usize>,
}

/// The vectors of one function. It follows the function operator by operator.
#[derive(Debug)]
pub(super) struct Vectors {
    graph: Graph,
    stack: Vec<Node>,
    /// Sorted by index.
    locals: Vec<Local>,
    labels: Vec<Label>,
    /// `None` once they are used up.
    steps_left: Option<usize>,
}

impl Vectors {
    /// For a function of this size, whose locals the validator has read. `None` if there are too
    /// many of them.
    pub(super) fn new<T: WasmModuleResources>(
        validator: &FuncValidator<T>,
        params: u32,
        bytes: usize,
    ) -> Option<Self> {
        let steps = bytes.saturating_mul(STEPS_PER_BYTE).min(MAX_STEPS);
        let steps_left = steps.checked_sub(validator.len_locals() as usize)?;
        let is_vector = |index: &u32| validator.get_local_type(*index) == Some(ValType::V128);
        let local = |index| Local {
            index,
            value: if index < params {
                Node::GIVEN
            } else {
                Node::CLEAN
            },
            set_at: 0,
        };
        let indices = (0..validator.len_locals()).filter(is_vector);
        Some(Self {
            graph: Graph::new(),
            stack: Vec::new(),
            locals: indices.map(local).collect(),
            labels: Vec::new(),
            steps_left: Some(steps_left),
        })
    }

    /// Follows an operator that takes `taken` operands and leaves a stack of this height.
    pub(super) fn read(
        &mut self,
        operator: &Operator<'_>,
        at: Position,
        taken: usize,
        height: usize,
    ) -> Result<(), RewriteError> {
        let steps = paths(operator).saturating_mul(self.locals.len());
        self.steps_left = self.steps_left.and_then(|left| left.checked_sub(steps));
        if self.steps_left.is_none() {
            return Ok(());
        }
        let rest = self.stack.len().saturating_sub(taken);
        let pushed = self.follow_values(operator, at, rest);
        self.stack.truncate(rest);
        self.stack.extend(pushed);
        self.stack.resize(height, Node::GIVEN);
        self.follow_jumps(operator, at)
    }

    /// `None` if the function took too many steps.
    pub(super) fn places(self) -> Option<Places> {
        self.steps_left.map(|_| self.graph.places())
    }

    /// Notes what happens to the operands above the height `rest`. Returns the result, unless its
    /// bits are given.
    fn follow_values(
        &mut self,
        operator: &Operator<'_>,
        at: Position,
        rest: usize,
    ) -> Option<Node> {
        match operator {
            Operator::Drop => None,
            Operator::LocalGet { local_index } => {
                let value = self.local(*local_index)?.value;
                Some(self.graph.add_copy(value, at, None))
            }
            Operator::LocalSet { local_index } | Operator::LocalTee { local_index } => {
                let value = *self.stack.get(rest)?;
                let local = self.local(*local_index)?;
                (local.value, local.set_at) = (value, at.number);
                matches!(operator, Operator::LocalTee { .. }).then_some(value)
            }
            Operator::V128Const { value } => (!has_nan(value.bytes())).then_some(Node::CLEAN),
            other => {
                for operand in self.stack.iter().skip(rest) {
                    self.graph.add_use(*operand, ignored_nan_lane(other));
                }
                let lane = result(other).filter(|lane| lane.is_vector())?;
                Some(self.graph.add_result(lane, at))
            }
        }
    }

    fn local(&mut self, index: u32) -> Option<&mut Local> {
        let found = self
            .locals
            .binary_search_by_key(&index, |local| local.index);
        self.locals.get_mut(found.ok()?)
    }

    fn follow_jumps(&mut self, operator: &Operator<'_>, at: Position) -> Result<(), RewriteError> {
        match operator {
            Operator::Block { .. } => self.begin(Vec::new(), None),
            Operator::If { .. } => {
                self.begin(self.locals.iter().map(|local| local.value).collect(), None);
            }
            Operator::Loop { .. } => {
                self.begin(Vec::new(), Some(at.number));
                self.fall_into_label();
            }
            Operator::Else => self.begin_second_branch(),
            Operator::End => self.end(at),
            Operator::BrIf { relative_depth } => self.jump(*relative_depth),
            Operator::Br { relative_depth } => {
                self.jump(*relative_depth);
                self.end_path();
            }
            Operator::BrTable { targets } => {
                for target in targets.targets().chain([Ok(targets.default())]) {
                    self.jump(target?);
                }
                self.end_path();
            }
            Operator::Return | Operator::Unreachable => self.end_path(),
            _ => {}
        }
        Ok(())
    }

    fn begin(&mut self, skipped: Vec<Node>, loop_at: Option<usize>) {
        let merges = self.locals.iter().map(|_| self.graph.add_merge()).collect();
        self.labels.push(Label {
            merges,
            skipped,
            loop_at,
        });
    }

    /// A jump out of the function has no label: the locals end there.
    fn jump(&mut self, depth: u32) {
        if let Some(label) = self.labels.iter().nth_back(depth as usize) {
            for (local, merge) in self.locals.iter().zip(&label.merges) {
                self.graph.add_flow(local.value, *merge);
            }
        }
    }

    /// Goes on at the innermost label, where other paths arrive too.
    fn fall_into_label(&mut self) {
        self.jump(0);
        if let Some(label) = self.labels.last() {
            for (local, merge) in self.locals.iter_mut().zip(&label.merges) {
                local.value = *merge;
            }
        }
    }

    fn begin_second_branch(&mut self) {
        self.jump(0);
        if let Some(label) = self.labels.last_mut() {
            for (local, before) in self.locals.iter_mut().zip(label.skipped.drain(..)) {
                local.value = before;
            }
        }
    }

    fn end(&mut self, at: Position) {
        let Some(label) = self.labels.last() else {
            return;
        };
        if let Some(loop_at) = label.loop_at {
            for local in self
                .locals
                .iter_mut()
                .filter(|local| local.set_at > loop_at)
            {
                local.value = self.graph.add_copy(local.value, at, Some(local.index));
            }
        } else {
            // An `if` without `else` has an empty second branch.
            if !label.skipped.is_empty() {
                self.begin_second_branch();
            }
            self.fall_into_label();
        }
        self.labels.pop();
    }

    /// No value reaches the next operator.
    fn end_path(&mut self) {
        for local in &mut self.locals {
            local.value = Node::CLEAN;
        }
    }
}

/// Number of paths that an operator begins or ends. An `end` counts with its beginning.
fn paths(operator: &Operator<'_>) -> usize {
    match operator {
        Operator::BrTable { targets } => targets.len() as usize + 1,
        Operator::Block { .. }
        | Operator::Loop { .. }
        | Operator::If { .. }
        | Operator::Br { .. }
        | Operator::BrIf { .. }
        | Operator::Return
        | Operator::Unreachable => 1,
        _ => 0,
    }
}

/// Whether a constant has a NaN, as f32x4 or as f64x2. The upper half of an f64
/// NaN is an f32 NaN, so one test covers both.
fn has_nan(bytes: &[u8; 16]) -> bool {
    let (lanes, _) = bytes.as_chunks();
    lanes.iter().any(|lane| f32::from_le_bytes(*lane).is_nan())
}
