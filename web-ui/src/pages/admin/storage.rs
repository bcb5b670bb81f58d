//! Storage nodes, and the proposal that changes who they are.

use super::action::{Action, Admin, Field, notice, use_admin};
use super::list::{OFTEN_MS, section, show, table, two_lines, use_read};
use crate::components::command::Command;
use crate::components::icon::{IconName, state_mark};
use crate::texts::{Texts, use_texts};
use serde::de::IgnoredAny;
use shared::api::routes;
use shared::api::storage::{
    AddStorageNode, ApprovalView, ProposalView, SeatChange, StorageNodeView, StorageView,
};
use yew::prelude::*;

#[component]
pub(super) fn Storage() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let read = use_read(routes::storage_nodes(), OFTEN_MS);
    let content = show(&texts, read, |view| {
        let left = view.nodes.len().saturating_sub(1);
        let row = |node: &StorageNodeView| {
            let effect = texts.say_with(
                "admin-remove-effect",
                [("count", left.into()), ("threshold", (left / 2 + 1).into())],
            );
            let remove = Action::new(
                "remove",
                texts.say("admin-remove"),
                routes::remove_storage_node(&node.name),
            )
            .destroys(node.name.clone(), effect)
            .reports(proposed);
            let place = node
                .url
                .clone()
                .unwrap_or_else(|| texts.say("admin-inside"));
            (
                node.name.clone(),
                vec![
                    two_lines(node.name.clone(), place),
                    state(&texts, node, view.blocks),
                    admin.buttons([Some(remove)]),
                ],
            )
        };
        let columns = [
            texts.say("admin-storage-node"),
            texts.say("admin-state"),
            texts.say("admin-actions"),
        ];
        let add = Action::with_fields(
            "add-node",
            texts.say("admin-add"),
            [Field::Text(texts.say("admin-address"), String::new())],
            |_, [url]| {
                let url = url.clone();
                Ok(routes::add_storage_node(&AddStorageNode { url }))
            },
        )
        .asks(
            texts.say("admin-storage-node"),
            texts.say("admin-add-effect"),
        )
        .reports(proposed);
        html! {
            <>
                <p>{ texts.say_with("admin-quorum", [("threshold", view.policy.threshold.into()), ("count", view.nodes.len().into())]) }</p>
                { table("storage-nodes", &columns, String::new(), view.nodes.iter().map(row).collect()) }
                { admin.buttons([Some(add)]) }
                if let Some(waiting) = &view.proposal {
                    { proposal(&texts, &admin, view, waiting) }
                }
            </>
        }
    });
    section("storage-heading", texts.say("admin-storage"), content)
}

fn proposed(texts: &Texts, _: IgnoredAny) -> Html {
    notice(&texts.say("admin-proposed"))
}

fn state(texts: &Texts, node: &StorageNodeView, blocks: u64) -> Html {
    let (icon, words) = match node.blocks {
        None => (IconName::Failed, texts.say("admin-no-answer")),
        Some(_) if node.wiped => (IconName::Failed, texts.say("admin-wiped")),
        Some(own) if own < blocks => (
            IconName::Doing,
            texts.say_with(
                "admin-behind",
                [("own", own.into()), ("count", blocks.into())],
            ),
        ),
        Some(_) => (IconName::Done, texts.say("admin-up-to-date")),
    };
    two_lines(
        state_mark(icon, &words),
        node.error.clone().unwrap_or_default(),
    )
}

fn proposal(texts: &Texts, admin: &Admin, view: &StorageView, proposal: &ProposalView) -> Html {
    let row = |node: &ApprovalView| {
        let change = match node.change {
            SeatChange::Stays => texts.say("admin-stays"),
            SeatChange::Added => texts.say("admin-added"),
            SeatChange::Removed => texts.say("admin-removed"),
            SeatChange::Unknown => texts.say("common-unknown"),
        };
        let answer = if node.approved {
            state_mark(IconName::Done, &texts.say("admin-approved"))
        } else {
            state_mark(IconName::Waiting, &texts.say("admin-not-approved"))
        };
        (
            node.name.clone(),
            vec![two_lines(node.name.clone(), change), answer],
        )
    };
    let withdraw = Action::new(
        "withdraw",
        texts.say("admin-withdraw"),
        routes::withdraw_proposal(),
    )
    .destroys(
        texts.say("admin-proposal"),
        texts.say("admin-withdraw-effect"),
    );
    let columns = [texts.say("admin-storage-node"), texts.say("admin-state")];
    let approve = |sha256| format!("manyhands storage --data DIR --accept-policy {sha256}");
    html! {
        <div class="panel" id="proposal">
            <h3>{ texts.say("admin-proposal") }</h3>
            if proposal.policy.leader_key != view.policy.leader_key {
                <p>{ texts.say("admin-new-leader-key") }</p>
            }
            if proposal.policy.referee_key != view.policy.referee_key {
                <p>{ texts.say("admin-new-referee-key") }</p>
            }
            { table("approvals", &columns, String::new(), proposal.approvals.iter().map(row).collect()) }
            <p>{ texts.say("admin-proposal-how") }</p>
            <Command id="approve-policy" line={approve(proposal.policy.sha256)} />
            if proposal.approvals.iter().any(|node| node.change == SeatChange::Added) {
                <p>{ texts.say("admin-proposal-first") }</p>
                <Command id="approve-first-policy" line={approve(view.policy_zero_sha256)} />
            }
            if let Some(waits) = &proposal.waits {
                <p class="note" lang="en">{ waits }</p>
            }
            { admin.buttons([Some(withdraw)]) }
        </div>
    }
}
