// The process between a script and the server of `local()`. When its input closes, it stops the
// server and removes the data, which a killed script could not do.

import { spawn } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { cannotStart } from "./child.ts";

export const GUARD = import.meta.filename;

/** The line that the guard prints when the server is ready. */
export interface Started {
  url: string;
  data: string;
}

function guard(command: string, volunteers: string): void {
  const folder = mkdtempDisposableSync(join(tmpdir(), "manyhands-"));
  const data = join(folder.path, "server");
  const args = ["serve", `--data=${data}`, "--listen=127.0.0.1:0", `--volunteers=${volunteers}`];
  const env = { ...process.env, MANYHANDS_PRIORITY: "normal" };
  const server = spawn(command, args, {
    env,
    stdio: ["ignore", "pipe", "inherit"],
    windowsHide: true,
  });

  createInterface(server.stdout).once("line", (url) => {
    console.log(JSON.stringify({ url, data } satisfies Started));
  });
  // The script may be gone before the server is ready.
  process.stdout.on("error", () => {});

  // The data is not kept, so the server need not finish anything.
  const stop = () => server.kill("SIGKILL");
  process.stdin.on("close", stop).resume();
  process.on("SIGTERM", stop);

  server.on("error", (error) => console.error(cannotStart(command, error)));
  server.on("close", (code) => {
    folder.remove();
    process.exit(code ?? 1);
  });
}

// `import.meta.main` is true only in the entry module
// (https://nodejs.org/api/esm.html#importmetamain).
if (import.meta.main) guard(process.argv[2] ?? "", process.argv[3] ?? "");
