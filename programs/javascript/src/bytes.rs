//! `Buffer`, `TextEncoder` and `TextDecoder` for a script: UTF-8 below `bytes.js`.

use crate::input::text;
use rquickjs::{Ctx, Function, Object, TypedArray};

pub(crate) fn natives<'js>(ctx: &Ctx<'js>) -> rquickjs::Result<Object<'js>> {
    let encode = |ctx: Ctx<'js>, text: String| TypedArray::<u8>::new_copy(ctx, text.as_bytes());
    let decode = |data: String| text(latin1(&data));
    let host = Object::new(ctx.clone())?;
    host.set("encodeUtf8", Function::new(ctx.clone(), encode)?)?;
    host.set("decodeUtf8", Function::new(ctx.clone(), decode)?)?;
    Ok(host)
}

/// Bytes come from the script as a text with a character for each: rquickjs lends those of a typed
/// array only to unsafe code.
pub(crate) fn latin1(data: &str) -> Vec<u8> {
    data.chars().map(|char| char as u8).collect()
}
