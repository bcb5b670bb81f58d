//! A finished job with everything that was made of it, and the checks of one way out.

use super::super::reading_doubts::{catch, finished};
use super::super::recompute::LIARS;
use super::ways::{Expected, Kind, PICTURE_ROUTE, Place, ROUTES, Subject, WAYS, Way};
use reqwest::Method;
use serde_json::Value;
use shared::api::sources::SourceView;
use shared::api::verdict::{Level, UNKNOWN_OFFLINE, VERDICT_HEADER, Verdict};
use std::cell::Cell;
use tests::asked::{Answer, Ask, Who};
use tests::cluster::Cluster;
use tests::command_line::Ran;
use tests::event_reader::EventReader;
use tests::running::Running;

pub(crate) struct Scene {
    pub(crate) cluster: Cluster,
    pub(crate) job: String,
    link: String,
    /// How many commands have run. Each gets another name for what it creates.
    commands: Cell<u32>,
}

/// Only the liars have voted so far. From now on only honest volunteers do.
pub(crate) fn replace_liars(cluster: &mut Cluster) {
    for name in LIARS {
        cluster.kill_volunteer(name);
    }
    cluster.add_volunteers(&["ann", "bob"]);
}

pub(crate) fn get(cluster: &Cluster, who: &Who, path: &str) -> Answer {
    block_on(ask(cluster, who, path).send())
}

fn ask(cluster: &Cluster, who: &Who, path: &str) -> Ask {
    let (client, target) = (cluster.client(), format!("/api/v1/{path}"));
    client.ask(cluster.address(), who, Method::GET, &target)
}

fn block_on<T>(future: impl Future<Output = T>) -> T {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    builder.enable_all().build().unwrap().block_on(future)
}

/// The same command of the owner on a second machine. What it proves there does not change what the
/// other commands say.
pub(crate) fn elsewhere(line: &str) -> String {
    format!("{line} --data elsewhere --key .local/share/manyhands/submitter.key")
}

fn borrowed(words: &[String]) -> Vec<&str> {
    words.iter().map(String::as_str).collect()
}

impl Scene {
    pub(crate) fn new(cluster: Cluster) -> Self {
        let job = finished(&cluster);
        Self::of(cluster, job)
    }

    /// Shares, publishes and exports a finished job, without looking for lies.
    pub(crate) fn of(cluster: Cluster, job: String) -> Self {
        let scene = Self::without_copies(cluster, job);
        for line in [
            "source publish {source} --outputs-of {job} --recompute 0",
            "job export {job} --output {export} --recompute 0",
            "job results {job} --proof {proof} --recompute 0",
        ] {
            let _ = scene.run(line).ended(0);
        }
        scene
    }

    /// Only shares a job, which need not have a whole result.
    pub(crate) fn without_copies(cluster: Cluster, job: String) -> Self {
        let mut scene = Self {
            cluster,
            job,
            link: String::new(),
            commands: Cell::new(0),
        };
        scene.share();
        scene
    }

    /// Gives the job a link, a listing and a project. The ledger has none of these.
    pub(crate) fn share(&mut self) {
        let shared = self.run("job share {job}").ended(0).json();
        self.link = shared["url"].as_str().expect("a link").to_owned();
        for line in [
            "project create {source} --title Lines --purpose Test",
            "job publish {job} --show result --project {source}",
        ] {
            let _ = self.run(line).ended(0);
        }
    }

    /// Has the owner disprove one result elsewhere, and waits for its Void.
    pub(crate) fn refute(&self) {
        let _ = self
            .run(&elsewhere("job results {job} --recompute 1"))
            .ended(7);
        self.until_void();
    }

    pub(crate) fn until_void(&self) {
        self.cluster
            .until("the appealed result is void", |cluster| {
                cluster.entries().find(|entry| entry.kind == "Void")?;
                (cluster.job(&self.job).verdict().evidence.void > 0).then_some(())
            });
    }

    /// Starts a command with `--json`. Returns it with the name of what it may create.
    pub(crate) fn start(&self, line: &str) -> (Running, String) {
        let words = self.words(&format!("{line} --json --url {}", self.cluster.url()));
        let new = self.new_name();
        let (log, out) = (format!("{new}.log"), format!("{new}.out"));
        let user = &self.cluster.user;
        (user.start_with_output(&borrowed(&words), &log, &out), new)
    }

    /// Bans the liars, and waits until their results in a job are replaced.
    pub(crate) fn repair(&self, job: &str) {
        for name in LIARS {
            catch(&self.cluster, name);
        }
        self.cluster.until("the job is repaired", |cluster| {
            let view = cluster.job(job);
            let verdict = view.verdict();
            let is_repaired = verdict.evidence.replaced == 4 && !verdict.is_doubted();
            (is_repaired && view.state.has_ended()).then_some(())
        });
    }

