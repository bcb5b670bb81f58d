//! Linking and unlinking devices. The link has its secret in the fragment, which browsers do not
//! send to the server.

use super::account::{read, read_own, save_link, saved_link};
use super::random_id;
use crate::components::address::use_address;
use crate::components::{copy::CopyField, error::ErrorBox, qr::qr_code, short::short};
use crate::compute::{NodeCommand, use_compute};
use crate::polling::use_polled;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::submitter::use_submitter;
use crate::texts::use_texts;
use page_protocol::requests::tools::LinkDevice;
use page_protocol::submit::PageError;
use shared::api::accounts::{AccountView, DeviceView};
use shared::ids::AccountSecret;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;
use yew_router::history::{BrowserHistory, History as _};

/// The fragment of every link begins so.
pub(super) const PREFIX: &str = "#mhd_";

#[derive(Properties, PartialEq)]
pub(super) struct DevicesProps {
    pub(super) account: AccountView,
}

#[component]
pub(super) fn Devices(DevicesProps { account }: &DevicesProps) -> Html {
    let texts = use_texts();
    let address = use_address();
    let (own, secret) = saved_link().unzip();
    let link = secret.filter(|_| !account.devices.is_empty());
    let link = link.map(|secret| format!("{}/me{PREFIX}{secret}", address.url));
    let new = use_memo(secret, |_| random_id().map(AccountSecret));
    let (secret, label) = match link {
        Some(_) => (None, texts.say("me-device-unlink")),
        None => (secret.or(*new), texts.say("me-device-add")),
    };
    let line = |device: &DeviceView| {
        let (key, count) = (device.node_key, device.results);
        let id = if own == Some(key) {
            "own".to_owned()
        } else {
            short(&key.to_string())
        };
        let words = texts.say_with("me-device", [("id", id.into()), ("count", count.into())]);
        html! { <li key={key.to_string()}><PageLink to={Route::Certificate { key }}>{ words }</PageLink></li> }
    };
    html! {
        <section class="two" id="devices" aria-labelledby="devices-heading">
            <div class="stack">
                <h2 id="devices-heading">{ texts.say("me-devices") }</h2>
                <p>{ texts.say("me-devices-what") }</p>
                if link.is_some() {
                    <ul id="device-list">{ for account.devices.iter().map(line) }</ul>
                }
                <LinkButton {secret} {label} />
                // A lost device knows the secret, so only a new secret keeps it out.
                if link.is_some() {
                    <details id="lost-device">
                        <summary>{ texts.say("me-device-lost") }</summary>
                        <div class="stack">
                            <p>{ texts.say("me-device-lost-what") }</p>
                            <LinkButton id="renew-link" secret={*new} label={texts.say("me-device-renew")} class="danger" />
                        </div>
                    </details>
                }
            </div>
            if let Some(link) = link {
                <div class="stack">
                    <CopyField id="device-link" label={texts.say("me-device-link")} value={link.clone()} />
                    { qr_code(&link, texts.say("me-device-code")) }
                </div>
            }
        </section>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct OfferProps {
    /// `None` if the link is damaged.
    pub(super) secret: Option<AccountSecret>,
}

/// Asks whether to link this device to the account whose link was opened.
#[component]
pub(super) fn Offer(&OfferProps { secret }: &OfferProps) -> Html {
    let texts = use_texts();
    let account = use_polled(secret, async |secret| match secret {
        Some(secret) => read(secret).await,
        None => Some(AccountView::default()),
    });
    let Some(account) = account else {
        return html! { <p class="note soon" role="status">{ texts.say("shell-loading") }</p> };
    };
    let name = Some(account.name).filter(|name| !name.is_empty());
    let name = name.unwrap_or_else(|| texts.say("me-certificate-nameless"));
    html! {
        <div class="stack" id="device-offer">
            if account.devices.is_empty() {
                <p role="alert" class="problem">{ texts.say("me-device-unknown") }</p>
            } else {
                <p class="lead">{ texts.say_with("me-device-offer", [("name", name.into())]) }</p>
                <LinkButton {secret} label={texts.say("me-device-accept")} class="primary" />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct LinkButtonProps {
    #[prop_or("link-device")]
    id: &'static str,
    /// `None` unlinks the device.
    secret: Option<AccountSecret>,
    label: String,
    #[prop_or_default]
    class: Classes,
}

#[component]
fn LinkButton(props: &LinkButtonProps) -> Html {
    let (submitter, compute) = (use_submitter(), use_compute());
    let error = use_state(|| None::<PageError>);
    let is_busy = use_state(|| false);
    let (secret, setters) = (props.secret, (error.setter(), is_busy.setter()));
    // A key file that waits for Start will replace the key that would be linked.
    let is_blocked = *is_busy || compute.view.key_waits;
    let onclick = (!is_blocked).then_some(Callback::from(move |_: MouseEvent| {
        let (submitter, on_command) = (submitter.clone(), compute.on_command.clone());
        let (chosen, (error, is_busy)) = (compute.view.team.clone(), setters.clone());
        is_busy.set(true);
        spawn_local(async move {
            let former = read_own().await.and_then(|account| account.team);
            let answer = submitter.call(&LinkDevice(secret)).await;
            if let Ok(key) = answer {
                save_link(key, secret);
                // The server keeps the team of an account, and the browser that of a lone device.
                let now = read_own().await.unwrap_or_default();
                if now.team.is_some() && (now.devices.len() > 1 || now.team == chosen) {
                    on_command.emit(NodeCommand::ForgetTeam);
                } else if let (None, None, Some(team)) = (secret, chosen, former) {
                    on_command.emit(NodeCommand::Team(team));
                }
                // Takes the secret out of the address, and draws the page again.
                let history = BrowserHistory::new();
                history.replace(history.location().path());
            }
            error.set(answer.err());
            is_busy.set(false);
        });
    }));
    html! {
        <>
            <p><button type="button" id={props.id} class={props.class.clone()} aria-disabled={is_blocked.then_some("true")} {onclick}>{ &props.label }</button></p>
            if let Some(error) = (*error).clone() {
                <ErrorBox {error} is_final=true />
            }
        </>
    }
}
