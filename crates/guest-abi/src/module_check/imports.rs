//! Checks imports: only functions of WASI preview 1 and `manyhands.load`, with their own signatures.

use super::Loading;
use super::refusal::{ModuleRefusal, quoted};
use crate::wasi::{ValueType, WasiFunction};
use wasmparser::types::TypesRef;
use wasmparser::{FuncType, ImportSectionReader, TypeRef, ValType};

/// Module and name of the function that loads a side module.
pub(crate) const LOAD_MODULE: &str = "manyhands";
pub(super) const LOAD: &str = "load";
/// The address and the length of the side module.
const LOAD_PARAMS: &[ValueType] = &[ValueType::I32, ValueType::I32];

/// An imported function. Its index is its position in the list.
pub(super) struct Import {
    /// What the rewritten module imports. Released hosts know only WASI, so `load` becomes
    /// `sock_send`.
    function: WasiFunction,
    pub(super) is_load: bool,
    offset: u64,
}

pub(super) fn read(
    reader: &ImportSectionReader<'_>,
    loading: Loading,
) -> Result<Vec<Import>, ModuleRefusal> {
    let mut imports = Vec::new();
    for import in reader.clone().into_imports_with_offsets() {
        let (offset, import) = import?;
        let is_load =
            loading == Loading::Imported && (import.module, import.name) == (LOAD_MODULE, LOAD);
        let is_known = is_load || import.module == WasiFunction::MODULE;
        if !is_known || !matches!(import.ty, TypeRef::Func(_)) {
            return Err(ModuleRefusal::Import {
                module: quoted(import.module),
                name: quoted(import.name),
                offset,
            });
        }

        let function = if is_load {
            Some(WasiFunction::SockSend)
        } else {
            WasiFunction::from_name(import.name)
        };
        let function = function.ok_or_else(|| ModuleRefusal::UnknownFunction {
            name: quoted(import.name),
            offset,
        })?;
        imports.push(Import {
            function,
            is_load,
            offset,
        });
    }

    let is_sock_send =
        |import: &Import| import.function == WasiFunction::SockSend && !import.is_load;
    if imports.iter().any(|import| import.is_load) && imports.iter().any(is_sock_send) {
        return Err(ModuleRefusal::Loader("it also imports sock_send"));
    }
    Ok(imports)
}

pub(super) fn check_types(
    imports: &[Import],
    types: TypesRef<'_>,
) -> Result<Vec<WasiFunction>, ModuleRefusal> {
    for (import, index) in imports.iter().zip(0..) {
        let found = types.get(types.core_function_at(index));
        let found = found.map(wasmparser::SubType::unwrap_func);
        let function = import.function;
        let has_params = |params| {
            found.is_some_and(|found| {
                same(found.params(), params) && same(found.results(), function.results())
            })
        };

        if import.is_load && !has_params(LOAD_PARAMS) {
            let why = "that function must have the type (i32, i32) -> (i32)";
            return Err(ModuleRefusal::Loader(why));
        }
        if !import.is_load && !has_params(function.params()) {
            return Err(ModuleRefusal::Signature {
                name: function.name(),
                function,
                found: found.map_or_else(|| "no function".to_owned(), words),
                offset: import.offset,
            });
        }
    }
    Ok(imports.iter().map(|import| import.function).collect())
}

fn same(found: &[ValType], expected: &[ValueType]) -> bool {
    found.iter().copied().eq(expected.iter().map(|ty| match ty {
        ValueType::I32 => ValType::I32,
        ValueType::I64 => ValType::I64,
    }))
}

fn words(ty: &FuncType) -> String {
    let list = |types: &[ValType]| {
        let names: Vec<_> = types.iter().take(20).map(ToString::to_string).collect();
        names.join(", ")
    };
    format!("({}) -> ({})", list(ty.params()), list(ty.results()))
}
