//! The guest process itself: runs the guests of one program, or compiles it for other processes.
//!
//! One thread reads requests from the channel, so that `Stop` and file data arrive during a
//! run. The main thread handles `Compile`, `Load` and `Run` in order, and reports the result of
//! each. Between runs the process keeps its program, and the last common file and files. It
//! exits as soon as the channel closes or a request cannot be read, even during a run. Nothing needs
//! cleaning up: the parent reports that it was unable to finish the run, and uses another process
//! next time.

use super::channel::{GuestEnd, inherited_code, inherited_end};
use super::chunk_cache::cached_files;
use super::messages::{
    Form, Kept, LoadRequest, Purpose, Report, Request, read_bytes, receive, send,
};
use crate::jit::{self, Jit};
use crate::{Code, CompiledProgram, Engine, RunEnd, RunSpec, confinement, interpreter};
use platform::files::FileExt as _;
use rayon_core::ThreadPool;
use shared::guest::files::{ChunkReader, FileList, Unreadable};
use shared::volunteer::protocol::UnableReason;
use std::fs::File;
use std::io::{self, Read as _, Write as _};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::thread::Builder;
use std::time::Duration;

/// A request with all that belongs to it.
enum Work {
    Compile(Vec<u8>),
    Load(LoadRequest, Vec<u8>),
    Run(RunSpec),
}

/// Chunks that the process at the other end of the channel reads for this one.
#[derive(Debug)]
struct RemoteChunks {
    channel: Arc<GuestEnd>,
    answers: Mutex<Receiver<Option<Vec<u8>>>>,
}

/// Main function of a guest process. It confines the process and then does what the process that
/// started it requests, over the channel that it has inherited. It ends when that is closed. The
/// process must have no other thread, because confinement does not cover threads that exist
/// already.
pub fn serve_requests() -> io::Result<()> {
    let ((channel, threads, requests, code_file), sandbox) = confinement::enter(|| {
        let channel = Arc::new(inherited_end()?);
        let threads = match receive::<Purpose>(&mut &*channel)? {
            Purpose::Run => None,
            Purpose::Compile { threads } => jit::start_threads(threads)?,
        };
        let requests = start_thread(Arc::clone(&channel))?;
        let code = inherited_code()?;
        Ok((channel, threads, requests, [code.try_clone()?, code]))
    })?;
    // Only this thread sends reports.
    send(&mut &*channel, &Report::Ready(sandbox))?;
    let (mut program, mut code_file) = (None, Some(code_file));
    for work in requests {
        match work {
            Work::Compile(module) => compile(&channel, &module, threads.as_ref())?,
            Work::Load(request, bytes) => {
                if request.is_memory_limited {
                    confinement::limit_memory()?;
                }
                let report = match load(request.form, &bytes, code_file.take(), &channel) {
                    Ok(code) => {
                        let runnable = Arc::new(request.runnable);
                        program = Some(CompiledProgram { runnable, code });
                        Report::Loaded
                    }
                    Err(why) => Report::Refused(why),
                };
                send(&mut &*channel, &report)?;
            }
            Work::Run(spec) => run(&channel, program.as_ref(), spec)?,
        }
    }
    Ok(())
}

/// Starts the thread that reads requests.
fn start_thread(channel: Arc<GuestEnd>) -> io::Result<Receiver<Work>> {
    let (work, requests) = sync_channel(1);
    let thread = Builder::new().name("guest requests".to_owned());
    thread.spawn(move || {
        let _ = pass_on(&channel, &work);
        // Also in the middle of a run: the process that wanted it has ended.
        std::process::exit(0);
    })?;
    Ok(requests)
}

/// Passes on requests until there can be no more.
fn pass_on(channel: &Arc<GuestEnd>, work: &SyncSender<Work>) -> io::Result<()> {
    let (answer, answers) = sync_channel(1);
    let chunks: Arc<dyn ChunkReader> = Arc::new(RemoteChunks {
        channel: Arc::clone(channel),
        answers: Mutex::new(answers),
    });
    let cache = Arc::default();
    let channel = &mut &**channel;
    let (mut common, mut file_list) = (None, None);
    // The stop flag of the newest run.
    let mut stop = Arc::<AtomicBool>::default();
    loop {
        let next = match receive::<Request>(channel)? {
            Request::Stop => {
                stop.store(true, Ordering::Relaxed);
                continue;
            }
            Request::Data(len) => {
                let mut data = len.map(|len| vec![0; len as usize]);
                channel.read_exact(data.as_deref_mut().unwrap_or_default())?;
                answer.send(data).map_err(io::Error::other)?;
                continue;
            }
            Request::Compile { module_bytes } => Work::Compile(read_bytes(channel, module_bytes)?),
            Request::Load(request) => {
                let bytes = read_bytes(channel, request.bytes)?;
                Work::Load(request, bytes)
            }
            Request::Run(request) => {
                common = match request.common {
                    Kept::None => None,
                    Kept::Same => common,
                    Kept::New(len) => Some(Arc::<[u8]>::from(read_bytes(channel, len)?)),
                };
                file_list = match request.file_list {
                    Kept::None => None,
                    Kept::Same => file_list,
                    Kept::New(len) => {
                        let list = FileList::decode(&read_bytes(channel, len)?);
                        Some(Arc::new(list.map_err(io::Error::other)?))
                    }
                };
                stop = Arc::default();
                Work::Run(RunSpec {
                    job: None,
                    argv: request.argv,
                    stdin: read_bytes(channel, request.stdin_bytes)?.into(),
                    common: common.clone(),
                    files: cached_files(&cache, file_list.clone(), &chunks),
                    seed: request.seed,
                    random_task: request.random_task,
                    fuel: request.fuel,
                    memory_pages: request.memory_pages,
                    output_limit: request.output_limit,
                    wall: request.wall,
                    compiler_wait: Duration::ZERO,
                    stop: Arc::clone(&stop),
                    suspend: Arc::default(),
                })
            }
        };
        if work.send(next).is_err() {
            return Ok(());
        }
    }
}

