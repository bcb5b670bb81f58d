// `structuredClone` as https://html.spec.whatwg.org/multipage/structured-data.html describes it.
"use strict";
(function ({ builtIns: { Map, Set, Date, RegExp, DataView, Promise, DOMException } }) {
  const ERRORS = { EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError };
  const WRAPPERS = [Boolean, Number, String, BigInt];
  const UNCLONEABLE = [Promise, WeakMap, WeakSet, Symbol, Iterator];
  const OPAQUE_TAGS = /^(URL|URLSearchParams|Response|AsyncGenerator|WebAssembly\..*)$/;

  const refuse = (what) => {
    throw new DOMException(`${what} could not be cloned`, "DataCloneError");
  };

  // Unlike an assignment, this calls no setter, such as that of `__proto__`.
  const define = (object, key, value, enumerable) =>
    Object.defineProperty(object, key, { value, enumerable, writable: true, configurable: true });

  const cloneError = (error) => {
    if (error instanceof DOMException) return new DOMException(error.message, error.name);
    const copy = new (Object.hasOwn(ERRORS, error.name) ? ERRORS[error.name] : Error)();
    if (Object.hasOwn(error, "message")) define(copy, "message", `${error.message}`, false);
    return define(copy, "stack", error.stack, false);
  };

  const cloneBuffer = (buffer) => {
    if (buffer.detached) refuse("a detached ArrayBuffer");
    const options = buffer.resizable ? { maxByteLength: buffer.maxByteLength } : undefined;

    const copy = new ArrayBuffer(buffer.byteLength, options);
    new Uint8Array(copy).set(new Uint8Array(buffer));
    return copy;
  };

  // The copy of an object that has no other objects in it, except for its buffer.
  const cloneLeaf = (value, clone) => {
    if (value instanceof Date) return new Date(value.getTime());
    if (value instanceof RegExp) return new RegExp(value.source, value.flags);
    if (value instanceof ArrayBuffer) return cloneBuffer(value);
    if (value instanceof SharedArrayBuffer) return value;
    if (value instanceof DataView) {
      return new DataView(clone(value.buffer), value.byteOffset, value.byteLength);
    }
    if (ArrayBuffer.isView(value)) {
      const Type = globalThis[value[Symbol.toStringTag]];
      return new Type(clone(value.buffer), value.byteOffset, value.length);
    }
    if (WRAPPERS.some((Type) => value instanceof Type)) return Object(value.valueOf());

    const tag = value[Symbol.toStringTag];
    if (tag === "WebAssembly.Module") return value;
    if (UNCLONEABLE.some((Type) => value instanceof Type) || OPAQUE_TAGS.test(tag)) refuse(tag);
    return undefined;
  };

  function structuredClone(root, options) {
    const transferred = [...(options?.transfer ?? [])];
    if (!transferred.every((item) => item instanceof ArrayBuffer)) refuse("the transfer list");

    const copies = new Map();
    const keep = (value, copy) => {
      copies.set(value, copy);
      return copy;
    };
    const cloneFields = (value, copy) => {
      for (const key of Object.keys(value)) {
        if (key in copy) define(copy, key, clone(value[key]), true);
        else copy[key] = clone(value[key]);
      }
      return copy;
    };
    const clone = (value) => {
      if (typeof value === "function" || typeof value === "symbol") refuse(`a ${typeof value}`);
      if (typeof value !== "object" || value === null) return value;
      if (copies.has(value)) return copies.get(value);

      if (Array.isArray(value)) {
        const copy = cloneFields(value, keep(value, []));
        copy.length = value.length;
        return copy;
      }
      if (value.constructor === Object) return cloneFields(value, keep(value, {}));

      if (value instanceof Map) {
        const copy = keep(value, new Map());
        for (const [key, item] of [...value]) copy.set(clone(key), clone(item));
        return copy;
      }
      if (value instanceof Set) {
        const copy = keep(value, new Set());
        for (const item of [...value]) copy.add(clone(item));
        return copy;
      }
      if (value instanceof Error) {
        const copy = keep(value, cloneError(value));
        if (Object.hasOwn(value, "cause")) define(copy, "cause", clone(value.cause), false);
        return copy;
      }

      const leaf = cloneLeaf(value, clone);
      return leaf ? keep(value, leaf) : cloneFields(value, keep(value, {}));
    };

    const result = clone(root);
    for (const buffer of transferred) buffer.transfer(0);
    return result;
  }

  return { structuredClone };
})
