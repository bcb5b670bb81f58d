//! What chats and search engines show of a link to a page: tags in its head, as the Open Graph
//! protocol defines them (<https://ogp.me>).

use super::asset_path;
use server::preview::Preview;

/// Where `index.html` has the tags.
pub(super) const PLACE: &str = "{{preview}}";
const TITLE: &str = "Manyhands: lend your browser to jobs that are too big for one computer";
const TEXT: &str = "People post computing jobs that are too big for one computer. \
     Your browser works on small parts while the page is open. No account, nothing to install.";

pub(super) fn tags(preview: &Preview) -> String {
    let subject = preview.subject.as_ref();
    let title = subject.map_or(TITLE, |subject| subject.title.as_str());
    let text = subject.map(|subject| subject.text.as_str());
    let text = text.filter(|text| !text.is_empty()).unwrap_or(TEXT);
    let mut tags = vec![
        tag("og:site_name", "Manyhands"),
        tag("og:type", "website"),
        tag("og:title", title),
        tag("og:description", text),
    ];
    let picture = subject.and_then(|subject| subject.picture.clone());
    if let Some(site) = &preview.site
        && let Some(picture) = picture.or_else(|| asset_path("preview", "jpg"))
    {
        tags.push(tag("og:image", &format!("{site}{picture}")));
        tags.push(tag("twitter:card", "summary_large_image"));
    }
    // Search engines look for this one.
    tags.push(tag("description", text));
    tags.join("\n")
}

/// Search engines know the tag by its `name`, chats by its `property`.
fn tag(name: &str, content: &str) -> String {
    let content = escaped(content);
    format!("<meta name=\"{name}\" property=\"{name}\" content=\"{content}\">")
}

/// Text as the content of an element, or as the value of an attribute.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('"', "&quot;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use server::preview::Subject;

    fn of_job(site: Option<&str>) -> String {
        let preview = Preview {
            site: site.map(str::to_owned),
            subject: Some(Subject {
                title: "\"><script>alert('&')</script>".to_owned(),
                text: String::new(),
                picture: Some("/api/v1/jobs/1/picture".to_owned()),
            }),
        };
        tags(&preview)
    }

    #[test]
    fn the_texts_of_users_stay_texts() {
        let tags = of_job(None);
        let title = "content=\"&quot;&gt;&lt;script&gt;alert('&amp;')&lt;/script&gt;\">";
        assert!(tags.contains(title), "{tags}");
        assert_eq!(tags.matches('<').count(), tags.lines().count(), "{tags}");
    }

    #[test]
    fn a_picture_has_a_whole_address_or_is_left_out() {
        let picture = "content=\"https://hands.example.org/api/v1/jobs/1/picture\">";
        let tags = of_job(Some("https://hands.example.org"));
        assert!(tags.contains(picture), "{tags}");
        assert!(!of_job(None).contains("og:image"));
    }

    #[test]
    fn a_page_without_words_of_its_own_has_those_of_the_site() {
        let site = tags(&Preview::default());
        assert!(site.contains(TITLE) && site.contains(TEXT), "{site}");
        assert!(of_job(None).contains(TEXT));
    }
}
