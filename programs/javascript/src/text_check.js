// Checks whether a `reduce(lines)` takes its lines for the numbers, booleans, nulls or objects that
// they spell. `programs/python/harness_text_check.py` does the same. The result is complete by now,
// so nothing that the check changes has an effect on it.
"use strict";
(function (source, map, reduce, resultOf, given) {
  // Such a script tests a line for truth only to skip empty ones.
  const CONVERTS = /Number|parseInt|parseFloat|JSON\.parse|BigInt|isNaN|isFinite|[(=>,+]\s*\+\w/;
  // Such a script wants the order of texts.
  const ORDERS_TEXTS = /(?<!=)[<>]=?\s*["'`]|["'`]\s*[<>]/;

  // `undefined` if the line is only text.
  const parsed = (line) => {
    try {
      const value = JSON.parse(line);
      if (typeof value === "string") return undefined;
      if (value !== Object(value)) return `${value}` === line ? value : undefined;

      // It is joined, measured and returned as its line is.
      const text = { value: () => line };
      const length = Array.isArray(value) ? {} : { length: { value: line.length } };
      return Object.defineProperties(value, { toString: text, toJSON: text, ...length });
    } catch {
      return undefined;
    }
  };

  // Equal lines are the same value.
  const values = Object.create(null);
  for (const line of given) values[line] ??= parsed(line);
  if (given.some((line) => values[line] === undefined) || ORDERS_TEXTS.test(reduce)) return false;

  const converts = CONVERTS.test(source.replace(`${map}`, ""));
  const lines = converts ? given.filter((line) => values[line]) : given;

  // Quotes, brackets and missing values are written differently for texts and for values.
  const outline = (input) => resultOf(input)?.replace(/null|[\s"\\,:[\]{}]/g, "");

  const onText = outline([...lines]);
  // A comparison with a string fails on these lines as it does on values. Nothing else changes.
  const onOtherText = outline(lines.map((line) => `${line} `));
  // A `reduce` that changes the script's variables gives another result each time.
  const isRepeatable = outline([...lines]) === onText;

  for (const property of ["length", "0"]) {
    const get = function () {
      return `${this}`[property];
    };
    Object.defineProperty(Number.prototype, property, { get });
    Object.defineProperty(Boolean.prototype, property, { get });
  }
  const onValues = outline(lines.map((line) => values[line]));

  const failsOnOtherText = onOtherText === undefined && onText !== undefined;
  const comparesTexts = onOtherText === onValues || failsOnOtherText;
  return isRepeatable && onValues !== undefined && onValues !== onText && !comparesTexts;
})
