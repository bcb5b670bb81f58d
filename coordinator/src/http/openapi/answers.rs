//! Answers that all operations share: errors of the layers around the handlers, the media type of
//! errors, binary bodies, and a description for each answer, which a valid document must have.

use shared::api::problem::MEDIA_TYPE;
use utoipa::openapi::path::Operation;
use utoipa::openapi::schema::{KnownFormat, ObjectBuilder, Schema, SchemaFormat, Type};
use utoipa::openapi::security::SecurityRequirement;
use utoipa::openapi::{Content, Ref, RefOr, Response};

/// Each error status, and when it is sent.
pub(super) const ERRORS: [(u16, &str); 14] = [
    (
        400,
        "A parameter or the body is not of the form that is described here",
    ),
    (
        401,
        "Credentials are missing, cannot be read, or do not count",
    ),
    (
        403,
        "These credentials do not allow it, or the request comes from where it may not come from",
    ),
    (
        404,
        "There is no such thing, or it is not the caller's to see",
    ),
    (
        405,
        "This route has other methods; the Allow header names them",
    ),
    (409, "It does not go together with what is there already"),
    (410, "It was there, and is not kept any longer"),
    (413, "The body is too large"),
    (
        415,
        "The body has another media type than the one described here",
    ),
    (416, "The blob does not have this range"),
    (422, "The contents break a rule; the detail names it"),
    (
        429,
        "Too many requests, or a quota is used up; Retry-After says when to try again",
    ),
    (
        500,
        "The server failed; an admin finds the reason by the id in `instance`",
    ),
    (
        503,
        "The server is busy, is stopping, or another one leads; Retry-After says when to try again",
    ),
];

/// Completes the answers of one operation.
pub(super) fn complete(path: &str, method: &str, operation: &mut Operation) {
    for status in of_layers(path, method, operation) {
        let answers = &mut operation.responses.responses;
        answers.entry(status.to_string()).or_insert_with(problem);
    }
    let done = match (method, &operation.summary) {
        ("get", Some(summary)) => summary.trim_end_matches('.').to_owned(),
        _ => "It is done".to_owned(),
    };
    for (status, answer) in &mut operation.responses.responses {
        if let RefOr::T(answer) = answer {
            let error = ERRORS.iter().find(|(code, _)| *status == code.to_string());
            describe(answer, error.map_or(&done, |(_, words)| words));
            name_problems(answer);
            answer
                .content
                .iter_mut()
                .for_each(|(kind, body)| as_bytes(kind, body));
        }
    }
    if let Some(RefOr::T(body)) = &mut operation.request_body {
        body.content
            .iter_mut()
            .for_each(|(kind, body)| as_bytes(kind, body));
    }
}

/// Errors that an operation can answer before or around its handler.
fn of_layers(path: &str, method: &str, operation: &Operation) -> Vec<u16> {
    // Checked before every route: the server's names (403), and the number of requests of one
    // address (429).
    let mut statuses = vec![403, 429];
    // It checks nothing, and answers while another coordinator leads too.
    if path == "/livez" {
        return statuses;
    }
    statuses.extend([500, 503]);
    let has_body = operation.request_body.is_some();
    if has_body
        || operation
            .parameters
            .as_ref()
            .is_some_and(|all| !all.is_empty())
    {
        statuses.push(400);
    }
    if has_body {
        // 422 if the body does not have the hash that the request states.
        statuses.extend([413, 415, 422]);
    }
    let mut parameters = operation.parameters.iter().flatten();
    if parameters.any(|one| matches!(one, RefOr::T(one) if one.name == "page_token")) {
        statuses.push(404);
    }
    let is_open = SecurityRequirement::default();
    let wanted = operation.security.iter().flatten();
    if method != "get" || wanted.clone().any(|one| *one != is_open) {
        statuses.push(401);
    }
    statuses
}

fn problem() -> RefOr<Response> {
    let mut answer = Response::default();
    let schema = Ref::from_schema_name("Problem");
    let body = Content::new(Some(schema));
    answer.content.insert(MEDIA_TYPE.to_owned(), body.into());
    answer.into()
}

fn describe(answer: &mut Response, words: &str) {
    if answer.description.is_empty() {
        words.clone_into(&mut answer.description);
    }
}

/// A body that is a `Problem` has that media type, whatever the macro made of it.
fn name_problems(answer: &mut Response) {
    let problem = Ref::from_schema_name("Problem").ref_location;
    let is_problem = |body: &RefOr<Content>| matches!(body, RefOr::T(Content { schema: Some(RefOr::Ref(found)), .. }) if found.ref_location == problem);
    if answer.content.values().any(is_problem) {
        let bodies = std::mem::take(&mut answer.content).into_values();
        answer.content = bodies.map(|body| (MEDIA_TYPE.to_owned(), body)).collect();
    }
}

/// Bytes are sent as they are, not as a list of numbers.
fn as_bytes(media_type: &str, body: &mut RefOr<Content>) {
    if !["application/octet-stream", "application/wasm", "image/jpeg"].contains(&media_type) {
        return;
    }
    if let RefOr::T(body) = body {
        let bytes = ObjectBuilder::new()
            .schema_type(Type::String)
            .format(Some(SchemaFormat::KnownFormat(KnownFormat::Binary)));
        body.schema = Some(Schema::Object(bytes.build()).into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::problem::ProblemCode;

    #[test]
    fn every_status_of_an_error_has_words() {
        for code in ProblemCode::ALL {
            let found = ERRORS.iter().any(|(status, _)| *status == code.status());
            assert!(found, "{code:?}");
        }
    }
}
