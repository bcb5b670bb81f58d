//! A request that a client has built from a row of the table.

use crate::api::{Page, ROOT};
use serde::Serialize;
use std::fmt::{Display, Write as _};
use std::marker::PhantomData;

/// A request whose answer has the type `A`.
#[derive(Debug, PartialEq, Eq)]
#[must_use]
pub struct Request<A> {
    pub method: &'static str,
    /// Path and query, from the server's root.
    pub target: String,
    /// The body, if the route takes JSON.
    pub json: Option<String>,
    answer: PhantomData<A>,
}

/// A body or an answer that is not JSON.
#[derive(Debug, PartialEq, Eq)]
pub enum Raw {}

/// An answer that is a stream of server-sent events, each with a `T` as JSON.
#[derive(Debug, PartialEq, Eq)]
pub struct Events<T>(PhantomData<T>);

/// The value for a query parameter of type `T`. With `None`, the parameter is left out.
pub trait QueryValue<T: ?Sized> {
    fn encoded(self) -> Option<String>;
}

impl<A> Request<A> {
    pub(super) fn new(method: &'static str, path: impl AsRef<str>) -> Self {
        Self {
            method,
            target: from_root(path.as_ref()),
            json: None,
            answer: PhantomData,
        }
    }

    pub(super) fn with_body<B: Serialize>(mut self, body: &B) -> Self {
        self.json = Some(serde_json::to_string(body).expect("the API's types always serialise"));
        self
    }

    pub(super) fn with_parameter(mut self, name: &str, encoded: Option<String>) -> Self {
        append_parameter(&mut self.target, name, encoded);
        self
    }

    /// The same request with another type for its answer, such as one with fewer fields.
    pub fn read_as<B>(self) -> Request<B> {
        Request {
            method: self.method,
            target: self.target,
            json: self.json,
            answer: PhantomData,
        }
    }

    /// The same request without the type of its answer.
    pub fn untyped(self) -> Request<()> {
        self.read_as()
    }
}

impl<T> Request<Page<T>> {
    pub fn page_size(self, size: u32) -> Self {
        self.with_parameter("page_size", Some(percent_encoded(&size)))
    }

    /// `token` is that of the previous page, or empty for the first page.
    pub fn page_token(self, token: &str) -> Self {
        let encoded = (!token.is_empty()).then(|| percent_encoded(&token));
        self.with_parameter("page_token", encoded)
    }
}

// A derived implementation would require `A: Clone`.
impl<A> Clone for Request<A> {
    fn clone(&self) -> Self {
        Self {
            target: self.target.clone(),
            json: self.json.clone(),
            ..*self
        }
    }
}

impl<T: Display> QueryValue<T> for T {
    fn encoded(self) -> Option<String> {
        Some(percent_encoded(&self))
    }
}

impl<T: Display> QueryValue<T> for Option<T> {
    fn encoded(self) -> Option<String> {
        Some(percent_encoded(&self?))
    }
}

impl QueryValue<str> for &str {
    fn encoded(self) -> Option<String> {
        Some(percent_encoded(&self))
    }
}

impl QueryValue<str> for Option<&str> {
    fn encoded(self) -> Option<String> {
        Some(percent_encoded(&self?))
    }
}

pub(super) fn from_root(path: &str) -> String {
    if path.starts_with('/') {
        path.to_owned()
    } else {
        [ROOT, "/", path].concat()
    }
}

/// Not a method, so that the pages get one copy instead of one for each type of answer.
fn append_parameter(target: &mut String, name: &str, encoded: Option<String>) {
    if let Some(value) = encoded {
        let separator = if target.contains('?') { "&" } else { "?" };
        target.extend([separator, name, "=", &value]);
    }
}

/// A value as a segment of a path or a value in a query. The unreserved characters of RFC 3986
/// (section 2.3) stay as they are. So do `@` and `,`, which sections 3.3 and 3.4 allow there.
pub(super) fn percent_encoded(value: &dyn Display) -> String {
    let mut encoded = String::new();
    for byte in value.to_string().bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~@,".contains(&byte) {
            encoded.push(byte.into());
        } else {
            let _ = write!(encoded, "%{byte:02X}"); // writing to a String cannot fail
        }
    }
    encoded
}

#[cfg(test)]
mod tests {
    use crate::api::routes;

    #[test]
    fn a_value_cannot_leave_its_place_in_the_target() {
        let request = routes::program("a/b?@1");
        assert_eq!(request.target, "/api/v1/programs/a%2Fb%3F@1");

        let request = routes::sources().search("a b&é").page_size(7);
        assert_eq!(
            request.target,
            "/api/v1/sources?search=a%20b%26%C3%A9&page_size=7"
        );
    }

    #[test]
    fn a_parameter_without_a_value_is_left_out() {
        let request = routes::sources().search(None).page_token("");
        assert_eq!(request.target, "/api/v1/sources");
    }
}
