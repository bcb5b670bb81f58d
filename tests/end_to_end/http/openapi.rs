//! OpenAPI document: its snapshot for review, that it is valid and complete, and that it is served
//! with the pages for authors of clients. Every other test of the API compares its answers with the
//! document (`tests/src/documented.rs`).

use bundle::guides;
use reqwest::Method;
use serde_json::Value;
use shared::api::tokens::Scope;
use std::collections::{BTreeMap, BTreeSet};
use tests::server::TestServer;

pub(super) fn document() -> Value {
    serde_json::to_value(coordinator::http::document()).expect("it is JSON")
}

/// Each operation of a document: its path, its method and itself.
pub(super) fn operations(document: &Value) -> impl Iterator<Item = (&String, &String, &Value)> {
    let paths = document["paths"].as_object().expect("it has paths").iter();
    paths.flat_map(|(path, item)| {
        let operations = item.as_object().expect("a path has operations").iter();
        operations.map(move |(method, operation)| (path, method, operation))
    })
}

#[test]
fn the_api_changes_only_with_its_snapshot() {
    let document = coordinator::http::document();
    let document = document.to_pretty_json().unwrap();
    insta::assert_snapshot!("openapi", document);
}

/// Collects every `$ref` of a document.
fn references<'a>(value: &'a Value, found: &mut Vec<&'a str>) {
    match value {
        Value::Object(fields) => {
            found.extend(fields.get("$ref").and_then(Value::as_str));
            fields.values().for_each(|field| references(field, found));
        }
        Value::Array(items) => items.iter().for_each(|item| references(item, found)),
        _ => {}
    }
}

#[test]
fn every_answer_is_described_and_nothing_that_is_named_is_missing() {
    let document = document();
    let mut names = BTreeSet::new();
    for (path, method, operation) in operations(&document) {
        let name = operation["operationId"].as_str().unwrap();
        assert!(names.insert(name), "{name} is there twice");
        for (status, answer) in operation["responses"].as_object().unwrap() {
            let place = format!("{method} {path}: {status}");
            let words = answer["description"].as_str().unwrap_or_default();
            assert!(!words.is_empty(), "{place} has no description");
            if status.as_str() >= "400" {
                let problem = &answer["content"]["application/problem+json"];
                assert!(problem.is_object(), "{place} is no problem");
            }
        }
    }
    let mut found = Vec::new();
    references(&document, &mut found);
    for reference in found {
        let pointer = reference.strip_prefix('#').unwrap();
        assert!(document.pointer(pointer).is_some(), "{reference}");
    }
}

/// Path of a request for an operation on something that does not exist.
fn target(path: &str, operation: &Value) -> String {
    let digest = "11".repeat(32);
    let path = path
        .replace("{task}", "0")
        .replace("{height}", "0")
        .replace("{index}", "0")
        .replace("{path}", "0/000")
        .replace("{program}", "unknown")
        .replace("{source}", "unknown")
        .replace("{name}", "unknown")
        .replace("{id}", &digest)
        .replace("{key}", &digest)
        .replace("{sha256}", &digest);
    let parameters = operation["parameters"].as_array().into_iter().flatten();
    let asked: Vec<String> = parameters
        .filter(|parameter| parameter["in"] == "query" && parameter["required"] == true)
        .map(|parameter| {
            format!(
                "{}={digest}",
                parameter["name"].as_str().expect("it has a name")
            )
        })
        .collect();
    format!("{path}?{}", asked.join("&"))
}

/// The tests that receive the answers check them.
#[tokio::test]
async fn what_the_layers_around_each_operation_answer_is_described() {
    let server = TestServer::start().await;
    let callers = [
        server.anyone(),
        server.submitter(),
        server.token(&[Scope::MetricsRead]).await,
        server.token(&[Scope::Admin]).await,
    ];
    let document: Value = server.anyone().get("openapi.json").await.ok();
    assert_eq!(document["openapi"], "3.1.0");
    let mut seen = BTreeSet::new();
    for (path, method, operation) in operations(&document) {
        let target = target(path, operation);
        let method = Method::from_bytes(method.to_uppercase().as_bytes()).unwrap();
        for caller in &callers {
            let ask = || caller.ask_target(method.clone(), target.as_str());
            let with_numbers = target.replace(&"11".repeat(32), "x");
            let misspelt = caller.ask_target(method.clone(), with_numbers);
            for ask in [
                ask(),
                misspelt,
                ask().body("text/plain", "x"),
                ask().body("application/json", "x"),
                ask().body("application/json", vec![b' '; 300_000]),
            ] {
                seen.insert(ask.send().await.status);
            }
        }
    }
    for status in [200, 400, 401, 403, 404, 413, 415] {
        assert!(
            seen.contains(&status),
            "{status} was not provoked: {seen:?}"
        );
    }
    assert!(!seen.contains(&500), "{seen:?}");
}

async fn page(server: &TestServer, path: &str) -> (String, String) {
    let answer = server.anyone().ask_target(Method::GET, path).send().await;
    assert_eq!(answer.status, 200, "{path}");
    let csp = answer.header("content-security-policy").to_owned();
    (String::from_utf8(answer.body).expect("a page is text"), csp)
}

