//! The parts of the program that are loaded when a script first needs them. `globals.js` says which
//! part has which global name.

mod modules;
mod url;

pub(crate) use modules::{JobModules, set_meta};

use crate::{bytes, files};
use rquickjs::{Ctx, Exception, Function, Object, Value};

const SOURCE: &str = include_str!("globals.js");
const PARTS: [(&str, &str); 14] = [
    ("bytes", include_str!("bytes.js")),
    ("files", include_str!("files.js")),
    ("locale", include_str!("locale.js")),
    ("clone", include_str!("globals/clone.js")),
    ("crypto", include_str!("globals/crypto.js")),
    ("fetch", include_str!("globals/fetch.js")),
    ("missing", include_str!("globals/missing.js")),
    ("modules", include_str!("globals/modules.js")),
    ("node", include_str!("globals/node.js")),
    ("path", include_str!("globals/path.js")),
    ("process", include_str!("globals/process.js")),
    ("timers", include_str!("globals/timers.js")),
    ("url", include_str!("globals/url.js")),
    ("worker", include_str!("globals/worker.js")),
];

/// Runs `globals.js`. In a replay, the script writes no files.
pub(crate) fn define<'js>(
    host: &Object<'js>,
    hints: &Object<'js>,
    clock: &Object<'js>,
    is_replay: bool,
) -> rquickjs::Result<()> {
    let ctx = host.ctx();
    let load = move |name: String, shared: Object<'js>| load_part(&name, shared, is_replay);
    let load = Function::new(ctx.clone(), load)?;
    ctx.eval::<Function<'js>, _>(SOURCE)?
        .call((host.clone(), hints.clone(), clock.clone(), load))
}

/// Each part is a function. It gets what all parts share, and its own functions in Rust.
fn load_part<'js>(
    name: &str,
    shared: Object<'js>,
    is_replay: bool,
) -> rquickjs::Result<Value<'js>> {
    let ctx: Ctx<'js> = shared.ctx().clone();
    let Some((_, source)) = PARTS.into_iter().find(|(known, _)| *known == name) else {
        return Err(Exception::throw_internal(&ctx, name));
    };

    let natives = match name {
        "bytes" => bytes::natives(&ctx)?,
        "files" => files::natives(&ctx, is_replay)?,
        "modules" => modules::natives(&ctx)?,
        "url" => url::natives(&ctx)?,
        _ => Object::new(ctx.clone())?,
    };

    ctx.eval::<Function<'js>, _>(source)?
        .call((shared, natives))
}
