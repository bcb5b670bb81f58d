// Finds the variables that a function takes from outside itself, which volunteers would lack.

import { runInNewContext, Script } from "node:vm";
import { transform } from "esbuild";

const WORD = /[\p{ID_Start}$_][\p{ID_Continue}$]*/gu;
const MARK = "manyhands$outside$";

// A new context has only the globals of the language, and none that Node.js or the script has
// added (https://nodejs.org/api/vm.html#vmcreatecontextcontextobject-options).
const STANDARD = runInNewContext("Object.getOwnPropertyNames(globalThis)") as string[];
// From docs/programs/packages.md. `process` is left out, because it has no environment in a task.
const ADDED = `Buffer TextDecoder TextEncoder URL URLSearchParams atob btoa crypto performance
  structuredClone queueMicrotask setTimeout setInterval setImmediate clearTimeout clearInterval
  clearImmediate`.split(/\s+/);
const GLOBALS = new Set([...STANDARD, ...ADDED]);

/** The names that an expression uses without declaring them, apart from the globals of tasks. */
export async function capturedNames(expression: string): Promise<string[]> {
  const words = new Set(expression.match(WORD));
  const candidates = [...words].filter((word) => !GLOBALS.has(word) && mayBeCaptured(word));

  // `define` replaces only global identifiers (https://esbuild.github.io/api/#define).
  const define = Object.fromEntries(candidates.map((name) => [name, `${MARK}${name}`]));
  const { code } = await transform(`globalThis.f = ${expression}`, { define, charset: "utf8" });

  const replaced = new Set(code.match(WORD));
  return candidates.filter((name) => replaced.has(`${MARK}${name}`));
}

/** Keywords are no variables, but an arrow function takes `this` from outside. */
function mayBeCaptured(word: string): boolean {
  return word === "this" || isExpression(`(${word}) => 0`);
}

/** Only compiles the source. */
export function isExpression(source: string): boolean {
  try {
    return Boolean(new Script(`(${source})`));
  } catch {
    return false;
  }
}
