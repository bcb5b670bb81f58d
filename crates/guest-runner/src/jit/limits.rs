//! Limits of what is compiled. Modules come from strangers, and the compiler has no limit of time
//! or memory.
//!
//! Before they are rewritten, the largest functions of yosys and esbuild have 220 kB, and that of
//! yosys has 710 locals. All functions of yosys come to a work of about 2^32.

use wasmparser::{FunctionBody, Parser, Payload};

/// Longest function, bytes. For each block the register allocator lists the values that are still
/// needed, so its time and memory can grow with the square of this.
const MAX_FUNCTION_BYTES: u64 = 1 << 20;
/// Maximum amount of work of a function: its bytes times its variables. For each variable Cranelift
/// has a table with 4 bytes for each block (`SSABuilder`), and a block takes about 4 bytes of code.
/// So this is also about the size of these tables in bytes.
const MAX_FUNCTION_WORK: u64 = 1 << 29;
/// Maximum amount of work of all functions together, which bounds the time.
const MAX_MODULE_WORK: u64 = 1 << 31;
/// A module of more than 8 MiB may have this much work for each of its bytes instead.
const MAX_WORK_PER_BYTE: u64 = 256;

/// Why a module is not compiled.
#[derive(Debug, thiserror::Error)]
pub(super) enum NotCompiled {
    #[error(transparent)]
    Unreadable(#[from] wasmparser::Error),
    #[error("a program has a function that is too large to compile")]
    Function,
    #[error("a program is too large to compile")]
    Module,
}

/// Checks a module before it is compiled.
pub(super) fn check(module: &[u8]) -> Result<(), NotCompiled> {
    let mut widest_type = 0;
    let mut module_work = 0_u64;
    for part in Parser::new(0).parse_all(module) {
        match part? {
            Payload::TypeSection(types) => {
                for ty in types.into_iter_err_on_gc_types() {
                    let ty = ty?;
                    let width = ty.params().len() + ty.results().len();
                    widest_type = widest_type.max(width as u64);
                }
            }
            Payload::CodeSectionEntry(body) => {
                let work = function_work(&body, widest_type)?;
                module_work = module_work.saturating_add(work);
            }
            _ => {}
        }
    }
    if module_work > MAX_MODULE_WORK.max(MAX_WORK_PER_BYTE * module.len() as u64) {
        return Err(NotCompiled::Module);
    }
    Ok(())
}

/// Blocks can have parameters too, as many as the widest type.
fn function_work(body: &FunctionBody<'_>, widest_type: u64) -> Result<u64, NotCompiled> {
    let mut variables = widest_type.saturating_add(1);
    for local in body.get_locals_reader()? {
        variables = variables.saturating_add(local?.0.into());
    }
    let bytes = body.as_bytes().len() as u64;
    let work = bytes.saturating_mul(variables);
    if bytes > MAX_FUNCTION_BYTES || work > MAX_FUNCTION_WORK {
        return Err(NotCompiled::Function);
    }
    Ok(work)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::jit::Jit;

    /// A module with equal functions, whose code has 12 bytes for each of `instructions`.
    fn module(functions: usize, locals: usize, instructions: usize) -> Vec<u8> {
        let locals = "i64 ".repeat(locals);
        let code = "(drop (i64.const 0x7fffffffffffffff))".repeat(instructions);
        let function = format!("(func (local {locals}) {code})");
        wat::parse_str(format!("(module {})", function.repeat(functions))).unwrap()
    }

    #[test]
    fn what_takes_too_long_to_compile_is_refused() {
        let jit = Jit::get().unwrap();
        let function = "a program has a function that is too large to compile";
        for (module, expected) in [
            (module(1, 0, 88_000), function),
            (module(1, 5_000, 9_000), function),
            (
                module(10, 5_000, 4_300),
                "a program is too large to compile",
            ),
        ] {
            assert_eq!(jit.compile(&module).err().as_deref(), Some(expected));
        }
    }

    #[test]
    fn a_large_module_may_have_more_work() {
        let mut module = module(10, 5_000, 4_300);
        // A custom section of 16 MiB without a name.
        module.extend([0, 0x80, 0x80, 0x80, 0x08]);
        module.extend(vec![0; 16 << 20]);
        check(&module).unwrap();
    }

    #[test]
    fn what_is_just_below_a_limit_is_compiled() {
        for module in [module(1, 0, 87_000), module(8, 5_000, 4_300)] {
            check(&module).unwrap();
        }
    }
}
