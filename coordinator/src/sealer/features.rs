//! Storage nodes that do not know a feature of the ledger yet. An older version refuses the first
//! block with an entry of the feature, and with it all later ones.

use super::changing::{ChangeError, StorageMembership};
use super::founding::Seat;
use crate::store::StoreError;
use shared::ids::AckKey;
use shared::ledger::feature;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use storage_node::Link;

/// Time for a storage node's answer.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Names of storage nodes that do not know a feature of the ledger. The leader takes no entries of
/// the feature until there are none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Without {
    /// They must be upgraded.
    pub older: Vec<String>,
    /// They do not answer, and have not said that they know it since this coordinator leads.
    pub silent: Vec<String>,
}

/// The features that a storage node knows.
#[derive(Debug)]
struct Answer {
    name: String,
    features: Vec<String>,
    /// It does not answer now. It may know more than it said last: it may be away for its upgrade.
    is_silent: bool,
}

/// What each storage node answered last. One that is away for a while still knows it.
pub(super) type LastAnswers = Mutex<BTreeMap<AckKey, Vec<String>>>;

impl Without {
    /// Whether all storage nodes know the feature.
    pub fn is_empty(&self) -> bool {
        self.older.is_empty() && self.silent.is_empty()
    }

    fn of(feature: &str, answers: &[Answer]) -> Self {
        let mut without = Self::default();
        for answer in answers {
            if answer.features.iter().any(|one| one == feature) {
                continue;
            }
            let names = if answer.is_silent {
                &mut without.silent
            } else {
                &mut without.older
            };
            names.push(answer.name.clone());
        }
        without
    }
}

impl StorageMembership {
    /// Storage nodes that do not know this feature of [`feature::KNOWN`]. Once the ledger uses it,
    /// there are none.
    pub async fn without(&self, feature: &str) -> Result<Without, ChangeError> {
        let mut without = self.without_each(&[feature]).await?;
        Ok(without.remove(feature).unwrap_or_default())
    }

    /// The same for several features. Each storage node is asked once.
    pub(super) async fn without_each<'a>(
        &self,
        features: &[&'a str],
    ) -> Result<BTreeMap<&'a str, Without>, ChangeError> {
        let mut all = BTreeMap::new();
        let mut unused = Vec::new();
        for feature in features.iter().copied() {
            if self.uses(feature).await? {
                all.insert(feature, Without::default());
            } else {
                unused.push(feature);
            }
        }
        if unused.is_empty() {
            return Ok(all);
        }
        let members = self.members().await?;
        let seats = members.map_or_default(|members| members.nodes);
        let asked = seats
            .iter()
            .map(|(seat, link)| self.known_features(seat, link));
        let answers = futures_util::future::join_all(asked).await;
        let unused = unused.into_iter();
        all.extend(unused.map(|feature| (feature, Without::of(feature, &answers))));
        Ok(all)
    }

    /// Names a storage node that is to be added if it does not know what the ledger uses.
    pub(super) async fn lacks(&self, seat: &Seat, link: &Link) -> Result<Without, ChangeError> {
        let answer = [self.known_features(seat, link).await];
        for feature in feature::KNOWN {
            let without = Without::of(feature, &answer);
            if !without.is_empty() && self.uses(feature).await? {
                return Ok(without);
            }
        }
        Ok(Without::default())
    }

    /// Whether the ledger has entries of a feature. All its storage nodes know it then.
    async fn uses(&self, feature: &str) -> Result<bool, StoreError> {
        match feature {
            feature::SOURCES => self.store.has_sources().await,
            feature::REUSE => self.store.has_reuse().await,
            feature::EMPTY => self.store.has_empty_version().await,
            feature::FILES => self.store.uses_files_feature().await,
            feature::SUMS => self.store.has_studies().await,
            feature::POLICIES => self.store.uses_policies_feature().await,
            _ => Ok(false),
        }
    }

    async fn known_features(&self, seat: &Seat, link: &Link) -> Answer {
        let asked = tokio::time::timeout(TIMEOUT, link.ledger_features()).await;
        let answer = asked.ok().and_then(Result::ok);
        Answer {
            name: seat.name.clone(),
            is_silent: answer.is_none(),
            features: remember(&self.features, seat.ack_key, answer),
        }
    }
}

/// The features in a new answer or, if there is none, in the last one.
fn remember(last: &LastAnswers, node: AckKey, answer: Option<Vec<String>>) -> Vec<String> {
    let mut last = last.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(features) = answer {
        last.insert(node, features);
    }
    last.get(&node).cloned().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_storage_node_that_is_away_knows_what_it_has_said_before() {
        let (last, node) = (LastAnswers::default(), AckKey([1; 32]));
        assert!(remember(&last, node, None).is_empty());
        let sources = vec![feature::SOURCES.to_owned()];
        assert_eq!(remember(&last, node, Some(sources.clone())), sources);
        assert_eq!(remember(&last, node, None), sources);
        let all = feature::known();
        assert_eq!(remember(&last, node, Some(all.clone())), all);
        assert!(remember(&last, AckKey([2; 32]), None).is_empty());
    }

    #[test]
    fn storage_nodes_that_are_older_or_silent_are_named() {
        let answers = [
            ("s1", feature::known(), false),
            ("s2", vec![feature::SOURCES.to_owned()], false),
            ("s3", vec![feature::SOURCES.to_owned()], true),
        ]
        .map(|(name, features, is_silent)| Answer {
            name: name.to_owned(),
            features,
            is_silent,
        });
        let without = Without::of(feature::REUSE, &answers);
        assert_eq!(without.older, ["s2"]);
        assert_eq!(without.silent, ["s3"]);
        assert!(Without::of(feature::SOURCES, &answers).is_empty());
    }
}
