//! Gets Pyodide and wheels: from the cache, the places of `--wheels`, the user's package managers,
//! or Pyodide's makers. Every file is checked against its hash.

use super::bytecode::FileStream;
use super::installations::Installations;
use super::installer::{self, Distribution};
use super::lock::Lock;
use super::package_files::{self, Files, unzip};
use super::release::{IndexWheel, Release, ReleaseFile, TZDATA};
use anyhow::{Context as _, Result, bail, ensure};
use flate2::read::GzDecoder;
use guest_runner::ProcessSettings;
use platform::private_file;
use shared::ids::Digest;
use std::fs;
use std::io::{self, IsTerminal as _, Read as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use tempfile::TempDir;
use terminal::console::Console;
use terminal::failure::{in_words, unreadable, usage};

/// The server of Pyodide's makers, as `pyodide.mjs` names it.
const MAKERS: &str = "https://cdn.jsdelivr.net/pyodide";

/// A package that is linked into a program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Wheel {
    /// Normalised (PEP 503).
    pub(crate) name: String,
    pub(crate) version: String,
    pub(crate) file_name: String,
    pub(crate) sha256: Digest,
    /// Whether it is a `.zip` of shared libraries.
    pub(crate) is_library: bool,
    /// Its top-level modules.
    pub(crate) imports: Vec<String>,
    pub(super) origin: Origin,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    /// The lock file lists it.
    Makers,
    /// The user's index has it, and we have pinned its hash.
    Index,
    /// The installer has chosen it. Its hash is that of its files, which the cache has.
    Installed,
}

/// CPython as Pyodide's makers have built it.
#[derive(Debug)]
pub(crate) struct Interpreter {
    pub(crate) module: Vec<u8>,
    /// The sources of the standard library, sorted.
    pub(crate) library: FileStream,
}

/// Where the parts of programs come from.
#[derive(Debug, Clone)]
pub struct Sources {
    cache: PathBuf,
    folders: Vec<PathBuf>,
    urls: Vec<String>,
    pub(super) engine: ProcessSettings,
    pub(super) console: Console,
    pub(super) installations: Arc<Installations>,
}

impl Wheel {
    pub(super) fn from_index(wheel: &IndexWheel) -> Result<Self> {
        let module = wheel.name.replace('-', "_");
        Ok(Self {
            name: wheel.name.to_owned(),
            version: wheel.version.to_owned(),
            file_name: format!("{module}-{}-{}.whl", wheel.version, wheel.tag),
            sha256: wheel.sha256.parse()?,
            is_library: false,
            imports: vec![module],
            origin: Origin::Index,
        })
    }

    pub(super) fn is_native(&self) -> bool {
        self.file_name.ends_with("wasm32.whl")
    }
}

impl Sources {
    /// `places` are folders and URLs. They replace the makers' server.
    pub fn new(
        engine: ProcessSettings,
        mut places: Vec<String>,
        console: &Console,
    ) -> Result<Self> {
        let cache = engine
            .cache
            .clone()
            .ok_or_else(|| usage("this user has no home directory: give --cache DIR"))?;
        // An empty `MANYHANDS_WHEELS` counts as unset.
        places.retain(|place| !place.is_empty());
        let is_url = |place: &String| place.starts_with("http://") || place.starts_with("https://");
        let (urls, folders): (Vec<_>, Vec<_>) = places.into_iter().partition(is_url);
        let folders: Vec<PathBuf> = folders.into_iter().map(PathBuf::from).collect();
        for folder in &folders {
            fs::read_dir(folder).map_err(|error| unreadable(folder, &error))?;
        }
        Ok(Self {
            cache,
            folders,
            urls,
            engine,
            console: console.clone(),
            installations: Arc::default(),
        })
    }

    pub(crate) fn cache(&self) -> &Path {
        &self.cache
    }

    pub(crate) fn interpreter(&self, release: Release) -> Result<Interpreter> {
        let module = self.release_file(release, release.module())?;
        let library = unzip(&self.release_file(release, release.library())?)?;
        let library = package_files::all(&library);
        Ok(Interpreter { module, library })
    }

    /// What every program of this release has beside the interpreter, sorted by name.
    pub(crate) fn base_wheels(&self, release: Release) -> Result<Vec<Wheel>> {
        let sqlite = match release {
            Release::Python314 => None,
            Release::Python312 => self.lock(release)?.wheel("sqlite3")?,
        };
        Ok(sqlite
            .into_iter()
            .chain([Wheel::from_index(&TZDATA)?])
            .collect())
    }

