// Refuses typical mistakes that would give a wrong result without an error. Nothing in this file
// changes a result.
"use strict";
(function ({ source, warn }) {
  // A script may declare these names for itself.
  const { Map, Set, Proxy } = globalThis;

  // What `findFunctions` of the prelude has found. Undefined while the script loads.
  let script;

  // The script may catch this error and go on with a wrong value. So it is thrown again later.
  let refusal;
  const refuse = (problem) => {
    throw (refusal ??= new Error(problem));
  };

  // What the script has last looked for in vain (`globals/missing.js`).
  let lastLack;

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

  const SPREAD = "a call takes at most 65,535 values: use values.reduce((a, b) => Math.max(a, b))";
  // `max` or `min`, if reduce has passed it many values. Only a result gets that warning.
  let spreadInto;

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

  // Libraries and the engine ask any object for these.
  const PROBED = ["then", "toJSON", "length"];
  // Whether the script says what to do without this column, as in `row.note ?? ""`.
  const optional = new Map();
  const isOptional = (name) => {
    const hasFallback = (rest) => /^(["'`]\])?\s*(\?[?.]|\|\||[=!]==?\s*undefined)/.test(rest);
    if (!optional.has(name)) optional.set(name, source.split(name).slice(1).some(hasFallback));
    return optional.get(name);
  };

  // Comments, strings and the keys of objects.
  const NO_VARIABLES = /\/\/.*|\/\*[^]*?\*\/|"(\\.|[^"\n])*"|'(\\.|[^'\n])*'|[{,]\s*[\w$]+\s*:/g;
  const PARAMETERS = /^[^)=]*|(\([^()]*\)|[\w$]+)\s*=>|\b(function|catch)\b[^(]*\([^)]*/g;
  const DECLARATIONS = /\b(let|const|var)\s+([\w$]+|[[{][^=;)]*?[\]}])/g;
  // Variables that a function sets itself, and the caches that it fills.
  const STORES = /[\w$]+(\.set\(|(\[[^\]]*\])?\s*(\?\?|\|\|)?=(?![=>]))/g;

  // The names that a function reads and does not define.
  const outerNames = (run) => {
    // Of a template, only what is in `${…}` is code.
    const placeholders = (template) => `${template.match(/\$\{[^}]*/g) ?? ""}`;
    const code = `${run}`.replace(/`[^`]*`/g, placeholders).replace(NO_VARIABLES, " ");
    const own = [PARAMETERS, DECLARATIONS, STORES].map((pattern) => code.match(pattern));
    const words = (text) => new Set(text.match(/(?<![\w$]|[^.]\.)[a-zA-Z_$][\w$]*/g));
    return words(code).difference(words(`${own} arguments this globalThis`));
  };

  return {
    refuse,

    noteLack: (lack) => void (lastLack = lack),

    throwRefusal() {
      if (refusal) throw refusal;
    },

    setScript: (found) => void (script = found),

    // What to do about an error of the engine.
    advice(message) {
      if (lastLack && /not a (function|constructor)|of undefined/.test(message)) {
        return `; ${lastLack}`;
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
        if (typeof name === "string" && !(name in object) && !PROBED.includes(name)) {
          const problem = `the table has no column "${name}"; it has: ${known}`;
          if (!isOptional(name)) throw new Error(problem);
          warn(problem);
        }
        return Reflect.get(object, name, row);
      };
      return new Proxy({}, { get });
    },

    beforeMap(isTable) {
      if (isTable && !script.getsRows && (script.read("mapRow") || script.read("mapRows"))) {
        warn(`${script.name} is called instead of mapRow or mapRows, and the input is cut as csv`);
      }
      if (!script.reduce) return;
      for (const name of outerNames(script.reduce)) {
        // Without a declaration, each stage fails or has its own variable.
        const isMissing = Object.getOwnPropertyDescriptor(globalThis, name)?.get;
        if (!isMissing && script.read(`${name}, true`)) shared.set(name, stateOf(name));
      }
    },

    afterMap() {
      for (const [name, before] of shared) {
        if (stateOf(name) !== before) {
          throw (
            `${script.name} changes the variable ${name}, but reduce runs elsewhere and sees its ` +
            `first value: return the values, and add them up in ${reduceCall()}`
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
        throw "reduce is called once, with all lines: write reduce(lines), not reduce(a, b)";
      }
      // A trial has fewer lines than its job, so this warns long before the limit.
      if (!script.getsAll && /Math\.m(ax|in)(\(\s*\.\.|\.apply)/.test(script.reduce)) {
        for (const name of ["max", "min"]) {
          watch(Math, name, (_, args) => {
            if (args.length >= 100) spreadInto = name;
          });
        }
      }
    },

    afterReduce(isEmpty) {
      if (spreadInto) warn(`Math.${spreadInto}(...values) fails on long inputs; ${SPREAD}`);
      if (isEmpty) checkReturn(script.getsValues ? "reduceValues" : "reduce", script.reduce);
    },

    // For lines that have text beside a number. `given` and `returned` are the first ones.
    findJoinedNumbers(given, returned) {
      const numbers = (line) => line.match(/(?<![\d.:/-])-?\d[\d.-]*(?![\d.:/-])/g) ?? [];
      const terms = given.flatMap((line) => numbers(line).slice(-1));
      const known = given.join("\n");
      const all = terms.join("");
      if (given.every((line) => Number.isFinite(+line))) return;
      // A script that calls `join`, or begins with an empty text, wants to join its lines.
      if (/\.(join|concat)\(|[,=]\s*(""|'')\s*[);]/.test(script.reduce)) return;
      // All terms in a row, or the 0 with which a sum began and at least two terms.
      const isJoined = (sum) =>
        (terms.length > 1 && (all.length < 20 ? sum === all : sum.startsWith(all.slice(0, 20)))) ||
        terms.slice(1).some((term) => sum.startsWith(`0${terms[0]}${term}`));
      if (returned.flatMap(numbers).some((sum) => isJoined(sum) && !known.includes(sum))) {
        throw 'reduce gets text, and "1" + "2" is "12": use mapValue and reduceValues instead';
      }
    },
  };
})
