//! `GET /docs/search?q=`: the sections of the manual that best match some words. A Chinese
//! reader, at `/docs/search.zh-CN`, gets those of the translations first.
//!
//! SQLite's full-text search ranks them and cuts the excerpts (sqlite.org/fts5.html).

mod terms;

use super::files;
use super::language::Language;
use super::markdown::sections;
use super::page::Page;
use crate::web::escaped;
use axum::extract::Query;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use serde::Deserialize;
use sqlx::{Connection as _, SqliteConnection};
use std::fmt::Write as _;
use terms::{WORD_BREAK, is_chinese, terms, with_word_breaks};
use tokio::sync::{Mutex, OnceCell};

pub(super) const PATH: &str = "/docs/search";

const MAX_TERMS: usize = 32;
const MAX_HITS: u8 = 12;
/// Enclose the matches in an excerpt. The manual contains neither.
const MARKS: [&str; 2] = ["\u{1}", "\u{2}"];
/// What a Chinese reader is told above English hits, if there are no Chinese ones, and after those.
const ONLY_ENGLISH: &str = "中文指南中没有找到相关内容，以下结果是英文的。";
const MORE_IN_ENGLISH: &str = "英文手册中的结果";

/// Built at the first search.
static INDEX: OnceCell<Mutex<SqliteConnection>> = OnceCell::const_new();

#[derive(Debug, Deserialize)]
pub(super) struct SearchQuery {
    #[serde(default)]
    q: String,
}

/// The address of a section, the title of its guide, its heading and an excerpt.
type Hit = (String, String, String, String);

pub(super) async fn search(
    language: Language,
    Query(SearchQuery { q }): Query<SearchQuery>,
) -> Response {
    // A Chinese reader may also search from a guide that has no translation.
    let language = if q.chars().any(is_chinese) {
        Language::Chinese
    } else {
        language
    };
    let body = match results(language, &q).await {
        Ok(body) => body,
        Err(error) => {
            let reason = format!("The search has failed: {error}");
            return (StatusCode::INTERNAL_SERVER_ERROR, reason).into_response();
        }
    };

    let title = language.words().search_title;
    let page = Page {
        path: &language.address(PATH),
        title,
        body: format!("<h1>{title}</h1>\n{body}"),
        query: &q,
    };
    page.answer()
}

/// The hits for a reader of this language, as HTML.
async fn results(language: Language, query: &str) -> sqlx::Result<String> {
    let terms = terms(query);
    if terms.len() > MAX_TERMS {
        return Ok(format!("<p>{}</p>\n", language.words().query_too_long));
    }

    let hits = find(language, &terms).await?;
    let originals = match language {
        Language::English => Vec::new(),
        Language::Chinese => find(Language::English, &terms).await?,
    };

    let own = as_html(language, &hits);
    let english = as_html(Language::English, &originals);
    Ok(match (hits.is_empty(), originals.is_empty()) {
        (true, true) => format!("<p>{}</p>\n", language.words().nothing_found),
        (true, false) => format!("<p>{ONLY_ENGLISH}</p>\n{english}"),
        (false, true) => own,
        (false, false) => format!("{own}<h2>{MORE_IN_ENGLISH}</h2>\n{english}"),
    })
}

async fn find(language: Language, terms: &[String]) -> sqlx::Result<Vec<Hit>> {
    if terms.is_empty() {
        return Ok(Vec::new());
    }
    // In Chinese, each character counts as a word. FTS5 allows 64.
    let excerpt_words = match language {
        Language::English => 32,
        Language::Chinese => 64,
    };

    let mut index = INDEX.get_or_try_init(build_index).await?.lock().await;
    // bm25 takes a weight for each column. Better matches have lower, negative values.
    let sql = "SELECT address, title, heading, snippet(sections, 2, ?, ?, '…', ?) FROM sections \
        WHERE sections MATCH ? AND language = ? ORDER BY bm25(sections, 4, 6, 1) * weight LIMIT ?";
    sqlx::query_as(sql)
        .bind(MARKS[0])
        .bind(MARKS[1])
        .bind(excerpt_words)
        .bind(terms.join(" OR "))
        .bind(language.tag())
        .bind(MAX_HITS)
        .fetch_all(&mut *index)
        .await
}

