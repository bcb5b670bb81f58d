//! Who may frame the card of a project. The coordinator finds them, and the pages name them in the
//! card's content security policy.

/// The allowed origins of a project, in the extensions of a request for its card.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FrameAncestors(pub Vec<String>);
