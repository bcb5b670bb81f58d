//! The functions that `api.js` builds on. It has converted their numbers and names already.
#![expect(
    clippy::needless_pass_by_value,
    reason = "rquickjs passes arguments by value"
)]

use super::class::impl_class;
use super::compile::{self, Compiled};
use super::global::Global;
use super::memory::Memory;
use super::realm::Realm;
use super::table::Table;
use super::{boundary, instance, values};
use rquickjs::function::Opt;
use rquickjs::{ArrayBuffer, Class, Ctx, Exception, Function, Object, Result, TypedArray, Value};
use std::iter;
use wasmparser::{ExternalKind, RefType, TypeRef};

pub(super) struct ModuleHandle(&'static Compiled);

impl_class!(ModuleHandle, "WebAssembly.Module", []);

type RealmObject<'js> = Class<'js, Realm<'js>>;
type ModuleObject<'js> = Class<'js, ModuleHandle>;

pub(super) fn functions<'js>(ctx: &Ctx<'js>) -> Result<Object<'js>> {
    let host = Object::new(ctx.clone())?;
    let buffer = |memory: Class<'js, Memory<'js>>| memory.borrow().buffer();
    let table_length = |table: Class<'js, Table<'js>>| table.borrow().length();
    let get_global = |global: Class<'js, Global<'js>>| global.borrow().get();

    for (name, function) in [
        ("newRealm", Function::new(ctx.clone(), Realm::new)),
        ("isValid", Function::new(ctx.clone(), is_valid)),
        ("compile", Function::new(ctx.clone(), compile)),
        ("imports", Function::new(ctx.clone(), imports)),
        ("exports", Function::new(ctx.clone(), exports)),
        (
            "customSections",
            Function::new(ctx.clone(), custom_sections),
        ),
        ("instantiate", Function::new(ctx.clone(), instantiate)),
        ("newMemory", Function::new(ctx.clone(), new_memory)),
        ("buffer", Function::new(ctx.clone(), buffer)),
        ("growMemory", Function::new(ctx.clone(), grow_memory)),
        ("newTable", Function::new(ctx.clone(), new_table)),
        ("tableLength", Function::new(ctx.clone(), table_length)),
        ("getElement", Function::new(ctx.clone(), get_element)),
        ("setElement", Function::new(ctx.clone(), set_element)),
        ("growTable", Function::new(ctx.clone(), grow_table)),
        ("newGlobal", Function::new(ctx.clone(), new_global)),
        ("getGlobal", Function::new(ctx.clone(), get_global)),
        ("setGlobal", Function::new(ctx.clone(), set_global)),
    ] {
        host.set(name, function?)?;
    }
    Ok(host)
}

fn is_valid(bytes: TypedArray<'_, u8>) -> bool {
    boundary::with_bytes(&bytes, compile::is_valid)
}

fn compile<'js>(realm: RealmObject<'js>, bytes: TypedArray<'js, u8>) -> Result<ModuleObject<'js>> {
    match boundary::with_bytes(&bytes, compile::compile) {
        Ok(compiled) => Class::instance(realm.ctx().clone(), ModuleHandle(compiled)),
        Err(message) => Err(realm.borrow().throw("CompileError", &message)),
    }
}

/// The module, the name and the kind of each import.
fn imports(module: ModuleObject<'_>) -> Vec<Vec<&'static str>> {
    let imports = module.borrow().0.module.imports.iter();
    let described = imports.map(|import| {
        let kind = match import.ty {
            TypeRef::Func(_) | TypeRef::FuncExact(_) => ExternalKind::Func,
            TypeRef::Table(_) => ExternalKind::Table,
            TypeRef::Memory(_) => ExternalKind::Memory,
            TypeRef::Global(_) => ExternalKind::Global,
            TypeRef::Tag(_) => ExternalKind::Tag,
        };
        vec![import.module, import.name, kind_name(kind)]
    });
    described.collect()
}

/// The name and the kind of each export.
fn exports(module: ModuleObject<'_>) -> Vec<Vec<&'static str>> {
    let exports = module.borrow().0.module.exports.iter();
    exports
        .map(|export| vec![export.name, kind_name(export.kind)])
        .collect()
}

const fn kind_name(kind: ExternalKind) -> &'static str {
    match kind {
        ExternalKind::Func | ExternalKind::FuncExact => "function",
        ExternalKind::Table => "table",
        ExternalKind::Memory => "memory",
        ExternalKind::Global => "global",
        ExternalKind::Tag => "tag",
    }
}

fn custom_sections(module: ModuleObject<'_>, name: String) -> Result<Vec<ArrayBuffer<'_>>> {
    let sections = module.borrow().0.module.custom_sections.iter();
    let named = sections.filter(|section| section.name() == name);
    named
        .map(|section| ArrayBuffer::new_copy(module.ctx().clone(), section.data()))
        .collect()
}

fn instantiate<'js>(
    realm: RealmObject<'js>,
    module: ModuleObject<'js>,
    imports: Vec<Value<'js>>,
) -> Result<Vec<Value<'js>>> {
    instance::instantiate(&realm, module.borrow().0, &imports)
}

