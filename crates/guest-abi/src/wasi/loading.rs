//! `manyhands.load`: the call with which a program loads a side module (GUEST.md section 3, item
//! 10). Its answer and its fuel depend only on the bytes and on the run, never on the engine or on
//! what a runner has compiled before.

use super::{Args, Errno, Fuel, GuestMemory, Wasi, WasiResult, memory};
use crate::rewrite::{MAX_RUN_WORK, SideModule, SideNeeds};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;

/// The argument with which a job allows its program to load code.
pub const LOAD_CODE_ARG: &str = "load-code=true";

/// Most calls of one run, and most bytes that they pass. Refused modules count too.
const MAX_LOADS: u32 = 256;
const MAX_BYTES: u64 = 16 << 20;
/// Fuel for each byte of a side module. It is a fraction of what compiling takes, because a runner
/// compiles a module once for many tasks, and fuel earns credit.
const FUEL_PER_BYTE: u64 = 500;
/// A cache is full with the work of this many runs that each load as much as they may.
const CACHED_RUNS: u64 = 2;

/// Whether the args of a job, or the arguments of one of its runs, allow loading code.
pub fn allows_loading(args: &[Vec<u8>]) -> bool {
    args.iter().any(|arg| arg == LOAD_CODE_ARG.as_bytes())
}

/// [`crate::rewrite::meter_side_module`]. It is passed in, so that a browser downloads the rewriter
/// only for programs that need it.
pub type Meter = fn(&[u8]) -> Result<SideModule, String>;

/// What the runner must do after [`Wasi::load`].
#[derive(Debug, PartialEq, Eq)]
#[must_use]
pub enum Load<Code> {
    /// Instantiate this with the program's shared exports, and return 0 to the guest.
    Link(Code),
    /// Return this number to the guest.
    Refused(Errno),
    /// End the run without an outcome: the engine cannot compile a module that the rules accept.
    Unable,
}

/// The side modules that a runner has compiled for the tasks of one job, by their hashes.
#[derive(Debug)]
pub struct SideCache<Code> {
    modules: BTreeMap<[u8; 32], (SideNeeds, Code)>,
    work: u64,
}

impl<Code> Default for SideCache<Code> {
    fn default() -> Self {
        Self {
            modules: BTreeMap::new(),
            work: 0,
        }
    }
}

impl<Code> SideCache<Code> {
    /// Whether the runner should free it before the next run.
    pub const fn is_full(&self) -> bool {
        self.work >= CACHED_RUNS * MAX_RUN_WORK
    }
}

/// What a run has loaded.
#[derive(Debug)]
pub(super) struct Loader {
    is_allowed: bool,
    table_elements: u64,
    loads: u32,
    bytes: u64,
    work: u64,
    /// The module that the guest has paid for.
    module: Vec<u8>,
}

/// Why a side module is not loaded.
struct Refusal {
    errno: Errno,
    reason: String,
}

impl Loader {
    pub(super) fn new(table_elements: u64, argv: &[Vec<u8>]) -> Self {
        Self {
            is_allowed: allows_loading(argv),
            table_elements,
            loads: 0,
            bytes: 0,
            work: 0,
            module: Vec::new(),
        }
    }

    /// Checks the call, charges for it, and copies the module out of the guest's memory.
    pub(super) fn read(
        &mut self,
        memory: &impl GuestMemory,
        fuel: &mut Fuel,
        args: Args<'_>,
    ) -> Result<(), WasiResult> {
        if !self.is_allowed {
            return Err(Errno::Perm.into());
        }

        let (at, len) = args.pair(0);
        let bytes = u64::from(len);
        memory::check(memory, at, bytes)?;
        if self.loads >= MAX_LOADS || self.bytes + bytes > MAX_BYTES {
            return Err(Errno::Fbig.into());
        }

        fuel.charge(bytes * FUEL_PER_BYTE)?;
        self.loads += 1;
        self.bytes += bytes;
        self.module = vec![0; len as usize];
        Ok(memory.read(at, &mut self.module)?)
    }

    fn load<Code: Clone>(
        &mut self,
        cache: &mut SideCache<Code>,
        meter: Meter,
        compile: impl FnOnce(&[u8]) -> Option<Code>,
    ) -> Result<Option<Code>, Refusal> {
        let module = std::mem::take(&mut self.module);
        let sha256: [u8; 32] = Sha256::digest(&module).into();
        if let Some((needs, code)) = cache.modules.get(&sha256) {
            self.admit(*needs)?;
            return Ok(Some(code.clone()));
        }

        let side = meter(&module).map_err(|reason| Refusal {
            errno: Errno::Noexec,
            reason,
        })?;
        self.admit(side.needs)?;
        let code = compile(&side.module);
        if let Some(code) = &code {
            cache.modules.insert(sha256, (side.needs, code.clone()));
            cache.work += side.needs.work;
        }
        Ok(code)
    }

    fn admit(&mut self, needs: SideNeeds) -> Result<(), Refusal> {
        if needs.table_elements > self.table_elements {
            return Err(Refusal {
                errno: Errno::Noexec,
                reason: format!(
                    "it needs a table of {} elements, and the program's has {}",
                    needs.table_elements, self.table_elements
                ),
            });
        }
        if self.work + needs.work > MAX_RUN_WORK {
            return Err(Refusal {
                errno: Errno::Fbig,
                reason: "this run has loaded too much code".to_owned(),
            });
        }
        self.work += needs.work;
        Ok(())
    }
}

impl Wasi {
    /// Answers the call that has given [`WasiResult::Load`]. `compile` gets a metered module that is
    /// not in the cache. The reason of a refusal goes to the log, which is not voted on: its words
    /// may differ between releases.
    pub fn load<Code: Clone>(
        &mut self,
        cache: &mut SideCache<Code>,
        meter: Meter,
        compile: impl FnOnce(&[u8]) -> Option<Code>,
    ) -> Load<Code> {
        let Some(loader) = &mut self.loader else {
            return Load::Unable;
        };
        match loader.load(cache, meter, compile) {
            Ok(Some(code)) => Load::Link(code),
            Ok(None) => Load::Unable,
            Err(Refusal { errno, reason }) => {
                self.stderr
                    .add_line(&format!("A side module was refused: {reason}"));
                Load::Refused(errno)
            }
        }
    }
}

#[cfg(test)]
mod tests;
