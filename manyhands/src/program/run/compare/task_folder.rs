//! Gives a native tool what a task sees: its files in a folder, its arguments and its stdin.

use anyhow::{Context as _, Result, ensure};
use guest_runner::RunSpec;
use shared::guest::files::{COMMON_PATH, JobFiles, OUTPUT_FOLDER, TEMPORARY_FOLDER, TaskLabel};
use shared::guest::wasi::{Errno, Fuel, Stdin, Wasi, WasiConfig, WasiFunction, WasiResult};
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

/// A task whose files are written.
#[derive(Debug)]
pub(super) struct TaskFolder {
    /// `argv[0]`.
    #[cfg_attr(
        not(unix),
        expect(dead_code, reason = "only Unix lets a parent choose it")
    )]
    pub(super) program: String,
    pub(super) args: Vec<String>,
    pub(super) stdin: Vec<u8>,
    /// Absolute paths in the arguments that were made relative.
    pub(super) moved_paths: Vec<String>,
}

impl TaskFolder {
    /// Creates `root`, which stands for the task's `/` (GUEST.md section 1, "Jobs with files").
    pub(super) fn write(spec: &RunSpec, root: &Path) -> Result<Self> {
        fs::create_dir_all(root.join(TEMPORARY_FOLDER))?;
        let mut stdin = spec.stdin.pieces().collect::<Vec<_>>().concat();
        let mut args = arguments(spec)?;
        let input_path = args.pop().unwrap_or_default();
        if let Some(files) = &spec.files {
            if files.list.labelled_inputs()
                && let Ok((_, data)) = TaskLabel::split(&stdin)
            {
                stdin = data.to_vec();
            }
            write_job_files(files, root)?;
            fs::write(with_folders(root, &input_path)?, &stdin)?;
            with_folders(&root.join(OUTPUT_FOLDER), &input_path)?;
        } else if let Some(common) = &spec.common {
            fs::write(root.join(COMMON_PATH), common)?;
        }
        let program = args.remove(0);
        let moved = args.iter_mut().filter_map(|arg| make_relative(arg, root));
        Ok(Self {
            moved_paths: moved.collect(),
            program,
            args,
            stdin,
        })
    }
}

/// The arguments with their braces replaced, and after them the path of the input file. They come
/// from the host of guests, so that its rules exist only once.
fn arguments(spec: &RunSpec) -> Result<Vec<String>> {
    let mut argv = spec.argv.clone();
    argv.push(b"{}".to_vec());
    let count = argv.len();
    let mut wasi = Wasi::new(WasiConfig {
        argv,
        stdin: Stdin::clone(&spec.stdin),
        common: None,
        files: spec.files.clone(),
        memory_pages: spec.memory_pages,
        seed: spec.seed.0,
        random_task: spec.random_task,
        output_limit: spec.output_limit,
        side_table: None,
    });
    let mut call = |function, memory: &mut Vec<u8>, second: usize| {
        let result = wasi.call(memory, &mut Fuel(i64::MAX), function, &[0, second as u64]);
        let is_done = result == WasiResult::Errno(Errno::Success);
        ensure!(is_done, "the arguments are too long");
        Ok(())
    };
    // The number of arguments, then the size of their texts.
    let mut sizes = vec![0; 8];
    call(WasiFunction::ArgsSizesGet, &mut sizes, 4)?;
    let text_bytes = sizes.last_chunk().copied().map_or(0, u32::from_le_bytes);
    // A pointer for each argument, then the texts, which end with NUL.
    let mut memory = vec![0; 4 * count + text_bytes as usize];
    call(WasiFunction::ArgsGet, &mut memory, 4 * count)?;
    let texts = String::from_utf8(memory.split_off(4 * count))?;
    Ok(texts.split_terminator('\0').map(str::to_owned).collect())
}

fn write_job_files(files: &JobFiles, root: &Path) -> Result<()> {
    // The files, joined, are the chunks, joined.
    let mut chunks = files.list.chunks().iter().enumerate();
    let mut chunk = io::Cursor::new(Vec::new());
    for entry in files.list.files() {
        let mut file = File::create(with_folders(root, &entry.path)?)?;
        let mut left = entry.len;
        loop {
            left -= io::copy(&mut chunk.by_ref().take(left), &mut file)?;
            if left == 0 {
                break;
            }
            let (index, next) = chunks.next().context("the list of files lacks a chunk")?;
            let mut bytes = vec![0; next.len as usize];
            files.chunks.read(index, 0, &mut bytes)?;
            chunk = io::Cursor::new(bytes);
        }
    }
    Ok(())
}

/// Joins the paths, and creates the folders that the file is in.
fn with_folders(root: &Path, path: &str) -> io::Result<PathBuf> {
    let path = root.join(path);
    fs::create_dir_all(path.parent().unwrap_or(root))?;
    Ok(path)
}

/// Puts a `.` before an absolute path that means a file of the task, such as `/common` or
/// `--log=/out/log`, and returns that path. The native tool would look for it outside `root`. Other
/// paths stay, because `--files /data/db` is at that path for both.
fn make_relative(arg: &mut String, root: &Path) -> Option<String> {
    let start = if arg.starts_with('/') {
        0
    } else {
        arg.find("=/")? + 1
    };
    let path = arg.get(start..)?.to_owned();
    let inside = path.trim_start_matches('/');
    let first = inside.split('/').next().filter(|name| !name.is_empty())?;
    let is_special = [COMMON_PATH, OUTPUT_FOLDER, TEMPORARY_FOLDER].contains(&first);
    let is_only_inside = root.join(inside).exists() && !Path::new(&path).exists();
    let is_moved = is_only_inside || (is_special && root.join(first).exists());
    is_moved.then(|| {
        arg.insert(start, '.');
        path
    })
}
