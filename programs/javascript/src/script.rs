//! Runs a script, as a page would or as a module, and takes the functions that it offers.

use crate::globals;
use crate::prelude::Prelude;
use rquickjs::context::EvalOptions;
use rquickjs::{CatchResultExt as _, CaughtError, Ctx, Function, Module, Object, Undefined, Value};

/// What messages call the script. A program does not learn the name of the common file.
pub(crate) const NAME: &str = "function.js";

const ENTRY_POINTS: &str = include_str!("entry_points.js");

/// Words that only modules may have at their top level.
const OF_MODULES: [&str; 3] = ["export", "import", "await"];

/// Reads a variable of the script. Those of `const` and `let` are no properties of the global
/// object, and a module shows only what it exports.
const READ_VARIABLE: &str = "(function () { try { return eval(arguments[0]) } catch {} })";
/// Name under which a module exports that function. A bundle of the command line exports its own,
/// which hides the variables of its packages.
const EXPORTED_READER: &str = "manyhandsReadVariable";

pub(crate) struct Script<'js> {
    /// The function of the map stage, whatever its name is.
    pub(crate) map: Option<Function<'js>>,
    /// Its name, or `map` if it has none.
    pub(crate) name: String,
    /// Whether it gets values instead of text.
    gets_values: bool,
    /// Whether it gets rows instead of lines.
    pub(crate) gets_rows: bool,
    /// Whether it gets all of a task at once.
    pub(crate) gets_all: bool,
    pub(crate) reduce: Option<Function<'js>>,
}

impl<'js> Script<'js> {
    /// Runs the script, which defines its functions.
    pub(crate) fn run(
        ctx: &Ctx<'js>,
        prelude: &Prelude<'js>,
        source: &str,
    ) -> rquickjs::Result<Self> {
        let choose: Function<'js> = ctx.eval(ENTRY_POINTS)?;
        let last = evaluate(ctx, NAME, source);
        let found: Object<'js> = match last.catch(ctx) {
            Ok(last) => {
                let read: Value<'js> = ctx.eval(READ_VARIABLE)?;
                prelude.invoke("findFunctions", (choose, read, last))?
            }
            Err(CaughtError::Exception(error))
                if error
                    .get::<_, String>("name")
                    .is_ok_and(|name| name == "SyntaxError")
                    && OF_MODULES.iter().any(|word| source.contains(word)) =>
            {
                let exports = run_module(ctx, prelude, source)?;
                let read: Value<'js> = exports.get(EXPORTED_READER)?;
                prelude.invoke("findFunctions", (choose, read, Undefined, exports))?
            }
            Err(error) => return Err(error.throw(ctx)),
        };
        Ok(Self {
            map: found.get("map")?,
            name: found.get("name")?,
            gets_values: found.get("getsValues")?,
            gets_rows: found.get("getsRows")?,
            gets_all: found.get("getsAll")?,
            reduce: found.get("reduce")?,
        })
    }

    /// Fails unless the job was posted for this kind of function.
    pub(crate) fn check_kind(&self, is_for_values: bool) -> Result<(), String> {
        if self.gets_values == is_for_values {
            return Ok(());
        }
        let kind = if is_for_values { "values" } else { "text" };
        Err(format!(
            "{NAME} has {}, but its job was posted for a function on {kind}: \
             post it as a new job, with manyhands 0.7.0 or later",
            self.name
        ))
    }
}

/// Runs code like a script of a page, and returns its last expression.
pub(crate) fn evaluate<'js>(
    ctx: &Ctx<'js>,
    name: &str,
    source: &str,
) -> rquickjs::Result<Value<'js>> {
    let mut options = EvalOptions::default();
    options.strict = false;
    options.filename = Some(name.to_owned());
    ctx.eval_with_options(source, options)
}

/// Runs the script as a module and returns its exports.
fn run_module<'js>(
    ctx: &Ctx<'js>,
    prelude: &Prelude<'js>,
    source: &str,
) -> rquickjs::Result<Object<'js>> {
    let longer = if source.contains(EXPORTED_READER) {
        source.to_owned()
    } else {
        format!("{source}\n;export const {EXPORTED_READER} = {READ_VARIABLE}")
    };
    let module = Module::declare(ctx.clone(), NAME, longer).catch(ctx);
    // An error must not point to the added line.
    let module = module.or_else(|_| Module::declare(ctx.clone(), NAME, source))?;
    globals::set_meta(&module, source)?;
    let (module, evaluated) = module.eval()?;
    prelude.invoke::<()>("awaited", (evaluated,))?;
    module.namespace()
}
