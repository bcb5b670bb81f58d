// Converts values to JSON and back, so that they keep their types.

export interface Codec {
  /** Returns what `JSON.stringify` can write. `path` names the value in a `TypeError`. */
  pack: (value: unknown, path: string) => unknown;
  unpack: (packed: unknown) => unknown;
}

/**
 * Tasks get the source of this function, so it must use nothing but globals.
 *
 * A value that JSON lacks is packed as `{ $: TYPE, data: DATA }`.
 */
export function createCodec(): Codec {
  // Tasks have a small stack. The limit also stops at values that contain themselves.
  const MAX_DEPTH = 50;
  const VIEWS = [
    Int8Array,
    Uint8Array,
    Uint8ClampedArray,
    Int16Array,
    Uint16Array,
    Int32Array,
    Uint32Array,
    Float16Array,
    Float32Array,
    Float64Array,
    BigInt64Array,
    BigUint64Array,
  ];

  const tagged = (type: string, data: unknown) => ({ $: type, data });
  // A task warns if its output has the word `NaN` or `undefined`, so other words stand for them.
  const spell = (number: number) => (Number.isNaN(number) ? "nan" : String(number));

  function pack(value: unknown, path: string, depth = 0): unknown {
    if (value === null || typeof value === "string" || typeof value === "boolean") return value;
    if (value === undefined) return tagged("void", null);
    if (typeof value === "bigint") return tagged("bigint", String(value));
    if (typeof value === "number") {
      if (Object.is(value, -0)) return tagged("number", "-0");
      return Number.isFinite(value) ? value : tagged("number", spell(value));
    }

    if (typeof value !== "object") {
      throw new TypeError(`${path} is a ${typeof value}, which cannot be sent`);
    }
    if (depth >= MAX_DEPTH) {
      const start = path.slice(0, 60);
      throw new TypeError(`${start}… contains itself, or is more than ${MAX_DEPTH} levels deep`);
    }
    return packObject(value, path, depth + 1);
  }

  function packObject(value: object, path: string, depth: number): unknown {
    const packItems = (items: Iterable<unknown>) => {
      const packed = [];
      for (const item of items) packed.push(pack(item, `${path}[${packed.length}]`, depth));
      return packed;
    };

    // An instance of a subclass would lose its class, so `instanceof` is not enough.
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (prototype === Array.prototype) return packItems(value as unknown[]);
    if (prototype === Set.prototype) return tagged("Set", packItems(value as Set<unknown>));
    if (prototype === Map.prototype) return tagged("Map", packItems(value as Iterable<unknown>));
    if (prototype === Date.prototype) return tagged("Date", spell((value as Date).getTime()));

    if (prototype === Object.prototype || prototype === null) {
      const entries: [string, unknown][] = Object.entries(value);
      for (const entry of entries) entry[1] = pack(entry[1], `${path}.${entry[0]}`, depth);
      return Object.hasOwn(value, "$") ? tagged("Object", entries) : Object.fromEntries(entries);
    }

    if (ArrayBuffer.isView(value)) {
      const bytes = new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
      const view = VIEWS.find((one) => one.prototype === prototype);
      if (view) return tagged(view.name, bytes.toBase64());
      if (Buffer.isBuffer(value)) return tagged("Buffer", bytes.toBase64());
    }

    const name = prototype.constructor?.name || "an unnamed class";
    throw new TypeError(`${path} is an instance of ${name}, which cannot be sent`);
  }

  function unpack(packed: unknown): unknown {
    if (typeof packed !== "object" || packed === null) return packed;
    if (Array.isArray(packed)) return unpackItems(packed);
    if (!Object.hasOwn(packed, "$")) return unpackObject(Object.entries(packed));

    const { $: type, data } = packed as { $: string; data: unknown };
    if (type === "void") return undefined;
    if (type === "bigint") return BigInt(data as string);
    if (type === "number") return Number(data);
    if (type === "Date") return new Date(Number(data));
    if (type === "Set") return new Set(unpackItems(data as unknown[]));
    if (type === "Map") return new Map(unpackItems(data as unknown[]) as [unknown, unknown][]);
    if (type === "Object") return unpackObject(data as [string, unknown][]);
    if (type === "Buffer") return Buffer.from(data as string, "base64");

    const view = VIEWS.find((one) => one.name === type);
    if (!view) throw new TypeError(`a value has the unknown type ${type}`);
    return new view(Uint8Array.fromBase64(data as string).buffer);
  }

  function unpackItems(items: unknown[]): unknown[] {
    const values = [];
    for (const item of items) values.push(unpack(item));
    return values;
  }

  function unpackObject(entries: [string, unknown][]): object {
    for (const entry of entries) entry[1] = unpack(entry[1]);
    return Object.fromEntries(entries);
  }

  return { pack, unpack };
}
