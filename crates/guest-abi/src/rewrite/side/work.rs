//! Work: an estimate of the time and memory for compiling a side module (GUEST.md section 3, item 10).
//!
//! Size bounds neither. A compiler tracks each value in each basic block, and parts of its register
//! allocator take quadratic time. The unit is a byte of code without branches, and the weights come
//! from wasmtime, the slowest of our engines to compile.

use super::super::RewriteError;
use super::super::code::for_each_operator;
use super::super::injected::unit_of;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use wasmparser::{BinaryReader, FunctionBody, Operator};

/// Most work of all side modules of one run. 3.5 MB of a C++ compiler's output have two thirds of it
/// once their addresses are checked.
pub const MAX_RUN_WORK: u64 = 30_000_000;
/// Most work of one function. The compiler's memory grows with it.
const MAX_FUNCTION_WORK: u64 = 3_000_000;
/// Longest metered function, bytes.
const MAX_FUNCTION_BYTES: u64 = 1 << 20;
/// Most loops inside each other. Each further one needs memory for all values of the inner ones.
const MAX_LOOP_DEPTH: usize = 64;

/// Work of an empty function.
const BASE_WORK: u64 = 64;
const WORK_PER_BLOCK: u64 = 12;
const WORK_PER_MOVE: u64 = 2;
/// So many pairs are one unit of work: of a block and a word of the frame, of a byte and a word, and
/// of two blocks.
const BLOCK_WORD_PAIRS: u64 = 6;
const BYTE_WORD_PAIRS: u64 = 512;
const BLOCK_PAIRS: u64 = 1024;
/// wasmtime fills an imported table with code that it compiles, of about this size for each item.
const ITEM_BYTES: u64 = 16;

/// Opcodes from `i32.trunc_f32_s` to `i32.trunc_f64_u`, and from `i64.trunc_f32_s` to
/// `f64.promote_f32`.
const CONVERSIONS: [RangeInclusive<u8>; 2] = [0xa8..=0xab, 0xae..=0xbb];
/// First bytes of the saturating conversions, and of all vector instructions.
const PREFIXES: [u8; 2] = [0xfc, 0xfd];

/// The work of a module so far.
#[derive(Debug, Default)]
pub(in super::super) struct Work(pub(super) u64);

impl Work {
    /// `body` is the metered function, and `words` is the size of its frame.
    pub(in super::super) fn add_function(
        &mut self,
        body: &[u8],
        words: u32,
    ) -> Result<(), RewriteError> {
        let Flow { blocks, moves, .. } = Flow::of(body)?;
        self.add(body.len() as u64, words.into(), blocks, moves)
    }

    /// Engines compile an adapter for each type, which passes on each of its values.
    pub(in super::super) fn add_type(&mut self, values: usize) -> Result<(), RewriteError> {
        self.add(0, values as u64, values as u64, 0)
    }

    pub(super) fn add_segment_items(&mut self, items: u64) -> Result<(), RewriteError> {
        self.add(items * ITEM_BYTES, 0, 0, 0)
    }

    fn add(&mut self, bytes: u64, words: u64, blocks: u64, moves: u64) -> Result<(), RewriteError> {
        if bytes > MAX_FUNCTION_BYTES {
            return Err(RewriteError::TooMuchWork("a function is too long"));
        }

        let linear = BASE_WORK + bytes + blocks * WORK_PER_BLOCK + moves * WORK_PER_MOVE;
        let work = linear
            + blocks * words / BLOCK_WORD_PAIRS
            + bytes * words / BYTE_WORD_PAIRS
            + blocks * blocks / BLOCK_PAIRS;
        if work > MAX_FUNCTION_WORK {
            return Err(RewriteError::TooMuchWork(
                "a function has too many branches, calls or locals",
            ));
        }

        self.0 += work;
        if self.0 > MAX_RUN_WORK {
            return Err(RewriteError::TooMuchWork("it has too much code"));
        }
        Ok(())
    }
}

/// The control flow of one function.
#[derive(Debug, Default)]
struct Flow {
    /// About as many as the compiler's basic blocks.
    blocks: u64,
    /// For each path to a label, the locals that are set inside its block. A compiler may have to
    /// move each of these into another register on that path.
    moves: u64,
    /// The open blocks, outermost first.
    labels: Vec<Label>,
    loop_depth: usize,
    /// For each local, the number of the last operator that has set it.
    last_sets: BTreeMap<u32, usize>,
}

#[derive(Debug)]
struct Label {
    /// Number of the operator that has opened the block.
    start: usize,
    is_loop: bool,
    paths: u64,
    /// Locals that are set in the block. Open inner blocks add theirs when they end.
    locals: u64,
    /// Those of them that the outer block has counted already.
    counted_outside: u64,
}

impl Flow {
    fn of(body: &[u8]) -> Result<Self, RewriteError> {
        let mut flow = Self::default();
        let function = FunctionBody::new(BinaryReader::new(body, 0));
        for_each_operator(&function, |number, operator, raw| {
            let opcode = usize::try_from(raw.start).ok().and_then(|at| body.get(at));
            flow.blocks += blocks_of(operator, opcode.copied().unwrap_or_default());
            flow.follow(number, operator)
        })?;
        Ok(flow)
    }

