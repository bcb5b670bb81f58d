//! The limits that depend on the version of the rewriter, and on whether a module is rewritten.

use super::{
    FEATURES, MAX_FUNCTIONS, MAX_LOCALS, MAX_MODULE_BYTES, MAX_REWRITTEN_BYTES, SMALL_MODULE_BYTES,
};
use wasmparser::WasmFeatures;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Bounds {
    pub(super) features: WasmFeatures,
    pub(super) bytes: usize,
    pub(super) functions: u32,
    pub(super) locals: u64,
    /// See [`super::FunctionChecks::check_width`].
    pub(super) work: u64,
}

impl Bounds {
    /// For uploads to versions 1 and 2 of the rewriter.
    pub(crate) const SMALL_UPLOAD: Self = Self {
        features: FEATURES,
        bytes: SMALL_MODULE_BYTES,
        functions: 50_000,
        locals: MAX_LOCALS,
        work: 1 << 30,
    };

    /// For an upload of this size to version 3.
    pub(super) fn upload(bytes: usize) -> Self {
        Self {
            bytes: MAX_MODULE_BYTES,
            functions: MAX_FUNCTIONS,
            work: work(bytes, 64),
            ..Self::SMALL_UPLOAD
        }
    }

    /// For a rewritten module of this size: it has a wrapper for each import, a few more functions
    /// and locals, and longer code. Up to [`SMALL_MODULE_BYTES`] these are the limits of the
    /// volunteers of 0.1.0 and 0.2.0, which [`super::runs_on_every_release`] relies on.
    pub(super) fn rewritten(bytes: usize) -> Self {
        Self {
            features: FEATURES,
            bytes: MAX_REWRITTEN_BYTES,
            functions: 100_100,
            locals: 5_100,
            work: work(bytes, 256),
        }
    }
}

/// Allows types of this width in a module of any size, and wider ones in small modules.
fn work(bytes: usize, width: u64) -> u64 {
    (bytes.max(SMALL_MODULE_BYTES) as u64).saturating_mul(width)
}
