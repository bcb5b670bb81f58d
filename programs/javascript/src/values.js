// Writes values as lines and reads them back (GUEST.md section 1, "Functions on values"). A line is
// JSON with four additions: NaN and the infinities, integers of any length, `5n` for a BigInt that
// would otherwise be read as a number, and bytes.
"use strict";
(function () {
  // A script may declare these names for itself.
  const { Map, Set, BigInt, Proxy, Uint8Array } = globalThis;

  // Deeper values would overflow the engine's stack.
  const MAX_DEPTH = 50;
  const MAX_EXACT = Number.MAX_SAFE_INTEGER;
  const BYTES_START = '"base64\\u003a';
  const ADVICE = {
    // These would arrive as a Uint8Array, with which the same code gives other results.
    ArrayBuffer: "new Uint8Array(buffer)",
    SharedArrayBuffer: "new Uint8Array(buffer)",
    Uint8ClampedArray: "new Uint8Array(value)",
    DataView: "new Uint8Array(view.buffer, view.byteOffset, view.byteLength)",
    Map: "Object.fromEntries(map)",
    Date: "date.toISOString()",
    Promise: "its awaited value",
    undefined: "null for a missing value",
    function: "the result of calling it",
  };
  // Libraries and the engine ask any object for these. Beside a column `Length`, it is a mistake.
  const PROBED = ["then", "toJSON", "length"];

  const plainPrototypes = new Set([Object.prototype, null]);
  const isContainer = (value) =>
    Array.isArray(value) || plainPrototypes.has(Object.getPrototypeOf(value));

  // Whether `JSON.stringify` writes the line of a value. That is much faster than `encode`.
  const isJson = (value, depth) => {
    const type = typeof value;
    if (type === "string" || type === "boolean" || value === null) return true;
    if (type === "number") {
      return value <= MAX_EXACT && value >= -MAX_EXACT && (value !== 0 || 1 / value > 0);
    }
    if (type !== "object" || depth >= MAX_DEPTH || !isContainer(value)) return false;
    const items = Array.isArray(value) ? value : Object.values(value);
    for (let at = 0; at < items.length; at++) {
      if (!isJson(items[at], depth + 1)) return false;
    }
    return true;
  };

  const numberText = (number) => {
    if (Object.is(number, -0)) return "-0.0";
    // Digits alone would be read as a BigInt.
    return Math.abs(number) > MAX_EXACT ? number.toExponential() : String(number);
  };

  const refuse = (value, path) => {
    const isObject = typeof value === "object";
    const type = isObject ? value.constructor?.name || "object" : typeof value;
    const hasItems = isObject && Symbol.iterator in value;
    const advice = ADVICE[type] ?? (hasItems ? "Array.from(value)" : "plain objects and arrays");
    throw `${path} has the type ${type}, which cannot be sent: return ${advice} instead`;
  };

  const encode = (value, path, depth) => {
    const type = typeof value;
    if (type === "string" || type === "boolean" || value === null) return JSON.stringify(value);
    if (type === "number") return numberText(value);
    if (type === "bigint") return Number.isSafeInteger(Number(value)) ? `${value}n` : `${value}`;
    if (value instanceof Uint8Array) return `${BYTES_START}${value.toBase64()}"`;
    if (type !== "object" || !isContainer(value)) refuse(value, path);
    if (depth >= MAX_DEPTH) {
      throw `the result contains itself, or is nested more than ${MAX_DEPTH} levels deep`;
    }
    const parts = [];
    if (Array.isArray(value)) {
      for (let at = 0; at < value.length; at++) {
        parts.push(encode(value[at], `${path}[${at}]`, depth + 1));
      }
      return `[${parts.join(",")}]`;
    }
    for (const key of Object.keys(value)) {
      parts.push(`${JSON.stringify(key)}:${encode(value[key], `${path}.${key}`, depth + 1)}`);
    }
    return `{${parts.join(",")}}`;
  };

  const TOKEN =
    /"[^"\\]*(?:\\.[^"\\]*)*"|b|NaN|-?Infinity|-?(?:0|[1-9]\d*)(?:n|(?:\.\d+)?(?:[eE][+-]?\d+)?)/g;
  const numberOf = (token) => {
    if (token.endsWith("n")) return BigInt(token.slice(0, -1));
    const number = Number(token);
    return /^-?\d+$/.test(token) && !Number.isSafeInteger(number) ? BigInt(token) : number;
  };

  // Replaces bytes by the token `b`, and adds them to `found`. A regular expression would be slow on
  // megabytes of digits.
  const withoutBytes = (line, found) => {
    const parts = line.split(BYTES_START);
    const shorten = (part, at) => {
      if (at === 0) return part;
      // An escaped quote begins no value.
      if (parts[at - 1].endsWith("\\")) return BYTES_START + part;
      const end = part.indexOf('"');
      if (end < 0) throw new SyntaxError("bytes have no closing quote");
      found.push(Uint8Array.fromBase64(part.slice(0, end)));
      return `b${part.slice(end + 1)}`;
    };
    return parts.map(shorten).join("");
  };

  // The columns that the script has read in another letter case, by its spelling.
  const spellings = new Map();
  const findColumn = (names, spelling) => {
    if (spellings.has(spelling) || PROBED.includes(spelling)) return spellings.get(spelling);
    const found = names.filter((name) => name.toLowerCase() === spelling.toLowerCase());
    if (found.length === 1) spellings.set(spelling, found[0]);
    return spellings.get(spelling);
  };

  return {
    spellings: () => [...spellings],

    lineOf: (value) => (isJson(value, 0) ? JSON.stringify(value) : encode(value, "result", 0)),

    // For lines that are more than JSON. Numbers and bytes are replaced by their places in a list,
    // so that `JSON.parse` can read the rest.
    readValue(line) {
      const bytes = [];
      const rest = withoutBytes(line, bytes);
      bytes.reverse();

      const values = [];
      const placeOf = (token) => {
        // A `b` that the line had itself remains, and is a syntax error.
        if (token.startsWith('"') || (token === "b" && bytes.length === 0)) return token;
        return ` ${values.push(token === "b" ? bytes.pop() : numberOf(token)) - 1} `;
      };
      const restore = (_, value) => (typeof value === "number" ? values[value] : value);
      return JSON.parse(rest.replace(TOKEN, placeOf), restore);
    },

    // Rows inherit from this. So it is asked only for columns that the table does not have. Those of
    // `inAnyCase` are also found in another letter case.
    strictRowPrototype(names, inAnyCase = []) {
      const known = names.join(", ").slice(0, 300);
      const probed = PROBED.filter((word) => names.every((name) => name.toLowerCase() !== word));
      const get = (object, name, row) => {
        // A result of numbers or strings has this table, and `row * 2` would be NaN.
        if (name === Symbol.toPrimitive && known === "value") {
          throw new Error("each row of a table is an object: read its column with row.value");
        }
        if (typeof name === "string" && !(name in object) && !probed.includes(name)) {
          const column = findColumn(inAnyCase, name);
          if (column !== undefined && Object.hasOwn(row, column)) return row[column];
          throw new Error(`the table has no column "${name}"; it has: ${known}`);
        }
        return Reflect.get(object, name, row);
      };
      const prototype = new Proxy({}, { get });
      plainPrototypes.add(prototype);
      return prototype;
    },
  };
})
