//! Rules for compiling JavaScript: what the user has asked for, when too few volunteers can run
//! compiled code, and what counts as a mistake of the compiler.

use serde::{Deserialize, Serialize};
use shared::api::nodes::Supply;
use shared::program::compiling::{
    COMPILE_NAME, Compile, LOAD_CODE_NAME, WEBASSEMBLY_NAME, can_compile,
};
use shared::program::manifest::Manifest;
use shared::vote::outcome::{Outcome, Status};

/// Compiling needs one in so many slots. It makes a task about this many times as fast.
const SLOTS_PER_ABLE_SLOT: u64 = 5;

/// Why a job is interpreted although the user has not asked for that.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum NotCompiled {
    TooFewVolunteers,
    /// An earlier job was interpreted, and this one can reuse its results.
    AsBefore,
    /// The trial has found a mistake of the compiler.
    OutputDiffers,
}

/// Why the user's choice cannot be honoured.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CompileError {
    #[error("--no-compile is for functions in JavaScript, and this job runs the program {0}")]
    OtherProgram(String),
    #[error("the arg compile={0} contradicts --no-compile and the arg load-code=false")]
    Contradiction(&'static str),
    #[error("the arg webassembly=true contradicts the arg load-code=false")]
    WebAssemblyWithoutLoading,
}

/// The mode that follows from the program, the user's `named` args and `--no-compile`. `None` if the
/// submitter may choose.
pub fn requested_mode(
    manifest: &Manifest,
    named: &[(String, String)],
    no_compile: bool,
) -> Result<Option<Compile>, CompileError> {
    if !can_compile(manifest) {
        if no_compile {
            return Err(CompileError::OtherProgram(manifest.name.clone()));
        }
        return Ok(Some(Compile::Never));
    }

    let has = |name: &str, value: &str| has_arg(named, name, value);
    if has(WEBASSEMBLY_NAME, "true") && has(LOAD_CODE_NAME, "false") {
        return Err(CompileError::WebAssemblyWithoutLoading);
    }

    let is_off = no_compile || has(LOAD_CODE_NAME, "false") || has(COMPILE_NAME, "never");
    let mut modes = [Compile::Hot, Compile::Always].into_iter();
    match modes.find(|mode| has(COMPILE_NAME, mode.as_str())) {
        Some(mode) if is_off => Err(CompileError::Contradiction(mode.as_str())),
        None if is_off => Ok(Some(Compile::Never)),
        mode => Ok(mode),
    }
}

/// Whether the job may get `WebAssembly` if its script needs it. The user's `named` args can refuse
/// that, for a package that has a fallback in JavaScript.
pub fn may_use_webassembly(manifest: &Manifest, named: &[(String, String)]) -> bool {
    let is_refused = |name| has_arg(named, name, "false");
    can_compile(manifest) && !is_refused(LOAD_CODE_NAME) && !is_refused(WEBASSEMBLY_NAME)
}

fn has_arg(named: &[(String, String)], name: &str, value: &str) -> bool {
    named.iter().any(|arg| arg.0 == name && arg.1 == value)
}

/// Whether a job of this `trust` level is better off without compiling. `all` are the volunteers
/// that could take it then, and `loading` those of them that can load code.
pub fn are_too_few(loading: Supply, all: Supply, trust: u8) -> bool {
    let has_released = loading.able < all.able;
    let has_few_slots = u64::from(loading.slots) * SLOTS_PER_ABLE_SLOT < u64::from(all.slots);
    has_released && (loading.able < u32::from(trust) || has_few_slots)
}

/// Whether two runs on the same input show a mistake of the compiler. A run that has reached a limit
/// shows nothing, because compiling changes the fuel and the memory.
pub fn is_miscompiled(interpreted: &Outcome, compiled: &Outcome) -> bool {
    let end = |outcome: &Outcome| (outcome.status, outcome.code, outcome.output_sha256);
    matches!(interpreted.status, Status::Ok | Status::Exit)
        && matches!(compiled.status, Status::Ok | Status::Exit | Status::Trap)
        && end(interpreted) != end(compiled)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_choice_of_the_user_is_honoured_or_refused() {
        let manifest = include_bytes!("../../../programs/javascript/manifest.json");
        let manifest = Manifest::parse(manifest).unwrap();
        let contradiction = Err(CompileError::Contradiction("hot"));
        for (args, no_compile, expected) in [
            ("", false, Ok(None)),
            ("load-code=true", false, Ok(None)),
            ("", true, Ok(Some(Compile::Never))),
            ("load-code=true", true, Ok(Some(Compile::Never))),
            ("load-code=false", false, Ok(Some(Compile::Never))),
            ("compile=never", false, Ok(Some(Compile::Never))),
            ("compile=always", false, Ok(Some(Compile::Always))),
            ("compile=hot", true, contradiction.clone()),
            ("compile=hot load-code=false", false, contradiction),
        ] {
            let named = args.split(' ').filter_map(|arg| arg.split_once('='));
            let named: Vec<_> = named
                .map(|(name, value)| (name.into(), value.into()))
                .collect();
            assert_eq!(
                requested_mode(&manifest, &named, no_compile),
                expected,
                "{args}"
            );
        }

        let python = include_bytes!("../../../programs/python/manifest.json");
        let python = Manifest::parse(python).unwrap();
        assert_eq!(
            requested_mode(&python, &[], false),
            Ok(Some(Compile::Never))
        );
        requested_mode(&python, &[], true).unwrap_err();
    }

    #[test]
    fn only_released_volunteers_can_switch_compiling_off() {
        let supply = |(able, slots)| Supply {
            able,
            slots,
            lacking: None,
        };
        for (loading, all, expected) in [
            ((0, 0), (0, 0), false),
            ((1, 1), (1, 1), false),
            ((0, 0), (1, 1), true),
            ((2, 64), (3, 65), true),
            ((3, 3), (4, 15), false),
            ((3, 3), (4, 16), true),
        ] {
            let found = are_too_few(supply(loading), supply(all), 3);
            assert_eq!(found, expected, "{loading:?} of {all:?}");
        }
    }

    #[test]
    fn fuel_and_limits_are_no_difference() {
        let right = Outcome::exit(0, b"right", 900);
        let ended = |status| Outcome { status, ..right };
        for (interpreted, compiled, expected) in [
            (right, Outcome::exit(0, b"right", 70), false),
            (right, Outcome::exit(0, b"wrong", 900), true),
            (right, Outcome::exit(2, b"", 900), true),
            (right, ended(Status::Trap), true),
            (right, ended(Status::OutOfMemory), false),
            (ended(Status::OutOfFuel), right, false),
        ] {
            assert_eq!(
                is_miscompiled(&interpreted, &compiled),
                expected,
                "{compiled:?}"
            );
        }
    }
}
