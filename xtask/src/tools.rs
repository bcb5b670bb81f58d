//! Tools that the build and the tests need beside Rust. On Debian, root installs missing ones;
//! elsewhere the error says what to install.

pub(crate) mod cross;
pub(crate) mod servers;

use crate::cargo;
use anyhow::{Context as _, Result, bail, ensure};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Version of geckodriver that the tests pass with.
const GECKODRIVER: &str = "0.37.1";
const ZIG: &str = "ziglang==0.17.1";
const ESBUILD: &str = "esbuild@0.28.2";
/// The version that `examples/rust-function` names.
const WASM_BINDGEN: &str = "wasm-bindgen-cli@0.2.132";
/// Folder in the target directory with the tools that are not Debian's.
pub(crate) const BIN: &str = "tools/bin";

/// Checks for a C compiler, which the crates ring and libsqlite3-sys need. On Windows it comes with
/// the linker that has made this program.
pub(crate) fn c_compiler() -> Result<()> {
    ensure!(
        cfg!(windows) || runs("cc", &["--version"]),
        "there is no C compiler: install one (Debian: apt-get install gcc libc6-dev)"
    );
    Ok(())
}

/// Installs PostgreSQL. The tests start a temporary server of their own.
pub(crate) fn postgresql() -> Result<()> {
    let advice = "PostgreSQL is missing: install it (Debian: apt-get install postgresql)";
    install_missing(has_postgresql, &["postgresql"], advice)
}

/// Installs Chromium and its WebDriver. The tests start browsers of their own.
pub(crate) fn chromium() -> Result<()> {
    let advice = "Chromium is missing: install it \
                  (Debian: apt-get install chromium chromium-driver chromium-headless-shell)";
    let is_there = || {
        ["chromium", "chromedriver", "chromium-headless-shell"]
            .iter()
            .all(|name| runs(name, &["--version"]))
    };
    let packages = ["chromium", "chromium-driver", "chromium-headless-shell"];
    install_missing(is_there, &packages, advice)?;
    chinese_font()
}

/// Installs a font for Chinese. Without one, browsers draw narrow boxes, and pages that are too
/// wide would pass the tests.
fn chinese_font() -> Result<()> {
    let advice =
        "a font for Chinese is missing: install one (Debian: apt-get install fonts-noto-cjk)";
    let is_there = || {
        let listed = Command::new("fc-list").arg(":lang=zh-cn").output();
        listed.is_ok_and(|listed| !listed.stdout.is_empty())
    };
    install_missing(is_there, &["fontconfig", "fonts-noto-cjk"], advice)
}

/// Installs Firefox and geckodriver. cargo builds geckodriver, because Debian has no package of it.
pub(crate) fn firefox(target: &Path) -> Result<()> {
    let advice = "Firefox is missing: install it (Debian: apt-get install firefox-esr)";
    install_missing(
        || runs("firefox-esr", &["--version"]),
        &["firefox-esr"],
        advice,
    )?;
    let root = target.join("tools");
    if !target.join(BIN).join("geckodriver").is_file() {
        let root = root
            .to_str()
            .context("the target directory's name is not UTF-8")?;
        cargo::run(&[
            "install",
            "--locked",
            "--root",
            root,
            "--version",
            GECKODRIVER,
            "geckodriver",
        ])?;
    }
    Ok(())
}

/// Installs WebKit with its test browser and WebDriver, and a virtual display.
pub(crate) fn webkit() -> Result<()> {
    let advice = "WebKit is missing: install it (Debian: apt-get install webkit2gtk-driver xvfb)";
    let is_there = || runs("WebKitWebDriver", &["--help"]) && runs("Xvfb", &["-help"]);
    install_missing(is_there, &["webkit2gtk-driver", "xvfb"], advice)
}

/// Installs npm, which fetches packages for the tests.
pub(crate) fn install_npm() -> Result<()> {
    let advice = "npm is missing: install it (Debian: apt-get install npm)";
    install_missing(|| runs("npm", &["--version"]), &["npm"], advice)
}

