// A child process that ends when its input closes, and so also when this script is killed.

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import type { Socket } from "node:net";
import type { Readable } from "node:stream";
import { ManyhandsError } from "./error.ts";
import { errorOf, type Reply } from "./protocol.ts";

/** The end of standard error is kept for messages, in characters. */
const LOG_LENGTH = 4096;
/** The longest delay of a timer. */
const FOREVER_MS = 2 ** 31 - 1;

/** It does not keep the script alive. Wait for it with `keepAlive`. */
export class Child {
  /** Resolves when the process has ended, with an error for those who still need it. */
  readonly ended: Promise<ManyhandsError>;
  readonly #process: ChildProcessWithoutNullStreams;

  constructor(command: string, args: string[], onLine: (line: string) => void) {
    // In its own process group, it does not get the Ctrl-C that the script may want to handle. On
    // Windows, it can clean up only if it is detached
    // (https://nodejs.org/api/child_process.html#optionsdetached).
    const child = spawn(command, args, { detached: true, windowsHide: true });
    this.#process = child;

    // Each pipe is a socket that would hold the event loop too.
    child.unref();
    for (const pipe of [child.stdin, child.stdout, child.stderr]) (pipe as Socket).unref();

    let log = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      log = (log + text).slice(-LOG_LENGTH);
    });
    child.on("error", (error) => {
      log = cannotStart(command, error);
    });
    // Writing fails only if the process has ended, which `ended` reports.
    child.stdin.on("error", () => {});
    readLines(child.stdout, onLine);

    this.ended = new Promise((resolve) => {
      child.on("close", (code, signal) => {
        const message = log.trim() || `manyhands has ended with ${signal ?? `code ${code}`}`;
        resolve(reportedError(message) ?? new ManyhandsError("command_failed", message));
      });
    });
  }

  send(line: string): void {
    this.#process.stdin.write(`${line}\n`);
  }

  /** Returns an error if the process has not ended cleanly. */
  async close(): Promise<ManyhandsError | undefined> {
    this.#process.stdin.end();
    const error = await keepAlive(this.ended);
    return this.#process.exitCode === 0 ? undefined : error;
  }
}

/** Keeps the event loop running until the promise is settled. */
export async function keepAlive<T>(promise: Promise<T>): Promise<T> {
  using _timer = setInterval(() => {}, FOREVER_MS);
  return await promise;
}

export function cannotStart(command: string, error: Error): string {
  const advice = "install Manyhands, and put it on the PATH or name it in the option `command`";
  return `cannot start ${command} (${error.message}): ${advice}`;
}

/** With `--json`, a command that fails prints its error as the last line. */
function reportedError(log: string): ManyhandsError | undefined {
  try {
    const { error } = JSON.parse(log.slice(log.lastIndexOf("\n") + 1)) as Reply;
    return error && errorOf(error);
  } catch {
    return undefined;
  }
}

/** `node:readline` would also end a line at U+2028, which JSON does not escape. */
function readLines(stream: Readable, onLine: (line: string) => void): void {
  let unfinished = "";
  stream.setEncoding("utf8").on("data", (text: string) => {
    const [first = "", ...others] = text.split("\n");
    unfinished += first;
    for (const next of others) {
      onLine(unfinished);
      unfinished = next;
    }
  });
}
