//! `WebAssembly` for a script (ADR 34).
//!
//! [`compile`] reads a [`module`], has its functions [translated](translate) for a side module, and
//! loads that. An [`instance`] and its [`memory`], [`table`]s and [`global`]s are objects of the
//! engine, which `api.js` dresses as the standard's classes. Read [`convention`] first.
#![expect(
    clippy::indexing_slicing,
    reason = "indexes come from modules that are valid"
)]

mod boundary;
mod class;
mod compile;
mod convention;
mod demand;
mod features;
mod function;
mod global;
mod host;
mod instance;
mod linking;
mod memory;
mod module;
mod operations;
mod realm;
mod table;
mod translate;
mod values;

pub(crate) use compile::has_compiled;
pub(crate) use demand::is_needed;

use rquickjs::object::{Accessor, Property};
use rquickjs::{Ctx, Function, Result, Value};

const NAME: &str = "WebAssembly";
const API: &str = include_str!("webassembly/api.js");

/// Defines the global. Its value is made at the first use, so other scripts start no later.
pub(crate) fn define<'js>(ctx: &Ctx<'js>, may_load: bool) -> Result<()> {
    let get = move |ctx: Ctx<'js>| {
        let make: Function<'js> = ctx.eval(API)?;
        let namespace: Value<'js> = make.call((host::functions(&ctx)?, may_load))?;
        replace(ctx, namespace.clone())?;
        Result::Ok(namespace)
    };

    ctx.globals()
        .prop(NAME, Accessor::new(get, replace).configurable())
}

#[expect(
    clippy::needless_pass_by_value,
    reason = "rquickjs passes arguments by value"
)]
fn replace<'js>(ctx: Ctx<'js>, value: Value<'js>) -> Result<()> {
    ctx.globals()
        .prop(NAME, Property::from(value).writable().configurable())
}
