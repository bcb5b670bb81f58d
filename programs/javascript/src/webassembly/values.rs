//! Converts between JavaScript values and the bits in a cell (JS API, `ToJSValue` and
//! `ToWebAssemblyValue`).
#![expect(
    clippy::cast_possible_truncation,
    reason = "a 32-bit value has the low half of a cell"
)]

use super::boundary;
use super::function::Function;
use rquickjs::{BigInt, Coerced, Ctx, Error, Exception, Result, Value};
use wasmparser::{RefType, ValType};

/// The caller must keep a reference alive for as long as the bits are in use.
pub(super) fn to_bits(value: &Value<'_>, ty: ValType) -> Result<u64> {
    let number = || value.get::<Coerced<f64>>().map(|number| number.0);
    Ok(match ty {
        ValType::I32 => value.get::<Coerced<i32>>()?.0.cast_unsigned().into(),
        ValType::I64 => boundary::to_big_int_64(value)?.cast_unsigned(),
        ValType::F32 => (number()? as f32).to_bits().into(),
        ValType::F64 => number()?.to_bits(),
        ValType::V128 => return Err(refuse_vector(value.ctx())),
        ValType::Ref(ty) => {
            check_reference(value, ty)?;
            boundary::reference_bits(value)
        }
    })
}

pub(super) fn from_bits<'js>(ctx: &Ctx<'js>, bits: u64, ty: ValType) -> Result<Value<'js>> {
    Ok(match ty {
        ValType::I32 => Value::new_int(ctx.clone(), (bits as u32).cast_signed()),
        ValType::I64 => BigInt::from_i64(ctx.clone(), bits.cast_signed())?.into_value(),
        ValType::F32 => float(ctx, f32::from_bits(bits as u32).into()),
        ValType::F64 => float(ctx, f64::from_bits(bits)),
        ValType::V128 => return Err(refuse_vector(ctx)),
        ValType::Ref(_) => boundary::reference(ctx, bits),
    })
}

/// The engine would take other NaNs for addresses.
fn float<'js>(ctx: &Ctx<'js>, number: f64) -> Value<'js> {
    Value::new_float(ctx.clone(), if number.is_nan() { f64::NAN } else { number })
}

pub(super) fn check_reference(value: &Value<'_>, ty: RefType) -> Result<()> {
    if ty.is_extern_ref() || value.is_null() || Function::of(value).is_some() {
        return Ok(());
    }
    let message = "a funcref must be null or a function that WebAssembly has exported";
    Err(Exception::throw_type(value.ctx(), message))
}

pub(super) fn refuse_vector(ctx: &Ctx<'_>) -> Error {
    Exception::throw_type(ctx, "a v128 cannot pass between JavaScript and WebAssembly")
}

/// The type that a descriptor of a table or a global names.
pub(super) fn named_type(ctx: &Ctx<'_>, name: &str) -> Result<ValType> {
    Ok(match name {
        "i32" => ValType::I32,
        "i64" => ValType::I64,
        "f32" => ValType::F32,
        "f64" => ValType::F64,
        "externref" => ValType::EXTERNREF,
        "anyfunc" => ValType::FUNCREF,
        _ => {
            return Err(Exception::throw_type(
                ctx,
                &format!("there is no type {name}"),
            ));
        }
    })
}
