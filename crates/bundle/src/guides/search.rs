//! `GET /docs/search?q=`: the sections of the manual that best match some words.
//!
//! SQLite's full-text search ranks them and cuts the excerpts (sqlite.org/fts5.html).

use super::files;
use super::markdown::sections;
use super::page::Page;
use crate::web::escaped;
use axum::extract::Query;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use serde::Deserialize;
use sqlx::{Connection as _, SqliteConnection};
use std::fmt::Write as _;
use tokio::sync::{Mutex, OnceCell};

const MAX_WORDS: usize = 32;
const MAX_HITS: u8 = 12;
/// Words of a question that say nothing about its subject.
const FILLERS: &str = "a an are can do does how i is it my of should the to what why";
/// Enclose the matches in an excerpt. The manual contains neither.
const MARKS: [&str; 2] = ["\u{1}", "\u{2}"];
/// An invisible character that FTS5 takes for a space.
const WORD_BREAK: char = '\u{200b}';

/// Built at the first search.
static INDEX: OnceCell<Mutex<SqliteConnection>> = OnceCell::const_new();

#[derive(Debug, Deserialize)]
pub(super) struct SearchQuery {
    #[serde(default)]
    q: String,
}

/// The address of a section, the title of its guide, its heading and an excerpt.
type Hit = (String, String, String, String);

pub(super) async fn search(Query(SearchQuery { q }): Query<SearchQuery>) -> Response {
    let words = words(&q);
    let body = if words.len() > MAX_WORDS {
        format!("<p>Search for at most {MAX_WORDS} words.</p>\n")
    } else {
        match find(&words).await {
            Ok(hits) => as_html(&hits),
            Err(error) => {
                let reason = format!("The search has failed: {error}");
                return (StatusCode::INTERNAL_SERVER_ERROR, reason).into_response();
            }
        }
    };
    let page = Page {
        path: "/docs/search",
        title: "Search",
        body: format!("<h1>Search</h1>\n{body}"),
        query: &q,
    };
    page.answer()
}

/// The words of a query, each quoted so that none is an operator of FTS5.
fn words(query: &str) -> Vec<String> {
    let query = with_word_breaks(&query.to_lowercase());
    let is_filler = |word: &str| FILLERS.split(' ').any(|filler| filler == word);
    query
        .split(|sign: char| !sign.is_alphanumeric())
        .filter(|word| !word.is_empty() && !is_filler(word))
        .map(|word| format!("\"{word}\""))
        .collect()
}

/// Chinese has no spaces, so each of its characters is made a word.
fn with_word_breaks(text: &str) -> String {
    let mut broken = String::new();
    for sign in text.chars() {
        if ('\u{4e00}'..='\u{9fff}').contains(&sign) {
            broken.extend([WORD_BREAK, sign, WORD_BREAK]);
        } else {
            broken.push(sign);
        }
    }
    broken
}

async fn find(words: &[String]) -> sqlx::Result<Vec<Hit>> {
    if words.is_empty() {
        return Ok(Vec::new());
    }
    let mut index = INDEX.get_or_try_init(build_index).await?.lock().await;
    // bm25 takes a weight for each column. Better matches have lower, negative values.
    let sql = "SELECT address, title, heading, snippet(sections, 2, ?, ?, '…', 32) FROM sections \
        WHERE sections MATCH ? ORDER BY bm25(sections, 4, 6, 1) * weight LIMIT ?";
    sqlx::query_as(sql)
        .bind(MARKS[0])
        .bind(MARKS[1])
        .bind(words.join(" OR "))
        .bind(MAX_HITS)
        .fetch_all(&mut *index)
        .await
}

async fn build_index() -> sqlx::Result<Mutex<SqliteConnection>> {
    let mut index = SqliteConnection::connect("sqlite::memory:").await?;
    let create = "CREATE VIRTUAL TABLE sections USING \
        fts5(title, heading, text, address UNINDEXED, weight UNINDEXED, tokenize = porter)";
    sqlx::query(create).execute(&mut index).await?;
    for guide in files::guides() {
        for section in sections(guide) {
            sqlx::query("INSERT INTO sections VALUES (?, ?, ?, ?, ?)")
                .bind(with_word_breaks(&guide.title().replace('`', "")))
                .bind(with_word_breaks(&section.heading))
                .bind(with_word_breaks(&section.text))
                .bind(format!("{}#{}", guide.path, section.id()))
                .bind(weight(&guide.path))
                .execute(&mut index)
                .await?;
        }
    }
    Ok(Mutex::new(index))
}

/// Guides come before the reference, and both before what is written for contributors.
fn weight(path: &str) -> f64 {
    match path.split('/').nth(2) {
        Some("spec" | "adr") => 0.5,
        Some("reference") => 0.8,
        _ => 1.0,
    }
}

fn as_html(hits: &[Hit]) -> String {
    if hits.is_empty() {
        return "<p>Nothing was found. Try other words.</p>\n".to_owned();
    }
    let mut list = String::from("<ol id=\"hits\" role=\"list\">\n");
    for (address, title, heading, excerpt) in hits {
        let name = if title == heading {
            escaped(title)
        } else {
            escaped(&format!("{title} › {heading}"))
        };
        let excerpt = escaped(excerpt)
            .replace(MARKS[0], "<b>")
            .replace(MARKS[1], "</b>");
        writeln!(
            list,
            "<li><a href=\"{address}\">{name}</a><p>{excerpt}</p></li>"
        )
        .expect("writing to a String cannot fail");
    }
    list.replace(WORD_BREAK, "") + "</ol>\n"
}

#[cfg(test)]
mod tests {
    use super::{find, words};

    /// Questions of a new user, each with the page that answers it.
    const QUESTIONS: [(&str, &str); 11] = [
        ("How do I stop computing on battery?", "volunteering.md"),
        (
            "How do I post a job over a CSV table?",
            "programs/tables.md",
        ),
        ("What trust level should I choose?", "README.md"),
        ("Why is my job waiting?", "jobs.md"),
        ("How do I use multiprocessing Pool?", "python-client.md"),
        ("Who can see my data?", "threat-model.md"),
        ("How do I back up the server?", "operations/backup.md"),
        ("Can I use numpy?", "programs/python.md"),
        ("How do I delete a job?", "operations/deletion.md"),
        ("How do I let a classroom join?", "operations/room.md"),
        ("可信等级", "README.zh-CN.md"),
    ];

    #[tokio::test]
    async fn a_newcomers_question_finds_its_page_among_the_first_five_hits() {
        let mut missed = Vec::new();
        for (question, page) in QUESTIONS {
            let hits = find(&words(question)).await.unwrap();
            let first: Vec<&String> = hits.iter().take(5).map(|hit| &hit.0).collect();
            let wanted = format!("/docs/{page}#");
            if !first.iter().any(|address| address.starts_with(&wanted)) {
                missed.push(format!("{question} {first:?}"));
            }
        }
        assert!(missed.is_empty(), "{missed:#?}");
    }

    #[tokio::test]
    async fn the_syntax_of_fts5_in_a_query_is_only_text() {
        for query in ["\"job", "job AND", "NEAR(job", "title: job*", "-job ^"] {
            assert!(!find(&words(query)).await.unwrap().is_empty(), "{query}");
        }
        assert!(find(&words("?! 0xqqq")).await.unwrap().is_empty());
    }
}
