//! Has the submitter worker do what the state of the form calls for, and reports back to the form.
//! Each effect cancels its call when the form no longer needs the answer.

use crate::browser;
use crate::components::submit::key::use_key;
use crate::polling::{Task, pause, spawn_effect};
use crate::submitter::form::{Change, Form, Trial};
use crate::submitter::output_preview::preview_output;
use crate::submitter::{Call, draft_id, use_submitter};
use futures_util::StreamExt as _;
use gloo_timers::future::TimeoutFuture;
use page_protocol::requests::form::{
    ListPrograms, LoadDraft, LoadProgram, Preparation, PrepareDraft, PurgeDraft, RunTrial,
    SaveDraft, SubmitJob, TrialOutput,
};
use page_protocol::submit::ProgramChoice;
use std::cell::RefCell;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Time without typing before a draft is checked, ms.
const SETTLE_MS: u32 = 400;
/// Time between two checks whether the draft has data of a deleted job, ms.
const PURGE_MS: u32 = 30_000;

#[hook]
pub(super) fn use_worker(form: &UseReducerHandle<Form>) {
    use_saved_draft(form);
    use_programs(form);
    use_chosen_program(form);
    use_preparing(form);
    use_trial(form);
    use_submission(form);
    let dispatcher = form.dispatcher();
    let key = use_key().key.map(|facts| facts.key);
    use_effect_with(key, move |key| {
        if key.is_some() {
            dispatcher.dispatch(Change::Key);
        }
    });
}

/// Has the data of deleted jobs removed from the draft: now and then, and whenever the user returns
/// to the page. Calls `on_purged` if there was any.
#[hook]
pub(super) fn use_purging<F>(on_purged: F)
where
    F: Fn() + 'static,
{
    let submitter = use_submitter();
    use_effect_with((), move |()| {
        spawn_effect(Box::pin(async move {
            loop {
                pause(PURGE_MS).await;
                if !browser::document().hidden() && submitter.call(&PurgeDraft).await == Ok(true) {
                    on_purged();
                }
            }
        }))
    });
}

#[hook]
fn use_saved_draft(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let form = form.dispatcher();
    use_effect_with((), move |()| {
        let remembered = draft_id::remembered();
        let call = submitter.call(&LoadDraft { remembered });
        spawn_effect(Box::pin(async move {
            let saved = call.await.map(|loaded| {
                draft_id::remember(loaded.id);
                loaded.saved.map(Box::new)
            });
            form.dispatch(Change::DraftLoaded(saved));
        }))
    });
}

#[hook]
fn use_programs(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    use_effect_with(form.program_lists, move |_| {
        let call = submitter.call(&ListPrograms);
        spawn_effect(Box::pin(async move {
            dispatcher.dispatch(Change::ProgramsListed(call.await));
        }))
    });
}

#[hook]
fn use_chosen_program(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    let choice = form.draft.program.clone();
    use_effect_with(form.program_choices, move |_| {
        spawn_effect(Box::pin(async move {
            if choice != ProgramChoice::None {
                let program = submitter.call(&LoadProgram(choice)).await;
                dispatcher.dispatch(Change::ProgramLoaded(program.map(Box::new)));
            }
        }))
    });
}

/// Has the draft saved at once, because the user may leave, and checked once they stop typing.
#[hook]
fn use_preparing(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    let draft = form.draft.clone();
    // What input a program takes is only known once it is loaded. If it cannot be, what the user
    // types is still saved.
    let is_wanted = form.has_draft() && form.knows_chosen_program();
    use_effect_with((form.version, is_wanted), move |&(version, is_wanted)| {
        spawn_effect(Box::pin(async move {
            if !is_wanted {
                return;
            }

            submitter.send(&SaveDraft(draft.clone()));
            TimeoutFuture::new(SETTLE_MS).await;
            let mut call = submitter.call(&PrepareDraft(draft));
            while let Some(news) = call.next().await {
                dispatcher.dispatch(Change::Preparation(version, news));
            }
            let Err(error) = call.await;
            dispatcher.dispatch(Change::Preparation(version, Preparation::Refused(error)));
        }))
    });
}

#[hook]
fn use_trial(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    let running = match form.trial {
        Trial::Running { number, is_bounded } => Some((number, is_bounded)),
        _ => None,
    };
    use_effect_with(running, move |running| {
        let trial = running.map(|(number, is_bounded)| {
            let call = submitter.call(&RunTrial { is_bounded });
            Task::spawn(Box::pin(async move {
                let end = match call.await {
                    Ok((report, output)) => Trial::Ended(Box::new(report), output_text(output)),
                    Err(error) => Trial::Broken(error),
                };
                dispatcher.dispatch(Change::TrialEnded(number, end));
            }))
        });
        move || drop(trial)
    });
}

fn output_text(output: TrialOutput) -> String {
    match output {
        TrialOutput::Bytes(bytes) => preview_output(&bytes),
        TrialOutput::Crash(description) => description,
    }
}

thread_local! {
    /// A submission goes on when the user leaves its form. If they open a form again meanwhile, that
    /// one shows the progress, so that they do not post the job twice.
    static SHOWN_FORM: RefCell<Option<UseReducerDispatcher<Form>>> = const { RefCell::new(None) };
}

#[hook]
fn use_submission(form: &UseReducerHandle<Form>) {
    let submitter = use_submitter();
    let dispatcher = form.dispatcher();
    use_effect_with((), move |()| {
        SHOWN_FORM.set(Some(dispatcher));
        || SHOWN_FORM.set(None)
    });
    use_effect_with(form.submissions, move |count| {
        if *count > 0 {
            spawn_local(follow_submission(submitter.call(&SubmitJob)));
        }
    });
}

async fn follow_submission(mut call: Call<SubmitJob>) {
    let show = |change| {
        if let Some(form) = SHOWN_FORM.with_borrow(Clone::clone) {
            form.dispatch(change);
        }
    };
    while let Some(progress) = call.next().await {
        show(Change::Submitting(progress));
    }
    show(Change::Submitted(call.await));
}
