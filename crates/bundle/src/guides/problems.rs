//! Page that explains every problem code (`GET /docs/problems`). The `type` of each problem links
//! here.

use super::page::Page;
use axum::response::Response;
use server::problem::code_name;
use shared::api::problem::ProblemCode;
use std::fmt::Write as _;

pub(super) async fn problems() -> Response {
    let page = Page {
        path: "/docs/problems",
        title: "Problems",
        body: body(),
        query: "",
    };
    page.answer()
}

fn body() -> String {
    let mut body = String::from(
        "<h1>Problems</h1>\n<p>Every error is answered as application/problem+json with one of these codes.</p>\n<dl>\n",
    );
    for code in ProblemCode::ALL.iter().copied() {
        let name = code_name(code);
        let (status, title) = (code.status(), code.title());
        writeln!(
            body,
            "<dt id=\"{name}\"><code>{name}</code> ({status})</dt><dd>{title}.</dd>"
        )
        .expect("writing to a String cannot fail");
    }
    body.push_str("</dl>\n");
    body
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_has_a_place_for_every_code() {
        let body = body();
        for code in ProblemCode::ALL.iter().copied() {
            assert!(body.contains(&format!("id=\"{}\"", code_name(code))));
        }
    }
}
