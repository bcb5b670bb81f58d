//! State of a publication. It goes on if the user leaves the form.

use crate::submitter::use_submitter;
use futures_util::StreamExt as _;
use page_protocol::call::ByteProgress;
use page_protocol::requests::data::{PublishVersion, Published};
use page_protocol::submit::PageError;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

#[derive(Debug, Clone, Default)]
pub(super) enum Progress {
    #[default]
    Idle,
    /// The files are being read.
    Reading,
    Uploading(ByteProgress),
    Done(Published),
    Failed(PageError),
}

impl Progress {
    pub(super) const fn is_running(&self) -> bool {
        matches!(self, Self::Reading | Self::Uploading(_))
    }

    pub(super) fn error(&self) -> Option<PageError> {
        match self {
            Self::Failed(error) => Some(error.clone()),
            _ => None,
        }
    }

    pub(super) fn published(&self) -> Option<Published> {
        match self {
            Self::Done(published) => Some(published.clone()),
            _ => None,
        }
    }
}

/// The state of the last publication, and a callback that begins one.
#[hook]
pub(super) fn use_publication() -> (Progress, Callback<PublishVersion>) {
    let submitter = use_submitter();
    let progress = use_state(Progress::default);
    let setter = progress.setter();
    let publish = Callback::from(move |request: PublishVersion| {
        setter.set(Progress::Reading);
        let mut call = submitter.call(&request);
        let setter = setter.clone();
        spawn_local(async move {
            while let Some(bytes) = call.next().await {
                setter.set(Progress::Uploading(bytes));
            }
            setter.set(call.await.map_or_else(Progress::Failed, Progress::Done));
        });
    });
    ((*progress).clone(), publish)
}
