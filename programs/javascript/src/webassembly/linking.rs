//! Checks a script's imports against what a module declares (JS API, "read the imports").

use super::function::Function;
use super::global::Global;
use super::memory::Memory;
use super::module::Module;
use super::realm::Realm;
use super::table::Table;
use rquickjs::{Class, Result, Value};
use std::ptr;
use wasmparser::{GlobalType, TypeRef, ValType};

/// The imports of an instance, and later also its own tables, memory and globals.
#[derive(Default)]
pub(super) struct Linked<'js> {
    pub(super) functions: Vec<Value<'js>>,
    pub(super) tables: Vec<Class<'js, Table<'js>>>,
    pub(super) memory: Option<Class<'js, Memory<'js>>>,
    pub(super) globals: Vec<Class<'js, Global<'js>>>,
}

/// `values` has one value for each import.
pub(super) fn link<'js>(
    realm: &Class<'js, Realm<'js>>,
    module: &Module,
    values: &[Value<'js>],
) -> Result<Linked<'js>> {
    let mut linked = Linked::default();
    for (import, value) in module.imports.iter().zip(values) {
        let refuse = |wanted: &str| {
            let (module, name) = (import.module, import.name);
            let message = format!("the import \"{module}\" \"{name}\" must be {wanted}");
            realm.borrow().throw("LinkError", &message)
        };

        match import.ty {
            TypeRef::Func(ty) | TypeRef::FuncExact(ty) => {
                if !value.is_function() {
                    return Err(refuse("a function"));
                }

                let ty = module.types[ty as usize];
                if Function::of(value).is_some_and(|function| !ptr::eq(function.borrow().ty, ty)) {
                    return Err(refuse("a function of the declared type"));
                }
                linked.functions.push(value.clone());
            }
            TypeRef::Table(ty) => {
                let table = Class::<Table<'js>>::from_value(value).ok().filter(|table| {
                    let table = table.borrow();
                    let is_long_enough = u64::from(table.length()) >= ty.initial;
                    table.ty == ty.element_type && is_long_enough && fits(table.maximum, ty.maximum)
                });
                let wanted = "a WebAssembly.Table of the declared type and limits";
                linked.tables.push(table.ok_or_else(|| refuse(wanted))?);
            }
            TypeRef::Memory(ty) => {
                let memory = Class::<Memory<'js>>::from_value(value)
                    .ok()
                    .filter(|memory| {
                        let memory = memory.borrow();
                        u64::from(memory.pages()) >= ty.initial && fits(memory.maximum, ty.maximum)
                    });
                let wanted = "a WebAssembly.Memory within the declared limits";
                linked.memory = Some(memory.ok_or_else(|| refuse(wanted))?);
            }
            TypeRef::Global(ty) => {
                let global = link_global(realm, ty, value)?;
                let wanted = "a value or a WebAssembly.Global of the declared type and mutability";
                linked.globals.push(global.ok_or_else(|| refuse(wanted))?);
            }
            TypeRef::Tag(_) => unreachable!("validation refuses tags"),
        }
    }
    Ok(linked)
}

fn fits(maximum: Option<u64>, declared: Option<u64>) -> bool {
    maximum.unwrap_or(u64::MAX) <= declared.unwrap_or(u64::MAX)
}

fn link_global<'js>(
    realm: &Class<'js, Realm<'js>>,
    ty: GlobalType,
    value: &Value<'js>,
) -> Result<Option<Class<'js, Global<'js>>>> {
    if let Ok(global) = Class::<Global<'js>>::from_value(value) {
        let is_alike =
            global.borrow().ty == ty.content_type && global.borrow().is_mutable == ty.mutable;
        return Ok(is_alike.then_some(global));
    }

    let has_type = match ty.content_type {
        ValType::I32 | ValType::F32 | ValType::F64 => value.is_number(),
        ValType::I64 => value.is_big_int(),
        ValType::V128 => false,
        ValType::Ref(ty) => ty.is_extern_ref() || value.is_null() || Function::of(value).is_some(),
    };
    if ty.mutable || !has_type {
        return Ok(None);
    }

    let global = Global::new(realm, ty.content_type, false)?;
    global.borrow().set(value)?;
    Ok(Some(global))
}
