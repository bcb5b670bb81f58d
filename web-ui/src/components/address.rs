//! The address at which others find this site.

use crate::api;
use crate::browser;
use crate::site::{SiteAddress, is_only_here};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// The address in the browser, if others can open it. Otherwise the best one that the server knows,
/// once it has answered.
#[hook]
pub(crate) fn use_address() -> SiteAddress {
    let address = use_state(|| SiteAddress {
        url: browser::origin().into(),
        is_pending: is_only_here(&browser::origin()) && !browser::is_at_storage_node(),
    });
    let setter = address.setter();
    use_effect_with(address.is_pending, move |is_pending| {
        if *is_pending {
            spawn_local(async move {
                let status = api::status().await;
                let best = status.and_then(|status| status.addresses.into_iter().next());
                setter.set(SiteAddress {
                    url: best.unwrap_or_else(browser::origin).into(),
                    is_pending: false,
                });
            });
        }
    });
    (*address).clone()
}
