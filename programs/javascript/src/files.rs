//! Files of the task for a script: the calls of WASI below `files.js`.

use crate::bytes::latin1;
use crate::input::text;
use rquickjs::{Ctx, Exception, Function, Object, TypedArray};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;

const ADVICE: &str = "; tasks read the files of --files, and write to out/ with --output-dir";

pub(crate) fn natives<'js>(ctx: &Ctx<'js>, is_replay: bool) -> rquickjs::Result<Object<'js>> {
    let read_bytes = |ctx: Ctx<'js>, path: String| {
        let bytes = or_throw(&ctx, &path, fs::read(&path))?;
        // A copy is in the engine's memory, whose growth starts its garbage collector.
        TypedArray::<u8>::new_copy(ctx, bytes)
    };
    let read_text = |ctx: Ctx<'js>, path: String| or_throw(&ctx, &path, fs::read(&path).map(text));
    let write = move |ctx: Ctx<'js>, path: String, data: String, is_latin1: bool, appends: bool| {
        if is_replay {
            return Ok(());
        }
        let bytes = if is_latin1 {
            latin1(&data)
        } else {
            data.into_bytes()
        };
        let file = File::options()
            .create(true)
            .write(true)
            .append(appends)
            .truncate(!appends)
            .open(&path);
        or_throw(
            &ctx,
            &path,
            file.and_then(|mut file| file.write_all(&bytes)),
        )
    };
    let list = |ctx: Ctx<'js>, path: String| or_throw(&ctx, &path, names_in(&path));
    let make_folder =
        |ctx: Ctx<'js>, path: String| or_throw(&ctx, &path, fs::create_dir_all(&path));
    let exists = |path: String| Path::new(&path).exists();
    let is_file = |path: String| Path::new(&path).is_file();
    let host = Object::new(ctx.clone())?;
    for (name, function) in [
        ("readBytes", Function::new(ctx.clone(), read_bytes)),
        ("readText", Function::new(ctx.clone(), read_text)),
        ("write", Function::new(ctx.clone(), write)),
        ("list", Function::new(ctx.clone(), list)),
        ("makeFolder", Function::new(ctx.clone(), make_folder)),
        ("exists", Function::new(ctx.clone(), exists)),
        ("isFile", Function::new(ctx.clone(), is_file)),
    ] {
        host.set(name, function?)?;
    }
    Ok(host)
}

fn names_in(folder: &str) -> io::Result<Vec<String>> {
    let name = |entry: fs::DirEntry| entry.file_name().to_string_lossy().into_owned();
    fs::read_dir(folder)?.map(|entry| entry.map(name)).collect()
}

/// Throws an error with the `code` that node gives it.
fn or_throw<T>(ctx: &Ctx<'_>, path: &str, result: io::Result<T>) -> rquickjs::Result<T> {
    result.or_else(|error| {
        let (code, advice) = match error.kind() {
            ErrorKind::NotFound => ("ENOENT", ADVICE),
            ErrorKind::ReadOnlyFilesystem => ("EROFS", ADVICE),
            ErrorKind::PermissionDenied => ("EACCES", ADVICE),
            ErrorKind::Unsupported => ("ENOSYS", ADVICE),
            ErrorKind::IsADirectory => ("EISDIR", ""),
            ErrorKind::NotADirectory => ("ENOTDIR", ""),
            _ => ("EIO", ""),
        };
        let thrown =
            Exception::from_message(ctx.clone(), &format!("{code}: {path}: {error}{advice}"))?;
        thrown.as_object().set("code", code)?;
        Err(thrown.throw())
    })
}
