//! Reads QuickJS's bytecode (quickjs-opcode.h), and sorts its instructions by how they are
//! compiled.

use super::engine::{self, Atom, Opcode, Profile};
use super::value::Value;

#[derive(Debug, Clone, Copy)]
pub(super) struct Instruction {
    pub(super) at: u32,
    pub(super) next: u32,
    pub(super) op: Op,
    /// The top of the stack that it may use, and what it leaves there.
    pub(super) pops: usize,
    pub(super) pushes: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Op {
    Push(Value),
    Constant(u32),
    Text(Atom),
    This,
    Callee,
    NewTarget,
    CheckConstructor,
    /// Replaces the popped values with these of them. 0 is the lowest.
    Shuffle(&'static [usize]),

    Get(Variable, Check),
    /// Gets this variable and the next.
    GetTwo(usize),
    /// It keeps the value on the stack if it pushes one.
    Put(Variable, Check),
    Uninitialize(usize),
    /// Adds this to a variable, or else the value on the stack.
    Update(usize, Option<i64>),
    GetGlobal(Atom),
    PutGlobal(Atom),

    NewObject,
    NewArray,
    /// These three keep the object on the stack if they push one more value.
    GetField(Atom),
    GetElement,
    PutField(Atom),
    DefineField(Atom),
    PutElement,
    ToKey,

    Arithmetic(Arithmetic),
    Bitwise(Bitwise),
    /// It keeps the earlier number if it pushes two values.
    Increment(i64),
    Negate,
    ToNumber,
    Invert,
    Compare(Comparison),
    Equal(Equality),
    Not,
    Is(Value),
    IsNullish,
    TypeOf,

    Jump(u32),
    Branch(bool, u32),
    Call(usize, CallKind),
    /// It returns `undefined` if it pops nothing.
    Return,
    Catch(u32),
    DropCatch,
    BeginLoop,
    BeginAsyncLoop,
    NextItem,
    EndLoop,

    /// The interpreter runs this instruction for the compiled code.
    Step,
    /// A step that makes a function.
    Closure,
    /// A step that reads the arguments of the call, which may be those of the frame.
    ReadArguments,
    /// The interpreter takes over for a `finally` block, and goes on after it.
    Finally,
    /// The interpreter takes over for a `yield` or an `await`.
    Suspend,
    /// The interpreter takes over, and the next instruction does not follow.
    Leave,
    /// The whole function is left to the interpreter.
    Unsupported,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Variable {
    /// An argument, or a variable after them.
    Own(usize),
    /// A variable of a surrounding function.
    Outer(u32),
}

/// What must hold before a variable is accessed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Check {
    Nothing,
    Initialized,
    Uninitialized,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Arithmetic {
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Power,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Bitwise {
    And,
    Or,
    Xor,
    Left,
    Right,
    UnsignedRight,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Comparison {
    Less,
    AtMost,
    Greater,
    AtLeast,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Equality {
    pub(super) is_strict: bool,
    pub(super) is_negated: bool,
}

/// A tail call returns its result.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CallKind {
    Function { is_tail: bool },
    Method { is_tail: bool },
    Constructor,
}

impl CallKind {
    /// For `engine/jit/running.h`.
    pub(super) const fn bits(self) -> u32 {
        let kind = match self {
            Self::Function { .. } => 0,
            Self::Method { .. } => 1,
            Self::Constructor => 2,
        };
        if self.is_tail() { kind | 4 } else { kind }
    }

    pub(super) const fn is_tail(self) -> bool {
        matches!(
            self,
            Self::Function { is_tail: true } | Self::Method { is_tail: true }
        )
    }
}

pub(super) fn decode(profile: &Profile) -> Vec<Instruction> {
    let bytecode = profile.bytecode();
    let mut instructions = Vec::new();
    let mut at = 0;
    while let Some(byte) = bytecode.get(at as usize) {
        let opcode = Opcode::of(*byte);
        let next = at + u32::from(opcode.size);
        let operand = operand(opcode, &bytecode[at as usize + 1..next as usize]);

        let name = opcode.name();
        let op = stack_op(name, operand)
            .or_else(|| variable_op(name, operand, profile.arg_count))
            .or_else(|| operator(name))
            .or_else(|| object_op(name, operand))
            .unwrap_or_else(|| control_op(name, operand, at));
        let (more_pops, more_pushes) = further_operands(opcode, operand);
        instructions.push(Instruction {
            at,
            next,
            op,
            pops: usize::from(opcode.pops) + more_pops,
            pushes: usize::from(opcode.pushes) + more_pushes,
        });
        at = next;
    }
    instructions
}

/// The first operand. Short forms have theirs at the end of their names.
fn operand(opcode: &Opcode, bytes: &[u8]) -> u32 {
    let is_signed = matches!(opcode.format(), b"i8" | b"i16" | b"label8" | b"label16");
    match (bytes, is_signed) {
        ([], _) => opcode
            .name()
            .last()
            .map_or(0, |last| u32::from(last.wrapping_sub(b'0'))),
        ([a], true) => i32::from(a.cast_signed()).cast_unsigned(),
        ([a, b], true) => i32::from(i16::from_le_bytes([*a, *b])).cast_unsigned(),
        ([a], false) => u32::from(*a),
        ([a, b] | [a, b, _], _) => u16::from_le_bytes([*a, *b]).into(),
        ([a, b, c, d, ..], _) => u32::from_le_bytes([*a, *b, *c, *d]),
    }
}

/// Pops and pushes that depend on the operand.
fn further_operands(opcode: &Opcode, operand: u32) -> (usize, usize) {
    let operand = operand as usize;
    match (opcode.name(), opcode.format()) {
        (_, b"npop" | b"npopx") => (operand, 0),
        (b"for_of_next", _) => (operand, operand),
        // It also clears the iterator of a `for await` that has ended.
        (b"iterator_get_value_done", _) => (3, 3),
        (b"copy_data_properties", _) => {
            let deepest = (operand & 3).max(operand >> 2 & 7).max(operand >> 5 & 7);
            let further = (deepest + 1).saturating_sub(opcode.pops.into());
            (further, further)
        }
        _ => (0, 0),
    }
}

fn without_digits(name: &[u8]) -> &[u8] {
    let digits = name.iter().rev().take_while(|byte| byte.is_ascii_digit());
    &name[..name.len() - digits.count()]
}

fn stack_op(name: &[u8], operand: u32) -> Option<Op> {
    let order: &[usize] = match name {
        b"drop" | b"nop" => &[],
        b"nip" => &[1],
        b"nip1" => &[1, 2],
        b"dup" => &[0, 0],
        b"dup1" => &[0, 0, 1],
        b"dup2" => &[0, 1, 0, 1],
        b"dup3" => &[0, 1, 2, 0, 1, 2],
        b"insert2" => &[1, 0, 1],
        b"insert3" => &[2, 0, 1, 2],
        b"insert4" => &[3, 0, 1, 2, 3],
        b"perm3" => &[1, 0, 2],
        b"perm4" => &[2, 0, 1, 3],
        b"perm5" => &[3, 0, 1, 2, 4],
        b"swap" => &[1, 0],
        b"swap2" => &[2, 3, 0, 1],
        b"rot3l" => &[1, 2, 0],
        b"rot3r" => &[2, 0, 1],
        b"rot4l" => &[1, 2, 3, 0],
        b"rot5l" => &[1, 2, 3, 4, 0],
        _ => return push_op(name, operand),
    };
    Some(Op::Shuffle(order))
}

fn push_op(name: &[u8], operand: u32) -> Option<Op> {
    Some(match without_digits(name) {
        b"push_" | b"push_i" => Op::Push(Value::int(operand.cast_signed().into())),
        b"push_minus" => Op::Push(Value::int(-1)),
        b"undefined" => Op::Push(Value::UNDEFINED),
        b"null" => Op::Push(Value::NULL),
        b"push_false" => Op::Push(Value::bool(false)),
        b"push_true" => Op::Push(Value::bool(true)),
        b"push_const" => Op::Constant(operand),
        b"push_atom_value" => Op::Text(operand),
        b"push_empty_string" => Op::Text(engine::layout().empty_atom),
        b"push_this" => Op::This,
        // `OPSpecialObjectEnum` in quickjs.c.
        b"special_object" if operand == 2 => Op::Callee,
        b"special_object" if operand == 3 => Op::NewTarget,
        _ => return None,
    })
}

fn variable_op(name: &[u8], operand: u32, arg_count: usize) -> Option<Op> {
    let local = arg_count + operand as usize;
    let own = Variable::Own(local);
    let arg = Variable::Own(operand as usize);
    let outer = Variable::Outer(operand);

    Some(match without_digits(name) {
        b"get_loc0_loc" => Op::GetTwo(arg_count),
        b"get_loc" => Op::Get(own, Check::Nothing),
        b"get_loc_check" => Op::Get(own, Check::Initialized),
        b"put_loc" | b"set_loc" => Op::Put(own, Check::Nothing),
        b"put_loc_check" => Op::Put(own, Check::Initialized),
        b"put_loc_check_init" => Op::Put(own, Check::Uninitialized),
        b"set_loc_uninitialized" => Op::Uninitialize(local),
        b"add_loc" => Op::Update(local, None),
        b"inc_loc" => Op::Update(local, Some(1)),
        b"dec_loc" => Op::Update(local, Some(-1)),
        b"get_arg" => Op::Get(arg, Check::Nothing),
        b"put_arg" | b"set_arg" => Op::Put(arg, Check::Nothing),
        b"get_var_ref" => Op::Get(outer, Check::Nothing),
        b"get_var_ref_check" => Op::Get(outer, Check::Initialized),
        b"put_var_ref" | b"set_var_ref" => Op::Put(outer, Check::Nothing),
        b"put_var_ref_check" => Op::Put(outer, Check::Initialized),
        b"get_var" | b"get_var_undef" => Op::GetGlobal(operand),
        b"put_var" => Op::PutGlobal(operand),
        _ => return None,
    })
}

fn operator(name: &[u8]) -> Option<Op> {
    Some(match name {
        b"add" => Op::Arithmetic(Arithmetic::Add),
        b"sub" => Op::Arithmetic(Arithmetic::Subtract),
        b"mul" => Op::Arithmetic(Arithmetic::Multiply),
        b"div" => Op::Arithmetic(Arithmetic::Divide),
        b"mod" => Op::Arithmetic(Arithmetic::Remainder),
        b"pow" => Op::Arithmetic(Arithmetic::Power),
        b"and" => Op::Bitwise(Bitwise::And),
        b"or" => Op::Bitwise(Bitwise::Or),
        b"xor" => Op::Bitwise(Bitwise::Xor),
        b"shl" => Op::Bitwise(Bitwise::Left),
        b"sar" => Op::Bitwise(Bitwise::Right),
        b"shr" => Op::Bitwise(Bitwise::UnsignedRight),
        b"inc" | b"post_inc" => Op::Increment(1),
        b"dec" | b"post_dec" => Op::Increment(-1),
        b"neg" => Op::Negate,
        b"plus" => Op::ToNumber,
        b"not" => Op::Invert,
        b"lt" => Op::Compare(Comparison::Less),
        b"lte" => Op::Compare(Comparison::AtMost),
        b"gt" => Op::Compare(Comparison::Greater),
        b"gte" => Op::Compare(Comparison::AtLeast),
        b"eq" | b"neq" | b"strict_eq" | b"strict_neq" => Op::Equal(Equality {
            is_strict: name.starts_with(b"strict"),
            is_negated: name.ends_with(b"neq"),
        }),
        b"lnot" => Op::Not,
        b"is_undefined" | b"typeof_is_undefined" => Op::Is(Value::UNDEFINED),
        b"is_null" => Op::Is(Value::NULL),
        b"is_undefined_or_null" => Op::IsNullish,
        b"typeof" => Op::TypeOf,
        _ => return None,
    })
}

fn object_op(name: &[u8], operand: u32) -> Option<Op> {
    Some(match without_digits(name) {
        b"object" => Op::NewObject,
        b"array_from" => Op::NewArray,
        b"get_field" => Op::GetField(operand),
        b"get_length" => Op::GetField(engine::layout().length_atom),
        b"put_field" => Op::PutField(operand),
        b"define_field" => Op::DefineField(operand),
        b"get_array_el" => Op::GetElement,
        b"put_array_el" => Op::PutElement,
        b"to_propkey" => Op::ToKey,
        b"for_of_start" => Op::BeginLoop,
        b"for_await_of_start" => Op::BeginAsyncLoop,
        b"for_of_next" => Op::NextItem,
        b"iterator_close" => Op::EndLoop,
        _ => return None,
    })
}

fn control_op(name: &[u8], operand: u32, at: u32) -> Op {
    let target = (at + 1).wrapping_add(operand);
    let argc = operand as usize;
    let is_tail = name.starts_with(b"tail_");

    match without_digits(name) {
        b"goto" => Op::Jump(target),
        b"if_true" => Op::Branch(true, target),
        b"if_false" => Op::Branch(false, target),
        b"call" | b"tail_call" => Op::Call(argc, CallKind::Function { is_tail }),
        b"call_method" | b"tail_call_method" => Op::Call(argc, CallKind::Method { is_tail }),
        b"call_constructor" => Op::Call(argc, CallKind::Constructor),
        b"check_ctor" => Op::CheckConstructor,
        b"return" | b"return_undef" => Op::Return,
        b"catch" => Op::Catch(target),
        b"nip_catch" => Op::DropCatch,
        b"special_object" | b"rest" | b"init_ctor" => Op::ReadArguments,
        b"fclosure" => Op::Closure,
        b"gosub" => Op::Finally,
        b"initial_yield" | b"yield" | b"yield_star" | b"async_yield_star" | b"await" => Op::Suspend,
        b"throw" | b"throw_error" | b"ret" | b"return_async" => Op::Leave,
        // These reach variables by their names or in the frame, or jump by themselves.
        b"eval" | b"apply_eval" => Op::Unsupported,
        other if other.starts_with(b"with_") || other.starts_with(b"using_") => Op::Unsupported,
        _ => Op::Step,
    }
}
