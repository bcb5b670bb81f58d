//! Who can read which versions of a source, and which of them the next version would open.
//!
//! The newest version decides who reads all versions that are kept. So a harmless version for more
//! readers also gives them the earlier ones, and its owner must agree to that first.

use super::{KEEP_ALL, Reach, first_kept};
use crate::ids::{SubmitterKey, UnixMs};
use crate::standing_job::PublishedAs;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Consecutive versions of a source, at least one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions {
    pub first: u64,
    pub last: u64,
}

/// The present state of a name on the server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Readership {
    pub name: String,
    /// `None` if nobody has used the name.
    pub owner_key: Option<SubmitterKey>,
    /// The versions that can be read. `None` if the name is free, or the source was taken down.
    pub kept: Option<Versions>,
    pub reach: Reach,
    /// How many versions the newest one keeps.
    pub keep: u16,
    /// Keys with a valid Grant. They also read what is published after a take-down.
    pub readers: Vec<Reader>,
}

/// A key that its owner has given access to a source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reader {
    pub key: SubmitterKey,
    pub until_ms: Option<UnixMs>,
    /// What it wrote when it asked for access. Only the owner gets this.
    pub note: String,
}

/// What the next version says about its readers. `None` leaves a setting as it is.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NextReaders {
    pub reach: Option<Reach>,
    pub keep: Option<u16>,
    /// Keys that get access together with the version.
    pub keys: BTreeSet<SubmitterKey>,
}

impl Versions {
    /// `None` if `first` comes after `last`.
    pub fn between(first: u64, last: u64) -> Option<Self> {
        (first <= last).then_some(Self { first, last })
    }
}

impl std::fmt::Display for Versions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.first == self.last {
            write!(f, "version {}", self.first)
        } else {
            write!(f, "versions {} to {}", self.first, self.last)
        }
    }
}

impl NextReaders {
    /// What each version of a standing job says.
    pub const fn of_standing_job(published: &PublishedAs) -> Self {
        Self {
            reach: Some(published.reach),
            keep: Some(published.keep),
            keys: BTreeSet::new(),
        }
    }
}

impl Readership {
    /// The state of a name that nobody has used.
    pub const fn of_free_name(name: String) -> Self {
        Self {
            name,
            owner_key: None,
            kept: None,
            reach: Reach::Readers,
            keep: KEEP_ALL,
            readers: Vec::new(),
        }
    }

    /// The present versions that stay readable beside a next one with this `keep`.
    pub fn kept_with(&self, keep: Option<u16>) -> Option<Versions> {
        let Versions { first, last } = self.kept?;
        let limit = first_kept(last.saturating_add(1), keep.unwrap_or(self.keep));
        Versions::between(first.max(limit), last)
    }

    /// The present versions that would get more readers with the next one.
    pub fn opened_by(&self, next: &NextReaders) -> Option<Versions> {
        if self.reach == Reach::Everybody {
            return None;
        }

        let has_new_key = next.keys.iter().any(|key| !self.has_access(*key));
        if next.reach == Some(Reach::Everybody) || has_new_key {
            self.kept_with(next.keep)
        } else {
            None
        }
    }

    fn has_access(&self, key: SubmitterKey) -> bool {
        self.owner_key == Some(key) || self.readers.iter().any(|reader| reader.key == key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OWNER: SubmitterKey = SubmitterKey([1; 32]);
    const READER: SubmitterKey = SubmitterKey([2; 32]);
    const STRANGER: SubmitterKey = SubmitterKey([3; 32]);

    /// A source for one reader, whose first two versions are no longer kept.
    fn private() -> Readership {
        Readership {
            owner_key: Some(OWNER),
            kept: Versions::between(3, 6),
            readers: vec![Reader {
                key: READER,
                until_ms: Some(UnixMs(9)),
                note: String::new(),
            }],
            ..Readership::of_free_name("people".to_owned())
        }
    }

    fn for_everybody(keep: Option<u16>) -> NextReaders {
        NextReaders {
            reach: Some(Reach::Everybody),
            keep,
            keys: BTreeSet::new(),
        }
    }

    fn for_key(key: SubmitterKey) -> NextReaders {
        NextReaders {
            reach: Some(Reach::Readers),
            keep: None,
            keys: BTreeSet::from([key]),
        }
    }

    #[test]
    fn more_readers_open_the_earlier_versions() {
        for next in [for_everybody(None), for_key(STRANGER)] {
            assert_eq!(private().opened_by(&next), Versions::between(3, 6));
        }
    }

    #[test]
    fn the_same_or_fewer_readers_open_nothing() {
        for next in [NextReaders::default(), for_key(READER), for_key(OWNER)] {
            assert_eq!(private().opened_by(&next), None, "{next:?}");
        }
        let public = Readership {
            reach: Reach::Everybody,
            ..private()
        };
        for next in [for_everybody(None), for_key(STRANGER)] {
            assert_eq!(public.opened_by(&next), None, "{next:?}");
        }
    }

    #[test]
    fn versions_that_the_next_one_drops_are_not_opened() {
        for (keep, opened) in [
            (1, None),
            (2, Versions::between(6, 6)),
            (100, Versions::between(3, 6)),
        ] {
            assert_eq!(private().opened_by(&for_everybody(Some(keep))), opened);
            let inherited = Readership { keep, ..private() };
            assert_eq!(inherited.opened_by(&for_everybody(None)), opened);
        }
    }

    #[test]
    fn a_source_that_was_taken_down_has_nothing_to_open() {
        let taken_down = Readership {
            kept: None,
            ..private()
        };
        assert_eq!(taken_down.opened_by(&for_everybody(Some(KEEP_ALL))), None);
    }
}
