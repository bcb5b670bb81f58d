//! The command line and the clients, as the operator offers them with `serve --downloads`.

mod system;

use crate::api::{self, Remote};
use crate::browser;
use crate::components::bytes::bytes;
use crate::components::command::Command;
use crate::components::guide_link::guide_link;
use crate::components::icon::{IconName, state_mark};
use crate::components::tabs::Tabs;
use crate::polling::{retry, spawn_effect};
use crate::shell::page_title::PageTitle;
use crate::site::is_only_here;
use crate::texts::{Texts, use_texts};
use shared::api::downloads::{DownloadFile, DownloadList};
use shared::api::routes;
use system::{Packing, System};
use yew::prelude::*;

#[component]
pub(crate) fn DownloadsPage() -> Html {
    let texts = use_texts();
    let list = use_state(|| Remote::<DownloadList>::Loading);
    let setter = list.setter();
    use_effect_with((), move |()| {
        let read = async || api::json(&routes::downloads()).await.ok();
        spawn_effect(Box::pin(retry(setter, read)))
    });
    let chosen = use_state(String::new);
    let setter = chosen.setter();
    let on_choose = use_callback((), move |id: String, ()| setter.set(id));
    let body = match &*list {
        Remote::Loading => {
            html! { <p class="note" role="status">{ texts.say("shell-loading") }</p> }
        }
        Remote::Failed(_) => html! {
            <p role="alert">{ state_mark(IconName::Failed, &texts.say("error-unreachable")) }</p>
        },
        Remote::Ready(list) if list.files.is_empty() => html! {
            <p id="no-downloads">{ texts.say("downloads-none") }</p>
        },
        Remote::Ready(list) => html! {
            <>
                { trust(&texts) }
                { by_system(&texts, &list.files, &chosen, on_choose) }
                if let Some(file) = list.files.iter().find(|file| is_npm_package(&file.name)) {
                    { npm_package(&texts, file) }
                }
                { all_files(&texts, &list.files) }
            </>
        },
    };
    html! {
        <>
            <header class="page-head tight">
                <PageTitle text={texts.say("shell-footer-downloads")} />
                <p class="lead">{ texts.say("downloads-lead") }</p>
            </header>
            { body }
        </>
    }
}

fn trust(texts: &Texts) -> Html {
    let origin = browser::origin();
    let is_unencrypted = origin.starts_with("http://") && !is_only_here(&origin);
    html! {
        <div class="notice tight prose" id="download-trust">
            <p><strong>{ texts.say("downloads-trust") }</strong></p>
            <p>{ texts.say("downloads-trust-why") }</p>
            if is_unencrypted {
                <p>{ texts.say("downloads-unencrypted") }</p>
            }
        </div>
    }
}

/// The steps for one system: the one with the id `chosen`, or else that of the visitor.
fn by_system(
    texts: &Texts,
    files: &[DownloadFile],
    chosen: &str,
    on_choose: Callback<String>,
) -> Html {
    let agent = browser::window().navigator().user_agent();
    let own = System::of_user_agent(&agent.unwrap_or_default());
    let systems = System::offered(files, own);
    let shown = systems.iter().find(|system| system.id() == chosen);
    let Some(&shown) = shown.or(systems.first()) else {
        return Html::default();
    };
    let lacks_own = systems.first() != own.as_ref();
    let tab = |system: &System| (system.id(), AttrValue::from(system.name()));
    let tabs: Vec<_> = systems.iter().map(tab).collect();
    let origin = browser::origin();
    let volunteer_line = format!("manyhands volunteer --url {origin}");
    html! {
        <>
            <div class="stack">
                if lacks_own {
                    <p>{ texts.say("downloads-not-yours") }</p>
                }
                <Tabs name="system" label={texts.say("downloads-system")} {tabs} chosen={shown.id()} {on_choose} />
            </div>
            if let Some(file) = shown.file(files, Packing::Wheel) {
                { wheel(texts, file, &origin) }
            }
            if let Some(file) = shown.file(files, Packing::Archive) {
                { archive(texts, file, shown) }
            }
            <section class="stack" aria-labelledby="then-volunteer">
                <h2 id="then-volunteer">{ texts.say("downloads-volunteer") }</h2>
                <p>{ texts.say("downloads-volunteer-how") }</p>
                <Command id="volunteer-line" line={volunteer_line} />
                if origin.starts_with("https://") {
                    <p class="note prose">
                        { texts.say("downloads-certificate") }{ " " }<code>{ "manyhands volunteer --ca FILE …" }</code>
                    </p>
                }
                <p>{ guide_link(&texts.say("downloads-volunteer-guide-file"), &texts.say("downloads-volunteer-guide")) }</p>
            </section>
        </>
    }
}

fn wheel(texts: &Texts, file: &DownloadFile, origin: &str) -> Html {
    // pip checks the hash in the fragment. Double quotes work in the shells of all three systems.
    let line = format!(
        "pip install \"{origin}/downloads/{}#sha256={}\"",
        file.name, file.sha256
    );
    html! {
        <section class="stack" aria-labelledby="with-python">
            <h2 id="with-python">{ texts.say("downloads-wheel") }</h2>
            <p>{ texts.say("downloads-wheel-how") }</p>
            <Command id="pip-line" {line} />
            <p>{ guide_link("python-client.md", &texts.say("downloads-guide")) }</p>
        </section>
    }
}

fn archive(texts: &Texts, file: &DownloadFile, system: System) -> Html {
    html! {
        <section class="stack" aria-labelledby="without-python" id="archive">
            <h2 id="without-python">{ texts.say("downloads-archive") }</h2>
            { described(texts, file) }
            <p>{ texts.say("downloads-archive-how") }</p>
            <Command id="checksum-line" line={system.checksum_line(&file.name)} />
        </section>
    }
}

/// `npm pack` names its file `NAME-VERSION.tgz`. The archives of the command end with `.tar.gz`.
fn is_npm_package(name: &str) -> bool {
    name.rsplit('.').next() == Some("tgz")
}

fn npm_package(texts: &Texts, file: &DownloadFile) -> Html {
    let line = format!("npm install {}/downloads/{}", browser::origin(), file.name);
    html! {
        <section class="stack" aria-labelledby="with-node">
            <h2 id="with-node">{ texts.say("downloads-npm") }</h2>
            <p>{ texts.say("downloads-npm-how") }</p>
            <Command id="npm-line" {line} />
            <p>{ guide_link("node-client.md", &texts.say("downloads-npm-guide")) }</p>
        </section>
    }
}

fn all_files(texts: &Texts, files: &[DownloadFile]) -> Html {
    html! {
        <section class="stack" aria-labelledby="all-files">
            <h2 id="all-files">{ texts.say("downloads-all") }</h2>
            <ul class="lines" role="list" id="download-files">
                for file in files {
                    <li key={file.name.as_str()}>{ described(texts, file) }</li>
                }
            </ul>
        </section>
    }
}

/// The link to a file, its size and its checksum.
fn described(texts: &Texts, file: &DownloadFile) -> Html {
    let address = routes::download(&file.name).target;
    html! {
        <dl class="pairs">
            <dt>{ texts.say("downloads-file") }</dt>
            <dd>
                <a href={address} download={file.name.clone()}><code>{ &file.name }</code></a>
                { format!(" · {}", bytes(texts, file.size_bytes)) }
            </dd>
            <dt>{ "SHA-256" }</dt>
            <dd><code>{ file.sha256.to_string() }</code></dd>
        </dl>
    }
}
