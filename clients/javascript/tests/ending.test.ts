// No job or process outlives its map, its client or its script. The shared server has no
// volunteers, so its jobs end only if they are cancelled.

import assert from "node:assert/strict";
import { mkdtempSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Client, MapOptions } from "../src/index.ts";
import { descendants, haveEnded, start, until } from "./processes.ts";
import { Server } from "./server.ts";

const server = await Server.serve();
after(() => server[Symbol.asyncDispose]());

const PACKAGE = JSON.stringify(import.meta.resolve("../src/index.ts"));

/** Starts a map, and waits until its job is posted. */
async function post(hands: Client, options: MapOptions = {}) {
  const posted = Promise.withResolvers<string>();
  const onProgress = ({ jobId }: { jobId: string }) => posted.resolve(jobId);
  const results = hands.all((n) => n, [1], { chunkSize: 1, onProgress, ...options });
  results.catch(posted.reject);
  return { results, jobId: await posted.promise };
}

function startScript(source: string, variables: Record<string, string>) {
  const script = `import { connect, local } from ${PACKAGE};\n${source}`;
  return start(process.execPath, ["--input-type=module", "--eval", script], variables);
}

test("a signal cancels the job, and the map throws its reason", async () => {
  await using hands = server.connect();
  const controller = new AbortController();
  const { results, jobId } = await post(hands, { signal: controller.signal });

  controller.abort(new Error("enough"));

  await assert.rejects(results, { message: "enough" });
  await server.untilCancelled(jobId);
});

test("closing the client cancels its jobs and ends its process", async () => {
  const hands = server.connect();
  const { results, jobId } = await post(hands);

  await hands.close();

  await assert.rejects(results, { code: "cancelled" });
  assert.equal((await server.job(jobId))?.state, "cancelled");
  assert.deepEqual(await descendants(process.pid, "pool --json"), []);
  await assert.rejects(
    hands.all((n) => n, [1]),
    { code: "cancelled" },
  );
});

test("if the command is killed, the map fails and a new process cancels its job", async () => {
  await using hands = server.connect();
  const { results, jobId } = await post(hands);

  for (const pid of await descendants(process.pid, "pool --json")) process.kill(pid, "SIGKILL");

  await assert.rejects(results, { code: "command_failed", jobId });
  await server.untilCancelled(jobId);
});

test("a killed script leaves no job and no process", async () => {
  const source = "await connect().all((n) => n, [2], { onProgress: (p) => console.log(p.jobId) });";
  await using script = startScript(source, { ...server.variables, TMPDIR: server.folder });
  const jobId = await script.firstLine();
  const children = await descendants(script.pid);

  process.kill(script.pid, "SIGKILL");

  await server.untilCancelled(jobId);
  await until(() => haveEnded(children));
});

test("leaving the loop cancels the job", async () => {
  await using own = await Server.serve();
  for (const name of ["ann", "bob"]) own.addVolunteer(name);
  await using hands = own.connect();
  const endsOnlyForZero = (n: number) => {
    for (;;) if (n === 0) return n;
  };

  for await (const { index } of hands.map(endsOnlyForZero, [0, 1], {
    chunkSize: 1,
    recompute: 0,
  })) {
    assert.equal(index, 0);
    break;
  }

  await until(async () => (await own.jobs())[0]?.state === "cancelled");
});

test("a script that drops a map and never closes local() ends, and leaves no files", async () => {
  const TMPDIR = mkdtempSync(join(server.folder, "tmp-"));
  const source = `
    const hands = await local({ volunteers: 2 });
    const { value: item } = await hands.map((n) => n + 1, [1, 1], { chunkSize: 1 }).next();
    console.log(item.value);`;
  await using script = startScript(source, { TMPDIR });

  assert.equal(await script.firstLine(), "2");
  assert.equal(await script.ended, 0);
  assert.deepEqual(readdirSync(TMPDIR), []);
});

test("the server of local() ends with a killed script, and its data is removed", async () => {
  const TMPDIR = mkdtempSync(join(server.folder, "tmp-"));
  const source = "console.log((await local()).url); setInterval(() => {}, 1000);";
  await using script = startScript(source, { TMPDIR });
  await script.firstLine();
  const children = await descendants(script.pid);

  process.kill(script.pid, "SIGKILL");

  await until(() => haveEnded(children));
  assert.deepEqual(readdirSync(TMPDIR), []);
});
