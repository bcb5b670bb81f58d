//! Loading in the main loop: preloads the operator's programs, and shows the progress of all
//! downloads and compilations.

use super::{Shell, TaskReport};
use crate::prepare::PROGRAM_BYTES;
use guest_runner::CompiledProgram;
use shared::api::programs::{Preload, Preloads};
use shared::ids::UnixMs;
use shared::volunteer::preload::{PreloadEnd, PreloadStep, Preloader};
use shared::volunteer::progress::{Activity, Progress};
use shared::volunteer::protocol::UnableReason;
use std::collections::VecDeque;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Shortest time between two lines of progress, ms.
const PRINT_EVERY_MS: u64 = 5_000;

#[derive(Debug, Default)]
pub(super) struct Loading {
    preloader: Preloader,
    /// Cancels the downloads of all modules.
    pub(super) cancel: CancellationToken,
    /// Preloaded programs that have no machine code yet.
    uncompiled: VecDeque<(Preload, CompiledProgram)>,
    /// Exists while the engine compiles in the background.
    compilation: Option<Activity>,
    pub(super) progress: Option<Progress>,
    printed_at: UnixMs,
}

impl Loading {
    pub(super) fn handle_list(&mut self, list: Option<Preloads>) {
        self.preloader.end_step(PreloadEnd::Listed(list));
        let is_listed = |module| {
            self.preloader
                .loaded()
                .any(|one| one.module_sha256 == module)
        };
        self.uncompiled
            .retain(|(one, _)| is_listed(one.module_sha256));
    }

    pub(super) fn handle_loaded(
        &mut self,
        preload: Preload,
        result: Result<CompiledProgram, UnableReason>,
    ) {
        let module = preload.module_sha256;
        let result = result.map(|program| self.uncompiled.push_back((preload, program)));
        self.preloader.end_step(PreloadEnd::Loaded(module, result));
    }
}

impl Shell {
    /// Begins or cancels the steps of preloading. Called after every event.
    pub(super) fn preload(&mut self) {
        let (parts, loading) = (&self.parts, &mut self.loading);
        let (Some(access), true) = (&self.access, parts.volunteer.is_active()) else {
            // Long tasks outlive a lost connection.
            if parts.volunteer.holds_nothing() {
                std::mem::take(&mut loading.cancel).cancel();
            }
            return;
        };
        // The compiler takes the cores of all slots, so it begins only while they are idle.
        if let Some((preload, program)) = loading.uncompiled.front()
            && parts.volunteer.holds_nothing()
            && !parts.engine.is_compiling()
            && program.compile_ahead()
        {
            if let Some(warning) = parts.engine.take_warning() {
                parts.console.warn(&warning);
            }
            parts.console.preloaded(&preload.program);
            loading.uncompiled.pop_front();
        }
        let most_bytes = parts.capacity.module_bytes.min(parts.fetcher.limit.left());
        let fits = |one: &Preload| one.module_bytes <= most_bytes;
        let (now, preloader) = (parts.clock.now(), &mut loading.preloader);
        let Some(step) = preloader.next_step(now, &parts.volunteer, PROGRAM_BYTES as u64, fits)
        else {
            return;
        };
        let (access, cancel) = (access.clone(), loading.cancel.clone());
        let (fetcher, cache) = (parts.fetcher.clone(), Arc::clone(&parts.input_cache));
        let reports = self.reports.clone();
        tokio::spawn(async move {
            let report = match step {
                PreloadStep::List => TaskReport::Listed(fetcher.preloads().await),
                PreloadStep::Load(preload) => {
                    let result = cache.program(preload.module_sha256, access, cancel).await;
                    TaskReport::Preloaded(preload, result.map(|(program, _)| program))
                }
            };
            let _ = reports.send(report).await;
        });
    }

    /// Called every second.
    pub(super) fn show_progress(&mut self) {
        let (parts, loading) = (&self.parts, &mut self.loading);
        let (tracker, now) = (&parts.fetcher.progress, parts.clock.now());
        if !parts.engine.is_compiling() {
            loading.compilation = None;
        } else if loading.compilation.is_none() {
            loading.compilation = Some(tracker.begin_compilation());
        }
        loading.progress = tracker.read(now);
        if let Some(progress) = loading.progress
            && now.since(loading.printed_at) >= PRINT_EVERY_MS
        {
            loading.printed_at = now;
            parts.console.progress(progress);
        }
    }
}