/// Installs Python with a package that the ledger's second verifier needs to check signatures.
pub(crate) fn python() -> Result<()> {
    let advice = "Python with cryptography is missing: install it (Debian: apt-get install \
        python3-cryptography)";
    // Debian installs packages for `/usr/bin/python3`. The path may find another Python first.
    let is_there = || {
        ["python3", "/usr/bin/python3"].iter().any(|interpreter| {
            ["cryptography", "nacl"].iter().any(|package| {
                let import = format!("import {package}");
                runs(interpreter, &["-c", &import])
            })
        })
    };
    install_missing(is_there, &["python3", "python3-cryptography"], advice)
}

/// Installs what Python needs to make virtual environments.
pub(crate) fn venv() -> Result<()> {
    let advice =
        "Python's module venv is missing: install it (Debian: apt-get install python3-venv)";
    let is_there = || runs("python3", &["-c", "import ensurepip"]);
    install_missing(is_there, &["python3-venv"], advice)
}

/// Installs curl, with which the binary fetches wheels from a URL.
pub(crate) fn curl() -> Result<()> {
    let advice = "curl is missing: install it (Debian: apt-get install curl)";
    install_missing(|| runs("curl", &["--version"]), &["curl"], advice)
}

/// Installs ps, with which the tests of the npm package look for leftover processes.
pub(crate) fn ps() -> Result<()> {
    let advice = "ps is missing: install it (Debian: apt-get install procps)";
    install_missing(|| runs("ps", &["-A"]), &["procps"], advice)
}

/// Installs valgrind, with which a benchmark counts instructions.
pub(crate) fn valgrind() -> Result<()> {
    let advice = "valgrind is missing: install it (Debian: apt-get install valgrind)";
    install_missing(|| runs("valgrind", &["--version"]), &["valgrind"], advice)
}

/// The search path with this folder in front.
pub(crate) fn path_with(folder: &Path) -> Result<OsString> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = std::iter::once(folder.to_owned()).chain(std::env::split_paths(&path));
    std::env::join_paths(folders).context("the target directory cannot stand in a search path")
}

/// Installs clang for WASI, and the tools that fetch, unpack and patch sources.
pub(crate) fn c_for_wasi() -> Result<()> {
    let advice = "clang for WASI is missing: install it (Debian: apt-get install clang lld llvm \
        wasi-libc libclang-rt-dev-wasm32 curl xz-utils patch)";
    let packages = [
        "clang",
        "lld",
        "llvm",
        "wasi-libc",
        "libclang-rt-dev-wasm32",
        "curl",
        "xz-utils",
        "patch",
    ];
    let programs = ["clang", "wasm-ld", "llvm-ar", "curl", "xz", "patch"];
    let is_there = || {
        programs.iter().all(|name| runs(name, &["--version"]))
            && Path::new("/usr/lib/wasm32-wasi/libc.a").is_file()
            && has_builtins_for_wasi()
    };
    install_missing(is_there, &packages, advice)
}

/// Installs what `program build` and functions with imports use: zig, SIMDe and esbuild.
pub(crate) fn compilers(target: &Path) -> Result<()> {
    let advice =
        "SIMDe or xz is missing: install them (Debian: apt-get install libsimde-dev xz-utils)";
    let is_there = || has_header("simde/simde-arch.h") && runs("xz", &["--version"]);
    install_missing(is_there, &["libsimde-dev", "xz-utils"], advice)?;
    zig(target)?;
    install_npm()?;
    let npm = "npm install --silent --no-save --prefix";
    install_package(target, npm, ESBUILD, "node_modules/.bin/esbuild")
}

/// Builds the command `wasm-bindgen`, which takes a few minutes.
pub(crate) fn wasm_bindgen(target: &Path) -> Result<()> {
    let cargo = "cargo install --quiet --debug --locked --bin wasm-bindgen --root";
    install_package(target, cargo, WASM_BINDGEN, "bin/wasm-bindgen")
}

