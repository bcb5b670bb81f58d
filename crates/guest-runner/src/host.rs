//! Calls of the host, the same in every engine: each goes to the state machine in
//! `shared::guest::wasi`.

use super::instance::Stop;
use super::run::RunWatchdog;
use super::side_modules::SideModules;
use shared::guest::halt::Halt;
use shared::guest::rewrite::SharedExports;
use shared::guest::wasi::{Errno, Fault, Fuel, GuestMemory, Load, Wasi, WasiFunction, WasiResult};
use shared::volunteer::protocol::UnableReason;
use std::sync::Arc;

/// Maximum number of parameters that a WASI function has.
const MAX_PARAMS: usize = 9;

/// State of a run, in the engine's store.
pub(crate) struct RunState<Handles, Code> {
    pub(crate) wasi: Wasi,
    pub(crate) watch: RunWatchdog,
    /// The engine's handles of the guest's memory and fuel counter. `None` until the module is
    /// instantiated.
    pub(crate) handles: Option<Handles>,
    /// Why the host ended the run, if it did.
    pub(crate) end: Option<Stop>,
    pub(crate) side_modules: Arc<SideModules<Code>>,
    pub(crate) shared_exports: SharedExports,
}

/// What a call of the host needs from the engine that makes it. `None` if there is no instance yet
/// or its counter has the wrong type.
pub(crate) trait GuestAccess {
    type Handles;
    /// A compiled side module.
    type Code: Clone;

    fn fuel(&mut self) -> Option<i64>;
    fn set_fuel(&mut self, fuel: i64) -> Option<()>;
    fn memory_and_state(&mut self) -> Option<(&mut [u8], &mut StateOf<Self>)>;
    /// Instantiates a side module with these exports of the program. No guest code runs.
    fn link(&mut self, code: &Self::Code, exports: &SharedExports) -> Option<()>;
}

type StateOf<Guest> = RunState<<Guest as GuestAccess>::Handles, <Guest as GuestAccess>::Code>;

/// What a call that does not end the run has left to do.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Answer<Code> {
    Return(Errno),
    Link(Code),
}

/// Error that makes an engine leave the guest. The reason is in the run's state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the run has ended")]
pub(crate) struct RunEnded;

/// Answers a call and returns the number for the guest. `params` are the bits of its parameters.
pub(crate) fn answer(
    guest: &mut impl GuestAccess,
    function: WasiFunction,
    params: impl Iterator<Item = u64>,
) -> Result<i32, RunEnded> {
    let mut args = [0; MAX_PARAMS];
    for (arg, param) in args.iter_mut().zip(params) {
        *arg = param;
    }
    let before = guest.fuel().ok_or(RunEnded)?;
    let mut fuel = Fuel(before);
    let (bytes, state) = guest.memory_and_state().ok_or(RunEnded)?;
    let answer = state.call(bytes, &mut fuel, function, &args);
    if fuel.0 != before {
        guest.set_fuel(fuel.0).ok_or(RunEnded)?;
    }

    let errno = match answer? {
        Answer::Return(errno) => errno,
        Answer::Link(code) => {
            link(guest, &code)?;
            Errno::Success
        }
    };
    Ok(errno.number().into())
}

/// The rules have accepted the module, so a failure is the engine's.
fn link<Guest: GuestAccess>(guest: &mut Guest, code: &Guest::Code) -> Result<(), RunEnded> {
    let (_, state) = guest.memory_and_state().ok_or(RunEnded)?;
    let exports = state.shared_exports.clone();
    if guest.link(code, &exports).is_some() {
        return Ok(());
    }

    let (_, state) = guest.memory_and_state().ok_or(RunEnded)?;
    state.end = Some(Stop::Unable(UnableReason::Engine));
    Err(RunEnded)
}

impl<Handles, Code: Clone> RunState<Handles, Code> {
    pub(crate) fn call(
        &mut self,
        bytes: &mut [u8],
        fuel: &mut Fuel,
        function: WasiFunction,
        args: &[u64],
    ) -> Result<Answer<Code>, RunEnded> {
        let mut memory = WatchedMemory {
            bytes,
            watch: &self.watch,
        };
        let result = self.wasi.call(&mut memory, fuel, function, args);
        // Calls can be long, and engines do not look at the watchdog meanwhile.
        let end = match (self.watch.ended(), result) {
            (Some(reason), _) => Stop::Unable(reason),
            (None, WasiResult::Errno(errno)) => return Ok(Answer::Return(errno)),
            (None, WasiResult::Load) => match self.side_modules.load(&mut self.wasi) {
                Load::Link(code) => return Ok(Answer::Link(code)),
                Load::Refused(errno) => return Ok(Answer::Return(errno)),
                Load::Unable => Stop::Unable(UnableReason::Engine),
            },
            (None, WasiResult::Exit(code)) => Stop::Guest(Halt::Exit(code)),
            (None, WasiResult::OutOfFuel) => Stop::Guest(Halt::OutOfFuel),
            (None, WasiResult::OutputTooLarge) => Stop::Guest(Halt::OutputTooLarge),
            (None, WasiResult::OutOfMemory) => Stop::Guest(Halt::OutOfMemory),
            (None, WasiResult::Unreadable) => Stop::Unable(UnableReason::Fetch),
        };
        self.end = Some(end);
        Err(RunEnded)
    }
}

/// Guest memory that cannot be accessed once the run must end. This also ends a call that copies
/// much data. Its result is discarded.
struct WatchedMemory<'a> {
    bytes: &'a mut [u8],
    watch: &'a RunWatchdog,
}

impl GuestMemory for WatchedMemory<'_> {
    fn size(&self) -> u64 {
        self.bytes.len() as u64
    }

    fn read(&self, at: u32, into: &mut [u8]) -> Result<(), Fault> {
        if self.watch.ended().is_some() {
            return Err(Fault);
        }
        self.bytes.read(at, into)
    }

    fn write(&mut self, at: u32, bytes: &[u8]) -> Result<(), Fault> {
        if self.watch.ended().is_some() {
            return Err(Fault);
        }
        self.bytes.write(at, bytes)
    }
}
