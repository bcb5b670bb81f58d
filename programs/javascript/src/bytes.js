// `Buffer` as https://nodejs.org/api/buffer.html describes it, and `TextEncoder` and `TextDecoder`
// of https://encoding.spec.whatwg.org/. Its arguments come from `globals.js` and `bytes.rs`.
"use strict";
(function ({ builtIns: { Uint8Array, DataView } }, { encodeUtf8, decodeUtf8 }) {
  const isArrayBuffer = (value) =>
    value instanceof ArrayBuffer || value instanceof SharedArrayBuffer;
  // A plain view of the same memory.
  const bytesOf = (value) => {
    if (isArrayBuffer(value)) return new Uint8Array(value);
    if (!ArrayBuffer.isView(value)) throw new TypeError("bytes must be a buffer or a typed array");
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  };

  // A call takes at most 65,535 values.
  const STEP = 8192;
  const textOf = (codes) => {
    let text = "";
    for (let at = 0; at < codes.length; at += STEP) {
      text += String.fromCharCode.apply(null, codes.subarray(at, at + STEP));
    }
    return text;
  };
  const codesOf = (Type, text) => {
    const codes = new Type(text.length);
    for (let at = 0; at < text.length; at++) codes[at] = text.charCodeAt(at);
    return codes;
  };

  // Like node, this skips what is no part of either alphabet.
  const fromBase64 = (text) => {
    const known = text.split("=")[0].replaceAll("-", "+").replaceAll("_", "/");
    const digits = known.replace(/[^A-Za-z\d+/]/g, "");
    return Uint8Array.fromBase64(digits.length % 4 === 1 ? digits.slice(0, -1) : digits);
  };
  const utf8 = {
    encode: (text) => encodeUtf8(text.toWellFormed()),
    decode: (bytes) => decodeUtf8(textOf(bytes)),
  };
  const latin1 = { encode: (text) => codesOf(Uint8Array, text), decode: textOf };
  const utf16le = {
    encode: (text) => bytesOf(codesOf(Uint16Array, text)),
    decode: (bytes) => textOf(new Uint16Array(bytes.slice(0, bytes.length & ~1).buffer)),
  };
  const CODECS = {
    __proto__: null,
    utf8,
    "utf-8": utf8,
    latin1,
    binary: latin1,
    ascii: { encode: latin1.encode, decode: (bytes) => textOf(bytes.map((byte) => byte & 0x7f)) },
    utf16le,
    "utf-16le": utf16le,
    ucs2: utf16le,
    "ucs-2": utf16le,
    hex: {
      encode: (text) => Uint8Array.fromHex(text.slice(0, text.search(/[^\da-f]|$/i) & ~1)),
      decode: (bytes) => bytes.toHex(),
    },
    base64: { encode: fromBase64, decode: (bytes) => bytes.toBase64() },
    base64url: {
      encode: fromBase64,
      decode: (bytes) => bytes.toBase64({ alphabet: "base64url", omitPadding: true }),
    },
  };
  const codec = (name) => {
    const found = CODECS[`${name || "utf8"}`.toLowerCase()];
    if (!found) throw new TypeError(`the encoding ${name} is not available in functions`);
    return found;
  };
  const encoded = (value, encoding) =>
    typeof value === "string" ? codec(encoding).encode(value) : bytesOf(value);

  // How many of the first bytes are whole characters. A decoder keeps the others for its next call.
  const wholeUtf8 = (bytes) => {
    for (let back = 1; back <= Math.min(3, bytes.length); back++) {
      const byte = bytes[bytes.length - back];
      if (byte < 0x80) break;
      if (byte >= 0xc0) return bytes.length - (back < Math.clz32(~byte << 24) ? back : 0);
    }
    return bytes.length;
  };
  const wholeUtf16 = (bytes) => {
    const even = bytes.length & ~1;
    return even - ((bytes[even - 1] & 0xfc) === 0xd8 ? 2 : 0);
  };
  // Encodes as many whole characters as fit into `room` bytes.
  const fitting = (text, encoding, room) => {
    const used = codec(encoding);
    const bytes = used.encode(text).subarray(0, used === utf16le ? room & ~1 : room);
    return used === utf8 ? bytes.subarray(0, wholeUtf8(bytes)) : bytes;
  };

  const compare = (one, other) => {
    const common = Math.min(one.length, other.length);
    for (let at = 0; at < common; at++) {
      if (one[at] !== other[at]) return Math.sign(one[at] - other[at]);
    }
    return Math.sign(one.length - other.length);
  };
  const search = (bytes, step, value, from, encoding) => {
    if (typeof from === "string") [from, encoding] = [undefined, from];
    const wanted = typeof value === "number" ? [value & 0xff] : encoded(value, encoding);
    const last = bytes.length - wanted.length;
    let at = Number.isNaN(+from) ? (step > 0 ? 0 : last) : Math.trunc(from);
    if (from < 0) at += bytes.length;
    if (wanted.length === 0) return Math.max(0, Math.min(at, last));
    at = step > 0 ? Math.max(at, 0) : Math.min(at, last);
    const matches = (byte, offset) => bytes[at + offset] === byte;
    for (; at >= 0 && at <= last; at += step) {
      if (bytes[at] === wanted[0] && wanted.every(matches)) return at;
    }
    return -1;
  };

  class NodeBuffer extends Uint8Array {
    toString(encoding, start = 0, end = this.length) {
      return codec(encoding).decode(bytesOf(this).subarray(Math.max(start, 0), Math.max(end, 0)));
    }
    toJSON() {
      return { type: "Buffer", data: Array.from(this) };
    }
    slice(start, end) {
      return this.subarray(start, end);
    }
    equals(other) {
      return compare(this, bytesOf(other)) === 0;
    }
    compare(other, otherStart, otherEnd, start, end) {
      return compare(this.subarray(start, end), bytesOf(other).subarray(otherStart, otherEnd));
    }
    copy(target, at = 0, start = 0, end = this.length) {
      if (Math.min(at, start, end) < 0 || start > this.length) {
        throw new RangeError("copy() has an offset outside of its buffer");
      }
      const room = bytesOf(target).subarray(at);
      const part = bytesOf(this).subarray(start, Math.min(end, start + room.length));
      room.set(part);
      return part.length;
    }
    write(text, ...more) {
      const encoding = typeof more.at(-1) === "string" ? more.pop() : undefined;
      const [at = 0, length = this.length] = more;
      const bytes = fitting(text, encoding, Math.min(length, this.length - at));
      this.set(bytes, at);
      return bytes.length;
    }
    fill(value, ...more) {
      const encoding = typeof more.at(-1) === "string" ? more.pop() : undefined;
      const part = bytesOf(this).subarray(...more);
      const isPattern = typeof value === "string" || ArrayBuffer.isView(value);
      const pattern = isPattern ? encoded(value, encoding) : [value];
      if (pattern.length <= 1) part.fill(pattern[0]);
      else part.forEach((_, at) => void (part[at] = pattern[at % pattern.length]));
      return this;
    }
    indexOf(...args) {
      return search(this, 1, ...args);
    }
    lastIndexOf(...args) {
      return search(this, -1, ...args);
    }
    includes(...args) {
      return search(this, 1, ...args) >= 0;
    }
  }

  // `readUInt16LE`, `writeDoubleBE` and their like.
  const TYPES = "Int8 Uint8 Int16 Uint16 Int32 Uint32 BigInt64 BigUint64 Float32 Float64";
  for (const type of TYPES.split(" ")) {
    const name = { Float32: "Float", Float64: "Double" }[type] ?? type;
    const size = globalThis[`${type}Array`].BYTES_PER_ELEMENT;
    const end = 2 ** (8 * size - (type.includes("Uint") ? 0 : 1));
    const first = type.includes("Uint") ? 0 : -end;
    const view = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (const order of size > 1 ? ["LE", "BE"] : [""]) {
      function read(at = 0) {
        return view(this)[`get${type}`](at, order === "LE");
      }
      function write(value, at = 0) {
        if (name === type && (value < first || value >= end)) {
          throw new RangeError(`${value} is out of the range of ${type}`);
        }
        view(this)[`set${type}`](at, value, order === "LE");
        return at + size;
      }
      for (const spelling of [name, name.replace("Uint", "UInt")]) {
        NodeBuffer.prototype[`read${spelling}${order}`] = read;
        NodeBuffer.prototype[`write${spelling}${order}`] = write;
      }
    }
  }

  // Old packages call it without `new`, which a class would refuse.
  function Buffer(value, ...more) {
    return typeof value === "number" ? Buffer.alloc(value) : Buffer.from(value, ...more);
  }
  Buffer.prototype = NodeBuffer.prototype;
  // The package `buffer`, which replacements for node's modules use, knows buffers by this.
  Object.defineProperty(NodeBuffer.prototype, "_isBuffer", { value: true, writable: true });
  NodeBuffer.isBuffer = (value) => value instanceof NodeBuffer;
  Object.assign(Buffer, {
    from(value, encodingOrOffset, length) {
      if (typeof value === "string") return new NodeBuffer(encoded(value, encodingOrOffset));
      if (isArrayBuffer(value)) return new NodeBuffer(value, encodingOrOffset, length);
      if (value instanceof String) return Buffer.from(`${value}`, encodingOrOffset);
      const items = value?.type === "Buffer" ? value.data : value;
      if (typeof items?.length === "number") return new NodeBuffer(items);
      throw new TypeError("Buffer.from() takes a text, an array or an ArrayBuffer");
    },
    alloc(size, value, encoding = "utf8") {
      const zeros = new NodeBuffer(size);
      return value === undefined ? zeros : zeros.fill(value, encoding);
    },
    allocUnsafe: (size) => new NodeBuffer(size),
    allocUnsafeSlow: (size) => new NodeBuffer(size),
    concat(parts, length = parts.reduce((sum, part) => sum + part.length, 0)) {
      const whole = new NodeBuffer(length);
      parts.reduce((at, part) => at + whole.copy.call(part, whole, at), 0);
      return whole;
    },
    compare,
    byteLength: (value, encoding) => encoded(value, encoding).length,
    isBuffer: NodeBuffer.isBuffer,
    isEncoding: (name) => typeof name === "string" && name.toLowerCase() in CODECS,
  });

  class TextEncoder {
    encoding = "utf-8";
    encode(text = "") {
      return utf8.encode(`${text}`);
    }
    encodeInto(text, target) {
      const bytes = fitting(text, "utf8", target.length);
      target.set(bytes);
      return { read: utf8.decode(bytes).length, written: bytes.length };
    }
  }

  // The characters of windows-1252 for the bytes 0x80 to 0x9f, from that standard's index.
  const WINDOWS = "€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";
  const DECODERS = [
    { ...utf8, name: "utf-8", labels: /^utf-?8$/, whole: wholeUtf8 },
    {
      name: "utf-16le",
      labels: /^(utf-16(le)?|ucs-2)$/,
      whole: wholeUtf16,
      encode: utf16le.encode,
      decode(bytes) {
        const whole = wholeUtf16(bytes);
        const text = utf16le.decode(bytes.subarray(0, whole)).toWellFormed();
        return whole < bytes.length ? `${text}\ufffd` : text;
      },
    },
    {
      name: "windows-1252",
      labels: /^(windows-1252|cp1252|latin1|iso-8859-1|(us-)?ascii)$/,
      whole: (bytes) => bytes.length,
      decode: (bytes) =>
        textOf(bytes).replace(/[\x80-\x9f]/g, (char) => WINDOWS[char.charCodeAt(0) - 0x80]),
    },
  ];

  class TextDecoder {
    #decoder;
    #rest = [];
    #hasBegun = false;
    constructor(label = "utf-8", options = {}) {
      this.#decoder = DECODERS.find(({ labels }) => labels.test(label.trim().toLowerCase()));
      if (!this.#decoder) throw new RangeError(`the encoding ${label} is not available here`);
      this.encoding = this.#decoder.name;
      this.fatal = Boolean(options?.fatal);
      this.ignoreBOM = Boolean(options?.ignoreBOM);
    }
    decode(input = new Uint8Array(), options = {}) {
      const { encode, decode, whole } = this.#decoder;
      const given = bytesOf(input);
      const all = this.#rest.length > 0 ? bytesOf(Buffer.concat([this.#rest, given])) : given;
      const bytes = options?.stream ? all.subarray(0, whole(all)) : all;
      const text = decode(bytes);
      const hasMark = !this.#hasBegun && !this.ignoreBOM && text.startsWith("\ufeff");
      this.#rest = all.slice(bytes.length);
      this.#hasBegun = Boolean(options?.stream) && (this.#hasBegun || text !== "");
      if (this.fatal && text.includes("\ufffd") && compare(encode(text), bytes) !== 0) {
        throw new TypeError(`the bytes are not valid ${this.encoding}`);
      }
      return hasMark ? text.slice(1) : text;
    }
  }

  return { Buffer, TextEncoder, TextDecoder, NodeBuffer, codec, bytesOf, utf8, latin1 };
})
