//! The two releases of Pyodide that programs are made of, with their pinned versions and hashes.

use std::collections::BTreeMap;

/// Versions by the normalised names of packages.
pub(super) type Pins = BTreeMap<String, String>;

/// A release of Pyodide, named by its Python.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Release {
    Python314,
    Python312,
}

/// A file of a release.
#[derive(Debug, Clone, Copy)]
pub(super) struct ReleaseFile {
    pub(super) name: &'static str,
    pub(super) sha256: &'static str,
}

/// A wheel that the user's package index has.
#[derive(Debug, Clone, Copy)]
pub(super) struct IndexWheel {
    pub(super) name: &'static str,
    pub(super) version: &'static str,
    pub(super) tag: &'static str,
    pub(super) sha256: &'static str,
    /// Another one of [`TESTED`].
    pub(super) needs: Option<&'static str>,
}

/// Time zones for `zoneinfo`, in every program.
pub(super) const TZDATA: IndexWheel = IndexWheel {
    name: "tzdata",
    version: "2026.6",
    tag: "py2.py3-none-any",
    sha256: "0a10eec6e13ef16b627fabed9a5f2ba61a62b1c67f327305f4e7e412a70b4aec",
    needs: None,
};

const TAG_314: &str = "cp314-cp314-pyemscripten_2026_0_wasm32";

/// The wheels that our tests run with Python 3.14, sorted by name. `xtask/src/wheels.rs` names them
/// too.
pub(super) const TESTED: [IndexWheel; 4] = [
    IndexWheel {
        name: "contourpy",
        version: "1.4.0",
        tag: TAG_314,
        sha256: "fa1b787362a3856e63dd2b89449f6c384d55ee1beb8f94f4bcc871b40f02462c",
        needs: Some("numpy"),
    },
    IndexWheel {
        name: "numpy",
        version: "2.6.0rc1",
        tag: TAG_314,
        sha256: "e716de8a724cf127b8a0accf200d13cc1f985021dfa99894085ea60c16755da8",
        needs: None,
    },
    IndexWheel {
        name: "pydantic-core",
        version: "2.50.5",
        tag: TAG_314,
        sha256: "b2910ec0fa5aeb9bef70156f2b79f4783978fdcfaa7b2f1b5d1814458d2e79a1",
        needs: Some("typing-extensions"),
    },
    IndexWheel {
        name: "typing-extensions",
        version: "4.16.0",
        tag: "py3-none-any",
        sha256: "481caa481374e813c1b176ada14e97f1f67a4539ce9cfeb3f350d78d6370c2e8",
        needs: None,
    },
];

/// Common packages without a pure wheel, with their versions in the lock files for 3.14 and 3.12.
/// This list saves the installer from downloading their wheels for the user's machine.
const COMMON_NATIVE: [(&str, &str, &str); 12] = [
    ("contourpy", "1.3.3", "1.3.0"),
    ("kiwisolver", "1.5.0", "1.4.5"),
    ("matplotlib", "3.10.8", "3.8.4"),
    ("numpy", "2.4.6", "2.0.2"),
    ("pandas", "3.0.2", "2.2.3"),
    ("pillow", "12.2.0", "10.2.0"),
    ("pyarrow", "22.0.0", "18.1.0"),
    ("pydantic-core", "2.41.5", "2.27.2"),
    ("scikit-image", "0.26.0", "0.25.0"),
    ("scikit-learn", "1.8.0", "1.6.1"),
    ("scipy", "1.18.0", "1.14.1"),
    ("statsmodels", "0.14.6", "0.14.4"),
];

/// Standard modules that the lock file for 3.12 lists as packages of version 1.0.0. An index has
/// unrelated packages of these names.
pub(super) const STANDARD_MODULES: [&str; 4] = ["hashlib", "lzma", "sqlite3", "ssl"];

impl Release {
    pub const fn python(self) -> &'static str {
        self.either("3.14.2", "3.12.7")
    }

    pub(crate) const fn minor(self) -> &'static str {
        self.either("3.14", "3.12")
    }

    pub(crate) const fn pyodide(self) -> &'static str {
        self.either("314.0.8", "0.27.7")
    }

    /// The release whose wheels fit a Python such as `3.14.2`.
    pub(super) fn of_python(version: &str) -> Option<Self> {
        let (minor, _) = version.rsplit_once('.')?;
        let mut all = [Self::Python314, Self::Python312].into_iter();
        all.find(|release| release.minor() == minor)
    }

    /// The platform tags of its native wheels, separated by spaces. PEP 783 renamed the older one.
    pub(super) const fn platforms(self) -> &'static str {
        self.either(
            "pyemscripten_2026_0_wasm32",
            "pyemscripten_2024_0_wasm32 pyodide_2024_0_wasm32",
        )
    }

    /// Hash of npm's package `pyodide`, which has the next three files.
    pub(super) const fn tarball_sha256(self) -> &'static str {
        self.either(
            "9a52704e0ae5b07aaacb8e4fed9f1658e8024694a078695ea45ac79dee4cefcb",
            "89d5d952675eb08e11286e52c7238f1248ce71726e896db9703e73bef23dc343",
        )
    }

    pub(super) const fn module(self) -> ReleaseFile {
        ReleaseFile {
            name: "pyodide.asm.wasm",
            sha256: self.either(
                "e14d49ceca9b4a0e274ea918f3a898de2d3880b6e5573a6cfe1a2267ecc70329",
                "a50dd1843f805a0b7c45b61037ee0d7b26dfe85efe0e18ef95a34ad24e401f5f",
            ),
        }
    }

    pub(super) const fn library(self) -> ReleaseFile {
        ReleaseFile {
            name: "python_stdlib.zip",
            sha256: self.either(
                "2bd3394a145bfbbe5bbc9d9d6ab9136abbb986c6fef6c142b3a2962227aa5c28",
                "16611534726e5d8ac2bd8f926410b2dcb8d6f49aa24913463533b457a2115c16",
            ),
        }
    }

    pub(super) const fn lock_file(self) -> ReleaseFile {
        ReleaseFile {
            name: "pyodide-lock.json",
            sha256: self.either(
                "5dc2fc119108bc148c7457dc86e7675b5c87e1cafd420b9c34c1eaef7b36c010",
                "9c45b916001a750f4102fc287494f3eab215909c7535c626a20db80fd6333e2c",
            ),
        }
    }

    /// The versions of the common native packages and the standard modules in the lock file.
    pub(super) fn common_pins(self) -> Pins {
        let native = COMMON_NATIVE.map(|(name, new, old)| (name, self.either(new, old)));
        let standard = STANDARD_MODULES.map(|name| (name, "1.0.0"));
        let all = native.into_iter().chain(standard);
        all.map(|(name, version)| (name.to_owned(), version.to_owned()))
            .collect()
    }

    /// Whether every program of this release has the package.
    pub(super) fn always_has(self, name: &str) -> bool {
        [TZDATA.name, "sqlite3"].contains(&name)
            || (self == Self::Python314 && STANDARD_MODULES.contains(&name))
    }

    const fn either(self, for_314: &'static str, for_312: &'static str) -> &'static str {
        match self {
            Self::Python314 => for_314,
            Self::Python312 => for_312,
        }
    }
}

/// Whether a package is known to be native without asking an index.
pub(super) fn is_common_native(name: &str) -> bool {
    COMMON_NATIVE.iter().any(|(known, ..)| *known == name)
}

pub(super) fn is_tested(name: &str) -> bool {
    TESTED.iter().any(|wheel| wheel.name == name)
}
