//! Runs one guest, from its request to its report.

use super::blob_reader::job_files;
use super::side_modules::SideLinker;
use super::trap::TrapWatch;
use super::{Counter, GuestView, HOST_STATE, HostState, INSIDE, unable};
use crate::clock;
use crate::run_request::{FullReport, FullRequest, Report, RunRequest};
use crate::wasi_bridge::SANDBOX;
use js_sys::{Function, Object, RangeError, Reflect, Uint8Array, WebAssembly};
use shared::guest::halt::{Counters, Halt, outcome_of};
use shared::guest::wasi::{Meter, Stdin, Wasi, WasiConfig, WasiFunction, Written};
use shared::volunteer::protocol::UnableReason;
use shared::vote::outcome::{Outcome, Status};
use std::cell::RefCell;
use wasm_bindgen::{JsCast as _, JsValue};

/// Resources that a run has used.
#[derive(Debug, Clone, Copy, Default)]
struct Cost {
    guest_us: u64,
    memory_pages: u32,
}

/// Runs a guest to its end.
pub(super) fn run(bridge: &JsValue, full: FullRequest, meter: Option<Meter>) -> FullReport {
    let FullRequest {
        request,
        guest,
        input,
        common,
        files,
    } = full;
    let Ok(files) = files.map(job_files).transpose() else {
        return unable(UnableReason::Fetch);
    };
    let has_files = files.is_some();
    let wasi = Wasi::new(WasiConfig {
        argv: request.argv.clone(),
        stdin: input.iter().map(Uint8Array::to_vec).collect::<Stdin>(),
        common: common.map(|common| common.to_vec().into()),
        files,
        memory_pages: request.memory_pages,
        seed: request.seed.0,
        random_task: request.random_task,
        output_limit: request.output_limit,
        side_table: request.runnable.side_table,
    });
    if request.runnable.initial_pages > u64::from(request.memory_pages) {
        let outcome = Outcome::failed(Status::OutOfMemory, 0);
        return finished(outcome, wasi.finish(), Cost::default());
    }
    let instance = match instantiate(bridge, &guest) {
        Ok(instance) => instance,
        Err(error) => return not_instantiated(&error, wasi),
    };
    let Some(parts) = Parts::of(&instance.exports(), &request, has_files) else {
        return unable(UnableReason::Engine);
    };
    let Parts {
        memory,
        start,
        fuel,
        flag,
    } = parts;
    let watch = TrapWatch::of(&instance.exports());
    INSIDE.set(false);
    HOST_STATE.set(Some(HostState {
        wasi,
        memory: GuestView::new(memory),
        fuel,
        side_linker: meter
            .and_then(|meter| SideLinker::new(meter, &request.runnable, &instance.exports())),
        end: None,
    }));
    let began_us = clock::ticks_us();
    let result = start.call0(&JsValue::UNDEFINED);
    let guest_us = clock::ticks_us().saturating_sub(began_us);
    // A WASI call never returned: the sandbox's own code ran out of memory or stack. Its state
    // cannot be trusted.
    if INSIDE.get() {
        return unable(UnableReason::HostMemory);
    }
    let Some(world) = HOST_STATE.take() else {
        return unable(UnableReason::Engine);
    };
    let cost = Cost {
        guest_us,
        memory_pages: world.memory.pages(),
    };
    let halt = match world.end.unwrap_or_else(|| halt_of(result.as_ref().err())) {
        Ok(halt) => halt,
        Err(reason) => return unable(reason),
    };
    let (Some(rest), Some(flag)) = (world.fuel.get(), flag.get()) else {
        return unable(UnableReason::Engine);
    };
    let counters = Counters {
        rest,
        flag: i32::try_from(flag).unwrap_or_default(),
    };
    let written = world.wasi.finish();
    let halt = halt.with_output(&written);
    match outcome_of(halt, counters, request.fuel, &written.stdout) {
        Ok(outcome) => {
            let error = result.err().filter(|_| outcome.status == Status::Trap);
            FullReport {
                trap: watch.and_then(|watch| watch.trap(&error?)).map(Box::new),
                ..finished(outcome, written, cost)
            }
        }
        Err(_) => unable(UnableReason::HostMemory),
    }
}

