//! Contents of link previews. A server finds them, and the pages turn them into tags.

/// What chats show of a link to a page. A server puts it into the extensions of a request.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Preview {
    /// Beginning of the page's address, such as `https://hands.example.org`. There is no picture
    /// without it, because chats need whole addresses.
    pub site: Option<String>,
    /// The public job or the project that the page is about.
    pub subject: Option<Subject>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Subject {
    pub title: String,
    /// What it is for. If it is empty, the words of the site are shown.
    pub text: String,
    /// Path of its picture, if there is one.
    pub picture: Option<String>,
}
