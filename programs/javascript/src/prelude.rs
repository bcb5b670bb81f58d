//! What surrounds a script: `prelude.js`, `hints.js`, `json.js`, `values.js`, and what they need
//! from outside.

use crate::number::NumberReader;
use crate::random::Random;
use crate::stages::Job;
use crate::{bytes, files, script};
use rquickjs::function::IntoArgs;
use rquickjs::{
    Ctx, Error, Exception, FromJs, Function, IntoJs, Object, String as JsString, Value,
};

const SOURCE: &str = include_str!("prelude.js");
const HINTS: &str = include_str!("hints.js");
const JSON: &str = include_str!("json.js");
const VALUES: &str = include_str!("values.js");

/// Calls functions of the script and explains what they throw.
pub(crate) struct Prelude<'js> {
    ctx: Ctx<'js>,
    random: Random,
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

impl<'js> Prelude<'js> {
    /// Runs `prelude.js` and `hints.js` for the script of a job.
    pub(crate) fn run(
        ctx: &Ctx<'js>,
        job: &Job<'_>,
        numbers: NumberReader,
    ) -> rquickjs::Result<Self> {
        let Job {
            source, warnings, ..
        } = *job;
        let random = Random::new(job.seed);
        let sequence = random.clone();
        let note = |text: JsString<'js>| text.to_string_lossy().map(|text| warnings.note(&text));
        let warn = |text: JsString<'js>| text.to_string_lossy().map(|text| warnings.add(text));
        let number = move |ctx: Ctx<'js>, text: String, mark: String| {
            numbers.read(&text, &mark, warnings).or_else(|problem| {
                let error = Exception::from_message(ctx, &problem)?;
                error.as_object().set("cell", text)?;
                Err(error.throw())
            })
        };
        let host = Object::new(ctx.clone())?;
        host.set("source", source)?;
        for (name, function) in [
            ("note", Function::new(ctx.clone(), note)),
            ("warn", Function::new(ctx.clone(), warn)),
            ("readNumber", Function::new(ctx.clone(), number)),
            (
                "random",
                Function::new(ctx.clone(), move || sequence.number()),
            ),
            (
                "runJobs",
                Function::new(ctx.clone(), |ctx: Ctx<'js>| run_jobs(&ctx)),
            ),
        ] {
            host.set(name, function?)?;
        }
        if files::is_named_in(source) {
            files::define_module(ctx, bytes::define_classes(ctx)?)?;
        } else if bytes::is_named_in(source) {
            bytes::define_classes(ctx)?;
        }
        host.set("makeJson", ctx.eval::<Function<'js>, _>(JSON)?)?;
        let hints: Object<'js> = ctx.eval::<Function<'js>, _>(HINTS)?.call((host.clone(),))?;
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
            .call((host, hints, values))?;
        let track: Function<'js> = functions.get("trackRejection")?;
        ctx.store_userdata(track).map_err(|_| Error::Unknown)?;
        Ok(Self {
            ctx: ctx.clone(),
            random,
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
        self.random.begin(text);
        let lines: JsString<'js> = self.call.call((
            function.clone(),
            input,
            role != Role::MapOne,
            role == Role::Reduce,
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
            Error::WouldBlock => "it waits for something that never happens".to_owned(),
            other => other.to_string(),
        };
        Failure { message, cell }
    }
}