    /// Runs a command with `--json`.
    pub(crate) fn run(&self, line: &str) -> Ran {
        let words = self.words(line);
        self.cluster.run(&borrowed(&words))
    }

    /// Tries every command and route. `job` and `version` are the verdicts on these subjects.
    pub(crate) fn assert_verdicts(&self, job: Expected, version: Expected) {
        let mut messages = Vec::new();
        for (subject, expected) in [(Subject::Job, job), (Subject::Version, version)] {
            let verdict = self.cluster.until("the state is reached", |_| {
                let verdict = self.reported(subject);
                let is_reached =
                    (verdict.level, verdict.reason) == (expected.level, expected.reason);
                let is_explained =
                    !expected.is_being_repaired || verdict.evidence.obstacle.is_some();
                (is_reached && is_explained && verdict.evidence.check.is_none()).then_some(verdict)
            });
            assert!(verdict.message.contains(expected.words), "{verdict:?}");
            self.assert_routes(subject, &verdict);
            messages.push((subject, expected, verdict));
        }
        for (subject, expected, verdict) in &messages {
            for way in WAYS.iter().filter(|way| way.subject == *subject) {
                self.assert_way(way, *expected, verdict);
            }
        }
        for way in WAYS.iter().filter(|way| way.subject == Subject::Export) {
            let words = self.words(way.line);
            let ran = self.cluster.user.run(&borrowed(&words));
            let ran = ran.ended(0);
            let said = format!("{}{}", String::from_utf8_lossy(&ran.stdout), ran.stderr);
            assert!(said.contains(UNKNOWN_OFFLINE), "{}: {said}", way.line);
        }
    }

    /// Fails if the last command has left a file, a folder or a source, or has run the user's command.
    pub(crate) fn assert_nothing_left(&self, way: &Way) {
        let new = self.new_name();
        assert!(
            !self.cluster.user.home().join(&new).exists(),
            "{}",
            way.line
        );
        let found = get(&self.cluster, &Who::Anyone, &format!("sources/{new}"));
        assert_eq!(found.status, 404, "{}", way.line);
    }

