//! Button that reduces what a job has published, and the result.

use super::content::reading_error;
use super::facts::SourceProps;
use crate::browser;
use crate::components::bytes::bytes;
use crate::components::icon::{Icon, IconName};
use crate::components::job::preview::ResultPreview;
use crate::components::job::result::ending;
use crate::components::selection_policy::JobPolicy;
use crate::polling::use_task;
use crate::submitter::{Submitter, use_submitter};
use crate::texts::{Texts, use_texts};
use futures_util::StreamExt as _;
use page_protocol::call::ByteProgress;
use page_protocol::requests::data::{PreviewVersion, ReduceVersion};
use page_protocol::submit::{ErrorCode, PageError};
use shared::ids::Digest;
use shared::job::read_job;
use shared::program::notes::ChartNotes;
use wasm_bindgen_futures::spawn_local;
use web_sys::Blob;
use yew::prelude::*;

#[derive(Debug, Clone, Default, PartialEq)]
enum Combining {
    #[default]
    Idle,
    /// Bytes downloaded, and all bytes. Once both are equal, the reduce stage runs.
    Running(u64, u64),
    Ready {
        /// `NAME@VERSION`.
        version: String,
        media_type: String,
        file: Blob,
    },
    Failed(PageError),
}

/// Shows nothing if no job has made the data.
#[component]
pub(crate) fn Combine(SourceProps { source }: &SourceProps) -> Html {
    let texts = use_texts();
    let submitter = use_submitter();
    let (combining, on_act) = use_combining();
    let Some(made_with) = &source.made_with else {
        return Html::default();
    };
    let job = read_job(made_with).ok();
    let policy = job.and_then(|job| job.policy.program());
    let version = format!("{}@{}", source.version.name, source.version.version);
    let is_old =
        matches!(&*combining, Combining::Ready { version: shown, .. } if *shown != version);
    let combine = on_act.reform(move |_: MouseEvent| Some(version.clone()));
    let stop = on_act.reform(|_: MouseEvent| None);
    html! {
        <section class="stack" id="combined" aria-labelledby="combined-heading">
            <h2 id="combined-heading">{ texts.say("job-result") }</h2>
            <p>{ texts.say("data-combine-what") }</p>
            if let Some(program) = policy {
                <JobPolicy {program} />
            }
            if let Combining::Running(done, total) = *combining {
                <div class="row">
                    <span role="status">{ progress(&texts, done, total) }</span>
                    <button type="button" id="stop-combining" onclick={stop}>{ texts.say("job-result-stop") }</button>
                </div>
            } else {
                <p><button type="button" id="combine" onclick={combine}>{ texts.say("data-combine") }</button></p>
            }
            if is_old {
                <p class="notice" id="combined-old" role="status">{ texts.say("data-combined-old") }</p>
            }
            { match &*combining {
                Combining::Idle | Combining::Running(..) => Html::default(),
                Combining::Failed(error) => reading_error(&texts, error.clone()),
                Combining::Ready { version, media_type, file } => result(&texts, &submitter, version, media_type, file, combining.setter()),
            } }
        </section>
    }
}

fn progress(texts: &Texts, done: u64, total: u64) -> String {
    if done == total {
        return texts.say("job-result-reducing");
    }
    let (done, total) = (bytes(texts, done), bytes(texts, total));
    texts.say_with(
        "data-combining",
        [("done", done.into()), ("total", total.into())],
    )
}

fn result(
    texts: &Texts,
    submitter: &Submitter,
    version: &str,
    media_type: &str,
    file: &Blob,
    state: UseStateSetter<Combining>,
) -> Html {
    let name = format!("{}.{}", version.replace('@', "-"), ending(media_type));
    let save = {
        let submitter = submitter.clone();
        let file = file.clone();
        // A preview fails if the version has turned out to be wrong, or may no longer be read.
        let check = PreviewVersion {
            version: version.to_owned(),
        };
        Callback::from(move |_: MouseEvent| {
            let checked = submitter.call(&check);
            let name = name.clone();
            let file = file.clone();
            let state = state.clone();
            spawn_local(async move {
                match checked.await {
                    Err(error) if !error.is_temporary() => state.set(Combining::Failed(error)),
                    // Without an answer from the server, the last one stands.
                    _ => browser::download_blob(&name, &file),
                }
            });
        })
    };
    // The worker has the rows of a table only for the result of a job. Here it is shown as text.
    let shown_as = match media_type {
        "text/tab-separated-values" => "text/plain",
        other => other,
    };
    html! {
        <>
            <div class="row">
                <strong role="status" id="combined-ready">{ version }</strong>
                <button type="button" class="primary" id="download-combined" onclick={save}>
                    <Icon name={IconName::Down} />{ texts.say("job-result-download") }
                </button>
            </div>
            if file.size() > 0.0 {
                <ResultPreview blob={file.clone()} media_type={shown_as.to_owned()} is_table=false sha256={Digest::NONE}
                    columns={Vec::<String>::new()} chart={None::<ChartNotes>} />
            } else {
                <p id="combined-empty">{ texts.say("data-combined-empty") }</p>
            }
        </>
    }
}

/// State of the reduction, and a callback that begins one for a version. `None` stops it, and so
/// does leaving the page.
#[hook]
fn use_combining() -> (UseStateHandle<Combining>, Callback<Option<String>>) {
    let submitter = use_submitter();
    let combining = use_state(Combining::default);
    let task = use_task();
    let setter = combining.setter();
    let act = Callback::from(move |version: Option<String>| {
        let Some(version) = version else {
            task.cancel();
            let stopped = PageError::new(ErrorCode::Stopped, "it was stopped");
            return setter.set(Combining::Failed(stopped));
        };
        setter.set(Combining::Running(0, 0));
        let mut call = submitter.call(&ReduceVersion {
            version: version.clone(),
        });
        let setter = setter.clone();
        task.start(async move {
            while let Some(ByteProgress { done, total }) = call.next().await {
                setter.set(Combining::Running(done, total));
            }
            setter.set(match call.await {
                Ok(reduced) => Combining::Ready {
                    version,
                    media_type: reduced.media_type,
                    file: reduced.result.0,
                },
                Err(error) => Combining::Failed(error),
            });
        });
    });
    (combining, act)
}
