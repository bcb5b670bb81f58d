//! English texts of the pages whose code is not in the first part of the module.

use super::{Language, use_texts};
use yew::html::ChildrenProps;
use yew::prelude::*;

/// Every other part of the module draws its pages inside this. It has the texts of all of them.
#[component]
pub(crate) fn LaterTexts(ChildrenProps { children }: &ChildrenProps) -> Html {
    use_texts().add_later(Language::English.later_files());
    children.clone()
}
