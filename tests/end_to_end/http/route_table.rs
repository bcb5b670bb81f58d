//! The table of routes agrees with the OpenAPI document, which is generated from the handlers.

use super::openapi::{document, operations};
use serde_json::Value;
use shared::api::routes::{self, Route};
use std::collections::BTreeSet;

/// The socket and the document itself, which the document does not describe.
const UNDOCUMENTED: [&str; 2] = ["node", "openapi.json"];

/// Types whose released name in the document differs from their name in Rust.
const RENAMED: [(&str, &str); 6] = [
    ("OrderPosted", "StandingJobPosted"),
    ("OrderView", "StandingJobView"),
    ("PostOrder", "PostStandingJob"),
    ("SetFace", "SetListing"),
    ("StudyHelper", "Helper"),
    ("WishView", "AccessRequestView"),
];

pub(super) fn documented_routes() -> impl Iterator<Item = &'static Route> {
    routes::all().filter(|route| !UNDOCUMENTED.contains(&route.path))
}

/// The type of a request body or an answer, written as in the table. `None` without content.
fn type_of(body: &Value) -> Option<String> {
    let content = body["content"].as_object()?;
    let named = |media_type: &str| {
        let reference = content.get(media_type)?["schema"]["$ref"].as_str()?;
        reference.rsplit('/').next()
    };
    let in_rust = |name: &str| {
        let renamed = RENAMED.iter().find(|(released, _)| *released == name);
        renamed.map_or(name, |(_, name)| name).to_owned()
    };

    if let Some(name) = named("text/event-stream") {
        return Some(format!("Events<{name}>"));
    }
    let Some(name) = named("application/json") else {
        return Some("Raw".to_owned());
    };
    Some(match name.strip_prefix("Page_") {
        Some(item) => format!("Page<{}>", in_rust(item)),
        None => in_rust(name),
    })
}

#[test]
fn every_operation_has_a_row_and_every_row_an_operation() {
    let document = document();
    let served: BTreeSet<String> = operations(&document)
        .map(|(path, method, _)| format!("{} {path}", method.to_uppercase()))
        .collect();
    let rows: BTreeSet<String> = documented_routes()
        .map(|route| format!("{} {}", route.method, route.full_path()))
        .collect();

    let odd: Vec<_> = served.symmetric_difference(&rows).collect();
    assert!(odd.is_empty(), "without a row, or not served: {odd:?}");
}

#[test]
fn each_row_has_the_query_body_and_answer_of_its_operation() {
    let document = document();
    for route in documented_routes() {
        let operation = &document["paths"][route.full_path()][route.method.to_lowercase()];

        let body = type_of(&operation["requestBody"]).unwrap_or_default();
        assert_eq!(body, route.body, "{route:?}");

        let mut answers = operation["responses"].as_object().unwrap().iter();
        let (_, success) = answers.find(|(code, _)| code.starts_with('2')).unwrap();
        let answer = type_of(success).unwrap_or_else(|| "()".to_owned());
        assert_eq!(answer, route.answer.replace(' ', ""), "{route:?}");

        let parameters = operation["parameters"].as_array().into_iter().flatten();
        let query: BTreeSet<&str> = parameters
            .filter(|parameter| parameter["in"] == "query")
            .map(|parameter| parameter["name"].as_str().unwrap())
            .filter(|name| !(answer.starts_with("Page<") && name.starts_with("page_")))
            .collect();
        assert_eq!(query, route.query.iter().copied().collect(), "{route:?}");
    }
}
