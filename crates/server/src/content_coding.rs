//! Content codings: whether a client accepts a compressed answer (RFC 9110, section 12.5.3).

use axum::http::HeaderMap;
use axum::http::header::ACCEPT_ENCODING;

/// Whether `Accept-Encoding` names this coding with a quality above 0. `*` does not count, because
/// such a client also takes the plain form.
pub fn accepts(headers: &HeaderMap, coding: &str) -> bool {
    let accepted = headers.get_all(ACCEPT_ENCODING).iter();
    accepted
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(','))
        .any(|one| {
            let mut parts = one.split(';').map(str::trim);
            let is_meant = parts
                .next()
                .is_some_and(|name| name.eq_ignore_ascii_case(coding));
            let quality = parts.find_map(|part| part.strip_prefix("q=")?.parse::<f32>().ok());
            is_meant && quality.is_none_or(|quality| quality > 0.0)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_coding_is_for_those_who_name_it() {
        for (sent, is_accepted) in [
            ("gzip, deflate, br", true),
            ("br;q=0.5", true),
            ("BR", true),
            ("br;q=0", false),
            ("gzip, sbr", false),
            ("", false),
        ] {
            let headers = HeaderMap::from_iter([(ACCEPT_ENCODING, sent.parse().unwrap())]);
            assert_eq!(accepts(&headers, "br"), is_accepted, "{sent:?}");
        }
        assert!(!accepts(&HeaderMap::new(), "br"));
    }
}
