//! Reads a selection policy from a script or a module, and publishes it.

use super::check_server;
use crate::console::Console;
use crate::failure::usage;
use crate::module_file::read_module;
use crate::own_function::read_text;
use anyhow::{Context as _, Result};
use shared::api::programs::ProgramView;
use shared::program::local::LocalProgram;
use shared::selection::PolicyManifest;
use std::path::{Path, PathBuf};
use submitter::connection::ApiClient;
use submitter_core::input::InputNotes;

#[derive(Debug)]
pub(crate) struct PolicyFile {
    pub(super) path: PathBuf,
    code: Code,
}

#[derive(Debug)]
enum Code {
    Script(String),
    Module(Box<LocalProgram>),
}

impl PolicyFile {
    pub(crate) fn read(path: &Path, console: &Console) -> Result<Self> {
        let name = path.display();
        let mut notes = InputNotes::default();
        let code = if is_script(path) {
            let script;
            (script, notes) = read_text(path)?;
            Code::Script(String::from_utf8(script).with_context(|| name.to_string())?)
        } else if has_ending(path, "wasm") {
            Code::Module(Box::new(read_module(path, None)?))
        } else {
            return Err(usage(format!(
                "{name}: a policy is a file in JavaScript (.js, .mjs) that defines weight(volunteer), or a module (.wasm)"
            )));
        };
        let path = path.to_owned();
        let file = Self { path, code };
        file.check(&file.ad_hoc_manifest())?;
        for line in notes.lines() {
            console.say(&line);
        }
        Ok(file)
    }

    pub(crate) fn ad_hoc_manifest(&self) -> PolicyManifest {
        PolicyManifest::ad_hoc(match &self.code {
            Code::Script(script) => Some(script.clone()),
            Code::Module(_) => None,
        })
    }

    /// Checks the rules of a manifest for this file.
    pub(crate) fn check(&self, manifest: &PolicyManifest) -> Result<()> {
        let (checked, path) = (
            PolicyManifest::parse(&manifest.to_bytes()),
            self.path.display(),
        );
        checked
            .map(drop)
            .map_err(|error| usage(format!("{path} cannot be published as a policy: {error}")))
    }

    /// The coordinator runs the policy first, and refuses it if it fails.
    pub(crate) async fn publish(
        &self,
        client: &ApiClient,
        manifest: &PolicyManifest,
    ) -> Result<ProgramView> {
        check_server(client)?;
        let published = match &self.code {
            Code::Script(_) => client.publish_script_policy(manifest).await,
            Code::Module(module) => client.publish_module_policy(manifest, module).await,
        };
        published.with_context(|| format!("the policy {} was not published", self.path.display()))
    }
}

pub(super) fn is_script(path: &Path) -> bool {
    has_ending(path, "js") || has_ending(path, "mjs")
}

fn has_ending(path: &Path, ending: &str) -> bool {
    let found = path.extension();
    found.is_some_and(|found| found.eq_ignore_ascii_case(ending))
}
