//! Coordinators and volunteers as real processes: crashes, outages, policies and shared data.

mod advice;
mod bad_days;
mod crashes;
mod following;
mod frames;
mod guest_processes;
mod input_files;
mod large_source;
mod lone_votes;
mod notices;
mod outages;
mod planned_restarts;
mod policies;
pub(crate) mod preloading;
mod proxies;
mod published_results;
mod random_days;
pub(crate) mod restarts;
mod sharing_guide;
mod shown_source;
mod sources;
mod standing;
mod trust;
mod waiting;
mod wrong_result;
