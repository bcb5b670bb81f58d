//! What a client keeps of a ledger between visits: the policies from the first visit on, and the
//! newest head.

use crate::ids::{Digest, UnixMs};
use crate::ledger::log::checkpoint::Checkpoint;
use crate::ledger::log::note::Note;
use crate::ledger::log::policy_text::QuorumPolicy;
use serde::{Deserialize, Serialize};

/// The pinned state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PinnedLedger {
    /// The policy of the first visit, then each certified successor.
    pub policies: Vec<PinnedPolicy>,
    /// The newest checkpoint that was checked, with its signature lines.
    pub certificate: String,
    /// When it was checked.
    pub at_ms: UnixMs,
    /// The newest block at that time and the policy that it names, as the server said. The search
    /// for newer policies starts there.
    pub newest: Option<(u64, Digest)>,
    /// Epoch of the newest notice of a restored ledger that was accepted, or that existed on the
    /// first visit.
    #[serde(default)]
    pub restored: u64,
}

/// A policy, and which checkpoints it certifies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PinnedPolicy {
    pub text: String,
    /// Its version, if its entry was seen.
    pub version: Option<u32>,
    /// The policy certifies checkpoints of logs with more entries than this.
    pub above: u64,
}

/// An earlier head.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierHead {
    /// Number of entries.
    pub size: u64,
    /// When it was checked.
    pub at_ms: UnixMs,
}

impl PinnedLedger {
    /// Text of the policy that was pinned at the first visit. It never changes.
    pub fn first_policy(&self) -> &str {
        let first = self.policies.first();
        first.map_or("", |policy| policy.text.as_str())
    }

    /// The policy that certifies a checkpoint of this size.
    pub fn certifier(&self, size: u64) -> Option<QuorumPolicy> {
        let mut below = self.policies.iter().rev();
        let found = below.find(|policy| policy.above < size || policy.above == 0)?;
        QuorumPolicy::parse(&found.text).ok()
    }

    /// Texts of the policies, from the pinned one on.
    pub fn texts(&self) -> Vec<String> {
        let texts = self.policies.iter().map(|policy| policy.text.clone());
        texts.collect()
    }

    /// The pinned checkpoint.
    pub fn checkpoint(&self) -> Option<(Note, Checkpoint)> {
        let note = Note::parse(self.certificate.as_bytes()).ok()?;
        let checkpoint = note.text().parse().ok()?;
        Some((note, checkpoint))
    }

    /// Whether this state may be stored while `stored` is what is stored. It was checked against
    /// `base`, which was stored when the check began. Another tab or process may have stored
    /// another head since. Then the check must be repeated with that: otherwise a server could show
    /// each of them another history. A loss that the user accepts is stored without this question.
    pub fn may_replace(&self, stored: Option<&Self>, base: Option<&Self>) -> bool {
        Self::is_same(stored, base) || Self::is_same(stored, Some(self))
    }

    /// Whether two states have the same first policy, head and accepted notice. `None` is the state
    /// before the first visit.
    pub fn is_same(one: Option<&Self>, other: Option<&Self>) -> bool {
        let (Some(one), Some(other)) = (one, other) else {
            return one.is_none() && other.is_none();
        };
        let head = |state: &Self| state.checkpoint().map(|(_, head)| head);
        one.first_policy() == other.first_policy()
            && one.restored == other.restored
            && head(one) == head(other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::fixture::{log_key, quorum_policy};

    fn policy(threshold: usize, above: u64) -> PinnedPolicy {
        let old = quorum_policy();
        let witnesses = old.witnesses().to_vec();
        let text = QuorumPolicy::new(old.log().clone(), witnesses, "storage", threshold);
        PinnedPolicy {
            text: text.unwrap().to_string(),
            version: None,
            above,
        }
    }

    #[test]
    fn a_head_is_certified_by_the_policy_in_force_for_its_block() {
        let kept = PinnedLedger {
            policies: vec![policy(2, 0), policy(3, 10)],
            certificate: String::new(),
            at_ms: UnixMs(0),
            newest: None,
            restored: 0,
        };
        let threshold = |size| kept.certifier(size).unwrap().threshold();
        // The block that ends at 10 contains the new policy, so the old one certifies it.
        assert_eq!([1, 10, 11, u64::MAX].map(threshold), [2, 2, 3, 3]);
    }

    fn kept(size: u64, restored: u64) -> PinnedLedger {
        let checkpoint = Checkpoint {
            origin: quorum_policy().origin().to_owned(),
            size,
            root: Digest([1; 32]),
        };
        PinnedLedger {
            policies: vec![policy(2, 0)],
            certificate: checkpoint.sign(&log_key()).unwrap().to_string(),
            at_ms: UnixMs(0),
            newest: None,
            restored,
        }
    }

    #[test]
    fn a_head_is_stored_only_if_it_was_checked_against_the_stored_one() {
        let [old, other, new] = [100, 200, 300].map(|size| kept(size, 7));
        assert!(new.may_replace(None, None));
        assert!(new.may_replace(Some(&old), Some(&old)));
        // Two first visits at the same time, then two later ones.
        assert!(!new.may_replace(Some(&other), None));
        assert!(!new.may_replace(Some(&other), Some(&old)));
        assert!(!old.may_replace(Some(&other), None));
        // Both have found the same head.
        assert!(new.may_replace(Some(&kept(300, 7)), Some(&old)));
        // The user has accepted a loss since, or has forgotten the ledger.
        assert!(!new.may_replace(Some(&kept(100, 9)), Some(&old)));
        assert!(!new.may_replace(None, Some(&old)));
        let strangers = PinnedLedger {
            policies: vec![policy(3, 0)],
            ..kept(300, 7)
        };
        assert!(!strangers.may_replace(Some(&new), None));
    }

    #[test]
    fn what_browsers_kept_before_there_were_notices_is_still_read() {
        let text = r#"{"policies":[{"text":"log x","version":null,"above":0},{"text":"log y","version":1,"above":9}],
            "certificate":"x","at_ms":5,"newest":[3,"0101010101010101010101010101010101010101010101010101010101010101"]}"#;
        let kept: PinnedLedger = serde_json::from_str(text).unwrap();
        assert_eq!(kept.texts(), ["log x", "log y"]);
        assert_eq!(kept.newest, Some((3, Digest([1; 32]))));
        assert_eq!((kept.at_ms, kept.restored), (UnixMs(5), 0));
    }
}
