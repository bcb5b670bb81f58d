// `URL` and `URLSearchParams` of https://url.spec.whatwg.org/#api. The parser is in `url.rs`.
"use strict";
(function (_, { parse, change, parseQuery, encodeQuery }) {
  const FIELDS =
    "href protocol username password host hostname port pathname search hash origin".split(" ");
  const textOf = (value) => `${value}`.toWellFormed();

  // Makes the parameters show the query of a URL, and call `onChange` with each new one.
  let attach;

  class URLSearchParams {
    #pairs;
    #onChange;

    static {
      attach = (params, search, onChange) => {
        params.#pairs = parseQuery(search.slice(1));
        params.#onChange = onChange;
      };
    }

    constructor(given = "") {
      if (typeof given !== "object" || given === null) {
        this.#pairs = parseQuery(textOf(given).replace(/^\?/, ""));
        return;
      }

      const pairs = Symbol.iterator in given ? given : Object.entries(given);
      this.#pairs = Array.from(pairs, (pair) => {
        const both = typeof pair === "object" ? [...pair] : [];
        if (both.length !== 2) throw new TypeError("each parameter must be a name and a value");
        return both.map(textOf);
      });
    }

    #replace(pairs) {
      this.#pairs = pairs;
      this.#onChange?.(this.toString());
    }
    #matcher(name, value) {
      const wanted = textOf(name);
      return (pair) => pair[0] === wanted && (value === undefined || pair[1] === textOf(value));
    }

    get size() {
      return this.#pairs.length;
    }
    has(name, value) {
      return this.#pairs.some(this.#matcher(name, value));
    }
    get(name) {
      return this.#pairs.find(this.#matcher(name))?.[1] ?? null;
    }
    getAll(name) {
      return this.#pairs.filter(this.#matcher(name)).map((pair) => pair[1]);
    }
    append(name, value) {
      this.#pairs.push([textOf(name), textOf(value)]);
      this.#replace(this.#pairs);
    }
    delete(name, value) {
      const matches = this.#matcher(name, value);
      this.#replace(this.#pairs.filter((pair) => !matches(pair)));
    }
    set(name, value) {
      const matches = this.#matcher(name);
      const first = this.#pairs.find(matches);
      if (!first) return this.append(name, value);

      first[1] = textOf(value);
      this.#replace(this.#pairs.filter((pair) => pair === first || !matches(pair)));
    }
    sort() {
      this.#replace(this.#pairs.sort(([one], [other]) => (one > other) - (one < other)));
    }

    // Iterators see the changes that are made while they run.
    *entries() {
      for (let at = 0; at < this.#pairs.length; at++) yield [...this.#pairs[at]];
    }
    keys() {
      return this.entries().map((pair) => pair[0]);
    }
    values() {
      return this.entries().map((pair) => pair[1]);
    }
    [Symbol.iterator]() {
      return this.entries();
    }
    forEach(callback, receiver) {
      for (const [name, value] of this) callback.call(receiver, value, name, this);
    }
    toString() {
      return this.#pairs.map((pair) => pair.map((text) => encodeQuery(text)).join("=")).join("&");
    }
    get [Symbol.toStringTag]() {
      return "URLSearchParams";
    }
  }

  const fieldsOf = (text, base) => parse(textOf(text), base === undefined ? base : textOf(base));
  const validFields = (text, base) => {
    const fields = fieldsOf(text, base);
    if (fields) return fields;

    const details = { code: "ERR_INVALID_URL", input: `${text}` };
    throw Object.assign(new TypeError("Invalid URL"), details);
  };

  class URL {
    #fields;
    #params;

    static {
      for (const [at, name] of FIELDS.entries()) {
        function get() {
          return this.#fields[at];
        }
        function set(value) {
          this.#change(name, textOf(value));
          if (this.#params) this.#attach();
        }

        const field = { get, enumerable: true, configurable: true };
        Object.defineProperty(this.prototype, name, name === "origin" ? field : { ...field, set });
      }
    }

    static canParse(text, base) {
      return fieldsOf(text, base) !== undefined;
    }
    static parse(text, base) {
      return URL.canParse(text, base) ? new URL(text, base) : null;
    }

    constructor(text, base) {
      this.#fields = validFields(text, base);
    }

    #change(name, value) {
      if (name === "href") this.#fields = validFields(value);
      else this.#fields = change(this.href, name, value) ?? this.#fields;
    }
    #attach() {
      attach(this.#params, this.search, (query) => this.#change("search", query));
    }

    get searchParams() {
      if (!this.#params) {
        this.#params = new URLSearchParams();
        this.#attach();
      }
      return this.#params;
    }
    toString() {
      return this.href;
    }
    toJSON() {
      return this.href;
    }
    get [Symbol.toStringTag]() {
      return "URL";
    }
  }

  // These two are from https://nodejs.org/api/url.html.
  const fileURLToPath = (address) => {
    const { protocol, host, pathname } = new URL(address);
    if (protocol !== "file:" || host) throw new TypeError(`${address} is no address of a file`);
    return decodeURIComponent(pathname);
  };
  const pathToFileURL = (path) => {
    const escaped = path.replace(/[%?#\\\s]/g, encodeURIComponent);
    return new URL(`file:///${escaped.replace(/^\/+/, "")}`);
  };

  return { URL, URLSearchParams, fileURLToPath, pathToFileURL };
})
