//! The owner admits contributors, by invitation link or by key.

use super::inputs::{Field, Kind, keys, lines, on_submit, use_draft, whole};
use super::labels::Labels;
use super::request::{ShownStudy, StudyProps, use_request};
use crate::browser;
use crate::components::address::use_address;
use crate::components::audience::{Audience, Subject};
use crate::components::confirm::Confirm;
use crate::submitter::Submitter;
use crate::texts::{Texts, use_texts};
use page_protocol::requests::sums::{ChangeContributors, Invite};
use page_protocol::submit::PageError;
use page_protocol::sum::StudyPage;
use shared::ids::SubmitterKey;
use yew::prelude::*;

/// Most keys that the list shows.
pub(super) const MAX_SHOWN: usize = 500;

/// Most links that one request makes.
const MAX_LINKS: u32 = 1000;

/// Invitation links, each with its key.
type Links = Vec<(String, SubmitterKey)>;

#[component]
pub(crate) fn Contributors(StudyProps { study }: &StudyProps) -> Html {
    let (texts, address) = (use_texts(), use_address());
    let inviting = use_request::<Links>();
    let changing = use_request();
    let draft = use_draft(|| {
        (
            missing(&study.page).clamp(1, MAX_LINKS).to_string(),
            String::new(),
        )
    });
    let (names, labels) = (use_draft(String::new), Labels::read(study.page.view.id));
    // Links of earlier requests stay: they cannot be shown again.
    let links = use_draft(String::new);
    {
        let new = match inviting.answer() {
            Some(new) => new
                .iter()
                .map(|(link, key)| {
                    let line = format!("{link}\t{key}\t{}", labels.of(*key));
                    format!("{}\n", line.trim_end())
                })
                .collect::<Vec<_>>()
                .concat(),
            None => String::new(),
        };
        let add = links.edit(|links, new: String| links.push_str(&new));
        use_effect_with(new, move |new| add.emit(new.clone()));
    }
    let (count, typed) = draft.get();
    let on_invite = {
        let (study, inviting, count, url) = (
            study.clone(),
            inviting.clone(),
            whole(count).unwrap_or(1),
            address.url.to_string(),
        );
        let (typed, clear) = (lines(names.get()), names.edit(|names, ()| names.clear()));
        let listed = changing.clone();
        on_submit(move || {
            // The list of keys would lack the new ones.
            listed.clear();
            let on_done = study.refresh.reform({
                let clear = clear.clone();
                move |()| clear.emit(())
            });
            let (study, url, names) = (study.clone(), url.clone(), typed.clone());
            inviting.run(
                async move |submitter| invite(&submitter, &study, url, count, &names).await,
                on_done,
            );
        })
    };
    let change = {
        let (study, changing) = (study.clone(), changing.clone());
        Callback::from(move |(admit, remove)| {
            changing.send(
                &ChangeContributors {
                    study: study.address(),
                    admit,
                    remove,
                },
                study.refresh.clone(),
            );
        })
    };
    let new_keys = keys(typed);
    let admit = {
        let (change, admit) = (change.clone(), new_keys.clone().unwrap_or_default());
        on_submit(move || change.emit((admit.clone(), Vec::new())))
    };
    let save = {
        let (name, links) = (
            format!("{}-links.txt", study.page.rules.name),
            links.get().clone(),
        );
        Callback::from(move |_| browser::download_text(&name, &links))
    };
    let shown = without_keys(links.get());
    html! {
        <section class="panel" aria-labelledby="contributors-heading">
            <h2 id="contributors-heading">{ texts.say("study-admit") }</h2>
            <div class="two">
                <form class="stack" onsubmit={on_invite}>
                    { Field::new("link-names", texts.say("study-link-names"), Kind::Lines, names.get()).note(texts.say("study-link-names-note")).draw(&names.edit(|names, text| *names = text)) }
                    if names.get().trim().is_empty() {
                        { Field::new("link-count", texts.say("study-link-count"), Kind::Whole(1, MAX_LINKS), count).note(texts.say("study-link-note")).draw(&draft.edit(|draft, text| draft.0 = text)) }
                    }
                    <p><button type="submit" id="invite" disabled={inviting.is_running() || address.is_pending}>{ texts.say("study-invite") }</button></p>
                    { inviting.status(&texts) }
                </form>
                <form class="stack" onsubmit={admit}>
                    { Field::new("admit-keys", texts.say("study-admit-keys"), Kind::Lines, typed).note(texts.say("study-admit-note")).draw(&draft.edit(|draft, text| draft.1 = text)) }
                    if let Err(word) = &new_keys {
                        <p class="is-failed">{ texts.say_with("study-wrong-key", [("text", word.as_str().into())]) }</p>
                    }
                    <div class="row">
                        <button type="submit" id="admit" disabled={!new_keys.is_ok_and(|keys| !keys.is_empty())}>{ texts.say("study-admit-them") }</button>
                        <button type="button" id="list-keys" class="quiet" onclick={change.reform(|_| Default::default())}>{ texts.say("study-list-keys") }</button>
                    </div>
                    { changing.status(&texts) }
                </form>
            </div>
            <Audience id="admit-audience" of={Subject::Study { shares_total: study.page.form.options.share_total }} />
            if !links.get().is_empty() {
                <p role="status">{ texts.say("study-links-what") }</p>
                <pre id="links" class="tall" tabindex="0"><code>{ shown }</code></pre>
                <p><button type="button" onclick={save}>{ texts.say("study-save-links") }</button></p>
            }
            if let Some(contributors) = changing.answer() {
                <p role="status">{ texts.say_with("study-keys-count", [("count", contributors.len().into())]) }</p>
                <ul role="list" class="lines" id="keys">
                    for one in contributors.iter().take(MAX_SHOWN).copied() {
                        <li class="ends" key={one.key.to_string()}>
                            <span><strong>{ labels.of(one.key) }</strong>{ " " }<samp>{ one.key.to_string() }</samp></span>
                            <span class="note">{ texts.time(one.admitted_at_ms) }</span>
                            { remove_button(&texts, one.key, &change) }
                        </li>
                    }
                </ul>
            }
        </section>
    }
}

