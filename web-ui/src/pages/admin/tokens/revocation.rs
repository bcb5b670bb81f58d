//! Revokes a token, alone or with the tokens that it has created.

use super::{scope_list, time_or_never};
use crate::browser;
use crate::pages::admin::action::{Action, Field};
use crate::pages::admin::client::Client;
use crate::texts::Texts;
use shared::api::routes;
use shared::api::tokens::{RevokeToken, Scope, TokenRevocation, TokenView};
use shared::ids::UnixMs;
use std::collections::BTreeMap;
use yew::prelude::*;

/// `None` if the token is revoked, and has left no valid ones.
pub(super) fn revocation(
    texts: &Texts,
    client: &Client,
    token: &TokenView,
    all: &[TokenView],
) -> Option<Action> {
    let created = valid_descendants(token, all, browser::now());
    let action = match token.revoked_at_ms {
        None => revoke(texts, client, token),
        Some(_) if created.is_empty() => return None,
        Some(_) => revoke_created(texts, token),
    };

    let has_own = created.iter().any(|one| client.has_token(&one.id));
    let details = html! {
        <>
            if !created.is_empty() {
                <p>{ texts.say("admin-token-has-created") }</p>
                { token_list(&created) }
            }
            if has_own {
                <p>{ texts.say("admin-own-token-among") }</p>
            }
        </>
    };
    Some(action.with_details(details))
}

fn revoke(texts: &Texts, client: &Client, token: &TokenView) -> Action {
    let mut effect = texts.say_with(
        "admin-revoke-token-effect",
        [
            ("scopes", scope_list(token).into()),
            ("used", time_or_never(texts, token.last_used_at_ms).into()),
        ],
    );
    if client.has_token(&token.id) {
        effect = format!("{effect} {}", texts.say("admin-own-token"));
    }

    // Also if it has created none so far: a thief may do so while the dialog is open.
    let mut fields = Vec::new();
    if token.scopes.contains(&Scope::Admin) {
        fields.push(Field::Check(texts.say("admin-revoke-recursive"), false));
    }

    let id = token.id.clone();
    let request = move |_: &Texts, checked: &[String]| {
        let recursive = checked.iter().any(|value| !value.is_empty());
        Ok(routes::revoke_token_and_list(
            &id,
            &RevokeToken { recursive },
        ))
    };
    Action::with_field_list("revoke", texts.say("admin-revoke"), fields, request)
        .reports(report)
        .destroys(token.name.clone(), effect)
}

/// For a token that was revoked alone.
fn revoke_created(texts: &Texts, token: &TokenView) -> Action {
    let request = routes::revoke_token_and_list(&token.id, &RevokeToken { recursive: true });
    Action::new("revoke-created", texts.say("admin-revoke-created"), request)
        .reports(report)
        .destroys(token.name.clone(), texts.say("admin-revoke-created-effect"))
}

fn report(texts: &Texts, TokenRevocation { created }: TokenRevocation) -> Html {
    let (working, revoked): (Vec<_>, Vec<_>) =
        created.iter().partition(|one| one.revoked_at_ms.is_none());
    html! {
        <div class="notice tight">
            <p>{ texts.say("admin-token-revoked") }</p>
            if !revoked.is_empty() {
                <p>{ texts.say("admin-created-revoked") }</p>
                { token_list(&revoked) }
            }
            if !working.is_empty() {
                <p>{ texts.say("admin-created-working") }</p>
                { token_list(&working) }
            }
        </div>
    }
}

fn token_list(tokens: &[&TokenView]) -> Html {
    html! {
        <ul class="created-tokens">
            for token in tokens {
                <li>{ &token.name }{ " " }<span class="note">{ format!("{} · {}", token.id, scope_list(token)) }</span></li>
            }
        </ul>
    }
}

/// The valid tokens that `token` has created, also through others that are no longer valid. These
/// are the ones that `POST admin/tokens/{id}/revoke` finds.
fn valid_descendants<'a>(
    token: &TokenView,
    all: &'a [TokenView],
    now: UnixMs,
) -> Vec<&'a TokenView> {
    let mut by_creator = BTreeMap::<&str, Vec<&TokenView>>::new();
    for one in all {
        if let Some(creator) = &one.created_by {
            by_creator.entry(creator).or_default().push(one);
        }
    }

    let mut found = Vec::new();
    let mut creators = vec![token.id.as_str()];
    while let Some(creator) = creators.pop() {
        for one in by_creator.remove(creator).unwrap_or_default() {
            creators.push(&one.id);
            found.push(one);
        }
    }

    found
        .retain(|one| one.revoked_at_ms.is_none() && one.expires_at_ms.is_none_or(|end| now < end));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn token(id: &str, created_by: &str) -> TokenView {
        TokenView {
            id: id.to_owned(),
            name: String::new(),
            scopes: vec![Scope::Admin],
            created_at_ms: UnixMs(0),
            expires_at_ms: None,
            last_used_at_ms: None,
            revoked_at_ms: None,
            created_by: Some(created_by.to_owned()),
        }
    }

    #[test]
    fn a_token_is_found_through_revoked_and_expired_ones_which_are_left_out() {
        let revoked = TokenView {
            revoked_at_ms: Some(UnixMs(1)),
            ..token("revoked", "deputy")
        };
        let expired = TokenView {
            expires_at_ms: Some(UnixMs(5)),
            ..token("expired", "revoked")
        };
        let all = [
            token("deputy", "first"),
            token("sibling", "first"),
            token("backup", "deputy"),
            revoked,
            expired,
            token("hidden", "expired"),
        ];

        let found = valid_descendants(&all[0], &all, UnixMs(5));

        let ids: Vec<_> = found.iter().map(|one| one.id.as_str()).collect();
        assert_eq!(ids, ["backup", "hidden"]);
    }
}
