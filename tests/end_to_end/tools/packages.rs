//! Functions whose packages load WebAssembly and data. The packages imitate the glue that
//! wasm-bindgen and Emscripten write.

use super::build::with_tools;
use std::fs;
use tests::command_line::CommandLine;

/// A module whose function `f` multiplies by `factor`.
fn module(factor: u32) -> Vec<u8> {
    let body = format!("(i32.mul (local.get 0) (i32.const {factor}))");
    let text = format!(r#"(module (func (export "f") (param i32) (result i32) {body}))"#);
    wat::parse_str(text).unwrap()
}

fn write(user: &CommandLine, name: &str, bytes: impl AsRef<[u8]>) {
    fs::create_dir_all(user.home().join(name).parent().unwrap()).unwrap();
    user.file(name, bytes);
}

/// Runs a function on the number 1, and returns its result and the command's messages.
fn run(user: &CommandLine, path: &str, script: &str) -> (String, String) {
    write(user, path, script);
    let mut command = user.command(&["program", "run", "--range", "1..2", "--function", path]);
    let ran = command.env("PATH", std::env::var_os("PATH").unwrap());
    let ran = ran.output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (text(ran.stdout), text(ran.stderr))
}

/// Ways to load `f.wasm`: the name of the glue, and its code, which exports a promise as `ready`.
const GLUE: [(&str, &str); 7] = [
    (
        "web.mjs",
        "export const ready = WebAssembly.instantiateStreaming(fetch(new URL('f.wasm', import.meta.url)))",
    ),
    (
        "node.js",
        "exports.ready = WebAssembly.instantiate(require('fs').readFileSync(`${__dirname}/f.wasm`))",
    ),
    (
        "joined.js",
        "const path = require('node:path').join(__dirname, '..', 'joined', 'f.wasm')
         exports.ready = require('fs/promises').readFile(path).then((b) => WebAssembly.instantiate(b))",
    ),
    (
        "required.mjs",
        "import { createRequire } from 'node:module'
         const require = createRequire(import.meta.url)
         export const ready = WebAssembly.instantiate(require('fs').readFileSync(require.resolve('./f.wasm')))",
    ),
    (
        "imported.mjs",
        "import * as exports from './f.wasm'
         export const ready = { instance: { exports } }",
    ),
    (
        "worker.js",
        "const request = globalThis.WorkerGlobalScope && new XMLHttpRequest()
         request.open('GET', new URL('.', self.location.href).href + 'worker.wasm', false)
         request.responseType = 'arraybuffer'
         request.send()
         module.exports = { ready: WebAssembly.instantiate(request.response) }",
    ),
    (
        "page.js",
        "exports.ready = WebAssembly.instantiateStreaming(fetch('page.wasm'))",
    ),
];

/// Writes each glue into a folder below `root`, with a module of its own. Returns a function that
/// imports all of them from `prefix`.
fn write_glue(user: &CommandLine, root: &str, prefix: &str) -> String {
    let mut imports = Vec::new();
    let mut names = Vec::new();
    for (factor, (file, code)) in (1..).zip(GLUE) {
        let (name, _) = file.split_once('.').unwrap();
        let stem = if code.contains("f.wasm") { "f" } else { name };
        write(user, &format!("{root}/{name}/{file}"), code);
        write(user, &format!("{root}/{name}/{stem}.wasm"), module(factor));
        imports.push(format!(
            "import {{ ready as {name} }} from '{prefix}{name}/{file}'"
        ));
        names.push(name);
    }
    format!(
        "{}\nexport const mapValue = async (n) =>
            (await Promise.all([{}])).map(({{ instance }}) => instance.exports.f(n))",
        imports.join("\n"),
        names.join(", ")
    )
}

#[test]
fn each_package_of_a_bundle_finds_its_own_module() {
    let user = CommandLine::default();
    let script = write_glue(&user, "node_modules", "");
    let (result, said) = run(&user, "src/own.js", &script);
    assert_eq!(result, "[1,2,3,4,5,6,7]\n", "{said}");
    assert!(said.contains("node_modules/web/f.wasm ("), "{said}");
}

/// `--common` sends the script as it is, as the form does.
#[test]
fn a_script_imports_from_the_files_of_its_job() {
    let user = CommandLine::default();
    let run = |script: &str| {
        user.file("own.js", script);
        with_tools(
            &user,
            "program run javascript --common own.js --files pkg --range 1..2",
        )
    };
    let script = write_glue(&user, "pkg", "./pkg/");
    assert_eq!(run(&script).unwrap(), "[1,2,3,4,5,6,7]\n");

    user.file("pkg/a.js", "exports.a = 1; exports.b = require('./b').b");
    user.file(
        "pkg/b.js",
        "exports.b = require('./a.js').a + require('./c.mjs').c",
    );
    user.file(
        "pkg/c.mjs",
        "import c from './c.json' with { type: 'json' }; export { c }",
    );
    user.file("pkg/c.json", "10");
    assert_eq!(run("() => require('./pkg/a').b").unwrap(), "11\n");

    // A module is checked like the script itself.
    user.file("pkg/a.js", "export default () => (1).toLocaleString('de')");
    let said = run("export { default as map } from './pkg/a.js'").unwrap_err();
    assert!(
        said.contains("use toFixed()") && said.contains("/pkg/a.js:1"),
        "{said}"
    );
}

#[test]
fn an_imported_module_shares_its_glue_with_the_bundle() {
    let user = CommandLine::default();
    let text = r#"(module (import "./glue.js" "get" (func $get (result i32)))
        (func (export "f") (result i32) (call $get)))"#;
    write(
        &user,
        "node_modules/a/f.wasm",
        wat::parse_str(text).unwrap(),
    );
    let glue = "import { two } from './two.js'
        let kept; export const set = (n) => { kept = n }, get = () => kept * two";
    user.file("node_modules/a/glue.js", glue);
    user.file("node_modules/a/two.js", "export const two = 2");
    let index = "export { f } from './f.wasm'; export { set } from './glue.js'";
    user.file("node_modules/a/index.js", index);

    let script = "import { f, set } from 'a'\nexport const mapValue = (n) => (set(n + 20), f())";
    let (result, said) = run(&user, "own.js", script);
    assert_eq!(result, "42\n", "{said}");
}

