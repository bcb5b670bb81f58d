//! A program in a store of wasmtime, for one run.

use super::Program;
use crate::host::{GuestAccess, RunState, answer};
use crate::instance::{FirstCounters, GuestInstance, Stop};
use crate::side_modules::SideModules;
use shared::guest::crash::TrapKind;
use shared::guest::halt::{Counters, Halt};
use shared::guest::rewrite::SharedExports;
use shared::guest::wasi::{ValueType, WasiFunction, Written};
use shared::volunteer::protocol::UnableReason;
use std::sync::Arc;
use wasmtime::{
    Caller, Engine, Error, FuncType, Global, Instance, Linker, Memory, Module, OutOfMemory, Store,
    Trap, Val, ValType,
};

type Handles = (Memory, Global);
pub(super) type State = RunState<Handles, Module>;

pub(crate) struct CompiledInstance {
    store: Store<State>,
    instance: Instance,
    fuel: Global,
    flag: Global,
}

impl GuestInstance for CompiledInstance {
    type Program = Program;
    type Handles = Handles;
    type Code = Module;

    fn side_modules(program: &Program) -> Arc<SideModules<Module>> {
        Arc::clone(&program.side_modules)
    }

    fn new(program: &Program, state: State, counters: FirstCounters<'_>) -> Result<Self, Stop> {
        let store = Store::try_new(program.linked.module().engine(), state);
        let mut store = store.map_err(|_| Stop::Unable(UnableReason::HostMemory))?;
        let instance = program.linked.instantiate(&mut store);
        let instance = instance.map_err(|error| {
            if error.is::<Trap>() {
                stop_of(&error, &store)
            } else {
                // The imports were checked before, so only memory or addresses can be missing.
                // An interpreted run needs less of both.
                Stop::Unable(UnableReason::Engine)
            }
        })?;
        let globals = set_counters(instance, &mut store, counters);
        let (fuel, flag) = globals.ok_or(Stop::Unable(UnableReason::Engine))?;
        Ok(Self {
            store,
            instance,
            fuel,
            flag,
        })
    }

    fn execute(&mut self) -> Stop {
        let store = &mut self.store;
        let start = self
            .instance
            .get_typed_func::<(), ()>(&mut *store, "_start");
        match start.and_then(|start| start.call(&mut *store, ())) {
            Ok(()) => Stop::Guest(Halt::Returned),
            Err(error) => stop_of(&error, store),
        }
    }

    fn global(&mut self, name: &str) -> Option<u128> {
        let global = self.instance.get_global(&mut self.store, name)?;
        Some(match global.get(&mut self.store) {
            Val::I32(value) => value.cast_unsigned().into(),
            Val::V128(value) => value.as_u128(),
            _ => 0,
        })
    }

    fn finish(mut self) -> (Counters, Written) {
        let counters = Counters {
            // `set_counters` has checked both types.
            rest: self.fuel.get(&mut self.store).i64().unwrap_or_default(),
            flag: self.flag.get(&mut self.store).i32().unwrap_or_default(),
        };
        (counters, self.store.into_data().wasi.finish())
    }
}

/// Sets the counters and returns those of fuel and flag. `None` if the module lacks one or it has
/// the wrong type.
fn set_counters(
    instance: Instance,
    store: &mut Store<State>,
    counters: FirstCounters<'_>,
) -> Option<(Global, Global)> {
    let names = counters.names;
    let memory = instance.get_memory(&mut *store, "memory")?;
    let fuel = instance.get_global(&mut *store, &names.fuel)?;
    let cap = instance.get_global(&mut *store, &names.cap)?;
    let flag = instance.get_global(&mut *store, &names.flag)?;
    fuel.set(&mut *store, Val::I64(counters.fuel)).ok()?;
    let memory_pages = Val::I32(counters.memory_pages);
    cap.set(&mut *store, memory_pages).ok()?;
    flag.get(&mut *store).i32()?;
    if let Some(name) = counters.files_switch {
        let switch = instance.get_global(&mut *store, name)?;
        switch.set(&mut *store, Val::I32(1)).ok()?;
    }
    store.data_mut().handles = Some((memory, fuel));
    Some((fuel, flag))
}

/// Interprets an error of wasmtime. The run's state has the reason if the host ended the run.
/// Otherwise only the code of a trap counts, never its text.
fn stop_of(error: &Error, store: &Store<State>) -> Stop {
    if let Some(end) = store.data().end {
        return end;
    }
    match error.downcast_ref::<Trap>() {
        Some(Trap::UnreachableCodeReached) => Stop::Trap(TrapKind::Unreachable),
        Some(Trap::MemoryOutOfBounds) => Stop::Trap(TrapKind::OutOfBounds),
        Some(Trap::IntegerDivisionByZero) => Stop::Trap(TrapKind::DivisionByZero),
        Some(Trap::IntegerOverflow | Trap::BadConversionToInteger) => {
            Stop::Trap(TrapKind::IntegerOverflow)
        }
        Some(Trap::TableOutOfBounds | Trap::IndirectCallToNull) => {
            Stop::Trap(TrapKind::InvalidCall)
        }
        Some(Trap::BadSignature) => Stop::Trap(TrapKind::WrongSignature),
        None if error.is::<OutOfMemory>() => Stop::Unable(UnableReason::HostMemory),
        // Also an overflow of this engine's stack: the program's own budget is smaller, so this
        // says nothing about the program.
        _ => Stop::Unable(UnableReason::Engine),
    }
}

impl GuestAccess for Caller<'_, State> {
    type Handles = Handles;
    type Code = Module;

    fn fuel(&mut self) -> Option<i64> {
        let (_, fuel) = self.data().handles?;
        fuel.get(self).i64()
    }

    fn set_fuel(&mut self, value: i64) -> Option<()> {
        let (_, fuel) = self.data().handles?;
        fuel.set(self, Val::I64(value)).ok()
    }

    fn memory_and_state(&mut self) -> Option<(&mut [u8], &mut State)> {
        let (memory, _) = self.data().handles?;
        Some(memory.data_and_store_mut(self))
    }

    fn link(&mut self, code: &Module, exports: &SharedExports) -> Option<()> {
        let imports = code
            .imports()
            .map(|import| self.get_export(exports.get(import.name())?));
        let imports: Vec<_> = imports.collect::<Option<_>>()?;
        Instance::new(self, code, &imports).ok().map(drop)
    }
}

/// Defines all functions of WASI preview 1.
pub(super) fn linker(engine: &Engine) -> wasmtime::Result<Linker<State>> {
    let mut linker = Linker::new(engine);
    for &function in WasiFunction::ALL {
        let ty = FuncType::new(engine, types(function.params()), types(function.results()));
        linker.func_new(
            WasiFunction::MODULE,
            function.name(),
            ty,
            move |mut caller, params, results| {
                let errno = answer(&mut caller, function, params.iter().map(bits))?;
                if let Some(result) = results.first_mut() {
                    *result = Val::I32(errno);
                }
                Ok(())
            },
        )?;
    }
    Ok(linker)
}

fn types(types: &[ValueType]) -> impl Iterator<Item = ValType> {
    types.iter().map(|ty| match ty {
        ValueType::I32 => ValType::I32,
        ValueType::I64 => ValType::I64,
    })
}

/// Bits of a parameter. WASI functions take only integers.
fn bits(param: &Val) -> u64 {
    match param {
        Val::I32(value) => value.cast_unsigned().into(),
        Val::I64(value) => value.cast_unsigned(),
        _ => 0,
    }
}
