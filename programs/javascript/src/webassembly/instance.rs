//! An instance of a module, and how it comes to be (core specification, "Instantiation").

use super::boundary;
use super::class::{Traced, impl_class};
use super::compile::Compiled;
use super::convention::{State, Stop};
use super::function::Function;
use super::global::{Global, low_half};
use super::linking::{self, Linked};
use super::memory::Memory;
use super::module::{Item, Module};
use super::realm::Realm;
use super::table::Table;
use crate::side_module::address_of;
use rquickjs::{Class, Value};
use std::cell::Cell;
use wasmparser::{ConstExpr, DataKind, ElementKind, ExternalKind, Operator};

pub(super) struct Instance<'js> {
    pub(super) realm: Class<'js, Realm<'js>>,
    pub(super) compiled: &'static Compiled,
    pub(super) state: State,
    pub(super) imports: Vec<Value<'js>>,
    /// By index. Only escaping functions have an object.
    functions: Traced<Vec<Option<Value<'js>>>>,
    pub(super) tables: Vec<Class<'js, Table<'js>>>,
    memory: Option<Class<'js, Memory<'js>>>,
    pub(super) globals: Vec<Class<'js, Global<'js>>>,
    /// A segment that has been dropped is empty.
    pub(super) elements: Vec<Cell<&'static [Item]>>,
    pub(super) data: Vec<Cell<&'static [u8]>>,
}

impl_class!(
    Instance<'js>,
    "WebAssembly instance",
    [realm, imports, functions, tables, memory, globals]
);

/// Returns the value of each export.
pub(super) fn instantiate<'js>(
    realm: &Class<'js, Realm<'js>>,
    compiled: &'static Compiled,
    imports: &[Value<'js>],
) -> rquickjs::Result<Vec<Value<'js>>> {
    let module = &compiled.module;
    let mut linked = linking::link(realm, module, imports)?;
    add_definitions(realm, module, &mut linked)?;
    let object = Class::instance(realm.ctx().clone(), Instance::new(realm, compiled, linked))?;

    let instance = object.borrow();
    instance.state.0[State::INSTANCE].set(address_of(&raw const *instance));
    if let Some(memory) = &instance.memory {
        memory.borrow().add_user(&instance.state);
    }

    let mut functions = vec![None; module.functions.len()];
    for &index in &module.escaping {
        // A function of another instance keeps its identity.
        let import = instance.imports.get(index as usize);
        let function = match import {
            Some(import) if Function::of(import).is_some() => import.clone(),
            _ => Function::new(&object, index)?.into_value(),
        };
        functions[index as usize] = Some(function);
    }
    instance.functions.replace(functions);

    let realm = realm.borrow();
    realm
        .run(|| instance.initialise())
        .map_err(|stop| realm.throw_stop(stop))?;
    Ok(instance.exports())
}

/// Makes the tables, the memory and the globals that are not imported.
fn add_definitions<'js>(
    realm: &Class<'js, Realm<'js>>,
    module: &Module,
    linked: &mut Linked<'js>,
) -> rquickjs::Result<()> {
    let null = Value::new_null(realm.ctx().clone());
    for ty in &module.tables[linked.tables.len()..] {
        linked.tables.push(Table::new(
            realm,
            ty.element_type,
            ty.initial,
            ty.maximum,
            &null,
        )?);
    }

    if let (Some(ty), None) = (module.memory, &linked.memory) {
        linked.memory = Some(Memory::new(realm, ty.initial, ty.maximum)?);
    }

    for (ty, _) in &module.globals[linked.globals.len()..] {
        linked
            .globals
            .push(Global::new(realm, ty.content_type, ty.mutable)?);
    }
    Ok(())
}

impl<'js> Instance<'js> {
    fn new(
        realm: &Class<'js, Realm<'js>>,
        compiled: &'static Compiled,
        linked: Linked<'js>,
    ) -> Self {
        let module = &compiled.module;
        let types = module.types.iter().map(|ty| address_of(*ty));
        let tables = linked
            .tables
            .iter()
            .map(|table| address_of(&raw const table.borrow().view));
        let globals = linked
            .globals
            .iter()
            .map(|global| address_of(global.borrow().bits.as_ptr()));

        Self {
            realm: realm.clone(),
            compiled,
            state: State::new(types.chain(tables).chain(globals)),
            imports: linked.functions,
            functions: Traced::default(),
            tables: linked.tables,
            memory: linked.memory,
            globals: linked.globals,
            elements: module
                .elements
                .iter()
                .map(|segment| Cell::new(&*segment.items))
                .collect(),
            data: module
                .data
                .iter()
                .map(|segment| Cell::new(segment.data))
                .collect(),
        }
    }

