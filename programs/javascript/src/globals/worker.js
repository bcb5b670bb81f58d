// What the glue of a WebAssembly module expects of a web worker. Emscripten's loads its files only
// where it recognises a page, a worker or node (its `ENVIRONMENT_IS_…`), and a worker needs least.
"use strict";
(function ({ hints, part }) {
  // For `file:` addresses, Emscripten prefers this to `fetch`. https://xhr.spec.whatwg.org/
  class XMLHttpRequest {
    #request;
    readyState = 0;
    status = 0;
    responseType = "";
    response = null;

    open(method, address, isAsync = true) {
      this.#request = { method, address, isAsync };
      this.readyState = 1;
    }

    #load() {
      const { bytes } = part("fetch").read(this.#request.address, this.#request.method);
      if (this.responseType === "arraybuffer") {
        this.response = bytes.buffer;
      } else if (this.responseType === "" || this.responseType === "text") {
        this.response = this.responseText = part("bytes").utf8.decode(bytes);
      } else {
        hints.refuse(`the response type ${this.responseType} is not available: use fetch()`);
      }

      this.status = 200;
      this.readyState = 4;
    }

    send() {
      if (!this.#request.isAsync) return this.#load();

      // A missing file ends the task with its name, which an event could not tell.
      queueMicrotask(() => {
        this.#load();
        this.onreadystatechange?.({ target: this });
        this.onload?.({ target: this });
      });
    }
  }

  // Codecs of pictures return it. https://html.spec.whatwg.org/multipage/canvas.html#imagedata
  class ImageData {
    constructor(...args) {
      const data = ArrayBuffer.isView(args[0]) ? args.shift() : undefined;
      const [width, height = data?.length / 4 / width] = args;
      this.data = data ?? new Uint8ClampedArray(4 * width * height);
      this.width = width;
      this.height = height;

      if (!Number.isInteger(height) || this.data.length !== 4 * width * height) {
        throw new RangeError("the data of a picture must have 4 bytes for each pixel");
      }
    }
  }

  return {
    XMLHttpRequest,
    ImageData,
    WorkerGlobalScope: class WorkerGlobalScope {},
    location: new (part("url").URL)("file:///function.js"),
    importScripts: () => hints.refuse("importScripts() is not available in functions: use import"),
  };
})