/// Installs the build systems that `program build --run` is tested with.
pub(crate) fn build_systems() -> Result<()> {
    let advice = "a build system is missing: install them (Debian: apt-get install make autoconf \
        cmake meson ninja-build pkgconf patch bzip2)";
    let programs = [
        "make",
        "autoconf",
        "cmake",
        "meson",
        "ninja",
        "pkg-config",
        "patch",
        "bzip2",
    ];
    let packages = [
        "make",
        "autoconf",
        "cmake",
        "meson",
        "ninja-build",
        "pkgconf",
        "patch",
        "bzip2",
    ];
    let is_there = || programs.iter().all(|name| runs(name, &["--version"]));
    install_missing(is_there, &packages, advice)
}

fn zig(target: &Path) -> Result<()> {
    let advice = "pip is missing: install it (Debian: apt-get install python3-pip)";
    let is_there = || runs("python3", &["-m", "pip", "--version"]);
    install_missing(is_there, &["python3-pip"], advice)?;
    let pip = "python3 -m pip install --quiet --target";
    install_package(target, pip, ZIG, "ziglang/zig")
}

/// Installs a package into a folder of its own, and links its `binary` into [`BIN`]. The command
/// line `installer` gets the folder and the package as further arguments.
fn install_package(target: &Path, installer: &str, package: &str, binary: &str) -> Result<()> {
    let bin = target.join(BIN);
    std::fs::create_dir_all(&bin).context("cannot make a folder for tools")?;
    let folder = bin.with_file_name(package);
    let binary = folder.join(binary);
    let link = bin.join(binary.file_name().context("a program has a name")?);
    if std::fs::read_link(&link).is_ok_and(|linked| linked == binary && linked.exists()) {
        return Ok(());
    }
    let mut words = installer.split(' ');
    let mut install = Command::new(words.next().context("a command has a name")?);
    let status = install.args(words).arg(&folder).arg(package).status()?;
    ensure!(status.success(), "installing {package} ended with {status}");
    // The link of another version, if there is one.
    let _ = std::fs::remove_file(&link);
    symlink(&binary, &link)
}

fn symlink(file: &Path, link: &Path) -> Result<()> {
    #[cfg(unix)]
    let made = std::os::unix::fs::symlink(file, link);
    #[cfg(windows)]
    let made = std::os::windows::fs::symlink_file(file, link);
    made.with_context(|| format!("cannot make the link {}", link.display()))
}

/// Installs zlib for native builds.
pub(crate) fn zlib() -> Result<()> {
    let advice = "zlib is missing: install it (Debian: apt-get install zlib1g-dev)";
    install_missing(|| has_header("zlib.h"), &["zlib1g-dev"], advice)
}

fn has_header(name: &str) -> bool {
    runs("cc", &["-E", "-include", name, "-xc", "-"])
}

/// Whether clang's runtime library for wasm32 is installed.
fn has_builtins_for_wasi() -> bool {
    let mut clang = Command::new("clang");
    let asked = clang.args(["--target=wasm32-wasi", "--print-libgcc-file-name"]);
    let Ok(output) = asked.output() else {
        return false;
    };
    let path = String::from_utf8_lossy(&output.stdout);
    Path::new(path.trim()).is_file()
}

/// Installs Go 1.21 or newer, which can compile to WASI. Debian 12 has it in its backports.
pub(crate) fn go(target: &Path) -> Result<()> {
    let advice = "Go 1.21 or newer is missing: install it (Debian 12: apt-get install -t bookworm-backports golang-go)";
    let release = std::fs::read_to_string("/etc/os-release").unwrap_or_default();
    if has_go() || !release.contains("VERSION_CODENAME=bookworm\n") || !is_root() {
        return install_missing(has_go, &["golang-go"], advice);
    }
    let folder = target.join("tools");
    std::fs::create_dir_all(&folder).context("cannot make a folder for tools")?;
    let list = folder.join("backports.list");
    let source = backports().context(advice)?;
    std::fs::write(&list, source).with_context(|| format!("cannot write {}", list.display()))?;
    // Passed with each call, so that the machine's own package sources stay unchanged.
    let from_list = format!("--option=Dir::Etc::SourceList={}", list.display());
    let options = [
        from_list.as_str(),
        "--option=APT::Get::List-Cleanup=0",
        "--option=APT::Default-Release=bookworm-backports",
    ];
    install_missing_with(&options, has_go, &["golang-go"], advice)
}

