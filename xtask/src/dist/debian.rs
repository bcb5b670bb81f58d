//! The Debian package, made by `dpkg-deb` from the files of an installation.

use super::{Effort, Release, output, prefix};
use anyhow::{Context as _, Result, bail};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const DESCRIPTION: &str = "Run jobs on volunteers' browsers and machines, and verify every result
 Manyhands is a computing platform made of browser tabs. Volunteers run tasks
 in a sandbox, several of them run each task, and a result counts when more
 than half of them have signed the same bytes.
 .
 The package has the coordinator with its web pages, storage nodes, volunteers
 and the commands to submit jobs.";

const COPYRIGHT: &str = "Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: Manyhands
Comment: The binary also contains packages by others. They are listed with their
 licences in /usr/share/doc/manyhands/THIRD-PARTY-LICENSES, and those of the program
 python in PYTHON-LICENSES.

Files: *
Copyright: 2026 The Manyhands authors
License: MIT or Apache-2.0

License: Apache-2.0
 On Debian systems the full text is in /usr/share/common-licenses/Apache-2.0.

License: MIT
";

/// Settings of the systemd units. `dpkg` keeps what the operator changes in them.
const SETTINGS: [(&str, &str); 2] = [
    ("packaging/debian/default", "etc/default/manyhands"),
    (
        "packaging/debian/default-storage",
        "etc/default/manyhands-storage",
    ),
];

/// Whether this machine has the tools for it. dpkg also exists for macOS, whose binary is of no use.
pub(super) fn can_make() -> bool {
    let has = |tool| crate::tools::runs(tool, &["--version"]);
    cfg!(target_os = "linux") && has("dpkg") && has("dpkg-deb")
}

/// Packs the files of `prefix` as `/usr` into a package in `folder`.
pub(super) fn make(
    prefix: &Path,
    folder: &Path,
    release: &Release,
    effort: Effort,
) -> Result<PathBuf> {
    let root = folder.join("debian");
    let usr = root.join("usr");
    fs::create_dir_all(&root)?;
    output(Command::new("cp").arg("--archive").arg(prefix).arg(&usr))?;
    adapt(&usr, release)?;
    for (from, to) in SETTINGS {
        prefix::copy(from, &root.join(to))?;
    }

    let architecture = output(Command::new("dpkg").arg("--print-architecture"))?;
    let architecture = architecture.trim();
    write_control(&root, architecture, release)?;
    output(
        Command::new("chmod")
            .args(["--recursive", "u=rwX,go=rX"])
            .arg(&root),
    )?;
    let package = folder.join(format!(
        "manyhands_{}_{architecture}.deb",
        env!("CARGO_PKG_VERSION")
    ));
    let mut build = Command::new("dpkg-deb");
    build.args(["--build", "--root-owner-group"]);
    if effort == Effort::Least {
        build.args(["-Zgzip", "-z1"]);
    }
    build.env("SOURCE_DATE_EPOCH", &release.time);
    output(build.arg(&root).arg(&package))?;
    fs::remove_dir_all(&root)?;
    Ok(package)
}

/// Puts the files where Debian expects them, compressed as it asks for.
fn adapt(usr: &Path, release: &Release) -> Result<()> {
    let share = usr.join("share");
    let zsh = share.join("zsh/vendor-completions");
    fs::rename(share.join("zsh/site-functions"), zsh)?;
    let documents = share.join("doc/manyhands");
    let mit = fs::read_to_string(documents.join("LICENSE-MIT"))?;
    let indented = mit.lines().map(|line| match line {
        "" => " .\n".to_owned(),
        line => format!(" {line}\n"),
    });
    let copyright = COPYRIGHT.to_owned() + &indented.collect::<String>();
    fs::write(documents.join("copyright"), copyright)?;
    for license in ["LICENSE-MIT", "LICENSE-APACHE"] {
        fs::remove_file(documents.join(license))?;
    }
    let changelog = format!(
        "manyhands ({}) unstable; urgency=medium\n\n  * The changes are in CHANGELOG.md.gz.\n\n -- {}  {}\n",
        env!("CARGO_PKG_VERSION"),
        release.maintainer,
        release.date
    );
    fs::write(documents.join("changelog"), changelog)?;
    let mut gzip = Command::new("gzip");
    gzip.args(["--best", "--no-name"])
        .arg(documents.join("changelog"))
        .arg(documents.join("CHANGELOG.md"));
    for page in fs::read_dir(share.join("man/man1"))? {
        gzip.arg(page?.path());
    }
    output(&mut gzip)?;
    Ok(())
}

