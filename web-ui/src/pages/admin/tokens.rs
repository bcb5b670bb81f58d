//! Tokens of the API.

mod revocation;

use super::action::{Action, Field, use_admin};
use super::list::{section, show, two_lines, use_all, use_list};
use crate::components::copy::CopyField;
use crate::components::days::optional_days;
use crate::texts::{Texts, use_texts};
use revocation::revocation;
use shared::api::routes;
use shared::api::tokens::{ADMIN_TOKEN_NAME, CreateToken, Scope, TokenView};
use shared::ids::UnixMs;
use yew::prelude::*;

#[component]
pub(super) fn Tokens() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let list = use_list(routes::tokens());
    // A token and those that it has created may be on different pages.
    let all = use_all(routes::tokens());
    let columns = [
        texts.say("admin-token"),
        texts.say("admin-scopes"),
        texts.say("admin-created-by"),
        texts.say("admin-last-used"),
        texts.say("admin-ends"),
        texts.say("admin-actions"),
    ];

    let table = show(&texts, all, |all| {
        list.table("tokens", &columns, String::new(), |token| {
            let revoke = revocation(&texts, &admin.client, token, all);
            let actions = html! {
                <div class="tight">
                    if token.revoked_at_ms.is_some() {
                        <p>{ texts.say("admin-revoked") }</p>
                    }
                    { admin.buttons([revoke]) }
                </div>
            };
            let cells = vec![
                two_lines(token.name.clone(), token.id.clone()),
                scope_list(token).into(),
                creator(&texts, token, all),
                time_or_never(&texts, token.last_used_at_ms).into(),
                time_or_never(&texts, token.revoked_at_ms.or(token.expires_at_ms)).into(),
                actions,
            ];
            (token.id.clone(), cells)
        })
    });
    section(
        "tokens-heading",
        texts.say("admin-tokens"),
        html! { <>{ table }{ admin.buttons([Some(create(&texts))]) }</> },
    )
}

fn scope_list(token: &TokenView) -> String {
    let scopes: Vec<_> = token.scopes.iter().map(|scope| scope.as_str()).collect();
    scopes.join(", ")
}

fn time_or_never(texts: &Texts, at: Option<UnixMs>) -> String {
    at.map_or_else(|| texts.say("admin-never"), |at| texts.time(at))
}

fn creator(texts: &Texts, token: &TokenView, all: &[TokenView]) -> Html {
    let Some(id) = &token.created_by else {
        return texts.say("admin-created-by-server").into();
    };

    let creator = all.iter().find(|other| other.id == *id);
    let name = match creator {
        // The rest of this name is a long path, which would be in most rows.
        Some(creator)
            if creator.created_by.is_none() && creator.name.starts_with(ADMIN_TOKEN_NAME) =>
        {
            ADMIN_TOKEN_NAME
        }
        Some(creator) => &creator.name,
        None => "",
    };
    two_lines(name.to_owned(), id.clone())
}

fn create(texts: &Texts) -> Action {
    let [post, read, publish, ban, measure, all] = Scope::ALL.map(|scope| {
        Field::Check(
            format!("{}: {}", scope.as_str(), allows(texts, scope)),
            false,
        )
    });
    let (name, lifetime) = (
        Field::Text(texts.say("admin-purpose"), String::new()),
        Field::Text(texts.say("admin-days"), "90".into()),
    );
    Action::with_report(
        "create-token",
        texts.say("admin-create"),
        [name, lifetime, post, read, publish, ban, measure, all],
        |texts, [name, lifetime, checked @ ..]| {
            let scopes = Scope::ALL.into_iter().zip(checked);
            let scopes = scopes.filter(|(_, value)| !value.is_empty());
            Ok(routes::create_token(&CreateToken {
                name: name.clone(),
                scopes: scopes.map(|(scope, _)| scope).collect(),
                expires_in_days: optional_days(texts, lifetime)?,
            }))
        },
        |texts, created| html! { <div class="panel"><CopyField id="new-token" label={texts.say("admin-secret")} value={created.secret} /></div> },
    )
    .asks(texts.say("admin-token"), texts.say("admin-create-effect"))
}

fn allows(texts: &Texts, scope: Scope) -> String {
    match scope {
        Scope::JobsWrite => texts.say("admin-scope-jobs-write"),
        Scope::JobsRead => texts.say("admin-scope-jobs-read"),
        Scope::ProgramsWrite => texts.say("admin-scope-programs"),
        Scope::NodesWrite => texts.say("admin-scope-nodes"),
        Scope::MetricsRead => texts.say("admin-scope-metrics"),
        Scope::Admin => texts.say("admin-scope-admin"),
        Scope::Unknown => texts.say("common-unknown"),
    }
}
