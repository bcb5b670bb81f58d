//! Web UI. Storage nodes serve it too, with a mark that tells the pages that there is no
//! coordinator behind them.

mod card;
mod preview;

pub(crate) use preview::escaped;

use crate::files::Web;
use axum::Router;
use axum::body::Bytes;
use axum::extract::{Path, Request};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use brotli_decompressor::BrotliDecompress;
use rust_embed::EmbeddedFile;
use server::content_coding::accepts;
use server::etag::has_etag;
use server::preview::Preview;
use shared::ids::Digest;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// Content security policy: scripts, styles, sockets and frames from this site only, no inline code,
/// and no page around this one. Scripts are sent with it too, because a worker follows the policy of
/// its own script.
const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; connect-src 'self'; \
     img-src 'self' data: blob:; style-src 'self'; font-src 'self'; manifest-src 'self'; base-uri 'none'; \
     frame-src 'self'; form-action 'none'; frame-ancestors 'none'";

/// Policy of the worker that runs guests: even code that breaks out of its module reaches no
/// network.
const SANDBOX_POLICY: &str =
    "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; connect-src 'none'";

/// Prefix of that worker's files, which `xtask/src/web.rs` names.
const SANDBOX: &str = "sandbox-";

/// Browser features that the pages may use.
const PERMISSIONS: &str =
    "screen-wake-lock=(self), compute-pressure=(self), camera=(), microphone=(), geolocation=()";

/// For files whose names contain a hash of their contents.
const IMMUTABLE: &str = "public, max-age=31536000, immutable";

/// Shown if the program was built by plain cargo, without the web UI.
const MISSING: &str = "<!doctype html><html lang=\"en\"><title>Manyhands</title>\
     <p>This coordinator runs, but its web page was not built into it. \
     Build it with <code>cargo xtask build</code>. The API is at <a href=\"/docs\">/docs</a>.</p>";

/// The kind of server that answers the pages' requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Behind {
    Coordinator,
    /// A storage node on its own. It has the ledger and results.
    StorageNode,
}

/// The pages, their files, and a page for addresses that do not exist.
pub fn router(behind: Behind) -> Router {
    let page =
        || get(move |request: Request| async move { page(StatusCode::OK, &request, behind) });
    let not_found = move |request: Request| async move { not_found(&request, behind) };
    // The routes of `web-ui/src/route.rs`. For an id that does not exist, the page itself says so.
    Router::new()
        .route("/", page())
        .route("/jobs", page())
        .route("/jobs/new", page())
        .route("/jobs/{id}", page())
        .route("/jobs/{id}/screen", page())
        .route("/data", page())
        .route("/data/{name}", page())
        .route("/ledger", page())
        .route("/ledger/blocks/{height}", page())
        .route("/ledger/entries/{index}", page())
        .route("/status", page())
        .route("/me", page())
        .route("/volunteers/{key}", page())
        .route("/teams/{id}", page())
        .route("/projects", page())
        .route("/projects/{name}", page())
        .route("/studies", page())
        .route("/studies/{name}", page())
        .route("/programs", page())
        .route("/help", page())
        .route("/downloads", page())
        .route("/admin", page())
        .route("/embed/{name}", get(card::page))
        .route("/assets/{name}", get(asset))
        .fallback(not_found)
}

/// Answers a request for a missing address: browsers that look for a page get one, programs a plain
/// 404.
fn not_found(request: &Request, behind: Behind) -> Response {
    let path = request.uri().path();
    let first = path.split('/').nth(1).unwrap_or_default();
    let is_page = matches!(*request.method(), Method::GET | Method::HEAD)
        && !["api", "assets", "docs"].contains(&first);
    if is_page {
        page(StatusCode::NOT_FOUND, request, behind)
    } else {
        StatusCode::NOT_FOUND.into_response()
    }
}

