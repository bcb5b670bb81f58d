//! Publishes a program (`POST programs`): a signed publication with its manifest. The module must
//! be uploaded as a blob before, unless the program is a selection policy with a script.

use super::super::auth::Caller;
use super::super::blobs::access::may_publish_module;
use super::super::ledger_features::require;
use super::super::posted::{Posted, PostedBody};
use super::super::quotas::{Reserved, reserve};
use super::super::signed_body::SignedBody;
use super::super::{Api, ApiError};
use super::policies::{check_run, script_module};
use super::rewrite_queue::RewritePermit;
use super::view;
use crate::store::{ProgramAdded, ProgramRecord};
use axum::extract::State;
use axum::{Extension, Json};
use server::listener::LongWork;
use shared::api::problem::{Problem, ProblemCode};
use shared::api::programs::{ProgramView, PublishProgram};
use shared::api::tokens::Scope;
use shared::guest::module_check::SMALL_MODULE_BYTES;
use shared::guest::rewrite::{FIRST_REWRITER, REWRITER, rewrite_by};
use shared::ids::Digest;
use shared::ledger::feature;
use shared::program::manifest::{self, MAX_MANIFEST_BYTES, Manifest};
use shared::program::{AD_HOC_VERSION, Prog, is_ad_hoc_name};
use shared::selection::PolicyManifest;
use std::sync::Arc;

impl PostedBody for PublishProgram {
    type Received = SignedBody<Self>;
    const SCOPE: Scope = Scope::ProgramsWrite;
    /// The largest manifest in base64, the publication, and some room.
    const MAX_BYTES: usize = MAX_MANIFEST_BYTES * 2;
    const IS_POSTING: bool = true;
}

/// Publishes a program or a selection policy.
///
/// If the same publication exists already, the answer is the existing one. A selection policy is
/// run first. If it gives no weights, it is refused with `program_invalid` and its error.
#[utoipa::path(post, path = "/api/v1/programs", tag = "programs", request_body = PublishProgram,
    responses(
    (status = 200, body = ProgramView), (status = 401, body = Problem), (status = 403, body = Problem),
    (status = 409, body = Problem), (status = 422, body = Problem), (status = 429, body = Problem),
    (status = 503, body = Problem),
))]
pub(in super::super) async fn publish(
    State(api): State<Arc<Api>>,
    long_work: Option<Extension<LongWork>>,
    Posted { caller, body }: Posted<PublishProgram>,
) -> Result<Json<ProgramView>, ApiError> {
    let verified = body.verify(|body| {
        let prog = check_publication(&api, &caller, body)?;
        Ok((prog.publisher_key, prog))
    })?;
    let (body, prog) = verified.admit(&api).await?;

    let policy = check_manifest(&prog, &body.manifest)?;
    let is_policy = policy.is_some();
    let script = policy.and_then(|policy| policy.script);
    let known = api.store.program_by_name(&prog.name, Some(&prog.version));
    if let Some(known) = known.await?
        && is_repeated(&known.prog, &prog, script.is_some())
        && known.refused.is_none()
    {
        return Ok(Json(view(&api, known).await?));
    }
    check_kind(&api, &prog, is_policy).await?;
    let _work = long_work.map(|Extension(work)| work.begin());
    let turn = api.rewriting.turn(prog.publisher_key).await?;
    let (module_len, _reserved) = match script {
        Some(script) => {
            let accepting = accept_script(&api, &prog, script, body.manifest.len(), turn);
            Box::pin(accepting).await?
        }
        None => Box::pin(store_module(&api, &prog, is_policy, turn)).await?,
    };
    let record = ProgramRecord {
        prog,
        signed: body.prog,
        manifest: body.manifest,
        module_len,
        added_at_ms: api.clock.now(),
        index: None,
        refused: None,
        withdrawn: None,
        notes: None,
    };
    match api.store.program_add(&api.lease, &record).await? {
        ProgramAdded::New => Ok(Json(view(&api, record).await?)),
        ProgramAdded::Existing(known) => Ok(Json(view(&api, *known).await?)),
        ProgramAdded::NameTaken(owner) => Err(name_taken(&record.prog, &owner.to_string())),
        ProgramAdded::VersionTaken => Err(version_taken(&record.prog)),
    }
}

fn invalid(detail: impl Into<String>) -> ApiError {
    ApiError::field(ProblemCode::ProgramInvalid, "/prog", detail)
}

