//! Parsing below `url.js`. The module `quirks` of the crate `url` has the getters and setters of
//! <https://url.spec.whatwg.org/#api>.

use rquickjs::{Ctx, Function, Object};
use url::{Url, form_urlencoded, quirks};

pub(super) fn natives<'js>(ctx: &Ctx<'js>) -> rquickjs::Result<Object<'js>> {
    let natives = Object::new(ctx.clone())?;
    natives.set("parse", Function::new(ctx.clone(), parse)?)?;
    natives.set("change", Function::new(ctx.clone(), change)?)?;
    natives.set("parseQuery", Function::new(ctx.clone(), parse_query)?)?;
    natives.set("encodeQuery", Function::new(ctx.clone(), encode_query)?)?;
    Ok(natives)
}

/// In the order of `FIELDS` in `url.js`.
fn fields(url: &Url) -> Vec<String> {
    let getters = [
        quirks::href,
        quirks::protocol,
        quirks::username,
        quirks::password,
        quirks::host,
        quirks::hostname,
        quirks::port,
        quirks::pathname,
        quirks::search,
        quirks::hash,
    ];
    let fields = getters.into_iter().map(|get| get(url).to_owned());
    fields.chain([quirks::origin(url)]).collect()
}

#[expect(clippy::needless_pass_by_value, reason = "rquickjs lends no strings")]
fn parse(text: String, base: Option<String>) -> Option<Vec<String>> {
    let url = match base {
        Some(base) => Url::parse(&base).and_then(|base| base.join(&text)),
        None => Url::parse(&text),
    };
    url.ok().as_ref().map(fields)
}

/// `None` if the value is invalid, which the standard says to ignore.
#[expect(clippy::needless_pass_by_value, reason = "rquickjs lends no strings")]
fn change(href: String, field: String, value: String) -> Option<Vec<String>> {
    let mut url = Url::parse(&href).ok()?;
    match field.as_str() {
        "protocol" => quirks::set_protocol(&mut url, &value).ok()?,
        "username" => quirks::set_username(&mut url, &value).ok()?,
        "password" => quirks::set_password(&mut url, &value).ok()?,
        "host" => quirks::set_host(&mut url, &value).ok()?,
        "hostname" => quirks::set_hostname(&mut url, &value).ok()?,
        "port" => quirks::set_port(&mut url, &value).ok()?,
        "pathname" => quirks::set_pathname(&mut url, &value),
        "search" => quirks::set_search(&mut url, &value),
        "hash" => quirks::set_hash(&mut url, &value),
        _ => return None,
    }
    Some(fields(&url))
}

#[expect(clippy::needless_pass_by_value, reason = "rquickjs lends no strings")]
fn parse_query(query: String) -> Vec<Vec<String>> {
    let pairs = form_urlencoded::parse(query.as_bytes()).into_owned();
    pairs.map(|pair| <[String; 2]>::from(pair).into()).collect()
}

#[expect(clippy::needless_pass_by_value, reason = "rquickjs lends no strings")]
fn encode_query(text: String) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}
