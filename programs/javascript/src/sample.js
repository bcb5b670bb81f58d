// Keeps some of the values that a function is called with, for the checks of `readings.js`. It runs
// for every value, so it looks only at the fields that the script may read. Its arguments come from
// `prelude.rs` and `dates.js`.
"use strict";
(function ({ source, isTable, isAfterStage, lineNumber }, clock) {
  // A script may declare these names for itself.
  const { Map, Set, Uint8Array } = globalThis;

  // Values at the beginning, which are kept whatever they are.
  const FIRST_VALUES = 16;
  // Most values of each other kind.
  const MAX_VALUES = 128;
  // All values are kept if there are at most so many.
  const MAX_ALL_VALUES = 2048;
  // Deeper parts of a value are not looked at.
  const MAX_DEPTH = 8;
  const ISO_DATE = /^\d{4}-\d\d-\d\d/;
  const DIGITS = /^[+-]?\d[\d.]*$/;

  // Bytes are one simple value.
  const isObject = (value) =>
    typeof value === "object" && value !== null && !(value instanceof Uint8Array);

  // Leaves out the columns that cannot be read, which are getters.
  const keysOf = (object) =>
    Object.keys(object).filter((key) => "value" in Object.getOwnPropertyDescriptor(object, key));

  // A copy in which `change` has replaced each simple value. It also gets the name of the field.
  const changed = (value, change, field = "", depth = 0) => {
    if (!isObject(value) || depth > MAX_DEPTH) return change(value, field);
    if (Array.isArray(value)) return value.map((item) => changed(item, change, field, depth + 1));
    const entry = (key) => [key, changed(value[key], change, key, depth + 1)];
    return Object.fromEntries(keysOf(value).map(entry));
  };

  // The function may change its argument, so this is a copy. The `id` decides its random numbers.
  const entryOf = (value, id) => ({
    id,
    line: lineNumber(),
    value: changed(value, (part) => part),
  });

  // Evenly spaced values of a sequence whose length is not known.
  const spread = () => ({
    entries: [],
    seen: 0,
    step: 1,
    offer(value, id) {
      if (this.seen++ % this.step !== 0) return;
      this.entries.push(entryOf(value, id));

      if (this.entries.length < MAX_VALUES) return;
      this.entries = this.entries.filter((_, at) => at % 2 === 0);
      this.step *= 2;
    },
  });

  const sample = {
    isObject,
    changed,
    clock,
    // Number of values so far.
    count: 0,
    first: [],
    // The values themselves, and not copies. Empty if there are too many.
    all: [],
    // What the last call has returned, as text.
    output: "",
    withGaps: spread(),
    withClock: spread(),
    // Calls that have read the clock.
    timedCalls: 0,
    // Fields that have had a gap, and those that have had digits as text, with an example.
    gapFields: new Set(),
    codeFields: new Map(),
    withCodes: spread(),
    // Fields that have had other text.
    textFields: new Set(),
    // What a missing number is: null, or an empty cell for a function on text.
    gap: null,
    mayCompare: /\bmax\b|\bsort\b|toSorted|<|[^=]>/.test(source),
    isCode: (value) => typeof value === "string" && DIGITS.test(value),
  };

  // Loops over all fields, and names that are put together, as in row["day" + n].
  const ANY_FIELD = /Object\.(values|entries|keys)|for\s*\([\w\s$]+\sin\s|\[(`|["']\w*["']\s*\+)/;
  const readsAnyField = ANY_FIELD.test(source);
  const mayJoin = source.includes("+");
  // A script may spell a column in another letter case.
  const words = source.toLowerCase();
  const named = new Map();
  const mayBeRead = (field) => {
    if (!named.has(field)) named.set(field, readsAnyField || words.includes(field.toLowerCase()));
    return named.get(field);
  };

  // The columns of a table that are still looked at. All its rows have the same ones.
  let columns;
  // How often each field has had text. After so many, it is known whether that is digits.
  const textCounts = new Map();
  const ENOUGH_TEXTS = 32;
  let hasGap = false;
  let hasCode = false;
  // Whether the values are the results of map. They need not be rows, and only their gaps matter.
  let areResults = false;

  const scanText = (text, field) => {
    const count = textCounts.get(field) ?? 0;
    if (count >= ENOUGH_TEXTS) return;

    const isCode = DIGITS.test(text);
    const getsValues = sample.gap === null;
    textCounts.set(field, isCode ? count + 1 : ENOUGH_TEXTS);
    // A missing date is like a missing number: `new Date(null)` is in 1970.
    if (getsValues && ISO_DATE.test(text)) return;

    if (!isCode) {
      sample.textFields.add(field);
    } else if (getsValues && mayJoin) {
      hasCode = true;
      if (count === 0) sample.codeFields.set(field, text);
    }

    if (!isCode || (getsValues && count + 1 === ENOUGH_TEXTS)) {
      columns &&= columns.filter((column) => column !== field);
    }
  };

  const scan = (value, field, depth) => {
    if (value === sample.gap) {
      hasGap ||= !sample.textFields.has(field);
      sample.gapFields.add(field);
    } else if (typeof value === "string") {
      if (!areResults) scanText(value, field);
    } else if (isObject(value) && depth <= MAX_DEPTH) {
      const isList = Array.isArray(value);
      for (const key in value) {
        if (isList || mayBeRead(key)) scan(value[key], isList ? field : key, depth + 1);
      }
    }
  };

  const add = (value, looksAtFields) => {
    const id = sample.count++;
    if (id < FIRST_VALUES) sample.first.push(entryOf(value, id));
    if (!looksAtFields) return;

    if (id < MAX_ALL_VALUES) sample.all.push(value);
    else if (id === MAX_ALL_VALUES) sample.all = [];

    try {
      if (isTable && !areResults) {
        const names = (columns ??= keysOf(value).filter(mayBeRead));
        for (let at = 0; at < names.length; at++) {
          const cell = value[names[at]];
          if (typeof cell !== "number") scan(cell, names[at], 1);
        }
      } else {
        scan(value, "", 0);
      }
    } catch {
      // A field that cannot be read is an error only if the function reads it.
    }

    if (hasGap) sample.withGaps.offer(value, id);
    if (hasCode) sample.withCodes.offer(value, id);
    hasGap = hasCode = false;
  };

  // Readings of the clock until the last call. Any call may use those of the script's top level.
  let knownReadings = 0;
  let hasEarlyReadings = false;

  // `input` is one value or, with `isList`, a list of them.
  sample.beforeCall = (input, isList, looksAtFields) => {
    if (sample.count === 0) hasEarlyReadings = clock.readings > 0;
    if (!isList) return add(input, looksAtFields);

    const count = looksAtFields ? input.length : Math.min(input.length, FIRST_VALUES);
    for (let at = 0; at < count; at++) {
      // Most values of a long list are numbers, in which there is nothing to find.
      if (at > MAX_ALL_VALUES && typeof input[at] === "number") continue;
      sample.count = at;
      add(input[at], looksAtFields);
    }
    sample.count = input.length;
  };

  // Only here are all values of a group together, which the check of a maximum needs.
  sample.beforeReduce = (values, mayHaveGaps) => {
    areResults = true;
    sample.beforeCall(values, true, mayHaveGaps && sample.mayCompare);
  };

  // Follows a call, once the script has read the clock.
  sample.afterReading = (input, isList) => {
    if (clock.readings === knownReadings && !hasEarlyReadings) return;
    knownReadings = clock.readings;
    sample.timedCalls += 1;
    if (isList) input.forEach((value, id) => sample.withClock.offer(value, id));
    else sample.withClock.offer(input, sample.count - 1);
  };

  // Whether the values of an earlier stage have become the cells of a function on text.
  sample.hasValuesAsText = () => isAfterStage && sample.gap === "" && isObject(sample.first[0]?.value);

  sample.needsCheck = () =>
    sample.timedCalls + sample.withGaps.seen + sample.withCodes.seen > 0 || sample.hasValuesAsText();

  return sample;
})
