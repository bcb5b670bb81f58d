//! Posts a job on the submit page and waits for its result.

use super::Browser;
use crate::command_line::CommandLine;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Counts the pixels of the picture: those that differ from its empty ground, and all.
const DRAWN: &str = "const canvas = document.querySelector('.picture canvas');
    if (!canvas) return [0, 0];
    const pixels = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data;
    let drawn = 0;
    for (let at = 0; at < pixels.length; at += 4)
        if (pixels[at] !== 6 || pixels[at + 1] !== 26 || pixels[at + 2] !== 36) drawn += 1;
    return [drawn, pixels.length / 4]";

impl Browser {
    /// Fills in the submit page for a word count of a file. Leaves all of its sections open.
    pub fn drafts_word_count(&self, url: &str, input: &Path, split: &str) {
        self.open(&format!("{url}/jobs/new"));
        self.opens_all_details();
        self.choose("#program", "wordcount");
        self.until_text(".facts-card strong", "wordcount");
        self.upload("#files", input);
        self.fill("#split", split);
    }

    /// Posts the drafted job and returns its id. The page makes a key if there is none.
    pub fn agrees_and_submits(&self) -> String {
        self.click("#understood");
        self.click("#submit-job");
        // A trial that fails meanwhile holds the job back.
        let post_anyway = "const post = document.querySelector('#submit-job');
            if (post?.innerText.includes('anyway')) post.click()";
        self.until("the job is posted", |browser| {
            let _ = browser.script(post_anyway, &serde_json::json!([]));
            (browser.path() != "/jobs/new").then_some(())
        });
        self.posted_job()
    }

    /// Waits for the page of a job that is being posted, and returns its id.
    pub fn posted_job(&self) -> String {
        self.until("the job is posted", |browser| {
            let path = browser.path();
            let job = path.strip_prefix("/jobs/").filter(|job| *job != "new");
            job.map(str::to_owned)
        })
    }

    /// Creates a key and saves it, unless there is one.
    pub fn makes_key(&self) {
        self.opens_all_details();
        self.until("the key is looked for", |browser| {
            (browser.has("#make-key") || browser.has("#submitter-key")).then_some(())
        });
        if self.has("#make-key") {
            self.click("#make-key");
            self.click("#save-submitter-key");
        }
    }

    /// Posts a word count of a file and returns the job's id.
    pub fn posts_word_count(&self, url: &str, input: &Path, split: &str) -> String {
        self.drafts_word_count(url, input, split);
        self.agrees_and_submits()
    }

    /// The submitter's key file. Saves it if that was not done yet.
    pub fn key_file(&self) -> PathBuf {
        const NAME: &str = "manyhands-submitter.key";
        let file = self.downloads().join(NAME);
        self.until("the key can be saved, or is", |browser| {
            (file.exists() || browser.has("#save-submitter-key")).then_some(())
        });
        if !file.exists() {
            self.click("#save-submitter-key");
        }
        self.downloaded(NAME)
    }

    /// Opens the page of a job and loads the key of its submitter.
    pub fn open_job(&self, url: &str, submitter: &CommandLine) {
        // Without the key the page finds no such job.
        self.expect_on_console("Failed to load resource");
        self.open(url);
        let key = submitter.data().join("submitter.key");
        self.upload("#load-submitter-key", &key);
    }

    /// Downloads the verified result of the word count on this page.
    pub fn result_of(&self, job: &str) -> Vec<u8> {
        self.result_as(job, "tsv")
    }

    /// Downloads the verified result of the job on this page, as a file with this ending.
    pub fn result_as(&self, job: &str, ending: &str) -> Vec<u8> {
        self.until_has("#result-ready");
        self.click("#download");
        self.downloaded_result(job, ending)
    }

    /// Waits for the download of a result and returns it. Deletes the file, so that another can
    /// follow.
    pub fn downloaded_result(&self, job: &str, ending: &str) -> Vec<u8> {
        let short: String = job.chars().take(8).collect();
        let file = self.downloaded(&format!("result-{short}.{ending}"));
        let bytes = std::fs::read(&file).expect("a finished download");
        std::fs::remove_file(file).expect("our own file can be removed");
        bytes
    }

    /// Waits for a download of this name. The browser gives a file its name only when it is
    /// complete.
    pub fn downloaded(&self, name: &str) -> PathBuf {
        let file = self.downloads().join(name);
        self.until(&format!("{name} is downloaded"), |_| {
            file.metadata()
                .is_ok_and(|found| found.len() > 0)
                .then_some(())
        });
        file
    }

    /// Waits until the element that a CSS selector finds contains this text, and opens all
    /// collapsed sections meanwhile: nobody can read what is in a closed one.
    pub fn opens_until_text(&self, css: &str, part: &str) {
        self.until(&format!("{css} says {part:?}, opened"), |browser| {
            browser.opens_all_details();
            browser.text(css).filter(|text| text.contains(part))
        });
    }

    /// Number of pixels of the picture that are drawn, and of all.
    pub fn drawn_pixels(&self) -> (u64, u64) {
        let counts = self.script(DRAWN, &json!([]));
        let count = |at: usize| counts.get(at).and_then(Value::as_u64).unwrap_or_default();
        (count(0), count(1))
    }
}
