//! Runs the checks of `readings.js`, and gives them engines in which the script runs again.

use crate::messages::Warnings;
use crate::stages::{Job, Run};
use crate::steps::{CHECK_TICKS, Steps};
use rquickjs::{Ctx, Function, Object};

const READINGS: &str = include_str!("readings.js");
const REPLAY: &str = include_str!("replay.js");
/// Less than the first engine has, because its frames are on the same stack.
const STACK_BYTES: usize = 40_000;
/// The first engine still has its memory, and a replay must not take the task past its limit.
const MEMORY_BYTES: usize = 16 << 20;

/// Fails if the results of this `stage` depend on a mistake with gaps, codes or the clock.
pub(crate) fn check_readings<'js>(
    run: &Run<'js>,
    job: &Job<'static>,
    stage: &str,
) -> Result<(), String> {
    if !run.explained(run.prelude.invoke::<bool>("needsCheck", ()))? {
        return Ok(());
    }

    let job = *job;
    let ticks = job.steps.ticks();
    // A sample may have each value twice.
    let most_ticks = ticks.saturating_mul(3).saturating_add(CHECK_TICKS);

    let replay = move |source: String, now: f64, plan: String, may_load: bool| {
        let job = Job {
            source: &source,
            now,
            is_replay: true,
            may_load: may_load && job.may_load,
            warnings: Box::leak(Box::new(Warnings::muted())),
            steps: Box::leak(Box::<Steps>::default()),
            ..job
        };
        job.steps.within(most_ticks, || replay(&job, &plan))
    };

    let check = || {
        let host = Object::new(run.ctx.clone())?;
        host.set("source", job.source)?;
        host.set("ticks", ticks)?;
        host.set("hasWebAssembly", crate::webassembly::has_compiled())?;
        host.set("replay", Function::new(run.ctx.clone(), replay)?)?;

        let readings: Function<'js> = run.ctx.eval(READINGS)?;
        let replays: Function<'js> = run.ctx.eval(REPLAY)?;
        let args = (stage, script_of(run)?, host, readings, replays);
        run.prelude.invoke("checkReadings", args)
    };
    run.explained(check())
}

/// The result of a plan of `replay.js`, as source code. `None` if the script fails.
fn replay(job: &Job<'_>, plan: &str) -> Option<String> {
    let (runtime, context) = crate::engine(job.steps).ok()?;
    runtime.set_max_stack_size(STACK_BYTES);
    runtime.set_memory_limit(MEMORY_BYTES);

    let _compiler = crate::jit::start(&context, job.compile.for_replays());
    context.with(|ctx| run_plan(&ctx, job, plan))
}

fn run_plan<'js>(ctx: &Ctx<'js>, job: &Job<'_>, plan: &str) -> Option<String> {
    let run = Run::begin(ctx, job, None).ok()?;
    let replays: Function<'js> = ctx.eval(REPLAY).ok()?;
    let args = (script_of(&run).ok()?, replays, plan);
    run.explained(run.prelude.invoke("runPlan", args)).ok()
}

fn script_of<'js>(run: &Run<'js>) -> rquickjs::Result<Object<'js>> {
    let script = Object::new(run.ctx.clone())?;
    script.set("map", run.script.map.clone())?;
    script.set("reduce", run.script.reduce.clone())?;
    script.set("getsAll", run.script.gets_all)?;
    Ok(script)
}
