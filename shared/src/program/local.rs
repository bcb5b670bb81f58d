//! A program before it is published: a module with its manifest, both checked.

use crate::guest::custom_sections::{
    WORK_UNIT_SECTION, has_custom_section, without_custom_sections,
};
use crate::guest::module_check::{ModuleFacts, SMALL_MODULE_BYTES};
use crate::guest::rewrite::{Changes, REWRITER, RewriteError, rewrite_by};
use crate::ids::{Digest, SubmitterKey};
use crate::program::manifest::{Manifest, ManifestError, MediaType};
use crate::program::{AD_HOC_VERSION, Prog, ad_hoc_name};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LocalProgramError {
    #[error("this module is refused: {0}")]
    Module(#[from] RewriteError),
    #[error("the program manifest is not valid: {0}")]
    Manifest(#[from] ManifestError),
}

#[derive(Debug, Clone)]
pub struct LocalProgram {
    /// The module as its author built it. One of more than 16 MiB has lost its custom sections.
    pub original: Vec<u8>,
    /// The rewritten module, which volunteers run.
    pub module: Vec<u8>,
    /// Version of the rewriter that made it.
    pub rewriter: u16,
    /// About the original module.
    pub facts: ModuleFacts,
    pub changes: Changes,
    /// The exact bytes of the manifest.
    pub manifest_bytes: Vec<u8>,
    pub manifest: Manifest,
    /// Whether there was no manifest, so that the one for plain tools is used.
    pub is_plain_tool: bool,
}

impl LocalProgram {
    /// Uses `manifest`, or the one inside the module, or the one for plain tools.
    pub fn new(original: Vec<u8>, manifest: Option<Vec<u8>>) -> Result<Self, LocalProgramError> {
        Self::made_by(REWRITER, original, manifest)
    }

    /// Like [`new`](Self::new), but with another version of the rewriter: for a program that is
    /// already published.
    pub fn made_by(
        rewriter: u16,
        original: Vec<u8>,
        manifest: Option<Vec<u8>>,
    ) -> Result<Self, LocalProgramError> {
        let default = if has_custom_section(&original, WORK_UNIT_SECTION) {
            WORK_UNIT_TOOL
        } else {
            PLAIN_TOOL
        };
        // Smaller ones keep them, because a publication names the hash of the whole upload.
        let original = if original.len() > SMALL_MODULE_BYTES {
            without_custom_sections(original)
        } else {
            original
        };
        let rewritten = rewrite_by(rewriter, &original)?;
        let carried = || Manifest::in_module(&original, &rewritten.facts).map(<[u8]>::to_vec);
        let given = manifest.or_else(carried);
        let is_plain_tool = given.is_none();
        let manifest_bytes = given.unwrap_or_else(|| default.as_bytes().to_vec());
        let manifest = Manifest::parse(&manifest_bytes)?;
        Ok(Self {
            original,
            module: rewritten.module,
            rewriter,
            facts: rewritten.facts,
            changes: rewritten.changes,
            manifest_bytes,
            manifest,
            is_plain_tool,
        })
    }

    /// Media type of the outputs, if the author states one.
    pub fn stated_output(&self) -> Option<MediaType> {
        (!self.is_plain_tool).then_some(self.manifest.output)
    }

    /// The publication by `publisher_key`, under the manifest's name and version or as an ad-hoc
    /// upload. Anyone may upload any module ad hoc.
    pub fn publication(&self, publisher_key: SubmitterKey, ad_hoc: bool) -> Prog {
        let original_sha256 = Digest::of(&self.original);
        let manifest_sha256 = Digest::of(&self.manifest_bytes);
        let (name, version) = if ad_hoc {
            let name = ad_hoc_name(original_sha256, manifest_sha256, publisher_key);
            (name, AD_HOC_VERSION.to_owned())
        } else {
            (self.manifest.name.clone(), self.manifest.version.clone())
        };
        Prog {
            name,
            version,
            publisher_key,
            original_sha256,
            module_sha256: Digest::of(&self.module),
            manifest_sha256,
            rewriter: self.rewriter,
        }
    }
}

/// Hash of the manifest for tools that have none.
pub fn plain_tool_sha256() -> Digest {
    Digest::of(PLAIN_TOOL.as_bytes())
}

/// Manifest for a module that has none: a tool that reads stdin, writes stdout and knows no stages.
/// The text must not change, because the names of ad-hoc uploads depend on it.
const PLAIN_TOOL: &str = r#"{
  "name": "plain-tool",
  "version": "0.0.0",
  "summary": "A tool that was uploaded without a manifest",
  "licence": "not stated",
  "argv_mode": "plain",
  "reduce": "none",
  "splits": {
    "accepted": ["lines", "bytes", "records", "csv", "fasta", "files", "range"],
    "default": "lines:64KiB"
  },
  "output": "application/octet-stream",
  "example": { "input": "" }
}
"#;

/// The same for a tool that was built with `--work-unit`, whose input must not be cut.
const WORK_UNIT_TOOL: &str = r#"{
  "name": "plain-tool",
  "version": "0.0.0",
  "summary": "A tool that takes one file as its work unit",
  "licence": "not stated",
  "argv_mode": "plain",
  "reduce": "none",
  "splits": { "accepted": ["files"], "default": "files" },
  "output": "application/octet-stream",
  "example": { "input": "" }
}
"#;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::job::ArgvMode;
    use crate::program::manifest::Reduce;

    const MODULE: &str = r#"(module (memory (export "memory") 1) (func (export "_start")))"#;

    #[test]
    fn a_module_without_a_manifest_is_a_plain_tool() {
        let module = wat::parse_str(MODULE).unwrap();
        let program = LocalProgram::new(module, None).unwrap();
        assert!(program.is_plain_tool);
        assert_eq!(program.manifest.argv_mode, ArgvMode::Plain);
        assert_eq!(program.manifest.reduce, Reduce::None);
    }

    #[test]
    fn debug_information_does_not_make_a_module_too_large() {
        let module = wat::parse_str(MODULE).unwrap();
        // A custom section: its size in bytes, 2 more than 16 MiB, and its name.
        let mut large = [&module[..], b"\0\x82\x80\x80\x08\x01d"].concat();
        large.resize(large.len() + SMALL_MODULE_BYTES, 0);
        assert_eq!(LocalProgram::new(large, None).unwrap().original, module);
        let small = [&module[..], b"\0\x02\x01d"].concat();
        let program = LocalProgram::new(small.clone(), None).unwrap();
        assert_eq!(program.original, small);
    }

    #[test]
    fn a_given_manifest_is_kept_byte_for_byte() {
        let module = wat::parse_str(MODULE).unwrap();
        let manifest = PLAIN_TOOL.replace("plain-tool", "my-tool").into_bytes();
        let program = LocalProgram::new(module.clone(), Some(manifest.clone())).unwrap();
        assert_eq!(program.manifest.name, "my-tool");
        assert_eq!(program.manifest_bytes, manifest);
        let bad = LocalProgram::new(module, Some(b"{}".to_vec()));
        assert!(matches!(bad.unwrap_err(), LocalProgramError::Manifest(_)));
    }

    #[test]
    fn an_ad_hoc_publication_is_named_by_what_is_in_it() {
        let program = LocalProgram::new(wat::parse_str(MODULE).unwrap(), None).unwrap();
        let key = SubmitterKey([7; 32]);
        let ad_hoc = program.publication(key, true);
        assert_eq!(ad_hoc.version, AD_HOC_VERSION);
        assert!(crate::program::is_ad_hoc_name(&ad_hoc.name));
        assert_eq!(program.publication(key, false).name, "plain-tool");
    }
}
