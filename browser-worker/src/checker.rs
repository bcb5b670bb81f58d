//! Checker worker: validates a module and finds its counters, which needs a large parser.

use crate::helper_worker::{self, HelperError};
use crate::program::ProgramError;
use shared::guest::rewrite::RunnableModule;

/// Handles messages: each is a module. The answer is the result of the check as JSON.
pub fn start() {
    helper_worker::serve(|module| {
        let checked = RunnableModule::read(&module).map_err(|error| error.to_string());
        serde_json::to_string(&checked).unwrap_or_default().into()
    });
}

/// Checks a rewritten module in a new worker. [`ProgramError::Refused`] means that it may not be a
/// program. Other errors mean that the check itself failed.
pub async fn check(module: &[u8]) -> Result<RunnableModule, ProgramError> {
    let answer = helper_worker::ask("checker", module).await;
    let answer = answer.map_err(|error| match error {
        HelperError::NotLoaded => ProgramError::NotLoaded,
        HelperError::Failed => ProgramError::Checker,
    })?;
    let text = answer.as_string().unwrap_or_default();
    let checked: Result<RunnableModule, String> =
        serde_json::from_str(&text).map_err(|_| ProgramError::Checker)?;
    checked.map_err(ProgramError::Refused)
}
