//! Decides where NaNs are made canonical: after the operators that make them, or where a local that
//! holds them is read.
//!
//! What only arithmetic reads stays as it is, also in a local: a NaN operand gives a NaN, whatever
//! its bits.

use super::canonical::{Lane, ignored_nan_lane, result};
use std::collections::BTreeMap;
use wasmparser::{Operator, ValType};

/// An operator's number and how many loops it is in.
#[derive(Debug, Clone, Copy)]
pub(super) struct Position {
    pub(super) number: usize,
    pub(super) depth: usize,
}

impl Position {
    /// Estimate of how often the operator runs, relative to others: eight times more for each loop.
    fn weight(self) -> u64 {
        1 << (3 * self.depth.min(10))
    }
}

/// Operators and the sum of their weights.
#[derive(Debug, Clone, Default)]
struct Positions {
    list: Vec<Position>,
    weight: u64,
}

impl Positions {
    fn push(&mut self, place: Position) {
        self.list.push(place);
        self.weight = self.weight.saturating_add(place.weight());
    }
}

/// A float on the operand stack. `None` in its place is no float, or one whose bits must not change
/// because it was loaded or passed in.
#[derive(Debug, Clone, Copy)]
enum Value {
    /// A result that may be a NaN with any bits.
    Made { by: Position, lane: Lane },
    /// Read from a local.
    Read { at: Position, local: u32 },
    /// Not a NaN, or a canonical one.
    Clean,
}

/// A local of type f32 or f64.
#[derive(Debug, Clone, Default)]
struct Local {
    /// Whether it may hold bits that must not change, because they were loaded or passed in.
    is_given: bool,
    /// Operators whose results are written to it.
    makers: Positions,
    /// Locals that are copied into it, and where they are read for that.
    from: Vec<(u32, Position)>,
    /// Locals that it is copied into.
    to: Vec<u32>,
    /// Where it is read by anything but arithmetic.
    seen: Positions,
    /// Whether its NaNs are made canonical when they are written, not when they are read.
    is_canonical: bool,
}

impl Local {
    /// Whether to make its NaNs canonical on writes instead of reads. Needed if given bits are
    /// written too, which a read must not change. Cheaper if writes are not more frequent.
    const fn wants_canonical(&self) -> bool {
        !self.seen.list.is_empty() && (self.is_given || self.seen.weight >= self.makers.weight)
    }
}

/// What is known of the floats of one function. It follows the function operator by operator.
#[derive(Debug)]
pub(super) struct Floats {
    stack: Vec<Option<Value>>,
    params: u32,
    /// Only locals that operators name: a function may have thousands that it never uses.
    locals: BTreeMap<u32, (Lane, Local)>,
    canonical: Vec<(usize, Lane)>,
    /// The operand that the current operator passes on as its result, if any.
    passed: Option<Value>,
}

impl Floats {
    /// `params` is the function's number of parameters.
    pub(super) fn new(params: u32) -> Self {
        Self {
            stack: Vec::new(),
            params,
            locals: BTreeMap::new(),
            canonical: Vec::new(),
            passed: None,
        }
    }

    /// Notes a local that an operator names, if it is a float.
    pub(super) fn meet(&mut self, index: u32, ty: Option<ValType>) {
        let lane = match ty {
            Some(ValType::F32) => Lane::F32,
            Some(ValType::F64) => Lane::F64,
            _ => return,
        };
        let is_given = index < self.params;
        self.locals.entry(index).or_insert_with(|| {
            let local = Local {
                is_given,
                ..Local::default()
            };
            (lane, local)
        });
    }

    /// Number of operands on the stack.
    pub(super) fn height(&self) -> usize {
        self.stack.len()
    }

    /// Removes the operands of an operator from the stack and notes how it uses them.
    pub(super) fn take(&mut self, operator: &Operator<'_>, taken: usize) {
        let from = self.stack.len().saturating_sub(taken);
        let mut operands = self.stack.split_off(from);
        self.passed = None;
        match operator {
            Operator::Drop => return,
            Operator::LocalSet { local_index } => {
                return self.put(*local_index, operands.pop().flatten());
            }
            Operator::LocalTee { local_index } => {
                let operand = operands.pop().flatten();
                self.put(*local_index, operand);
                self.passed = operand;
                return;
            }
            // These change only the sign of their first operand. The sign of the second one is
            // visible in the result.
            Operator::F32Neg
            | Operator::F64Neg
            | Operator::F32Abs
            | Operator::F64Abs
            | Operator::F32Copysign
            | Operator::F64Copysign => {
                self.passed = (operands.len() == taken && taken > 0)
                    .then(|| operands.remove(0))
                    .flatten();
            }
            _ => {}
        }
        let ignored_nan_lane = ignored_nan_lane(operator);
        for operand in operands.into_iter().flatten() {
            match operand {
                Value::Made { by, lane } if ignored_nan_lane != Some(lane) => {
                    self.canonical.push((by.number, lane));
                }
                Value::Read { at, local } => {
                    if let Some((lane, local)) = self.locals.get_mut(&local)
                        && ignored_nan_lane != Some(*lane)
                    {
                        local.seen.push(at);
                    }
                }
                Value::Made { .. } | Value::Clean => {}
            }
        }
    }

