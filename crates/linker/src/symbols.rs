//! Finds the definition of each import.

use crate::generated::Generated;
use crate::layout::evaluate;
use crate::program::{Function, Global, Module, Program};
use crate::{MAIN, Problem, RUNTIME, Result, at, count};
use wasmparser::{ExternalKind, Import, TypeRef, ValType};

pub(crate) const WASI: &str = "wasi_snapshot_preview1";

/// The module and the libraries that it needs, also through others, nearest first.
fn with_needed(program: &Program<'_>, number: usize) -> Result<Vec<usize>> {
    let (mut found, mut next) = (vec![number], 0);
    while let Some(module) = found.get(next) {
        for name in &at(&program.modules, *module)?.input.needed {
            let mut modules = program.modules.iter();
            let library = modules.position(|module| module.input.file_name() == *name);
            let library = library.ok_or_else(|| Problem::Needs(format!("the library {name}")))?;
            if !found.contains(&library) {
                found.push(library);
            }
        }
        next += 1;
    }
    Ok(found)
}

/// The libraries to load before a module, in that order. Pyodide loads all libraries first, so a
/// module may use one that it does not name.
pub(crate) fn libraries(program: &Program<'_>, number: usize) -> Result<Vec<usize>> {
    let (scope, mut found) = (scope(program, number)?, with_needed(program, number)?);
    for import in &at(&program.modules, number)?.input.imports {
        let defines = |other: &&usize| {
            at(&program.modules, **other).is_ok_and(|it| it.input.exports.contains_key(import.name))
        };
        let owner = scope.iter().find(defines);
        found.extend(owner.filter(|other| !found.contains(other)));
    }
    found.retain(|other| *other > RUNTIME && *other != number);
    found.reverse();
    Ok(found)
}

/// Where a module's symbols are looked for, in order. As with `dlopen`, extension modules do not
/// see each other, so they may use the same names.
fn scope(program: &Program<'_>, number: usize) -> Result<Vec<usize>> {
    let mut scope = vec![MAIN, RUNTIME];
    if number > RUNTIME {
        scope.extend(with_needed(program, number)?);
        let all = program.modules.iter().enumerate().skip(RUNTIME + 1);
        let libraries = all.filter(|(_, module)| !module.input.is_extension());
        scope.extend(libraries.map(|(library, _)| library));
    }
    Ok(scope)
}

fn find_function(program: &Program<'_>, scope: &[usize], name: &str) -> Option<Function> {
    scope.iter().find_map(|one| program.exported(*one, name))
}

/// The main module and the runtime import much that only JavaScript or one Pyodide release has.
fn report_missing<'a>(program: &mut Program<'a>, number: usize, name: &'a str) -> Result<()> {
    let input = at(&program.modules, number)?.input;
    if number > RUNTIME && !input.weak.contains(name) {
        program.missing.number((input.path, name));
    }
    Ok(())
}

/// Fills in the functions and tags of a module.
pub(crate) fn resolve_functions(program: &mut Program<'_>, number: usize) -> Result<()> {
    let scope = scope(program, number)?;
    let module = at(&program.modules, number)?;
    let (input, first_tag) = (module.input, module.first_tag);
    let (mut functions, mut tags, mut tag_types) = (Vec::new(), Vec::new(), input.tags.clone());
    for import in &input.imports {
        match import.ty {
            TypeRef::Func(ty) => {
                let ty = *at(&at(&program.modules, number)?.types, ty)?;
                functions.push(resolve_function(program, (number, &scope), import, ty)?);
            }
            TypeRef::Tag(tag) => {
                let found = scope.iter().find_map(|other| {
                    let other = program.modules.get(*other)?;
                    Some(other.first_tag + other.input.export(import.name, ExternalKind::Tag)?)
                });
                tags.push(found.ok_or_else(|| Problem::Needs(format!("the tag {}", import.name)))?);
                tag_types.push(tag.func_type_idx);
            }
            _ => {}
        }
    }
    for ty in tag_types {
        if at(&input.types, ty)?.params() != [ValType::I32] {
            return Err(Problem::Unsupported("an exception that is no pointer"));
        }
    }
    let defined = (0..count(&input.functions)).map(|index| Function::Defined {
        module: number,
        index,
    });
    functions.extend(defined);
    tags.extend((first_tag..).take(input.tags.len()));
    if let Some(module) = program.modules.get_mut(number) {
        (module.functions, module.tags) = (functions, tags);
    }
    Ok(())
}

