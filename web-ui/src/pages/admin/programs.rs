//! Published programs and selection policies, which an admin can withdraw.

use super::action::{Action, Field, use_admin};
use super::list::{section, use_list};
use crate::components::short::short;
use crate::components::tabs::Tabs;
use crate::texts::{Texts, use_texts};
use shared::api::programs::WithdrawProgram;
use shared::api::routes;
use yew::prelude::*;

#[component]
pub(super) fn Programs() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let chosen = use_state(|| "programs".to_owned());
    let list = use_list(if *chosen == "programs" {
        routes::programs()
    } else {
        routes::programs().kind("policy")
    });
    let columns = [
        texts.say("entry-name"),
        texts.say("entry-publisher"),
        texts.say("admin-published-at"),
        texts.say("admin-actions"),
    ];
    let empty = texts.say("admin-no-programs");
    let table = list.table("programs", &columns, empty, |view| {
        let name = format!("{}@{}", view.name, view.version);
        let action = view.withdrawn.is_none().then(|| withdraw(&texts, &name));
        let cells = vec![
            html! { <samp>{ &name }</samp> },
            short(&view.publisher_key.to_string()).into(),
            texts.time(view.created_at_ms).into(),
            admin.buttons([action]),
        ];
        (name, cells)
    });
    let setter = chosen.setter();
    let tabs = vec![
        ("programs", texts.say("admin-for-jobs").into()),
        ("policies", texts.say("admin-selection-policies").into()),
    ];
    let content = html! {
        <>
            <Tabs name="kind" label={texts.say("entry-kind")} {tabs} chosen={(*chosen).clone()} on_choose={move |kind| setter.set(kind)} />
            { table }
            <p class="note">{ texts.say("admin-unlisted-programs") }</p>
            { admin.buttons([Some(withdraw_by_name(&texts))]) }
        </>
    };
    section("programs-heading", texts.say("admin-programs"), content)
}

fn withdraw(texts: &Texts, name: &str) -> Action {
    let (verb, program) = (texts.say("admin-withdraw"), name.to_owned());
    Action::with_fields(
        "withdraw",
        verb,
        [reason_field(texts)],
        move |_, [reason]| Ok(routes::withdraw_program(&program, &unsigned(reason))),
    )
    .destroys(name.to_owned(), texts.say("admin-withdraw-program-effect"))
}

/// For what came with a job, which the server does not list.
fn withdraw_by_name(texts: &Texts) -> Action {
    let name = Field::Text(texts.say("admin-program-name"), String::new());
    let (verb, fields) = (
        texts.say("admin-withdraw-named"),
        [name, reason_field(texts)],
    );
    Action::with_fields(
        "withdraw-named",
        verb,
        fields,
        |texts, [program, reason]| {
            if !program.contains('@') {
                return Err(texts.say("admin-wrong-program"));
            }
            Ok(routes::withdraw_program(program, &unsigned(reason)))
        },
    )
    .destroys(
        texts.say("admin-programs"),
        texts.say("admin-withdraw-program-effect"),
    )
}

fn reason_field(texts: &Texts) -> Field {
    Field::Text(texts.say("admin-ban-reason"), String::new())
}

/// The admin's token takes the place of the publisher's signature.
fn unsigned(reason: &str) -> WithdrawProgram {
    WithdrawProgram {
        reason: reason.to_owned(),
        signature: None,
    }
}
