// Writes the script that tasks run: the user's function, and the code that converts its values.

import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { runCall } from "./calls.ts";
import { capturedNames, isExpression } from "./captures.ts";
import { ManyhandsError } from "./error.ts";
import { createCodec } from "./values.ts";

export interface TaskScript {
  text: string;
  /** The folder of the user's module. The script must be saved in a folder directly below it. */
  moduleFolder?: string;
}

// A function on text gets its lines unchanged, whereas `mapValue` would treat `null` as a gap in a
// table. `__name` is a helper that tsx and esbuild insert into functions.
const RUNNER = `
const __name = (named) => named;
const codec = (${createCodec.toString()})();
const runCall = ${runCall.toString()};
function map(line) { return runCall(run, codec, line); }
`;

/** The command bundles the module with its imports. */
export function scriptOfModule(module: URL): TaskScript {
  const path = module.protocol === "file:" ? fileURLToPath(module) : undefined;
  if (!path || !existsSync(path)) {
    throw new ManyhandsError("usage", `the module ${module.href} is not a file on this machine`);
  }

  const name = JSON.stringify(`../${basename(path)}`);
  const text = `import run from ${name};${RUNNER}export { map };\n`;
  return { text, moduleFolder: dirname(path) };
}

export async function scriptOfFunction(source: string): Promise<TaskScript> {
  // The source of a method, such as `f(x) {}`, is valid only inside an object.
  const expression = [source, `Object.values({ ${source} })[0]`].find(isExpression);
  if (!expression) {
    const advice = "write a self-contained one, such as (x) => Math.sqrt(x), or pass a module";
    const problem = "the function is built in or bound, or uses import.meta or private fields";
    throw new ManyhandsError("usage", `${problem}: ${advice}`);
  }

  const names = (await capturedNames(expression)).filter((name) => name !== "__name");
  if (names.length > 0) {
    const problem = `the function uses ${names.join(", ")} from outside, which volunteers lack`;
    const advice = "pass such values in the input, or move the function to a module";
    throw new ManyhandsError("captured_variable", `${problem}: ${advice}`);
  }

  // The function comes first, so that errors count lines from its start.
  return { text: `"use strict"; const run = ${expression};${RUNNER}` };
}
