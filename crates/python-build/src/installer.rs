//! Lets the user's pip or uv resolve and install packages for the volunteers' Python. Their
//! settings, such as a private index, apply.

use super::bytecode::files_below;
use super::package_files::Files;
use super::release::{Pins, Release};
use super::requirement_list::{Named, RequirementList, is_in_name, normalise};
use super::sources::Wheel;
use super::specifiers::{allow, is_version};
use anyhow::{Context as _, Result};
use flate2::Compression;
use flate2::write::DeflateEncoder;
use platform::tools::PYTHON;
use rawzip::{CompressionMethod, ZipArchiveWriter};
use serde::{Deserialize, Serialize};
use shared::ids::Digest;
use shared::program::wheel::is_pure;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};
use terminal::failure::usage;
use url::Url;

const RUN_PIP: &str = include_str!("run_pip.py");
/// Older versions refuse the URLs of placeholders as constraints.
const OLDEST_PIP: &str = "21.1";
/// Values of `--python-platform` in `uv pip install --help`. Older versions of uv lack the first.
const UV_PLATFORM_314: &str = "wasm32-pyemscripten_2026_0";
const UV_PLATFORM_312: &str = "wasm32-pyodide2024";

/// An installed package (PyPA, "Recording installed projects").
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Distribution {
    /// Normalised.
    pub(super) name: String,
    pub(super) version: String,
    pub(super) kind: Kind,
    /// One of its wheel's tags.
    pub(super) tag: String,
    /// The packages that it may require, whatever their markers say.
    pub(super) needs: Vec<String>,
    /// A foreign package has only their paths, and a pinned one has none.
    #[serde(skip)]
    pub(super) files: Files,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Kind {
    Pure,
    /// It has native code for the volunteers' Python.
    WebAssembly,
    /// It has native code for another platform.
    Foreign,
    /// The program can have it inside, so only a placeholder was installed.
    Pinned,
}

#[derive(Debug, Clone, Copy)]
enum Tool {
    Pip,
    Uv { platform: &'static str },
}

#[derive(Debug)]
struct Installer<'a> {
    tool: Tool,
    /// The volunteers' version.
    python: &'a str,
    scratch: &'a Path,
}

/// A wheel with nothing but a name and a version, as a requirement with its URL.
#[derive(Debug)]
struct Placeholder {
    requirement: String,
    sha256: Digest,
}

/// Installs below the folder `scratch`, which must be empty and absolute. Packages in `pins` get
/// those versions, even if the user has pinned others.
pub(super) fn install(
    list: &RequirementList,
    python: &str,
    pins: &Pins,
    scratch: &Path,
) -> Result<Vec<Distribution>> {
    let installer = Installer::find(python, scratch)?;
    let foreign = installer.foreign_packages(list, pins);
    let mut all_pins = pins.clone();
    for package in &foreign {
        all_pins.insert(package.name.clone(), package.version.clone());
    }
    let mut packages = installer.install_list(list, &all_pins, installer.tool.platform())?;
    for package in &mut packages {
        if let Some(real) = foreign.iter().find(|one| one.name == package.name) {
            package.clone_from(real);
        }
    }
    Ok(packages)
}

/// The files of one wheel. The installer checks its hash.
pub(super) fn install_wheel(wheel: &Wheel, release: Release, scratch: &Path) -> Result<Files> {
    let installer = Installer::find(release.python(), scratch)?;
    let (name, version, sha256) = (&wheel.name, &wheel.version, wheel.sha256);
    let file = scratch.join("wheel.txt");
    fs::write(&file, format!("{name}=={version} --hash=sha256:{sha256}\n"))?;
    let package = installer.install_one(["--require-hashes".into(), "-r".into(), file.into()])?;
    Ok(package.files)
}

impl Tool {
    const fn platform(self) -> Option<&'static str> {
        match self {
            Self::Pip => None,
            Self::Uv { platform } => Some(platform),
        }
    }
}