fn page(status: StatusCode, request: &Request, behind: Behind) -> Response {
    let page = Web::get("index.html").map(|file| {
        let preview = request.extensions().get::<Preview>();
        written(&file, &preview.cloned().unwrap_or_default(), behind)
    });
    let page = page.unwrap_or_else(|| MISSING.to_owned());
    html(
        status,
        request.headers(),
        page,
        HeaderValue::from_static(POLICY),
    )
}

/// The ETag covers the policy, so that no cache keeps an origin that is no longer allowed.
fn html(status: StatusCode, request: &HeaderMap, page: String, policy: HeaderValue) -> Response {
    let etag = format!(
        "\"{}\"",
        Digest::of(&[page.as_bytes(), policy.as_bytes()].concat())
    );
    let is_known = status == StatusCode::OK && has_etag(request, &etag);
    let caching = [
        (header::CACHE_CONTROL, "no-cache".to_owned()),
        (header::ETAG, etag),
    ];
    let mut response = if is_known {
        (StatusCode::NOT_MODIFIED, caching).into_response()
    } else {
        (status, caching, Html(page)).into_response()
    };
    let own = response.headers_mut();
    own.insert(header::CONTENT_SECURITY_POLICY, policy);
    let permissions = HeaderName::from_static("permissions-policy");
    own.insert(permissions, HeaderValue::from_static(PERMISSIONS));
    response
}

/// The page with what chats show of it. That of a storage node has a mark, for which
/// `web-ui/src/browser.rs` looks.
fn written(file: &EmbeddedFile, preview: &Preview, behind: Behind) -> String {
    let page = String::from_utf8_lossy(&file.data);
    let page = page.replacen(preview::PLACE, &preview::tags(preview), 1);
    match behind {
        Behind::Coordinator => page,
        Behind::StorageNode => page.replacen("<html ", "<html data-storage-node ", 1),
    }
}

/// Address of the file `STEM-HASH.ENDING`. `None` if the binary was built without the pages.
pub(crate) fn asset_path(stem: &str, ending: &str) -> Option<String> {
    let (start, end) = (format!("assets/{stem}-"), format!(".{ending}"));
    let mut paths = Web::iter().map(|path| path.trim_end_matches(".br").to_owned());
    let file = paths.find(|path| path.starts_with(&start) && path.ends_with(&end))?;
    Some(format!("/{file}"))
}

async fn asset(Path(name): Path<String>, headers: HeaderMap) -> Response {
    // The binary has only one form of each file.
    let compressed = Web::get(&format!("assets/{name}.br"));
    let is_compressed = compressed.is_some();
    let Some(file) = compressed.or_else(|| Web::get(&format!("assets/{name}"))) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let policy = if name.starts_with(SANDBOX) {
        SANDBOX_POLICY
    } else {
        POLICY
    };
    let mut response = serve(&name, file, is_compressed, &headers);
    let policy = HeaderValue::from_static(policy);
    response
        .headers_mut()
        .insert(header::CONTENT_SECURITY_POLICY, policy);
    response
}

/// Serves a file, compressed if there is such a form and the browser accepts it.
fn serve(name: &str, file: EmbeddedFile, is_compressed: bool, headers: &HeaderMap) -> Response {
    let sends_brotli = is_compressed && accepts(headers, "br");
    let sha256 = shared::ids::to_hex(&file.metadata.sha256_hash());
    // The two forms of a file are two representations, so each has its own ETag.
    let form = if sends_brotli { "-br" } else { "" };
    let etag = format!("\"{sha256}{form}\"");
    let is_known = has_etag(headers, &etag);
    let etag = HeaderValue::from_str(&etag).expect("hex in quotes is a header value");
    let caching = [
        (header::CACHE_CONTROL, HeaderValue::from_static(IMMUTABLE)),
        (header::VARY, HeaderValue::from_static("accept-encoding")),
        (header::ETAG, etag),
    ];
    if is_known {
        return (StatusCode::NOT_MODIFIED, caching).into_response();
    }
    let content_type = [(header::CONTENT_TYPE, media_type(name))];
    if is_compressed && !sends_brotli {
        return (caching, content_type, decompressed(name, &file)).into_response();
    }
    let coding = sends_brotli.then_some([(header::CONTENT_ENCODING, "br")]);
    (caching, content_type, coding, file.data).into_response()
}

