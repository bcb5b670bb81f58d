// `import` and `require` for the files of the job. As in node, a file is an ES module, CommonJS,
// JSON or WebAssembly (https://nodejs.org/api/esm.html). `modules.rs` connects this to the engine.
"use strict";
(function ({ part, prepareFor, builtIns: { Map, Set } }, { evaluate, runModule }) {
  const paths = part("path");
  const node = part("node");
  const quoted = JSON.stringify;

  const ENDINGS = ["", ".js", ".json", "/index.js"];
  const isPath = (name) => /^(\.\.?(\/|$)|\/)/.test(name);

  // Where a name leads from this folder, whether or not there is a file.
  const locate = (folder, name) => {
    if (name.startsWith("file:")) return part("url").fileURLToPath(name);
    return paths.resolve(isPath(name) ? folder : "/node_modules", name);
  };

  // The path of a file, or `node:NAME`.
  const resolve = (folder, name) => {
    const plain = name.replace(/^node:/, "");
    if (node.has(plain)) return `node:${plain}`;

    const place = locate(folder, name);
    const found = ENDINGS.map((ending) => place + ending).find(part("files").isFile);
    if (found) return found;

    const advice = isPath(name)
      ? `the job has no file ${place.slice(1)}; add it with --files, or under More files`
      : node.adviceFor(plain);
    const error = new Error(`could not load module '${name}': ${advice}`);
    throw Object.assign(error, { code: "MODULE_NOT_FOUND" });
  };

  // An ES module that offers these fields of `value`, which is an expression.
  const exporting = (value, names) => {
    const line = (name, at) => `const v${at} = ${value}[${name}]; export { v${at} as ${name} };`;
    return Array.from(new Set(names), (name, at) => line(quoted(name), at)).join("\n");
  };

  // Names must be known before a module runs. So, as in node, they are taken from its text.
  const ASSIGNED = /\bexports(?:\.([\w$]+)\s*=|(?:\[|,\s*)["']([\w$]+)["'])/g;
  const LISTED = /\bmodule\.exports\s*=\s*\{([^}]*)/g;
  const exportedNames = (source) => [
    ...source.matchAll(ASSIGNED).map((match) => match[1] ?? match[2]),
    ...source.matchAll(LISTED).flatMap(([, list]) => list.match(/[\w$]+(?=\s*([,:(]|$))/g) ?? []),
  ];

  // A number stands for a global only if that cannot change.
  const unwrapped = (value) => {
    if (!(value instanceof WebAssembly.Global)) return value;
    try {
      value.value = value.value;
      return value;
    } catch {
      return value.value;
    }
  };

  const once = (compute) => {
    let result;
    return () => (result ??= [compute()])[0];
  };

  const createRecord = (filename) => {
    const dirname = paths.dirname(filename);
    const ending = paths.extname(filename);
    const itself = `globalThis.manyhandsModule(${quoted(filename)})`;
    const read = (encoding) => part("files").fs.readFileSync(filename, encoding);

    const require = (name) => manyhandsModule(resolve(dirname, name)).exportsForRequire();
    require.resolve = (name) => resolve(dirname, name);

    const fillMeta = (meta) => {
      const { pathToFileURL } = part("url");
      const resolveToUrl = (name) => pathToFileURL(locate(dirname, name)).href;
      const url = pathToFileURL(filename).href;
      return Object.assign(meta, { url, dirname, filename, resolve: resolveToUrl });
    };
    const meta = once(() => fillMeta({}));

    const source = once(() => {
      const text = read("utf8").replace(/^\ufeff/, "").replace(/^#!/, "//");
      if (ending !== ".json") prepareFor(text);
      return text;
    });

    // The function of a CommonJS module. Like node, this takes a file for one if it compiles so.
    const commonJs = once(() => {
      if (ending === ".mjs" || ending === ".wasm") return undefined;
      const parameters = "exports, require, module, __filename, __dirname";
      try {
        return evaluate(filename, `(function (${parameters}) { ${source()}\n})`);
      } catch (error) {
        if (error instanceof SyntaxError && ending !== ".cjs") return undefined;
        throw error;
      }
    });

    // Set before the module runs, so that a cycle of `require` ends.
    let module;
    const exportsForRequire = () => {
      if (module) return module.exports;
      if (filename.startsWith("node:")) return node.load(filename.slice("node:".length));

      if (ending === ".json") {
        module = { exports: JSON.parse(source()) };
      } else if (commonJs()) {
        module = { exports: {}, id: filename, filename, require };
        try {
          commonJs().call(module.exports, module.exports, require, module, filename, dirname);
        } catch (error) {
          module = undefined;
          throw error;
        }
      } else {
        module = { exports: runModule(`export * as all from ${quoted(filename)}`).all };
      }
      return module.exports;
    };

    // https://github.com/WebAssembly/esm-integration: its imports name other modules.
    const compiled = once(() => new WebAssembly.Module(read()));
    const instantiate = (imports) => {
      const { exports } = new WebAssembly.Instance(compiled(), imports);
      const entries = Object.entries(exports).map(([name, value]) => [name, unwrapped(value)]);
      return Object.fromEntries(entries);
    };
    const sourceForWasm = () => {
      const wanted = WebAssembly.Module.imports(compiled()).map((entry) => quoted(entry.module));
      const modules = [...new Set(wanted)];
      const names = WebAssembly.Module.exports(compiled()).map((entry) => entry.name);

      return [
        ...modules.map((name, at) => `import * as m${at} from ${name};`),
        `const all = ${itself}.instantiate({ ${modules.map((name, at) => `${name}: m${at}`)} });`,
        exporting("all", names),
      ].join("\n");
    };

    const sourceForImport = () => {
      if (ending === ".wasm") return sourceForWasm();

      let names = [];
      if (filename.startsWith("node:")) {
        names = Object.keys(exportsForRequire());
      } else if (ending !== ".json") {
        if (!commonJs()) return source();
        names = exportedNames(source()).filter((name) => name !== "default");
      }

      const all = `const all = ${itself}.exportsForRequire(); export default all;`;
      return `${all}\n${exporting("all?.", names)}`;
    };

    const resolveImport = (name, type) => {
      if (type !== undefined && !(type === "json" && name.endsWith(".json"))) {
        throw new TypeError(`'${name}' cannot be imported as ${type}: read it with fs or fetch`);
      }
      return resolve(dirname, name);
    };

    return {
      // A bundle of the command line has these four in place of the usual names.
      filename,
      dirname,
      require,
      get meta() {
        return meta();
      },
      exportsForRequire,
      instantiate,
      fillMeta,
      resolveImport,
      sourceForImport,
    };
  };

  const records = new Map();
  const manyhandsModule = (name) => {
    const filename = name.startsWith("node:") ? name : paths.resolve(name);
    if (!records.has(filename)) records.set(filename, createRecord(filename));
    return records.get(filename);
  };

  const script = manyhandsModule("function.js");
  return {
    manyhandsModule,
    createRequire: (place) => manyhandsModule(locate("/", `${place}`.replace(/\/$/, "/_"))).require,
    require: script.require,
    __dirname: script.dirname,
    __filename: script.filename,
  };
})