impl<'a> Installer<'a> {
    fn find(python: &'a str, scratch: &'a Path) -> Result<Self> {
        let output = |command: &mut Command| {
            let ran = command.output().ok().filter(|ran| ran.status.success())?;
            Some(String::from_utf8_lossy(&ran.stdout).into_owned())
        };
        // It prints "pip 23.0.1 from …".
        let said = output(platform::python::with_module("pip").arg("--version"));
        let pip = said.as_deref().and_then(|said| said.split(' ').nth(1));
        let is_usable = |version| allow(&format!(">={OLDEST_PIP}"), version) != Some(false);
        let tool = if pip.is_some_and(is_usable) {
            Tool::Pip
        } else {
            let help = output(uv().args(["install", "--help"])).with_context(|| match pip {
                Some(version) => format!(
                    "packages need uv, or pip {OLDEST_PIP} or newer, but your pip is {version}. \
                     Upgrade it with: {PYTHON} -m pip install --upgrade pip"
                ),
                None => {
                    "packages need pip or uv: install one (Debian: apt-get install python3-pip)"
                        .to_owned()
                }
            })?;
            let is_314 = Release::of_python(python) == Some(Release::Python314);
            // The other platform has the same markers, so it is enough for pure packages.
            let platform = if is_314 && help.contains(UV_PLATFORM_314) {
                UV_PLATFORM_314
            } else {
                UV_PLATFORM_312
            };
            Tool::Uv { platform }
        };
        Ok(Self {
            tool,
            python,
            scratch,
        })
    }

    /// The native packages that have no wheel for volunteers. If uv did not get placeholders for
    /// these, it would compile them, or go back to old versions in pure Python. So it first
    /// installs for this machine. `run_pip.py` makes that unnecessary for pip.
    fn foreign_packages(&self, list: &RequirementList, pins: &Pins) -> Vec<Distribution> {
        if matches!(self.tool, Tool::Pip) {
            return Vec::new();
        }
        // Requirements may fail only on this machine. Otherwise the next run reports the error.
        let installed = self.install_list(list, pins, None).unwrap_or_default();
        let native = installed
            .into_iter()
            .filter(|one| one.kind == Kind::Foreign);
        native
            .filter(|Distribution { name, version, .. }| {
                self.install_one([format!("{name}=={version}").into()])
                    .is_err()
            })
            .collect()
    }

    fn install_list(
        &self,
        list: &RequirementList,
        pins: &Pins,
        platform: Option<&str>,
    ) -> Result<Vec<Distribution>> {
        let mut placeholders = BTreeMap::new();
        for (name, version) in pins {
            // Those of a published set come from a server.
            let is_name = name.starts_with(char::is_alphanumeric) && name.chars().all(is_in_name);
            if is_name && is_version(version) {
                placeholders.insert(name, Placeholder::write(name, version, self.scratch)?);
            }
        }
        let lines: Vec<&str> = placeholders
            .values()
            .map(|one| one.requirement.as_str())
            .collect();
        let constraints = self.scratch.join("constraints.txt");
        fs::write(&constraints, lines.join("\n"))?;
        let replace = |named: &Named| placeholders.get(&named.name)?.replace(named);
        let mut arguments = vec!["--constraint".into(), constraints.into_os_string()];
        arguments.extend(list.arguments(replace, self.scratch)?);
        let mut installed = self.run(&arguments, platform)?;
        for package in &mut installed {
            if placeholders.contains_key(&package.name) {
                package.kind = Kind::Pinned;
                package.files.clear();
            }
        }
        Ok(installed)
    }

    /// Installs a wheel without its dependencies.
    fn install_one(&self, wanted: impl IntoIterator<Item = OsString>) -> Result<Distribution> {
        let flags = ["--no-deps", "--only-binary=:all:"].map(OsString::from);
        let arguments: Vec<OsString> = flags.into_iter().chain(wanted).collect();
        let mut installed = self.run(&arguments, self.tool.platform())?;
        installed
            .pop()
            .context("the installer has installed nothing")
    }

