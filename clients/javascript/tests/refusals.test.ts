// What is refused before anything is sent. The client has no command, so it could send nothing.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connect, local } from "../src/index.ts";

const command = "/nowhere/manyhands";
const hands = connect({ command });

test("a captured variable is an error that names it, even if no call reads it", async () => {
  const größe = 2;
  let count = 0;
  const cases: [(n: number) => unknown, string][] = [
    [(n) => (n < 0 ? größe : n), "größe"],
    [() => (count += 1), "count"],
    [() => ({ count, größe }), "count, größe"],
    [() => typeof hands, "hands"],
    [async () => await Promise.resolve(process.env.HOME), "process"],
  ];

  for (const [work, names] of cases) {
    const message = new RegExp(`uses ${names} from outside`);
    await assert.rejects(hands.all(work, [1]), { code: "captured_variable", message });
  }
});

test("an arrow function cannot take this from its object", async () => {
  class Scale {
    factor = 2;
    apply = (n: number) => n * this.factor;
  }

  await assert.rejects(hands.all(new Scale().apply, [1]), { message: /uses this from outside/ });
});

test("own variables, properties and words in strings are not captured", async () => {
  const work = ({ a, b: [c] = [1] }: { a: number; b?: number[] }) => {
    const own = { hands: "hands" };
    return `${own.hands} ${Math.max(a, c ?? 0)}`;
  };

  assert.equal((await hands.all(work, [])).verdict.level, "empty");
});

test("a function without source, a missing module and a string are refused", async () => {
  const missing = new URL("missing.js", import.meta.url);
  for (const work of [Math.sqrt, Math.max.bind(null, 0), missing, "f.js" as never]) {
    await assert.rejects(hands.all(work, [1]), { code: "usage" });
  }
});

test("an input that cannot be sent is an error with its path", async () => {
  class Point extends Array {}
  const circle: unknown[] = [];
  circle.push(circle);
  const cases: [unknown, RegExp][] = [
    [{ at: new Point() }, /^inputs\[1\]\.at is an instance of Point/],
    [[Math.abs], /^inputs\[1\]\[0\] is a function/],
    [circle, /contains itself/],
  ];

  for (const [input, message] of cases) {
    await assert.rejects(
      hands.all((x) => x, [0, input]),
      { code: "unsupported_value", message },
    );
  }
});

test("a signal that is already aborted stops a map", async () => {
  const signal = AbortSignal.abort(new Error("too late"));

  await assert.rejects(
    hands.all((n) => n, [1], { signal }),
    { message: "too late" },
  );
});

test("a missing command is an error that says what to do", async () => {
  const expected = { code: "command_failed", message: /install Manyhands/ };

  await assert.rejects(
    hands.all((n) => n, [1]),
    expected,
  );
  await assert.rejects(local({ command }), expected);
});