    fn assert_way(&self, way: &Way, expected: Expected, verdict: &Verdict) {
        // A job with a void result runs again. A watcher reports its end, and there is no whole
        // result that the user could accept.
        let is_whole = way.subject != Subject::Job || verdict.evidence.void == 0;
        if !is_whole && way.line.starts_with("job watch") {
            return;
        }
        let line = if way.reads() {
            format!("{} --recompute 0", way.line)
        } else {
            way.line.to_owned()
        };
        let delivers = way.reads() || way.kind == Kind::Forwards;
        let waits = way.kind == Kind::ReadsRepaired && expected.is_being_repaired;
        // A job over a version in doubt is posted. Its own result is refused while the doubt lasts.
        let is_usable = match expected.level {
            Level::InDoubt => way.line.contains("--source"),
            level => level != Level::Wrong,
        };
        let refuses = delivers && !waits && !is_usable;
        let code = (!waits).then_some(if refuses { 7 } else { 0 });
        let is_silent = matches!(way.kind, Kind::Warns | Kind::Forwards) && !verdict.is_doubted();
        for flags in ["", " --json"] {
            let jobs = self.job_count();
            let (ended, said) = self.watch(&format!("{line}{flags}"), waits);
            let context = format!("{line}{flags}: {said}");
            assert_eq!(ended, code, "{context}");
            let has_words = match way.kind {
                Kind::Warns => said
                    .to_lowercase()
                    .contains(&verdict.headline().to_lowercase()),
                _ => said.contains(&verdict.message),
            };
            assert!(
                has_words || is_silent,
                "no {:?} in {context}",
                verdict.message
            );
            if refuses || waits {
                self.assert_nothing_left(way);
                assert_eq!(self.job_count(), jobs, "{context}");
                // An output begins like this. A remedy has other fields before its text.
                assert!(!said.contains(r#"{"text":"#), "{context}");
            }
        }
        if (refuses || waits) && is_whole {
            let (ended, said) = self.watch(&format!("{line} --accept-doubt"), false);
            assert_eq!(ended, Some(0), "{line} --accept-doubt: {said}");
            assert!(
                said.contains(&verdict.message),
                "{line} --accept-doubt: {said}"
            );
        }
    }

    /// Runs a command until it ends, or if it `waits`, until it says so. Returns its exit code and
    /// all that it has printed.
    fn watch(&self, line: &str, waits: bool) -> (Option<i32>, String) {
        let words = self.words(&format!("{line} --url {}", self.cluster.url()));
        let words = borrowed(&words);
        let user = &self.cluster.user;
        let mut running = user.start_with_output(&words, "log", "out");
        let code = self.cluster.until(line, |_| {
            let code = running.exit_code();
            let names_remedy = running.messages().contains("--compute-here");
            (code.is_some() || (waits && names_remedy)).then_some(code)
        });
        let printed = String::from_utf8_lossy(&user.read("out")).into_owned();
        (code, printed + &running.messages())
    }

    pub(crate) fn assert_routes(&self, subject: Subject, verdict: &Verdict) {
        let list = if subject == Subject::Version {
            let source: SourceView = self.get("sources/{source}").ok();
            source.version.leaves_sha256.to_string()
        } else {
            String::new()
        };
        for (_, place, path, query) in ROUTES.iter().filter(|route| route.0 == subject) {
            let path = format!("{path}{query}").replace("{id}", "{job}");
            let path = path.replace("{task}", "0").replace("{sha256}", &list);
            // Some answers are kept for a second.
            self.cluster
                .until(&format!("{path} says {:?}", verdict.message), |_| {
                    let object = match place {
                        Place::Header => {
                            let answer = self.get(&path);
                            let level = answer.headers.get(VERDICT_HEADER)?;
                            return (level == verdict.level.as_str()).then_some(());
                        }
                        Place::Body(pointer) => {
                            self.get(&path).ok::<Value>().pointer(pointer)?.clone()
                        }
                        Place::Event => self.first_event(&path)["job"].clone(),
                        Place::List => self.item_of(&self.get(&path).ok())?,
                    };
                    (object["verdict"]["message"] == verdict.message).then_some(())
                });
        }
    }

    fn item_of(&self, list: &Value) -> Option<Value> {
        let source = self.filled("{source}");
        let is_own =
            |item: &&Value| item["job_id"] == self.job || item["version"]["name"] == source;
        list["items"].as_array()?.iter().find(is_own).cloned()
    }

    fn reported(&self, subject: Subject) -> Verdict {
        if subject == Subject::Job {
            return self.cluster.job(&self.job).verdict();
        }
        let source: SourceView = self.get("sources/{source}").ok();
        source.verdict.expect("a job has computed it")
    }

    fn job_count(&self) -> usize {
        let jobs: Value = self.get("jobs").ok();
        jobs["items"].as_array().expect("a list").len()
    }

    fn get(&self, path: &str) -> Answer {
        let who = Who::Key(self.cluster.submitter());
        get(&self.cluster, &who, &self.filled(path))
    }

    /// The stream of a job that is being repaired does not end.
    fn first_event(&self, path: &str) -> Value {
        let who = Who::Key(self.cluster.submitter());
        let asking = ask(&self.cluster, &who, &self.filled(path));
        block_on(async { EventReader::new(asking.begin().await).next().await }).unwrap()
    }

    /// The arguments of the next command. An underscore stands for a space within one.
    fn words(&self, line: &str) -> Vec<String> {
        self.commands.set(self.commands.get() + 1);
        let words = line
            .split(' ')
            .map(|word| self.filled(&word.replace('_', " ")));
        words.collect()
    }

    fn new_name(&self) -> String {
        format!("new-{:.8}-{}", self.job, self.commands.get())
    }

    fn filled(&self, text: &str) -> String {
        let short = format!("{:.8}", self.job);
        text.replace("{job}", &self.job)
            .replace("{link}", &self.link)
            .replace("{version}", "{source}@1")
            .replace("{source}", &format!("outputs-{short}"))
            .replace("{export}", &format!("export-{short}"))
            .replace("{proof}", &format!("proof-{short}"))
            .replace("{new}", &self.new_name())
    }
}

#[test]
fn the_picture_of_a_job_has_its_verdict() {
    let cluster = super::start("", "");
    let line = "--program mandelbrot --range 0..32 --chunk 8 --arg width=48 --arg height=32 --title Art --show progress --no-trial";
    let job = cluster.submit(&tests::command_line::words(line));
    let until_level = |level: Level| {
        cluster.until(level.as_str(), |cluster| {
            let answer = get(cluster, &Who::Anyone, &PICTURE_ROUTE.replace("{id}", &job));
            (answer.headers.get(VERDICT_HEADER)? == level.as_str()).then_some(())
        });
    };
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    until_level(Level::Agreed);
    for name in LIARS {
        catch(&cluster, name);
    }
    until_level(Level::Wrong);
}
