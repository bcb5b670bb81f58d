//! Lets the user's pip or uv resolve and install packages, and keeps the files that can run on
//! volunteers. Their settings, such as a private index, apply.

use super::bytecode::{FileStream, files_below};
use super::interpreter;
use super::numpy::VERSION as NUMPY;
use crate::failure::usage;
use anyhow::{Context as _, Result};
use rawzip::ZipArchiveWriter;
use shared::program::wheel::is_pure;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use url::Url;

/// Files of a `.dist-info` folder that tell how and where a package was installed.
const OF_THIS_INSTALLATION: [&str; 7] = [
    "INSTALLER",
    "RECORD",
    "REQUESTED",
    "WHEEL",
    "direct_url.json",
    "uv_build.json",
    "uv_cache.json",
];

#[derive(Debug, Clone, Copy)]
enum Installer {
    Pip,
    Uv,
}

/// An installed package (PyPA, "Recording installed projects").
#[derive(Debug)]
struct Distribution {
    name: String,
    version: String,
    is_pure: bool,
    /// By their paths below the folder of the installation.
    files: BTreeMap<String, PathBuf>,
}

/// Installs below the empty folder `scratch`. `wanted` are arguments of `pip install`.
pub(super) fn install(wanted: &[OsString], scratch: &Path) -> Result<FileStream> {
    let installer = Installer::find()?;
    let wanted = [&["--constraint".into(), pin_numpy(scratch)?.into()], wanted].concat();
    let all = installer.install(&wanted, &scratch.join("all"), false);
    let (mut files, mut native) = (BTreeMap::new(), Vec::new());
    for mut package in all? {
        if !package.is_pure {
            // Some packages have a second wheel without their native code.
            let pinned = format!("{}=={}", package.name, package.version);
            let pure = installer.install(&[(&pinned).into()], &scratch.join(&pinned), true);
            match pure.ok().and_then(|mut one| one.pop()) {
                Some(pure) if pure.is_pure => package = pure,
                _ => native.push(format!("{} {}", package.name, package.version)),
            }
        }
        files.append(&mut package.files);
    }
    if !native.is_empty() {
        return Err(usage(format!(
            "volunteers cannot run the native code of {}. Functions can import numpy, and packages \
             in pure Python. Some packages, such as PyYAML and MarkupSafe (for Jinja2), also work \
             without their native code: install them with pip install --target, into the folder of \
             the function, and leave out --with",
            native.join(", ")
        )));
    }
    let mut stream = FileStream::default();
    for (name, path) in files.iter().filter(|(name, _)| is_needed(name)) {
        stream.push(name, &fs::read(path)?);
    }
    Ok(stream)
}

/// Whether the stream of [`install`] has numpy.
pub(super) fn has_numpy(installed: &FileStream) -> bool {
    let metadata = format!("numpy-{NUMPY}.dist-info/METADATA");
    installed.files().any(|(name, _)| name == metadata)
}

/// The program `python-numpy` has numpy inside. Returns a file of constraints that makes the
/// installer take a wheel of that version with nothing but metadata (PEP 427).
fn pin_numpy(scratch: &Path) -> Result<PathBuf> {
    let wheel = std::path::absolute(scratch.join(format!("numpy-{NUMPY}-py3-none-any.whl")))?;
    let folder = format!("numpy-{NUMPY}.dist-info");
    let mut archive = ZipArchiveWriter::new(fs::File::create(&wheel)?);
    for (name, text) in [
        (
            "METADATA",
            format!("Metadata-Version: 2.1\nName: numpy\nVersion: {NUMPY}\n"),
        ),
        (
            "WHEEL",
            "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n".to_owned(),
        ),
        (
            "RECORD",
            format!("{folder}/METADATA,,\n{folder}/WHEEL,,\n{folder}/RECORD,,\n"),
        ),
    ] {
        let (mut entry, config) = archive.new_file(format!("{folder}/{name}")).start()?;
        let mut writer = config.wrap(&mut entry);
        writer.write_all(text.as_bytes())?;
        let (_, descriptor) = writer.finish()?;
        entry.finish(descriptor)?;
    }
    archive.finish()?;
    let url = Url::from_file_path(&wheel)
        .ok()
        .context("cannot convert the path of a wheel to a URL")?;
    let constraints = scratch.join("constraints.txt");
    fs::write(&constraints, format!("numpy @ {url}\n"))?;
    Ok(constraints)
}

