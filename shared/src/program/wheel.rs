//! Wheels, the archives of Python's packages. Functions can import those without native code.

/// Whether a wheel with this tag, `PYTHON-ABI-PLATFORM`, has no native code (PEP 425).
pub fn is_pure(tag: &str) -> bool {
    tag.ends_with("-none-any")
}

/// The name of the package, if a job's file with this path is a wheel with native code. Only wheels
/// outside folders are imported. Their names are `NAME-VERSION[-BUILD]-TAG.whl` (PEP 427).
pub fn native_package(path: &str) -> Option<&str> {
    let stem = path.strip_suffix(".whl").filter(|_| !path.contains('/'))?;
    // Browsers add a number to a file that was downloaded before.
    let stem = stem.split([' ', '(']).next()?;
    let (name, rest) = stem.split_once('-')?;
    (!is_pure(rest)).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::native_package;

    #[test]
    fn a_wheel_with_native_code_is_known_by_its_name() {
        for (path, native) in [
            ("simpy-4.1.2-py3-none-any.whl", None),
            ("six-1.16.0-py2.py3-none-any (1).whl", None),
            ("scipy-1.16.0-cp313-cp313-win_amd64.whl", Some("scipy")),
            ("ruff-0.9.0-py3-none-macosx_11_0_arm64.whl", Some("ruff")),
            ("data/scipy-1.16.0-cp313-cp313-win_amd64.whl", None),
            ("my-notes.txt", None),
        ] {
            assert_eq!(native_package(path), native, "{path}");
        }
    }
}