/// Decompresses each file only once, so that requests cannot keep the server busy.
fn decompressed(name: &str, file: &EmbeddedFile) -> Bytes {
    static FILES: Mutex<BTreeMap<String, Bytes>> = Mutex::new(BTreeMap::new());
    let mut files = FILES.lock().unwrap_or_else(PoisonError::into_inner);
    let decompress = || {
        let mut bytes = Vec::new();
        BrotliDecompress(&mut &*file.data, &mut bytes).expect("the build has compressed it");
        bytes.into()
    };
    let bytes = files.entry(name.to_owned()).or_insert_with(decompress);
    bytes.clone()
}

fn media_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, ending)| ending) {
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("ftl") => "text/plain; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("webp") => "image/webp",
        Some("jpg") => "image/jpeg",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::{Body, to_bytes};
    use axum::http::Request;
    use tower::ServiceExt as _;

    const NO_PAGES: &str = "this test needs the pages: `cargo xtask web` builds them";

    async fn ask(method: Method, path: &str) -> Response {
        ask_behind(method, path, Behind::Coordinator).await
    }

    async fn ask_behind(method: Method, path: &str, behind: Behind) -> Response {
        let request = Request::builder().method(method).uri(path);
        let request = request.body(Body::empty()).unwrap();
        router(behind).oneshot(request).await.unwrap()
    }

    fn policy(response: &Response) -> &str {
        let policy = &response.headers()[header::CONTENT_SECURITY_POLICY];
        policy.to_str().unwrap()
    }

    #[tokio::test]
    async fn every_address_of_the_pages_has_the_page_under_its_policy() {
        for path in [
            "/",
            "/jobs",
            "/jobs/new",
            "/jobs/12ab",
            "/jobs/12ab/screen",
            "/data",
            "/data/logs",
            "/projects",
            "/projects/owls",
            "/studies",
            "/studies/wards",
            "/status",
            "/downloads",
        ] {
            let response = ask(Method::GET, path).await;
            assert_eq!(response.status(), StatusCode::OK, "{path}");
            assert_eq!(policy(&response), POLICY, "{path}");
            assert_eq!(response.headers()["permissions-policy"], PERMISSIONS);
            let types = response.headers().get_all(header::CONTENT_TYPE);
            assert_eq!(
                types.iter().collect::<Vec<_>>(),
                ["text/html; charset=utf-8"]
            );
        }
    }

    #[tokio::test]
    async fn where_nothing_is_people_get_a_page_and_programs_a_status() {
        for (method, path, is_page) in [
            (Method::GET, "/nothing", true),
            (Method::GET, "/jobs/1/2", true),
            (Method::HEAD, "/apiary", true),
            (Method::GET, "/api/v2/status", false),
            (Method::GET, "/api", false),
            (Method::GET, "/assets/none.js", false),
            (Method::GET, "/embed/owls", false),
            (Method::POST, "/nothing", false),
        ] {
            let response = ask(method.clone(), path).await;
            assert_eq!(response.status(), StatusCode::NOT_FOUND, "{method} {path}");
            let is_html = response
                .headers()
                .get(header::CONTENT_TYPE)
                .is_some_and(|found| found.to_str().unwrap().starts_with("text/html"));
            assert_eq!(is_html, is_page, "{method} {path}");
        }
    }

    mod built_pages {
        use super::*;

        #[tokio::test]
        #[ignore = "needs the pages: cargo xtask test --suite browser"]
        async fn only_the_pages_of_a_storage_node_have_its_mark() {
            assert!(Web::get("index.html").is_some(), "{NO_PAGES}");
            for (behind, is_marked) in [(Behind::Coordinator, false), (Behind::StorageNode, true)] {
                let response = ask_behind(Method::GET, "/ledger", behind).await;
                assert_eq!(policy(&response), POLICY);
                let body = to_bytes(response.into_body(), 1 << 20).await.unwrap();
                let text = String::from_utf8(body.to_vec()).unwrap();
                assert_eq!(
                    text.contains("<html data-storage-node "),
                    is_marked,
                    "{text}"
                );
            }
        }

        #[tokio::test]
        #[ignore = "needs the pages: cargo xtask test --suite browser"]
        async fn files_keep_their_names_for_ever_and_the_sandbox_has_a_policy_of_its_own() {
            assert!(Web::get("index.html").is_some(), "{NO_PAGES}");
            for name in
                Web::iter().filter_map(|path| path.strip_prefix("assets/").map(str::to_owned))
            {
                let name = name.trim_end_matches(".br");
                let response = ask(Method::GET, &format!("/assets/{name}")).await;
                assert_eq!(response.headers()[header::CACHE_CONTROL], IMMUTABLE);
                let expected = if name.starts_with("sandbox-") {
                    SANDBOX_POLICY
                } else {
                    POLICY
                };
                assert_eq!(policy(&response), expected, "{name}");
                let found = &response.headers()[header::CONTENT_TYPE];
                assert_ne!(found, "application/octet-stream", "{name}");
                let body = to_bytes(response.into_body(), usize::MAX).await.unwrap();
                let hash = Digest::of(&body).to_string();
                assert!(name.contains(&hash[..16]), "{name} has the hash {hash}");
            }
        }

        #[tokio::test]
        #[ignore = "needs the pages: cargo xtask test --suite browser"]
        async fn no_file_names_a_folder_of_the_machine_that_built_it() {
            let workspace = std::path::Path::new(env!("CARGO_MANIFEST_DIR"))
                .ancestors()
                .nth(2);
            // Cargo's packages and the toolchain are below the home folder by default.
            let home = std::env::home_dir().unwrap();
            let folders = [workspace.unwrap().join(""), home.join(".")];

            let mut has_source_paths = false;
            for path in Web::iter().filter(|path| path.starts_with("assets/")) {
                let response =
                    ask(Method::GET, &format!("/{}", path.trim_end_matches(".br"))).await;
                let body = to_bytes(response.into_body(), usize::MAX).await.unwrap();
                let text = String::from_utf8_lossy(&body);
                for folder in &folders {
                    let folder = folder.to_str().unwrap();
                    assert!(!text.contains(folder), "{path} names {folder}");
                }
                has_source_paths |= text.contains("/cargo/registry/");
            }
            assert!(has_source_paths, "panics in dependencies name their files");
        }

        #[tokio::test]
        #[ignore = "needs the pages: cargo xtask test --suite browser"]
        async fn each_form_of_a_file_has_its_own_tag_and_is_sent_once() {
            let compressed = Web::iter().find_map(|path| {
                let name = path.strip_prefix("assets/")?.strip_suffix(".br")?;
                Some(name.to_owned())
            });
            let name = compressed.expect(NO_PAGES);
            let ask = async |headers: &[(HeaderName, &str)]| {
                let mut request = Request::builder().uri(format!("/assets/{name}"));
                for (name, value) in headers {
                    request = request.header(name, *value);
                }
                let request = request.body(Body::empty()).unwrap();
                router(Behind::Coordinator).oneshot(request).await.unwrap()
            };
            let tag = |response: &Response| {
                response.headers()[header::ETAG]
                    .to_str()
                    .unwrap()
                    .to_owned()
            };
            let plain = tag(&ask(&[]).await);
            let accepts = (header::ACCEPT_ENCODING, "br");
            let brotli = tag(&ask(std::slice::from_ref(&accepts)).await);
            assert_ne!(plain, brotli);
            let known = format!("\"other\", W/{brotli}");
            let again = ask(&[accepts, (header::IF_NONE_MATCH, &known)]).await;
            assert_eq!(again.status(), StatusCode::NOT_MODIFIED);
            let other_form = ask(&[(header::IF_NONE_MATCH, &known)]).await;
            assert_eq!(other_form.status(), StatusCode::OK);
        }
    }
}