/// Checks the rules that need neither the module nor the store.
fn check_publication(api: &Api, caller: &Caller, body: &PublishProgram) -> Result<Prog, ApiError> {
    let (prog, _) =
        Prog::decode_signed(api.chain, &body.prog).map_err(|error| invalid(error.to_string()))?;
    super::refuse_former_leader(api, prog.publisher_key)?;
    if let Caller::Key(signer) = caller
        && signer.key != prog.publisher_key
    {
        let (publisher, key) = (prog.publisher_key, signer.key);
        return Err(invalid(format!(
            "the publication is signed by {publisher}, the request by {key}"
        )));
    }
    if !(FIRST_REWRITER..=REWRITER).contains(&prog.rewriter) {
        return Err(invalid(format!(
            "rewriter is {}: this coordinator rewrites programs with the versions {FIRST_REWRITER} to {REWRITER}; use a client of its version",
            prog.rewriter
        )));
    }
    let is_ad_hoc = is_ad_hoc_name(&prog.name) && prog.version == AD_HOC_VERSION;
    if !is_ad_hoc && semver::Version::parse(&prog.version).is_err() {
        let version = &prog.version;
        return Err(invalid(format!(
            "version {version:?} is not a semantic version such as 1.0.0"
        )));
    }
    let found = Digest::of(&body.manifest);
    if found != prog.manifest_sha256 {
        let detail = format!(
            "the manifest has SHA-256 {found}, the publication names {}",
            prog.manifest_sha256
        );
        return Err(ApiError::field(
            ProblemCode::ProgramInvalid,
            "/manifest",
            detail,
        ));
    }
    Ok(prog)
}

/// Checks that the manifest keeps the rules of GUEST.md section 1 and names what is published. An
/// ad-hoc upload may have another name. Returns the manifest if it is that of a selection policy.
fn check_manifest(prog: &Prog, bytes: &[u8]) -> Result<Option<PolicyManifest>, ApiError> {
    let invalid = |detail| ApiError::field(ProblemCode::ManifestInvalid, "/manifest", detail);
    let (name, version, policy) = if PolicyManifest::is_policy(bytes) {
        let policy = PolicyManifest::parse(bytes).map_err(|error| invalid(error.to_string()))?;
        (policy.name.clone(), policy.version.clone(), Some(policy))
    } else {
        let manifest = Manifest::parse(bytes).map_err(|error| invalid(error.to_string()))?;
        if let Some(hidden) = manifest::hidden_character(bytes) {
            let detail = format!("the manifest has a character that cannot be seen, {hidden}");
            return Err(invalid(detail));
        }
        (manifest.name, manifest.version, None)
    };
    let is_same = name == prog.name && version == prog.version;
    if is_same || is_ad_hoc_name(&prog.name) {
        return Ok(policy);
    }
    Err(invalid(format!(
        "the manifest is of {name}@{version}, the publication of {}@{}",
        prog.name, prog.version
    )))
}

/// Whether `new` publishes the same as `known`. A script is the same with a newer `javascript`.
fn is_repeated(known: &Prog, new: &Prog, has_script: bool) -> bool {
    let signed = |prog: &Prog| (prog.publisher_key, prog.manifest_sha256);
    known.is_same_program(new) || (has_script && signed(known) == signed(new))
}

/// A name alone means its highest version, so it must not change between a program for jobs and a
/// selection policy.
async fn check_kind(api: &Api, prog: &Prog, is_policy: bool) -> Result<(), ApiError> {
    let highest = api.store.program_by_name(&prog.name, None).await?;
    if highest.is_none_or(|one| PolicyManifest::is_policy(&one.manifest) == is_policy) {
        return Ok(());
    }
    let other = if is_policy {
        "a program for jobs"
    } else {
        "a selection policy"
    };
    Err(name_taken(prog, other))
}

/// Runs the script of a policy, and keeps room for its manifest. Returns the length of the module,
/// which is stored already.
async fn accept_script(
    api: &Api,
    prog: &Prog,
    script: String,
    manifest_len: usize,
    turn: RewritePermit,
) -> Result<(u64, Reserved), ApiError> {
    let manifest = [(prog.manifest_sha256, manifest_len as u64)].into();
    let reserved = reserve(api, prog.publisher_key, &manifest).await?;
    let module = script_module(api, prog).await?;
    let module_len = module.len() as u64;
    check_run(api, prog, module, Some(script), &turn).await?;
    Ok((module_len, reserved))
}

