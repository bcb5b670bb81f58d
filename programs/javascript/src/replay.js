// Runs the script's functions on a sample. `replay.rs` starts an engine of its own for this, so the
// script begins with fresh variables. Engines exchange values as source code.
"use strict";
(function ({ beginRandom, isSummed }, { isObject, changed }) {
  const evaluate = eval;

  // `missing` is written for undefined.
  const codeOf = (value, missing = "undefined") => {
    if (value === undefined) return missing;
    if (typeof value === "string") return JSON.stringify(value);
    if (typeof value === "bigint") return `${value}n`;
    if (value instanceof Uint8Array) return `Uint8Array.fromBase64("${value.toBase64()}")`;
    if (!isObject(value)) return String(value);

    if (Array.isArray(value)) return `[${value.map((item) => codeOf(item, missing))}]`;
    const field = (key) => `[${JSON.stringify(key)}]:${codeOf(value[key], missing)}`;
    return `{${Object.keys(value).map(field)}}`;
  };
  const valueOf = (code) => evaluate(`(${code})`);

  // What a private sum makes of the objects that its function returns.
  const totalsOf = (items) => {
    const totals = {};
    for (const item of items) {
      const fields = typeof item === "string" ? JSON.parse(item) : item;
      for (const key of Object.keys(fields ?? {})) {
        totals[key] = (totals[key] ?? 0) + Number(fields[key]);
      }
    }
    return typeof items[0] === "string" ? [JSON.stringify(totals)] : [totals];
  };

  // Lets a script ask for the length or the first character of a number, as it would for its text.
  const measureLikeText = () => {
    for (const property of ["length", "0"]) {
      const get = function () {
        return `${this}`[property];
      };
      Object.defineProperty(Number.prototype, property, { get });
      Object.defineProperty(Boolean.prototype, property, { get });
    }
  };

  // Lets a script read a column in another letter case, as it could in the rows of the table.
  const addSpelling = ([spelling, name]) =>
    Object.defineProperty(Object.prototype, spelling, {
      __proto__: null,
      get() {
        return this[name];
      },
      set(value) {
        const field = { __proto__: null, value, writable: true, enumerable: true, configurable: true };
        Object.defineProperty(this, spelling, field);
      },
    });

  // `itemsOf(function, input, isList)` gives the values or lines that a function returns.
  const run = (script, itemsOf, plan) => {
    const { entries, maps, reduces, goesOn, hasUndefinedGaps, hasValuesAsText } = plan;
    if (hasValuesAsText) measureLikeText();
    plan.spellings?.forEach(addSpelling);

    // `mapValue` gives no value if it returns undefined. If that is only the copy of a gap, it must
    // count as a value, as the copy of null does.
    const mapOne = (value) => {
      if (!hasUndefinedGaps) return itemsOf(script.map, value, false);

      const others = [null, NaN].map((gap) => changed(value, (part) => part ?? gap));
      const items = itemsOf(script.map, value, false);
      if (items.length > 0) return items;
      const copies = others.map((other) => itemsOf(script.map, other, false));
      return codeOf(copies) === "[[null],[NaN]]" ? [undefined] : items;
    };
    const mapEntry = ({ id, value }) => {
      beginRandom(`${id}`);
      try {
        return mapOne(value);
      } catch (error) {
        if (goesOn) return ["failed"];
        throw error;
      }
    };

    let items = entries.map(({ value }) => value);
    if (maps) items = script.getsAll ? itemsOf(script.map, items, true) : entries.flatMap(mapEntry);
    if (maps && isSummed) return totalsOf(items);
    beginRandom("");
    return reduces && script.reduce ? itemsOf(script.reduce, items, true) : items;
  };

  return {
    codeOf,
    valueOf,
    run: (script, itemsOf, plan) => codeOf(run(script, itemsOf, valueOf(plan)), "null"),
  };
})
