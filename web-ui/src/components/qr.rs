//! QR codes of addresses.

use shared::text::qr;
use yew::prelude::*;

/// Shows nothing if the address is too long for a QR code.
pub(crate) fn qr_code(address: &str, label: String) -> Html {
    let Some((side, path)) = qr::path(address) else {
        return Html::default();
    };
    html! {
        <svg class="qr" viewBox={format!("0 0 {side} {side}")} role="img" aria-label={label} shape-rendering="crispEdges"><path d={path} /></svg>
    }
}
