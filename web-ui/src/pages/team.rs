//! A team: its sums and its ranking, its link, and joining and leaving it.

use crate::api::{self, NotRead};
use crate::components::address::use_address;
use crate::components::compute::{
    buttons::Buttons,
    counts::as_number,
    name::{Name, delivery, identity_problem},
    reason::ReasonLine,
};
use crate::components::copy::CopyField;
use crate::compute::{NodeCommand, use_compute};
use crate::pages::jobs::search::use_query_text;
use crate::pages::me::account::{OwnProfile, use_profile};
use crate::pages::me::credit_time;
use crate::polling::use_polled;
use crate::shell::page_title::PageTitle;
use crate::texts::{Texts, use_texts};
use page_protocol::volunteer::Choice;
use shared::api::routes;
use shared::api::teams::{RankedMember, TeamView};
use shared::ids::TeamId;
use shared::volunteer::name::check_name;
use shared::volunteer::team::TeamChoice;
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct TeamPageProps {
    pub(crate) id: TeamId,
}

/// `?name=` has the name of a team that has no members yet.
#[component]
pub(crate) fn TeamPage(&TeamPageProps { id }: &TeamPageProps) -> Html {
    let texts = use_texts();
    let address = use_address();
    let volunteer = use_profile();
    let changes = use_compute().view.identity_changes;
    let own = volunteer.team.clone().filter(|team| team.id == id);
    let is_member = own.is_some();
    let linked = use_query_text("name").filter(|name| check_name(name).is_ok());
    let found = use_polled((id, changes), async |(id, _)| {
        match api::json(&routes::team(id).allow_empty(true)).await {
            Ok(team) => Some((!team.name.is_empty()).then_some(team)),
            Err(NotRead::NotFound) => Some(None),
            Err(NotRead::Unreachable) => None,
        }
    });
    let Some(team) = found else {
        return html! { <p class="note soon" role="status">{ texts.say("shell-loading") }</p> };
    };
    let name = team
        .as_ref()
        .map(|team| team.name.clone())
        .or(linked)
        .or(own.map(|team| team.name));
    let Some(name) = name.filter(|name| !name.is_empty()) else {
        return html! {
            <header class="page-head tight">
                <PageTitle text={texts.say("me-team")} />
                <p class="lead">{ texts.say("me-team-unknown") }</p>
            </header>
        };
    };
    let link = format!(
        "{}/teams/{id}?name={}",
        address.url,
        String::from(js_sys::encode_uri_component(&name))
    );
    html! {
        <>
            <header class="page-head tight">
                <PageTitle text={texts.say_with("me-team-heading", [("name", name.as_str().into())])} />
                <p class="lead">{ texts.say("me-team-lead") }</p>
            </header>
            <div class="two">
                <Membership {id} {name} {volunteer} />
                <div class="stack">
                    { sums(&texts, team.as_ref(), is_member) }
                    <CopyField id="team-link" label={texts.say("me-team-link")} value={link} />
                </div>
            </div>
            { ranking(&texts, team.as_ref().map_or(&[], |team| &team.ranking)) }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct MembershipProps {
    id: TeamId,
    name: String,
    volunteer: OwnProfile,
}

#[component]
fn Membership(
    MembershipProps {
        id,
        name,
        volunteer,
    }: &MembershipProps,
) -> Html {
    let texts = use_texts();
    let compute = use_compute();
    let (id, view) = (*id, &compute.view);
    let present = volunteer.team.as_ref();
    let own = present.filter(|team| team.id == id);

    // Two requests at once could arrive in the wrong order. A member whose profile is still on its
    // way must not join again, which would take it out of the ranking.
    let is_busy = view.team.is_sending() || volunteer.profile.is_none();
    let busy = is_busy.then_some("true");
    let redraw = use_force_update();
    let choose = |name: String| {
        let (on_command, redraw) = (compute.on_command.clone(), redraw.clone());
        Callback::from(move |(is_ranked, is_public)| {
            if is_busy {
                return redraw.force_update(); // resets the checkbox
            }
            on_command.emit(NodeCommand::Choose(Choice::Team(TeamChoice {
                id,
                name: name.clone(),
                is_ranked,
                is_public,
            })));
        })
    };
    let is_checked = |event: Event| event.target_unchecked_into::<HtmlInputElement>().checked();
    let rank = choose(name.clone()).reform(move |event| (is_checked(event), false));
    let publish = choose(name.clone()).reform(move |event| (true, is_checked(event)));
    // The same button joins and leaves, so it keeps the focus.
    let (words, onclick) = match own {
        Some(_) => (texts.say("me-team-leave"), choose(String::new())),
        None => (texts.say("me-team-join"), choose(name.clone())),
    };
    let sent = view.team.sent.as_ref().map(|(choice, _)| choice);
    let latest = sent.or(view.team.waiting.as_ref());
    let is_chosen_here = matches!(latest, Some(Choice::Team(team)) if team.id == id);
    let profile = volunteer.profile.as_ref();
    // Versions before 0.7.0 kept a team after sending it.
    let is_known =
        sent.is_none() && own.is_some() && own == profile.and_then(|one| one.team.as_ref());
    html! {
        <section class="stack" aria-label={texts.say("me-team-join")}>
            if own.is_some() {
                <p id="is-member"><strong>{ texts.say("me-team-member") }</strong></p>
            } else if let Some(other) = present {
                <p>{ texts.say_with("me-team-other", [("name", other.name.as_str().into())]) }</p>
            }
            <p><button type="button" id="join-team" aria-disabled={busy} class={own.is_none().then_some("primary")} onclick={onclick.reform(|_| (false, false))}>{ words }</button></p>
            <div id="team-state" role="status">
                if is_chosen_here && !is_known {
                    { delivery(&texts, view, &view.team) }
                } else if let Some(error) = &volunteer.error {
                    { identity_problem(&texts, error) }
                }
            </div>
            if let Some(own) = own {
                <label class="choice">
                    <input id="ranked" aria-disabled={busy} type="checkbox" checked={own.is_ranked} onchange={rank} />
                    <span>{ texts.say("me-team-ranked") }</span>
                </label>
                if own.is_ranked {
                    <label class="choice">
                        <input id="team-public" aria-disabled={busy} type="checkbox" checked={own.is_public} onchange={publish} />
                        <span>{ texts.say("me-team-public") }</span>
                    </label>
                    <Name name={profile.map(|profile| profile.name.clone())} />
                }
            }
            if is_chosen_here || own.is_some() {
                <ReasonLine />
                <Buttons />
                <p class="note">{ texts.say("home-safety") }</p>
            }
        </section>
    }
}

/// The server learns of a new team only from a key that has connected. Until then, this browser is the
/// only member that the page can count.
fn sums(texts: &Texts, team: Option<&TeamView>, is_member: bool) -> Html {
    let (members, results, credit) = team.map_or((u32::from(is_member), 0, 0), |team| {
        (team.members, team.results, team.credit)
    });
    html! {
        <dl class="numbers">
            <div><dt>{ texts.say_with("me-team-members", [("count", members.into())]) }</dt><dd id="team-members">{ texts.number(members) }</dd></div>
            <div><dt>{ texts.say_with("me-team-results", [("count", results.into())]) }</dt><dd id="team-results">{ texts.number(as_number(results)) }</dd></div>
            <div><dt>{ texts.say("me-credit") }</dt><dd>{ credit_time(texts, credit) }</dd></div>
        </dl>
    }
}

fn ranking(texts: &Texts, members: &[RankedMember]) -> Html {
    let (results, credit) = (
        texts.say("me-ranking-results"),
        texts.say("me-ranking-credit"),
    );
    html! {
        <section class="stack" aria-labelledby="ranking-heading">
            <h2 id="ranking-heading">{ texts.say("me-ranking") }</h2>
            if !members.is_empty() {
                <table class="dense" id="ranking">
                    <thead><tr>
                        <th scope="col">{ texts.say("me-name") }</th>
                        <th scope="col" class="num">{ &results }</th>
                        <th scope="col" class="num">{ &credit }</th>
                    </tr></thead>
                    <tbody>
                        for (place, member) in (1_u32..).zip(members) {
                            <tr>
                                <th scope="row">{ format!("{place}. {}", member.name) }</th>
                                <td class="num" data-label={results.clone()}>{ texts.number(as_number(member.results)) }</td>
                                <td class="num" data-label={credit.clone()}>{ credit_time(texts, member.credit) }</td>
                            </tr>
                        }
                    </tbody>
                </table>
            }
            <p class="note">{ texts.say("me-ranking-what") }</p>
        </section>
    }
}
