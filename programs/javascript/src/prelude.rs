//! What surrounds a script: the parts in JavaScript, and what they need from outside.

use crate::number::NumberReader;
use crate::random::Random;
use crate::stages::Job;
use crate::{globals, input, jit, script};
use rquickjs::function::IntoArgs;
use rquickjs::{
    Ctx, Error, Exception, FromJs, Function, IntoJs, Object, String as JsString, Value,
};
use std::rc::Rc;
use tables::Table;

const SOURCE: &str = include_str!("prelude.js");
const DATES: &str = include_str!("dates.js");
const SAMPLE: &str = include_str!("sample.js");
const HINTS: &str = include_str!("hints.js");
const JSON: &str = include_str!("json.js");
const VALUES: &str = include_str!("values.js");

/// Calls functions of the script and explains what they throw.
#[derive(Clone)]
pub(crate) struct Prelude<'js> {
    ctx: Ctx<'js>,
    random: Rc<Random>,
    is_table: bool,
    /// `call` in `prelude.js`, or `callWithValue` for functions on values.
    call: Function<'js>,
    /// All functions that `prelude.js` and `hints.js` return.
    functions: Object<'js>,
}

/// Which function of a script is called. That decides what a list in its result means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    MapOne,
    MapAll,
    Reduce,
}

/// What went wrong in a script.
pub(crate) struct Failure {
    /// With the place in the script.
    pub(crate) message: String,
    /// The text that `number` could not read, if that was the cause.
    pub(crate) cell: Option<String>,
}

/// Tells the prelude that a promise was rejected without a handler, or has got one since.
pub(crate) fn track_rejection<'js>(
    ctx: &Ctx<'js>,
    promise: Value<'js>,
    reason: Value<'js>,
    is_handled: bool,
) {
    let Some(track) = ctx.userdata::<Function<'js>>() else {
        return;
    };
    if track.call::<_, ()>((promise, reason, is_handled)).is_err() {
        // The stack is full, and the engine expects no exception here.
        ctx.catch();
    }
}

/// Runs the callbacks of all promises that are settled.
fn run_jobs(ctx: &Ctx<'_>) -> rquickjs::Result<()> {
    match ctx.drain_jobs() {
        Ok(()) => Ok(()),
        Err(failed) => Err(ctx.throw(failed.into_value(ctx)?)),
    }
}

/// Whether the submitter has found a column of dates that may have the day first. Its type is `f`
/// (GUEST.md section 1, "Functions on values").
fn has_day_first_column(job: &Job<'_>) -> bool {
    let schemas = job.values.unwrap_or_default().split(' ');
    let mut types = schemas.filter_map(|schema| schema.rsplit_once(':'));
    types.any(|(_, letters)| letters.contains('f'))
}

/// Whether lines of text or JSON are worth a look by `sample.js`, which is much slower than this.
fn may_have_gap_or_code(lines: &str) -> bool {
    let begins_with_digit = |text: &str| {
        let mut bytes = text.trim_start_matches(['+', '-']).bytes();
        bytes.next().is_some_and(|byte| byte.is_ascii_digit())
    };
    // The marks of a missing number in a list of numbers, such as `NA`, are short.
    let may_be_gap = |line: &str| line.len() <= 4 || line.contains("null");
    lines.lines().any(may_be_gap) || lines.split('"').any(begins_with_digit)
}

/// Runs `dates.js` and `globals.js`. Returns the sample of `sample.js`, which watches the clock.
fn define_globals<'js>(
    host: &Object<'js>,
    hints: &Object<'js>,
    job: &Job<'_>,
) -> rquickjs::Result<Object<'js>> {
    let load = |code| host.ctx().eval::<Function<'js>, _>(code);
    let refuse: Function<'js> = hints.get("refuse")?;
    let clock: Object<'js> = load(DATES)?.call((host.clone(), refuse))?;
    globals::define(host, hints, &clock, job.is_replay)?;
    load(SAMPLE)?.call((host.clone(), clock))
}

