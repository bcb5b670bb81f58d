// The packed tarball, installed outside the checkout.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { run, until } from "./processes.ts";
import { Server } from "./server.ts";

const PACKAGE = join(import.meta.dirname, "..");
const EXAMPLE = join(PACKAGE, "../../examples/evolution");

interface NodeView {
  name: string | null;
  standing: { banned_until_ms: number | null };
}

/** Copies the example into `folder`, and installs the package there. */
async function install(folder: string): Promise<void> {
  cpSync(EXAMPLE, folder, { recursive: true });
  const packed = await run("npm", ["pack", "--silent", "--pack-destination", folder], {
    cwd: PACKAGE,
  });
  const tarball = `./${packed.stdout.trim()}`;
  await run("npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", tarball], {
    cwd: folder,
  });
}

test("the example prints what its README shows on the demo, and a liar is caught", async () => {
  await using demo = await Server.start("demo", "--port=0", "--no-browser", "--no-python");
  const cwd = join(demo.folder, "evolution");
  await install(cwd);
  const shown = /```text\n([^`]*)```/.exec(readFileSync(join(EXAMPLE, "README.md"), "utf8"));

  // The demo's sample job waits for a fourth volunteer, and would expose the liar first.
  await until(async () => (await demo.jobs()).length > 0);
  for (const job of await demo.jobs()) await demo.ask("job", "cancel", job.job_id);
  demo.addVolunteer("eve", "--name=eve", "--misbehave=wrong-output:7@100");
  const liar = async () => {
    const nodes = (await demo.ask("node", "list")) as NodeView[];
    return nodes.find((node) => node.name === "eve");
  };
  await until(async () => (await liar()) !== undefined);

  // Volunteers are drawn by lot, so a run may miss the liar. With a new key, it reuses nothing.
  await until(async () => {
    const data = mkdtempSync(join(demo.folder, "user-"));
    const env = { ...process.env, MANYHANDS_URL: demo.url, MANYHANDS_DATA: data };
    const { stdout } = await run(process.execPath, ["search.ts"], { cwd, env });
    assert.equal(stdout, shown?.[1]);
    return Boolean((await liar())?.standing.banned_until_ms);
  });
});
