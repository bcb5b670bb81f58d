// The namespace `WebAssembly` (https://webassembly.github.io/spec/js-api/), on the functions of
// `host.rs`. Modules, memories, tables and globals are objects of Rust, which get their prototypes
// here.
"use strict";
(function (host, mayLoad) {
  // A script may have declared the names of other globals for itself.
  const { Object, Error, TypeError, RangeError, Math, Symbol } = globalThis;
  const { ArrayBuffer, Uint8Array } = globalThis;

  const NO_LOADING = "this run may not load WebAssembly: that needs a job with the arg load-code=true";
  const NO_THREADS =
    "a shared memory needs threads, which Manyhands does not support: " +
    "use a build of the package without this feature";
  const MAX_PAGES = 65536;

  const hidden = (value) => ({ value, writable: true, configurable: true });
  const isObject = (value) => Object(value) === value;

  // Like the language's own errors, these can be called without `new`.
  const errorClass = (name) => {
    const constructor = function (...args) {
      return globalThis.Reflect.construct(Error, args, new.target ?? constructor);
    };
    constructor.prototype = Object.create(Error.prototype, {
      constructor: hidden(constructor),
      name: hidden(name),
      message: hidden(""),
    });

    Object.defineProperty(constructor, "name", { value: name });
    return Object.setPrototypeOf(constructor, Error);
  };
  const errors = {
    CompileError: errorClass("CompileError"),
    LinkError: errorClass("LinkError"),
    RuntimeError: errorClass("RuntimeError"),
  };
  const realm = host.newRealm(errors);

  const bytesOf = (source) => {
    if (ArrayBuffer.isView(source)) {
      return new Uint8Array(source.buffer, source.byteOffset, source.byteLength);
    }
    if (source instanceof ArrayBuffer) return new Uint8Array(source);
    throw new TypeError("a WebAssembly module must be given as an ArrayBuffer or a typed array");
  };

  // `[EnforceRange] unsigned long` of Web IDL.
  const unsigned = (value, name) => {
    const number = Math.trunc(+value);
    if (number >= 0 && number < 2 ** 32) return number >>> 0;
    throw new TypeError(`${name} must be a number from 0 to 4294967295`);
  };

  const limitsOf = ({ initial, maximum, address }) => {
    if (address !== undefined && `${address}` !== "i32") {
      throw new TypeError("Manyhands does not support 64-bit memories and tables");
    }

    const least = unsigned(initial, "initial");
    const most = maximum === undefined ? undefined : unsigned(maximum, "maximum");
    if (most < least) throw new RangeError("maximum must not be less than initial");
    return [least, most];
  };

  class Module {
    constructor(source) {
      const bytes = bytesOf(source);
      if (!mayLoad) throw new errors.CompileError(NO_LOADING);
      return Object.setPrototypeOf(host.compile(realm, bytes), new.target.prototype);
    }

    static imports(module) {
      return host.imports(module).map(([module, name, kind]) => ({ module, name, kind }));
    }

    static exports(module) {
      return host.exports(module).map(([name, kind]) => ({ name, kind }));
    }

    static customSections(module, name) {
      if (name === undefined) throw new TypeError("the name of the sections is missing");
      return host.customSections(module, `${name}`);
    }
  }

  class Memory {
    constructor(descriptor) {
      if (descriptor.shared) throw new TypeError(NO_THREADS);
      const [least, most] = limitsOf(descriptor);
      if ((most ?? least) > MAX_PAGES) throw new RangeError(`a memory has at most ${MAX_PAGES} pages`);
      return Object.setPrototypeOf(host.newMemory(realm, least, most), new.target.prototype);
    }

    get buffer() {
      return host.buffer(this);
    }

    grow(pages) {
      return host.growMemory(this, unsigned(pages, "the number of pages"));
    }
  }

  // A value that is left out differs from `undefined`.
  class Table {
    constructor(descriptor, ...value) {
      const table = host.newTable(realm, `${descriptor.element}`, ...limitsOf(descriptor), ...value);
      return Object.setPrototypeOf(table, new.target.prototype);
    }

    get length() {
      return host.tableLength(this);
    }

    get(index) {
      return host.getElement(this, unsigned(index, "the index"));
    }

    set(index, ...value) {
      host.setElement(this, unsigned(index, "the index"), ...value);
    }

    grow(length, ...value) {
      return host.growTable(this, unsigned(length, "the length"), ...value);
    }
  }

  class Global {
    constructor(descriptor, value = undefined) {
      const global = host.newGlobal(realm, `${descriptor.value}`, !!descriptor.mutable, value);
      return Object.setPrototypeOf(global, new.target.prototype);
    }

    get value() {
      return host.getGlobal(this);
    }

    set value(value) {
      host.setGlobal(this, value);
    }

    valueOf() {
      return host.getGlobal(this);
    }
  }

  const CLASSES = { memory: Memory, table: Table, global: Global };

  const readImports = (module, imports) => {
    if (imports !== undefined && !isObject(imports)) {
      throw new TypeError("the imports must be an object");
    }

    return host.imports(module).map(([from, name]) => {
      const namespace = imports?.[from];
      if (!isObject(namespace)) throw new TypeError(`the imports have no object "${from}"`);
      return namespace[name];
    });
  };

  class Instance {
    #exports = Object.create(null);

    constructor(module, imports = undefined) {
      const values = host.instantiate(realm, module, readImports(module, imports));
      for (const [at, [name, kind]] of host.exports(module).entries()) {
        const value = values[at];
        if (!Object.getPrototypeOf(value)) Object.setPrototypeOf(value, CLASSES[kind].prototype);
        this.#exports[name] = value;
      }
      Object.freeze(this.#exports);
    }

    get exports() {
      return this.#exports;
    }
  }

  const compile = async (source) => new Module(source);

  // The start function must not run before this has returned its promise.
  const instantiate = async (source, imports = undefined) => {
    if (source instanceof Module) return new Instance(await source, imports);
    const module = await compile(source);
    return { module, instance: new Instance(module, imports) };
  };

  const compileStreaming = async (source) => {
    const response = await source;
    if (typeof response?.arrayBuffer !== "function") {
      throw new TypeError("streaming needs a Response, or a promise of one");
    }
    if (response.ok === false) throw new TypeError(`the response has the status ${response.status}`);

    return compile(await response.arrayBuffer());
  };

  const instantiateStreaming = async (source, imports = undefined) => {
    const module = await compileStreaming(source);
    return { module, instance: new Instance(module, imports) };
  };

  const validate = (source) => host.isValid(bytesOf(source)) && mayLoad;

  const namespace = { compile, validate, instantiate, compileStreaming, instantiateStreaming };
  const tag = (object, value) =>
    Object.defineProperty(object, Symbol.toStringTag, { value, configurable: true });
  for (const constructor of [Module, Instance, Memory, Table, Global]) {
    tag(constructor.prototype, `WebAssembly.${constructor.name}`);
    Object.defineProperty(namespace, constructor.name, hidden(constructor));
  }
  for (const [name, constructor] of Object.entries(errors)) {
    Object.defineProperty(namespace, name, hidden(constructor));
  }
  return tag(namespace, "WebAssembly");
})
