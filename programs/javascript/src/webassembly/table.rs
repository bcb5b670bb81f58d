//! A table of functions or of any JavaScript values.

use super::class::{Traced, impl_class};
use super::convention::{Callee, Stop, TableView};
use super::function::Function;
use super::realm::Realm;
use crate::side_module::{address_of, narrow};
use rquickjs::{Class, Exception, Value};
use std::cell::RefCell;
use std::iter;
use wasmparser::RefType;

/// JS API, "Implementation-defined Limits".
const MAX_LENGTH: u64 = 10_000_000;

pub(super) struct Table<'js> {
    realm: Class<'js, Realm<'js>>,
    pub(super) ty: RefType,
    pub(super) maximum: Option<u64>,
    values: Traced<Vec<Value<'js>>>,
    /// One for each value, if they are functions.
    callees: RefCell<Vec<Callee>>,
    pub(super) view: TableView,
}

impl_class!(Table<'js>, "WebAssembly.Table", [realm, values]);

impl<'js> Table<'js> {
    pub(super) fn new(
        realm: &Class<'js, Realm<'js>>,
        ty: RefType,
        length: u64,
        maximum: Option<u64>,
        value: &Value<'js>,
    ) -> rquickjs::Result<Class<'js, Self>> {
        let table = Self {
            realm: realm.clone(),
            ty,
            maximum,
            values: Traced::default(),
            callees: RefCell::default(),
            view: TableView::default(),
        };

        if table.grow(length, value).is_none() {
            return Err(Exception::throw_range(realm.ctx(), "the table is too long"));
        }
        Class::instance(realm.ctx().clone(), table)
    }

    pub(super) const fn length(&self) -> u32 {
        self.view.length.get()
    }

    pub(super) fn get(&self, index: usize) -> Result<Value<'js>, Stop> {
        self.values
            .borrow()
            .get(index)
            .cloned()
            .ok_or(Stop::TableBounds)
    }

    pub(super) fn read(&self, start: usize, length: usize) -> Result<Vec<Value<'js>>, Stop> {
        let values = self.values.borrow();
        let part = values.get(start..).and_then(|rest| rest.get(..length));
        Ok(part.ok_or(Stop::TableBounds)?.to_vec())
    }

    /// Writes all values or none. They must have the table's type.
    pub(super) fn write(
        &self,
        start: usize,
        new_values: impl ExactSizeIterator<Item = Value<'js>>,
    ) -> Result<(), Stop> {
        let mut values = self.values.borrow_mut();
        let part = values
            .get_mut(start..)
            .and_then(|rest| rest.get_mut(..new_values.len()));
        let part = part.ok_or(Stop::TableBounds)?;

        for (at, (place, value)) in (start..).zip(part.iter_mut().zip(new_values)) {
            if let Some(callee) = self.callees.borrow_mut().get_mut(at) {
                *callee = callee_of(&value);
            }
            self.realm.borrow().keep(std::mem::replace(place, value));
        }
        Ok(())
    }

    /// Returns the earlier length, or `None` if it cannot grow so much.
    pub(super) fn grow(&self, further: u64, value: &Value<'js>) -> Option<u32> {
        let old_length = self.length();
        let most = self.maximum.unwrap_or(MAX_LENGTH).min(MAX_LENGTH);
        if u64::from(old_length) + further > most {
            return None;
        }
        let further = usize::try_from(further).ok()?;

        let mut values = self.values.borrow_mut();
        values.try_reserve(further).ok()?;
        if self.ty.is_func_ref() {
            let mut callees = self.callees.borrow_mut();
            callees.try_reserve(further).ok()?;
            callees.extend(iter::repeat_n(callee_of(value), further));
            self.view.callees.set(address_of(callees.as_ptr()));
        }

        values.extend(iter::repeat_n(value.clone(), further));
        self.view.length.set(narrow(values.len()));
        Some(old_length)
    }
}

fn callee_of(value: &Value<'_>) -> Callee {
    Function::of(value).map_or_default(|function| function.borrow().callee)
}
