//! Root component: the contexts that all pages share, and the page for each route.

use crate::browser;
use crate::compute::ComputeProvider;
use crate::ledger::LedgerProvider;
use crate::pages::{home::HomePage, not_found::NotFoundPage};
use crate::parts::{PageOfPart, Part, Parts, Preload};
use crate::route::{Route, use_route};
use crate::shell::Shell;
use crate::shell::page_title::FirstPage;
use crate::submitter::SubmitterProvider;
use crate::texts::TextsProvider;
use yew::prelude::*;
use yew_router::prelude::BrowserRouter;

#[component]
pub(crate) fn App() -> Html {
    let first_page = use_memo((), |()| FirstPage::default());
    let parts = use_memo((), |()| Parts::default());
    html! {
        <TextsProvider>
            <ComputeProvider>
                <LedgerProvider>
                    <SubmitterProvider>
                        <ContextProvider<Parts> context={(*parts).clone()}>
                            <BrowserRouter>
                                <Preload />
                                <ContextProvider<FirstPage> context={(*first_page).clone()}>
                                    <Shell>
                                        <Page />
                                    </Shell>
                                </ContextProvider<FirstPage>>
                            </BrowserRouter>
                        </ContextProvider<Parts>>
                    </SubmitterProvider>
                </LedgerProvider>
            </ComputeProvider>
        </TextsProvider>
    }
}

#[component]
fn Page() -> Html {
    let route = use_route();
    match Part::of(&route, browser::is_at_storage_node()) {
        Some(part) => html! { <PageOfPart {part} {route} /> },
        None if route == Route::Volunteer => html! { <HomePage /> },
        None => html! { <NotFoundPage /> },
    }
}
