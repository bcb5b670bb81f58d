//! Translates the blocks of a function, with the legacy encoding of exceptions as `try_table`
//! (the exception-handling proposal, legacy/Exceptions.md). A `try` with one handler becomes:
//!
//! ```text
//! block $out
//!   block $handler (result i32 exnref)
//!     try_table (catch_ref TAG $handler)
//!       block $delegated (result exnref)     only if a `delegate` names this `try`
//!         BODY  br $out
//!       end  throw_ref
//!     end  unreachable
//!   end  local.set $caught
//!   HANDLER
//! end
//! ```
//!
//! Depths count the blocks of the new function from the outside, and labels from the inside.

use crate::{Problem, Result, at, count};
use std::collections::BTreeMap;
use wasm_encoder::{BlockType, Catch, InstructionSink, ValType};
use wasmparser::Operator;

const EXNREF: BlockType = BlockType::Result(ValType::EXNREF);

/// What must be known at the start of a `try`.
#[derive(Debug, Clone, Default)]
struct Try {
    /// The tag of each handler. `None` catches all.
    handlers: Vec<Option<u32>>,
    /// The position of the `try` that it delegates to, or [`CALLER`].
    delegate: Option<usize>,
    is_delegated_to: bool,
}

/// The position of a `try` around the whole function, which has no handlers.
const CALLER: usize = usize::MAX;

#[derive(Debug, Clone, Copy)]
enum State {
    Block,
    /// In the body of the `try` at this position.
    Trying(usize),
    /// In a handler, with the local that has the exception.
    Caught(u32),
}

#[derive(Debug)]
pub(crate) struct Blocks {
    tries: BTreeMap<usize, Try>,
    /// The depth and state of each open block of the old function.
    open: Vec<(u32, State)>,
    /// The depth of `$delegated` for each `try` that has one.
    delegated: BTreeMap<usize, u32>,
    depth: u32,
    /// How many of the open blocks are handlers.
    handlers: u32,
    /// The type `() -> (i32, exnref)`.
    with_payload: u32,
    first_local: u32,
    /// How many locals of the type exnref are used, from `first_local` on.
    pub(crate) locals: u32,
}

