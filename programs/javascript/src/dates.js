// Replaces `Date`. Its clock moves only with timers, so that all volunteers agree, and it refuses
// to read a day as a month. The arguments come from `prelude.rs` and `hints.js`.
"use strict";
(function ({ now, note, source, hasDayFirstColumn, stageInput }, refuse) {
  // A script may declare these names for itself.
  const { Date, Error, Set, RegExp } = globalThis;

  // Stack traces are slow, so only the first readings have their `places` in the script.
  const TRACED_READINGS = 8;
  // After so many readings of the same time, a script may be waiting for another. It is only told,
  // because it may just as well be checking a time limit, as solvers in WebAssembly always do.
  const SUSPICIOUS_READINGS = 10_000;
  const NEVER_ENDS =
    "the clock stands still while a function computes. If a loop waits for a time, it never " +
    "ends: count its steps instead";

  let equalReadings = 0;
  let hasWarned = false;
  const clock = {
    // Of the date. The time since the start is the same whenever a job runs.
    readings: 0,
    places: new Set(),
    // Milliseconds since the script began to load, and their number when it had loaded.
    elapsed: 0,
    loadedAt: undefined,
    // From `globals/timers.js`, once the script uses it.
    timers: undefined,
    needsReset: false,

    advanceTo(elapsed) {
      clock.elapsed = elapsed;
      equalReadings = 0;
    },

    readElapsed() {
      clock.needsReset = true;
      if (++equalReadings === SUSPICIOUS_READINGS && !hasWarned) {
        hasWarned = true;
        if (!source.includes("WebAssembly")) note(`Warning: ${NEVER_ENDS}`);
      }
      return clock.elapsed;
    },

    readDate() {
      clock.readings += 1;
      if (clock.readings <= TRACED_READINGS) {
        clock.places.add(`${new Error().stack}`.match(/function\.js:\d+/)?.[0] ?? "function.js");
      }
      return now + clock.readElapsed();
    },

    // Follows the loading and each call. All calls begin at the same time, whatever the split is.
    reset() {
      clock.loadedAt ??= clock.elapsed;
      clock.advanceTo(clock.loadedAt);
      clock.timers?.reset();
      clock.needsReset = false;
    },
  };
  const readClock = clock.readDate;

  const YEAR_LAST = /\b(\d\d?)([./-])(\d\d?)\2(?:\d\d){1,2}\b/;
  const beginsWithDay = ([, first, mark]) => first > 12 || mark === ".";

  // The dates of that form in the input, and whether some of them have the day first.
  let given;
  const findGiven = () => {
    const found = { texts: new Set(), hasDayFirst: hasDayFirstColumn };
    for (const date of stageInput().matchAll(new RegExp(YEAR_LAST, "g"))) {
      found.texts.add(date[0]);
      found.hasDayFirst ||= date[1] > 12 && date[3] <= 12 && date[2] !== ".";
    }
    return found;
  };

  // Engines read 03/04/2024 as the fourth of March. A date that the script has put together itself
  // has the order that it wants.
  const checkOrder = (text) => {
    const date = typeof text === "string" ? text.match(YEAR_LAST) : null;
    if (!date || text.slice(0, date.index).trim() || date[3] > 12 || +date[1] === +date[3]) return;

    given ??= findGiven();
    if (given.texts.has(date[0]) && (beginsWithDay(date) || given.hasDayFirst)) {
      refuse(
        `"${date[0]}" may have the day first, but Date takes the first number for the month: ` +
          "use new Date(year, month - 1, day). For a column, choose its type with " +
          "--column-type NAME=TYPE, where the type date gives text that Date reads",
      );
    }
  };

  const parse = Date.parse;
  Date.parse = (text) => {
    checkOrder(text);
    return parse(text);
  };
  Date.now = readClock;
  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    construct(date, args, made) {
      if (args.length === 1) checkOrder(args[0]);
      return Reflect.construct(date, args.length > 0 ? args : [readClock()], made);
    },
    apply: (date) => new date(readClock()).toString(),
  });
  return clock;
})