#[tokio::test]
async fn the_pages_for_people_run_under_their_own_policy() {
    let server = TestServer::start().await;
    let (html, csp) = page(&server, "/docs/index.html").await;
    assert!(
        !html.contains("<script>") && !html.contains(" style="),
        "{html}"
    );
    assert!(csp.contains("script-src 'self';"), "{csp}");
    for file in [
        "swagger-ui-bundle.js",
        "swagger-initializer.js",
        "swagger-ui.css",
    ] {
        let _ = page(&server, &format!("/docs/{file}")).await;
    }
}

#[tokio::test]
async fn what_programmers_need_is_served_with_links_that_lead_on() {
    let server = TestServer::builder().routes(guides::router()).start().await;
    let document: Value = server.anyone().get("openapi.json").await.ok();
    let words = document["info"]["description"].as_str().unwrap();
    let mut waiting: Vec<String> = words
        .split("](")
        .skip(1)
        .map(|link| link.split(')').next().unwrap().to_owned())
        .collect();
    let (mut read, mut headings) = (BTreeMap::new(), Vec::new());
    while let Some(path) = waiting.pop() {
        if read.contains_key(&path) {
            continue;
        }
        let (html, csp) = page(&server, &path).await;
        assert!(csp.starts_with("default-src 'none'"), "{path}: {csp}");
        let base = reqwest::Url::parse(&format!("http://localhost{path}")).unwrap();
        let (_, text) = html.split_once("<main ").unwrap_or_default();
        for picture in text.split("<img src=\"").skip(1) {
            let address = base.join(picture.split('"').next().unwrap()).unwrap();
            let ask = server.anyone().ask_target(Method::GET, address.path());
            let answer = ask.send().await;
            assert!(
                answer.header("content-type").starts_with("image/"),
                "{address}"
            );
        }
        let links = text.split("href=\"").skip(1);
        let links = links.map(|link| link.split('"').next().unwrap());
        for link in links.filter(|link| !link.contains("://")) {
            let target = base.join(link).unwrap();
            headings.push((target.path().to_owned(), decoded_fragment(&target)));
            waiting.push(target.path().to_owned());
        }
        read.insert(path, html);
    }
    for (path, id) in headings.iter().filter(|(_, id)| !id.is_empty()) {
        assert!(read[path].contains(&format!("id=\"{id}\"")), "{path}#{id}");
    }
    for folder in [
        "docs",
        "docs/operations",
        "docs/programs",
        "docs/reference",
        "docs/spec",
    ] {
        for file in std::fs::read_dir(tests::workspace().join(folder)).unwrap() {
            let file = file.unwrap();
            let path = format!("/{folder}/{}", file.file_name().display());
            assert!(
                file.path().is_dir() || read.contains_key(&path),
                "{path} is not served or not linked"
            );
        }
    }
}

/// Chinese fragments are percent-encoded. `Url` decodes only queries.
fn decoded_fragment(url: &reqwest::Url) -> String {
    let mut as_query = url.clone();
    as_query.set_query(url.fragment());
    as_query.query_pairs().map(|(name, _)| name).collect()
}

#[tokio::test]
async fn a_search_from_a_chinese_guide_or_for_chinese_words_is_answered_in_chinese() {
    let server = TestServer::builder().routes(guides::router()).start().await;
    for path in [
        "/docs/jobs.zh-CN.md",
        "/docs/search.zh-CN?q=backup",
        "/docs/search?q=%E7%94%B5%E6%B1%A0",
    ] {
        let (html, _) = page(&server, path).await;
        assert!(html.contains("<html lang=\"zh-CN\">"), "{path}");
        assert!(html.contains("action=\"/docs/search.zh-CN\""), "{path}");
    }
}

#[tokio::test]
async fn the_folder_leads_to_the_manual_whose_search_keeps_a_query_as_text() {
    let server = TestServer::builder().routes(guides::router()).start().await;
    for path in ["/docs", "/docs/"] {
        let (html, _) = page(&server, path).await;
        assert!(html.contains("<title>The Manyhands manual"), "{path}");
    }
    let (html, _) = page(
        &server,
        "/docs/search?q=%22%3E%3Cb%3Ebackup+%7B%7Bbody%7D%7D",
    )
    .await;
    assert!(html.contains("value=\"&quot;&gt;&lt;b&gt;backup {{body}}\""));
    assert!(
        html.contains("href=\"/docs/operations/backup.md#"),
        "{html}"
    );
}

#[tokio::test]
async fn released_addresses_of_pages_and_their_sections_still_work() {
    let server = TestServer::builder().routes(guides::router()).start().await;
    // Each line has a page, then every id that it has in releases 0.2.0 to 0.5.0.
    for line in include_str!("released_docs.txt").lines() {
        let (path, ids) = line.split_once(' ').unwrap();
        let (html, _) = page(&server, path).await;
        for id in ids.split(' ') {
            assert!(html.contains(&format!(" id=\"{id}\"")), "{path}#{id}");
        }
    }
}