/// `change` gets the keys to admit and those to remove.
fn remove_button(
    texts: &Texts,
    key: SubmitterKey,
    change: &Callback<(Vec<SubmitterKey>, Vec<SubmitterKey>)>,
) -> Html {
    let words = texts.say("study-remove-key");
    html! {
        <Confirm id={format!("remove-{key}")} class={classes!("quiet", "danger")} label={format!("{words}…")}
            question={texts.say("study-remove-question")} effect={texts.say("study-remove-effect")}
            yes={words} no={texts.say("admin-no")} on_confirm={change.reform(move |_| (Vec::new(), vec![key]))} />
    }
}

/// How many more contributors a total needs than are admitted.
fn missing(page: &StudyPage) -> u32 {
    page.rules
        .min_contributors
        .saturating_sub(page.view.admitted)
}

/// Warns if there can be no total, even if all admitted contributors answer.
pub(super) fn too_few(texts: &Texts, page: &StudyPage) -> Html {
    let (least, admitted) = (page.rules.min_contributors, page.view.admitted);
    html! {
        if !page.rules.is_open && missing(page) > 0 {
            <p class="notice too-few">{ texts.say_with("study-too-few-admitted", [("least", least.into()), ("count", admitted.into())]) }</p>
        }
    }
}

/// Makes one link for each name, or `count` links if there are no names.
async fn invite(
    submitter: &Submitter,
    study: &ShownStudy,
    url: String,
    count: u32,
    names: &[String],
) -> Result<Links, PageError> {
    let count = match u32::try_from(names.len()) {
        Ok(0) | Err(_) => count,
        Ok(one_each) => one_each,
    };
    let request = Invite {
        study: study.address(),
        count,
        url,
    };
    let links = submitter.call(&request).await?;
    for ((_, key), name) in links.iter().zip(names) {
        Labels::add(study.page.view.id, *key, name);
    }
    Ok(links)
}

/// The lines of the saved file as the page shows them: each link below its label, if it has one.
fn without_keys(saved: &str) -> String {
    let lines = saved.lines().flat_map(|line| {
        let mut cells = line.splitn(3, '\t');
        let link = cells.next();
        [cells.nth(1), link]
    });
    lines.flatten().collect::<Vec<_>>().join("\n")
}
