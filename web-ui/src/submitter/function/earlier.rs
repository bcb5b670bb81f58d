//! Functions that the user has typed and that the editor does not show now, because it has an
//! example or another function.

use super::{Example, FunctionLanguage};
use page_protocol::submit::Draft;

/// Whether there is one in the draft's language.
pub(crate) fn exists(draft: &Draft) -> bool {
    match FunctionLanguage::of(draft) {
        FunctionLanguage::JavaScript => !draft.unused.javascript.is_empty(),
        FunctionLanguage::Python => !draft.unused.python.is_empty(),
    }
}

/// Keeps the draft's function, unless it is an example or empty.
pub(crate) fn keep(draft: &mut Draft, language: FunctionLanguage) {
    if is_own(&draft.function) {
        let function = draft.function.clone();
        functions(draft, language).push(function);
    }
}

/// Removes the latest function in this language and returns it.
pub(crate) fn take(draft: &mut Draft, language: FunctionLanguage) -> Option<String> {
    functions(draft, language).pop()
}

/// Replaces the draft's function by the latest one. Repeating this goes through all of them.
pub(crate) fn go_back(draft: &mut Draft, language: FunctionLanguage) {
    if let Some(earlier) = take(draft, language) {
        let replaced = std::mem::replace(&mut draft.function, earlier);
        if is_own(&replaced) {
            functions(draft, language).insert(0, replaced);
        }
    }
}

const fn functions(draft: &mut Draft, language: FunctionLanguage) -> &mut Vec<String> {
    match language {
        FunctionLanguage::JavaScript => &mut draft.unused.javascript,
        FunctionLanguage::Python => &mut draft.unused.python,
    }
}

fn is_own(function: &str) -> bool {
    !function.trim().is_empty() && Example::of(function).is_none()
}
