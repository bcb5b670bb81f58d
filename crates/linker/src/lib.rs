//! Links Pyodide's CPython and its native packages into one ordinary module for WASI.
//!
//! Emscripten builds a main module and side modules, and JavaScript links them at run time
//! (WebAssembly's tool conventions, DynamicLinking.md). Here each side module gets a fixed place in
//! the memory and in the table, so that all addresses become constants. One more side module, the
//! runtime, takes the place of the JavaScript. `programs/python/runtime/link.h` declares what the
//! linker gives to it.
//!
//! Only functions that can be reached are kept. The same inputs always give the same bytes.

mod body;
mod exceptions;
mod generated;
mod input;
mod layout;
mod output;
mod program;
mod run_time_info;
mod symbols;

#[cfg(test)]
mod tests;

use input::Input;
use program::Program;
use wasmparser::Validator;

/// What a program is made of.
#[derive(Debug, Clone, Copy)]
pub struct Parts<'a> {
    pub main: &'a [u8],
    /// The side module that defines what the others import from JavaScript, and `start`.
    pub runtime: &'a [u8],
    /// In any order.
    pub side_modules: &'a [SideModule<'a>],
    /// Bytes that the runtime can read with `link_read`. They take no memory.
    pub resources: &'a [u8],
}

/// An extension module of Python, or a shared library.
#[derive(Debug, Clone, Copy)]
pub struct SideModule<'a> {
    /// The path that `dlopen` is called with.
    pub path: &'a str,
    pub bytes: &'a [u8],
}

#[derive(Debug)]
pub struct Linked {
    pub module: Vec<u8>,
    /// Number of its functions, including the imported ones.
    pub functions: u32,
    pub missing: Vec<MissingSymbol>,
}

/// A symbol that a side module imports and no module defines with that type. Its address is null,
/// and calling it ends the program with a message that names it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingSymbol {
    pub path: String,
    pub name: String,
}

#[derive(Debug, thiserror::Error)]
#[error("cannot link {path}: {problem}")]
pub struct LinkError {
    pub path: String,
    pub problem: Problem,
}

#[derive(Debug, thiserror::Error)]
pub enum Problem {
    #[error("it is damaged, or needs a feature that volunteers lack: {0}")]
    Invalid(#[from] wasmparser::Error),
    #[error("it has {0}, which the linker does not support")]
    Unsupported(&'static str),
    #[error("it needs {0}, which is missing")]
    Needs(String),
    #[error("the program would have too much data or too many function pointers")]
    TooLarge,
    #[error("another module has the same path")]
    SamePath,
    /// It exceeds a limit of WebAssembly, such as the size of a function.
    #[error("the linked module would be invalid: {0}")]
    InvalidResult(wasmparser::Error),
}

type Result<T, E = Problem> = std::result::Result<T, E>;

/// Positions among the inputs. The side modules follow.
const MAIN: usize = 0;
const RUNTIME: usize = 1;

pub fn link(parts: &Parts<'_>) -> Result<Linked, LinkError> {
    let mut side_modules = parts.side_modules.to_vec();
    side_modules.sort_by_key(|module| module.path);
    let mut pairs = side_modules.array_windows();
    if let Some([twin, _]) = pairs.find(|[one, next]| one.path == next.path) {
        return Err(blame(twin.path)(Problem::SamePath));
    }
    let first = [
        ("the main module", parts.main),
        ("the runtime", parts.runtime),
    ];
    let rest = side_modules.iter().map(|one| (one.path, one.bytes));
    let inputs = first.into_iter().chain(rest);
    let inputs = inputs.map(|(path, bytes)| Input::read(path, bytes).map_err(blame(path)));
    let inputs = inputs.collect::<Result<Vec<_>, _>>()?;
    let mut program = Program::new(&inputs)?;
    let module = output::write(&mut program, parts.resources)?;
    let validated = Validator::new_with_features(input::FEATURES).validate_all(&module);
    validated.map_err(|error| blame("the program")(Problem::InvalidResult(error)))?;
    let missing = program
        .missing
        .items
        .iter()
        .map(|&(path, name)| MissingSymbol {
            path: path.to_owned(),
            name: name.to_owned(),
        });
    let missing = missing.collect();
    Ok(Linked {
        module,
        functions: count(&program.functions.items),
        missing,
    })
}

fn blame(path: &str) -> impl Fn(Problem) -> LinkError {
    move |problem| LinkError {
        path: path.to_owned(),
        problem,
    }
}

/// Validation has checked the indices of an input, so this fails only for a fault of the linker.
fn at<T>(items: &[T], index: impl TryInto<usize>) -> Result<&T> {
    let item = index.try_into().ok().and_then(|index| items.get(index));
    item.ok_or(Problem::Unsupported("an index that is out of range"))
}

fn count<T>(items: &[T]) -> u32 {
    u32::try_from(items.len()).unwrap_or(u32::MAX)
}