    /// The flags are those of `pip install --help` and `uv pip install --help`.
    fn run(&self, arguments: &[OsString], platform: Option<&str>) -> Result<Vec<Distribution>> {
        let folder = tempfile::tempdir_in(self.scratch)?;
        let platforms = Release::of_python(self.python).map_or("", Release::platforms);
        let mut command = match self.tool {
            Tool::Pip => {
                let mut pip = platform::python::with_code(RUN_PIP);
                pip.args([
                    self.python,
                    platforms,
                    "install",
                    "--no-compile",
                    "--no-user",
                ]);
                pip.args(["--disable-pip-version-check", "--no-warn-conflicts"]);
                // This setting, under either name, protects an environment that we do not change.
                pip.envs([("PIP_REQUIRE_VIRTUALENV", "0"), ("PIP_REQUIRE_VENV", "0")]);
                pip
            }
            Tool::Uv { .. } => {
                let mut uv = uv();
                uv.args(["install", "--quiet", "--python-version", self.python]);
                uv.args(platform.map(|name| format!("--python-platform={name}")));
                // Otherwise uv runs the Python of a `.venv` in the working directory or above it.
                let python = platform::python::path_for_uv().map(|path| format!("--python={path}"));
                uv.arg(python.as_deref().unwrap_or("--system"));
                uv
            }
        };
        let ran = command
            .arg("--target")
            .arg(folder.path())
            .args(arguments)
            .output();
        let ran = ran.context("cannot start the installer of packages")?;
        if !ran.status.success() {
            // pip explains a conflict only on stdout.
            let log = String::from_utf8_lossy(&ran.stdout);
            let after = log.split("The conflict is caused by:").nth(1);
            let conflict = after
                .and_then(|text| text.split("\n\n").next())
                .unwrap_or_default();
            let said = String::from_utf8_lossy(&ran.stderr);
            return Err(usage(format!(
                "the packages cannot be installed:\n{}{conflict}",
                said.trim()
            )));
        }
        Distribution::all_in(folder.path(), platforms)
    }
}

fn uv() -> Command {
    let mut uv = Command::new("uv");
    uv.arg("pip").stdin(Stdio::null());
    uv
}

impl Placeholder {
    /// Writes the wheel into `folder` (PEP 427).
    fn write(name: &str, version: &str, folder: &Path) -> Result<Self> {
        let stem = format!("{}-{version}", name.replace('-', "_"));
        let info = format!("{stem}.dist-info");
        let mut bytes = Vec::new();
        let mut archive = ZipArchiveWriter::new(&mut bytes);
        for (file, text) in [
            (
                "METADATA",
                format!("Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n"),
            ),
            (
                "WHEEL",
                "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n".to_owned(),
            ),
            (
                "RECORD",
                format!("{info}/METADATA,,\n{info}/WHEEL,,\n{info}/RECORD,,\n"),
            ),
        ] {
            // To check a hash, uv reads the wheel as a stream. It then refuses uncompressed files
            // whose size follows their content, and that is where rawzip writes it.
            let entry = archive.new_file(format!("{info}/{file}"));
            let (mut entry, config) = entry
                .compression_method(CompressionMethod::DEFLATE)
                .start()?;
            let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::fast()));
            writer.write_all(text.as_bytes())?;
            let (encoder, descriptor) = writer.finish()?;
            encoder.finish()?;
            entry.finish(descriptor)?;
        }
        archive.finish()?;
        let wheel = folder.join(format!("{stem}-py3-none-any.whl"));
        fs::write(&wheel, &bytes)?;
        let url = Url::from_file_path(&wheel)
            .ok()
            .context("cannot convert the path of a wheel to a URL")?;
        Ok(Self {
            requirement: format!("{name} @ {url}"),
            sha256: Digest::of(&bytes),
        })
    }

    /// The line that replaces an exact pin. Ranges stay, so that the installer checks them.
    fn replace(&self, named: &Named) -> Option<String> {
        named.exact()?;
        let marker = named.marker.map(|marker| format!(" ; {marker}"));
        // If one requirement has a hash, pip demands one of all ("Secure installs").
        let hash = named
            .has_hash
            .then(|| format!(" --hash=sha256:{}", self.sha256));
        let (marker, hash) = (marker.unwrap_or_default(), hash.unwrap_or_default());
        Some(format!("{}{marker}{hash}", self.requirement))
    }
}

