//! OpenAPI 3.1 document, generated from the handlers. It is served as `/api/v1/openapi.json`, and
//! with Swagger UI under `/docs`.

mod answers;
mod parameters;
mod security;
mod texts;

use axum::Router;
use axum::extract::Request;
use axum::http::HeaderValue;
use axum::http::header::CONTENT_SECURITY_POLICY;
use axum::middleware::{Next, from_fn};
use axum::response::{IntoResponse as _, Redirect, Response};
use shared::api::routes;
use utoipa::openapi::path::Operation;
use utoipa::openapi::security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme};
use utoipa::{Modify, OpenApi};
use utoipa_swagger_ui::SwaggerUi;

#[derive(OpenApi)]
#[openapi(
    // Only a path has it, and utoipa collects the types of bodies.
    components(schemas(shared::ids::QuestionId, shared::ids::TeamId)),
    info(title = "Manyhands", description = "Jobs on untrusted volunteers: submit, watch, verify.\n\n\
        **Begin with [how to write a client](/docs/api.md)**: it has a whole one in Python. \
        [Writing programs](/docs/writing-programs.md) is about what volunteers run. Three things differ from other APIs:\n\n\
        - A job is signed with the submitter's key ([its bytes](/docs/spec/LEDGER.md)). A token lets a request in; it does not \
        replace that signature. So \"Try it out\" on this page works for what a token may read and change, and cannot post a job.\n\
        - The final result is in no answer. The server gives the output of each task with the votes for it; the submitter's side \
        checks the votes and puts the outputs together, as `manyhands job results` and the pages do.\n\
        - Every error is `application/problem+json`; its [codes](/docs/problems) are for programs."),
    modifiers(&Security),
    tags(
        (name = "status", description = "What anyone may know"),
        (name = "programs", description = "What volunteers run"),
        (name = "blobs", description = "Inputs and outputs by their SHA-256"),
        (name = "jobs", description = "Submit, watch, read results, cancel"),
        (name = "projects", description = "Lasting pages that collect public jobs and recruit volunteers"),
        (name = "sources", description = "Shared data: publish, read and follow versions"),
        (name = "orders", description = "Standing jobs: run for each new version of shared data"),
        (name = "sums", description = "Private sums: totals of data that stays with its owners"),
        (name = "nodes", description = "Volunteers"),
        (name = "ledger", description = "The public record of jobs, votes and results"),
        (name = "admin", description = "Tokens, keys and trust; each change is audited"),
        (name = "health", description = "For machines that watch the server"),
    )
)]
struct Head;

struct Security;

impl Modify for Security {
    fn modify(&self, document: &mut utoipa::openapi::OpenApi) {
        let signature = |description: &str| {
            let header = ApiKeyValue::with_description("Authorization", description);
            SecurityScheme::ApiKey(ApiKey::Header(header))
        };
        let bearer = |description: &str| {
            let scheme = HttpBuilder::new().scheme(HttpAuthScheme::Bearer);
            SecurityScheme::Http(scheme.description(Some(description)).build())
        };
        let components = document.components.get_or_insert_default();
        for (name, scheme) in [
            (
                "signature",
                signature(
                    "Manyhands key=\"<hex>\", time=\"<unix ms>\", nonce=\"<hex>\", sig=\"<hex>\": an Ed25519 signature \
                     over the structure Http of [LEDGER.md](/docs/spec/LEDGER.md), valid for 120 s and once.",
                ),
            ),
            (
                "token",
                bearer("A token with the scope, from `manyhands token create`."),
            ),
            (
                "link",
                bearer("The link of a job, `mhl_` and 32 hex digits, from its submitter."),
            ),
            (
                "blob_token",
                bearer("A volunteer's, for the inputs of its live assignments."),
            ),
        ] {
            components.add_security_scheme(name, scheme);
        }
    }
}

/// The document without its routes.
pub(super) fn head() -> utoipa::openapi::OpenApi {
    Head::openapi()
}

/// Adds what the macros of the handlers cannot express.
pub(super) fn complete(document: &mut utoipa::openapi::OpenApi) {
    texts::complete(document);
    for (path, item) in &mut document.paths.paths {
        for (method, operation) in [
            ("get", &mut item.get),
            ("put", &mut item.put),
            ("post", &mut item.post),
            ("delete", &mut item.delete),
        ] {
            if let Some(operation) = operation {
                name(path, method, operation);
                operation.security =
                    routes::find(&method.to_uppercase(), path).and_then(security::of);
                parameters::complete(operation);
                answers::complete(path, method, operation);
            }
        }
    }
}

/// Gives an operation a unique name, as OpenAPI requires and generated clients need. Handlers in
/// different modules have equal names.
fn name(path: &str, method: &str, operation: &mut Operation) {
    let path = path.trim_start_matches(shared::api::ROOT);
    let words = path.split(|letter: char| !letter.is_ascii_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    operation.operation_id = Some(format!("{method}_{}", words.join("_")));
}

/// The whole document, as `/api/v1/openapi.json` serves it.
pub fn document() -> utoipa::openapi::OpenApi {
    let mut document = super::routes().into_openapi();
    document.merge(storage_node::reads::routes().into_openapi());
    complete(&mut document);
    document
}

/// Swagger UI sets styles on its elements, so inline styles are allowed. Scripts must come from
/// this server.
const DOCS_CSP: &str = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; \
    img-src 'self' data:; connect-src 'self'; font-src 'self'; base-uri 'none'; form-action 'none'; \
    frame-ancestors 'none'";

/// The API explorer, at `/docs/index.html`.
pub(super) fn docs(document: utoipa::openapi::OpenApi) -> Router {
    let swagger = SwaggerUi::new("/docs").url(routes::openapi_document().target, document);
    Router::from(swagger)
        .layer(from_fn(with_csp))
        .layer(from_fn(lead_to_manual))
}

/// Swagger UI would answer at the address of its folder too, where people expect the manual.
async fn lead_to_manual(request: Request, next: Next) -> Response {
    match request.uri().path() {
        "/docs" | "/docs/" => Redirect::temporary("/docs/README.md").into_response(),
        _ => next.run(request).await,
    }
}

async fn with_csp(request: Request, next: Next) -> Response {
    let mut response = next.run(request).await;
    let csp = HeaderValue::from_static(DOCS_CSP);
    response.headers_mut().insert(CONTENT_SECURITY_POLICY, csp);
    response
}
