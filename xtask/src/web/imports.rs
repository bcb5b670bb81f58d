//! Short names for what a module imports from the script of wasm-bindgen. The long ones contain
//! hashes, which brotli cannot compress: 6 kB for the pages.

use walrus::Module;

/// Renames the imports of a module. Returns its script with the new names.
pub(super) fn shorten(module: &mut Module, mut glue: String) -> String {
    for (number, import) in module.imports.iter_mut().enumerate() {
        // The script has each function as a field of an object. Other imports keep their names.
        let field = format!("{}: function", import.name);
        if import.name.starts_with("__wbg_") && glue.matches(&field).count() == 1 {
            import.name = format!("i{number}");
            glue = glue.replace(&field, &format!("{}: function", import.name));
        }
    }
    glue
}

#[cfg(test)]
mod tests {
    use super::{Module, shorten};

    #[test]
    fn module_and_script_get_the_same_short_names() {
        let mut module = Module::default();
        let signature = module.types.add(&[], &[]);
        for name in ["__wasm_split_load_job", "__wbg_now_01", "__wbg_other_02"] {
            module.add_import_func("script", name, signature);
        }
        let glue = "{ __wbg_now_01: function() {}, __wbg_other_02: other }";
        let glue = shorten(&mut module, glue.to_owned());
        assert_eq!(glue, "{ i1: function() {}, __wbg_other_02: other }");
        let names: Vec<_> = module.imports.iter().map(|import| &import.name).collect();
        assert_eq!(names, ["__wasm_split_load_job", "i1", "__wbg_other_02"]);
    }
}
