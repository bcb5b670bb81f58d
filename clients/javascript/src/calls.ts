// The lines of a job. An input line is `{"index":…,"input":…}`, and its output line is
// `{"index":…,"value":…}`.

import { ManyhandsError } from "./error.ts";
import type { Item } from "./types.ts";
import { type Codec, createCodec } from "./values.ts";

const codec = createCodec();

/** Runs in tasks, so it must use nothing but its arguments and globals. */
export async function runCall(
  run: (input: unknown, index: number) => unknown,
  { pack, unpack }: Codec,
  line: string,
): Promise<string> {
  const { index, input } = JSON.parse(line) as { index: number; input: unknown };
  const value = await run(unpack(input), index);
  return JSON.stringify({ index, value: pack(value, "result") });
}

export function inputLine(input: unknown, index: number): string {
  try {
    return `${JSON.stringify({ index, input: codec.pack(input, `inputs[${index}]`) })}\n`;
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new ManyhandsError("unsupported_value", error.message);
  }
}

/** The positions of the calls in the input of a task. */
export function indexesOf(input: string): number[] {
  return linesOf(input).map((line) => (JSON.parse(line) as { index: number }).index);
}

/** The values in the output of a task. Liars can sign any text, so it may have none. */
export function itemsOf(output: string): Item<unknown>[] {
  try {
    return linesOf(output).map((line) => {
      const { index, value } = JSON.parse(line) as Item<unknown>;
      return { index, value: codec.unpack(value) };
    });
  } catch {
    return [];
  }
}

function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line !== "");
}