impl ChunkReader for RemoteChunks {
    fn read(&self, chunk: usize, offset: u32, into: &mut [u8]) -> Result<(), Unreadable> {
        let answers = self.answers.lock().map_err(|_| Unreadable)?;
        let len = into.len().try_into().map_err(|_| Unreadable)?;
        let report = Report::Read { chunk, offset, len };
        send(&mut &*self.channel, &report).map_err(|_| Unreadable)?;
        into.copy_from_slice(&answers.recv().ok().flatten().ok_or(Unreadable)?);
        Ok(())
    }
}

fn compile(mut channel: &GuestEnd, module: &[u8], threads: Option<&ThreadPool>) -> io::Result<()> {
    confinement::limit_memory()?;
    match Jit::get().and_then(|jit| jit.precompile(module, threads)) {
        Ok(code) => {
            let code_bytes = code.len() as u64;
            send(&mut channel, &Report::Compiled { code_bytes })?;
            channel.write_all(&code)
        }
        Err(why) => send(&mut channel, &Report::Refused(why)),
    }
}

fn load(
    form: Form,
    bytes: &[u8],
    code_file: Option<[File; 2]>,
    channel: &Arc<GuestEnd>,
) -> Result<Code, String> {
    match form {
        Form::Module => {
            let channel = Arc::clone(channel);
            let counter = Arc::new(move |time| {
                // If the channel is closed, the other thread ends this process.
                let _ = send(&mut &*channel, &Report::Spent(time));
            });
            interpreter::Program::new(bytes, Some(counter)).map(Code::Interpreted)
        }
        Form::Code => load_code(bytes, None).map(Code::Compiled),
        Form::CodeFile => load_code(bytes, code_file).map(Code::Compiled),
    }
}

/// Loads machine code from a file, of which there are two handles, or else from `bytes`.
#[expect(unsafe_code, reason = "wasmtime cannot check machine code")]
fn load_code(bytes: &[u8], file: Option<[File; 2]>) -> Result<jit::Program, String> {
    let jit = Jit::get()?;
    // SAFETY: bytes and file come from the process that started this one. It passes on what
    // `GuestProcess::compile` has got from a process that never ran a guest. A file of the cache
    // has passed its checksum, only this user can write it, and the cache never changes a file.
    unsafe {
        let Some([mapped, copied]) = file else {
            return jit.load(bytes);
        };
        // A file system that is mounted with `noexec` refuses to map code (mmap(2)). So does
        // Windows, where the file is open for reading only (`CreateFileMappingW`).
        jit.map(mapped)
            .or_else(|why| jit.load(&read_all(&copied).ok_or(why)?))
    }
}

/// Does not use the file's position, which other processes share.
fn read_all(file: &File) -> Option<Vec<u8>> {
    let mut bytes = vec![0; file.metadata().ok()?.len().try_into().ok()?];
    file.read_exact_at(&mut bytes, 0).ok()?;
    Some(bytes)
}

fn run(mut channel: &GuestEnd, program: Option<&CompiledProgram>, spec: RunSpec) -> io::Result<()> {
    let end = match program {
        Some(program) => Engine::new().run(program, spec),
        None => RunEnd::Unable(UnableReason::Engine),
    };
    if program.is_some_and(CompiledProgram::has_too_many_side_modules) {
        send(&mut channel, &Report::Full)?;
    }

    match end {
        RunEnd::Finished {
            outcome,
            output,
            stderr_tail,
            lost_files,
            trace,
        } => {
            let report = Report::Finished {
                outcome,
                stderr_tail,
                lost_files,
                trace,
                output_bytes: output.len() as u64,
            };
            send(&mut channel, &report)?;
            channel.write_all(&output)
        }
        RunEnd::Unable(reason) => send(&mut channel, &Report::Unable(reason)),
    }
}
