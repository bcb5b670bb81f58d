//! Volunteers, and their bans.

use super::action::{Action, Field, use_admin};
use super::jobs::hide;
use super::list::{section, two_lines, use_list};
use super::room::Room;
use crate::components::compute::counts::as_number;
use crate::components::compute::record::LAST_DAY_MS;
use crate::components::days::optional_days;
use crate::components::short::short;
use crate::components::tabs::Tabs;
use crate::pages::jobs::search::SearchField;
use crate::texts::{Texts, use_texts};
use shared::api::nodes::{BanNode, NodeState, NodeView, TrustNode};
use shared::api::routes;
use shared::volunteer::protocol::Pause;
use yew::prelude::*;

#[component]
pub(super) fn Volunteers() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let (chosen, name) = (use_state(|| "all".to_owned()), use_state(String::new));
    let request = routes::nodes().name(name.as_str());
    let list = use_list(request.once_banned(*chosen == "banned"));
    let columns = [
        texts.say("admin-volunteer"),
        texts.say("admin-state"),
        texts.say("admin-accepted"),
        texts.say("admin-outvoted"),
        texts.say("admin-actions"),
    ];
    let table = list.table(
        "volunteers",
        &columns,
        texts.say("admin-no-volunteers"),
        |node| {
            let cells = vec![
                two_lines(subject(node), node.engine.clone()),
                state(&texts, node),
                texts.number(as_number(node.record.accepted)).into(),
                texts.number(as_number(node.record.outvoted)).into(),
                admin.buttons(actions(&texts, node)),
            ];
            (node.node_key.to_string(), cells)
        },
    );
    let (choose, search) = (chosen.setter(), name.setter());
    let on_search = use_callback((), move |name, ()| search.set(name));
    let tabs = vec![
        ("all", texts.say("admin-all").into()),
        ("banned", texts.say("admin-once-banned").into()),
    ];
    let content = html! {
        <>
            <Room />
            <div class="row">
                <Tabs name="which" label={texts.say("admin-state")} {tabs} chosen={(*chosen).clone()} on_choose={move |which| choose.set(which)} />
                <SearchField id="find-volunteer" label={texts.say("me-name")} value={(*name).clone()} {on_search} />
            </div>
            { table }
        </>
    };
    section("volunteers-heading", texts.say("admin-volunteers"), content)
}

pub(super) fn subject(node: &NodeView) -> String {
    let key = short(&node.node_key.to_string());
    node.name
        .as_ref()
        .map_or_else(|| key.clone(), |name| format!("{name} ({key})"))
}

fn state(texts: &Texts, node: &NodeView) -> Html {
    if let Some(until) = node.reputation.banned_until_ms {
        let words = if until.0 > LAST_DAY_MS {
            texts.say("admin-banned")
        } else {
            texts.say_with("admin-banned-until", [("time", texts.time(until).into())])
        };
        return two_lines(
            words,
            node.reputation.ban_reason.clone().unwrap_or_default(),
        );
    }
    let words = match (node.state, node.pause) {
        (NodeState::Offline, _) => texts.say_with(
            "admin-offline",
            [("time", texts.time(node.last_seen_ms).into())],
        ),
        (_, Some(Pause::Battery)) => texts.say("admin-on-battery"),
        (_, Some(_)) => texts.say("common-job-paused"),
        (NodeState::Idle, None) => texts.say("admin-idle"),
        (NodeState::Computing, None) => texts.say("admin-computing"),
        (NodeState::Unknown, None) => texts.say("common-unknown"),
    };
    two_lines(
        words,
        if node.reputation.refutations > 0 {
            texts.say_with(
                "admin-refuted",
                [("count", node.reputation.refutations.into())],
            )
        } else if let Some(until) = node.reputation.trusted_until_ms {
            texts.say_with("admin-trusted-until", [("time", texts.time(until).into())])
        } else if node.proven {
            texts.say("admin-proven")
        } else if let Some(at) = node.reputation.unbanned_at_ms {
            texts.say_with("admin-unbanned", [("time", texts.time(at).into())])
        } else {
            String::new()
        },
    )
}

fn actions(texts: &Texts, node: &NodeView) -> [Option<Action>; 4] {
    let key = node.node_key;
    let set_ban = move |banned, days, reason, doubt| {
        routes::ban_node(
            key,
            &BanNode {
                banned,
                days,
                reason,
                doubt,
            },
        )
    };
    let unban = || set_ban(false, None, String::new(), false);
    let is_banned = node.reputation.banned_until_ms.is_some();
    let overrule = (!is_banned && node.reputation.refutations > 0).then(|| {
        Action::new("overrule", texts.say("admin-overrule"), unban())
            .asks(subject(node), texts.say("admin-overrule-effect"))
    });
    let ban = if is_banned {
        Action::new("unban", texts.say("admin-unban"), unban())
            .asks(subject(node), texts.say("admin-unban-effect"))
    } else {
        let fields = [
            Field::Text(texts.say("admin-ban-reason"), String::new()),
            Field::Text(texts.say("admin-days"), "7".into()),
            Field::Check(texts.say("admin-ban-doubt"), false),
        ];
        let effect = texts.say_with("admin-ban-effect", [("count", node.running.into())]);
        Action::with_fields(
            "ban",
            texts.say("admin-ban"),
            fields,
            move |texts, [why, days, doubt]| {
                let days = optional_days(texts, days)?;
                Ok(set_ban(true, days, why.clone(), !doubt.is_empty()))
            },
        )
        .destroys(subject(node), effect)
    };
    let proven = !node.reputation.trusted;
    let verb = if proven {
        texts.say("admin-trust")
    } else {
        texts.say("admin-distrust")
    };
    let trust = Action::new(
        "trust",
        verb,
        routes::trust_node(key, &TrustNode { proven }),
    )
    .asks(subject(node), texts.say("admin-trust-effect"));
    let hide_name = hide(
        texts,
        move |body| routes::hide_name(key, body),
        subject(node),
        texts.say("admin-hide-name-effect"),
    );
    // A banned volunteer is never proven.
    let trust = (!is_banned || !proven).then_some(trust);
    [Some(ban), overrule, trust, Some(hide_name)]
}
