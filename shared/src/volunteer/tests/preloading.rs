//! Tests of [`Preloader`].

use super::*;
use crate::api::programs::{Preload, Preloads};
use crate::volunteer::preload::{PreloadEnd, PreloadStep, Preloader};

fn program(bytes: u8) -> Preload {
    Preload {
        program: "large@1.0.0".into(),
        module_sha256: Digest([bytes; 32]),
        module_bytes: bytes.into(),
        memory_pages: 4096,
        wall_ms: 120_000,
    }
}

/// The cache has 100 bytes, and the owner allows modules of 80.
fn next(preloader: &mut Preloader, shell: &Shell) -> Option<PreloadStep> {
    preloader.next_step(shell.now, &shell.volunteer, 100, |one| {
        one.module_bytes <= 80
    })
}

fn list(preloader: &mut Preloader, shell: &Shell, programs: &[Preload]) {
    assert_eq!(next(preloader, shell), Some(PreloadStep::List));
    let list = Preloads {
        programs: programs.to_vec(),
        ..Preloads::default()
    };
    preloader.end_step(PreloadEnd::Listed(Some(list)));
}

fn load(preloader: &mut Preloader, shell: &Shell, bytes: u8, result: Result<(), UnableReason>) {
    assert_eq!(
        next(preloader, shell),
        Some(PreloadStep::Load(program(bytes)))
    );
    assert_eq!(next(preloader, shell), None, "one step at a time");
    preloader.end_step(PreloadEnd::Loaded(program(bytes).module_sha256, result));
}

#[test]
fn only_programs_within_the_limits_are_preloaded_and_each_only_once() {
    let (mut shell, preloader) = (Shell::joined(4), &mut Preloader::default());
    shell.handle(Event::Capacity(Capacity {
        wall_ms: 120_000,
        ..Capacity::UNLIMITED
    }));
    list(preloader, &shell, &[90, 60, 50, 40].map(program));
    load(preloader, &shell, 60, Ok(()));
    load(preloader, &shell, 40, Err(UnableReason::Engine));
    assert_eq!(next(preloader, &shell), None);

    shell.now = shell.now.plus(30_000);
    let mut later = [1, 2, 60, 3].map(program);
    later[0].memory_pages += 1;
    later[1].wall_ms += 1;
    list(preloader, &shell, &later);
    load(preloader, &shell, 3, Ok(()));
    assert_eq!(next(preloader, &shell), None);
    assert!(preloader.loaded().eq(&later[2..]));
}

#[test]
fn preloading_waits_for_the_start_for_pauses_and_for_the_downloads_of_tasks() {
    let (mut shell, preloader) = (Shell::new(settings()), &mut Preloader::default());
    assert_eq!(next(preloader, &shell), None);
    shell.join(4);
    list(preloader, &shell, &[program(60)]);
    let only_public = Capacity {
        only_public: true,
        ..Capacity::UNLIMITED
    };
    for (begin, end) in [
        (
            Event::SetMode(WorkMode::Paused),
            Event::SetMode(WorkMode::Active),
        ),
        (
            Event::Capacity(only_public),
            Event::Capacity(Capacity::UNLIMITED),
        ),
        (assign([1]), Event::Prepared(nonce(1))),
    ] {
        shell.handle(begin);
        assert_eq!(next(preloader, &shell), None);
        shell.handle(end);
        load(preloader, &shell, 60, Err(UnableReason::Stopped));
    }
}