#[test]
fn only_webassembly_and_the_files_that_a_package_names_are_sent() {
    let user = CommandLine::default();
    let package = "const { join } = require('path'), fs = require('fs')
        exports.word = fs.readFileSync(join(__dirname, '..', 'data', 'word.txt'), 'utf8')
        exports.others = ['../../../notes.txt', '../../../other.wasm', 'link.txt', '.hidden.txt']";
    write(&user, "node_modules/a/lib/index.js", package);
    write(&user, "node_modules/a/data/word.txt", "fig");
    for name in ["data/unused.txt", "lib/.hidden.txt"] {
        user.file(&format!("node_modules/a/{name}"), "unused");
    }
    let notes = user.file("notes.txt", "private");
    #[cfg(unix)]
    std::os::unix::fs::symlink(&notes, user.home().join("node_modules/a/lib/link.txt")).unwrap();
    user.file("false.wasm", fs::read(notes).unwrap());
    user.file("other.wasm", module(1));
    user.file("own.wasm", module(1));

    let script = "import { word } from 'a/lib'\nimport fs from 'fs'
        export const names = ['own.wasm', 'false.wasm', 'notes.txt']
        const below = (path) => path.includes('.') ? [path] :
            fs.readdirSync(path).flatMap((name) => below(`${path}/${name}`))
        export const map = () => [word, ...fs.readdirSync('/').filter((n) => n.includes('.')), ...below('node_modules')]";
    let (result, said) = run(&user, "own.js", script);
    assert_eq!(
        result, "fig\nown.wasm\nnode_modules/a/data/word.txt\n",
        "{said}"
    );
}

#[cfg(unix)]
#[test]
fn tasks_do_not_learn_where_linked_packages_lie() {
    let user = CommandLine::default();
    let package = "exports.word = require('fs').readFileSync(__dirname + '/word.txt', 'utf8')";
    write(&user, "home/ann/node_modules/a/index.js", package);
    user.file("home/ann/node_modules/a/word.txt", "fig");
    fs::create_dir(user.home().join("work")).unwrap();
    let link = user.home().join("work/node_modules");
    std::os::unix::fs::symlink("../home/ann/node_modules", link).unwrap();

    let script = "import { word } from 'a'\nimport fs from 'fs'
        export const map = () => [word, /[h]ome/.test(fs.readFileSync('common') + fs.readdirSync('/'))]";
    let (result, said) = run(&user, "work/own.js", script);
    assert_eq!(result, "fig\nfalse\n", "{said}");
}

#[test]
fn an_installed_package_replaces_a_module_of_node() {
    let user = CommandLine::default();
    let script = "import a from 'zlib'\nimport b from 'node:zlib'\nimport path from 'path'
        export const map = () => path.join(a, b)";
    let (_, said) = run(&user, "own.js", script);
    assert!(
        said.contains("npm install zlib@npm:browserify-zlib"),
        "{said}"
    );

    write(&user, "node_modules/zlib/index.js", "module.exports = 'z'");
    assert_eq!(run(&user, "own.js", script).0, "z/z\n");
    let path = "exports.join = (a, b) => `${a}+${b}`";
    write(&user, "node_modules/path/index.js", path);
    assert_eq!(run(&user, "own.js", script).0, "z+z\n");
}
