//! Page tokens. Clients must not interpret them; they contain the position of the page's last
//! entry.

use super::ApiError;
use crate::store;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use shared::api::problem::ProblemCode;
use shared::api::{Page, PageQuery};
use std::fmt::{self, Display};
use std::str::FromStr;

/// A position of two parts. The first one contains no space.
pub(super) struct Pair<A, B>(pub(super) A, pub(super) B);

impl<A: Display, B: Display> Display for Pair<A, B> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.0, self.1)
    }
}

impl<A: FromStr, B: FromStr> FromStr for Pair<A, B> {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (first, second) = text.split_once(' ').ok_or(())?;
        Ok(Self(
            first.parse().map_err(drop)?,
            second.parse().map_err(drop)?,
        ))
    }
}

/// Encodes the position after which the next page begins.
pub(super) fn write(place: &impl Display) -> String {
    URL_SAFE_NO_PAD.encode(place.to_string())
}

/// A page of the store as the API shows it.
pub(super) fn page<R, T>(page: store::Page<R, impl Display>, view: impl Fn(R) -> T) -> Page<T> {
    Page {
        next_page_token: page.next.as_ref().map_or_default(write),
        items: page.items.into_iter().map(view).collect(),
    }
}

/// Decodes the page token of a query; `None` for the first page.
///
/// Fails with `InvalidRequest` if the text cannot be a token, and with `NotFound` if this list has
/// no such page.
pub(super) fn read<T: FromStr>(query: &PageQuery) -> Result<Option<T>, ApiError> {
    let token = query.page_token.as_deref().unwrap_or_default();
    if token.is_empty() {
        return Ok(None);
    }
    let refused = |code| {
        let detail = "page_token must be the next_page_token of the page before";
        ApiError::new(code, detail)
    };
    let is_letter = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    if !token.bytes().all(is_letter) {
        return Err(refused(ProblemCode::InvalidRequest));
    }
    let place = URL_SAFE_NO_PAD.decode(token).ok();
    let place = place.and_then(|bytes| String::from_utf8(bytes).ok());
    let place = place.and_then(|text| text.parse().ok());
    place
        .map(Some)
        .ok_or_else(|| refused(ProblemCode::NotFound))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_reads_back_and_a_foreign_one_is_refused() {
        let query = |token: &str| PageQuery {
            page_size: None,
            page_token: Some(token.to_owned()),
        };
        assert_eq!(read(&query(&write(&42_u32))).unwrap(), Some(42_u32));
        assert_eq!(read::<u32>(&query("")).unwrap(), None);
        assert!(read::<u32>(&query("!!")).is_err());
        assert!(read::<u32>(&query(&write(&"x"))).is_err());
    }
}