    fn follow(&mut self, number: usize, operator: &Operator<'_>) -> Result<(), RewriteError> {
        match operator {
            Operator::Block { .. } | Operator::Loop { .. } | Operator::If { .. } => {
                self.open(number, operator)?;
            }
            Operator::End => self.close(),
            Operator::Br { relative_depth } | Operator::BrIf { relative_depth } => {
                self.add_path(*relative_depth);
            }
            Operator::BrTable { targets } => {
                self.add_path(targets.default());
                for depth in targets.targets() {
                    self.add_path(depth?);
                }
            }
            Operator::LocalSet { local_index } | Operator::LocalTee { local_index } => {
                self.set_local(number, *local_index);
            }
            _ => {}
        }
        Ok(())
    }

    fn open(&mut self, number: usize, operator: &Operator<'_>) -> Result<(), RewriteError> {
        let is_loop = matches!(operator, Operator::Loop { .. });
        self.loop_depth += usize::from(is_loop);
        if self.loop_depth > MAX_LOOP_DEPTH {
            return Err(RewriteError::TooMuchWork("its loops are nested too deeply"));
        }

        self.labels.push(Label {
            start: number,
            is_loop,
            paths: if matches!(operator, Operator::If { .. }) {
                2
            } else {
                1
            },
            locals: 0,
            counted_outside: 0,
        });
        Ok(())
    }

    fn close(&mut self) {
        // The end of the function itself joins no locals.
        let Some(label) = self.labels.pop() else {
            return;
        };

        self.loop_depth -= usize::from(label.is_loop);
        self.moves += label.paths * label.locals;
        if let Some(outer) = self.labels.last_mut() {
            outer.locals += label.locals - label.counted_outside;
        }
    }

    fn add_path(&mut self, depth: u32) {
        if let Some(label) = self.labels.iter_mut().nth_back(depth as usize) {
            label.paths += 1;
        }
    }

    /// Counts the local for the open blocks that have begun since it was last set.
    fn set_local(&mut self, number: usize, local: u32) {
        let last_set = self.last_sets.insert(local, number);
        let has_it = |label: &Label| last_set.is_some_and(|set| label.start < set);
        let first_new = self.labels.partition_point(has_it);

        let Some(outermost_new) = self.labels.get_mut(first_new) else {
            return;
        };
        outermost_new.counted_outside += 1;
        if let Some(innermost) = self.labels.last_mut() {
            innermost.locals += 1;
        }
    }
}

/// The basic blocks that an operator makes, or that would cost a compiler as much.
fn blocks_of(operator: &Operator<'_>, opcode: u8) -> u64 {
    match operator {
        Operator::Block { .. }
        | Operator::Br { .. }
        | Operator::BrIf { .. }
        | Operator::Call { .. } => 1,
        Operator::BrTable { targets } => u64::from(targets.len()) + 1,
        Operator::If { .. } => 2,
        Operator::Loop { .. } => 3,
        Operator::CallIndirect { .. } | Operator::TableGet { .. } | Operator::TableSet { .. } => 4,
        bulk if unit_of(bulk).is_some() => 4,
        _ if PREFIXES.contains(&opcode) => 1,
        _ if CONVERSIONS.iter().any(|range| range.contains(&opcode)) => 1,
        _ => 0,
    }
}

#[cfg(test)]
#[cfg(not(target_family = "wasm"))]
mod tests {
    use super::*;
    use wasmparser::{Parser, Payload};

    fn blocks_and_moves(code: &str) -> (u64, u64) {
        let module = wat::parse_str(format!("(module (func (local i32 i32) {code}))")).unwrap();
        let mut payloads = Parser::new(0).parse_all(&module);
        let flow = payloads.find_map(|payload| match payload.unwrap() {
            Payload::CodeSectionEntry(body) => Some(Flow::of(body.as_bytes()).unwrap()),
            _ => None,
        });
        flow.map(|flow| (flow.blocks, flow.moves)).unwrap()
    }

    #[test]
    fn each_path_to_a_label_moves_each_local_of_its_block_once() {
        for (code, expected) in [
            ("local.set 0 block br 0 end br 0", (3, 0)),
            (
                "block local.set 0 local.tee 0 br_if 0 local.set 1 end",
                (2, 4),
            ),
            ("local.set 0 if local.set 0 end", (2, 2)),
            (
                "loop local.set 0 block local.set 0 local.set 1 end br 0 end",
                (5, 6),
            ),
            (
                "block block block local.set 0 end local.set 0 br_table 0 1 1 end end",
                (6, 6),
            ),
            ("call 0 call_indirect memory.fill", (9, 0)),
            (
                "i32.trunc_f64_s i64.extend_i32_s i32.trunc_sat_f64_s i8x16.abs",
                (3, 0),
            ),
        ] {
            assert_eq!(blocks_and_moves(code), expected, "{code}");
        }
    }
}
