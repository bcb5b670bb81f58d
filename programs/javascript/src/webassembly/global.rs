//! A global variable. Translated code reads its bits, and also writes those of a number.

use super::class::{Traced, impl_class};
use super::realm::Realm;
use super::{boundary, values};
use rquickjs::{Class, Result, Value};
use std::cell::Cell;
use wasmparser::ValType;

pub(super) struct Global<'js> {
    realm: Class<'js, Realm<'js>>,
    pub(super) ty: ValType,
    pub(super) is_mutable: bool,
    pub(super) bits: Cell<u128>,
    /// Keeps the value of a reference alive.
    reference: Traced<Option<Value<'js>>>,
}

impl_class!(Global<'js>, "WebAssembly.Global", [realm, reference]);

impl<'js> Global<'js> {
    /// It begins as zero or null.
    pub(super) fn new(
        realm: &Class<'js, Realm<'js>>,
        ty: ValType,
        is_mutable: bool,
    ) -> Result<Class<'js, Self>> {
        let global = Self {
            realm: realm.clone(),
            ty,
            is_mutable,
            bits: Cell::new(0),
            reference: Traced::new(None),
        };
        Class::instance(realm.ctx().clone(), global)
    }

    pub(super) fn get(&self) -> Result<Value<'js>> {
        values::from_bits(self.realm.ctx(), low_half(self.bits.get()), self.ty)
    }

    pub(super) fn set(&self, value: &Value<'js>) -> Result<()> {
        self.set_bits(values::to_bits(value, self.ty)?.into());
        Ok(())
    }

    pub(super) fn set_bits(&self, bits: u128) {
        self.bits.set(bits);
        if !self.ty.is_reference_type() {
            return;
        }

        let value = boundary::reference(self.realm.ctx(), low_half(bits));
        if let Some(old) = self.reference.replace(Some(value)) {
            self.realm.borrow().keep(old);
        }
    }
}

#[expect(
    clippy::cast_possible_truncation,
    reason = "only vectors have more bits"
)]
pub(super) const fn low_half(bits: u128) -> u64 {
    bits as u64
}