/// Exports of an instance that a run needs.
struct Parts {
    memory: WebAssembly::Memory,
    start: Function,
    fuel: Counter,
    flag: Counter,
}

impl Parts {
    /// Finds the exports and sets the counters. `None` if one is missing or has the wrong type.
    fn of(exports: &Object, request: &RunRequest, has_files: bool) -> Option<Self> {
        let names = &request.runnable.names;
        let parts = Self {
            memory: export(exports, "memory")?.dyn_into().ok()?,
            start: export(exports, "_start")?.dyn_into().ok()?,
            fuel: Counter::of(exports, &names.fuel)?,
            flag: Counter::of(exports, &names.flag)?,
        };
        parts.fuel.set(i64::try_from(request.fuel).ok()?)?;
        Counter::of(exports, &names.cap)?.set_small(request.memory_pages)?;
        if has_files {
            Counter::of(exports, request.runnable.files_switch()?)?.set_small(1)?;
        }
        Some(parts)
    }
}

fn export(exports: &Object, name: &str) -> Option<JsValue> {
    Reflect::get(exports, &name.into()).ok()
}

thread_local! {
/// What every guest imports. The bridge has no state, so one instance serves all runs.
static IMPORTS: RefCell<Option<Object>> = const { RefCell::new(None) };
}

/// Makes a new instance. Programs have no start function, so no guest code runs yet.
fn instantiate(bridge: &JsValue, guest: &JsValue) -> Result<WebAssembly::Instance, JsValue> {
    let imports = IMPORTS.take().map_or_else(|| imports(bridge), Ok)?;
    IMPORTS.set(Some(imports.clone()));
    WebAssembly::Instance::new(guest.dyn_ref().ok_or("no guest")?, &imports)
}

fn imports(bridge: &JsValue) -> Result<Object, JsValue> {
    let sandbox = Object::new();
    Reflect::set(&sandbox, &SANDBOX.into(), &wasm_bindgen::exports())?;
    let bridge = WebAssembly::Instance::new(bridge.dyn_ref().ok_or("no bridge")?, &sandbox)?;
    let imports = Object::new();
    Reflect::set(&imports, &WasiFunction::MODULE.into(), &bridge.exports())?;
    Ok(imports)
}

/// A segment that does not fit is the guest's fault: a trap that used no fuel. Missing memory is
/// the host's fault.
fn not_instantiated(error: &JsValue, wasi: Wasi) -> FullReport {
    if error.is_instance_of::<WebAssembly::RuntimeError>() {
        let outcome = Outcome::failed(Status::Trap, 0);
        return finished(outcome, wasi.finish(), Cost::default());
    }
    if error.is_instance_of::<RangeError>() {
        return unable(UnableReason::HostMemory);
    }
    unable(UnableReason::Engine)
}

/// How `_start` ended. Only the type of an error is used, never its text. An error that is not a
/// `RuntimeError`, such as an exhausted engine stack, gives no outcome.
fn halt_of(thrown: Option<&JsValue>) -> Result<Halt, UnableReason> {
    match thrown {
        None => Ok(Halt::Returned),
        Some(error) if error.is_instance_of::<WebAssembly::RuntimeError>() => Ok(Halt::Trapped),
        Some(_) => Err(UnableReason::Engine),
    }
}

fn finished(outcome: Outcome, written: Written, cost: Cost) -> FullReport {
    let counts = matches!(outcome.status, Status::Ok | Status::Exit);
    let output: &[u8] = if counts { &written.stdout } else { &[] };
    FullReport {
        report: Report::Finished {
            outcome,
            memory_pages: cost.memory_pages,
            guest_us: cost.guest_us,
        },
        output: Uint8Array::from(output),
        stderr_tail: written.stderr_tail,
        lost_files: written.lost_files,
        sandbox_pages: GuestView::new(wasm_bindgen::memory().unchecked_into()).pages(),
        trap: None,
    }
}
