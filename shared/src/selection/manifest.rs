//! Manifest of a selection policy. Its hash is in the Prog and in every Job with that policy.

use crate::job::Policy;
use crate::program::AD_HOC_VERSION;
use crate::program::manifest::{MAX_MANIFEST_BYTES, ManifestError, check_heading};
use crate::text::plain::hidden_in;
use serde::{Deserialize, Serialize};

/// A checked manifest of a selection policy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyManifest {
    /// `[a-z][a-z0-9-]{1,39}`, and not the name of a policy of the coordinator itself.
    pub name: String,
    /// Semantic version, such as 1.0.0.
    pub version: String,
    /// Whom the policy prefers, in a sentence of at most 200 characters.
    pub summary: String,
    /// JavaScript that defines `weight`. Absent if the module itself is the policy.
    pub script: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Json {
    kind: Kind,
    name: String,
    version: String,
    summary: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    script: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Policy,
}

impl PolicyManifest {
    /// Whether a manifest says that it is that of a policy. It may still be invalid.
    pub fn is_policy(manifest: &[u8]) -> bool {
        #[derive(Deserialize)]
        struct Marked {
            kind: String,
        }
        let marked = serde_json::from_slice::<Marked>(manifest);
        marked.is_ok_and(|marked| marked.kind == "policy")
    }

    pub fn parse(bytes: &[u8]) -> Result<Self, ManifestError> {
        if bytes.len() > MAX_MANIFEST_BYTES {
            return Err(ManifestError::TooLarge(bytes.len()));
        }
        let json: Json = serde_json::from_slice(bytes)
            .map_err(|error| ManifestError::Json(error.to_string()))?;
        check_heading(&json.name, &json.version, &json.summary)?;
        if json.name.parse::<Policy>().is_ok() {
            let problem = format!("{} is a built-in policy; choose another name", json.name);
            return Err(ManifestError::field("name", problem));
        }
        check_visible("summary", &json.summary)?;
        if let Some(script) = &json.script {
            if script.trim().is_empty() {
                let problem = "it is empty; it must define the function weight(volunteer)";
                return Err(ManifestError::field("script", problem));
            }
            check_visible("script", &script.replace(['\n', '\r', '\t'], " "))?;
        }
        Ok(Self {
            name: json.name,
            version: json.version,
            summary: json.summary,
            script: json.script,
        })
    }

    /// The bytes to publish. Only [`Self::parse`] checks them.
    pub fn to_bytes(&self) -> Vec<u8> {
        let json = Json {
            kind: Kind::Policy,
            name: self.name.clone(),
            version: self.version.clone(),
            summary: self.summary.clone(),
            script: self.script.clone(),
        };
        serde_json::to_vec(&json).expect("texts can be written as JSON")
    }

    /// Manifest of a policy that comes with a job. Its Prog has the ad-hoc name.
    pub fn ad_hoc(script: Option<String>) -> Self {
        Self {
            name: "policy".to_owned(),
            version: AD_HOC_VERSION.to_owned(),
            summary: "A submitter's own selection policy.".to_owned(),
            script,
        }
    }
}

/// Readers of a result must see the text that ran, so nothing may hide or reorder it.
fn check_visible(field: &str, text: &str) -> Result<(), ManifestError> {
    match hidden_in(text) {
        Some(character) => {
            let problem = format!("it contains the hidden character {character}; remove it");
            Err(ManifestError::field(field, problem))
        }
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::program::manifest::Manifest;
    use serde_json::{Value, json};

    fn with(field: &str, value: &str) -> Vec<u8> {
        let bytes = PolicyManifest::ad_hoc(None).to_bytes();
        let mut manifest: Value = serde_json::from_slice(&bytes).unwrap();
        manifest[field] = json!(value);
        manifest.to_string().into_bytes()
    }

    /// Other bytes would have another hash, and earlier results would no longer be reused.
    #[test]
    fn the_bytes_of_an_ad_hoc_policy_never_change() {
        let manifest = PolicyManifest::ad_hoc(Some("a\r\n\t\"ä\"".to_owned()));
        let expected = r#"{"kind":"policy","name":"policy","version":"0.0.0","summary":"A submitter's own selection policy.","script":"a\r\n\t\"ä\""}"#;
        assert_eq!(manifest.to_bytes(), expected.as_bytes());
        assert_eq!(PolicyManifest::parse(expected.as_bytes()), Ok(manifest));
        let module = PolicyManifest::ad_hoc(None);
        assert!(module.to_bytes().ends_with(b"policy.\"}"));
        assert_eq!(PolicyManifest::parse(&module.to_bytes()), Ok(module));
    }

    #[test]
    fn every_refusal_says_what_is_wrong() {
        let long = "1".repeat(MAX_MANIFEST_BYTES);
        for (field, value, words) in [
            ("kind", "program", "expected `policy`"),
            ("licence", "MIT", "unknown field `licence`"),
            ("name", "Careful", "field name"),
            ("name", "proven", "proven is a built-in policy"),
            ("version", "1", "field version"),
            ("summary", "a\nb", "must be one line"),
            ("summary", "a\u{202e}b", "U+202E"),
            ("script", " \n", "it is empty"),
            ("script", "1 // \u{2066}", "U+2066"),
            ("script", "\u{1b}[2J", "U+001B"),
            ("script", long.as_str(), "at most 65536"),
        ] {
            let error = PolicyManifest::parse(&with(field, value)).unwrap_err();
            assert!(error.to_string().contains(words), "{field}: {error}");
        }
    }

    #[test]
    fn a_policy_is_no_program_for_jobs() {
        let invalid = with("name", "proven");
        assert!(PolicyManifest::is_policy(&invalid));
        assert_eq!(Manifest::parse(&invalid), Err(ManifestError::Policy));
        for other in [with("kind", "x"), b"{}".to_vec(), Vec::new()] {
            assert!(!PolicyManifest::is_policy(&other));
        }
    }
}
