//! Selection policies among the programs: the run before one is published, and how many volunteers
//! one admits (`GET programs/{program}/volunteers`).

use super::super::auth::Caller;
use super::super::extract::Path;
use super::super::posted::{Claim, check_may_post};
use super::super::{Api, ApiError};
use super::rewrite_queue::RewritePermit;
use super::show::by_name;
use crate::hub::PolicyError;
use crate::store::ProgramRecord;
use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::programs::PolicyReach;
use shared::api::tokens::Scope;
use shared::ids::{Digest, SubmitterKey};
use shared::job::PolicyProgram;
use shared::program::{JAVASCRIPT, Prog};
use shared::selection::{PolicyManifest, Weights};
use std::sync::Arc;

/// Stands for a caller with a token, which has no volunteers of its own.
const NO_KEY: SubmitterKey = SubmitterKey([0; 32]);

/// How many of the connected volunteers a selection policy admits.
///
/// For those who may post jobs. If the request is signed, the volunteers of its key do not count,
/// because they never run that key's jobs.
#[utoipa::path(get, path = "/api/v1/programs/{program}/volunteers", tag = "programs",
    params(("program" = String, Path, description = "NAME or NAME@VERSION of a selection policy", example = "careful",
        pattern = "^[a-z][a-z0-9-]{1,39}(@[^/]{1,64})?$")),
    responses(
    (status = 200, body = PolicyReach), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 404, body = Problem), (status = 422, body = Problem),
))]
pub(in super::super) async fn volunteers(
    State(api): State<Arc<Api>>,
    Path(program): Path<String>,
    parts: Parts,
) -> Result<Json<PolicyReach>, ApiError> {
    let claim = Claim::of(&parts, &api, &[Scope::JobsWrite]).await?;
    let caller = claim.prove(&parts, &api, Digest::of(&[])).await?;
    check_may_post(&api, &parts, &caller).await?;
    caller.read_once(&api)?;
    let key = match caller {
        Caller::Key(signer) => signer.key,
        Caller::Token(_) => NO_KEY,
    };
    let record = by_name(&api, &program).await?;
    let weights = weights(&api, &record, key).await?;
    Ok(Json(api.hub.policy_reach(weights, key).await?))
}

/// The weights of a published policy, for a request of `key`.
async fn weights(
    api: &Api,
    record: &ProgramRecord,
    key: SubmitterKey,
) -> Result<Weights, ApiError> {
    let prog = &record.prog;
    if !PolicyManifest::is_policy(&record.manifest) {
        let detail = format!(
            "{}@{} is a program for jobs, not a selection policy",
            prog.name, prog.version
        );
        return Err(ApiError::new(ProblemCode::NotFound, detail));
    }
    if let Some(weights) = api.hub.cached_weights(hashes(prog)) {
        return Ok(weights);
    }
    let _turn = api.rewriting.turn(key).await?;
    let weights = api.hub.published_weights(&api.store, hashes(prog)).await;
    weights.map_err(refusal)
}

/// Runs a policy that is about to be published, and fails unless it gives weights.
///
/// It takes the permit, so that failing policies can occupy the server no more than other
/// publications.
pub(super) async fn check_run(
    api: &Api,
    prog: &Prog,
    module: Vec<u8>,
    script: Option<String>,
    _turn: &RewritePermit,
) -> Result<(), ApiError> {
    let weights = api.hub.new_weights(hashes(prog), module, script).await;
    weights.map(drop).map_err(refusal)
}

/// The module that runs the script of a policy. It must be that of the built-in program: another
/// module could ignore the script that readers see.
pub(super) async fn script_module(api: &Api, prog: &Prog) -> Result<Vec<u8>, ApiError> {
    let built_in = api.store.program_by_name(JAVASCRIPT, None).await?;
    let built_in = built_in.map(|record| record.prog);
    let is_leaders = |key| key == api.leader.submitter_key() || super::is_former_leader(api, key);
    let Some(built_in) = built_in.filter(|one| is_leaders(one.publisher_key)) else {
        let detail = "this coordinator does not offer its built-in program javascript, so a selection policy must be a module";
        return Err(ApiError::field(
            ProblemCode::NotOffered,
            "/manifest",
            detail,
        ));
    };
    let module_of = |prog: &Prog| (prog.original_sha256, prog.module_sha256, prog.rewriter);
    if module_of(prog) != module_of(&built_in) {
        let detail = format!(
            "a policy with a script must have the original_sha256, module_sha256 and rewriter of javascript@{}",
            built_in.version
        );
        return Err(ApiError::field(
            ProblemCode::ProgramInvalid,
            "/prog",
            detail,
        ));
    }
    let module = api.store.blob_bytes(prog.module_sha256, u64::MAX).await?;
    module.ok_or_else(|| ApiError::lost("the server has lost the module of javascript"))
}

const fn hashes(prog: &Prog) -> PolicyProgram {
    PolicyProgram {
        module_sha256: prog.module_sha256,
        manifest_sha256: prog.manifest_sha256,
    }
}

fn refusal(error: PolicyError) -> ApiError {
    match error {
        PolicyError::Faulty(detail) => ApiError::new(ProblemCode::ProgramInvalid, detail),
        PolicyError::NotRun(cause) => {
            tracing::warn!(%cause, "a selection policy could not be run");
            let detail = "the coordinator could not run the selection policy, and its log has the cause; try again";
            ApiError::later(ProblemCode::Busy, 5, detail)
        }
    }
}
