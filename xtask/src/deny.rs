//! Checks packages, licences and sources by the rules of `deny.toml`.
//!
//! cargo-deny takes minutes to build, so this applies the same rules itself. A key that it does not
//! know is an error. Security advisories need a network: cargo-deny checks them before a release
//! (CONTRIBUTING.md).

use crate::cargo::{self, Metadata};
use crate::javascript;
use crate::programs::WORKSPACE;
use anyhow::{Context as _, Result, bail, ensure};
use serde::Deserialize;
use spdx::{Expression, Licensee, ParseMode};
use std::fs;

/// `deny.toml`, as far as the project uses it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Rules {
    graph: Graph,
    bans: Bans,
    licenses: Licenses,
    sources: Sources,
    /// Only used by `cargo deny check advisories`.
    #[serde(rename = "advisories")]
    _advisories: toml::Table,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct Graph {
    all_features: bool,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct Bans {
    multiple_versions: Allowed,
    wildcards: Denied,
    allow_wildcard_paths: bool,
    deny: Vec<Ban>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Ban {
    #[serde(rename = "crate")]
    name: String,
    reason: String,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Licenses {
    allow: Vec<String>,
    #[serde(default)]
    exceptions: Vec<Exception>,
    private: Private,
}

/// More licences for one package.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Exception {
    #[serde(rename = "crate")]
    name: String,
    allow: Vec<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Private {
    ignore: bool,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct Sources {
    unknown_registry: Denied,
    unknown_git: Denied,
}

/// The only level implemented for rules that are checked.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Denied {
    Deny,
}

/// The only level implemented for rules that are not checked.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Allowed {
    Allow,
}

/// A package in the output of `cargo metadata`.
#[derive(Debug, Deserialize)]
struct Package {
    /// The same in every workspace.
    id: String,
    name: String,
    version: String,
    license: Option<String>,
    /// `None` for members of the workspace.
    source: Option<String>,
    /// Registries that it may be published to. An empty list makes it private.
    publish: Option<Vec<String>>,
    dependencies: Vec<Dependency>,
}

#[derive(Debug, Deserialize)]
struct Dependency {
    name: String,
    req: String,
    path: Option<String>,
    source: Option<String>,
    /// `None` for the default registry (cargo-metadata(1), "JSON format").
    registry: Option<String>,
}

/// How cargo names its default registry in the field `source`, also with a mirror.
fn default_registry(packages: &[Package]) -> Option<&str> {
    let dependencies = packages.iter().flat_map(|package| &package.dependencies);
    dependencies
        .filter(|dependency| dependency.registry.is_none())
        .filter_map(|dependency| dependency.source.as_deref())
        .find(|source| source.starts_with("registry+"))
}

/// Checks every package that the workspace or the guest programs can use. The error lists all
/// violations.
pub(crate) fn check() -> Result<()> {
    let path = cargo::workspace().join("deny.toml");
    let text = fs::read_to_string(&path).context("cannot read deny.toml")?;
    let rules: Rules = toml::from_str(&text).context("deny.toml has a rule unknown to xtask")?;
    ensure!(
        rules.graph.all_features,
        "deny.toml: only all-features = true is known here"
    );
    let mut packages = Metadata::with_all_features(&[])?.packages::<Package>()?;
    for workspace in [WORKSPACE, javascript::WORKSPACE] {
        packages.extend(Metadata::with_all_features(&[workspace])?.packages::<Package>()?);
    }
    packages.sort_by(|one, other| one.id.cmp(&other.id));
    packages.dedup_by(|one, other| one.id == other.id);
    let broken = rules.find_violations(&packages)?;
    if !broken.is_empty() {
        bail!("deny.toml is broken:\n  {}", broken.join("\n  "));
    }
    println!("{} packages keep the rules of deny.toml", packages.len());
    Ok(())
}

impl Rules {
    /// Violations, one line each.
    fn find_violations(&self, packages: &[Package]) -> Result<Vec<String>> {
        // Each level has a single value. Parsing refuses any other.
        let (Allowed::Allow, Denied::Deny) = (self.bans.multiple_versions, self.bans.wildcards);
        let (Denied::Deny, Denied::Deny) =
            (self.sources.unknown_registry, self.sources.unknown_git);
        let registry = default_registry(packages);
        let mut broken = Vec::new();
        for package in packages {
            let mut report = |fault: String| {
                broken.push(format!("{} {}: {fault}", package.name, package.version));
            };
            if let Some(ban) = self.bans.deny.iter().find(|ban| ban.name == package.name) {
                report(format!("is banned: {}", ban.reason));
            }
            let allowed = self.licenses.allowed_for(package)?;
            if let Some(fault) = self.licenses.find_violation(package, &allowed) {
                report(fault);
            }
            match package.source.as_deref() {
                Some(source) if Some(source) != registry => report(format!("comes from {source}")),
                Some(_) => {}
                // Only our own packages must not use wildcards. Those of the registry cannot be
                // changed here.
                None => {
                    let wild = package.dependencies.iter().filter(|dependency| {
                        let is_path = dependency.path.is_some() && self.bans.allow_wildcard_paths;
                        dependency.req == "*" && !is_path
                    });
                    for dependency in wild {
                        report(format!("takes any version of {}", dependency.name));
                    }
                }
            }
        }
        Ok(broken)
    }
}

impl Licenses {
    fn allowed_for(&self, package: &Package) -> Result<Vec<Licensee>> {
        let own = self
            .exceptions
            .iter()
            .filter(|exception| exception.name == package.name);
        let licenses = self
            .allow
            .iter()
            .chain(own.flat_map(|exception| &exception.allow));
        licenses
            .map(|license| {
                Licensee::parse(license)
                    .with_context(|| format!("deny.toml: no licence: {license}"))
            })
            .collect()
    }

    fn find_violation(&self, package: &Package, allowed: &[Licensee]) -> Option<String> {
        let is_private = package.publish.as_ref().is_some_and(Vec::is_empty);
        if is_private && self.private.ignore {
            return None;
        }
        let Some(license) = &package.license else {
            return Some("names no licence".into());
        };
        // Old packages write "MIT/Apache-2.0", which cargo-deny accepts, too.
        let expression = match Expression::parse_mode(license, ParseMode::LAX) {
            Ok(expression) => expression,
            Err(error) => {
                return Some(format!(
                    "cannot read the licence {license}: {}",
                    error.reason
                ));
            }
        };
        let is_allowed = expression.evaluate(|requirement| {
            allowed
                .iter()
                .any(|licensee| licensee.satisfies(requirement))
        });
        (!is_allowed).then(|| format!("the licence {license} is not allowed"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const REGISTRY: &str = "registry+https://example.org/default";

    const RULES: &str = r#"
        [graph]
        all-features = true
        [bans]
        multiple-versions = "allow"
        wildcards = "deny"
        allow-wildcard-paths = true
        deny = [{ crate = "openssl", reason = "TLS is rustls" }]
        [licenses]
        allow = ["MIT", "Apache-2.0"]
        exceptions = [{ crate = "prio", allow = ["MPL-2.0"] }]
        private = { ignore = true }
        [sources]
        unknown-registry = "deny"
        unknown-git = "deny"
        [advisories]
        ignore = []
    "#;

    fn package(name: &str, license: &str, source: &str) -> Package {
        let license = (!license.is_empty()).then(|| license.to_owned());
        Package {
            id: name.into(),
            name: name.into(),
            version: "1.0.0".into(),
            license,
            source: Some(source.into()),
            publish: None,
            dependencies: Vec::new(),
        }
    }

    /// A package of the workspace with these dependencies.
    fn own(dependencies: Vec<Dependency>) -> Package {
        Package {
            source: None,
            dependencies,
            ..package("ours", "MIT", "")
        }
    }

    fn dependency(req: &str, source: &str, registry: Option<&str>) -> Dependency {
        Dependency {
            name: "serde".into(),
            req: req.into(),
            path: None,
            source: Some(source.into()),
            registry: registry.map(str::to_owned),
        }
    }

    fn faults(package: Package) -> Vec<String> {
        let rules: Rules = toml::from_str(RULES).unwrap();
        let user = own(vec![dependency("1", REGISTRY, None)]);
        rules.find_violations(&[package, user]).unwrap()
    }

    #[test]
    fn a_package_with_an_allowed_licence_from_the_default_registry_is_fine() {
        for license in ["MIT", "MIT/Apache-2.0", "GPL-3.0 OR Apache-2.0"] {
            assert_eq!(faults(package("serde", license, REGISTRY)), [""; 0]);
        }
    }

    #[test]
    fn an_exception_is_for_its_package_alone() {
        assert_eq!(faults(package("prio", "MPL-2.0", REGISTRY)), [""; 0]);
        let other = faults(package("a", "MPL-2.0", REGISTRY));
        assert_eq!(other, ["a 1.0.0: the licence MPL-2.0 is not allowed"]);
    }

    #[test]
    fn each_broken_rule_is_named() {
        let banned = faults(package("openssl", "MIT", REGISTRY));
        assert_eq!(banned, ["openssl 1.0.0: is banned: TLS is rustls"]);
        let both = faults(package("a", "MIT AND GPL-3.0", REGISTRY));
        assert_eq!(
            both,
            ["a 1.0.0: the licence MIT AND GPL-3.0 is not allowed"]
        );
        let none = faults(package("a", "", REGISTRY));
        assert_eq!(none, ["a 1.0.0: names no licence"]);
        let wild = faults(own(vec![dependency("*", REGISTRY, None)]));
        assert_eq!(wild, ["ours 1.0.0: takes any version of serde"]);
    }

    #[test]
    fn a_package_from_git_or_another_registry_is_refused() {
        let other = "https://example.org/other";
        for (source, registry) in [
            (format!("git+{other}"), None),
            (format!("registry+{other}"), Some(other)),
        ] {
            let mut foreign = package("a", "MIT", &source);
            foreign.dependencies = vec![dependency("1", &source, registry)];
            assert_eq!(faults(foreign), [format!("a 1.0.0: comes from {source}")]);
        }
    }

    #[test]
    fn a_rule_that_is_not_known_is_refused() {
        for (known, unknown) in [
            ("[sources]", "[sources]\nallow-git = []"),
            ("wildcards = \"deny\"", "wildcards = \"warn\""),
        ] {
            let text = RULES.replace(known, unknown);
            assert!(toml::from_str::<Rules>(&text).is_err(), "{unknown}");
        }
    }
}
