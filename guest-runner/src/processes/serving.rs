//! The guest process itself: runs the guests of one program, or compiles it for other processes.

use super::messages::{CommonFile, Report, Request, read_bytes, receive, send};
use crate::jit::LazyJit;
use crate::threads::Threads;
use crate::tiers::Tiers;
use crate::{
    Code, CompiledProgram, Engine, EngineChoice, GuestError, Interruption, RunEnd, RunSpec,
    confinement, interpreter,
};
use shared::guest::rewrite::RunnableModule;
use shared::volunteer::protocol::UnableReason;
use std::io::{self, Write as _};
use std::os::fd::AsFd as _;
use std::os::unix::net::UnixStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::Builder;

/// A request with all that belongs to it.
enum Work {
    Compile(Vec<u8>),
    Load {
        choice: EngineChoice,
        is_memory_limited: bool,
        module: Vec<u8>,
    },
    Run(RunSpec),
}

/// Main function of a guest process. It confines the process and then does what the process that
/// started it requests, over the socket that is its stdin. It ends when that socket is closed. The
/// process must have no other thread, because confinement does not cover threads that exist
/// already.
pub fn serve_requests() -> io::Result<()> {
    // This engine never asks for a thread: it has no epochs, and compiles nothing beside a run.
    let engine = Engine {
        jit: Arc::new(LazyJit::new(Threads::OnDemand, Interruption::Kill)),
        ..Engine::new()
    };
    let (started, sandbox) = confinement::enter(|| start_thread(&engine.jit))?;
    let (mut channel, requests, tiers) = started;
    send(&mut channel, &Report::Ready(sandbox))?;
    let mut program = None;
    for work in requests {
        match work {
            Work::Compile(module) => compile(&mut channel, &engine.jit, &module)?,
            Work::Load {
                choice,
                is_memory_limited,
                module,
            } => {
                if is_memory_limited {
                    confinement::limit_memory()?;
                }
                let report = match load(choice, &module, &tiers, &engine.jit) {
                    Ok(compiled) => {
                        program = Some(compiled);
                        Report::Loaded
                    }
                    Err(GuestError::Engine(why)) => Report::Refused(why),
                    Err(error) => Report::Refused(error.to_string()),
                };
                send(&mut channel, &report)?;
            }
            Work::Run(spec) => run(&mut channel, &engine, program.as_ref(), spec)?,
        }
    }
    Ok(())
}

/// Starts the thread that reads requests. Machine code among them goes to the returned tiers.
fn start_thread(jit: &Arc<LazyJit>) -> io::Result<(UnixStream, Receiver<Work>, Arc<Tiers>)> {
    let channel = UnixStream::from(io::stdin().as_fd().try_clone_to_owned()?);
    let (mut receiving, mut asking) = (channel.try_clone()?, channel.try_clone()?);
    // The thread of the run calls this, and it sends all other reports too.
    let ask = move |_: &Arc<Tiers>| {
        // If the channel is closed, the other thread ends this process.
        let _ = send(&mut asking, &Report::WantsCode);
    };
    let tiers = Arc::new(Tiers::compiled_by(Arc::clone(jit), Box::new(ask)));
    let (work, requests) = sync_channel(1);
    let (jit, supplied) = (Arc::clone(jit), Arc::clone(&tiers));
    let thread = Builder::new().name("guest orders".to_owned());
    thread.spawn(move || {
        let _ = pass_on(&mut receiving, &work, &jit, &supplied);
        // Also in the middle of a run: the process that wanted it has ended.
        std::process::exit(0);
    })?;
    Ok((channel, requests, tiers))
}

