//! A program in a store of wasmi, for one run.

use super::thread_time::thread_time;
use super::{Program, TimeCounter};
use crate::host::{GuestAccess, RunEnded, RunState, answer};
use crate::instance::{FirstCounters, GuestInstance, Stop};
use crate::side_modules::SideModules;
use shared::guest::crash::TrapKind;
use shared::guest::halt::{Counters, Halt};
use shared::guest::rewrite::SharedExports;
use shared::guest::wasi::{ValueType, WasiFunction, Written};
use shared::volunteer::protocol::UnableReason;
use std::sync::Arc;
use std::time::Duration;
use wasmi::errors::{ErrorKind, HostError, InstantiationError, MemoryError, TableError};
use wasmi::{
    Caller, Error, FuncType, Global, Instance, Linker, Memory, Module, Store, TrapCode,
    TypedResumableCall, Val, ValType,
};

/// wasmi fuel between two checks of the watchdog. Takes a guest about 10 ms.
const SLICE_FUEL: u64 = 2_000_000;
/// Computing time is counted in parts of at least this length, because each part is a message.
const COUNTED_PART: Duration = Duration::from_millis(20);

type Handles = (Memory, Global);
pub(super) type State = RunState<Handles, Module>;

pub(crate) struct InterpretedInstance {
    store: Store<State>,
    instance: Instance,
    fuel: Global,
    flag: Global,
    time_counter: Option<TimeCounter>,
    /// The thread's computing time before this is counted.
    counted_until: Duration,
}

impl GuestInstance for InterpretedInstance {
    type Program = Program;
    type Handles = Handles;
    type Code = Module;

    fn side_modules(program: &Program) -> Arc<SideModules<Module>> {
        Arc::clone(&program.side_modules)
    }

    fn new(program: &Program, state: State, counters: FirstCounters<'_>) -> Result<Self, Stop> {
        let mut store = Store::new(&program.engine, state);
        let instance = store.set_fuel(SLICE_FUEL).and_then(|()| {
            program
                .linker
                .instantiate_and_start(&mut store, &program.module)
        });
        let instance = instance.map_err(|error| stop_of(&error, &store))?;
        let globals = set_counters(instance, &mut store, counters);
        let (fuel, flag) = globals.ok_or(Stop::Unable(UnableReason::Engine))?;
        Ok(Self {
            store,
            instance,
            fuel,
            flag,
            time_counter: program.time_counter.clone(),
            counted_until: thread_time(),
        })
    }

    fn execute(&mut self) -> Stop {
        let stop = self.interpret();
        self.count_time(Duration::ZERO);
        stop
    }

    fn global(&mut self, name: &str) -> Option<u128> {
        let global = self.instance.get_global(&self.store, name)?;
        Some(match global.get(&self.store) {
            Val::I32(value) => value.cast_unsigned().into(),
            Val::V128(value) => value.as_u128(),
            _ => 0,
        })
    }

    fn finish(self) -> (Counters, Written) {
        let counters = Counters {
            // `set_counters` has checked both types.
            rest: self.fuel.get(&self.store).i64().unwrap_or_default(),
            flag: self.flag.get(&self.store).i32().unwrap_or_default(),
        };
        (counters, self.store.into_data().wasi.finish())
    }
}

impl InterpretedInstance {
    fn interpret(&mut self) -> Stop {
        let start = self
            .instance
            .get_typed_func::<(), ()>(&self.store, "_start");
        let mut call = match start {
            Ok(start) => start.call_resumable(&mut self.store, ()),
            Err(error) => return stop_of(&error, &self.store),
        };
        loop {
            let paused = match call {
                Ok(TypedResumableCall::Finished(())) => return Stop::Guest(Halt::Returned),
                Ok(TypedResumableCall::OutOfFuel(paused)) => paused,
                Ok(TypedResumableCall::HostTrap(trap)) => {
                    return stop_of(trap.host_error(), &self.store);
                }
                Err(error) => return stop_of(&error, &self.store),
            };
            if let Some(reason) = self.store.data().watch.ended() {
                return Stop::Unable(reason);
            }
            self.count_time(COUNTED_PART);
            let fuel = SLICE_FUEL.max(paused.required_fuel());
            if let Err(error) = self.store.set_fuel(fuel) {
                return stop_of(&error, &self.store);
            }
            call = paused.resume(&mut self.store);
        }
    }

