//! Compiling of JavaScript, alike for `job submit` and `program run`: the comparison in the trial,
//! and what the user is told if a job is interpreted.

use crate::console::Console;
use guest_runner::local_run::LocalJob;
use shared::program::compiling::Compile;
use submitter::local_trial::{LocalTrial, blocking};
use submitter::trial::TrialInput;
use submitter_core::compiling::NotCompiled;

/// Blocks. Stops the job from compiling if that changes an output.
pub(super) fn interpret_if_miscompiled(job: &mut LocalJob, input: &TrialInput, console: &Console) {
    if blocking(LocalTrial::of_job(job, input).finds_miscompiling()) {
        job.args = Compile::Never.apply(&job.args);
        tell_not_compiled(NotCompiled::OutputDiffers, console);
    }
}

pub(super) fn tell_not_compiled(why: NotCompiled, console: &Console) {
    console.say(match why {
        NotCompiled::TooFewVolunteers => {
            "The function is not compiled, because too few volunteers have Manyhands 0.7.0 or \
             newer. Heavy work takes several times as long."
        }
        NotCompiled::AsBefore => {
            "The function is not compiled, so that the results of your earlier job can be reused. \
             With --fresh, the job chooses again."
        }
        NotCompiled::OutputDiffers => {
            "Warning: in the trial, compiling changed the output of the function. That is a bug in \
             Manyhands; please report it. The job runs without compiling."
        }
    });
}
