// Maps on a server with honest volunteers.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { after, test } from "node:test";
import { ManyhandsError, type Progress } from "../src/index.ts";
import { Server } from "./server.ts";

const server = await Server.serve("--volunteers=3");
const hands = server.connect();
after(async () => {
  await using _server = server;
  await hands.close();
});

const range = (length: number) => Array.from({ length }, (_, index) => index);

test("map yields each value once with its index, and reports progress", async () => {
  const reports: Progress[] = [];
  const onProgress = (progress: Progress) => reports.push(progress);

  const items = hands.map((n) => n * n, range(5), { chunkSize: 2, onProgress });
  const sorted = (await Array.fromAsync(items)).toSorted((a, b) => a.index - b.index);

  assert.deepEqual(
    sorted,
    range(5).map((index) => ({ index, value: index * index })),
  );
  assert.deepEqual([reports.length, reports[0]?.done, reports.at(-1)?.done], [4, 0, 5]);
  assert.ok(reports.every(({ total }) => total === 5));
});

test("all returns the values in their order, with a verdict that the ledger confirms", async () => {
  const { values, verdict } = await hands.all(async (n, index) => n + index, range(2000));
  await hands.confirm();

  assert.deepEqual(
    values,
    range(2000).map((n) => 2 * n),
  );
  assert.equal(verdict.level, "sampled");
});

test("quick calls share tasks in every round", async () => {
  for (const round of range(2)) {
    const { values, jobId } = await hands.all((n) => n - 1, range(16).fill(round));

    assert.deepEqual(values, range(16).fill(round - 1));
    assert.equal((await server.job(jobId))?.task_count, 2);
  }
});

test("the trust level and the size of the sample reach the job", async () => {
  const { jobId, verdict } = await hands.all((n) => -n, [1], { trust: 5, recompute: 0 });

  assert.equal((await server.job(jobId))?.trust, 5);
  assert.equal(verdict.level, "agreed");
});

test("values keep their types in both directions", async () => {
  let deep: unknown = 1;
  for (const _ of range(49)) deep = { deep };
  const inputs: unknown[] = [
    [undefined, null, true, -0, NaN, -Infinity, 0.1, 1e300, 2 ** 53, 5n, -(2n ** 80n)],
    ["", "007", "a\nb\r\u2028\u0085\0", "众手 🙌", "\ud800", "Ã¤ \ufffd", "base64:AAEC"],
    { $: "Date", data: 1, missing: undefined, ["__proto__"]: [] },
    [new Date(86_400_000), new Set([1n]), new Map([[{ key: 1 }, new Set()]])],
    [Uint8Array.of(1, 2), Float64Array.of(1, 0.5, 3).subarray(1), Buffer.from("bytes")],
    "long ".repeat(100_000),
    deep,
    null,
    undefined,
  ];

  const { values } = await hands.all((value) => ({ value, type: typeof value }), inputs);

  assert.deepEqual(
    values,
    inputs.map((value) => ({ value, type: typeof value })),
  );
});

test("only what a function logs is a warning, and not the values that it returns", async () => {
  const warnings: string[] = [];
  await using own = server.connect({ onWarning: ({ message }) => warnings.push(message) });

  await own.all(() => [NaN, undefined], [1]);
  await own.confirm();
  assert.equal(warnings.join(), "");

  await own.all(() => console.log("look here"), [1]);
  await own.confirm();
  assert.match(warnings.join(), /look here/);
});

test("a module runs with its imports, and nothing stays in its folder", async () => {
  const module = new URL("modules/area.ts", import.meta.url);

  const { values } = await hands.all(module, [2, 3]);

  assert.deepEqual(values, [4 * Math.PI, 9 * Math.PI]);
  assert.deepEqual(readdirSync(new URL(".", module)), ["area.ts", "square.ts"]);
});

test("a method, a recursive function and the globals of tasks work", async () => {
  const holder = {
    size(this: void, text: string) {
      function count(n: number): number {
        return n === 0 ? 0 : 1 + count(n - 1);
      }
      return count(new TextEncoder().encode(btoa(text)).length);
    },
  };

  assert.deepEqual((await hands.all(holder.size, ["abc"])).values, [4]);
});

test("each call and each map gets new random numbers, unless a seed is given", async () => {
  const draw = async (seed?: number) =>
    (await hands.all(() => Math.random(), [0, 0], { seed })).values;

  const first = await draw();
  const second = await draw();

  assert.equal(new Set([...first, ...second]).size, 4);
  assert.deepEqual(await draw(0), first);
});

test("a call that throws is an error with its index and the task's log", async () => {
  const failing = (n: number) => {
    if (n !== 7) return n;
    console.log("about to fail");
    throw new RangeError("unlucky number");
  };

  await assert.rejects(hands.all(failing, [6, 7, 8], { chunkSize: 1 }), {
    code: "task_failed",
    indexes: [1],
    jobId: /^[0-9a-f]{64}$/,
    message: /unlucky number/,
    log: /about to fail/,
  });
});

test("a result that cannot be sent is an error with its path", async () => {
  await assert.rejects(
    hands.all(() => ({ list: [/a/] }), [1]),
    {
      code: "task_failed",
      message: /result\.list\[0\] is an instance of RegExp/,
    },
  );
});

test("a call that exceeds a limit is an error", async () => {
  const endless = () => {
    for (;;);
  };
  const options = { chunkSize: 1, recompute: 0, limits: { fuel: 100_000_000 } };

  await assert.rejects(hands.all(endless, [1], options), { code: "task_failed", message: /fuel/ });
});

test("an invalid option is an error of the command, with its code", async () => {
  const error = await hands.all((n) => n, [1], { trust: 4 }).catch((thrown: unknown) => thrown);

  assert.ok(error instanceof ManyhandsError);
  assert.equal(error.code, "usage");
});
