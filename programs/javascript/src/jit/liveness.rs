//! Finds the variables whose values may still be read. The others need no registers, and their
//! types do not matter where paths meet.

use super::bytecode::{Check, Instruction, Op, Variable};
use super::graph::Graph;

/// A set of variables. Those beyond its bits are always in it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Live(u128);

impl Live {
    pub(super) fn has(self, variable: usize) -> bool {
        bit(variable) & !self.0 == 0
    }

    /// The set before this instruction, given that after it.
    fn before(self, instruction: &Instruction) -> Self {
        Self(match instruction.op {
            Op::Put(Variable::Own(variable), Check::Nothing) | Op::Uninitialize(variable) => {
                self.0 & !bit(variable)
            }
            Op::Get(Variable::Own(variable), _)
            | Op::Put(Variable::Own(variable), _)
            | Op::Update(variable, _) => self.0 | bit(variable),
            Op::GetTwo(variable) => self.0 | bit(variable) | bit(variable + 1),
            Op::ReadArguments => u128::MAX,
            _ => self.0,
        })
    }
}

fn bit(variable: usize) -> u128 {
    if variable < u128::BITS as usize {
        1 << variable
    } else {
        0
    }
}

/// The live variables before each instruction.
pub(super) fn analyse(instructions: &[Instruction], graph: &Graph) -> Vec<Live> {
    // Almost any instruction can lead to a handler, which the graph does not show.
    let has_handler =
        |instruction: &Instruction| matches!(instruction.op, Op::Catch(_) | Op::Finally);
    if instructions.iter().any(has_handler) {
        return vec![Live(u128::MAX); instructions.len()];
    }

    let mut before = vec![Live(0); instructions.len()];
    let mut has_changed = true;
    while has_changed {
        has_changed = false;
        for block in graph.blocks.iter().rev() {
            let mut live = Live(0);
            for &successor in &block.successors {
                live.0 |= before[graph.blocks[successor].instructions.start].0;
            }
            for index in block.instructions.clone().rev() {
                live = live.before(&instructions[index]);
                has_changed |= before[index] != live;
                before[index] = live;
            }
        }
    }
    before
}
