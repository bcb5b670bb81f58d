//! Unrolls short loops, so that several iterations share one check of the fuel counter.
//!
//! The copies run only while the counter is so high that none of their checks could fail. Below
//! that the original loop takes over, so the run ends in the same iteration.

use super::super::RewriteError;
use super::{Encoded, Writer, first_operators};
use wasm_encoder::BlockType::Empty;
use wasmparser::{BlockType, Operator as O};

/// Loops with up to this many operators get four copies. A check costs them the most.
const MAX_OPERATORS_FOR_FOUR: usize = 30;
/// Loops with up to this many get two. Copies of longer loops often run out of registers.
const MAX_OPERATORS: usize = 80;

/// An innermost loop that keeps the fuel counter in a local, as `by_path::emit` writes it.
pub(super) struct ShortLoop<'a, 'b> {
    /// The local with the counter.
    counter: u32,
    /// Fuel that is charged at the start of each iteration.
    charge: i64,
    /// The sum of all charges in the loop, which no iteration can exceed.
    most_fuel: i64,
    /// The first charge and its check.
    head: &'b [Encoded<'a>],
    /// The rest, without the `end`.
    body: &'b [Encoded<'a>],
}

impl<'a, 'b> ShortLoop<'a, 'b> {
    /// Reads the loop at the start of `code`, and returns it with the rest.
    pub(super) fn read(code: &'b [Encoded<'a>]) -> Option<(Self, &'b [Encoded<'a>])> {
        let (
            [
                O::Loop {
                    blockty: BlockType::Empty,
                },
            ],
            inside,
        ) = first_operators(code)?
        else {
            return None;
        };
        let (head, rest) = first_operators(inside)?;
        let [
            _,
            _,
            _,
            &O::LocalTee {
                local_index: counter,
            },
            O::I64Const { value: 0 },
            O::I64LtS,
            O::If {
                blockty: BlockType::Empty,
            },
            O::LocalGet { .. },
            O::GlobalSet { .. },
            O::Unreachable,
            O::End,
        ] = head
        else {
            return None;
        };
        let charge = subtracted(counter, inside)?;
        let (mut depth, mut most_fuel) = (0, charge);
        for (index, (operator, _)) in rest.iter().enumerate().take(MAX_OPERATORS) {
            match operator {
                O::Loop { .. } | O::BrTable { .. } => return None,
                O::Block { .. } | O::If { .. } => depth += 1,
                O::End if depth > 0 => depth -= 1,
                O::End => {
                    let short = Self {
                        counter,
                        charge,
                        most_fuel,
                        head: inside.get(..head.len())?,
                        body: rest.get(..index)?,
                    };
                    return Some((short, rest.get(index + 1..)?));
                }
                O::LocalSet { local_index } | O::LocalTee { local_index }
                    if *local_index == counter =>
                {
                    most_fuel += subtracted(counter, rest.get(index.checked_sub(3)?..)?)?;
                }
                _ => {}
            }
        }
        None
    }

    /// Writes this, here with two copies:
    ///
    /// ```text
    /// block $done
    ///   block $low
    ///     loop $again
    ///       br_if $low (counter < 2 * most_fuel)
    ///       block $next  charge; body, which repeats with $next; br $done  end
    ///       charge; body, which repeats with $again; br $done
    ///     end
    ///   end
    ///   the original loop
    /// end
    /// ```
    pub(super) fn write(&self, writer: &mut Writer) -> Result<(), RewriteError> {
        let copies = if self.body.len() <= MAX_OPERATORS_FOR_FOUR {
            4
        } else {
            2
        };
        let to = &mut writer.function.instructions();
        to.block(Empty).block(Empty).loop_(Empty);
        to.local_get(self.counter)
            .i64_const(copies * self.most_fuel);
        to.i64_lt_s().br_if(1);
        for _ in 1..copies {
            writer.function.instructions().block(Empty);
            self.write_unchecked(writer, 3)?;
        }
        self.write_unchecked(writer, 2)?;
        writer.function.instructions().end().loop_(Empty);
        write_nested(writer, self.head, 1)?;
        write_nested(writer, self.body, 1)?;
        writer.function.instructions().end().end();
        Ok(())
    }

    /// Writes one copy and ends its block or loop. `added` is the number of new blocks around that.
    fn write_unchecked(&self, writer: &mut Writer, added: u32) -> Result<(), RewriteError> {
        let to = &mut writer.function.instructions();
        to.local_get(self.counter).i64_const(self.charge);
        to.i64_sub().local_set(self.counter);
        write_nested(writer, self.body, added)?;
        writer.function.instructions().br(added).end();
        Ok(())
    }
}

/// The constant that the first three operators subtract from the local, if they do. It is neither
/// negative nor so large that a sum could overflow.
fn subtracted(local: u32, code: &[Encoded<'_>]) -> Option<i64> {
    match first_operators(code)?.0 {
        [
            O::LocalGet { local_index },
            O::I64Const { value },
            O::I64Sub,
        ] if *local_index == local => u32::try_from(*value).ok().map(i64::from),
        _ => None,
    }
}

/// Writes code from inside a loop. Jumps out of the loop now also leave `added` new blocks.
fn write_nested(
    writer: &mut Writer,
    mut code: &[Encoded<'_>],
    added: u32,
) -> Result<(), RewriteError> {
    let mut depth = 0;
    while let Some(((operator, _), rest)) = code.split_first() {
        let mut to = writer.function.instructions();
        code = match *operator {
            O::Br { relative_depth } if relative_depth > depth => {
                to.br(relative_depth.saturating_add(added));
                rest
            }
            O::BrIf { relative_depth } if relative_depth > depth => {
                to.br_if(relative_depth.saturating_add(added));
                rest
            }
            _ => {
                // A `FloatStore` is written as a whole, and ends the `if` that it begins.
                match operator {
                    O::Block { .. } | O::If { .. } => depth += 1,
                    O::End => depth -= 1,
                    _ => {}
                }
                writer.write_next(code)?
            }
        };
    }
    Ok(())
}
