//! Coordinators and volunteers as real processes: crashes, outages, policies and shared data.

mod advice;
mod crashes;
mod following;
mod frames;
mod guest_processes;
mod input_files;
mod large_source;
mod lone_votes;
mod notices;
mod outages;
mod policies;
pub(crate) mod preloading;
mod proxies;
mod published_results;
pub(crate) mod restarts;
mod sharing_guide;
mod shown_source;
mod sources;
mod standing;
mod trust;
mod waiting;
mod wrong_result;