    /// Counts the thread's computing time that is not counted yet, unless it is below `least`.
    fn count_time(&mut self, least: Duration) {
        let Some(counter) = &self.time_counter else {
            return;
        };
        let now = thread_time();
        let spent = now.saturating_sub(self.counted_until);
        if spent >= least {
            self.counted_until = now;
            counter(spent);
        }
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
    let memory = instance.get_memory(&*store, "memory")?;
    let fuel = instance.get_global(&*store, &names.fuel)?;
    let cap = instance.get_global(&*store, &names.cap)?;
    let flag = instance.get_global(&*store, &names.flag)?;
    fuel.set(&mut *store, Val::I64(counters.fuel)).ok()?;
    let memory_pages = Val::I32(counters.memory_pages);
    cap.set(&mut *store, memory_pages).ok()?;
    flag.get(&*store).i32()?;
    if let Some(name) = counters.files_switch {
        let switch = instance.get_global(&*store, name)?;
        switch.set(&mut *store, Val::I32(1)).ok()?;
    }
    store.data_mut().handles = Some((memory, fuel));
    Some((fuel, flag))
}

/// Interprets an error of wasmi. The run's state has the reason if the host ended the run.
/// Otherwise only the kind of the error counts, never its text.
fn stop_of(error: &Error, store: &Store<State>) -> Stop {
    if let Some(end) = store.data().end {
        return end;
    }
    match (error.as_trap_code(), error.kind()) {
        (Some(TrapCode::OutOfSystemMemory), _)
        | (
            _,
            ErrorKind::Memory(MemoryError::OutOfSystemMemory)
            | ErrorKind::Table(TableError::OutOfSystemMemory),
        ) => Stop::Unable(UnableReason::HostMemory),
        // The program has its own stack budget, which is smaller than this engine's. An overflow
        // here says nothing about the program.
        (Some(TrapCode::StackOverflow), _) => Stop::Unable(UnableReason::Engine),
        (Some(TrapCode::MemoryOutOfBounds), _)
        | (_, ErrorKind::Instantiation(InstantiationError::ElementSegmentDoesNotFit { .. })) => {
            Stop::Trap(TrapKind::OutOfBounds)
        }
        (Some(TrapCode::IntegerDivisionByZero), _) => Stop::Trap(TrapKind::DivisionByZero),
        (Some(TrapCode::IntegerOverflow | TrapCode::BadConversionToInteger), _) => {
            Stop::Trap(TrapKind::IntegerOverflow)
        }
        (Some(TrapCode::TableOutOfBounds | TrapCode::IndirectCallToNull), _) => {
            Stop::Trap(TrapKind::InvalidCall)
        }
        (Some(TrapCode::BadSignature), _) => Stop::Trap(TrapKind::WrongSignature),
        (Some(_), _) => Stop::Trap(TrapKind::Unreachable),
        _ => Stop::Unable(UnableReason::Engine),
    }
}

impl HostError for RunEnded {}

impl GuestAccess for Caller<'_, State> {
    type Handles = Handles;
    type Code = Module;

    fn fuel(&mut self) -> Option<i64> {
        let (_, fuel) = self.data().handles?;
        fuel.get(&*self).i64()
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
pub(super) fn linker(engine: &wasmi::Engine) -> Linker<State> {
    let mut linker = Linker::new(engine);
    for &function in WasiFunction::ALL {
        let ty = FuncType::new(types(function.params()), types(function.results()));
        linker
            .func_new(
                WasiFunction::MODULE,
                function.name(),
                ty,
                move |mut caller, params, results| {
                    let errno = answer(&mut caller, function, params.iter().map(bits));
                    let errno = errno.map_err(Error::host)?;
                    if let Some(result) = results.first_mut() {
                        *result = Val::I32(errno);
                    }
                    Ok(())
                },
            )
            .expect("each function is defined once");
    }
    linker
}

fn types(types: &[ValueType]) -> impl ExactSizeIterator<Item = ValType> {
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
