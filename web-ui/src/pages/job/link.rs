//! The link with which others see a job. It is in the fragment (`#…`) of the page's URL, which
//! browsers do not send to the server with the request for the page.

use shared::ids::JobId;
use yew::prelude::*;
use yew_router::history::{BrowserHistory, History as _};
use yew_router::prelude::use_location;

/// Every link begins so.
const BEGINNING: &str = "mhl_";

/// The link in an address, whose part from the `#` on is `hash`.
fn link_in(hash: &str) -> Option<&str> {
    let link = hash.strip_prefix('#')?;
    link.starts_with(BEGINNING).then_some(link)
}

/// The link in the page's address. Links between the pages of one job do not have it, so this puts
/// it back: the page can be loaded again.
#[hook]
pub(super) fn use_link(id: JobId) -> Option<String> {
    let location = use_location().expect("every page is drawn inside the router");
    let kept = use_mut_ref(|| None::<(JobId, String)>);
    let found = link_in(location.hash()).map(|link| (id, link.to_owned()));
    let is_lost = found.is_none() && kept.borrow().as_ref().is_some_and(|(of, _)| *of == id);
    if !is_lost {
        *kept.borrow_mut() = found;
    }
    let link = kept.borrow().as_ref().map(|(_, link)| link.clone());
    let address = link.clone().filter(|_| is_lost);
    let address = address.map(|link| {
        let (path, query) = (location.path(), location.query_str());
        format!("{path}{query}#{link}")
    });
    use_effect_with(address, |address| {
        if let Some(address) = address {
            BrowserHistory::new().replace(address.as_str());
        }
    });
    link
}

#[cfg(test)]
mod tests {
    use super::link_in;

    #[test]
    fn only_a_link_of_a_job_is_taken_from_the_address() {
        assert_eq!(link_in("#mhl_00ff"), Some("mhl_00ff"));
        for hash in ["", "#", "#main", "mhl_00ff", "#mh_00ff"] {
            assert_eq!(link_in(hash), None, "{hash:?}");
        }
    }
}
