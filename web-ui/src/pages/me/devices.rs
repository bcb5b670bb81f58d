//! Linking and unlinking devices. The link has its secret in the fragment, which browsers do not
//! send to the server.

use super::account::read;
use super::random_id;
use crate::components::address::use_address;
use crate::components::compute::name::identity_problem;
use crate::components::{copy::CopyField, qr::qr_code, short::short};
use crate::compute::identity::ask;
use crate::compute::{NodeCommand, memory, use_compute};
use crate::polling::use_polled;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::use_texts;
use page_protocol::volunteer::{IdentityError, IdentityRequest};
use shared::api::accounts::{AccountView, DeviceView, Profile};
use shared::ids::AccountSecret;
use shared::volunteer::account::account_id;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;
use yew_router::history::{BrowserHistory, History as _};

/// The fragment of every link begins so.
pub(super) const PREFIX: &str = "#mhd_";

#[derive(Properties, PartialEq)]
pub(super) struct DevicesProps {
    pub(super) profile: Profile,
}

#[component]
pub(super) fn Devices(DevicesProps { profile }: &DevicesProps) -> Html {
    let texts = use_texts();
    let address = use_address();
    let own = use_compute().view.key();
    let is_linked = profile.account_id.is_some();

    // A key that was linked in another browser comes without the secret.
    let saved = memory::link().map(|(_, secret)| secret);
    let link = saved.filter(|secret| Some(account_id(*secret)) == profile.account_id);
    let link = link.map(|secret| format!("{}/me{PREFIX}{secret}", address.url));

    // After a rebuild of the server's database, the saved secret revives the link.
    let own_secret = memory::link().filter(|(key, _)| Some(*key) == own);
    let new = use_memo(saved, |_| random_id().map(AccountSecret));
    let (secret, label) = if is_linked {
        (None, texts.say("me-device-unlink"))
    } else {
        let secret = own_secret.map(|(_, secret)| secret).or(*new);
        (secret, texts.say("me-device-add"))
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
                if is_linked {
                    <ul id="device-list">{ for profile.devices.iter().map(line) }</ul>
                    if link.is_none() {
                        <p class="note">{ texts.say("me-device-link-elsewhere") }</p>
                    }
                }
                <LinkButton {secret} {label} />
                // A lost device knows the secret, so only a new secret keeps it out.
                if is_linked {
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
    let (texts, compute) = (use_texts(), use_compute());
    let error = use_state(|| None::<IdentityError>);
    let is_busy = use_state(|| false);
    let (secret, setters) = (props.secret, (error.setter(), is_busy.setter()));
    let onclick = (!*is_busy).then_some(Callback::from(move |_: MouseEvent| {
        let on_command = compute.on_command.clone();
        let (error, is_busy) = setters.clone();
        is_busy.set(true);
        spawn_local(async move {
            let answer = ask(IdentityRequest::LinkDevice(secret)).await;
            if let Ok(key) = answer {
                memory::save_link(key, secret);
                if let Some(secret) = secret
                    && read(secret)
                        .await
                        .is_some_and(|account| account.team.is_some())
                {
                    on_command.emit(NodeCommand::ForgetWaitingTeam);
                }
                on_command.emit(NodeCommand::IdentityChanged(key));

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
            <p><button type="button" id={props.id} class={props.class.clone()} aria-disabled={is_busy.then_some("true")} {onclick}>{ &props.label }</button></p>
            if let Some(error) = &*error {
                { identity_problem(&texts, error) }
            }
        </>
    }
}
