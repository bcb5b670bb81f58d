//! Invitation links. Each has the secret key of one admitted contributor in its fragment, which
//! browsers do not send.

use crate::crypto::SecretKey;
use crate::ids::{StudyId, from_hex, to_hex};

#[derive(Debug, Clone)]
pub struct Invitation {
    /// Beginning of the study's id, so that a coordinator cannot show other rules.
    study: [u8; 16],
    pub key: SecretKey,
}

impl Invitation {
    /// Beginning of the fragment.
    pub const PREFIX: &str = "invitation=";

    pub fn new(study: StudyId, key: SecretKey) -> Self {
        let study = *study.0.first_chunk().expect("an id has 32 bytes");
        Self { study, key }
    }

    /// Reads the fragment of a link, without its `#`.
    pub fn parse(fragment: &str) -> Option<Self> {
        let (study, seed) = fragment.strip_prefix(Self::PREFIX)?.split_at_checked(32)?;
        Some(Self {
            study: from_hex(study)?,
            key: SecretKey::from_seed(&from_hex(seed)?),
        })
    }

    pub fn is_for(&self, study: StudyId) -> bool {
        study.0.starts_with(&self.study)
    }

    /// The link to the page of the study `name` at the coordinator `url`.
    pub fn link(&self, url: &str, name: &str) -> String {
        let (study, seed) = (to_hex(&self.study), to_hex(&self.key.seed()));
        format!(
            "{}/studies/{name}#{}{study}{seed}",
            url.trim_end_matches('/'),
            Self::PREFIX
        )
    }
}
