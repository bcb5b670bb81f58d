// Runs before the script. It gives the script a console, and a clock and random numbers that are
// the same on every volunteer and do not depend on how the input is split. The program calls the
// functions that it returns. Its arguments come from `prelude.rs`, `hints.js` and `values.js`.
"use strict";
(function ({ source, note, warn, random, readNumber, runJobs, makeJson }, hints, values) {
  // A script may declare these names for itself.
  const { Map, Set, Promise, RegExp, Iterator, BigInt } = globalThis;

  // Names of the map function on text. The first one that a script has counts.
  const TEXT_NAMES = ["mapLines", "map", "mapRows", "mapRow"];

  // Without these two, results could depend on what the task did before: on its earlier calls, and
  // on when the engine collected garbage.
  const StandingClock = new Proxy(Date, {
    construct: (date, args, made) => Reflect.construct(date, args.length > 0 ? args : [0], made),
    apply: (date) => new date(0).toString(),
  });
  Date.now = () => 0;
  Date.prototype.constructor = StandingClock;
  globalThis.Date = StandingClock;
  Math.random = random;
  delete globalThis.performance;
  delete globalThis.WeakRef;
  delete globalThis.FinalizationRegistry;

  // `texts.map(number)` passes an index after the text.
  globalThis.number = (text, mark) =>
    Number.isFinite(text) ? text : readNumber(`${text}`, typeof mark === "string" ? mark : "");

  // CommonJS. A pasted library that asks whether `module` exists must define its global names.
  const module = { exports: {} };
  if (source.includes("exports") && !/typeof\W+(module|exports)\b/.test(source)) {
    Object.assign(globalThis, { module, exports: module.exports });
  }

  // Rejected promises without a handler, with their reasons. They end a script, as in node.
  const unhandled = new Map();

  // Also runs what nobody awaits. Later calls would run it, depending on the split.
  const finishJobs = () => {
    runJobs();
    if (unhandled.size > 0) throw unhandled.values().next().value;
  };

  // Nothing happens outside the script. So a promise is settled once all jobs have run, or never.
  const awaited = (value) => {
    if (!(value instanceof Promise)) return value;
    let result;
    value.then((settled) => void (result = [settled]));
    finishJobs();
    if (!result) throw "its promise waits for something that never happens";
    return result[0];
  };

  const isObject = (value) => typeof value === "object" && value !== null;

  // JSON for objects, as people know it from the lines of their input.
  const json = makeJson({ warn, awaited });

  const noteText = (value) => {
    if (value instanceof Error) {
      return `${value}\n${value.stack}`.trimEnd();
    }
    if (!isObject(value)) {
      return String(value);
    }
    try {
      // A note must not use up an iterator.
      const isList = (part) =>
        part instanceof Map || part instanceof Set || part?.BYTES_PER_ELEMENT > 0;
      const shown = (_, part) => (isList(part) ? Array.from(part) : part);
      return JSON.stringify(value, shown) ?? "";
    } catch {
      return String(value);
    }
  };
  const log = (...parts) => note(parts.map(noteText).join(" "));
  const assert = (holds, ...parts) => void (holds || log("Assertion failed:", ...parts));
  globalThis.console = { assert };
  for (const name of "log info debug warn error table dir trace group groupEnd".split(" ")) {
    console[name] = log;
  }

  // A value as one text that ends its last line. Nothing for null and undefined.
  const line = (value) => {
    if (value === null || value === undefined) {
      return "";
    }
    if (value instanceof Promise) {
      return line(awaited(value));
    }
    if (typeof value === "function") {
      warn("the result has a function instead of a value: call it with ()");
    }
    const text = typeof value === "object" ? json(value) : String(value);
    return text.endsWith("\n") ? text : `${text}\n`;
  };

  // A line for each item of an array, a set or anything else that can be looped over.
  const lines = (result) => {
    if (typeof result !== "object" || result === null) return line(result);
    if (result instanceof Promise) return lines(awaited(result));
    if (Symbol.asyncIterator in result) return lines(Array.fromAsync(result));
    return Symbol.iterator in result ? Array.from(result, line).join("") : line(result);
  };

  // The values that a generator yields. `undefined` for any other result.
  const yielded = (result) => {
    if (!isObject(result)) return undefined;
    if (result instanceof Iterator) return Array.from(result);
    return Symbol.asyncIterator in result ? awaited(Array.fromAsync(result)) : undefined;
  };

  const valueLines = (items) => {
    let text = "";
    for (const item of items) text += `${values.lineOf(awaited(item))}\n`;
    return text;
  };

  // What a function on values returns, as text. A line ends each value of a list. So the result of
  // `reduceValues` has no line end if it is a single value.
  const valueText = (returned, returnsList, end) => {
    const result = awaited(returned);
    if (result === undefined) return "";
    const items = returnsList && Array.isArray(result) ? result : yielded(result);
    return items ? valueLines(items) : values.lineOf(result) + end;
  };

  // A value of a sweep. `007` stays text. So does an integer that would lose digits, unless the
  // function gets values.
  const parameter = (text) => {
    if (/^(true|false)$/i.test(text)) return text.toLowerCase() === "true";
    const isNumber = /^(?![+-]?0\d)[\d.e+-]+$/i.test(text) && Number.isFinite(+text);
    if (isNumber && (/[.e]/i.test(text) || Number.isSafeInteger(+text))) return +text;
    return values && /^[+-]?[1-9]\d*$/.test(text) ? BigInt(text) : text;
  };

  return {
    ...hints,
    ...values,

    // The row for a point of a sweep.
    point(names, cells, quoted) {
      const value = (at) => (quoted[at] ? cells[at] : parameter(cells[at]));
      const row = Object.fromEntries(names.map((name, at) => [name, value(at)]));
      const prototypeFor = values?.strictRowPrototype ?? hints.rowPrototype;
      return Object.setPrototypeOf(row, prototypeFor(names));
    },

    trackRejection(promise, reason, isHandled) {
      if (isHandled) unhandled.delete(promise);
      else unhandled.set(promise, reason);
    },

    // The functions of a script that has run. `read` returns one of its variables. `last` is its
    // last expression, which counts as `map`, like a default export.
    findFunctions(read, last, exports = module.exports) {
      finishJobs();
      const callable = (value) => (typeof value === "function" ? value : undefined);
      const exported = (name) => callable(exports[name] ?? exports.default?.[name]);
      const isModule = exports !== module.exports;
      const own = (name) => callable(read(name));
      const offered = (name) => exported(name) ?? (isModule ? undefined : own(name));
      // A module may have a helper of this name, which takes more than the lines.
      const reduce = offered("reduce") ?? (own("reduce")?.length < 2 ? own("reduce") : undefined);
      const any = (name) => exported(name) ?? own(name);
      if (values) {
        if ((reduce || any("reduceValue")) && !any("reduceValues")) {
          const other = reduce ? "reduce" : "reduceValue";
          throw `beside mapValue or mapBatch, ${other} must be named reduceValues`;
        }
        const onText = TEXT_NAMES.find(any);
        if (onText) throw `the script has ${onText} and a function on values: rename one of them`;
        const name = any("mapBatch") ? "mapBatch" : "mapValue";
        const functions = { map: any(name), reduce: any("reduceValues") };
        const found = { name, read, getsRows: false, getsAll: name === "mapBatch", ...functions };
        hints.setScript({ ...found, getsValues: true });
        return found;
      }
      const unnamed = callable(exports.default ?? exports) ?? callable(last);
      const others = [reduce, ...TEXT_NAMES.slice(2).map(any)];
      const candidates = [offered, own].flatMap((find) =>
        TEXT_NAMES.map((name) => [name, find(name)]),
      );
      if (!others.includes(unnamed)) candidates.splice(2, 0, ["map", unnamed]);
      const [name, map] = candidates.find(([, run]) => run) ?? ["map"];
      if (!map && (any("mapValue") || any("mapBatch"))) {
        throw (
          "the script has a function on values, but its job was posted for text: rename what is " +
          "called map or mapRow in it, or post it with manyhands 0.6.0 or later"
        );
      }
      const [getsRows, getsAll] = [name.includes("Row"), name.endsWith("s")];
      const found = { name, map, reduce, read, getsRows, getsAll };
      hints.setScript({ ...found, unused: ["mapValue", "mapBatch", "reduceValues"].filter(any) });
      return found;
    },

    // Text of what a function of the script returns.
    call(run, input) {
      const text = lines(run(input));
      finishJobs();
      return text.toWellFormed();
    },

    // The same for a function on values.
    callWithValue(run, input, returnsList, isFinal) {
      const text = valueText(run(input), returnsList, isFinal ? "" : "\n");
      finishJobs();
      return text;
    },

    // Message of what was thrown, with the innermost place in the script.
    explain(thrown, script) {
      if (!(thrown instanceof Error)) {
        return noteText(thrown);
      }
      const frames = String(thrown.stack).split("\n");
      const place = frames.find((frame) => frame.includes(`${script}:`));
      const message = hints.reworded(String(thrown.message || thrown.name));
      return message + (place === undefined ? "" : `, ${place.trim()}`) + hints.advice(message);
    },
  };
})
