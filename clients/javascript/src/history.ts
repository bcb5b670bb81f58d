// What a client remembers of a function's earlier maps, to choose its seeds and size its tasks.

import type { Posted } from "./protocol.ts";

/** So many calls at the start of a map get a task each, unless the trial finds them quick. */
const FIRST_CALLS = 16;
/** So many of them share a task if they are quick, because each task has some overhead. */
const SHARED_CALLS = 8;
/** A trial takes a third of a quick round, so this many small maps use the size that it chose. */
const UNTRIED_MAPS = 7;

export class History {
  #maps = 0;
  #smallMapSize = 1;
  #untriedMapsLeft = 0;
  #callFuel: number | undefined;

  /** A repeated map gets new random numbers, whereas a restarted script can reuse its results. */
  nextSeed(): number {
    return this.#maps++;
  }

  /** The flags of `job submit` that split so many calls into tasks. */
  splitFlags(calls: number, chunkSize: number | undefined): string[] {
    if (chunkSize !== undefined) return fixedSize(chunkSize);
    if (calls <= FIRST_CALLS && this.#untriedMapsLeft > 0) {
      this.#untriedMapsLeft--;
      return fixedSize(this.#smallMapSize);
    }

    const flags = [`--pool=${FIRST_CALLS}`, `--pool-shared=${SHARED_CALLS}`];
    if (this.#callFuel) flags.push(`--pool-fuel=${this.#callFuel}`);
    return flags;
  }

  noteTrial(calls: number, posted: Posted): void {
    if (posted.first_count && calls >= SHARED_CALLS) {
      this.#smallMapSize = posted.first_count;
      this.#untriedMapsLeft = UNTRIED_MAPS;
    }
    this.#callFuel = posted.call_fuel ?? this.#callFuel;
  }
}

function fixedSize(calls: number): string[] {
  return [`--split=lines:count=${calls}`, "--no-trial"];
}
