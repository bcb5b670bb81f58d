// `localeCompare` and the methods `toLocale…`. QuickJS ignores languages, so these give what node
// gives in American English, and refuse everything else. It is a part of `globals.js`.
"use strict";
(function ({ hints: { refuse }, builtIns: { Map, Date } }) {
  // A script may declare this name for itself.
  const { BigInt } = globalThis;

  const AMERICAN = /^en(-US)?$/i;
  // These languages sort by the root collation of CLDR (UTS #35, part 5). Canadian French does not.
  const ROOT_ORDER = /^(?!fr-CA)(en|de|fr|it|nl|pt)(-[a-z]{2})?$/i;
  // All languages but those with their own rules for upper and lower case (SpecialCasing.txt, ICU).
  const USUAL_CASES = /^(?!(az|el|hy|lt|tr)\b)/i;

  // Refuses other languages than `languages`, and other options than `known`.
  const checkArguments = (name, [locales, options], languages, known, advice) => {
    const [locale] = [locales].flat();
    if (locale !== undefined && !languages.test(locale)) {
      refuse(`${name}() does not know the language "${locale}" here: ${advice}`);
    }

    for (const [option, value] of Object.entries(options ?? {})) {
      if (value !== undefined && !known[option]?.test(value)) {
        refuse(`${name}() does not know the option ${option}: ${value} here: ${advice}`);
      }
    }
  };

  const define = (type, name, value) => void Object.defineProperty(type.prototype, name, { value });

  // Characters and accents in the order of the root collation. The last accent marks a ligature.
  const CHARACTERS =
    "\t\n _-–,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$0123456789abcdefghijklmnopqrstuvwxyz";
  const ACCENTS =
    "\u0301\u0300\u0306\u0302\u030c\u030a\u0308\u030b\u0303\u0307\u0338\u0327\u0328\u0304\u0335" +
    "\u0309\u031b\u0323\u0326\uffff";
  // Letters that Unicode does not decompose, and what they are sorted as.
  const LETTERS = {
    ø: "o\u0338",
    Ø: "O\u0338",
    ł: "l\u0335",
    Ł: "L\u0335",
    đ: "d\u0335",
    Đ: "D\u0335",
    ß: "s\uffffs",
    æ: "a\uffffe",
    Æ: "A\uffffE",
  };
  const COMPARE_CODES = "compare the texts with < and >, which use character codes";
  const ORDER_OPTIONS = { numeric: /^(true|false)$/, sensitivity: /^(base|accent|variant)$/ };
  const LEVELS = { base: 1, accent: 2, variant: 3 };

  // A text whose character codes give the order: first by letters, then by accents, then by case.
  const sortKey = (text, levels, isNumeric) => {
    const spelled = text.normalize("NFD").replace(/[^\0-\x7f]/g, (char) => LETTERS[char] ?? char);
    const weight = (place) => String.fromCharCode(place + 2);

    let letters = "";
    let accents = "";
    let cases = "";
    for (const part of spelled.match(isNumeric ? /\d+|[^]/gu : /[^]/gu) ?? []) {
      const lower = part.toLowerCase();
      if (isNumeric && /\d/.test(part)) {
        const digits = `${BigInt(part)}`;
        letters += weight(CHARACTERS.indexOf("0")) + weight(digits.length) + digits;
      } else if (CHARACTERS.includes(lower)) {
        letters += weight(CHARACTERS.indexOf(lower));
      } else if (ACCENTS.includes(part)) {
        accents += weight(ACCENTS.indexOf(part));
        continue;
      } else {
        refuse(`localeCompare() does not know the place of "${part}" here: ${COMPARE_CODES}`);
      }
      accents += "\x01";
      cases += lower === part ? "a" : "b";
    }

    return [letters, accents, cases].slice(0, levels).join("\0");
  };

  // Sorting compares each text many times.
  const MAX_KEYS = 200_000;
  const keys = new Map();
  const cachedKey = (text, levels, isNumeric) => {
    const name = `${levels}${+isNumeric}${text}`;
    if (keys.size >= MAX_KEYS) keys.clear();
    if (!keys.has(name)) keys.set(name, sortKey(text, levels, isNumeric));
    return keys.get(name);
  };

  define(String, "localeCompare", function (other, ...args) {
    if (`${this}` === `${other}`) return 0;
    if (args.length > 0) {
      checkArguments("localeCompare", args, ROOT_ORDER, ORDER_OPTIONS, COMPARE_CODES);
    }

    const levels = LEVELS[args[1]?.sensitivity ?? "variant"];
    const isNumeric = Boolean(args[1]?.numeric);
    const own = cachedKey(`${this}`, levels, isNumeric);
    const others = cachedKey(`${other}`, levels, isNumeric);
    return own < others ? -1 : Number(own > others);
  });

  for (const plain of ["toLowerCase", "toUpperCase"]) {
    const name = plain.replace("to", "toLocale");
    define(String, name, function (locales) {
      checkArguments(name, [locales], USUAL_CASES, {}, `use ${plain}()`);
      return `${this}`[plain]();
    });
  }

  const DIGITS = /^(1?\d|20)$/;
  const NUMBER_OPTIONS = { minimumFractionDigits: DIGITS, maximumFractionDigits: DIGITS };

  // The digits of `number` times 10 to the power of `places`. As in ICU, its shortest decimal form
  // is rounded, so 1.005 becomes 1.01.
  const scaledDigits = (number, places) => {
    const written = typeof number === "bigint" ? `${number}e0` : number.toExponential();
    const [, whole, fraction, exponent] = written.match(/(\d+)\.?(\d*)e(.*)/);
    const shift = Number(exponent) - fraction.length + places;
    const digits = BigInt(whole + fraction);
    const unit = 10n ** BigInt(Math.abs(shift));
    return `${shift >= 0 ? digits * unit : (digits + unit / 2n) / unit}`;
  };

  function numberText(...args) {
    checkArguments("toLocaleString", args, AMERICAN, NUMBER_OPTIONS, "use toFixed()");
    const number = this.valueOf();
    const sign = number < 0 || Object.is(number, -0) ? "-" : "";
    if (Number.isNaN(number)) return "NaN";
    if (number === Infinity || number === -Infinity) return `${sign}∞`;

    const fewest = Number(args[1]?.minimumFractionDigits ?? 0);
    const most = Number(args[1]?.maximumFractionDigits ?? Math.max(fewest, 3));
    if (most < fewest) throw new RangeError("maximumFractionDigits value is out of range.");

    const digits = scaledDigits(number, most).padStart(most + 1, "0");
    const point = digits.length - most;
    const whole = digits.slice(0, point).replace(/\B(?=(\d{3})+$)/g, ",");
    const fraction = digits.slice(point).replace(/0+$/, "").padEnd(fewest, "0");
    return fraction ? `${sign}${whole}.${fraction}` : sign + whole;
  }
  define(Number, "toLocaleString", numberText);
  define(BigInt, "toLocaleString", numberText);

  const dayText = (date) => `${date.getMonth() + 1}/${date.getDate()}/${date.getFullYear()}`;
  const timeText = (date) => {
    const hour = date.getHours();
    return `${hour % 12 || 12}${date.toTimeString().slice(2, 8)} ${hour < 12 ? "AM" : "PM"}`;
  };
  for (const [name, textOf] of [
    ["toLocaleDateString", dayText],
    ["toLocaleTimeString", timeText],
    ["toLocaleString", (date) => `${dayText(date)}, ${timeText(date)}`],
  ]) {
    define(Date, name, function (...args) {
      const advice = "use toISOString(), or methods such as getMonth()";
      checkArguments(name, args, AMERICAN, { timeZone: /^UTC$/ }, advice);
      return Number.isNaN(this.getTime()) ? "Invalid Date" : textOf(this);
    });
  }
})
