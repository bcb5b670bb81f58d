//! Download sizes of the pages and workers, compressed with brotli.

#[path = "../../../../xtask/src/web/first_load.rs"]
mod first_load;

use crate::table::{Row, row};
use anyhow::{Context as _, Result, bail};
use serde::Serialize;
use std::path::Path;

/// Sizes in kB of 1,000 bytes.
#[expect(clippy::struct_field_names, reason = "the unit belongs to each name")]
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Sizes {
    /// What a browser downloads before it shows the first page.
    pub(crate) web_ui_kb: f64,
    /// The same for those who open another page first: the most that any page needs in any
    /// language.
    pub(crate) largest_page_kb: f64,
    /// Supervisor and sandbox.
    pub(crate) worker_kb: f64,
    /// The check of uploads.
    pub(crate) checker_kb: f64,
    /// The submitter's worker.
    pub(crate) submitter_kb: f64,
}

impl Sizes {
    /// Reads the sizes of the modules in the binary.
    pub(super) fn read() -> Result<Self> {
        let folder = ::tests::workspace().join("crates/bundle/embedded/web");
        let of = |stem| -> Result<f64> {
            let module = asset(&folder, stem, ".wasm")?;
            Ok(first_load::sent_bytes(&folder, &module)? / 1_000.0)
        };
        let web_ui_kb = first_load::kilobytes(&folder)?;
        let (largest_page_kb, _) = first_load::largest_page(&folder)?;
        Ok(Self {
            web_ui_kb,
            largest_page_kb,
            worker_kb: of("supervisor-")? + of("sandbox-")?,
            checker_kb: of("checker-")?,
            submitter_kb: of("submitter-")?,
        })
    }

    pub(super) fn rows(&self) -> [Row; 5] {
        [
            row("home page, brotli", self.web_ui_kb, "kB"),
            row("largest other page, brotli", self.largest_page_kb, "kB"),
            row("supervisor and sandbox, brotli", self.worker_kb, "kB"),
            row(
                "check of uploads, loaded when needed",
                self.checker_kb,
                "kB",
            ),
            row(
                "submitter's worker, loaded when needed",
                self.submitter_kb,
                "kB",
            ),
        ]
    }
}

/// Name of the asset with this beginning and ending.
fn asset(web: &Path, stem: &str, ending: &str) -> Result<String> {
    let folder = web.join("assets");
    let is_hash = |rest: &str| !rest.contains('-');
    let entries = std::fs::read_dir(&folder);
    for entry in entries.with_context(|| format!("cannot list {}", folder.display()))? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        if name.strip_prefix(stem).is_some_and(is_hash) && name.ends_with(ending) {
            return Ok(name);
        }
    }
    bail!("there is no {stem}…{ending} in {}", folder.display())
}
