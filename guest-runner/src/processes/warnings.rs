//! Warnings of an engine. Each kind is given once, with its first reason.

use std::io;
use std::path::Path;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

#[derive(Debug, Default)]
pub(crate) struct Warnings {
    interpreted: Warning,
    cache: Warning,
}

#[derive(Debug, Default)]
struct Warning {
    text: OnceLock<String>,
    is_given: AtomicBool,
}

impl Warnings {
    pub(crate) fn stays_interpreted(&self, why: &str) {
        self.interpreted.text.get_or_init(|| {
            format!("programs are interpreted, which takes about ten times as long: {why}")
        });
    }

    pub(super) fn cache_failed(&self, folder: &Path, error: &io::Error) {
        self.cache.text.get_or_init(|| {
            format!(
                "cannot keep compiled programs in {}: {error}. They are compiled again at each \
                 start; --cache names another directory",
                folder.display()
            )
        });
    }

    pub(crate) fn take(&self) -> Option<String> {
        [&self.interpreted, &self.cache].iter().find_map(|warning| {
            let text = warning.text.get()?;
            (!warning.is_given.swap(true, Ordering::Relaxed)).then(|| text.clone())
        })
    }
}