/// Passes on requests until there can be no more.
fn pass_on(
    channel: &mut UnixStream,
    work: &SyncSender<Work>,
    jit: &LazyJit,
    tiers: &Tiers,
) -> io::Result<()> {
    let mut common: Option<Arc<[u8]>> = None;
    // The stop flag of the newest run.
    let mut stop = Arc::<AtomicBool>::default();
    loop {
        let next = match receive::<Request>(channel)? {
            Request::Stop => {
                stop.store(true, Ordering::Relaxed);
                continue;
            }
            Request::UseCode { code_bytes } => {
                let code = read_bytes(channel, code_bytes)?;
                // SAFETY: only the process that started this one writes to the channel. It passes
                // on what `GuestProcess::compile` has got from a process that never ran a guest.
                #[expect(unsafe_code, reason = "wasmtime cannot check machine code")]
                let loaded = unsafe { jit.load(&code) };
                tiers.supply(loaded);
                continue;
            }
            Request::Compile { module_bytes } => Work::Compile(read_bytes(channel, module_bytes)?),
            Request::Load {
                choice,
                is_memory_limited,
                module_bytes,
            } => Work::Load {
                choice,
                is_memory_limited,
                module: read_bytes(channel, module_bytes)?,
            },
            Request::Run(request) => {
                match request.common {
                    CommonFile::None => common = None,
                    CommonFile::Same => {}
                    CommonFile::New(len) => common = Some(read_bytes(channel, len)?.into()),
                }
                stop = Arc::default();
                Work::Run(RunSpec {
                    argv: request.argv,
                    stdin: read_bytes(channel, request.stdin_bytes)?.into(),
                    common: common.clone(),
                    seed: request.seed,
                    random_task: request.random_task,
                    fuel: request.fuel,
                    memory_pages: request.memory_pages,
                    output_limit: request.output_limit,
                    wall: request.wall,
                    stop: Arc::clone(&stop),
                })
            }
        };
        if work.send(next).is_err() {
            return Ok(());
        }
    }
}

fn compile(channel: &mut UnixStream, jit: &LazyJit, module: &[u8]) -> io::Result<()> {
    confinement::limit_memory()?;
    match jit.precompile(module) {
        Ok(code) => {
            let code_bytes = code.len() as u64;
            send(channel, &Report::Compiled { code_bytes })?;
            channel.write_all(&code)
        }
        Err(why) => send(channel, &Report::Refused(why)),
    }
}

fn load(
    choice: EngineChoice,
    module: &[u8],
    tiers: &Arc<Tiers>,
    jit: &LazyJit,
) -> Result<CompiledProgram, GuestError> {
    let runnable = Arc::new(RunnableModule::read(module)?);
    let code = match choice {
        EngineChoice::Auto => {
            let program = interpreter::Program::new(module, Some(Arc::clone(tiers)))?;
            Code::Tiered(program, Arc::clone(tiers))
        }
        EngineChoice::Interpreter => Code::Interpreted(interpreter::Program::new(module, None)?),
        // The machine code has come before the module.
        EngineChoice::Jit => Code::Compiled(tiers.compiled().ok_or_else(|| {
            let why = jit.take_problem().unwrap_or("its machine code is missing");
            GuestError::Engine(why.to_owned())
        })?),
    };
    Ok(CompiledProgram { runnable, code })
}

fn run(
    channel: &mut UnixStream,
    engine: &Engine,
    program: Option<&CompiledProgram>,
    spec: RunSpec,
) -> io::Result<()> {
    let end = match program {
        Some(program) => engine.run(program, spec),
        None => RunEnd::Unable(UnableReason::Engine),
    };
    if let Some(why) = engine.jit.take_problem() {
        send(channel, &Report::Interpreted(why.to_owned()))?;
    }
    match end {
        RunEnd::Finished {
            outcome,
            output,
            stderr_tail,
        } => {
            let report = Report::Finished {
                outcome,
                stderr_tail,
                output_bytes: output.len() as u64,
            };
            send(channel, &report)?;
            channel.write_all(&output)
        }
        RunEnd::Unable(reason) => send(channel, &Report::Unable(reason)),
    }
}
