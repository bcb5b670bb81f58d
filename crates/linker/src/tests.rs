//! Links small modules, and runs the result as a volunteer would.

mod exceptions;
mod generated;
mod hostile;
mod refusals;
mod symbols;

use crate::{LinkError, Linked, Parts, SideModule};
use guest_abi::rewrite::{RunnableModule, rewrite};
use wasmi::{Engine, Linker, Store, Val};

const RUNTIME: &str = include_str!("tests/runtime.wat");
const FIXED_MAIN: &str = include_str!("tests/main.wat");

fn parse(text: &str) -> Vec<u8> {
    wat::parse_str(text).unwrap()
}

/// A relocatable module with 16 bytes and 2 slots. `dylink` is the rest of its `dylink.0`.
fn module_with(dylink: &str, fields: &str) -> Vec<u8> {
    parse(&format!(
        r#"(module (@dylink.0 (mem-info (memory 16 0) (table 2 0)) {dylink})
        (import "env" "memory" (memory 0))
        (import "env" "__indirect_function_table" (table 0 funcref))
        (import "env" "__memory_base" (global $memory i32))
        (import "env" "__table_base" (global $table i32))
        (import "env" "__stack_pointer" (global $stack (mut i32)))
        (import "env" "log" (func $log (param i32)))
        {fields})"#
    ))
}

fn module(fields: &str) -> Vec<u8> {
    module_with("", fields)
}

/// An extension module that runs `code` when it is loaded.
fn extension(fields: &str, code: &str) -> Vec<u8> {
    module(&format!(r#"{fields} (func (export "PyInit_a") {code})"#))
}

fn link_to(main: &[u8], modules: &[(&str, &[u8])]) -> Result<Linked, LinkError> {
    let modules = modules
        .iter()
        .map(|(path, bytes)| SideModule { path, bytes });
    crate::link(&Parts {
        main,
        runtime: &parse(RUNTIME),
        side_modules: &modules.collect::<Vec<_>>(),
        resources: b"\x01\x02\x03\x04",
    })
}

fn link(modules: &[(&str, &[u8])]) -> Result<Linked, LinkError> {
    link_to(&parse(FIXED_MAIN), modules)
}

#[derive(Debug, PartialEq)]
enum End {
    Returned,
    Trapped,
    Missing(String),
}

/// Returns what the program has logged, and how it ended.
fn run(linked: &Linked) -> (Vec<i32>, End) {
    let module = rewrite(&linked.module).unwrap().module;
    let names = RunnableModule::read(&module).unwrap().names;
    let engine = Engine::default();
    let module = wasmi::Module::new(&engine, &module).unwrap();
    let mut store = Store::new(&engine, ());
    let instance = Linker::new(&engine).instantiate_and_start(&mut store, &module);
    let instance = instance.unwrap();
    let fuel = instance.get_global(&store, &names.fuel).unwrap();
    fuel.set(&mut store, Val::I64(1_000_000)).unwrap();
    let start = instance.get_typed_func::<(), ()>(&store, "_start").unwrap();
    let result = start.call(&mut store, ());
    let memory = instance.get_memory(&store, "memory").unwrap().data(&store);
    let word = |at: usize| i32::from_le_bytes(memory[at..at + 4].try_into().unwrap());
    let [name, length] = [4, 8].map(|at| usize::try_from(word(at)).unwrap());
    let end = match (result, name) {
        (Ok(()), _) => End::Returned,
        (Err(_), 0) => End::Trapped,
        (Err(_), _) => {
            let name = std::ffi::CStr::from_bytes_until_nul(&memory[name..]).unwrap();
            End::Missing(name.to_str().unwrap().to_owned())
        }
    };
    ((12..12 + length).step_by(4).map(word).collect(), end)
}

/// The log of a program that misses no symbol and returns.
#[track_caller]
fn log_of(linked: Result<Linked, LinkError>) -> Vec<i32> {
    let linked = linked.unwrap();
    assert_eq!(linked.missing, []);
    let (log, end) = run(&linked);
    assert_eq!(end, End::Returned, "after {log:?}");
    log
}
