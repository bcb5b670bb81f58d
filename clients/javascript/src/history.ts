// What a client remembers of a function's earlier maps, to choose its seeds and size its tasks.

import type { Posted } from "./protocol.ts";

/** So many calls at the start of a map get a task each, unless the trial finds them quick. */
const FIRST_CALLS = 16;
/** So many of them share a task if they are quick, because each task has some overhead. */
const SHARED_CALLS = 8;

export class History {
  #maps = 0;
  #isSlow = false;
  #callFuel: number | undefined;

  /** A repeated map gets new random numbers, whereas a restarted script can reuse its results. */
  nextSeed(): number {
    return this.#maps++;
  }

  /** The flags of `job submit` that split so many calls into tasks. */
  splitFlags(calls: number, chunkSize: number | undefined): string[] {
    // Another trial would only delay a small map of slow calls.
    const size = chunkSize ?? (this.#isSlow && calls <= FIRST_CALLS ? 1 : undefined);
    if (size !== undefined) return [`--split=lines:count=${size}`, "--no-trial"];

    const flags = [`--pool=${FIRST_CALLS}`, `--pool-shared=${SHARED_CALLS}`];
    if (this.#callFuel) flags.push(`--pool-fuel=${this.#callFuel}`);
    return flags;
  }

  noteTrial(calls: number, posted: Posted): void {
    if (posted.first_count && calls >= SHARED_CALLS) this.#isSlow = posted.first_count === 1;
    this.#callFuel = posted.call_fuel ?? this.#callFuel;
  }
}
