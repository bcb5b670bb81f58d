//! Footer: who sees what, the version, and links to the server's status and documentation.

use super::link::PageLink;
use crate::browser;
use crate::route::Route;
use crate::texts::use_texts;
use yew::prelude::*;

#[component]
pub(super) fn Footer() -> Html {
    let texts = use_texts();
    let operator = texts.operator_line();
    let version = env!("CARGO_PKG_VERSION");
    html! {
        <footer class="site-footer">
            <div class="bar">
                <p>
                    { texts.say("shell-who-sees-what") }
                    if !operator.is_empty() {
                        { " " }<span id="operator">{ texts.say_with("shell-run-by", [("operator", operator.into())]) }</span>
                    }
                </p>
                <ul role="list">
                    if !browser::is_at_storage_node() {
                        <li><PageLink to={Route::Studies}>{ texts.say("shell-nav-studies") }</PageLink></li>
                        <li><PageLink to={Route::Help}>{ texts.say("shell-footer-help") }</PageLink></li>
                        <li><PageLink to={Route::Status}>{ texts.say("shell-footer-status") }</PageLink></li>
                        <li><PageLink to={Route::Admin}>{ texts.say("shell-footer-admin") }</PageLink></li>
                        // In a new tab: leaving this page would stop the node.
                        <li><a href="/docs" target="_blank" rel="noopener">{ texts.say("shell-api-docs") }</a></li>
                    }
                    <li>{ texts.say_with("shell-version", [("version", version.into())]) }</li>
                </ul>
            </div>
        </footer>
    }
}