impl Distribution {
    pub(super) fn pinned(name: &str, version: &str) -> Self {
        Self {
            name: name.to_owned(),
            version: version.to_owned(),
            kind: Kind::Pinned,
            tag: String::new(),
            needs: Vec::new(),
            files: Files::new(),
        }
    }

    /// `platforms` are the tags of the volunteers' native wheels.
    fn all_in(folder: &Path, platforms: &str) -> Result<Vec<Self>> {
        let paths = BTreeMap::from_iter(files_below(folder)?);
        let stems = paths
            .keys()
            .filter_map(|path| path.strip_suffix(".dist-info/RECORD"));
        let read = |stem: &str| -> Result<Self> {
            let text = |name: &str| {
                let bytes = fs::read(folder.join(format!("{stem}.dist-info/{name}")));
                bytes.map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
            };
            let (wheel, record, metadata) = (text("WHEEL")?, text("RECORD")?, text("METADATA")?);
            let tags = || fields(&wheel, "Tag:");
            let is_for_volunteers = |tag: &&str| {
                platforms
                    .split_whitespace()
                    .any(|platform| tag.contains(platform))
            };
            let (kind, tag) = match (
                tags().find(|tag| is_pure(tag)),
                tags().find(is_for_volunteers),
            ) {
                (Some(tag), _) => (Kind::Pure, tag),
                (None, Some(tag)) => (Kind::WebAssembly, tag),
                (None, None) => (Kind::Foreign, ""),
            };
            let mut files = Files::new();
            // A row is PATH,HASH,SIZE. A path with a comma is in quotes.
            let rows = record.lines().filter_map(|row| row.rsplitn(3, ',').nth(2));
            for (name, path) in rows.filter_map(|row| paths.get_key_value(row.trim_matches('"'))) {
                let content = (kind != Kind::Foreign).then(|| fs::read(path));
                files.insert(
                    name.clone(),
                    content.transpose()?.unwrap_or_default().into(),
                );
            }
            let (name, version) = stem.rsplit_once('-').unwrap_or((stem, ""));
            let needs = fields(&metadata, "Requires-Dist:").filter_map(Named::parse);
            Ok(Self {
                name: normalise(name),
                version: version.to_owned(),
                kind,
                tag: tag.to_owned(),
                needs: needs.map(|named| named.name).collect(),
                files,
            })
        };
        let all = stems.filter(|stem| !stem.contains('/')).map(read);
        let all = all.collect::<Result<Vec<Self>>>()?;
        // pip before 23.1 falls back on `setup.py install` if it cannot build a wheel.
        for path in paths.keys() {
            let top = path.split('/').next().unwrap_or_default();
            if let Some(stem) = top.strip_suffix(".egg-info")
                && !all.iter().any(|one| one.files.contains_key(path))
            {
                let name = stem.split('-').next().unwrap_or_default();
                return Err(usage(format!(
                    "pip has installed {name} without building a wheel, so its files are unknown. \
                     Upgrade pip with: {PYTHON} -m pip install --upgrade pip"
                )));
            }
        }
        Ok(all)
    }
}

/// The values of the lines that begin with `field`.
fn fields<'a>(text: &'a str, field: &'a str) -> impl Iterator<Item = &'a str> {
    text.lines()
        .filter_map(move |line| Some(line.strip_prefix(field)?.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_package_that_was_installed_without_a_wheel_is_not_left_out() {
        let folder = tempfile::tempdir().unwrap();
        let info = folder.path().join("docopt-0.6.2-py3.10.egg-info");
        fs::create_dir(&info).unwrap();
        fs::write(info.join("PKG-INFO"), "").unwrap();
        let refused = Distribution::all_in(folder.path(), "").unwrap_err();
        assert!(refused.to_string().contains("installed docopt without"));
    }
}
