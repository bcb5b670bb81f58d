//! Connects the engine's `import` to `modules.js`, which finds and reads the modules.

use crate::script::NAME;
use rquickjs::loader::{ImportAttributes, Loader, Resolver};
use rquickjs::module::Declared;
use rquickjs::{Ctx, Exception, Function, Module, Object};

/// The modules of Node.js that functions have, and those among the files of the job.
pub(crate) struct JobModules;

/// What `modules.js` knows about the module of this name.
fn record<'js>(ctx: &Ctx<'js>, name: &str) -> rquickjs::Result<Object<'js>> {
    let find: Function<'js> = ctx.globals().get("manyhandsModule")?;
    find.call((name,))
}

impl Resolver for JobModules {
    fn resolve<'js>(
        &mut self,
        ctx: &Ctx<'js>,
        base: &str,
        name: &str,
        attributes: Option<ImportAttributes<'js>>,
    ) -> rquickjs::Result<String> {
        // The coordinator makes the script of a selection policy import itself.
        if base == NAME && name == NAME {
            return Ok(NAME.to_owned());
        }

        let kind = attributes.map(|given| given.get_type()).transpose()?;
        let resolve: Function<'js> = record(ctx, base)?.get("resolveImport")?;
        resolve.call((name, kind.flatten()))
    }
}

impl Loader for JobModules {
    fn load<'js>(
        &mut self,
        ctx: &Ctx<'js>,
        name: &str,
        _: Option<ImportAttributes<'js>>,
    ) -> rquickjs::Result<Module<'js, Declared>> {
        let read: Function<'js> = record(ctx, name)?.get("sourceForImport")?;
        let source: String = read.call(())?;
        let module = Module::declare(ctx.clone(), name, source.as_str())?;
        set_meta(&module, &source)?;
        Ok(module)
    }
}

/// Fills `import.meta`, unless the source of the module shows that it has no use for it.
pub(crate) fn set_meta<'js>(module: &Module<'js>, source: &str) -> rquickjs::Result<()> {
    if !source.contains("import.meta") {
        return Ok(());
    }

    let fill: Function<'js> = record(module.ctx(), &module.name::<String>()?)?.get("fillMeta")?;
    fill.call((module.meta()?,))
}

pub(super) fn natives<'js>(ctx: &Ctx<'js>) -> rquickjs::Result<Object<'js>> {
    let evaluate =
        |ctx: Ctx<'js>, path: String, source: String| crate::script::evaluate(&ctx, &path, &source);

    let natives = Object::new(ctx.clone())?;
    natives.set("evaluate", Function::new(ctx.clone(), evaluate)?)?;
    natives.set("runModule", Function::new(ctx.clone(), run_module)?)?;
    Ok(natives)
}

/// Runs a module at once, as `require` must, and returns its exports.
#[expect(clippy::needless_pass_by_value, reason = "rquickjs lends no arguments")]
fn run_module(ctx: Ctx<'_>, source: String) -> rquickjs::Result<Object<'_>> {
    let (module, evaluated) = Module::declare(ctx.clone(), "require", source)?.eval()?;
    let Some(result) = evaluated.result::<()>() else {
        let problem = "require() cannot load a module with await at its top level: use import";
        return Err(Exception::throw_message(&ctx, problem));
    };
    result?;
    module.namespace()
}
