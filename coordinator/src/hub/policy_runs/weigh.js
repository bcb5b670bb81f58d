
// This text follows the script of a selection policy. It makes the script a module. Of the
// functions that the program `javascript` looks for, an exported `mapLines` comes first, so the
// script's own `map` or default export is never called with a line.
;import * as manyhandsExports from "function.js";
export { manyhandsWeigh as mapLines };
function manyhandsWeigh(lines) {
  const common = globalThis.module?.exports;
  const named = typeof weight === "function" ? weight : undefined;
  const offered = manyhandsExports.default ?? common;
  const weigh = named ?? manyhandsExports.weight ?? offered?.weight ?? offered;
  // A text is reported as it is. An Error would point to a line that the author cannot see.
  if (typeof weigh !== "function") {
    throw "it has no function weight: write function weight(volunteer) { return 1; }";
  }
  // Volunteers inherit from this, so it is asked only for facts that do not exist.
  const get = (object, name, volunteer) => {
    if (typeof name === "symbol" || name in object || name === "toJSON") return object[name];
    throw "there is no fact " + name + "; the facts are " + Object.keys(volunteer).join(", ");
  };
  const unknown = new Proxy({}, { get });
  return lines.map((line) => {
    const result = weigh(Object.setPrototypeOf(JSON.parse(line), unknown));
    if (typeof result === "number") return result;
    const shown = typeof result === "string" ? JSON.stringify(result) : String(result);
    throw "weight returned " + shown + " instead of a number for " + line;
  });
}
