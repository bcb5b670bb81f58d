//! Starts the user's own Python, which has no sandbox. The working directory may be a stranger's
//! folder, so nothing is imported from there.

use std::process::{Command, Stdio};

/// `-c` and `-m` put the working directory first in `sys.path`. `sys` itself is built in.
const WITHOUT_WORKING_DIRECTORY: &str = "import sys; sys.path[:] = filter(None, sys.path)";

/// Like `python3 -c CODE`.
pub fn with_code(code: &str) -> Command {
    let mut python = Command::new(crate::tools::PYTHON);
    // Python 3.13 imports `linecache` before the code runs. Python 3.10 ignores this variable.
    python.env("PYTHONSAFEPATH", "1").stdin(Stdio::null());
    python.args(["-c", &format!("{WITHOUT_WORKING_DIRECTORY}\n{code}")]);
    python
}

/// Like `python3 -m NAME`.
pub fn with_module(name: &str) -> Command {
    with_code(&format!(
        "import runpy; runpy.run_module('{name}', run_name='__main__', alter_sys=True)"
    ))
}

/// The absolute path of `python3`, if there is one that is new enough for uv.
pub fn path_for_uv() -> Option<String> {
    let said = with_code("if sys.version_info >= (3, 8): print(sys.executable)")
        .output()
        .ok()?;
    let path = String::from_utf8(said.stdout).ok()?;
    Some(path.trim_end().to_owned()).filter(|path| !path.is_empty())
}
