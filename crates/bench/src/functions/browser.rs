//! Runs the jobs in a browser, in the sandbox of volunteers.

use super::native::{Reference, Sample};
use super::{Language, NOTHING, Way, program, programs, script, with_args};
use ::tests::browser::Browser;
use ::tests::cluster::Cluster;
use ::tests::guest_case::{Answer, Case};
use shared::ids::Digest;
use shared::vote::outcome::Status;
use std::path::Path;

/// A run, and the output that it must give.
type Run<'a> = (Case, &'a [u8]);

#[derive(Debug)]
pub(super) struct InBrowser {
    browser: Browser,
    /// Serves the page that has the sandbox.
    _cluster: Cluster,
}

impl InBrowser {
    pub(super) fn start() -> Self {
        let cluster = Cluster::start(&[]);
        let browser = Browser::start();
        browser.open(&cluster.url());
        Self {
            browser,
            _cluster: cluster,
        }
    }

    /// Time of the program in Rust, ms for a unit.
    pub(super) fn rust(&self, reference: &Reference) -> f64 {
        let Reference { few, many, .. } = reference;
        let program = program(&programs().join(many.job.program()));
        let run = |sample: &Sample| {
            let argument = sample.job.argument(sample.units);
            with_args(&program, &[&argument]).reads(sample.input())
        };
        // The browser compiles during the first run.
        let times_ms = self.times_ms(vec![
            (run(few), few.output.as_slice()),
            (run(many), many.output.as_slice()),
        ]);
        times_ms.last().copied().unwrap_or_default() / f64::from(many.units)
    }

    /// Runs a script. `module` is the program that runs its language.
    pub(super) fn script(&self, language: &Language, module: &Path, samples: &[&Sample]) -> Way {
        let program = script(language, module);
        let no_output: &[u8] = &[];
        let mut runs: Vec<Run<'_>> = vec![(program.clone().reads(NOTHING), no_output)];
        for sample in samples {
            let case = program.clone().reads(sample.input_of_script());
            runs.push((case, sample.output.as_slice()));
        }
        // The browser compiles during the first half.
        let times_ms = self.times_ms([runs.clone(), runs].concat());
        let (_, times_ms) = times_ms.split_at(samples.len() + 1);
        Way::of_tasks(language, "in a browser", times_ms, samples)
    }

    /// Runs programs one after the other and returns the time of each.
    fn times_ms(&self, runs: Vec<Run<'_>>) -> Vec<f64> {
        let (cases, outputs): (Vec<Case>, Vec<&[u8]>) = runs.into_iter().unzip();
        let answers = self.browser.times_guests(&cases);
        let times = answers.iter().zip(outputs).map(|((answer, time), output)| {
            let Answer::Finished(outcome, notes) = answer else {
                panic!("{answer:?}");
            };
            let notes = String::from_utf8_lossy(notes);
            assert_eq!(outcome.status, Status::Ok, "{notes}");
            assert_eq!(outcome.output_sha256, Digest::of(output), "{notes}");
            time.as_secs_f64() * 1_000.0
        });
        times.collect()
    }
}
