// The modules of Node.js. Functions have those with which packages load their files. For others,
// the error names a replacement from npm, which the command line bundles under Node's name.
"use strict";
(function ({ part }) {
  // The arguments of `npm install`, with all further modules that the replacement needs.
  const STREAM = "stream@npm:stream-browserify events buffer";
  const REPLACEMENTS = {
    __proto__: null,
    assert: "assert",
    buffer: "buffer",
    crypto: `crypto@npm:crypto-browserify ${STREAM}`,
    events: "events",
    os: "os@npm:os-browserify",
    punycode: "punycode",
    querystring: "querystring@npm:querystring-es3",
    stream: STREAM,
    string_decoder: "string_decoder",
    url: "url",
    util: "util",
    zlib: `zlib@npm:browserify-zlib assert util ${STREAM}`,
  };
  const replacementOf = (name) =>
    REPLACEMENTS[name] &&
    `for a replacement that the command line bundles, run \`npm install ${REPLACEMENTS[name]}\``;

  const pick = (partName, names) =>
    Object.fromEntries(names.split(" ").map((name) => [name, part(partName)[name]]));

  const MODULES = {
    __proto__: null,
    buffer: () => pick("bytes", "Buffer"),
    fs: () => ({ ...part("files").fs }),
    "fs/promises": () => ({ ...part("files").fs.promises }),
    module: () => pick("modules", "createRequire"),
    path: () => ({ ...part("path") }),
    perf_hooks: () => pick("timers", "performance"),
    process: () => part("process").process,
    url: () => ({ ...part("url") }),
    util: () => pick("bytes", "TextEncoder TextDecoder"),
  };
  const loaded = {};

  return {
    has: (name) => name in MODULES,

    load: (name) =>
      (loaded[name] ??= part("missing").incomplete(name, MODULES[name](), replacementOf(name))),

    // What to do about a module that does not exist.
    adviceFor(name) {
      if (name in REPLACEMENTS) {
        return `functions lack this module of Node.js; ${replacementOf(name)}`;
      }
      return (
        `of the modules of Node.js, functions have parts of ${Object.keys(MODULES).join(", ")}. ` +
        "Packages are bundled only by the command line; in the browser, add a package's prebuilt " +
        'file to the job, and import it as "./NAME.js"'
      );
    },
  };
})
