//! `--python` and `--wheels`: what Python programs are linked from.

use crate::console::Console;
use crate::engine_args::EngineArgs;
use anyhow::Result;
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use python_build::release::Release;
use python_build::sources::Sources;

#[derive(Debug, Clone, Args)]
pub(crate) struct PythonArgs {
    /// Version of Python [default: 3.14, or 3.12 if the native packages are unavailable or do not
    /// work in 3.14]
    #[arg(long, value_name = "VERSION", value_parser = release())]
    pub(crate) python: Option<Release>,
    /// Directory or URL with Pyodide's wheels, used instead of Pyodide's server; can be repeated
    #[arg(long, value_name = "DIR|URL", env = "MANYHANDS_WHEELS")]
    pub(crate) wheels: Vec<String>,
}

impl PythonArgs {
    pub(crate) fn sources(&self, engine: &EngineArgs, console: &Console) -> Result<Sources> {
        Sources::new(engine.settings(), self.wheels.clone(), console)
    }
}

fn release() -> impl TypedValueParser<Value = Release> {
    PossibleValuesParser::new(["3.14", "3.12"]).map(|version| match version.as_str() {
        "3.12" => Release::Python312,
        _ => Release::Python314,
    })
}
