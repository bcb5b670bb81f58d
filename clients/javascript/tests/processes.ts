// Runs the command `manyhands` from the PATH, and waits for conditions.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";

export const run = promisify(execFile);

/** The timeout of the test runner ends a wait in vain. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await setTimeout(50);
}

export interface Running extends AsyncDisposable {
  pid: number;
  firstLine: () => Promise<string>;
  /** Resolves with the exit code. */
  ended: Promise<unknown>;
}

/** Starts a process, which disposing ends. */
export function start(command: string, args: string[], variables = {}): Running {
  const env = { ...process.env, MANYHANDS_PRIORITY: "normal", ...variables };
  const child = spawn(command, args, { env, stdio: ["ignore", "pipe", "pipe"] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const ended = once(child, "close").then(([code]: unknown[]) => code);

  // A test that times out disposes of nothing.
  const stop = () => child.kill();
  process.once("exit", stop);

  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (log += text));

  return {
    pid: child.pid ?? Number.NaN,
    ended,
    async firstLine() {
      const line = await lines.next();
      if (line.done) throw new Error(`${command} has printed nothing:\n${log}`);
      return line.value;
    },
    async [Symbol.asyncDispose]() {
      process.off("exit", stop);
      stop();
      await ended;
    },
  };
}

async function processTable(): Promise<{ pid: number; parent: number; command: string }[]> {
  const { stdout } = await run("ps", ["-A", "-o", "pid=,ppid=,stat=,args="]);
  const rows = stdout
    .trim()
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
  return rows
    .filter(([, , state]) => !state?.startsWith("Z"))
    .map(([pid, parent, , ...words]) => ({
      pid: Number(pid),
      parent: Number(parent),
      command: words.join(" "),
    }));
}

/** The processes below this one, whose command lines contain `text`. */
export async function descendants(pid: number, text = ""): Promise<number[]> {
  const table = await processTable();
  const below = (parent: number): typeof table =>
    table.filter((row) => row.parent === parent).flatMap((row) => [row, ...below(row.pid)]);
  return below(pid)
    .filter((row) => row.command.includes(text))
    .map((row) => row.pid);
}

export async function haveEnded(pids: number[]): Promise<boolean> {
  return !(await processTable()).some((row) => pids.includes(row.pid));
}
