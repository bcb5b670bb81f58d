//! Requests with an admin's token.

use crate::browser;
use crate::components::error::english_details;
use crate::texts::Texts;
use serde::de::DeserializeOwned;
use shared::api::problem::{Problem, ProblemCode};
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
    /// What is wrong with a field, in the language of the page. Nothing was sent.
    Invalid(String),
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
            Ok((401, _)) => Err(Failure::Token),
            Ok((_, text)) => Err(Failure::of(parse(&text)?)),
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
    fn of(problem: Problem) -> Self {
        if problem.code == ProblemCode::MissingScope {
            return Self::Token;
        }

        // The error of a single field is also the detail of its problem.
        let mut words = problem.detail;
        for error in problem.errors {
            if !words.contains(&error.detail) {
                words = format!("{words}\n{}", error.detail);
            }
        }
        Self::Refused(words)
    }

    pub(super) fn show(&self, texts: &Texts) -> Html {
        let what = match self {
            Self::Unreachable => html! { <p>{ texts.say("admin-unreachable") }</p> },
            Self::Token => html! { <p>{ texts.say("admin-wrong-token") }</p> },
            Self::Invalid(what) => html! { <p>{ what }</p> },
            Self::Refused(why) => {
                html! { <><p>{ texts.say("admin-refused") }</p>{ english_details(texts, why) }</> }
            }
        };
        html! { <div class="problem" role="alert">{ what }</div> }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::problem::FieldError;

    #[test]
    fn a_refusal_says_each_fault_once_and_blames_the_token_only_for_a_missing_scope() {
        let error = |detail: &str| FieldError {
            pointer: String::new(),
            detail: detail.to_owned(),
        };
        let problem = Problem {
            errors: vec![error("too long"), error("not plain")],
            ..Problem::new(ProblemCode::Forbidden, "too long")
        };
        let expected = Failure::Refused("too long\nnot plain".to_owned());
        assert_eq!(Failure::of(problem), expected);
        let scope = Problem::new(ProblemCode::MissingScope, "");
        assert_eq!(Failure::of(scope), Failure::Token);
    }
}
