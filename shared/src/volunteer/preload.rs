//! Preloading: which of the operator's programs a volunteer loads without a task, and when.
//!
//! A shell carries out one [`PreloadStep`] at a time and reports its [`PreloadEnd`]. It cancels a
//! download when the volunteer pauses.

use super::Volunteer;
use super::protocol::UnableReason;
use super::queue::Stage;
use crate::api::programs::{MAX_PRELOADS, Preload, Preloads};
use crate::ids::{Digest, UnixMs};
use std::collections::BTreeMap;

/// Longest answer to `GET preload` that is read, bytes.
pub const MAX_PRELOADS_BYTES: u64 = 64 << 10;
/// Time between two requests for the list, ms.
const LIST_EVERY_MS: u64 = 30_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PreloadStep {
    /// Request the list.
    List,
    Load(Preload),
}

#[derive(Debug)]
pub enum PreloadEnd {
    /// `None` if the request failed.
    Listed(Option<Preloads>),
    Loaded(Digest, Result<(), UnableReason>),
}

#[derive(Debug, Default)]
pub struct Preloader {
    programs: Vec<Preload>,
    next_list_at: UnixMs,
    /// Whether each module that was tried is loaded. One that failed is left to its first task, so
    /// that it is not downloaded again and again.
    tried: BTreeMap<Digest, bool>,
    is_busy: bool,
}

impl Preloader {
    /// The step to begin now. All modules together stay within `cache_bytes`, and `fits` says
    /// whether one is within the owner's limits of size and data.
    pub fn next_step(
        &mut self,
        now: UnixMs,
        volunteer: &Volunteer,
        cache_bytes: u64,
        fits: impl Fn(&Preload) -> bool,
    ) -> Option<PreloadStep> {
        let settings = &volunteer.settings;
        // The list does not say whether the jobs of a program will be public, or in a project.
        let has_only_project = volunteer
            .project
            .as_ref()
            .is_some_and(|one| !one.helps_others);
        if self.is_busy
            || !volunteer.is_active()
            || settings.capacity.only_public
            || has_only_project
        {
            return None;
        }
        if now >= self.next_list_at {
            self.next_list_at = now.plus(LIST_EVERY_MS);
            self.is_busy = true;
            return Some(PreloadStep::List);
        }
        let room = self
            .loaded()
            .map(|one| one.module_bytes)
            .fold(cache_bytes, u64::saturating_sub);
        let next = self.programs.iter().find(|one| {
            !self.tried.contains_key(&one.module_sha256)
                && one.module_bytes <= room
                && one.memory_pages <= settings.capabilities.memory_pages
                && one.wall_ms <= settings.capacity.wall_ms
                && fits(one)
        })?;
        // The downloads of tasks come first.
        self.is_busy = volunteer.queue.count(|stage| *stage == Stage::Preparing) == 0;
        self.is_busy.then(|| PreloadStep::Load(next.clone()))
    }

    pub fn end_step(&mut self, end: PreloadEnd) {
        self.is_busy = false;
        match end {
            PreloadEnd::Listed(Some(Preloads { mut programs, .. })) => {
                programs.truncate(MAX_PRELOADS);
                self.tried
                    .retain(|module, _| programs.iter().any(|one| one.module_sha256 == *module));
                self.programs = programs;
            }
            // These steps are repeated later.
            PreloadEnd::Listed(None) | PreloadEnd::Loaded(_, Err(UnableReason::Stopped)) => {}
            PreloadEnd::Loaded(module, result) => {
                self.tried.insert(module, result.is_ok());
            }
        }
    }

    pub fn loaded(&self) -> impl Iterator<Item = &Preload> {
        let is_loaded = |one: &&Preload| self.tried.get(&one.module_sha256) == Some(&true);
        self.programs.iter().filter(is_loaded)
    }
}
