//! Sandbox worker: runs one guest after another, each in a new instance, and reports its outcome.
//!
//! Outcomes must equal those of `guest_runner`, so both use `shared::guest::halt`. Every
//! `RuntimeError` is a trap. If the engine runs out of its own stack or memory, there is no
//! outcome. The worker that started the sandbox enforces the wall-clock limit.

mod blob_reader;
mod run;
mod side_modules;
mod trap;

use crate::run_request::{FullReport, FullRequest, Report};
use js_sys::{Object, Reflect, Uint8Array, WebAssembly};
use shared::guest::files::LostFiles;
use shared::guest::halt::Halt;
use shared::guest::wasi::{Fault, Fuel, GuestMemory, Meter, Wasi, WasiFunction, WasiResult};
use shared::volunteer::protocol::UnableReason;
use side_modules::SideLinker;
use std::cell::{Cell, RefCell};
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// Returned by a WASI call when the run must end. The bridge then traps.
const RUN_ENDS: i32 = -1;

/// Host state of the running guest.
#[derive(Debug)]
struct HostState {
    wasi: Wasi,
    memory: GuestView,
    /// The guest's fuel counter.
    fuel: Counter,
    /// `None` in a sandbox without the rewriter.
    side_linker: Option<SideLinker>,
    /// Set when a WASI call has ended the run.
    end: Option<Result<Halt, UnableReason>>,
}

thread_local! {
    static HOST_STATE: RefCell<Option<HostState>> = const { RefCell::new(None) };
    /// Whether a WASI call is running. If it is still set after the guest has ended, the sandbox's
    /// own code has failed.
    static INSIDE: Cell<bool> = const { Cell::new(false) };
}

/// Handles requests from the worker that started this one. Without a `meter`, guests cannot load
/// side modules.
pub fn start(meter: Option<Meter>) {
    let Ok(scope) = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>() else {
        return; // only a worker can be a sandbox
    };
    let port = scope.clone();
    let on_message = Closure::<dyn FnMut(_)>::new(move |event: MessageEvent| {
        let report = match FullRequest::read(&event.data()) {
            Some((bridge, request)) => run::run(&bridge, request, meter),
            None => unable(UnableReason::Engine),
        };
        let posted = report
            .message()
            .ok_or(JsValue::UNDEFINED)
            .and_then(|(message, moved)| port.post_message_with_transfer(&message, &moved));
        if posted.is_err()
            && let Some((message, _)) = unable(UnableReason::HostMemory).message()
        {
            // If this fails too, the wall-clock limit ends the run.
            let _ = port.post_message(&message);
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget(); // it lives as long as the worker
}

fn unable(reason: UnableReason) -> FullReport {
    FullReport {
        report: Report::Unable(reason),
        output: Uint8Array::new_with_length(0),
        stderr_tail: Vec::new(),
        lost_files: LostFiles::default(),
        sandbox_pages: 0,
        trap: None,
    }
}

/// Handles a guest's WASI call. Returns an errno, or a negative number if the run must end.
#[must_use]
pub fn call(function: WasiFunction, args: &[u64]) -> i32 {
    INSIDE.set(true);
    let answer = HOST_STATE.with(|world| {
        let mut world = world.try_borrow_mut().ok()?;
        let HostState {
            wasi,
            memory,
            fuel,
            side_linker,
            end,
        } = world.as_mut()?;
        let before = fuel.get()?;
        let mut left = Fuel(before);
        let result = wasi.call(memory, &mut left, function, args);
        if left.0 != before {
            fuel.set(left.0)?;
        }
        *end = Some(match result {
            WasiResult::Errno(errno) => return Some(errno.number().into()),
            WasiResult::Load => match side_linker.as_ref().and_then(|linker| linker.load(wasi)) {
                Some(errno) => return Some(errno.number().into()),
                None => Err(UnableReason::Engine),
            },
            WasiResult::Exit(code) => Ok(Halt::Exit(code)),
            WasiResult::OutOfFuel => Ok(Halt::OutOfFuel),
            WasiResult::OutputTooLarge => Ok(Halt::OutputTooLarge),
            WasiResult::OutOfMemory => Ok(Halt::OutOfMemory),
            WasiResult::Unreadable => Err(UnableReason::Fetch),
        });
        None
    });
    INSIDE.set(false);
    answer.unwrap_or(RUN_ENDS)
}

/// Counters that a rewritten program exports as mutable globals. In JavaScript an i64 is a BigInt.
#[derive(Debug)]
struct Counter(WebAssembly::Global);

impl Counter {
    /// Finds an exported global by its name.
    fn of(exports: &Object, name: &str) -> Option<Self> {
        let global = Reflect::get(exports, &name.into()).ok()?;
        global.dyn_into().ok().map(Self)
    }

    /// The value, or `None` if it is not an integer.
    fn get(&self) -> Option<i64> {
        let value = Reflect::get(&self.0, &"value".into()).ok()?;
        if let Some(number) = value.as_f64() {
            // JavaScript has an i32 as a number.
            #[expect(clippy::cast_possible_truncation, reason = "an i32's value")]
            return Some(number as i64);
        }
        i64::try_from(value).ok()
    }

    /// Sets an i64.
    fn set(&self, value: i64) -> Option<()> {
        self.set_to(&value.into())
    }

    /// Sets an i32.
    fn set_small(&self, value: u32) -> Option<()> {
        self.set_to(&value.into())
    }

    fn set_to(&self, value: &JsValue) -> Option<()> {
        Reflect::set(&self.0, &"value".into(), value)
            .ok()?
            .then_some(())
    }
}

/// A `WebAssembly.Memory` with a cached view. When the memory grows, the old view becomes empty and
/// a new one is made.
#[derive(Debug)]
struct GuestView {
    memory: WebAssembly::Memory,
    view: RefCell<Uint8Array>,
}

impl GuestView {
    fn new(memory: WebAssembly::Memory) -> Self {
        let view = RefCell::new(Uint8Array::new(&memory.buffer()));
        Self { memory, view }
    }

    /// Current size, pages of 64 KiB.
    fn pages(&self) -> u32 {
        self.with_view(|view| view.length() / (64 * 1024))
    }

    fn with_view<T>(&self, then: impl FnOnce(&Uint8Array) -> T) -> T {
        let mut view = self.view.borrow_mut();
        if view.length() == 0 {
            *view = Uint8Array::new(&self.memory.buffer());
        }
        then(&view)
    }

    /// The bytes `at .. at + len`.
    fn part(&self, at: u32, len: usize) -> Result<Uint8Array, Fault> {
        let end = u32::try_from(len).ok().and_then(|len| at.checked_add(len));
        let end = end.ok_or(Fault)?;
        self.with_view(|view| {
            if end > view.length() {
                return Err(Fault);
            }
            Ok(view.subarray(at, end))
        })
    }
}

impl GuestMemory for GuestView {
    fn size(&self) -> u64 {
        self.with_view(|view| view.length().into())
    }

    fn read(&self, at: u32, into: &mut [u8]) -> Result<(), Fault> {
        self.part(at, into.len())?.copy_to(into);
        Ok(())
    }

    fn write(&mut self, at: u32, bytes: &[u8]) -> Result<(), Fault> {
        self.part(at, bytes.len())?.copy_from(bytes);
        Ok(())
    }
}
