//! Finds or publishes the program that runs the user's function, and prepares its packages.

use crate::coordinator_args::Session;
use crate::engine_args::EngineArgs;
use crate::own_function::OwnFunction;
use crate::own_function::python::PythonNeeds;
use crate::pool::context::Context;
use crate::program_input::FilesPlan;
use anyhow::{Context as _, Result};
use bytes::Bytes;
use guest_runner::{CompiledProgram, Engine};
use python_build::choice::Choice;
use python_build::package_set::PackageSet;
use shared::api::problem::ProblemCode;
use shared::api::programs::ProgramView;
use shared::ids::Digest;
use shared::program::ad_hoc_name;
use shared::program::local::LocalProgram;
use shared::program::manifest::Manifest;
use shared::program::python::trusted_pythons;
use submitter::input_files::KnownChunks;
use submitter::publication::publish;
use submitter_core::job_files::check_takes_files;
use terminal::event::Code;
use tokio::task::spawn_blocking;

/// The program of a function in Python, and the files that are made for its job.
#[derive(Debug, Clone)]
pub(crate) struct PreparedPython {
    program: ProgramView,
    files: Vec<(String, Bytes)>,
    /// Empty outside a pool.
    pub(crate) chunks: KnownChunks,
}

/// Adds the function's packages to `plan`.
pub(super) async fn prepare(
    function: &OwnFunction,
    plan: Option<&mut FilesPlan>,
    session: &Session,
    engine: &EngineArgs,
) -> Result<ProgramView> {
    let Some(needs) = &function.python else {
        return usual_program(function, session).await;
    };
    let pool = Context::current().filter(|_| plan.is_some());
    let keeper = pool.and_then(|pool| Some((pool.kept, needs.key()?)));

    let prepared = if let Some(known) = keeper.as_ref().and_then(|(kept, key)| kept.python(*key)) {
        known
    } else {
        let preparing = prepare_python(function, needs.clone(), plan.is_some(), session, engine);
        let mut prepared = Box::pin(preparing).await?;
        if let Some((kept, key)) = keeper {
            prepared.chunks = KnownChunks::of(&prepared.files);
            kept.keep_python(key, prepared.clone());
        }
        prepared
    };

    if let Some(plan) = plan {
        plan.add(prepared.files);
        plan.know(&prepared.chunks);
    }
    Ok(prepared.program)
}

async fn usual_program(function: &OwnFunction, session: &Session) -> Result<ProgramView> {
    let found = session.program(function.program()).await;
    found.map_err(|error| function.program_error(error))
}

async fn prepare_python(
    function: &OwnFunction,
    needs: PythonNeeds,
    takes_files: bool,
    session: &Session,
    engine: &EngineArgs,
) -> Result<PreparedPython> {
    let client = &session.client;
    let mut published = Vec::new();
    if !needs.is_plain() {
        published = trusted_pythons(client.programs().await?, client.submitter_key());
    }
    let (mut programs, sets): (Vec<_>, Vec<_>) = published.into_iter().unzip();
    let (own_engine, console) = (engine.clone(), session.console.clone());
    let choosing = spawn_blocking(move || needs.choose(&sets, &own_engine, &console));
    let (choice, packages) = choosing
        .await
        .context("finding the packages has panicked")??;
    let program = match choice {
        Choice::Plain => usual_program(function, session).await?,
        Choice::Existing(index) => programs.swap_remove(index),
        Choice::Linked(set, module) => publish_once(&set, module, session).await?,
    };
    let manifest = Manifest::parse(&program.manifest)?;
    packages.check_version(&manifest, &session.console)?;

    let mut files = Vec::new();
    if takes_files && packages.has_files() {
        let name = format!("{}@{}", program.name, program.version);
        check_takes_files(&name, program.rewriter)?;
        let (engine, console) = (engine.clone(), session.console.clone());
        let module = client.cached_module(program.module_sha256, engine.cache());
        let module = module.await?;
        let adding = spawn_blocking(move || packages.files(&module, &engine, &console));
        files = adding
            .await
            .context("preparing the packages has panicked")??;
    }
    Ok(PreparedPython {
        program,
        files,
        chunks: KnownChunks::default(),
    })
}

/// Makes the program ready to load the function on this machine.
pub(super) async fn compile(
    session: &Session,
    program: &ProgramView,
    engine: &EngineArgs,
) -> Result<(Engine, CompiledProgram)> {
    let fetching = session
        .client
        .cached_module(program.module_sha256, engine.cache());
    let module = Box::pin(fetching).await?;

    let engine = engine.clone();
    let compiling = spawn_blocking(move || {
        let engine = engine.for_trial()?;
        let compiled = engine.compile(&module)?;
        Ok((engine, compiled))
    });
    compiling.await.context("compiling has panicked")?
}

/// Publishes it ad hoc, which leaves the set's own name to the operator.
async fn publish_once(set: &PackageSet, module: Vec<u8>, session: &Session) -> Result<ProgramView> {
    let client = &session.client;
    if let Some(key) = client.submitter_key() {
        let hashes = (Digest::of(&module), Digest::of(set.manifest()?.as_bytes()));
        match client.program(&ad_hoc_name(hashes.0, hashes.1, key)).await {
            Ok(known) if (known.original_sha256, known.manifest_sha256) == hashes => {
                return Ok(known);
            }
            Err(error) if error.code() != Some(ProblemCode::NotFound) => return Err(error.into()),
            _ => {}
        }
    }
    let size = crate::print::size(module.len() as u64);
    let name = set.name();
    session.console.report(
        Code::State,
        &format!("Publishing {name} ({size}), once on this server…"),
    );
    let rewriting = spawn_blocking(move || LocalProgram::new(module, None));
    let program = rewriting.await.context("rewriting has panicked")??;
    Ok(publish(&program, client, true).await?)
}