/// Writes what `dpkg` reads of the package: its description, its scripts and its settings.
fn write_control(root: &Path, architecture: &str, release: &Release) -> Result<()> {
    let size = output(
        Command::new("du")
            .args(["--summarize", "--apparent-size", "--block-size=1024"])
            .arg(root),
    )?;
    let size = size
        .split_whitespace()
        .next()
        .context("du prints no size")?;
    let libraries = libraries(&headers(&root.join("usr/bin/manyhands"))?)?;
    let control = format!(
        "Package: manyhands\nVersion: {}\nArchitecture: {architecture}\nMaintainer: {}\n\
         Installed-Size: {size}\nDepends: {libraries}, systemd | systemd-standalone-sysusers\n\
         Section: net\nPriority: optional\nDescription: {DESCRIPTION}\n",
        env!("CARGO_PKG_VERSION"),
        release.maintainer,
    );
    let folder = root.join("DEBIAN");
    fs::create_dir_all(&folder)?;
    fs::write(folder.join("control"), control)?;
    let settings = SETTINGS.map(|(_, path)| format!("/{path}\n"));
    fs::write(folder.join("conffiles"), settings.concat())?;
    for script in ["postinst", "prerm", "postrm"] {
        // Copying keeps the mode, so that the scripts stay executable.
        prefix::copy(&format!("packaging/debian/{script}"), &folder.join(script))?;
    }
    Ok(())
}

fn headers(binary: &Path) -> Result<String> {
    output(Command::new("objdump").arg("--private-headers").arg(binary))
}

/// The version of glibc that a binary needs, if it needs one.
pub(super) fn glibc(binary: &Path) -> Result<Option<String>> {
    Ok(newest_glibc(&headers(binary)?).ok().map(str::to_owned))
}

/// The packages of the shared libraries that the headers of a binary name.
fn libraries(headers: &str) -> Result<String> {
    let mut packages = Vec::new();
    for library in words_after(headers, "NEEDED") {
        match library {
            "libc.so.6" => packages.push(format!("libc6 (>= {})", newest_glibc(headers)?)),
            "libgcc_s.so.1" => packages.push("libgcc-s1".into()),
            // Parts of libc6. Only a binary for a glibc before 2.34 needs the last four.
            "libm.so.6" | "libdl.so.2" | "libpthread.so.0" | "librt.so.1" | "libutil.so.1" => {}
            linker if linker.starts_with("ld-linux") => {}
            other => bail!("the binary needs {other}, and its package is not known here"),
        }
    }
    Ok(packages.join(", "))
}

/// The word behind each `name` that stands first on a line.
fn words_after<'a>(text: &'a str, name: &str) -> impl Iterator<Item = &'a str> {
    text.lines().filter_map(move |line| {
        let mut words = line.split_whitespace();
        (words.next() == Some(name)).then(|| words.next()).flatten()
    })
}

/// The newest version of glibc that one of the binary's symbols asks for.
fn newest_glibc(headers: &str) -> Result<&str> {
    let versions = headers
        .split_whitespace()
        .filter_map(|word| word.strip_prefix("GLIBC_"));
    let number = |version: &&str| -> Vec<u32> {
        let parts = version.split('.').map(str::parse);
        parts.filter_map(Result::ok).collect()
    };
    versions
        .max_by_key(number)
        .context("the binary asks for no version of glibc")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_glibc_is_found_by_number_and_not_by_text() {
        let headers = "  NEEDED               libc.so.6\n\
            Version References:\n  required from libc.so.6:\n    \
            0x09691a75 0x00 04 GLIBC_2.9\n    0x069691b4 0x00 03 GLIBC_2.34\n    \
            0x09691a75 0x00 02 GLIBC_2.2.5\n";
        assert_eq!(newest_glibc(headers).unwrap(), "2.34");
        assert_eq!(
            words_after(headers, "NEEDED").collect::<Vec<_>>(),
            ["libc.so.6"]
        );
    }

    #[test]
    fn a_binary_for_an_old_glibc_depends_only_on_libc6() {
        let headers = "NEEDED libm.so.6\nNEEDED libpthread.so.0\nNEEDED libc.so.6\n\
            NEEDED libdl.so.2\n0x06969188 0x00 02 GLIBC_2.28\n";
        assert_eq!(libraries(headers).unwrap(), "libc6 (>= 2.28)");
    }
}
