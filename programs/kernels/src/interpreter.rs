//! A stack machine that finds primes. As in the engines of scripting languages, one loop jumps to
//! many short cases, and some of them call functions.

use std::hint::black_box;

#[derive(Debug, Clone, Copy)]
enum Op {
    Push(u8),
    Load(u8),
    Store(u8),
    Increment(u8),
    Multiply,
    Remainder,
    Less,
    Jump(u8),
    JumpIfZero(u8),
    Emit,
    Halt,
}

/// Variables of [`PRIMES`].
const END: u8 = 0;
const NUMBER: u8 = 1;
const DIVISOR: u8 = 2;

/// Emits the primes below `END`, by trial division.
const PRIMES: [Op; 25] = [
    // 0: the next number.
    Op::Increment(NUMBER),
    Op::Load(NUMBER),
    Op::Load(END),
    Op::Less,
    Op::JumpIfZero(24),
    Op::Push(1),
    Op::Store(DIVISOR),
    // 7: the next divisor.
    Op::Increment(DIVISOR),
    Op::Load(NUMBER),
    Op::Load(DIVISOR),
    Op::Load(DIVISOR),
    Op::Multiply,
    Op::Less,
    Op::JumpIfZero(17),
    Op::Load(NUMBER),
    Op::Emit,
    Op::Jump(0),
    // 17: divide.
    Op::Push(0),
    Op::Load(NUMBER),
    Op::Load(DIVISOR),
    Op::Remainder,
    Op::Less,
    Op::JumpIfZero(0),
    Op::Jump(7),
    Op::Halt,
];

/// What the primes below about 5,000 make.
#[must_use]
pub fn checksum(seed: u64) -> u64 {
    let primes = run(black_box(&PRIMES), 5_000 + (seed % 16) as u32);
    let mix = |sum: u64, prime| sum.rotate_left(1) ^ u64::from(prime);
    primes.into_iter().fold(seed, mix)
}

fn run(code: &[Op], end: u32) -> Vec<u32> {
    let mut variables = [end, 1, 0];
    let (mut stack, mut emitted) = (Vec::new(), Vec::new());
    let mut next = 0;
    loop {
        let op = code[next];
        next += 1;
        match op {
            Op::Push(value) => stack.push(value.into()),
            Op::Load(variable) => stack.push(variables[usize::from(variable)]),
            Op::Store(variable) => variables[usize::from(variable)] = pop(&mut stack),
            Op::Increment(variable) => variables[usize::from(variable)] += 1,
            Op::Multiply => combine(&mut stack, |a, b| a * b),
            Op::Remainder => combine(&mut stack, |a, b| a % b),
            Op::Less => combine(&mut stack, |a, b| u32::from(a < b)),
            Op::Jump(to) => next = to.into(),
            Op::JumpIfZero(to) => {
                if pop(&mut stack) == 0 {
                    next = to.into();
                }
            }
            Op::Emit => emitted.push(pop(&mut stack)),
            Op::Halt => return emitted,
        }
    }
}

fn pop(stack: &mut Vec<u32>) -> u32 {
    stack.pop().expect("the code has pushed its operands")
}

fn combine(stack: &mut Vec<u32>, operation: impl Fn(u32, u32) -> u32) {
    let (b, a) = (pop(stack), pop(stack));
    stack.push(operation(a, b));
}

#[cfg(test)]
mod tests {
    use super::{PRIMES, run};

    #[test]
    fn the_code_finds_the_primes() {
        assert_eq!(run(&PRIMES, 29), [2, 3, 5, 7, 11, 13, 17, 19, 23]);
    }
}
