//! Selection policies that are programs: publishes and lists them, and finds the one of a job.

use crate::call::Caller;
use crate::client::Client;
use crate::error::ClientError;
use crate::publication::{PublishError, sign_and_publish};
use crate::transport::Transport;
use shared::api::jobs::JobView;
use shared::api::problem::ProblemCode;
use shared::api::programs::{PolicyReach, ProgramView};
use shared::api::routes;
use shared::ids::{ChainId, Digest, SubmitterKey};
use shared::job::{PolicyProgram, SignedJob};
use shared::ledger::feature;
use shared::program::local::LocalProgram;
use shared::program::{AD_HOC_VERSION, JAVASCRIPT, Prog, ad_hoc_name, is_ad_hoc_name};
use shared::selection::PolicyManifest;

impl<T: Transport> Client<T> {
    /// Whether all storage nodes know policy programs.
    pub fn takes_policies(&self) -> bool {
        let features = &self.status().ledger_features;
        features.iter().any(|one| one == feature::POLICIES)
    }

    /// All policies that are published under a name.
    pub async fn policies(&self) -> Result<Vec<ProgramView>, ClientError> {
        self.list(Caller::Anyone, routes::programs().kind("policy"))
            .await
    }

    /// How many of the connected volunteers the policy `NAME@VERSION` admits.
    pub async fn policy_reach(&self, policy: &str) -> Result<PolicyReach, ClientError> {
        self.request(Caller::Submitter, routes::policy_reach(policy))
            .await
    }

    /// Publishes the script of a manifest, ad hoc if its version is 0.0.0. The coordinator runs it,
    /// and refuses one that fails. Publishing it again gives the same policy.
    pub async fn publish_script_policy(
        &self,
        manifest: &PolicyManifest,
    ) -> Result<ProgramView, PublishError> {
        let key = self.submitter_key().ok_or(PublishError::NoKey)?;
        let javascript = match self.program(JAVASCRIPT).await {
            Err(error) if error.code() == Some(ProblemCode::NotFound) => {
                return Err(PublishError::NoJavaScript);
            }
            found => found?,
        };
        let module = (javascript.original_sha256, javascript.module_sha256);
        let prog = publication(manifest, key, module, javascript.rewriter);
        sign_and_publish(self, &prog, manifest.to_bytes(), None).await
    }

    /// The same for a module. A program manifest in the module is not used.
    pub async fn publish_module_policy(
        &self,
        manifest: &PolicyManifest,
        program: &LocalProgram,
    ) -> Result<ProgramView, PublishError> {
        let key = self.submitter_key().ok_or(PublishError::NoKey)?;
        let limits = &self.status().limits;
        limits.check_module(program.original.len() as u64)?;
        let module = (Digest::of(&program.original), Digest::of(&program.module));
        let prog = publication(manifest, key, module, program.rewriter);
        sign_and_publish(self, &prog, manifest.to_bytes(), Some(&program.original)).await
    }

    /// The policy program of a job, checked against the hashes that its submitter signed. `None`
    /// if the job has a built-in policy.
    pub async fn policy_of(
        &self,
        job: &JobView,
    ) -> Result<Option<(ProgramView, PolicyManifest)>, ClientError> {
        let Some(signed) = self.signed_policy(job)? else {
            return Ok(None);
        };
        let Some(name) = &job.policy_program else {
            return Err(self.not_understood("it does not name the job's selection policy"));
        };
        self.policy_named(name, signed).await.map(Some)
    }

    /// The hashes of the policy program in the signed job, if it has one.
    pub fn signed_policy(&self, job: &JobView) -> Result<Option<PolicyProgram>, ClientError> {
        match SignedJob::decode(self.chain(), &job.job) {
            Ok(signed) if signed.id() == job.job_id => Ok(signed.job().policy.program()),
            _ => Err(self.not_understood(format!("it sent another job than {}", job.job_id))),
        }
    }

    /// The policy `NAME@VERSION` or `program:…`, after [`check_policy`].
    pub async fn policy_named(
        &self,
        name: &str,
        signed: PolicyProgram,
    ) -> Result<(ProgramView, PolicyManifest), ClientError> {
        let view = self.program(name).await?;
        let manifest = check_policy(self.chain(), &view, signed)?;
        Ok((view, manifest))
    }
}

/// The manifest of a published policy. Fails unless the policy has the `signed` hashes, and the
/// name that its publisher has signed.
pub fn check_policy(
    chain: ChainId,
    view: &ProgramView,
    signed: PolicyProgram,
) -> Result<PolicyManifest, ClientError> {
    let (sha256, named) = (signed.manifest_sha256, (&view.name, &view.version));
    let is_published = Prog::decode_signed(chain, &view.prog).is_ok_and(|(prog, _)| {
        (&prog.name, &prog.version) == named
            && (prog.module_sha256, prog.manifest_sha256) == (signed.module_sha256, sha256)
    });
    let is_signed = view.as_policy() == signed && Digest::of(&view.manifest) == sha256;
    let manifest = PolicyManifest::parse(&view.manifest).ok();
    manifest
        .filter(|manifest| {
            let fits = is_ad_hoc_name(&view.name) || (&manifest.name, &manifest.version) == named;
            is_published && is_signed && fits
        })
        .ok_or(ClientError::WrongBytes { sha256 })
}

fn publication(
    manifest: &PolicyManifest,
    publisher_key: SubmitterKey,
    (original_sha256, module_sha256): (Digest, Digest),
    rewriter: u16,
) -> Prog {
    let manifest_sha256 = Digest::of(&manifest.to_bytes());
    let name = if manifest.version == AD_HOC_VERSION {
        ad_hoc_name(original_sha256, manifest_sha256, publisher_key)
    } else {
        manifest.name.clone()
    };
    Prog {
        name,
        version: manifest.version.clone(),
        publisher_key,
        original_sha256,
        module_sha256,
        manifest_sha256,
        rewriter,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::crypto::SecretKey;
    use shared::ids::UnixMs;

    const CHAIN: ChainId = ChainId([3; 32]);

    fn published(manifest: &PolicyManifest) -> ProgramView {
        let (key, module) = (SecretKey::from_seed(&[1; 32]), Digest::of(b"module"));
        let prog = publication(manifest, key.submitter_key(), (module, module), 0);
        ProgramView {
            prog: prog.sign(CHAIN, &key).unwrap(),
            name: prog.name,
            version: prog.version,
            publisher_key: prog.publisher_key,
            original_sha256: module,
            module_sha256: module,
            module_bytes: 6,
            manifest_sha256: prog.manifest_sha256,
            rewriter: 0,
            manifest: manifest.to_bytes(),
            index: None,
            created_at_ms: UnixMs(0),
            withdrawn: None,
            speed: None,
            notes: None,
        }
    }

    #[test]
    fn a_server_can_change_neither_the_script_nor_the_name_of_a_policy() {
        let script = |text: &str| PolicyManifest::ad_hoc(Some(text.to_owned()));
        let (ran, harmless) = (script("weight = v => v.record"), script("weight = () => 1"));
        let view = published(&ran);
        let signed = view.as_policy();
        assert_eq!(check_policy(CHAIN, &view, signed).unwrap(), ran);
        let other_script = ProgramView {
            manifest: harmless.to_bytes(),
            ..view.clone()
        };
        let other_name = ProgramView {
            name: "policy".to_owned(),
            ..view
        };
        for forged in [published(&harmless), other_script, other_name] {
            let checked = check_policy(CHAIN, &forged, signed);
            assert!(matches!(checked, Err(ClientError::WrongBytes { .. })));
        }
    }
}
