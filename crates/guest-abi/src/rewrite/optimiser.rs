//! Makes metering cheaper in the machine code that Cranelift generates (ADR 21).
//!
//! Each change keeps the meaning of any valid module, down to the value of the fuel counter at a
//! trap. Only the local compiler sees the result. So unlike the rewriter, this may change freely.

mod stores;
mod unrolling;

use super::RewriteError;
use super::code::Locals;
use crate::custom_sections::bytes_at;
use stores::FloatStore;
use unrolling::ShortLoop;
use wasm_encoder::{CodeSection, Function, Module, RawSection, ValType};
use wasmparser::{FunctionBody, Operator, Parser, Payload};

/// Part of the key of cached machine code. Raise it when [`optimise`] changes.
pub const OPTIMISER: u16 = 1;

/// Unrolling may add a quarter to a module, and this many bytes to any. That bounds the additional
/// time for compiling a module that has nothing but short loops.
const FREE_GROWTH_BYTES: usize = 16 << 10;

/// An operator and its encoding.
type Encoded<'a> = (Operator<'a>, &'a [u8]);

/// Returns a module that behaves exactly like this rewritten one, but runs faster in wasmtime.
pub fn optimise(module: &[u8]) -> Result<Vec<u8>, RewriteError> {
    let mut optimised = Module::new();
    let mut code = CodeSection::new();
    let mut spare_bytes = module.len() / 4 + FREE_GROWTH_BYTES;
    // Numbers of parameters, by type and by function.
    let (mut of_types, mut of_functions) = (Vec::new(), Vec::new());
    for payload in Parser::new(0).parse_all(module) {
        let payload = payload?;
        match &payload {
            Payload::TypeSection(types) => {
                for ty in types.clone().into_iter_err_on_gc_types() {
                    of_types.push(u32::try_from(ty?.params().len()).unwrap_or(u32::MAX));
                }
            }
            Payload::FunctionSection(functions) => {
                for ty in functions.clone() {
                    of_functions.push(of_types.get(ty? as usize).copied().unwrap_or_default());
                }
            }
            Payload::CodeSectionStart { .. } => continue,
            Payload::CodeSectionEntry(body) => {
                let params = of_functions.get(code.len() as usize).copied();
                let params = params.unwrap_or_default();
                code.function(&function(module, body, params, &mut spare_bytes)?);
                if code.len() as usize == of_functions.len() {
                    optimised.section(&code);
                }
            }
            _ => {}
        }
        if let Some((id, range)) = payload.as_section() {
            let data = bytes_at(module, range);
            optimised.section(&RawSection { id, data });
        }
    }
    Ok(optimised.finish())
}

fn function(
    module: &[u8],
    body: &FunctionBody<'_>,
    params: u32,
    spare_bytes: &mut usize,
) -> Result<Function, RewriteError> {
    let mut operators = Vec::new();
    let mut reader = body.get_operators_reader()?;
    while !reader.eof() {
        let start = reader.original_position();
        let operator = reader.read()?;
        operators.push((
            operator,
            bytes_at(module, start..reader.original_position()),
        ));
    }
    let mut locals = Locals::of(body, params)?;
    let has_stores = FloatStore::is_in(&operators);
    let mut writer = Writer {
        f32: locals.add(u32::from(has_stores), ValType::F32),
        f64: locals.add(u32::from(has_stores), ValType::F64),
        function: locals.into_function(),
    };
    let mut rest = operators.as_slice();
    while !rest.is_empty() {
        rest = match ShortLoop::read(rest) {
            Some((short, after)) if *spare_bytes > 0 => {
                let before = writer.function.byte_len();
                short.write(&mut writer)?;
                *spare_bytes = spare_bytes.saturating_sub(writer.function.byte_len() - before);
                after
            }
            _ => writer.write_next(rest)?,
        };
    }
    Ok(writer.function)
}

struct Writer {
    function: Function,
    // Locals for floats that are being stored.
    f32: u32,
    f64: u32,
}

impl Writer {
    /// Writes the first operator, or the whole [`FloatStore`] that it begins. Returns the rest.
    fn write_next<'a, 'b>(
        &mut self,
        code: &'b [Encoded<'a>],
    ) -> Result<&'b [Encoded<'a>], RewriteError> {
        if let Some((store, rest)) = FloatStore::read(code) {
            store.write(self)?;
            return Ok(rest);
        }
        let Some(((_, bytes), rest)) = code.split_first() else {
            return Ok(code);
        };
        self.function.raw(bytes.iter().copied());
        Ok(rest)
    }
}

/// Splits off the first `N` operators.
fn first_operators<'a, 'b, const N: usize>(
    code: &'b [Encoded<'a>],
) -> Option<([&'b Operator<'a>; N], &'b [Encoded<'a>])> {
    let (first, rest) = code.split_first_chunk::<N>()?;
    Some((first.each_ref().map(|(operator, _)| operator), rest))
}
