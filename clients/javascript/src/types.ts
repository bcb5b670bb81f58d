// The options and results of the public functions.

/** A self-contained function, or the `file:` URL of a module whose default export is a function. */
export type Work<Input, Output> = ((input: Input, index: number) => Output) | URL;

export interface CommonOptions {
  /** The path of the command `manyhands`. By default, it is looked up on the `PATH`. */
  command?: string;
  /** Receives warnings, such as that a job lacks volunteers. Default: `process.emitWarning`. */
  onWarning?: (warning: Warning) => void;
}

export interface ConnectOptions extends CommonOptions {
  /** The server's address. Default: `MANYHANDS_URL`, or else `http://127.0.0.1:8080`. */
  url?: string | URL;
  /** The directory for keys and state. Default: that of the command. */
  data?: string;
  /** The file of your submitter key, which is created on first use. */
  key?: string;
  /** A PEM file with additional certificates to trust. */
  ca?: string;
}

export interface LocalOptions extends CommonOptions {
  /** Default: 3. A map needs more than half as many as its `trust`. */
  volunteers?: number;
}

export interface MapOptions {
  /** The number of volunteers for each task: an odd number from 3 to 15. Default: 3. */
  trust?: number;
  /** Cancels the job. The map then throws the signal's `reason`. */
  signal?: AbortSignal;
  /** Called when the job is posted, and whenever values arrive. */
  onProgress?: (progress: Progress) => void;
  /** The number of tasks to recompute on this machine. Default: 5%, and at least one. */
  recompute?: number | "all";
  /** The number of calls in a task. By default, a trial on this machine chooses it. */
  chunkSize?: number;
  /** The seed of `Math.random()`. Default: the number of earlier maps of this function. */
  seed?: number;
  /** The limits of each task, such as `{ memory: "512MiB", wall: "10min" }`. */
  limits?: Partial<Record<"fuel" | "memory" | "output" | "wall", number | string>>;
  /** The name of your project, to which the job is added. */
  project?: string;
}

export interface Progress {
  jobId: string;
  /** The number of calls whose values have arrived. */
  done: number;
  total: number;
}

export interface Warning {
  /** One of the event codes in docs/reference/pool.md, such as `standstill`. */
  code: string;
  message: string;
}

/** The value of one call. `index` is the position of its input. */
export interface Item<Value> {
  index: number;
  value: Value;
}

export interface Verdict {
  /**
   * `sampled` if this machine has recomputed some tasks, `agreed` if it has only verified the
   * votes, and `empty` if there were no inputs. Only errors have the other two levels.
   */
  level: "sampled" | "agreed" | "empty" | "in_doubt" | "wrong";
  message: string;
}

export interface Outcome {
  verdict: Verdict;
  /** `null` if there were no inputs. */
  jobId: string | null;
}

export interface Results<Value> extends Outcome {
  /** In the order of the inputs. */
  values: Value[];
}