/// Rewrites the uploaded module and stores the result. Returns its length. The module of a policy
/// must run without a failure first.
async fn store_module(
    api: &Api,
    prog: &Prog,
    is_policy: bool,
    turn: RewritePermit,
) -> Result<(u64, Reserved), ApiError> {
    let original = own_module(api, prog, &turn).await?;
    let (module, turn) = rewrite_on_blocking_thread(api, prog.rewriter, original, turn).await?;
    check_rewritten(prog, &module)?;
    if is_policy {
        check_run(api, prog, module.clone(), None, &turn).await?;
    }
    drop(turn);
    let rewritten = [(prog.module_sha256, module.len() as u64)].into();
    let reserved = reserve(api, prog.publisher_key, &rewritten).await?;
    let stored = api.store.blob_put(&module, api.clock.now()).await?;
    Ok((stored.len, reserved))
}

/// The module as it was uploaded. The publisher must have uploaded it, unless it is public already:
/// knowing a hash grants nothing.
///
/// It takes the permit, so that no publication has its module in memory while it waits.
async fn own_module(api: &Api, prog: &Prog, _turn: &RewritePermit) -> Result<Vec<u8>, ApiError> {
    let sha256 = prog.original_sha256;
    let missing = || {
        invalid(format!(
            "upload the module first: PUT blobs/{sha256} with the key {}",
            prog.publisher_key
        ))
    };
    if !may_publish_module(api, prog.publisher_key, sha256).await? {
        return Err(missing());
    }
    let len = api.store.blob_info(sha256).await?.ok_or_else(missing)?.len;
    let fits = api.config.limits.check_module(len);
    fits.map_err(|over| ApiError::new(ProblemCode::ModuleRefused, over.to_string()))?;
    check_storage_nodes(api, len).await?;
    let bytes = api.store.blob_bytes(sha256, len).await?;
    bytes.ok_or_else(missing)
}

/// Fails unless all storage nodes take a module of `len` bytes.
async fn check_storage_nodes(api: &Api, len: u64) -> Result<(), ApiError> {
    if len > SMALL_MODULE_BYTES as u64 {
        require(api, feature::FILES).await?;
    }
    Ok(())
}

/// Checks and rewrites the module on a blocking thread, as it can have 128 MiB.
async fn rewrite_on_blocking_thread(
    api: &Api,
    version: u16,
    original: Vec<u8>,
    turn: RewritePermit,
) -> Result<(Vec<u8>, RewritePermit), ApiError> {
    // The thread holds the turn until its end, even if the request is dropped.
    let rewriting = tokio::task::spawn_blocking(move || (rewrite_by(version, &original), turn));
    let (rewritten, turn) = rewriting.await.map_err(ApiError::internal)?;
    let refused = |why: String| ApiError::new(ProblemCode::ModuleRefused, why);
    let module = rewritten
        .map_err(|refusal| refused(format!("the module: {refusal}")))?
        .module;
    let (found, max) = (module.len() as u64, api.config.limits.rewritten_bytes());
    if found > max {
        return Err(refused(format!(
            "made deterministic and metered the module has {found} bytes: at most {max}, twice `manyhands serve --max-module`"
        )));
    }
    check_storage_nodes(api, found).await?;
    Ok((module, turn))
}

/// The publisher has signed the module that runs, so it must be what the rewriter makes of the
/// upload.
fn check_rewritten(prog: &Prog, module: &[u8]) -> Result<(), ApiError> {
    let (found, version) = (Digest::of(module), prog.rewriter);
    if found == prog.module_sha256 {
        return Ok(());
    }
    Err(invalid(format!(
        "module_sha256 is {}, but version {version} of the rewriter makes {found} of {}",
        prog.module_sha256, prog.original_sha256
    )))
}

fn name_taken(prog: &Prog, owner: &str) -> ApiError {
    let detail = format!("the name {} belongs to {owner}; choose another", prog.name);
    ApiError::field(ProblemCode::NameTaken, "/prog", detail)
}

fn version_taken(prog: &Prog) -> ApiError {
    let detail = format!(
        "{}@{} exists with other contents, and a version never changes; choose a higher one",
        prog.name, prog.version
    );
    ApiError::field(ProblemCode::VersionTaken, "/prog", detail)
}
