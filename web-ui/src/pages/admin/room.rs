//! Trusting the connected volunteers for some hours.

use super::action::{Action, Field, notice, use_admin};
use super::list::{OFTEN_MS, show, use_read};
use super::volunteers::subject;
use crate::texts::{Texts, use_texts};
use shared::api::nodes::{ConnectedNodes, MAX_TRUST_HOURS, RoomTrusted, TrustRoom};
use shared::api::routes;
use yew::prelude::*;

#[component]
pub(super) fn Room() -> Html {
    let (texts, admin) = (use_texts(), use_admin());
    let connected = use_read(routes::connected_nodes(), OFTEN_MS);
    show(&texts, connected, |room| {
        let listed = u32::try_from(room.nodes.len()).unwrap_or(u32::MAX);
        let count = listed.saturating_add(room.more);
        html! {
            <div class="row" id="room">
                <p>{ texts.say_with("admin-room-connected", [("count", count.into())]) }</p>
                if listed > 0 { { admin.button(trust(&texts, room, listed)) } }
            </div>
        }
    })
}

/// The dialog keeps this list, so volunteers that connect while it is open are not trusted.
fn trust(texts: &Texts, room: &ConnectedNodes, count: u32) -> Action {
    let keys: Vec<_> = room.nodes.iter().map(|node| node.node_key).collect();
    let mut fields = vec![Field::Text(texts.say("admin-room-hours"), "3".into())];
    for node in &room.nodes {
        fields.push(Field::Check(
            format!("{}, {}", subject(node), node.engine),
            true,
        ));
    }
    let build = move |texts: &Texts, values: &[String]| {
        let ticked = keys.iter().zip(values.iter().skip(1));
        let ticked = ticked.filter(|(_, tick)| !tick.is_empty());
        let nodes: Vec<_> = ticked.map(|(key, _)| *key).collect();
        match values.first().and_then(|hours| hours.parse().ok()) {
            Some(hours @ 0..=MAX_TRUST_HOURS) if !nodes.is_empty() => {
                Ok(routes::trust_room(&TrustRoom { nodes, hours }))
            }
            _ => Err(texts.say_with("admin-room-invalid", [("most", MAX_TRUST_HOURS.into())])),
        }
    };
    let volunteers = texts.say_with("admin-room-count", [("count", count.into())]);
    Action::with_field_list("trust-room", texts.say("admin-room-trust"), fields, build)
        .asks(volunteers, texts.say("admin-room-effect"))
        .reports_choice(|texts, values, room: RoomTrusted| {
            if values.first().is_some_and(|hours| hours.parse() == Ok(0_u32)) {
                return notice(&texts.say("admin-room-ended"));
            }

            let count = u32::try_from(room.trusted.len()).unwrap_or(u32::MAX);
            let time = texts.time(room.until_ms);
            html! {
                <p class="notice">
                    { texts.say_with("admin-room-trusted", [("count", count.into()), ("time", time.into())]) }
                    if !room.banned.is_empty() { { " " }{ texts.say("admin-room-banned") } }
                </p>
            }
        })
}
