//! Cuts a function into basic blocks, and nests them in loops, as WebAssembly needs.

use super::bytecode::{Instruction, Op};
use std::collections::BTreeSet;
use std::ops::Range;

/// The translator calls itself for each level.
const MAX_LOOP_DEPTH: u32 = 12;

#[derive(Debug)]
pub(super) struct Graph {
    /// In the order of the bytecode.
    pub(super) blocks: Vec<Block>,
    /// The reachable blocks outside all loops, and the heads of the outermost loops. Each comes
    /// after all that can jump to it.
    pub(super) members: Vec<usize>,
}

#[derive(Debug, Default)]
pub(super) struct Block {
    pub(super) at: u32,
    pub(super) instructions: Range<usize>,
    /// Including the ways that only the interpreter goes, such as to a `catch`.
    pub(super) successors: Vec<usize>,
    pub(super) predecessors: Vec<usize>,
    /// For the head of a loop: the others in it, like [`Graph::members`].
    pub(super) members: Option<Vec<usize>>,
    pub(super) follows_suspension: bool,
}

impl Block {
    /// Whether compiled code can take over a running call here.
    pub(super) const fn is_resumable(&self) -> bool {
        self.members.is_some() || self.follows_suspension
    }
}

impl Graph {
    /// `None` if a loop has several ways in, or if loops are nested very deeply.
    pub(super) fn new(instructions: &[Instruction]) -> Option<Self> {
        let mut graph = Self {
            blocks: cut(instructions),
            members: Vec::new(),
        };
        for index in 0..graph.blocks.len() {
            let last = &instructions[graph.blocks[index].instructions.end - 1];
            let successors = successors(last).map(|at| graph.block_at(at)).collect();
            graph.blocks[index].successors = successors;
            if last.op == Op::Suspend {
                graph.blocks[index + 1].follows_suspension = true;
            }
        }

        let order = graph.reverse_postorder();
        for &block in &order {
            for successor in graph.blocks[block].successors.clone() {
                graph.blocks[successor].predecessors.push(block);
            }
        }

        graph.nest(&order)?;
        Some(graph)
    }

    pub(super) fn block_at(&self, at: u32) -> usize {
        self.blocks.partition_point(|block| block.at < at)
    }

    /// The block, and all blocks of its loop if it is the head of one.
    pub(super) fn within(&self, block: usize) -> Vec<usize> {
        let mut blocks = vec![block];
        let mut done = 0;
        while let Some(&block) = blocks.get(done) {
            blocks.extend(self.blocks[block].members.iter().flatten());
            done += 1;
        }
        blocks
    }

    fn reverse_postorder(&self) -> Vec<usize> {
        let mut order = Vec::new();
        let mut is_visited = vec![false; self.blocks.len()];
        is_visited[0] = true;

        let mut path = vec![0];
        while let Some(&block) = path.last() {
            let mut successors = self.blocks[block].successors.iter().rev();
            if let Some(&next) = successors.find(|next| !is_visited[**next]) {
                is_visited[next] = true;
                path.push(next);
            } else {
                order.push(block);
                path.pop();
            }
        }

        order.reverse();
        order
    }

    /// A block heads a loop if a later one jumps to it. The loop has all blocks on the ways there.
    fn nest(&mut self, order: &[usize]) -> Option<()> {
        let mut position = vec![0; self.blocks.len()];
        for (index, &block) in order.iter().enumerate() {
            position[block] = index;
        }

        // Inner loops come first, and claim their blocks.
        let mut head_of = vec![None; self.blocks.len()];
        let mut depth = vec![0; self.blocks.len()];
        for &head in order.iter().rev() {
            let mut open = self.blocks[head].predecessors.clone();
            open.retain(|&block| position[block] >= position[head]);
            if open.is_empty() {
                continue;
            }

            self.blocks[head].members = Some(Vec::new());

            let mut body = BTreeSet::from([head]);
            while let Some(block) = open.pop() {
                if position[block] < position[head] || depth[block] > MAX_LOOP_DEPTH {
                    return None;
                }
                if body.insert(block) {
                    head_of[block].get_or_insert(head);
                    depth[block] += 1;
                    open.extend(&self.blocks[block].predecessors);
                }
            }
        }

        for &block in order {
            match head_of[block] {
                Some(head) => self.blocks[head]
                    .members
                    .get_or_insert_default()
                    .push(block),
                None => self.members.push(block),
            }
        }
        Some(())
    }
}

fn cut(instructions: &[Instruction]) -> Vec<Block> {
    let mut starts = BTreeSet::from([0]);
    for instruction in instructions
        .iter()
        .filter(|instruction| ends_block(instruction))
    {
        starts.insert(instruction.next);
        starts.extend(successors(instruction));
    }

    let mut blocks: Vec<Block> = Vec::new();
    for (index, instruction) in instructions.iter().enumerate() {
        match blocks.last_mut() {
            Some(block) if !starts.contains(&instruction.at) => block.instructions.end += 1,
            _ => blocks.push(Block {
                at: instruction.at,
                instructions: index..index + 1,
                ..Block::default()
            }),
        }
    }
    blocks
}

fn ends_block(instruction: &Instruction) -> bool {
    instruction.op == Op::Suspend || successors(instruction).ne([instruction.next])
}

fn successors(instruction: &Instruction) -> impl Iterator<Item = u32> {
    let next = Some(instruction.next);
    let successors = match instruction.op {
        Op::Jump(target) => [Some(target), None],
        Op::Branch(_, target) | Op::Catch(target) => [next, Some(target)],
        Op::Return | Op::Leave => [None, None],
        Op::Call(_, kind) if kind.is_tail() => [None, None],
        _ => [next, None],
    };
    successors.into_iter().flatten()
}
