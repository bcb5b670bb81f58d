// Global names that packages expect. The part that has a name is loaded when a script first reads
// it, so other scripts lose no time. The arguments come from `globals.rs`.
"use strict";
(function (host, hints, clock, loadPart) {
  // By the time a part is loaded, the script may have declared these names for itself.
  const builtIns = { Map, Set, Promise, Proxy, RegExp, Date, DataView, Uint8Array, DOMException };

  const parts = {};
  const part = (name) => (parts[name] ??= loadPart(name, shared) ?? {});

  const setGlobal = (name, value) => {
    Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
    return value;
  };
  const defineLazily = (partName, names) => {
    for (const name of names.split(" ")) {
      if (Object.getOwnPropertyDescriptor(globalThis, name)?.writable) continue;
      Object.defineProperty(globalThis, name, {
        configurable: true,
        get: () => setGlobal(name, part(partName)[name]),
        set: (value) => setGlobal(name, value),
      });
    }
  };

  // Adds what only certain code should get. Called for the script, and for each of its modules.
  const prepareFor = (source) => {
    const has = (text) => source.includes(text);
    if (has("localeCompare") || has("toLocale")) part("locale");
    if (has("WebAssembly")) {
      defineLazily("worker", "WorkerGlobalScope importScripts location XMLHttpRequest ImageData");
    }

    const lacking = "Blob Intl DOMParser XMLHttpRequest document localStorage RegExp".split(" ");
    if (lacking.some(has)) part("missing").guardMissing(source);
  };
  const shared = { host, hints, clock, builtIns, part, prepareFor };

  // The engine's own would tell the real time.
  delete globalThis.performance;
  setGlobal("global", globalThis);
  setGlobal("self", globalThis);
  defineLazily("bytes", "Buffer TextEncoder TextDecoder");
  defineLazily("clone", "structuredClone");
  defineLazily("crypto", "crypto");
  defineLazily("fetch", "fetch Response");
  defineLazily("modules", "manyhandsModule");
  defineLazily("process", "process");
  defineLazily("timers", "setTimeout setInterval setImmediate performance");
  defineLazily("timers", "clearTimeout clearInterval clearImmediate");
  defineLazily("url", "URL URLSearchParams");

  // A pasted library would take these as a sign of node, so it gets them only if the script needs
  // `fs`. A bundle of esbuild asks for `require` too, but only to pass its calls on.
  const { source } = host;
  const has = (text) => source.includes(text);
  const asksForNode = ["typeof require", "typeof __dirname", "typeof __filename"].some(has);
  if (!asksForNode || ['"fs"', "'fs'", "`fs`", "node:fs", "Dynamic require of"].some(has)) {
    defineLazily("modules", "require __dirname __filename");
  }
  prepareFor(source);
})
