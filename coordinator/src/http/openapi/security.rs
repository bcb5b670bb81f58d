//! The credentials of each operation, from the table of routes.

use shared::api::routes::{Route, Who};
use utoipa::openapi::security::SecurityRequirement;

/// The alternatives that a route accepts. `None` if it ignores credentials.
pub(super) fn of(route: &Route) -> Option<Vec<SecurityRequirement>> {
    let mut accepted: Vec<_> = route.callers.iter().copied().filter_map(required).collect();
    accepted.dedup();

    (!accepted.is_empty()).then_some(accepted)
}

fn required(who: Who) -> Option<SecurityRequirement> {
    let scheme = |name: &str| Some(SecurityRequirement::new(name, Vec::<&str>::new()));
    match who {
        Who::Anyone | Who::AllowedOrigin => None,
        Who::Anonymous | Who::ThisMachine | Who::Visitor => Some(SecurityRequirement::default()),
        Who::Key | Who::Poster | Who::Owner | Who::Reader | Who::Admitted => scheme("signature"),
        Who::Link => scheme("link"),
        Who::Volunteer => scheme("blob_token"),
        Who::Token(scope) => Some(SecurityRequirement::new("token", [scope.as_str()])),
    }
}
