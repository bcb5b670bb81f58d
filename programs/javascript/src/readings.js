// Finds results that would be wrong without an error. After the last call of a stage, the script
// runs again on a sample, with another reading of its gaps, of its codes or of the clock. The stage
// fails if only a mistake explains how the result changes. A replay that fails shows nothing.
"use strict";
(function ({ source, replay, ticks, hasWebAssembly }, sample, { codeOf, valueOf }, script) {
  // A script may declare these names for itself.
  const { Map, Date } = globalThis;
  const { isObject, changed, isCode } = sample;

  // A sample has the values that take about so many ticks (`steps.rs`), but at least one.
  const SAMPLE_TICKS = 100;
  // Most fields that are tried one by one.
  const MAX_FIELDS = 16;
  const MAX_CODE_VALUES = 32;
  const MAX_REPEATED_GAPS = 32;
  // Ticks do not count the work of WebAssembly, so its calls may be slow.
  const MAX_WEBASSEMBLY_VALUES = 2;

  const affordable = Math.min(
    Math.floor((SAMPLE_TICKS * sample.count) / Math.max(ticks, 1)),
    hasWebAssembly ? MAX_WEBASSEMBLY_VALUES : Infinity,
  );

  // The `entries`, and the first values if they are cheap, in the order of the input.
  const withFirst = (entries) => {
    const byId = {};
    for (const entry of [...entries, ...sample.first].slice(0, Math.max(affordable, 1))) {
      if (!byId[entry.id] || sample.first.includes(entry)) byId[entry.id] = entry;
    }
    return Object.values(byId);
  };

  // Lines and sentences are compared word by word, because one may have a sum beside a count.
  const wordsOf = (line) =>
    line
      .replaceAll('"', "")
      .split(/[^\w.-]/)
      .map((word) => (isCode(word) ? Number(word) : word));

  // The values that the script gives in the end. `undefined` if it fails.
  const resultOf = (entries, plan, code = source, now = 0) => {
    const wholePlan = codeOf({ entries, spellings: script.spellings, ...plan });
    const result = replay(code, now, wholePlan, !plan.avoidsWebAssembly);
    if (result === undefined) return undefined;
    return script.getsValues ? valueOf(result) : valueOf(result).map(wordsOf);
  };
  const BOTH_STAGES = { maps: true, reduces: true };

  const isSentence = (part) => typeof part === "string" && part.includes(" ");
  const inWords = (result) => changed(result, (part) => (isSentence(part) ? wordsOf(part) : part));
  const wordsOfResult = (entries, plan = BOTH_STAGES, code = source) =>
    inWords(resultOf(entries, plan, code));

  const withValues = (entries, change) =>
    entries.map((entry) => ({ ...entry, value: changed(entry.value, change) }));

  const once = (compute) => {
    let result;
    return () => (result ??= [compute()])[0];
  };

  const isSame = (one, other) => codeOf(one, "null") === codeOf(other, "null");
  const haveSameShape = (one, other) =>
    isObject(one) &&
    isObject(other) &&
    (Array.isArray(one) ? one.length === other.length : !Array.isArray(other));
  const areReordered = (one, other) => {
    const sorted = (items) => items.map((item) => codeOf(item, "null")).sort();
    return Array.isArray(one) && isSame(sorted(one), sorted(other));
  };

  // Whether `isWrong` holds at a place where two results differ in more than their order. It gets a
  // function that finds this place in any result, and returns a symbol if there is no such place.
  const NO_PLACE = Symbol("no place");
  const differsWhere = (one, other, isWrong, find = (result) => result ?? NO_PLACE) => {
    if (isSame(one, other)) return false;
    if (!haveSameShape(one, other)) return isWrong(find);
    if (areReordered(one, other)) return false;
    return Object.keys({ ...one, ...other }).some((key) => {
      const findPart = (result) => {
        const whole = find(result);
        return haveSameShape(one, whole) ? whole[key] : NO_PLACE;
      };
      return differsWhere(one[key], other[key], isWrong, findPart);
    });
  };

  // The simple values that the `entries` have in a field.
  const cellsOf = (entries, wanted) => {
    const cells = [];
    withValues(entries, (cell, field) => {
      if (field === wanted) cells.push(cell);
    });
    return cells;
  };

  const fail = (entry, field, problem) => {
    const line = entry?.line === undefined ? "" : `line ${entry.line} of this task's input: `;
    throw line + problem(field === "" ? "the value" : `"${field}"`);
  };

  // JavaScript calculates with null as with 0, and with undefined as with NaN. So the gaps are read
  // as undefined, by a script whose tests for null also accept that.
  const LOOSE_SOURCE = source.replace(/([=!]=)=(?=\s*null\b)|(?<=\bnull\s*)([=!]=)=/g, "$1$2");
  const TESTS_FOR_EMPTY = /[=!]=\s*(""|'')|\?\?|\.length\s*[=<]/;
  const cellOf = (number) => (script.getsValues ? number : `${number}`);
  const isNumeric = (cell) => (script.getsValues ? typeof cell === "number" : isCode(cell));

  const withGapsAs = (entries, fields, gap) =>
    withValues(entries, (cell, at) => (cell === sample.gap && fields.includes(at) ? gap : cell));
  const strictResult = (entries, fields, plan) => {
    const strict = withGapsAs(entries, fields, script.getsValues ? undefined : NaN);
    return wordsOfResult(strict, { ...plan, hasUndefinedGaps: script.getsValues }, LOOSE_SOURCE);
  };

  // Gaps that are sorted as 0 move a median to another rank, which shows only if that rank has
  // another number. So the values with gaps are repeated until they are the majority.
  const withManyGaps = (entries, fields) => {
    const gaps = onlyWithGaps(entries, fields);
    const count = gaps.length === 0 ? 0 : Math.min(entries.length, MAX_REPEATED_GAPS) + 1;
    return [...entries, ...Array.from({ length: count }, (_, at) => gaps[at % gaps.length])];
  };
  const onlyWithGaps = (entries, fields) =>
    entries.filter((entry) => fields.some((field) => cellsOf([entry], field).includes(sample.gap)));

  // Whether a result takes the gaps of a field for 0, where 0 is not the same as no value. With
  // several fields, this is only a suspicion. The numbers that replace the gaps rise by `step`.
  const countsGaps = (entries, fields, step = 0) => {
    const isGap = (cell, field) => cell === sample.gap && fields.includes(field);
    const largest = new Map();
    for (const field of fields) {
      const cells = cellsOf(entries, field).filter((cell) => cell !== sample.gap);
      largest.set(field, cells.sort((one, other) => Number(other) - Number(one))[0] ?? cellOf(1));
    }

    // Each value with a gap follows a complete twin. So no group of values has only gaps, just
    // because the sample is small, and no group disappears with them.
    let rise = 0;
    const numberFor = (field) => {
      const cell = largest.get(field);
      if (step === 0 || !isNumeric(cell)) return cell;
      rise += step;
      return cellOf(Number(cell) + rise);
    };
    const complete = withValues(entries, (cell, at) => (isGap(cell, at) ? numberFor(at) : cell));
    const all = entries.flatMap((entry, at) =>
      isSame(entry.value, complete[at].value) ? [entry] : [complete[at], entry],
    );
    const readAs = (gap, otherwise = (cell) => cell) =>
      withValues(all, (cell, field) => (isGap(cell, field) ? gap : otherwise(cell)));
    const withNumbers = (gap, number) =>
      readAs(cellOf(gap), (cell) => (isNumeric(cell) ? cellOf(number) : cell));

    const given = wordsOfResult(all);
    if (given === undefined) return false;
    const strict = strictResult(all, fields, BOTH_STAGES);
    const withZeros = once(() => wordsOfResult(readAs(cellOf(0))));
    const withoutGaps = once(() => wordsOfResult(complete));
    const allZero = once(() => wordsOfResult(withNumbers(0, 0)));
    const othersOne = once(() => wordsOfResult(withNumbers(0, 1)));
    const allOne = once(() => wordsOfResult(withNumbers(1, 1)));

    const actsAsZero = (find) => {
      if (isObject(find(given))) return haveSameShape(find(given), find(withZeros()));
      // A search for the smallest value with `<` returns the gap itself.
      const hasWon = find(given) === null && find(withZeros()) === 0;
      if (hasWon) return isSame(find(strict), find(withoutGaps()));
      return isSame(find(given), find(withZeros()));
    };
    // If all numbers are 1, a sum counts its terms. Its row may have other terms beside the gap.
    const isSum = (find) => {
      const terms = find(othersOne());
      if (!Number.isInteger(terms) || terms <= 0 || find(allZero()) !== 0) return false;
      return Number.isInteger(find(allOne())) && find(allOne()) > terms;
    };
    // Zeros would also change what the script rightly makes of the gaps of another field.
    const isWrong = (find) =>
      !isSame(find(given), find(withoutGaps())) &&
      (fields.length > 1 || actsAsZero(find)) &&
      !isSum(find);
    return strict !== undefined && differsWhere(given, strict, isWrong);
  };

  // The simple values of a result, by their column. The items of a list of rows share their columns,
  // so sorting the rows changes none.
  const columnsOf = (result) => {
    const columns = new Map();
    const add = (part, column) => {
      if (!isObject(part)) {
        if (!columns.has(column)) columns.set(column, []);
        columns.get(column).push(part);
        return;
      }

      for (const key of Object.keys(part)) {
        const isRow = Array.isArray(part) && (part === result || isObject(part[key]));
        add(part[key], isRow ? `${column}/` : `${column}/${key}`);
      }
    };

    add(result, "");
    return columns;
  };

  // JSON in a line has null for NaN.
  const isNotNumber = (cell) => `${cell}` === "NaN" || (!script.getsValues && cell === "null");
  const haveSameCells = (one = [], other = []) => isSame(one, other) || areReordered(one, other);

  // The cells that remain of `cells` after one has been removed for each of `others`.
  const without = (cells, others) => {
    const counts = new Map();
    for (const cell of others) counts.set(cell, (counts.get(cell) ?? 0) + 1);
    return cells.filter((cell) => {
      const count = counts.get(cell) ?? 0;
      counts.set(cell, count - 1);
      return count <= 0;
    });
  };

  // Finds a maximum that comes from a gap, because its group has no numbers or only negative ones.
  // The twins of `countsGaps` hide that. Such a maximum changes if the gaps are read as a low number,
  // and unlike a sum it ignores further rows that are still lower. Returns each column in which that
  // happens, with its wrong cells.
  const maximaOfGaps = (entries, fields, plan) => {
    const given = columnsOf(wordsOfResult(entries, plan));
    const strict = columnsOf(strictResult(entries, fields, plan));
    const hasChanged = (column) => !haveSameCells(given.get(column), strict.get(column));
    const suspects = [...given.keys()].filter((column) => strict.has(column) && hasChanged(column));
    if (suspects.length === 0) return [];

    const readAs = (number) => withGapsAs(entries, fields, cellOf(number));
    const numbers = fields.flatMap((field) => cellsOf(entries, field)).filter(isNumeric);
    // Odd numbers, so that no sums agree by chance.
    const low = 2 * numbers.reduce((least, cell) => Math.min(least, cell), 0) - 7.31;
    const lowered = readAs(low);
    const withLower = readAs(3.17 * low).flatMap((twin, at) =>
      isSame(twin.value, lowered[at].value) ? [twin] : [twin, lowered[at], twin],
    );

    const onLow = columnsOf(wordsOfResult(lowered, plan));
    const onLower = columnsOf(wordsOfResult(withLower, plan));
    const onZeros = once(() => columnsOf(wordsOfResult(readAs(0), plan)));

    // `Math.max` gives NaN for undefined, while a search with `>` passes over it.
    const takesGapForZero = (column) =>
      strict.get(column).some(isNotNumber)
        ? haveSameCells(given.get(column), onZeros().get(column))
        : haveSameCells(strict.get(column), onLow.get(column));
    const isMaximum = (column) =>
      onLow.has(column) && haveSameCells(onLow.get(column), onLower.get(column));
    return suspects
      .filter((column) => isMaximum(column) && takesGapForZero(column))
      .map((column) => ({ column, wrong: without(given.get(column), onLow.get(column)) }))
      .filter(({ wrong }) => wrong.length > 0);
  };

  // Whether such a maximum is in the result, and not only in that of the sample.
  const hasMaximumOfGaps = (entries, fields, stage) => {
    const isOneCall = stage === "reduce" || script.getsAll;
    const plan = isOneCall ? { maps: stage === "map", reduces: stage === "reduce" } : BOTH_STAGES;
    // Gaps that the map function only passes on are checked when all its results are reduced.
    const calculatesInMap = () => {
      const columns = columnsOf(strictResult(entries, fields, { maps: true }));
      return [...columns.values()].some((cells) => cells.some(isNotNumber));
    };
    if (!sample.mayCompare || !(isOneCall || (script.reduce && calculatesInMap()))) return false;

    let found = maximaOfGaps(entries, fields, plan);
    if (entries.length === sample.count) return found.length > 0;
    // The first values may have given a number to each group of the sample, which lacks others.
    if (found.length === 0) found = maximaOfGaps(onlyWithGaps(entries, fields), fields, plan);
    if (found.length === 0) return false;

    if (sample.all.length === sample.count && sample.count <= affordable) {
      const all = sample.all.map((value, id) => ({ id, value }));
      // The function may have changed its arguments, and the sample has copies.
      for (const entry of entries) all[entry.id] = entry;
      return maximaOfGaps(all, fields, plan).length > 0;
    }
    if (!isOneCall) return false;

    // There are too many values to run the function on them again.
    const lines = sample.output.split("\n").filter((line) => line !== "");
    const real = columnsOf(script.getsValues ? inWords(lines.map(valueOf)) : lines.map(wordsOf));
    return found.some(({ column, wrong }) => real.get(column)?.some((cell) => wrong.includes(cell)));
  };

  const checkGaps = (stage) => {
    if (!script.getsValues && TESTS_FOR_EMPTY.test(source)) return;
    const fields = [...sample.gapFields].filter((field) => !sample.textFields.has(field));
    if (fields.length === 0) return;
    const entries = withFirst(sample.withGaps.entries);

    const causeOf = (isWrong) => {
      if (!isWrong(fields)) return undefined;
      return fields.slice(0, MAX_FIELDS).find((field) => fields.length === 1 || isWrong([field]));
    };
    // The map stage has run both functions on its own sample.
    const maySort = /sort/i.test(source) && affordable >= entries.length;
    const isCounted = (some) =>
      countsGaps(entries, some) || (maySort && countsGaps(withManyGaps(entries, some), some, 1));
    const counted = stage === "map" ? causeOf(isCounted) : undefined;
    const field = counted ?? causeOf((some) => hasMaximumOfGaps(entries, some, stage));
    if (field === undefined) return;

    const entry = entries.find((one) => cellsOf([one], field).includes(sample.gap));
    // The trial recognises the words about a maximum (`trial/function.rs` in the crate `submitter`).
    const mistake =
      counted === undefined
        ? "and a maximum takes it for 0"
        : "and the function calculates with it as if it were 0";
    fail(
      entry,
      field,
      (name) =>
        `${name} is missing${entry?.line ? "" : " in some rows"}, ${mistake}: ` +
        `skip missing values with a test for === ${codeOf(sample.gap)}, ` +
        `or write ${script.getsValues ? "??" : "||"} 0 if they mean 0`,
    );
  };

  // Whether `+` has joined the digits of this field where numbers would give a sum. A space after
  // the digits then gets into the middle of that number.
  const joinsCodes = (entries, wanted, given) => {
    const readAs = (read) => {
      const change = (cell, field) => (field === wanted && isCode(cell) ? read(cell) : cell);
      return resultOf(withValues(entries, change), BOTH_STAGES);
    };
    const withNumbers = readAs(Number);
    const withSpaces = once(() => readAs((digits) => `${digits} `));
    const isSimple = (value) => typeof value === "string" || typeof value === "number";

    const isWrong = (find) => {
      const sum = find(withNumbers);
      const joined = find(given);
      if (!Number.isFinite(sum) || !isSimple(joined) || Number(joined) === sum) return false;
      const spaced = find(withSpaces());
      return isSimple(spaced) && Number.isNaN(Number(spaced));
    };
    return withNumbers !== undefined && differsWhere(given, withNumbers, isWrong);
  };

  const checkCodes = () => {
    if (sample.codeFields.size === 0 || affordable === 0) return;

    const entries = withFirst(sample.withCodes.entries.slice(0, MAX_CODE_VALUES));
    const given = resultOf(entries, BOTH_STAGES);
    for (const [field, digits] of [...sample.codeFields].slice(0, MAX_FIELDS)) {
      if (given === undefined || !joinsCodes(entries, field, given)) continue;
      fail(
        entries.find((one) => cellsOf([one], field).includes(digits)),
        field,
        (name) =>
          `${name} is text, such as "${digits}", so + joins its digits instead of adding them. ` +
          "If it is a number, choose its type with --column-type NAME=TYPE. " +
          "To join texts, write `${a}${b}`",
      );
    }
  };

  // The number or boolean that a cell spells. A script may test "0" for truth to skip empty cells.
  const spelled = (cell) => {
    if (cell === "true" || cell === "false") return cell === "true";
    return `${Number(cell)}` === cell && Number(cell) ? Number(cell) : cell;
  };

  // A space after each cell changes nothing if the script orders, joins or tests cells by mistake. It
  // does if the script means their text, as in a comparison with a string.
  const checkCells = () => {
    if (!sample.hasValuesAsText() || affordable === 0) return;

    const outline = (read) => {
      const entries = withValues(withFirst([]), read);
      const plan = codeOf({ entries, maps: true, hasValuesAsText: true });
      return replay(source, 0, plan, true)?.replace(/[\s"\\]/g, "");
    };

    const onValues = outline(spelled);
    if (onValues === undefined) return;
    const onText = outline((cell) => cell);
    if (onText === undefined || onText === onValues) return;
    if (outline((cell) => (spelled(cell) === cell ? cell : `${cell} `)) !== onText) return;
    throw (
      "the function gets the cells as text, and gives another result on the values of the earlier " +
      'job: as text, "9" is more than "10", "1" + "2" is "12", and "false" is true. Use mapValue instead'
    );
  };

  // It differs from the beginning of 1970 in every field.
  const LATE_TIME = Date.UTC(2101, 6, 17, 13, 47, 29, 123);
  // A script needs one of these to relate the clock to a date.
  const USES_CALENDAR = /get(UTC)?(FullYear|Month|Date|Day)|Date\.(parse|UTC)|Date\(\s*[^\s)]/;
  const LOGS_CLOCK = /console\.\w+\([^;]*(date|now|time|stamp)/i;

  const checkClock = (plan, hasLogged) => {
    if (sample.timedCalls === 0) return;
    // Slow functions are often timed, and replays would multiply their work.
    const mayBeTimed =
      sample.clock.readings > sample.timedCalls || (hasLogged && LOGS_CLOCK.test(source));
    if (affordable === 0 && mayBeTimed && !USES_CALENDAR.test(source)) return;

    const entries = withFirst(sample.withClock.entries);
    // Many libraries in WebAssembly time their work, and replays would multiply it in every task.
    const avoidsWebAssembly = sample.clock.readings > sample.timedCalls;
    const resultAt = (now) =>
      resultOf(entries, { ...plan, goesOn: true, avoidsWebAssembly }, source, now);

    // A period in the input contains neither of the other two times.
    const ownDay = codeOf(entries).match(/\d{4}-\d\d-\d\d/)?.[0];
    const times = [LATE_TIME, Date.parse(`${ownDay}T12:00Z`)].filter(Number.isFinite);
    const given = resultAt(0);
    if (given !== undefined && times.some((now) => !isSame(resultAt(now) ?? given, given))) {
      throw (
        "the result depends on the current time, which functions do not know: their clock " +
        'stands in 1970. Write the date into the script, as in new Date("2030-01-31"), ' +
        `at ${[...sample.clock.places].join(" or ")}`
      );
    }
  };

  return (stage, hasLogged) => {
    try {
      checkClock({ maps: stage === "map", reduces: stage === "reduce" }, hasLogged);
      checkGaps(stage);
      checkCodes();
      checkCells();
    } catch (error) {
      // Values may be nested too deeply to be compared.
      if (!(error instanceof RangeError)) throw error;
    }
  };
})
