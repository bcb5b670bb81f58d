// The client of one server: its maps, their confirmation by the ledger, and its end.

import { addAbortListener } from "node:events";
import { inputLine } from "./calls.ts";
import type { Child } from "./child.ts";
import { ManyhandsError } from "./error.ts";
import { History } from "./history.ts";
import { Job } from "./job.ts";
import { Pool } from "./pool.ts";
import type { Event } from "./protocol.ts";
import { scriptOfFunction, scriptOfModule, type TaskScript } from "./script.ts";
import type { ConnectOptions, Item, MapOptions, Outcome, Results, Warning, Work } from "./types.ts";

const DEFAULT_URL = "http://127.0.0.1:8080";
/** The codes of the events that the user should see. */
const WARNINGS = new Set(["warning", "lost_files", "standstill", "few_proven", "rerun"]);

const openClients = new Set<Client>();

// A failure to close is an unhandled rejection, which gives the script a failing exit code. The
// event does not come after `process.exit()` or a signal, but then the processes see their input
// close (https://nodejs.org/api/process.html#event-beforeexit).
process.on("beforeExit", () => {
  for (const client of openClients) void client.close();
});

/** Returns a client for a server. It connects with its first map. */
export function connect(options: ConnectOptions = {}): Client {
  return new Client(options);
}

export class Client implements AsyncDisposable {
  /** The server's address, which also has its pages. */
  readonly url: string;
  readonly #pool: Pool;
  readonly #server: Child | undefined;
  readonly #onWarning: (warning: Warning) => void;
  /** By the source of the function, or the URL of the module. */
  readonly #functions = new Map<string, { script: TaskScript; history: History }>();
  readonly #confirmations = new Set<Promise<void>>();
  /** The errors of confirmations that the script has not seen yet. */
  readonly #failures: unknown[] = [];

  /** `server` ends with the client. */
  constructor(options: ConnectOptions, server?: Child) {
    const { command = "manyhands", onWarning = emitWarning, data, key, ca } = options;
    this.url = String(options.url ?? process.env.MANYHANDS_URL ?? DEFAULT_URL);
    this.#server = server;
    this.#onWarning = onWarning;

    const given = Object.entries({ url: this.url, data, key, ca }).filter(([, value]) => value);
    const flags = given.map(([name, value]) => `--${name}=${value}`);
    this.#pool = new Pool(command, flags, this.#onEvent);
    openClients.add(this);
  }

  /**
   * Calls a function with each input on volunteers, and yields the values as they arrive. They are
   * final only when the loop has ended without an error. Leaving the loop cancels the job.
   */
  async *map<Input, Output = unknown>(
    work: Work<Input, Output>,
    inputs: Iterable<Input>,
    options: MapOptions = {},
  ): AsyncGenerator<Item<Awaited<Output>>, Outcome> {
    this.#throwFailure();
    const lines = [...inputs].map(inputLine);
    const { script, history } = await this.#prepare(work);

    const { signal } = options;
    signal?.throwIfAborted();
    if (lines.length === 0) {
      return { jobId: null, verdict: { level: "empty", message: "There were no inputs." } };
    }

    using job = new Job(this.#pool, options, this.#onEvent);
    using _listener = signal && addAbortListener(signal, () => job.cancel());
    try {
      await job.post(script, lines, history);
      const outcome = yield* job.read() as AsyncGenerator<Item<Awaited<Output>>, Outcome>;
      this.#confirmInBackground(job);
      return outcome;
    } catch (error) {
      signal?.throwIfAborted();
      throw job.annotate(error);
    }
  }

  /** Like `map`, but returns all values in the order of their inputs, with the verdict. */
  async all<Input, Output = unknown>(
    work: Work<Input, Output>,
    inputs: Iterable<Input>,
    options: MapOptions = {},
  ): Promise<Results<Awaited<Output>>> {
    const items = this.map(work, inputs, options);
    const values: Awaited<Output>[] = [];
    for (;;) {
      const next = await items.next();
      if (next.done) return { values, ...next.value };
      values[next.value.index] = next.value.value;
    }
  }

  /** Waits until the ledger has the values of all finished maps, and throws if it has others. */
  async confirm(): Promise<void> {
    await Promise.all(this.#confirmations);
    this.#throwFailure();
  }

  /** Confirms the finished maps, cancels the running ones, and ends the client's processes. */
  async close(): Promise<void> {
    openClients.delete(this);
    while (this.#confirmations.size > 0) await Promise.all(this.#confirmations);

    await this.#pool.close();
    await this.#server?.close();
    this.#throwFailure();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #prepare(work: Work<never, unknown>): Promise<{ script: TaskScript; history: History }> {
    if (typeof work !== "function" && !(work instanceof URL)) {
      const example = 'new URL("./work.js", import.meta.url)';
      throw new ManyhandsError("usage", `pass a function, or a module as in ${example}`);
    }

    const key = work.toString();
    const known = this.#functions.get(key);
    if (known) return known;

    const script = work instanceof URL ? scriptOfModule(work) : await scriptOfFunction(key);
    // Another map may have added the function meanwhile.
    return this.#functions.getOrInsert(key, { script, history: new History() });
  }

  /** The next block can take longer than a whole round, so the script does not wait for it. */
  #confirmInBackground(job: Job): void {
    const confirmation = job
      .confirm()
      .catch((error: unknown) => void this.#failures.push(job.annotate(error)))
      .finally(() => this.#confirmations.delete(confirmation));
    this.#confirmations.add(confirmation);
  }

  #throwFailure(): void {
    const failures = this.#failures.splice(0);
    if (failures.length === 1) throw failures[0];
    if (failures.length > 1) throw new AggregateError(failures, "several maps are not confirmed");
  }

  readonly #onEvent = ({ code, message }: Event): void => {
    if (WARNINGS.has(code)) this.#onWarning({ code, message });
  };
}

function emitWarning({ code, message }: Warning): void {
  process.emitWarning(message, { type: "ManyhandsWarning", code });
}