    /// The files that tasks need, by their paths below `site-packages`, sorted.
    pub(crate) fn unpack(&self, release: Release, wheel: &Wheel) -> Result<FileStream> {
        let (name, sha256) = (&wheel.file_name, wheel.sha256);
        let installed = FileStream::read(&self.installed_path(sha256));
        let files = match (installed, wheel.origin) {
            (Some(installed), _) => installed.files().collect(),
            (None, Origin::Installed) => bail!("{name} was removed from the cache: try again"),
            (None, origin) => match self.find(name, sha256)? {
                Some(zip) => unzip(&zip)?,
                None if origin == Origin::Index => self.ask_installer(release, wheel)?,
                None => unzip(&self.ask_makers(release, name, sha256)?)?,
            },
        };
        Ok(package_files::needed(&files))
    }

    pub(super) fn lock(&self, release: Release) -> Result<Lock> {
        let json = self.release_file(release, release.lock_file())?;
        Ok(serde_json::from_slice(&json)?)
    }

    /// Keeps an installed package, so that [`Self::unpack`] finds it.
    pub(super) fn keep(&self, package: &Distribution) -> Result<Wheel> {
        let files = package_files::needed(&package.files);
        files.write(&self.installed_path(files.digest()))?;
        let stem = package.name.replace('-', "_");
        Ok(Wheel {
            name: package.name.clone(),
            version: package.version.clone(),
            file_name: format!("{stem}-{}-{}.whl", package.version, package.tag),
            sha256: files.digest(),
            is_library: false,
            imports: package_files::top_level_modules(&package.files),
            origin: Origin::Installed,
        })
    }

    /// An empty folder that is removed on drop.
    pub(super) fn scratch(&self) -> Result<TempDir> {
        let folder = std::path::absolute(self.downloads())?;
        let made = private_file::make_folder(&folder).and_then(|()| tempfile::tempdir_in(&folder));
        made.with_context(|| format!("cannot write to {}", folder.display()))
    }

    fn release_file(&self, release: Release, file: ReleaseFile) -> Result<Vec<u8>> {
        let sha256 = file.sha256.parse()?;
        if let Some(bytes) = self.cached(sha256) {
            return Ok(bytes);
        }
        let name = format!("pyodide-{}.tgz", release.pyodide());
        let tarball_sha256 = release.tarball_sha256().parse()?;
        let tarball = match self.find(&name, tarball_sha256)? {
            Some(tarball) => Ok(tarball),
            None => self.ask_npm(release, &name, tarball_sha256),
        };
        match tarball {
            Ok(tarball) => read_from_tarball(&tarball, file.name),
            Err(error) => match self.find(file.name, sha256)? {
                Some(bytes) => Ok(bytes),
                None => self
                    .ask_makers(release, file.name, sha256)
                    .with_context(|| format!("cannot get {name} ({})", in_words(&error))),
            },
        }
    }

    /// Looks in the cache and the places. A file with this name and another hash is an error.
    fn find(&self, name: &str, sha256: Digest) -> Result<Option<Vec<u8>>> {
        for folder in &self.folders {
            if let Some(bytes) = find_in_folder(folder, name, sha256)? {
                return Ok(Some(bytes));
            }
        }
        if let Some(bytes) = self.cached(sha256) {
            return Ok(Some(bytes));
        }
        for url in &self.urls {
            if let Some(bytes) = self.download(url, name, sha256)? {
                return Ok(Some(bytes));
            }
        }
        Ok(None)
    }

    fn ask_makers(&self, release: Release, name: &str, sha256: Digest) -> Result<Vec<u8>> {
        let url = format!("{MAKERS}/v{}/full/", release.pyodide());
        ensure!(
            self.folders.is_empty() && self.urls.is_empty(),
            "no folder or server of --wheels has {name}, which Pyodide publishes at {url}"
        );
        let found = self.download(&url, name, sha256);
        let found =
            found.and_then(|bytes| bytes.with_context(|| format!("{url} does not have it")));
        found.with_context(|| format!("{name} is unavailable (--wheels can name a copy)"))
    }

    fn ask_installer(&self, release: Release, wheel: &Wheel) -> Result<Files> {
        let name = &wheel.file_name;
        self.console.say(&format!("Fetching {name}"));
        let scratch = self.scratch()?;
        let files = installer::install_wheel(wheel, release, scratch.path())
            .with_context(|| format!("{name} is unavailable (--wheels can name a copy)"))?;
        package_files::all(&files).write(&self.installed_path(wheel.sha256))?;
        Ok(files)
    }

    /// The options are those of npm-config(7).
    fn ask_npm(&self, release: Release, name: &str, sha256: Digest) -> Result<Vec<u8>> {
        let (scratch, package) = (self.scratch()?, format!("pyodide@{}", release.pyodide()));
        self.console.say(&format!("Fetching {name}"));
        let mut npm = Command::new(platform::tools::NPM);
        npm.args(["pack", &package, "--ignore-scripts", "--no-update-notifier"]);
        npm.args([
            "--fetch-retries=0",
            "--fetch-timeout=60000",
            "--loglevel=error",
        ]);
        let ran = npm
            .current_dir(scratch.path())
            .stdin(Stdio::null())
            .output();
        let ran = ran.context("cannot start npm")?;
        let said = String::from_utf8_lossy(&ran.stderr);
        let reason = said.lines().next().unwrap_or_default();
        ensure!(
            ran.status.success(),
            "npm pack {package} has failed: {reason}"
        );
        let bytes = fs::read(scratch.path().join(name))?;
        self.check_and_cache(bytes, sha256, &format!("npm's {name}"))
    }