fn resolve_function<'a>(
    program: &mut Program<'a>,
    (number, scope): (usize, &[usize]),
    import: &Import<'a>,
    ty: u32,
) -> Result<Function> {
    let (name, numbered) = (import.name, program.names.number(import.name));
    // Only the runtime calls the host, because it keeps the descriptors and the clock.
    if number == RUNTIME && import.module == WASI {
        let function = Function::Host { name: numbered, ty };
        program.functions.number(function);
        return Ok(function);
    }
    if let Some(function) = find_function(program, scope, name)
        && program.type_of(function)? == ty
    {
        return Ok(function);
    }
    let kind = Generated::for_import(name, numbered, at(&program.types.items, ty)?);
    if matches!(kind, Generated::Missing(_)) {
        report_missing(program, number, name)?;
    }
    Ok(Function::Generated { kind, ty })
}

/// The module's imported globals, as far as the offsets of its segments use them.
pub(crate) fn bases(module: &Module<'_>) -> Vec<Global> {
    let imports = module.input.imports.iter();
    let globals = imports.filter(|import| matches!(import.ty, TypeRef::Global(_)));
    let bases = globals.map(|import| match import.name {
        "__memory_base" => Global::Constant(module.place.memory.start),
        "__table_base" => Global::Constant(module.place.table.start),
        _ => Global::Variable(0),
    });
    bases.collect()
}

/// Fills in the globals of a module. Its global offset table (`GOT`) becomes constants.
pub(crate) fn resolve_globals(program: &mut Program<'_>, number: usize) -> Result<()> {
    let scope = scope(program, number)?;
    let module = at(&program.modules, number)?;
    let (input, mut globals) = (module.input, bases(module));
    let imports = input.imports.iter().filter_map(|import| match import.ty {
        TypeRef::Global(ty) => Some((import, ty.content_type)),
        _ => None,
    });
    for (global, (import, ty)) in globals.iter_mut().zip(imports) {
        if ty != ValType::I32 {
            return Err(Problem::Unsupported("a global that is no address"));
        }
        if matches!(global, Global::Constant(_)) {
            continue;
        }
        let found = if import.module == "GOT.func" {
            let function = find_function(program, &scope, import.name);
            let address = function.map(|function| program.address_of(function));
            address.transpose()?.map(Global::Constant)
        } else {
            find_global(program, &scope, import.name)?
        };
        if found.is_none() {
            report_missing(program, number, import.name)?;
        }
        *global = found.unwrap_or(Global::Constant(0));
    }
    for (index, global) in (0..).zip(&input.globals) {
        let value = evaluate(&global.init_expr, &globals)?;
        if !global.ty.mutable {
            globals.push(Global::Constant(value));
            continue;
        }
        let variable = program.variable(value);
        if number == MAIN && input.export("__stack_pointer", ExternalKind::Global) == Some(index) {
            program.own_symbols.insert("__stack_pointer", variable);
        }
        globals.push(variable);
    }
    if let Some(module) = program.modules.get_mut(number) {
        module.globals = globals;
    }
    Ok(())
}

/// A module exports a symbol of data as a constant: its offset from the module's base.
fn find_global(program: &Program<'_>, scope: &[usize], name: &str) -> Result<Option<Global>> {
    if let Some(own) = program.own_symbols.get(name) {
        return Ok(Some(*own));
    }
    for other in scope {
        let module = at(&program.modules, *other)?;
        if let Some(index) = module.input.export(name, ExternalKind::Global) {
            let global = at(&module.input.globals, index)?;
            if global.ty.mutable {
                return Err(Problem::Unsupported("a global variable that modules share"));
            }
            let offset = evaluate(&global.init_expr, &[])?;
            let address = module.place.memory.start.wrapping_add(offset);
            return Ok(Some(Global::Constant(address)));
        }
    }
    Ok(None)
}
