// The random numbers of https://w3c.github.io/webcrypto/#Crypto-interface. Like those of
// `Math.random()`, they follow from the job's seed and the function's input.
"use strict";
(function ({ host, part, builtIns: { Uint8Array, DOMException } }) {
  const MAX_BYTES = 65_536;

  const getRandomValues = (array) => {
    if (!ArrayBuffer.isView(array) || /Float|DataView/.test(array[Symbol.toStringTag])) {
      throw new DOMException("getRandomValues() takes an array of integers", "TypeMismatchError");
    }
    if (array.byteLength > MAX_BYTES) {
      throw new DOMException(`getRandomValues() fills ${MAX_BYTES} bytes`, "QuotaExceededError");
    }

    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    for (let at = 0; at < bytes.length; at++) bytes[at] = host.randomByte();
    return array;
  };

  // Version 4 of RFC 9562.
  const randomUUID = () => {
    const bytes = getRandomValues(new Uint8Array(16));
    bytes[6] = (bytes[6] & 0x0f) | 0x40;
    bytes[8] = (bytes[8] & 0x3f) | 0x80;
    return bytes.toHex().replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  };

  const advice = "use a package such as @noble/hashes";
  const { incomplete } = part("missing");
  return { crypto: incomplete("crypto", { getRandomValues, randomUUID }, advice) };
})