    /// Notes that a value is written to a local.
    fn put(&mut self, index: u32, value: Option<Value>) {
        let Some((_, local)) = self.locals.get_mut(&index) else {
            // By this rule, vectors are always canonical in locals. `vectors` has a finer one.
            if let Some(Value::Made { by, lane }) = value {
                self.canonical.push((by.number, lane));
            }
            return;
        };
        match value {
            None => local.is_given = true,
            Some(Value::Clean) => {}
            Some(Value::Made { by, .. }) => local.makers.push(by),
            Some(Value::Read { at, local: from }) => {
                local.from.push((from, at));
                if let Some((_, from)) = self.locals.get_mut(&from) {
                    from.to.push(index);
                }
            }
        }
    }

    /// Notes the result of an operator. `height` is the height of the stack after it.
    pub(super) fn done(&mut self, operator: &Operator<'_>, at: Position, height: usize) {
        self.stack.resize(height, None);
        let Some(top) = self.stack.last_mut() else {
            return;
        };
        *top = match operator {
            Operator::LocalGet { local_index } => {
                let local = *local_index;
                let is_float = self.locals.contains_key(&local);
                is_float.then_some(Value::Read { at, local })
            }
            Operator::F32Const { value } if !f32::from_bits(value.bits()).is_nan() => {
                Some(Value::Clean)
            }
            Operator::F64Const { value } if !f64::from_bits(value.bits()).is_nan() => {
                Some(Value::Clean)
            }
            Operator::F32ConvertI32S
            | Operator::F32ConvertI32U
            | Operator::F32ConvertI64S
            | Operator::F32ConvertI64U
            | Operator::F64ConvertI32S
            | Operator::F64ConvertI32U
            | Operator::F64ConvertI64S
            | Operator::F64ConvertI64U => Some(Value::Clean),
            other => match (self.passed.take(), result(other)) {
                (Some(passed), _) => Some(passed),
                (None, Some(lane)) => Some(Value::Made { by: at, lane }),
                (None, None) => *top,
            },
        };
    }

    /// Numbers of the operators after which the value on top of the stack is made canonical.
    pub(super) fn canonical(mut self) -> Vec<(usize, Lane)> {
        self.mark_copies_as_given();
        self.choose_canonical_locals();
        for (lane, local) in self.locals.values() {
            let places = if local.is_canonical {
                &local.makers.list
            } else {
                &local.seen.list
            };
            let places = places.iter().map(|place| (place.number, *lane));
            self.canonical.extend(places);
        }
        self.canonical.sort_unstable_by_key(|(number, _)| *number);
        self.canonical.dedup();
        self.canonical
    }

    /// Marks each copy of given bits as given, because copies must not change either.
    fn mark_copies_as_given(&mut self) {
        let given = self.locals.iter().filter(|(_, (_, local))| local.is_given);
        let mut waiting: Vec<u32> = given.map(|(index, _)| *index).collect();
        while let Some(given) = waiting.pop() {
            let Some((_, local)) = self.locals.get_mut(&given) else {
                continue;
            };
            for to in std::mem::take(&mut local.to) {
                if let Some((_, copy)) = self.locals.get_mut(&to)
                    && !copy.is_given
                {
                    copy.is_given = true;
                    waiting.push(to);
                }
            }
        }
    }

    /// Decides which locals hold only canonical NaNs. Copying a value into one of these counts as a
    /// read that can see its bits.
    fn choose_canonical_locals(&mut self) {
        let mut waiting: Vec<u32> = self.locals.keys().copied().collect();
        while let Some(index) = waiting.pop() {
            let Some((_, local)) = self.locals.get_mut(&index) else {
                continue;
            };
            if local.is_canonical || !local.wants_canonical() {
                continue;
            }
            local.is_canonical = true;
            for (from, at) in std::mem::take(&mut local.from) {
                if let Some((_, from_local)) = self.locals.get_mut(&from) {
                    from_local.seen.push(at);
                    waiting.push(from);
                }
            }
        }
    }
}
