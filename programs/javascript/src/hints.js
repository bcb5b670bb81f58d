// Warns of what would give a wrong result without an error: missing parts of browsers,
// and typical mistakes. Nothing in this file changes a result.
"use strict";
(function ({ source, warn }) {
  // A script may declare these names for itself.
  const { Map, Set, RegExp, Proxy } = globalThis;

  // What `findFunctions` of the prelude has found. Undefined while the script loads.
  let script;

  // They stay undefined, so that a script can bring its own. It may also catch the error that
  // follows, and then only the warning shows it.
  const missing = (owner, prefix, name, advice) => {
    if (source.includes(name) && !(name in owner) && !source.includes(`typeof ${name}`)) {
      // While a library such as lodash loads, it looks for `root.setTimeout` and does without.
      const isProbed = owner === globalThis && source.includes(`.${name}`);
      const get = () => {
        if (script || !isProbed) warn(`${prefix}${name} is not available in functions: ${advice}`);
      };
      const set = (value) => void Object.defineProperty(owner, name, { value, writable: true });
      Object.defineProperty(owner, name, { configurable: true, get, set });
    }
  };
  const PASTE = "paste the code that you need into this file";
  const BUNDLE = `the command line bundles packages with --function; or ${PASTE}`;
  for (const [names, advice] of [
    ["URL URLSearchParams", "use a regular expression and decodeURIComponent()"],
    ["Blob", "use a Uint8Array"],
    ["structuredClone", "use JSON.parse(JSON.stringify(value))"],
    ["Intl", "they know no languages and no time zones"],
    ["require", BUNDLE],
    ["crypto DOMParser", PASTE],
    ["fetch XMLHttpRequest process document localStorage", "they see only their input"],
    ["setTimeout setInterval setImmediate", "they have no clock"],
  ]) {
    for (const name of names.split(" ")) missing(globalThis, "", name, advice);
  }
  if (source.includes("RegExp")) {
    const names = "$1 $2 $3 $4 $5 $6 $7 $8 $9 $& lastMatch lastParen leftContext rightContext";
    for (const name of names.split(" ")) missing(RegExp, "RegExp.", name, "use text.match()");
  }

  // Calls `check` with the receiver, the arguments and the result of each call of a method.
  const watch = (owner, name, check) => {
    if (!source.includes(name)) return;
    const method = owner[name];
    owner[name] = function (...args) {
      const result = method.apply(this, args);
      check(this, args, result);
      return result;
    };
  };
  const noLocale = (name) => warn(`${name}() knows no languages, options or time zones here`);
  if (source.includes("toLocale")) {
    for (const [type, kind] of [
      [Date, "String"],
      [Date, "DateString"],
      [Date, "TimeString"],
      [Number, "String"],
      [BigInt, "String"],
    ]) {
      watch(type.prototype, `toLocale${kind}`, () => noLocale(`toLocale${kind}`));
    }
    for (const name of ["toLocaleLowerCase", "toLocaleUpperCase"]) {
      watch(String.prototype, name, (_, args) => args.length > 0 && noLocale(name));
    }
  }
  // Such texts have the same order in English as their character codes.
  const PLAIN = /^(?:[a-z\d -]*\n[a-z\d -]*|[A-Z][a-z\d -]*\n[A-Z][a-z\d -]*)$/;
  let isPlain = true;
  watch(String.prototype, "localeCompare", (text, args) => {
    if (isPlain && (args.length > 1 || !PLAIN.test(`${text}\n${args[0]}`))) {
      isPlain = false;
      warn("localeCompare() compares character codes here: Z comes before a, and z before ä");
    }
  });

  const SPREAD = "a call takes at most 65,535 values: use values.reduce((a, b) => Math.max(a, b))";

  // Variables of the script that `reduce` uses, each with its state before the map stage.
  const shared = new Map();
  const stateOf = (name) => {
    const value = script.read(name);
    try {
      return JSON.stringify(value instanceof Map || value instanceof Set ? [...value] : value);
    } catch {
      return value;
    }
  };

  const reduceCall = () => (script.getsValues ? "reduceValues(values)" : "reduce(lines)");

  const checkReturn = (name, run) => {
    const text = `${run}`;
    if (text.endsWith("}") && !/\b(return|yield)\b/.test(text)) {
      warn(`${name} returns nothing: it has no return`);
    }
  };

  return {
    setScript: (found) => void (script = found),

    // A bundle of esbuild has its own words for a module that does not exist.
    reworded: (message) =>
      message.replace(/^Dynamic require of "(.*)" is not supported$/, "could not load module '$1'"),

    // What to do about an error of the engine.
    advice(message) {
      if (message.startsWith("could not load module")) {
        const others = "packages are bundled only by the command line";
        return `; of the modules of Node.js, only fs exists here, and ${others}`;
      }
      if (/^(module|exports) is not defined/.test(message)) {
        return "; a script that has `typeof module` gets none: write function map(line) instead";
      }
      return message.startsWith("too many arguments in function call") ? `; ${SPREAD}` : "";
    },

    // Rows inherit from this. So it is asked only for columns that the table does not have.
    rowPrototype(names) {
      const known = names.join(", ").slice(0, 300);
      const get = (object, name, row) => {
        if (typeof name === "string" && !(name in object) && name !== "toJSON" && name !== "then") {
          warn(`the table has no column "${name}"; it has: ${known}`);
        }
        return Reflect.get(object, name, row);
      };
      return new Proxy({}, { get });
    },

    beforeMap(isTable) {
      if (isTable && !script.getsRows && (script.read("mapRow") || script.read("mapRows"))) {
        warn(`${script.name} is called instead of mapRow or mapRows, and the input is cut as csv`);
      }
      for (const name of script.unused ?? []) {
        if (name === "reduceValues" && script.reduce) continue;
        warn(`${name} is not called, because the script has ${script.name}: rename that`);
      }
      if (!script.reduce) return;
      const text = `${script.reduce}`;
      const own = text.match(/^[^)=]*|\b(?:let|const|var)\s+(?:[\w$]+|[[{][^=;)]*?[\]}])/g);
      const words = (code) => new Set(code.match(/(?<![\w$]|[^.]\.)[a-zA-Z_$][\w$]*/g));
      for (const name of words(text).difference(words(`${own} arguments this globalThis`))) {
        // Without a declaration, each stage fails or has its own variable.
        const isMissing = Object.getOwnPropertyDescriptor(globalThis, name)?.get;
        if (!isMissing && script.read(`${name}, true`)) shared.set(name, stateOf(name));
      }
    },

    afterMap() {
      for (const [name, before] of shared) {
        if (stateOf(name) !== before) {
          warn(
            `${script.name} changes the variable ${name}, but reduce runs elsewhere and sees its ` +
              `first value: return the values, and add them up in ${reduceCall()}`,
          );
        }
      }
    },

    beforeReduce(isEmpty) {
      if (isEmpty && script.getsValues) {
        warn(`${script.name} returned no value at all: check its return and the names of fields`);
      } else if (isEmpty) checkReturn(script.name, script.map);
      if (script.reduce?.length > 1 && script.getsValues) {
        throw "reduceValues is called once, with all values: write reduceValues(values)";
      }
      if (script.reduce?.length > 1) {
        warn("reduce is called once, with all lines: write reduce(lines), not reduce(a, b)");
      }
      // A trial has fewer lines than its job, so this warns long before the limit.
      if (!script.getsAll && /Math\.m(ax|in)(\(\s*\.\.|\.apply)/.test(script.reduce)) {
        for (const name of ["max", "min"]) {
          watch(Math, name, (_, args) => {
            if (args.length >= 100) warn(`Math.${name}(...values) fails on long inputs; ${SPREAD}`);
          });
        }
      }
    },

    afterReduce(isEmpty) {
      if (isEmpty) checkReturn(script.getsValues ? "reduceValues" : "reduce", script.reduce);
    },

    // For lines that are more than a number each. `given` and `returned` are the first ones.
    findJoinedNumbers(given, returned) {
      const numbers = (line) => line.match(/(?<![\d.:/-])-?\d[\d.-]*(?![\d.:/-])/g) ?? [];
      const terms = given.flatMap((line) => numbers(line).slice(-1));
      const known = given.join("\n");
      const all = terms.join("");
      // All terms in a row, or the 0 with which a sum began and at least two terms.
      const isJoined = (sum) =>
        (terms.length > 1 && (all.length < 20 ? sum === all : sum.startsWith(all.slice(0, 20)))) ||
        terms.slice(1).some((term) => sum.startsWith(`0${terms[0]}${term}`));
      if (returned.flatMap(numbers).some((sum) => isJoined(sum) && !known.includes(sum))) {
        warn('reduce gets text, and "1" + "2" is "12": use mapValue and reduceValues instead');
      }
    },
  };
})
