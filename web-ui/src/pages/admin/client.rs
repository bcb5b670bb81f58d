//! Requests with an admin's token.

use crate::browser;
use crate::components::error::english_details;
use crate::texts::Texts;
use serde::de::DeserializeOwned;
use shared::api::problem::Problem;
use shared::api::routes::Request;
use std::rc::Rc;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Headers, RequestCache, RequestInit, Response};
use yew::prelude::*;

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Client {
    token: Rc<str>,
}

/// Why a request has failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Failure {
    /// There is no answer, or none that can be read.
    Unreachable,
    /// The token is unknown, has ended, or lacks the scope `admin`.
    Token,
    /// Why, in English.
    Refused(String),
}

impl Client {
    /// `None` for a text that no header can have.
    pub(super) fn new(token: &str) -> Option<Self> {
        let token = token.trim();
        let is_token = !token.is_empty() && token.bytes().all(|byte| byte.is_ascii_graphic());
        is_token.then(|| Self {
            token: token.into(),
        })
    }

    /// Whether it uses the token with this id.
    pub(super) fn has_token(&self, id: &str) -> bool {
        self.token.contains(id)
    }

    /// Returns the answer's text.
    pub(super) async fn send(&self, request: &Request<()>) -> Result<String, Failure> {
        match self.fetch(request).await {
            Ok((200..300, text)) => Ok(text),
            Ok((401 | 403, _)) => Err(Failure::Token),
            Ok((_, text)) => {
                let problem: Problem = parse(&text)?;
                let details = problem.errors.into_iter().map(|error| error.detail);
                let words: Vec<_> = [problem.detail].into_iter().chain(details).collect();
                Err(Failure::Refused(words.join("\n")))
            }
            Err(_) => Err(Failure::Unreachable),
        }
    }

    async fn fetch(&self, request: &Request<()>) -> Result<(u16, String), JsValue> {
        let (init, headers) = (RequestInit::new(), Headers::new()?);
        headers.set("authorization", &format!("Bearer {}", self.token))?;
        if let Some(json) = &request.json {
            headers.set("content-type", "application/json")?;
            init.set_body(&json.into());
        }
        init.set_method(request.method);
        init.set_headers(&headers);
        // What only admins may read must not reach the browser's disk.
        init.set_cache(RequestCache::NoStore);
        let answer = browser::window().fetch_with_str_and_init(&request.target, &init);
        let answer: Response = JsFuture::from(answer).await?.dyn_into()?;
        let text = JsFuture::from(answer.text()?).await?;
        Ok((answer.status(), text.as_string().unwrap_or_default()))
    }
}

pub(super) fn parse<T: DeserializeOwned>(text: &str) -> Result<T, Failure> {
    serde_json::from_str(text).map_err(|_| Failure::Unreachable)
}

impl Failure {
    pub(super) fn show(&self, texts: &Texts) -> Html {
        let what = match self {
            Self::Unreachable => html! { <p>{ texts.say("admin-unreachable") }</p> },
            Self::Token => html! { <p>{ texts.say("admin-wrong-token") }</p> },
            Self::Refused(why) => {
                html! { <><p>{ texts.say("admin-refused") }</p>{ english_details(texts, why) }</> }
            }
        };
        html! { <div class="problem" role="alert">{ what }</div> }
    }
}