async fn build_index() -> sqlx::Result<Mutex<SqliteConnection>> {
    let mut index = SqliteConnection::connect("sqlite::memory:").await?;
    let create = "CREATE VIRTUAL TABLE sections USING fts5(title, heading, text, \
        address UNINDEXED, weight UNINDEXED, language UNINDEXED, tokenize = porter)";
    sqlx::query(create).execute(&mut index).await?;
    for guide in files::guides() {
        for section in sections(guide) {
            sqlx::query("INSERT INTO sections VALUES (?, ?, ?, ?, ?, ?)")
                .bind(with_word_breaks(&guide.title().replace('`', "")))
                .bind(with_word_breaks(&section.heading))
                .bind(with_word_breaks(&section.text))
                .bind(format!("{}#{}", guide.path, section.id()))
                .bind(weight(&guide.path))
                .bind(Language::of(&guide.path).tag())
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

fn as_html(language: Language, hits: &[Hit]) -> String {
    let tag = language.tag();
    let mut list = format!("<ol class=\"hits\" lang=\"{tag}\" role=\"list\">\n");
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
    use super::{Language, MORE_IN_ENGLISH, ONLY_ENGLISH, find, results, terms};

    /// Questions of a new user, each with the page that answers it.
    const QUESTIONS: [(&str, &str); 16] = [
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
        ("电池", "volunteering.zh-CN.md"),
        ("密钥", "volunteering.zh-CN.md"),
        ("怎么加入团队？", "volunteering.zh-CN.md"),
        ("我的作业为什么在等待？", "jobs.zh-CN.md"),
        ("如何设置代理", "operations/volunteers.zh-CN.md"),
    ];

    #[tokio::test]
    async fn a_newcomers_question_finds_its_page_among_the_first_five_hits() {
        let mut missed = Vec::new();
        for (question, page) in QUESTIONS {
            let hits = find(Language::of(page), &terms(question)).await.unwrap();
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
        let found = async |query| find(Language::English, &terms(query)).await.unwrap();
        for query in ["\"job", "job AND", "NEAR(job", "title: job*", "-job ^"] {
            assert!(!found(query).await.is_empty(), "{query}");
        }
        assert!(found("?! 0xqqq").await.is_empty());
    }

    #[tokio::test]
    async fn a_chinese_word_is_not_found_where_only_its_characters_are() {
        // The guides have 密钥 and 电池.
        let html = results(Language::Chinese, "密池").await.unwrap();
        assert!(html.contains(Language::Chinese.words().nothing_found));
    }

    #[tokio::test]
    async fn a_chinese_reader_gets_translations_first_and_is_told_which_hits_are_english() {
        let html = results(Language::Chinese, "电池").await.unwrap();
        assert!(html.contains("<b>电池</b>") && !html.contains("lang=\"en\""));

        let html = results(Language::Chinese, "Landlock").await.unwrap();
        let (chinese, english) = html.split_once(MORE_IN_ENGLISH).unwrap();
        assert!(chinese.contains(".zh-CN.md#") && !english.contains(".zh-CN."));

        let html = results(Language::Chinese, "Pyodide").await.unwrap();
        assert!(html.starts_with(&format!("<p>{ONLY_ENGLISH}</p>\n<ol")));
    }

    #[tokio::test]
    async fn an_english_reader_gets_no_translations() {
        let html = results(Language::English, "Landlock").await.unwrap();
        assert!(html.contains("/docs/operations/volunteers.md#") && !html.contains("zh-CN"));
    }
}
