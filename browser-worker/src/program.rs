//! Prepares a program for running: checks and compiles its module.

use crate::checker::check;
use crate::sandbox_worker::{SandboxCode, SandboxCodeError};
use js_sys::{Uint8Array, WebAssembly};
use shared::guest::rewrite::RunnableModule;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

/// A program that is ready to run.
#[derive(Debug, Clone)]
pub struct Program {
    /// The compiled module. It can be posted to workers.
    pub module: JsValue,
    /// The checker's result.
    pub runnable: RunnableModule,
    /// The sandbox that it needs instead of the usual one, if it can load side modules.
    pub own_sandbox: Option<SandboxCode>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProgramError {
    /// The module breaks the rules for programs.
    #[error("{0}")]
    Refused(String),
    /// The module is allowed, but this browser cannot compile it.
    #[error("this browser cannot run the module: {0}")]
    Engine(String),
    /// The files of the checker or the sandbox did not load. A later attempt may succeed.
    #[error("the files that check or run a module did not load")]
    NotLoaded,
    /// The checker failed.
    #[error("this browser could not check the module")]
    Checker,
}

impl Program {
    /// Checks and compiles a rewritten module.
    pub async fn compile(bytes: &[u8]) -> Result<Self, ProgramError> {
        let runnable = check(bytes).await?;
        let own_sandbox = if runnable.side_table.is_some() {
            let loaded = SandboxCode::load_with_rewriter().await;
            Some(loaded.map_err(|error| match error {
                SandboxCodeError::Program(error) => error,
                SandboxCodeError::Missing | SandboxCodeError::Fetch(_) => ProgramError::NotLoaded,
            })?)
        } else {
            None
        };

        Ok(Self {
            module: compile(bytes).await?,
            runnable,
            own_sandbox,
        })
    }
}

/// Compiles a module without blocking this thread.
pub async fn compile(bytes: &[u8]) -> Result<JsValue, ProgramError> {
    let compiled = WebAssembly::compile(&Uint8Array::from(bytes));
    match JsFuture::from(compiled).await {
        Ok(module) => Ok(module),
        Err(error) => Err(ProgramError::Engine(crate::fetch::words(&error))),
    }
}
