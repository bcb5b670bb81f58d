//! All `unsafe` code of `WebAssembly`: calls to and from translated code, references as numbers, and
//! what rquickjs offers in no other way.
//!
//! The program has one thread. Whatever running code can reach is kept alive by the function that
//! the script has called, or by the [realm](super::realm).
#![expect(
    unsafe_code,
    reason = "translated code is outside of Rust's type system"
)]

use super::convention::{Callee, Operation, State, Stop};
use super::function::Function;
use super::global::Global;
use super::host::ModuleHandle;
use super::instance::Instance;
use super::memory::{Bytes, Memory};
use super::operations;
use super::realm::Realm;
use super::table::Table;
use rquickjs::{ArrayBufferSource, Ctx, Error, JsLifetime, Result, TypedArray, Value, qjs};
use std::mem::transmute;
use std::ptr;

/// A [`State`] as translated code passes it.
#[repr(C)]
pub(super) struct RawState {
    base: usize,
    size: usize,
    instance: usize,
}

const _: () = assert!(State::BASE == 0 && State::SIZE == 1 && State::INSTANCE == 2);

impl RawState {
    /// `None` unless all these bytes are inside the memory.
    fn pointer(&self, address: usize, length: usize) -> Option<*mut u8> {
        let is_inside = address.checked_add(length)? <= self.size;
        is_inside.then(|| ptr::with_exposed_provenance_mut(self.base + address))
    }
}

/// `memory.copy`. Like the next two functions, it returns whether it has failed.
pub(super) extern "C" fn copy_memory(
    to: usize,
    from: usize,
    length: usize,
    state: &RawState,
) -> bool {
    let (Some(to), Some(from)) = (state.pointer(to, length), state.pointer(from, length)) else {
        return true;
    };
    // SAFETY: Both ranges are inside the memory, which Rust does not borrow while code runs.
    unsafe { ptr::copy(from, to, length) };
    false
}

/// `memory.fill`.
pub(super) extern "C" fn fill_memory(
    to: usize,
    value: u32,
    length: usize,
    state: &RawState,
) -> bool {
    let Some(to) = state.pointer(to, length) else {
        return true;
    };
    // SAFETY: As for `copy_memory`.
    unsafe { ptr::write_bytes(to, value.to_le_bytes()[0], length) };
    false
}

/// The state is a pointer, because the operation may change it.
pub(super) extern "C" fn operate(
    operation: Operation,
    first: usize,
    second: usize,
    state: *const RawState,
) -> bool {
    // SAFETY: The instance of running code is alive, and has put its address into its state.
    let instance = unsafe { &*ptr::with_exposed_provenance::<Instance<'_>>((*state).instance) };
    let result = operations::run(instance, operation, first, second);
    result.map_err(Stop::record).is_err()
}

/// Calls the installer of the side module that has just been loaded.
pub(super) fn install(installer_slot: u32, first_slot: u32) {
    // SAFETY: A pointer to a function is its slot, and the installer has this type.
    let installer = unsafe { transmute::<usize, extern "C" fn(u32)>(installer_slot as usize) };
    installer(first_slot);
}

/// Calls a translated function through the entry for its type.
pub(super) fn enter(entry_slot: u32, callee: Callee) {
    // SAFETY: As for `install`.
    let entry = unsafe { transmute::<usize, extern "C" fn(u32, u32)>(entry_slot as usize) };
    entry(callee.slot, callee.state);
}

/// A reference is the engine's own representation of the value, changed so that null is 0.
pub(super) fn reference_bits(value: &Value<'_>) -> u64 {
    value.as_raw() ^ qjs::JS_NULL
}

/// The bits must come from [`reference_bits`], for a value that is still alive.
pub(super) fn reference<'js>(ctx: &Ctx<'js>, bits: u64) -> Value<'js> {
    // SAFETY: Valid code cannot make up a reference, and the realm keeps those that code may hold.
    unsafe {
        let value = qjs::JS_DupValue(ctx.as_raw().as_ptr(), bits ^ qjs::JS_NULL);
        Value::from_raw(ctx.clone(), value)
    }
}

/// `ToBigInt64` of ECMAScript.
pub(super) fn to_big_int_64(value: &Value<'_>) -> Result<i64> {
    let ctx = value.ctx().as_raw().as_ptr();
    let mut result = 0;
    // SAFETY: The value is alive.
    match unsafe { qjs::JS_ToBigInt64(ctx, &raw mut result, value.as_raw()) } {
        0 => Ok(result),
        _ => Err(Error::Exception),
    }
}

/// `read` must not run a script, which could detach the buffer.
pub(super) fn with_bytes<T>(array: &TypedArray<'_, u8>, read: impl FnOnce(&[u8]) -> T) -> T {
    // SAFETY: See above.
    read(unsafe { array.as_bytes() }.unwrap_or_default())
}

// SAFETY: The bytes move only while no buffer has them (`Memory::grow`).
unsafe impl ArrayBufferSource for Bytes {
    fn as_ptr(&self) -> *mut u8 {
        self.0.borrow_mut().as_mut_ptr()
    }

    fn len(&self) -> usize {
        self.0.borrow().len()
    }
}

macro_rules! impl_js_lifetime {
    ($($class:ident),*) => {$(
        // SAFETY: The type's only lifetime is that of its JavaScript values.
        unsafe impl<'js> JsLifetime<'js> for $class<'js> {
            type Changed<'to> = $class<'to>;
        }
    )*};
}

impl_js_lifetime!(Function, Global, Instance, Memory, Realm, Table);

// SAFETY: It has no JavaScript values.
unsafe impl JsLifetime<'_> for ModuleHandle {
    type Changed<'to> = Self;
}