/// The backports of Debian 12 as a list for apt-get, from the server that this machine has its
/// packages from.
fn backports() -> Result<String> {
    // Before the first update, apt-get names no server.
    apt_get(&["update"])?;
    let format = "deb $(REPO_URI) $(RELEASE)-backports main";
    let mut servers = Command::new("apt-get");
    servers.args(["indextargets", "--format", format]).args([
        "Identifier: Packages",
        "Release: bookworm",
        "Component: main",
    ]);
    let output = servers.output().context("cannot start apt-get")?;
    let list = String::from_utf8(output.stdout).context("apt-get prints no text")?;
    ensure!(!list.is_empty(), "apt-get has no source for Debian 12");
    Ok(list)
}

fn has_go() -> bool {
    let Ok(output) = Command::new("go").args(["env", "GOVERSION"]).output() else {
        return false;
    };
    let version = String::from_utf8_lossy(&output.stdout);
    let minor = version.strip_prefix("go1.").and_then(|rest| {
        let digits = rest.split(|char: char| !char.is_ascii_digit()).next()?;
        digits.parse::<u32>().ok()
    });
    minor.is_some_and(|minor| minor >= 21)
}

/// Installs missing packages on Debian as root. Anywhere else it fails with `advice`.
fn install_missing(
    is_there: impl Fn() -> bool,
    packages: &[&str],
    advice: &'static str,
) -> Result<()> {
    install_missing_with(&[], is_there, packages, advice)
}

/// As [`install_missing`], with options for apt-get.
fn install_missing_with(
    options: &[&str],
    is_there: impl Fn() -> bool,
    packages: &[&str],
    advice: &'static str,
) -> Result<()> {
    if is_there() {
        return Ok(());
    }
    let is_debian_root = Path::new("/etc/debian_version").exists() && is_root();
    ensure!(is_debian_root, advice);
    apt_get(&[options, &["update"]].concat()).context(advice)?;
    let install = ["install", "--yes", "--no-install-recommends"];
    apt_get(&[options, &install, packages].concat()).context(advice)?;
    ensure!(is_there(), advice);
    Ok(())
}

fn has_postgresql() -> bool {
    let debian = std::fs::read_dir("/usr/lib/postgresql");
    let versions = debian.into_iter().flatten().flatten();
    let mut folders: Vec<PathBuf> = versions.map(|version| version.path().join("bin")).collect();
    if let Some(path) = std::env::var_os("PATH") {
        folders.extend(std::env::split_paths(&path));
    }
    folders.iter().any(|folder| folder.join("initdb").is_file())
}

fn is_root() -> bool {
    let output = Command::new("id").arg("-u").output();
    output.is_ok_and(|output| output.stdout.trim_ascii() == b"0")
}

fn apt_get(args: &[&str]) -> Result<()> {
    let mut command = Command::new("apt-get");
    command.args(args).env("DEBIAN_FRONTEND", "noninteractive");
    let status = command.stdin(Stdio::null()).status();
    let status = status.context("cannot start apt-get")?;
    if !status.success() {
        bail!("apt-get {} ended with {status}", args.join(" "));
    }
    Ok(())
}

/// Runs a command to its end, and fails unless it succeeds.
pub(crate) fn succeed(command: &mut Command) -> Result<()> {
    let program = command.get_program().to_string_lossy().into_owned();
    let status = command.stdin(Stdio::null()).status();
    let status = status.with_context(|| format!("cannot start {program}"))?;
    ensure!(status.success(), "{program} ended with {status}");
    Ok(())
}

/// The same, and returns what it prints.
pub(crate) fn output(command: &mut Command) -> Result<String> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command
        .stdin(Stdio::null())
        .stderr(Stdio::inherit())
        .output();
    let output = output.with_context(|| format!("cannot start {program}"))?;
    let status = output.status;
    ensure!(status.success(), "{program} ended with {status}");
    String::from_utf8(output.stdout).with_context(|| format!("{program} prints no text"))
}

/// Whether this command starts and succeeds.
pub(crate) fn runs(program: &str, args: &[&str]) -> bool {
    let mut command = Command::new(program);
    command
        .args(args)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    command.status().is_ok_and(|status| status.success())
}
