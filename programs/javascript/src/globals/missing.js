// Explains what functions lack of browsers and of node, where a script could otherwise go on with a
// wrong value, or fail without a cause.
"use strict";
(function ({ host: { warn }, hints, clock, builtIns: { Set, RegExp, Proxy } }) {
  // Names that the script or one of its modules asks for before it uses them.
  const asked = new Set();
  const guards = new Set();

  // They stay undefined while the script loads, so that it can bring its own.
  const missing = (code, owner, prefix, name, advice) => {
    if (!code.includes(name) || asked.has(name)) return;

    if (code.includes(`typeof ${name}`) || code.includes(`globalThis.${name}?.`)) {
      asked.add(name);
      if (guards.has(Object.getOwnPropertyDescriptor(owner, name)?.get)) delete owner[name];
    } else if (!(name in owner)) {
      // While a library such as lodash loads, it looks for `root.document` and does without.
      const isProbed = owner === globalThis && code.includes(`.${name}`);
      const get = () => {
        const problem = `${prefix}${name} is not available in functions: ${advice}`;
        const hasLoaded = clock.loadedAt !== undefined;
        if (hasLoaded && !isProbed) hints.refuse(problem);
        if (hasLoaded || !isProbed) warn(problem);
      };
      const set = (value) => void Object.defineProperty(owner, name, { value, writable: true });

      Object.defineProperty(owner, name, { configurable: true, get, set });
      guards.add(get);
    }
  };

  // `globals.js` looks for the same names before it loads this part.
  const guardMissing = (code) => {
    for (const [names, advice] of [
      ["Blob", "use a Uint8Array"],
      ["Intl", "they know no languages and no time zones"],
      ["DOMParser", "use a package such as @xmldom/xmldom"],
      ["XMLHttpRequest document localStorage", "they see only their input and their files"],
    ]) {
      for (const name of names.split(" ")) missing(code, globalThis, "", name, advice);
    }

    if (!code.includes("RegExp")) return;
    const names = "$1 $2 $3 $4 $5 $6 $7 $8 $9 $& lastMatch lastParen leftContext rightContext";
    for (const name of names.split(" ")) missing(code, RegExp, "RegExp.", name, "use text.match()");
  };

  // Notes what the script looks for in vain in an object. It may do without, so nothing fails.
  const incomplete = (name, object, advice) => {
    const get = (prototype, key, receiver) => {
      if (typeof key === "string" && !(key in prototype) && !/^(__|then$|default$)/.test(key)) {
        const problem = `${name}.${key} is not available in functions`;
        hints.noteLack(advice ? `${problem}; ${advice}` : problem);
      }
      return Reflect.get(prototype, key, receiver);
    };
    return Object.setPrototypeOf(object, new Proxy({}, { get }));
  };

  return { guardMissing, incomplete };
})
