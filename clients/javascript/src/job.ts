// The job of one map: posts it, reads its values, and cancels it unless all of them were read.

import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { indexesOf, itemsOf } from "./calls.ts";
import { ManyhandsError } from "./error.ts";
import type { History } from "./history.ts";
import type { Pool, Request } from "./pool.ts";
import type { Event, Posted, ResultLine, TaskLine } from "./protocol.ts";
import type { TaskScript } from "./script.ts";
import type { Item, MapOptions, Outcome, Verdict } from "./types.ts";

export class Job implements Disposable {
  readonly #pool: Pool;
  readonly #options: MapOptions;
  readonly #onEvent: (event: Event) => void;
  /** It has the inputs, and the secret sample of them that this machine recomputes. */
  readonly #folder = mkdtempDisposableSync(join(tmpdir(), "manyhands-"));
  /** The positions of the calls that have no value yet. */
  readonly #missing = new Set<number>();
  #total = 0;
  #id = "";
  #request: Request | undefined;
  /** Whether the job is cancelled, or has nothing left to cancel. */
  #isOver = false;

  constructor(pool: Pool, options: MapOptions, onEvent: (event: Event) => void) {
    this.#pool = pool;
    this.#options = options;
    this.#onEvent = onEvent;
  }

  async post(script: TaskScript, lines: string[], history: History): Promise<void> {
    const { trust, project, chunkSize, limits = {}, seed = history.nextSeed() } = this.#options;
    this.#total = lines.length;
    for (const index of lines.keys()) this.#missing.add(index);

    // The command looks for esbuild and packages from the script's folder. It also names bundled
    // files by their paths from there, which must not reveal this machine's folders to volunteers.
    using beside = script.moduleFolder ? folderBelow(script.moduleFolder) : undefined;
    const file = join((beside ?? this.#folder).path, "function.js");
    writeFileSync(file, script.text);
    writeFileSync(join(this.#folder.path, "inputs"), lines.join(""));

    const args = ["job", "submit", `--function=${file}`, "--input=inputs", "--keep-sample=sample"];
    args.push(`--seed=${seed}`, ...history.splitFlags(lines.length, chunkSize));
    args.push(...Object.entries(limits).map(([name, value]) => `--limit=${name}=${value}`));
    if (trust !== undefined) args.push(`--trust=${trust}`);
    if (project !== undefined) args.push(`--project=${project}`);
    // This saves loading the script here, which is also how the command finds uses of WebAssembly.
    if (!beside && !script.text.includes("WebAssembly")) args.push("--entry-point=map");

    this.#request = this.#pool.request(args, this.#folder.path);
    const posted = (await this.#request.finish((event) => {
      if (event.code === "posted") this.#id = event.job_id ?? "";
      this.#onEvent(event);
    })) as Posted;
    this.#id = posted.job_id;
    history.noteTrial(lines.length, posted);
  }

  /** Yields the values as they arrive. It ends before the ledger has them: see `confirm`. */
  async *read(): AsyncGenerator<Item<unknown>, Outcome> {
    const { recompute, limits = {}, signal } = this.#options;
    signal?.throwIfAborted();

    const args = ["job", "results", "--wait", "--stream", "--before-block", "--sample=sample"];
    args.push(...Object.keys(limits).map((name) => `--keep-limit=${name}`));
    if (recompute !== undefined) args.push(`--recompute=${recompute}`);
    const request = this.#pool.request([...args, "--", this.#id], this.#folder.path);
    this.#request = request;
    this.#reportProgress();

    const onEvent = (event: Event) => {
      // The command has loaded the sample by now. A killed script could not remove it later.
      if (event.code === "progress") this.#folder.remove();
      this.#onEvent(event);
    };
    for (;;) {
      const line = (await request.next(onEvent)) as ResultLine | undefined;
      signal?.throwIfAborted();
      if (!line) throw new ManyhandsError("failed", "the job has ended without a verdict");
      if ("provisional" in line) return this.#conclude(line.provisional.verdict);
      if ("summary" in line) return this.#conclude(line.summary.verdict);
      if (!("task" in line)) continue;

      for (const item of this.#itemsOf(line)) {
        yield item;
        signal?.throwIfAborted();
      }
    }
  }

  /** After `read`, waits until the command has found all values on the ledger. */
  async confirm(): Promise<void> {
    await this.#request?.finish(this.#onEvent);
  }

  /** Adds the job's ID to an error of this package. */
  annotate(error: unknown): unknown {
    if (error instanceof ManyhandsError && this.#id) error.jobId = this.#id;
    return error;
  }

  cancel(): void {
    if (this.#isOver) return;
    this.#request?.cancel();
    if (!this.#id) return;

    // Nobody waits for the answer, which is an error if the job has ended by itself.
    this.#isOver = true;
    if (!this.#pool.isClosed) this.#pool.request(["job", "cancel", "--", this.#id]);
  }

  [Symbol.dispose](): void {
    this.cancel();
    this.#folder.remove();
  }

  #itemsOf(line: TaskLine): Item<unknown>[] {
    if (line.state !== "ok") throw failureOf(line);

    const items = itemsOf(line.stdout?.text ?? "");
    const expected = items.filter(({ index }) => this.#missing.delete(index));
    this.#reportProgress();
    return expected;
  }

  #reportProgress(): void {
    const done = this.#total - this.#missing.size;
    this.#options.onProgress?.({ jobId: this.#id, done, total: this.#total });
  }

  /** Unreadable outputs are reported last, so that the command can first prove them wrong. */
  #conclude(verdict: Verdict): Outcome {
    if (this.#missing.size > 0) {
      const problem = `volunteers agreed on outputs that lack ${this.#missing.size} of the values`;
      const advice = `check them with: manyhands job results ${this.#id} --recompute all`;
      throw new ManyhandsError("verification_failed", `${problem}; ${advice}`);
    }

    this.#isOver = true;
    return { jobId: this.#id, verdict };
  }
}

function folderBelow(parent: string): ReturnType<typeof mkdtempDisposableSync> {
  try {
    return mkdtempDisposableSync(join(parent, ".manyhands-"));
  } catch (error) {
    throw new ManyhandsError("usage", `the module's folder must be writable: ${String(error)}`);
  }
}

function failureOf({ task, error, log, input }: TaskLine): ManyhandsError {
  const message = `${error ?? `task ${task} has no result`}\n${log ?? ""}`.trimEnd();
  const failure = new ManyhandsError("task_failed", message);
  failure.indexes = indexesOf(input?.text ?? "");
  failure.log = log ?? "";
  return failure;
}
