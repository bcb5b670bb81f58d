// `require("fs")`: the functions of node that read and write whole files. Its arguments come from
// `files.rs`.
"use strict";
(function ({ readBytes, readText, write, list, makeFolder, exists, decode }) {
  // A call takes at most 65,535 values.
  const STEP = 8192;
  const latin1 = ({ buffer, byteOffset, byteLength }) => {
    const bytes = new Uint8Array(buffer, byteOffset, byteLength);
    const parts = [];
    for (let at = 0; at < byteLength; at += STEP) {
      parts.push(String.fromCharCode.apply(null, bytes.subarray(at, at + STEP)));
    }
    return parts.join("");
  };

  const refuse = (what) => {
    throw new Error(`${what} is not available in functions`);
  };
  const optionsOf = (given) => (typeof given === "string" ? { encoding: given } : (given ?? {}));
  const isLatin1 = (encoding) => {
    if (!encoding || /^utf-?8$/i.test(encoding)) return false;
    return /^(latin1|binary|ascii)$/i.test(encoding) || refuse(`the encoding ${encoding}`);
  };
  const named = (path) => (typeof path === "string" ? path : refuse("a path that is no text"));

  // In place of node's Buffer, so that `JSON.parse(readFileSync(path))` works.
  class Bytes extends Uint8Array {
    toString(encoding, start, end) {
      const text = latin1(this.subarray(start, end));
      return isLatin1(encoding) ? text : decode(text);
    }
  }

  const writer = (usualFlag) => (path, data, options) => {
    const { encoding, flag = usualFlag } = optionsOf(options);
    if (!/^[wa]\+?$/.test(flag)) refuse(`the flag ${flag}`);
    const isText = typeof data === "string";
    if (!isText && !ArrayBuffer.isView(data)) {
      throw new TypeError("the data of a file must be a text or a typed array");
    }
    const text = isText ? data.toWellFormed() : latin1(data);
    write(named(path), text, !isText || isLatin1(encoding), flag.startsWith("a"));
  };

  const fs = {
    readFileSync(path, options) {
      const { encoding } = optionsOf(options);
      if (encoding && !isLatin1(encoding)) return readText(named(path));
      const bytes = new Bytes(readBytes(named(path)).buffer);
      return encoding ? latin1(bytes) : bytes;
    },
    writeFileSync: writer("w"),
    appendFileSync: writer("a"),
    existsSync: (path) => typeof path === "string" && exists(path),
    mkdirSync: (path) => makeFolder(named(path)),
    readdirSync(path, options) {
      for (const name of ["recursive", "withFileTypes"]) {
        if (options?.[name]) refuse(`the option ${name}`);
      }
      return list(named(path));
    },
  };

  // The message is that of the engine for an `import`, so that both get the same advice.
  globalThis.require = (name) => {
    if (name === "fs" || name === "node:fs") return fs;
    throw new Error(`could not load module '${name}'`);
  };
})