impl<'js> Prelude<'js> {
    /// Runs `prelude.js` and `hints.js` for the script of a job.
    pub(crate) fn run(
        ctx: &Ctx<'js>,
        job: &Job<'_>,
        table: Option<&'static Table<'static>>,
    ) -> rquickjs::Result<Self> {
        let numbers = NumberReader::new(table);
        let is_after_stage = table.is_some_and(Table::is_exact);
        let Job {
            source, warnings, ..
        } = *job;
        let random = Random::new(job.seed);
        let sequence = Rc::clone(&random);
        let draw = Function::new(ctx.clone(), move || sequence.number())?;
        jit::introduce_random(&draw, Rc::clone(&random));
        let restarted = Rc::clone(&random);
        let begin_random = move |text: String| restarted.begin(&text);
        let bytes = Rc::clone(&random);
        let note = |text: JsString<'js>| text.to_string_lossy().map(|text| warnings.note(&text));
        let warn = |text: JsString<'js>| text.to_string_lossy().map(|text| warnings.add(text));
        let number = move |ctx: Ctx<'js>, text: String, mark: String| {
            numbers.read(&text, &mark).or_else(|problem| {
                let error = Exception::from_message(ctx, &problem)?;
                error.as_object().set("cell", text)?;
                Err(error.throw())
            })
        };
        let host = Object::new(ctx.clone())?;
        host.set("source", source)?;
        host.set("now", job.now)?;
        host.set("isSummed", job.is_summed)?;
        host.set("isTable", job.is_table)?;
        host.set("isAfterStage", is_after_stage)?;
        host.set("hasDayFirstColumn", has_day_first_column(job))?;
        for (name, function) in [
            ("note", Function::new(ctx.clone(), note)),
            ("warn", Function::new(ctx.clone(), warn)),
            ("beginRandom", Function::new(ctx.clone(), begin_random)),
            ("stageInput", Function::new(ctx.clone(), input::kept)),
            (
                "lineNumber",
                Function::new(ctx.clone(), || warnings.line.get()),
            ),
            ("readNumber", Function::new(ctx.clone(), number)),
            ("random", Ok(draw)),
            (
                "randomByte",
                Function::new(ctx.clone(), move || bytes.byte()),
            ),
            (
                "runJobs",
                Function::new(ctx.clone(), |ctx: Ctx<'js>| run_jobs(&ctx)),
            ),
        ] {
            host.set(name, function?)?;
        }
        crate::webassembly::define(ctx, job.may_load)?;
        host.set("makeJson", ctx.eval::<Function<'js>, _>(JSON)?)?;
        let hints: Object<'js> = ctx.eval::<Function<'js>, _>(HINTS)?.call((host.clone(),))?;
        let sample = define_globals(&host, &hints, job)?;
        let (values, call) = match job.values {
            Some(_) => (
                Some(
                    ctx.eval::<Function<'js>, _>(VALUES)?
                        .call::<_, Object<'js>>(())?,
                ),
                "callWithValue",
            ),
            None => (None, "call"),
        };
        let functions: Object<'js> = ctx
            .eval::<Function<'js>, _>(SOURCE)?
            .call((host, hints, values, sample))?;
        let track: Function<'js> = functions.get("trackRejection")?;
        ctx.store_userdata(track).map_err(|_| Error::Unknown)?;
        Ok(Self {
            ctx: ctx.clone(),
            random,
            is_table: job.is_table,
            call: functions.get(call)?,
            functions,
        })
    }

    /// Calls a function of `prelude.js` or `hints.js`.
    pub(crate) fn invoke<T: FromJs<'js>>(
        &self,
        name: &str,
        args: impl IntoArgs<'js>,
    ) -> rquickjs::Result<T> {
        self.functions.get::<_, Function<'js>>(name)?.call(args)
    }

    /// Calls a function of the script and returns the lines of its result. Random numbers depend on
    /// `text`, of which `input` is made.
    pub(crate) fn call(
        &self,
        function: &Function<'js>,
        role: Role,
        input: impl IntoJs<'js>,
        text: &str,
    ) -> rquickjs::Result<String> {
        match role {
            Role::MapOne => self.random.begin_unused(text),
            Role::MapAll | Role::Reduce => self.random.begin(text),
        }
        let lines: JsString<'js> = self.call.call((
            function.clone(),
            input,
            role != Role::MapOne,
            role == Role::Reduce,
            match role {
                Role::MapOne | Role::MapAll => self.is_table || may_have_gap_or_code(text),
                Role::Reduce => text.contains("null"),
            },
        ))?;
        lines.to_string_lossy()
    }

    /// Says what went wrong, and where in the script.
    pub(crate) fn explain(&self, error: &Error) -> Failure {
        let mut cell = None;
        let message = match error {
            Error::Exception => {
                let thrown = self.ctx.catch();
                cell = thrown.as_object().and_then(|error| error.get("cell").ok());
                let text = self.invoke::<JsString<'js>>("explain", (thrown, script::NAME));
                let text = text.and_then(|text| text.to_string_lossy());
                text.unwrap_or_else(|_| "it threw what cannot be shown as text".to_owned())
            }
            other => other.to_string(),
        };
        Failure { message, cell }
    }
}
