// Values that must not be used are errors.

import assert from "node:assert/strict";
import { test } from "node:test";
import { descendants } from "./processes.ts";
import { Server } from "./server.ts";

test("values on which only liars agree fail the verification", async () => {
  await using server = await Server.serve("--referee=off");
  for (const name of ["eve", "mal"]) server.addVolunteer(name, "--misbehave=wrong-output:7@100");
  await using hands = server.connect();

  await assert.rejects(
    hands.all((n) => n + 1, [1, 2]),
    { code: "verification_failed" },
  );
});

test("values precede their block, and closing throws if they were not confirmed", async () => {
  // Nobody approves the policy on this storage node, so the ledger never gets a block.
  await using storage = await Server.start("storage", "--listen=127.0.0.1:0");
  await using server = await Server.serve("--volunteers=2", `--storage=${storage.url}`);
  const hands = server.connect();
  const { values, jobId } = await hands.all((n) => n + 1, [1]);

  for (const pid of await descendants(process.pid, "pool --json")) process.kill(pid, "SIGKILL");

  assert.deepEqual(values, [2]);
  await assert.rejects(hands.close(), { code: "command_failed", jobId });
});
