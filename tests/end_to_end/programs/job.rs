//! Runs a built-in program as a whole job inside a test.

use bundle::builtin::{MISSING, built_in};
use guest_runner::local_run::{LocalJob, RunOver};
use guest_runner::{Engine, ProcessSettings};
use shared::job::leaf::RangeInput;
use shared::job::split::{SplitSpec, Splitter};
use shared::program::manifest::Manifest;
use std::process::Command;
use tests::command_line::{manyhands, shared_cache};

/// A program with args, run on this machine.
pub(crate) struct Job {
    pub(crate) local: LocalJob,
}

impl Job {
    pub(crate) fn of(name: &str, args: &[(&str, &str)]) -> Self {
        let program = built_in(name).expect(MISSING);
        let manifest = Manifest::parse(&program.manifest).expect("a valid manifest");
        let own = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
        let named: Vec<_> = args.iter().map(own).collect();
        let args = manifest.args_from_named(&named).expect("valid args");
        let engine = Engine::in_processes(ProcessSettings {
            cache: Some(shared_cache()),
            command: || {
                let mut command = Command::new(manyhands());
                command.arg("guest");
                Ok(command)
            },
            ..ProcessSettings::default()
        });
        let engine = engine.expect("a guest process starts");
        let compiled = engine.compile(&program.rewritten);
        let compiled = compiled.expect("a module that runs");
        let local = LocalJob::new(engine, compiled, &manifest, args);
        Self { local }
    }

    pub(crate) fn with_common(mut self, common: &[u8]) -> Self {
        self.local.common = Some(common.into());
        self
    }

    /// Splits the input and runs both stages. Returns the number of tasks, and the result or the
    /// failed guest's error.
    pub(crate) fn run(&self, input: &[u8], split: &str) -> (u32, Result<Vec<u8>, String>) {
        let split: SplitSpec = split.parse().expect("a split");
        let mut splitter = Splitter::new(&split, 16 << 20).expect("a split in range");
        let mut chunks = Vec::new();
        let mut keep = |chunk| chunks.push(chunk);
        splitter.push(input, &mut keep).expect("it can be split");
        splitter.finish(&mut keep).expect("it is not empty");
        self.run_chunks(chunks)
    }

    /// The result of a range cut into chunks.
    pub(crate) fn run_range(&self, start: i64, end: i64, chunk: u64) -> Result<Vec<u8>, String> {
        let range = RangeInput { start, end, chunk };
        let mut out = Vec::new();
        let ran = self.local.run_range(range, &mut out, &mut |_| {});
        ran.map(|_| out).map_err(|error| error.to_string())
    }

    fn run_chunks(&self, chunks: Vec<Vec<u8>>) -> (u32, Result<Vec<u8>, String>) {
        let tasks = u32::try_from(chunks.len()).expect("few chunks");
        let mut out = Vec::new();
        let ran = self.local.run::<RunOver>(
            |feed| chunks.into_iter().try_for_each(feed),
            &mut out,
            &mut |_| {},
        );
        (tasks, ran.map(|_| out).map_err(|error| error.to_string()))
    }

    /// The result as text.
    pub(crate) fn text(&self, input: &[u8], split: &str) -> String {
        let (_, result) = self.run(input, split);
        String::from_utf8(result.expect("all tasks end well")).expect("UTF-8")
    }
}

/// Checks that the guest ended with exit code 2 and this message.
pub(crate) fn assert_refused(result: Result<Vec<u8>, String>, message: &str) {
    let problem = result.expect_err("the guest refuses it");
    assert!(problem.contains("ended with exit code 2"), "{problem}");
    assert!(problem.contains(message), "{problem}");
}