    fn initialise(&self) -> Result<(), Stop> {
        let module = &self.compiled.module;
        for (global, (_, first_value)) in self.globals.iter().zip(&module.globals) {
            if let Some(expression) = first_value {
                global.borrow().set_bits(self.evaluate(expression));
            }
        }

        for (segment, items) in module.elements.iter().zip(&self.elements) {
            match &segment.kind {
                ElementKind::Active {
                    table_index,
                    offset_expr,
                } => {
                    let table = table_index.unwrap_or(0) as usize;
                    self.write_items(table, self.offset(offset_expr), items.take())?;
                }
                ElementKind::Declared => items.set(&[]),
                ElementKind::Passive => {}
            }
        }

        for (segment, data) in module.data.iter().zip(&self.data) {
            if let DataKind::Active { offset_expr, .. } = &segment.kind {
                self.memory()
                    .borrow()
                    .write(self.offset(offset_expr), data.take())?;
            }
        }

        let start = module.start.map(|index| self.function(index));
        let start = start.as_ref().and_then(Function::of);
        start.map_or(Ok(()), |start| start.borrow().enter())
    }

    fn exports(&self) -> Vec<Value<'js>> {
        let exports = self.compiled.module.exports.iter();
        let values = exports.map(|export| match export.kind {
            ExternalKind::Func | ExternalKind::FuncExact => self.function(export.index),
            ExternalKind::Table => self.tables[export.index as usize].as_value().clone(),
            ExternalKind::Memory => self.memory().as_value().clone(),
            ExternalKind::Global => self.globals[export.index as usize].as_value().clone(),
            ExternalKind::Tag => unreachable!("validation refuses tags"),
        });
        values.collect()
    }

    pub(super) fn function(&self, index: u32) -> Value<'js> {
        let function = self.functions.borrow()[index as usize].clone();
        function.expect("valid code refers only to escaping functions")
    }

    pub(super) const fn memory(&self) -> &Class<'js, Memory<'js>> {
        self.memory
            .as_ref()
            .expect("valid code uses only a memory that exists")
    }

    pub(super) fn write_items(
        &self,
        table: usize,
        start: usize,
        items: &[Item],
    ) -> Result<(), Stop> {
        let values = items.iter().map(|item| match item {
            Item::Function(index) => self.function(*index),
            Item::Expression(expression) => {
                boundary::reference(self.realm.ctx(), low_half(self.evaluate(expression)))
            }
        });
        self.tables[table].borrow().write(start, values)
    }

    fn offset(&self, expression: &ConstExpr<'_>) -> usize {
        self.evaluate(expression) as usize
    }

    /// The bits of a constant expression. Those above the width of its type mean nothing, so all
    /// integers can share their arithmetic.
    fn evaluate(&self, expression: &ConstExpr<'_>) -> u128 {
        let mut stack: Vec<u128> = Vec::new();
        for operator in expression.get_operators_reader().into_iter().flatten() {
            let mut combine = |operation: fn(u128, u128) -> u128| {
                let right = stack.pop().unwrap_or_default();
                operation(stack.pop().unwrap_or_default(), right)
            };
            let value = match operator {
                Operator::I32Const { value } => value.cast_unsigned().into(),
                Operator::I64Const { value } => value.cast_unsigned().into(),
                Operator::F32Const { value } => value.bits().into(),
                Operator::F64Const { value } => value.bits().into(),
                Operator::V128Const { value } => value.i128().cast_unsigned(),
                Operator::RefNull { .. } => 0,
                Operator::RefFunc { function_index } => {
                    boundary::reference_bits(&self.function(function_index)).into()
                }
                Operator::GlobalGet { global_index } => {
                    self.globals[global_index as usize].borrow().bits.get()
                }
                Operator::I32Add | Operator::I64Add => combine(u128::wrapping_add),
                Operator::I32Sub | Operator::I64Sub => combine(u128::wrapping_sub),
                Operator::I32Mul | Operator::I64Mul => combine(u128::wrapping_mul),
                Operator::End => break,
                _ => unreachable!("validation refuses other instructions"),
            };
            stack.push(value);
        }
        stack.pop().unwrap_or_default()
    }
}
