// The module `fs`: the functions of node that read and write whole files. Its arguments come from
// `globals.js` and `files.rs`.
"use strict";
(function ({ part }, { readBytes, readText, write, list, makeFolder, exists, isFile }) {
  const { NodeBuffer, codec, bytesOf, utf8, latin1 } = part("bytes");

  const refuse = (what) => {
    throw new Error(`${what} is not available in functions`);
  };
  const optionsOf = (given) => (typeof given === "string" ? { encoding: given } : (given ?? {}));
  // Unlike node's, "ascii" keeps all bits of a file's bytes.
  const codecOf = (encoding) => (/^ascii$/i.test(encoding) ? latin1 : codec(encoding));
  const isUrl = (path) => typeof path?.href === "string";
  const named = (path) => {
    if (isUrl(path)) return part("url").fileURLToPath(path);
    return typeof path === "string" ? path : refuse("a path that is neither text nor a URL");
  };

  // Scripts may rely on `slice` making a copy, as that of a Uint8Array does.
  class Bytes extends NodeBuffer {
    slice(start, end) {
      return new Bytes(this.subarray(start, end));
    }
    toString(encoding, start, end) {
      return codecOf(encoding).decode(bytesOf(this).subarray(start, end));
    }
  }

  const writer = (usualFlag) => (path, data, options) => {
    const { encoding, flag = usualFlag } = optionsOf(options);
    if (!/^[wa]\+?$/.test(flag)) refuse(`the flag ${flag}`);
    const isText = typeof data === "string";
    if (!isText && !ArrayBuffer.isView(data)) {
      throw new TypeError("the data of a file must be a text or a typed array");
    }
    const isUtf8 = isText && codecOf(encoding) === utf8;
    const bytes = () => (isText ? codecOf(encoding).encode(data) : bytesOf(data));
    const text = isUtf8 ? data.toWellFormed() : latin1.decode(bytes());
    write(named(path), text, !isUtf8, flag.startsWith("a"));
  };

  const fs = {
    readFileSync(path, options) {
      const { encoding } = optionsOf(options);
      if (encoding && codecOf(encoding) === utf8) return readText(named(path));
      const bytes = new Bytes(readBytes(named(path)).buffer);
      return encoding ? bytes.toString(encoding) : bytes;
    },
    writeFileSync: writer("w"),
    appendFileSync: writer("a"),
    existsSync: (path) => (typeof path === "string" || isUrl(path)) && exists(named(path)),
    mkdirSync: (path) => makeFolder(named(path)),
    readdirSync(path, options) {
      for (const name of ["recursive", "withFileTypes"]) {
        if (options?.[name]) refuse(`the option ${name}`);
      }
      return list(named(path));
    },
  };

  fs.promises = { readFile: async (path, options) => fs.readFileSync(path, options) };
  fs.readFile = (path, ...more) => {
    const callback = more.pop();
    fs.promises.readFile(path, ...more).then((data) => callback(null, data), callback);
  };

  // The paths of all files below a folder, whose own path ends with a slash.
  const filesBelow = (folder) =>
    list(folder).flatMap((name) =>
      isFile(folder + name) ? [folder + name] : filesBelow(`${folder}${name}/`),
    );

  return { fs, isFile, filesBelow };
})
