// Runs before the script. It gives the script a console, and random numbers that are the same on
// every volunteer. The program calls the functions that it returns. Its arguments come from
// `prelude.rs`, `hints.js`, `values.js` and `sample.js`.
"use strict";
(function (host, hints, values, sample) {
  const { source, note, warn, random, readNumber, runJobs, makeJson } = host;
  const { clock } = sample;

  // A script may declare these names for itself.
  const { Map, Set, Promise, RegExp, Iterator, BigInt } = globalThis;

  Math.random = random;
  // With these, results could depend on when the engine collected garbage.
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

  const finishJobs = () => {
    runJobs();
    hints.throwRefusal();
    if (unhandled.size > 0) throw unhandled.values().next().value;
  };

  const finishTimers = () => {
    clock.timers?.finish(finishJobs);
    clock.reset();
  };

  // Also runs what nobody awaits. Later calls would run it, depending on the split.
  const finishCall = () => {
    finishJobs();
    if (clock.needsReset) finishTimers();
  };

  // Nothing happens outside the script. So a promise is settled by its jobs and timers, or never.
  const awaited = (value) => {
    if (!(value instanceof Promise)) return value;
    let result;
    value.then((settled) => void (result = [settled]));
    finishJobs();
    while (!result && clock.timers?.fireNext()) finishJobs();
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
  let hasLogged = false;
  const log = (...parts) => {
    hasLogged = true;
    note(parts.map(noteText).join(" "));
  };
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

  // The values that a function gives for an input, or the lines if it is a function on text.
  const resultItems = (run, input, returnsList) => {
    const result = awaited(run(input));
    if (!values) return lines(result).split("\n").slice(0, -1);
    if (result === undefined) return [];
    const items = returnsList && Array.isArray(result) ? result : yielded(result);
    return items ? items.map(awaited) : [result];
  };

  const itemsOf = (run, input, returnsList) => {
    const items = resultItems(run, input, returnsList);
    if (clock.needsReset) finishTimers();
    return items;
  };

  if (!values) sample.gap = "";

  // Makes reading this column of a row an error. A new value can still be assigned.
  const guardColumn = (row, name) => {
    const get = () => {
      const remedy = "choose its type with --column-type NAME=TYPE";
      throw new Error(`the column "${name}" is ambiguous: ${remedy}`);
    };
    const set = (value) => void Object.defineProperty(row, name, { value, writable: true });
    Object.defineProperty(row, name, { get, set, enumerable: true, configurable: true });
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

    awaited,
    guardColumn,

    // The row for a point of a sweep. `marks` says which values are missing or ambiguous.
    point(names, cells, quoted, marks) {
      const value = (at) => (quoted[at] ? cells[at] : parameter(cells[at]));
      const entry = (name, at) => [name, marks[at] === "missing" ? null : value(at)];
      const row = Object.fromEntries(names.map(entry));
      for (const [at, mark] of marks.entries()) {
        if (mark === "ambiguous") guardColumn(row, names[at]);
      }
      const prototypeFor = values?.strictRowPrototype ?? hints.rowPrototype;
      return Object.setPrototypeOf(row, prototypeFor(names));
    },

    trackRejection(promise, reason, isHandled) {
      if (isHandled) unhandled.delete(promise);
      else unhandled.set(promise, reason);
    },

    // The functions of a script that has run. `choose` is `entry_points.js`.
    findFunctions(choose, read, last, exports = module.exports) {
      finishJobs();
      finishTimers();
      const found = choose({ source, read, last, exports, isModule: exports !== module.exports });
      hints.setScript(found);
      return found;
    },

    // Text of what a function of the script returns.
    call(run, input, isList, isFinal) {
      sample.beforeCall(input, isList, !isFinal && typeof (isList ? input[0] : input) === "object");
      const text = (sample.output = lines(run(input)));
      if (clock.readings > 0) sample.afterReading(input, isList);
      finishCall();
      return text.toWellFormed();
    },

    // The same for a function on values.
    callWithValue(run, input, isList, isFinal, mayHaveGaps) {
      if (isFinal) sample.beforeReduce(input, mayHaveGaps);
      else sample.beforeCall(input, isList, mayHaveGaps);
      const text = (sample.output = valueText(run(input), isList, isFinal ? "" : "\n"));
      if (clock.readings > 0) sample.afterReading(input, isList);
      finishCall();
      return text;
    },

    needsCheck: sample.needsCheck,

    // `readings` and `replays` are the functions in `readings.js` and `replay.js`.
    checkReadings(stage, script, checkHost, readings, replays) {
      const withKind = { ...script, getsValues: Boolean(values), spellings: values?.spellings() };
      const check = readings(checkHost, sample, replays(host, sample), withKind);
      check(stage, hasLogged);
    },

    runPlan: (script, replays, plan) => replays(host, sample).run(script, itemsOf, plan),

    // Message of what was thrown, with the innermost place in the script.
    explain(thrown, script) {
      if (!(thrown instanceof Error)) {
        return noteText(thrown);
      }
      const frames = String(thrown.stack).split("\n");
      // The name of a module that the script has imported begins with a slash.
      const place = frames.find((frame) => frame.includes(`${script}:`) || /[( ]\//.test(frame));
      const message = String(thrown.message || thrown.name);
      return message + (place === undefined ? "" : `, ${place.trim()}`) + hints.advice(message);
    },
  };
})
