//! Calls in both directions: a translated function as a script sees it, and a script's function as
//! an import.

use super::class::impl_class;
use super::convention::{Callee, Stop, cell};
use super::instance::Instance;
use super::realm::Realm;
use super::{boundary, values};
use crate::side_module::address_of;
use rquickjs::class::{ClassKind, JsCell};
use rquickjs::function::{Args, Params};
use rquickjs::object::Property;
use rquickjs::{Array, Class, Ctx, Exception, Result, Value};
use std::sync::atomic::Ordering::Relaxed;
use wasmparser::{FuncType, ValType};

pub(super) struct Function<'js> {
    instance: Class<'js, Instance<'js>>,
    pub(super) ty: &'static FuncType,
    pub(super) callee: Callee,
    entry_slot: u32,
}

impl_class!(Function<'js>, "WebAssembly function", [instance], {
    const KIND: ClassKind = ClassKind::Callable;

    fn call<'a>(this: &JsCell<'js, Self>, params: Params<'a, 'js>) -> Result<Value<'js>> {
        this.borrow().call_from_script(&params)
    }
});

impl<'js> Function<'js> {
    /// The object for an escaping function.
    pub(super) fn new(
        instance: &Class<'js, Instance<'js>>,
        index: u32,
    ) -> Result<Class<'js, Self>> {
        let compiled = instance.borrow().compiled;
        let ty = compiled.module.function_type(index);
        let function = Self {
            instance: instance.clone(),
            ty,
            callee: Callee {
                type_address: address_of(ty),
                slot: compiled.slots.functions[&index],
                state: instance.borrow().state.address(),
            },
            entry_slot: compiled.slots.entries[&compiled.module.functions[index as usize]],
        };

        let prototype = rquickjs::Function::prototype(instance.ctx().clone());
        let function = Class::instance_proto(function, prototype)?;
        function.prop("length", Property::from(ty.params().len()).configurable())?;
        function.prop("name", Property::from(index.to_string()).configurable())?;
        Ok(function)
    }

    /// `None` for any other value.
    pub(super) fn of<'a>(value: &'a Value<'js>) -> Option<&'a Class<'js, Self>> {
        value.as_object()?.as_class()
    }

    /// Arguments and results are in the cells.
    pub(super) fn enter(&self) -> std::result::Result<(), Stop> {
        boundary::enter(self.entry_slot, self.callee);
        Stop::take().map_or(Ok(()), Err)
    }

    fn call_from_script(&self, params: &Params<'_, 'js>) -> Result<Value<'js>> {
        let ctx = params.ctx();
        refuse_vectors(ctx, self.ty)?;
        let undefined = || Value::new_undefined(ctx.clone());
        write_cells(self.ty.params(), |at| {
            params.arg(at).unwrap_or_else(undefined)
        })?;

        let instance = self.instance.borrow();
        let realm = instance.realm.borrow();
        realm.run(|| {
            self.enter().map_err(|stop| realm.throw_stop(stop))?;
            match *self.ty.results() {
                [] => Ok(undefined()),
                [ty] => read_cell(ctx, 0, ty),
                ref types => {
                    let results = types
                        .iter()
                        .enumerate()
                        .map(|(at, ty)| read_cell(ctx, at, *ty));
                    rquickjs::IntoJs::into_js(results.collect::<Result<Vec<_>>>()?, ctx)
                }
            }
        })
    }
}

/// Calls a function of the script. Arguments and results are in the cells.
pub(super) fn call_script<'js>(
    realm: &Realm<'js>,
    function: &rquickjs::Function<'js>,
    ty: &FuncType,
) -> Result<()> {
    let ctx = realm.ctx();
    refuse_vectors(ctx, ty)?;

    let mut args = Args::new(ctx.clone(), ty.params().len());
    for (at, ty) in ty.params().iter().enumerate() {
        args.push_arg(read_cell(ctx, at, *ty)?)?;
    }
    let returned: Value<'js> = function.call_arg(args)?;

    let results = match ty.results().len() {
        0 => return Ok(()),
        1 => vec![returned],
        count => several_results(returned, count)?,
    };
    write_cells(ty.results(), |at| results[at].clone())?;

    for (result, ty) in results.into_iter().zip(ty.results()) {
        if ty.is_reference_type() {
            realm.keep(result);
        }
    }
    Ok(())
}

/// They come as anything that can be iterated.
fn several_results(returned: Value<'_>, count: usize) -> Result<Vec<Value<'_>>> {
    let ctx = returned.ctx().clone();
    let spread: rquickjs::Function<'_> = ctx.eval("(results) => [...results]")?;
    let results: Array<'_> = spread.call((returned,))?;

    if results.len() != count {
        let message = format!("the imported function must return {count} values");
        return Err(Exception::throw_type(&ctx, &message));
    }
    results.iter().collect()
}

fn refuse_vectors(ctx: &Ctx<'_>, ty: &FuncType) -> Result<()> {
    if ty.params().contains(&ValType::V128) || ty.results().contains(&ValType::V128) {
        return Err(values::refuse_vector(ctx));
    }
    Ok(())
}

fn read_cell<'js>(ctx: &Ctx<'js>, index: usize, ty: ValType) -> Result<Value<'js>> {
    values::from_bits(ctx, cell(index).load(Relaxed), ty)
}

/// Converts all values first, because a `valueOf` may call WebAssembly, which uses the cells too.
fn write_cells<'js>(types: &[ValType], value_at: impl Fn(usize) -> Value<'js>) -> Result<()> {
    let mut converted = Vec::with_capacity(types.len());
    for (at, ty) in types.iter().enumerate() {
        converted.push(values::to_bits(&value_at(at), *ty)?);
    }

    for (at, bits) in converted.into_iter().enumerate() {
        cell(at).store(bits, Relaxed);
    }
    Ok(())
}