/// Leaves out commands, tests, type stubs, and what differs between installations.
fn is_needed(path: &str) -> bool {
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let is_of_installation = folder.ends_with(".dist-info") && OF_THIS_INSTALLATION.contains(&name);
    let ending = Path::new(name).extension().unwrap_or_default();
    let is_unused = |part| ["tests", "__pycache__"].contains(&part);
    !(is_of_installation
        || ending == "pyi"
        || folder == "bin"
        || folder.split('/').any(is_unused)
        || path.contains('\n'))
}

impl Installer {
    fn find() -> Result<Self> {
        let works = |installer: &Self| {
            let said = installer.command().arg("--help").output();
            said.is_ok_and(|said| said.status.success())
        };
        let found = [Self::Pip, Self::Uv].into_iter().find(works);
        found.context("packages need pip or uv: install one (Debian: apt-get install python3-pip)")
    }

    fn command(self) -> Command {
        match self {
            Self::Pip => interpreter::with_module("pip"),
            Self::Uv => {
                let mut uv = Command::new("uv");
                uv.arg("pip").stdin(Stdio::null());
                uv
            }
        }
    }

    /// With `only_pure` it takes neither native wheels nor dependencies.
    fn install(
        self,
        wanted: &[OsString],
        folder: &Path,
        only_pure: bool,
    ) -> Result<Vec<Distribution>> {
        // The flags are those of `pip install --help` and `uv pip install --help`.
        let flags = match (self, only_pure) {
            (Self::Pip, false) => "--no-compile --no-user --disable-pip-version-check",
            (Self::Pip, true) => {
                "--no-compile --no-user --no-deps --only-binary=:all: --platform=any --python-version=3.13"
            }
            (Self::Uv, false) => "--python-version=3.13",
            (Self::Uv, true) => {
                "--no-deps --only-binary=:all: --python-platform=wasm32-pyodide2024 --python-version=3.13"
            }
        };
        let mut command = self.command();
        command.args(["install", "--quiet", "--target"]).arg(folder);
        if matches!(self, Self::Uv) {
            // Otherwise uv runs the Python of a `.venv` in the working directory or above it.
            let python = interpreter::path().map(|path| format!("--python={path}"));
            command.arg(python.as_deref().unwrap_or("--system"));
        }
        let ran = command.args(flags.split(' ')).args(wanted).output();
        let ran = ran.context("cannot start the installer of packages")?;
        if !ran.status.success() {
            let said = String::from_utf8_lossy(&ran.stderr);
            return Err(usage(format!(
                "the packages cannot be installed:\n{}",
                said.trim()
            )));
        }
        fs::create_dir_all(folder)?;
        Distribution::all_in(folder)
    }
}

impl Distribution {
    fn all_in(folder: &Path) -> Result<Vec<Self>> {
        let mut files = BTreeMap::from_iter(files_below(folder)?);
        let records = files
            .keys()
            .filter_map(|path| path.strip_suffix(".dist-info/RECORD"));
        let stems: Vec<String> = records
            .filter(|stem| !stem.contains('/'))
            .map(str::to_owned)
            .collect();
        let read = |stem: &String| -> Result<Self> {
            let text = |name| fs::read_to_string(folder.join(format!("{stem}.dist-info/{name}")));
            let (wheel, record) = (text("WHEEL")?, text("RECORD")?);
            let mut tags = wheel.lines().filter_map(|line| line.strip_prefix("Tag:"));
            // A row is PATH,HASH,SIZE. A path with a comma is in quotes.
            let paths = record.lines().filter_map(|row| row.rsplitn(3, ',').nth(2));
            let (name, version) = stem.rsplit_once('-').unwrap_or((stem, ""));
            Ok(Self {
                name: name.to_owned(),
                version: version.to_owned(),
                is_pure: tags.any(|tag| is_pure(tag.trim())),
                files: paths
                    .filter_map(|path| files.remove_entry(path.trim_matches('"')))
                    .collect(),
            })
        };
        stems.iter().map(read).collect()
    }
}
