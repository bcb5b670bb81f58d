//! `cargo xtask dist --target`: an archive and a wheel for each system, the npm package, and
//! their checksums, in the folder that `manyhands serve --downloads` serves.

use super::{CHECKSUMS, Effort, Release, check_tools, make_tarball, make_wheel, output, prefix};
use crate::cross::{Profile, System};
use crate::programs::Kernels;
use crate::step::step;
use crate::{build, node_client, python};
use anyhow::{Result, ensure};
use clap::ValueEnum as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const VERSION: &str = env!("CARGO_PKG_VERSION");
/// Folder in the target directory with the packages that tests install.
const FOR_TESTS: &str = "dist/clients";

/// Builds and packs `manyhands` for these systems. The packages of other systems stay.
pub(super) fn run(systems: &[System], target: &Path) -> Result<()> {
    let release = Release::of_last_commit(None)?;
    // A missing tool must be reported before an hour of compiling.
    step("tools", || check_tools(target))?;
    ensure!(
        super::has_gnu_tar(),
        "the archives need GNU tar, which Linux has"
    );
    for system in systems {
        let name = format!("tools for {}", system.triple());
        step(&name, || system.install_tools(target))?;
    }
    build::embed(Kernels::Without)?;
    // It only writes manual pages and links Python, so it need not be optimised.
    let native = build::unoptimised_binary(target)?;
    let packer = Packer::new(&native, target, target.join("downloads"), release)?;
    fs::create_dir_all(&packer.folder)?;
    let tarball = step("npm package", || node_client::pack(&packer.folder))?;
    println!("{}", tarball.display());
    for &system in systems {
        let name = format!("manyhands for {}", system.triple());
        let binary = step(&name, || system.build(target, Profile::Release))?;
        for package in packer.pack(system, &binary, Effort::Best)? {
            println!("{}", package.display());
        }
    }
    println!("{}", packer.folder.join(CHECKSUMS).display());
    Ok(())
}

/// Builds and packs `manyhands` for a system, quickly, and returns the archive. `native` is the
/// binary for this machine.
pub(crate) fn pack_for_tests(system: System, native: &Path, target: &Path) -> Result<PathBuf> {
    system.install_tools(target)?;
    let binary = system.build(target, Profile::Test)?;
    let release = Release::of_last_commit(None)?;
    let packer = Packer::new(native, target, target.join(FOR_TESTS), release)?;
    let [archive, _] = packer.pack(system, &binary, Effort::Least)?;
    Ok(archive)
}

/// The wheel that [`pack_for_tests`] has made.
pub(crate) fn wheel_for_tests(system: System, target: &Path) -> PathBuf {
    let [_, wheel] = package_names(system);
    target.join(FOR_TESTS).join(wheel)
}

/// What the packages of all systems have in common.
#[derive(Debug)]
struct Packer<'a> {
    /// A `manyhands` that runs on this machine. It writes completions and manual pages.
    native: &'a Path,
    /// The file of the program `python`.
    python: PathBuf,
    /// Cargo's target directory.
    target: &'a Path,
    /// Where the packages go.
    folder: PathBuf,
    release: Release,
}

impl<'a> Packer<'a> {
    fn new(native: &'a Path, target: &'a Path, folder: PathBuf, release: Release) -> Result<Self> {
        let python = step("the program python", || {
            python::program(native, target, &[])
        })?;
        Ok(Self {
            native,
            python,
            target,
            folder,
            release,
        })
    }