impl Blocks {
    /// `tags` has the new index of each tag.
    pub(crate) fn new<'a>(
        operators: impl Iterator<Item = &'a Operator<'a>>,
        tags: &[u32],
        with_payload: u32,
        first_local: u32,
    ) -> Result<Self> {
        let mut tries = BTreeMap::<usize, Try>::new();
        // The position of each open block, and that of the nearest `try` whose body it is in.
        let mut open = vec![(CALLER, CALLER)];
        let trying = |open: &[(usize, usize)], label: u32| {
            let block = open.iter().rev().nth(label as usize);
            block.map_or(CALLER, |(_, trying)| *trying)
        };
        for (position, operator) in operators.enumerate() {
            match *operator {
                Operator::Block { .. } | Operator::Loop { .. } | Operator::If { .. } => {
                    open.push((position, trying(&open, 0)));
                }
                Operator::Try { .. } => open.push((position, position)),
                Operator::Catch { .. } | Operator::CatchAll => {
                    let tag = match *operator {
                        Operator::Catch { tag_index } => Some(*at(tags, tag_index)?),
                        _ => None,
                    };
                    let (start, _) = open.pop().unwrap_or_default();
                    tries.entry(start).or_default().handlers.push(tag);
                    open.push((start, trying(&open, 0)));
                }
                Operator::Delegate { relative_depth } => {
                    let (start, _) = open.pop().unwrap_or_default();
                    let target = trying(&open, relative_depth);
                    tries.entry(start).or_default().delegate = Some(target);
                    tries.entry(target).or_default().is_delegated_to = true;
                }
                Operator::End => drop(open.pop()),
                _ => {}
            }
        }
        Ok(Self {
            tries,
            open: Vec::new(),
            delegated: BTreeMap::new(),
            depth: 0,
            handlers: 0,
            with_payload,
            first_local,
            locals: 0,
        })
    }

    /// Whether the function needs [`begin_function`](Self::begin_function) with a block.
    pub(crate) fn delegates_to_caller(&self) -> bool {
        self.tries.contains_key(&CALLER)
    }

    /// With `block`, the code gets a block of this type around it.
    pub(crate) fn begin_function(
        &mut self,
        to: &mut InstructionSink<'_>,
        block: Option<BlockType>,
    ) -> Result<()> {
        match block {
            Some(ty) if self.delegates_to_caller() => return self.begin_try(to, CALLER, ty),
            Some(ty) => {
                to.block(ty);
                self.begin_block();
            }
            None => self.open.push((0, State::Block)),
        }
        Ok(())
    }

    /// The caller has written the instruction.
    pub(crate) fn begin_block(&mut self) {
        self.depth += 1;
        self.open.push((self.depth, State::Block));
    }

    pub(crate) fn begin_try(
        &mut self,
        to: &mut InstructionSink<'_>,
        position: usize,
        ty: BlockType,
    ) -> Result<()> {
        let plan = self.tries.get(&position).cloned().unwrap_or_default();
        to.block(ty);
        self.open.push((self.depth + 1, State::Trying(position)));
        self.depth += 1 + count(&plan.handlers);
        let with_payload = BlockType::FunctionType(self.with_payload);
        for tag in plan.handlers.iter().rev() {
            to.block(tag.map_or(EXNREF, |_| with_payload));
        }
        let handlers = (0..).zip(plan.handlers).map(|(label, tag)| match tag {
            Some(tag) => Catch::OneRef { tag, label },
            None => Catch::AllRef { label },
        });
        let mut catches: Vec<Catch> = handlers.collect();
        if let Some(target) = plan.delegate {
            let depth = self.delegated.get(&target);
            let label = self.depth - depth.ok_or(Problem::Unsupported("a stray delegate"))?;
            catches.push(Catch::AllRef { label });
        }
        to.try_table(BlockType::Empty, catches);
        self.depth += 1;
        if plan.is_delegated_to {
            to.block(EXNREF);
            self.depth += 1;
            self.delegated.insert(position, self.depth);
        }
        Ok(())
    }

    /// Leaves the body of a `try`, or the handler before, with its results.
    fn leave(&mut self, to: &mut InstructionSink<'_>, (depth, state): (u32, State)) {
        to.br(self.depth - depth);
        if let State::Trying(position) = state {
            if self.delegated.remove(&position).is_some() {
                to.end().throw_ref();
                self.depth -= 1;
            }
            to.end().unreachable();
            self.depth -= 1;
        }
    }

    pub(crate) fn begin_handler(&mut self, to: &mut InstructionSink<'_>) {
        let Some(block) = self.open.pop() else { return };
        self.leave(to, block);
        // An enclosing handler may still need its own exception.
        self.handlers += u32::from(!matches!(block, (_, State::Caught(_))));
        self.locals = self.locals.max(self.handlers);
        let local = self.first_local + self.handlers - 1;
        to.end().local_set(local);
        self.depth -= 1;
        self.open.push((block.0, State::Caught(local)));
    }

    /// For `end` and `delegate`.
    pub(crate) fn end(&mut self, to: &mut InstructionSink<'_>) {
        match self.open.pop() {
            Some(block @ (_, State::Trying(_))) => self.leave(to, block),
            Some((_, State::Caught(_))) => self.handlers -= 1,
            _ => {}
        }
        to.end();
        self.depth = self.depth.saturating_sub(1);
    }

    pub(crate) fn rethrow(&self, to: &mut InstructionSink<'_>, old_label: u32) {
        match self.open.iter().rev().nth(old_label as usize) {
            Some((_, State::Caught(local))) => to.local_get(*local).throw_ref(),
            _ => to.unreachable(),
        };
    }

    pub(crate) fn label(&self, old_label: u32) -> u32 {
        let block = self.open.iter().rev().nth(old_label as usize);
        self.depth - block.map_or(0, |(depth, _)| *depth)
    }

    /// For `return`, which must not skip what follows a block around the code.
    pub(crate) fn leave_function(&self, to: &mut InstructionSink<'_>) {
        match self.open.first() {
            Some((1, _)) => to.br(self.depth - 1),
            _ => to.return_(),
        };
    }
}
