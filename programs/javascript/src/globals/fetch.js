// `fetch` and `Response` of https://fetch.spec.whatwg.org/, for the files of the job and for
// `data:` addresses. Bodies are not streamed.
"use strict";
(function ({ hints, part, builtIns: { Map, Uint8Array } }) {
  const { bytesOf, utf8, latin1, codec } = part("bytes");
  const { URL, fileURLToPath } = part("url");

  const TYPES = { ".wasm": "application/wasm", ".json": "application/json" };

  // Emscripten's glue looks for its files beside the page, unless it is an ES module. Here they lie
  // beside the glue, so they are found by their name.
  const findBesideGlue = (path) => {
    const { isFile, filesBelow } = part("files");
    if (!/^\/[^/]+\.(wasm|data|mem)$/.test(path) || isFile(path)) return path;

    const found = filesBelow("/").filter((file) => file.endsWith(path));
    if (found.length > 1) {
      hints.refuse(`${found.join(" and ")} have the same name: choose one with locateFile`);
    }
    return found[0] ?? path;
  };

  const readData = (href) => {
    const [, type, isBase64, body] = href.match(/^data:([^,]*?)(;\s*base64)?,([^#]*)/i) ?? [];
    if (body === undefined) throw new TypeError("a data: address needs a comma before its data");

    const text = body.replace(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(`0x${hex}`));
    const bytes = isBase64 ? codec("base64").encode(text) : latin1.encode(text);
    return { url: href, bytes, type: type || "text/plain;charset=US-ASCII" };
  };

  // What there is at an address.
  const read = (address, method = "GET") => {
    const { href, protocol } = new URL(address, "file:///");
    if (protocol !== "file:" && protocol !== "data:") {
      hints.refuse(`functions have no network, and cannot fetch ${href}: add the file to the job`);
    }
    if (method.toUpperCase() !== "GET") hints.refuse(`functions cannot use the method ${method}`);
    if (protocol === "data:") return readData(href);

    const path = findBesideGlue(fileURLToPath(href));
    const type = TYPES[part("path").extname(path)] ?? "application/octet-stream";
    return { url: href, bytes: part("files").fs.readFileSync(path), type };
  };

  class Headers extends Map {
    constructor(given = {}) {
      const pairs = Symbol.iterator in given ? [...given] : Object.entries(given);
      super(pairs.map(([name, value]) => [name.toLowerCase(), `${value}`]));
    }
    get(name) {
      return super.get(name.toLowerCase()) ?? null;
    }
    has(name) {
      return super.has(name.toLowerCase());
    }
  }

  // A response for bytes that nothing else refers to, so that they need not be copied.
  let respond;

  class Response {
    #bytes;
    url = "";
    type = "default";
    bodyUsed = false;

    static {
      respond = ({ url, bytes, type }) => {
        const headers = { "content-type": type, "content-length": bytes.length };
        const response = new Response(null, { statusText: "OK", headers });
        response.#bytes = bytesOf(bytes);
        return Object.assign(response, { url, type: "basic" });
      };
    }

    constructor(body, { status = 200, statusText = "", headers } = {}) {
      const isBinary = body instanceof ArrayBuffer || ArrayBuffer.isView(body);
      this.#bytes = isBinary ? bytesOf(body).slice() : utf8.encode(`${body ?? ""}`);
      this.status = status;
      this.statusText = statusText;
      this.ok = status >= 200 && status < 300;
      this.headers = new Headers(headers);
    }

    #unread() {
      if (this.bodyUsed) throw new TypeError("the body of this response has been read");
      return this.#bytes;
    }
    clone() {
      return Object.assign(new Response(this.#unread(), this), { url: this.url, type: this.type });
    }
    async bytes() {
      const bytes = this.#unread();
      this.bodyUsed = true;
      this.#bytes = new Uint8Array();
      return bytes;
    }
    async arrayBuffer() {
      return (await this.bytes()).buffer;
    }
    async text() {
      return utf8.decode(await this.bytes()).replace(/^\ufeff/, "");
    }
    async json() {
      return JSON.parse(await this.text());
    }
    get [Symbol.toStringTag]() {
      return "Response";
    }
  }

  const fetch = async (address, options) => respond(read(address, options?.method));
  return { fetch, Response, read };
})