fn new_memory(
    realm: RealmObject<'_>,
    pages: u64,
    maximum: Option<u64>,
) -> Result<Class<'_, Memory<'_>>> {
    Memory::new(&realm, pages, maximum)
}

fn grow_memory<'js>(memory: Class<'js, Memory<'js>>, pages: u64) -> Result<u32> {
    let old_pages = memory.borrow().grow(pages);
    let message = "the memory cannot grow: it is at its maximum, or the task is out of memory";
    old_pages.ok_or_else(|| Exception::throw_range(memory.ctx(), message))
}

fn new_table<'js>(
    realm: RealmObject<'js>,
    element: String,
    length: u64,
    maximum: Option<u64>,
    value: Opt<Value<'js>>,
) -> Result<Class<'js, Table<'js>>> {
    let ctx = realm.ctx();
    let ty = values::named_type(ctx, &element)?.as_reference_type();
    let ty = ty.ok_or_else(|| Exception::throw_type(ctx, "a table holds anyfunc or externref"))?;
    Table::new(&realm, ty, length, maximum, &element_value(ctx, ty, value)?)
}

/// Without a value, a function is null and anything else is undefined.
fn element_value<'js>(ctx: &Ctx<'js>, ty: RefType, value: Opt<Value<'js>>) -> Result<Value<'js>> {
    match value.0 {
        Some(value) => values::check_reference(&value, ty).map(|()| value),
        None if ty.is_func_ref() => Ok(Value::new_null(ctx.clone())),
        None => Ok(Value::new_undefined(ctx.clone())),
    }
}

fn get_element<'js>(table: Class<'js, Table<'js>>, index: usize) -> Result<Value<'js>> {
    let value = table.borrow().get(index);
    value.map_err(|_| refuse_index(table.ctx(), index))
}

fn set_element<'js>(
    table: Class<'js, Table<'js>>,
    index: usize,
    value: Opt<Value<'js>>,
) -> Result<()> {
    let value = element_value(table.ctx(), table.borrow().ty, value)?;
    let written = table.borrow().write(index, iter::once(value));
    written.map_err(|_| refuse_index(table.ctx(), index))
}

fn refuse_index(ctx: &Ctx<'_>, index: usize) -> rquickjs::Error {
    Exception::throw_range(ctx, &format!("the table has no index {index}"))
}

fn grow_table<'js>(
    table: Class<'js, Table<'js>>,
    further: u64,
    value: Opt<Value<'js>>,
) -> Result<u32> {
    let value = element_value(table.ctx(), table.borrow().ty, value)?;
    let old_length = table.borrow().grow(further, &value);
    old_length.ok_or_else(|| Exception::throw_range(table.ctx(), "the table cannot grow so much"))
}

fn new_global<'js>(
    realm: RealmObject<'js>,
    ty: String,
    is_mutable: bool,
    value: Value<'js>,
) -> Result<Class<'js, Global<'js>>> {
    let ty = values::named_type(realm.ctx(), &ty)?;
    let global = Global::new(&realm, ty, is_mutable)?;
    if !value.is_undefined() || ty == wasmparser::ValType::EXTERNREF {
        global.borrow().set(&value)?;
    }
    Ok(global)
}

fn set_global<'js>(global: Class<'js, Global<'js>>, value: Value<'js>) -> Result<()> {
    if !global.borrow().is_mutable {
        return Err(Exception::throw_type(
            global.ctx(),
            "the global is immutable",
        ));
    }
    global.borrow().set(&value)
}