    /// Makes the archive and the wheel of a binary for `system`, and renews the checksums.
    fn pack(&self, system: System, binary: &Path, effort: Effort) -> Result<[PathBuf; 2]> {
        let (folder, name) = (&self.folder, installation_name(system));
        let prefix = folder.join(&name);
        if prefix.exists() {
            fs::remove_dir_all(&prefix)?;
        }
        step("files of an installation", || {
            let installed = prefix.join("bin").join(system.binary_name());
            prefix::create_parent(&installed)?;
            fs::copy(binary, installed)?;
            let runtime = system.runtime_licences(self.target);
            prefix::fill_for_other_system(&prefix, system, self.native, &self.python, &runtime)
        })?;
        step("archive", || match system {
            System::Windows => self.make_zip(&name),
            System::MacOs | System::LinuxX86 | System::LinuxArm => {
                make_tarball(folder, &name, &self.release, effort).map(drop)
            }
        })?;
        step("wheel", || {
            let platform = ("MANYHANDS_PLATFORM", system.wheel_tag());
            make_wheel(&prefix, self.target, folder, &self.release, platform)
        })?;
        fs::remove_dir_all(&prefix)?;
        write_checksums(folder)?;
        Ok(package_names(system).map(|name| folder.join(name)))
    }

    /// Packs the folder `name` into `NAME.zip`.
    fn make_zip(&self, name: &str) -> Result<()> {
        let time = format!("--date=@{}", self.release.time);
        let mut touch = Command::new("find");
        touch.args([name, "-exec", "touch", &time, "{}", "+"]);
        output(touch.current_dir(&self.folder))?;
        let mut zip = Command::new("python3");
        zip.args(["-I", "-m", "zipfile", "--create"]);
        // A zip file has local times.
        zip.arg(format!("{name}.zip")).arg(name).env("TZ", "UTC");
        output(zip.current_dir(&self.folder)).map(drop)
    }
}

/// Name of the folder in the archive.
pub(crate) fn installation_name(system: System) -> String {
    format!("manyhands-{VERSION}-{}", system.triple())
}

/// Names of the archive and the wheel.
fn package_names(system: System) -> [String; 2] {
    let ending = match system {
        System::Windows => "zip",
        System::MacOs | System::LinuxX86 | System::LinuxArm => "tar.gz",
    };
    let tag = system.wheel_tag();
    [
        format!("{}.{ending}", installation_name(system)),
        format!("manyhands_compute-{VERSION}-py3-none-{tag}.whl"),
    ]
}

/// Lists the packages of this version that are in `folder`. A server hands out only what is listed.
fn write_checksums(folder: &Path) -> Result<()> {
    let systems = System::value_variants().iter().copied();
    let mut names: Vec<String> = systems.flat_map(package_names).collect();
    names.push(node_client::TARBALL.to_owned());
    let files = names.iter().map(|name| folder.join(name));
    let present: Vec<PathBuf> = files.filter(|file| file.is_file()).collect();
    super::write_checksums(folder, &present).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_checksums_list_the_packages_of_this_version_and_nothing_else() {
        let scratch = tempfile::tempdir().unwrap();
        let packages = [
            "manyhands-VERSION-x86_64-pc-windows-gnu.zip",
            "manyhands_compute-VERSION-py3-none-win_amd64.whl",
            "manyhands-VERSION-aarch64-apple-darwin.tar.gz",
            "manyhands_compute-VERSION-py3-none-macosx_11_0_arm64.whl",
            "manyhands_compute-VERSION-py3-none-manylinux_2_28_x86_64.whl",
            "manyhands_compute-VERSION-py3-none-manylinux_2_28_aarch64.whl",
            "manyhands-compute-VERSION.tgz",
        ];
        let packages = packages.map(|name| name.replace("VERSION", VERSION));
        let others = ["manyhands-0.1.0-x86_64-pc-windows-gnu.zip", "notes.txt"];
        for name in packages.iter().map(String::as_str).chain(others) {
            fs::write(scratch.path().join(name), "abc").unwrap();
        }
        write_checksums(scratch.path()).unwrap();
        let hash = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        let expected = packages.map(|name| format!("{hash}  {name}\n")).concat();
        let list = fs::read_to_string(scratch.path().join(CHECKSUMS)).unwrap();
        assert_eq!(list, expected);
    }
}