    /// `None` if the server does not have it. curl knows the user's proxy and certificates.
    fn download(&self, folder: &str, name: &str, sha256: Digest) -> Result<Option<Vec<u8>>> {
        let url = format!("{}/{name}", folder.trim_end_matches('/'));
        self.console.say(&format!("Fetching {name}"));
        let scratch = self.scratch()?;
        let path = scratch.path().join("download");
        let mut curl = Command::new("curl");
        curl.args([
            "--fail",
            "--location",
            "--globoff",
            "--connect-timeout",
            "10",
        ]);
        curl.args(["--write-out", "%{http_code}", "--speed-time", "30"]);
        // Pyodide's server may send compressed bytes unasked (issue 4383 of pyodide/pyodide).
        curl.args(["--retry", "3", "--compressed"]);
        curl.args(["--url", &url, "--output"]).arg(&path);
        if io::stderr().is_terminal() {
            curl.arg("--progress-bar").stderr(Stdio::inherit());
        } else {
            // `--no-progress-meter` would need curl 7.67.
            curl.args(["--silent", "--show-error"]);
        }
        let ran = curl
            .stdin(Stdio::null())
            .output()
            .context("cannot start curl")?;
        let mut url = url::Url::parse(&url)?;
        // A token can stand in either place. They fail only for a URL that can have neither.
        let _ = (url.set_username(""), url.set_password(None));
        match ran.status.code() {
            Some(0) => self
                .check_and_cache(fs::read(path)?, sha256, url.as_str())
                .map(Some),
            _ if ran.stdout == b"404" => Ok(None),
            _ => {
                let said = String::from_utf8_lossy(&ran.stderr);
                bail!("cannot fetch {url} {}", said.trim())
            }
        }
    }

    fn check_and_cache(&self, bytes: Vec<u8>, sha256: Digest, place: &str) -> Result<Vec<u8>> {
        check(&bytes, sha256, place)?;
        let path = self.downloads().join(sha256.to_string());
        let written = private_file::replace(&path, &bytes);
        written.with_context(|| format!("cannot write {}", path.display()))?;
        Ok(bytes)
    }

    /// `None` if the file is missing or damaged.
    fn cached(&self, sha256: Digest) -> Option<Vec<u8>> {
        read_if_hash_is(&self.downloads().join(sha256.to_string()), sha256)
    }

    fn installed_path(&self, sha256: Digest) -> PathBuf {
        self.downloads().join(format!("{sha256}.files"))
    }

    fn downloads(&self) -> PathBuf {
        self.cache.join("python-wheels")
    }
}

/// Also finds a file that was renamed, if it has kept its ending.
fn find_in_folder(folder: &Path, name: &str, sha256: Digest) -> Result<Option<Vec<u8>>> {
    let named = folder.join(name);
    if named.is_file() {
        let bytes = fs::read(&named).map_err(|error| unreadable(&named, &error))?;
        check(&bytes, sha256, &named.to_string_lossy())?;
        return Ok(Some(bytes));
    }
    let entries = fs::read_dir(folder).map_err(|error| unreadable(folder, &error))?;
    let paths = entries.flatten().map(|entry| entry.path());
    let mut similar = paths.filter(|path| path.extension() == named.extension() && path.is_file());
    Ok(similar.find_map(|path| read_if_hash_is(&path, sha256)))
}

fn read_if_hash_is(path: &Path, sha256: Digest) -> Option<Vec<u8>> {
    fs::read(path)
        .ok()
        .filter(|bytes| Digest::of(bytes) == sha256)
}

fn check(bytes: &[u8], expected: Digest, place: &str) -> Result<()> {
    let found = Digest::of(bytes);
    ensure!(
        found == expected,
        "{place} has the SHA-256 {found} instead of {expected}"
    );
    Ok(())
}

/// npm puts all files into the folder `package`.
fn read_from_tarball(tarball: &[u8], name: &str) -> Result<Vec<u8>> {
    let wanted = Path::new("package").join(name);
    let mut archive = tar::Archive::new(GzDecoder::new(tarball));
    for entry in archive.entries()? {
        let mut entry = entry?;
        if entry.path()? == wanted {
            let mut bytes = Vec::new();
            entry.read_to_end(&mut bytes)?;
            return Ok(bytes);
        }
    }
    bail!("Pyodide's package has no {name}")
}
