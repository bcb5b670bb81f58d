//! The optional args with which `javascript` loads code: compiled functions, and the script's own
//! WebAssembly.
//!
//! They are not in its manifest, and a job has them only if they differ from their defaults. Clients
//! of version 0.6.0 sign every arg of a manifest, and recognise a function on values only if its job
//! has exactly five args.

use super::JAVASCRIPT;
use super::function::{is_outdated, runs_functions};
use super::manifest::{ArgKind, ArgSpec, Manifest};
use crate::guest::wasi::{LOAD_CODE_ARG, allows_loading};

/// Name of the arg that allows side modules.
pub const LOAD_CODE_NAME: &str = "load-code";
/// Name of the arg that says that the script needs to load code, whether it is compiled or not.
pub const WEBASSEMBLY_NAME: &str = "webassembly";
const WEBASSEMBLY_ARG: &str = "webassembly=true";
/// The args of the manifest, which come first.
const OWN_ARGS: usize = 5;
/// Name of the arg that says which functions are compiled.
pub const COMPILE_NAME: &str = "compile";

/// Which functions of a script are compiled. That changes a task's fuel and time, but not its output.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Compile {
    Never,
    /// Those that have run for a while. Each task warms up again.
    Hot,
    /// All of them, from their first call. This is for comparisons.
    Always,
}

impl Compile {
    const ALL: [Self; 3] = [Self::Never, Self::Hot, Self::Always];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Never => "never",
            Self::Hot => "hot",
            Self::Always => "always",
        }
    }

    /// What a job with these args does.
    pub fn of(args: &[impl AsRef<[u8]>]) -> Self {
        let [code, _, _, _, _, load, .., compile] = args else {
            return Self::Never;
        };
        if !code.as_ref().starts_with(b"code=") || load.as_ref() != LOAD_CODE_ARG.as_bytes() {
            return Self::Never;
        }

        let mut modes = Self::ALL.into_iter();
        let mode = modes.find(|mode| compile.as_ref() == mode.arg());
        mode.unwrap_or(Self::Never)
    }

    /// The args of a job of `javascript`, with this mode. Compiling switches loading on.
    /// [`Never`](Self::Never) leaves loading as it is, because a script may need it otherwise.
    pub fn apply(self, args: &[Vec<u8>]) -> Vec<Vec<u8>> {
        let mut args = args.to_vec();
        args.retain(|arg| !Self::ALL.iter().any(|mode| *arg == mode.arg()));
        if self == Self::Never {
            return args;
        }

        if !allows_loading(&args) {
            args.push(LOAD_CODE_ARG.into());
        }
        args.push(self.arg());
        args
    }

    fn arg(self) -> Vec<u8> {
        format!("{COMPILE_NAME}={}", self.as_str()).into_bytes()
    }
}

/// Whether a job with these args runs a script that needs `WebAssembly`.
pub fn needs_webassembly(args: &[Vec<u8>]) -> bool {
    let mut optional = args.iter().skip(OWN_ARGS);
    args.first().is_some_and(|code| code.starts_with(b"code="))
        && optional.any(|arg| arg == WEBASSEMBLY_ARG.as_bytes())
}

/// Lets a job of `javascript` use `WebAssembly`.
pub fn allow_webassembly(args: &mut Vec<Vec<u8>>) {
    let added = [LOAD_CODE_ARG, WEBASSEMBLY_ARG].map(Vec::from);
    args.retain(|arg| !added.contains(arg));
    let at = OWN_ARGS.min(args.len());
    args.splice(at..at, added);
}

/// Whether the program takes these args.
pub fn can_compile(manifest: &Manifest) -> bool {
    manifest.name == JAVASCRIPT
        && runs_functions(manifest)
        && !is_outdated(&manifest.name, &manifest.version)
}

/// The args that may follow those of the manifest, in their order.
pub(super) fn optional_args(manifest: &Manifest) -> Vec<ArgSpec> {
    if !can_compile(manifest) {
        return Vec::new();
    }

    let modes = Compile::ALL.map(|mode| mode.as_str().to_owned());
    vec![
        ArgSpec {
            name: LOAD_CODE_NAME.to_owned(),
            help: "Whether the program may load code while it runs.".to_owned(),
            kind: ArgKind::Boolean,
            default: Some(false.to_string()),
        },
        ArgSpec {
            name: WEBASSEMBLY_NAME.to_owned(),
            help: "Whether the script needs WebAssembly.".to_owned(),
            kind: ArgKind::Boolean,
            default: Some(false.to_string()),
        },
        ArgSpec {
            name: COMPILE_NAME.to_owned(),
            help: "Which functions are compiled.".to_owned(),
            kind: ArgKind::Choice(modes.into()),
            default: Some(Compile::Never.as_str().to_owned()),
        },
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::program::function::has_values;

    fn manifest() -> Manifest {
        Manifest::parse(include_bytes!("../../../programs/javascript/manifest.json")).unwrap()
    }

    fn args(named: &[(&str, &str)]) -> Vec<Vec<u8>> {
        let named = named
            .iter()
            .map(|&(name, value)| (name.into(), value.into()));
        let named: Vec<_> = named.collect();
        manifest().args_from_named(&named).unwrap()
    }

    #[test]
    fn a_job_that_loads_nothing_has_the_five_args_that_released_clients_expect() {
        assert_eq!(manifest().args.len(), 5);
        assert_eq!(args(&[]).len(), 5);
        assert_eq!(
            args(&[("compile", "never"), ("load-code", "false")]),
            args(&[])
        );
    }

    #[test]
    fn compiling_needs_loading_but_loading_stands_alone() {
        let loading = args(&[("values", "text"), ("load-code", "true")]);
        let compiled = args(&[
            ("compile", "hot"),
            ("load-code", "true"),
            ("values", "text"),
        ]);
        assert_eq!(Compile::Hot.apply(&args(&[("values", "text")])), compiled);
        assert_eq!(Compile::Never.apply(&compiled), loading);
        assert!(has_values(&loading) && has_values(&compiled));

        assert_eq!(Compile::of(&args(&[("compile", "hot")])), Compile::Never);
        for mode in Compile::ALL {
            assert_eq!(Compile::of(&mode.apply(&compiled)), mode);
        }
    }

    #[test]
    fn webassembly_keeps_loading_in_every_mode_and_the_args_keep_their_order() {
        for mode in Compile::ALL {
            let mut allowed = mode.apply(&args(&[]));
            assert!(!needs_webassembly(&allowed));
            allow_webassembly(&mut allowed);

            let expected = args(&[
                ("compile", mode.as_str()),
                ("webassembly", "true"),
                ("load-code", "true"),
            ]);
            assert_eq!(allowed, expected);
            assert_eq!(Compile::of(&allowed), mode);
            assert!(needs_webassembly(&Compile::Never.apply(&allowed)));
        }
    }

    #[test]
    fn a_released_version_of_the_program_has_no_optional_args() {
        let mut manifest = manifest();
        manifest.version = "1.5.0".to_owned();
        let named = [("compile".to_owned(), "hot".to_owned())];
        manifest.args_from_named(&named).unwrap_err();
    }
}
